package replay

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestProcedureIsACopyIfAnotherHadItsCodeWhenItFirstGotThatCode(t *testing.T) {
	type adopted struct {
		day        int
		name, code string
	}
	for name, c := range map[string]struct {
		log  []adopted
		want []string
	}{
		"the same code":       {[]adopted{{2, "old", "1"}, {3, "new", "1"}}, []string{"new copies old in record 2"}},
		"at the same instant": {[]adopted{{2, "old", "1"}, {2, "new", "1"}}, nil},
		"a code given up":     {[]adopted{{2, "old", "1"}, {3, "old", "2"}, {4, "new", "1"}}, nil},
		"later versions": {
			[]adopted{{2, "old", "1"}, {3, "new", "1"}, {4, "new", "1"}, {5, "old", "1"}},
			[]string{"new copies old in record 2"},
		},
	} {
		a := sketchCase(t).audit
		a.machines, a.versions = map[string]*procedure.Machine{}, map[version]string{}
		for i, x := range c.log {
			number := fmt.Sprint(i + 1)
			a.versions[version{x.name, number}] = number
			a.machines[number] = &procedure.Machine{Name: x.name, Code: x.code}
			a.records = append(a.records, configlog.Record{
				Position: int64(i + 1), At: marchHour(x.day, 9),
				Kind: string(organisation.ProcedureFact), Key: x.name, Body: number,
			})
		}

		var got []string
		for key, copies := range a.newLimitChanges().copies {
			for _, x := range copies {
				got = append(got, fmt.Sprintf("%s copies %s in record %d", key, x.original.Name, x.record.Position))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
	}
}

// The case was opened on 9 March at 09:00, and has ended. The original procedure allows five days.
func TestCopyOfAProcedureIsExaminedIfItHasOtherLimitsAndPrecedesTheCase(t *testing.T) {
	for name, c := range map[string]struct {
		hour int // of the copy's adoption
		days int64
		want int
	}{
		"a longer limit":                       {8, 15, 1},
		"the same limit":                       {8, 5, 0},
		"copied at the instant of the opening": {9, 15, 0},
		"copied after the opening":             {10, 15, 0},
	} {
		ca := sketchCase(t, journal.Entry{At: marchHour(9, 9)})
		ca.c.Outcome = procedure.Done
		copied := adoption{record: &configlog.Record{At: marchHour(9, c.hour)}, machine: licenceWithin(1, c.days)}
		ca.limitChanges.copies = map[string][]procedureCopy{"licence": {{copied, licenceWithin(1, 5)}}}
		if got := len(ca.copyActs()); got != c.want {
			t.Errorf("%s: %d copies are examined, want %d", name, got, c.want)
		}
	}
}
