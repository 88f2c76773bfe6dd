package finding

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/sla"
)

// This file has the detectors of office habits: patterns that no single case shows.

// tooGood finds punctuality that seems to be made for the figures, in two ways.
type tooGood struct {
	batches closingBatch
	series  crowdedSeries
}

// The conditions of tooGood.
var (
	closedInBatch     = i18n.T("{holder} closed {count} cases from {from} to {to}, each just before its deadline")
	crowdedAtDeadline = i18n.T("No case was late from {from} to {to}, but {count} were finished just before their deadline")
)

func (d *tooGood) fresh() officeDetector { return new(*d) }

func (d *tooGood) observe(s *officeScan) {
	d.batches.observe(s)
	d.series.observe(s)
}

func (d *tooGood) finish(s *officeScan) {
	d.batches.finish(s)
	if d.series.settled < d.series.cases {
		s.leaveUnjudged("")
	}
}

// closingBatch finds an officer who settles many cases in quick succession, each just
// before its timer runs out. A leader's weekly signing session does not count,
// because those cases are still within the limit of their step. Nor does an ending
// that was reopened. It cannot know whether the result behind a closed case exists.
type closingBatch struct {
	cases int            // the smallest batch that is reported
	apart calendar.Limit // the longest gap between two closings
	left  calendar.Limit // the most time left on the timer

	open []batch // at most one for each officer, the oldest first
	full []batch // those that have ended with enough cases; a reopening may still shorten them
}

// batch is a series of closings by one officer that may continue until ends.
type batch struct {
	unit, officer string
	closings      window
	ends          time.Time
}

func (d *closingBatch) observe(s *officeScan) {
	d.endBatches(s)
	for _, batches := range [...][]batch{d.open, d.full} {
		for i := range batches {
			batches[i].closings.dropReopened(s)
		}
	}

	e := s.entry
	// Only an officer can time a closing; a timeout or an applicant's act is no habit of the office. No unit of this
	// district answers for the habits of another district's desk.
	isClosing := e.Settles && e.ByOfficer() && !isByOtherDesk(e.Entry)
	if !isClosing || !d.isLastMinute(s) {
		return
	}

	i := slices.IndexFunc(d.open, func(b batch) bool { return b.officer == e.Actor })
	if i < 0 {
		i = len(d.open)
		d.open = append(d.open, batch{unit: e.Before.Holder.Unit, officer: e.Actor})
	}

	current := &d.open[i]
	current.closings.add(s, true, math.MaxInt) // every closing is suspect, and a batch has no greatest size
	current.ends = s.dueAfter(d.apart, s.now)
}

// isLastMinute reports whether the current case is settled just before it is due, and
// not within the limit of its step.
func (d *closingBatch) isLastMinute(s *officeScan) bool {
	timer := lastTimer(s.entry.Before)
	if timer == nil || s.now.After(timer.Due) {
		return false
	}

	isNearlyDue := !s.dueAfter(d.left, s.now).Before(timer.Due)
	visit := &s.entry.Before.Visit
	isWithinStepLimit := !visit.Expired && !visit.Due.IsZero()
	return isNearlyDue && !isWithinStepLimit
}

// endBatches ends the batches that can no longer continue.
func (d *closingBatch) endBatches(s *officeScan) {
	kept := d.open[:0]
	for _, b := range d.open {
		if !s.now.After(b.ends) {
			kept = append(kept, b)
		} else if len(b.closings) >= d.cases {
			d.full = append(d.full, b)
		}
	}
	d.open = kept
}

// finish reports the batches that have ended and are still long enough.
func (d *closingBatch) finish(s *officeScan) {
	d.endBatches(s)

	for _, b := range d.full {
		size := len(b.closings)
		if size < d.cases { // a reopening has shortened it
			continue
		}

		f := b.closings.finding(b.closings[size-1].at)
		f.Condition = closedInBatch
		f.Unit = b.unit
		f.Officer = b.officer
		s.report(f)
	}
}

// crowdedSeries finds a long series of cases of which none is late, yet most are settled
// in the last part of their time. An office that is simply good has its results
// spread out; results that crowd just before the limit were made to meet it. Limits
// in hours and same-day limits are ignored, because such work always ends near them.
type crowdedSeries struct {
	cases int // the length of the series
	crowd int // the percentage of them that is settled in
	last  int // this last percentage of their time

	series  window // since the last late case or the last finding
	settled int    // all cases that it has looked at
}

func (d *crowdedSeries) observe(scan *officeScan) {
	d.series.dropReopened(scan)

	// Only an officer can time a result to meet a limit. A result at another district's desk counts here, unlike in
	// closingBatch, because the finding names no unit or officer. timer is nil if no timer runs with a due date, so
	// that there is no limit to meet.
	timer := lastTimer(scan.entry.Before)
	if !scan.entry.Settles || !scan.entry.ByOfficer() || timer == nil {
		return
	}
	// Work with a same-day limit, or one in hours or minutes, ends near that limit without anybody timing it.
	switch timer.Limit.Unit {
	case calendar.SameDay, calendar.WorkingMinute, calendar.Minute:
		return
	}

	d.settled++
	// The filters come first, because the series is evidence only about results that an officer could time. Lateness in
	// other work does not refute that these were timed, so only a late one of these breaks it.
	if timer.Expired {
		d.series = nil
		return
	}
	d.series.add(scan, scan.isNearlyOut(timer, d.last), d.cases)
	if len(d.series) < d.cases {
		return
	}

	f := d.series.finding(scan.now)
	isCrowded := f.Count*100 >= d.cases*d.crowd
	if isCrowded {
		f.Condition = crowdedAtDeadline
		scan.report(f)
		d.series = nil // so that the next case does not report the same cases again
	}
}

// easyFirst finds a unit in which some cases lie untouched for much of their time
// while it finishes many easy ones, which came later and have a shorter limit. It
// names no officer and does not claim that a case is late. Taking urgent work first
// does not count as long as somebody looks at the hard cases now and then, nor do
// cases that wait for somebody else.
type easyFirst struct {
	hard int // the fewest neglected cases that are reported
	easy int // the fewest cases that overtake each of them
	rest int // the percentage of a case's time for which it is untouched

	queues   map[string][]*queuedCase // by unit, in order of arrival
	finished map[string]int           // by unit, the cases that it has moved forward
}

type queuedCase struct {
	history   *history.History
	arrival   Citation
	touched   time.Time
	overtaken int // by easier cases, since it was touched
	reported  bool
}

func (d *easyFirst) fresh() officeDetector {
	c := *d
	c.queues = map[string][]*queuedCase{}
	c.finished = map[string]int{}
	return &c
}

// observe keeps the queue of each unit up to date. A case that leaves a queue by advancing overtakes the harder ones
// ahead of it. One that stays and is worked on starts afresh, because it is not neglected.
func (d *easyFirst) observe(s *officeScan) {
	e := s.entry
	from, to := e.Before.Holder.Unit, e.Holder.Unit
	// A case may keep a holder while it awaits collection, but is then in no queue, which "" stands for. So a case that
	// is settled leaves its queue, and one whose result is reissued arrives anew, even if its unit stays the same.
	if e.Reissues {
		from = ""
	}
	if !s.history.Settled.IsZero() {
		to = ""
	}

	queue := d.queues[from]
	place := slices.IndexFunc(queue, func(q *queuedCase) bool { return q.history == s.history })
	isQueued := place >= 0 // false before the case's first arrival in the scan, or if being settled took it out
	switch {
	case isQueued && from != to:
		if advances(e) { // a case that is sent back or forwarded, for example, was not finished ahead of the others
			d.finished[from]++
			d.overtake(s, queue[:place])
		}
		d.queues[from] = slices.Delete(queue, place, place+1)
	case isQueued && (e.ByOfficer() || e.Kind.ChangesState()):
		// A new step counts as a touch whoever began it. If the applicant has just answered, for example, the time before
		// was no neglect by the unit.
		queue[place].touched = s.now
		queue[place].overtaken = 0
	}

	if to != "" && to != from {
		d.queues[to] = append(d.queues[to], &queuedCase{history: s.history, arrival: s.citation(), touched: s.now})
	}
}

func (d *easyFirst) finish(s *officeScan) {
	for _, unit := range slices.Sorted(maps.Keys(d.queues)) {
		if d.finished[unit] < d.easy {
			s.leaveUnjudged(unit)
		}
	}
}

// advances reports whether an officer moves the case forward with an entry: to another
// unit or to its result, but not back.
func advances(e *history.Entry) bool {
	isReturn := e.Handover.ReturnNumber != 0
	if e.Kind != casefile.Moved || !e.ByOfficer() || isReturn {
		return false
	}
	return e.Settles || e.Handover.From != e.Handover.To
}

// overtake counts the current case against those of the earlier ones that are harder. It reports the neglected ones
// among them, each only once, if there are enough.
func (d *easyFirst) overtake(scan *officeScan, earlier []*queuedCase) {
	finishedDifficulty := scan.difficulty(scan.entry.Before)
	if finishedDifficulty == 0 { // it cannot be compared, as when it waited, was suspended or had no limit
		return
	}

	var neglected []*queuedCase
	for _, queued := range earlier {
		// This also skips a queued case that waits or has no limit, because its difficulty is 0.
		if scan.difficulty(queued.history.Case) <= finishedDifficulty {
			continue
		}
		queued.overtaken++
		if !queued.reported && d.isNeglected(scan, queued) {
			neglected = append(neglected, queued)
		}
	}
	if len(neglected) < d.hard {
		return
	}

	f := OfficeFinding{
		At:    scan.now,
		From:  scan.now,
		To:    scan.now,
		Count: len(neglected),
		Unit:  scan.entry.Before.Holder.Unit,
	}
	for _, queued := range neglected {
		queued.reported = true
		f.Cites = append(f.Cites, queued.arrival)
		if queued.touched.Before(f.From) {
			f.From = queued.touched
		}
	}
	scan.report(f)
}

// isNeglected reports whether enough easier cases have overtaken a case, and it has been untouched for long enough.
func (d *easyFirst) isNeglected(s *officeScan, queued *queuedCase) bool {
	if queued.overtaken < d.easy {
		return false
	}
	untouched := s.cal.Between(queued.touched, s.now)
	return untouched*100 >= s.allowance(queued.history.Case)*time.Duration(d.rest)
}

// allowance returns the total working time that a case's last timer allows. It is 0
// if the case waits or has no limit.
func (s *officeScan) allowance(c *casefile.Case) time.Duration {
	timer := lastTimer(c)
	if timer == nil || c.Wait != "" || c.Suspended() {
		return 0
	}
	return s.cal.Between(timer.Started, timer.Due)
}

// difficulty returns the working time that the limit of a case's last timer would allow from now on, or 0 where
// allowance does. Cases with the same limit are thus equally hard, whenever they arrived and however they were paused.
// For a limit that ends on a given date it returns the allowance.
func (s *officeScan) difficulty(c *casefile.Case) time.Duration {
	allowed := s.allowance(c)
	if allowed <= 0 {
		return allowed
	}

	limit := lastTimer(c).Limit
	if limit.Until != "" { // a limit that ends on a given date has no length to count from now
		return allowed
	}
	return s.cal.Between(s.now, s.dueAfter(limit.Limit, s.now))
}

// afterCutOff finds a desk that holds people's applications back until after a cut-off, so
// that the limit counts from the next day. The control group is what the desk receives
// at the same hours without a cut-off: a desk that is busy in the afternoon is busy
// with both kinds. A desk that receives only one kind cannot be judged, and cases that
// people file themselves cannot be held back.
//
// Each series of cases is judged once, then the next begins. If both kinds arrived
// alike, at whatever hours, 40 per cent more of 50 would come after the cut-off in one
// series of 25,000.
type afterCutOff struct {
	span  calendar.Limit // how long before and after the cut-off arrivals are counted
	cases int            // the length of a series of each kind
	share int            // the percentage by which more come after the cut-off

	desks map[string][]*cutOff // by unit, in the order first seen
}

// cutOff is a cut-off time of one desk with the cases received around it. Those
// received after it are suspect.
type cutOff struct {
	unit             string
	minute           int // as in calendar.Limit.CutOff
	subject, control window
	isJudged         bool // the two series have been compared
}

func (d *afterCutOff) fresh() officeDetector {
	c := *d
	c.desks = map[string][]*cutOff{}
	return &c
}

func (d *afterCutOff) observe(s *officeScan) {
	// Only an officer can hold an application back. No unit of this district answers for the habits of another
	// district's desk.
	if s.entry.Opening == nil || !s.entry.ByOfficer() || isByOtherDesk(s.entry.Entry) {
		return
	}

	// The desk is the unit of the officer, because the opening may give the case straight to another unit.
	unit := s.actorUnit(s.entry.Holder.Unit)

	// A desk's cut-offs are learned from the cases that it opens. minute is 0 for a case without one.
	minute := cutOffOf(s.entry)
	isKnown := slices.ContainsFunc(d.desks[unit], func(c *cutOff) bool { return c.minute == minute })
	if minute != 0 && !isKnown {
		d.desks[unit] = append(d.desks[unit], &cutOff{unit: unit, minute: minute})
	}

	for _, c := range d.desks[unit] {
		switch minute {
		case c.minute:
			d.receive(s, c, &c.subject)
		case 0: // a case without a cut-off is in the control group of each cut-off of the desk
			d.receive(s, c, &c.control)
		}
	}
}

// receive adds the current case to one series of c if it came near the cut-off, and
// compares the two series once both are full.
func (d *afterCutOff) receive(s *officeScan, c *cutOff, series *window) {
	// calendar.CutOffMidnight is negative, and stands for 00:00. No case of the day comes before that, so the two series
	// then show no difference.
	minute := max(c.minute, 0)
	cutOffAt := s.cal.Zone().At(s.cal.DateOf(s.now), minute)
	if !d.isNear(s, cutOffAt) {
		return
	}

	isAfterCutOff := !s.now.Before(cutOffAt)
	series.add(s, isAfterCutOff, d.cases)
	if len(c.subject) < d.cases || len(c.control) < d.cases {
		return
	}

	f := c.subject.finding(s.now)
	excess := f.Count - c.control.finding(s.now).Count
	if excess*100 >= d.cases*d.share {
		f.Unit = c.unit
		s.report(f)
	}

	c.subject = nil
	c.control = nil
	c.isJudged = true
}

// isNear reports whether the current case came within d.span of a cut-off, before or after it.
func (d *afterCutOff) isNear(s *officeScan, cutOffAt time.Time) bool {
	if s.now.Before(cutOffAt) {
		return !s.dueAfter(d.span, s.now).Before(cutOffAt)
	}
	return s.now.Before(s.dueAfter(d.span, cutOffAt))
}

func (d *afterCutOff) finish(s *officeScan) {
	for _, unit := range slices.Sorted(maps.Keys(d.desks)) {
		if unit != "" && !slices.ContainsFunc(d.desks[unit], func(c *cutOff) bool { return c.isJudged }) {
			s.leaveUnjudged(unit)
		}
	}
}

// cutOffOf returns the first cut-off among the timers that an entry starts, including that of the step, or 0.
func cutOffOf(e *history.Entry) int {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		if change.Kind == sla.Start && !change.IsPeriod && change.Limit.CutOff != 0 {
			return change.Limit.CutOff
		}
	}
	return 0
}
