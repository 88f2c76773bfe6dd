package finding_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] for the notation of stories.

// looping returns the standard indicator set, reduced to the indicators of circulation.
func looping(t testing.TB) string {
	all := standard(t)
	from, to := strings.Index(all, "  # Circulation:"), strings.Index(all, "  # Stagnation:")
	if from < 0 || to < from {
		t.Fatal("the standard framework is not in its sections")
	}
	return all[:to]
}

// newTask returns a world with the procedure "task" and several units. Each unit is written "unit division level role",
// and has the officers "unit" and "unit2".
func newTask(t testing.TB) *world {
	w := newWorld(t, "task", looping(t))
	w.file = organisation.File{District: "d1"}
	f := &w.file
	bound := map[string]*organisation.Binding{}
	for _, role := range []string{"office", "lead", "department", "head"} {
		bound[role] = &organisation.Binding{Role: role}
	}
	for _, line := range []string{
		"office centre commune office", "head centre commune head", "dept dept province department",
		"a east commune lead", "b west commune lead", "c west commune lead", "d east commune lead", "e east commune lead",
	} {
		x := strings.Fields(line)
		f.Units = append(f.Units, organisation.Unit{ID: x[0], Division: x[1], Level: x[2], Head: x[0], Officers: []organisation.Officer{
			{ID: x[0], Roles: []string{x[3]}}, {ID: x[0] + "2", Roles: []string{x[3]}},
		}})
		bound[x[3]].Units = append(bound[x[3]].Units, x[0])
	}
	for _, b := range bound {
		f.Roles = append(f.Roles, *b)
	}
	// The officer "a" also has the head's role. The officer "e" substitutes for "a" for one week.
	f.Units[1].Officers = append(f.Units[1].Officers, organisation.Officer{ID: "a", Roles: []string{"head"}})
	f.Leave = []organisation.Leave{{Officer: "a", From: calendar.DateOf(2026, 3, 9), To: calendar.DateOf(2026, 3, 13), Substitute: "e"}}
	var err error
	if w.org, err = (*organisation.Timeline)(nil).With(7, at("01/01/2025 00:00"), calendar.Vietnam.Zone(), f.Facts()); err != nil {
		t.Fatal(err)
	}
	return w
}

// wantAll compares all findings, written as "indicator passes: units".
func (w *world) wantAll(want ...string) {
	w.t.Helper()
	var got []string
	for _, f := range w.findings() {
		line := fmt.Sprint(f.Indicator, " ", f.Count, ":")
		for _, p := range f.Parties {
			line += " " + p.Unit
		}
		got = append(got, line)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("findings (-want +got):\n%s", diff)
	}
}

// begun is a task that came to unit a on a Monday morning.
const begun = `
	02/03/2026 08:00 office open
	02/03/2026 08:05 office place unit=a`

// Each scenario lists exactly the findings that it must produce. Those without any are
// honest, or look the same in a journal. A finding without units is a loop or a long route.
func TestRepeatedHandoversGiveBuckPassingFindingsExceptInLegitimateScenarios(t *testing.T) {
	for name, c := range map[string]struct{ story, want string }{
		"a slip of the hand, three times taken back": {begun + `
			03/03/2026 08:00 a not_ours reason competent=b
			03/03/2026 08:05 a take_back
			03/03/2026 09:00 a not_ours reason competent=b
			03/03/2026 09:05 a take_back
			03/03/2026 10:00 a not_ours reason competent=b
			03/03/2026 10:05 a take_back`, ""},
		"J13: two units, through the office that assigns": {`
			03/03/2025 08:00 office open
			03/03/2025 08:00 office place unit=a
			05/03/2025 10:00 a not_ours reason competent=b
			05/03/2025 10:30 office place unit=b
			07/03/2025 16:00 b not_ours reason competent=a
			10/03/2025 09:00 office place unit=a`, ""},
		"a ruling came before it went to the same unit again": {`
			03/03/2025 08:00 office open
			03/03/2025 08:00 office place unit=a
			05/03/2025 10:00 a not_ours reason
			05/03/2025 10:30 office place unit=b
			07/03/2025 15:00 b record position
			07/03/2025 16:00 b not_ours reason
			10/03/2025 09:00 office place unit=a`, ""},
		"in a circle": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			05/03/2026 09:00 b forward unit=d reason
			09/03/2026 09:00 d forward unit=a reason`, "ping-pong 3:"},
		"four eyes: two corrections": {begun + `
			05/03/2026 09:00 a submit draft
			05/03/2026 10:00 head send_back reason
			05/03/2026 10:03 a submit
			05/03/2026 14:00 head send_back reason
			05/03/2026 15:00 a submit
			05/03/2026 16:00 head sign
			12/03/2026 09:00 office stamped`, ""},
		"four eyes: the third correction": {begun + `
			05/03/2026 08:00 a claim
			05/03/2026 09:00 a submit draft
			05/03/2026 09:30 head claim
			05/03/2026 10:00 head send_back reason
			05/03/2026 10:30 a claim
			05/03/2026 11:00 a submit draft
			05/03/2026 13:30 head claim
			05/03/2026 14:00 head send_back reason
			05/03/2026 14:30 a claim
			05/03/2026 15:00 a submit draft
			05/03/2026 15:30 head claim
			05/03/2026 16:00 head send_back reason
			05/03/2026 16:30 a claim`, "ping-pong 3: head"},
		"returned three times": {begun + `
			03/03/2026 09:00 a not_ours reason
			04/03/2026 09:00 office place unit=a
			05/03/2026 09:00 a not_ours reason
			06/03/2026 09:00 office place unit=a
			09/03/2026 09:00 a not_ours reason`, "ping-pong 3: a"},
		"returned twice to the office, and once from elsewhere": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b not_ours reason
			05/03/2026 09:00 office place unit=b
			06/03/2026 09:00 b not_ours reason
			09/03/2026 09:00 office place unit=b
			10/03/2026 09:00 b not_ours reason`, "ping-pong 3: b"},
		"forwarded back and forth": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b forward unit=a reason
			05/03/2026 09:00 a forward unit=b reason
			06/03/2026 09:00 b forward unit=a reason
			09/03/2026 09:00 a forward unit=b reason
			10/03/2026 09:00 b forward unit=a reason`, "ping-pong 3: a\nping-pong 3: b"},
		"there and back the same way": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b forward unit=c reason
			05/03/2026 09:00 c forward unit=b reason
			06/03/2026 09:00 b forward unit=a reason`, "ping-pong 4:"},
		"forwarded up without work, twice": {begun + `
			03/03/2026 09:00 a forward unit=dept reason
			17/03/2026 09:00 dept forward unit=a reason
			18/03/2026 09:00 a forward unit=dept reason`, "ping-pong 2: a\nping-pong 1: dept"},
		"a declared disagreement": {begun + `
			03/03/2026 09:00 a record position
			03/03/2026 09:10 a forward unit=dept reason
			05/03/2026 09:00 dept forward unit=a reason`, ""},
		"a lawful transfer": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			13/03/2026 09:00 b submit draft`, ""},
		"a transfer that comes back": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b forward unit=a reason`, "ping-pong 2:"},
		"a transfer that goes on": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b forward unit=c reason`, ""},
		"a transfer that comes back with an answer": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b record position
			04/03/2026 09:10 b forward unit=a reason`, ""},
		"hot potato": {begun + `
			02/03/2026 08:30 a forward unit=b reason
			02/03/2026 09:00 b forward unit=c reason
			02/03/2026 09:30 c forward unit=d reason`, "passed-on 3:"},
		"only one of three works": {begun + `
			02/03/2026 08:30 a forward unit=b reason
			02/03/2026 09:00 b record position
			02/03/2026 09:05 b forward unit=c reason
			02/03/2026 09:30 c forward unit=d reason`, ""},
		"returned unread, and again": {begun + `
			02/03/2026 08:20 a not_ours reason
			02/03/2026 10:00 office place unit=a
			02/03/2026 10:10 a not_ours reason`, ""},
		"returned at once, with a written position": {begun + `
			02/03/2026 08:20 a not_ours reason
			02/03/2026 10:00 office place unit=a
			02/03/2026 10:05 a record position
			02/03/2026 10:10 a not_ours reason`, ""},
		"clicked on": {begun + `
			02/03/2026 08:07 a submit`, ""},
		"a refusal proposed at once, with its reason": {begun + `
			02/03/2026 08:07 a propose_refusal reason`, ""},
		"read, then passed on": {begun + `
			02/03/2026 11:07 a submit`, ""},
		"signed at once": {begun + `
			02/03/2026 11:07 a submit
			02/03/2026 11:08 head sign
			12/03/2026 09:00 office stamped`, ""},
		"taking turns after one correction": {begun + `
			03/03/2026 09:00 a claim
			03/03/2026 10:00 a show
			03/03/2026 12:00 a2 redo reason
			03/03/2026 13:00 a2 claim
			03/03/2026 13:10 a2 release
			03/03/2026 13:20 a claim
			03/03/2026 13:30 a release
			03/03/2026 13:40 a2 claim
			03/03/2026 13:50 a2 release
			03/03/2026 14:00 a claim
			03/03/2026 14:10 a release
			03/03/2026 14:20 a2 claim`, ""},
		"two divisions, through several units": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			04/03/2026 09:00 b forward unit=d reason
			05/03/2026 09:00 d forward unit=c reason
			06/03/2026 09:00 c forward unit=a reason
			09/03/2026 09:00 a forward unit=b reason`, "ping-pong 2: a"},
		"one step, several units": {begun + `
			03/03/2026 09:00 a ask reason
			04/03/2026 09:00 dept answer reason
			05/03/2026 09:00 a submit draft
			05/03/2026 10:00 head send_back reason
			05/03/2026 11:00 a submit draft
			05/03/2026 14:00 head send_back reason`, ""},
		"two runs with work between them": {begun + `
			03/03/2026 09:00 a forward unit=b reason
			03/03/2026 10:00 b forward unit=c reason
			03/03/2026 11:00 c record position
			04/03/2026 09:00 c forward unit=d reason
			04/03/2026 10:00 d forward unit=dept reason`, ""},
		"a return that is relayed": {begun + `
			03/03/2026 09:00 a ask reason position
			04/03/2026 09:00 dept answer reason
			04/03/2026 10:00 a not_ours reason`, ""},
		"a plan that goes round": {begun + `
			03/03/2026 09:00 a ask reason position
			04/03/2026 09:00 dept answer reason
			05/03/2026 09:00 a ask reason position
			06/03/2026 09:00 dept answer reason
			09/03/2026 09:00 a ask reason position`, ""},
		"leave and a substitute": {begun + `
			03/03/2026 09:00 a claim
			10/03/2026 10:00 e show
			10/03/2026 11:00 a2 claim
			11/03/2026 12:00 a2 redo reason
			12/03/2026 13:00 e claim
			12/03/2026 14:00 e show
			13/03/2026 15:00 a2 claim
			13/03/2026 16:00 a2 fine`, ""},
		"release, claim and assignment": {begun + `
			03/03/2026 09:00 a claim
			03/03/2026 10:00 a release
			03/03/2026 11:00 a2 claim
			03/03/2026 12:00 a2 release
			03/03/2026 13:00 a claim
			03/03/2026 14:00 a assign officer=a2
			03/03/2026 15:00 a assign officer=a
			03/03/2026 16:00 a assign officer=a2`, "ping-pong 3: a"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTask(t)
			w.play(c.story)
			var want []string
			if c.want != "" {
				want = strings.Split(c.want, "\n")
			}
			w.wantAll(want...)
		})
	}
}

// The officer who appraised a case may not sign it, even after a promotion. Another officer signs, and nothing is
// found.
func TestDraftAuthorIsRefusedAsSignerAndSigningByUnitHeadCausesNoFinding(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		06/03/2026 09:00 a submit draft`)
	var refusal *casefile.Refusal
	if err := w.execute(w.command("a sign"), at("06/03/2026 10:00")); !errors.As(err, &refusal) || refusal.Code != casefile.CodeSeparation {
		t.Fatalf("sign by the author of the draft = %v; want a refusal with CodeSeparation", err)
	}
	w.do("06/03/2026 11:00 head sign")
	w.wantAll()
}

// Units that are abolished overnight hand their cases on because they must.
func TestHandoverFromAbolishedUnitIsNotBuckPassing(t *testing.T) {
	w := newTask(t)
	w.play(begun)
	for i, unit := range []string{"a", "b", "c"} {
		next := string(unit[0] + 1)
		w.reorganise(fmt.Sprintf("0%d/03/2026 00:00", i+3), func(f *organisation.File) {
			for j := range f.Roles {
				f.Roles[j].Units = slices.DeleteFunc(slices.Clone(f.Roles[j].Units), func(u string) bool { return u == unit })
			}
		})
		w.do(fmt.Sprintf("0%d/03/2026 08:00 %s forward unit=%s reason", i+3, unit, next))
	}
	w.wantAll()
}

func TestRepeatedForwardingAroundFourUnitsGivesOnePingPongFindingPerUnit(t *testing.T) {
	w := newTask(t)
	w.do("02/03/2026 08:00 office open")
	w.do("02/03/2026 08:05 office place unit=a")
	now := at("03/03/2026 09:00")
	for range 5 {
		for _, line := range []string{"a forward unit=b reason", "b forward unit=c reason", "c forward unit=e reason", "e forward unit=a reason"} {
			now = now.Add(time.Minute)
			if err := w.execute(w.command(line), now); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.wantAll("ping-pong 5: b", "ping-pong 5: c", "ping-pong 5: a", "ping-pong 5: e")
}

func TestRepeatedForwardingBetweenTwoUnitsGivesOnePingPongFindingPerUnit(t *testing.T) {
	w := newTask(t)
	w.do("02/03/2026 08:00 office open")
	w.do("02/03/2026 08:05 office place unit=a")
	now := at("02/03/2026 08:10")
	for range 9 {
		for _, line := range []string{"a forward unit=b reason", "b forward unit=a reason"} {
			now = now.Add(time.Minute)
			if err := w.execute(w.command(line), now); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.wantAll("ping-pong 9: a", "ping-pong 9: b")
}

func TestThirdSendBackIsReportedAsPingPongDespiteManyHandoversInBetween(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		03/03/2026 09:00 a submit draft
		03/03/2026 10:00 head send_back reason
		04/03/2026 09:00 a submit draft
		04/03/2026 10:00 head send_back reason`)
	now := at("05/03/2026 08:00")
	for range 6 {
		for _, line := range []string{"a record position", "a forward unit=b reason", "b record position", "b forward unit=a reason"} {
			now = now.Add(time.Hour)
			if err := w.execute(w.command(line), now); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.play(`
		10/03/2026 09:00 a submit draft
		10/03/2026 10:00 head send_back reason`)
	w.wantAll("ping-pong 6: a", "ping-pong 6: b", "ping-pong 3: head")
}

// The officer who opens a case has seen it and may send it on at once.
func TestForwardingRightAfterOpeningIsNotBuckPassing(t *testing.T) {
	w := newWorld(t, "policy", looping(t))
	w.play(`
		04/03/2026 08:00 ward open
		04/03/2026 08:01 ward send`)
	w.wantAll()
}

func TestReturnRefusedByLoopPolicyIsReportedAsPingPong(t *testing.T) {
	w := newWorld(t, "policy", looping(t))
	w.play(`
		04/03/2026 08:00 ward open
		04/03/2026 09:00 ward send
		06/03/2026 15:00 branch return reason
		10/03/2026 10:00 ward send`)
	if err := w.execute(w.command("branch return reason"), at("13/03/2026 11:00")); err == nil {
		t.Fatal("a second return was accepted")
	}
	w.wantAll("ping-pong 1: branch")
}
