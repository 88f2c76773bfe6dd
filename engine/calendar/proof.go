package calendar

import (
	"slices"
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
	// Running means that the question is about the timer of a case. Such a timer may start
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
	answer := Answer{Due: runs[len(runs)-1].due}
	if !answer.Due.IsZero() {
		answer.Expires = answer.Due.Add(Tick)
		if answer.Expires.UnixMicro() > maxInstant {
			return Answer{}, c.rangeError()
		}
	}

	answer.Provisional = slices.ContainsFunc(runs, func(r run) bool { return r.provisional })
	return answer, nil
}

// run is one count from a start, with the pauses inside it.
type run struct {
	start       time.Time
	pauses      []Pause
	due         time.Time // zero if the count never reached its limit
	provisional bool
}

// runs truncates the instants of the question, replaces its pauses with the merged ones, and
// returns its runs. There is one run unless pauses restart the count.
func (c *Calendar) runs(question *Question) ([]run, error) {
	// The timer of a case may have an extended "same day", whose N would fail the check.
	limit := question.Limit
	if question.Running && limit.Unit == SameDay {
		limit.N = min(limit.N, 1)
	}
	if err := limit.Check(); err != nil {
		return nil, err
	}

	question.Start = Truncate(question.Start)
	pauses, err := checkPauses(question)
	if err != nil {
		return nil, err
	}
	question.Pauses = pauses

	// restartedRuns would reject an extended "same day", but the questions about a case's timer do not set Restart.
	if question.Restart {
		return c.restartedRuns(question)
	}

	// The count takes N from the question, because limit has lost the extension. A plain "same day" may have an N of
	// 0, which means 1.
	end, err := c.count(limit, max(question.Limit.N, 1), question.Start, pauses, true)
	if err != nil {
		return nil, err
	}
	due, provisional, err := c.toInstant(end)
	if err != nil {
		return nil, err
	}
	return []run{{start: question.Start, pauses: pauses, due: due, provisional: provisional}}, nil
}

// restartedRuns returns the runs of a question whose count begins again after each pause. No run follows one that
// reaches its limit, or one that ends in an open pause.
func (c *Calendar) restartedRuns(question *Question) ([]run, error) {
	var runs []run
	start := question.Start
	for _, pause := range question.Pauses {
		// With a pause that never ends, the run has a due time only if it reaches its limit before the pause.
		endless := []Pause{{From: pause.From}}
		due, provisional, err := c.Due(question.Limit, start, endless)
		if err != nil {
			return nil, err
		}

		runs = append(runs, run{start: start, pauses: endless, due: due, provisional: provisional})
		if !due.IsZero() || pause.Open() {
			return runs, nil
		}
		start = pause.To
	}

	due, provisional, err := c.Due(question.Limit, start, nil)
	if err != nil {
		return nil, err
	}
	return append(runs, run{start: start, due: due, provisional: provisional}), nil
}

// Proof explains a due date: what was counted, what was not and why, the rule, its source and the
// calendar. It is meant for clerks and auditors, and its JSON is stable. Times are UTC.
type Proof struct {
	// Calendar is the version of the calendar that counted.
	Calendar string `json:"calendar"`
	// Offset is the offset of local time from UTC at Start, such as "+07:00".
	Offset Offset `json:"offset"`
	// Zone is the time zone of its dates and hours, such as "Europe/London", or its fixed offset.
	Zone Zone `json:"zone"`

	// Limit is the time allowed, such as "3 working days".
	Limit string `json:"limit"`
	// Rule is how such a limit is counted, in a sentence.
	Rule i18n.Text `json:"rule"`
	// Source is the legal provisions on which that rule rests; omitted outside Viet Nam.
	Source i18n.Text `json:"source,omitzero"`
	// OnPause is what the count does after a pause.
	OnPause string `json:"on_supplement"`
	// PauseSource is the legal provisions for that; omitted without pauses, and outside Viet Nam.
	PauseSource i18n.Text `json:"pause_source,omitzero"`

	// Start is the time from which the limit counts.
	Start time.Time `json:"start"`
	// Due is the last time that is not late; null while an open pause defers it.
	Due *time.Time `json:"due"`
	// Expires is the first time that is late, a microsecond after Due, or null.
	Expires *time.Time `json:"expires"`
	// Provisional reports whether the count read a year whose days off are not decided yet.
	Provisional bool `json:"provisional"`

	// Pauses are the pauses in order, merged where they overlap; omitted if none.
	Pauses []PauseProof `json:"pauses,omitempty"`
	// Runs is the count; there are several only if pauses restart it.
	Runs []RunProof `json:"runs"`
	// Gross is the time from Start to Due, pauses included; omitted if unknown.
	Gross *Gross `json:"gross,omitempty"`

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
	// Uncounted is the number of days at whose close (24:00) the timer did not run.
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
	StepPaused  = "paused"  // the timer did not run
	StepOnward  = "onward"  // dates skipped to move the due date off a closed date
)

// Step is a run of dates that are treated alike.
type Step struct {
	Kind string `json:"what"` // how the dates were treated
	From Date   `json:"from"` // the first date of the run
	To   Date   `json:"to"`   // the last date of the run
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

	closedHours []Session // the hours that a partial closure takes from an open date
}

// Proof answers a question and explains the answer. The error is that of Answer.
func (c *Calendar) Proof(q Question) (Proof, error) {
	runs, err := c.runs(&q) // also normalises q
	if err != nil {
		return Proof{}, err
	}
	answer, err := c.answerOf(runs)
	if err != nil {
		return Proof{}, err
	}
	return c.explain(q, runs, answer), nil
}

// explain returns the proof for a normalised question, given its runs and its answer.
func (c *Calendar) explain(question Question, runs []run, answer Answer) Proof {
	proof := Proof{
		Calendar:    c.version,
		Offset:      c.zone.OffsetAt(question.Start),
		Zone:        c.zone,
		Limit:       question.Limit.String(),
		Rule:        c.counting(question.Limit),
		Source:      c.source(question.Limit),
		OnPause:     onPauseResume,
		Start:       question.Start,
		Due:         nilIfZero(answer.Due),
		Expires:     nilIfZero(answer.Expires),
		Provisional: answer.Provisional,
		Gross:       c.gross(question.Start, answer.Due),
		limit:       question.Limit,
	}

	pauseSource := resumeSource
	if question.Restart {
		proof.OnPause = onPauseRestart
		pauseSource = restartSource
	}
	// Both sources cite Vietnamese decrees, so no other zone gets one.
	if len(question.Pauses) > 0 && c.zone.IsVietnam() {
		proof.PauseSource = pauseSource
	}

	for i, run := range runs {
		walk := walk{calendar: c, limit: question.Limit, run: run}
		runProof := walk.proof()

		// Where pauses restart the count, run i either reaches its limit or is ended by pause i.
		if question.Restart && run.due.IsZero() {
			runProof.Ended = nilIfZero(question.Pauses[i].From)
		}
		proof.Runs = append(proof.Runs, runProof)
	}

	for _, pause := range question.Pauses {
		proof.Pauses = append(proof.Pauses, c.pauseProof(question, pause, answer.Due))
	}
	return proof
}

// counting describes how the calendar counts a limit.
func (c *Calendar) counting(limit Limit) i18n.Text {
	u := limit.Unit
	switch {
	case u == WorkingDay && limit.Ending.AtMidnight:
		return i18n.T("working days: the start day is not counted; a day counts if the timer is running at 24:00; due at 24:00 on the last day")
	case u == SameDay && limit.Ending.AtMidnight:
		return i18n.T("same day: due at 24:00 on the start day, if that is a working day and the start is before the cut-off; otherwise at 24:00 on the next working day")
	case u != Day && u != Month:
		return u.info().counting
	case !c.rollsForward(limit.Ending):
		return i18n.T("%s, even if that is a day off", u.info().counting)
	}
	return i18n.T("%s or, if that is a day off, on the next working day", u.info().counting)
}

// source names the provisions on which the counting of a limit rests. The package comment lists
// them. They are Vietnamese law, so they say nothing of other countries or other rules.
func (c *Calendar) source(limit Limit) i18n.Text {
	u := limit.Unit
	staysOnDayOff := !c.rollsForward(limit.Ending) && (u == Day || u == Month)
	outlastsClosing := limit.Ending.AtMidnight && u.Kind() == OpenDays
	if !c.zone.IsVietnam() || staysOnDayOff || outlastsClosing {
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
	if !c.covers(dayOf(c.local(start))) || !c.covers(dayOf(c.local(last))) {
		return nil
	}

	days, err := c.OpenDays(start, last)
	if err != nil {
		return nil
	}
	return &Gross{
		OpenDays:         days,
		OpenMicroseconds: c.Between(start, due).Microseconds(),
		Microseconds:     due.UnixMicro() - start.UnixMicro(),
	}
}

// pauseProof computes what one pause took from the count before the due.
func (c *Calendar) pauseProof(question Question, pause Pause, due time.Time) PauseProof {
	proof := PauseProof{From: pause.From, To: nilIfZero(pause.To)}
	// An open pause has no length yet, and a pause that restarts the count takes nothing from it.
	if pause.Open() || question.Restart {
		return proof
	}

	// Only the part of the pause between the start and the due time takes anything from the count.
	start := c.local(question.Start)
	from := max(c.local(pause.From), start)
	to := c.local(pause.To)
	if !due.IsZero() { // zero if a later pause is still open
		to = min(to, c.local(due)) // for a pause after the due time, the interval is then empty, and nothing is taken
	}

	switch question.Limit.Unit {
	case WorkingMinute:
		proof.Microseconds = max(c.openTimeBefore(to)-c.openTimeBefore(from), 0)
	case Minute: // the same part, but in UTC, because a change of the clocks does not affect elapsed time
		end := pause.To
		if !due.IsZero() && due.Before(end) {
			end = due
		}
		proof.Microseconds = max(end.UnixMicro()-Later(pause.From, question.Start).UnixMicro(), 0)
	default:
		proof.Uncounted = c.uncountedDays(question.Limit, start, from, to)
	}
	return proof
}

// uncountedDays returns how many days a pause in [from, to) takes from a count of dates that begins at start. All
// three are local instants.
func (c *Calendar) uncountedDays(limit Limit, start, from, to int64) int64 {
	base, _, err := c.baseDate(limit, start)
	if err != nil { // the count itself would have failed
		return 0
	}

	if limit.Unit == Day || limit.Unit == Month {
		firstPaused := max(firstEnding(from), base+1)
		return max(firstEnding(to)-firstPaused, 0)
	}
	firstPaused := max(c.firstClosing(from, limit.Ending), c.rankOf(base+1))
	return int64(max(c.firstClosing(to, limit.Ending)-firstPaused, 0))
}
