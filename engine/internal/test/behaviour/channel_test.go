package behaviour

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestJournalRecordsAuthenticationChannelThroughWhichCommandWasFirstSent(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	cmd := engine.Command{ID: "1", Event: "pass", At: Monday.Add(time.Hour)}
	through := func(channel journal.Channel) (engine.Result, error) {
		return c.As(view.Identity{District: "ward", Officer: "an", Channel: channel}).Do(t.Context(), id, cmd)
	}
	if _, err := through(auth.WithToken); err != nil {
		t.Fatal(err)
	}
	if a, err := through(auth.SignedIn); err != nil || !a.Replayed || entryOf(a).Channel != auth.WithToken {
		t.Errorf("the same command, sent again from elsewhere: %+v, %v", a, err)
	}
	cmd.ID = "2"
	if _, err := through("window"); !errors.Is(err, errs.ErrInvalid) {
		t.Error("an unknown door:", err)
	}
	if j := c.Entries("ward", id); j[0].Channel != "" || j[1].Channel != auth.WithToken {
		t.Errorf("channels in the journal = %q, %q; want none, then %q", j[0].Channel, j[1].Channel, auth.WithToken)
	}
	c.CheckAudit()
}
