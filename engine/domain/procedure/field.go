package procedure

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Field declares a value that the cases of a procedure can record, such as the applicant's name or the area of a plot.
type Field struct {
	// Name identifies the field in a transition's inputs and in conditions.
	Name string
	// Title is the field's label in a form.
	Title i18n.Text
	// Help tells people how to fill in the field. It may be empty.
	Help i18n.Text
	// Type is the type of the field's value.
	Type Type
	// Values lists the allowed values of an Enum, in the order of the procedure file.
	Values []string
	// Titles maps each of Values to its title. It is empty if the file gives no titles.
	Titles map[string]i18n.Text
	// Min and Max are inclusive bounds for a number, or for the length of a String in characters. Each is a number such
	// as "-5" or "0.5", or "" for no bound. The bounds of a Date are dates such as "1900-01-01", or [Today].
	Min, Max string
	// Pattern, if not empty, is a regular expression that the whole of a String must match. See [Field.CheckLimits].
	Pattern string
	// By restricts who may fill in the field. It is ByApplicant, ByOffice, ByParent, or "" if the procedure does not
	// say. See [Field.MayFill].
	By string
	// Personal marks personal data. The journal stores only a hash commitment to the value, so that the value can be
	// erased.
	Personal bool
	// NotPersonal states that a field which [Field.SeemsPersonal] is about no person, like "personal: false" in a file.
	// It changes no hash, and is ignored if Personal is true.
	NotPersonal bool
	// Search lets users find cases by the field's value. The field must not be personal.
	Search bool
	// Computed, if not empty, is the source of the [Formula] that gives the field its value.
	Computed string
	// Columns describes an item of a [List], in the order of the file. An item that is a single value has one column,
	// whose Name is "". The list's Min and Max count its items.
	Columns []Field
	// Optional is set on a column that an item may lack.
	Optional bool
}

// ValueTitle returns the display title for one of the values of an Enum field. If there is no title, it returns the
// value itself.
func (f *Field) ValueTitle(value string) i18n.Text {
	if t := f.Titles[value]; !t.IsZero() {
		return t
	}
	return i18n.Verbatim(value)
}

// Type is the data type of a procedure's field.
type Type string

// The data types of fields.
//
// Money is a whole amount. The currency is the đồng in Viet Nam; elsewhere, the field's title names the currency. Use
// Decimal for an amount with cents. A Decimal is exact; see [ParseDecimal]. A PersonalNumber is the twelve digits that
// identify a Vietnamese citizen. Use String for other countries' identity numbers.
const (
	String  Type = "string"
	Integer Type = "integer"
	Money   Type = "money"
	Boolean Type = "boolean"
	Date    Type = "date"
	Instant Type = "instant"
	Enum    Type = "enum"

	Decimal        Type = "decimal"
	PersonalNumber Type = "personal_number"

	// District is the ID of a district in the same province, or "other" for any other office. Such a field cannot be
	// marked as personal data.
	District Type = "district"

	// List is a list of records or of single values; see [Field.Columns].
	List Type = "list"
)

// OtherDistrict is a special value for fields of type [District]. It stands for any office outside the province's
// districts.
const OtherDistrict = "other"

// Text returns a hint on how to write a value of the type, such as "true or false". It is empty for a String, which can
// be any text, and for an Enum, whose values depend on the field.
func (t Type) Text() i18n.Text {
	if hint := typeTable[t].hint; hint != "" {
		return i18n.T(hint)
	}
	return i18n.Text{}
}

// TypedText returns a hint on how to enter a value of this type in a form, such as "a whole amount, such as 150,000 or
// 150000". Numbers and dates follow the conventions of the reader's language. [Type.Text] describes the
// language-independent format instead.
func (t Type) TypedText() i18n.Text {
	if hint := typeTable[t].typedHint; hint != "" {
		return i18n.T(hint)
	}
	return t.Text()
}

// Title returns the display name of the type, such as "whole number". For a String or an unknown type, it returns
// "text".
func (t Type) Title() i18n.Text { return i18n.T(cmp.Or(typeTable[t].title, typeTable[String].title)) }

// Value holds the value of a case's field, in the form that conditions and time limits read. Type says which of the
// other fields is used. The zero Value means that the case has no value for the field. Values can be compared with ==.
type Value struct {
	Type Type
	Text string    // for String, Enum, PersonalNumber, District, Decimal ("1250.5"), Date ("2026-03-01") and List
	Int  int64     // for Integer, Money and Boolean (1 is true)
	Time time.Time // for Instant; in UTC, truncated to microseconds
}

// Subject is the name of the String field that says what a case is about. Lists of cases show its value after the
// procedure's title, unless the field holds personal data.
const Subject = "subject"

// Conventional names for the documents and fields of a procedure's last steps, in which the result is signed and handed
// over. Web pages and printed registers look for these names to show how a case ended.
const (
	Draft        = "draft"         // the draft that the signer reads
	Signed       = "signed"        // the signed result or refusal
	SignedBy     = "signed_by"     // who signed the result on paper, if the front desk records the signature
	ResultNumber = "result_number" // the reference number of the signed document
	CollectedBy  = "collected_by"  // who collected the result at the front desk
	PostalCode   = "postal_code"   // the tracking code, if the result was sent by post
	FeePaid      = "fee_paid"      // the amount that was paid, which cannot be negative
	// IsPart is a flag that a parent case sets to make its child a part of a larger application. Such a child ends as
	// soon as it is decided, because the parent hands over the result.
	IsPart = "is_part"
)

// Competent is the name of the field in which a unit that disowns a case says whose case it is. The unit is then no
// longer the default for its role, so whoever places the case again must choose a unit.
const Competent = "competent"

// FeeDue is the name of the Money field that says how much the applicant has to pay.
const FeeDue = "fee_due"

// Online is the name of the Boolean field that says whether the applicant opened the case online. See [Field.IsOnline].
const Online = "online"

// The names of the [ContactFields].
const (
	Address  = "address"
	Phone    = "phone"
	ResultBy = "result_by" // how the applicant wants to get the result
)

// Values of the field [ResultBy] that mean that the applicant need not collect the result in person.
const (
	ResultByPost = "post"
	ResultOnline = "online"
)

// ContactFields declares the applicant's contact details, which appear on the official receipt for an application (form
// 01 of Thông tư 03/2025/TT-VPCP and of its successor).
//
// If a procedure issues a receipt, these fields can be given when a case is opened, even though the procedure does not
// declare them. If a procedure does declare one of these names, its own declaration applies.
var ContactFields = []Field{
	{
		Name: Address, Type: String, Personal: true, Title: i18n.T("Address"),
		Help: i18n.T("Needed to get the result by post."),
	},
	{Name: Phone, Type: String, Personal: true, Title: i18n.T("Telephone, e-mail")},
	{
		Name: ResultBy, Type: Enum, Personal: true, Title: i18n.T("Result delivery"),
		Values: []string{"desk", "post", "online"},
		Titles: map[string]i18n.Text{
			"desk":   i18n.T("at the desk"),
			"post":   i18n.T("by post"),
			"online": i18n.T("online"),
		},
	},
}
