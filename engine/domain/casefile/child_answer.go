package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
)

// answeredField records that a field has its value from the answer to a request.
type answeredField struct {
	request string
	before  journal.FieldValue // the value before that request was first answered, or a removal
}

// trackAnswers updates c.Fold.answered for the values in e. Call it before they are applied.
func (c *Case) trackAnswers(e *journal.Entry) {
	child := c.Child(e.Child.ID)
	if child == nil && len(c.Fold.answered) == 0 {
		return
	}

	for _, before := range c.valuesNamed(e.Data) {
		if journal.FindFieldValue(e.Data, before.Name).IsComputed() {
			continue
		}
		if child != nil {
			if _, isKnown := c.BeforeAnswer(child.Name, before.Name); isKnown {
				continue
			}
		}

		isOfField := func(f answeredField) bool { return f.before.Name == before.Name }
		c.Fold.answered = slices.DeleteFunc(slices.Clone(c.Fold.answered), isOfField)
		if before.IsComputed() { // the formula will give the value again
			before = journal.FieldValue{Name: before.Name}
		}
		if child != nil {
			before.Source = ""
			c.Fold.answered = append(c.Fold.answered, answeredField{child.Name, before})
		}
	}
}

// BeforeAnswer returns the value that field had before the named request first gave it one, which may be a removal. It
// reports false if the field's present value is not from that request.
func (c *Case) BeforeAnswer(request, field string) (journal.FieldValue, bool) {
	for _, answered := range c.Fold.answered {
		if answered.request == request && answered.before.Name == field {
			return answered.before, true
		}
	}
	return journal.FieldValue{}, false
}

// isFromAnswer reports whether the field's present value is from the answer to any request.
func (c *Case) isFromAnswer(field string) bool {
	return slices.ContainsFunc(c.Fold.answered, func(f answeredField) bool { return f.before.Name == field })
}
