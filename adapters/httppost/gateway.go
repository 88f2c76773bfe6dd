package httppost

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/view/outbound"
)

// Gateway posts notifications to an external program, which delivers them by chat or SMS. It is safe for concurrent
// use.
type Gateway struct {
	sender          *Sender
	address, secret string
}

// Gateway returns a [Gateway] that posts notifications to the given URL and signs them with secret. The secret is
// "whsec_" followed by the signing key in base64. Gateway returns an error if the secret is malformed, or if
// [Sender.Check] rejects the URL.
func (s *Sender) Gateway(address, secret string) (*Gateway, error) {
	if _, err := parseSecret(secret); err != nil {
		return nil, err
	}
	return &Gateway{s, address, secret}, s.Check(address)
}

// SendNotification makes one attempt to post n to the gateway. The body is a JSON object with three members: "type" is
// "notification", "timestamp" is the time of this attempt, and "data" is n. See [Sender.Send] for the errors.
func (g *Gateway) SendNotification(ctx context.Context, n outbound.Notification) error {
	body, err := json.Marshal(map[string]any{
		"type":      "notification",
		"timestamp": time.Now().UTC().Truncate(time.Second),
		"data":      n,
	})
	if err != nil {
		return err
	}
	return g.sender.Send(ctx, g.address, []string{g.secret}, n.ID, body)
}
