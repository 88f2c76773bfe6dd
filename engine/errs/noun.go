package errs

// Noun is a kind of thing that people refer to by name.
type Noun string

// The nouns. Their values are the English words that messages use.
const (
	NounDistrict   Noun = "district"
	NounUnit       Noun = "unit"
	NounOfficer    Noun = "officer"
	NounProcedure  Noun = "procedure"
	NounState      Noun = "state"
	NounCase       Noun = "case"
	NounTransition Noun = "transition"
	NounFinding    Noun = "finding"
	NounTimer      Noun = "time limit"
	NounDocument   Noun = "document"
	NounEntry      Noun = "entry"
	NounCalendar   Noun = "calendar"
	NounTime       Noun = "time" // the system clock, when it is not trusted
	NounTask       Noun = "task"
)
