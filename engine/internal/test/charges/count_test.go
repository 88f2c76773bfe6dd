package charges

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// This file is a reference implementation that counts the time of a case minute by minute, as on a tally sheet. It uses
// neither the time breakdown, package history nor the calendar. It reads no journal: the generator records on the sheet
// what it has done. Only the verdicts on buck-passing, and when and for whom the step timer restarted, are copied from
// the engine.

// minute is one working minute of a case.
type minute struct {
	at     int
	reason string
	// party is a unit, an outside body or "backlog". officer is set if the reason is "held".
	party, officer string
	// heldBy is what officer was at the time. It stays if the officer's leave is entered later in the day.
	heldBy string
	// staff has the officers of the assigned unit.
	staff []string
	// visit is nil in a gap. Minutes of one gap have the same number.
	visit *visit
	gap   int
	// run is the run of the case timer, or 0 if the timer stood still. extension is what had been added to it by then.
	run, extension int
	// holder is whose turn it is, as "unit" or "unit/officer". stint changes whenever the step timer restarts.
	// timed is the holder whose date the step timer shows, which a release does not change.
	holder, timed string
	stint         int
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
	// began is its first minute. isCorrection is set if it mended returned work.
	began        int
	isCorrection bool
	// backAt is when the case came back, if the visit ended in a return that changed nothing.
	backAt time.Time
	// hasEnded is set if a transition ended the visit, and endedBy is the officer who then had the case, if any.
	hasEnded bool
	endedBy  string
}

// grant is an extension, with the minutes that the step and the case timer had until then.
type grant struct {
	visit                     *visit
	at, stint, allowed, limit int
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
	// cited has the passes for which a finding names an officer.
	cited []citedPass
	// last is the visit that the case is on now, and assignee is the officer who has it, if any.
	last     *visit
	assignee string
}

// citedPass is a pass by an officer, who has the form "unit/officer".
type citedPass struct {
	officer string
	at      time.Time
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
		isSelected := d.heldBy == "" || d.heldBy == m.heldBy
		if isSelected && d.from <= m.at && m.at < d.to {
			m.reason = "ruled"
			m.party = d.party
			m.officer = ""
			break
		}
	}
	return m
}

// row returns the key of the row of a time breakdown to which m belongs.
func (m minute) row() any {
	type stepOfRun struct {
		step string
		run  int
	}

	switch {
	case m.visit == nil:
		return m.gap
	case m.visit.step == "tax" || m.reason == "asked" || m.visit.isRecalled:
		return m.visit
	}
	return stepOfRun{m.visit.step, m.visit.run}
}

// rows groups the minutes before end into the rows of a time breakdown.
func (s *sheet) rows(end int) map[any][]minute {
	rows := map[any][]minute{}
	for _, m := range s.minutes {
		if m.at < end && m.reason != "waiting" {
			rows[m.row()] = append(rows[m.row()], m)
		}
	}
	return rows
}

// countedTurn is a holder's turn. own has the minutes in which the holder was at work and not late.
type countedTurn struct {
	holder      string
	visit       *visit
	used, clock int
	limit       int
	own         []lostMinute
	// stint is the latest run of the step timer in the turn, and clockBefore is what clock was when that run began.
	stint, clockBefore int
}

// lostMinute is a minute that a party lost in a row, or a minute of excess in it. at is when that turned out.
type lostMinute struct {
	row   any
	party string
	at    int
	// sender and backAt are set if the minute was lost by a return that changed nothing.
	sender string
	backAt time.Time
	// isAhead is set for such a return, and for a pass that a finding cites. Those pay before older losses.
	isAhead bool
}

// countedTask is a unit's time on a visit. queued has the minutes before a claim that are not lost yet.
type countedTask struct {
	used, limit int
	queued      []lostMinute
}

// counter applies the rule of the guide to one minute after another.
type counter struct {
	*sheet
	byRow map[any]tally
	late  []grant // the extensions that came after the due date

	turns    []*countedTurn
	current  *countedTurn
	previous minute

	used, limit map[any]int
	lost        map[lostMinute]int // by row and party
	tasks       map[*visit]map[string]*countedTask

	first, free, chargeable, unpaid []lostMinute
}

// charges divides the overrun of each row among the parties, for the minutes before end.
func (s *sheet) charges(end int) map[any]tally {
	c := counter{sheet: s, byRow: map[any]tally{}, used: map[any]int{}, limit: map[any]int{}, lost: map[lostMinute]int{}}
	c.tasks = map[*visit]map[string]*countedTask{}
	c.late = slices.DeleteFunc(slices.Clone(s.grants), s.isTimely)
	for key, row := range s.rows(end) {
		c.byRow[key] = tally{}
		if row[0].reason == "asked" {
			c.byRow[key] = s.chargesOfWait(row)
		}
	}

	for _, m := range s.minutes {
		switch {
		case m.at >= end || m.reason == "asked":
		case m.reason == "waiting":
			c.noteWait(m)
		case m.visit == nil:
			c.byRow[m.gap][s.ruled(m).party]++
		default:
			c.add(m)
		}
	}
	for _, over := range c.unpaid {
		c.byRow[over.row]["procedure"]++
	}
	return c.byRow
}

func unitOf(holder string) string {
	unit, _, _ := strings.Cut(holder, "/")
	return unit
}

func (c *counter) add(m minute) {
	row, limit := m.row(), c.limitOfTurn(m)
	c.limit[row] = max(c.limit[row], limit)
	turn := c.turnOf(m, limit)
	if turn.stint != m.stint {
		turn.stint, turn.clockBefore = m.stint, turn.clock
	}
	turn.clock++
	turn.limit = limit

	ruled := c.ruled(m)
	isFirst := ruled.reason == "ruled" || m.reason == "vacant"
	task := c.taskOf(turn)
	task.limit = max(task.limit, limit)
	if !isFirst {
		task.used++
	}
	if task.used > task.limit {
		c.loseQueued(task)
	}

	spent := lostMinute{row: row, party: ruled.party, at: m.at}
	switch {
	case isFirst:
		c.first = append(c.first, spent)
	case m.reason == "leave" || m.holder != turn.holder:
		c.lose(spent)
	case turn.used >= limit:
		turn.used++
		c.byRow[row][turn.holder]++
		return
	case m.visit.isCorrection:
		turn.used++
		c.lose(spent)
	default:
		turn.used++
		turn.own = append(turn.own, spent)
	}

	if c.used[row] < c.limit[row] {
		c.used[row]++
	} else {
		c.pay(lostMinute{row: row, at: m.at}, turn.holder)
	}
}

// noteWait gives a brief queue's turn to an officer who gets the case while it is suspended.
func (c *counter) noteWait(m minute) {
	queue := c.current
	if queue == nil || c.previous.visit != m.visit || c.previous.stint != m.stint {
		return
	}
	if queue.holder == unitOf(m.timed) && 4*queue.clock <= queue.limit {
		queue.holder = m.timed
	}
}

func (c *counter) taskOf(turn *countedTurn) *countedTask {
	if c.tasks[turn.visit] == nil {
		c.tasks[turn.visit] = map[string]*countedTask{}
	}
	tasks, unit := c.tasks[turn.visit], unitOf(turn.holder)
	tasks[unit] = cmp.Or(tasks[unit], &countedTask{})
	return tasks[unit]
}

func (c *counter) loseQueued(task *countedTask) {
	for _, lost := range task.queued {
		c.lose(lost)
	}
	if len(task.queued) > 0 {
		c.settle()
	}
	task.queued = nil
}

// limitOf returns the limit of m's step. An extension counts for the past only in its own turn, and if it was timely.
func (c *counter) limitOf(m minute) int {
	for _, g := range c.grants {
		if g.visit == m.visit && m.at < g.at && (g.stint != m.stint || slices.Contains(c.late, g)) {
			return g.allowed
		}
	}
	return m.visit.allowed
}

// limitOfTurn is like limitOf, but allows for a holder who gets the case back with their turn used up. They are shown
// one minute, and an extension adds to that minute.
func (c *counter) limitOfTurn(m minute) int {
	limit := c.limitOf(m)
	i := slices.IndexFunc(c.turns, func(t *countedTurn) bool { return t.visit == m.visit && t.holder == m.timed })
	if i < 0 {
		return limit
	}
	before := c.turns[i].clock
	if c.turns[i].stint == m.stint {
		before = c.turns[i].clockBefore
	}

	for _, g := range c.grants {
		if g.visit == m.visit && g.stint == m.stint && g.allowed < limit && g.allowed < before {
			return before + 1 + limit - g.allowed
		}
	}
	return limit
}

// turnOf returns the turn to which m belongs. It counts the time of a holder who has let the case go as lost.
func (c *counter) turnOf(m minute, limit int) *countedTurn {
	last, previous := c.current, c.previous
	isSameTimer := previous.visit == m.visit && previous.stint == m.stint && unitOf(previous.holder) == unitOf(m.holder)
	holder := m.holder
	if holder == unitOf(m.timed) && (!isSameTimer || last.holder == holder) { // it may have been released at once
		holder = m.timed
	}
	i := slices.IndexFunc(c.turns, func(t *countedTurn) bool { return t.visit == m.visit && t.holder == holder })

	switch {
	case isSameTimer && holder == unitOf(holder): // the case is in the queue
	case i >= 0:
		c.current = c.turns[i]
	case isSameTimer && last.holder == unitOf(m.holder) && 4*last.clock <= limit:
		last.holder = holder
	default:
		c.current = &countedTurn{holder: holder, visit: m.visit}
		c.turns = append(c.turns, c.current)
	}
	c.previous = m

	if last == nil {
		return c.current
	}

	task, hasMoved := c.taskOf(last), last.visit != m.visit
	isSentBack := hasMoved && !last.visit.backAt.IsZero()
	isHeld := last == c.current && (last.holder == m.holder || c.isReclaimed(m, last.holder))
	if !isSentBack && (hasMoved || isHeld) {
		return c.current
	}

	isCited := slices.ContainsFunc(c.cited, func(pass citedPass) bool {
		return pass.officer == last.holder && pass.at.After(instant(previous.at)) && !pass.at.After(instant(m.at))
	})
	if unitOf(last.holder) != unitOf(m.holder) {
		for i := range task.queued {
			task.queued[i].at = m.at
		}
		c.loseQueued(task)
	}
	for _, spent := range last.own {
		spent.at, spent.isAhead = m.at, isCited || isSentBack
		if isCited {
			spent.party = last.holder
		}
		if isSentBack {
			spent.sender, spent.backAt = last.holder, last.visit.backAt
		}
		if !hasMoved && last.holder == unitOf(m.holder) {
			task.queued = append(task.queued, spent)
		} else {
			c.lose(spent)
		}
	}
	last.own = nil
	return c.current
}

// isReclaimed reports whether releaser was the next to take the case, which is in the queue during m.
func (c *counter) isReclaimed(m minute, releaser string) bool {
	for _, later := range c.minutes {
		isTaken := later.holder != m.holder && later.reason != "waiting"
		if later.at > m.at && later.visit == m.visit && (isTaken || later.stint != m.stint) {
			return later.holder == releaser && later.stint == m.stint
		}
	}
	if m.visit == c.last && !m.visit.hasEnded {
		return m.holder+"/"+c.assignee == releaser
	}
	return m.holder+"/"+m.visit.endedBy == releaser
}

// lose notes a lost minute. The minute that takes a party beyond a quarter of the limit makes all its minutes in that
// row chargeable, also with earlier excess.
func (c *counter) lose(lost lostMinute) {
	key := lostMinute{row: lost.row, party: lost.party}
	c.lost[key]++
	c.free = append(c.free, lost)
	if 4*c.lost[key] <= c.limit[lost.row] {
		return
	}

	c.free = slices.DeleteFunc(c.free, func(other lostMinute) bool {
		isAlike := other.row == lost.row && other.party == lost.party
		if isAlike {
			c.chargeable = append(c.chargeable, other)
		}
		return isAlike
	})
	if 4*(c.lost[key]-1) > c.limit[lost.row] {
		return
	}
	c.settle()
}

// settle charges the excess that is still unpaid to the losses that came before it.
func (c *counter) settle() {
	c.unpaid = slices.DeleteFunc(c.unpaid, func(over lostMinute) bool {
		return c.chargeFirst(&c.chargeable, over, func(l lostMinute) bool { return l.at <= over.at && l.isAhead }) ||
			c.chargeFirst(&c.chargeable, over, func(l lostMinute) bool { return l.at <= over.at })
	})
}

// pay charges a minute of excess in the turn of holder.
func (c *counter) pay(over lostMinute, holder string) {
	isAny := func(lostMinute) bool { return true }
	isPaid := c.chargeFirst(&c.first, over, isAny) ||
		c.chargeFirst(&c.free, over, func(l lostMinute) bool { return l.sender == holder }) ||
		c.chargeFirst(&c.chargeable, over, func(l lostMinute) bool { return l.isAhead }) ||
		c.chargeFirst(&c.chargeable, over, isAny)
	if !isPaid {
		c.unpaid = append(c.unpaid, over)
	}
}

// chargeFirst charges over to the first of losses that matches and can pay for it, and reports whether there is one.
func (c *counter) chargeFirst(losses *[]lostMinute, over lostMinute, matches func(lostMinute) bool) bool {
	at := instant(over.at)
	i := slices.IndexFunc(*losses, func(l lostMinute) bool { return (l.row == over.row || at.Before(l.backAt)) && matches(l) })
	if i < 0 {
		return false
	}
	c.byRow[over.row][(*losses)[i].party]++
	copy((*losses)[1:], (*losses)[:i])
	*losses = (*losses)[1:]
	return true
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
		for _, charges := range request.charges(end) {
			for party, minutes := range charges {
				own[unitOf(party)] += minutes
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
	charges := s.charges(end)
	for key, row := range s.rows(end) {
		isShared := slices.ContainsFunc(row, isUnderMissedLimit)
		for party, minutes := range charges[key] {
			r.Charges[party] += minutes
			if isShared && party != "procedure" {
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
