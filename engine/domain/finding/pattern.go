package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
)

// easyFirst is the detector for units that cherry-pick easy cases. It reports a unit that leaves hard cases untouched
// for much of their time limit, while many easier cases overtake them: they arrive later but are finished first. A case
// is easier if it has a shorter time limit.
//
// A hard case does not count if somebody works on it now and then, or if it is waiting for somebody else. The finding
// names no officer, and does not claim that any case is late.
type easyFirst struct {
	hard int // the minimum number of neglected cases for a finding
	easy int // the minimum number of easier cases that must overtake each of them
	rest int // the percentage of its time limit for which each must lie untouched

	queues map[string][]*queuedCase // the cases at each unit, in order of arrival
}

// queuedCase is a case that a unit has received and not yet finished. The easyFirst detector tracks these cases to find
// units that neglect hard cases in favour of easy ones. Its fields include:
//
//   - arrival: the journal entry that brought the case to the unit
//   - touched: when the case arrived or was last worked on
//   - reported: whether the case is already part of a finding
type queuedCase struct {
	history   *history.History
	arrival   Citation
	touched   time.Time
	overtaken int // how many easier, later cases the unit has finished since this one was last worked on
	reported  bool
}

func (d *easyFirst) fresh() officeDetector {
	c := *d
	c.queues = map[string][]*queuedCase{}
	return &c
}

// observe updates the detector's list of unfinished cases at each unit, given the scan's current journal entry.
//
// To detect neglect, each listed case counts how often it has been overtaken, meaning that the unit finished an easier
// case that arrived later. A high count may raise a finding. Any work on the case resets its count.
func (d *easyFirst) observe(s *officeScan) {
	e := s.entry
	from, to := e.Before.Assignee.Unit, e.Assignee.Unit
	// Work out which unit's queue the case leaves, and which it joins; "" means none. A resolved case needs no more
	// work, so it leaves its queue even if it keeps its assignee. It joins anew if its result has to be issued again
	// (Reissues).
	if e.Reissues {
		from = ""
	}
	if !s.history.Resolved.IsZero() {
		to = ""
	}

	queue := d.queues[from]
	place := slices.IndexFunc(queue, func(q *queuedCase) bool { return q.history == s.history })
	isQueued := place >= 0 // false if the case has not arrived during this scan, or was resolved
	switch {
	case isQueued && from != to:
		if advances(e) { // a case that is sent back or forwarded, for example, has not been finished
			d.overtake(s, queue[:place])
		}
		d.queues[from] = slices.Delete(queue, place, place+1)
	case isQueued && (e.ByOfficer() || e.Kind.ChangesState()):
		// Entering a new step also counts as work on the case, whoever caused it. If the applicant has just replied,
		// for example, the unit was not neglecting the case before.
		queue[place].touched = s.now
		queue[place].overtaken = 0
	}

	if to != "" && to != from {
		d.queues[to] = append(d.queues[to], &queuedCase{history: s.history, arrival: s.citation(), touched: s.now})
	}
}

// advances reports whether a unit finishes its work on the case with entry e. An officer must make a transition that
// either resolves the case or hands it on to another unit. Sending the case back does not count.
func advances(e *history.Entry) bool {
	isReturn := e.Handover.ReturnNumber != 0
	if e.Kind != journal.Moved || !e.ByOfficer() || isReturn {
		return false
	}
	return e.Settles || e.Handover.From != e.Handover.To
}

// overtake detects a unit that finishes easy cases and neglects harder ones, meaning those with a longer time limit. It
// is called when the unit finishes a case. earlier lists the unit's unfinished cases that arrived before that one. Each
// of them that is harder counts as overtaken once more.
//
// Once the number of neglected, unreported cases among them reaches the threshold d.hard, they are reported together in
// one finding.
func (d *easyFirst) overtake(scan *officeScan, earlier []*queuedCase) {
	finishedDifficulty := scan.difficulty(scan.entry.Before)
	if finishedDifficulty == 0 { // not comparable: the case was waiting, was suspended or had no time limit
		return
	}

	var neglected []*queuedCase
	for _, queued := range earlier {
		// This also skips a queued case that is waiting or has no time limit, because its difficulty is 0.
		if scan.difficulty(queued.history.Case) <= finishedDifficulty || queued.history.IsBarred() {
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

// isNeglected reports whether a unit has neglected one of its unfinished cases in favour of easier ones. Two conditions
// must hold. The unit has finished at least d.easy easier cases since anybody worked on this one. The case has also
// lain untouched for at least d.rest per cent of its time limit.
func (d *easyFirst) isNeglected(s *officeScan, queued *queuedCase) bool {
	if queued.overtaken < d.easy {
		return false
	}
	untouched := s.cal.Between(queued.touched, s.now)
	return untouched*100 >= s.budget(queued.history.Case)*time.Duration(d.rest)
}

// budget returns the total working time allowed for case c, from the start of its timer to the due date. If several
// timers are active, it uses the one that is due last. It returns 0 if c is waiting, is suspended or has no due date.
func (s *officeScan) budget(c *casefile.Case) time.Duration {
	timer := lastTimer(c)
	if timer == nil || c.Wait != "" || c.Suspended() {
		return 0
	}
	return s.cal.Between(timer.Started, timer.Due)
}

// difficulty estimates how hard case c is from the length of its time limit. It returns the working time that the limit
// would allow if it started now. Cases with the same limit are thus equally hard, whenever they arrived and however
// they were paused.
//
// It returns 0 if c is waiting, is suspended or has no time limit.
func (s *officeScan) difficulty(c *casefile.Case) time.Duration {
	allowed := s.budget(c)
	if allowed <= 0 {
		return allowed
	}

	limit := lastTimer(c).Limit
	if limit.IsDated() { // a fixed date has no length to count from now
		return allowed
	}
	return s.cal.Between(s.now, s.dueAfter(limit.Limit, s.now))
}
