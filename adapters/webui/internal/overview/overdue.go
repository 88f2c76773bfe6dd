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

// overdueRow is a row in the overview's list of overdue cases. It shows the current assignee, and who caused the delay.
type overdueRow struct {
	Delay            string // such as "Overdue by 16 h"
	URL, Name, Title string // Name is the applicant's name, or else the case number
	Returns          int    // how often the case was sent back
	Assignee, Step   string
	Reminder         string // who reminded the assignee and when, or why a reminder cannot be sent
	Shares           []shareCell
	Transition       *ui.TransitionButton
}

// shareCell shows what percentage of a case's delay one party caused. URL is set only if the party is an officer whose
// page the user may see.
type shareCell struct{ Title, URL, Percent string }

// maxOverdueRows is the maximum number of overdue cases that the overview shows.
const maxOverdueRows = 5

// overdueRows returns rows for the district's most urgent overdue cases, up to maxOverdueRows. A case is overdue only
// if the applicant's due date has passed; a late step is not enough.
func (b *overviewBuilder) overdueRows() ([]overdueRow, error) {
	// AnyOverdue lists the overdue cases first, followed by the cases that only have a late step.
	var ids []string
	for _, c := range ui.FirstN(b.doc.AnyOverdue, maxOverdueRows) {
		if !c.IsStepLate() {
			ids = append(ids, c.ID)
		}
	}
	if ids == nil { // a query without IDs would select every case
		return nil, nil
	}

	// Query the cases, because the report lacks the applicants' names and the commands that the user can send.
	query := view.Query{IDs: ids, Applicants: true, Details: true}
	found, err := caselist.FindCases(b.Request, b.Client.InDistrict(b.district.District), query)
	if err != nil {
		return nil, err
	}

	// Keep the report's order, and skip the cases that the query did not return.
	var rows []overdueRow
	for _, overdue := range b.doc.AnyOverdue {
		if i := slices.IndexFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == overdue.ID }); i >= 0 {
			rows = append(rows, b.overdueRow(&found.Cases[i], &overdue))
		}
	}
	return rows, nil
}

// overdueRow builds the overview's row for an overdue case. Both arguments describe that case: the first has its
// current details, and the second says who caused the delay.
func (b *overviewBuilder) overdueRow(c *view.ListedCase, overdue *view.OverdueCase) overdueRow {
	listed := caselist.NewRow(b.Request, c)
	assignee := ui.Deref(c.Assignee)
	// Say who has the case: another office, the assigned officer or the unit, in that order of preference. Never
	// replace the user's own name with "Me", because this page is shared with others.
	assigneeName := cmp.Or(ui.Deref(c.AtOffice()).Label, assignee.OfficerLabel(), assignee.UnitTitle, assignee.Unit)
	switch {
	case len(overdue.Awaited) > 0:
		assigneeName = b.Tr("Waiting for %s", strings.Join(overdue.Awaited, "; "))
	case c.WaitsFor != "" && c.AtOffice() == nil: // the table of units counts the case under this same title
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
		Transition: b.followUpButton(c),
	}

	for _, share := range ui.FirstN(overdue.Shares, caselist.MaxShareCells) {
		row.Shares = append(row.Shares, b.shareCell(share))
	}
	return row
}

// reminder returns the note about reminders for an overdue case. The note says who reminded the assignee and when, or
// that the case is at an outside office that cannot be reminded. Otherwise the result is "".
func (b *overviewBuilder) reminder(c *view.ListedCase) string {
	// The current step may have been handed to another office. Reminders can reach that office only if it is in this
	// district.
	if office := c.AtOffice(); office != nil && ui.Deref(office.District) != b.district.District {
		return b.Tr("You cannot send a reminder from this page: call or write to the office that has the case.")
	}

	// c.Prompts lists the unanswered messages from leaders. At most one is a reminder. The others ask for explanations,
	// which the row does not show.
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

	// Link to the officer's page only if the user may read that officer's work log. The share itself is no secret,
	// because the case's page shows it too.
	officer := *share.Party.Officer
	cell.Title = b.district.OfficerName(officer)
	if b.Client.InDistrict(b.district.District).Can(b.Ctx(), auth.OpWorkLog, officer) == nil {
		cell.URL = officerURL(b.district.District, officer, b.doc.Period)
	}
	return cell
}

// followUpButton returns the button with which a leader follows up on an overdue case. It offers the first of these
// actions that the user can take, or returns nil:
//
//   - Read an explanation that is waiting for review.
//   - Assign the case, if no officer has it.
//   - Remind the assignee, unless a reminder was already sent today.
func (b *overviewBuilder) followUpButton(c *view.ListedCase) *ui.TransitionButton {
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
