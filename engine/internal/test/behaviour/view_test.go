package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// waits is a procedure whose wait for the applicant and whose suspension have limits that are given only in words.
const waits = `
language: 1
procedure: waits
version: 1
title: Chờ | Waits
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk}
open: {title: Mở | Open, by: desk, to: work}
everywhere:
  suspend: {title: Tạm dừng | Suspend, by: desk, except: [wait], needs: [reason], suspends: Đến khi có lại điện | Until power is back}
states:
  work:
    owner: desk
    duty: Làm | Work
    within: 1 working day
    transitions: {put: {title: Để đó | Put, to: wait}}
  wait:
    owner: desk
    duty: Chờ nhận | Await collection
    waits_for: applicant
    within: Lúc nào cũng được | At any time
    transitions: {give: {title: Trả | Give, to: done}}
  done: {title: Xong | Done, outcome: done}
`

func TestOpenCaseShowsDueDateOrWhatItWaitsFor(t *testing.T) {
	c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(waits), nil }})
	district := strings.Replace(Ward, "roles:\n  desk: [desk]\n  boss: [office]\n  police: [\"police:hq\"]", "roles: {desk: [desk, office]}", 1)
	district = strings.Replace(strings.Replace(district, "permit:", "waits:", 1), "chi: [boss]", "chi: [desk]", 1)
	c.Load(district)
	cmd := engine.Command{Actor: "an", At: Monday}
	if _, err := c.OpenCase(t.Context(), engine.Opening{Command: cmd, Procedure: "waits"}); RefusalCode(err) != "name_the_unit" {
		t.Fatalf("two desks: %v", err)
	}
	cmd.Input = map[string]any{engine.KeyUnit: "desk"}
	a, err := c.OpenCase(t.Context(), engine.Opening{Command: cmd, Procedure: "waits"})
	if err != nil {
		t.Fatal(err)
	}
	look := func(state string, due bool, wait string, events ...string) {
		t.Helper()
		v := c.CaseOf("ward", a.Case)
		var next []string
		for _, n := range v.Next {
			if !journal.IsCorrection(n.Event) {
				next = append(next, n.Event)
			}
			if len(n.By) == 0 || len(n.ByTitles) != len(n.By) {
				t.Errorf("%s: nobody may %s", state, n.Event)
			}
		}
		if v.State != state || (v.EarliestDue != nil) != due || Deref(v.Wait) != wait || strings.Join(next, " ") != strings.Join(events, " ") {
			t.Errorf("%s: due %s, wait %q, next %v", v.State, v.EarliestDue, Deref(v.Wait), next)
		}
	}
	look("work", true, "", "put", "suspend", "claim", "assign", "forward", "note")
	reason := map[string]any{engine.KeyReason: "mất điện"}
	cmd = engine.Command{Event: "suspend", Actor: "an", At: Monday.Add(time.Hour), Input: reason}
	if _, err := c.Do(t.Context(), a.Case, cmd); err != nil {
		t.Fatal(err)
	}
	look("work", false, "Until power is back", "take_back", "claim", "assign", "note", "resume")
	may, err := c.As(view.Identity{District: "ward", Officer: "an"}).Options(t.Context(), a.Case, engine.Command{})
	possible := OptionEvents(slices.DeleteFunc(may.Options, func(o view.Option) bool { return !o.Possible || journal.IsCorrection(o.Event) }))
	if slices.Sort(possible); err != nil || !slices.Equal(possible, []string{"assign", "claim", "note", "resume", "rule", "take_back"}) {
		t.Errorf("possible: %v, %v", possible, err)
	}
	c.MustDo(a.Case, "resume", "an", Monday.Add(2*time.Hour))
	if _, err := c.Do(t.Context(), a.Case, engine.Command{
		Event: engine.Forward, Actor: "an", At: Monday.Add(3 * time.Hour),
		Input: map[string]any{"unit": "office", engine.KeyReason: "mất điện"},
	}); err != nil {
		t.Fatal(err)
	}
	if due := c.CaseIDs(view.Query{Unit: "office", EarliestDue: view.TimeRange{Until: Monday.AddDate(0, 0, 7)}}); len(due) != 1 || due[0] != a.Case {
		t.Errorf("due: %v", due)
	}
	if due := c.CaseIDs(view.Query{EarliestDue: view.TimeRange{Until: Monday}}); len(due) != 0 {
		t.Errorf("due by now: %v", due)
	}
	if _, err := c.Do(t.Context(), a.Case, engine.Command{
		Event: "put", Actor: "chi", At: Monday.Add(4 * time.Hour),
		Input: map[string]any{"unit": "desk"},
	}); err != nil {
		t.Fatal(err)
	}
	look("wait", false, "At any time", "give", "take_back", "claim", "assign", "forward", "note")
	c.CheckAudit()
}
