package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Titles of the built-in form fields, which procedures do not declare.
var (
	labelReason      = i18n.T("Reason")
	labelLacks       = i18n.T("Missing documents")
	labelOfficer     = i18n.T("Assign to officer")
	labelUnit        = i18n.T("Next unit")
	labelDuplicateOf = i18n.T("Duplicate of case number")
	labelVisit       = i18n.T("Step time limit")
)

// Messages that explain why a command is refused. Messages with arguments are built by the functions below.
var (
	textNotOpened        = i18n.T("the case was never opened; open it first")
	textSuspended        = i18n.T("the case is suspended; resume it first")
	textUnclaimed        = i18n.T("nobody has claimed the case, so there is nothing to release")
	textNoReceiver       = i18n.T("there is no other unit to forward the case to")
	textNoLastTransition = i18n.T("there is no recent action to undo, or the case has changed since that action")
	textBinding          = i18n.T("the last action cannot be undone, because it issued a document, sent a request to another office or recorded when the applicant came")
	textReorganised      = i18n.T("the action cannot be undone, because the unit or post of the officer who took it has changed")
	textTooLate          = i18n.T("an action can be undone only within ten minutes")
	textHeadOnly         = i18n.T("only the head of the assigned unit, or of a unit above it, may assign the case")
	textMayNotNote       = i18n.T("only an officer with a role in this procedure may add a note")
	textNoUnit           = i18n.T("this action does not send the case to a unit; leave the unit out")
	textNotConcerned     = i18n.T("only an officer involved in the finding, or the head of a unit involved, may answer it")
	textNoFinding        = i18n.T("the case has no such finding, or the finding no longer applies")
	textMayNotErase      = i18n.T("only the head of the unit that holds the case, or held it last, may erase personal data")
	textNoneToErase      = i18n.T("there is no personal data with that name")
)

// Messages that explain why a command is refused, mostly for corrections.
var (
	textMayNotCorrect  = i18n.T("only the unit that received the case, or the case's assignee, may ask for this correction")
	textNotReceiver    = i18n.T("only the unit that received the case may ask to correct its time of receipt")
	textNothingPending = i18n.T("no correction is waiting to be confirmed")
	textPending        = i18n.T("another correction is waiting to be confirmed; have it confirmed or withdraw it first")
	textNoHead         = i18n.T("a head must confirm this correction, but neither the assigned unit nor any unit above it has a head; name a head in the district file")
	textNoOtherHead    = i18n.T("this correction must be confirmed by a head who did not ask for the opinion, but neither the assigned unit nor any unit above it has such a head; name one in the district file")
	textOriginalVoided = i18n.T("this case was reported as a duplicate of another case, but that other case has since been voided; decline the request to void this case, or the applicant will have no case left")
	textStatedAhead    = i18n.T("the date and time that you enter must be in the past")
	textVoided         = i18n.T("the case was voided; open a follow-up case if needed")
	textNameWhat       = i18n.T("enter the corrected value, or attach the corrected document")
	textUnwitnessed    = i18n.T("this action needs a second person, who must sign in personally; this service may not act for that person")
	textOtherTask      = i18n.T("this service is not allowed to do the task of this step")
	textWaitShrinks    = i18n.T("the time given to the applicant cannot be shortened")
	textPromiseOver    = i18n.T("the new date promised in the apology to the applicant has passed or no longer applies, so it cannot be corrected; add a note instead")
	textPromiseEarly   = i18n.T("the new date promised in the apology to the applicant cannot be earlier than the case's due date")
	textVoidTooLate    = i18n.T("the case has a result or has ended, so it cannot be voided")
	textVoidLateResult = i18n.T("the case has a result and is late, so it cannot be voided, even as a duplicate")
	textVoidChild      = i18n.T("a child case cannot be voided by itself; void its parent if needed")
)

func textNotConfirmer(heads []string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		var names []string
		for _, head := range heads {
			names = append(names, nameOf(head))
		}
		return i18n.T("this correction is waiting for %s to confirm it", strings.Join(names, ", "))
	}
}

func textNotCorrectable(what i18n.Text) i18n.Text {
	return i18n.T("“%s” cannot be corrected here: the case has no such value, this kind of correction does not cover it, or it came from a child case and must be corrected there", what)
}

func textUnchanged(what i18n.Text) i18n.Text {
	return i18n.T("“%s” already has this value", what)
}

func textWouldTrigger(transition i18n.Text) i18n.Text {
	return i18n.T("this correction would immediately trigger the automatic action “%s”; use the procedure's normal actions instead of a correction", transition)
}

func textNotMaker(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("only %s, who took the action, may undo it", nameOf(officer))
	}
}

func textRanOut(at time.Time) i18n.Text {
	clock := at.Format("15:04")
	return i18n.T("the action cannot be undone: a time limit has since run out, at %s, so undoing it would make the case late", clock)
}

var textEndingIsFinal = i18n.T("an action that ends a case cannot be undone; if it was a mistake, ask to reopen the case")

var (
	textReopenToReissue  = i18n.T("the case has ended; to reissue its result, first ask to reopen the case")
	textAskToReissue     = i18n.T("the result has been handed over; to reissue it, send “correction.reissue”, which a head confirms")
	textNothingToReissue = i18n.T("this case has handed over no result that its procedure can reissue")
)

func textReopenToSupply(m *procedure.Machine, c *casefile.Case) i18n.Text {
	return i18n.T("the case has ended: %s; if the applicant came in time, reopen the case and state when they came",
		casefile.StatusOf(m, c).Title)
}

func textEnded(m *procedure.Machine, c *casefile.Case) i18n.Text {
	return i18n.T("the case has ended: %s; open a follow-up case if needed", casefile.StatusOf(m, c).Title)
}

// ContinuedReason returns the message for [casefile.CodeContinued], which refuses a new case in a district that has
// been merged into another. district and successor name the old and the new district. [Decide] knows only their IDs, so
// a caller can use this function to rebuild the message with their display names.
func ContinuedReason(district, successor i18n.Text) i18n.Text {
	return i18n.T("“%s” is now part of “%s”; open new cases there", district, successor)
}

func textStale(c *casefile.Case) i18n.Text {
	return i18n.T("the case has changed and is now at entry %d; review it and try again", c.Seq)
}

func textDisabled(event string) i18n.Text {
	return i18n.T("the action “%s” is disabled in this program", journal.BuiltinTitle(event))
}

func textAutomatic(trans *procedure.Transition) i18n.Text {
	return i18n.T("“%s” is automatic and cannot be done by hand", trans.Title)
}

func textNoSuchTransition(m *procedure.Machine, c *casefile.Case, event string) i18n.Text {
	return i18n.T("there is no action “%s” in the state “%s”", event, m.State(c.State).Title)
}

// textFinal returns the message that explains why the last transition cannot be undone. The case does not record the
// cause, so the message lists the possibilities, such as an issued document. If the procedure itself forbids undoing
// some transition (NoTakeBack), that list could be wrong, so the message gives no cause.
func textFinal(m *procedure.Machine) i18n.Text {
	forbidsTakeBack := func(trans *procedure.Transition) bool { return trans.NoTakeBack }
	for _, state := range m.States {
		if slices.ContainsFunc(state.Transitions, forbidsTakeBack) {
			return i18n.T("the last action is final, and cannot be undone")
		}
	}
	return textBinding
}

// textNotYours returns the message for an actor who may not make a transition. The message says who is allowed to make
// it. allowed lists those parties, as roles or as special actors such as the applicant.
func textNotYours(m *procedure.Machine, allowed []string) i18n.Text {
	var titles []i18n.Text
	for _, actor := range allowed {
		switch role := m.Role(actor); {
		case role != nil:
			titles = append(titles, role.Title)
		case actor == procedure.ByAssignee:
			titles = append(titles, i18n.T("the case's assignee"))
		case actor == procedure.ByApplicant:
			titles = append(titles, i18n.T("the applicant"))
		case actor == procedure.ByParent:
			titles = append(titles, i18n.T("the parent case"))
		case actor == procedure.ByProgram:
			titles = append(titles, i18n.T("a program"))
		}
	}

	return i18n.T("this person may not take this action; it can be taken by: %s", i18n.Join(titles, ", "))
}

// textSeparation returns the message for a transition that the separation of duties forbids, as when the drafter of a
// decision tries to approve it. The given action is the one that disqualifies the person: the drafting, in this
// example.
func textSeparation(m *procedure.Machine, earlier casefile.Action) casefile.ReasonFunc {
	title := m.Open.Title
	if event := m.Event(earlier.Event); event != nil {
		title = event.Title
	}

	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s took the action “%s” earlier in this case, so someone else must take this action", nameOf(earlier.Person), title)
	}
}

func textAtMost(trans *procedure.Transition) i18n.Text {
	return i18n.T("“%s” has already been done the maximum number of times (%d)", trans.Title, trans.AtMost)
}

func textMissing(titles ...i18n.Text) i18n.Text {
	return i18n.T("missing: %s", i18n.Join(titles, ", "))
}

func textNotNeeded(what i18n.Text) i18n.Text {
	return i18n.T("this action does not accept “%s”", what)
}

func textGivenTwice(what i18n.Text) i18n.Text {
	return i18n.T("“%s” was given twice", what)
}

// textNoField returns the message for a command that names a field which m does not have. The message suggests a
// similar name if there is one, and otherwise lists all the fields.
func textNoField(m *procedure.Machine, name string) i18n.Text {
	var fields []string
	for _, field := range m.Fields {
		fields = append(fields, field.Name)
	}

	reason := i18n.T("the procedure has no field “%s”", name)
	hinted := withNearest(reason, name, append([]string{procedure.NeedReason}, fields...))
	if hinted != reason || len(fields) == 0 {
		return hinted
	}
	return i18n.T("%s; its fields are: %s", reason, strings.Join(fields, ", "))
}

// withNearest appends a "did you mean" hint to reason if name looks like a misspelling of one of the known names.
// Otherwise it returns reason unchanged. It overwrites the elements of known.
func withNearest(reason i18n.Text, name string, known []string) i18n.Text {
	near := slices.DeleteFunc(known, func(k string) bool { return len(name) > 2*len(k) || !i18n.IsNear(name, k) })
	if len(near) == 0 {
		return reason
	}

	nearest := slices.MinFunc(near, func(a, b string) int { return i18n.Distance(name, a) - i18n.Distance(name, b) })
	return i18n.T("%s; nearest: “%s”", reason, nearest)
}

func textIllTyped(f *procedure.Field) i18n.Text {
	want := f.Type.Text()
	switch f.Type {
	case procedure.Enum:
		want = i18n.T("one of: %s", strings.Join(f.Values, ", "))
	case procedure.String:
		_, most := f.Length()
		want = i18n.T("text of at most %d characters", most)
	}
	return i18n.T("“%s” must be %s", f.Title, want)
}

func textOutOfLimits(f *procedure.Field, fieldErr i18n.Text) i18n.Text {
	// fieldErr may end with the field's help text, which is a sentence. Remove its full stop, because refusal messages
	// have none.
	phrase := i18n.Compose(func(in func(i18n.Text) string) string { return strings.TrimSuffix(in(fieldErr), ".") })
	return i18n.T("“%s” %s", f.Title, phrase)
}

func textUnreadable(f *procedure.Field) i18n.Text {
	return i18n.T("“%s” must be %s", f.Title, f.Type.TypedText())
}

func textFieldError(title, fieldErr i18n.Text) i18n.Text {
	return i18n.T("“%s”: %v", title, fieldErr)
}

func textNoDocument(m *procedure.Machine, name string) i18n.Text {
	var known []string
	for _, doc := range m.Documents {
		known = append(known, doc.Name)
	}
	return withNearest(i18n.T("the procedure has no document “%s”", name), name, known)
}

func textBeyondCalendar(what i18n.Text) i18n.Text {
	return i18n.T("“%s” is beyond the last year of the working calendar; check the year", what)
}

func textPastDate(what i18n.Text) i18n.Text {
	return i18n.T("“%s” must be in the future", what)
}

func textPromiseNotAfterDue(what i18n.Text, due string) i18n.Text {
	return i18n.T("“%s” must be after the due date, %s; a result that is ready by then needs no apology", what, due)
}

// textBadAmount returns the message for an invalid extension of a timer. allowed is the largest extension that the
// transition permits, or nil if the transition does not extend the timer.
func textBadAmount(timer i18n.Text, allowed *procedure.Extension) i18n.Text {
	if allowed == nil {
		return i18n.T("this action does not extend the time limit “%s”", timer)
	}
	return i18n.T("the time limit “%s” may be extended by at most %s", timer, allowed.Limit.Text())
}

func textBadDate(timer i18n.Text, x *procedure.Extension, asked, nearest calendar.Date) i18n.Text {
	return i18n.T("the time limit “%s” cannot be extended to %s; the nearest possible date is %s (at most %s may be added)", timer, asked, nearest, x.Limit.Text())
}

func textNoExtension(timer i18n.Text) i18n.Text {
	return i18n.T("the time limit “%s” is not running, or has no extension to correct", timer)
}

func textExtensionOutdated(timer i18n.Text) i18n.Text {
	return i18n.T("the time limit “%s” has stopped or was extended again since this correction was requested", timer)
}

func textExtensionTooLate(timer i18n.Text) i18n.Text {
	return i18n.T("the time limit “%s” has already run out, so a correction cannot lengthen its extension", timer)
}

func textNoDueToExtend(timer i18n.Text) i18n.Text {
	return i18n.T("the time limit “%s” has no due date, because it is paused or ends after the calendar's last day; give a length of time instead of a date", timer)
}

func textTimerInactive(timer i18n.Text) i18n.Text {
	return i18n.T("the time limit “%s” is not active", timer)
}

func textGuardFalse(trans *procedure.Transition) i18n.Text {
	var when i18n.Text
	if trans.When != nil {
		when = trans.When.Text()
	}
	return i18n.T("“%s” is possible only if %s", trans.Title, when)
}

func textGuardError(cause string) i18n.Text {
	return i18n.T("a condition cannot be evaluated: %s", cause)
}

func textUnbound(role i18n.Text) i18n.Text {
	return i18n.T("no unit is bound to role “%s”", role)
}

func textNotBound(unit, role i18n.Text) i18n.Text {
	return i18n.T("unit “%s” is not bound to role “%s”", unit, role)
}

func textNameOne(role i18n.Text) i18n.Text {
	return i18n.T("several units are bound to role “%s”; name one", role)
}

func textBadForward(unit i18n.Text) i18n.Text {
	if unit.IsZero() {
		return i18n.T("name the unit to forward the case to")
	}
	return i18n.T("cannot forward to “%s”; choose another of the allowed units", unit)
}

func textClaimed(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("the case is already claimed by %s", nameOf(officer))
	}
}

func textBadAssignee(unit, role i18n.Text, present []string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		available := textPresent(present, nameOf)
		return i18n.T("name an officer with role “%s” in unit “%s”; %s", role, unit, available)
	}
}

func textNotServing(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s does not have, or no longer has, a role in this district", nameOf(officer))
	}
}

func textAway(officer, day string, present []string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		available := textPresent(present, nameOf)
		return i18n.T("%s is away until %s; %s", nameOf(officer), day, available)
	}
}

func textPresent(present []string, nameOf func(string) string) i18n.Text {
	if len(present) == 0 {
		return i18n.T("nobody is available now")
	}

	var names []string
	for _, officer := range present {
		names = append(names, nameOf(officer))
	}
	return i18n.T("available now: %s", strings.Join(names, ", "))
}
