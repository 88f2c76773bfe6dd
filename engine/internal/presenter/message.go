package presenter

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Message tells the applicant in a few sentences how their case stands, and what they have to do. It is the headline
// of every page and notification. A notification may reach a stranger, so it has no reason and no person's name.
//
// The case needs its history, its Parts and its private values; see also DescendantHasResultFile.
func (c *Case) Message() string {
	sentences := []string{c.statusMessage(), c.reissueMessage()}
	if c.History.Resolved.IsZero() { // until there is a new decision, the loss of the old one matters most
		slices.Reverse(sentences)
	}

	sentences = append(sentences, c.addressMessage(), c.remedyMessage(), c.onBehalfMessage())
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), " ")
}

// statusMessage says how the case stands, and what the applicant has to do or can expect next.
func (c *Case) statusMessage() string {
	progress := c.Progress()
	switch {
	case progress.IsVoided && c.File.IsDuplicate(): // the other case may be another person's, so it is not named
		return c.tr("This case was entered twice, and is cancelled. That is not a refusal: the same application is recorded under another receipt. Please ask the desk about it.")
	case progress.IsVoided:
		return c.tr("This case was entered in error or twice, and is cancelled. That is not a refusal of your application.")
	case c.File.IsTransferred():
		return c.tr("Your application has been transferred to another office. You can still follow it with your receipt.")
	case c.WantsResultOnline() && c.resultAwaitsCorrection() && len(c.Asking()) == 0:
		return c.tr("The office is correcting the file of its decision. You can download the file once that is done.")
	case c.File.Ended():
		return c.endingMessage()
	case c.ConfigLog.HasLeft():
		return c.tr("The office has moved your case to another system, so this page is no longer updated. Please ask the desk.")
	}

	// A case can need the applicant although it is decided, as for a fee. They are then told of that wait, and not yet
	// to collect the result.
	isWaiting := len(c.Asking()) > 0
	if progress.IsReady && !isWaiting {
		return c.readyMessage()
	}

	var sentences []string
	// Once the result is ready, the office's delay is over, and an earlier apology is not repeated.
	isApologetic := c.hasApologised() && !progress.IsReady
	isPromiseBroken := progress.Promised != nil && progress.IsLate
	switch {
	case isWaiting:
		sentences = append(sentences, c.waitMessage())
	case c.File.Suspended():
		sentences = append(sentences, c.tr("The office has suspended its work on the case."))
	case !c.IsTakenUp(): // it was filed, but nobody at the office has acted on it yet
		sentences = append(sentences, c.tr("We have received your application."))
	case !isApologetic && !isPromiseBroken: // otherwise the message begins with the apology, or with the delay
		sentences = append(sentences, c.tr("The case is being processed."))
	}
	if isApologetic {
		sentences = append(sentences, c.tr("We apologise for the delay."))
	}

	// Promised is nil if no running timer has a date. While the case waits for the applicant, the date depends on
	// them, so it is given only together with an apology.
	if progress.Promised != nil && (isApologetic || !isWaiting) {
		sentences = append(sentences, c.promiseMessage(&progress))
	}
	if progress.Promised == nil && !isWaiting && c.isPausedForOtherOffice() {
		sentences = append(sentences,
			c.tr("We are waiting for another office. The time limit does not run meanwhile, so there is no due date for now."))
	}
	return strings.Join(sentences, " ")
}

// isPausedForOtherOffice reports whether the case waits for another office, and none of its time limits runs.
func (c *Case) isPausedForOtherOffice() bool {
	awaited := c.File.Awaited()
	awaitsOffice := awaited == procedure.WaitsForAgency || awaited == procedure.WaitsForChild
	runs := func(timer sla.Timer) bool { return timer.Active && !timer.Paused() }
	return awaitsOffice && !c.File.Suspended() && !slices.ContainsFunc(c.File.Timers, runs)
}

// endingMessage is Message for a case that has ended.
func (c *Case) endingMessage() string {
	message := c.tr("The case is closed: %s.", c.Summary().StateTitle)

	// An ending that issues the result counts as its hand-over, although the applicant may not have been there.
	ending := c.History.FinalEntry()
	endsWithResult := ending != nil && slices.Contains(ending.Issued, procedure.Result)

	switch {
	case c.isDeliveredOnline() && c.isRefused():
		return message + " " + c.tr("You can download the written refusal.")
	case c.isDeliveredOnline():
		return message + " " + c.tr("You can download the result.")
	case c.WantsResultOnline() && c.HasResult():
		return message + " " + c.tr("The office has attached no file of the result.") + " " +
			c.tr("If you do not have the result yet, please contact the desk.")
	case endsWithResult:
		return message + " " + c.tr("If you do not have the result yet, please contact the desk.")
	default:
		return message
	}
}

// isRefused reports whether a refusal stands, and was not issued together with a result.
func (c *Case) isRefused() bool {
	refusal := c.refusal()
	return refusal != nil && !slices.Contains(refusal.Issued, procedure.Result)
}

// refusalMessage is Message for a case that only waits for its refusal to be handed over.
func (c *Case) refusalMessage() string {
	refused := c.tr("Your application has been refused.")
	switch {
	case c.isDeliveredOnline():
		return refused + " " + c.tr("You can download the written refusal.")
	case c.LacksPostalAddress():
		return refused
	case c.Values()[procedure.ResultBy] == procedure.ResultByPost:
		return refused + " " + c.tr("The written refusal will be sent to you by post.")
	default:
		return refused + " " + c.tr("Please bring your receipt to collect the written refusal from: %s.", c.collectFrom())
	}
}

// readyMessage is Message for a case that only waits for its result or its refusal to be handed over.
func (c *Case) readyMessage() string {
	come := c.tr("The result is ready. Please bring your receipt to collect it from: %s.", c.collectFrom())
	switch {
	case c.isRefused():
		return c.refusalMessage()
	case c.isDeliveredOnline() && c.mayIssueMoreFiles(): // a file is there, but the desk may still add others
		return c.tr("You can download what has been issued so far.") + " " +
			c.tr("That may not be the whole answer, so please look again until the case is closed.")
	case c.isDeliveredOnline():
		return c.tr("The result is ready, and you can download it.")
	case c.WantsResultOnline(): // the office has attached no file, so the applicant must come after all
		return come + " " + c.tr("No file of the result is available.")
	case c.LacksPostalAddress(): // nothing can be posted yet, and addressMessage asks for the address
		return c.tr("The result is ready.")
	case c.Values()[procedure.ResultBy] == procedure.ResultByPost:
		return c.tr("The result is ready, and will be sent to you by post.")
	default:
		return come
	}
}

// mayIssueMoreFiles reports whether a move of the present state issues a document by name, as when the desk passes on
// what other agencies have granted or refused in the parts of a case.
func (c *Case) mayIssueMoreFiles() bool {
	for _, transition := range c.Machine.State(c.File.State).Transitions {
		for _, branch := range transition.Branches {
			if slices.ContainsFunc(slices.Concat(transition.Issues, branch.Issues), procedure.IssuedDocument.IsAttachment) {
				return true
			}
		}
	}
	return false
}

// addressMessage asks for the address to which the result of an open case is to be posted, if it is missing.
func (c *Case) addressMessage() string {
	switch {
	case !c.LacksPostalAddress():
		return ""
	case c.isRefused():
		return c.tr("To get the written refusal by post, please give the desk your address.")
	default:
		return c.tr("To get the result by post, please give the desk your address.")
	}
}

// reissueMessage warns against a decision that the office has withdrawn, since the applicant may have downloaded it.
func (c *Case) reissueMessage() string {
	isReissue := func(e journal.Entry) bool { return c.History.Entries[e.Seq-1].Reissues }
	return textIf(slices.ContainsFunc(journal.WithoutTakenBack(c.Entries), isReissue),
		c.tr("The office has withdrawn the decision that it first issued, so do not use any copy of that one."))
}

// remedyMessage tells an applicant who was refused what they can do about it.
func (c *Case) remedyMessage() string {
	isRefusedNow := c.isRefused() && !c.History.Resolved.IsZero()
	return textIf(isRefusedNow, c.tr("You may apply again, or complain about the refusal; the desk will tell you how."))
}

// LacksPostalAddress reports whether the applicant of an open case has chosen the post, and has left the address empty.
func (c *Case) LacksPostalAddress() bool {
	values := c.Values()
	return !c.File.Ended() && values[procedure.ResultBy] == procedure.ResultByPost && values[procedure.Address] == ""
}

// onBehalfMessage tells the applicant of the last move that an officer made in their name, and how to object. It
// returns "" if there is none that still matters.
func (c *Case) onBehalfMessage() string {
	transitions := c.History.OnBehalf()
	if len(transitions) == 0 {
		return ""
	}

	last := transitions[len(transitions)-1]
	if last.Outcome != c.File.Outcome { // the case has ended since, or was reopened
		return ""
	}
	return c.tr("An officer recorded «%s» on your behalf. If you did not ask for that, please tell the head of the desk.",
		c.Labels.Events[last.Event].In(c.Lang))
}

// waitMessage says what the applicant must do first, for the case or for one of its Parts, and by when.
func (c *Case) waitMessage() string {
	waiting := c.FirstWaiting()
	lacksDocuments := len(waiting.File.Lacks) > 0

	message := c.tr("The case is waiting for you: %s.", i18n.Uncapitalise(waiting.AskTitle()))
	if lacksDocuments {
		message = c.tr("We need more from you before we can continue.")
	}

	due := waiting.AwaitedBy()
	switch {
	case due.IsZero():
		return message
	case lacksDocuments:
		message += " " + c.tr("Please supply what is missing by %s.", c.DueInWords(due))
	default:
		message += " " + c.tr("Please do so by %s.", c.DueInWords(due))
	}
	return strings.TrimSpace(message + " " + c.expiryMessage(waiting))
}

// expiryMessage says what happens when the time runs out in waiting, which is the case or one of its Parts. It returns
// "" if the expiry of the step triggers no move, if a condition decides what happens, or if the move leads to no state.
func (c *Case) expiryMessage(waiting *Case) string {
	transitions := waiting.Machine.State(waiting.File.State).Transitions
	i := slices.IndexFunc(transitions, func(transition *procedure.Transition) bool {
		return transition.After != nil && transition.After.Kind == procedure.TriggerExpiry
	})
	if i < 0 {
		return ""
	}

	transition, branch := transitions[i], transitions[i].Branches[0]
	switch {
	case transition.When != nil, branch.When != nil, branch.To == "":
		return ""
	case waiting.Machine.State(branch.To).Outcome == "": // that state is not final
		return c.tr("After that, we will record «%s» and go on without your answer.", transition.Title)
	case waiting.File.ID == c.File.ID:
		return c.tr("Otherwise the case will be closed.")
	default:
		return c.tr("Otherwise that part of the case will be closed.")
	}
}

// AwaitedBy returns the last time for the applicant to do what the case waits for, or zero if there is none. Outside
// such a wait, the limit of the step is the office's own.
func (c *Case) AwaitedBy() time.Time {
	if c.File.Wait != procedure.WaitsForApplicant {
		return time.Time{}
	}
	return c.File.StepTimer.Due
}

// promiseMessage gives the promised date of a case that has one.
func (c *Case) promiseMessage(progress *Progress) string {
	due := c.DueInWords(*progress.Promised)
	switch {
	case progress.IsLate:
		return c.tr("The result was due by %s, and is overdue.", due)
	case progress.PromisedBefore != nil:
		return c.tr("The result is now due by %s.", due)
	default:
		return c.tr("The result is due by %s.", due)
	}
}

// DueInWords writes a due date for the applicant.
func (c *Case) DueInWords(due time.Time) string {
	return timetext.LongDue(c.Calendar(), due, c.Now).In(c.Lang)
}

// hasApologised reports whether the office has issued an apology for a delay, and it still stands.
func (c *Case) hasApologised() bool {
	return slices.ContainsFunc(c.entriesSinceReissue(), func(e journal.Entry) bool {
		return slices.Contains(e.Issued, procedure.Apology)
	})
}

// WantsResultOnline reports whether the applicant has chosen to get the result online, and can: the receipt of a
// confidential case opens no file. It needs the private values.
func (c *Case) WantsResultOnline() bool {
	return !c.Machine.Confidential && c.Values()[procedure.ResultBy] == procedure.ResultOnline
}

// isDeliveredOnline reports whether the applicant wants the result online, and the office has attached a file for it.
func (c *Case) isDeliveredOnline() bool {
	return c.WantsResultOnline() && (c.HasResultFile() || c.DescendantHasResultFile)
}
