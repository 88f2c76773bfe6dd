// Package morning puts what daily lists tell into words and into the order in
// which people read it: the answer first, then who has what, the longest late
// at the top. The page, the terminal and the message to a group say the same
// because all three ask here.
//
// It finds out nothing itself: package watch does. Whatever it writes names
// offices, officers and official codes, never a citizen.
//
//	text := morning.Message(m, i18n.VI) // "Xã Đồng Gió, thứ năm 07/01/2027\n5 hồ sơ trễ, ..."
package morning

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// Urgency orders dossiers by what their due date asks of today.
type Urgency uint8

// From the most urgent on.
const (
	Late     Urgency = iota
	Today            // due today
	Tomorrow         // due by the next working day
)

// Hand is what one officer has to finish, or a unit where the list names
// nobody: then Officer is "".
type Hand struct {
	Officer, Unit string
	Rows          []Row // the most urgent first; never none
}

// Row is a dossier that somebody has to finish.
type Row struct {
	watch.Owed
	Urgency Urgency
}

// Hands gives what is late, due today and due by the next working day, by who
// has it. Whoever has the longest late stands first.
func Hands(m *watch.Morning) []Hand {
	var rows []Row
	for urgency, list := range [][]watch.Owed{Late: m.Overdue, Today: m.DueToday, Tomorrow: m.DueTomorrow} {
		from := len(rows)
		for _, o := range list {
			rows = append(rows, Row{o, Urgency(urgency)})
		}
		if Urgency(urgency) == Late {
			slices.SortStableFunc(rows[from:], func(a, b Row) int { return cmp.Compare(b.Days, a.Days) })
		}
	}
	var hands []Hand
	at := map[watch.Holder]int{}
	for _, r := range rows {
		who := watch.Holder{Unit: r.Unit, Officer: r.Officer}
		i, known := at[who]
		if !known {
			i = len(hands)
			at[who] = i
			hands = append(hands, Hand{Officer: r.Officer, Unit: r.Unit})
		}
		hands[i].Rows = append(hands[i].Rows, r)
	}
	return hands
}

// Place is whose morning it is, "" if no list says so: "Xã Đồng Gió" of "UBND
// XÃ ĐỒNG GIÓ".
func Place(m *watch.Morning) string {
	place := m.Place
	for _, office := range []string{"UBND ", "ỦY BAN NHÂN DÂN ", "UỶ BAN NHÂN DÂN "} {
		if rest := []rune(place); len(rest) > len([]rune(office)) && strings.EqualFold(string(rest[:len([]rune(office))]), office) {
			place = string(rest[len([]rune(office)):])
		}
	}
	if place == "" || place != strings.ToUpper(place) {
		return upper(place)
	}
	words := strings.Fields(strings.ToLower(place))
	for i, w := range words {
		r := []rune(w)
		r[0] = unicode.ToUpper(r[0])
		words[i] = string(r)
	}
	return strings.Join(words, " ")
}

// When says how late a dossier is, or when it is due: "trễ 8 ngày", "trễ 2 giờ",
// "hôm nay", "ngày mai", "thứ hai".
func (r Row) When(m *watch.Morning) i18n.Text {
	switch {
	case r.Urgency == Today:
		return i18n.Text{VI: "hôm nay", EN: "today"}
	case r.Urgency == Tomorrow:
		return near(m.Today(), r.Due.Date)
	case r.Days > 0:
		return i18n.Text{VI: fmt.Sprintf("trễ %d ngày", r.Days), EN: count(r.Days, "day") + " late"}
	}
	if hours := int(m.Calendar.Between(Limit(m, r.Due), m.AsOf) / time.Hour); hours > 0 {
		return i18n.Text{VI: fmt.Sprintf("trễ %d giờ", hours), EN: count(hours, "hour") + " late"}
	}
	return i18n.Text{VI: "trễ", EN: "late"}
}

// Limit is the instant from which on a dossier is late: a date without an hour
// ends at midnight. None is the zero time.
func Limit(m *watch.Morning, due watch.Moment) time.Time {
	switch {
	case due.IsZero():
		return time.Time{}
	case due.Clock == 0:
		return m.Calendar.Midnight(due.Date + 1)
	}
	return m.Calendar.Midnight(due.Date).Add(time.Duration(due.Clock) * time.Minute)
}

// Next names the working day after today, by which the dossiers of DueTomorrow
// are due: "ngày mai", on a Friday "thứ hai".
func Next(m *watch.Morning) i18n.Text {
	d := m.Today() + 1
	for ; m.Calendar.Covers(d) && len(m.Calendar.Hours(d)) == 0; d++ {
	}
	return near(m.Today(), d)
}

func near(today, d calendar.Date) i18n.Text {
	if d == today+1 {
		return i18n.Text{VI: "ngày mai", EN: "tomorrow"}
	}
	return i18n.Weekday(d.Weekday())
}

// Date writes a date without its year, "07/01" or "7 Jan".
func Date(d calendar.Date) i18n.Text {
	_, month, day := d.Civil()
	return i18n.Text{VI: fmt.Sprintf("%02d/%02d", day, int(month)), EN: fmt.Sprintf("%d %s", day, month.String()[:3])}
}

// LongDate writes a date with its day of the week and its year.
func LongDate(d calendar.Date) i18n.Text {
	t, name := Date(d), i18n.Weekday(d.Weekday())
	return i18n.Text{VI: fmt.Sprintf("%s %s/%d", name.VI, t.VI, d.Year()), EN: fmt.Sprintf("%s %s %d", name.EN, t.EN, d.Year())}
}

// count writes a number of English things.
func count(n int, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return fmt.Sprintf("%d %s", n, thing)
}

// Changes are what is different from the last list, in the order in which it
// matters.
type Changes struct {
	New   int
	Ended int          // still on the list, as ended
	Gone  int          // no longer on it: finished, or the list was filtered in another way
	Signs []watch.Sign // to check
	// Returned came back to a unit that had it before; Moved are all other moves,
	// first what is late or due soon, then what has been through many units.
	Returned, Moved []watch.Move
	// Still has not changed for days, the longest first.
	Still []watch.Stalled
	// What stands above already is only counted: those of Signs that returned,
	// and those that lie still and are named by Hands or Signs.
	ReturnedAbove, StillAbove int
}

// Since compares today's list with those before it.
func Since(m *watch.Morning) Changes {
	c := Changes{New: len(m.New), Signs: m.Signs}
	for _, code := range m.Closed {
		if m.Latest(code) == nil {
			c.Gone++
		} else {
			c.Ended++
		}
	}
	back, urgent, signed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, s := range m.Signs {
		signed[s.Code] = true
	}
	for _, r := range m.Returned {
		back[r.Code] = true
	}
	for _, list := range [][]watch.Owed{m.Overdue, m.DueToday, m.DueTomorrow} {
		for _, o := range list {
			urgent[o.Code] = true
		}
	}
	weight := map[string]int{} // of a move: many units, and more than any number of them if it is urgent
	for _, x := range m.Moved {
		if back[x.Code] {
			if signed[x.Code] {
				c.ReturnedAbove++
			} else {
				c.Returned = append(c.Returned, x)
			}
			continue
		}
		c.Moved = append(c.Moved, x)
		weight[x.Code] = units(m.Snapshots(x.Code))
		if urgent[x.Code] {
			weight[x.Code] += len(m.Days)
		}
	}
	slices.SortStableFunc(c.Moved, func(a, b watch.Move) int { return cmp.Compare(weight[b.Code], weight[a.Code]) })
	for _, s := range m.Stalled {
		if urgent[s.Code] || signed[s.Code] {
			c.StillAbove++
		} else {
			c.Still = append(c.Still, s)
		}
	}
	slices.SortStableFunc(c.Still, func(a, b watch.Stalled) int { return cmp.Compare(b.Days, a.Days) })
	return c
}

// Evidence says what was found in the way of a dossier, and which lists show it: the
// last five, where there are more.
func Evidence(s watch.Sign) i18n.Text {
	t := i18n.Text{
		VI: fmt.Sprintf("%s, %d lần theo danh sách ", s.Message.VI, len(s.Days)),
		EN: fmt.Sprintf("%s, %s by the lists of ", s.Message.EN, count(len(s.Days), "handover")),
	}
	const named = 5
	days := s.Days[max(0, len(s.Days)-named):]
	if len(days) < len(s.Days) {
		t.VI, t.EN = t.VI+"…, ", t.EN+"…, "
	}
	for i, d := range days {
		if i > 0 {
			t.VI, t.EN = t.VI+", ", t.EN+", "
		}
		t.VI, t.EN = t.VI+Date(d).VI, t.EN+Date(d).EN
	}
	return t
}

// units counts the units that had a dossier.
func units(seen []watch.Snapshot) int {
	names := map[string]bool{}
	for _, s := range seen {
		names[s.Unit] = true
	}
	return len(names)
}
