package source

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/procedure"
)

// bindingAll returns a district file that runs one procedure, with a unit of two officers for
// each role. more is added to the procedure's entry.
func bindingAll(m *procedure.Machine, more string) []byte {
	var units, roles strings.Builder
	for i, r := range m.Roles {
		fmt.Fprintf(&units, "  unit-%d: {title: Đơn vị | Unit, officers: {a-%[1]d: [%s], b-%[1]d: [%[2]s]}}\n", i, r.Name)
		fmt.Fprintf(&roles, "  %s: [unit-%d]\n", r.Name, i)
	}
	return fmt.Appendf(nil, "language: 1\ndistrict: xa-mau\ncalendar: vietnam\nunits:\n%sroles:\n%sprocedures:\n  %s: {version: %d%s}\n", &units, &roles, m.Name, m.Version, more)
}

// A district may only shorten allowances. An accepted limit is never due later, and both
// longer limits and changes to a case's route are refused.
func TestADistrictOnlyTightens(t *testing.T) {
	text, err := os.ReadFile("../../../procedures/calendars/vietnam.yaml")
	if err != nil {
		t.Fatal(err)
	}
	cal, err := Calendar("vietnam.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	type allowance struct {
		m     *procedure.Machine
		d     *procedure.Definition
		name  string
		limit calendar.Limit
	}
	var all []allowance
	running := catalogue(t)
	files := shipped(t)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		parsed, _, _ := Parse(name, files[name])
		m, d := running(name, parsed.Version)
		for _, at := range tightenableNames(m) {
			if a, fixed, _ := allowanceOf(m, at); !fixed && len(a.Limits) == 1 && a.Limits[0].When == nil {
				all = append(all, allowance{m, d, at, a.Limits[0].Limit.Limit})
			}
		}
		if faults := District("x.yaml", bindingAll(m, "")).Check(running, nil); faults.ErrorCount() > 0 {
			t.Fatalf("Check of a district that binds every role of %s = %v; want no error", name, faults)
		}
	}
	accepted, refused := 0, 0
	rapid.Check(t, func(r *rapid.T) {
		a := all[rapid.IntRange(0, len(all)-1).Draw(r, "allowance")]
		of := func(string, int) (*procedure.Machine, *procedure.Definition) { return a.m, a.d }
		key := rapid.SampledFrom([]string{"states", "moves", "open", "everywhere", "to", "owner", "clocks", "documents", "needs", "by", "not_by", "at_most", "sends_back"}).Draw(r, "key")
		if faults := District("x.yaml", bindingAll(a.m, ", "+key+": {"+a.m.States[0].Name+": {to: "+a.m.States[len(a.m.States)-1].Name+"}}")).Check(of, nil); faults.ErrorCount() == 0 {
			r.Fatalf("%s: a district may say %s", a.m.Name, key)
		}

		own := a.limit
		if rapid.IntRange(0, 3).Draw(r, "other unit") == 0 {
			own.Unit = rapid.SampledFrom([]calendar.Unit{calendar.SameDay, calendar.WorkingDay, calendar.Day, calendar.Month, calendar.WorkingMinute}).Draw(r, "unit")
		}
		if own.N = rapid.Int64Range(1, 2*max(1, a.limit.N)).Draw(r, "n"); own.Unit == calendar.SameDay {
			own.N = 0
		}
		own.CutOff = rapid.SampledFrom([]int{a.limit.CutOff, a.limit.CutOff, 0, 14 * 60, 16 * 60}).Draw(r, "cut-off")
		if own.Check() != nil {
			return
		}
		faults := District("x.yaml", bindingAll(a.m, ", within: {"+a.name+": "+own.String()+"}")).Check(of, nil)
		later := own.Unit.Kind() != a.limit.Unit.Kind()
		for range 20 {
			start := time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(rapid.IntRange(0, 2*365*24*60).Draw(r, "start")) * time.Minute)
			theirs, _, err := cal.Due(a.limit, start, nil)
			ours, _, failed := cal.Due(own, start, nil)
			if err != nil {
				r.Fatal(err)
			}
			later = later || failed != nil || ours.After(theirs) // it fails beyond the end of the calendar
		}
		tight := own.Unit == a.limit.Unit && own.N <= a.limit.N && own.CutOff == a.limit.CutOff
		for _, f := range faults {
			if f.Code != "C35" && !f.Warning && tight { // C35: a step within it takes longer
				r.Fatalf("%s, %s: «%v» within «%v» is refused: %v", a.m.Name, a.name, own, a.limit, f)
			}
		}
		if faults.ErrorCount() > 0 {
			refused++
			return
		}
		if accepted++; later {
			r.Fatalf("%s, %s: «%v» is accepted though it may be due after «%v»", a.m.Name, a.name, own, a.limit)
		}
	})
	t.Logf("%d accepted, %d refused", accepted, refused)
	if (accepted < 10 || refused < 10) && testenv.Full { // the everyday run draws too few cases to demand this
		t.Error("that is too few")
	}
}
