package behaviour

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/internal/apicall"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// assigningWard assigns cases to officers automatically in each unit. The file lists the officers out of order, and Am
// is on leave.
const assigningWard = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, assignment: least_loaded, officers: {binh: [desk], an: [desk], am: [desk]}}
  annex: {title: Điểm phụ | Annex, assignment: least_loaded, officers: {yen: [desk], xuan: [desk]}}
  office: {title: Văn phòng | Office, head: chi, assignment: least_loaded, officers: {chi: [boss], binh: [boss]}}
roles: {desk: [desk, annex], boss: [office], police: ["police:hq"]}
procedures: {permit: {version: 1}, secret: {version: 1}}
leave: [{officer: am, from: "2026-03-02", to: "2026-03-31"}]
`

// assigningCity is a city with assigningWard. Its permit goes to the step "sign" automatically when the step "check"
// expires.
type assigningCity struct{ *City }

func newAssigningCity(t *testing.T) assigningCity {
	const timeout = "      skip: {title: Bỏ qua | Skip, after: expiry, to: sign}\n"
	texts := map[string]string{
		"permit":  Replaced(ProcedureTexts["permit"], "      consult:", timeout+"      consult:"),
		"secret":  Replaced(ConfidentialPermit, "procedure: permit", "procedure: secret"),
		"opinion": ProcedureTexts["opinion"],
	}
	c := OpenCity(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  procedures.Calendar,
		Procedures: func(name string) ([]byte, error) { return []byte(texts[name]), nil },
	})
	c.Load(assigningWard)
	c.Load(Police)
	return assigningCity{c}
}

// deskOpening opens a permit at the main desk.
func deskOpening(commandID string) engine.Opening {
	opening := PermitOpening(commandID)
	opening.Input[engine.KeyUnit] = "desk"
	return opening
}

// open opens a case, and checks that it is assigned to the officer want.
func (c assigningCity) open(opening engine.Opening, want string) string {
	c.T.Helper()
	opened, err := c.OpenCase(c.T.Context(), opening)
	Must(c.T, err)
	c.wantOfficer(opened, want)
	return opened.Case
}

func (c assigningCity) wantOfficer(result engine.Result, want string) {
	c.T.Helper()
	if got := entryOf(result).Assignee.Officer; got != want {
		c.T.Errorf("after %s, the officer is %q, want %q", entryOf(result).Event, got, want)
	}
}

func TestCaseIsAssignedToLeastLoadedOfficer(t *testing.T) {
	for name, isSummarised := range map[string]bool{"from journals": false, "from summaries": true} {
		t.Run(name, func(t *testing.T) {
			c := newAssigningCity(t)
			var ids []string
			for _, want := range []string{"an", "binh", "an", "binh"} {
				ids = append(ids, c.open(deskOpening(""), want))
				if isSummarised {
					Must(t, c.RunOnce(t.Context()))
				}
			}

			c.MustDo(ids[1], "withdraw", "binh", Monday)
			c.open(deskOpening(""), "binh")
			c.CheckAudit()
		})
	}
}

func TestColleagueCanTakeOverAutomaticallyAssignedCase(t *testing.T) {
	c := newAssigningCity(t)
	id := c.open(deskOpening(""), "an")
	if assignee := c.CaseOf("ward", id).Assignee; !assignee.AutoAssigned || assignee.Returned {
		t.Errorf("the holder is %+v", assignee)
	}
	if work := c.CaseIDs(view.Query{Mine: "binh"}); len(work) != 1 {
		t.Errorf("a colleague may take over %q", work)
	}

	// Binh would win the tie in the office, but may not sign what he has passed.
	passed := c.MustDo(id, "pass", "binh", Monday.Add(time.Hour))
	c.wantOfficer(passed, "chi")
	if entryOf(passed).TakenFrom != "an" {
		t.Errorf("the case is taken from %q", entryOf(passed).TakenFrom)
	}

	// A returned case goes to the officer who worked on it, although automatic assignment would choose An.
	back := engine.Command{Event: "back", Actor: "chi", Input: map[string]any{engine.KeyReason: "thiếu"}}
	returned, err := c.Do(t.Context(), id, back)
	Must(t, err)
	if assignee := entryOf(returned).Assignee; assignee.Officer != "binh" || !assignee.Returned || assignee.AutoAssigned {
		t.Errorf("the case goes back to %+v", assignee)
	}
	c.CheckAudit()
}

func TestOfficerIsAutoAssignedWhenCaseIsOpenedForwardedOrMovedToNextStep(t *testing.T) {
	c := newAssigningCity(t)

	named := deskOpening("")
	named.Input[engine.KeyOfficer] = "binh"
	if id := c.open(named, "binh"); !c.Row("ward", id).Assignee.IsLocked() {
		t.Error("a named officer's case is not locked")
	}

	online := deskOpening("")
	online.Actor = engine.ActorApplicant
	id := c.open(online, "an")

	forward := engine.Command{
		Event: engine.Forward, Actor: "an",
		Input: map[string]any{"unit": "annex", engine.KeyReason: "gần"},
	}
	forwarded, err := c.Do(t.Context(), id, forward)
	Must(t, err)
	c.wantOfficer(forwarded, "xuan")

	// Binh's case at the desk also counts towards his workload in the office. A case that waits for the applicant is
	// assigned to no officer.
	c.wantOfficer(c.MustDo(id, "pass", "xuan", Monday), "chi")
	c.wantOfficer(c.MustDo(id, "sign", "chi", Monday), "")
	c.CheckAudit()
}

func TestTimeoutTransitionAssignsCaseToUnitWithoutChoosingOfficer(t *testing.T) {
	c := newAssigningCity(t)
	first := c.open(deskOpening(""), "an")
	Must(t, c.RunOnce(t.Context()))

	// By Thursday the first case has timed out and left An, although that transition is not stored yet.
	later := deskOpening("")
	later.At = Monday.AddDate(0, 0, 3)
	c.open(later, "an")

	if assignee := c.CaseOf("ward", first).Assignee; assignee.Unit != "office" || assignee.Officer != nil {
		t.Errorf("after its timeout, the case is held by %+v", assignee)
	}
}

func TestConfidentialCaseIsNotAutoAssignedAndDoesNotCountTowardsOfficersWorkload(t *testing.T) {
	c := newAssigningCity(t)
	secret := deskOpening("")
	secret.Procedure = "secret"
	c.MustDo(c.open(secret, ""), engine.Claim, "an", Monday)

	c.MustDo(c.open(deskOpening(""), "an"), "withdraw", "an", Monday)
	Must(t, c.RunOnce(t.Context()))
	c.open(deskOpening(""), "an")
}

func TestRetriedOpeningKeepsAutomaticallyAssignedOfficer(t *testing.T) {
	c := newAssigningCity(t)
	first := c.open(deskOpening("first"), "an")
	if again := c.open(deskOpening("first"), "an"); again != first {
		t.Errorf("the retry has opened %s", again)
	}
	c.open(deskOpening("second"), "binh")
}

func TestSimultaneousCasesAreSpreadAcrossOfficers(t *testing.T) {
	c := newAssigningCity(t)
	results, failures := Together(10, func(int) (engine.Result, error) { return c.OpenCase(t.Context(), deskOpening("")) })
	for _, err := range failures {
		Must(t, err)
	}

	load := map[string]int{}
	for _, result := range results {
		load[entryOf(result).Assignee.Officer]++
	}
	if load["an"] != 5 || load["binh"] != 5 {
		t.Errorf("the cases go to %v", load)
	}
}

func TestJournalReplayAcceptsAnyEligibleOfficerAsAutomaticAssignee(t *testing.T) {
	c := newAssigningCity(t)
	id := c.open(deskOpening(""), "an")
	before := c.Row("ward", id)
	entry := entryOf(c.MustDo(id, "pass", "an", Monday))

	node := apicall.Unwrap(c.Engine).Node
	state, err := node.ConfigLogs.Refresh(t.Context(), "ward")
	Must(t, err)
	machine, err := node.Machines.Of(t.Context(), before)
	Must(t, err)

	// Yen has no post in the office, so an entry that names her is not reproduced.
	for recorded, want := range map[string]string{"binh": "binh", "chi": "chi", "yen": ""} {
		entry.Assignee.Officer = recorded
		var replayed decider.Decision
		cmd := decider.CommandOf(machine, before, &entry)
		Must(t, decider.DecideIn(machine, state, state.Timeline, before, cmd, entry.At, &replayed))
		if got := replayed.After().Assignee.Officer; got != want {
			t.Errorf("an assignment to %s is replayed as one to %q", recorded, got)
		}
	}
}

func TestUnknownAssignmentRuleGivesDiagnostic(t *testing.T) {
	c := newAssigningCity(t)
	_, err := c.TryLoad(Replaced(assigningWard, "least_loaded", "in_turn"), admin.LoadOptions{})
	if err == nil || !strings.Contains(err.Error(), "C04") {
		t.Errorf("the load gives %v", err)
	}
}
