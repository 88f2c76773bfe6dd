package render

import (
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestConsultationRowShowsOutcomeOfConsultedOfficesChildCase(t *testing.T) {
	opinion := view.Child{
		Title: "Fire safety", Number: "1.1", DistrictTitle: "Ward", Procedure: "permit--fire",
		Outcome: view.OutcomeDone, StateTitle: "Agreed by silence", Silent: true,
	}
	rows := NewPrinter(i18n.EN).relativeRows(&view.CaseDetail{Children: []view.Child{opinion}})
	if got, want := rows[0][1], "Fire safety 1.1 (Ward): Agreed by silence"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
