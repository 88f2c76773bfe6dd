package view

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// morningRows are the rows of one list that a terminal shows; the rest is counted.
const morningRows = 30

// morningPrinter writes a morning for a terminal.
type morningPrinter struct {
	strings.Builder
	m Morning
	l i18n.Lang
}

// Text is the morning for a terminal. It begins with what matters: "3 trễ, 7
// phải xong hôm nay". What a list cannot show is not said.
func (m Morning) Text(l i18n.Lang) string {
	t := &morningPrinter{m: m, l: l}
	t.printf("%d trễ, %d phải xong hôm nay", "%d late, %d due today", len(m.Overdue), len(m.DueToday))
	if n := len(m.DueTomorrow); n > 0 {
		t.printf(", %d hạn %s", ", %d due %s", n, m.nextWorkingDay().In(l))
	}
	t.WriteByte('\n')
	if place := m.PlaceName(); place != "" {
		t.WriteString(place + ", ")
	}
	t.WriteString(LongDate(m.Today()).In(l) + " " + m.AsOf.Format("15:04"))
	if n := len(m.Days); n > 1 {
		t.printf("; danh sách của %d ngày, từ %s", "; lists of %d days, since %s", n, ShortDate(m.Days[0]).In(l))
	}
	t.WriteByte('\n')
	t.worklists()
	t.reminders()
	if len(m.Days) > 1 {
		t.changes()
	}
	x := m.Index
	t.printf("\nChỉ số tiến độ (766): khoảng %s trên 20 điểm, ước tính từ %d hồ sơ", "\nProgress index (766): about %s of 20 points, estimated from %d dossiers", FormatPoints(x.Tenths(), l), x.Total)
	for _, cost := range []struct {
		codes  []string
		vi, en string
	}{
		{x.LateOpen, "; %d đang trễ mất %s", "; %d late now cost %s"},
		{x.LateEnded, "; %d xong nhưng trễ mất %s", "; %d ended late cost %s"},
		{x.Second, "; %d yêu cầu bổ sung lần thứ hai mất %s", "; %d second requests for papers cost %s"},
	} {
		if n := len(cost.codes); n > 0 {
			t.printf(cost.vi, cost.en, n, FormatPoints(x.Cost(n), l))
		}
	}
	t.WriteString(".\n")
	return t.String()
}

func (t *morningPrinter) printf(vi, en string, args ...any) {
	fmt.Fprintf(t, i18n.Text{VI: vi, EN: en}.In(t.l), args...)
}

// FormatPoints writes tenths of a point: "18,6", in English "18.6".
func FormatPoints(n int, l i18n.Lang) string {
	return fmt.Sprintf(i18n.Text{VI: "%d,%d", EN: "%d.%d"}.In(l), n/10, n%10)
}

// worklists lists what is late, due today and next, by who has it.
func (t *morningPrinter) worklists() {
	left, hidden := morningRows, 0
	for _, h := range t.m.Worklists() {
		rows := h.Rows[:min(len(h.Rows), left)]
		left, hidden = left-len(rows), hidden+len(h.Rows)-len(rows)
		if len(rows) == 0 {
			continue
		}
		t.WriteString("\n" + h.Name().In(t.l))
		if h.Officer != "" && h.Unit != "" {
			t.WriteString(", " + h.Unit)
		}
		t.WriteByte('\n')
		for _, r := range rows {
			t.row(r.When(t.m).In(t.l), r.Code, t.title(r.Code))
		}
	}
	t.more(hidden)
}

// row writes what is said of a dossier before its code.
func (t *morningPrinter) row(what, code, beside string) {
	blanks := strings.Repeat(" ", max(0, 15-utf8.RuneCountInString(what)))
	t.WriteString(strings.TrimRight("  "+what+blanks+"  "+code+"  "+beside, " ") + "\n")
}

func (t *morningPrinter) more(n int) {
	if n > 0 {
		t.printf("  và %d hồ sơ khác\n", "  and %d more\n", n)
	}
}

// title is what a dossier is about, as far as a line has room.
func (t *morningPrinter) title(code string) string {
	title := []rune(t.m.Latest(code).Procedure)
	if len(title) > 48 {
		title = append(title[:47], '…')
	}
	return string(title)
}

// reminders says what else somebody has to see to.
func (t *morningPrinter) reminders() {
	m := t.m
	t.WriteByte('\n')
	if n := len(m.Overdue); n > 0 {
		t.printf("Phiếu xin lỗi: %d hồ sơ trễ phải có; danh sách không ghi phiếu nào đã gửi, cần kiểm tra.\n", "Letters of apology owed: %d. Lists do not show which were sent, please check.\n", n)
	}
	if n := len(m.DueToday) + len(m.DueTomorrow); n > 0 {
		t.printf("Nếu không kịp %d hồ sơ sắp đến hạn: gửi phiếu trong hôm nay.\n", "Due next: %d. If one cannot be finished, send its letter today.\n", n)
	}
	if n := len(m.SecondSupplement); n > 0 {
		t.printf("Đang chờ bổ sung lần thứ hai: %s\n", "Waiting for papers a second time: %s\n", t.codes(m.SecondSupplement))
	}
	if n := len(m.NextIsSecond); n > 0 {
		t.printf("Đã bổ sung một lần, yêu cầu nữa là lần thứ hai: %s\n", "Sent for papers once, another request is the second: %s\n", t.codes(m.NextIsSecond))
	}
	if n := len(m.Waiting); n > 0 {
		t.printf("Chờ người nộp, không tính là trễ: %s\n", "Waiting for the applicant, not counted as late: %s\n", t.codes(m.Waiting))
	}
}

// codes names some dossiers and counts the rest.
func (t *morningPrinter) codes(all []string) string {
	some := strings.Join(all[:min(len(all), 5)], ", ")
	if n := len(all) - 5; n > 0 {
		some += fmt.Sprintf(i18n.Text{VI: " và %d khác", EN: " and %d more"}.In(t.l), n)
	}
	return some
}

// changes compares with the lists before.
func (t *morningPrinter) changes() {
	m, c := t.m, t.m.Changes()
	last := m.Days[len(m.Days)-2]
	t.printf("\nSo với danh sách %s %s: %d mới, %d đã kết thúc, %d không còn trong danh sách\n", "\nAgainst the list of %s %s: %d new, %d ended, %d no longer on the list\n",
		i18n.Weekday(last.Weekday()).In(t.l), ShortDate(last).In(t.l), c.New, c.Ended, c.Gone)
	for _, s := range c.Signs[:min(len(c.Signs), morningRows/3)] {
		t.row(i18n.Text{VI: "cần kiểm tra", EN: "to check"}.In(t.l), s.Code, Evidence(s).In(t.l))
	}
	t.more(len(c.Signs) - morningRows/3)
	moved := slices.Concat(c.Returned, c.Moved)
	for i, x := range moved[:min(len(moved), morningRows/3)] {
		how := i18n.Text{VI: "chuyển", EN: "moved"}
		if i < len(c.Returned) {
			how = i18n.Text{VI: "quay lại", EN: "came back"}
		}
		t.row(how.In(t.l), x.Code, listedHolder(x.From)+" → "+listedHolder(x.To))
	}
	t.more(len(moved) - morningRows/3)
	for _, x := range c.Stalled[:min(len(c.Stalled), morningRows/3)] {
		t.row(fmt.Sprintf(i18n.Text{VI: "%d ngày chưa đổi", EN: "still %d days"}.In(t.l), x.Days), x.Code, listedHolder(watch.Holder{Unit: x.Unit, Officer: x.Officer}))
	}
	t.more(len(c.Stalled) - morningRows/3)
}

func listedHolder(h watch.Holder) string {
	return strings.Trim(h.Unit+", "+h.Officer, ", ")
}

// Answer says in a few words what matters this morning: "5 hồ sơ trễ", "1 phải
// xong hôm nay", "2 hạn ngày mai". The first says whether anything is late, the
// second what is due next, and the third is there only if it adds something.
func (m Morning) Headline() []i18n.Text {
	late, today, next := len(m.Overdue), len(m.DueToday), len(m.DueTomorrow)
	answer := []i18n.Text{{VI: "Không hồ sơ nào trễ", EN: "Nothing is late"}}
	if late > 0 {
		answer[0] = i18n.Text{VI: fmt.Sprintf("%d hồ sơ trễ", late), EN: plural(late, "dossier") + " late"}
	}
	if today > 0 {
		answer = append(answer, i18n.Text{VI: fmt.Sprintf("%d phải xong hôm nay", today), EN: fmt.Sprintf("%d due today", today)})
	}
	if next > 0 {
		by := m.nextWorkingDay()
		answer = append(answer, i18n.Text{VI: fmt.Sprintf("%d hạn %s", next, by.VI), EN: fmt.Sprintf("%d due %s", next, by.EN)})
	}
	if len(answer) == 1 {
		answer = append(answer, i18n.Text{VI: "hôm nay không hồ sơ nào đến hạn", EN: "nothing is due today"})
	}
	return answer
}

// maxMessageLength is how many letters a message to a group may have; programs cut off what is
// longer.
const maxMessageLength = 2000

// Message is the morning as plain text to paste into a group: the place, the
// day, the answer, and who has which dossiers, by their full codes, for people
// search by those. Where that is too long for a message, each names fewer and counts
// the rest.
func (m Morning) Message(l i18n.Lang) (text string) {
	for _, most := range []int{math.MaxInt, 10, 5, 3, 1, 0} {
		if text = m.message(l, most); utf8.RuneCountInString(text) <= maxMessageLength {
			break
		}
	}
	return text
}

// message names at most so many dossiers of one officer and urgency.
func (m Morning) message(l i18n.Lang, most int) string {
	var b strings.Builder
	head := LongDate(m.Today()).In(l)
	if place := m.PlaceName(); place != "" {
		head = place + ", " + head
	}
	b.WriteString(capitalise(head) + "\n")
	for i, t := range m.Headline() {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(t.In(l))
	}
	b.WriteString(".\n")
	hands := m.Worklists()
	next := m.nextWorkingDay()
	for urgency, title := range []i18n.Text{
		Overdue: {VI: "Trễ", EN: "Late"}, DueToday: {VI: "Hôm nay", EN: "Today"}, DueTomorrow: {VI: capitalise(next.VI), EN: capitalise(next.EN)},
	} {
		first := true
		for _, h := range hands {
			codes := h.codes(m, Urgency(urgency), l, most)
			if codes == "" {
				continue
			}
			if first {
				fmt.Fprintf(&b, "\n%s:\n", title.In(l))
				first = false
			}
			fmt.Fprintf(&b, "- %s: %s\n", h.Name().In(l), codes)
		}
	}
	return b.String()
}

// Name is the officer, or the unit where the list names no officer.
func (h Worklist) Name() i18n.Text {
	switch {
	case h.Officer != "":
		return i18n.Text{VI: h.Officer, EN: h.Officer}
	case h.Unit != "":
		return i18n.Text{VI: h.Unit, EN: h.Unit}
	}
	return i18n.Text{VI: "Danh sách không ghi đơn vị", EN: "No unit on the list"}
}

// codes lists the dossiers of one urgency, late ones with how late they are, and
// counts those above the most.
func (h Worklist) codes(m Morning, u Urgency, l i18n.Lang, most int) string {
	var codes []string
	for _, r := range h.Rows {
		switch {
		case r.Urgency != u:
		case u == Overdue:
			codes = append(codes, r.Code+" ("+r.When(m).In(l)+")")
		default:
			codes = append(codes, r.Code)
		}
	}
	more := len(codes) - most
	if more <= 0 {
		return strings.Join(codes, ", ")
	}
	rest := i18n.Text{VI: fmt.Sprintf("%d hồ sơ", more), EN: plural(more, "dossier")}
	if most > 0 {
		rest = i18n.Text{VI: fmt.Sprintf(" và %d khác", more), EN: fmt.Sprintf(" and %d more", more)}
	}
	return strings.Join(codes[:most], ", ") + rest.In(l)
}

// capitalise makes the first letter a capital.
func capitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}
