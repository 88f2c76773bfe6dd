package view

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// Morning is the daily digest of the dossier lists that official systems export. It puts
// the results of package watch into reading order: the headline first, then each holder's
// dossiers, the longest overdue at the top. The page, the terminal and the chat message
// agree because all three are built from it. It names offices, officers and dossier codes,
// never a citizen.
type Morning struct{ *watch.Morning }

// NewMorning returns the digest of m.
func NewMorning(m *watch.Morning) Morning { return Morning{m} }

// Urgency classifies a dossier by its due date.
type Urgency uint8

// The urgencies, the most urgent first.
const (
	Overdue Urgency = iota
	DueToday
	DueTomorrow // due by the next working day
)

// Worklist holds the dossiers that one officer must finish. Officer is "" if the list names
// only a unit.
type Worklist struct {
	Officer, Unit string
	Rows          []WorkItem // the most urgent first; never empty
}

// WorkItem is a dossier in a worklist.
type WorkItem struct {
	watch.Owed
	Urgency Urgency
}

// Worklists groups the dossiers that are overdue, due today or due by the next working day by
// holder. The holder of the longest overdue dossier comes first.
func (m Morning) Worklists() []Worklist {
	overdue := slices.Clone(m.Overdue)
	slices.SortStableFunc(overdue, func(a, b watch.Owed) int { return cmp.Compare(b.Days, a.Days) })
	var lists []Worklist
	index := map[watch.Holder]int{}
	for urgency, dossiers := range [][]watch.Owed{Overdue: overdue, DueToday: m.DueToday, DueTomorrow: m.DueTomorrow} {
		for _, d := range dossiers {
			holder := watch.Holder{Unit: d.Unit, Officer: d.Officer}
			i, ok := index[holder]
			if !ok {
				i = len(lists)
				index[holder] = i
				lists = append(lists, Worklist{Officer: d.Officer, Unit: d.Unit})
			}
			lists[i].Rows = append(lists[i].Rows, WorkItem{d, Urgency(urgency)})
		}
	}
	return lists
}

// PlaceName returns the place that the lists belong to, or "" if none names it. "UBND XÃ ĐỒNG
// GIÓ" becomes "Xã Đồng Gió".
func (m Morning) PlaceName() string {
	place := m.Place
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

// When describes how late the dossier is or when it is due: "trễ 8 ngày", "trễ 2 giờ", "hôm
// nay", "ngày mai", "thứ hai".
func (r WorkItem) When(m Morning) i18n.Text {
	switch {
	case r.Urgency == DueToday:
		return i18n.Text{VI: "hôm nay", EN: "today"}
	case r.Urgency == DueTomorrow:
		return nearDay(m.Today(), r.Due.Date)
	case r.Days > 0:
		return lateBy(counted(r.Days, "ngày", "day"))
	}
	if hours := int(m.Calendar.Between(r.Due.Deadline(m.Calendar), m.AsOf) / time.Hour); hours > 0 {
		return lateBy(counted(hours, "giờ", "hour"))
	}
	return i18n.Text{VI: "trễ", EN: "late"}
}

// nextWorkingDay names the next working day: "ngày mai", or "thứ hai" on a Friday.
func (m Morning) nextWorkingDay() i18n.Text {
	d := m.Today() + 1
	for m.Calendar.Covers(d) && len(m.Calendar.Hours(d)) == 0 {
		d++
	}
	return nearDay(m.Today(), d)
}

func nearDay(today, d calendar.Date) i18n.Text {
	if d == today+1 {
		return i18n.Text{VI: "ngày mai", EN: "tomorrow"}
	}
	return i18n.Weekday(d.Weekday())
}

// MorningChanges holds the differences from the previous list, the most important first.
type MorningChanges struct {
	New   int
	Ended int // still listed, with a final status
	Gone  int // no longer listed: finished, or the list was filtered differently
	Signs []watch.Sign
	// Returned holds moves back to a unit that had the dossier before. Moved holds all other
	// moves: urgent dossiers first, then those that passed through many units.
	Returned, Moved []watch.Move
	// Stalled holds dossiers that have not changed for days, the longest first.
	Stalled []watch.Stalled
	// Dossiers that the digest already shows are only counted: returned ones that are in
	// Signs, and stalled ones that are in Signs or in a worklist.
	ReturnedAbove, StalledAbove int
}

// Changes compares today's list with the earlier ones.
func (m Morning) Changes() MorningChanges {
	c := MorningChanges{New: len(m.New), Signs: m.Signs}
	for _, code := range m.Closed {
		if m.Latest(code) == nil {
			c.Gone++
		} else {
			c.Ended++
		}
	}
	returned, urgent, flagged := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, s := range m.Signs {
		flagged[s.Code] = true
	}
	for _, r := range m.Returned {
		returned[r.Code] = true
	}
	for _, list := range [][]watch.Owed{m.Overdue, m.DueToday, m.DueTomorrow} {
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
	slices.SortStableFunc(c.Moved, func(a, b watch.Move) int { return cmp.Compare(weight[b.Code], weight[a.Code]) })
	for _, s := range m.Stalled {
		if urgent[s.Code] || flagged[s.Code] {
			c.StalledAbove++
		} else {
			c.Stalled = append(c.Stalled, s)
		}
	}
	slices.SortStableFunc(c.Stalled, func(a, b watch.Stalled) int { return cmp.Compare(b.Days, a.Days) })
	return c
}

// Evidence describes a sign in a dossier's path, with the dates of the last five lists that
// show it.
func Evidence(s watch.Sign) i18n.Text {
	const maxDates = 5
	days := s.Days[max(0, len(s.Days)-maxDates):]
	dates := mapSlice(days, ShortDate)
	if len(days) < len(s.Days) {
		dates = slices.Insert(dates, 0, i18n.Verbatim("…"))
	}
	return i18n.Textf("%s, %s theo danh sách %s", "%s, %s in the lists of %s",
		s.Message, counted(len(s.Days), "lần", "handover"), i18n.Join(dates, ", "))
}

// countUnits counts the distinct units that held a dossier.
func countUnits(seen []watch.Snapshot) int {
	names := map[string]bool{}
	for _, s := range seen {
		names[s.Unit] = true
	}
	return len(names)
}
