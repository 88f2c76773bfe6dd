package casefile

import "github.com/motcua/motcua/engine/procedure"

// The names of a ruling's values, in forms and refusals.
const (
	RulingFrom   = "from"
	RulingTo     = "to"
	RulingHeldBy = "held_by"
	RulingCharge = "charge"
	RulingRevoke = "revoke"
)

// The names of the values of these commands, in forms and refusals.
const (
	RequestName = "request"
	RequestDue  = "due"
)

// Names of the form fields that fill in Command.Stated and Command.DuplicateOf.
const (
	StatedName      = procedure.StatedKey
	DuplicateOfName = procedure.DuplicateOfKey
)

// Keys of a command's input that no procedure declares, besides those of a reason, of lacks and of corrections.
const (
	ItemsName   = procedure.ItemsKey   // the descriptions of Command.ExtraDocuments
	UnitName    = procedure.UnitKey    // Command.Unit
	OfficerName = procedure.OfficerKey // Command.Officer
	AnswerName  = procedure.AnswerKey  // Command.Answer
	FieldName   = procedure.FieldKey   // what to erase, or the timer to extend
)

// Bounds of the list under ItemsName.
const (
	MaxItems      = 20  // descriptions in one command
	MaxItemLength = 300 // characters of each
)

// Prefixes of the keys that name a timer or a child. No declared name has a hyphen, so none can begin like this.
const (
	ExtendPrefix = "extend-" // before the timer of an [decider.Amount]
	UnitPrefix   = "unit-"   // before the child of a [decider.ChildUnit]
)
