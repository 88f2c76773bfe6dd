package today

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Worklist holds the cases that one officer must finish. Officer is "" if the list names only a unit.
// Cases that are doubted are in a worklist that names nobody.
type Worklist struct {
	Officer, Unit string
	IsDoubted     bool
	Rows          []WorkItem // the most urgent first; never empty
}

// WorkItem is a case in a worklist.
type WorkItem struct {
	Owed
	Urgency view.Urgency
	// Origin says where an overdue case became late, if that was not with its holder: "received yesterday,
	// already overdue at the land office". Otherwise it is zero.
	Origin i18n.Text
}

// Worklists groups by holder the cases that are overdue, or must be finished today or on the next working day. The
// doubted cases form a list of their own. The lists follow the order of their first cases in workItems.
func (m *Report) Worklists() []Worklist {
	type holder struct {
		officer, unit string
		isDoubted     bool
	}

	var lists []Worklist
	index := map[holder]int{}
	for _, item := range m.workItems() {
		// A doubted case names no holder, but must not be mixed with the cases for which the list itself names none.
		key := holder{item.Officer, item.Unit, item.Doubted}
		i, ok := index[key]
		if !ok {
			i = len(lists)
			index[key] = i
			lists = append(lists, Worklist{Officer: item.Officer, Unit: item.Unit, IsDoubted: item.Doubted})
		}
		lists[i].Rows = append(lists[i].Rows, item)
	}
	return lists
}

// workItems returns the cases of all worklists: the overdue ones, then those due today, then those due next.
func (m *Report) workItems() []WorkItem {
	var items []WorkItem
	for _, owed := range m.Overdue {
		items = append(items, WorkItem{Owed: owed, Urgency: view.Overdue, Origin: m.originOfDelay(owed)})
	}

	// The cases that are longest overdue come first. One that has an Origin does not count as its holder's delay, so
	// it follows the other overdue cases.
	ownDelay := func(item WorkItem) int {
		if !item.Origin.IsZero() {
			return -1
		}
		return item.Days
	}
	slices.SortStableFunc(items, func(a, b WorkItem) int { return cmp.Compare(ownDelay(b), ownDelay(a)) })

	for _, owed := range m.FinishToday {
		items = append(items, WorkItem{Owed: owed, Urgency: view.DueToday})
	}
	for _, owed := range m.FinishNext {
		items = append(items, WorkItem{Owed: owed, Urgency: view.DueTomorrow})
	}
	return items
}

// PlaceName returns the place that the lists belong to, or "" if none names it. "UBND XÃ ĐỒNG
// GIÓ" becomes "Xã Đồng Gió".
func (m *Report) PlaceName() string {
	// A list names the People's Committee of the place, abbreviated or in either of two spellings. That prefix is
	// dropped, unless nothing follows it.
	place := m.Place
	//i18n:keep vocabulary
	for _, prefix := range []string{"UBND ", "ỦY BAN NHÂN DÂN ", "UỶ BAN NHÂN DÂN "} {
		runes := []rune(place)
		n := utf8.RuneCountInString(prefix)
		if len(runes) > n && strings.EqualFold(string(runes[:n]), prefix) {
			place = string(runes[n:])
		}
	}

	// A name with small letters is spelt as its author meant it. One in capitals, as in a list's title, is rewritten.
	if place != strings.ToUpper(place) {
		return view.Capitalise(place)
	}

	words := strings.Fields(strings.ToLower(place))
	for i, word := range words {
		words[i] = view.Capitalise(word)
	}
	return strings.Join(words, " ")
}

// When describes how late the case is or when it is due: "quá hạn 64 giờ", "quá hạn từ 17/12", "hôm nay",
// "ngày mai", "thứ hai".
func (r WorkItem) When(m *Report) i18n.Text {
	if r.Urgency == view.DueToday {
		return i18n.T("today")
	}
	if r.Urgency == view.DueTomorrow {
		return m.NextWorkingDayName()
	}

	// The words are the overview's, so that a case is equally late wherever it is shown.
	overdue := view.Case{ResultDue: new(r.Due.Deadline(m.Calendar)), ResultOverdue: true}
	headline := overdue.Standing(m.Calendar, m.AsOf).Headline
	return i18n.Text{VI: view.Uncapitalise(headline.VI), EN: view.Uncapitalise(headline.EN)}
}

// Deadline returns when a case that is not yet overdue is due, if When does not say it all: "trước
// 15:00", "trước 07:30 ngày mai", "hạn thứ bảy". Otherwise it is zero.
func (r WorkItem) Deadline(m *Report) i18n.Text {
	listed := m.Today() // the day that When names
	if r.Urgency == view.DueTomorrow {
		listed = m.NextWorkingDay()
	}

	hour := fmt.Sprintf("%02d:%02d", r.Due.Clock/60, r.Due.Clock%60)
	day := nearDay(m.Today(), r.Due.Date)
	// A case that is due on a day off must be finished before that day. "Tomorrow" would suggest that a working day is
	// left, so the day is named. The condition also holds for today and earlier dates, for which day is not used.
	if r.Due.Date < m.NextWorkingDay() {
		day = i18n.Weekday(r.Due.Date.Weekday())
	}

	// An overdue case has no deadline left to meet, and When says how late it is. A Clock of 0 means that the list
	// gives no time of day. The due date is later than the listed day if it is a day off, or if the case is due by the
	// time the office opens, because the work must then be done on an earlier working day.
	switch {
	case r.Urgency == view.Overdue, r.Due.Date == listed && r.Due.Clock == 0:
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
func (m *Report) NextWorkingDayName() i18n.Text {
	return nearDay(m.Today(), m.NextWorkingDay())
}

// Changes holds the differences from the previous list, the most important first.
type Changes struct {
	New   int
	Ended int // still listed, with a final status
	Gone  int // no longer listed: finished, or the list was filtered differently
	Signs []Sign
	// Returned holds moves back to a unit that had the case before. Moved holds all other moves: urgent
	// cases first, then those that passed through many units.
	Returned, Moved []Move
	// Stalled holds cases that have not changed for days, the longest first.
	Stalled []Stalled
	// Cases that the report already shows are only counted: returned ones that are in
	// Signs, and stalled ones that are in Signs or in a worklist.
	ReturnedAbove, StalledAbove int
}

// Changes compares today's list with the earlier ones.
func (m *Report) Changes() Changes {
	changes := Changes{New: len(m.New), Signs: m.Signs}
	for _, code := range m.Closed {
		if m.Latest(code) == nil { // it is no longer listed, which does not prove that it has ended
			changes.Gone++
		} else {
			changes.Ended++
		}
	}

	flagged := map[string]bool{}
	for _, sign := range m.Signs {
		flagged[sign.Code] = true
	}
	returned := map[string]bool{}
	for _, move := range m.Returned {
		returned[move.Code] = true
	}
	urgent := m.urgentCodes()

	for _, move := range m.Moved {
		switch {
		case !returned[move.Code]:
			changes.Moved = append(changes.Moved, move)
		case flagged[move.Code]: // the report already shows it among the signs
			changes.ReturnedAbove++
		default:
			changes.Returned = append(changes.Returned, move)
		}
	}
	m.sortMoves(changes.Moved, urgent)

	for _, stalled := range m.Stalled {
		// A case that the report already shows, in a worklist or among the signs, is counted instead of repeated.
		if urgent[stalled.Code] || flagged[stalled.Code] {
			changes.StalledAbove++
		} else {
			changes.Stalled = append(changes.Stalled, stalled)
		}
	}
	slices.SortStableFunc(changes.Stalled, func(a, b Stalled) int { return cmp.Compare(b.Days, a.Days) })

	return changes
}

// urgentCodes returns the codes of the cases that are in a worklist.
func (m *Report) urgentCodes() map[string]bool {
	urgent := map[string]bool{}
	for _, owed := range slices.Concat(m.Overdue, m.FinishToday, m.FinishNext) {
		urgent[owed.Code] = true
	}
	return urgent
}

// sortMoves puts the moves of urgent cases first, and then those of cases that passed through many units.
func (m *Report) sortMoves(moves []Move, urgent map[string]bool) {
	weight := map[string]int{}
	for _, move := range moves {
		weight[move.Code] = countUnits(m.Snapshots(move.Code))
		if urgent[move.Code] {
			weight[move.Code] += len(m.Days) // urgency outweighs any number of units
		}
	}

	slices.SortStableFunc(moves, func(a, b Move) int { return cmp.Compare(weight[b.Code], weight[a.Code]) })
}

// countUnits counts the distinct units that held a case.
func countUnits(seen []Snapshot) int {
	names := map[string]bool{}
	for _, s := range seen {
		names[s.Unit] = true
	}
	return len(names)
}

// Headline summarises the report in two or three phrases: "5 hồ sơ trễ", "1 phải xong hôm nay", "2 hạn ngày mai". The
// first covers late cases, and the others those due today or on the next working day.
func (m *Report) Headline() []i18n.Text {
	late := i18n.T("Nothing is overdue")
	if n := len(m.Overdue); n > 0 {
		late = i18n.T("%s overdue", i18n.T("%d {case|cases}", n))
	} else if len(m.Doubts) > 0 { // the list may be wrong, so the headline must not give an all-clear
		late = i18n.T("Nothing is known to be overdue")
	}

	parts := []i18n.Text{late}
	if len(m.FinishToday) > 0 {
		parts = append(parts, m.CountToday())
	}
	if n := len(m.FinishNext); n > 0 {
		parts = append(parts, i18n.T("%d due %s", n, m.NextWorkingDayName()))
	}
	if len(parts) > 1 {
		return parts
	}

	// Without a phrase, the reader could not tell a free day from a report that omits it.
	if m.mayMissDueCases() {
		return append(parts, i18n.T("nothing is known to be due today"))
	}
	return append(parts, i18n.T("nothing is due today"))
}

// CountToday says how many cases must be finished today. In English it reads "3 due today" if all of
// them are due today, and "3 to finish today" if some are due later but must be finished today.
func (m *Report) CountToday() i18n.Text {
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
