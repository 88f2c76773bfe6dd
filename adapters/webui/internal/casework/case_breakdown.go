package casework

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/view"
)

// breakdownTable is the data for the template "caseBreakdown", which shows how much time each step of a case used, and
// for "caseLateness", which says what happened in a late case. Rulings lists decisions by unit heads about who, if
// anyone, is to blame for a delay.
type breakdownTable struct {
	Rows []breakdownRow
	// Waiting is the row for waiting time that counts against nobody, or nil if there was none.
	Waiting *breakdownRow
	// Late says how late the case is. It is "" if the case is on time.
	Late    string
	Shares  []render.ShareLine
	Excess  string // why Shares come to more than the case's lateness, or ""
	Notes   []string
	Rulings []forms.RulingLine
}

// breakdownRow is a row in the table of where a case's time went. It compares the time that one step used with the time
// allowed, and says who caused any overrun.
type breakdownRow struct {
	Title, Note            string
	Used, Allowed, Overrun string
	IsOver                 bool
	Turns                  []render.TurnLine
	Charges                []chargeLine
	Spans                  []spanLine
	Requests               []requestRows
	RuleURL                string // the form to excuse the delay or charge it to a unit; "" if the user may not do so
}

// requestRows shows how another office spent its time on a request, which is a child case sent to that office. The rows
// are nested under the step in which the parent case waited for the answer. Rows is empty if the request cannot be
// read.
type requestRows struct {
	Title string
	Rows  []breakdownRow
}

// chargeLine says how much of a step's overrun one party caused, and why.
type chargeLine struct{ Party, Hours, Why string }

// Height returns the number of table rows that r takes: one for the step, one for each turn, and one for the periods.
func (r breakdownRow) Height() int { return len(r.Turns) + 2 }

// spanLine is one interval of the time that a step used.
type spanLine struct{ Period, Hours, Text string }

// newBreakdownTable builds the table that shows how much time each step of a case used, and who caused any delay. It
// returns nil if there is no time to show yet, or if the user may not see these figures.
func newBreakdownTable(req *ui.Request, c *view.CaseDetail) *breakdownTable {
	breakdown := c.Breakdown
	if breakdown == nil || len(breakdown.Spans) == 0 {
		return nil
	}

	table := &breakdownTable{
		Rows:    breakdownRows(req, breakdown, c.Zone),
		Notes:   breakdown.Notes,
		Rulings: forms.RulingLines(req, c),
	}
	if waiting := render.WaitingRow(breakdown, req.Lang); waiting != nil {
		table.Waiting = new(newBreakdownRow(req, waiting, c.Zone))
		table.Waiting.Spans = spanLines(req, waiting, c.Zone)
	}

	isLate := len(breakdown.Shares) > 0 // a case that is on time has no shares
	if isLate {
		table.Late = render.Lateness(breakdown, req.Lang)
		table.Shares = render.ShareLines(breakdown, req.Lang)
		table.Excess = render.ExcessNote(breakdown, req.Lang)
	}
	return table
}

func breakdownRows(req *ui.Request, breakdown *view.TimeBreakdown, zone calendar.Zone) (rows []breakdownRow) {
	for i := range breakdown.Steps {
		rows = append(rows, newBreakdownRow(req, &breakdown.Steps[i], zone))
	}
	return rows
}

// newBreakdownRow formats the time that one step of a case used and was allowed, and who caused any overrun. If the
// step waited for requests to other offices, the steps of those requests become nested rows.
func newBreakdownRow(req *ui.Request, step *view.BreakdownRow, zone calendar.Zone) breakdownRow {
	row := breakdownRow{Title: step.Title, Note: step.Note, IsOver: step.OverrunSeconds > 0}
	row.Used, row.Allowed, row.Overrun = render.RowFigures(step, req.Lang)
	row.Turns = render.TurnLines(step, req.Lang)

	for _, charge := range step.Charges {
		row.Charges = append(row.Charges, chargeLine{charge.Party.Title, req.Hours(charge.Seconds), charge.Why})
	}
	if row.IsOver { // list the intervals only if there is an overrun to check
		row.Spans = spanLines(req, step, zone)
	}

	for _, request := range step.Requests {
		inside := requestRows{Title: request.Title}
		if request.Breakdown != nil { // nil if the request cannot be read, or is confidential while this case is not
			inside.Rows = breakdownRows(req, request.Breakdown, zone)
		}
		row.Requests = append(row.Requests, inside)
	}
	return row
}

func spanLines(req *ui.Request, step *view.BreakdownRow, zone calendar.Zone) (lines []spanLine) {
	for _, span := range step.Spans {
		period := view.FormatTime(span.From, zone) + " – " + view.FormatTime(span.To, zone)
		lines = append(lines, spanLine{period, req.Hours(span.Seconds), span.Text})
	}
	return lines
}

// offerRulings adds links to t, the table that shows where a case's time went. The links let a unit head make or revoke
// a ruling, which is a decision to excuse a delay or to blame a unit for it. Only links that the user is allowed to use
// are added.
func (t *breakdownTable) offerRulings(c *view.CaseDetail) {
	for i, step := range c.Breakdown.Steps {
		if step.Ruling == nil {
			continue
		}

		given := url.Values{}
		for name, value := range step.Ruling {
			given.Set(forms.ValuePrefix+name, value)
		}
		t.Rows[i].RuleURL = forms.RulingURL(c.Number, given)
	}

	for i := range t.Rulings {
		if line := &t.Rulings[i]; slices.Contains(c.Breakdown.Revocable, line.Seq) {
			given := url.Values{forms.NumberPrefix + casefile.RulingRevoke: {strconv.FormatInt(line.Seq, 10)}}
			line.RevokeURL = forms.RulingURL(c.Number, given)
		}
	}
}
