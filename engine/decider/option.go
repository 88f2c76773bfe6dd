package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Option is something that can be done to a case now. Its guards are not evaluated yet,
// because they may read the command's input.
type Option struct {
	// Event is the Command.Event that chooses the option.
	Event string
	// Title is what people call the event.
	Title i18n.Text
	// By lists who may do it: roles, or holder, applicant or parent. Built-in events also
	// use ByHead, ByLeader, ByOfficer, ByMaker, ByReader, ByReceiver and ByRespondent.
	By []string
	// Needs lists the input that the command must carry.
	Needs []procedure.Need
	// Transition is the declared move, or nil for a built-in event.
	Transition *procedure.Transition
	// IsSpent reports that the option is used up. Forms lists it only to say why.
	IsSpent bool
	// IsRepeat reports that the move has reached its at_most, and can only ask again for the documents that the
	// applicant has just sent online. Only Forms sets it.
	IsRepeat bool
	// For is whom the person would act for, or "" if they act in their own right.
	For string

	// Fields is the option's form. Only Forms fills it in.
	Fields []Field
	// Refusal is set by Forms if the option is impossible.
	Refusal *casefile.Refusal
	// Preview is set by Forms for a correction, once nothing but its reason is missing, and for
	// EventConfirm.
	Preview *Preview
}

// IsBuiltin reports whether the option is a built-in event, and not a move of the procedure.
func (o *Option) IsBuiltin() bool { return o.Transition == nil && builtinByEvent[o.Event] != nil }

// Values of Option.By that only built-in events use.
const (
	ByHead    = "head"    // the head of the holding unit
	ByOfficer = "officer" // any officer with a role of the procedure
	ByMaker   = "maker"   // the person who made the last move
	ByLeader  = "leader"  // the head of a unit that holds or held the case, or of a unit above
	// ByReader is a reader of a confidential case or, if all are gone or on leave, an auditor.
	ByReader = "reader"
	// ByReceiver is an officer of the unit that received the case.
	ByReceiver = "receiver"
	// ByRespondent is an officer whom a finding concerns, the head of a unit that it concerns, or
	// whoever was asked for an explanation.
	ByRespondent = "respondent"
)

// Options lists what anybody can do to a case: the moves of its state, then the built-in events.
// Only [Forms] offers corrections, and the commands that manage requests.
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

// resumeOption returns the option that resumes a suspended case; see authoriseResume.
func resumeOption(m *procedure.Machine, c *casefile.Case) Option {
	resume := builtinOption(journal.EventResume)
	resume.By = c.SuspendingTransition(m.State(c.State)).By
	if slices.Contains(resume.By, procedure.ByAssignee) {
		resume.By = append(slices.Clone(resume.By), ByHead)
	}
	return resume
}

// appendBuiltins appends the everyday built-in events that apply to an open case. Corrections and supervising commands
// are listed by correctionOptions and supervisionOptions. It leaves out EventErase and EventAnswer too.
func appendBuiltins(
	list []Option, m *procedure.Machine, org *organisation.View, c *casefile.Case, now time.Time,
) []Option {
	add := func(event string) { list = append(list, builtinOption(event)) }
	if c.MayTakeBack(now) {
		add(journal.EventTakeBack)
	}

	// A case that has returned to an officer, or was assigned automatically, is not locked, so it can be both claimed
	// and released.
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

	if c.Supplied { // the requested documents have ended a wait, and the holder may reject one as the wrong document
		add(journal.EventHandBack)
	}
	if len(forwardTargets(m, org, m.State(c.State), c)) > 0 {
		add(journal.EventForward)
	}
	if obstacleToTransfer(m, org, c).IsZero() {
		add(journal.EventTransfer)
	}
	add(journal.EventNote)
	return list
}

// disables reports whether an option is among the command's Disabled.
func (cmd *Command) disables(o Option) bool {
	return o.Transition == nil && slices.Contains(cmd.Disabled, o.Event)
}

func optionOf(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) Option {
	return Option{Event: trans.Event, Title: trans.Title, By: trans.By, Needs: currentNeeds(m, c, trans, trans.Needs), Transition: trans}
}

// isManual reports whether a person makes the move, rather than the engine or the parent
// case.
func isManual(trans *procedure.Transition) bool {
	return !trans.Automatic() && !slices.Equal(trans.By, []string{procedure.ByParent})
}

// isUsedUp reports whether the move has been made as often as allowed, and cannot repeat a request either.
func isUsedUp(c *casefile.Case, trans *procedure.Transition) bool {
	return hasReachedAtMost(c, trans) && !mayOnlyRepeat(c, trans)
}

// hasReachedAtMost reports whether the move has been made as often as its at_most allows.
func hasReachedAtMost(c *casefile.Case, trans *procedure.Transition) bool {
	if trans.AtMost == 0 {
		return false
	}

	// If the case replaces a voided one, the moves that gave that case more time count too. An extension
	// on the way to another state does not, because the replacement may have to repeat it.
	inherited := casefile.CountOf(c.Predecessor.Stops, trans.Event)
	if staysInState(trans) {
		inherited = max(inherited, c.InheritedExtensions(trans.Event))
	}
	return casefile.CountOf(c.EventCounts, trans.Event)+inherited >= int64(trans.AtMost)
}

// exhaustedOptions lists, for an open case that is not suspended, what Options omits but a person may look for: moves
// made as often as allowed, and taking back their own recent move if it was final at once.
func exhaustedOptions(m *procedure.Machine, c *casefile.Case, actor string, now time.Time) (list []Option) {
	// In a case on which nobody can work, a missing move needs no explanation of its own.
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

	// Somebody who has just moved the case expects to be able to undo that, so the form must tell them why they cannot.
	// last.seq is 0 if the case remembers no such move, as when somebody has acted on it since.
	last := &c.Fold.LastTransition
	isOwnRecentTransition := last.Seq > 0 && last.Actor == actor && !now.After(last.At.Add(casefile.TakeBackWithin))
	if isOwnRecentTransition && last.IsFinal {
		option := builtinOption(journal.EventTakeBack)
		option.IsSpent = true
		list = append(list, option)
	}
	return list
}

// OptionsFor returns the Options that roles and the separation of duties allow one
// person, sorted by event. whom is as in Command.For.
func OptionsFor(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, actor, whom string, now time.Time,
) []Option {
	return optionsFor(m, org, c, Command{Actor: actor, For: whom}, now)
}

// optionsFor is OptionsFor for the sender of a command.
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

// authoriseOption checks that the actor may choose the option, and sets its For.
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

// staysInState reports whether no branch of a move has a destination.
func staysInState(trans *procedure.Transition) bool {
	return !slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.To != "" })
}
