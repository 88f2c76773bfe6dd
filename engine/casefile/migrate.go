package casefile

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// MigrationRequest is the part of a command that pins an open case to another version of its
// procedure. The command has no event and no actor, and needs a reason.
type MigrationRequest struct {
	// From is the version that the case must be on.
	From int
	// To must be the version in force in the case's district.
	To *procedure.Machine
	// By is an administrator's id, "district:id" for one of another district, or "" for the operator.
	By string
	// States must pass [CheckStateMap].
	States StateMap
}

// Migration holds the fields that only a Migrated entry has. The entry also has one TimerMigrate for
// every timer of the case.
type Migration struct {
	// From is the version before. The next four fields replace those of the Opening.
	From      int
	Version   int
	RulesHash string
	TextsHash string
	Tightened []TightenedLimit
	// By is as in MigrationRequest.
	By string
	// NewWarnings names the timers whose warnings differ in the new version, and so are given afresh.
	NewWarnings []string
	// ForReceipt means that the previous entry determined the time of receipt, and that this
	// version was in force then. By is then the actor of that entry.
	ForReceipt bool
	// States is the map of the request. Waived names, as the old version does, the steps that were ahead of the case,
	// and that the new version removes, bypasses or gives to somebody else.
	States StateMap
	Waived []string
}

// Target returns the version to which a Migrated entry of the command pins the case.
func (cmd *Command) Target(e *Entry) *procedure.Machine {
	if cmd.Migration != nil {
		return cmd.Migration.To
	}
	if to := cmd.Versions.IfConfirmed; to != nil && to.RulesHash == e.Migration.RulesHash {
		return to
	}
	return cmd.Versions.IfDeclined
}

// migrate decides a migration. Afterwards the decider works under the new version.
func (d *decider) migrate(now time.Time) error {
	d.setView(now)
	r := d.cmd.Migration
	var reason Commitment
	if len(d.cmd.Inputs) == 1 && d.cmd.Inputs[0].Name == procedure.NeedReason {
		reason = d.cmd.Inputs[0].Commitment
	}
	switch {
	case !d.c.Started() || d.c.Ended():
		return d.refuse(CodeClosed, textNotOpen)
	case d.c.Version != r.From || r.To.Version == r.From || r.To.Name != d.c.Procedure:
		return d.refuse(CodeStale, textOtherVersion)
	case !d.administers(r.By):
		return d.refuse(CodeNotYours, textNoAdministrator)
	case reason.IsZero():
		return d.refuseMissing(procedure.NeedReason)
	}
	if d.view.Version(r.To.Name) != r.To.Version {
		return d.refuseMigration("not_in_force", textNotInForce(r.To.Version))
	}
	if why := CheckStateMap(d.m, r.To, r.States); !why.IsZero() {
		return d.refuseMigration("state_map", why)
	}
	renamed := d.fork() // every check and count runs under the new names
	renamed.m = d.m.WithStatesRenamed(r.States.Rename)
	renamed.c.renameStates(r.States)
	if obstacle, why := renamed.obstacle(r.To); obstacle != "" {
		return d.refuseMigration(obstacle, why)
	}
	e := d.draft(now, Migrated)
	e.Command = d.cmd.ID
	e.Digest = d.cmd.Digest
	e.Channel = d.cmd.Channel
	e.Reason = reason
	from, waived := renamed.m, renamed.waivedSteps(r.To)
	renamed.m = r.To
	if err := renamed.migrateTimers(e, from, r.By); err != nil {
		d.drop()
		return err
	}
	e.Migration.States = r.States
	e.Migration.Waived = waived
	if err := d.checkNothingFollows(e, r.To); err != nil {
		d.drop()
		return err
	}
	d.m = r.To
	return d.emit(e)
}

// administers reports whether the register lets by migrate cases. It does not know the officers of
// other districts, only whether the role is delegated.
func (d *decider) administers(by string) bool {
	if strings.Contains(by, ":") {
		return slices.ContainsFunc(d.view.BoundUnits("", organisation.Administrator), func(unit string) bool { return strings.Contains(unit, ":") })
	}
	return by == "" || slices.ContainsFunc(d.view.Units(), func(u organisation.Unit) bool { return d.view.HasRole(by, u.ID, organisation.Administrator) })
}

// migrateTimers completes the draft with the new version, which d.m is by now, and its effect on every timer.
func (d *decider) migrateTimers(e *Entry, from *procedure.Machine, by string) error {
	e.Migration = &Migration{
		From: from.Version, Version: d.m.Version, RulesHash: d.m.RulesHash, TextsHash: d.m.TextsHash, Tightened: d.tightenedLimits(), By: by,
	}
	d.draftLimits = &e.Migration.Tightened
	d.setFacts(nil, "", e.At)
	was := decider{m: from, c: d.c}
	for _, t := range append([]Timer{d.c.Visit}, d.c.Clocks...) {
		change, err := d.migrateLimit(&t, &was)
		if err != nil {
			return err
		}
		if err := d.migrateTarget(e, &t, &change); err != nil {
			return err
		}
		e.TimerChanges = append(e.TimerChanges, change)
		if t.Active && !slices.Equal(was.warnings(t.Name), d.warnings(t.Name)) {
			e.Migration.NewWarnings = append(e.Migration.NewWarnings, t.Name)
		}
	}
	return nil
}

// warnings returns the declared warnings of the current visit or of a clock.
func (d *decider) warnings(name string) []procedure.Warning {
	if name == procedure.VisitClock {
		return d.m.State(d.c.State).WarnAt
	}
	return d.m.Clock(name).WarnAt
}

// migrateLimit counts the new limit of a timer from the same start, with the same pauses and
// extensions. A timer that has stopped or run out keeps its limit, and so does an applicant's wait
// that would get shorter. was is a decider under the old version.
func (d *decider) migrateLimit(t *Timer, was *decider) (TimerChange, error) {
	a := d.allowance(t.Name)
	kept := TimerChange{
		Timer: t.Name, Kind: TimerMigrate, Limit: t.Limit, LimitIndex: max(0, min(t.LimitIndex, len(a.Limits)-1)),
		BaseLimit: was.baseLimit(t), FirstLimit: was.firstLimit(t), OldDue: t.Due, OldTarget: t.Target, Due: t.Due, Target: t.Target,
	}
	if !t.Active || t.Expired || a.Equal(*was.allowance(t.Name)) {
		return kept, nil
	}
	change := kept
	var err error
	if change.LimitIndex, change.BaseLimit, err = d.chooseLimit(a); err != nil {
		return kept, err
	}
	if change.BaseLimit.IsShare() {
		total, err := d.migratedTotal(was)
		if err != nil {
			return kept, err
		}
		change.BaseLimit = d.allowedOf(change.BaseLimit, &total, t.Started)
	}
	old, next := kept.BaseLimit, change.BaseLimit
	switch isExtended := t.Limit != old; {
	case next == old:
		return change, nil
	case next.Unit == 0 || old.Until != "" || isExtended && next.Unit != old.Unit:
		return kept, d.refuseMigration("clock", textOtherKindOfLimit(d.timerTitle(t.Name)))
	}
	change.Limit = next
	change.Limit.N += t.Limit.N - old.N
	before, err := d.limitDue(t.Limit, t.Started, nil)
	if err != nil {
		return kept, err
	}
	after, err := d.limitDue(change.Limit, t.Started, nil)
	if err != nil || t.Name == procedure.VisitClock && d.c.Wait == procedure.WaitsForApplicant && isLater(before, after) {
		return kept, err
	}
	change.Later = isLater(after, before)
	dates, err := d.recountMigrated(t, &change)
	change.Due = dates.due
	return change, err
}

// recountMigrated returns the dates of a timer under the limits that a migration gives it.
func (d *decider) recountMigrated(t *Timer, change *TimerChange) (dueDates, error) {
	migrated := *t
	migrated.apply(change, time.Time{})
	return d.recount(&migrated, d.c.State)
}

// migratedTotal returns the only clock of the new version as the migration leaves it, or zero if it has not started.
func (d *decider) migratedTotal(was *decider) (total Timer, err error) {
	if k := d.c.Clock(d.m.Clocks[0].Name); k != nil {
		var change TimerChange
		change, err = d.migrateLimit(k, was)
		total = *k
		total.Limit, total.Due = change.Limit, change.Due
	}
	return total, err
}

// migrateTarget counts the district's tighter limit for the new version. The old one stays in force
// if the timer has stopped or missed it, or if the new one has passed.
func (d *decider) migrateTarget(e *Entry, t *Timer, change *TimerChange) error {
	name, list := t.Name, &e.Migration.Tightened
	if name == procedure.VisitClock {
		name = d.c.State
	}
	matches := func(index int) func(TightenedLimit) bool {
		return func(l TightenedLimit) bool { return l.Name == name && l.LimitIndex == index }
	}
	if t.Active && !t.TargetMissed && !t.Expired {
		dates, err := d.recountMigrated(t, change)
		if err != nil || dates.target.IsZero() || !dates.target.Before(e.At) {
			change.Target = dates.target
			return err
		}
	}
	*list = slices.DeleteFunc(*list, matches(change.LimitIndex))
	if i := slices.IndexFunc(d.c.Tightened, matches(t.LimitIndex)); i >= 0 {
		*list = append(*list, TightenedLimit{Name: name, LimitIndex: change.LimitIndex, Limit: d.c.Tightened[i].Limit})
	}
	return nil
}

// checkNothingFollows refuses a migration after which a limit would expire, or the engine move the
// case, at once.
func (d *decider) checkNothingFollows(e *Entry, to *procedure.Machine) error {
	trial := decider{m: to, cal: d.cal, c: d.c.Clone()}
	if err := Apply(trial.c, e); err != nil {
		return err
	}
	trial.setFacts(nil, "", e.At)
	switch next, err := trial.nextAlarm(false); {
	case err != nil || next.rank == rankNone || next.at.After(e.At):
		return err
	case next.timer != nil:
		return d.refuseMigration("due_passed", textNewDuePassed(trial.timerTitle(next.name)))
	case next.move != nil:
		return d.refuseMigration("moves_at_once", textMovesAtOnce(next.move.Title))
	}
	return d.refuseMigration("moves_at_once", textWaitIsOver)
}

// applyMigration pins the case to the entry's version.
func (c *Case) applyMigration(e *Entry) {
	x := e.Migration
	c.renameStates(x.States)
	c.Former = append(c.Former, c.RulesHash)
	c.Version = x.Version
	c.RulesHash = x.RulesHash
	c.TextsHash = x.TextsHash
	c.Tightened = append(c.Tightened[:0], x.Tightened...)
	c.fold.deadlines = slices.DeleteFunc(c.fold.deadlines, func(p passedDeadline) bool {
		return p.kind == Warned && slices.Contains(x.NewWarnings, p.Timer)
	})
}

// checkMigrationEntry returns why an entry does more than a migration may, or "". It needs no
// procedure, so the proof of a case checks it too.
func checkMigrationEntry(c *Case, e *Entry) string {
	isMigration := e.Kind == Migrated
	if isMigration != (e.Migration != nil) {
		return "a migration must have the kind migrated, and no other entry may"
	}
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		t := c.Timer(change.Timer)
		if isMigration != (change.Kind == TimerMigrate) {
			return "migrates a timer without its case, or changes one otherwise in a migration"
		}
		if isMigration && t != nil && (change.DueAhead || (t.Expired || !t.Active) && (change.Limit != t.Limit || !change.Due.Equal(t.Due))) {
			return "moves a due date that has passed or was met"
		}
	}
	switch h := e.Holder; {
	case !isMigration:
	case e.Migration.From != c.Version:
		return "migrates from a version that the case is not on"
	case e.To != "" || e.Outcome != "" || len(e.Data)+len(e.Documents)+len(e.Issued)+len(e.IssuedFiles) > 0 || e.Correction != nil ||
		h.Unit != c.Holder.Unit || h.Role != c.Holder.Role || h.Officer != c.Holder.Officer || h.Returned != c.Holder.Returned:
		return "a migration changes the state, the holder, a value or a document"
	}
	return ""
}
