package webui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// addRows adds the rows of the cases to a page.
func (b *deskBuilder) addRows(p *deskPage, cases []*view.ListedCase) (err error) {
	var values []string
	for _, c := range cases {
		row := b.workRow(c)
		row.Form, err = b.openForm(c)
		if err != nil {
			return err
		}
		if row.Checkbox != nil {
			values = append(values, row.Checkbox.Value)
		}
		p.Rows = append(p.Rows, row)
	}
	p.SelectAll = strings.Join(values, ",")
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
		r.Tags = append(r.Tags, rowTag{Text: b.say("Correction to confirm")})
		r.Remark = c.Latest.By + ": " + view.Uncapitalise(c.Latest.Brief.Action)
	case *c.Why == view.WhyVacant && c.Holder.LacksReader:
		r.Remark = b.say("No reader at %s can claim it", c.Holder.UnitTitle)
	case *c.Why == view.WhyVacant:
		r.Remark = b.say("Nobody at %s has this role", c.Holder.UnitTitle)
	case *c.Why == view.WhyAbsent:
		r.Remark = b.say("%s is away", c.Holder.OfficerName)
	case *c.Why == view.WhyWaiting && len(c.Lacks) > 0:
		r.Remark = b.say("Still to bring: %s", strings.Join(c.Lacks, "; "))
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
	refusal, isSelected := b.selected[c.Number]
	r.Refusal = refusal
	r.Checkbox = newRowCheckbox(c, isSelected)
	r.Draft = b.draftLinks(c)
	b.addMove(&r, c)
	if claim := findOption(c.Next, engine.Claim); deref(claim).Possible && *c.Why != view.WhyHeld {
		r.Second = b.deskButton(c, claim)
	}
	return r
}

// draftLinks returns the links to the files that the signer of a case should read.
func (req *request) draftLinks(c *view.ListedCase) (links []documentLink) {
	for i, ref := range c.Ending.Draft {
		title := req.say("Read the draft")
		if i > 0 {
			title = req.say("file %d", i+1)
		}
		links = append(links, documentLink{title, attachmentURL(c.Number, 0, view.EntryDocument{Document: ref})})
	}
	return links
}

// addMove gives a row its main button, if it has one. The case page offers all other moves.
func (b *deskBuilder) addMove(r *caseRow, c *view.ListedCase) {
	// A leader's question comes before the work. A finding does not, so it has the button only if there is no work.
	isQuestioned := slices.ContainsFunc(c.Prompts, func(x view.Prompt) bool { return x.Kind == casefile.Asked && x.Officer == b.actorIn(&c.Case) })
	switch option := usualOption(c); {
	case c.Confirms: // the case page has the reason and the preview
		r.Move = &moveButton{Title: b.say("See the request"), FormURL: caseURL(c.Number) + "#pending"}
	case isQuestioned:
		r.Move = &moveButton{Title: b.say("Explain"), FormURL: caseURL(c.Number) + "#question"}
	case needsOnlyAnswer(c):
		r.Move = &moveButton{Title: b.say("Explain"), FormURL: caseURL(c.Number) + "#findings"}
	case option != nil:
		r.Move = b.deskButton(c, option)
		if r.Move.FormURL == "" && len(option.Fields) > 0 {
			r.ExtrasURL = rowFormURL(r.Move.From, c.Number, option.Event)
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
	m.From = buildURL("/", b.listPosition())
	if needsInput(option) {
		m.FormURL = rowFormURL(m.From, c.Number, option.Event)
	}
	return &m
}

// openForm returns the form that is open under the row of a case, or nil.
func (b *deskBuilder) openForm(c *view.ListedCase) (*moveForm, error) {
	if b.open != nil && b.open.Case == c.Number {
		return b.open, nil
	}
	q := b.r.URL.Query()
	if b.open != nil || q.Get("case") != c.Number {
		return nil, nil
	}
	return b.newRowForm(c, q.Get("do"), buildURL("/", b.listPosition()))
}
