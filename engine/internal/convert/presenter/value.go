package presenter

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// Values returns the current values of the case's fields, keyed by field name. They are in the text format that
// commands accept, and are not localised. A personal value is omitted if it is not in c.Private, for example because it
// was erased or the caller may not read it. Computed values are as the journal last stored them; see [Case.current].
func (c *Case) Values() map[string]string { return c.textsOf(c.File.Data) }

// textsOf is [Case.Values] for the given values.
func (c *Case) textsOf(data []journal.FieldValue) map[string]string {
	values := map[string]string{}
	for i := range data {
		fieldValue := &data[i]
		if text, isKnown := c.textOfFieldValue(fieldValue); isKnown {
			values[fieldValue.Name] = text
		}
	}
	return values
}

// TypedValues is like [Case.Values], but gives numbers and booleans their Go types, and computed values as of c.Now.
// The result is never nil.
func (c *Case) TypedValues() view.Values {
	values := view.Values{}
	data := c.current().Data
	for i := range data {
		fieldValue := &data[i]
		if procedure.IsCell(fieldValue.Name) { // it is part of its list
			continue
		}
		if value := c.typed(data, fieldValue); value != nil {
			values[fieldValue.Name] = value
		}
	}
	return values
}

// typed returns fieldValue, an element of data, as [view.Values] holds it. It returns nil if the value is not known.
func (c *Case) typed(data []journal.FieldValue, fieldValue *journal.FieldValue) any {
	text, isKnown := c.textOfFieldValue(fieldValue)
	switch {
	case !isKnown:
		return nil
	case fieldValue.Value.Type == procedure.List:
		return c.typedItems(data, fieldValue)
	case fieldValue.Value.Type == "": // the journal does not record the type of a personal value
		return typedValue(c.typeOfValue(fieldValue.Name), text)
	}
	return typedValue(fieldValue.Value.Type, text)
}

func typedValue(fieldType procedure.Type, text string) any {
	switch fieldType {
	case procedure.Integer, procedure.Money:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return n
		}
	case procedure.Boolean:
		if b, err := strconv.ParseBool(text); err == nil {
			return b
		}
	}
	return text
}

// textOfFieldValue returns a field's value in the text format that commands accept. A personal value is stored outside
// the journal, so it is looked up in c.Private. isKnown is false if it is not there.
func (c *Case) textOfFieldValue(fieldValue *journal.FieldValue) (text string, isKnown bool) {
	if fieldValue.Commitment.IsZero() {
		return fieldValue.Input().Text, !fieldValue.IsRemoval()
	}
	value := c.PrivateValue(fieldValue.Name, fieldValue.Commitment)
	return string(value), value != nil
}

// PrivateValue returns the personal value in c.Private that has the given name and matches a commitment. A commitment
// is the salted hash that the journal stores in place of the value. The result is nil if the value was erased or has
// not been loaded.
func (c *Case) PrivateValue(name string, commitment journal.Commitment) []byte {
	return c.indexOf(name)[commitment]
}

// fields prepares field values for display, by adding their titles and formatting them in the reader's language. The
// values parameter maps field names to text, as [Case.Values] does. The fields of the application form come first, in
// the form's order.
func (c *Case) fields(values map[string]string) []view.Value {
	if len(values) == 0 { // as for each reminder, so spare the search for a promise
		return nil
	}

	typed, told := c.History.TypedPromise()
	var list []view.Value
	data := c.current().Data
	for _, fieldValue := range data {
		value, ok := values[fieldValue.Name]
		if !ok || procedure.IsCell(fieldValue.Name) { // not ok if not requested, or a personal value that was erased or not loaded
			continue
		}
		if fieldValue.Value.Type == procedure.List {
			list = append(list, c.listValue(data, &fieldValue))
			continue
		}

		if typed != nil && typed.Name == fieldValue.Name && typed.Value.Text == value {
			value = c.Calendar().DueDate(told).String()
		}

		list = append(list, view.Value{
			Name:       fieldValue.Name,
			Title:      c.fieldTitle(fieldValue.Name),
			Value:      c.written(fieldValue.Name, value),
			IsPersonal: !fieldValue.Commitment.IsZero(),
		})
	}

	needs := c.openingNeeds()
	position := func(v view.Value) int {
		return IndexOrLen(needs, func(n procedure.Need) bool { return n.Name == v.Name })
	}
	slices.SortStableFunc(list, func(a, b view.Value) int { return cmp.Compare(position(a), position(b)) })
	return list
}

// ListedValues returns the current values of the case's fields, formatted for a list of cases. A personal value that is
// missing from c.Private has no text. It is marked as erased if the caller may read personal data, and as hidden
// otherwise.
func (c *Case) ListedValues() []view.ListedValue {
	applicantField := c.ApplicantField()
	data := c.current().Data
	list := []view.ListedValue{}
	for i := range data {
		fieldValue := &data[i]
		if procedure.IsCell(fieldValue.Name) { // it is part of its list
			continue
		}

		text, isKnown := c.textOfFieldValue(fieldValue)
		value := view.ListedValue{
			Name:        fieldValue.Name,
			Title:       c.fieldTitle(fieldValue.Name),
			IsApplicant: fieldValue.Name == applicantField,
			IsVoidedFee: c.File.Voided && (fieldValue.Name == procedure.FeePaid || fieldValue.Name == procedure.FeeDue),
			IsHidden:    !isKnown && !c.IsReadable,
			IsErased:    !isKnown && c.IsReadable,
		}
		if fieldValue.Value.Type == procedure.List {
			value.Type, value.Text = procedure.List, c.listValue(data, fieldValue).Value
		} else if isKnown {
			value.Text = c.written(fieldValue.Name, text)
			value.Type, value.Value = c.typeOfValue(fieldValue.Name), text
		}
		list = append(list, value)
	}
	return list
}

// typeOfValue returns the type of the named value, or "" if the case's procedure does not declare it.
func (c *Case) typeOfValue(name string) procedure.Type { return Deref(c.Machine.Field(name)).Type }

// ApplicantField returns the name of the field that holds the applicant's name, or "" if there is no such field. By
// convention, this is the first personal text field on the procedure's application form, unless that is a long
// text, such as a question to another unit.
func (c *Case) ApplicantField() string {
	name := record.FirstPersonal(c.Definition, c.Machine, procedure.String)
	maxLength, _ := strconv.Atoi(Deref(c.Machine.Field(name)).Max) // 0 if there is no bound
	return textIf(maxLength < longText, name)
}

// ApplicantNumberField returns the name of the field that holds the applicant's personal identification number, or ""
// if there is no such field. By convention, this is the first field on the application form that has the type
// [procedure.PersonalNumber] and is marked as personal data.
func (c *Case) ApplicantNumberField() string {
	return record.FirstPersonal(c.Definition, c.Machine, procedure.PersonalNumber)
}

// Applicant returns the applicant's name. It returns "" if the case has no such name, or if the name was erased or has
// not been loaded into c.Private.
func (c *Case) Applicant() string {
	field := c.ApplicantField()
	if name := journal.FindFieldValue(c.File.Data, field); name != nil {
		return string(c.PrivateValue(field, name.Commitment))
	}
	return ""
}
