package calendar

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Text formats the proof for a clerk, in local dates and hours. Every line ends with a
// newline.
func (p Proof) Text(lang i18n.Lang) string {
	return p.write(&proofWriter{lang: lang, zone: p.Zone})
}

// Summary is [Proof.Text] for a clerk. It gives times to the minute, and leaves out the expiry time
// and the version of the calendar.
func (p Proof) Summary(lang i18n.Lang) string {
	return withSeconds.ReplaceAllString(p.write(&proofWriter{lang: lang, zone: p.Zone, isSummary: true}), "$1")
}

var withSeconds = regexp.MustCompile(`(\d:\d\d):\d\d(?:\.\d+)?`)

func (p Proof) write(w *proofWriter) string {
	lang := w.lang
	w.head(p)
	for i, r := range p.Runs {
		w.run(p, i, r)
	}
	for _, x := range p.Pauses {
		w.pause(x)
	}
	if p.Gross != nil && len(p.Pauses) > 0 {
		w.line("Tổng thời gian kể cả tạm dừng: %d ngày làm việc, %s giờ làm việc",
			"Total time, including pauses: %d working days, %s working hours", p.Gross.OpenDays, formatHours(p.Gross.OpenMicroseconds))
	}
	w.line("Cách tính: %s", "Rule: %s", p.Rule.In(lang))
	if !p.Source.IsZero() {
		w.line("Căn cứ: %s", "Source: %s", p.Source.In(lang))
	}
	if !p.PauseSource.IsZero() {
		w.line("Tạm dừng: %s", "Pauses: %s", p.PauseSource.In(lang))
	}
	if !w.isSummary {
		zone := p.Zone.String()
		if p.Zone.named == nil {
			zone = "UTC" + zone
		}
		w.line("Lịch: %s (giờ địa phương %s)", "Calendar: %s (local time %s)", p.Calendar, zone)
	}
	if p.Provisional {
		w.line("TẠM TÍNH: có năm chưa được quyết định trong lịch", "PROVISIONAL: a year of the calendar has not been decided yet")
	}
	return w.b.String()
}

// proofWriter writes lines in one language.
type proofWriter struct {
	b         strings.Builder
	lang      i18n.Lang
	zone      Zone
	isSummary bool
}

// pick returns the text in the writer's language.
func (w *proofWriter) pick(vi, en string) string { return i18n.Text{VI: vi, EN: en}.In(w.lang) }

func (w *proofWriter) line(vi, en string, args ...any) {
	fmt.Fprintf(&w.b, w.pick(vi, en)+"\n", args...)
}

func (w *proofWriter) head(p Proof) {
	w.line("Thời hạn: %s, từ %s", "Limit: %s, from %s", p.limit.Text().In(w.lang), w.instant(p.Start))
	if p.Due == nil {
		w.line("Hạn: chưa có, thời hạn đang tạm dừng", "Due: none yet, the clock is paused")
		return
	}
	w.line("Hạn: %s", "Due: %s", w.endInstant(*p.Due))
	if !w.isSummary {
		w.line("Quá hạn kể từ: %s", "Overdue from: %s", w.endInstant(*p.Expires))
	}
}

func (w *proofWriter) run(p Proof, i int, r RunProof) {
	if len(p.Runs) > 1 {
		w.line("Lần tính %d, từ %s:", "Run %d, from %s:", i+1, w.instant(r.Start))
	}
	if r.NotCounted != nil {
		if r.Moved {
			w.line("  %s  sau giờ chốt hoặc ngày nghỉ: coi như nhận ngày này, không tính",
				"  %s  start was after the cut-off or on a day off: treated as received on this day, not counted", w.day(*r.NotCounted))
		} else {
			w.line("  %s  ngày bắt đầu, không tính", "  %s  start day, not counted", w.day(*r.NotCounted))
		}
	}
	for _, s := range r.Steps {
		w.line("  %s  %s", "  %s  %s", w.days(s.From, s.To), w.step(s))
	}
	if r.LastCounted != nil {
		w.line("  đủ vào %s là ngày nghỉ: lùi đến ngày làm việc kế tiếp", "  the count ends on %s, a day off: moved to the next working day", w.day(*r.LastCounted))
	}
	if r.Ended != nil {
		w.line("  lần tính này dừng lúc %s", "  this run ended at %s", w.instant(*r.Ended))
	}
}

func (w *proofWriter) step(s Step) string {
	var text string
	switch s.Kind {
	case StepCounted:
		switch {
		case s.Microseconds > 0:
			text = w.pick("tính ", "counted ") + formatHours(s.Microseconds) + w.pick(" giờ", " hours")
		case s.Days == 1:
			text = fmt.Sprintf(w.pick("ngày thứ %d", "day %d"), s.SoFar)
		default:
			text = fmt.Sprintf(w.pick("%d ngày, đến ngày thứ %d", "%d days, up to day %d"), s.Days, s.SoFar)
		}
	case StepRest:
		text = w.pick("nghỉ hằng tuần", "weekly day off")
	case StepClosed:
		text = w.pick("nghỉ", "closed")
	case StepPaused:
		text = w.pick("tạm dừng, không tính", "paused, not counted")
	case StepOnward:
		text = w.pick("chuyển sang ngày làm việc", "moved to the next working day")
	}
	if len(s.Hours) > 0 {
		text += "  " + strings.Join(s.Hours, ", ")
	}
	for i, hours := range s.closedHours {
		separator := ", "
		if i == 0 {
			separator = w.pick("; nghỉ ", "; closed ")
		}
		text += separator + hours.String()
	}
	if !s.Title.IsZero() {
		text += ": " + s.Title.In(w.lang)
	}
	if len(s.Basis) > 0 {
		text += " (" + strings.Join(s.Basis, "; ") + ")"
	}
	return text
}

func (w *proofWriter) pause(p PauseProof) {
	until := w.pick("chưa kết thúc", "further notice")
	if p.To != nil {
		until = w.instant(*p.To)
	}
	took := ""
	switch {
	case p.Uncounted > 0:
		took = fmt.Sprintf(w.pick(": số ngày không tính %d", "; days not counted: %d"), p.Uncounted)
	case p.Microseconds > 0:
		took = fmt.Sprintf(w.pick(": số giờ không tính %s", "; hours not counted: %s"), formatHours(p.Microseconds))
	}
	w.line("Tạm dừng từ %s đến %s%s", "Paused from %s until %s%s", w.instant(p.From), until, took)
}

// formatHours formats microseconds as hours: "7:30", "0:00:30.5".
func formatHours(us int64) string {
	return fmt.Sprintf("%d:%02d", us/(60*minute), us/minute%60) + formatSeconds(us)
}

// formatTimeOfDay formats microseconds since midnight: "07:30", "24:00", "00:00:30.5".
func formatTimeOfDay(us int64) string { return clockText(int(us/minute)) + formatSeconds(us) }

// formatSeconds formats what exceeds whole minutes as ":30.5", or returns "" if nothing does.
func formatSeconds(us int64) string {
	if us%minute == 0 {
		return ""
	}
	return time.UnixMicro(us % minute).UTC().Format(":05.999999")
}

// instant formats an instant in local time.
func (w *proofWriter) instant(t time.Time) string {
	local := t.UnixMicro() + int64(w.zone.OffsetAt(t))*minute
	return w.timeOn(dayOf(local), local)
}

// endInstant is like instant, but formats midnight as 24:00 of the day before.
func (w *proofWriter) endInstant(t time.Time) string {
	if d := w.zone.DateOf(t.Add(-Tick)); d != w.zone.DateOf(t) {
		return w.timeOn(int64(d), int64(d+1)*day)
	}
	return w.instant(t)
}

// timeOn formats a local instant as a time on the day d.
func (w *proofWriter) timeOn(d, local int64) string {
	return w.day(Date(d)) + " " + formatTimeOfDay(local-d*day)
}

// day formats a date with its day of the week.
func (w *proofWriter) day(d Date) string {
	y, m, day := d.Civil()
	weekday := i18n.ShortWeekday(d.Weekday()).In(w.lang)
	if w.lang == i18n.EN {
		return fmt.Sprintf("%s %02d %s %04d", weekday, day, m.String()[:3], y)
	}
	return fmt.Sprintf("%s %02d/%02d/%04d", weekday, day, int(m), y)
}

// days formats a span of dates.
func (w *proofWriter) days(a, b Date) string {
	if a == b {
		return w.day(a)
	}
	return w.day(a) + " - " + w.day(b)
}
