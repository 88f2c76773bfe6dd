package signin_test

import (
	"context"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view/outbound"
)

// recipients is a notification sender that records the officers to whom it has sent.
type recipients []string

func (r *recipients) SendNotification(_ context.Context, n outbound.Notification) error {
	*r = append(*r, n.To.Officer)
	return nil
}

func TestInvitationNotifiesOnlyOfficerWhoHasPassword(t *testing.T) {
	var told recipients
	o := officeOver(t, engine.Config{
		Store:   memory.New(memory.Config{Virtual: true}),
		Plugins: []engine.Plugin{notification.New(notification.Config{Gateway: &told})},
	})
	must(t, o.engine.Advance(t.Context(), monday))
	o.load(province)
	o.load(ward)
	o.accept("binh", "")
	o.invite(o.operator(), "ward", "chi")
	o.invite(o.operator(), "ward", "binh")
	must(t, o.engine.Advance(t.Context(), o.now()))
	if len(told) != 1 || told[0] != "binh" {
		t.Errorf("%q were told, want only binh", told)
	}
}
