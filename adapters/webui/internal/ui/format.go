package ui

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Tr translates msg into language l, and formats it with args.
func Tr(l i18n.Lang, msg i18n.Msg, args ...any) string { return msg.In(l, args...) }

// Sentence capitalises a phrase and ends it with a full stop.
func Sentence(s string) string { return i18n.Capitalise(s) + "." }

// ShortTitle shortens a title for a button or a list, by dropping everything from the first " (". For example,
// "Building permit (private house)" becomes "Building permit".
func ShortTitle(title string) string {
	title, _, _ = strings.Cut(title, " (")
	return title
}

// Btoi returns 1 for true, and 0 for false.
func Btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

// FirstN returns the first n elements of s, or all if it has fewer.
func FirstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

// Deref returns *p, or the zero value if p is nil.
func Deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// ShortNumber returns the date and serial number at the end of a case number, such as "261217-0012". Officers use this
// short form within their own district.
func ShortNumber(number string) string {
	if i := strings.LastIndexByte(number, '-'); i > 0 {
		return number[strings.LastIndexByte(number[:i], '-')+1:]
	}
	return number
}

// Hours formats a number of seconds as hours and minutes in the user's language, such as "7 h 15 min".
func (req *Request) Hours(seconds int64) string {
	return calendar.DurationText(time.Duration(seconds) * time.Second).In(req.Lang)
}

// FormatMoment returns the local time and date of journal entry seq in case c, such as "09:30 7 Jan". Entries are
// numbered from 1.
func (req *Request) FormatMoment(c *view.CaseDetail, seq int64) string {
	at := c.History[seq-1].At
	return c.Calendar.Local(at).Format("15:04 ") + timetext.ShortDate(c.Calendar.DateOf(at)).In(req.Lang)
}
