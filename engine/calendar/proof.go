package calendar

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Question asks when a limit is due. Unlike a running case it says how pauses
// act: the count resumes after each, or (Restart) begins again.
type Question struct {
	Limit   Limit
	Start   time.Time
	Pauses  []Pause // in any order
	Restart bool
	// Running asks about the clock of a case, which may start paused; else a
	// pause must begin after Start. Extended, its limit may be several times
	// "same day": so many open days from the same base.
	Running bool
}

// Answer is what the calendar says. Due and Expires are zero while an open
// pause keeps the count from filling; Expires is one Tick after Due.
type Answer struct {
	Due         time.Time
	Expires     time.Time
	Provisional bool
}

// Answer answers a question, cutting its instants to microseconds. The error
// is an *InputError or a *RangeError.
//
// With Restart each run is counted afresh from the end of the pause that ended
// the run before, cut-off and all (Decree 61/2018 art. 19(4)). A pause ends a
// run when it begins before the run is full; a pause that covers the close
// (24:00) of the last date uncounts that date, so it too begins before.
func (c *Calendar) Answer(q Question) (Answer, error) {
	runs, err := c.runs(&q)
	if err != nil {
		return Answer{}, err
	}
	return c.conclude(runs)
}

// conclude gives the answer that the runs come to.
func (c *Calendar) conclude(runs []run) (Answer, error) {
	a := Answer{Due: runs[len(runs)-1].full}
	if !a.Due.IsZero() {
		a.Expires = a.Due.Add(Tick)
		if a.Expires.UnixMicro() > maxInstant {
			return Answer{}, c.outside()
		}
	}
	for _, r := range runs {
		a.Provisional = a.Provisional || r.provisional
	}
	return a, nil
}

// run is one count from its start, with the pauses inside it.
type run struct {
	start       time.Time
	pauses      []Pause
	full        time.Time // zero: it never was
	provisional bool
}

// runs cuts and joins what the question says, and gives its runs: one, unless
// pauses restart it.
func (c *Calendar) runs(q *Question) ([]run, error) {
	l := q.Limit
	if q.Running && l.Unit == SameDay {
		l.N = min(l.N, 1)
	}
	if err := l.Check(); err != nil {
		return nil, err
	}
	q.Start = Truncate(q.Start)
	pauses, err := join(q)
	if err != nil {
		return nil, err
	}
	q.Pauses = pauses
	if !q.Restart {
		r := run{start: q.Start, pauses: pauses}
		full, err := c.count(l, max(q.Limit.N, 1), c.local(r.start), pauses, true)
		r.full, r.provisional, err = c.answer(full, err)
		return []run{r}, err
	}
	var runs []run
	r := run{start: q.Start}
	for _, p := range pauses {
		r.pauses = []Pause{{From: p.From}} // as if it never ended
		r.full, r.provisional, err = c.Due(q.Limit, r.start, r.pauses)
		if err != nil {
			return nil, err
		}
		runs = append(runs, r)
		if !r.full.IsZero() || p.Open() {
			return runs, nil
		}
		r = run{start: p.To}
	}
	r.full, r.provisional, err = c.Due(q.Limit, r.start, nil)
	return append(runs, r), err
}

// Proof is everything that a due instant rests on (time rule 7): what was
// counted, what was not and why, the rule, its source and the calendar. It is
// made for people and auditors; its JSON is stable. Instants are UTC.
type Proof struct {
	Calendar    string       `json:"calendar"` // version
	Offset      Offset       `json:"offset"`   // of local dates and hours below
	Limit       string       `json:"limit"`
	Rule        i18n.Text    `json:"rule"`
	Source      i18n.Text    `json:"source"`
	OnPause     string       `json:"on_supplement"` // "resume", "restart"
	PauseSource i18n.Text    `json:"pause_source,omitzero"`
	Start       time.Time    `json:"start"`
	Due         *time.Time   `json:"due"` // null while an open pause keeps the count from filling
	Expires     *time.Time   `json:"expires"`
	Provisional bool         `json:"provisional"` // a year not yet decided was read
	Pauses      []PauseProof `json:"pauses,omitempty"`
	Runs        []RunProof   `json:"runs"`
	Gross       *Gross       `json:"gross,omitempty"` // from first start to due, nothing subtracted

	limit Limit
}

// PauseProof is a pause and what it took from the count; where pauses restart
// the count they take nothing.
type PauseProof struct {
	From time.Time  `json:"from"`
	To   *time.Time `json:"to"` // null: still open
	// Uncounted are the days at whose close (24:00) the clock did not run.
	Uncounted int64 `json:"uncounted_days,omitempty"`
	// Microseconds of open, or elapsed, time that did not count.
	Microseconds int64 `json:"microseconds,omitempty"`
}

// RunProof is one count. There are several only when pauses restart it.
type RunProof struct {
	Start time.Time  `json:"start"`
	Full  *time.Time `json:"full"`               // null: it never was
	Ended *time.Time `json:"ended_by,omitempty"` // the pause that ended it
	// NotCounted is the date from which dates are counted: the start's own, or
	// the one to which a cut-off moved it. Null for durations and same day.
	NotCounted *Date `json:"not_counted,omitempty"`
	Moved      bool  `json:"moved_by_cut_off,omitempty"`
	// LastCounted is the closed date at which the count was full, when due was
	// moved off it.
	LastCounted *Date  `json:"moved_off,omitempty"`
	Steps       []Step `json:"steps"`
}

// Gross is the time between the first start and due.
type Gross struct {
	OpenDays         int   `json:"open_days"`
	OpenMicroseconds int64 `json:"open_microseconds"`
	Microseconds     int64 `json:"microseconds"`
}

// What a step is.
const (
	StepCounted = "counted" // dates or time that count
	StepRest    = "rest"    // days of weekly rest
	StepClosed  = "closed"  // closures, by name
	StepPaused  = "paused"  // the clock did not run
	StepOnward  = "onward"  // dates passed on the way off a closed date
)

// Step is a stretch of dates treated alike.
type Step struct {
	Kind string `json:"what"`
	From Date   `json:"from"`
	To   Date   `json:"to"`
	// Days that count in this step, and so far in the run; 0 for durations.
	Days  int64 `json:"days,omitempty"`
	SoFar int64 `json:"so_far,omitempty"`
	// Microseconds that count in this step, of a duration.
	Microseconds int64     `json:"microseconds,omitempty"`
	Hours        []string  `json:"hours,omitempty"` // sessions, or the parts of them that count
	Title        i18n.Text `json:"title,omitzero"`  // of a closure or of a worked day
	Basis        []string  `json:"basis,omitempty"`

	shut []Span // what the closure of Title closes of an open date
}

// Proof proves the answer to a question. The error is that of Answer.
func (c *Calendar) Proof(q Question) (Proof, error) {
	runs, err := c.runs(&q) // cuts and joins q
	if err != nil {
		return Proof{}, err
	}
	a, err := c.conclude(runs)
	if err != nil {
		return Proof{}, err
	}
	p := Proof{
		Calendar: c.version, Offset: c.data.Offset, Limit: q.Limit.String(), limit: q.Limit,
		Rule: q.Limit.Unit.Counting(), Source: q.Limit.Unit.Source(), OnPause: "resume",
		Start: q.Start, Due: some(a.Due), Expires: some(a.Expires), Provisional: a.Provisional,
	}
	if q.Restart {
		p.OnPause = "restart"
	}
	for i, r := range runs {
		w := walk{c: c, l: q.Limit, run: r}
		proof := w.proof()
		if i+1 < len(runs) || r.full.IsZero() && q.Restart {
			proof.Ended = some(q.Pauses[i].From)
		}
		p.Runs = append(p.Runs, proof)
	}
	if len(q.Pauses) > 0 {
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

// some gives null for the zero instant.
func some(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// gross measures without subtracting anything; nil without a due, or where the
// calendar does not reach.
func (c *Calendar) gross(start, due time.Time) *Gross {
	if due.IsZero() {
		return nil
	}
	last := due.Add(-Tick) // 24:00 belongs to the day it ends
	days, err := c.OpenDays(start, last)
	if err != nil || !c.within(dayOf(c.local(start))) || !c.within(dayOf(c.local(last))) {
		return nil
	}
	return &Gross{
		OpenDays:         days,
		OpenMicroseconds: c.Between(start, due).Microseconds(),
		Microseconds:     due.UnixMicro() - start.UnixMicro(),
	}
}

// pauseProof says what one pause took away before due.
func (c *Calendar) pauseProof(q Question, p Pause, due time.Time) PauseProof {
	proof := PauseProof{From: p.From, To: some(p.To)}
	end := c.local(p.To)
	if p.Open() || q.Restart {
		return proof
	}
	if !due.IsZero() {
		end = min(end, max(c.local(due), c.local(p.From)))
	}
	from := max(c.local(p.From), c.local(q.Start))
	base, _, err := c.base(q.Limit, c.local(q.Start))
	switch q.Limit.Unit {
	case WorkingMinute:
		proof.Microseconds = max(c.opened(end)-c.opened(from), 0)
	case Minute:
		proof.Microseconds = max(end-from, 0)
	case Day, Month:
		if err == nil {
			proof.Uncounted = max(ending(end)-max(ending(from), base+1), 0)
		}
	default:
		if err == nil {
			proof.Uncounted = int64(max(c.closing(end)-max(c.closing(from), c.rankOf(base+1)), 0))
		}
	}
	return proof
}

// Text writes the proof for a clerk to read, local dates and hours, in lines
// that end with a newline.
func (p Proof) Text(lang i18n.Lang) string {
	w := proofWriter{lang: lang, offset: p.Offset}
	w.head(p)
	for i, r := range p.Runs {
		w.run(p, i, r)
	}
	for _, x := range p.Pauses {
		w.pause(x)
	}
	if p.Gross != nil && len(p.Pauses) > 0 {
		w.line("Tổng thời gian kể cả tạm dừng: %d ngày làm việc, %s giờ làm việc",
			"Gross time, pauses included: %d working days, %s working hours", p.Gross.OpenDays, length(p.Gross.OpenMicroseconds))
	}
	w.line("Cách tính: %s", "Rule: %s", p.Rule.In(lang))
	w.line("Căn cứ: %s", "Source: %s", p.Source.In(lang))
	if !p.PauseSource.IsZero() {
		w.line("Tạm dừng: %s", "Pauses: %s", p.PauseSource.In(lang))
	}
	w.line("Lịch: %s (giờ địa phương UTC%s)", "Calendar: %s (local time UTC%s)", p.Calendar, p.Offset)
	if p.Provisional {
		w.line("TẠM TÍNH: có năm chưa được quyết định trong lịch", "PROVISIONAL: a year of the calendar is not decided yet")
	}
	return w.b.String()
}

// proofWriter writes lines in one language.
type proofWriter struct {
	b      strings.Builder
	lang   i18n.Lang
	offset Offset
}

func (w *proofWriter) line(vi, en string, args ...any) {
	fmt.Fprintf(&w.b, i18n.Text{VI: vi, EN: en}.In(w.lang)+"\n", args...)
}

func (w *proofWriter) head(p Proof) {
	w.line("Thời hạn: %s, từ %s", "Limit: %s, from %s", p.limit.Text().In(w.lang), w.when(p.Start))
	if p.Due == nil {
		w.line("Hạn: chưa có, thời hạn đang tạm dừng", "Due: none yet, the clock is paused")
		return
	}
	w.line("Hạn: %s", "Due: %s", w.end(*p.Due))
	w.line("Quá hạn kể từ: %s", "Overdue from: %s", w.end(*p.Expires))
}

func (w *proofWriter) run(p Proof, i int, r RunProof) {
	if len(p.Runs) > 1 {
		w.line("Lần tính %d, từ %s:", "Run %d, from %s:", i+1, w.when(r.Start))
	}
	if r.NotCounted != nil {
		if r.Moved {
			w.line("  %s  sau giờ chốt hoặc ngày nghỉ: coi như nhận ngày này, không tính", "  %s  after the cut-off or on a closed day: counts as received this day, not counted", w.day(*r.NotCounted))
		} else {
			w.line("  %s  ngày bắt đầu, không tính", "  %s  day of the start, not counted", w.day(*r.NotCounted))
		}
	}
	for _, s := range r.Steps {
		w.line("  %s  %s", "  %s  %s", w.days(s.From, s.To), w.step(s))
	}
	if r.LastCounted != nil {
		w.line("  đủ vào %s là ngày nghỉ: lùi đến ngày làm việc kế tiếp", "  full on %s, a closed day: moved to the next open day", w.day(*r.LastCounted))
	}
	if r.Ended != nil {
		w.line("  lần tính này dừng lúc %s", "  this run was ended at %s", w.when(*r.Ended))
	}
}

func (w *proofWriter) step(s Step) string {
	say := func(vi, en string) string { return i18n.Text{VI: vi, EN: en}.In(w.lang) }
	var text string
	switch s.Kind {
	case StepCounted:
		switch {
		case s.Microseconds > 0:
			text = say("tính ", "counted ") + length(s.Microseconds) + say(" giờ", " hours")
		case s.Days == 1:
			text = fmt.Sprintf(say("ngày thứ %d", "day %d"), s.SoFar)
		default:
			text = fmt.Sprintf(say("%d ngày, đến ngày thứ %d", "%d days, up to day %d"), s.Days, s.SoFar)
		}
	case StepRest:
		text = say("nghỉ hằng tuần", "weekly rest")
	case StepClosed:
		text = say("nghỉ", "closed")
	case StepPaused:
		text = say("tạm dừng, không tính", "paused, not counted")
	case StepOnward:
		text = say("chuyển sang ngày làm việc", "on to the next open day")
	}
	if len(s.Hours) > 0 {
		text += "  " + strings.Join(s.Hours, ", ")
	}
	for i, hours := range s.shut {
		text += [2]string{say("; nghỉ ", "; closed "), ", "}[min(i, 1)] + hours.String()
	}
	if !s.Title.IsZero() {
		text += ": " + s.Title.In(w.lang)
	}
	if len(s.Basis) > 0 {
		text += " (" + strings.Join(s.Basis, "; ") + ")"
	}
	return text
}

func (w *proofWriter) pause(p PauseProof) {
	until := i18n.Text{VI: "chưa kết thúc", EN: "still open"}.In(w.lang)
	if p.To != nil {
		until = w.when(*p.To)
	}
	took := ""
	switch {
	case p.Uncounted > 0:
		took = fmt.Sprintf(i18n.Text{VI: ": số ngày không tính %d", EN: ": days not counted %d"}.In(w.lang), p.Uncounted)
	case p.Microseconds > 0:
		took = fmt.Sprintf(i18n.Text{VI: ": số giờ không tính %s", EN: ": hours not counted %s"}.In(w.lang), length(p.Microseconds))
	}
	w.line("Tạm dừng từ %s đến %s%s", "Paused from %s to %s%s", w.when(p.From), until, took)
}

// length writes microseconds as hours: "7:30", "0:00:30.5".
func length(us int64) string {
	h, m, rest := us/(60*minute), us/minute%60, us%minute
	text := fmt.Sprintf("%d:%02d", h, m)
	if rest != 0 {
		text += time.UnixMicro(rest).UTC().Format(":05.999999")
	}
	return text
}

// when writes an instant by the local clock.
func (w *proofWriter) when(t time.Time) string {
	local := t.UnixMicro() + int64(w.offset)*minute
	return w.at(dayOf(local), local)
}

// end writes an instant at which something ends: midnight is the 24:00 of the
// day before.
func (w *proofWriter) end(t time.Time) string {
	local := t.UnixMicro() + int64(w.offset)*minute
	return w.at(dayOf(local-1), local)
}

// at writes a local instant as a time of the given day.
func (w *proofWriter) at(d, local int64) string {
	in := local - d*day
	text := clockText(int(in / minute))
	if rest := in % minute; rest != 0 {
		text += time.UnixMicro(rest).UTC().Format(":05.999999")
	}
	return w.day(Date(d)) + " " + text
}

// day writes a date with its day of the week.
func (w *proofWriter) day(d Date) string {
	y, m, day := d.Civil()
	if w.lang == i18n.EN {
		return fmt.Sprintf("%s %02d %s %04d", d.Weekday().String()[:3], day, m.String()[:3], y)
	}
	return fmt.Sprintf("%s %02d/%02d/%04d", weekdaysVI[d.Weekday()], day, int(m), y)
}

// days writes a stretch of dates.
func (w *proofWriter) days(a, b Date) string {
	if a == b {
		return w.day(a)
	}
	return w.day(a) + " - " + w.day(b)
}

var weekdaysVI = [...]string{"CN", "T2", "T3", "T4", "T5", "T6", "T7"}
