package render

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// noFigure stands for a figure that a row does not have, such as an allowance.
const noFigure = "–"

// RowFigures formats the time that a row of an account used, was allowed, and went over.
func RowFigures(row *view.AccountRow, lang i18n.Lang) (used, allowed, excess string) {
	allowed = noFigure
	if row.AllowedSeconds != nil {
		allowed = accountHours(*row.AllowedSeconds, lang)
	}
	return accountHours(row.UsedSeconds, lang), allowed, accountHours(row.ExcessSeconds, lang)
}

// WaitingRow gathers the spans that are in no row of an account, so that a table covers the whole time. It returns nil
// if they took no time.
func WaitingRow(account *view.Account, lang i18n.Lang) *view.AccountRow {
	row := &view.AccountRow{Title: i18n.T("Waiting, which is charged to nobody").In(lang)}
	for _, span := range account.Spans {
		if span.Reason == "waiting" {
			row.Spans = append(row.Spans, span)
			row.UsedSeconds += span.Seconds
		}
	}

	if row.UsedSeconds == 0 {
		return nil
	}
	return row
}

// Lateness says by how much a late case is late.
func Lateness(account *view.Account, lang i18n.Lang) string {
	if account.LateSeconds == 0 { // as on the evening of the due date
		return i18n.T("Late, but by no working time").In(lang)
	}
	return i18n.T("Late by %s of working time", accountHours(account.LateSeconds, lang)).In(lang)
}

func accountHours(seconds int64, lang i18n.Lang) string {
	return calendar.DurationText(time.Duration(seconds) * time.Second).In(lang)
}

// writeAccount writes the arithmetic of a case's time: its rows, then its lateness and the shares.
func (p *Printer) writeAccount(account *view.Account) {
	// The account is nil for an applicant, for example, who is not told whose time the case took. It can lack spans if
	// no time has passed, and the table would then have nothing but its heading.
	if account == nil || len(account.Spans) == 0 {
		return
	}

	steps := account.Steps
	if waiting := WaitingRow(account, p.Lang); waiting != nil {
		steps = append(slices.Clip(steps), *waiting)
	}

	table := accountTable{below: map[int][]string{}}
	table.rows.Row(p.Say("STEP"), p.Say("USED"), p.Say("ALLOWED"), p.Say("EXCESS"))
	table.addSteps(steps, "", p.Lang)
	p.Line("%s", p.Say("Working time, step by step:"))
	table.write(p)

	if len(account.Shares) > 0 { // a late case has at least one share, and a punctual one has none
		p.Line("%s:", Lateness(account, p.Lang))
		p.Table("  ", 1, mapSlice(account.Shares, func(share view.Share) []string {
			return []string{share.Party.Title, accountHours(share.Seconds, p.Lang), share.PercentText()}
		})...)
	}
	for _, note := range account.Notes {
		p.Line("  %s", note)
	}
}

// accountTable is a table whose rows are followed by lines of text, which do not widen its columns.
type accountTable struct {
	rows  Table
	below map[int][]string // by the index of a row
}

// addSteps adds the rows of an account, each with its charges and the rows of its requests.
func (t *accountTable) addSteps(steps []view.AccountRow, indent string, lang i18n.Lang) {
	inside := indent + "  "
	for i := range steps {
		step := &steps[i]
		used, allowed, excess := RowFigures(step, lang)
		t.rows.Row(indent+truncate(step.Title, 44), used, allowed, excess)

		for _, charge := range step.Charges {
			t.addLine(inside + "→ " + charge.Party.Title + ": " + accountHours(charge.Seconds, lang) + " — " + charge.Why)
		}
		if step.Note != "" {
			t.addLine(inside + step.Note)
		}

		for _, request := range step.Requests {
			t.addLine(inside + request.Title)
			if request.Account == nil { // the request cannot be read, or is confidential while its parent is not
				t.addLine(inside + "  " + i18n.T("Its steps cannot be shown.").In(lang))
			} else {
				t.addSteps(request.Account.Steps, inside+"  ", lang)
			}
		}
	}
}

// addLine adds a line below the last row.
func (t *accountTable) addLine(line string) {
	last := len(t.rows) - 1
	t.below[last] = append(t.below[last], line)
}

func (t *accountTable) write(p *Printer) {
	aligned := NewPrinter(p.Lang)
	aligned.Table("  ", 1, t.rows...)

	for i, row := range slices.Collect(strings.Lines(aligned.String())) {
		p.WriteString(row)
		for _, line := range t.below[i] {
			p.Line("  %s", i18n.Sanitise(line))
		}
	}
}
