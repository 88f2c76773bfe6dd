package render

import (
	"io"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
)

// inspectionText prints a line for each case.
func inspectionText(d report.Inspection, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(d.AsOf, lang))
	p.Line("%s", d.Heading().In(lang))
	rows := [][]string{{p.Say("CASE"), p.Say("ENTRIES"), p.Say("WHAT WAS FOUND")}}
	for _, c := range d.Cases {
		rows = append(rows, []string{c.CaseNumber, joinMapped(c.Entries, " ", formatSeq), c.Message})
	}
	if len(d.Cases) > 0 {
		p.Table("", len(rows[0]), rows...)
	}
	return p.String()
}

// InspectionCSV writes one row for each case of an inspection, with headings in lang and times in the
// district's time zone. The file starts with a byte order mark, which Excel needs to read Vietnamese.
// InspectionCSV fails only if writing to out fails.
func InspectionCSV(out io.Writer, inspection report.Inspection, lang i18n.Lang) error {
	if _, err := io.WriteString(out, "\ufeff"); err != nil {
		return err
	}

	p := NewPrinter(lang)
	w := NewCSV(out)
	_ = w.Write( // Flush reports failures at the end
		p.Say("Case"), p.Say("Procedure"), p.Say("Finding"), p.Say("start_time::From"), p.Say("end_time::To"),
		p.Say("Times"), p.Say("Unit"), p.Say("Officer"), p.Say("Entries"), p.Say("What was found"))

	local := func(t time.Time) string { return inspection.Zone.Local(t).Format("2006-01-02 15:04") }
	for _, c := range inspection.Cases {
		times := textIf(c.Count > 0, strconv.Itoa(c.Count)) // 0 means that the indicator does not count times
		_ = w.Write(
			c.CaseNumber, c.ProcedureTitle, inspection.Title, local(c.From), local(c.To),
			times, c.Unit, c.Officer, joinMapped(c.Entries, " ", formatSeq), c.Message)
	}
	return w.Flush()
}
