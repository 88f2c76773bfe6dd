package organisation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// ChangeError reports that one of a list of changes to an organisation could not be applied. Kind and Key identify the
// [Fact] that was to be changed, and Err gives the reason.
type ChangeError struct {
	Index int // the index of the change in the list, from 0
	Kind  Kind
	Key   string
	Err   error
}

func (e *ChangeError) Error() string { return fmt.Sprintf("%s %q: %v", e.Kind, e.Key, e.Err) }

// Unwrap returns e.Err.
func (e *ChangeError) Unwrap() error { return e.Err }

// with returns a copy of v with the given changes applied; v itself is not modified. The position parameter is the new
// view's position in the district's configuration log, and zone is the district's time zone. If a change is invalid,
// the error is a *[ChangeError].
func (v *View) with(position int64, zone calendar.Zone, changes []Fact) (*View, error) {
	next := *v
	next.position = position
	next.zone = zone

	// Views are immutable, so copy each table that will change. The other tables are shared with v.
	counts := map[Kind]int{}
	for _, change := range changes {
		counts[change.Kind]++
	}
	unshareRows(&next.units, counts[UnitFact])
	unshareRows(&next.successors, counts[UnitFact]) // a unit's fact also lists the units that it replaces
	unshareRows(&next.leave, counts[LeaveFact])
	unshareRows(&next.bindings, counts[BindingFact])
	unshareRows(&next.procedures.recent, counts[ProcedureFact])
	unshareRows(&next.continues, counts[ContinuesFact])
	unshareRows(&next.answers, counts[AnswersFact])
	unshareRows(&next.continuedBy, counts[ContinuedByFact])

	for i, change := range changes {
		if err := next.apply(change); err != nil {
			return nil, &ChangeError{Index: i, Kind: change.Kind, Key: change.Key, Err: err}
		}
	}

	next.procedures.settle()
	if counts[UnitFact] > 0 { // otherwise v.resolved is still correct, and is shared
		next.resolveDivisions()
	}
	return &next, nil
}

// apply makes one change to the organisation in v, such as adding a unit or removing a period of leave. An empty
// change.Body means a removal.
//
// Views normally share their tables, and apply modifies them in place. The caller must therefore first copy the
// affected table with unshareRows.
func (v *View) apply(change Fact) (err error) {
	key, body := change.Key, change.Body

	// Split a key of the form "procedure/name", which is used for settings that apply to only one procedure.
	owner, name, hasOwner := strings.Cut(key, "/")
	if !hasOwner {
		owner = ""
		name = key
	}

	switch change.Kind {
	case UnitFact:
		err = v.applyUnit(key, body)
	case CodeFact:
		v.code, err = parseTextBody(body)
	case ProvinceFact:
		v.province, err = parseTextBody(body)
	case WardsFact:
		v.wards, err = ParseBody[*Wards](cmp.Or(body, "null"))
	case MemberFact:
		v.membership, err = ParseBody[*Membership](cmp.Or(body, "null"))
	case ApplyOnlineFact:
		v.applyOnline, err = ParseBody[bool](cmp.Or(body, "false")) // a removal switches it off
	case ClassesFact:
		v.classes, err = ParseBody[[]string](cmp.Or(body, "null")) // a removal leaves no classes
	case AnswersFact:
		err = applyRow(&v.answers, "", key, body)
	case LeaveFact:
		err = applyRow(&v.leave, "", key, body)
	case BindingFact:
		err = applyRow(&v.bindings, owner, name, body)
	case ProcedureFact:
		err = v.procedures.apply(key, body)
	case ContinuesFact:
		err = applyRow(&v.continues, "", key, body)
	case ContinuedByFact:
		err = applyRow(&v.continuedBy, "", key, body)
	default: // perhaps from a newer release; ignoring it could lead to wrong decisions
		err = errors.New("unknown kind of fact")
	}
	return err
}

// applyUnit adds or replaces the unit with the given id, decoding it from the JSON in body. An empty body removes the
// unit.
//
// A unit may list dissolved units whose cases it takes over. applyUnit records those links too.
func (v *View) applyUnit(id, body string) error {
	if err := applyRow(&v.units, "", id, body); err != nil {
		return err
	}
	if body == "" {
		return nil
	}

	unit := findRow(v.units, "", id)
	unit.ID = id // the JSON does not include the id
	for _, old := range unit.Succeeds {
		v.addSuccessor(old, id)
	}
	return nil
}

// parseTextBody parses the body of a [Fact] whose value is a JSON string. It returns "" for an empty body, which means
// that the fact was removed.
func parseTextBody(body string) (string, error) {
	if body == "" {
		return "", nil
	}
	return ParseBody[string](body)
}

// addSuccessor records that unit takes over the cases of old, a dissolved unit. Both are unit ids. The link is
// permanent, even if a later district file no longer mentions it.
func (v *View) addSuccessor(old, unit string) {
	var units []string
	if known := findRow(v.successors, "", old); known != nil {
		units = *known
	}
	if !slices.Contains(units, unit) {
		putRow(&v.successors, "", old, append(slices.Clip(units), unit))
	}
}

// ParseBody decodes the JSON body of a [Fact]. T must match the fact's kind: for example, [Unit] for a UnitFact,
// [Leave] for a LeaveFact, []string for a BindingFact, or int for a ProcedureFact. Unknown fields are an error.
func ParseBody[T any](body string) (value T, err error) {
	switch v := any(&value).(type) {
	case *int, *[]string: // fast path for the most common facts, which have no fields
		err = json.Unmarshal([]byte(body), v)
		return value, err
	}

	// Reject unknown fields, because an older release must not make decisions while ignoring data that it does not
	// understand.
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&value); err != nil {
		return value, err
	}
	if decoder.InputOffset() != int64(len(body)) {
		return value, errors.New("more than one value")
	}
	return value, nil
}

// resolveDivisions rebuilds v.resolved, which is a copy of the units with every Division filled in. A division is a
// named group of units.
//
// A unit that names no division inherits one from its parent. A root unit that names no division uses its own id.
func (v *View) resolveDivisions() {
	v.resolved = make([]Unit, len(v.units))
	for i := range v.units {
		unit := v.units[i].value
		nearest := &unit
		for range v.units { // bounded, in case the parents form a cycle
			parent := findRow(v.units, "", nearest.Parent)
			if nearest.Division != "" || parent == nil {
				break
			}
			nearest = parent
		}

		unit.Division = cmp.Or(nearest.Division, nearest.ID)
		v.resolved[i] = unit
	}
}

// table is a map implemented as a sorted slice. A [View] keeps its units, leave and other data in tables. Several Views
// can share one table, so call unshareRows before modifying it.
//
// A key has two parts, owner and name, such as a procedure and one of its roles. If a key needs only one part, owner is
// "".
//
// To keep builds fast, the operations on a table are functions. As methods of a generic type, they would be
// recompiled in every package that uses View.
type table[T any] []row[T]

type row[T any] struct {
	owner, name string
	value       T
}

// findRow returns a pointer to the value stored under owner and name, or nil if there is none.
func findRow[T any](t table[T], owner, name string) *T {
	if at, ok := searchRow(t, owner, name); ok {
		return &t[at].value
	}
	return nil
}

// unshareRows replaces a table with a private copy, which can be modified without affecting the other Views that share
// the original. The copy has room for the given number of changes. If that number is 0, no copy is needed and none is
// made.
func unshareRows[T any](t *table[T], changes int) {
	if changes > 0 {
		*t = append(make(table[T], 0, len(*t)+changes), *t...)
	}
}

// putRow stores value in t under the key (owner, name), replacing any existing value.
func putRow[T any](t *table[T], owner, name string, value T) {
	at, found := searchRow(*t, owner, name)
	if !found {
		*t = slices.Insert(*t, at, row[T]{owner: owner, name: name})
	}
	(*t)[at].value = value
}

var errNoFact = errors.New("cannot be removed: not found in the district's organisation")

// applyRow applies one change to a table. It decodes the JSON in body, and stores the value under the two-part key
// (owner, name). An empty body deletes the row instead; if there is no such row, applyRow returns errNoFact.
func applyRow[T any](t *table[T], owner, name, body string) error {
	if body == "" {
		at, found := searchRow(*t, owner, name)
		if !found {
			return errNoFact
		}
		*t = slices.Delete(*t, at, at+1)
		return nil
	}

	value, err := ParseBody[T](body)
	if err != nil {
		return err
	}
	putRow(t, owner, name, value)
	return nil
}

// searchRow returns the index of the row with the given key, and true. If there is no such row, it returns the index at
// which to insert it, and false.
func searchRow[T any](t table[T], owner, name string) (int, bool) {
	low, high := 0, len(t)
	for low < high {
		mid := (low + high) / 2
		r := &t[mid]
		switch c := cmp.Or(strings.Compare(r.owner, owner), strings.Compare(r.name, name)); {
		case c == 0:
			return mid, true
		case c < 0:
			low = mid + 1
		default:
			high = mid
		}
	}
	return low, false
}
