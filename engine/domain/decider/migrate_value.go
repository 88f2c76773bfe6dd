package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// migrateValues adds to the Migrated entry e the values that the formulas of the new version, d.m, give. It refuses the
// migration if a formula fails.
//
// A fee that an officer has typed stays, and one that is paid in full does not rise. A formula on personal data is not
// evaluated, because two answers could give the personal value away.
func (d *decider) migrateValues(e *journal.Entry, oldVersion *procedure.Machine) error {
	fee, formula := journal.FindFieldValue(d.c.Data, procedure.FeeDue), d.m.Formula(procedure.FeeDue)
	hasOtherFormula := fee != nil && formula != nil && !formula.Equal(oldVersion.Formula(procedure.FeeDue))
	if !d.rules().MigratesFormulas() {
		e.Migration.KeepsFee = hasOtherFormula
		return nil
	}

	isTyped := fee != nil && fee.Source != journal.Computed && fee.Source != journal.Kept
	e.Migration.KeepsFee = hasOtherFormula && isTyped
	isPaidInFull := fee != nil && d.c.HasCoveredFee() && d.c.Covers(fee.Value)

	facts := &casefile.Facts{Case: d.c, Draft: e, Instant: e.At, Calendar: d.cal}
	for _, formula := range d.m.Formulas {
		name := formula.Field.Name
		isSettled := d.c.ComputesOnlyOnInput(formula) && formula.Equal(oldVersion.Formula(name))
		if formula.IsPersonal() || isSettled || (name == procedure.FeeDue && isTyped) {
			continue
		}
		inputs := facts
		if name == procedure.FeeDue { // a new price applies, but time does not raise a fee that was covered
			inputs = facts.ForFee(d.m)
		}
		result, err := d.evaluate(formula, inputs)
		if err != nil {
			return d.refuseMigration("formula", i18n.T("under the new version, %s", asRefusal(err).Reason))
		}
		if name == procedure.FeeDue && isPaidInFull && !result.IsRemoval() && !d.c.Covers(result.Value) {
			e.Migration.KeepsFee = true
			continue
		}
		d.putComputed(e, result, !result.IsRemoval() || d.c.IsComputed(name))
	}

	// The new version states its fee in another way, so the amount of the old formula is no longer owed.
	if formula == nil && d.c.IsComputed(procedure.FeeDue) && !d.m.Reads(procedure.FeeDue) {
		d.putComputed(e, journal.FieldValue{Name: procedure.FeeDue, Source: journal.Computed}, true)
	}
	return nil
}

// choosesAnotherLimit reports whether the values in d.facts.Draft make budget select another limit than the case's
// values do.
func (d *decider) choosesAnotherLimit(budget *procedure.Budget) bool {
	after, _, _ := d.chooseLimit(budget)

	draft := d.facts.Draft
	d.facts.Draft = nil
	before, _, _ := d.chooseLimit(budget)
	d.facts.Draft = draft
	return before != after
}

// changedFormula returns a computed field that a condition in the named step reads, and whose formula is another in the
// version to. It returns nil if there is none. The fee does not count; see [procedure.Guard.EqualButForFee].
func (d *env) changedFormula(to *procedure.Machine, step string) *procedure.Field {
	for _, formula := range to.Formulas {
		name := formula.Field.Name
		isRead := slices.ContainsFunc(transitionsOf(to, step), func(t *procedure.Transition) bool { return guardsRead(t, name) })
		if old := d.m.Field(name); isRead && name != procedure.FeeDue && old != nil && old.Computed != formula.Field.Computed {
			return formula.Field
		}
	}
	return nil
}
