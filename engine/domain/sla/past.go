package sla

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// PastLimit records a time limit that was replaced by a restart, an extension or a new date, so that a missed due date
// is not forgotten. Run, Limit, Started, Pauses and Due are copied from the [Timer]. Stopped is when the limit ceased
// to apply.
type PastLimit struct {
	Run              int
	Limit            Limit
	Started, Stopped time.Time
	Pauses           []calendar.Pause
	Due              time.Time
	// ExtendedBy is the name of the event that extended the limit, or "" if the limit was replaced in another way.
	// Added is the amount of the extension.
	ExtendedBy string
	Added      calendar.Limit
	// Seq is the sequence number of the event that replaced the limit, as passed to [Timer.KeepLimit]. It is 0 if the
	// limit was inherited from another case.
	Seq int64
}

// Timer returns p as a stopped [Timer], so that code for timers can also handle past limits.
func (p *PastLimit) Timer() *Timer {
	return &Timer{Run: p.Run, Limit: p.Limit, Started: p.Started, Stopped: p.Stopped, Pauses: p.Pauses, Due: p.Due}
}

// EndedLate reports whether the limit ran out before it was replaced.
func (p *PastLimit) EndedLate() bool { return !p.Due.IsZero() && p.Stopped.After(p.Due) }

// KeepLimit appends the current limit of t to t.Past, so that a missed due date stays on record. Call it just before
// applying a change that replaces the limit, such as an extension or a restart.
//
// Pass the event name and sequence number of the journal entry that causes the change, and the time at which the change
// takes effect.
func (t *Timer) KeepLimit(change *Change, event string, seq int64, at time.Time) {
	// Stop a copy, because t itself may keep running.
	old := *t
	old.Pauses = slices.Clone(t.Pauses)
	if old.Active { // a timer that has already stopped keeps that stop time
		old.stop(at)
	}

	past := PastLimit{
		Run:     old.Run,
		Limit:   old.Limit,
		Started: old.Started,
		Stopped: old.Stopped,
		Pauses:  old.Pauses,
		Due:     old.Due,
		Seq:     seq,
	}
	// Record only the timer's own extensions. A change of kind Follow merely passes on another timer's extension.
	if change.Kind == Extend {
		past.ExtendedBy = event
		past.Added = change.Added
	}

	t.Past = append(slices.Clip(t.Past), past) // clipped, because copies of the timer share the list
}

// Extensions returns the extensions granted since t last started, oldest first. Each element is the limit as it was
// before the extension, with the amount of the extension in Added.
func (t *Timer) Extensions() []PastLimit {
	isOther := func(p PastLimit) bool { return p.Run != t.Run || p.ExtendedBy == "" }
	return slices.DeleteFunc(slices.Clone(t.Past), isOther)
}

// UnextendedLimit returns t.Limit minus the extensions granted since t last started. For example, if a limit of 10 days
// was extended to 13, it returns 10 days.
func (t *Timer) UnextendedLimit() Limit {
	limit := t.Limit
	for _, past := range t.Extensions() {
		limit.N -= max(past.Added.N, 1) // "same day" may have an N of 0
	}
	return limit
}

// PastLimitOf looks up a limit that has since been replaced, for example by an extension or a restart. It returns the
// limit that a run of the timer had just after the journal entry with sequence number seq. Runs are numbered from 1,
// and each restart begins a new run.
//
// The result points into t.Past. It is nil if the limit has not been replaced.
func (t *Timer) PastLimitOf(run int, seq int64) *PastLimit {
	for i := range t.Past {
		if past := &t.Past[i]; past.Run == run && past.Seq > seq {
			return past
		}
	}
	return nil
}

// ClearLateness stops one of the timer's former limits from counting as missed, by setting its due date in t.Past to
// zero. It is needed when that limit's expiry turns out to be wrong, for example because the calendar was corrected.
//
// run and seq identify the limit. run is the timer's run number, which increases at each restart, and seq is the
// sequence number of the journal entry that recorded the expiry. ClearLateness does nothing if t.Past has no such
// limit, or if the limit was not missed.
func (t *Timer) ClearLateness(run int, seq int64) {
	if past := t.PastLimitOf(run, seq); past == nil || !past.EndedLate() {
		return
	}

	// Copies of the timer share the list, so change the limit in a clone.
	t.Past = slices.Clone(t.Past)
	t.PastLimitOf(run, seq).Due = time.Time{}
}

// CorrectPastExtension corrects the record of how much time t's latest extension added. Pass the right amount, or zero
// to withdraw the extension. Extensions from before t last started are ignored.
//
// Only the record in t.Past changes, not the current limit. If the limit had run out before it was extended, it still
// counts as missed. The record matters if the case is later cancelled as a mistake, because a replacement case inherits
// the extensions.
func (t *Timer) CorrectPastExtension(added calendar.Limit) {
	for i, past := range slices.Backward(t.Past) {
		if past.Run != t.Run || past.ExtendedBy == "" {
			continue
		}

		t.Past = slices.Clone(t.Past) // copies of the timer share the list
		t.Past[i].Added = added
		if added == (calendar.Limit{}) {
			t.Past[i].ExtendedBy = ""
		}
		return
	}
}
