package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Values returns the current value of each field, written as a command gives it. A personal
// value that is not in Private is missing.
func (c *Case) Values() map[string]string {
	values := map[string]string{}
	for i := range c.File.Data {
		fieldValue := &c.File.Data[i]
		if text, isKnown := c.textOfFieldValue(fieldValue); isKnown {
			values[fieldValue.Name] = text
		}
	}
	return values
}

// textOfFieldValue writes a value as a command gives it. isKnown is false for a personal value that is not in Private.
func (c *Case) textOfFieldValue(fieldValue *journal.FieldValue) (text string, isKnown bool) {
	if fieldValue.Commitment.IsZero() {
		return fieldValue.Input().Text, true
	}
	value := c.PrivateValue(fieldValue.Name, fieldValue.Commitment)
	return string(value), value != nil
}

// PrivateValue returns the value of that name behind a commitment, or nil.
func (c *Case) PrivateValue(name string, commitment journal.Commitment) []byte {
	for _, p := range c.Private {
		if p.Name == name && len(p.Value) > 0 && record.Commitment(p.Salt, p.Value) == commitment {
			return p.Value
		}
	}
	return nil
}

// fields describes values for people: those of the opening as its form orders them, then the others.
func (c *Case) fields(values map[string]string) []view.Value {
	var list []view.Value
	for i := range c.File.Data {
		fieldValue := &c.File.Data[i]
		value, ok := values[fieldValue.Name]
		if !ok { // the caller left it out, or it is personal and was erased or not read for this reader
			continue
		}

		list = append(list, view.Value{
			Name:       fieldValue.Name,
			Title:      c.title(c.Labels.Data, fieldValue.Name),
			Value:      c.written(fieldValue.Name, value),
			IsPersonal: !fieldValue.Commitment.IsZero(),
		})
	}

	needs := c.openingNeeds()
	position := func(v view.Value) int {
		return indexOrLen(needs, func(n procedure.Need) bool { return n.Name == v.Name })
	}
	slices.SortStableFunc(list, func(a, b view.Value) int { return cmp.Compare(position(a), position(b)) })
	return list
}

// ListedValues returns the current value of each field for a list. It marks a personal value that is not in Private as
// hidden or as erased.
func (c *Case) ListedValues() []view.ListedValue {
	applicantField := c.ApplicantField()
	list := make([]view.ListedValue, len(c.File.Data))
	for i := range c.File.Data {
		fieldValue := &c.File.Data[i]
		text, isKnown := c.textOfFieldValue(fieldValue)
		list[i] = view.ListedValue{
			Name:        fieldValue.Name,
			Title:       c.title(c.Labels.Data, fieldValue.Name),
			IsApplicant: fieldValue.Name == applicantField,
			IsHidden:    !isKnown && !c.IsReadable,
			IsErased:    !isKnown && c.IsReadable,
		}
		if isKnown {
			list[i].Text = c.written(fieldValue.Name, text)
		}
	}
	return list
}

// ApplicantField returns the field that holds the applicant's name: the first personal text
// field that the opening asks for, in the order of the procedure's file. It may be "".
func (c *Case) ApplicantField() string {
	return record.FirstPersonal(c.Definition, c.Machine, procedure.String)
}

// ApplicantNumberField returns the first personal number that the opening needs, or "".
func (c *Case) ApplicantNumberField() string {
	return record.FirstPersonal(c.Definition, c.Machine, procedure.PersonalNumber)
}

// Applicant returns the name of the applicant, or "" if it is not in Private.
func (c *Case) Applicant() string {
	field := c.ApplicantField()
	if i := slices.IndexFunc(c.File.Data, func(d journal.FieldValue) bool { return d.Name == field }); i >= 0 {
		return string(c.PrivateValue(field, c.File.Data[i].Commitment))
	}
	return ""
}
