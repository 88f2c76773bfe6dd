package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// applyMigration applies a Migrated entry, which switches the case to another version of its procedure and may rename
// its states.
func (c *Case) applyMigration(e *journal.Entry) {
	migration := e.Migration
	c.RenameStates(migration.States)
	c.Former = append(c.Former, c.RulesHash)
	c.Version = migration.Version
	c.RulesHash = migration.RulesHash
	c.TextsHash = migration.TextsHash
	if migration.KeepsFee {
		c.keepFee()
	}

	// Forget the warnings already given for timers whose list of warnings has changed. A warning is identified by its
	// index in that list, and the index may now refer to a different warning.
	c.Fold.Deadlines = slices.DeleteFunc(c.Fold.Deadlines, func(p PassedDeadline) bool {
		return p.Kind == journal.Warned && slices.Contains(migration.NewWarnings, p.Timer)
	})
}

// checkMigrationEntry validates the parts of e that concern a migration to another version of the procedure. It returns
// a description of the problem, or "" if e is valid.
//
// A Migrated entry must start from the case's current version. It must not change the case's state, assignee or typed
// values, nor any due date that has passed or was met. No other kind of entry may contain migration data.
func checkMigrationEntry(c *Case, e *journal.Entry) string {
	isMigration := e.Kind == journal.Migrated
	if isMigration != (e.Migration != nil) {
		return "a migration must have the kind migrated, and no other entry may"
	}

	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		if isMigration != (change.Kind == sla.Migrate) {
			return "migrates a timer without its case, or changes one otherwise in a migration"
		}
		if isMigration && rewritesFinishedTimer(c.Timer(change.Timer), change) {
			return "moves a due date that has passed or was met"
		}
	}

	switch {
	case !isMigration:
		return ""
	case e.Migration.From != c.Version:
		return "migrates from a version that the case is not on"
	case changesMoreThanVersion(c, e):
		return "a migration changes the state, the assignee, a value or a document"
	}
	return ""
}

// rewritesFinishedTimer reports whether the given change would rewrite the past of timer t. A migration to another
// version of the procedure must not do that. A change rewrites the past if it clears an expiry, or if it alters the
// limit or due date of an expired or stopped timer. The result is false if t is nil.
func rewritesFinishedTimer(t *sla.Timer, change *sla.Change) bool {
	if t == nil {
		return false
	}

	isSettled := t.Expired || !t.Active
	isAltered := change.Limit != t.Limit || !change.Due.Equal(t.Due)
	return change.DueAhead || (isSettled && isAltered)
}

// changesMoreThanVersion reports whether e, an entry that migrates c to another version of its procedure, also changes
// the case's state, assignee, typed values or documents. A valid migration changes none of them.
func changesMoreThanVersion(c *Case, e *journal.Entry) bool {
	changesState := e.To != "" || e.Outcome != ""
	isTyped := func(value journal.FieldValue) bool { return !value.IsComputed() }
	changesValues := slices.ContainsFunc(e.Data, isTyped)
	changesContents := changesValues || len(e.Documents)+len(e.Issued)+len(e.IssuedFiles) > 0 || e.Correction != nil

	// Division and Level are not compared, because every entry refreshes them from the current organisation.
	changesPost := e.Assignee.Unit != c.Assignee.Unit || e.Assignee.Role != c.Assignee.Role
	changesOfficer := e.Assignee.Officer != c.Assignee.Officer
	changesLock := e.Assignee.Returned != c.Assignee.Returned || e.Assignee.AutoAssigned != c.Assignee.AutoAssigned
	changesAssignee := changesPost || changesOfficer || changesLock
	return changesState || changesContents || changesAssignee
}

// RenameStates renames every state that c refers to, including the states in its history and in its records of child
// cases. It is used when the case migrates to a version of its procedure in which states have different names. m maps
// the old names to the new names.
func (c *Case) RenameStates(m journal.StateMap) {
	if len(m) == 0 {
		return
	}

	c.State = m.Rename(c.State)
	for i := range c.Children {
		child := &c.Children[i]
		child.State = m.Rename(child.State)
		if child.IsSteps { // such a child is named after the state whose steps it does
			child.Name = m.Rename(child.Name)
		}
	}
	for i := range c.Path.Places {
		c.Path.Places[i].Step = m.Rename(c.Path.Places[i].Step)
	}
	c.Fold.renameVisits(m)
	c.Fold.Turn.interrupted = m.Rename(c.Fold.Turn.interrupted)
	for i := range c.Fold.Entered {
		c.Fold.Entered[i].State = m.Rename(c.Fold.Entered[i].State)
	}
	EditList(&c.Fold.Transitions, 0, always, func(transition *PastTransition) {
		transition.From = m.Rename(transition.From)
		transition.To = m.Rename(transition.To)
	})

	// Rebuild the counts, because they must stay sorted by name. A new name may already have a count, from a state that
	// an earlier migration removed. The two counts are then added together.
	var counts []journal.Tally
	for _, old := range c.StateCounts {
		name := m.Rename(old.Name)
		renamed := journal.Tally{Name: name, N: old.N + CountOf(counts, name)}
		counts = Upsert(counts, name, renamed, func(t *journal.Tally) string { return t.Name })
	}
	c.StateCounts = counts
}
