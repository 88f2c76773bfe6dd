package upgrade

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// isOf040 reports whether release 0.4.0 wrote the fixture.
func (f fixture) isOf040() bool { return strings.Contains(f.dir, "0.4.0") }

// isOf050 reports whether release 0.5.0 wrote the fixture.
func (f fixture) isOf050() bool { return strings.Contains(f.dir, "0.5.0") }

// hasInferredLinks reports whether the fixture comes from a release that linked cases automatically by their applicant.
func (f fixture) hasInferredLinks() bool {
	return f.isOf040() || f.isOf050() || strings.Contains(f.dir, "0.6.0")
}

// districtsWithCases lists the districts that have cases. The hamlet is not listed, because it was merged into the
// town.
func (f fixture) districtsWithCases() []string {
	if f.isOf040() {
		return []string{"ward", "town", "survey"}
	}
	return []string{"ward", "town", "survey", "westfield", "westbank"}
}

// stateAfter returns the state that a recorded transition must lead to. This is the state that the release recorded,
// with one exception: 0.4.0 gave a step its whole limit again when the step was re-entered.
func (in *installation) stateAfter(m transition) string {
	if in.isOf040() && m.Case == "objection" {
		// The step has an hour, and 9 November was closed. Its two visits took 12 minutes and 1 minute of the next day,
		// so 47 minutes are left at 08:47.
		return strings.Replace(m.State, "due 2026-11-10T02:47:00Z", "due 2026-11-10T02:34:00Z", 1)
	}
	return m.State
}

// endOpenCases takes every open case onward until it ends. A day passes whenever all of them wait.
func (in *installation) endOpenCases(t *testing.T) {
	var open []string
	for range 40 {
		open = nil
		hasMoved := false
		for _, district := range in.districtsWithCases() {
			all, err := in.eng.Operator().InDistrict(district).Cases(t.Context(), view.Query{})
			must(t, err)
			for _, c := range all.Cases {
				if c.Outcome == "" {
					open = append(open, c.Procedure+" in "+c.State)
					hasMoved = in.moveOnward(t, district, c.Number, c.Assignee.Unit) || hasMoved
				}
			}
		}
		if open == nil {
			return
		}

		must(t, in.eng.RunOnce(t.Context()))
		if !hasMoved {
			must(t, in.eng.Advance(t.Context(), get(in.eng.Now(t.Context())).Add(24*time.Hour)))
		}
	}
	t.Errorf("these cases are still open, want none: %q", open)
}

// moveOnward lets an officer of a unit make a transition towards the result of a case, and reports whether any officer
// could.
func (in *installation) moveOnward(t *testing.T, district, number, unit string) bool {
	units := get(in.eng.Operator().InDistrict(district).District(t.Context())).Units
	assignee := units[slices.IndexFunc(units, func(u view.Unit) bool { return u.ID == unit })]

	for _, officer := range slices.Sorted(maps.Keys(assignee.Officers)) {
		client := in.eng.As(view.Identity{District: district, Officer: officer})
		offered, err := client.Options(t.Context(), number, engine.Command{})
		if errors.Is(err, errs.ErrNotFound) { // the case is confidential
			continue
		}
		must(t, err)

		for _, option := range offered.Options {
			if option.Onward && option.Possible {
				_, err := client.Do(t.Context(), number, engine.Command{Event: option.Event, Input: filledIn(option.Form)})
				if err != nil {
					t.Errorf("Do(%s, %s) = %v, want no error", number, option.Event, err)
				}
				return true
			}
		}
	}
	return false
}

// filledIn returns a value for each required field of a form.
func filledIn(form view.Form) values {
	input := values{}
	for _, field := range form {
		switch {
		case !field.Required:
		case len(field.Choices) > 0:
			input[field.Name] = field.Choices[0].Value
		case field.Type == view.TypeBoolean:
			input[field.Name] = "false"
		case field.Format == view.DateFormat:
			input[field.Name] = "2026-11-12"
		case field.ValueType == "":
			input[field.Name] = engine.OnPaper
		default:
			input[field.Name] = "001226000002"
		}
	}
	return input
}
