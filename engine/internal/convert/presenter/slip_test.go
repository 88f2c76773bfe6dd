package presenter_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// A case keeps the forms that were in force when it was received.
func TestSlipUsesOfficialFormInForceOnDayCaseWasReceived(t *testing.T) {
	for _, c := range []struct {
		received calendar.Date
		number   string
		source   string
	}{
		{calendar.DateOf(2025, time.September, 15), "05", "Thông tư 03/2025/TT-VPCP"},
		{calendar.DateOf(2026, time.October, 9), "05", "Thông tư 03/2025/TT-VPCP"},
		{calendar.DateOf(2026, time.October, 10), "06", "Thông tư 13/2026/TT-BTP"},
	} {
		if f, ok := presenter.SlipForm(view.SlipStop, c.received); !ok || f.Number != c.number || f.Source != c.source {
			t.Errorf("%s: form %s of %s, want %s of %s", c.received, f.Number, f.Source, c.number, c.source)
		}
	}
}
