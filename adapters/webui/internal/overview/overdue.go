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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// overdueRow is an overdue case, with who holds it now and whose time it was.
type overdueRow struct {
	Delay            string // "Overdue by 16 h"
	URL, Name, Title string // Name is the applicant's, or else the number of the case
	Returns          int    // how often it was sent back
	Assignee, Step   string
	Reminder         string // who has reminded the holder and when, or why nobody can
	Shares           []shareCell
	Transition       *ui.TransitionButton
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
	assignee := ui.Deref(c.Assignee)
	// The holder is the other office that is doing the step, or else the officer, or else the unit of an unclaimed
	// case. The user's own name is not replaced by "Me", because the page is handed round.
	assigneeName := cmp.Or(ui.Deref(c.AtOffice()).Label, assignee.OfficerLabel(), assignee.UnitTitle, assignee.Unit)
	switch {
	case len(overdue.Awaited) > 0:
		assigneeName = b.Tr("Waiting for %s", strings.Join(overdue.Awaited, "; "))
	case c.WaitsFor != nil && c.AtOffice() == nil: // the table of units counts it in this row, and for no officer
		assigneeName = b.Tr("Waiting for an applicant, a date or a request")
	}

	row := overdueRow{
		Delay:      listed.Left,
		URL:        listed.URL,
		Name:       cmp.Or(listed.Applicant, listed.Number),
		Title:      ui.ShortTitle(c.Heading()),
		Returns:    ui.Deref(c.Latest.Handover).Return,
		Assignee:   assigneeName,
		Step:       c.StateTitle,
		Reminder:   b.reminder(c),
		Transition: b.followUpTransition(c),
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
		return b.Tr("A reminder cannot be sent from here: call or write to that office.")
	}

	// A case has at most one reminder. Its other prompts are requests for explanations, which the row has no cell for.
	for _, prompt := range c.Prompts {
		if prompt.Kind == journal.Reminded {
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

// followUpTransition returns what the user can do about a late case, or nil. It offers no second reminder on one day.
func (b *overviewBuilder) followUpTransition(c *view.ListedCase) *ui.TransitionButton {
	isRemindedToday := slices.ContainsFunc(c.Prompts, func(p view.Prompt) bool {
		return p.Kind == journal.Reminded && c.Calendar.DateOf(p.At) == c.Calendar.DateOf(b.doc.Until)
	})

	switch {
	case forms.IsPossible(c.Next, engine.AcceptAnswer):
		return &ui.TransitionButton{Title: b.Tr("Read the explanation"), FormURL: ui.CaseURL(c.Number)}
	case ui.Deref(c.Assignee).Officer == nil && forms.IsPossible(c.Next, engine.Assign):
		return &ui.TransitionButton{Title: b.Tr("Assign"), FormURL: ui.FormURL(c.Number, engine.Assign)}
	case isRemindedToday || !forms.IsPossible(c.Next, engine.Remind):
		return nil
	}
	return &ui.TransitionButton{Title: b.Tr("Remind"), FormURL: ui.FormURL(c.Number, engine.Remind)}
}
