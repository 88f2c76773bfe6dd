package procedure

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Field declares a data field of the case.
type Field struct {
	// Name is what needs and guards call the field.
	Name string
	// Title is its label in a form.
	Title i18n.Text
	// Help tells people how to fill it. It is zero if the file does not say.
	Help i18n.Text
	// Type is the type of its values.
	Type Type
	// Values are the members of an Enum, in the order of the file.
	Values []string
	// Titles has the title of each member. It is empty if the file lists only names.
	Titles map[string]i18n.Text
	// Min and Max bound a number, or the characters of a String. Each is a number such as "-5" or "0.5", or "".
	Min, Max string
	// Pattern is a regular expression that the whole of a String must match, or "". See [Field.CheckLimits].
	Pattern string
	// By says whose field it is: ByApplicant, ByOffice, ByParent or "". See [Field.MayFill].
	By string
	// Personal gives the journal a commitment, never the value.
	Personal bool
	// Search lets cases be found by the value of a field that is not personal.
	Search bool
}

// ValueTitle returns the title of a member of an Enum, or its name if it has no title.
func (f *Field) ValueTitle(value string) i18n.Text {
	if t := f.Titles[value]; !t.IsZero() {
		return t
	}
	return i18n.Verbatim(value)
}

// Type is the type of a field.
type Type string

// The types of fields. Money is a whole amount: of đồng in Viet Nam, and elsewhere of what the field's
// title names; an amount with cents is a Decimal. A Decimal is exact; see [ParseDecimal]. A PersonalNumber
// is the twelve digits that identify a Vietnamese citizen; other countries' numbers are Strings.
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

	// District is the id of a district of the same province, or "other" for any other office. It is never personal.
	District Type = "district"
)

// OtherDistrict is the value of a [District] field for an office that is no district of this province.
const OtherDistrict = "other"

// fieldTypes lists every Type, sorted.
var fieldTypes = []Type{Boolean, Date, Decimal, District, Enum, Instant, Integer, Money, PersonalNumber, String}

// Text describes how to write a value of the type. It is empty for a String, which can be any
// text, and for an Enum, whose field lists the values.
func (t Type) Text() i18n.Text {
	switch t {
	case Integer:
		return i18n.T("a whole number, such as 12")
	case Money:
		return i18n.T("a whole amount without separators, such as 150000 (for cents, the procedure needs the type decimal)")
	case Decimal:
		return i18n.T("a number of at most 9 digits and 6 decimals, such as 1250.5")
	case PersonalNumber:
		return i18n.T("a personal number of 12 digits")
	case District:
		return i18n.T("the id of a district of the same province, or other")
	case Boolean:
		return i18n.T("true or false")
	case Date:
		return i18n.T("a date, such as 2026-12-24")
	case Instant:
		return i18n.T("a date and time, such as 2026-12-24T08:30")
	}
	return i18n.Text{}
}

// TypedText is [Type.Text] for a person, who writes numbers and dates as their language does.
func (t Type) TypedText() i18n.Text {
	switch t {
	case Money:
		return i18n.T("a whole amount, such as 150,000 or 150000")
	case Decimal:
		return i18n.T("a number with a point before its decimals, such as 1,250.5")
	case Date:
		return i18n.T("typed::a date, such as 2026-12-24")
	}
	return t.Text()
}

// Title returns the display name of the type. A String is called text, and so is an unknown type.
func (t Type) Title() i18n.Text {
	switch t {
	case Integer:
		return i18n.T("whole number")
	case Money:
		return i18n.T("amount of money")
	case Decimal:
		return i18n.T("decimal number")
	case PersonalNumber:
		return i18n.T("personal number")
	case District:
		return i18n.T("type::district")
	case Boolean:
		return i18n.T("yes or no")
	case Date:
		return i18n.T("date")
	case Instant:
		return i18n.T("date and time")
	case Enum:
		return i18n.T("one of") // the caller appends the values
	}
	return i18n.T("text")
}

// Value is the value of a field, as guards and until limits read it. The zero Value means
// unknown. Values are comparable.
type Value struct {
	Type Type
	Text string    // String, Enum, PersonalNumber, District, Decimal (as "1250.5") and Date (as "2026-03-01")
	Int  int64     // Integer and Money; Boolean: 1 is true
	Time time.Time // Instant, UTC, truncated to microseconds
}

// Subject is the name of the String field that says what a case is about. Lists show it after
// the title of the procedure, unless it is personal.
const Subject = "subject"

// The names of the documents and fields with which a procedure ends. Web pages and printed registers recognise the
// ending by them.
const (
	Draft        = "draft"         // the document that the signer reads
	Signed       = "signed"        // the signed result or refusal
	ResultNumber = "result_number" // its number
	CollectedBy  = "collected_by"  // who collected it at the desk
	PostalCode   = "postal_code"   // the tracking code, if it went by post
	FeePaid      = "fee_paid"      // the amount that was paid, which cannot be negative
	IsPart       = "is_part"       // set by a parent case, so that its part ends when it is decided
)

// FeeDue is the name of the Money field that says how much the applicant has to pay.
const FeeDue = "fee_due"

// Online is the name of the Boolean field that says whether the applicant opened the case. See [Field.IsOnline].
const Online = "online"

// The names of the [ContactFields].
const (
	Address  = "address"
	Phone    = "phone"
	ResultBy = "result_by" // how the applicant wants to get the result
)

// The values of [ResultBy] with which the applicant need not come for the result.
const (
	ResultByPost = "post"
	ResultOnline = "online"
)

// ContactFields are the applicant's contact details on the prescribed receipt (form 01 of
// Thông tư 03/2025/TT-VPCP and of its successor). The opening of any procedure that issues a
// receipt accepts them without a declaration. A procedure that declares one of these names
// uses its own declaration.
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
