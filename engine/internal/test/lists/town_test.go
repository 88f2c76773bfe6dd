// Package lists tests list fields, and the requests for their items. It contains only tests.
package lists

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

type input = map[string]any

const townFile = `language: 1
district: %s
province: shire
calendar: england
units:
  desk: {title: Licensing, head: mia, officers: {cleo: [clerk], mia: [clerk]}}
  standards: {title: Trading standards, officers: {ivan: [inspector]}}
  fire: {title: Fire service, officers: {fred: [fire]}}
  health: {title: Health service, officers: {hana: [health]}}
  police: {title: Police, officers: {paul: [police]}}
roles: {clerk: desk, inspector: standards, fire: fire, health: health, police: police}
procedures: {trade-licence: {}, inspection: {}}
`

// town runs the example procedure trade-licence in the districts "ward" and "borough". It follows one case.
type town struct {
	*City
	id    string
	texts map[string]string
}

// newTown returns a town in which each pair of changes is replaced in the example. The audit runs when the test ends.
func newTown(t testing.TB, changes ...string) *town {
	w := &town{texts: map[string]string{}}
	for _, name := range []string{"trade-licence", "inspection"} {
		text, err := os.ReadFile(filepath.Join(testenv.Root(t), "procedures", "examples", "trade-licence", name+".yaml"))
		Must(t, err)
		w.texts[name] = strings.NewReplacer(changes...).Replace(string(text))
	}
	file := func(name string) ([]byte, error) {
		if w.texts[name] == "" {
			return nil, fs.ErrNotExist
		}
		return []byte(w.texts[name]), nil
	}

	w.City = OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: file})
	Must(t, w.Advance(t.Context(), Monday))
	w.Load(fmt.Sprintf(townFile, "ward"))
	w.Load(fmt.Sprintf(townFile, "borough"))
	Must(t, w.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	t.Cleanup(w.CheckAudit)
	return w
}

var (
	highSt   = input{"address": "1 High St", "area": 120, "keeper": "Bob Ray"}
	millLane = input{"address": "2 Mill Lane", "area": 80}
	dockRoad = input{"address": "3 Dock Road", "area": "250.5"}
)

func (w *town) tryOpen(premises any) error {
	opened, err := w.OpenCase(w.T.Context(), engine.Opening{
		Procedure: "trade-licence",
		Command:   engine.Command{Actor: "cleo", Input: input{"applicant_name": "Ann Lee", "premises": premises}},
	})
	w.id = opened.Case
	return err
}

// open opens a case for premises.
func (w *town) open(premises ...input) *town {
	w.T.Helper()
	Must(w.T, w.tryOpen(premises))
	return w
}

// consult sends the case for inspection.
func (w *town) consult(offices ...string) *town {
	w.T.Helper()
	w.do("", "cleo", "consult", input{"offices": offices})
	return w
}

func (w *town) show() view.CaseDetail {
	w.T.Helper()
	c, err := w.Engine.Operator().Case(w.T.Context(), w.id)
	Must(w.T, err)
	return c
}

// try sends a command to the case or, if request is not "", to its latest request of that name.
func (w *town) try(request string, cmd engine.Command) error {
	c := w.show()
	id := c.ID
	for _, child := range c.Children {
		if child.Name == request {
			id = child.ID
		}
	}
	_, err := w.InDistrict(c.District).Do(w.T.Context(), id, cmd)
	return cmp.Or(err, w.RunOnce(w.T.Context()))
}

func (w *town) do(request, actor, event string, given input, cleared ...string) {
	w.T.Helper()
	Must(w.T, w.try(request, engine.Command{Actor: actor, Event: event, Input: given, Clear: cleared}))
}

func (w *town) amend(given input, cleared ...string) {
	w.T.Helper()
	w.do("", "cleo", "amend", given, cleared...)
}

func (w *town) pass(request string) {
	w.T.Helper()
	w.do(request, "ivan", "pass", input{"found": 0})
}

func (w *town) fail(request string) {
	w.T.Helper()
	w.do(request, "ivan", "fail", input{"found": 3, "reason": "No fire exit"})
}

func because(given input) input {
	given["reason"] = "As discussed"
	return given
}

// wantRequests checks the case's state, and its requests in the order in which they were sent. Each is given as its name,
// its unit, and its outcome if it has ended.
func (w *town) wantRequests(state, want string) {
	w.T.Helper()
	c := w.show()
	var got []string
	for _, child := range w.Row(c.District, c.ID).Children {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s %s", child.Name, child.Unit, child.Outcome)))
	}
	if got := c.State + ": " + strings.Join(got, ", "); got != state+": "+want {
		w.T.Errorf("the case is in\n%s\nwant\n%s: %s", got, state, want)
	}
}

func (w *town) wantValue(field, want string) {
	w.T.Helper()
	if got := w.show().Values.Text(field); got != want {
		w.T.Errorf("%s is %s, want %s", field, got, want)
	}
}

func wantRefusal(t testing.TB, err error, words string) {
	t.Helper()
	if RefusalCode(err) == "" || !strings.Contains(err.Error(), words) {
		t.Errorf("got %v, want a refusal that says %q", err, words)
	}
}

func (w *town) wantNoLicence() {
	w.T.Helper()
	if err := w.try("", engine.Command{Actor: "cleo", Event: "grant"}); RefusalCode(err) == "" {
		w.T.Errorf("granting gives %v, want a refusal", err)
	}
}
