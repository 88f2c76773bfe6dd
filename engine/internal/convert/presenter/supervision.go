package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// addSupervision adds to doc what heads have asked and decided in the case, and the last day for an apology.
// c.History must be loaded.
func (c *Case) addSupervision(doc *view.CaseDetail) {
	found := c.Found()
	supervision := view.Supervision{
		Explanations: map[int64]view.Explanation{},
		Decision:     finding.StandingDecision(c.History, found),
		Deciders:     c.Deciders(),
	}
	for _, reminder := range c.History.PastReminders() {
		supervision.Reminders = append(supervision.Reminders, view.PastReminder(reminder))
	}
	for _, given := range finding.Explanations(c.History, found) {
		supervision.Explanations[given.Seq] = view.Explanation{Request: given.Request, Findings: given.Findings}
	}
	doc.Supervision = supervision

	for _, request := range finding.OpenRequests(c.History, c.Found) {
		if !slices.ContainsFunc(doc.Prompts, func(p view.Prompt) bool { return p.Seq == request.Seq }) {
			doc.Prompts = append(doc.Prompts, c.prompt(&request))
		}
	}
	if day := finding.ApologyAhead(c.History); day != 0 {
		doc.ApologyBy = &day
	}
}

// Deciders returns the ids of the heads who must decide between units that keep forwarding the case to each other, or
// nil if there is no such dispute. c.History must be loaded.
func (c *Case) Deciders() (heads []string) {
	for _, f := range c.Found() {
		if f.IsOpenDispute() {
			heads = append(heads, c.recipientsOf(&f)...)
		}
	}
	return heads
}

// findingsAskedBy returns the findings of the case that questions stand for, without their answers.
func (c *Case) findingsAskedBy(questions []journal.Question) (docs []view.Finding) {
	for _, q := range questions {
		found := c.Found()
		if i := slices.IndexFunc(found, func(f finding.Finding) bool { return f.IsAskedBy(q) }); i >= 0 {
			docs = append(docs, c.foundAt(found, i))
		}
	}
	return docs
}

// apologyClause returns the words that add the last day for an apology to the text of the warning e. It returns "" if
// no apology was owed, or if that day was over when the warning came.
func (c *Case) apologyClause(e *journal.Entry) string {
	m, then := c.Machine, c.File
	if c.History != nil && e.Seq <= int64(len(c.History.Entries)) {
		m, then = c.History.After(&c.History.Entries[e.Seq-1])
	}
	if m == nil { // a proof's history has no rules, and no earlier states of the case
		return ""
	}

	cal := c.ConfigLog.Calendar(e.Calendar)
	day := finding.LastDayToApologise(cal, m, then, e.Deadline.Timer)
	if !e.Rules.WarnsInTheMorning() || day < cal.DateOf(e.EffectiveAt()) {
		return ""
	}
	return "; " + c.LastDayToApologise(day)
}

// LastDayToApologise returns the clause that gives day as the last for an apology.
func (d *District) LastDayToApologise(day calendar.Date) string {
	return d.tr("if the result will be late, apologise by %s", d.Calendar().Zone().FormatDate(day))
}
