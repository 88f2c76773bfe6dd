package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// Overdue describes an overdue case by the earliest missed limit, among that of the current visit and those of the
// clocks that are still overdue. It needs History.
func (c *Case) Overdue() view.OverdueCase {
	var missedStep casefile.DeadlineEvent // of the current visit
	var missedClocks []casefile.DeadlineEvent
	for _, e := range casefile.WithoutTakenBack(c.Entries) {
		// The end of a wait is an Expired entry too, but of another class, and makes nobody late.
		isMissed := e.Kind == casefile.Expired && e.Deadline.Class == casefile.Overdue
		switch {
		case e.Kind.ChangesState(): // a new visit begins with a limit of its own, whereas clocks run across visits
			missedStep = casefile.DeadlineEvent{}
		case isMissed && e.Deadline.Timer == sla.Step:
			missedStep = e.Deadline
		case isMissed:
			missedClocks = append(missedClocks, e.Deadline)
		// An expiry was withdrawn, as after a correction of the calendar. That of a step is seen to after the loop.
		case e.Kind == casefile.Lifted && e.Deadline.Class == casefile.Overdue:
			missedClocks = slices.DeleteFunc(missedClocks, func(missed casefile.DeadlineEvent) bool {
				return missed.Timer == e.Deadline.Timer && missed.Due.Equal(e.Deadline.Due)
			})
		}
	}
	if !c.File.Visit.Expired { // any expiry of the step has been lifted, or its limit extended
		missedStep = casefile.DeadlineEvent{}
	}

	// If no step was missed, first has a zero Due, which CompareTimes orders after that of any clock.
	first := missedStep
	title := i18n.T("this step")
	for _, missed := range missedClocks {
		// The clock may since have stopped, got a due date that is still ahead, or started again as a new run.
		isStillOverdue := slices.ContainsFunc(c.File.Timers, func(t sla.Timer) bool {
			return t.Name == missed.Timer && t.Run == missed.Run && t.Active && t.Expired
		})
		if isStillOverdue && CompareTimes(missed.Due, first.Due) < 0 {
			first = missed
			title = c.Machine.Timer(missed.Timer).Title
		}
	}

	cal := c.Calendar()
	return view.OverdueCase{
		Case:        c.Summary(),
		Limit:       first.Timer,
		LimitTitle:  title.In(c.Lang),
		PassedAt:    first.Due,
		LateMinutes: int64(cal.Between(first.Due, c.Now) / time.Minute),
		Shares:      c.Shares(),
		Calendar:    cal,
	}
}

// Shares describes the shares of the case's lateness, the largest first. It needs History.
func (c *Case) Shares() []view.Share { return accountWriter{Case: c, shown: c.Account()}.shares() }
