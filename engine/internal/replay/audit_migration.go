package replay

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/view"
)

// relievingActs returns the migrations that lowered the excess of a late case. A step is allowed the longest time that
// any of its visits was given, so the longer limit of a new version also covers the visits before it. The case stays
// late, which is why no recount finds these.
func (ca *caseAudit) relievingActs() ([]act, error) {
	if len(ca.former) == 0 {
		return nil, nil
	}
	final := account.Of(ca.history)
	if len(final.Missed) == 0 {
		return nil, nil
	}

	var acts []act
	longest := map[*account.Row]time.Duration{}
	for i := range ca.history.Entries {
		entry := &ca.history.Entries[i]
		migration := entry.Migration
		if migration == nil || migration.ForReceipt { // nobody chooses the version that a time of receipt selects
			continue
		}

		var gain time.Duration
		inOrder := append([]*history.Entry{entry}, ca.returnsToChangedSteps(entry)...)
		for _, granting := range inOrder {
			relieved, err := ca.excessRelievedAt(granting.Entry, final, longest)
			if err != nil {
				return nil, err
			}
			gain += relieved
		}
		if gain == 0 {
			continue
		}

		what := i18n.T("migrated «%s» from version %d to %d, so that less time is charged for a step of a late case",
			ca.c.Procedure, migration.From, migration.Version)
		relieving := evidenceAct(view.CheckMigration, entry.Entry, migration.By, what)
		relieving.gain = gain
		acts = append(acts, relieving)
	}
	return acts, nil
}

// returnsToChangedSteps returns, for each step whose limit a migration changed while the case was elsewhere, the move
// that first took the case there under the new version.
func (ca *caseAudit) returnsToChangedSteps(migrated *history.Entry) []*history.Entry {
	renamed := migrated.Migration.States
	next := ca.machines[migrated.Pins()]

	isChanged := map[string]bool{} // by the name in the new version
	for _, old := range migrated.Machine.States {
		step := next.State(renamed.Rename(old.Name))
		if step != nil && old.Name != migrated.Before.State {
			isChanged[step.Name] = !old.Within.Equal(step.Within)
		}
	}

	var returns []*history.Entry
	later := ca.history.Entries[migrated.Seq:len(ca.entries)] // without the timers that are not written yet
	for i := 0; i < len(later) && later[i].Migration == nil; i++ {
		if move := &later[i]; move.Kind.ChangesState() && isChanged[move.To] {
			returns = append(returns, move)
			isChanged[move.To] = false
		}
	}
	return returns
}

// excessRelievedAt returns how much of the time that counts towards the lateness in the final account is no excess,
// because an entry raised the allowance of a row that had begun before it. It keeps in longest the most that each row
// of the final account was allowed before, so that it is no gain to give back time which a migration took away.
func (ca *caseAudit) excessRelievedAt(
	entry *casefile.Entry, final *account.Account, longest map[*account.Row]time.Duration,
) (time.Duration, error) {
	before, err := ca.accountAt(entry.At, entry.Seq-1)
	if err != nil {
		return 0, err
	}
	after, err := ca.accountAt(entry.At, entry.Seq)
	if err != nil {
		return 0, err
	}

	var relieved time.Duration
	for i, visit := range before.Visits {
		was := visit.Row
		isFirstOfRow := was != nil && was.Spans[0].Visit == visit
		if !isFirstOfRow || !was.HasAllowance {
			continue
		}

		is := rowOfVisit(after, i)
		whole := rowOfVisit(final, i)
		if is == nil || whole == nil || !final.CountsTowardsLateness(whole) {
			continue
		}

		// The added time is a gain only as far as it was used, and was not taken away again.
		longest[whole] = max(longest[whole], was.Allowed)
		relieved += max(min(is.Allowed, whole.Used, whole.Allowed)-longest[whole], 0)
	}
	return relieved, nil
}

// accountAt returns the account of the case at an instant, from its entries up to seq.
func (ca *caseAudit) accountAt(at time.Time, seq int64) (*account.Account, error) {
	past, err := history.Of(ca.state, ca.m, ca.entries[:seq], at, ca.former...)
	if err != nil {
		return nil, ca.discrepancy(seq, journal.Unreadable(err))
	}
	if err := ca.Link(past); err != nil {
		return nil, ca.attribute(err, ca.id, seq)
	}
	return account.Of(past), nil
}

// rowOfVisit returns the row of the visit with an index, or nil if there is none.
func rowOfVisit(times *account.Account, index int) *account.Row {
	if index >= len(times.Visits) {
		return nil
	}
	return times.Visits[index].Row
}
