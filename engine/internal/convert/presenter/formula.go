package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// current returns c.File with its computed values as of c.Now.
func (c *Case) current() *casefile.Case { return c.withCurrentValues(c.File) }

// withCurrentValues returns file with its computed values as of c.Now. They include the answers about personal data that
// a correction has kept out of the journal, if c.Private has that data.
func (c *Case) withCurrentValues(file *casefile.Case) *casefile.Case {
	file = file.WithCurrentValues(c.Machine, c.Calendar(), c.Now)
	for _, formula := range c.Machine.Formulas {
		if !formula.IsPersonal() || journal.FindFieldValue(file.Data, formula.Field.Name) != nil {
			continue
		}
		if answer, ok := c.answer(formula, casefile.Facts{Case: file, Instant: file.At}); ok {
			file = new(*file)
			file.Data = casefile.Upsert(slices.Clone(file.Data), answer.Name, answer, casefile.NameOfFieldValue)
		}
	}
	return file
}

// answer evaluates a formula about personal data. It reports false if c.Private lacks that data, or if there is no answer.
func (c *Case) answer(formula *procedure.Formula, facts casefile.Facts) (journal.FieldValue, bool) {
	facts.Calendar = c.Calendar()
	textOf := func(v *journal.FieldValue) string { return string(c.PrivateValue(v.Name, v.Commitment)) }
	inputs, isReadable := facts.WithPersonal(c.Machine, formula, textOf)
	if !isReadable {
		return journal.FieldValue{}, false
	}
	value, err := formula.Eval(inputs)
	return journal.FieldValue{Name: formula.Field.Name, Value: value, Source: journal.Computed}, err == nil
}

// withheldAnswer returns the text for value, if the correction e has taken that answer out of before, instead of
// recording a new one. That is the new answer for those who may read the personal data. Otherwise it returns "".
func (c *Case) withheldAnswer(before *casefile.Case, e *journal.Entry, value *journal.FieldValue) string {
	formula := c.Machine.Formula(value.Name)
	if !value.IsRemoval() || !value.IsComputed() || formula == nil || !formula.IsPersonal() {
		return ""
	}
	if slices.ContainsFunc(e.Data, func(v journal.FieldValue) bool { return v.IsRemoval() && formula.Reads(v.Name) }) {
		return "" // the formula has lost an input, so there is no answer
	}

	if answer, ok := c.answer(formula, casefile.Facts{Case: before, Draft: e, Instant: e.At}); ok {
		return c.value(&answer)
	}
	return c.tr("value::worked out again")
}

// computedValues prepares those of values for display that a formula gave.
func (c *Case) computedValues(values []journal.FieldValue) (list []view.Value) {
	for _, value := range values {
		if value.IsComputed() {
			list = append(list, view.Value{Name: value.Name, Title: c.fieldTitle(value.Name), Value: c.value(&value)})
		}
	}
	return list
}

// previewComputed adds a line to the preview of a correction for each computed value that would change or would be
// left out of date. after is the case as the correction would leave it.
func (c *Case) previewComputed(doc *view.Preview, after *casefile.Case) {
	before := c.current()
	after = c.withCurrentValues(after)
	for _, value := range c.computedValues(after.Data) {
		was := c.tr("value::none")
		if old := journal.FindFieldValue(before.Data, value.Name); old != nil {
			was = c.value(old)
		}
		if was != value.Value {
			doc.Effects = append(doc.Effects, newReplacement(value.Title, was, value.Value))
		} else if timer := c.stoppedTimerOf(value.Name, after); timer != "" {
			stays := c.tr("stays %s, because “%s” has stopped and is not counted again from the corrected date", was, c.limitTitle(timer))
			addEffect(doc, value.Title, stays, "")
			doc.Warnings = append(doc.Warnings, value.Title+": "+stays+".")
		}
	}

	facts := casefile.Facts{Case: after, Instant: after.At}
	if difference := c.feeDifference(before, facts, journal.RulesEdition); difference != "" {
		title := c.fieldTitle(procedure.FeeDue)
		addEffect(doc, title, difference, c.tr("to charge that, correct the fee as well"))
		doc.Warnings = append(doc.Warnings, title+": "+difference+".")
	}
}

// stoppedTimerOf returns the name of a stopped timer that the formula of field reads, and whose date in after differs
// from that in c.File. It returns "" if there is none.
func (c *Case) stoppedTimerOf(field string, after *casefile.Case) string {
	formula := c.Machine.Formula(field)
	for timer := range after.TimersAndPeriods {
		date := timer.Limit.Field()
		if formula != nil && formula.ReadsTimer(timer.Name) && !timer.Active && after.Value(date) != c.File.Value(date) {
			return timer.Name
		}
	}
	return ""
}

// feeDifference says what the fee's formula would give after a correction, if the correction changes that amount but
// leaves the fee as it is; see [casefile.Case.HasFixedFee]. Otherwise it returns "". before is the case without the
// correction, and after describes the case with it.
func (c *Case) feeDifference(before *casefile.Case, after casefile.Facts, rules journal.Edition) string {
	formula := c.Machine.Formula(procedure.FeeDue)
	if formula == nil || formula.Field.Type != procedure.Money || !before.HasFixedFee(rules) {
		return ""
	}

	after.Calendar = c.Calendar()
	was, _ := formula.Eval(&casefile.Facts{Case: before, Instant: after.Instant, Calendar: after.Calendar}) // 0 on failure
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

// feeDifferenceOf is feeDifference for an entry that requests or carries out a correction. c.History must be loaded.
func (c *Case) feeDifferenceOf(e *journal.Entry) string {
	if c.Machine.Formula(procedure.FeeDue) == nil {
		return ""
	}

	before := c.replay.CaseBefore(c.History, e.Seq)
	return c.feeDifference(before, casefile.Facts{Case: before, Draft: e, Instant: e.At}, e.Rules)
}
