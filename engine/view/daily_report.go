package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
)

// DailyReport is the daily digest of the external case lists that official systems export. It puts the results of
// package externallist into reading order: doubts first, then the headline, then each holder's external cases, the
// longest overdue at the top. The page, the terminal and the chat message agree because all three are built from it.
// It names offices, officers and external case codes, never a citizen.
type DailyReport struct{ *externallist.DailyReport }

// NewDailyReport returns the daily report of m.
func NewDailyReport(m *externallist.DailyReport) DailyReport { return DailyReport{m} }

// Worklist holds the external cases that one officer must finish. Officer is "" if the list names only a unit.
// Cases that are doubted are in a worklist that names nobody.
type Worklist struct {
	Officer, Unit string
	IsDoubted     bool
	Rows          []WorkItem // the most urgent first; never empty
}

// WorkItem is an external case in a worklist.
type WorkItem struct {
	externallist.Owed
	Urgency Urgency
	// Origin says where an overdue external case became late, if that was not with its holder: "received yesterday,
	// already overdue at the land office". Otherwise it is zero.
	Origin i18n.Text
}

// Worklists groups by holder the cases that are overdue, or must be finished today or on the next
// working day. The holder of the longest overdue case comes first, but cases that became late
// elsewhere come after those that did not.
func (m DailyReport) Worklists() []Worklist {
	var items []WorkItem
	for urgency, externalCases := range [][]externallist.Owed{Overdue: m.Overdue, DueToday: m.FinishToday, DueTomorrow: m.FinishNext} {
		for _, d := range externalCases {
			item := WorkItem{Owed: d, Urgency: Urgency(urgency)}
			if item.Urgency == Overdue {
				item.Origin = m.Origin(d)
			}
			items = append(items, item)
		}
	}
	ownDelay := func(r WorkItem) int {
		if !r.Origin.IsZero() {
			return -1
		}
		return r.Days
	}
	slices.SortStableFunc(items[:len(m.Overdue)], func(a, b WorkItem) int { return cmp.Compare(ownDelay(b), ownDelay(a)) })
	type key struct {
		officer, unit string
		isDoubted     bool
	}
	var lists []Worklist
	index := map[key]int{}
	for _, r := range items {
		holder := key{r.Officer, r.Unit, r.Doubted}
		i, ok := index[holder]
		if !ok {
			i = len(lists)
			index[holder] = i
			lists = append(lists, Worklist{Officer: r.Officer, Unit: r.Unit, IsDoubted: r.Doubted})
		}
		lists[i].Rows = append(lists[i].Rows, r)
	}
	return lists
}

// Origin says where an overdue case became late, or is zero if that was with its holder.
func (m DailyReport) Origin(o externallist.Owed) i18n.Text {
	x, ok := m.Inherited(o)
	if !ok {
		return i18n.Text{}
	}
	received := i18n.T("received since %s", ShortDate(x.After))
	if x.After == m.Today()-1 {
		received = i18n.T("received yesterday")
	}
	place := x.From.Unit
	if place == o.Unit {
		place = x.From.Officer
	}
	switch {
	case x.From.Condition != externallist.InProgress:
		return i18n.T("%s, the due date passed while it was «%s»", received, x.From.Status)
	case place == "" && x.WasLate:
		return i18n.T("%s, already overdue", received)
	case place == "":
		return i18n.T("%s, when it was already due", received)
	case x.WasLate:
		return i18n.T("%s, already overdue at %s", received, place)
	}
	return i18n.T("%s, still at %s just before the due date", received, place)
}

// DoubtTexts returns one paragraph for each doubt, naming at most limit cases in each. A last
// paragraph gives the consequences. The result is empty if the list is trusted.
func (m DailyReport) DoubtTexts(lang i18n.Lang, limit int) []string {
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

// PlaceName returns the place that the lists belong to, or "" if none names it. "UBND XÃ ĐỒNG
// GIÓ" becomes "Xã Đồng Gió".
func (m DailyReport) PlaceName() string {
	place := m.Place
	//i18n:keep vocabulary
	for _, prefix := range []string{"UBND ", "ỦY BAN NHÂN DÂN ", "UỶ BAN NHÂN DÂN "} {
		runes, n := []rune(place), utf8.RuneCountInString(prefix)
		if len(runes) > n && strings.EqualFold(string(runes[:n]), prefix) {
			place = string(runes[n:])
		}
	}
	if place != strings.ToUpper(place) {
		return Capitalise(place)
	}
	return joinMapped(strings.Fields(strings.ToLower(place)), " ", Capitalise)
}

// When describes how late the case is or when it is due: "quá hạn 8 ngày", "quá hạn 2 giờ", "hôm nay",
// "ngày mai", "thứ hai".
func (r WorkItem) When(m DailyReport) i18n.Text {
	switch {
	case r.Urgency == DueToday:
		return i18n.T("today")
	case r.Urgency == DueTomorrow:
		return m.NextWorkingDayName()
	case r.Days > 0:
		return i18n.T("duration::%s overdue", i18n.T("%d {day|days}", r.Days))
	}
	if hours := int(m.Calendar.Between(r.Due.Deadline(m.Calendar), m.AsOf) / time.Hour); hours > 0 {
		return i18n.T("duration::%s overdue", i18n.T("%d {hour|hours}", hours))
	}
	return i18n.T("overdue")
}

// Deadline returns when a case that is not yet overdue is due, if When does not say it all: "trước
// 15:00", "trước 07:30 ngày mai", "hạn thứ bảy". Otherwise it is zero.
func (r WorkItem) Deadline(m DailyReport) i18n.Text {
	listed := m.Today()
	if r.Urgency == DueTomorrow {
		listed = m.NextWorkingDay()
	}
	hour := fmt.Sprintf("%02d:%02d", r.Due.Clock/60, r.Due.Clock%60)
	day := NearDay(m.Today(), r.Due.Date)
	if r.Due.Date < m.NextWorkingDay() { // a day off is named, even if it is tomorrow
		day = i18n.Weekday(r.Due.Date.Weekday())
	}
	switch {
	case r.Urgency == Overdue, r.Due.Date == listed && r.Due.Clock == 0:
		return i18n.Text{}
	case r.Due.Date == listed:
		return i18n.T("by %s", hour)
	case r.Due.Clock == 0:
		return i18n.T("due %s", day)
	default:
		return i18n.T("by %s %s", hour, day)
	}
}

// NextWorkingDayName names the next working day: "ngày mai", or "thứ hai" on a Friday.
func (m DailyReport) NextWorkingDayName() i18n.Text { return NearDay(m.Today(), m.NextWorkingDay()) }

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

// DailyReportChanges holds the differences from the previous list, the most important first.
type DailyReportChanges struct {
	New   int
	Ended int // still listed, with a final status
	Gone  int // no longer listed: finished, or the list was filtered differently
	Signs []externallist.Sign
	// Returned holds moves back to a unit that had the external case before. Moved holds all other moves: urgent external
	// cases first, then those that passed through many units.
	Returned, Moved []externallist.Move
	// Stalled holds external cases that have not changed for days, the longest first.
	Stalled []externallist.Stalled
	// Dossiers that the digest already shows are only counted: returned ones that are in
	// Signs, and stalled ones that are in Signs or in a worklist.
	ReturnedAbove, StalledAbove int
}

// Changes compares today's list with the earlier ones.
func (m DailyReport) Changes() DailyReportChanges {
	c := DailyReportChanges{New: len(m.New), Signs: m.Signs}
	for _, code := range m.Closed {
		if m.Latest(code) == nil {
			c.Gone++
		} else {
			c.Ended++
		}
	}
	returned := map[string]bool{}
	urgent := map[string]bool{}
	flagged := map[string]bool{}
	for _, s := range m.Signs {
		flagged[s.Code] = true
	}
	for _, r := range m.Returned {
		returned[r.Code] = true
	}
	for _, list := range [][]externallist.Owed{m.Overdue, m.FinishToday, m.FinishNext} {
		for _, o := range list {
			urgent[o.Code] = true
		}
	}
	weight := map[string]int{} // the number of units; urgency outweighs any number of them
	for _, x := range m.Moved {
		if returned[x.Code] {
			if flagged[x.Code] {
				c.ReturnedAbove++
			} else {
				c.Returned = append(c.Returned, x)
			}
			continue
		}
		c.Moved = append(c.Moved, x)
		weight[x.Code] = countUnits(m.Snapshots(x.Code))
		if urgent[x.Code] {
			weight[x.Code] += len(m.Days)
		}
	}
	slices.SortStableFunc(c.Moved, func(a, b externallist.Move) int { return cmp.Compare(weight[b.Code], weight[a.Code]) })
	for _, s := range m.Stalled {
		if urgent[s.Code] || flagged[s.Code] {
			c.StalledAbove++
		} else {
			c.Stalled = append(c.Stalled, s)
		}
	}
	slices.SortStableFunc(c.Stalled, func(a, b externallist.Stalled) int { return cmp.Compare(b.Days, a.Days) })
	return c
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
	return i18n.T("%s, %s in the lists of %s", s.Message, i18n.T("%d {handover|handovers}", len(s.Days)), i18n.Join(dates, ", "))
}

// countUnits counts the distinct units that held a dossier.
func countUnits(seen []externallist.Snapshot) int {
	names := map[string]bool{}
	for _, s := range seen {
		names[s.Unit] = true
	}
	return len(names)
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

// Headline summarises the report in two or three phrases: "5 hồ sơ trễ", "1 phải xong hôm nay", "2
// hạn ngày mai". The first covers late cases, and the others those due next.
func (m DailyReport) Headline() []i18n.Text {
	parts := []i18n.Text{i18n.T("Nothing is overdue")}
	if n := len(m.Overdue); n > 0 {
		parts[0] = i18n.T("%s overdue", i18n.T("%d {case|cases}", n))
	}
	if len(m.Overdue) == 0 && len(m.Doubts) > 0 {
		parts[0] = i18n.T("Nothing is known to be overdue")
	}
	if len(m.FinishToday) > 0 {
		parts = append(parts, m.CountToday())
	}
	if n := len(m.FinishNext); n > 0 {
		parts = append(parts, i18n.T("%d due %s", n, m.NextWorkingDayName()))
	}
	if len(parts) == 1 {
		parts = append(parts, i18n.T("nothing is due today"))
	}
	return parts
}

// CountToday says how many cases must be finished today. In English it reads "3 due today" if all of
// them are due today, and "3 to finish today" if some are due later but must be finished today.
func (m DailyReport) CountToday() i18n.Text {
	if len(m.FinishToday) > len(m.DueToday) {
		return i18n.T("%d to finish today", len(m.FinishToday))
	}
	return i18n.T("%d due today", len(m.FinishToday))
}

// Name returns the officer, or the unit if the list names no officer.
func (w Worklist) Name() i18n.Text {
	switch {
	case w.IsDoubted:
		return i18n.T("Unconfirmed, check first")
	case w.Officer != "":
		return i18n.Verbatim(w.Officer)
	case w.Unit != "":
		return i18n.Verbatim(w.Unit)
	}
	return i18n.T("No unit on the list")
}
