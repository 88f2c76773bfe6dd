package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// dueChanges returns the entries that explain why the last run of a timer is not simply due its limit after the
// entry that started it.
func (c *Case) dueChanges(t *casefile.Timer) []view.DueChange {
	changes := []view.DueChange{}
	entries := casefile.WithoutTakenBack(c.Entries)
	for i := range entries {
		e := &entries[i]
		for j := range e.TimerChanges {
			x := &e.TimerChanges[j]
			if x.Timer != t.Name {
				continue
			}
			if x.Kind == casefile.TimerStart {
				changes = changes[:0]
			}
			for _, why := range c.causes(e, x, t) {
				changes = append(changes, c.dueChange(e, x, why))
			}
		}
	}
	if p := c.File.Pending; p != nil && p.Event == casefile.EventReceivedEarlier && t.FromReception {
		why := c.say("an earlier receipt, at %s, does not count until a head confirms it", view.FormatTime(p.Stated, c.Calendar().Zone()))
		changes = append(changes, view.DueChange{Entry: p.Request, At: p.At, Kind: casefile.TimerBackdate, Why: why})
	}
	return changes
}

func (c *Case) dueChange(e *casefile.Entry, x *casefile.TimerChange, why string) view.DueChange {
	change := view.DueChange{Entry: e.Seq, At: e.At, Kind: x.Kind, Why: why, From: timeOrNull(x.OldDue), To: timeOrNull(x.Due)}
	if x.Kind == casefile.TimerExtend || x.Kind == casefile.TimerFollow {
		change.Added = orNull(x.Added.Text().In(c.Lang))
	}
	return change
}

// causes says what a change of an entry did to the last run of t. It returns nil if there is nothing to explain.
func (c *Case) causes(e *casefile.Entry, x *casefile.TimerChange, t *casefile.Timer) []string {
	var why string
	switch {
	case x.Kind == casefile.TimerInherit:
		return c.inheritedCauses(x)
	case x.Kind == casefile.TimerStart && x.Timer == procedure.VisitClock:
		why = c.stepCause(x, t)
	case x.Kind == casefile.TimerStart && x.Run > 1:
		return c.restartCauses(e, x, t)
	case x.Kind == casefile.TimerStart, x.Kind == casefile.TimerResume:
		why = c.startCause(e, x)
	case x.Kind == casefile.TimerRecount && (x.Past > 0 || x.Run != t.Run):
	case !x.OldDue.Equal(x.Due), x.Kind == casefile.TimerExtend:
		why = c.moveCause(e, x)
	}
	if why == "" {
		return nil
	}
	return []string{why}
}

// inheritedCauses describes a clock that was taken over from a voided case, and the extensions that came with it.
func (c *Case) inheritedCauses(x *casefile.TimerChange) []string {
	clocks := c.File.Predecessor.Clocks
	clock := &clocks[slices.IndexFunc(clocks, func(t casefile.Timer) bool { return t.Name == x.Timer })]
	zone := c.Calendar().Zone()
	causes := []string{c.say("taken over from the voided case, where it started at %s", view.FormatTime(clock.Started, zone))}
	for _, past := range clock.Past {
		if past.Run == clock.Run && past.ExtendedBy != "" {
			causes = append(causes, c.say("includes the extension that the voided case got at %s", view.FormatTime(past.Stopped, zone)))
		}
	}
	return causes
}

// restartCauses says that a clock counts from zero again, and which of its earlier limits had run out.
func (c *Case) restartCauses(e *casefile.Entry, x *casefile.TimerChange, t *casefile.Timer) []string {
	causes := []string{c.say("the limit had stopped, and counts again from zero")}
	if why := c.startCause(e, x); why != "" {
		causes = append(causes, why)
	}
	for _, past := range t.Past {
		if past.Run < x.Run && !past.Due.IsZero() && past.Stopped.After(past.Due) {
			return append(causes, c.say("the case counts as late all the same, because the limit had already run out at %s", c.FormatDue(past.Due)))
		}
	}
	return causes
}

// stepCause explains why the current step began with more than its declared limit, or returns "".
func (c *Case) stepCause(x *casefile.TimerChange, t *casefile.Timer) string {
	limits := c.Machine.State(c.File.State).Within.Limits
	if x.Run != t.Run || x.LimitIndex >= len(limits) || len(c.File.Former) > 0 {
		return ""
	}
	if declared := limits[x.LimitIndex].Limit; declared.IsShare() || x.Limit.N <= declared.N {
		return ""
	}
	return c.say("this step has the case's whole time limit, which was extended, so it is not due earlier than the case")
}

// startCause explains why a clock started or resumed before the entry was made, or returns "".
func (c *Case) startCause(e *casefile.Entry, x *casefile.TimerChange) string {
	at := x.KeptStart
	if e.Kind == casefile.Supplied {
		at = e.Effective
	}
	if at.IsZero() {
		return ""
	}
	when := view.FormatTime(at, c.Calendar().Zone())
	switch p := &c.File.Predecessor; {
	case x.Kind == casefile.TimerResume:
		return c.say("counts again from %s, when the applicant came", when)
	case e.Kind == casefile.Supplied || !e.StatedSupply().IsZero():
		return c.say("counts from %s, when the applicant came", when)
	case !p.Receipt.IsZero() && !at.Equal(c.File.Arrived):
		return c.say("counts from %s, like the voided case that this one replaces", when)
	}
	return c.say("counts from %s, when the application was received", when)
}

// moveCause explains why an entry moved a due date, or returns "" if the count itself shows that.
func (c *Case) moveCause(e *casefile.Entry, x *casefile.TimerChange) string {
	switch x.Kind {
	case casefile.TimerExtend:
		return c.say("extended by %s", x.Added.Text())
	case casefile.TimerFollow:
		return c.say("extended by %s, together with the case's time limit", hoursAndMinutes(x.Added))
	case casefile.TimerMove:
		return c.say("date changed")
	case casefile.TimerCorrect:
		return c.say("a corrected value changed the limit")
	case casefile.TimerMigrate:
		return c.say("the case migrated to another version")
	case casefile.TimerRecompute:
		return c.say("the calendar was corrected")
	case casefile.TimerRecount:
		return c.say("the calendar was corrected after the work had ended")
	case casefile.TimerBackdate:
		if e.Gap.Holder.IsZero() {
			return c.say("the case was received earlier, before the district began to use this procedure here")
		}
		return c.say("the case was received earlier")
	}
	return ""
}
