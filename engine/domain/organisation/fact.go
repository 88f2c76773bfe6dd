package organisation

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
)

// Kind says what a [Fact] describes, such as a unit or a period of leave.
type Kind string

// These are the kinds of [Fact]. If a district can have several facts of one kind, Fact.Key tells them apart.
const (
	CodeFact        Kind = "code"         // the prefix of the district's case numbers; no key
	ProvinceFact    Kind = "province"     // the province that the district belongs to; no key
	WardsFact       Kind = "wards"        // the units and roles that a province prescribes for its wards; no key
	MemberFact      Kind = "member"       // the district follows its province's configuration; no key
	ApplyOnlineFact Kind = "apply online" // the public web pages accept applications; no key
	ClassesFact     Kind = "classes"      // labels, such as "remote", that select time limits; no key
	AnswersFact     Kind = "answers"      // another district may send requests here; key: that district
	UnitFact        Kind = "unit"         // a unit with its officers; key: the unit's id
	LeaveFact       Kind = "leave"        // an officer's absence; key: officer, a space, the first day
	BindingFact     Kind = "binding"      // the units that perform a role; key: "role" or "procedure/role"
	ProcedureFact   Kind = "procedure"    // the version of a procedure in use; key: the procedure's name
	ContinuesFact   Kind = "continues"    // another district has merged into this one; key: that district
	ContinuedByFact Kind = "continued by" // this district has merged into another; key: that district
)

// Fact is one piece of a district's organisation that can change independently, such as one unit or one officer's
// leave. Kind and Key identify the fact. Body is its content as canonical JSON, so equal content gives equal strings.
//
// A Fact can also represent a change, as in the result of [Diff]. An empty Body then means that the fact is removed.
type Fact struct {
	Kind Kind
	Key  string
	Body string
}

// Facts splits a district's configuration into facts: pieces that can change independently, such as one unit or one
// period of leave. They are sorted by kind and key. Comparing two such lists with [Diff] gives the changes to record in
// the district's configuration log. The calendar is not included, because it is stored separately.
//
// The file must have passed [File.Check].
func (f *File) Facts() []Fact {
	var list []Fact
	add := func(kind Kind, key string, value any) {
		body, err := json.Marshal(value)
		if err != nil {
			panic(err) // cannot happen for plain structs of strings and numbers
		}
		list = append(list, Fact{kind, key, string(body)})
	}

	// Add no fact for an unset value, so that Diff reports a removal when a file drops the setting.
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
	// Classes are labels of the district, such as "remote". Sort and deduplicate them, so that a different order does
	// not look like a change.
	if len(f.Classes) > 0 {
		add(ClassesFact, "", slices.Compact(slices.Sorted(slices.Values(f.Classes))))
	}
	// Answers lists the other districts that may send requests here. The file may repeat a name, but two facts must not
	// have the same key.
	for _, name := range withoutRepeats(f.Answers) {
		add(AnswersFact, name, true)
	}

	for _, unit := range f.Units {
		// Succeeds lists the dissolved units that this unit replaces. Keep only those of f's district, because after a
		// merger the list can also name units of the other merged districts.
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

// key returns the Key of the leave's [Fact]: the officer's id and the first day, separated by a space. The key is
// unique, because an officer cannot have two periods of leave that start on the same day.
func (l *Leave) key() string { return l.Officer + " " + l.From.String() }

// Diff returns the changes that turn the first list of facts into the second. An added or modified fact is returned
// with its new Body, and a removed fact with an empty Body. Both lists must be sorted by kind and key, as [File.Facts]
// returns them.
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

// applyChanges returns a copy of facts with the given changes applied, such as those from [Diff]. A change with an
// empty Body removes a fact, and any other change adds or replaces a fact. The facts must be sorted by kind and key,
// and the result is sorted in the same way.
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
