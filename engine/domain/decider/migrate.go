package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file migrates a case to another version of its procedure.
//
// A case keeps the version under which it was opened, unless an administrator migrates it with [Command.Migration], for
// example because that version is faulty. Due timers fire under the old version, and the migration then adds one entry.
//
//   - The new version must be in force in the district. The entry changes no step, assignee, typed value or count.
//     After it, the last transition can no longer be taken back.
//   - No step is skipped. The case's state must exist in the new version with the same owner, and be reachable there
//     through steps that the case has been in. A [journal.StateMap] can rename states, and can waive steps that are
//     still ahead, which lets the case do without them. The entry records the map and the waived steps.
//   - A transition that is still ahead keeps its condition, unless the administrator waives that check for its step.
//     The entry records such steps too.
//   - The new version's formulas apply at once; see migrateValues.
//   - An application does not become an internal task, which statistics would no longer count.
//   - Lateness is neither hidden nor created. Every timer must start, pause and stop as before. A running timer is
//     recalculated from its start, and keeps its original due date. An expired timer does not change. A step whose
//     limit is a share of the case's total time is fitted into the new total.
//   - The migration is refused if a new due date has already passed, or if an automatic transition would follow at
//     once.
//   - It is also refused while the case is suspended or has a pending correction, or if the case's values do not fit
//     the new version.
//   - Open child cases finish under their own version. The new version must declare each of them, with every transition
//     by which it can answer.
//
// The version that applies to a case depends on when the application was received. So correcting the time of receipt,
// or declining such a correction, can also migrate the case; see [Command.Versions]. That version need not be in force
// any more, the original due dates are recalculated, and the case may become overdue.

// MigrationInput is the part of a [Command] that migrates an open case to another version of its procedure. Such a
// command has no Event and no Actor, and its only input must be a reason.
type MigrationInput struct {
	// From is the version that the case must currently have.
	From int
	// To is the new version. It must be the version in force in the case's district.
	To *procedure.Machine
	// By is the ID of the administrator who migrates the case. It is "district:id" for an administrator from another
	// district, and "" for the server's operator.
	By string
	// States maps the old version's state names to the new version's, and may be empty. It must pass [CheckStateMap].
	States journal.StateMap
	// WaivedConditions names the steps of the old version in which the new version may change conditions.
	WaivedConditions []string
}

// Target returns the procedure version to which cmd migrated the case. e is the resulting Migrated entry.
//
// If an administrator requested the migration, the version comes from cmd.Migration.
//
// A case uses the version that was in force when its application was received, so correcting that time can also migrate
// the case. Such a correction can be confirmed or declined, and cmd.Versions holds the version for each outcome.
func (cmd *Command) Target(e *journal.Entry) *procedure.Machine {
	if cmd.Migration != nil {
		return cmd.Migration.To
	}
	if to := cmd.Versions.IfConfirmed; to != nil && to.RulesHash == e.Migration.RulesHash {
		return to
	}
	return cmd.Versions.IfDeclined
}

// migrate moves the case to the procedure version in d.cmd.Migration by emitting a Migrated entry, or refuses if the
// case does not fit that version. After a successful migration, d.m is the new version.
func (d *decider) migrate(now time.Time) error {
	d.setView(now)
	req := d.cmd.Migration
	if err := d.checkMigrationInput(req); err != nil {
		return err
	}

	// The new version may have renamed states. Apply the new names to copies of the case and of the old version, so
	// that the two versions can be compared by state name.
	renamed := d.fork()
	renamed.m = d.m.WithStatesRenamed(req.States.Rename)
	renamed.c.RenameStates(req.States)
	changedConditions := renamed.changedConditions(req.To)
	switch obstacle, why := renamed.obstacle(req.To); obstacle {
	case "":
	case "condition": // name the steps, so that the administrator knows what to waive
		return d.refuseMigration(obstacle, why, slices.DeleteFunc(changedConditions, d.waivesConditionsOf)...)
	default:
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
	e.Migration.WaivedConditions = changedConditions

	if err := d.checkNothingFollows(e, req.To); err != nil {
		d.drop()
		return err
	}
	d.m = req.To
	return d.emit(e)
}

// checkMigrationInput refuses a request to migrate the case to another procedure version if the request is stale,
// unauthorised or malformed. [env.obstacle] checks afterwards whether the case fits the new version.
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

// migrationReason returns the salted hash of the reason that was given for a migration. It returns zero unless the
// reason is the only element of d.cmd.Inputs.
func (d *env) migrationReason() journal.Commitment {
	if len(d.cmd.Inputs) != 1 || d.cmd.Inputs[0].Name != procedure.NeedReason {
		return journal.Commitment{}
	}
	return d.cmd.Inputs[0].Commitment
}

// administers reports whether person may migrate the district's cases to another procedure version, which requires the
// administrator role. person is an officer's ID, or "district:id" for an officer of another district. An empty string
// means the server's operator, who is always allowed.
func (d *env) administers(person string) bool {
	if isOperator := person == ""; isOperator {
		return true
	}

	// This district's configuration does not list the officers of other districts, so check only that the administrator
	// role is delegated to another district.
	isOfOtherDistrict := func(id string) bool { return strings.Contains(id, ":") }
	if isOfOtherDistrict(person) {
		return slices.ContainsFunc(d.view.BoundUnits("", organisation.Administrator), isOfOtherDistrict)
	}

	return slices.ContainsFunc(d.view.Units(), func(unit organisation.Unit) bool {
		return d.view.HasRole(person, unit.ID, organisation.Administrator)
	})
}

// migrateTimers fills in the Migrated entry e, which moves the case to another procedure version. It sets e.Migration
// and the computed values, and adds a change for each of the case's timers with its new limit and due date.
//
// d.m must already be the new version. person is the ID of whoever migrates the case from oldVersion.
func (d *decider) migrateTimers(e *journal.Entry, oldVersion *procedure.Machine, person string) error {
	e.Migration = &journal.Migration{
		From:      oldVersion.Version,
		Version:   d.m.Version,
		RulesHash: d.m.RulesHash,
		TextsHash: d.m.TextsHash,
		By:        person,
	}
	if err := d.migrateValues(e, oldVersion); err != nil {
		return err
	}
	d.setFacts(&journal.Entry{Data: e.Data}, "", e.At)

	old := env{m: oldVersion, c: d.c}
	for _, timer := range slices.Concat([]sla.Timer{d.c.StepTimer}, d.c.Timers, d.c.Periods) {
		change, err := d.migrateLimit(&timer, &old)
		if err != nil {
			return err
		}
		e.TimerChanges = append(e.TimerChanges, change)

		// If the warnings of an active timer have changed, they are given afresh. A stopped timer gives no more
		// warnings.
		if timer.Active && !slices.Equal(old.warnings(timer.Name), d.warnings(timer.Name)) {
			e.Migration.NewWarnings = append(e.Migration.NewWarnings, timer.Name)
		}
	}
	return d.followExpiries(e) // now, so that the caller's checks see the dates that follow
}

// warnings returns the warnings that the procedure declares for the named timer. For sla.StepTimer, these are the
// warnings of the current state.
func (d *env) warnings(name string) []sla.Warning {
	if name == sla.StepTimer {
		return d.m.State(d.c.State).WarnAt
	}
	return d.m.Timer(name).WarnAt
}

// migrateLimit returns how a timer changes when the case migrates to another procedure version. d has the new version,
// and old has the previous one.
//
// The new limit is counted from the same start, with the same pauses and extensions. For example, if a limit of 10 days
// was extended to 13 and the new version allows 15, the timer gets 18 days.
//
// A stopped or expired timer keeps its limit, so that the migration cannot change whether it was late. An applicant
// also keeps the time that they were given, even if the new limit is shorter.
func (d *decider) migrateLimit(timer *sla.Timer, old *env) (sla.Change, error) {
	budget := d.budget(timer.Name)
	kept := sla.Change{
		Timer:      timer.Name,
		Kind:       sla.Migrate,
		Limit:      timer.Limit,
		LimitIndex: max(0, min(timer.LimitIndex, len(budget.Limits)-1)), // the new version may declare fewer limits
		BaseLimit:  old.baseLimit(timer),
		FirstLimit: old.firstLimit(timer),
		OldDue:     timer.Due,
		Due:        timer.Due,
	}

	// A migration must not change whether a stopped or expired timer was late.
	if !timer.Active || timer.Expired {
		return kept, nil
	}

	index, newBase, err := d.migratedBaseLimit(timer, old)
	if err != nil {
		return sla.Change{}, err
	}

	movesDate := journal.FindFieldValue(d.facts.Draft.Data, timer.Limit.Field()) != nil // a formula gives another date
	if movesDate {
		newBase = d.withStartDate(newBase)
	} else if newBase.Since == timer.Limit.Since { // the field may hold a date that the timer was not allowed to take
		newBase.From = timer.Limit.From
	}

	change := kept
	change.LimitIndex = index
	change.BaseLimit = newBase
	oldBase := kept.BaseLimit
	if newBase == oldBase && !movesDate {
		return change, nil
	}

	// Carry the extensions over: the new limit is newBase + (timer.Limit - oldBase). This needs durations, not limits
	// that run until a date, and both must count the same days from the same start. If the timer was extended, the units
	// must also match.
	countsAlike := newBase.Since == oldBase.Since && newBase.NotCounting == oldBase.NotCounting
	isCountable := newBase == oldBase || (newBase.Unit != 0 && oldBase.Until == "" && countsAlike)
	isExtended := timer.Limit != oldBase
	if !isCountable || (isExtended && newBase.Unit != oldBase.Unit) {
		return sla.Change{}, d.refuseMigration("timer", textOtherKindOfLimit(d.timerTitle(timer.Name)))
	}
	change.Limit = newBase
	change.Limit.N += timer.Limit.N - oldBase.N

	// Compare the limits without pauses, because a pause in progress could leave both without a due date.
	oldDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return sla.Change{}, err
	}
	newDue, err := d.counter().LimitDue(change.Limit, timer.Started, nil)
	if err != nil {
		return sla.Change{}, err
	}
	if timer.Limit.Until != "" { // LimitDue has read the new date
		oldDue = timer.Due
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

// migratedBaseLimit returns the time limit, without extensions, that timer t gets when the case migrates to another
// procedure version. It also returns the limit's index among those declared for the timer. d has the new version, and
// old has the previous one.
//
// A limit that is a share of the case's total time is converted to working minutes. Time used in earlier visits to the
// same step is deducted.
func (d *decider) migratedBaseLimit(t *sla.Timer, old *env) (int, sla.Limit, error) {
	// If both versions declare the same limits, do not evaluate their guards again. The case may have changed since the
	// timer started, and the guards could select another limit for that reason alone.
	budget := d.budget(t.Name)
	if budget.Equal(*old.budget(t.Name)) && !d.choosesAnotherLimit(budget) {
		index := max(0, min(t.LimitIndex, len(budget.Limits)-1))
		isShare := len(budget.Limits) > 0 && budget.Limits[index].Limit.IsShare()
		if !isShare {
			return index, old.baseLimit(t), nil
		}
		limit, err := d.refitShare(t, budget.Limits[index].Limit, old)
		return index, limit, err
	}

	index, limit, err := d.chooseLimit(budget)
	if err != nil {
		return 0, sla.Limit{}, err
	}
	if limit.IsShare() {
		total, err := d.migratedTotal(old)
		if err != nil {
			return 0, sla.Limit{}, err
		}
		limit = d.limitOfShare(limit, &total, t.Started)
	}
	return index, d.leftOf(limit, t.Balance), nil
}

// refitShare returns the current step's time limit, without extensions, after a migration to another procedure version.
// It is used when both versions give the step the same share of the case's total time limit, so the limit changes only
// if the total does. d has the new version, and old has the previous one.
func (d *decider) refitShare(step *sla.Timer, share sla.Limit, old *env) (sla.Limit, error) {
	total, err := d.migratedTotal(old)
	if err != nil {
		return sla.Limit{}, err
	}
	limit := old.baseLimit(step)
	oldTotal := d.c.DeclaredTimer(d.m.TotalName())
	if oldTotal == nil || oldTotal.Limit == total.Limit {
		return limit, nil
	}
	return d.shareOfNewTotal(share, limit, oldTotal, &total), nil
}

// recalculateMigrated previews the dates that timer t will have after a migration to another procedure version. It
// applies the given change to a copy of t.
func (d *decider) recalculateMigrated(t *sla.Timer, change *sla.Change) (sla.Dates, error) {
	migrated := *t
	migrated.Apply(change, time.Time{})
	return d.recalculate(&migrated, d.c.State)
}

// migratedTotal returns a copy of the timer for the case's total time limit, as it will be after a migration. The copy
// has its new limit and due date, or is the zero Timer if the timer has not started. d has the new procedure version,
// and old has the previous one.
func (d *decider) migratedTotal(old *env) (sla.Timer, error) {
	timer := d.c.DeclaredTimer(d.m.TotalName())
	if timer == nil {
		return sla.Timer{}, nil
	}
	change, err := d.migrateLimit(timer, old)
	if err != nil {
		return sla.Timer{}, err
	}

	total := *timer
	total.Limit = change.Limit
	total.Due = change.Due
	return total, nil
}

// checkNothingFollows stops an administrator from making an office late, or making a case lapse, merely by migrating
// the case to a new procedure version. It applies the Migrated entry e to a copy of the case, and refuses the migration
// if any of these would happen at once:
//
//   - a due date is missed;
//   - a wait ends;
//   - the case changes state.
func (d *env) checkNothingFollows(e *journal.Entry, to *procedure.Machine) error {
	trial := d.fork()
	trial.m = to
	if err := casefile.Apply(trial.c, e); err != nil {
		return err
	}

	// The new version may require consulting another office. followFacts then moves the case back to a state that waits
	// for the answer, which increases Visits, the number of states entered.
	if err := trial.followFacts(); err != nil {
		return err
	}
	if trial.c.Visits != d.c.Visits {
		return d.refuseMigration("moves_at_once", textMovesAtOnce(to.State(trial.c.State).Title))
	}

	trial.setFacts(nil, "", e.At)
	next, err := trial.nextAlarm(false) // the next timed event, ignoring warnings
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
	default: // a wait would end, because all requested documents have arrived
		return d.refuseMigration("moves_at_once", textWaitIsOver)
	}
}
