package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// computedValue prepares the value of a computed field for display.
func (c *Case) computedValue(value journal.FieldValue) view.Value {
	return view.Value{Name: value.Name, Title: c.title(c.Labels.Data, value.Name), Value: c.value(&value)}
}

// previewComputed adds a line to the preview of a correction for each computed value that would change, and for a fee
// that would no longer agree with its formula. after is the case as the correction would leave it.
func (c *Case) previewComputed(doc *view.Preview, after *casefile.Case) {
	for _, value := range c.changedValues(after) {
		if !value.IsComputed() {
			continue
		}
		was := c.tr("value::none")
		if old := journal.FindFieldValue(c.File.Data, value.Name); old != nil {
			was = c.value(old)
		}
		doc.Effects = append(doc.Effects, newReplacement(c.title(c.Labels.Data, value.Name), was, c.value(&value)))
	}

	if difference := c.feeDifference(c.File, casefile.Facts{Case: after, Instant: after.At}); difference != "" {
		title := c.title(c.Labels.Data, procedure.FeeDue)
		addEffect(doc, title, difference, c.tr("to charge that, correct the fee as well"))
		doc.Warnings = append(doc.Warnings, title+": "+difference+".")
	}
}

// feeDifference says what the fee's formula would give after a correction, if the correction changes that amount but
// leaves the fee as it is; see [casefile.Case.HasFixedFee]. Otherwise it returns "". before is the case without the
// correction, and after describes the case with it.
func (c *Case) feeDifference(before *casefile.Case, after casefile.Facts) string {
	formula := c.Machine.Formula(procedure.FeeDue)
	if formula == nil || formula.Field.Type != procedure.Money || !before.HasFixedFee() {
		return ""
	}

	after.Zone = c.Calendar().Zone()
	was, _ := formula.Eval(&casefile.Facts{Case: before, Instant: after.Instant, Zone: after.Zone}) // zero if it fails
	is, err := formula.Eval(&after)
	due := after.Value(procedure.FeeDue).Int
	if err != nil || is == was || is.Int == due {
		return ""
	}

	if is.Int > due {
		return c.tr("the fee stays %s, but by the corrected values it would be %s, which is %s more",
			c.amount(due).Text, c.amount(is.Int).Text, c.amount(is.Int-due).Text)
	}
	return c.tr("the fee stays %s, but by the corrected values it would be %s, which is %s less",
		c.amount(due).Text, c.amount(is.Int).Text, c.amount(due-is.Int).Text)
}

// feeDifferenceOf is feeDifference for an entry that requests or carries out a correction of values. c.History must be
// loaded.
func (c *Case) feeDifferenceOf(e *journal.Entry) string {
	formula := c.Machine.Formula(procedure.FeeDue)
	isInput := func(value journal.FieldValue) bool { return formula.Reads(value.Name) }
	if formula == nil || !slices.ContainsFunc(e.Data, isInput) {
		return ""
	}

	before := c.History.CaseBefore(e.Seq)
	return c.feeDifference(before, casefile.Facts{Case: before, Draft: e, Instant: e.At})
}
