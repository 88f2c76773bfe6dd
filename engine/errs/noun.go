package errs

// Noun is a kind of thing that users refer to by name, such as a district or an officer. [Error.Noun] uses it to say
// what an error is about.
type Noun string

// The kinds of thing that an [Error] can be about. Each value is the English word that messages use.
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
