package annex

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestPublishedAnnexes compares the import of real annexes with facts that were read from them
// by other means.
func TestPublishedAnnexes(t *testing.T) {
	const shared = "../../../shared/definitions/tables"
	files, _ := filepath.Glob(shared + "/*.csv")
	if len(files) == 0 {
		t.Skipf("NOT CHECKED: no annexes at %s", shared)
	}
	for _, file := range files {
		var facts struct {
			Procedures []struct {
				Line  int
				Title string
				Codes []string
				Steps []Step
				Total *struct {
					N    float64
					Unit string
				}
				AddsUp *bool `json:"adds_up"`
				Fits   bool  `json:"fits_a_list_of_steps"`
			}
		}
		b, err := os.ReadFile(strings.TrimSuffix(file, "csv") + "json")
		must(t, err)
		must(t, json.Unmarshal(b, &facts))
		b, err = os.ReadFile(file)
		must(t, err)
		r, err := Read(file, b, i18n.EN)
		must(t, err)
		must(t, r.Save(t.TempDir()))
		if len(r.Procedures)+len(r.LeftOut) != len(facts.Procedures) {
			t.Errorf("%s has %d tables:\n%s", file, len(facts.Procedures), r.Text(i18n.EN))
		}
		for _, want := range facts.Procedures {
			t.Run(fmt.Sprint(filepath.Base(file), ":", want.Line), func(t *testing.T) {
				if !want.Fits {
					if !slices.ContainsFunc(r.LeftOut, func(l LeftOut) bool { return l.Line == want.Line && l.Why != "" }) {
						t.Error("it is not named as left out")
					}
					return
				}
				i := slices.IndexFunc(r.Procedures, func(p Procedure) bool { return p.Line == want.Line })
				if i < 0 {
					t.Fatalf("not imported: %v", r.LeftOut)
				}
				p := r.Procedures[i]
				if diff := cmp.Diff(want.Steps, p.Steps); diff != "" || p.Title != want.Title {
					t.Errorf("%s\n%s", p.Title, diff)
				}
				m := runToEnd(t, p)
				if want.Total != nil {
					total, err := calendar.ParseLimit(fmt.Sprintf("%v %ss", want.Total.N, want.Total.Unit))
					must(t, err)
					if got := m.Clock("legal").Within.Limits[0].Limit.Limit; got != total {
						t.Errorf("the total is %v, want %v", got, total)
					}
				}
				if (p.Total == nil) != (want.Total == nil) || (want.AddsUp == nil || !*want.AddsUp) && len(p.Problems) == 0 {
					t.Errorf("total %v, problems %q", p.Total, p.Problems)
				}
				if len(want.Codes) > 0 && m.Code != strings.Join(want.Codes, ", ") {
					t.Errorf("the code is %q, want %q", m.Code, want.Codes)
				}
			})
		}
	}
}

// runToEnd compiles the saved file, and takes a case through every step to its result.
func runToEnd(t *testing.T, p Procedure) *procedure.Machine {
	t.Helper()
	b, err := os.ReadFile(p.File)
	must(t, err)
	m, _, faults := source.Procedure(p.File, b, nil)
	if m == nil {
		t.Fatalf("%v\n%s", faults, b)
	}
	days, _ := calendar.ParseWeekdays("mon-fri")
	cal, err := calendar.New(calendar.Data{
		Name: "weekdays", Edition: "1", Offset: 420, From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2027, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Span{{From: 480, To: 720}, {From: 780, To: 1020}}}},
	})
	must(t, err)
	var file organisation.File
	for _, r := range m.Roles {
		file.Units = append(file.Units, organisation.Unit{ID: r.Name, Officers: []organisation.Officer{{ID: r.Name, Roles: []string{r.Name}}}})
		file.Roles = append(file.Roles, organisation.Binding{Role: r.Name, Units: []string{r.Name}})
	}
	now := time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)
	office, err := (*organisation.Timeline)(nil).With(1, now.AddDate(0, -1, 0), calendar.Vietnam.Zone(), file.Facts())
	must(t, err)
	c := &casefile.Case{ID: "1", District: "d"}
	do := func(event, actor string) {
		var d casefile.Decision
		now = now.Add(time.Minute)
		must(t, casefile.Decide(m, cal, office, c, &casefile.Command{Event: event, Actor: actor}, now, &d))
		for i := range d.Entries {
			must(t, casefile.Apply(c, &d.Entries[i]))
		}
	}
	do("open", "one_stop")
	done := 0
	for ; strings.HasPrefix(c.State, "step_"); done++ {
		do(c.State, m.State(c.State).Owner)
	}
	do("give_result", m.State("collect").Owner)
	if strings.Contains(string(b), "\n  collect:") {
		done++
	}
	if m.State(c.State).Outcome != procedure.Done || done != len(p.Steps) {
		t.Errorf("the case is in %s after %d of %d steps", c.State, done, len(p.Steps))
	}
	return m
}
