package casefile

import (
	"math/bits"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// allowedOf returns the working minutes that a share of the total gives a step which begins at start. Any other limit
// is returned as it is. total is the procedure's clock as it is at start.
//
// If the total holds fewer office hours than the rows add up to, every row shrinks in that proportion, rounded down
// to a minute. So whoever keeps their row keeps the total. A step that begins after the total's last office minute
// cannot keep it, and a row without a time then gets as much as the total was published with.
func (d *decider) allowedOf(l procedure.Limit, total *Timer, start time.Time) procedure.Limit {
	if !l.IsShare() {
		return l
	}
	minutes := l.PublishedMinutes(total.Limit)
	switch {
	case !total.Active || total.Due.IsZero():
	case l.IsRest:
		if left := int64(d.cal.Between(start, calendar.Later(start, total.Due)) / time.Minute); left > 0 {
			minutes = left
		}
	default:
		held := d.cal.Between(total.Started, total.Due)
		for _, p := range total.Pauses {
			if !p.Open() && p.To.Before(total.Due) {
				held -= d.cal.Between(p.From, p.To)
			}
		}
		if held := int64(held / time.Minute); held < l.Of {
			hi, lo := bits.Mul64(uint64(l.N), uint64(held))
			scaled, _ := bits.Div64(hi, lo, uint64(l.Of)) // cannot overflow, because held is less than Of
			minutes = int64(scaled)
		}
	}
	return procedure.Limit{Limit: calendar.Limit{N: max(minutes, 1), Unit: calendar.WorkingMinute}}
}

// PublishedTime returns the time that the procedure publishes for the current step of a case, if that is a share of
// the total. Otherwise it is zero. The step's own limit is the time that the case allows, which may be less.
//
// isExcused reports that no officer is responsible for the difference: the published rows add up to more than
// the total, or the row has no time of its own.
func PublishedTime(m *procedure.Machine, c *Case) (published calendar.Limit, isExcused bool) {
	state := m.State(c.State)
	if state == nil || len(state.Within.Limits) == 0 || !state.Within.Limits[0].Limit.IsShare() {
		return calendar.Limit{}, false
	}
	var total procedure.Limit
	if k := c.Clock(m.Clocks[0].Name); k != nil {
		total = k.Limit
	}
	l := state.Within.Limits[0].Limit
	return calendar.Limit{N: max(l.PublishedMinutes(total), 1), Unit: calendar.WorkingMinute}, l.IsRest || l.Of > total.OfficeMinutes()
}
