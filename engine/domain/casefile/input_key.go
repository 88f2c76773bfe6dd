package casefile

import "github.com/motcua/motcua/engine/domain/procedure"

// Field names for the form that submits a [journal.Ruling], in which a unit head decides which unit, if any, is to
// blame for a delay. The fields give the start and end of the delay, the officer who had the case, the unit to blame,
// and any earlier ruling to revoke. Field errors use the same names.
const (
	RulingFrom   = "from"
	RulingTo     = "to"
	RulingHeldBy = "held_by"
	RulingCharge = "charge"
	RulingRevoke = "revoke"
)

// Field names for the commands that make, extend or recall a request to another office. RequestName says which request
// is meant, and RequestDue gives its due date. Field errors use the same names.
const (
	RequestName = "request"
	RequestDue  = "due"
)

// Field names for two inputs of a command. StatedName gives the time at which an application or a document really
// arrived. DuplicateOfName gives the number of the case that a voided case duplicates.
const (
	StatedName      = procedure.StatedKey
	DuplicateOfName = procedure.DuplicateOfKey
)

// NotPaidName is the field name of [journal.Correction.NotPaid]. Its hyphen keeps it apart from a procedure's own names.
const NotPaidName = "not-paid"

// Field names for the commands that record or correct money. AmountName and ReferenceName take precedence over a
// procedure's own fields, but only in a payment or a refund.
const (
	AmountName    = "amount"
	ReferenceName = "reference"
	PaymentName   = "payment-entry" // see [journal.Correction.Payment]
	PaidThenName  = "paid-then"     // see [journal.Correction.PaidAtStated]
)

// Field names for command inputs that the engine defines itself, and that no procedure declares.
const (
	ItemsName   = procedure.ItemsKey   // free-text descriptions of documents to request
	UnitName    = procedure.UnitKey    // the unit that is to get the case
	OfficerName = procedure.OfficerKey // the officer whom the command concerns
	AnswerName  = procedure.AnswerKey  // the explanation to accept or return
	FieldName   = procedure.FieldKey   // what to erase, or the timer to extend
)

// Limits on the free-text descriptions of requested documents, which a command gives under [ItemsName].
const (
	MaxItems      = 20  // descriptions in one command
	MaxItemLength = 300 // characters in each description
)

// Prefixes for the names of command inputs that concern one timer or one child case. For example, "extend-total" says
// by how much to extend the timer "total". These names cannot clash with a procedure's own names, which never contain a
// hyphen.
const (
	ExtendPrefix = "extend-" // followed by the timer to extend
	UnitPrefix   = "unit-"   // followed by the child case whose unit is chosen
)
