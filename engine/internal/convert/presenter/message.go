package presenter

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Message returns a few sentences that tell the applicant the status of their case and what they have to do. It also
// says if the office has withdrawn an earlier decision.
//
// The message is the headline of the applicant's pages and notifications. A notification may reach the wrong person, so
// the message never includes an officer's reason or anybody's name.
//
// The caller must first load c.History, c.Parts, c.Private and c.DescendantHasResultFile.
func (c *Case) Message() string {
	sentences := []string{c.statusMessage(), c.reissueMessage()}
	if c.History.Resolved.IsZero() { // until there is a new decision, the withdrawal of the old decision matters most
		slices.Reverse(sentences)
	}

	sentences = append(sentences, c.revocationMessage(), c.addressMessage(), c.remedyMessage(), c.onBehalfMessage())
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), " ")
}

// statusMessage returns the main part of [Case.Message]. It tells the applicant the status of their case, and what they
// have to do or can expect next.
func (c *Case) statusMessage() string {
	progress := c.Progress()
	switch {
	case c.File.Voided && c.File.IsDuplicate(): // do not name the other case, because it may be another person's
		return c.tr("This case was entered twice, and is cancelled. That is not a refusal: the same application is recorded under another receipt. Please ask the desk about it.")
	case c.File.Voided:
		return c.tr("This case was entered in error or twice, and is cancelled. That is not a refusal of your application.")
	case c.File.IsTransferred() && c.Destination != "":
		return c.tr("Your application was transferred to %s. You can still follow it with your receipt.", c.Destination)
	case c.File.IsTransferred():
		return c.tr("Your application has been transferred to another office. You can still follow it with your receipt.")
	case c.WantsResultOnline() && c.resultAwaitsCorrection() && len(c.Asking()) == 0:
		return c.tr("The office is correcting the file of its decision. You can download the file once that is done.")
	case c.File.Ended():
		return c.endingMessage()
	case c.ConfigLog.HasLeft():
		return c.tr("The office has moved your case to another system, so this page is no longer updated. Please ask the desk.")
	}

	// A decided case can still need something from the applicant, such as a fee. Ask for that first, instead of
	// inviting them to collect the result.
	isWaiting := len(c.Asking()) > 0
	if progress.IsReady && !isWaiting {
		return c.readyMessage()
	}

	var sentences []string
	// Once the result is ready, the delay is over, so do not repeat an earlier apology.
	isApologetic := c.History.Apology() != nil && !progress.IsReady
	isPromiseBroken := progress.Promised != nil && progress.IsLate
	switch {
	case isWaiting:
		sentences = append(sentences, c.waitMessage())
	case c.File.Suspended():
		sentences = append(sentences, c.tr("The office has suspended its work on the case."))
	case !c.History.IsTakenUp(): // the application was filed, but nobody at the office has acted on it yet
		sentences = append(sentences, c.tr("We have received your application."))
	case !isApologetic && !isPromiseBroken: // otherwise the message begins with the apology, or with the delay
		sentences = append(sentences, c.tr("The case is being processed."))
	}
	if isApologetic {
		sentences = append(sentences, c.tr("We apologise for the delay."))
	}

	// Give the due date, if there is one. While the case waits for the applicant, that date depends on when they
	// respond, so give it only as part of an apology.
	if progress.Promised != nil && (isApologetic || !isWaiting) {
		sentences = append(sentences, c.promiseMessage(&progress))
	}
	if progress.Promised == nil && !isWaiting && c.isPausedForOtherOffice() {
		sentences = append(sentences,
			c.tr("We are waiting for another office. The time limit does not run meanwhile, so there is no due date for now."))
	}
	return strings.Join(sentences, " ")
}

// isPausedForOtherOffice reports whether the applicant has no due date at present because the case is waiting for
// another office. That is so if none of the case's overall time limits runs during the wait. It returns false for a
// suspended case, which has its own message.
func (c *Case) isPausedForOtherOffice() bool {
	awaited := c.File.Awaited()
	awaitsOffice := awaited == procedure.WaitsForAgency || awaited == procedure.WaitsForChild
	runs := func(timer sla.Timer) bool { return timer.Active && !timer.Paused() }
	return awaitsOffice && !c.File.Suspended() && !slices.ContainsFunc(c.File.Timers, runs)
}

// endingMessage returns the status text for the applicant of a case that has ended. Where relevant, it also says how to
// get the result or the written refusal.
func (c *Case) endingMessage() string {
	message := c.tr("The case is closed: %s.", c.Summary().StateTitle)

	// A case can end in the same entry that issues its result. The applicant may not have been present then, and so may
	// still lack the result.
	ending := c.History.FinalEntry()
	endsWithResult := ending != nil && ending.Issues(procedure.Result)

	switch {
	case c.isDeliveredOnline() && c.IsRefused():
		return message + " " + c.tr("You can download the written refusal.")
	case c.isDeliveredOnline():
		return message + " " + c.tr("You can download the result.")
	case c.WantsResultOnline() && c.HasResult():
		return message + " " + c.tr("The office has attached no file of the result.") + " " +
			c.tr("If you do not have the result yet, please contact the desk.")
	case endsWithResult && c.History.HandedOver().IsZero():
		return message + " " + c.tr("If you do not have the result yet, please contact the desk.")
	default:
		return message
	}
}

// IsRefused reports whether the application is currently refused. It returns false if the entry that issued the refusal
// also issued a result, as when an application is granted in part.
func (c *Case) IsRefused() bool {
	refusal := c.History.RefusalInForce()
	return refusal != nil && !refusal.Issues(procedure.Result)
}

// refusalMessage tells the applicant that their application was refused, and how they will get the written refusal. It
// is used while the case is still open, waiting for the refusal to be handed over.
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
		come := c.tr("Please bring your receipt to collect the written refusal from: %s.", c.collectFrom())
		return refused + " " + c.withDeadline(come, c)
	}
}

// readyMessage tells the applicant that the decision is ready, and whether to download it, collect it or expect it by
// post. It is used while the case is still open, waiting for the result or the refusal to be handed over.
func (c *Case) readyMessage() string {
	come := c.tr("The result is ready. Please bring your receipt to collect it from: %s.", c.collectFrom())
	// A wait has a title of its own if the applicant must do more than collect, such as sign a register.
	state := c.Machine.State(c.File.State)
	if state.WaitsFor == procedure.WaitsForApplicant && state.Title != state.Duty {
		come = c.tr("The result is ready. Please bring your receipt to: %s. What to do there: %s.",
			c.collectFrom(), i18n.Uncapitalise(state.Title.In(c.Lang)))
	}
	come = c.withDeadline(come, c)

	switch {
	case c.IsRefused():
		return c.refusalMessage()
	case c.isDeliveredOnline() && c.mayIssueMoreFiles(): // a file is available, but the desk may still add others
		return c.tr("You can download what has been issued so far.") + " " +
			c.tr("The office may add more files, so please check this page again until the case is closed.")
	case c.isDeliveredOnline():
		return c.tr("The result is ready, and you can download it.")
	case c.WantsResultOnline(): // the office has attached no file, so the applicant must come after all
		return come + " " + c.tr("No file of the result is available.")
	case c.LacksPostalAddress(): // addressMessage asks for the missing address
		return c.tr("The result is ready.")
	case c.Values()[procedure.ResultBy] == procedure.ResultByPost:
		return c.tr("The result is ready, and will be sent to you by post.")
	default:
		return come
	}
}

// mayIssueMoreFiles reports whether a transition from the case's current state can issue an attached document to the
// applicant. If so, the files that the applicant can download now may not be the whole result. For example, the front
// desk may pass on the decisions of several agencies one by one.
func (c *Case) mayIssueMoreFiles() bool {
	for _, transition := range c.Machine.State(c.File.State).Transitions {
		for _, branch := range transition.Branches {
			issued := slices.Concat(transition.Issues, branch.Issues)
			if slices.ContainsFunc(issued, procedure.IssuedDocument.IsAttachment) {
				return true
			}
		}
	}
	return false
}

// addressMessage returns a sentence that asks the applicant of an open case for their address, if they chose delivery
// by post but gave no address. Otherwise it returns "".
func (c *Case) addressMessage() string {
	switch {
	case !c.LacksPostalAddress():
		return ""
	case c.IsRefused():
		return c.tr("To get the written refusal by post, please give the desk your address.")
	default:
		return c.tr("To get the result by post, please give the desk your address.")
	}
}

// reissueMessage returns a warning for the applicant if the office has withdrawn its first decision in order to issue a
// new one, and otherwise "". The warning is needed because the applicant may already have downloaded the old decision.
func (c *Case) reissueMessage() string {
	return textIf(c.History.LastReissue() > 0,
		c.tr("The office has withdrawn its first decision, so do not use any copy of that decision."))
}

// revocationMessage tells the applicant that the office has taken back its request for documents. It returns ""
// if it has not, or if a later slip has newer news.
func (c *Case) revocationMessage() string {
	seq := c.Revocation()
	isLater := func(slip history.Paper) bool { return slip.Seq > seq }
	return textIf(seq > 0 && !slices.ContainsFunc(c.History.Slips(), isLater),
		c.tr("We asked you for more documents by mistake, and apologise. You need not supply them."))
}

// remedyMessage returns a sentence that tells a refused applicant that they can apply again or complain. It returns ""
// if the application was not refused, or if the office is still working on the case.
func (c *Case) remedyMessage() string {
	isRefusedNow := c.IsRefused() && !c.History.Resolved.IsZero()
	return textIf(isRefusedNow, c.remedy())
}

func (c *Case) remedy() string {
	return c.tr("You may apply again, or complain about the refusal; the desk will tell you how.")
}

// LacksPostalAddress reports whether the case is open and its applicant has chosen to get the result by post, but has
// given no address.
func (c *Case) LacksPostalAddress() bool {
	values := c.Values()
	return !c.File.Ended() && values[procedure.ResultBy] == procedure.ResultByPost && values[procedure.Address] == ""
}

// onBehalfMessage tells the applicant about the last action that an officer recorded in their name, such as a
// withdrawal, and how to object to it. It returns "" if there is no such action, or if the case has since ended or been
// reopened.
func (c *Case) onBehalfMessage() string {
	transitions := c.History.OnBehalf()
	if len(transitions) == 0 {
		return ""
	}

	last := transitions[len(transitions)-1]
	if last.Outcome != c.File.Outcome { // the case has ended since, or was reopened
		return ""
	}
	return c.tr("An officer recorded “%s” on your behalf. If you did not ask for that, please tell the head of the desk.",
		c.Labels.Events[last.Event].In(c.Lang))
}

// waitMessage tells the applicant what the office is waiting for them to do, by when, and what happens otherwise. If
// the case and its child cases need several things from the applicant, it describes the one that is due first.
func (c *Case) waitMessage() string {
	waiting := c.FirstWaiting()
	if len(waiting.File.Lacks) > 0 {
		return c.withDeadline(c.tr("We need more from you before we can continue."), waiting)
	}

	message := c.tr("The case is waiting for you: %s.", i18n.Uncapitalise(waiting.AskTitle()))
	if fee, written := waiting.FeeToPay(); Deref(fee) > 0 {
		message += " " + c.tr("The amount to pay is %s.", written)
	}
	return c.withDeadline(message, waiting)
}

// withDeadline completes message, which asks the applicant to do something, with any deadline and what happens after
// it. Both come from waiting, which is c or one of its descendants.
func (c *Case) withDeadline(message string, waiting *Case) string {
	due := waiting.AwaitedBy()
	switch {
	case due.IsZero():
		return message
	case waiting.File.StepTimer.Expired:
		return message + " " + c.tr("This was due by %s.", c.DueInWords(due))
	case len(waiting.File.Lacks) > 0:
		message += " " + c.tr("Please supply what is missing by %s.", c.DueInWords(due))
	default:
		message += " " + c.tr("Please do so by %s.", c.DueInWords(due))
	}
	return strings.TrimSpace(message + " " + c.expiryMessage(waiting))
}

// expiryMessage tells the applicant what happens if they do not respond in time, such as "Otherwise the case will be
// closed." waiting is the case that needs the response, which is either c or one of its descendants.
//
// The result is "" if that case stays in its state when the time runs out, or if a condition decides whether it ends.
func (c *Case) expiryMessage(waiting *Case) string {
	transitions := waiting.Machine.State(waiting.File.State).Transitions
	i := slices.IndexFunc(transitions, func(transition *procedure.Transition) bool {
		return transition.After != nil && transition.After.Kind == procedure.TriggerExpiry
	})
	if i < 0 {
		return ""
	}

	transition := transitions[i]
	var ends, continues bool
	for _, branch := range transition.Branches {
		if branch.To == "" {
			return ""
		}
		isFinal := waiting.Machine.State(branch.To).Final()
		ends = ends || isFinal
		continues = continues || !isFinal
	}

	switch {
	case transition.When != nil, ends && continues:
		return ""
	case continues:
		return c.tr("If you have not answered by then, we will record “%s” and continue without your answer.", transition.Title)
	case waiting.File.ID == c.File.ID:
		return c.tr("Otherwise the case will be closed.")
	default:
		return c.tr("Otherwise that part of the case will be closed.")
	}
}

// AwaitedBy returns the deadline by which the applicant must do what the case is waiting for. It returns the zero time
// if the case is not waiting for the applicant, or if the wait has no deadline.
func (c *Case) AwaitedBy() time.Time {
	if c.File.Wait != procedure.WaitsForApplicant {
		return time.Time{}
	}
	return c.File.StepTimer.Due
}

// promiseMessage returns a sentence that tells the applicant when the result is due, or that it is overdue.
// progress.Promised must not be nil.
func (c *Case) promiseMessage(progress *Progress) string {
	due := c.DueInWords(*progress.Promised)
	switch {
	case progress.Stage != "" && progress.IsLate:
		return c.tr("The %s ended at %s, and we are late.", i18n.Uncapitalise(progress.Stage), due)
	case progress.Stage != "":
		return c.tr("The %s ends at %s. The date of the result is set afterwards.", i18n.Uncapitalise(progress.Stage), due)
	case progress.IsLate:
		return c.tr("The result was due by %s, and is overdue.", due)
	case progress.PromisedBefore != nil:
		return c.tr("The result is now due by %s.", due)
	default:
		return c.tr("The result is due by %s.", due)
	}
}

// DueInWords formats a due date in the long form that is used in messages to applicants.
func (c *Case) DueInWords(due time.Time) string {
	return timetext.LongDue(c.Calendar(), due, c.Now).In(c.Lang)
}

// WantsResultOnline reports whether the applicant has chosen to download the result. It returns false for a
// confidential case, because applicants cannot download the files of such a case. c.Private must be loaded.
func (c *Case) WantsResultOnline() bool {
	return !c.Machine.Confidential && c.Values()[procedure.ResultBy] == procedure.ResultOnline
}

// isDeliveredOnline reports whether the applicant has chosen to download the result, and there is a result file to
// download. The file may be attached to this case or to a descendant case.
func (c *Case) isDeliveredOnline() bool {
	return c.WantsResultOnline() && (c.HasResultFile() || c.DescendantHasResultFile)
}
