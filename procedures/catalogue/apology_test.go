package catalogue_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	shipped "github.com/motcua/motcua/procedures"
)

// These patterns match the results of a scenario's first case. They capture the time of a warning, and a state that the
// case entered.
var (
	warnedAt     = regexp.MustCompile(`(?m)^  \d+ (\S+ \S+) warned \w+ \(ahead\)`)
	enteredState = regexp.MustCompile(`(?m)^  \d+ .* -> (\w+)`)
)

// Each case is accepted and then left alone, to see when it is warned. It is then played again for each warning, with
// an apology an hour after that warning.
func TestApologyWithinAnHourOfAWarningIsInTimeInEveryProcedure(t *testing.T) {
	testenv.NeedFull(t)
	const (
		minute = "02/01/2006 15:04"
		end    = "31/05/2027 09:00 sweep\nfindings\n"
	)

	var obeyed []string
	for _, m := range machines(t) {
		if slices.Equal(m.Open.By, []string{procedure.ByParent}) { // a child case has no applicant to apologise to
			continue
		}
		p := newPeople(t, m.Name)
		// A Monday morning, and a Tuesday and a Friday evening, put the due dates on different days of the week.
		for _, received := range []string{"02/11/2026 09:00 ", "03/11/2026 16:30 ", "06/11/2026 16:30 "} {
			opening := p.accepts(received)
			neglected := p.play(t, opening+end)
			warnings := warnedAt.FindAllStringSubmatchIndex(neglected, -1)
			if len(warnings) == 0 && strings.Contains(neglected, "missing-apology") {
				t.Errorf("%s blames an officer who was never warned:\n%s", m.Name, neglected)
			}

			for _, warning := range warnings {
				states := enteredState.FindAllStringSubmatch(neglected[:warning[0]], -1)
				apology := p.apologises(m.State(states[len(states)-1][1]))
				at, err := time.Parse(minute, neglected[warning[2]:warning[3]])
				if err != nil {
					t.Fatal(err)
				}

				played := neglected // if the step offers no apology, none may be missing either
				if apology != "" {
					played = p.play(t, opening+at.Add(time.Hour).Format(minute)+" "+apology+"\n"+end)
					obeyed = append(obeyed, m.Name)
				}
				if strings.Contains(played, "missing-apology") {
					t.Errorf("%s blames an officer who obeyed the warning of %s:\n%s", m.Name, at.Format(minute), played)
				}
			}
		}
	}
	if obeyed = slices.Compact(obeyed); len(obeyed) < 15 {
		t.Errorf("only %v were warned and offer an apology", obeyed)
	}
}

// accepts returns the scenario lines that open a case at the given time, and have the desk accept it if it must. It
// also makes p use the procedure's own test district, if there is one.
func (p *people) accepts(at string) string {
	if district, err := os.ReadFile(filepath.Join("testdata", p.Name, "district.yaml")); err == nil {
		p.district = source.District("district.yaml", district).File
	}

	lines := at + p.does("open "+p.Name, "", p.Open, "") + "\n"
	if first := p.States[0]; first.Name == "arrived" {
		lines += at + p.does("accept", first.Owner, &first.Transitions[0], "") + "\n"
	}
	return lines
}

// apologises returns the scenario command for an apology in state, or "" if the state offers none.
func (p *people) apologises(state *procedure.State) string {
	apology := state.Transition("apologise")
	if apology == nil {
		return ""
	}
	return p.does(apology.Event, state.Owner, &procedure.TransitionDef{Needs: apology.Needs}, "promised=2027-06-30")
}

// play runs a scenario in which every command must be accepted, and returns it with its results.
func (p *people) play(t *testing.T, script string) string {
	t.Helper()
	dir := t.TempDir()
	if district, err := os.ReadFile(filepath.Join("testdata", p.Name, "district.yaml")); err == nil {
		writeFile(t, dir, "district.yaml", district)
	}
	writeFile(t, dir, "scenario.txt", []byte(script))

	result, err := enginetest.Run(t.Context(), dir, enginetest.Config{Procedures: shipped.Load, Calendars: shipped.Calendar})
	played := string(result)
	if err != nil || strings.Contains(played, "\n  refused ") || strings.Contains(played, "\n  not done") {
		t.Fatalf("running a scenario of %s: error %v; want every command done:\n%s", p.Name, err, played)
	}
	return played
}
