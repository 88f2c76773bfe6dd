package report_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// randomMonth works on kiosk cases at random, hour by hour, and keeps its own count of who had each case.
type randomMonth struct {
	market
	rnd   *rand.Rand
	leave map[string][2]int // the first and last day of March on which an officer is away
	cases []*randomCase
	// seen counts the hours that cases spent in a queue, with an officer on leave, or waiting for an opinion.
	seen map[string]int
}

type randomCase struct {
	id, state, holder string
	opinion           string           // the id of the request that the current step waits for, or ""
	held              map[string]int64 // the seconds that each officer could work on the case
}

var drafters = []string{"gam", "hoa", "lan", "mai"}

func (m *randomMonth) isAway(officer string, day int) bool {
	days := m.leave[officer]
	return days[0] <= day && day <= days[1]
}

// act sends one random command to c. The engine may refuse it, as when an officer acts on a colleague's case.
func (m *randomMonth) act(c *randomCase, at time.Time) {
	officer, events := drafters[m.rnd.IntN(len(drafters))], []string{engine.Claim, engine.Claim, "submit"}
	switch {
	case c.opinion != "":
		m.MustDo(c.opinion, "agree", "em", at)
		c.opinion = ""
		Must(m.T, m.Engine.RunOnce(m.T.Context())) // delivers the answer
		return
	case c.state != "draft":
		officer, events = "dao", []string{engine.Claim, "send_back", "send_back", "grant"}
	case c.holder != "":
		officer, events = c.holder, []string{engine.Release, engine.AskRequest, "submit"}
	}

	cmd := engine.Command{Event: events[m.rnd.IntN(len(events))], Actor: officer, At: at}
	if cmd.Event == "send_back" || cmd.Event == engine.AskRequest {
		cmd = WithInput(cmd, engine.KeyReason, "xem lại")
	}
	if cmd.Event == engine.AskRequest {
		cmd = WithInput(cmd, engine.KeyRequest, "desk")
	}
	if _, err := m.Do(m.T.Context(), c.id, cmd); err != nil {
		if RefusalCode(err) == "" {
			m.T.Fatalf("%s as %s: %v", cmd.Event, cmd.Actor, err)
		}
		return
	}

	if cmd.Event == engine.AskRequest {
		Must(m.T, m.Engine.RunOnce(m.T.Context())) // opens the request
	}
	now := m.CaseOf("town", c.id)
	c.state, c.holder = now.State, Deref(Deref(now.Assignee).Officer)
	if cmd.Event == engine.AskRequest {
		c.opinion = now.Children[len(now.Children)-1].ID
	}
	if now.Outcome != "" {
		c.state = ""
	}
}

// spendHour lets a working hour of the given day pass.
func (m *randomMonth) spendHour(c *randomCase, day int) {
	switch {
	case c.opinion != "":
		m.seen["opinion"]++
	case c.holder == "":
		m.seen["queue"]++
	case m.isAway(c.holder, day):
		m.seen["leave"]++
	default:
		c.held[c.holder] += 3600
	}
}

// run works from Monday 9 to Friday 20 March.
func (m *randomMonth) run() {
	for _, day := range []int{9, 10, 11, 12, 13, 16, 17, 18, 19, 20} {
		for _, hour := range []int{8, 9, 10, 11, 13, 14, 15, 16} {
			for _, c := range m.cases {
				if c.state != "" && m.rnd.IntN(3) == 0 && !m.isAway(c.holder, day) {
					m.act(c, on(3, day, hour))
				}
				if c.state != "" {
					m.spendHour(c, day)
				}
			}
		}
	}
	Must(m.T, m.Engine.Advance(m.T.Context(), on(3, 20, 17)))
}

// ownHours holds an officer's seconds in one case. limits has the time that each turn was given.
type ownHours struct {
	held, overrun int64
	limits        map[int64]bool
}

func hoursInBreakdown(breakdown *view.TimeBreakdown, officer string) ownHours {
	sum := ownHours{limits: map[int64]bool{}}
	for _, step := range breakdown.Steps {
		for _, turn := range step.Turns {
			if Deref(turn.Party.Officer) == officer {
				sum.held += turn.UsedSeconds
				sum.limits[turn.AllowedSeconds] = true
			}
		}
		for _, charge := range step.Charges {
			if Deref(charge.Party.Officer) == officer {
				sum.overrun += charge.Seconds
			}
		}
	}
	return sum
}

// compare checks the items of log that concern c against the case's breakdown, and against the test's own count.
func (m *randomMonth) compare(log *report.WorkLog, c *randomCase) {
	detail := m.CaseOf("town", c.id)
	shown := hoursInBreakdown(detail.Breakdown, log.Officer)
	logged := ownHours{limits: map[int64]bool{}}
	var used float64 // the seconds since the officer last finished a step, because a turn can span several items
	for _, item := range log.Items {
		if item.Case != c.id || item.Step == nil {
			continue
		}
		logged.held += int64(item.Held)
		logged.overrun += int64(item.Overrun)
		if item.Held > 0 {
			logged.limits[int64(Deref(item.Allowed))] = true
		}
		used += item.Held
		if !item.Finished {
			continue
		}
		unused := Deref(item.Allowed) - used
		used = 0
		if item.Due == nil {
			continue
		}

		days := m.leave[log.Officer]
		if unused > 0 && item.Received.Before(on(3, days[0], 8)) && item.Done.After(on(3, days[1], 17)) {
			m.seen["step finished after leave"]++
		}
		// Leave and waits move the due date, so it leaves the officer the time that they did not use.
		if left := detail.Calendar.Between(*item.Done, *item.Due).Seconds(); left < unused {
			m.T.Errorf("%s finished %s with %v seconds unused, but the due date %v leaves %v",
				log.Officer, item.Number, unused, item.Due, left)
		}
		looksLate := detail.Calendar.Between(*item.Due, *item.Done) > 0
		if looksLate && item.Overrun == 0 {
			m.T.Errorf("%s is not charged in %s, but finished at %v what was due at %v",
				log.Officer, item.Number, item.Done, item.Due)
		}
	}

	if logged.held != shown.held || logged.overrun != shown.overrun || !maps.Equal(logged.limits, shown.limits) {
		m.T.Errorf("the log of %s has %+v in case %s, and the breakdown %+v", log.Officer, logged, c.id, shown)
	}
	if want := c.held[log.Officer]; logged.held != want {
		m.T.Errorf("the log of %s has %d seconds in case %s, want %d", log.Officer, logged.held, c.id, want)
	}
	m.seen["overrun"] += int(logged.overrun / 3600)
}

// An officer's work log and the time breakdown of a case must give the officer the same hours. For each seed, three
// drafters each have 1 to 3 days of leave from 10 or 11 March, and work on the cases at random. The last checks make
// sure that the histories are varied enough to test anything.
func TestWorkLogAgreesWithBreakdownsOnRandomHistories(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := randomMonth{market: newKioskMarket(t), rnd: rand.New(rand.NewPCG(seed, 1)), seen: seen}
			m.leave = map[string][2]int{}
			ward := strings.Replace(marketWard, "stall", "kiosk", 1) + "leave:\n"
			for _, officer := range drafters[:3] {
				first := 10 + m.rnd.IntN(2)
				m.leave[officer] = [2]int{first, first + m.rnd.IntN(3)}
				ward += fmt.Sprintf("  - {officer: %s, from: \"2026-03-%d\", to: \"2026-03-%d\"}\n",
					officer, first, m.leave[officer][1])
			}
			m.Load(ward)

			for _, id := range m.fileKiosks(9, 6) {
				m.cases = append(m.cases, &randomCase{id: id, state: "draft", held: map[string]int64{}})
			}
			m.run()

			for _, officer := range append([]string{"dao"}, drafters...) {
				log, err := report.For(m.Client).WorkLog(t.Context(), officer, "2026-03")
				Must(t, err)
				for _, c := range m.cases {
					m.compare(&log, c)
				}
			}
		})
	}

	if seen["step finished after leave"] == 0 {
		t.Error("no step was interrupted by leave and then finished in time, so such a due date is not tested")
	}
	for _, kind := range []string{"queue", "leave", "opinion", "overrun"} {
		if seen[kind] < 20 {
			t.Errorf("the histories have only %d hours of %s, which is too few to test it", seen[kind], kind)
		}
	}
}
