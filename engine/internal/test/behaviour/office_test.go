package behaviour

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// boundaryTable is a procedure with two steps at the survey office. Its rows leave a day of the total to spare.
const boundaryTable = `language: 1
procedure: boundary
version: 1
title: Boundary of a parcel
legal: {decision: 7/QĐ-UBND}
follows: one-stop-3
within: 6 ngày làm việc
roles: {survey: Survey office}
steps:
  prepare: {owner: officer@kinh_te, within: 1 ngày, duty: Prepare the file}
  measure: {at: survey, within: 1 ngày, duty: Measure the parcel}
  confirm: {at: survey, owner: head, within: 1 ngày, duty: Confirm the drawing}
  examine: {owner: officer@kinh_te, within: 1 ngày, duty: Examine}
  sign: {owner: signer, within: 1 ngày, decides: true, duty: Sign}
`

// officerOfRank names the officer who has each rank in a district of [officeFile].
var officerOfRank = map[string]string{"one_stop": "mai", "officer": "hung", "head": "ha", "signer": "son", "clerk": "van"}

// officeFile returns the file of a district in the province "north". The roles parameter adds role bindings in YAML.
// The unit "field" has no role unless one of those gives it one.
func officeFile(district, level string, roles ...string) string {
	return fmt.Sprintf(`language: 1
district: %s
province: north
calendar: weekdays
units:
  board: {title: Board, level: %[2]s, head: son, officers: {son: [signer], van: [clerk]}}
  desk: {title: Desk, parent: board, level: %[2]s, officers: {mai: [one_stop]}}
  land: {title: Land, parent: board, level: %[2]s, head: ha, officers: {ha: [head], hung: [officer]}}
  field: {title: Field, parent: board, level: %[2]s, head: thu, officers: {thu: [head], tam: [officer]}}
roles: {one_stop: desk, signer: board, clerk: board, kinh_te: land, dat_dai: land, %s}
`, district, level, strings.Join(roles, ", "))
}

// emptyCity returns a city without districts, whose virtual clock shows an hour before [Monday].
func emptyCity(t *testing.T) *City {
	c := AnotherNode(t, memory.New(memory.Config{Virtual: true}), nil)
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	return c
}

// adoptIn puts the text of a procedure in force in a district.
func adoptIn(c *City, district, text string) {
	c.T.Helper()
	files := []source.File{{Name: "procedure.yaml", Text: []byte(text)}}
	Must(c.T, ErrOf(admin.For(c.InDistrict(district)).Adopt(c.T.Context(), admin.Adoption{Files: files})))
}

// openBoundary opens a case of [boundaryTable] in a district, and returns its id.
func openBoundary(c *City, district string) string {
	c.T.Helper()
	opening := engine.Opening{Procedure: "boundary", Command: engine.Command{Actor: "mai"}}
	opened, err := c.InDistrict(district).OpenCase(c.T.Context(), opening)
	Must(c.T, err)
	return opened.Case
}

// moveIn makes a transition in a case of the given district. It adds a reason if the transition returns the case.
func moveIn(c *City, district, id, event, actor string) {
	c.T.Helper()
	cmd := engine.Command{Event: event, Actor: actor}
	if event == "return_case" {
		cmd.Input = anyReason
	}
	if _, err := c.InDistrict(district).Do(c.T.Context(), id, cmd); err != nil {
		c.T.Fatalf("%s by %s of %s: %v", event, actor, district, err)
	}
}

// vietnam is the time zone of the calendar "weekdays".
var vietnam = time.FixedZone("", 7*60*60)

// dueDatesOf formats the state of a case, the due date of its step and the due date of the whole case.
func dueDatesOf(doc view.CaseDetail) string {
	const layout = "Mon 2 15:04"
	step, total := Deref(doc.Step.Due).In(vietnam), Deref(doc.Timers[0].Due).In(vietnam)
	return fmt.Sprintf("%s until %s, of %s", doc.State, step.Format(layout), total.Format(layout))
}

// The survey office returns a case three times and then measures, each time an hour after the ward's transition.
func TestDueDatesAreSameWhetherStepIsDoneByOwnUnitOtherDistrictOrOutsideBody(t *testing.T) {
	// Six working days from Monday 2 March end on Tuesday 10 March. The office's two rows are 16 office hours.
	// After each return, the ward has its 8 hours again, and the office its 16.
	story := []struct {
		hour        int // on Monday, counted from 9:00
		event, want string
	}{
		{1, "prepare", "measure until Wed 4 10:00, of Tue 10 17:00"},
		{2, "return_case", "prepare until Tue 3 11:00, of Tue 10 17:00"},
		{5, "prepare", "measure until Wed 4 14:00, of Tue 10 17:00"},
		{6, "return_case", "prepare until Tue 3 15:00, of Tue 10 17:00"},
		{7, "prepare", "measure until Wed 4 16:00, of Tue 10 17:00"},
		{24, "return_case", "prepare until Wed 4 09:00, of Tue 10 17:00"},
		{25, "prepare", "measure until Thu 5 10:00, of Tue 10 17:00"},
		{26, "measure", "examine until Wed 4 11:00, of Tue 10 17:00"},
	}
	offices := []struct{ name, district, binding string }{
		{"a unit", "ward", "survey: [field]"},
		{"another district", "survey", `survey: ["survey:field"]`},
		{"an outside body", "", ""},
	}

	loops := map[string][]string{}
	for _, office := range offices {
		t.Run(office.name, func(t *testing.T) {
			c := emptyCity(t)
			c.Load(officeFile("survey", "province"))
			c.Load(officeFile("ward", "commune", office.binding))
			adoptIn(c, "ward", boundaryTable)
			Must(t, c.Advance(t.Context(), Monday))
			id := openBoundary(c, "ward")

			for _, step := range story {
				Must(t, c.Advance(t.Context(), Monday.Add(time.Duration(step.hour)*time.Hour)))
				switch {
				case step.event == "prepare":
					moveIn(c, "ward", id, step.event, "hung")
				case office.district == "":
					moveIn(c, "ward", id, step.event, "mai")
				default:
					request := c.Row("ward", id).OpenStepsRequest().ID
					moveIn(c, office.district, request, step.event, "tam")
					if step.event == "measure" {
						moveIn(c, office.district, request, "confirm", "thu")
					}
				}
				Must(t, c.RunOnce(t.Context()))
				if got := dueDatesOf(c.CaseOf("ward", id)); got != step.want {
					t.Errorf("after %s in hour %d: %s, want %s", step.event, step.hour, got, step.want)
				}
			}

			isOfficeNamed := false
			for _, found := range c.CaseOf("ward", id).Findings {
				loop := fmt.Sprint(found.Indicator, " ", found.Count, " ", found.From, " ", found.To)
				loops[office.name] = append(loops[office.name], loop)
				for _, party := range found.Parties {
					if found.Indicator == "ping-pong" && party.Agency == "Survey office" {
						isOfficeNamed = true
					}
				}
			}
			if !isOfficeNamed {
				t.Errorf("no ping-pong names the office: %q", loops[office.name])
			}
			c.CheckAudit()
		})
	}

	for _, office := range offices[1:] {
		if got, want := loops[office.name], loops[offices[0].name]; !slices.Equal(got, want) {
			t.Errorf("as %s the findings are\n%q, but as a unit\n%q", office.name, got, want)
		}
	}
}

func TestStepsDelegatedToAnotherDistrictCompleteDespiteOutageOfEitherDistrict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		c := AnotherNode(t, s, nil)
		c.Load(officeFile("survey", "province"))
		defer StartRun(t, c.Engine)()

		checkStepsThroughOutages(c, "ward", "survey", func(district string) (restore func()) {
			s.Inject(storetest.Fault{District: district})
			return func() { s.Inject(storetest.Fault{}) }
		})
	})
}

func TestRequestDelayedByOutageIsTimedFromDelivery(t *testing.T) {
	for outage, wantDelay := range map[time.Duration]time.Duration{time.Hour: 0, 72 * time.Hour: 72 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(Monday))
			c := AnotherNode(t, memory.New(memory.Config{}), nil)
			c.Load(officeFile("survey", "province"))
			c.Load(officeFile("ward", "commune", `survey: ["survey:field"]`))
			adoptIn(c, "ward", boundaryTable)
			time.Sleep(time.Second) // a configuration record takes effect only after its timestamp

			id := openBoundary(c, "ward")
			moveIn(c, "ward", id, "prepare", "hung")
			sent := c.Row("ward", id).OpenStepsRequest()
			time.Sleep(outage)
			Must(t, c.RunOnce(t.Context()))

			request := c.Row("survey", sent.ID)
			if delay := request.Opened.Sub(sent.RequestedAt); delay != wantDelay || request.HasMissedLimit() {
				t.Errorf("after %v, the request opens %v late with the timers %+v", outage, delay, request.Timers)
			}
			c.CheckAudit()
		})
	}
}

// The due date depends on the classes (such as "remote") of the district that the case names as its place. An opening
// must fail rather than guess them.
func TestOpeningCaseFailsWhileDistrictNamedInItsLocationFieldIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		c := AnotherNode(t, s, nil)
		c.Load(officeFile("hill", "commune") + "classes: [remote]\n")
		c.Load(officeFile("ward", "commune"))
		adoptIn(c, "ward", boundaryTable+`classes: {remote: Mountains}
within_in: {remote: 8 ngày làm việc}
data: {place: {type: district, title: Ward of the parcel}}
needs: [place]
`)
		time.Sleep(time.Second) // a configuration record takes effect only after its timestamp

		open := func() (engine.Result, error) {
			cmd := engine.Command{Actor: "mai", Input: map[string]any{"place": "hill"}}
			return c.OpenCase(t.Context(), engine.Opening{Procedure: "boundary", Command: cmd})
		}
		earlier, err := open()
		Must(t, err)

		s.Inject(storetest.Fault{District: "hill"})
		_, err = open()
		if !errors.Is(err, errs.ErrUnavailable) || len(c.Rows("ward")) != 1 {
			t.Errorf("the ward has %d cases after an opening that ends with %v", len(c.Rows("ward")), err)
		}
		moveIn(c, "ward", earlier.Case, "prepare", "hung")
	})
}

// checkStepsThroughOutages sends two cases from a ward to the survey office, which must have been loaded. The office is
// down when the second is sent, and the ward is down when both are answered. The engine must be running.
func checkStepsThroughOutages(c *City, ward, office string, takeDown func(district string) (restore func())) {
	t := c.T
	c.Load(officeFile(ward, "commune", fmt.Sprintf(`survey: ["%s:field"]`, office)))
	adoptIn(c, ward, boundaryTable)
	time.Sleep(time.Second) // a configuration record takes effect only after its timestamp

	send := func() (id, request string) {
		id = openBoundary(c, ward)
		moveIn(c, ward, id, "prepare", "hung")
		return id, c.Row(ward, id).OpenStepsRequest().ID
	}
	const outage = 10 * time.Second // long enough for deliveries to fail

	first, firstRequest := send()
	awaitState(c, office, firstRequest, "measure")

	restore := takeDown(office)
	second, secondRequest := send()
	time.Sleep(outage)
	// An office that is down has not declined the request, so its steps do not fall to the desk.
	_, err := c.InDistrict(ward).Do(t.Context(), second, engine.Command{Event: "measure", Actor: "mai"})
	if RefusalCode(err) != "not_yours" {
		t.Errorf("the desk answers for an office that is down: %v", err)
	}
	restore()
	awaitState(c, office, secondRequest, "measure")

	restore = takeDown(ward)
	for _, request := range []string{firstRequest, secondRequest} {
		awaitState(c, office, request, "measure")
		moveIn(c, office, request, "measure", "tam")
		moveIn(c, office, request, "confirm", "thu")
	}
	time.Sleep(outage)
	restore()

	for _, id := range []string{first, second} {
		awaitState(c, ward, id, "examine")
	}
	time.Sleep(outage) // long enough for a duplicate delivery to show
	for _, id := range []string{first, second} {
		journalText := EntryKinds(c.Entries(ward, id))
		if strings.Count(journalText, string(journal.ChildEnded)) != 1 {
			t.Errorf("the answer has not arrived exactly once: %s", journalText)
		}
	}
	if requests := c.Rows(office); len(requests) != 2 {
		t.Errorf("the office has %d requests for two cases", len(requests))
	}
	c.CheckAudit()
}

// awaitState waits until the engine can read a case and the store has it in the given state. A query through a client
// is not enough, because it also shows changes that are due but not stored yet.
func awaitState(c *City, district, id, state string) {
	c.T.Helper()
	isStored := func() bool {
		loaded, err := c.Store.Load(c.T.Context(), []store.Key{record.CaseKey(district, id)})
		if err != nil {
			return false
		}
		folded, err := record.Fold(&loaded[0])
		return err == nil && folded.Case.State == state
	}

	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		doc, err := c.InDistrict(district).Case(c.T.Context(), id)
		if err == nil && isStored() {
			return
		}
		if time.Now().After(deadline) {
			c.T.Fatalf("a case of %s is not stored in %q; it shows %q: %v", district, state, doc.State, err)
		}
	}
}

// The office is asked on Monday at 09:00, and has until Wednesday at 09:00. Two hours after that it gets until the close
// of Thursday, which is 15 hours more. Its first step was due on Tuesday at 09:00, and so is now due on Wednesday at 17:00.
func TestChildRequestExtendedAfterItsDueDateIsStillShownAsLate(t *testing.T) {
	c := emptyCity(t)
	c.Load(officeFile("survey", "province"))
	c.Load(officeFile("ward", "commune", `survey: ["survey:field"]`))
	adoptIn(c, "ward", boundaryTable)
	Must(t, c.Advance(t.Context(), Monday))
	id := openBoundary(c, "ward")
	moveIn(c, "ward", id, "prepare", "hung")

	Must(t, c.Advance(t.Context(), march(4, 11)))
	values := map[string]any{"request": "measure", "due": "2026-03-05", "reason": "They need more time"}
	extension := engine.Command{Event: engine.ExtendRequest, Actor: "son", Input: values}
	Must(t, ErrOf(c.InDistrict("ward").Do(t.Context(), id, extension)))
	Must(t, c.RunOnce(t.Context()))

	request := c.Row("ward", id).Children[0].ID
	if got := dueDatesOf(c.CaseOf("ward", id)); got != "measure until Thu 5 17:00, of Tue 10 17:00" {
		t.Errorf("the case: %s", got)
	}
	if got := dueDatesOf(c.CaseOf("survey", request)); got != "measure until Wed 4 17:00, of Thu 5 17:00" {
		t.Errorf("the request: %s", got)
	}

	Must(t, c.Advance(t.Context(), march(5, 9)))
	moveIn(c, "survey", request, "measure", "tam")
	Must(t, c.Advance(t.Context(), march(5, 15)))
	moveIn(c, "survey", request, "confirm", "thu")
	Must(t, c.RunOnce(t.Context()))

	answered := c.CaseOf("survey", request)
	if got := answered.Timeline.ResultText; got != "2 h early, but it had missed an earlier due date by 2 h" {
		t.Errorf("the request was answered %q", got)
	}
	if answered.Title != "Measure the parcel, for “Boundary of a parcel”" {
		t.Errorf("the request has the title %q", answered.Title)
	}

	// The hour by which the first step missed its new date is a part of the ward's wait.
	if row := c.CaseOf("ward", id).Children[0].Breakdown.Steps[1]; row.OverrunSeconds != 3600 || strings.Contains(row.Note, "does not count towards anyone's share") {
		t.Errorf("the rest of the first step is %+v", row)
	}
}
