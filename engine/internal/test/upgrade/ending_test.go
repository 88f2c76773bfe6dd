package upgrade

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// districtsWithCases lists the districts that have cases. The hamlet is not listed, because it was merged into the
// town.
func (f fixture) districtsWithCases() []string {
	districts := []string{"ward", "town", "survey", "westfield", "westbank"}
	if f.predates(harbourRelease) {
		return districts
	}
	return append(districts, "harbour")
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
