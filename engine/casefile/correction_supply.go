package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// supply is the end of a wait for the applicant. Its time can be corrected like the receipt of the application.
type supply struct {
	seq int64
	// came is when the applicant came. It lies between the start of the wait and the entry.
	awaited, came, entered time.Time
	holder                 Holder
	// timers has the Timer, Kind and Run of each declared timer that started or resumed when the applicant came.
	timers []sla.Change
}

// recordSupply remembers an entry that is not applied yet, if it ends a wait because the applicant came.
func (c *Case) recordSupply(e *Entry) {
	leadsOn := e.Kind == Moved && e.Outcome == "" && isPerson(e.Actor) && e.Event != procedure.ReissueEvent
	if c.Wait != procedure.WaitsForApplicant || (!leadsOn && e.Kind != Supplied) {
		return
	}

	came := cmp.Or(e.StatedSupply(), e.EffectiveAt())
	supplied := supply{seq: e.Seq, awaited: c.waitingSince(), came: came, entered: e.At, holder: c.Holder}
	for _, change := range e.TimerChanges {
		runsOn := change.Kind == sla.Start || change.Kind == sla.Resume
		if !runsOn || change.Timer == sla.Step || !cmp.Or(change.KeptStart, e.EffectiveAt()).Equal(came) {
			continue
		}
		if timer := c.Timer(change.Timer); timer != nil && change.Kind == sla.Resume {
			change.Run = timer.Run
		}
		supplied.timers = append(supplied.timers, change)
	}
	c.fold.supplies = append(slices.Clip(c.fold.supplies), supplied)
}

// supplyCorrectedBy returns the supply whose time an entry corrects, or nil.
func (c *Case) supplyCorrectedBy(e *Entry) *supply {
	for i := range c.fold.supplies {
		if supplied := &c.fold.supplies[i]; e.Correction != nil && supplied.seq == e.Correction.Supply {
			return supplied
		}
	}
	return nil
}

// correctSupply completes and emits the draft that corrects when the applicant came. Waits do not overlap, so the stated
// time tells which of them is meant.
func (d *decider) correctSupply(e *Entry) error {
	stated := e.Correction.Stated
	i := slices.IndexFunc(d.c.fold.supplies, func(s supply) bool {
		return !stated.Before(s.awaited) && !stated.After(s.entered)
	})
	if i < 0 {
		return d.refuse(CodeNeeds, textAfterEntry(d.minute(d.c.Opened)), StatedName)
	}
	supplied := d.c.fold.supplies[i]
	if stated.Equal(supplied.came) {
		return d.refuse(CodeNeeds, textSameSupply(d.minute(d.c.Opened)), StatedName)
	}

	e.Correction.Supply = supplied.seq
	e.Gap = Gap{From: stated, To: supplied.came, Holder: supplied.holder}
	for _, began := range supplied.timers {
		if err := d.recountFromReceipt(e, began.Timer, began.Run); err != nil {
			return err
		}
	}
	return d.emitReceipt(e)
}

// isCorrectable reports whether the applicant can have come at any other time.
func (s supply) isCorrectable() bool { return s.entered.After(s.awaited) }

// moveTimer lets a timer start or resume at another time than s.came.
func (s *supply) moveTimer(t *sla.Timer, to time.Time) {
	for _, began := range s.timers {
		switch {
		case began.Timer != t.Name:
		case began.Kind == sla.Start:
			t.MoveStart(began.Run, to)
		default:
			t.MoveResumption(began.Run, s.came, to)
		}
	}
}
