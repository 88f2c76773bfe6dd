package casefile

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// GrantedTime records one extension of a timer, so that an officer can later correct or remove the extension. A case
// that replaces a voided case inherits that case's extensions. The run field says which start of the timer the
// extension belongs to, counting from 1.
type GrantedTime struct {
	Seq   int64  // the entry that granted the extension, or the opening entry if the extension was inherited
	event string // the event of the transition that granted the extension
	state string // the state in which that transition was made; "" if the extension was inherited
	Timer string
	run   int
	turn  int // the run of the step timer in which a transition that stayed in its step granted the extension, or 0
	// IsFollow reports that Timer is the step timer, and that it gained this time as a side effect when another timer
	// was extended.
	IsFollow bool
	// Added is the amount that was granted. Gained is how much the timer's limit rose as a result, measured in the
	// limit's unit, which may differ from the unit of Added.
	Added, Gained calendar.Limit
}

// CorrectableExtension returns the extension of the named timer that an officer may still correct: the latest extension
// since the timer last started. It also returns the rule of procedure m under which the extension was granted.
//
// Both results are nil if the timer has stopped or has no extension. They are also nil if a later correction or
// migration has removed the rule, or has given the timer a new limit without the extension.
func CorrectableExtension(m *procedure.Machine, c *Case, timer string) (*GrantedTime, *procedure.Extension) {
	granted := c.latestExtension(timer)
	if granted == nil {
		return nil, nil
	}

	// If the timer was later given a new limit, the extension was kept only if the units were compatible; see
	// withExtensions in package decider. A limit in working minutes accepts any extension, and a fixed date (unit 0)
	// accepts none. Other limits need a unit of the same kind.
	unit := c.Timer(timer).Limit.Unit
	if unit == 0 || (unit != calendar.WorkingMinute && unit.Kind() != granted.Gained.Unit.Kind()) {
		return nil, nil
	}

	// Find the rule on the transition that granted the extension. Several states may have a transition of that name, so
	// prefer the state that the case was in then. Fall back on the others, because that state is unknown for an
	// inherited extension, and a migration may have renamed it.
	var rule *procedure.Extension
	for _, state := range m.States {
		transition := state.Transition(granted.event)
		if transition != nil && (rule == nil || state.Name == granted.state) {
			rule = cmp.Or(transition.Extension(timer), rule)
		}
	}
	if rule == nil { // the extension may have been granted under another version of the procedure
		return nil, nil
	}
	return granted, rule
}

// InheritedExtensions returns the number of deadline extensions that c inherits from the voided cases that it replaces.
// Only extensions granted by the given event are counted. If several timers were extended, the result is the highest
// count for any one timer.
//
// These extensions count towards c's maximum, so that voiding a case and entering it again does not reset the count.
func (c *Case) InheritedExtensions(event string) (most int64) {
	for i := range c.Predecessor.Timers {
		var n int64
		for _, past := range c.Predecessor.Timers[i].Past {
			if past.ExtendedBy == event {
				n++
			}
		}
		most = max(most, n)
	}
	return most
}

// latestExtension returns the latest extension of the named timer since it last started. It returns nil if there is
// none, or if the timer has stopped. The step timer can also gain time as a side effect when another timer is extended;
// latestExtension ignores such gains.
func (c *Case) latestExtension(timer string) *GrantedTime {
	for i, granted := range slices.Backward(c.Fold.Granted) {
		if granted.Timer == timer && !granted.IsFollow && c.Timer(timer).IsInRun(granted.run) {
			return &c.Fold.Granted[i]
		}
	}
	return nil
}

// FollowOf returns the extension that the current step gained as a side effect of entry seq, or nil if it gained none.
// When an entry extends one of the case's overall timers, the current step may get the extra time too. A correction of
// the first extension must then correct the step's extension as well.
func (c *Case) FollowOf(seq int64) *GrantedTime {
	for i, granted := range c.Fold.Granted {
		if granted.Seq == seq && granted.IsFollow && c.StepTimer.IsInRun(granted.run) {
			return &c.Fold.Granted[i]
		}
	}
	return nil
}

// ExtensionsOfTurn returns the extensions, of any timer, that were granted since the step timer last started. It omits
// what the step gained as their side effect.
func (c *Case) ExtensionsOfTurn() []GrantedTime {
	return slices.DeleteFunc(slices.Clone(c.Fold.Granted), func(granted GrantedTime) bool {
		return granted.IsFollow || granted.turn != c.StepTimer.Run
	})
}

// recordGranted updates c.Fold.Granted, the list of extensions, for one change to timer t. The change belongs to entry
// e, and must not have been applied to t yet. Only these kinds of change matter:
//
//   - [sla.Extend]: t is extended.
//   - [sla.Follow]: another timer was extended, and the current step's timer gets the extra time too.
//   - [sla.Inherit]: t and its extensions are taken over from a voided case.
//   - [sla.CorrectExtension]: an extension is changed or removed.
//   - [sla.Correct]: the step gets another limit, and its gains from extensions are measured again.
func (c *Case) recordGranted(t *sla.Timer, change *sla.Change, e *journal.Entry) {
	// Copies of the case share the list, so clip it before appending.
	//
	// The calls of max below count a "same day" limit as 1, because its N may be 0.
	switch change.Kind {
	case sla.Extend, sla.Follow:
		granted := GrantedTime{
			Seq: e.Seq, event: e.Event, state: c.State, Timer: t.Name, run: t.Run, Added: change.Added,
		}
		granted.Gained = calendar.Limit{N: change.Limit.N - max(t.Limit.N, 1), Unit: change.Limit.Unit}
		if change.Kind == sla.Follow { // Follow may convert the limit to another unit, and Added is in the new unit
			granted.IsFollow = true
			granted.Gained = change.Added
		}
		if e.To == "" {
			granted.turn = c.StepTimer.Run
		}
		c.Fold.Granted = append(slices.Clip(c.Fold.Granted), granted)

	case sla.Inherit:
		// This case replaces a voided case. Take over the extensions with the timer, so that they can be corrected
		// here.
		for _, past := range c.Predecessor.InheritedTimer(t.Name).Extensions() {
			granted := GrantedTime{Seq: e.Seq, event: past.ExtendedBy, Timer: t.Name, run: past.Run, Added: past.Added}
			granted.Gained = calendar.Limit{N: max(past.Added.N, 1), Unit: past.Added.Unit}
			c.Fold.Granted = append(slices.Clip(c.Fold.Granted), granted)
		}

	case sla.CorrectExtension:
		c.correctGranted(t, change)

	case sla.Correct:
		if change.Extension != 0 {
			c.replaceGains(change)
		}
	}
}

// replaceGains forgets what the step had gained under its old limit, and records the gain that change gives it.
func (c *Case) replaceGains(change *sla.Change) {
	c.Fold.Granted = slices.DeleteFunc(slices.Clone(c.Fold.Granted), func(granted GrantedTime) bool {
		return granted.IsFollow && granted.Timer == sla.StepTimer && granted.run == c.StepTimer.Run
	})
	if change.Added.N != 0 {
		c.Fold.Granted = append(c.Fold.Granted, GrantedTime{
			Seq: change.Extension, Timer: sla.StepTimer, run: c.StepTimer.Run, IsFollow: true,
			Added: change.Added, Gained: change.Added,
		})
	}
}

// correctGranted updates the case's record of a timer extension when that extension is corrected. It sets the
// extension's amount to change.Added, or removes the extension if change.Added is zero.
//
// The given change must be of kind sla.CorrectExtension, and must not have been applied to the timer yet.
func (c *Case) correctGranted(timer *sla.Timer, change *sla.Change) {
	index := -1
	// Take the last match, because one opening entry may inherit several extensions.
	for i, granted := range c.Fold.Granted {
		if granted.Seq == change.Extension && granted.Timer == timer.Name && granted.run == timer.Run {
			index = i
		}
	}
	if index < 0 { // the step timer has no record if the current step did not gain from the extension
		return
	}

	c.Fold.Granted = slices.Clone(c.Fold.Granted) // copies of the case share the list
	granted := &c.Fold.Granted[index]
	// Correct the timer's history (timer.Past) too. If this case is ever voided, its replacement inherits the
	// extensions from that history. The step timer is never inherited.
	if timer.Name != sla.StepTimer {
		timer.CorrectPastExtension(change.Added)
	}

	if isRemoved := change.Added == (calendar.Limit{}); isRemoved {
		removed := *granted
		c.Fold.Granted = slices.Delete(c.Fold.Granted, index, index+1)
		c.uncountTransition(&removed)
		return
	}

	granted.Added = change.Added
	if granted.Gained.Unit.Kind() == timer.Limit.Unit.Kind() {
		granted.Gained.N += change.Limit.N - timer.Limit.N
	} else {
		// The timer's limit has changed its unit since the extension, so the gain cannot be computed. Use the corrected
		// amount instead; see withoutExtension in package decider.
		granted.Gained = change.Added
	}
}

// uncountTransition subtracts one from the number of times that a transition was made, after a correction has removed
// the timer extension that it granted. A procedure can limit that number, and a mistake should not use up the
// allowance.
//
// The count is unchanged if:
//
//   - the transition also extended another timer, and that extension remains;
//   - the removed extension was inherited from a voided case; or
//   - the removed extension was only a side effect of another extension.
func (c *Case) uncountTransition(removed *GrantedTime) {
	isOfSameTransition := func(granted GrantedTime) bool { return granted.Seq == removed.Seq && !granted.IsFollow }
	isInherited := removed.state == ""
	if removed.IsFollow || isInherited || slices.ContainsFunc(c.Fold.Granted, isOfSameTransition) {
		return
	}

	for i := range c.EventCounts {
		if c.EventCounts[i].Name == removed.event {
			c.EventCounts[i].N--
		}
	}
	c.EventCounts = slices.DeleteFunc(c.EventCounts, func(made journal.Tally) bool { return made.N == 0 })
}
