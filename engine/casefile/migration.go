package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// applyMigration pins the case to the entry's version.
func (c *Case) applyMigration(e *journal.Entry) {
	migration := e.Migration
	c.RenameStates(migration.States)
	c.Former = append(c.Former, c.RulesHash)
	c.Version = migration.Version
	c.RulesHash = migration.RulesHash
	c.TextsHash = migration.TextsHash
	c.Tightened = append(c.Tightened[:0], migration.Tightened...)

	// A given warning is known by its index, which means something else in a list that has changed.
	c.Fold.Deadlines = slices.DeleteFunc(c.Fold.Deadlines, func(p PassedDeadline) bool {
		return p.Kind == journal.Warned && slices.Contains(migration.NewWarnings, p.Timer)
	})
}

// checkMigrationEntry returns why an entry does more than a migration may, or why an entry of another kind has parts of
// a migration, or "". It needs no procedure, so the proof of a case checks it too.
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
		if isMigration && movesSettledDue(c.Timer(change.Timer), change) {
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

// movesSettledDue reports whether a change would clear an expiry, or alter a timer that has run out or stopped.
// t is nil if the case has no such timer.
func movesSettledDue(t *sla.Timer, change *sla.Change) bool {
	if t == nil {
		return false
	}

	isSettled := t.Expired || !t.Active
	isAltered := change.Limit != t.Limit || !change.Due.Equal(t.Due)
	return change.DueAhead || (isSettled && isAltered)
}

// changesMoreThanVersion reports whether a Migrated entry also changes the state, the holder or what the case has.
func changesMoreThanVersion(c *Case, e *journal.Entry) bool {
	changesState := e.To != "" || e.Outcome != ""
	changesContents := len(e.Data)+len(e.Documents)+len(e.Issued)+len(e.IssuedFiles) > 0 || e.Correction != nil

	// Division and Level are left out, because every entry refreshes them.
	changesPost := e.Assignee.Unit != c.Assignee.Unit || e.Assignee.Role != c.Assignee.Role
	changesOfficer := e.Assignee.Officer != c.Assignee.Officer
	changesLock := e.Assignee.Returned != c.Assignee.Returned || e.Assignee.AutoAssigned != c.Assignee.AutoAssigned
	changesAssignee := changesPost || changesOfficer || changesLock
	return changesState || changesContents || changesAssignee
}

// RenameStates renames the case's state, and the states in its children, its visits and its tightened limits.
func (c *Case) RenameStates(m journal.StateMap) {
	if len(m) == 0 {
		return
	}

	c.State = m.Rename(c.State)
	for i := range c.Children {
		child := &c.Children[i]
		child.State = m.Rename(child.State)
		if child.IsSteps { // it is named like its state
			child.Name = m.Rename(child.Name)
		}
	}
	for i := range c.Fold.Visits {
		c.Fold.Visits[i].Step = m.Rename(c.Fold.Visits[i].Step)
	}
	for i := range c.Fold.Entered {
		c.Fold.Entered[i].State = m.Rename(c.Fold.Entered[i].State)
	}
	for i := range c.Fold.Transitions {
		transition := &c.Fold.Transitions[i]
		transition.From = m.Rename(transition.From)
		transition.To = m.Rename(transition.To)
	}

	// The counts are sorted by name, so the list is built anew. A new name may have a count already, from a state
	// that an earlier migration removed, and the two are then added up.
	var counts []journal.Tally
	for _, old := range c.StateCounts {
		name := m.Rename(old.Name)
		renamed := journal.Tally{name, old.N + CountOf(counts, name)}
		counts = Upsert(counts, name, renamed, func(t *journal.Tally) string { return t.Name })
	}
	c.StateCounts = counts

	// A tightened limit belongs to a state or to a timer, and the map names no timer.
	for i := range c.Tightened {
		c.Tightened[i].Name = m.Rename(c.Tightened[i].Name)
	}
}
