package passing

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// See [matter.play] for the notation of stories.

// Stories for playMatter. Sam heads the ward, Hal heads Land, and Ray heads Roads.
const (
	misrouted    = "1 lea forward unit=roads reason; 2 ray forward unit=parks reason"
	longRoute    = misrouted + "; 3 pam forward unit=water reason"
	loopOfUnits  = "1 lea forward unit=roads reason; 2 ray forward unit=land reason"
	bothRepeated = loopOfUnits + "; 3 lea forward unit=roads reason; 4 ray forward unit=land reason"
	loopOfWards  = "2 lea case.transfer district=south reason; 4 south/lea case.transfer district=north reason"
)

func TestLongOrCircularRouteIsReportedAsNoteThatBlamesNobody(t *testing.T) {
	for _, c := range []struct {
		story, indicator, title string
		inLoop                  int64
	}{
		{loopOfUnits, "ping-pong", "Loop", 1},
		{loopOfWards, "ping-pong", "Loop", 1},
		{longRoute, "passed-on", "Long route", 0},
	} {
		m := playMatter(t, c.story)
		found := m.passing(i18n.EN)
		if len(found) != 1 {
			t.Fatalf("%s: found %+v, want one note", c.story, found)
		}
		f := found[0]
		isNote := f.Severity == finding.Note && len(f.Parties) == 0 && f.WorkingSeconds == 0
		if !isNote || f.Indicator != c.indicator || f.Title != c.title {
			t.Errorf("%s: found %+v, want a note %q of %s", c.story, f, c.title, c.indicator)
		}

		var inLoop int64
		for _, district := range m.audit().Figures {
			inLoop += district.InLoop
		}
		if inLoop != c.inLoop {
			t.Errorf("%s: %d cases are in a loop, want %d", c.story, inLoop, c.inLoop)
		}
	}
}

func TestForwardingFindingIsListedForManagerAboveBothUnits(t *testing.T) {
	const headForwards = loopOfUnits + "; 3 sam forward unit=roads reason"
	for _, c := range []struct{ name, story, found, heads string }{
		{"a misrouted case", misrouted, "", ""},
		{"a long route", longRoute, "passed-on", ""},
		{"a late forward", "25 lea forward unit=roads reason", "passed-on land/lea", "north/sam"},
		{"a loop", loopOfUnits, "ping-pong", "north/sam"},
		{"the common head forwards it", headForwards, "ping-pong", ""},
		{"the common head assigns it", loopOfUnits + "; 3 sam assign officer=lou", "ping-pong", ""},
		{"the head of one side assigns it", loopOfUnits + "; 3 hal assign officer=lou", "ping-pong", "north/sam"},
		{"a move within the state", loopOfUnits + "; 3 lea mark plan=2", "ping-pong", "north/sam"},
		{"it changes state", loopOfUnits + "; 3 lea submit", "ping-pong", ""},
		{"it is sent back again", headForwards + "; 4 ray forward unit=land reason", "ping-pong roads/ray", "north/sam"},
		{"a loop between wards", loopOfWards, "ping-pong", "north/sam"},
		{"assigned after a loop between wards", loopOfWards + "; 5 sam assign officer=lou", "ping-pong", "north/sam"},
		{"moved after a loop between wards", loopOfWards + "; 5 lea submit", "ping-pong", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := playMatter(t, c.story)
			if got := summarise(m.passing(i18n.EN)); got != c.found {
				t.Errorf("found %q, want %q", got, c.found)
			}
			if got := m.headsWhoFollowUp(); got != c.heads {
				t.Errorf("the case is on the lists of %q, want %q", got, c.heads)
			}
			m.audit()
		})
	}
}

func TestUnitHeadCanForwardSubordinatesCaseOnlyBetweenUnitsTheyOversee(t *testing.T) {
	m := playMatter(t, loopOfUnits)
	// Hal now oversees Parks too, but still not Roads.
	m.load(strings.Replace(fmt.Sprintf(wardOfMatter, "north"), "Parks, parent: board", "Parks, parent: land", 1))
	m.play("3 lea claim") // or Hal could forward it as her colleague

	for _, c := range []struct {
		actor, unit string
		isAllowed   bool
	}{{"ray", "roads", false}, {"hal", "roads", false}, {"hal", "parks", true}, {"sam", "roads", true}} {
		input := map[string]any{engine.KeyUnit: c.unit, engine.KeyReason: "It is theirs"}
		forward := engine.Command{Event: engine.Forward, Actor: c.actor, Input: input}
		_, err := m.engine.Operator().Do(t.Context(), m.number, forward)
		if c.isAllowed {
			m.must(err)
		} else if !errors.Is(err, errs.ErrRefused) {
			t.Errorf("%s forwards to %s: got %v, want a refusal", c.actor, c.unit, err)
		}
	}
	m.audit()
}

func TestForwardByManagerOfBothUnitsIsNotBuckPassingEvenAsMemberOfOne(t *testing.T) {
	m := playMatter(t, loopOfUnits)
	m.load(strings.Replace(fmt.Sprintf(wardOfMatter, "north"), "lou: [examiner]", "lou: [examiner], sam: [examiner]", 1))
	m.play("3 sam forward unit=roads reason")

	if found, heads := summarise(m.passing(i18n.EN)), m.headsWhoFollowUp(); found != "ping-pong" || heads != "" {
		t.Errorf("found %q on the lists of %q, want a loop that names nobody and is on no list", found, heads)
	}
}

func TestManagerCanAskExplanationFromOfficerWhoOnlyForwardedOrReleasedCase(t *testing.T) {
	for name, story := range map[string]string{
		"forwarded":                    "25 lea forward unit=roads reason",
		"released":                     "25 lea release",
		"forwarded before a colleague": loopOfUnits + "; 3 hal assign officer=lou; 4 lou forward unit=roads reason",
	} {
		t.Run(name, func(t *testing.T) {
			playMatter(t, story+"; 26 sam ask_explanation officer=lea reason").audit()
		})
	}
}

func TestAnswerToPingPongFindingSettlesOnlyAnsweringOfficersFinding(t *testing.T) {
	// Lea gets the case with entry 1, and Ray with entry 3. The empty id lets the engine choose the finding.
	for _, id := range []string{"", "ping-pong:3@roads/ray", "ping-pong:1"} {
		m := playMatter(t, bothRepeated)
		answer := engine.Command{Event: engine.AnswerFinding, Actor: "ray", Input: m.inputs([]string{"reason"})}
		answer.Finding = id
		_, err := m.engine.Operator().Do(t.Context(), m.number, answer)
		m.must(err)

		isAnswered := map[string]bool{}
		for _, f := range m.passing(i18n.EN) {
			isAnswered[f.ID] = f.IsAnswered
		}
		if got, want := fmt.Sprint(isAnswered), "map[ping-pong:1@land/lea:false ping-pong:3@roads/ray:true]"; got != want {
			t.Errorf("after answering %q: got %s, want %s", id, got, want)
		}

		item := m.show(i18n.EN).FindingGroup
		if !slices.Equal(item.Asked, []string{"lea (Land)"}) || len(item.Further) != 1 {
			t.Errorf("after answering %q: got %+v, want both messages and that Lea owes an answer", id, item)
		}
		if got := m.headsWhoFollowUp(); got != "north/sam" {
			t.Errorf("after answering %q: the case is on the lists of %q, want Sam's", id, got)
		}
	}
}

func TestFindingIsSettledOnlyOnceEveryNamedManagersAnswerIsAccepted(t *testing.T) {
	// The answers are entries 8 and 9.
	const answered = "1 hal assign officer=hal; 2 hal forward unit=roads reason; 3 ray forward unit=land reason; " +
		"4 hal forward unit=roads reason; 5 ray forward unit=land reason; " +
		"6 hal answer_finding reason; 7 ray answer_finding reason; "
	for reviews, want := range map[string]auditview.Passed{
		"8 sam accept_answer answer=8":                               {BuckPassing: 1},
		"8 sam accept_answer answer=8; 9 sam accept_answer answer=9": {Explained: 1},
	} {
		if got := playMatter(t, answered+reviews).audit().Passed; got != want {
			t.Errorf("%s: got %+v, want %+v", reviews, got, want)
		}
	}
}

func TestAcceptedAnswerOfBlamedUnitDoesNotSettleFindingAgainstOtherUnit(t *testing.T) {
	// Lea and Lou each forward the case once, so Land is named as a unit. The answers are entries 8 and 9.
	const answered = loopOfUnits + "; 3 hal assign officer=lou; 4 lou forward unit=roads reason; " +
		"5 ray forward unit=land reason; 6 hal answer_finding reason; 7 ray answer_finding reason; " +
		"8 sam accept_answer answer=8"
	for review, want := range map[string]auditview.Passed{
		"":                               {BuckPassing: 1},
		"; 9 sam accept_answer answer=9": {Explained: 1},
	} {
		m := playMatter(t, answered+review)
		if got := summarise(m.passing(i18n.EN)); got != "ping-pong land ping-pong roads/ray" {
			t.Fatalf("found %q, want that Land and Ray are named", got)
		}
		if got := m.audit().Passed; got != want {
			t.Errorf("%s: got %+v, want %+v", review, got, want)
		}
	}
}

// headsWhoFollowUp returns the heads of both wards whose follow-up lists are not empty.
func (m *matter) headsWhoFollowUp() string {
	var heads []string
	for _, district := range []string{"north", "south"} {
		for _, head := range []string{"sam", "hal", "ray"} {
			client := m.engine.As(view.Identity{District: district, Officer: head})
			list, err := client.Cases(m.Context(), view.Query{Report: view.ReportFilter{FollowUp: true}})
			m.must(err)
			if len(list.Cases) > 0 {
				heads = append(heads, district+"/"+head)
			}
		}
	}
	return strings.Join(heads, " ")
}

// audit replays all journals, and fails the test unless they are consistent.
func (m *matter) audit() auditview.Audit {
	m.Helper()
	verdict, err := audit.Replay(m.Context(), m.store, audit.Options{})
	m.must(err)
	if !verdict.OK {
		m.Errorf("the audit fails: %+v", verdict)
	}
	return verdict
}
