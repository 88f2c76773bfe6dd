package webui

import (
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// accountTable is the data of the template "caseAccount", which shows the arithmetic of a case's time.
type accountTable struct {
	Rows []accountRow
	// Waiting is the time that is nobody's, or nil if there is none.
	Waiting *accountRow
	// Late is "" for a punctual case.
	Late    string
	Shares  []shareLine
	Notes   []string
	Rulings []rulingLine
}

// accountRow is one step of a case, or of one of its requests.
type accountRow struct {
	Title, Note           string
	Used, Allowed, Excess string
	IsOver                bool
	Charges               []chargeLine
	Spans                 []spanLine
	Requests              []requestRows
	RuleURL               string // "" unless the user may rule on some of its time
}

// requestRows is a request inside the wait of its parent. It has no rows if it cannot be read.
type requestRows struct {
	Title string
	Rows  []accountRow
}

type chargeLine struct{ Party, Hours, Why string }

type spanLine struct{ Period, Hours, Text string }

type shareLine struct {
	Party, Hours, Percent string
	Value                 float64 // Percent as a number
}

// newAccountTable returns nil if the case is shown without its account, as it is to the desk of another district, or if
// the account covers no time yet.
func (req *request) newAccountTable(c *view.CaseDetail) *accountTable {
	account := c.Account
	if account == nil || len(account.Spans) == 0 {
		return nil
	}

	table := &accountTable{Rows: req.accountRows(account, c.Zone), Notes: account.Notes, Rulings: req.rulingLines(c)}
	if waiting := render.WaitingRow(account, req.lang); waiting != nil {
		table.Waiting = new(req.newAccountRow(waiting, c.Zone))
		table.Waiting.Spans = req.spanLines(waiting, c.Zone)
	}

	isLate := len(account.Shares) > 0 // the shares divide the lateness, so a punctual case has none
	if isLate {
		table.Late = render.Lateness(account, req.lang)
	}
	for _, share := range account.Shares {
		table.Shares = append(table.Shares, shareLine{
			Party:   share.Party.Title,
			Hours:   req.hours(share.Seconds),
			Percent: share.PercentText(),
			Value:   share.Percent,
		})
	}
	return table
}

func (req *request) accountRows(account *view.Account, zone calendar.Zone) (rows []accountRow) {
	for i := range account.Steps {
		rows = append(rows, req.newAccountRow(&account.Steps[i], zone))
	}
	return rows
}

// newAccountRow returns the row of a step, with the rows of the requests to other offices that it waited for.
func (req *request) newAccountRow(step *view.AccountRow, zone calendar.Zone) accountRow {
	row := accountRow{Title: step.Title, Note: step.Note, IsOver: step.ExcessSeconds > 0}
	row.Used, row.Allowed, row.Excess = render.RowFigures(step, req.lang)

	for _, charge := range step.Charges {
		row.Charges = append(row.Charges, chargeLine{charge.Party.Title, req.hours(charge.Seconds), charge.Why})
	}
	if row.IsOver { // a step within its allowance has nothing to check
		row.Spans = req.spanLines(step, zone)
	}

	for _, request := range step.Requests {
		inside := requestRows{Title: request.Title}
		if request.Account != nil { // nil if the request cannot be read, or is confidential while this case is not
			inside.Rows = req.accountRows(request.Account, zone)
		}
		row.Requests = append(row.Requests, inside)
	}
	return row
}

func (req *request) spanLines(step *view.AccountRow, zone calendar.Zone) (lines []spanLine) {
	for _, span := range step.Spans {
		period := view.FormatTime(span.From, zone) + " – " + view.FormatTime(span.To, zone)
		lines = append(lines, spanLine{period, req.hours(span.Seconds), span.Text})
	}
	return lines
}

func (req *request) hours(seconds int64) string {
	return calendar.DurationText(time.Duration(seconds) * time.Second).In(req.lang)
}
