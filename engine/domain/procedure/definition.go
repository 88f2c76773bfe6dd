package procedure

import (
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Definition is a procedure as written in its YAML file, before validation. Pass it to [Compile] to get a [Machine]
// that can run cases.
//
// The comment on each field names its YAML key. A zero value means that the key is absent. Lists keep the order of the
// file, and a single name in place of a list becomes a list of one. Guards are still source text.
//
// The parser in package source reports the mistakes that a Definition cannot represent, such as invalid YAML, unknown
// keys and values of the wrong type. Compile reports everything else, including missing keys. It never panics, even on
// a Definition built in Go.
type Definition struct {
	Language     int             // "language": the version of the file format
	Name         string          // "procedure"
	Version      int             // "version"
	Code         string          // "code"; several codes are joined by ", "
	Level        string          // "level": commune, province or ministry
	Title        i18n.Text       // "title"
	Legal        Legal           // "legal"
	Fee          i18n.Text       // "fee"
	Sector       i18n.Text       // "sector"
	Confidential bool            // "confidential"
	Internal     bool            // "internal"
	Classes      []Named         // "classes"
	Roles        []Named         // "roles"
	Documents    []Document      // "documents"
	Data         []Field         // "data"
	Timers       []TimerDef      // "timers"
	Open         *TransitionDef  // "open": the transition that opens a case; its Event is ignored
	Everywhere   []TransitionDef // "everywhere": transitions that all open states share
	LoopPolicy   *LoopPolicy     // "loop_policy"
	States       []StateDef      // "states"
	// Decides names the state in which the case is decided. It is set only if the file uses the short form, a list of
	// steps, and marks one step with "decides". It is for display only, and is not compiled into the Machine.
	Decides string
}

// Named is a name, such as that of a role, with the title that people see.
type Named struct {
	Name  string
	Title i18n.Text
}

// Legal is the legal basis of a procedure.
type Legal struct {
	Basis      []string // the legal provisions on which the procedure is based
	Decision   string   // the number and date of the decision that published this version, or ""
	Source     string   // where the text of the provisions was found
	Unverified []string // points that no lawyer has confirmed
	// From and To are the first and last dates on which these rules apply to new cases;
	// 0 means no bound. A case keeps the rules that it was opened under.
	From, To calendar.Date
	// Differs lists the general legal rules that the procedure deliberately does not follow. In each item, Name is the
	// [LegalRule] and Title gives the justification.
	Differs []Named
}

// LoopPolicy limits how often a case can be sent back between the same two units. Once it has been sent back AtMost
// times, a further attempt is refused with the message in Refuse.
type LoopPolicy struct {
	AtMost int
	Refuse i18n.Text
}

// TimerDef is a [Timer] as written in the file.
type TimerDef struct {
	Name     string
	Title    i18n.Text
	Basis    []string
	Within   BudgetDef
	Ending   calendar.Ending // from the keys "due_at" and "roll_forward"
	Starts   []string        // names of states or events; if a name is both, it means the state
	Restarts []string        // names of events
	Stops    []string
	PausedIn []string
	WarnAt   []sla.Warning
	// IsPeriod is true if the file says "deadline: false". Such a timer only measures time, and never makes a case
	// late.
	IsPeriod bool
}

// BudgetDef is the value of a "within" key, which gives the time allowed for a timer or state. It holds either time
// limits or, for a waiting state, the Reason why there is no limit. Both are empty if the key is absent.
type BudgetDef struct {
	Limits []LimitDef
	Reason i18n.Text
	// As holds the name of another state whose limits are copied into Limits, such as "review" for "within: as review".
	As string
	// NotCounting is the key "not_counting" beside "within", which applies to each of the limits.
	NotCounting calendar.LeftOut
}

// Within returns a time budget with a single, unconditional limit of n units. For example, Within(5,
// calendar.WorkingDay) allows 5 working days.
func Within(n int64, unit calendar.Unit) BudgetDef {
	return BudgetDef{Limits: []LimitDef{{Limit: sla.Limit{Limit: calendar.Limit{N: n, Unit: unit}}}}}
}

// LimitDef is one time limit in a "within" key. When is the source text of the condition under which the limit applies,
// or "" for the default limit.
type LimitDef struct {
	When  string
	Limit sla.Limit
}

// StateDef is a state as written in the procedure file, before validation. Owner is the role responsible for the state,
// and Duty describes the work. If another office does the work, the At field names that office, and Steps lists its
// steps. See [State] for the other fields.
type StateDef struct {
	Name        string
	Title       i18n.Text
	Owner       string
	Duty        i18n.Text
	At          string
	Steps       []OfficeStepDef
	Within      BudgetDef
	WaitsFor    WaitsFor
	Agency      i18n.Text
	Task        string
	Attempts    int
	RetryAfter  calendar.Limit
	ForwardTo   []string
	WarnAt      []sla.Warning
	Opens       []ChildDef
	Transitions []TransitionDef
	Outcome     Outcome
	// NationalStatus is the state's status code on Viet Nam's national portal, or 0 if the file gives none.
	NationalStatus NationalStatus
}

// ChildDef declares a child case as written in the procedure file, before validation. The child either runs another
// procedure, or asks another office for an opinion (to agree or object). The At field says who handles the child, and
// the When field is the condition for opening it. The compiled form is [Child].
type ChildDef struct {
	Name      string
	Procedure string // "" if the child asks another office for an opinion
	At        string
	Within    BudgetDef     // the time limit of an opinion
	WarnAt    []sla.Warning // when to warn the office that is asked for an opinion
	Silence   string        // "agrees" if an opinion that is not given in time counts as agreement
	When      string
	With      []Pair // values copied from the parent to the child when the child opens
	Returns   []Pair // fields copied from the child to the parent when the child ends
	ForEach   string // the list for each of whose items a child opens, or ""
	AtColumn  string // set only by [Definition.Opens]; see [Child.AtColumn]
}

// PassesTrue is a special value of [Pair.From]. It sets a boolean field of a child case to true, instead of copying a
// value from the parent.
const PassesTrue = "true"

// Pair describes a value that is copied between a case and its child case. From names the source field or document, and
// To names the destination.
type Pair struct{ To, From string }

// TransitionDef is a transition as written in the procedure file, before validation.
//
//   - The Event field is the transition's name.
//   - The To field is the target state. Alternatively, the Choose field lists several possible branches.
//   - The By field lists who may make the transition.
//   - The After field, if set, makes the transition automatic.
//
// See [Transition] for the other fields.
type TransitionDef struct {
	Event     string
	Title     i18n.Text
	To        string
	By        []string
	NotBy     []string
	When      string
	Needs     []Need
	AtMost    int // how often the event may happen in one case; 0 means no maximum
	After     *Trigger
	Choose    []BranchDef
	Issues    []IssuedDocument
	SendsBack bool
	Extends   []Extension
	Suspends  *Suspension
	Except    []string // states that do not get the transition; valid only under "everywhere"
	// NoTakeBack is true if the file says "take_back: false", which prevents an officer from undoing the transition.
	NoTakeBack bool
}

// BranchDef is a [Branch] as written in the file: one of the alternative results under a transition's "choose" key.
type BranchDef struct {
	When      string
	To        string
	Refuse    i18n.Text
	Needs     []Need
	Issues    []IssuedDocument
	SendsBack bool
}

// Need is an input that the user supplies when making a transition. It is required unless Optional is set. Name is a
// declared document or field, [NeedReason] for a reason in free text, or [NeedLacks] for a list of missing documents.
type Need struct {
	Name     string
	Optional bool
}

// transitions iterates over the procedure's transitions, each with its path in the file. It yields each state's own
// transitions, and then the shared transitions in d.Everywhere. It omits d.Open, the transition that opens a case.
func (d *Definition) transitions() iter.Seq2[string, *TransitionDef] {
	return func(yield func(string, *TransitionDef) bool) {
		for _, state := range d.States {
			for i := range state.Transitions {
				transition := &state.Transitions[i]
				if !yield("states."+state.Name+".transitions."+transition.Event, transition) {
					return
				}
			}
		}

		for i := range d.Everywhere {
			transition := &d.Everywhere[i]
			if !yield("everywhere."+transition.Event, transition) {
				return
			}
		}
	}
}

// State returns the state with the given name, or nil if there is none. The result points into d, so modifying it
// modifies the definition.
func (d *Definition) State(name string) *StateDef {
	return find(d.States, func(s StateDef) bool { return s.Name == name })
}

func (d *Definition) hasState(name string) bool { return d.State(name) != nil }

func (d *Definition) hasEvent(name string) bool {
	for _, transition := range d.transitions() {
		if transition.Event == name {
			return true
		}
	}
	return false
}

// eventTitle returns the title of an event, or the zero Text if it has none. Several transitions can have the same
// event, and the title may be on any one of them.
func (d *Definition) eventTitle(event string) i18n.Text {
	for _, transition := range d.transitions() {
		if transition.Event == event && !transition.Title.IsZero() {
			return transition.Title
		}
	}
	return i18n.Text{}
}

// waits reports whether the state is declared as a wait for somebody else, such as the applicant or another office. A
// task for a program does not by itself make the state a wait.
func (s *StateDef) waits() bool { return s.WaitsFor != "" || s.At != "" }

// deadlines returns the timers that set a due date. It omits timers with IsPeriod, which only measure time.
func (d *Definition) deadlines() []TimerDef {
	return slices.DeleteFunc(slices.Clone(d.Timers), func(k TimerDef) bool { return k.IsPeriod })
}

// HasTotal reports whether the procedure has a total time of which a state can get a share, such as "rest of the
// total". That needs exactly one timer that sets a deadline, and its limit must be a duration that depends on no date.
func (d *Definition) HasTotal() bool {
	deadlines := d.deadlines()
	return len(deadlines) == 1 && !deadlines[0].Within.isDated()
}

func (d *Definition) timer(name string) *TimerDef {
	return find(d.Timers, func(k TimerDef) bool { return k.Name == name })
}

func (d *Definition) field(name string) *Field {
	return findField(d.Data, name)
}

// isSet reports whether the file has a "within" key for this budget.
func (a BudgetDef) isSet() bool { return len(a.Limits) > 0 || !a.Reason.IsZero() || a.As != "" }

// isDated reports whether any of the limits ends on a date or is counted from one.
func (a BudgetDef) isDated() bool {
	return slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit.IsDated() })
}

// hasUntil reports whether any of the limits ends on a date, as "until hearing" and "10 days before hearing" do.
func (a BudgetDef) hasUntil() bool {
	return slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit.Until != "" })
}

// isUnreadable reports whether the time limit (the "within" key) was missing or could not be parsed. That mistake is
// reported elsewhere, so callers skip any further checks of the limit.
func (a BudgetDef) isUnreadable() bool {
	isEmpty := len(a.Limits) == 0 && a.Reason.IsZero()
	hasEmptyLimit := slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit == sla.Limit{} })
	return isEmpty || hasEmptyLimit
}

// sendsBack reports whether the transition, or any of its branches, is marked as returning the case to an earlier step.
func (m *TransitionDef) sendsBack() bool {
	return m.SendsBack || slices.ContainsFunc(m.Choose, func(b BranchDef) bool { return b.SendsBack })
}

// destinations returns the names of the states that the transition or its branches can lead to. It is empty if the
// transition never changes the case's state.
func (m *TransitionDef) destinations() []string {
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
