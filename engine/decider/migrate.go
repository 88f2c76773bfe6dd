package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file moves a case to another version of its procedure.
//
// A case keeps the version that it was opened under, unless an administrator moves it off a faulty one
// with [Command.Migration]. Due timers fire under the old version, and the migration adds one entry.
//
//   - The new version must be in force in the district. The entry changes no step, holder, value or
//     count, and makes the last move final.
//   - No step is skipped. The case's state must exist in the new version with the same owner, and be
//     reachable there through steps that the case has been in. A [journal.StateMap] gives states new names, and
//     may waive steps that are still ahead. The entry records the map and the steps that were waived.
//   - Lateness is neither hidden nor created. Every timer must start, pause and stop as before. A
//     running limit is counted again from its start, and the first due date is kept. A limit that has
//     run out does not change. If a new due date has passed, or an automatic move would follow, the
//     case is not migrated. A step that has a share of the total is fitted into the new total.
//   - Nor is a case migrated while it is suspended or awaits a correction, or if its values do not fit the new version.
//   - Its open requests finish under their own version. The new one must declare each of them, with every move by
//     which it can answer.
//
// The time of receipt chooses the version. So the decision that carries out or declines an earlier
// receipt also migrates the case, if [Command.Versions] says so. That version need not be in force any
// more, the first due dates are recomputed, and the case may become overdue.

// MigrationInput is the part of a command that pins an open case to another version of its
// procedure. The command has no event and no actor, and needs a reason.
type MigrationInput struct {
	// From is the version that the case must be on.
	From int
	// To must be the version in force in the case's district.
	To *procedure.Machine
	// By is an administrator's id, "district:id" for one of another district, or "" for the operator.
	By string
	// States must pass [CheckStateMap].
	States journal.StateMap
}

// Target returns the version to which a Migrated entry of the command pins the case.
func (cmd *Command) Target(e *journal.Entry) *procedure.Machine {
	if cmd.Migration != nil {
		return cmd.Migration.To
	}
	if to := cmd.Versions.IfConfirmed; to != nil && to.RulesHash == e.Migration.RulesHash {
		return to
	}
	return cmd.Versions.IfDeclined
}

// migrate decides a migration. If it succeeds, the decider works under the new version from then on.
func (d *decider) migrate(now time.Time) error {
	d.setView(now)
	req := d.cmd.Migration
	if err := d.checkMigrationInput(req); err != nil {
		return err
	}

	// The obstacles and the timers are worked out on copies of the case and the old version that have the new names of
	// the states.
	renamed := d.fork()
	renamed.m = d.m.WithStatesRenamed(req.States.Rename)
	renamed.c.RenameStates(req.States)
	if obstacle, why := renamed.obstacle(req.To); obstacle != "" {
		return d.refuseMigration(obstacle, why)
	}
	waived := renamed.waivedSteps(req.To)

	e := d.draft(now, journal.Migrated)
	e.Command = d.cmd.ID
	e.Digest = d.cmd.Digest
	e.Channel = d.cmd.Channel
	e.Reason = d.migrationReason()

	from := renamed.m
	renamed.m = req.To
	if err := renamed.migrateTimers(e, from, req.By); err != nil {
		d.drop()
		return err
	}
	e.Migration.States = req.States
	e.Migration.Waived = waived

	if err := d.checkNothingFollows(e, req.To); err != nil {
		d.drop()
		return err
	}
	d.m = req.To
	return d.emit(e)
}

// checkMigrationInput refuses a request that is stale, unauthorised or malformed. Whether the case fits the new
// version is checked afterwards; see [env.obstacle].
func (d *env) checkMigrationInput(req *MigrationInput) error {
	switch {
	case !d.c.Started() || d.c.Ended():
		return d.refuse(casefile.CodeClosed, textNotOpen)
	case d.c.Version != req.From || req.To.Version == req.From || req.To.Name != d.c.Procedure:
		return d.refuse(casefile.CodeStale, textOtherVersion)
	case !d.administers(req.By):
		return d.refuse(casefile.CodeNotYours, textNoAdministrator)
	case d.migrationReason().IsZero():
		return d.refuseMissing(procedure.NeedReason)
	case d.view.Version(req.To.Name) != req.To.Version:
		return d.refuseMigration("not_in_force", textNotInForce(req.To.Version))
	}

	if why := CheckStateMap(d.m, req.To, req.States); !why.IsZero() {
		return d.refuseMigration("state_map", why)
	}
	return nil
}

// migrationReason returns the reason of a migration. It is zero unless the reason is the command's only input.
func (d *env) migrationReason() journal.Commitment {
	if len(d.cmd.Inputs) != 1 || d.cmd.Inputs[0].Name != procedure.NeedReason {
		return journal.Commitment{}
	}
	return d.cmd.Inputs[0].Commitment
}

// administers reports whether the register lets a person migrate cases. by is as in MigrationInput.
func (d *env) administers(by string) bool {
	if isOperator := by == ""; isOperator {
		return true
	}

	// The register does not know the officers of other districts, only whether the role is delegated to one.
	isOfOtherDistrict := func(id string) bool { return strings.Contains(id, ":") }
	if isOfOtherDistrict(by) {
		return slices.ContainsFunc(d.view.BoundUnits("", organisation.Administrator), isOfOtherDistrict)
	}

	return slices.ContainsFunc(d.view.Units(), func(unit organisation.Unit) bool {
		return d.view.HasRole(by, unit.ID, organisation.Administrator)
	})
}

// migrateTimers completes the draft with the new version and its effect on every timer. d.m must already be the
// new version, and from is the old one.
func (d *decider) migrateTimers(e *journal.Entry, from *procedure.Machine, by string) error {
	e.Migration = &journal.Migration{
		From:      from.Version,
		Version:   d.m.Version,
		RulesHash: d.m.RulesHash,
		TextsHash: d.m.TextsHash,
		Tightened: d.tightenedLimits(),
		By:        by,
	}
	d.draftLimits = &e.Migration.Tightened // the new targets are computed before the case has these limits
	d.setFacts(nil, "", e.At)

	was := env{m: from, c: d.c}
	for _, timer := range slices.Concat([]sla.Timer{d.c.StepTimer}, d.c.Timers, d.c.Periods) {
		change, err := d.migrateLimit(&timer, &was)
		if err != nil {
			return err
		}
		if err := d.migrateTarget(e, &timer, &change); err != nil {
			return err
		}
		e.TimerChanges = append(e.TimerChanges, change)

		// A timer that has stopped gives no more warnings, so it has none to give afresh.
		if timer.Active && !slices.Equal(was.warnings(timer.Name), d.warnings(timer.Name)) {
			e.Migration.NewWarnings = append(e.Migration.NewWarnings, timer.Name)
		}
	}
	return nil
}

// warnings returns the declared warnings of the current visit or of a timer.
func (d *env) warnings(name string) []sla.Warning {
	if name == sla.StepTimer {
		return d.m.State(d.c.State).WarnAt
	}
	return d.m.Timer(name).WarnAt
}

// migrateLimit counts the new limit of a timer from the same start, with the same pauses and
// extensions. was has the case under the old version.
func (d *decider) migrateLimit(timer *sla.Timer, was *env) (sla.Change, error) {
	budget := d.budget(timer.Name)
	kept := sla.Change{
		Timer:      timer.Name,
		Kind:       sla.Migrate,
		Limit:      timer.Limit,
		LimitIndex: max(0, min(timer.LimitIndex, len(budget.Limits)-1)), // the new list may be shorter
		BaseLimit:  was.baseLimit(timer),
		FirstLimit: was.firstLimit(timer),
		OldDue:     timer.Due,
		OldTarget:  timer.Target,
		Due:        timer.Due,
		Target:     timer.Target,
	}

	// A timer that has stopped or run out keeps its limit, so that a migration cannot change whether it was late.
	if !timer.Active || timer.Expired {
		return kept, nil
	}

	index, newBase, err := d.migratedBaseLimit(timer, was)
	if err != nil {
		return sla.Change{}, err
	}

	change := kept
	change.LimitIndex = index
	change.BaseLimit = newBase
	oldBase := kept.BaseLimit
	if newBase == oldBase { // the new version gives this case the same limit, so the due date stays
		return change, nil
	}

	// The new limit must be an amount, and not a date or mere words, to be counted from the start. An old limit that
	// lasts until a date has no amount from which to tell its extensions. These carry over only in their own unit.
	isCountable := newBase.Unit != 0 && oldBase.Until == ""
	isExtended := timer.Limit != oldBase
	if !isCountable || (isExtended && newBase.Unit != oldBase.Unit) {
		return sla.Change{}, d.refuseMigration("timer", textOtherKindOfLimit(d.timerTitle(timer.Name)))
	}
	change.Limit = newBase
	change.Limit.N += timer.Limit.N - oldBase.N

	// The limits are compared without pauses, because an open pause could leave both without a due date.
	oldDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return sla.Change{}, err
	}
	newDue, err := d.counter().LimitDue(change.Limit, timer.Started, nil)
	if err != nil {
		return sla.Change{}, err
	}
	isApplicantsWait := timer.Name == sla.StepTimer && d.c.Wait == procedure.WaitsForApplicant
	if isApplicantsWait && calendar.IsLater(oldDue, newDue) { // an applicant keeps the time that they were given
		return kept, nil
	}
	change.Later = calendar.IsLater(newDue, oldDue)

	dates, err := d.recalculateMigrated(timer, &change)
	if err != nil {
		return sla.Change{}, err
	}
	change.Due = dates.Due
	return change, nil
}

// migratedBaseLimit returns the limit that the new version chooses for a timer, without extensions, and its index.
// A share of the total becomes working minutes. Earlier visits are taken off it.
func (d *decider) migratedBaseLimit(t *sla.Timer, was *env) (int, sla.Limit, error) {
	// The guards of an unchanged allowance are not evaluated again, because the case may have changed since the timer
	// started, and they could choose another limit for that reason alone.
	budget := d.budget(t.Name)
	if budget.Equal(*was.budget(t.Name)) {
		index := max(0, min(t.LimitIndex, len(budget.Limits)-1))
		isShare := len(budget.Limits) > 0 && budget.Limits[index].Limit.IsShare()
		if !isShare || d.isBeforeEdition6() {
			return index, was.baseLimit(t), nil
		}
		limit, err := d.refitShare(t, budget.Limits[index].Limit, was)
		return index, limit, err
	}

	index, limit, err := d.chooseLimit(budget)
	if err != nil {
		return 0, sla.Limit{}, err
	}
	if limit.IsShare() {
		total, err := d.migratedTotal(was)
		if err != nil {
			return 0, sla.Limit{}, err
		}
		limit = d.allowedOf(limit, &total, t.Started)
	}
	return index, d.counter().LeftOf(limit, t.Balance), nil
}

// refitShare returns the limit, without extensions, of a step that has the same share of the total in both versions.
// It changes only if the total does.
func (d *decider) refitShare(step *sla.Timer, share sla.Limit, was *env) (sla.Limit, error) {
	total, err := d.migratedTotal(was)
	if err != nil {
		return sla.Limit{}, err
	}
	limit := was.baseLimit(step)
	oldTotal := d.c.DeclaredTimer(d.m.TotalName())
	if oldTotal == nil || oldTotal.Limit == total.Limit {
		return limit, nil
	}
	return d.shareOfNewTotal(share, limit, oldTotal, &total), nil
}

// recalculateMigrated returns the dates of a timer under the limits that a migration gives it.
func (d *decider) recalculateMigrated(t *sla.Timer, change *sla.Change) (sla.Dates, error) {
	migrated := *t
	migrated.Apply(change, time.Time{})
	return d.recalculate(&migrated, d.c.State)
}

// migratedTotal returns the total of the new version as the migration leaves it, or zero if it has not started.
func (d *decider) migratedTotal(was *env) (sla.Timer, error) {
	timer := d.c.DeclaredTimer(d.m.TotalName())
	if timer == nil {
		return sla.Timer{}, nil
	}
	change, err := d.migrateLimit(timer, was)
	if err != nil {
		return sla.Timer{}, err
	}

	total := *timer
	total.Limit = change.Limit
	total.Due = change.Due
	return total, nil
}

// migrateTarget counts the district's tighter limit for the new version. The old limit stays in force
// if the timer has stopped, run out or missed it, or if the new target has passed.
func (d *decider) migrateTarget(e *journal.Entry, t *sla.Timer, change *sla.Change) error {
	if t.Active && !t.TargetMissed && !t.Expired {
		dates, err := d.recalculateMigrated(t, change)
		if err != nil {
			return err
		}
		hasPassed := !dates.Target.IsZero() && dates.Target.Before(e.At)
		if !hasPassed {
			change.Target = dates.Target
			return nil
		}
	}

	d.keepTightenedLimit(e.Migration, t, change.LimitIndex)
	return nil
}

// keepTightenedLimit replaces the district's new limit for a timer by the one that the case had, if any, so that a
// later recount gives the old target. newIndex is the timer's LimitIndex after the migration.
func (d *env) keepTightenedLimit(migration *journal.Migration, t *sla.Timer, newIndex int) {
	name := t.Name
	if name == sla.StepTimer {
		name = d.c.State
	}
	hasIndex := func(index int) func(journal.TightenedLimit) bool {
		return func(l journal.TightenedLimit) bool { return l.Name == name && l.LimitIndex == index }
	}

	migration.Tightened = slices.DeleteFunc(migration.Tightened, hasIndex(newIndex))
	if i := slices.IndexFunc(d.c.Tightened, hasIndex(t.LimitIndex)); i >= 0 {
		old := journal.TightenedLimit{Name: name, LimitIndex: newIndex, Limit: d.c.Tightened[i].Limit}
		migration.Tightened = append(migration.Tightened, old)
	}
}

// checkNothingFollows refuses a migration after which, at once, a due date or target would pass, a wait would end, or
// an automatic move would fall due. Otherwise an administrator could make an office late, or make a case lapse, merely
// by moving it to a version with a shorter limit.
func (d *env) checkNothingFollows(e *journal.Entry, to *procedure.Machine) error {
	trial := d.fork()
	trial.m = to
	if err := casefile.Apply(trial.c, e); err != nil {
		return err
	}

	// The new version's conditions may require an opinion, for which the case would go back to its wait.
	if err := trial.followFacts(); err != nil {
		return err
	}
	if trial.c.Visits != d.c.Visits {
		return d.refuseMigration("moves_at_once", textMovesAtOnce(to.State(trial.c.State).Title))
	}

	trial.setFacts(nil, "", e.At)
	next, err := trial.nextAlarm(false) // a warning does no harm
	if err != nil {
		return err
	}
	if next.rank == rankNone || next.at.After(e.At) {
		return nil
	}

	switch {
	case next.timer != nil:
		return d.refuseMigration("due_passed", textNewDuePassed(trial.timerTitle(next.name)))
	case next.transition != nil:
		return d.refuseMigration("moves_at_once", textMovesAtOnce(next.transition.Title))
	default: // the alarm that ends a wait once the last requested document has arrived
		return d.refuseMigration("moves_at_once", textWaitIsOver)
	}
}
