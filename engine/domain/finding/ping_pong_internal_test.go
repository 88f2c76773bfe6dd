package finding

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// chainOf returns a period for each letter of route, which begins with the entry of that number. An assignee who gets
// the case straight back gets it by a return.
func chainOf(route string) (c chain) {
	for i, assignee := range strings.Split(route, "") {
		period := history.HoldingPeriod{Seq: int64(i + 1), HandoverSeq: int64(i + 1), Assignee: assignee, Unit: "land"}
		if i >= 2 && route[i] == route[i-2] {
			period.Route = history.SentBack
		}
		c = append(c, period)
	}
	return c
}

func TestPingPongReachesBackToThirdAssigneeOrToProgressAfterReturn(t *testing.T) {
	for _, c := range []struct {
		route          string
		progress       int64
		asSent, asBack int // its length if the last handover is taken to send the case out, or back
	}{
		{"A", 0, 0, 0},
		{"AB", 0, 1, 0},
		{"CAB", 0, 1, 0},
		{"ABAB", 0, 3, 2},
		{"CABAB", 0, 3, 2},
		{"ABAB", 3, 3, 2},
		{"ABAB", 4, 1, 2},
	} {
		periods := chainOf(c.route)
		periods[len(periods)-1].ProgressSeq = c.progress
		got := [2]int{periods.pingPongLength(false), periods.pingPongLength(true)}
		wantEqual(t, fmt.Sprint(c.route, " with progress in entry ", c.progress), got, [2]int{c.asSent, c.asBack})
	}
}

// The last ping-pong has 2 returns in the handovers from 3 to 7.
func TestPingPongAbsorbsEarlierOneThatOverlapsIt(t *testing.T) {
	for _, c := range []struct {
		name          string
		handovers     []int
		endedAt       int
		earlier, want pingPong
	}{
		{"overlapping", []int{1, 2, 3, 4, 5, 6, 7}, 6, pingPong{count: 3, first: 1}, pingPong{count: 3, first: 1}},
		{"sharing one handover", []int{3, 7}, 3, pingPong{count: 1, first: 1}, pingPong{count: 2, first: 1}},
		{"contained", []int{3, 4, 5, 6, 7}, 6, pingPong{count: 1, first: 4}, pingPong{count: 2, first: 3}},
		{"over before it", []int{1, 2, 3, 7}, 2, pingPong{count: 1, first: 1}, pingPong{count: 2, first: 3}},
	} {
		earlier := make([]pingPong, 8)
		earlier[c.endedAt] = c.earlier
		got := exchange{handovers: c.handovers}.mergePingPongs(pingPong{count: 2, first: 3}, earlier)
		if got != c.want {
			t.Errorf("%s: merged into %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestPingPongBetweenOfficersIsReportedOnlyWithinOneUnitOfForeignSystem(t *testing.T) {
	find := func(route, unitOfB string, machine *procedure.Machine) (parties [][]Party) {
		s := searchIn(t, "rallies", slices.Repeat([]journal.Entry{{At: march(3, 9)}}, len(route))...)
		periods := chainOf(route)
		periods[1].Unit = unitOfB
		s.Machine, s.HoldingPeriods[history.Officers] = machine, periods
		pingPongs{level: history.Officers, returns: 7, worked: 1}.find(s)
		for _, f := range s.loops {
			parties = append(parties, f.Parties)
		}
		return parties
	}
	want := [][]Party{{{Part: Returned, Unit: "land", Officer: "B"}, {Part: Sent, Unit: "land", Officer: "A"}}}
	wantEqual(t, "colleagues", find("ABA", "land", nil), want)
	wantEqual(t, "handed over once more, by way of a third", find("ABACDAB", "land", nil), want)
	wantEqual(t, "two units", find("ABA", "works", nil), nil)
	wantEqual(t, "a case with a procedure", find("ABA", "land", &procedure.Machine{}), nil)
}
