package today

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// originOfDelay says where an overdue case became late. It is zero if the case was then in progress with its
// holder, if it is doubted, or if no list has it.
func (m *Report) originOfDelay(owed Owed) i18n.Text {
	inherited, ok := m.Inherited(owed)
	if !ok {
		return i18n.Text{}
	}

	// After is the day of the last list before the present holder got or resumed the case. The exact day of that is
	// unknown, so "yesterday" is said only if that list is from yesterday.
	received := i18n.T("received since %s", view.ShortDate(inherited.After))
	if inherited.After == m.Today()-1 {
		received = i18n.T("received yesterday")
	}

	// Naming the holder's own unit would not say where the case was, so within that unit the officer is named.
	place := inherited.From.Unit
	if place == owed.Unit {
		place = inherited.From.Officer
	}

	// A case that was not in progress was nobody's work, so its status is named instead of a place. The place is empty
	// if that day's list did not name one. Without WasLate the case changed hands around its due date, and the lists
	// do not show whether before or after, so the wording does not call the former holder late.
	switch {
	case inherited.From.Condition != InProgress:
		return i18n.T("%s, the due date passed while it was «%s»", received, inherited.From.Status)
	case place == "" && inherited.WasLate:
		return i18n.T("%s, already overdue", received)
	case place == "":
		return i18n.T("%s, when it was already due", received)
	case inherited.WasLate:
		return i18n.T("%s, already overdue at %s", received, place)
	}
	return i18n.T("%s, still at %s just before the due date", received, place)
}

// doubtTexts returns one paragraph for each doubt about the lists, naming at most limit cases in each. A last
// paragraph gives the consequences. The result is empty if the list is trusted.
func (m *Report) doubtTexts(lang i18n.Lang, limit int) []string {
	var texts []string
	for _, doubt := range m.Doubts {
		texts = append(texts, withNote(doubt.Message.In(lang), joinCodes(doubt.Codes, limit, lang)))
	}

	switch {
	case m.DoubtsList():
		return append(texts, i18n.T("The figures below are therefore uncertain, and nobody is named.").In(lang))
	case slices.ContainsFunc(m.Doubts, func(d Doubt) bool { return len(d.Codes) > 0 }):
		return append(texts, i18n.T("Nobody is named as late for these cases.").In(lang))
	}
	return texts
}

// nearDay names a day after today. After a week of holidays a weekday would be ambiguous.
func nearDay(today, d calendar.Date) i18n.Text {
	if d == today+1 {
		return i18n.T("tomorrow")
	}
	if d-today >= 7 {
		return i18n.T("%s %s", i18n.Weekday(d.Weekday()), view.ShortDate(d))
	}
	return i18n.Weekday(d.Weekday())
}

// Evidence describes a finding about a case, with the dates of the last five lists that
// show it.
func (s Sign) Evidence() i18n.Text {
	const maxDates = 5
	var dates []i18n.Text
	if len(s.Days) > maxDates {
		dates = append(dates, i18n.Verbatim("…"))
	}
	for _, day := range s.Days[max(0, len(s.Days)-maxDates):] {
		dates = append(dates, view.ShortDate(day))
	}

	handovers := i18n.T("%d {handover|handovers}", len(s.Days))
	return i18n.T("%s, %s in the lists of %s", s.Message, handovers, i18n.Join(dates, ", "))
}

// joinCodes joins the first limit codes with commas and counts the rest, as in "A-1, A-2 and 3 more". With
// a limit of 0 it only counts them.
func joinCodes(codes []string, limit int, lang i18n.Lang) string {
	more := len(codes) - limit
	switch {
	case more <= 0:
		return strings.Join(codes, ", ")
	case limit == 0:
		return i18n.T("%d {case|cases}", more).In(lang)
	}
	return strings.Join(codes[:limit], ", ") + i18n.T(" and %d more", more).In(lang)
}

// withNote appends a note in parentheses, unless the note is empty.
func withNote(text, note string) string {
	if note == "" {
		return text
	}
	return text + " (" + note + ")"
}

// dateline returns the place, if a list names one, and today's date.
func (m *Report) dateline(lang i18n.Lang) string {
	date := view.LongDate(m.Today()).In(lang)
	if place := m.PlaceName(); place != "" {
		return place + ", " + date
	}
	return date
}
