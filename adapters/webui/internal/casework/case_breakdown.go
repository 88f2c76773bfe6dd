package casework

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// breakdownTable is the data of the template "caseAccount", which shows the arithmetic of a case's time.
type breakdownTable struct {
	Rows []breakdownRow
	// Waiting is the time that is nobody's, or nil if there is none.
	Waiting *breakdownRow
	// Late is "" for a punctual case.
	Late    string
	Shares  []shareLine
	Notes   []string
	Rulings []forms.RulingLine
}

// breakdownRow is one step of a case, or of one of its requests.
type breakdownRow struct {
	Title, Note            string
	Used, Allowed, Overrun string
	IsOver                 bool
	Charges                []chargeLine
	Spans                  []spanLine
	Requests               []requestRows
	RuleURL                string // "" unless the user may rule on some of its time
}

// requestRows is a request inside the wait of its parent. It has no rows if it cannot be read.
type requestRows struct {
	Title string
	Rows  []breakdownRow
}

type chargeLine struct{ Party, Hours, Why string }

type spanLine struct{ Period, Hours, Text string }

type shareLine struct {
	Party, Hours, Percent string
	Value                 float64 // Percent as a number
}

// newBreakdownTable returns nil if the case is shown without its account, as it is to the desk of another district, or if
// the account covers no time yet.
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

	isLate := len(breakdown.Shares) > 0 // the shares divide the lateness, so a punctual case has none
	if isLate {
		table.Late = render.Lateness(breakdown, req.Lang)
	}
	for _, share := range breakdown.Shares {
		table.Shares = append(table.Shares, shareLine{
			Party:   share.Party.Title,
			Hours:   req.Hours(share.Seconds),
			Percent: share.PercentText(),
			Value:   share.Percent,
		})
	}
	return table
}

func breakdownRows(req *ui.Request, breakdown *view.TimeBreakdown, zone calendar.Zone) (rows []breakdownRow) {
	for i := range breakdown.Steps {
		rows = append(rows, newBreakdownRow(req, &breakdown.Steps[i], zone))
	}
	return rows
}

// newBreakdownRow returns the row of a step, with the rows of the requests to other offices that it waited for.
func newBreakdownRow(req *ui.Request, step *view.BreakdownRow, zone calendar.Zone) breakdownRow {
	row := breakdownRow{Title: step.Title, Note: step.Note, IsOver: step.OverrunSeconds > 0}
	row.Used, row.Allowed, row.Overrun = render.RowFigures(step, req.Lang)

	for _, charge := range step.Charges {
		row.Charges = append(row.Charges, chargeLine{charge.Party.Title, req.Hours(charge.Seconds), charge.Why})
	}
	if row.IsOver { // a step within its allowance has nothing to check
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

// offerRulings links to the form from each row that the user may rule on, and each ruling that they may revoke.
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
