package calendar

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Question is the input for computing a due date with [Calendar.Answer] or [Calendar.Proof]: a time limit, its start,
// and the periods during which the timer was paused. After each pause, counting resumes where it stopped. If Restart is
// set, counting begins again from zero instead.
type Question struct {
	Limit   Limit
	Start   time.Time
	Pauses  []Pause // in any order
	Restart bool
	// Running is set for the timer of a real case. It relaxes two checks:
	//
	//   - A pause may begin at or before Start, because a timer may start paused.
	//   - A [SameDay] limit may have an N above 1, because it may have been extended to N working days.
	Running bool
}

// Answer is the due time computed for a [Question]. Due is the last time that is not late, and Expires is one [Tick]
// later. Both are zero if the due time is not known yet, because the timer is still paused. Provisional is set if the
// result depends on a year whose days off are not decided yet.
type Answer struct {
	Due         time.Time
	Expires     time.Time
	Provisional bool
}

// Answer computes when a time limit is due, taking its pauses into account. The times in q are truncated to
// microseconds. It returns an *InputError if q is invalid, and a *RangeError if the count goes outside the dates that
// the calendar covers.
//
// If q.Restart is set, a pause that begins before the due time makes the count start again when the pause ends. The
// limit's cut-off time, if any, applies to that new start too (Decree 61/2018 art. 19(4)).
//
// For a limit in days or months, a day counts only if the timer is running when that day ends. So a pause that begins
// just as the last day ends also restarts the count.
func (c *Calendar) Answer(q Question) (Answer, error) {
	runs, err := c.runs(&q)
	if err != nil {
		return Answer{}, err
	}
	return c.answerOf(runs)
}

// answerOf returns the due time of a timer, given its runs. A run is one count of the time limit, and there are several
// only if a pause restarted the count from zero. The last run gives the due time. The answer is provisional if any run
// depends on a year whose days off are not decided yet.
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

// run is one countdown of a timer, from its start towards its due time. A timer has several runs only if it starts
// afresh after a pause.
type run struct {
	start       time.Time
	pauses      []Pause
	due         time.Time // zero if a pause kept the count from reaching its limit
	provisional bool
}

// runs validates its input and computes the due time for a time limit. It normally returns one run, which holds a start
// time and the resulting due time. If question.Restart is set, the limit starts afresh after a pause, and each start
// has its own run.
//
// It also normalises *question in place: times are truncated to microseconds, and pauses are sorted and merged.
func (c *Calendar) runs(question *Question) ([]run, error) {
	// Limit.Check rejects a "same day" limit of more than one day. But on a real case (question.Running), an officer
	// may have extended such a limit, so validate a copy that is capped at one day.
	limit := question.Limit
	if question.Running && limit.Unit == SameDay {
		limit.N = min(limit.N, 1)
	}
	if err := limit.Check(); err != nil {
		return nil, err
	}

	question.Start = Truncate(limit.Start(question.Start))
	pauses, err := checkPauses(question)
	if err != nil {
		return nil, err
	}
	question.Pauses = pauses

	// Callers never set Restart for the timer of a real case, so restartedRuns need not handle an extended "same day"
	// limit.
	if question.Restart {
		return c.restartedRuns(question)
	}

	// Take N from the question, because limit.N was capped above. A plain "same day" may have an N of 0, which means 1.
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

// restartedRuns counts a time limit that restarts from zero after each pause. Each count is called a run. The first run
// begins at the timer's start, and each later run at the end of a pause. The list ends when a run reaches the limit, or
// meets a pause that has not ended.
func (c *Calendar) restartedRuns(question *Question) ([]run, error) {
	var runs []run
	start := question.Start
	for _, pause := range question.Pauses {
		// Treat the pause as endless, so that the run gets a due time only if it reaches the limit before the pause.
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

// Proof explains to officers and auditors how a due date was computed. It lists the days that counted and the days that
// did not, and names the counting rule, its legal source and the calendar. Its JSON format is stable. All times are in
// UTC.
type Proof struct {
	// Calendar is the version of the calendar that was used.
	Calendar string `json:"calendar"`
	// Offset is the offset of local time from UTC at Start, such as "+07:00".
	Offset Offset `json:"offset"`
	// Zone is the time zone of the dates and hours in the proof, such as "Europe/London", or a fixed offset from UTC.
	Zone Zone `json:"zone"`

	// Limit is the time allowed, such as "3 working days".
	Limit string `json:"limit"`
	// Rule describes in a sentence how this kind of limit is counted.
	Rule i18n.Text `json:"rule"`
	// Source cites the law behind the rule. It is omitted outside Viet Nam, and if the rule departs from that law.
	Source i18n.Text `json:"source,omitzero"`
	// OnPause says what the count does after a pause: "resume" where it stopped, or "restart" from zero.
	OnPause string `json:"on_supplement"`
	// PauseSource cites the law on how pauses are treated. It is omitted if there are no pauses, and outside Viet Nam.
	PauseSource i18n.Text `json:"pause_source,omitzero"`

	// Start is the time from which the limit counts.
	Start time.Time `json:"start"`
	// CountsBack reports whether the limit is counted back from Start, as in "10 days before the hearing". The steps
	// then begin with the latest date. It is omitted if false.
	CountsBack bool `json:"counts_back,omitempty"`
	// Due is the last time that is not late. It is null if the due time is not known yet, because the timer is still
	// paused.
	Due *time.Time `json:"due"`
	// Expires is the first time that is late, one microsecond after Due. It is null if Due is null.
	Expires *time.Time `json:"expires"`
	// Provisional reports whether the result depends on a year whose days off are not decided yet.
	Provisional bool `json:"provisional"`

	// Pauses lists the pauses in chronological order. Overlapping pauses are merged.
	Pauses []PauseProof `json:"pauses,omitempty"`
	// Runs shows the count date by date. There is more than one run only if a pause restarted the count.
	Runs []RunProof `json:"runs"`
	// Gross is the total time from Start to Due, including pauses. It is omitted if it is not known.
	Gross *Gross `json:"gross,omitempty"`

	limit Limit
}

// The values of Proof.OnPause.
const (
	onPauseResume  = "resume"  // the count resumes where it stopped
	onPauseRestart = "restart" // the count begins again
)

// PauseProof describes one pause of a timer, and how much time the pause excluded from the count. No amount is given
// for a pause that has not ended, or that restarts the count from zero.
type PauseProof struct {
	From time.Time  `json:"from"` // when the pause began
	To   *time.Time `json:"to"`   // when the pause ended; null if it has not ended
	// Uncounted is the number of days that did not count, because the timer was paused when they ended. It is set only
	// for limits in days or months.
	Uncounted int64 `json:"uncounted_days,omitempty"`
	// Microseconds is the working time or elapsed time that did not count. It is set only for limits in hours or
	// minutes.
	Microseconds int64 `json:"microseconds,omitempty"`
}

// RunProof shows, date by date, how a time limit was counted from one start time. A proof has several runs only if a
// pause restarted the count from zero.
type RunProof struct {
	Start time.Time  `json:"start"`              // the time from which this run counts
	Full  *time.Time `json:"full"`               // when the count reached its limit; null if it never did
	Ended *time.Time `json:"ended_by,omitempty"` // the start of the pause that ended the run, if one did
	// NotCounted is the official day of receipt; counting begins on the next day. It is the date of Start, unless Moved
	// is true. It is omitted for "same day" and for limits in hours or minutes.
	NotCounted *Date `json:"not_counted,omitempty"`
	// Moved reports whether the case is treated as received on the next working day. That happens only if the limit has
	// a daily cut-off time, and Start either missed the cut-off or fell on a non-working day.
	Moved bool `json:"moved_by_cut_off,omitempty"`
	// LastCounted is set only if the limit ran out on a non-working day, so that the due date was moved to a working
	// day. It holds the date before the move.
	LastCounted *Date `json:"moved_off,omitempty"`
	// Steps lists the dates of the run in order, grouped by how they were treated.
	Steps []Step `json:"steps"`
}

// Gross is the total time from a timer's first start to its due time, including any pauses.
type Gross struct {
	OpenDays         int   `json:"open_days"`         // the number of working days, not counting the start date
	OpenMicroseconds int64 `json:"open_microseconds"` // the time within office hours, in microseconds
	Microseconds     int64 `json:"microseconds"`      // the elapsed time, in microseconds
}

// Values of Step.Kind, which says how a range of dates was treated when a due date was computed.
const (
	StepCounted = "counted"  // dates or hours that count towards the limit
	StepRest    = "rest"     // weekly days off, such as Sundays
	StepClosed  = "closed"   // public holidays and other closures
	StepPaused  = "paused"   // dates that do not count because the timer was paused
	StepLeftOut = "left_out" // dates that the limit does not count, such as the days around Christmas
	StepOnward  = "onward"   // dates added to move the due date from a day off to the next working day
)

// Step is one line in the explanation of a due date. It covers consecutive dates that were treated in the same way,
// such as a weekend that did not count.
type Step struct {
	Kind string `json:"what"` // how the dates were treated
	From Date   `json:"from"` // the first date of the step
	To   Date   `json:"to"`   // the last date of the step
	// Days is the number of days that counted in this step. It is omitted if it is zero, and for limits in hours or
	// minutes.
	Days int64 `json:"days,omitempty"`
	// SoFar is the running total of counted days, including this step. It is omitted if Days is omitted.
	SoFar int64 `json:"so_far,omitempty"`
	// Microseconds is the time that counted in this step, for a limit in hours or minutes.
	Microseconds int64 `json:"microseconds,omitempty"`
	// Hours lists the periods of the day that counted, such as "08:00-12:00".
	Hours []string `json:"hours,omitempty"`
	// Title is the name of a closure, or of a day off that was made a working day. If the office receives applicants on
	// a weekly day off, Title says that those hours do not count.
	Title i18n.Text `json:"title,omitzero"`
	// Basis lists the legal provisions for the closure or the extra working day.
	Basis []string `json:"basis,omitempty"`

	closedHours []Session // the hours lost to a closure that covers only part of the day
}

// Proof computes a due time as [Calendar.Answer] does, and explains the result date by date. It returns the same errors
// as Answer.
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

// explain builds the date-by-date explanation of a due time that has already been computed. A run is one countdown of
// the time limit, and there are several if pauses restart the countdown. The runs must come from [Calendar.runs], which
// also normalises the question.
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
	// The legal sources for resuming and restarting are both Vietnamese decrees, so cite them only in Viet Nam.
	if len(question.Pauses) > 0 && c.zone.IsVietnam() {
		proof.PauseSource = pauseSource
	}

	for i, run := range runs {
		walk := walk{calendar: c, limit: question.Limit, run: run}
		walk.leftOut = c.withLeftOut(question.Limit.NotCounting, c.DateOf(run.start), nil)
		runProof := walk.proof()

		// If pauses restart the count, run i either reaches its limit or is ended by pause i.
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

// counting returns a sentence that tells users how a time limit is counted, such as which days count and when the last
// day ends. The sentence is part of a [Proof], the explanation of a due date.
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

// source cites the Vietnamese law that says how the limit is counted. It returns the zero Text if the calendar is not
// in Viet Nam's time zone.
//
// It also returns the zero Text if the count departs from that law. That is so if a due date may stay on a day off,
// if working days end at midnight instead of at closing time, or if days are left out.
func (c *Calendar) source(limit Limit) i18n.Text {
	u := limit.Unit
	staysOnDayOff := !c.rollsForward(limit.Ending) && (u == Day || u == Month)
	outlastsClosing := limit.Ending.AtMidnight && u.Kind() == OpenDays
	if !c.zone.IsVietnam() || staysOnDayOff || outlastsClosing || limit.NotCounting != "" {
		return i18n.Text{}
	}
	return u.info().source
}

// nilIfZero returns a pointer to t, or nil if t is zero, so that a zero time is encoded as null in JSON.
func nilIfZero(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// gross returns the total time from a timer's start to its due time, including any pauses. It returns nil if the due
// time is zero, or if the calendar does not cover the whole period.
func (c *Calendar) gross(start, due time.Time) *Gross {
	if due.IsZero() {
		return nil
	}
	last := due.Add(-Tick) // a due time of 24:00 belongs to the day that it ends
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

// pauseProof describes one pause of a timer, including how many days or how much time the pause excluded from the
// count. The due parameter is the timer's due time, or zero if that is not known yet.
func (c *Calendar) pauseProof(question Question, pause Pause, due time.Time) PauseProof {
	proof := PauseProof{From: pause.From, To: nilIfZero(pause.To)}
	// A pause that has not ended has no length yet. If pauses restart the count from zero, their length is not
	// subtracted from anything.
	if pause.Open() || question.Restart {
		return proof
	}

	// Only the part of the pause between the start and the due time affects the count.
	start := c.local(question.Start)
	from := max(c.local(pause.From), start)
	to := c.local(pause.To)
	if !due.IsZero() { // due is zero if a later pause has not ended
		to = min(to, c.local(due)) // this makes the interval empty if the pause begins after the due time
	}

	switch question.Limit.Unit {
	case WorkingMinute:
		proof.Microseconds = max(c.openTimeBefore(to)-c.openTimeBefore(from), 0)
	case Minute: // use UTC, because daylight saving does not affect elapsed time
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

// uncountedDays returns how many days do not count towards a time limit because of one pause. A day does not count if
// the timer is paused when the day ends. The limit must be measured in days or months.
//
// The start parameter is the timer's start, and the pause is the interval [from, to). All three times are local, in
// microseconds since 1970.
func (c *Calendar) uncountedDays(limit Limit, start, from, to int64) int64 {
	base, _, err := c.baseDate(limit, start)
	if err != nil { // cannot happen, because computing the due time would have failed first
		return 0
	}

	if limit.Unit == Day || limit.Unit == Month {
		firstPaused := max(firstEnding(from), base+1)
		return max(firstEnding(to)-firstPaused, 0)
	}
	firstPaused := max(c.firstClosing(from, limit.Ending), c.rankOf(base+1))
	return int64(max(c.firstClosing(to, limit.Ending)-firstPaused, 0))
}
