package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Overdue describes an overdue case by the limit that expired first among those still overdue.
// It needs History.
func (c *Case) Overdue() view.OverdueCase {
	var first casefile.DeadlineEvent // in the current visit, until a clock is earlier
	var clocks []casefile.DeadlineEvent
	for _, e := range casefile.WithoutTakenBack(c.Entries) {
		switch {
		case e.Kind.ChangesState():
			first = casefile.DeadlineEvent{}
		case e.Kind != casefile.Expired || e.Deadline.Class != casefile.Overdue:
		case e.Deadline.Timer == procedure.VisitClock:
			first = e.Deadline
		default:
			clocks = append(clocks, e.Deadline)
		}
	}
	title := i18n.T("this step")
	for _, missed := range clocks {
		isRunning := func(k casefile.Timer) bool {
			return k.Name == missed.Timer && k.Run == missed.Run && k.Active && k.Expired
		}
		if slices.ContainsFunc(c.File.Clocks, isRunning) && CompareTimes(missed.Due, first.Due) < 0 {
			first, title = missed, c.Machine.Clock(missed.Timer).Title
		}
	}
	doc := overdueSince(c.Summary(), c.Calendar(), first.Due, c.Now)
	doc.Limit, doc.LimitTitle = first.Timer, title.In(c.Lang)
	return doc
}

// Overdue describes an external case that its lists show as overdue at a given time.
func (d *ExternalCase) Overdue(now time.Time) view.OverdueCase {
	c := d.Summary()
	return overdueSince(c, d.Calendar(), deref(c.Due), now)
}

func overdueSince(c view.Case, cal *calendar.Calendar, due, now time.Time) view.OverdueCase {
	return view.OverdueCase{Case: c, Calendar: cal, PassedAt: due, LateMinutes: int64(cal.Between(due, now) / time.Minute)}
}
