package presenter

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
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
		if f, ok := slipForm(view.SlipStop, c.received); !ok || f.Number != c.number || f.Source != c.source {
			t.Errorf("%s: form %s of %s, want %s of %s", c.received, f.Number, f.Source, c.number, c.source)
		}
	}
}

func TestAReceiptListsOnlyDocumentsThatWereHandedIn(t *testing.T) {
	with := func(kind journal.Kind, name string) history.Entry {
		return history.Entry{Entry: &journal.Entry{Kind: kind, Documents: []journal.Document{{Name: name}}}}
	}
	titles := map[string]i18n.Text{"form": i18n.Verbatim("Form"), "map": i18n.Verbatim("Map")}
	c := &Case{District: &District{Lang: i18n.EN}, Labels: &Labels{Documents: titles}}

	got := c.titlesOfDocumentsIn([]history.Entry{
		with(journal.Opened, "form"),
		with(journal.Erased, procedure.Phone),
		with(journal.CorrectionRequested, "deed"),
		with(journal.Corrected, "map"),
	})
	if want := []string{"Form", "Map"}; !slices.Equal(got, want) {
		t.Errorf("the receipt lists %q, want %q", got, want)
	}
}

func TestResultNumberStaysWithdrawnUntilProposedCorrectionIsApplied(t *testing.T) {
	for kind, want := range map[journal.Kind]bool{journal.CorrectionRequested: true, journal.Corrected: false} {
		c := &Case{History: &history.History{Entries: []history.Entry{
			{Entry: &journal.Entry{Kind: journal.Moved}, Reissues: true},
			{Entry: &journal.Entry{Kind: kind, Data: []journal.FieldValue{{Name: procedure.ResultNumber}}}},
		}}}
		if got := c.hasWithdrawnNumber(); got != want {
			t.Errorf("after an entry of the kind %q, the number is withdrawn: %t", kind, got)
		}
	}
}
