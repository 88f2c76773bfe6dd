package overview

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// attentionRow is a row of the table "Needs attention".
type attentionRow struct {
	Case             *report.AttentionCase
	Time, Due, Since string
	Tone             string // the CSS class that colours Time, or ""
	Tags             []caselist.RowTag
	URL, Name, Title string // Name is the applicant's name, or else the case number
	Reminder         string // who reminded the assignee and when, or why a reminder cannot be sent
	Transition       *ui.TransitionButton
}

func (b *overviewBuilder) attentionRows() ([]attentionRow, error) {
	var ids []string
	for i := range b.doc.Attention {
		ids = append(ids, b.doc.Attention[i].ID)
	}
	if ids == nil { // a query without IDs would select every case
		return nil, nil
	}

	// Query the cases, because the report lacks the applicants' names and the commands that the user can send.
	query := view.Query{IDs: ids, Applicants: true, Details: true}
	found, err := caselist.FindCases(b.Request, b.client.InDistrict(b.district.District), query)
	if err != nil {
		return nil, err
	}

	// Keep the report's order, and skip the cases that the query did not return.
	var rows []attentionRow
	for i, id := range ids {
		if at := slices.IndexFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == id }); at >= 0 {
			rows = append(rows, b.attentionRow(&b.doc.Attention[i], &found.Cases[at]))
		}
	}
	return rows, nil
}

func (b *overviewBuilder) attentionRow(c *report.AttentionCase, listed *view.ListedCase) attentionRow {
	then := *b.Request
	then.Now = b.doc.Until
	row := attentionRow{
		Case:     c,
		Tone:     caselist.NewRow(&then, listed).Tone,
		Tags:     caselist.LoopTags(b.Request, &c.Case),
		Time:     c.Status.Headline.In(b.Lang),
		Due:      c.Status.Due.In(b.Lang),
		Since:    c.Zone.FormatDate(c.Since),
		URL:      b.asOf(ui.CaseURL(c.Number)),
		Name:     cmp.Or(listed.Applicant, c.Number),
		Title:    ui.ShortTitle(c.Heading()),
		Reminder: b.reminder(listed),
	}
	if b.at == "" { // nothing can be done in the past
		row.Transition = b.followUpButton(listed)
	}
	return row
}

// reminder returns the note about reminders for a case. The note says who reminded the assignee and when, or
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

// followUpButton returns the button with which a leader follows up on a case. It offers the first of these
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
