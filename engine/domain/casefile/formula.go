package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// IsComputed reports whether the named field has a value that its formula gave.
func (c *Case) IsComputed(field string) bool {
	value := journal.FindFieldValue(c.Data, field)
	return value != nil && value.IsComputed()
}

// HasFixedFee reports whether [procedure.FeeDue] no longer follows its formula, because something was paid, an officer
// replaced the amount, or a migration kept it.
func (c *Case) HasFixedFee() bool {
	fee := journal.FindFieldValue(c.Data, procedure.FeeDue)
	inCents := c.Value(procedure.FeePaid) // TotalPaid knows only whole amounts
	isPaid := c.TotalPaid() > 0 || (inCents.Type == procedure.Decimal && inCents.Text != "0")
	return fee != nil && (fee.Source == journal.Replaced || fee.Source == journal.Kept || isPaid)
}

// keepFee fixes the fee that the case has now; see [journal.Migration.KeepsFee].
func (c *Case) keepFee() {
	if fee := journal.FindFieldValue(c.Data, procedure.FeeDue); fee != nil && fee.Source != journal.Replaced {
		fee.Source = journal.Kept
	}
}

// Received returns the local day of [Case.Received], as it is once f.Draft has opened the case or corrected that time.
func (f *Facts) Received() calendar.Date {
	arrived := f.Case.Arrived
	switch {
	case !f.Case.Started():
		arrived = f.Instant
	case f.Draft != nil && f.Draft.Kind == journal.ReceivedEarlier && f.Draft.Correction.Supply == 0:
		arrived = f.Draft.Gap.From
	}
	return f.Zone.DateOf(calendar.Earliest(arrived, f.Case.Predecessor.FirstOpened))
}

// DaysOver returns the number of calendar days from the due date of the named timer until f.Instant, or until the timer
// stopped. Days in a pause do not count. For example, if a timer was due on 16 March, the result is 0 on that day and
// 1 on 17 March.
func (f *Facts) DaysOver(declared string) int64 {
	timer := f.Case.DeclaredTimer(declared)
	if timer == nil {
		return 0
	}
	due := timer.Due
	if f.Draft != nil {
		if change := f.Draft.TimerChange(declared, sla.Backdate); change != nil {
			due = change.Due
		}
	}
	if due.IsZero() {
		return 0
	}

	end := f.Instant
	if !timer.Active {
		end = timer.Stopped
	}
	lastDay := f.Zone.DateOf(due.Add(-calendar.Tick)) // a limit that ends at 24:00 is due on the day before
	daysAfter := func(at time.Time) int64 { return int64(max(0, f.Zone.DateOf(at)-lastDay)) }

	days := daysAfter(end)
	for _, pause := range timer.Pauses {
		days -= daysAfter(calendar.Earliest(pause.To, end)) - daysAfter(calendar.Earliest(pause.From, end))
	}
	return days
}
