package render

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// FormatCount formats a count for a table. Zero is written as "·", so that the other numbers stand out.
func FormatCount(n int) string {
	if n == 0 {
		return "·"
	}
	return fmt.Sprint(n)
}

// formatTenths formats a non-negative number that is given in tenths. For example, 186 is "18.6" in
// English and "18,6" in Vietnamese.
func formatTenths(n int, lang i18n.Lang) string {
	return i18n.T("number::%d.%d", n/10, n%10).In(lang)
}

// Percent formats part/whole as a percentage, rounded to one decimal place, as in "66.7%". It returns "-"
// if whole is 0. Neither number may be negative.
func (p *Printer) Percent(part, whole int64) string {
	if whole == 0 {
		return "-"
	}
	return formatTenths(int((part*2000+whole)/(2*whole)), p.Lang) + "%"
}

// decimal formats f with one decimal place and the language's separator.
func (p *Printer) decimal(f float64) string {
	return strings.Replace(fmt.Sprintf("%.1f", f), ".", p.Tr("number::."), 1)
}

// fractionalCount formats a count that may be fractional, as when two units share the blame for one late step. A whole
// number is formatted by [FormatCount]. Other numbers get one decimal place, and those below 0.1 are shown as "<0.1".
func (p *Printer) fractionalCount(n float64) string {
	switch {
	case n == math.Trunc(n):
		return FormatCount(int(n))
	case n < 0.1: // a small share must not be rounded to zero
		return "<" + p.decimal(0.1)
	}
	return p.decimal(n)
}

// overrunHours formats an overrun for a table cell. Zero is written as "·".
func (p *Printer) overrunHours(seconds int64) string {
	if seconds == 0 {
		return FormatCount(0)
	}
	return FormatOverrun(seconds, p.Lang)
}

// FormatOverrun formats a total overrun in hours and minutes, such as "7 h 15 min". Above 100 hours it rounds to whole
// hours, because minutes would only make the total harder to read.
func FormatOverrun(seconds int64, lang i18n.Lang) string {
	sum := time.Duration(seconds) * time.Second
	if sum > 100*time.Hour {
		sum = sum.Round(time.Hour)
	}
	return calendar.DurationText(sum).In(lang)
}
