package finding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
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

	queued   map[queueKey]*queuedCase
	arrivals int // how many cases have joined a queue
	// rivals holds, for each unit, the queued cases that may yet be reported. They are grouped by kind, so that
	// finishing a case need not visit those that are no harder.
	rivals map[string][]*rivalGroup
	cal    *calendar.Calendar // in which the cases' budgets were counted
}

// rivalGroup holds one unit's rivals of one kind, in no particular order.
type rivalGroup struct {
	kind  caseKind
	cases []*queuedCase
}

type queueKey struct {
	unit    string
	history *history.History
}

// queuedCase is a case that a unit has received and not yet finished. The easyFirst detector tracks these cases to find
// units that neglect hard cases in favour of easy ones.
type queuedCase struct {
	queueKey
	arrival   Citation      // the journal entry that brought the case to the unit
	order     int           // of its arrival
	touched   time.Time     // when the case arrived or was last worked on
	overtaken int           // how many easier, later cases the unit has finished since this one was last worked on
	reported  bool          // the case is already part of a finding
	budget    time.Duration // as of the case's last entry
	group     *rivalGroup   // nil unless the case is a rival
	index     int           // in group.cases
}

func byArrival(a, b *queuedCase) int { return cmp.Compare(a.order, b.order) }

// caseKind is the same for cases that are equally hard. It is zero for a case that is waiting, is suspended or has no
// time limit.
type caseKind struct {
	limit  calendar.Limit
	budget time.Duration // set instead of limit if that depends on a date, and so has no length to count from now
}

func (d *easyFirst) fresh() officeDetector {
	c := *d
	c.queued = map[queueKey]*queuedCase{}
	c.rivals = map[string][]*rivalGroup{}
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

	if s.cal != d.cal {
		d.cal = s.cal
		for _, queued := range slices.SortedFunc(maps.Values(d.queued), byArrival) {
			d.classify(s, queued)
		}
	}

	switch queued := d.queued[queueKey{from, s.history}]; {
	case queued == nil: // the case has not arrived during this scan, or was resolved
	case from != to:
		d.dropRival(queued)
		delete(d.queued, queued.queueKey)
		if advances(e) { // a case that is sent back or forwarded, for example, has not been finished
			d.overtake(s, queued)
		}
	default:
		// Entering a new step also counts as work on the case, whoever caused it. If the applicant has just replied,
		// for example, the unit was not neglecting the case before.
		if e.ByOfficer() || e.Kind.ChangesState() {
			queued.touched, queued.overtaken = s.now, 0
		}
		d.classify(s, queued)
	}

	if key := (queueKey{to, s.history}); to != "" && to != from && d.queued[key] == nil {
		d.arrivals++
		d.queued[key] = &queuedCase{queueKey: key, arrival: s.citation(), order: d.arrivals, touched: s.now}
		d.classify(s, d.queued[key])
	}
}

// classify puts queued in the right place in d.rivals, or in none.
func (d *easyFirst) classify(s *officeScan, queued *queuedCase) {
	d.dropRival(queued)
	kind := s.kindOf(queued.history.Case)
	if queued.reported || kind == (caseKind{}) {
		return
	}

	groups := d.rivals[queued.unit]
	i := slices.IndexFunc(groups, func(group *rivalGroup) bool { return group.kind == kind })
	if i < 0 {
		i = len(groups)
		d.rivals[queued.unit] = append(groups, &rivalGroup{kind: kind})
	}
	group := d.rivals[queued.unit][i]
	queued.budget, queued.group, queued.index = s.budget(queued.history.Case), group, len(group.cases)
	group.cases = append(group.cases, queued)
}

func (d *easyFirst) dropRival(queued *queuedCase) {
	group := queued.group
	if group == nil {
		return
	}
	queued.group = nil

	last := len(group.cases) - 1
	group.cases[queued.index] = group.cases[last]
	group.cases[queued.index].index = queued.index
	group.cases = slices.Delete(group.cases, last, last+1)
	if last == 0 {
		d.rivals[queued.unit] = slices.DeleteFunc(d.rivals[queued.unit], func(other *rivalGroup) bool { return other == group })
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
// is called when the unit has finished a case. Each harder case that arrived before that one counts as overtaken once
// more.
//
// Once the number of neglected, unreported cases among them reaches the threshold d.hard, they are reported together in
// one finding.
func (d *easyFirst) overtake(scan *officeScan, finished *queuedCase) {
	finishedDifficulty := scan.difficulty(scan.kindOf(scan.entry.Before))
	if finishedDifficulty == 0 { // not comparable: the case was waiting, was suspended or had no time limit
		return
	}

	var neglected []*queuedCase
	for _, group := range d.rivals[finished.unit] {
		if scan.difficulty(group.kind) <= finishedDifficulty {
			continue
		}
		for _, queued := range group.cases {
			if queued.order > finished.order || queued.history.IsBarred() {
				continue
			}
			queued.overtaken++
			if d.isNeglected(scan, queued) {
				neglected = append(neglected, queued)
			}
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
	slices.SortFunc(neglected, byArrival)
	for _, queued := range neglected {
		queued.reported = true
		d.dropRival(queued)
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
	return untouched*100 >= queued.budget*time.Duration(d.rest)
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

func (s *officeScan) kindOf(c *casefile.Case) caseKind {
	allowed := s.budget(c)
	switch {
	case allowed <= 0:
		return caseKind{}
	case lastTimer(c).Limit.IsDated():
		return caseKind{budget: allowed}
	}
	return caseKind{limit: lastTimer(c).Limit.Limit}
}

// difficulty estimates how hard a kind of case is from the length of its time limit. It returns the working time that
// the limit would allow if it started now. Cases with the same limit are thus equally hard, whenever they arrived and
// however they were paused. It returns 0 for the zero kind.
func (s *officeScan) difficulty(kind caseKind) time.Duration {
	if kind.limit == (calendar.Limit{}) {
		return kind.budget
	}
	return s.cal.Between(s.now, s.dueAfter(kind.limit, s.now))
}
