package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The terminal shows at most this many rows of the worklists, and of each kind of change.
const (
	maxWorkRows   = 30
	maxChangeRows = 10
)

// maxReminderCodes is the number of dossiers that a reminder names.
const maxReminderCodes = 5

// dailyReportPrinter writes a morning for a terminal.
type dailyReportPrinter struct {
	*Printer
	m view.DailyReport
}

// dailyReportText returns the daily report for a terminal. It starts with any doubts about the lists, followed
// by the counts, as in "3 late, 7 due today".
func dailyReportText(m view.DailyReport, lang i18n.Lang) string {
	p := &dailyReportPrinter{NewPrinter(lang), m}
	p.writeDoubts(m, maxWorkRows)
	p.printf("%d trễ, %s", "%d late, %s", len(m.Overdue), m.CountToday().In(lang))
	if n := len(m.FinishNext); n > 0 {
		p.printf(", %d hạn %s", ", %d due %s", n, m.NextWorkingDayName().In(lang))
	}
	p.WriteString("\n" + dateline(m, lang) + " " + m.AsOf.Format("15:04"))
	if n := len(m.Days); n > 1 {
		p.printf("; danh sách của %d ngày, từ %s", "; %d days of lists, since %s", n, view.ShortDate(m.Days[0]).In(lang))
	}
	p.WriteByte('\n')
	p.worklists()
	if m.DoubtsList() {
		return p.String()
	}
	p.reminders()
	if len(m.Days) > 1 {
		p.changes()
	}
	x := m.Index
	p.printf("\nChỉ số tiến độ (766): khoảng %s trên 20 điểm, ước tính từ %d hồ sơ",
		"\nProgress index (766): about %s of 20 points, estimated from %d dossiers", FormatPoints(x.Tenths(), lang), x.Total)
	for _, cost := range []struct {
		codes  []string
		vi, en string
	}{
		{x.LateOpen, "; %d đang trễ mất %s", "; %d late now cost %s"},
		{x.LateEnded, "; %d xong nhưng trễ mất %s", "; %d finished late cost %s"},
		{x.LateGone, "; %d đang trễ thì rời danh sách mất %s", "; %d that were late when they left the list cost %s"},
		{x.Second, "; %d yêu cầu bổ sung lần thứ hai mất %s", "; %d with a second request for documents cost %s"},
	} {
		if n := len(cost.codes); n > 0 {
			p.printf(cost.vi, cost.en, n, FormatPoints(x.Cost(n), lang))
		}
	}
	p.WriteString(".\n")
	return p.String()
}

// writeDoubts writes what is doubted, if anything, and an empty line.
func (p *Printer) writeDoubts(m view.DailyReport, limit int) {
	if texts := m.DoubtTexts(p.Lang, limit); len(texts) > 0 {
		p.Line("%s\n- %s\n", p.Say("CHÚ Ý: danh sách có chỗ đáng ngờ.", "WARNING: the list is in doubt."), strings.Join(texts, "\n- "))
	}
}

func (p *dailyReportPrinter) printf(vi, en string, args ...any) {
	fmt.Fprintf(p, p.Say(vi, en), args...)
}

func (p *dailyReportPrinter) worklists() {
	left, hidden := maxWorkRows, 0
	for _, w := range p.m.Worklists() {
		rows := firstN(w.Rows, left)
		left, hidden = left-len(rows), hidden+len(w.Rows)-len(rows)
		if len(rows) == 0 {
			continue
		}
		p.WriteString("\n" + w.Name().In(p.Lang))
		if w.Officer != "" && w.Unit != "" {
			p.WriteString(", " + w.Unit)
		}
		p.WriteByte('\n')
		for _, r := range rows {
			note := cmp.Or(r.Origin, r.Deadline(p.m)).In(p.Lang)
			p.row(r.When(p.m).In(p.Lang), r.Code, textIf(note != "", "("+note+") ")+p.title(r.Code))
		}
	}
	p.more(hidden)
}

func (p *dailyReportPrinter) row(status, code, detail string) {
	p.Line("%s", strings.TrimRight(fmt.Sprintf("  %-15s  %s  %s", status, code, detail), " "))
}

func (p *dailyReportPrinter) more(n int) {
	if n > 0 {
		p.printf("  và %d hồ sơ khác\n", "  and %d more\n", n)
	}
}

// title returns the procedure of a dossier, shortened to fit a line.
func (p *dailyReportPrinter) title(code string) string {
	title := []rune(p.m.Latest(code).Procedure)
	if len(title) > 48 {
		title = append(title[:47], '…')
	}
	return string(title)
}

// reminders writes the apologies owed and the dossiers that wait for applicants.
func (p *dailyReportPrinter) reminders() {
	m := p.m
	p.WriteByte('\n')
	if n := len(m.Overdue); n > 0 {
		p.printf("Phiếu xin lỗi: %d hồ sơ trễ phải có; danh sách không ghi phiếu nào đã gửi, cần kiểm tra.\n",
			"Apology letters required: %d. The lists do not show which were sent; please check.\n", n)
	}
	if n := len(m.FinishToday) + len(m.FinishNext); n > 0 {
		p.printf("Nếu không kịp %d hồ sơ sắp đến hạn: gửi phiếu trong hôm nay.\n",
			"Due soon: %d. If one cannot be finished on time, send its letter today.\n", n)
	}
	if len(m.SecondSupplement) > 0 {
		p.printf("Đang chờ bổ sung lần thứ hai: %s\n", "Waiting for documents a second time: %s\n",
			view.JoinCodes(m.SecondSupplement, maxReminderCodes, p.Lang))
	}
	if len(m.NextIsSecond) > 0 {
		p.printf("Đã bổ sung một lần, yêu cầu nữa là lần thứ hai: %s\n", "Documents requested once already; another request would be the second: %s\n",
			view.JoinCodes(m.NextIsSecond, maxReminderCodes, p.Lang))
	}
	if len(m.Waiting) > 0 {
		p.printf("Chờ người nộp, không tính là trễ: %s\n", "Waiting for the applicant, not counted as late: %s\n",
			view.JoinCodes(m.Waiting, maxReminderCodes, p.Lang))
	}
}

// changes writes the differences from the previous list.
func (p *dailyReportPrinter) changes() {
	m, c := p.m, p.m.Changes()
	last := m.Days[len(m.Days)-2]
	p.printf("\nSo với danh sách %s %s: %d mới, %d đã kết thúc, %d không còn trong danh sách\n",
		"\nSince the list of %s %s: %d new, %d ended, %d no longer on the list\n",
		i18n.Weekday(last.Weekday()).In(p.Lang), view.ShortDate(last).In(p.Lang), c.New, c.Ended, c.Gone)
	for _, s := range firstN(c.Signs, maxChangeRows) {
		p.row(p.Say("cần kiểm tra", "to check"), s.Code, view.Evidence(s).In(p.Lang))
	}
	p.more(len(c.Signs) - maxChangeRows)
	moved := slices.Concat(c.Returned, c.Moved)
	for i, x := range firstN(moved, maxChangeRows) {
		how := p.Say("chuyển", "moved")
		if i < len(c.Returned) {
			how = p.Say("quay lại", "came back")
		}
		p.row(how, x.Code, listedHolder(x.From)+" → "+listedHolder(x.To))
	}
	p.more(len(moved) - maxChangeRows)
	for _, x := range firstN(c.Stalled, maxChangeRows) {
		p.row(fmt.Sprintf(p.Say("%d ngày chưa đổi", "idle %d days"), x.Days), x.Code,
			listedHolder(externallist.Holder{Unit: x.Unit, Officer: x.Officer}))
	}
	p.more(len(c.Stalled) - maxChangeRows)
}

func listedHolder(h externallist.Holder) string {
	return strings.Trim(h.Unit+", "+h.Officer, ", ")
}

// maxMessageLength is the number of characters after which chat applications cut a message
// off.
const maxMessageLength = 2000

// ChatMessage returns the daily report as plain text for a chat group: any doubts about the lists, the
// place and date, the headline, and the dossiers of each holder. Codes are written in full, because people
// search for them. If the message would exceed 2,000 characters, it names fewer dossiers and counts the
// rest.
func ChatMessage(m view.DailyReport, lang i18n.Lang) (text string) {
	for _, limit := range []int{math.MaxInt, 10, 5, 3, 1, 0} {
		if text = chatMessage(m, lang, limit); utf8.RuneCountInString(text) <= maxMessageLength {
			break
		}
	}
	return text
}

// chatMessage names at most limit dossiers per holder and urgency.
func chatMessage(m view.DailyReport, lang i18n.Lang, limit int) string {
	p := NewPrinter(lang)
	p.writeDoubts(m, min(limit, maxReminderCodes))
	p.Line("%s", view.Capitalise(dateline(m, lang)))
	p.Line("%s.", i18n.Join(m.Headline(), ", ").In(lang))
	lists := m.Worklists()
	titles := []string{view.Overdue: p.Say("Trễ", "Late"), view.DueToday: p.Say("Hôm nay", "Today"), view.DueTomorrow: view.Capitalise(m.NextWorkingDayName().In(lang))}
	for urgency, title := range titles {
		var lines []string
		for _, w := range lists {
			if codes := worklistCodes(w, m, view.Urgency(urgency), lang, limit); codes != "" {
				lines = append(lines, "- "+w.Name().In(lang)+": "+codes)
			}
		}
		if len(lines) > 0 {
			p.Line("\n%s:\n%s", title, strings.Join(lines, "\n"))
		}
	}
	return p.String()
}

// dateline returns the place, if a list names one, and today's date.
func dateline(m view.DailyReport, lang i18n.Lang) string {
	place := m.PlaceName()
	return textIf(place != "", place+", ") + view.LongDate(m.Today()).In(lang)
}

// worklistCodes lists at most limit dossiers of one urgency, each with its hour, its delay, or where the
// delay arose.
func worklistCodes(w view.Worklist, m view.DailyReport, u view.Urgency, lang i18n.Lang, limit int) string {
	var codes []string
	for _, r := range w.Rows {
		switch {
		case r.Urgency != u:
		case u == view.Overdue:
			codes = append(codes, r.Code+" ("+cmp.Or(r.Origin, r.When(m)).In(lang)+")")
		default:
			by := r.Deadline(m).In(lang)
			codes = append(codes, r.Code+textIf(by != "", " ("+by+")"))
		}
	}
	return view.JoinCodes(codes, limit, lang)
}
