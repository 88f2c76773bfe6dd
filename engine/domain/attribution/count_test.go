package attribution_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
)

// This file is a reference implementation that counts the time of a case minute by minute, as on a tally sheet. It uses
// neither the time breakdown, package history nor the calendar. It reads no journal: the generator records on the sheet
// what it has done. Only who pays for a minute of rework is copied from the breakdown; rework_test.go checks that.

// minute is one working minute of a case.
type minute struct {
	at     int
	reason string
	// party is a unit, an outside body or "backlog". officer is set if the reason is "held".
	party, officer string
	// visit is nil in a gap. Minutes of one gap have the same number.
	visit *visit
	gap   int
	// run is the run of the case timer, or 0 if the timer stood still. extension is what had been added to it by then.
	run, extension int
	// endsInPass is set if the assignee forwarded or released the case after this minute.
	endsInPass bool
	// payer is set if the minute is rework. Payers are charged in the order of their ranks.
	payer string
	rank  int
}

// visit is one stay in a step.
type visit struct {
	step    string
	allowed int
	// run is the latest run of the case timer when the visit began.
	run int
	// requests has those that were open when a wait for opinions began.
	requests []*sheet
	// isRecalled is set for the desk's time after a head has recalled the step from another office.
	isRecalled bool
}

// grant is an extension, with the minutes that the step and the case timer had until then.
type grant struct {
	visit              *visit
	at, allowed, limit int
}

// decision is a ruling. party is "excused" or a unit.
type decision struct {
	from, to      int
	heldBy, party string
}

// sheet is the tally of a case or of a request.
type sheet struct {
	minutes   []minute
	decisions []decision
	grants    []grant
	// askedUnit is set for a request in another district.
	askedUnit string
	// waits are those of its case during which a request was open, in order.
	waits []*visit
}

// tally is minutes by party. Officers have the form "unit/officer".
type tally map[string]float64

func (t tally) total() (sum float64) {
	for _, minutes := range t {
		sum += minutes
	}
	return sum
}

// spread adds an amount in proportion to some weights.
func (t tally) spread(amount float64, weights tally) {
	for party, weight := range weights {
		t[party] += amount * weight / weights.total()
	}
}

// ruled returns a minute after the rulings have been applied to it.
func (s *sheet) ruled(m minute) minute {
	if m.reason == "waiting" || m.reason == "asked" || m.reason == "backlog" {
		return m
	}

	for _, d := range slices.Backward(s.decisions) {
		isSelected := d.heldBy == "" || d.heldBy == m.officer
		if isSelected && d.from <= m.at && m.at < d.to {
			m.reason = "ruled"
			m.party = d.party
			m.officer = ""
			break
		}
	}
	return m
}

// rows groups the minutes before end into the rows of a time breakdown.
func (s *sheet) rows(end int) map[any][]minute {
	type stepOfRun struct {
		step string
		run  int
	}

	rows := map[any][]minute{}
	for _, m := range s.minutes {
		var key any
		switch {
		case m.at >= end || m.reason == "waiting":
			continue
		case m.visit == nil:
			key = m.gap
		case m.reason == "outside" || m.reason == "asked" || m.visit.isRecalled:
			key = m.visit
		default:
			key = stepOfRun{m.visit.step, m.visit.run}
		}
		rows[key] = append(rows[key], s.ruled(m))
	}
	return rows
}

// chargesOf divides the overrun of a row among the parties. Officers are named only if namesOfficers is set.
func (s *sheet) chargesOf(row []minute, namesOfficers bool) tally {
	if row[0].reason == "asked" {
		return s.chargesOfWait(row)
	}

	type holding struct{ unit, officer string }
	allowed := 0
	isBeforePass := false
	var rework []tally
	first, second, others := tally{}, tally{}, tally{}
	held := map[holding]int{}
	for _, m := range slices.Backward(row) {
		if m.visit != nil {
			allowed = max(allowed, m.visit.allowed)
		}
		isBeforePass = isBeforePass || m.endsInPass
		isNamed := m.reason == "held" && namesOfficers

		switch {
		case m.reason == "ruled" || m.reason == "vacant":
			first[m.party]++
		case m.payer != "":
			for len(rework) <= m.rank {
				rework = append(rework, tally{})
			}
			rework[m.rank][m.payer]++
		case isBeforePass && isNamed:
			second[m.party+"/"+m.officer]++
		case isBeforePass:
			second[m.party]++
		case isNamed:
			others[m.party]++
			held[holding{m.party, m.officer}]++
		default:
			others[m.party]++
		}
	}

	allowed = s.minutesCovered(row, allowed)
	overrun := float64(len(row) - allowed)
	charges := tally{}
	for _, weights := range slices.Concat([]tally{first}, rework, []tally{second, others}) {
		part := min(overrun, weights.total())
		charges.spread(part, weights)
		overrun -= part
	}

	for h, minutes := range held {
		beyond := float64(max(minutes-allowed, 0))
		charges[h.unit] -= beyond
		charges[h.unit+"/"+h.officer] += beyond
	}
	return charges
}

// minutesCovered counts the minutes of a row that are within its time budget. A late extension covers no earlier
// minute.
func (s *sheet) minutesCovered(row []minute, allowed int) (n int) {
	late := slices.DeleteFunc(slices.Clone(s.grants), s.isTimely)
	for i, m := range row[:min(allowed, len(row))] {
		wasOver := func(g grant) bool {
			return m.visit.step == g.visit.step && m.visit.run == g.visit.run && m.at < g.at && i >= g.allowed
		}
		if !slices.ContainsFunc(late, wasOver) {
			n++
		}
	}
	return n
}

// isTimely reports whether an extension came by the due date. If the limit ran out at the end of a session, the start
// of the next session is too late.
func (s *sheet) isTimely(g grant) bool {
	used := 0
	for _, m := range s.minutes {
		if m.run == g.visit.run && m.at < g.at {
			used++
		}
	}
	return used < g.limit || (used == g.limit && g.at%minutesPerSession != 0)
}

// chargesOfWait divides the overrun of a wait for requests.
func (s *sheet) chargesOfWait(row []minute) tally {
	end := row[len(row)-1].at + 1

	var largest float64
	weights := tally{}
	for _, request := range row[0].visit.requests {
		last := len(request.waits) - 1
		if last < 0 || request.waits[last] != row[0].visit {
			continue
		}

		own := tally{}
		for _, requestRow := range request.rows(end) {
			for party, minutes := range request.chargesOf(requestRow, false) {
				own[party] += minutes
			}
		}

		var uncharged float64
		for _, wait := range request.waits[:last] {
			if earlier := s.rows(end)[wait]; len(earlier) > 0 {
				uncharged += float64(len(earlier)) - s.chargesOfWait(earlier).total()
			}
		}
		largest = max(largest, min(own.total(), float64(len(row))+max(uncharged, 0)))

		if request.askedUnit != "" {
			own = tally{request.askedUnit: own.total()}
		}
		for party, minutes := range own {
			weights[party] += minutes
		}
	}

	charges := tally{}
	if largest > 0 {
		charges.spread(largest, weights)
	}
	return charges
}

// result holds the figures on which the reference count and the time breakdown must agree, in minutes.
type result struct {
	// Spans is the time by reason and party.
	Spans           tally
	Charges, Shares tally
	Lateness        float64
}

// count adds a sheet up until a minute. limit is that of each run of the case timer.
func (s *sheet) count(end, limit int) result {
	r := result{Spans: tally{}, Charges: tally{}, Shares: tally{}}

	used := map[int]int{}
	lastMissed := map[int]int{} // the greatest extension with which each run was late
	for _, m := range s.minutes {
		used[m.run]++
		if m.run > 0 && used[m.run] > limit+m.extension {
			r.Lateness++
			lastMissed[m.run] = m.extension
		}

		m = s.ruled(m)
		if m.officer != "" {
			m.party += "/" + m.officer
		}
		r.Spans[m.reason+" "+m.party]++
	}

	// If an extended limit was met, the minutes after that extension did not cause the earlier lateness.
	isUnderMissedLimit := func(m minute) bool {
		extension, isMissed := lastMissed[m.run]
		return isMissed && m.extension <= extension
	}
	for _, row := range s.rows(end) {
		isShared := slices.ContainsFunc(row, isUnderMissedLimit)
		for party, minutes := range s.chargesOf(row, true) {
			r.Charges[party] += minutes
			if isShared {
				r.Shares[party] += minutes
			}
		}
	}
	r.Shares["procedure"] = max(r.Lateness-r.Shares.total(), 0)
	return r
}

// differences lists where a time breakdown and the reference count disagree. The breakdown rounds each part of a
// division to a second, so a quarter of a minute is tolerated.
func differences(got, want result) (all []string) {
	compare := func(what string, got, want tally) {
		parties := maps.Clone(got)
		maps.Copy(parties, want)
		for _, party := range slices.Sorted(maps.Keys(parties)) {
			if !(math.Abs(got[party]-want[party]) < 0.25) { // written so that NaN is a difference
				all = append(all, fmt.Sprintf("%s %q: %.2f, counted %.2f", what, party, got[party], want[party]))
			}
		}
	}

	compare("spans", got.Spans, want.Spans)
	compare("charges", got.Charges, want.Charges)
	compare("shares", got.Shares, want.Shares)
	compare("lateness", tally{"": got.Lateness}, tally{"": want.Lateness})
	return all
}
