package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// casesText formats one page of a list of cases as a table, or says that the list is empty. Warnings about the cases,
// and the cursor for the next page, follow the table.
func casesText(l view.Cases, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(l.AsOf, lang))
	var rows [][]string
	switch {
	case len(l.Cases) == 0 && l.IsWorklist:
		return p.String() + p.Tr("There is nothing to do.\n")
	case len(l.Cases) == 0:
		return p.String() + p.Tr("There are no cases.\n")
	case l.IsWorklist: // in one officer's list, the task and the due date matter more than the assignee
		rows = p.worklistRows(l.Cases)
	default:
		rows = p.caseRows(l.Cases)
	}
	p.Table("", len(rows[0]), rows...)
	for i := range l.Cases {
		p.writeCaveat(l.Cases[i].Number, l.Cases[i].Caveat)
	}
	if l.Sample != nil { // the cases are a sample, so say how it was drawn
		p.Line("%s", l.Sample.Message().In(lang))
	}
	if l.Next != nil {
		p.Line("%s", p.Tr("There are more results; the next page starts after the cursor %q", *l.Next))
	}
	return p.String()
}

// caseRows returns a table of cases, starting with its heading. The columns for the applicant and the loops appear
// only if some case has something to show there.
func (p *Printer) caseRows(list []view.ListedCase) [][]string {
	heading := []string{
		p.Tr("CASE"), p.Tr("DISTRICT"), p.Tr("PROCEDURE"),
		p.Tr("STATE"), p.Tr("ASSIGNEE"), p.Tr("DUE"),
	}
	hasApplicants := slices.ContainsFunc(list, func(c view.ListedCase) bool { return c.Applicant != "" })
	if hasApplicants {
		heading = slices.Insert(heading, 1, p.Tr("APPLICANT"))
	}

	showsLoops := anyHasLoops(list)
	if showsLoops {
		heading = append(heading, p.Tr("LOOPS"))
	}

	rows := [][]string{heading}
	for i := range list {
		c := &list[i].Case
		state := truncate(c.StateTitle, 40)
		if since := list[i].Since; since != 0 {
			state += ", " + p.Tr("since %s", c.Zone.FormatDate(since))
		}
		if list[i].MustBeRead() {
			state += "; " + p.opinionMark(&list[i])
		}
		assignee := p.assigneeCell(c) + p.absenceNote(c)
		row := []string{c.Number, c.DistrictTitle, procedureCell(c), state, assignee, p.dueCell(c)}
		if showsLoops {
			row = append(row, p.loopsCell(c))
		}
		if hasApplicants {
			row = slices.Insert(row, 1, list[i].Applicant)
		}
		rows = append(rows, row)
	}
	return rows
}

func (p *Printer) opinionMark(c *view.ListedCase) string {
	if c.ObjectionStands {
		return strings.ToUpper(p.Tr("Another office has objected"))
	}
	return strings.ToUpper(p.Tr("Another office has set a condition"))
}

func anyHasLoops(list []view.ListedCase) bool {
	return slices.ContainsFunc(list, func(c view.ListedCase) bool { return hasLoops(&c.Case) })
}

// procedureCell returns the table cell that says what a case is about: the title of its procedure, followed by the
// case's subject if it has one. Each part is truncated to 40 characters.
func procedureCell(c *view.Case) string {
	return truncate(c.Title, 40) + textIf(c.Subject != "", ": "+truncate(c.Subject, 40))
}

// worklistRows returns the table for an officer's worklist, starting with its heading. The list can include cases that
// went to a colleague automatically (view.WhyReturned). The officer may take these over but need not, so they come
// last.
func (p *Printer) worklistRows(list []view.ListedCase) [][]string {
	rows := [][]string{{
		p.Tr("DUE"), p.Tr("CASE"), p.Tr("PROCEDURE"), p.Tr("DUTY"), p.Tr("WHY"),
	}}
	showsLoops := anyHasLoops(list)
	if showsLoops {
		rows[0] = append(rows[0], p.Tr("LOOPS"))
	}

	var returned [][]string
	for i := range list {
		c := &list[i]
		duty := cmp.Or(deref(c.Duty), c.StateTitle)
		row := []string{p.dueCell(&c.Case), c.Number, procedureCell(&c.Case), duty, p.whyCell(c)}
		if showsLoops {
			row = append(row, p.loopsCell(&c.Case))
		}
		if deref(c.Why) == view.WhyReturned {
			returned = append(returned, row)
		} else {
			rows = append(rows, row)
		}
	}
	return append(rows, returned...)
}

// whyCell returns the table cell that tells an officer why a case is on their worklist. It gives the main reason, such
// as "yours" or "not claimed". It then adds anything else that awaits the officer, such as a correction to confirm or a
// supervisor's question.
func (p *Printer) whyCell(c *view.ListedCase) string {
	var parts []string
	if why := deref(c.Why); why != view.WhyAsked && why != view.WhyReminded {
		parts = append(parts, p.whyListed(c))
	}
	if c.MustBeRead() {
		parts = append(parts, p.opinionMark(c))
	}
	if c.Confirms {
		parts = append(parts, p.Tr("a correction needs confirmation"))
	}
	if c.Reviews {
		parts = append(parts, p.Tr("an explanation needs review"))
	}
	if c.Asked && !slices.ContainsFunc(c.Prompts, func(x view.Prompt) bool { return x.Kind == journal.Asked }) {
		parts = append(parts, p.Tr("a head has asked for a new explanation"))
	}
	for _, x := range c.Prompts {
		parts = append(parts, x.Message)
	}
	return strings.Join(parts, "; ")
}

// whyListed returns a phrase that tells an officer why a case is on their worklist, such as "yours" or "not claimed".
// It has no phrase for view.WhyAsked or view.WhyReminded, because a head's message says more. The caller must handle
// those reasons itself.
func (p *Printer) whyListed(c *view.ListedCase) string {
	switch deref(c.Why) {
	case view.WhyHeld:
		return p.Tr("yours")
	case view.WhyUnclaimed:
		return p.Tr("not claimed")
	case view.WhyReturned: // the case went automatically to a colleague
		return p.Tr("assigned to %s; you may take it over", c.Assignee.OfficerLabel())
	case view.WhyWaiting:
		return p.Tr("waiting on others")
	case view.WhyDisputed:
		return p.Tr("decide whose case it is")
	case view.WhyVacant:
		if c.Assignee.LacksReader { // the case is confidential, and no available officer has access to it
			return p.Tr("vacant: grant access to an officer who can claim the case")
		}
		return p.Tr("vacant: an administrator must add an officer")
	case view.WhyAbsent: // this officer leads the unit, and the case's officer is away without a substitute
		return c.Assignee.OfficerLabel() + p.absenceNote(&c.Case)
	}
	// Only WhySubstitute remains: this officer is standing in for the case's officer.
	return p.Tr("on behalf of ") + c.ForName
}
