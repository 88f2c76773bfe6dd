package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Option is an action that can be taken on a case now: a transition of its procedure, or a built-in event such as
// claim. The command may still be refused, because the transition's guards can depend on the command's input and have
// not been evaluated.
type Option struct {
	// Event is the value of Command.Event that selects the option.
	Event string
	// Title is the event's display name.
	Title i18n.Text
	// By lists who may take the action: role names, "holder" (the assignee), "applicant" or "parent". Built-in events
	// also use ByHead, ByLeader, ByOfficer, ByReader, ByAuditor, ByRespondent, journal.ByMaker and journal.ByReceiver.
	By []string
	// Needs lists the inputs that the command takes, such as fields and documents.
	Needs []procedure.Need
	// Transition is the procedure's transition, or nil for a built-in event.
	Transition *procedure.Transition
	// IsSpent means that the action is no longer possible, for example because it has been taken as often as allowed.
	// [Forms] lists such an option only to explain why.
	IsSpent bool
	// IsRepeat marks a request for documents that has already been made as often as the procedure allows (at_most). It
	// may now only ask again for documents that the applicant has just sent online, in case they are unreadable. Only
	// [Forms] sets it.
	IsRepeat bool
	// For is the person on whose behalf the actor would act, or "" if the actor would act for themselves.
	For string

	// Fields holds the fields of the option's form. Only [Forms] sets it.
	Fields []Field
	// Refusal says why the action is not possible, or is nil. Only [Forms] sets it.
	Refusal *casefile.Refusal
	// Computed holds the new values that a transition would give to computed fields. Only [Forms] sets it.
	Computed []journal.FieldValue
	// Preview shows what a correction would change. [Forms] sets it once the correction's form is filled in, even if
	// the reason is still missing. It is also set for [journal.EventConfirm].
	Preview *Preview
	// Access says how the action would change who reads a confidential case. [Forms] sets it for an officer's
	// transition, forward, request or exclusion, and for a command that names an officer. Otherwise it is nil.
	Access *AccessChange
	// Questions lists the findings that an explanation would answer. Only [Forms] sets it.
	Questions []journal.Question
}

// IsBuiltin reports whether the option is a built-in event, such as claim or forward, and not a transition of the
// procedure.
func (o *Option) IsBuiltin() bool { return o.Transition == nil && builtinByEvent[o.Event] != nil }

// Values of [Option.By], which says who may take an action on a case. These values are used only by built-in events,
// not by the transitions that a procedure declares.
const (
	ByHead    = "head"    // the head of the unit to which the case is assigned
	ByOfficer = "officer" // any officer who has one of the procedure's roles
	ByLeader  = "leader"  // the head of any unit that has had the case, or of a unit above such a unit
	// ByReader is a person who has access to a confidential case. An auditor may act instead if everyone with access
	// has left or, while the case is open, is on leave.
	ByReader = "reader"
	// ByAuditor is an auditor who neither has access to a confidential case nor is excluded from it.
	ByAuditor = "auditor"
	// ByRespondent is a person who may respond to a finding: an officer named in the finding, the head of a unit named
	// in it, or anyone who was asked for an explanation.
	ByRespondent = "respondent"
)

// Options lists the actions that can be taken on c at now, regardless of who takes them: first the transitions of the
// current state, then built-in events such as claim and forward. A case that is not opened yet has one option, the
// opening. A case that has ended has none.
//
// A transition is left out if it is automatic, has been made as often as allowed, or is reserved for another office
// that is doing the current step. While the case is suspended, only transitions that withdraw it are listed.
//
// Use [OptionsFor] for the actions of one person. Use [Forms] to get corrections and the commands that manage child
// cases as well.
func Options(m *procedure.Machine, org *organisation.View, c *casefile.Case, now time.Time) (list []Option) {
	switch {
	case !c.Started():
		return []Option{optionOf(m, c, m.Open)}
	case c.Ended():
		return nil
	}

	for _, trans := range m.State(c.State).Transitions {
		isOnlyOffices := len(trans.By) == 1 && isLeftToOffice(m, c, trans)
		awaitsResumption := c.Suspended() && !m.Withdraws(trans)
		if isManual(trans) && !isUsedUp(c, trans) && !isOnlyOffices && !awaitsResumption {
			list = append(list, optionOf(m, c, trans))
		}
	}
	return appendBuiltins(list, m, org, c, now)
}

// resumeOption returns the action that resumes the suspended case c. It is offered to whoever may make the transition
// that suspended the case. If the assignee may resume, so may the unit's head. The actual authorisation is done by
// authoriseResume.
func resumeOption(m *procedure.Machine, c *casefile.Case) Option {
	resume := builtinOption(journal.EventResume)
	resume.By = c.SuspendingTransition(m.State(c.State)).By
	if slices.Contains(resume.By, procedure.ByAssignee) {
		resume.By = append(slices.Clone(resume.By), ByHead)
	}
	return resume
}

// appendBuiltins appends an option for each routine built-in action that applies to an open case, such as claim,
// forward and note. It does not cover corrections, a head's supervisory commands, erasing personal data, or answering a
// finding.
func appendBuiltins(
	list []Option, m *procedure.Machine, org *organisation.View, c *casefile.Case, now time.Time,
) []Option {
	add := func(event string) { list = append(list, builtinOption(event)) }
	if c.MayTakeBack(now) || c.Fold.LastTransition.IsRequest {
		add(journal.EventTakeBack)
	}

	// A case is locked to its officer if it was claimed, or assigned by hand. It is not locked if it was assigned
	// automatically or merely came back to the officer. Such a case can be both claimed and released.
	if !c.Assignee.IsLocked() {
		add(journal.EventClaim)
	}
	if c.Assignee.Officer != "" {
		add(journal.EventRelease)
	}
	add(journal.EventAssign)
	if c.Suspended() {
		return append(list, builtinOption(journal.EventNote), resumeOption(m, c))
	}

	if c.Supplied { // the requested documents have arrived, and the assignee may reject a wrong one
		add(journal.EventHandBack)
	}
	if len(forwardTargets(m, org, m.State(c.State), c)) > 0 {
		add(journal.EventForward)
	}
	if obstacleToTransfer(m, org, c).IsZero() {
		add(journal.EventTransfer)
		if m.IsInternal() { // see authoriseTransfer
			list[len(list)-1].By = []string{journal.ByReceiver}
		}
	}
	add(journal.EventNote)
	return list
}

// disables reports whether o is a built-in event that cmd.Disabled forbids the sender to use.
func (cmd *Command) disables(o Option) bool {
	return o.Transition == nil && slices.Contains(cmd.Disabled, o.Event)
}

func optionOf(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) Option {
	return Option{
		Event:      trans.Event,
		Title:      trans.Title,
		By:         trans.By,
		Needs:      currentNeeds(m, c, trans, trans.Needs),
		Transition: trans,
	}
}

// isManual reports whether trans can be chosen by a command, as opposed to being made only automatically or only by the
// parent case.
func isManual(trans *procedure.Transition) bool {
	return !trans.Automatic() && !slices.Equal(trans.By, []string{procedure.ByParent})
}

// isUsedUp reports whether trans can no longer be made in c, because it has reached its at_most limit. A request for
// documents may sometimes be repeated beyond that limit (see mayOnlyRepeat), and is then not used up.
func isUsedUp(c *casefile.Case, trans *procedure.Transition) bool {
	return hasReachedAtMost(c, trans) && !mayOnlyRepeat(c, trans)
}

// hasReachedAtMost reports whether trans has been made in c as many times as the procedure allows (trans.AtMost). An
// AtMost of 0 means that there is no maximum.
func hasReachedAtMost(c *casefile.Case, trans *procedure.Transition) bool {
	if trans.AtMost == 0 || mayApologiseAgain(c, trans) {
		return false
	}

	// If c replaces a case that was voided, voiding must not reset the count. So also count these transitions of the
	// voided case:
	//
	//   - Suspensions and requests for documents (Predecessor.Stops).
	//   - Extensions of time limits. An extension that also changes the state is not counted, because c may have to
	//     repeat it to reach the same step.
	inherited := casefile.CountOf(c.Predecessor.Stops, trans.Event)
	if staysInState(trans) {
		inherited = max(inherited, c.InheritedExtensions(trans.Event))
	}
	return casefile.CountOf(c.EventCounts, trans.Event)+inherited >= int64(trans.AtMost)
}

// exhaustedOptions returns actions that the actor may expect to find but that are no longer possible, so that a form
// can explain why. Each option has IsSpent set. There are two kinds:
//
//   - a transition that has been made as often as the procedure allows;
//   - undoing the actor's own recent transition, if it was irreversible, for example because it issued the result.
func exhaustedOptions(m *procedure.Machine, c *casefile.Case, actor string, now time.Time) (list []Option) {
	// If nobody can work on the case at all, there is no need to explain individual actions.
	if !c.Started() || c.Ended() || c.Suspended() {
		return nil
	}

	for _, trans := range m.State(c.State).Transitions {
		if isManual(trans) && isUsedUp(c, trans) {
			option := optionOf(m, c, trans)
			option.IsSpent = true
			list = append(list, option)
		}
	}

	// last.Seq is 0 if there is no transition to undo, for example because somebody has acted on the case since.
	last := &c.Fold.LastTransition
	isOwnRecentTransition := last.Seq > 0 && last.Actor == actor && !now.After(last.At.Add(casefile.TakeBackWithin))
	if isOwnRecentTransition && last.IsFinal {
		option := builtinOption(journal.EventTakeBack)
		option.IsSpent = true
		list = append(list, option)
	}
	return list
}

// OptionsFor returns the actions that one person is authorised to take on a case now, sorted by event. It filters
// [Options] by roles and by the separation of duties. onBehalfOf is the person whom actor represents, or ""; see
// [Command.For].
func OptionsFor(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, actor, onBehalfOf string, now time.Time,
) []Option {
	return optionsFor(m, org, c, Command{Actor: actor, For: onBehalfOf}, now)
}

// optionsFor returns the actions that the sender of a command is authorised to take, as [OptionsFor] does. It takes a
// whole Command, because a program that sends commands may be restricted, for example to certain tasks. The command's
// Event is ignored.
func optionsFor(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, sender Command, now time.Time,
) []Option {
	d := env{m: m, org: org, c: c, cmd: &sender}
	d.setView(now)

	var allowed []Option
	for _, option := range Options(m, d.view, c, now) {
		d.cmd.Event = option.Event
		if d.authoriseOption(&option, now) == nil {
			allowed = append(allowed, option)
		}
	}

	slices.SortFunc(allowed, func(a, b Option) int { return strings.Compare(a.Event, b.Event) })
	return allowed
}

// authoriseOption returns an error if the command's actor is not allowed to take the action o. It sets o.For to the
// person on whose behalf the actor would act, or to "" if the actor would act for themselves.
func (d *env) authoriseOption(o *Option, now time.Time) (err error) {
	if o.Transition == nil {
		o.For, err = d.builtin().authorise(d, now)
		return err
	}

	o.For, err = d.authoriseTransition(o.Transition, now)
	if err != nil {
		return err
	}
	return d.checkRestrictions(o.Transition, o.For)
}

// staysInState reports whether trans always leaves the case in its current state, because none of its branches has a
// destination.
func staysInState(trans *procedure.Transition) bool {
	return !slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.To != "" })
}
