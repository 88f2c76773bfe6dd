package notification_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view/outbound"
)

// slowMail accepts each message at once, but takes ten minutes to say so.
type slowMail struct{ *Outbox }

func (m slowMail) SendNotification(ctx context.Context, n outbound.Notification) error {
	err := m.Outbox.SendNotification(ctx, n)
	select {
	case <-time.After(10 * time.Minute):
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestMailServerThatConfirmsSlowlyGetsEachMessageOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &notifyingCity{Outbox: new(Outbox)}
		c.City = CityWith(t, engine.Config{
			Store:   memory.New(memory.Config{Virtual: true}),
			Plugins: []engine.Plugin{notification.New(notification.Config{Mail: slowMail{c.Outbox}})},
		}, WithSupplement.Replace(ProcedureTexts["permit"]))
		c.Load(WardWithMail)
		Must(t, c.Advance(t.Context(), Monday))

		c.Act(c.OpenWithContact(citizen), "request", "an")
		c.expect(10*time.Minute, "applicant:supplement")

		id := c.OpenWithContact("")
		c.Act(id, "pass", "binh")
		c.Act(id, "back", "chi")
		c.expect(0, "binh:returned")
		c.expect(time.Hour, "")
	})
}
