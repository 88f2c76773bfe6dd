package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// ChangesDocument puts [report.Changes] into words, for the terminal, the overview page and its workbook.
type ChangesDocument struct {
	Heading string
	// Balance says by how much each count has changed, or that none of the cases has.
	Balance string
	// Rules says that the earlier figures were not stored, but counted again.
	Rules string
	// Columns holds the headings for the case, Before, Now, and the actions' What, When, By and ConfirmedBy.
	Columns []string
	Lines   []ChangeLine
}

// ChangeLine is one action that changed what a case counts as. Only the first line of a case has Before and Now.
type ChangeLine struct {
	Case, Before, Now           string
	What, When, By, ConfirmedBy string
}

func (l ChangeLine) cells() []string {
	return []string{l.Case, l.Before, l.Now, l.What, l.When, l.By, l.ConfirmedBy}
}

// NewChangesDocument describes city.Changes in lang. It returns nil unless city is the overview of a past time.
func NewChangesDocument(city *report.City, lang i18n.Lang) *ChangesDocument {
	if city.Changes == nil {
		return nil
	}

	p := NewPrinter(lang)
	doc := &ChangesDocument{
		Heading: p.Tr("Changed between %s and %s",
			FormatAsOf(city.Until, city.Zone), view.FormatTime(city.Changes.Until, city.Zone)),
		Balance: p.changesBalance(city),
		Rules:   p.Tr("An earlier time is counted again from the journals, under this release's rules. A report that an older release printed may differ."),
		Columns: []string{
			p.Tr("column::Case"), p.Tr("Counted then as"), p.Tr("Counted now as"), p.Tr("column::Action"),
			p.Tr("change::Time"), p.Tr("change::By"), p.Tr("change::Confirmed by"),
		},
	}
	for _, change := range city.Changes.Cases {
		for i, action := range change.Actions {
			line := ChangeLine{Case: change.Number, What: action.What, By: action.By, ConfirmedBy: action.ConfirmedBy}
			if i == 0 {
				line.Before, line.Now = change.Before.Text().In(lang), change.Now.Text().In(lang)
			}
			if !action.At.IsZero() {
				line.When = view.FormatTime(action.At, city.Zone)
			}
			doc.Lines = append(doc.Lines, line)
		}
	}
	return doc
}

// changesBalance returns the period's counts at both times, as in "Received: 2 → 2. On time: 1 → 2. Late: 1 → 0."
func (p *Printer) changesBalance(city *report.City) string {
	if len(city.Changes.Cases) == 0 {
		return p.Tr("No case has entered or left the counts of received, on-time or late applications.")
	}
	then := city.Total().Counts
	now := city.Changes.Apply(then)
	return p.Tr("Received: %d → %d. On time: %d → %d. Late: %d → %d.",
		then.Received, now.Received, then.OnTime, now.OnTime, then.Missed, now.Missed)
}

func (p *Printer) writeChanges(doc *ChangesDocument) {
	p.Line("\n%s:\n  %s", doc.Heading, doc.Balance)
	if len(doc.Lines) > 0 {
		heading := mapSlice(doc.Columns, strings.ToLower)
		p.Table("  ", len(heading), append(Table{heading}, mapSlice(doc.Lines, ChangeLine.cells)...)...)
	}
	p.Line("%s", doc.Rules)
}

func (p *Printer) changesSheet(doc *ChangesDocument) sheet {
	toRow := func(cells []string) []any { return mapSlice(cells, func(cell string) any { return cell }) }
	rows := [][]any{toRow(doc.Columns)}
	for _, line := range doc.Lines {
		rows = append(rows, toRow(line.cells()))
	}
	rows = append(rows, nil, []any{doc.Heading}, []any{doc.Balance}, []any{doc.Rules})
	return sheet{name: p.Tr("Changed since"), rows: rows}
}
