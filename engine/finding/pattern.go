package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
)

// easyFirst finds a unit in which some cases lie untouched for much of their time
// while it finishes many easy ones, which came later and have a shorter limit. It
// names no officer and does not claim that a case is late. Taking urgent work first
// does not count as long as somebody looks at the hard cases now and then, nor do
// cases that wait for somebody else.
type easyFirst struct {
	hard int // the fewest neglected cases that are reported
	easy int // the fewest cases that overtake each of them
	rest int // the percentage of a case's time for which it is untouched

	queues map[string][]*queuedCase // by unit, in order of arrival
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
	return &c
}

// observe keeps the queue of each unit up to date. A case that leaves a queue by advancing overtakes the harder ones
// ahead of it. One that stays and is worked on starts afresh, because it is not neglected.
func (d *easyFirst) observe(s *officeScan) {
	e := s.entry
	from, to := e.Before.Assignee.Unit, e.Assignee.Unit
	// A case may keep a holder while it awaits collection, but is then in no queue, which "" stands for. So a case that
	// is settled leaves its queue, and one whose result is reissued arrives anew, even if its unit stays the same.
	if e.Reissues {
		from = ""
	}
	if !s.history.Resolved.IsZero() {
		to = ""
	}

	queue := d.queues[from]
	place := slices.IndexFunc(queue, func(q *queuedCase) bool { return q.history == s.history })
	isQueued := place >= 0 // false before the case's first arrival in the scan, or if being settled took it out
	switch {
	case isQueued && from != to:
		if advances(e) { // a case that is sent back or forwarded, for example, was not finished ahead of the others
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

// advances reports whether an officer moves the case forward with an entry: to another
// unit or to its result, but not back.
func advances(e *history.Entry) bool {
	isReturn := e.Handover.ReturnNumber != 0
	if e.Kind != journal.Moved || !e.ByOfficer() || isReturn {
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
		Unit:  scan.entry.Before.Assignee.Unit,
	}
	for _, queued := range neglected {
		queued.reported = true
		f.Evidence = append(f.Evidence, queued.arrival)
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
	return untouched*100 >= s.budget(queued.history.Case)*time.Duration(d.rest)
}

// budget returns the total working time that a case's last timer allows. It is 0
// if the case waits or has no limit.
func (s *officeScan) budget(c *casefile.Case) time.Duration {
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
	allowed := s.budget(c)
	if allowed <= 0 {
		return allowed
	}

	limit := lastTimer(c).Limit
	if limit.Until != "" { // a limit that ends on a given date has no length to count from now
		return allowed
	}
	return s.cal.Between(s.now, s.dueAfter(limit.Limit, s.now))
}
