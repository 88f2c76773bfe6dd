package engine_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

func TestTheJournalSaysHowACommandCameIn(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	cmd := engine.Command{ID: "1", District: "ward", Case: id, Event: "pass", Actor: "an", Channel: engine.WithToken, At: monday.Add(time.Hour)}
	if _, err := c.Do(t.Context(), cmd); err != nil {
		t.Fatal(err)
	}
	cmd.Channel = engine.SignedIn // the same command, sent again from elsewhere
	if a, err := c.Do(t.Context(), cmd); err != nil || !a.Replayed || a.Entry.Channel != engine.WithToken {
		t.Errorf("%+v, %v", a, err)
	}
	cmd.ID, cmd.Channel = "2", "window"
	if _, err := c.Do(t.Context(), cmd); !errors.Is(err, engine.ErrInvalid) {
		t.Error("an unknown door:", err)
	}
	if j := c.journal("ward", id); j[0].Channel != "" || j[1].Channel != engine.WithToken {
		t.Errorf("%q, %q", j[0].Channel, j[1].Channel)
	}
	c.checkAudit()
}
