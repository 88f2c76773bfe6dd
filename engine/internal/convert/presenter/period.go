package presenter

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// ParsePeriod returns the first and last day of a reporting period, such as "2026-W50" or "2026-Q4". If the period
// cannot be parsed, it returns ErrInvalid with a hint that lists the accepted formats.
func ParsePeriod(p view.Period) (first, last calendar.Date, err error) {
	first, last, ok := p.Dates()
	if !ok {
		return 0, 0, errs.New(errs.ErrInvalid, "cannot read the period “%s”", string(p)).
			WithHint("write a week like 2026-W50, weeks in order like 2026-W38..2026-W50, a month like 2026-11, a quarter like 2026-Q4, or a year like 2026")
	}
	return first, last, nil
}
