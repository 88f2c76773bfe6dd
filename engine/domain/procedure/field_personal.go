package procedure

import (
	"cmp"
	"slices"
)

// personalNames lists the names of the fields that are evidently about a person.
var personalNames = []string{
	"applicant_name", Address, Phone, CollectedBy, SignedBy, PostalCode, // the language's own fields

	"name", "full_name", "first_name", "last_name", "surname", "date_of_birth", "birth_date",
	"email", "telephone", "phone_number", "mobile", "id_number", "passport_number", "personal_number",

	"ho_ten", "ho_va_ten", "ngay_sinh", "dia_chi", "dien_thoai", "so_dien_thoai", "sdt",
	"cccd", "so_cccd", "cmnd", "so_cmnd", "so_dinh_danh",
}

// SeemsPersonal reports whether the field's type or name shows that it is about a person. It is false for a field that
// cannot be personal: a computed one, a [District], or a [List] as opposed to its columns.
func (f *Field) SeemsPersonal() bool {
	name := f.Name
	if cell, isCell := ParseCell(name); isCell {
		name = cmp.Or(cell.Column, cell.List)
	}
	canBePersonal := f.Computed == "" && f.Type != District && f.Type != List
	return canBePersonal && (f.Type == PersonalNumber || slices.Contains(personalNames, name))
}

// LacksPersonal reports whether the field seems personal, but does not say whether it is. A new version with such a
// field is refused (error C98), because values that have reached a journal can never be erased.
func (f *Field) LacksPersonal() bool { return f.SeemsPersonal() && !f.Personal && !f.NotPersonal }
