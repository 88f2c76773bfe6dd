package render_test

import (
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestAuditOfAMonthGivesTheTrueReasonForAShortList(t *testing.T) {
	october, november := calendar.DateOf(2026, 10, 30), calendar.DateOf(2026, 11, 2)
	found := auditview.AuditFinding{District: "ward", Cases: []string{"A", "B", "C", "D", "E"}}
	for i, number := range found.Cases {
		found.Rows = append(found.Rows, auditview.AuditRow{Case: number, Received: november})
		if i == 0 {
			found.Rows[0].Received = october
		}
	}

	for count, want := range map[int64]string{10: "These cases are examples.", 5: "Not listed: 1 case of other periods."} {
		found.Count = count
		audit := auditview.Audit{
			Entries: 1, Figures: []auditview.AuditFigures{{District: "ward"}}, Findings: []auditview.AuditFinding{found},
		}
		table := render.NewAuditDocument(&audit, "2026-11", i18n.EN).Districts[0].Explain[0]
		if len(table.Lines) != 4 || table.Note != want {
			t.Errorf("of %d cases, %d are listed with the note %q, want 4 and %q", count, len(table.Lines), table.Note, want)
		}
	}
}
