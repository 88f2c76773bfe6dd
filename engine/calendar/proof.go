package calendar

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Question asks when a limit is due. After each pause the count resumes or, with
// Restart, begins again.
type Question struct {
	Limit   Limit
	Start   time.Time
	Pauses  []Pause // in any order
	Restart bool
	// Running means that the question is about the clock of a case. Such a clock may start
	// paused, whereas otherwise a pause must begin after Start. Its limit may also be an
	// extended "same day" with N above 1, which counts N open days from the same base.
	Running bool
}

// Answer is the result of a Question. Expires is one Tick after Due, and both are zero while an
// open pause defers the due time.
type Answer struct {
	Due         time.Time
	Expires     time.Time
	Provisional bool
}

// Answer answers a question, with its times truncated to microseconds. The error is an *InputError
// or a *RangeError.
//
// With Restart, each run is counted from the end of the pause that ended the previous
// run, cut-off included (Decree 61/2018 art. 19(4)). A pause ends a run if it begins
// before the run is due. A pause that covers the close (24:00) of the last date keeps
// that date from counting, so it also begins before.
func (c *Calendar) Answer(q Question) (Answer, error) {
	runs, err := c.runs(&q)
	if err != nil {
		return Answer{}, err
	}
	return c.answerOf(runs)
}

// answerOf combines the runs into an answer.
func (c *Calendar) answerOf(runs []run) (Answer, error) {
	a := Answer{Due: runs[len(runs)-1].due}
	if !a.Due.IsZero() {
		a.Expires = a.Due.Add(Tick)
		if a.Expires.UnixMicro() > maxInstant {
			return Answer{}, c.rangeError()
		}
	}
	for _, r := range runs {
		a.Provisional = a.Provisional || r.provisional
	}
	return a, nil
}

// run is one count from a start, with the pauses inside it.
type run struct {
	start       time.Time
	pauses      []Pause
	due         time.Time // zero if the count never reached its limit
	provisional bool
}

// runs truncates the instants of q and merges its pauses in place, and returns its runs.
// There is one run unless pauses restart the count.
func (c *Calendar) runs(q *Question) ([]run, error) {
	l := q.Limit
	if q.Running && l.Unit == SameDay {
		l.N = min(l.N, 1)
	}
	if err := l.Check(); err != nil {
		return nil, err
	}
	q.Start = Truncate(q.Start)
	pauses, err := checkPauses(q)
	if err != nil {
		return nil, err
	}
	q.Pauses = pauses
	if !q.Restart {
		r := run{start: q.Start, pauses: pauses}
		full, err := c.count(l, max(q.Limit.N, 1), r.start, pauses, true)
		r.due, r.provisional, err = c.toInstant(full, err)
		return []run{r}, err
	}
	var runs []run
	r := run{start: q.Start}
	for _, p := range pauses {
		r.pauses = []Pause{{From: p.From}} // as if it never ended
		r.due, r.provisional, err = c.Due(q.Limit, r.start, r.pauses)
		if err != nil {
			return nil, err
		}
		runs = append(runs, r)
		if !r.due.IsZero() || p.Open() {
			return runs, nil
		}
		r = run{start: p.To}
	}
	r.due, r.provisional, err = c.Due(q.Limit, r.start, nil)
	return append(runs, r), err
}

// Proof explains a due date: what was counted, what was not and why, the rule, its source and the
// calendar. It is meant for clerks and auditors, and its JSON is stable. Times are UTC.
type Proof struct {
	Calendar    string       `json:"calendar"`              // the version of the calendar that counted
	Offset      Offset       `json:"offset"`                // the offset of local time from UTC at Start, such as "+07:00"
	Zone        Zone         `json:"zone"`                  // the time zone of its dates and hours, such as "Europe/London", or its fixed offset
	Limit       string       `json:"limit"`                 // the time allowed, such as "3 working days"
	Rule        i18n.Text    `json:"rule"`                  // how such a limit is counted, in a sentence
	Source      i18n.Text    `json:"source,omitzero"`       // the legal provisions on which that rule rests; omitted outside Viet Nam
	OnPause     string       `json:"on_supplement"`         // what the count does after a pause
	PauseSource i18n.Text    `json:"pause_source,omitzero"` // the legal provisions for that; omitted without pauses, and outside Viet Nam
	Start       time.Time    `json:"start"`                 // the time from which the limit counts
	Due         *time.Time   `json:"due"`                   // the last time that is not late; null while an open pause defers it
	Expires     *time.Time   `json:"expires"`               // the first time that is late, a microsecond after Due, or null
	Provisional bool         `json:"provisional"`           // whether the count read a year whose days off are not decided yet
	Pauses      []PauseProof `json:"pauses,omitempty"`      // the pauses in order, merged where they overlap; omitted if none
	Runs        []RunProof   `json:"runs"`                  // the count; there are several only if pauses restart it
	Gross       *Gross       `json:"gross,omitempty"`       // the time from Start to Due, pauses included; omitted if unknown

	limit Limit
}

// The values of Proof.OnPause.
const (
	onPauseResume  = "resume"  // the count resumes where it stopped
	onPauseRestart = "restart" // the count begins again
)

// PauseProof is a pause and what it took from the count. A pause that restarts the count
// takes nothing.
type PauseProof struct {
	From time.Time  `json:"from"` // when the pause began
	To   *time.Time `json:"to"`   // when it ended; null while it lasts
	// Uncounted is the number of days at whose close (24:00) the clock did not run.
	Uncounted int64 `json:"uncounted_days,omitempty"`
	// Microseconds is the open or elapsed time that did not count.
	Microseconds int64 `json:"microseconds,omitempty"`
}

// RunProof is one count. A proof has several only if pauses restart the count.
type RunProof struct {
	Start time.Time  `json:"start"`              // the time from which this run counts
	Full  *time.Time `json:"full"`               // when the count reached its limit; null if it never did
	Ended *time.Time `json:"ended_by,omitempty"` // the start of the pause that ended the run, if one did
	// NotCounted is the date after which counting begins: the start's own, or the one to which a
	// cut-off moved it. It is omitted for durations and same day.
	NotCounted *Date `json:"not_counted,omitempty"`
	// Moved reports whether the start was after the cut-off, and so counts from a later date.
	Moved bool `json:"moved_by_cut_off,omitempty"`
	// LastCounted is the closed date on which the count reached its limit, if the due date was
	// moved off it.
	LastCounted *Date `json:"moved_off,omitempty"`
	// Steps are the dates of the run in order, grouped by how they were treated.
	Steps []Step `json:"steps"`
}

// Gross is the time between the first start and the due date.
type Gross struct {
	OpenDays         int   `json:"open_days"`         // the number of days on which offices open, after the start's date
	OpenMicroseconds int64 `json:"open_microseconds"` // the time within opening hours, in microseconds
	Microseconds     int64 `json:"microseconds"`      // all the time that elapses, in microseconds
}

// The kinds of steps.
const (
	StepCounted = "counted" // dates or time that count
	StepRest    = "rest"    // days of weekly rest
	StepClosed  = "closed"  // closures, by name
	StepPaused  = "paused"  // the clock did not run
	StepOnward  = "onward"  // dates skipped to move the due date off a closed date
)

// Step is a span of dates that are treated alike.
type Step struct {
	Kind string `json:"what"` // how the dates were treated
	From Date   `json:"from"` // the first date of the span
	To   Date   `json:"to"`   // the last date of the span
	// Days is the number of days counted in this step. It is omitted if none were, and for
	// durations.
	Days int64 `json:"days,omitempty"`
	// SoFar is the number of days counted in the run up to and including this step. It is omitted
	// for durations.
	SoFar int64 `json:"so_far,omitempty"`
	// Microseconds is the part of a duration counted in this step.
	Microseconds int64 `json:"microseconds,omitempty"`
	// Hours are the sessions, or the parts of them that count, such as "08:00-12:00".
	Hours []string `json:"hours,omitempty"`
	// Title is the name of a closure or of a worked day. On a day of rest it says that counter hours do not count.
	Title i18n.Text `json:"title,omitzero"`
	// Basis lists the legal provisions for that closure or worked day.
	Basis []string `json:"basis,omitempty"`

	closedHours []Span // the hours that a partial closure takes from an open date
}

// Proof answers a question and explains the answer. The error is that of Answer.
func (c *Calendar) Proof(q Question) (Proof, error) {
	runs, err := c.runs(&q) // also normalises q
	if err != nil {
		return Proof{}, err
	}
	a, err := c.answerOf(runs)
	if err != nil {
		return Proof{}, err
	}
	p := Proof{
		Calendar: c.version, Offset: c.zone.OffsetAt(q.Start), Zone: c.zone, Limit: q.Limit.String(), limit: q.Limit,
		Rule: c.counting(q.Limit.Unit), Source: c.source(q.Limit.Unit), OnPause: onPauseResume,
		Start: q.Start, Due: nilIfZero(a.Due), Expires: nilIfZero(a.Expires), Provisional: a.Provisional,
	}
	if q.Restart {
		p.OnPause = onPauseRestart
	}
	for i, r := range runs {
		w := walk{c: c, l: q.Limit, run: r}
		proof := w.proof()
		if i+1 < len(runs) || r.due.IsZero() && q.Restart {
			proof.Ended = nilIfZero(q.Pauses[i].From)
		}
		p.Runs = append(p.Runs, proof)
	}
	if len(q.Pauses) > 0 && c.zone.IsVietnam() {
		p.PauseSource = resumeSource
		if q.Restart {
			p.PauseSource = restartSource
		}
	}
	for _, pause := range q.Pauses {
		p.Pauses = append(p.Pauses, c.pauseProof(q, pause, a.Due))
	}
	p.Gross = c.gross(q.Start, a.Due)
	return p, nil
}

// counting describes how the calendar counts a unit.
func (c *Calendar) counting(u Unit) i18n.Text {
	switch {
	case u != Day && u != Month:
		return u.info().counting
	case c.data.NoRollForward:
		return i18n.T("%s, even if that is a day off", u.info().counting)
	}
	return i18n.T("%s or, if that is a day off, on the next working day", u.info().counting)
}

// source names the provisions on which the counting of a unit rests. The package comment lists
// them. They are Vietnamese law, so they say nothing of other countries or other rules.
func (c *Calendar) source(u Unit) i18n.Text {
	if !c.zone.IsVietnam() || c.data.NoRollForward && (u == Day || u == Month) {
		return i18n.Text{}
	}
	return u.info().source
}

// nilIfZero makes the zero instant null in JSON.
func nilIfZero(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// gross measures from start to due without subtracting pauses. It returns nil if there
// is no due or the calendar does not cover the interval.
func (c *Calendar) gross(start, due time.Time) *Gross {
	if due.IsZero() {
		return nil
	}
	last := due.Add(-Tick) // 24:00 belongs to the day it ends
	days, err := c.OpenDays(start, last)
	if err != nil || !c.covers(dayOf(c.local(start))) || !c.covers(dayOf(c.local(last))) {
		return nil
	}
	return &Gross{
		OpenDays:         days,
		OpenMicroseconds: c.Between(start, due).Microseconds(),
		Microseconds:     due.UnixMicro() - start.UnixMicro(),
	}
}

// pauseProof computes what one pause took from the count before the due.
func (c *Calendar) pauseProof(q Question, p Pause, due time.Time) PauseProof {
	proof := PauseProof{From: p.From, To: nilIfZero(p.To)}
	end := c.local(p.To)
	if p.Open() || q.Restart {
		return proof
	}
	if !due.IsZero() {
		end = min(end, max(c.local(due), c.local(p.From)))
	}
	from := max(c.local(p.From), c.local(q.Start))
	base, _, err := c.baseDate(q.Limit, c.local(q.Start))
	switch q.Limit.Unit {
	case WorkingMinute:
		proof.Microseconds = max(c.openTimeBefore(end)-c.openTimeBefore(from), 0)
	case Minute:
		last := p.To
		if !due.IsZero() && due.Before(last) {
			last = due
		}
		proof.Microseconds = max(last.UnixMicro()-Later(p.From, q.Start).UnixMicro(), 0)
	case Day, Month:
		if err == nil {
			proof.Uncounted = max(firstEnding(end)-max(firstEnding(from), base+1), 0)
		}
	default:
		if err == nil {
			proof.Uncounted = int64(max(c.firstClosing(end)-max(c.firstClosing(from), c.rankOf(base+1)), 0))
		}
	}
	return proof
}
