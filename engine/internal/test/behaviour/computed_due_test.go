package behaviour

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// objectionPermit lets neighbours object for two working days, and then gives the office twelve days.
var objectionPermit = strings.NewReplacer(
	"data:\n", `data:
  last_day: {type: date, title: Last day to object, computed: "due(received, '2 working days')"}
`,
	"timers:\n", `timers:
  objections: {title: Objections, basis: [Law], within: until last_day, deadline: false}
  decision: {title: Decision, basis: [Law], within: 12 days from last_day, stops: [collect]}
`,
).Replace(ProcedureTexts["permit"])

func TestComputedDueDateAndItsTimersFollowCorrectedCalendar(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, objectionPermit)
	id := c.Open("").Case
	want := func(lastDay, decision string) {
		t.Helper()
		file := c.Row("ward", id)
		cal, err := c.Calendar(t.Context(), "")
		Must(t, err)
		got := []string{
			file.Value("last_day").Text,
			cal.DueDate(file.DeclaredTimer("objections").Due).String(),
			cal.DueDate(file.DeclaredTimer("decision").Due).String(),
			cal.DueDate(file.DeclaredTimer("decision").FirstDue).String(),
		}
		if want := []string{lastDay, lastDay, decision, decision}; strings.Join(got, " ") != strings.Join(want, " ") {
			t.Errorf("the last day, its timer, and the decision's current and original due dates are %v, want %v", got, want)
		}
	}
	want("2026-03-04", "2026-03-16")

	// The closure of Wednesday 4 March is entered on the day after, when the time to object seemed to be over.
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	c.Load(Replaced(Ward, "units:", PowerCut))
	want("2026-03-05", "2026-03-17")
	if c.Row("ward", id).DeclaredTimer("objections").Expired {
		t.Error("the time to object is still over")
	}
	c.CheckAudit()
}
