package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
)

// easyFirst is the detector for units that cherry-pick easy cases. It reports a unit in which some hard cases lie
// untouched for much of their time limit, while the unit finishes many easier cases that arrived later. A case is
// easier if it has a shorter time limit.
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
// units that neglect hard cases in favour of easy ones.
//
// The arrival field cites the entry that brought the case to the unit, and touched is when the case arrived or was last
// worked on. The reported field is set once the case is part of a finding.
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
// When a unit finishes a case, that case overtakes any harder cases that arrived before it. This may raise a finding.
// When somebody works on a case without finishing it, the case no longer counts as overtaken.
func (d *easyFirst) observe(s *officeScan) {
	e := s.entry
	from, to := e.Before.Assignee.Unit, e.Assignee.Unit
	// The variables from and to name the unit's queue that holds the case before and after e, or are "" for none. A
	// resolved case needs no more work, so it leaves its queue even if it keeps its assignee. If the result is later
	// taken back to be issued again (Reissues), the case joins the queue anew.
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

// overtake checks for neglected cases when a unit finishes the scan's current case. The earlier slice holds the unit's
// unfinished cases that arrived before the finished one. Each of them that is harder, meaning that it has a longer time
// limit, counts as overtaken once more.
//
// If at least d.hard of those cases are now neglected and not yet reported, overtake reports them together in one
// finding.
func (d *easyFirst) overtake(scan *officeScan, earlier []*queuedCase) {
	finishedDifficulty := scan.difficulty(scan.entry.Before)
	if finishedDifficulty == 0 { // not comparable: the case was waiting, was suspended or had no time limit
		return
	}

	var neglected []*queuedCase
	for _, queued := range earlier {
		// This also skips a queued case that is waiting or has no time limit, because its difficulty is 0.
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
	if limit.Until != "" { // a fixed date has no length to count from now
		return allowed
	}
	return s.cal.Between(s.now, s.dueAfter(limit.Limit, s.now))
}
