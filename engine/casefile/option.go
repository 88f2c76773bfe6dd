package casefile

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Option is something that can be done to a case now. Its guards are not evaluated yet,
// because they may read the command's input.
type Option struct {
	Event string
	Title i18n.Text
	// By lists who may do it: roles, or holder, applicant or parent. Built-in events also
	// use ByHead, ByLeader, ByOfficer, ByMaker, ByReader, ByReceiver and ByRespondent.
	By []string
	// Needs lists the input that the command must carry.
	Needs []procedure.Need
	// Move is the declared move, or nil for a built-in event.
	Move *procedure.Move
	// IsSpent reports that the option is used up. Forms lists it only to say why.
	IsSpent bool
	// For is whom the person would act for, or "" if they act in their own right.
	For string
	// Fields is the option's form, and Refusal is set if the option is impossible. Only
	// Forms fills them in.
	Fields  []Field
	Refusal *Refusal
	// Preview is set by Forms for a correction, once nothing but its reason is missing, and for
	// EventConfirm.
	Preview *Preview
}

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
// Only [Forms] offers corrections.
func Options(m *procedure.Machine, org *organisation.View, c *Case, now time.Time) (list []Option) {
	builtin := func(event string) { list = append(list, builtinOption(event)) }
	switch {
	case !c.Started():
		return []Option{optionOf(m.Open)}
	case c.Ended():
		return nil
	case c.Suspended():
		if c.mayTakeBack(now) {
			builtin(EventTakeBack)
		}
		builtin(EventNote)
		resume := builtinOption(EventResume)
		resume.By = m.State(c.State).Move(c.Suspension.Event).By
		return append(list, resume)
	}
	state := m.State(c.State)
	for _, mv := range state.Moves {
		if isManual(mv) && !isUsedUp(c, mv) {
			list = append(list, optionOf(mv))
		}
	}
	if c.mayTakeBack(now) {
		builtin(EventTakeBack)
	}
	if !c.Holder.IsLocked() {
		builtin(EventClaim)
	}
	if c.Holder.Officer != "" {
		builtin(EventRelease)
	}
	builtin(EventAssign)
	if c.Supplied {
		builtin(EventHandBack)
	}
	if len(forwardTargets(m, org, state, c)) > 0 {
		builtin(EventForward)
	}
	builtin(EventNote)
	return list
}

// IsBuiltin reports whether the option is a built-in event, and not a move of the procedure.
func (o *Option) IsBuiltin() bool { return o.Move == nil && builtinByEvent[o.Event] != nil }

// disables reports whether an option is among the command's Disabled.
func (cmd *Command) disables(o Option) bool {
	return o.Move == nil && slices.Contains(cmd.Disabled, o.Event)
}

func optionOf(mv *procedure.Move) Option {
	return Option{Event: mv.Event, Title: mv.Title, By: mv.By, Needs: mv.Needs, Move: mv}
}

// isManual reports whether a person makes the move, rather than the engine or the parent
// case.
func isManual(mv *procedure.Move) bool {
	return !mv.Automatic() && !slices.Equal(mv.By, []string{procedure.ByParent})
}

// isUsedUp reports whether the move has been made as often as allowed. What gave more time to a voided case
// that it replaces counts too, except for an extension on the way to another state, which the replacement may have to repeat.
func isUsedUp(c *Case, mv *procedure.Move) bool {
	if mv.AtMost == 0 {
		return false
	}
	inherited := countOf(c.Predecessor.Stops, mv.Event)
	if staysInState(mv) {
		inherited = max(inherited, c.inheritedExtensions(mv.Event))
	}
	return countOf(c.EventCounts, mv.Event)+inherited >= int64(mv.AtMost)
}

// exhaustedOptions lists what Options omits but a person may look for: moves made as
// often as allowed, and taking back their own recent move if it was final at once.
func exhaustedOptions(m *procedure.Machine, c *Case, actor string, now time.Time) (list []Option) {
	if !c.Started() || c.Ended() || c.Suspended() {
		return nil
	}
	for _, mv := range m.State(c.State).Moves {
		if isManual(mv) && isUsedUp(c, mv) {
			o := optionOf(mv)
			o.IsSpent = true
			list = append(list, o)
		}
	}
	if last := &c.fold.lastMove; last.seq > 0 && last.actor == actor && last.isFinal && !now.After(last.at.Add(TakeBackWithin)) {
		o := builtinOption(EventTakeBack)
		o.IsSpent = true
		list = append(list, o)
	}
	return list
}

// OptionsFor returns the Options that roles and the separation of duties allow one
// person, sorted by event. whom is as in Command.For.
func OptionsFor(m *procedure.Machine, org *organisation.Timeline, c *Case, actor, whom string, now time.Time) []Option {
	return optionsFor(m, org, c, Command{Actor: actor, For: whom}, now)
}

// optionsFor is OptionsFor for the sender of a command.
func optionsFor(m *procedure.Machine, org *organisation.Timeline, c *Case, sender Command, now time.Time) []Option {
	d := decider{m: m, org: org, c: c, cmd: &sender}
	d.setView(now)
	var allowed []Option
	for _, o := range Options(m, d.view, c, now) {
		d.cmd.Event = o.Event
		if d.authoriseOption(&o, now) == nil {
			allowed = append(allowed, o)
		}
	}
	slices.SortFunc(allowed, func(a, b Option) int { return strings.Compare(a.Event, b.Event) })
	return allowed
}

// authoriseOption checks that the actor may choose the option, and sets its For.
func (d *decider) authoriseOption(o *Option, now time.Time) (err error) {
	if o.Move == nil {
		o.For, err = d.builtin().authorise(d, now)
		return err
	}
	if o.For, err = d.authorise(o.By, now); err != nil {
		return err
	}
	return d.checkRestrictions(o.Move, o.For)
}

// staysInState reports whether no branch of a move has a destination.
func staysInState(mv *procedure.Move) bool {
	return !slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.To != "" })
}
