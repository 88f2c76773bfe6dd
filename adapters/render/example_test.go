package render_test

import (
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func ExampleText() {
	// A real program would get the cases from Client.Cases.
	permit := view.Case{
		Number:          "PP-0001",
		DistrictTitle:   "Borough",
		Title:           "Permit",
		StateTitle:      "Validation",
		Assignee:        &view.Assignee{UnitTitle: "Front desk", OfficerName: "Alice"},
		EarliestDueText: "04/03/2026 17:00",
		AnyOverdue:      true,
	}
	page := view.Cases{Cases: []view.ListedCase{{Case: permit}}}

	fmt.Print(render.Text(page, i18n.EN))
	// Output:
	// CASE     DISTRICT  PROCEDURE  STATE       ASSIGNEE            DUE
	// PP-0001  Borough   Permit     Validation  Alice (Front desk)  04/03/2026 17:00 STEP LATE
}

func ExamplePrinter_Table() {
	p := render.NewPrinter(i18n.EN)
	headings := []string{
		p.Tr("%s", i18n.Text{VI: "đơn vị", EN: "unit"}),
		p.Tr("%s", i18n.Text{VI: "quá hạn", EN: "late"}),
		p.Tr("%s", i18n.Text{VI: "đúng hạn", EN: "on time"}),
	}
	rows := render.Table{headings}
	rows.Row("Front desk", render.FormatCount(0), p.Percent(40, 40))
	rows.Row("Highways", render.FormatCount(4), p.Percent(8, 12))

	// The table has no indent, and only its first column is aligned left.
	p.Table("", 1, rows...)
	fmt.Print(p.String())
	// Output:
	// unit        late  on time
	// Front desk     ·   100.0%
	// Highways       4    66.7%
}

// CSV prefixes a cell with an apostrophe if a spreadsheet would treat the cell as a formula. Negative numbers are left
// as they are.
func ExampleCSV() {
	w := render.NewCSV(os.Stdout)
	_ = w.Write("case", "note", "days left") // Flush reports any error
	_ = w.Write("PP-0001", "=1+1", "-3")
	if err := w.Flush(); err != nil {
		log.Fatal(err)
	}
	// Output:
	// case,note,days left
	// PP-0001,'=1+1,-3
}
