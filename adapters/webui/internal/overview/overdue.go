package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// overdueRow is an overdue case, with who holds it now and whose time it was.
type overdueRow struct {
	Delay            string // "Overdue by 16 h"
	URL, Name, Title string // Name is the applicant's, or else the number of the case
	Returns          int    // how often it was sent back
	Holder, Step     string
	Reminder         string // who has reminded the holder and when, or why nobody can
	Shares           []shareCell
	Move             *ui.MoveButton
}

// shareCell is a party's share of the lateness of a case. Only an officer has a URL.
type shareCell struct{ Title, URL, Percent string }

// maxOverdueRows is the most overdue cases that the overview shows.
const maxOverdueRows = 5

// overdueRows returns the cases that have been overdue for longest.
func (b *overviewBuilder) overdueRows() ([]overdueRow, error) {
	// The overview lists the cases with a late step too, after the overdue ones.
	var ids []string
	for _, c := range ui.FirstN(b.doc.AnyOverdue, maxOverdueRows) {
		if !c.IsStepLate() {
			ids = append(ids, c.ID)
		}
	}
	if ids == nil { // a query without IDs would select every case
		return nil, nil
	}

	// The overview has neither the applicants nor what the user can do.
	query := view.Query{IDs: ids, Applicants: true, Details: true}
	found, err := caselist.FindCases(b.Request, b.Client.InDistrict(b.district.District), query)
	if err != nil {
		return nil, err
	}

	// The rows keep the order of the overview, which also has the shares. Its cases that were not asked for above are
	// not in found, and get no row.
	var rows []overdueRow
	for _, overdue := range b.doc.AnyOverdue {
		if i := slices.IndexFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == overdue.ID }); i >= 0 {
			rows = append(rows, b.overdueRow(&found.Cases[i], &overdue))
		}
	}
	return rows, nil
}

func (b *overviewBuilder) overdueRow(c *view.ListedCase, overdue *view.OverdueCase) overdueRow {
	listed := caselist.NewRow(b.Request, c)
	holder := ui.Deref(c.Holder)
	// The holder is the other office that is doing the step, or else the officer, or else the unit of an unclaimed
	// case. The user's own name is not replaced by "Me", because the page is handed round.
	holderName := cmp.Or(ui.Deref(c.AtOffice()).Label, holder.OfficerLabel(), holder.UnitTitle, holder.Unit)
	switch {
	case len(overdue.Awaited) > 0:
		holderName = b.Say("Waiting for %s", strings.Join(overdue.Awaited, "; "))
	case c.WaitsFor != nil && c.AtOffice() == nil: // the table of units counts it in this row, and for no officer
		holderName = b.Say("Waiting for an applicant, a date or a request")
	}

	row := overdueRow{
		Delay:    listed.Left,
		URL:      listed.URL,
		Name:     cmp.Or(listed.Applicant, listed.Number),
		Title:    ui.ShortTitle(c.Heading()),
		Returns:  ui.Deref(c.Latest.Handover).Return,
		Holder:   holderName,
		Step:     c.StateTitle,
		Reminder: b.reminder(c),
		Move:     b.followUpMove(c),
	}

	for _, share := range ui.FirstN(overdue.Shares, caselist.MaxShareCells) {
		row.Shares = append(row.Shares, b.shareCell(share))
	}
	return row
}

// reminder says who has reminded the holder of a case and when, or why nobody can. It returns "" otherwise.
func (b *overviewBuilder) reminder(c *view.ListedCase) string {
	// A request in the district itself is a case of its own, whose holder can be reminded.
	if office := c.AtOffice(); office != nil && ui.Deref(office.District) != b.district.District {
		return b.Say("A reminder cannot be sent from here: call or write to that office.")
	}

	// A case has at most one reminder. Its other prompts are requests for explanations, which the row has no cell for.
	for _, prompt := range c.Prompts {
		if prompt.Kind == casefile.Reminded {
			return i18n.Capitalise(prompt.Message)
		}
	}
	return ""
}

func (b *overviewBuilder) shareCell(share view.Share) shareCell {
	cell := shareCell{Title: share.Party.Title, Percent: share.PercentText()}
	if share.Party.Officer == nil {
		return cell
	}

	// The share is on the page of its case too, but the officer's page needs the right to their work log.
	officer := *share.Party.Officer
	cell.Title = b.district.OfficerName(officer)
	if b.Client.InDistrict(b.district.District).Can(b.Ctx(), auth.OpWorkLog, officer) == nil {
		cell.URL = officerURL(b.district.District, officer, b.doc.Period)
	}
	return cell
}

// followUpMove returns what the user can do about a late case, or nil. It offers no second reminder on one day.
func (b *overviewBuilder) followUpMove(c *view.ListedCase) *ui.MoveButton {
	isRemindedToday := slices.ContainsFunc(c.Prompts, func(p view.Prompt) bool {
		return p.Kind == casefile.Reminded && c.Calendar.DateOf(p.At) == c.Calendar.DateOf(b.doc.Until)
	})

	switch {
	case forms.IsPossible(c.Next, engine.AcceptAnswer):
		return &ui.MoveButton{Title: b.Say("Read the answer"), FormURL: ui.CaseURL(c.Number)}
	case ui.Deref(c.Holder).Officer == nil && forms.IsPossible(c.Next, engine.Assign):
		return &ui.MoveButton{Title: b.Say("Assign"), FormURL: ui.FormURL(c.Number, engine.Assign)}
	case isRemindedToday || !forms.IsPossible(c.Next, engine.Remind):
		return nil
	}
	return &ui.MoveButton{Title: b.Say("Remind"), FormURL: ui.FormURL(c.Number, engine.Remind)}
}
