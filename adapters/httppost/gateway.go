package httppost

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/view"
)

// Gateway passes notices to a program that sends them by chat or SMS. It is safe for concurrent use.
type Gateway struct {
	sender          *Sender
	address, secret string
}

// Gateway returns the gateway at an address, with a secret as [Sender.Send] takes it. It fails if that is
// faulty, and as [Sender.Check] does.
func (s *Sender) Gateway(address, secret string) (*Gateway, error) {
	if _, err := parseSecret(secret); err != nil {
		return nil, err
	}
	return &Gateway{s, address, secret}, s.Check(address)
}

// SendNotification posts {type, timestamp, data} once: "notice", the time of this attempt, and the notice.
func (g *Gateway) SendNotification(ctx context.Context, n view.Notification) error {
	body, err := json.Marshal(map[string]any{"type": "notice", "timestamp": time.Now().UTC().Truncate(time.Second), "data": n})
	if err != nil {
		return err
	}
	return g.sender.Send(ctx, g.address, g.secret, n.ID, body)
}
