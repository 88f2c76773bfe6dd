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

// ChangeError identifies a change that cannot be applied.
type ChangeError struct {
	Index int // of the change, from 0
	Kind  Kind
	Key   string
	Err   error
}

func (e *ChangeError) Error() string { return fmt.Sprintf("%s %q: %v", e.Kind, e.Key, e.Err) }

// Unwrap returns the cause.
func (e *ChangeError) Unwrap() error { return e.Err }

// with returns a new view with the changes applied. It shares the tables that they do
// not touch.
func (v *View) with(position int64, zone calendar.Zone, changes []Fact) (*View, error) {
	next := *v
	next.position, next.zone = position, zone
	counts := map[Kind]int{}
	for _, ch := range changes {
		counts[ch.Kind]++
	}
	next.units.unshare(counts[UnitFact])
	next.successors.unshare(counts[UnitFact])
	next.leave.unshare(counts[LeaveFact])
	next.bindings.unshare(counts[BindingFact])
	next.procedures.unshare(counts[ProcedureFact])
	next.tightenings.unshare(counts[TighteningFact])
	next.continues.unshare(counts[ContinuesFact])
	next.answers.unshare(counts[AnswersFact])
	next.continuedBy.unshare(counts[ContinuedByFact])
	for i, ch := range changes {
		if err := next.apply(ch); err != nil {
			return nil, &ChangeError{Index: i, Kind: ch.Kind, Key: ch.Key, Err: err}
		}
	}
	if counts[UnitFact] > 0 {
		next.resolveDivisions()
	}
	return &next, nil
}

// apply applies one change to a view that is not shared yet.
func (v *View) apply(f Fact) (err error) {
	owner, name := "", f.Key
	if before, after, ok := strings.Cut(f.Key, "/"); ok {
		owner, name = before, after
	}
	switch f.Kind {
	case UnitFact:
		if err = v.units.apply("", f.Key, f.Body); err == nil && f.Body != "" {
			u := v.units.find("", f.Key)
			u.ID = f.Key
			for _, old := range u.Succeeds {
				v.addSuccessor(old, f.Key)
			}
		}
	case CodeFact:
		v.code = ""
		if f.Body != "" {
			v.code, err = ParseBody[string](f.Body)
		}
	case ProvinceFact:
		v.province = ""
		if f.Body != "" {
			v.province, err = ParseBody[string](f.Body)
		}
	case AnswersFact:
		err = v.answers.apply("", f.Key, f.Body)
	case LeaveFact:
		err = v.leave.apply("", f.Key, f.Body)
	case BindingFact:
		err = v.bindings.apply(owner, name, f.Body)
	case ProcedureFact:
		err = v.procedures.apply("", f.Key, f.Body)
	case AdoptionFact: // no decision reads it
		_, err = ParseBody[Adoption](f.Body)
	case TighteningFact:
		err = v.tightenings.apply(owner, name, f.Body)
	case ContinuesFact:
		err = v.continues.apply("", f.Key, f.Body)
	case ContinuedByFact:
		err = v.continuedBy.apply("", f.Key, f.Body)
	default:
		err = errors.New("unknown kind of fact")
	}
	return err
}

// addSuccessor records that unit succeeds old. The link outlasts its mention in the
// file.
func (v *View) addSuccessor(old, unit string) {
	var units []string
	if known := v.successors.find("", old); known != nil {
		units = *known
	}
	if !slices.Contains(units, unit) {
		v.successors.put("", old, append(slices.Clip(units), unit))
	}
}

// ParseBody parses the body of a fact: a Unit, a Leave, an Adoption, the units of a binding as
// []string, the version of a procedure as int, or a tightening as []TightenedLimit.
func ParseBody[T any](body string) (value T, err error) {
	switch v := any(&value).(type) {
	case *int, *[]string: // most facts; they need no Decoder
		err = json.Unmarshal([]byte(body), v)
		return value, err
	}
	// Unknown fields are errors: an older program must not decide without facts that it
	// cannot read.
	d := json.NewDecoder(strings.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(&value); err != nil {
		return value, err
	}
	if d.InputOffset() != int64(len(body)) {
		return value, errors.New("more than one value")
	}
	return value, nil
}

// resolveDivisions gives each unit the nearest division on its path to the root, or else
// the root's id.
func (v *View) resolveDivisions() {
	v.resolved = make([]Unit, len(v.units))
	for i := range v.units {
		u := v.units[i].value
		at := &u
		for range v.units { // bounded, in case the parents form a cycle
			up := v.units.find("", at.Parent)
			if at.Division != "" || up == nil {
				break
			}
			at = up
		}
		u.Division = cmp.Or(at.Division, at.ID)
		v.resolved[i] = u
	}
}

// table is a list of values sorted by a two-part key, such as procedure and role. A
// simple key has an empty owner. Views share the tables that no change touches.
type table[T any] []row[T]

type row[T any] struct {
	owner, name string
	value       T
}

// find returns the value of a key, or nil.
func (t table[T]) find(owner, name string) *T {
	if at, ok := t.search(owner, name); ok {
		return &t[at].value
	}
	return nil
}

// unshare copies the table, with room for that many changes, unless there are none.
func (t *table[T]) unshare(changes int) {
	if changes > 0 {
		*t = append(make(table[T], 0, len(*t)+changes), *t...)
	}
}

// put inserts or replaces the value of a key.
func (t *table[T]) put(owner, name string, value T) {
	at, found := t.search(owner, name)
	if !found {
		*t = slices.Insert(*t, at, row[T]{owner: owner, name: name})
	}
	(*t)[at].value = value
}

// apply stores the value of a fact's body, or deletes the row if the body is empty.
func (t *table[T]) apply(owner, name, body string) error {
	if body == "" {
		at, found := t.search(owner, name)
		if !found {
			return errors.New("removes a fact that does not exist")
		}
		*t = slices.Delete(*t, at, at+1)
		return nil
	}
	value, err := ParseBody[T](body)
	if err != nil {
		return err
	}
	t.put(owner, name, value)
	return nil
}

func (t table[T]) search(owner, name string) (int, bool) {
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
