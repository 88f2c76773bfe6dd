package behaviour

import (
	"context"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// On a virtual clock, an engine tries only once to apply a scheduled district file whose date has passed. Advance must
// return the error of that attempt, even when a subscribed handler makes it stop at each timer.
func TestAdvanceWithHandlersReturnsErrorOfFailedScheduledConfigChange(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	tuesday := calendar.DateOf(Monday.AddDate(0, 0, 1).Date())
	withPhone := Replaced(Ward, "office: {title: Văn phòng | Office,", "office: {title: Văn phòng | Office, phone: '115',")
	if _, err := c.TryLoad(withPhone, admin.LoadOptions{On: tuesday, By: "an"}); err != nil {
		t.Fatal(err)
	}
	// The unit that the scheduled file changes is dissolved before its date.
	c.Load(strings.NewReplacer("  office: {", "  annex: {succeeds: [office], ", "[office]\n", "[annex]\n").Replace(Ward))
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 2)); err == nil {
		t.Fatal("the scheduled file was recorded")
	}

	restarted := AnotherNode(t, c.Store, nil)
	if err := restarted.On(t.Context(), "idle", func(context.Context, view.Event) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if err := restarted.Advance(t.Context(), Monday.AddDate(0, 0, 3)); err == nil || !strings.Contains(err.Error(), "annex") {
		t.Errorf("got %v, want the error of the scheduled file", err)
	}
}
