package procedure

import (
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Definition is a procedure as its file says it, before anything is checked.
// Lists keep the order of the file. The zero value of a field means that the
// key is absent; a one-word set is a list of one. Guards are source text.
//
// Who checks what. The reader of files (package source) reports what cannot be
// put into a Definition: YAML that does not parse (C00), unknown and repeated
// keys (C01, C02), values of the wrong type or outside the grammar (C04), texts
// that are not "vi | en" (C05), values that YAML readers take differently
// (C38). [Compile] reports everything a Definition can say wrongly, required
// keys that are missing included, and never panics on one built in Go.
type Definition struct {
	Language   int         // key language
	Name       string      // key procedure
	Version    int         // key version
	Code       string      // key code
	Title      i18n.Text   // key title
	Legal      Legal       // key legal
	Fee        i18n.Text   // key fee
	Roles      []Named     // key roles
	Documents  []Document  // key documents
	Data       []Field     // key data
	Clocks     []ClockDef  // key clocks
	Open       *MoveDef    // key open; its Event is not read
	Everywhere []MoveDef   // key everywhere
	LoopPolicy *LoopPolicy // key loop_policy
	States     []StateDef  // key states
}

// Named is a name and the title people see, such as a role.
type Named struct {
	Name  string
	Title i18n.Text
}

// Document is a paper that a move may need.
type Document struct {
	Name  string
	Title i18n.Text
	// ResultOf names the procedures of which it is the result; any one of them
	// gives it. Empty: whoever needs it has it otherwise.
	ResultOf []string
}

// Legal is what a procedure rests on.
type Legal struct {
	Basis      []string // provisions relied on
	Source     string   // where the text was read
	Unverified []string // what no jurist has confirmed
	// From and To are the first and the last date on which these rules hold for new
	// cases, 0 where none is said. A case keeps those it was opened under.
	From, To calendar.Date
	// Differs says why the procedure departs from a general rule of the one-stop
	// mechanism, by the name of the [LegalRule].
	Differs []Named
}

// LoopPolicy refuses, in the words of Refuse, the return that would be one more
// than AtMost between the same two units.
type LoopPolicy struct {
	AtMost int
	Refuse i18n.Text
}

// ClockDef is a time limit of the whole case, as its file says it.
type ClockDef struct {
	Name     string
	Title    i18n.Text
	Basis    []string
	Within   AllowanceDef
	Starts   []string
	Stops    []string
	PausedIn []string
	WarnAt   []Warning
}

// AllowanceDef is the value of within: limits, or words why there is none.
// Both empty: the key is absent.
type AllowanceDef struct {
	Limits []LimitDef
	Reason i18n.Text
}

// LimitDef is one item of within; When is the guard's source, "" for none.
type LimitDef struct {
	When  string
	Limit Limit
}

// StateDef is a state, as its file says it.
type StateDef struct {
	Name      string
	Title     i18n.Text
	Owner     string
	Duty      i18n.Text
	Within    AllowanceDef
	WaitsFor  WaitsFor
	ForwardTo []string
	WarnAt    []Warning
	Opens     []ChildDef
	Moves     []MoveDef
	Outcome   Outcome
	// NationalStatus is 0 where the file names none.
	NationalStatus NationalStatus
}

// ChildDef is a child case that a state orders on entry.
type ChildDef struct {
	Name      string
	Procedure string
	At        string
	When      string
	With      []Pair // child's name <- own name
	Returns   []Pair // own field <- child's field
}

// Pair says that To is filled from From.
type Pair struct{ To, From string }

// MoveDef is a move, as its file says it.
type MoveDef struct {
	Event     string
	Title     i18n.Text
	To        string
	By        []string
	NotBy     []string
	When      string
	Needs     []Need
	AtMost    int // 0: no bound
	After     *Trigger
	Choose    []BranchDef
	Issues    []IssuedDocument
	SendsBack bool
	Extends   []Extension
	Suspends  *Suspension
	Except    []string // in everywhere only
}

// BranchDef is one item of choose.
type BranchDef struct {
	When      string
	To        string
	Refuse    i18n.Text
	Needs     []Need
	Issues    []IssuedDocument
	SendsBack bool
}

// Need is a name that a command must carry, or may when Optional: reason,
// lacks, a document or a field.
type Need struct {
	Name     string
	Optional bool
}

// moves yields the moves of all states and then those of everywhere, each with its path.
// The opening is not among them.
func (d *Definition) moves() iter.Seq2[string, *MoveDef] {
	return func(yield func(string, *MoveDef) bool) {
		for _, s := range d.States {
			for i := range s.Moves {
				if !yield("states."+s.Name+".moves."+s.Moves[i].Event, &s.Moves[i]) {
					return
				}
			}
		}
		for i := range d.Everywhere {
			if !yield("everywhere."+d.Everywhere[i].Event, &d.Everywhere[i]) {
				return
			}
		}
	}
}

func (d *Definition) state(name string) *StateDef {
	return find(d.States, func(s StateDef) bool { return s.Name == name })
}

func (d *Definition) clock(name string) *ClockDef {
	return find(d.Clocks, func(k ClockDef) bool { return k.Name == name })
}

func (d *Definition) field(name string) *Field {
	return find(d.Data, func(f Field) bool { return f.Name == name })
}

// isSet reports whether the key within is there.
func (a AllowanceDef) isSet() bool { return len(a.Limits) > 0 || !a.Reason.IsZero() }

// hasUntil reports whether one of the limits is an until.
func (a AllowanceDef) hasUntil() bool {
	return slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit.Until != "" })
}

// isUnreadable reports whether a limit of the allowance, or all of it, could not be
// read: a fault of its own, which decides nothing about kinds.
func (a AllowanceDef) isUnreadable() bool {
	return !a.isSet() || slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit == Limit{} })
}

// sendsBack reports whether the move or one of its branches is marked sends_back.
func (m *MoveDef) sendsBack() bool {
	return m.SendsBack || slices.ContainsFunc(m.Choose, func(b BranchDef) bool { return b.SendsBack })
}

// destinations returns where a move may lead.
func (m *MoveDef) destinations() []string {
	var to []string
	if m.To != "" {
		to = append(to, m.To)
	}
	for _, b := range m.Choose {
		if b.To != "" {
			to = append(to, b.To)
		}
	}
	return to
}
