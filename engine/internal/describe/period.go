package describe

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// ParsePeriod returns the first and the last day of a period, or ErrInvalid.
func ParsePeriod(p view.Period) (first, last calendar.Date, err error) {
	first, last, ok := p.Dates()
	if !ok {
		return 0, 0, errs.New(errs.ErrInvalid, "không đọc được kỳ «"+string(p)+"»", "cannot read the period «"+string(p)+"»").
			WithHint("viết tháng như 2026-11, quý như 2026-Q4, năm như 2026", "write a month like 2026-11, a quarter like 2026-Q4, or a year like 2026")
	}
	return first, last, nil
}
