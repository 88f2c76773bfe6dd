package catalogue_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	shipped "github.com/motcua/motcua/procedures"
)

// TestDueDatesMatchHandWorkedExamples checks every date that testdata/due-dates.md works out. It opens and moves a
// case as each row describes, and compares the due instant of its limit.
func TestDueDatesMatchHandWorkedExamples(t *testing.T) {
	b, err := os.ReadFile("testdata/due-dates.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	for i, line := range strings.Split(string(b), "\n") {
		cells := strings.Split(strings.Trim(line, "| "), " | ")
		if !strings.HasPrefix(line, "| ") || cells[0] == "procedure" || cells[0] == "---" {
			continue
		}
		if len(cells) != 5 || cells[4] == "" {
			t.Errorf("line %d: procedure, what happened, limit, due and why", i+1)
			continue
		}
		rows++
		t.Run(fmt.Sprintf("line %d", i+1), func(t *testing.T) {
			name, facts, _ := strings.Cut(cells[0], " ")
			want := day(t, cells[3])
			if got := dueOf(t, name, facts, strings.Split(cells[1], "; "), cells[2]); !got.Equal(want) {
				t.Errorf("%s: due %s, by hand %s", line, got.Format(stamp), want.Format(stamp))
			}
		})
	}
	if rows < 100 {
		t.Errorf("%d rows", rows)
	}
}

const stamp = "Mon 02/01/2006 15:04"

// day parses an instant, including 24:00, and checks its weekday against the date.
func day(t *testing.T, s string) time.Time {
	t.Helper()
	midnight, end := strings.CutSuffix(s, " 24:00")
	if end {
		s = midnight + " 00:00"
	}
	at, err := time.Parse(stamp, s)
	if err != nil || at.Format(stamp) != s {
		t.Fatalf("%q is no date: %v", s, err)
	}
	if end {
		at = at.AddDate(0, 0, 1)
	}
	return at
}

// dueOf plays a case as a scenario, and returns the last due date that the timer named limit got.
func dueOf(t *testing.T, name, facts string, course []string, limit string) time.Time {
	t.Helper()
	dir := t.TempDir()
	p := newPeople(t, name)
	if district, err := os.ReadFile(filepath.Join("testdata", name, "district.yaml")); err == nil {
		writeFile(t, dir, "district.yaml", district)
		p.district = source.District("district.yaml", district).File
	}
	var script strings.Builder
	for _, step := range course {
		words := strings.SplitN(step, " ", 5)
		if len(words) < 4 {
			t.Fatalf("%q: event, day, date, time", step)
		}
		at := day(t, strings.Join(words[1:4], " ")).Format("02/01/2006 15:04 ")
		said := strings.Join(words[4:], " ")
		switch event := words[0]; event {
		case "filed", "received":
			atOpening, atAcceptance := p.splitFacts(facts)
			script.WriteString(at + p.does("open "+name, "", p.Open, atOpening) + "\n")
			if first := p.States[0]; first.Name == "arrived" && event == "received" {
				script.WriteString(at + p.does("accept", first.Owner, &first.Transitions[0], atAcceptance) + "\n")
			}
		case "sweep":
			script.WriteString(at + "sweep\n")
		default:
			owner, transition := p.transition(t, event)
			if event == "supplied" { // the applicant must bring the document that bring has named as lacking
				said = strings.TrimSpace(said + " " + p.bring(p.Documents[0].Name))
			}
			script.WriteString(at + p.does(event, owner, transition, said) + "\n")
		}
	}
	writeFile(t, dir, "scenario.txt", []byte(script.String()))
	played, err := enginetest.Run(t.Context(), dir, enginetest.Config{
		Procedures: shipped.Load, Calendars: shipped.Calendar,
	})
	if err != nil || strings.Contains(string(played), "\n  refused ") || strings.Contains(string(played), "\n  not done") {
		t.Fatalf("running the scenario of %s: error %v; want every command done:\n%s", name, err, played)
	}
	// Lines of other cases begin with their name.
	pattern := regexp.MustCompile(`(?m)^  \d.*[; ]` + limit + ` (?:start|resume|extend)(?: run \d+)? due (\S+ \S+?)(?:;|$| )`)
	dues := pattern.FindAllStringSubmatch(string(played), -1)
	if len(dues) == 0 {
		t.Fatalf("no due of %s\n%s", limit, played)
	}
	due := dues[len(dues)-1][1]
	date, err := time.Parse("02/01/2006", strings.Fields(due)[0])
	if err != nil {
		t.Fatal(err)
	}
	return day(t, date.Format("Mon ")+due)
}

// people writes the scenario commands of a procedure, and makes up the inputs that its transitions need.
type people struct {
	*procedure.Definition
	district *organisation.File // nil: every role has a unit and an officer of its name
}

func newPeople(t *testing.T, name string) *people {
	t.Helper()
	b, err := shipped.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	d, _, diags := source.Parse(name, b)
	if err := diags.Err(); err != nil {
		t.Fatal(err)
	}
	return &people{Definition: d}
}

// splitFacts divides the inputs of a case between its opening and its acceptance. If an applicant opens the case, the
// fields that only the office may fill in go to the acceptance.
func (p *people) splitFacts(facts string) (atOpening, atAcceptance string) {
	for fact := range strings.FieldsSeq(facts) {
		isOfDesk := slices.ContainsFunc(p.Data, func(f procedure.Field) bool {
			return strings.HasPrefix(fact, f.Name+"=") && f.By == procedure.ByOffice
		})
		if isOfDesk && p.Open.By[0] == procedure.ByApplicant {
			atAcceptance += " " + fact
		} else {
			atOpening += " " + fact
		}
	}
	return strings.TrimSpace(atOpening), strings.TrimSpace(atAcceptance)
}

// transition returns the transition for an event, and the owner of its state. If several states offer the event, it
// uses the last one in the file.
func (p *people) transition(t *testing.T, event string) (owner string, transition *procedure.TransitionDef) {
	t.Helper()
	for _, s := range p.States {
		for i := range s.Transitions {
			if s.Transitions[i].Event == event {
				owner, transition = s.Owner, &s.Transitions[i]
			}
		}
	}
	if transition == nil {
		t.Fatalf("%s has no event %s", p.Name, event)
	}
	return owner, transition
}

// does returns the scenario command by which an authorised person makes a transition. It makes up the required inputs
// that said does not give.
func (p *people) does(event, owner string, m *procedure.TransitionDef, said string) string {
	who := owner
	if len(m.By) > 0 && m.By[0] != procedure.ByAssignee {
		who = m.By[0]
	}
	words := []string{p.officer(who), event}
	if said != "" {
		words = append(words, said)
	}
	for _, n := range m.Needs {
		if !n.Optional && !strings.Contains(" "+said, " "+n.Name+"=") {
			words = append(words, p.bring(n.Name))
		}
	}
	return strings.Join(words, " ")
}

func (p *people) officer(role string) string {
	if p.district != nil {
		for _, u := range p.district.Units {
			for _, o := range u.Officers {
				if slices.Contains(o.Roles, role) {
					return o.ID
				}
			}
		}
	}
	return strings.NewReplacer("_", "-", "@", "-").Replace(role)
}

func (p *people) bring(name string) string {
	for _, f := range p.Data {
		if f.Name != name {
			continue
		}
		switch f.Type {
		case procedure.Boolean:
			return name + "=false"
		case procedure.Date:
			return name + "=2030-06-28"
		case procedure.Instant:
			return name + "=2030-06-28T09:00:00+07:00"
		case procedure.PersonalNumber:
			return name + "=001226000001"
		case procedure.District:
			return name + "=" + procedure.OtherDistrict
		case procedure.Enum:
			return name + "=" + f.Values[0]
		}
		return name + "=1"
	}
	switch name {
	case procedure.NeedReason:
		return "reason=x"
	case procedure.NeedLacks:
		return "lacks=" + p.Documents[0].Name
	}
	return "doc:" + name
}
