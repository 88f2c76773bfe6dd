package view

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
)

// OriginOfDelay says where an overdue external case became late. It is zero if the case was then in progress with its
// holder, if it is doubted, or if no list has it.
func OriginOfDelay(m *externallist.DailyReport, owed externallist.Owed) i18n.Text {
	inherited, ok := m.Inherited(owed)
	if !ok {
		return i18n.Text{}
	}

	// After is the day of the last list before the present holder got or resumed the case. The exact day of that is
	// unknown, so "yesterday" is said only if that list is from yesterday.
	received := i18n.T("received since %s", ShortDate(inherited.After))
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
	case inherited.From.Condition != externallist.InProgress:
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

// DoubtTexts returns one paragraph for each doubt about the lists, naming at most limit cases in each. A last
// paragraph gives the consequences. The result is empty if the list is trusted.
func DoubtTexts(m *externallist.DailyReport, lang i18n.Lang, limit int) []string {
	texts := mapSlice(m.Doubts, func(d externallist.Doubt) string {
		return d.Message.In(lang) + textIf(len(d.Codes) > 0, " ("+JoinCodes(d.Codes, limit, lang)+")")
	})
	switch {
	case m.DoubtsList():
		return append(texts, i18n.T("The figures below are therefore uncertain, and nobody is named.").In(lang))
	case len(texts) > 0:
		return append(texts, i18n.T("Nobody is named as late for these cases.").In(lang))
	}
	return nil
}

// NearDay names a day after today. After a week of holidays a weekday would be ambiguous.
func NearDay(today, d calendar.Date) i18n.Text {
	if d == today+1 {
		return i18n.T("tomorrow")
	}
	if d-today >= 7 {
		return i18n.T("%s %s", i18n.Weekday(d.Weekday()), ShortDate(d))
	}
	return i18n.Weekday(d.Weekday())
}

// Evidence describes a finding about an external case, with the dates of the last five lists that
// show it.
func Evidence(s externallist.Sign) i18n.Text {
	const maxDates = 5
	days := s.Days[max(0, len(s.Days)-maxDates):]
	dates := mapSlice(days, ShortDate)
	if len(days) < len(s.Days) {
		dates = slices.Insert(dates, 0, i18n.Verbatim("…"))
	}

	handovers := i18n.T("%d {handover|handovers}", len(s.Days))
	return i18n.T("%s, %s in the lists of %s", s.Message, handovers, i18n.Join(dates, ", "))
}

// JoinCodes joins the first limit codes with commas and counts the rest, as in "A-1, A-2 and 3 more". With
// a limit of 0 it only counts them.
func JoinCodes(codes []string, limit int, lang i18n.Lang) string {
	more := len(codes) - limit
	switch {
	case more <= 0:
		return strings.Join(codes, ", ")
	case limit == 0:
		return i18n.T("%d {case|cases}", more).In(lang)
	}
	return strings.Join(codes[:limit], ", ") + i18n.T(" and %d more", more).In(lang)
}
