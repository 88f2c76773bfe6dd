package render

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestAuditFiguresIncludeAnOfficeThatOnlyGivesOpinions(t *testing.T) {
	text := auditText(view.Audit{Figures: []view.AuditFigures{
		{District: "ward", Cases: 8, Open: 1, Overdue: 1, Settled: 7, OnTime: 3},
		{District: "department", Overdue: 1},
		{District: "empty"},
	}}, i18n.EN)
	const want = `
  department: 0 cases, 0 open; 0 of 0 settled on time; with child cases, 1 overdue or step late and 0 in a loop
  in all: 8 cases, 1 open; 3 of 7 settled on time; with child cases, 2 overdue or step late and 0 in a loop
`
	if !strings.Contains(text, want) {
		t.Errorf("got:\n%s\nwant:%s", text, want)
	}
}
