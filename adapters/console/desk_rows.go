package console

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// deskBuilder builds the rows of a deskPage.
type deskBuilder struct {
	*request
	open       *moveForm
	lastVisit  time.Time
	pageSize   int
	hasPrimary bool // the page has its one filled button
}

// pageOf returns one page of a list, without its rows. The query parameter with the list's name
// holds the offset.
func (b *deskBuilder) pageOf(name, title string, cases []*view.ListedCase) deskList {
	q := b.r.URL.Query()
	from, _ := strconv.Atoi(q.Get(name)) // an invalid offset means the first page
	from = min(max(0, from), max(0, len(cases)-1))
	until := min(from+b.pageSize, len(cases))
	pageURL := func(at int) string {
		q.Set(name, strconv.Itoa(at))
		return "/?" + q.Encode() + "#" + name
	}
	l := deskList{Name: name, Title: title, Remaining: len(cases) - until, cases: cases[from:until]}
	if from > 0 {
		l.PreviousURL = pageURL(max(0, from-b.pageSize))
	}
	if l.Remaining > 0 {
		l.NextURL = pageURL(until)
	}
	return l
}

// addRows adds the rows to a list.
func (b *deskBuilder) addRows(l *deskList) (err error) {
	for _, c := range l.cases {
		row := b.workRow(c)
		if l.Name == "calls" {
			row = b.callRow(c)
		} else if row.Move != nil && !b.hasPrimary && l.Name != "returned" {
			row.Move.Primary, b.hasPrimary = true, true
		}
		if row.Form, err = b.openForm(c); err != nil {
			return err
		}
		l.Rows = append(l.Rows, row)
	}
	return nil
}

// workRow returns the row of a case that needs the user.
func (b *deskBuilder) workRow(c *view.ListedCase) caseRow {
	r := b.newCaseRow(c)
	if c.For != nil {
		r.Duty = b.say("For %s: %s", c.ForName, view.Uncapitalise(r.Duty))
	}
	if w := c.External; w != nil {
		if len(c.Prompts) > 0 {
			r.Remark = view.Capitalise(c.Prompts[0].Message)
		} else if w.Listed < b.cal.DateOf(b.now) {
			r.Remark = b.say("From the list of %s", view.ShortDate(w.Listed).In(b.lang))
		}
		return r
	}
	r.IsNew = c.Latest.At.After(b.lastVisit) && c.Latest.Actor != b.user.Officer
	switch {
	case c.Confirms:
		r.Remark = c.Latest.By + ": " + view.Uncapitalise(c.Latest.Brief.Action)
	case *c.Why == view.WhyVacant && c.Holder.LacksReader:
		r.Remark = b.say("No reader at %s can claim it", c.Holder.UnitTitle)
	case *c.Why == view.WhyVacant:
		r.Remark = b.say("Nobody at %s has this role", c.Holder.UnitTitle)
	case *c.Why == view.WhyAbsent:
		r.Remark = b.say("%s is away", c.Holder.OfficerName)
	case *c.Why == view.WhyReturned:
		r.Remark = b.say("With %s", c.Holder.OfficerLabel())
	case len(c.Prompts) > 0:
		r.Remark = view.Capitalise(c.Prompts[len(c.Prompts)-1].Message)
	case r.IsNew && c.Latest.Actor == casefile.Parent:
		r.Remark = b.say("From an interlinked case")
	case c.Latest.Kind == casefile.Moved && c.Latest.ReasonText != "":
		r.Remark = quoteReason(&c.Latest)
	case r.IsNew:
		r.Remark = c.Latest.By + ": " + view.Uncapitalise(shortTitle(c.Latest.Brief.Action))
	case c.Asked:
		r.Remark = b.say("A finding awaits your answer")
	}
	for i, ref := range c.Ending.Draft {
		title := b.say("Read the draft")
		if i > 0 {
			title = b.say("file %d", i+1)
		}
		r.Draft = append(r.Draft, documentLink{title, attachmentURL(c.Number, 0, view.EntryDocument{Document: ref})})
	}
	r.Checkbox = &rowCheckbox{Value: c.Number + " " + c.Base}
	b.addMove(&r, c)
	if claim := findOption(c.Next, engine.Claim); claim != nil && claim.Possible {
		r.Second = b.deskButton(c, claim)
	}
	return r
}

// phoneNumber matches a telephone number in a text that may also have an e-mail address.
var phoneNumber = regexp.MustCompile(`\+?\d[\d .-]{6,}\d`)

// callRow returns the row of a case whose applicant must bring or collect something. Its second
// button records the call as a note.
func (b *deskBuilder) callRow(c *view.ListedCase) caseRow {
	r := b.newCaseRow(c)
	r.Phone = c.Phone
	r.Dial = strings.NewReplacer(" ", "", ".", "", "-", "").Replace(phoneNumber.FindString(c.Phone))
	day := func(t time.Time) string { return view.ShortDate(b.cal.DateOf(t)).In(b.lang) }
	switch {
	case len(c.Lacks) > 0:
		r.Duty = b.say("Still to bring: %s", strings.Join(c.Lacks, "; "))
	case c.Settled != nil && c.Ending.IsRefusal:
		r.Duty = b.say("The refusal has been ready since %s", day(*c.Settled))
	case c.Settled != nil:
		r.Duty = b.say("The result has been ready since %s", day(*c.Settled))
	}
	if due := c.DueAt(b.now); !due.IsZero() {
		r.Due = c.LongDue(b.cal, due, b.now).In(b.lang)
	}
	if c.Latest.Event == engine.Note && c.Latest.ReasonText != "" {
		r.Remark = day(c.Latest.At) + ", " + c.Latest.By + ": " + c.Latest.ReasonText
	}
	b.addMove(&r, c)
	if note := findOption(c.Next, engine.Note); note != nil && note.Possible {
		r.Second = b.deskButton(c, note)
		r.Second.FormURL = ""
		r.Second.Title = b.say("Called")
		r.Second.Reason = b.say("Called the applicant")
	}
	return r
}

// addMove gives a row its main button, if it has one. The case page offers all other moves.
func (b *deskBuilder) addMove(r *caseRow, c *view.ListedCase) {
	// A leader's question comes before the work. A finding does not, so it has the button only if there is no work.
	isQuestioned := slices.ContainsFunc(c.Prompts, func(x view.Prompt) bool { return x.Kind == casefile.Asked && x.Officer == b.actorIn(&c.Case) })
	switch option := usualOption(c); {
	case c.Confirms: // the case page has the reason and the preview
		r.Move = &moveButton{Title: b.say("See the request"), FormURL: caseURL(c.Number) + "#pending"}
	case isQuestioned || c.Asked && slices.Contains([]view.Why{view.WhyAsked, view.WhyWaiting, view.WhyReturned}, *c.Why):
		r.Move = &moveButton{Title: b.say("Explain"), FormURL: caseURL(c.Number) + "#signs"}
	case option != nil:
		if r.Move = b.deskButton(c, option); r.Move.FormURL == "" && len(option.Fields) > 0 {
			r.ExtrasURL = b.formURL(c, option)
		}
	case c.Asked: // the case page has the moves that end it, and the finding
		r.Move = &moveButton{Title: b.say("See the case"), FormURL: caseURL(c.Number)}
	}
}

// usualOption returns what the user usually does next with a case of their desk, or nil. That is the holder's move
// towards the result or, for a leader who cannot work on the case, giving it to somebody who can.
func usualOption(c *view.ListedCase) *view.Option {
	option := onwardMove(&c.Case, c.Next)
	switch why := *c.Why; {
	case why == view.WhyVacant && c.Holder.LacksReader:
		option = findOption(c.Next, engine.Admit)
	case why == view.WhyVacant, why == view.WhyAbsent, why == view.WhyUnclaimed && option == nil:
		option = findOption(c.Next, engine.Assign)
	}
	if !deref(option).Possible {
		return nil
	}
	return option
}

// onwardMove returns the first move towards the result that the user can make as the holder of a case, or nil.
func onwardMove(c *view.Case, options []view.Option) *view.Option {
	if i := slices.IndexFunc(options, func(o view.Option) bool { return o.Possible && o.Onward && isHoldersMove(c, &o) }); i >= 0 {
		return &options[i]
	}
	return nil
}

// deskButton returns the button for an option. It opens a form only if the option needs input.
func (b *deskBuilder) deskButton(c *view.ListedCase, option *view.Option) *moveButton {
	m := newMoveButton(&c.Case, option)
	if m.From = "desk"; needsInput(option) {
		m.FormURL = b.formURL(c, option)
	}
	return &m
}

// formURL returns the address of the desk with the form of an option open under its row.
func (b *deskBuilder) formURL(c *view.ListedCase, option *view.Option) string {
	q := b.r.URL.Query()
	q.Del("done")
	q.Set("case", c.Number)
	q.Set("do", option.Event)
	return "/?" + q.Encode() + "#" + c.Number
}

// openForm returns the form that is open under the row of a case, or nil.
func (b *deskBuilder) openForm(c *view.ListedCase) (*moveForm, error) {
	if b.open != nil && b.open.Case == c.Number {
		return b.open, nil
	}
	q := b.r.URL.Query()
	option := findOption(c.Next, q.Get("do"))
	if b.open != nil || q.Get("case") != c.Number || option == nil || !option.Possible {
		return nil, nil
	}
	form := &moveForm{moveButton: newMoveButton(&c.Case, option)}
	form.From = "desk"
	given, err := b.savedDraft(c.ID, form.Event)
	if err != nil {
		return nil, err
	}
	return form, b.loadForm(form, c.ID, "", given)
}

// groupWaiting groups waiting cases by what they wait for. It returns the groups without their
// rows, and all cases that they show.
func (b *deskBuilder) groupWaiting(cases []*view.ListedCase) (groups []waitGroup, shown []*view.ListedCase) {
	for _, c := range cases {
		heading := cmp.Or(deref(c.Duty), c.StateTitle)
		at := slices.IndexFunc(groups, func(w waitGroup) bool { return w.For == heading })
		if at < 0 {
			at = len(groups)
			groups = append(groups, waitGroup{For: heading})
		}
		if w := &groups[at]; len(w.cases) == waitingRows {
			w.More++
		} else {
			w.cases, shown = append(w.cases, c), append(shown, c)
		}
	}
	return groups, shown
}

// addWaitingRows adds the rows to the groups of waiting cases.
func (b *deskBuilder) addWaitingRows(groups []waitGroup) {
	for i := range groups {
		for _, c := range groups[i].cases {
			r := b.newCaseRow(c)
			if due := c.DueAt(b.now); !due.IsZero() {
				r.Left = view.TimeLeft(b.cal, due, b.now).In(b.lang)
			}
			groups[i].Rows = append(groups[i].Rows, r)
		}
	}
}
