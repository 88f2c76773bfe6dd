package casefile

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Predecessor is a snapshot of the earlier case that a new case follows, taken at the
// opening. It lets a resubmitted case show its true age from its own journal. It is zero
// if the earlier case ran another procedure, as before an appeal, unless it was voided.
// A child case has only Excluded, which is that of its parent.
type Predecessor struct {
	// Inferred means that nobody named the earlier case: it was found by its applicant.
	Inferred bool
	// FirstOpened is when the first case of the chain was opened.
	FirstOpened time.Time
	// Seq is the earlier case's last entry. The other fields describe the case after that
	// entry.
	Seq int64
	// Unit and Officer last held the earlier case at a time when it was not waiting.
	Unit    string
	Officer string
	// Outcome and Ended tell how and when it ended. They are zero if it is still open.
	Outcome procedure.Outcome
	Ended   time.Time
	// Due is the earliest due date among the clocks that its end stopped, and Since is when that
	// clock's run started. Both are zero if no clock was running.
	Since time.Time
	Due   time.Time
	// Receipt is set if the earlier case was voided, and not as a duplicate. It is when that case
	// was received. The new case counts from then, so that voiding does not extend the deadline.
	Receipt time.Time
	// Excluded are the officers who were barred from the earlier case, separated by spaces. They
	// stay excluded.
	Excluded string
	// Clock names the clock of Due. EndedBy is who ended the earlier case, as in Entry.Actor, or who asked
	// to void it. Rules edition 1 sets neither.
	Clock, EndedBy string
}

// followWithin is how long after a case is voided another one takes over its time of receipt.
var followWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// TakesOver reports whether a case that is opened at the given time counts from Receipt.
func (p *Predecessor) TakesOver(cal *calendar.Calendar, opened time.Time) bool {
	return !p.Receipt.IsZero() && p.endedWithin(cal, followWithin, opened)
}

// atOnce is how soon a case must be filed again for its ending to look like a pretext.
var atOnce = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// IsRestarted reports whether an officer ended the earlier case before its due date, as withdrawn or
// refused, and another was opened by the end of the next working day. The clock then starts again for the
// same application.
func (p *Predecessor) IsRestarted(cal *calendar.Calendar, opened time.Time) bool {
	return (p.Outcome == procedure.Withdrawn || p.Outcome == procedure.Refused) && p.isCutShort() && p.endedWithin(cal, atOnce, opened)
}

// IsRefiled reports whether a case that is opened at the given time takes the place of one that the office dropped:
// it takes over, or is restarted, or follows within ten working days a withdrawal that an officer recorded in time.
func (p *Predecessor) IsRefiled(cal *calendar.Calendar, opened time.Time) bool {
	return p.TakesOver(cal, opened) || p.IsRestarted(cal, opened) ||
		p.Outcome == procedure.Withdrawn && p.isCutShort() && p.endedWithin(cal, followWithin, opened)
}

// isCutShort reports whether an officer ended the earlier case while a clock was running and had time left.
func (p *Predecessor) isCutShort() bool {
	return isOfficer(p.EndedBy) && !p.Ended.After(p.Due)
}

func (p *Predecessor) endedWithin(cal *calendar.Calendar, l calendar.Limit, opened time.Time) bool {
	last, _, err := cal.Due(l, p.Ended, nil)
	return err != nil || !opened.After(last)
}

// MayBeReplaced reports whether the case was voided so recently that one which is opened at the
// given time may still count from its receipt.
func (c *Case) MayBeReplaced(cal *calendar.Calendar, at time.Time) bool {
	p := Predecessor{Receipt: c.Arrived, Ended: c.Visit.Stopped}
	return c.Voided && p.TakesOver(cal, at)
}

// keptStart returns the earlier instant from which a timer that starts now is counted, or zero.
// Only the first clocks of a case that follows a voided one have one: its receipt if they start
// at the opening, and otherwise the start of its own clock.
func (d *decider) keptStart(timer string) time.Time {
	switch p := &d.c.Predecessor; {
	case p.Receipt.IsZero() || timer == procedure.VisitClock || len(d.c.Clocks) > 0:
		return time.Time{}
	case d.c.Started():
		return p.Since
	default:
		return p.Receipt
	}
}

// PredecessorBuilder computes a Predecessor from a case's journal. The zero value is
// ready for the first entry.
type PredecessorBuilder struct {
	c       Case
	last    Holder   // the last holder at a time when the case was not waiting
	history []Holder // the value of last after each entry
	isTwin  bool     // the case was voided as a duplicate
	endedBy string
}

// Step adds the next entry. It returns the error of Apply.
func (p *PredecessorBuilder) Step(e *Entry) error {
	if err := Apply(&p.c, e); err != nil {
		return err
	}
	if e.Kind == TakenBack {
		p.last = p.history[e.TakesBack-2]
	} else if h := p.c.Holder; !h.IsZero() && p.c.Wait == "" {
		p.last = h
	}
	if e.Kind == Voided {
		p.endedBy = e.Correction.By
	} else if e.Outcome != "" {
		p.endedBy = e.Actor
	}
	p.history = append(p.history, p.last)
	p.isTwin = p.isTwin || e.Kind == Voided && e.Correction.Twin != ""
	return nil
}

// Predecessor returns the snapshot for a new case of the named procedure.
func (p *PredecessorBuilder) Predecessor(procedureName string) Predecessor {
	c := &p.c
	if c.Procedure != procedureName && (!c.Voided || p.isTwin) {
		return Predecessor{}
	}
	pred := Predecessor{FirstOpened: c.Received(), Seq: c.Seq, Unit: p.last.Unit, Officer: p.last.Officer, Outcome: c.Outcome}
	pred.Excluded = strings.Join(c.fold.excluded, " ")
	if !c.Ended() {
		return pred
	}
	pred.Ended, pred.EndedBy = c.Visit.Stopped, p.endedBy
	if c.Voided && !p.isTwin {
		pred.Receipt = cmp.Or(c.Predecessor.Receipt, c.Opened)
		for i := range c.Clocks {
			if since := c.Clocks[i].FirstStarted; since.Before(pred.Receipt) {
				pred.Receipt = since
			}
		}
	}
	for i := range c.Clocks {
		if t := &c.Clocks[i]; t.Stopped.Equal(pred.Ended) && !t.Due.IsZero() && (pred.Due.IsZero() || t.Due.Before(pred.Due)) {
			pred.Clock = t.Name
			pred.Since = t.Started
			pred.Due = t.Due
		}
	}
	return pred
}

// Received returns when the case was first received: its own receipt or, if it has a
// predecessor, that of the first case of the chain.
func (c *Case) Received() time.Time {
	if c.Predecessor.FirstOpened.IsZero() || c.Arrived.Before(c.Predecessor.FirstOpened) {
		return c.Arrived
	}
	return c.Predecessor.FirstOpened
}
