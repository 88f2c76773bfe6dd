package organisation

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
)

// Kind names the subject of a fact.
type Kind string

// The kinds of facts. Facts of one kind are told apart by their key.
const (
	CodeFact        Kind = "code"         // the prefix of the district's case numbers; no key
	ProvinceFact    Kind = "province"     // the province, whose districts consent to each other; no key
	WardsFact       Kind = "wards"        // the Wards of a province; no key
	MemberFact      Kind = "member"       // the Membership of a ward or department; no key
	ApplyOnlineFact Kind = "apply online" // that the public pages take applications; no key
	ClassesFact     Kind = "classes"      // the classes of districts to which it belongs; no key
	AnswersFact     Kind = "answers"      // the consent to another district; key: that district
	UnitFact        Kind = "unit"         // a unit with its officers; key: the unit's id
	LeaveFact       Kind = "leave"        // an officer's absence; key: "officer from"
	BindingFact     Kind = "binding"      // the units of a role; key: "role" or "procedure/role"
	ProcedureFact   Kind = "procedure"    // the version in force; key: the procedure's name
	AdoptionFact    Kind = "adoption"     // an adoption by 0.4.0; key: the procedure's name, or none for a calendar
	TighteningFact  Kind = "tightening"   // a shorter limit, only until 0.4.0; key: "procedure/name"
	ContinuesFact   Kind = "continues"    // a merger into this district; key: a district that it has taken over
	ContinuedByFact Kind = "continued by" // a merger into another district; key: that district
)

// Fact is one piece of an organisation that can change independently. Body is canonical
// JSON, equal for equal content. In a change, an empty Body removes the fact.
type Fact struct {
	Kind Kind
	Key  string
	Body string
}

// Facts splits the file into facts, sorted by kind and key. The file's calendar is not among
// them, because package register stores it whole. The file must have passed Check.
func (f *File) Facts() []Fact {
	var list []Fact
	add := func(kind Kind, key string, value any) {
		body, err := json.Marshal(value)
		if err != nil {
			panic(err) // cannot happen for plain structs of strings and numbers
		}
		list = append(list, Fact{kind, key, string(body)})
	}

	// A setting that is unset has no fact, so Diff gives a removal when a file drops it.
	for _, name := range f.Continues {
		add(ContinuesFact, name, true)
	}
	if f.ContinuedBy != "" {
		add(ContinuedByFact, f.ContinuedBy, true)
	}
	if f.Code != "" {
		add(CodeFact, "", f.Code)
	}
	if f.Province != "" {
		add(ProvinceFact, "", f.Province)
	}
	if f.Wards != nil {
		add(WardsFact, "", f.Wards)
	}
	if f.Membership != nil {
		add(MemberFact, "", f.Membership)
	}
	if f.ApplyOnline {
		add(ApplyOnlineFact, "", true)
	}
	// The classes are a set, so neither their order nor a repeat may look like a change.
	if len(f.Classes) > 0 {
		add(ClassesFact, "", slices.Compact(slices.Sorted(slices.Values(f.Classes))))
	}
	// A repeat in Answers is no error, but would give two facts one key. A repeat in Continues is an error that package
	// source reports.
	for _, name := range withoutRepeats(f.Answers) {
		add(AnswersFact, name, true)
	}

	for _, unit := range f.Units {
		// The same units are recorded in each continued district, but district:unit is a predecessor in only one.
		unit.Succeeds = f.ownUnits(unit.Succeeds)
		add(UnitFact, unit.ID, unit)
	}
	for _, leave := range f.Leave {
		add(LeaveFact, leave.key(), leave)
	}
	for _, binding := range f.Roles {
		add(BindingFact, binding.Role, binding.Units)
	}

	for _, proc := range f.Procedures {
		add(ProcedureFact, proc.Name, proc.Version)
		for _, binding := range proc.Roles {
			add(BindingFact, proc.Name+"/"+binding.Role, binding.Units)
		}
	}

	slices.SortFunc(list, compareFacts)
	return list
}

// key identifies a leave. An officer can begin only one leave a day.
func (l *Leave) key() string { return l.Officer + " " + l.From.String() }

// Diff returns the changes that turn before into after: the facts that were added or changed,
// and an empty body for each that was removed. Both must be sorted like the result of
// Facts.
func Diff(before, after []Fact) []Fact {
	var changes []Fact
	for len(before) > 0 || len(after) > 0 {
		isRemoved := len(after) == 0 || (len(before) > 0 && compareFacts(before[0], after[0]) < 0)
		switch {
		case isRemoved:
			changes = append(changes, Fact{Kind: before[0].Kind, Key: before[0].Key})
			before = before[1:]
		case len(before) == 0 || compareFacts(after[0], before[0]) < 0: // added
			changes = append(changes, after[0])
			after = after[1:]
		default: // in both
			if after[0].Body != before[0].Body {
				changes = append(changes, after[0])
			}
			before = before[1:]
			after = after[1:]
		}
	}
	return changes
}

// applyChanges returns a copy of facts with the changes applied. facts must be sorted like the
// result of Facts.
func applyChanges(facts, changes []Fact) []Fact {
	out := slices.Clone(facts)
	for _, ch := range changes {
		at, found := slices.BinarySearchFunc(out, ch, compareFacts)
		switch {
		case found && ch.Body == "":
			out = slices.Delete(out, at, at+1)
		case found:
			out[at] = ch
		case ch.Body != "":
			out = slices.Insert(out, at, ch)
		}
	}
	return out
}

func compareFacts(a, b Fact) int {
	return cmp.Or(strings.Compare(string(a.Kind), string(b.Kind)), strings.Compare(a.Key, b.Key))
}
