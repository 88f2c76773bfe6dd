package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// message describes an entry in a sentence.
func (c *Case) message(e *casefile.Entry) string {
	if namesActor(e) {
		return c.actor(e) + ": " + c.messageWithoutActor(e)
	}
	return c.messageWithoutActor(e)
}

// messageWithoutActor describes the action of an entry and its details.
func (c *Case) messageWithoutActor(e *casefile.Entry) string {
	parts := []string{c.action(e)}
	switch e.Channel {
	case casefile.ChannelToken:
		parts = append(parts, c.say("via a program"))
	case casefile.ChannelService:
		parts = append(parts, c.say("via the service ")+e.Service)
	case casefile.ChannelReceipt:
		parts = append(parts, c.say("from the look-up page"))
	case casefile.ChannelCommandLine:
		parts = append(parts, c.say("from the command line"))
	}
	if e.Kind.ChangesState() && e.Outcome == "" {
		parts = append(parts, c.say("held by ")+c.holderTitle(e))
	}
	if e.TakenFrom != "" {
		parts = append(parts, c.say("taken over from %s", c.OfficerAt(e.TakenFrom, e.At)))
	}
	if e.Assigns() && e.Kind != casefile.Assigned {
		parts = append(parts, c.say("assigned to %s", c.OfficerAt(e.Holder.Officer, e.At)))
	}
	if e.Holder.Returned && (e.Kind.ChangesState() || e.Kind == casefile.Forwarded) {
		parts = append(parts, c.say("returns to %s", c.OfficerAt(e.Holder.Officer, e.At)))
	}
	if came := e.StatedSupply(); !came.IsZero() {
		parts = append(parts, c.say("the applicant came at %s", view.FormatTime(came, c.Calendar().Zone())))
	}
	if h := e.Handover; h.ReturnNumber > 0 {
		parts = append(parts, c.say("return no. ")+strconv.Itoa(h.ReturnNumber))
	}
	for i := range e.TimerChanges {
		if t := c.timerChange(&e.TimerChanges[i]); t != "" {
			parts = append(parts, t)
		}
	}
	if len(e.Lacks) > 0 {
		parts = append(parts, c.lacking(e.Lacks))
	}
	if e.Kind != casefile.Opened && e.Correction == nil {
		for i := range e.Data {
			if d := &e.Data[i]; d.Commitment.IsZero() {
				parts = append(parts, c.title(c.Labels.Data, d.Name)+": "+c.value(d))
			}
		}
	}
	if e.Kind == casefile.ChildEnded && e.Child.WasActedOn {
		parts = append(parts, c.say("this answer is used only if the case returns to its wait for this request"))
	}
	for _, d := range e.Issued {
		parts = append(parts, issuedTitles[d].In(c.Lang))
	}
	for _, d := range e.IssuedFiles {
		parts = append(parts, c.say("documents::issues: ")+c.DocumentTitle(d.Name))
	}
	for _, r := range e.ChildRequests {
		title := cmp.Or(c.childTitle(r.Name, r.Procedure), r.Name)
		parts = append(parts, c.say("opens child case: ")+title)
	}
	return strings.Join(parts, "; ")
}

var issuedTitles = map[procedure.IssuedDocument]i18n.Text{
	procedure.Receipt:           i18n.T("receipt"),
	procedure.SupplementRequest: i18n.T("supplement request"),
	procedure.Refusal:           i18n.T("refusal"),
	procedure.Apology:           i18n.T("apology"),
	procedure.Notice:            i18n.T("notice"),
	procedure.Result:            i18n.T("result"),
}

// erasedTitle names a value or document that was erased.
func (c *Case) erasedTitle(name string) string {
	if title, isExtra := casefile.ExtraDocumentTitle(strings.TrimPrefix(name, "@")); isExtra {
		return title.In(c.Lang)
	}
	switch title := c.title(c.Labels.Data, name); {
	case name == procedure.NeedReason:
		return c.say("reasons and notes")
	case strings.HasPrefix(name, "@"):
		return c.say("the applicant's identity")
	case title != name:
		return title
	}
	return c.DocumentTitle(name)
}

// DocumentTitle returns what a document is called. An extra document is called by the words that asked for it,
// if the reader may see them.
func (c *Case) DocumentTitle(name string) string {
	title, isExtra := casefile.ExtraDocumentTitle(name)
	if !isExtra {
		return c.title(c.Labels.Documents, name)
	}
	for _, p := range slices.Backward(c.Private) { // a request that was taken back may have used the name before
		if p.Name == record.ExtraDocumentWords(name) && len(p.Value) > 0 {
			return string(p.Value)
		}
	}
	return title.In(c.Lang)
}

// lacking lists the documents that an entry reports as missing.
func (c *Case) lacking(documents []string) string {
	return c.say("missing: ") + joinMapped(documents, ", ", func(name string) string { return c.DocumentTitle(name) })
}

// value formats a value that is not personal.
func (c *Case) value(d *casefile.Datum) string { return c.written(d.Name, d.Input().Text) }

// written formats the value of a field, given as programs write it, in the reader's language.
func (c *Case) written(field, text string) string {
	f := c.Machine.Field(field)
	if f == nil {
		return text
	}
	switch f.Type {
	case procedure.Money:
		if c.Calendar().Zone().IsVietnam() {
			return c.say("%s VND", i18n.Number(text))
		}
		return i18n.Number(text).In(c.Lang)
	case procedure.Decimal:
		return i18n.Number(text).In(c.Lang)
	case procedure.Integer:
		if len(text) > len("2026") { // a year has no separator
			return i18n.Number(text).In(c.Lang)
		}
	case procedure.Boolean:
		if text == "true" {
			return c.say("yes")
		}
		return c.say("no")
	case procedure.Date:
		if day, ok := calendar.ParseDate(text); ok {
			return c.Calendar().Zone().FormatDate(day)
		}
	case procedure.Instant:
		if at, ok := calendar.ParseInstant(text, calendar.Zone{}); ok {
			return view.FormatTime(at, c.Calendar().Zone())
		}
	}
	return c.title(c.Labels.Choices[field], text)
}

// namesActor reports whether the message of an entry begins with its actor. The others say only what happened.
func namesActor(e *casefile.Entry) bool {
	switch e.Kind {
	case casefile.Supplied, casefile.ChildEnded, casefile.ChildReopened, casefile.Notified, casefile.NotTaken,
		casefile.Recomputed, casefile.Reorganised, casefile.Lifted, casefile.Expired, casefile.Warned, casefile.TargetMissed:
		return e.Correction != nil
	}
	return true
}

// action describes what was done, or what happened automatically.
func (c *Case) action(e *casefile.Entry) string {
	event := c.title(c.Labels.Events, e.Event)
	if e.Correction != nil {
		return c.correctionAction(e)
	}
	childLabel, child := c.childOf(e)
	switch e.Kind {
	case casefile.Opened, casefile.Moved, casefile.Observed:
		return event + " → " + c.titleOfTarget(e.Seq, e.To)
	case casefile.Assigned:
		return event + " → " + c.OfficerAt(e.Holder.Officer, e.At)
	case casefile.Reminded, casefile.Asked, casefile.Admitted, casefile.Excluded:
		return event + " → " + cmp.Or(c.OfficerAt(e.Officer, e.At), c.holderTitle(e))
	case casefile.AnswerAccepted, casefile.AnswerReturned:
		return event + " (" + view.Citations([]int64{e.Answer}).In(c.Lang) + ")"
	case casefile.Forwarded:
		return event + " → " + c.holderTitle(e)
	case casefile.Suspended:
		return event + c.say("of_case:: (suspended)")
	case casefile.Supplied:
		return c.say("all requested documents received; next: ") + event
	case casefile.ChildEnded:
		return c.say("child case ended: ") + childLabel + ", " +
			cmp.Or(child.States[e.Child.State].In(c.Lang), view.Keyword(string(e.Child.Outcome)).In(c.Lang))
	case casefile.ChildReopened:
		return c.say("child case reopened: ") + childLabel
	case casefile.Notified:
		switch e.Event {
		case casefile.EventParentEnded:
			return c.say("the parent case has ended, or no longer needs this answer")
		case casefile.EventParentReopened:
			return c.say("parent case reopened")
		}
		return c.say("child case notified: ") + childLabel + ", " + c.title(child.Events, e.Child.Event)
	case casefile.NotTaken:
		return event + c.say(" not taken: ") + notTakenTexts[e.Deadline.Reason].In(c.Lang)
	case casefile.RefusedByPolicy:
		return event + c.say(" refused by the limit on returns")
	case casefile.Recomputed:
		return c.say("due dates recalculated with calendar ") + e.Calendar + c.heldBy(e)
	case casefile.Migrated:
		return i18n.T("migrated from version %d to version %d of the procedure", e.Migration.From, e.Migration.Version).In(c.Lang) + c.waivedSteps(e.Migration) +
			textIf(e.Migration.ForReceipt, c.say(", which was in force when the case was received"))
	case casefile.Reorganised:
		return c.say("the organisation changed") + c.heldBy(e)
	case casefile.Erased:
		return event + ": " + joinMapped(slices.Compact(documentNames(e)), ", ", c.erasedTitle)
	case casefile.Answered:
		return event + " (" + view.Citations(questionCites(e)).In(c.Lang) + ")"
	case casefile.TakenBack:
		return event + " (" + view.Citations([]int64{e.TakesBack}).In(c.Lang) + ")" + c.heldBy(e)
	case casefile.Lifted:
		return c.say("cancels entry ") + strconv.FormatInt(e.Deadline.Lifts, 10)
	case casefile.Expired, casefile.Warned, casefile.TargetMissed:
		return c.deadline(e)
	}
	return event
}

func (c *Case) actor(e *casefile.Entry) string {
	if e.Migration != nil {
		return c.migrator(e)
	}
	who := c.OfficerAt(e.Actor, e.At)
	switch e.Actor {
	case casefile.Engine:
		return c.say("automatic")
	case casefile.Applicant:
		who = c.say("applicant")
	case casefile.Parent:
		who = c.say("parent case")
	case casefile.Program:
		who = c.say("program")
	}
	switch e.For {
	case "":
		return who
	case casefile.Applicant:
		return who + c.say(" (for the applicant)")
	}
	return who + c.say(" (for ") + c.OfficerAt(e.For, e.At) + ")"
}

// heldBy names the holder after an entry.
func (c *Case) heldBy(e *casefile.Entry) string {
	if e.Holder.IsZero() {
		return ""
	}
	return c.say("; held by ") +
		textIf(e.Holder.Officer != "", c.OfficerAt(e.Holder.Officer, e.At)+", ") + c.holderTitle(e)
}

// deadline describes a limit that expired or is about to.
func (c *Case) deadline(e *casefile.Entry) string {
	what := c.limitTitle(e.Deadline.Timer)
	due := c.FormatDue(e.Deadline.Due)
	holder := c.holderTitle(e)
	isStep := c.File.IsStepTimer(e.Deadline.Timer)
	isReminder := e.Kind == casefile.Warned && e.Deadline.Class == casefile.Reminder
	switch {
	case e.Kind == casefile.TargetMissed:
		return c.say("district's limit missed (") + what + ", " + due + "): " + holder
	case isReminder && isStep:
		return c.say("step still late") + ", " + due + ": " + holder
	case isReminder:
		return c.say("still overdue: ") + what + ", " + due + ": " + holder
	case e.Kind == casefile.Warned:
		return c.say("before_title::due soon: ") + what + ", " + due + ": " + holder
	case e.Deadline.Class == casefile.WaitOver:
		return c.say("waiting period ended, ") + due
	case isStep:
		return c.say("STEP LATE") + ", " + due + ": " + holder
	}
	return c.say("OVERDUE ") + what + ", " + due + ": " + holder
}

func (c *Case) limitTitle(timer string) string {
	if timer == procedure.VisitClock {
		return c.say("this step")
	}
	return c.title(c.Labels.Clocks, timer)
}

// timerChange describes the effect of an entry on a time limit, or returns "" if it is not
// worth mentioning.
func (c *Case) timerChange(t *casefile.TimerChange) string {
	what := c.limitTitle(t.Timer)
	due := func() string {
		if t.Due.IsZero() {
			return c.say("no due date")
		}
		return c.FormatDue(t.Due)
	}
	switch t.Kind {
	case casefile.TimerStart, casefile.TimerResume:
		if t.Due.IsZero() {
			return ""
		}
		return what + c.say(" until ") + due()
	case casefile.TimerPause:
		return what + c.say(" paused")
	case casefile.TimerInherit:
		if !slices.ContainsFunc(c.File.Predecessor.Clocks, func(k casefile.Timer) bool { return k.Name == t.Timer && k.Active }) {
			return "" // it had stopped, so nothing is due
		}
		return c.say("%s taken over from the voided case: %s", what, due())
	case casefile.TimerRecount:
		if t.Timer == procedure.VisitClock {
			return c.say("a step that had ended late is due %s", due())
		}
		if t.Past > 0 {
			return c.say("the earlier limit of %s is due %s", what, due())
		}
		return what + c.say(" moved to ") + due()
	case casefile.TimerExtend, casefile.TimerFollow:
		return what + c.say(" extended until ") + due()
	case casefile.TimerMove, casefile.TimerRecompute, casefile.TimerCorrect, casefile.TimerBackdate, casefile.TimerMigrate:
		if t.Due.Equal(t.OldDue) {
			return ""
		}
		return what + c.say(" moved to ") + due()
	case casefile.TimerPromise:
		return what + c.say(" promised for ") + c.FormatDue(t.Promised)
	}
	return ""
}

// notTakenTexts describes why an automatic move was not taken.
var notTakenTexts = map[casefile.NotTakenReason]i18n.Text{
	casefile.GuardFalse:  i18n.T("its condition was not met"),
	casefile.GuardFailed: i18n.T("its condition could not be evaluated"),
	casefile.Unbound:     i18n.T("no unit could take the case"),
	casefile.Vacant:      i18n.T("nobody was available to answer"),
	casefile.Unobserved:  i18n.T("the log does not show it"),
}

// childOf returns the number and the labels of the child case that an entry is about.
func (c *Case) childOf(e *casefile.Entry) (number string, labels *Labels) {
	for i := range c.File.Children {
		if child := &c.File.Children[i]; child.ID == e.Child.ID {
			return c.Child(i).Number, c.childLabels(child.Procedure)
		}
	}
	return e.Child.ID, &Labels{}
}
