package organisation

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// ChangeError names a change that cannot be made.
type ChangeError struct {
	Index int // of the change, from 0
	Kind  Kind
	Key   string
	Err   error
}

func (e *ChangeError) Error() string { return fmt.Sprintf("%s %q: %v", e.Kind, e.Key, e.Err) }

// Unwrap returns the cause.
func (e *ChangeError) Unwrap() error { return e.Err }

// with returns the view after changes. Tables that they leave alone are shared.
func (v *View) with(position int64, offset calendar.Offset, changes []Fact) (*View, error) {
	next := *v
	next.position, next.offset = position, offset
	of := map[Kind]int{}
	for _, ch := range changes {
		of[ch.Kind]++
	}
	next.units.own(of[UnitFact])
	next.heirs.own(of[UnitFact])
	next.leave.own(of[LeaveFact])
	next.bindings.own(of[BindingFact])
	next.procedures.own(of[ProcedureFact])
	next.tight.own(of[TighteningFact])
	next.continues.own(of[ContinuesFact])
	next.continued.own(of[ContinuedByFact])
	for i, ch := range changes {
		if err := next.change(ch); err != nil {
			return nil, &ChangeError{Index: i, Kind: ch.Kind, Key: ch.Key, Err: err}
		}
	}
	if of[UnitFact] > 0 {
		next.divide()
	}
	return &next, nil
}

// change makes one change of a view that nobody else has yet.
func (v *View) change(f Fact) (err error) {
	owner, name := "", f.Key
	if before, after, ok := strings.Cut(f.Key, "/"); ok {
		owner, name = before, after
	}
	switch f.Kind {
	case UnitFact:
		if err = v.units.change("", f.Key, f.Body); err == nil && f.Body != "" {
			u := v.units.find("", f.Key)
			u.ID = f.Key
			for _, old := range u.Succeeds {
				v.inherit(old, f.Key)
			}
		}
	case CodeFact:
		if v.code = ""; f.Body != "" {
			v.code, err = ParseBody[string](f.Body)
		}
	case LeaveFact:
		err = v.leave.change("", f.Key, f.Body)
	case BindingFact:
		err = v.bindings.change(owner, name, f.Body)
	case ProcedureFact:
		err = v.procedures.change("", f.Key, f.Body)
	case TighteningFact:
		err = v.tight.change(owner, name, f.Body)
	case ContinuesFact:
		err = v.continues.change("", f.Key, f.Body)
	case ContinuedByFact:
		err = v.continued.change("", f.Key, f.Body)
	default:
		err = errors.New("no such kind of fact")
	}
	return err
}

// inherit keeps that a unit succeeds another, also when its file says so no more.
func (v *View) inherit(old, unit string) {
	var heirs []string
	if known := v.heirs.find("", old); known != nil {
		heirs = *known
	}
	if !slices.Contains(heirs, unit) {
		v.heirs.put("", old, append(heirs[:len(heirs):len(heirs)], unit))
	}
}

// change writes the value that a body says under a name of a table, or takes that
// name out for an empty body.
func (t *table[T]) change(owner, name, body string) error {
	if body == "" {
		at, there := t.search(owner, name)
		if !there {
			return errors.New("taken back, though it is not there")
		}
		*t = slices.Delete(*t, at, at+1)
		return nil
	}
	value, err := ParseBody[T](body)
	if err == nil {
		t.put(owner, name, value)
	}
	return err
}

// ParseBody reads the body of a fact: a Unit or a Leave, the units of a binding as
// []string, the version of a procedure as int, a tightening as []TightenedLimit.
func ParseBody[T any](body string) (value T, err error) {
	switch v := any(&value).(type) {
	case *int, *[]string: // most facts, which need no decoder of their own
		return value, json.Unmarshal([]byte(body), v)
	}
	// Strict: what an earlier program does not know must not be decided without.
	d := json.NewDecoder(strings.NewReader(body))
	d.DisallowUnknownFields()
	if err = d.Decode(&value); err == nil && d.InputOffset() != int64(len(body)) {
		err = errors.New("more than one value")
	}
	return value, err
}

// divide gives every unit the nearest division on its way up, else its root's
// id.
func (v *View) divide() {
	v.divided = make([]Unit, len(v.units))
	for i := range v.units {
		u := v.units[i].value
		at := &u
		for range v.units { // a tree has no longer way up; a broken one ends
			up := v.units.find("", at.Parent)
			if at.Division != "" || up == nil {
				break
			}
			at = up
		}
		if u.Division = at.Division; u.Division == "" {
			u.Division = at.ID
		}
		v.divided[i] = u
	}
}
