package view

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// writeJournal writes one line per entry, each followed by its reason.
func (p *Printer) writeJournal(entries []Entry, at calendar.Offset) {
	for i := range entries {
		e := &entries[i]
		p.Line("  %3d  %s  %s", e.Seq, formatTime(e.At, at), e.Message)
		p.writeReason(e, "         ")
	}
}

// writeReason quotes the reason, note or answer of an entry.
func (p *Printer) writeReason(e *Entry, indent string) {
	for line := range strings.Lines(e.ReasonText) {
		p.Line("%s“%s”", indent, strings.TrimRight(line, "\r\n"))
	}
	if e.Erased {
		p.Line("%s%s", indent, p.Say("(nội dung đã xóa)", "(text erased)"))
	}
}

// entryDescriber describes entries in sentences.
type entryDescriber struct {
	Printer
	Names
}

// title returns the title of name, or name itself if it has none.
func (p *entryDescriber) title(titles map[string]i18n.Text, name string) string {
	if t := titles[name]; !t.IsZero() {
		return t.In(p.Lang)
	}
	return name
}

func (p *entryDescriber) describe(e *casefile.Entry) string {
	parts := []string{p.action(e)}
	if e.Channel == engine.WithToken {
		parts = append(parts, p.Say("qua một chương trình", "via a program"))
	}
	if e.Kind.ChangesState() && e.Outcome == "" {
		parts = append(parts, p.Say("đơn vị xử lý: ", "held by ")+p.holderTitle(e).In(p.Lang))
	}
	if h := e.Handover; h.ReturnNumber > 0 {
		parts = append(parts, p.Say("trả lại lần ", "return no. ")+strconv.Itoa(h.ReturnNumber))
	}
	for i := range e.TimerChanges {
		if t := p.timerChange(&e.TimerChanges[i]); t != "" {
			parts = append(parts, t)
		}
	}
	if len(e.Lacks) > 0 {
		parts = append(parts, p.lacking(e.Lacks))
	}
	if e.Kind != casefile.Opened {
		for i := range e.Data {
			if d := &e.Data[i]; d.Commitment.IsZero() {
				parts = append(parts, p.title(p.Labels.Data, d.Name)+": "+p.value(d))
			}
		}
	}
	for _, d := range e.Issued {
		parts = append(parts, issuedTitles[d].In(p.Lang))
	}
	for _, r := range e.ChildRequests {
		title := cmp.Or(p.Labels.Children[r.Procedure].Title.In(p.Lang), r.Name)
		parts = append(parts, p.Say("lập hồ sơ thành phần: ", "opens child case: ")+title)
	}
	return strings.Join(parts, "; ")
}

var issuedTitles = map[procedure.IssuedDocument]i18n.Text{
	procedure.Receipt:           {VI: "giấy tiếp nhận và hẹn trả", EN: "receipt"},
	procedure.SupplementRequest: {VI: "phiếu yêu cầu bổ sung", EN: "supplement request"},
	procedure.Refusal:           {VI: "phiếu từ chối", EN: "refusal"},
	procedure.Apology:           {VI: "phiếu xin lỗi và hẹn lại", EN: "apology"},
	procedure.Notice:            {VI: "thông báo", EN: "notice"},
	procedure.Result:            {VI: "kết quả", EN: "result"},
}

// erasedTitle names a value or document that was erased.
func (p *entryDescriber) erasedTitle(name string) string {
	switch title := p.title(p.Labels.Data, name); {
	case name == engine.Reason:
		return p.Say("lý do và ghi chú", "reasons and notes")
	case strings.HasPrefix(name, "@"):
		return p.Say("người nộp hồ sơ", "the applicant's identity")
	case title != name:
		return title
	}
	return p.title(p.Labels.Documents, name)
}

// lacking lists the documents that an entry reports as missing.
func (p *entryDescriber) lacking(documents []string) string {
	return p.Say("thiếu: ", "missing: ") + joinMapped(documents, ", ", func(name string) string { return p.title(p.Labels.Documents, name) })
}

// value formats a value that is not personal.
func (p *entryDescriber) value(d *casefile.Datum) string {
	switch v := jsonValue(d).(type) {
	case time.Time:
		return formatTime(v, p.Offset)
	case bool:
		if v {
			return p.Say("có", "yes")
		}
		return p.Say("không", "no")
	case string:
		if day, ok := calendar.ParseDate(v); ok && d.Value.Type == procedure.Date {
			return formatDate(day)
		}
		return p.title(p.Labels.Choices[d.Name], v)
	default:
		return fmt.Sprint(v)
	}
}

// action describes who did what, or what happened automatically.
func (p *entryDescriber) action(e *casefile.Entry) string {
	event := p.title(p.Labels.Events, e.Event)
	who := p.actor(e) + ": "
	child := p.children[e.Child.ID]
	childLabel := cmp.Or(child.number, e.Child.ID)
	switch e.Kind {
	case casefile.Opened, casefile.Moved, casefile.Observed:
		return who + event + " → " + p.title(p.Labels.States, e.To)
	case casefile.Assigned:
		return who + event + " → " + p.People.Officer(e.Holder.Officer)
	case casefile.Forwarded:
		return who + event + " → " + p.holderTitle(e).In(p.Lang)
	case casefile.Suspended:
		return who + event + p.Say(" (tạm đình chỉ)", " (suspended)")
	case casefile.Supplied:
		return p.Say("đủ giấy tờ được yêu cầu; việc tiếp theo: ", "all requested documents received; next: ") + event
	case casefile.ChildEnded:
		return p.Say("hồ sơ thành phần kết thúc: ", "child case ended: ") + childLabel + ", " +
			cmp.Or(child.labels.States[e.Child.State].In(p.Lang), p.keyword(string(e.Child.Outcome)))
	case casefile.Notified:
		if e.Event == casefile.EventParentEnded {
			return p.Say("hồ sơ mẹ đã kết thúc", "parent case ended")
		}
		return p.Say("hồ sơ thành phần đã được báo: ", "child case notified: ") + childLabel + ", " + p.title(child.labels.Events, e.Child.Event)
	case casefile.NotTaken:
		return event + p.Say(" không thực hiện được: ", " not taken: ") + notTakenTexts[e.Deadline.Reason].In(p.Lang)
	case casefile.RefusedByPolicy:
		return who + event + p.Say(" bị từ chối theo giới hạn trả qua trả lại", " refused by the limit on returns")
	case casefile.Recomputed:
		return p.Say("tính lại hạn theo lịch ", "due dates recalculated with calendar ") + e.Calendar + p.heldBy(e)
	case casefile.Reorganised:
		return p.Say("tổ chức thay đổi", "the organisation changed") + p.heldBy(e)
	case casefile.Erased:
		return who + event + ": " + joinMapped(slices.Compact(documentNames(e)), ", ", p.erasedTitle)
	case casefile.Answered:
		return who + event + " (" + p.citations(e.Question.Cites) + ")"
	case casefile.TakenBack:
		return who + event + " (" + p.citations([]int64{e.TakesBack}) + ")" + p.heldBy(e)
	case casefile.Lifted:
		return p.Say("bỏ ghi nhận ở mục ", "cancels entry ") + formatSeq(e.Deadline.Lifts)
	case casefile.Expired, casefile.Warned, casefile.TargetMissed:
		return p.deadline(e)
	}
	return who + event
}

func (p *entryDescriber) actor(e *casefile.Entry) string {
	who := p.People.Officer(e.Actor)
	switch e.Actor {
	case casefile.Engine:
		return p.Say("tự động", "automatic")
	case casefile.Applicant:
		who = p.Say("người nộp", "applicant")
	case casefile.Parent:
		who = p.Say("hồ sơ mẹ", "parent case")
	}
	switch e.For {
	case "":
		return who
	case casefile.Applicant:
		return who + p.Say(" (thay người nộp)", " (for the applicant)")
	}
	return who + p.Say(" (thay ", " (for ") + p.People.Officer(e.For) + ")"
}

// heldBy names the holder after an entry.
func (p *entryDescriber) heldBy(e *casefile.Entry) string {
	return p.Say("; đơn vị xử lý: ", "; held by ") +
		textIf(e.Holder.Officer != "", p.People.Officer(e.Holder.Officer)+", ") + p.holderTitle(e).In(p.Lang)
}

// deadline describes a limit that expired or is about to.
func (p *entryDescriber) deadline(e *casefile.Entry) string {
	what := p.limitTitle(e.Deadline.Timer)
	due := formatDue(e.Deadline.Due, p.Offset)
	holder := p.holderTitle(e).In(p.Lang)
	switch {
	case e.Kind == casefile.TargetMissed:
		return p.Say("quá hạn của địa phương (", "district's limit missed (") + what + ", " + due + "): " + holder
	case e.Kind == casefile.Warned && e.Deadline.Class == casefile.Reminder:
		return p.Say("nhắc: vẫn quá hạn ", "reminder: still overdue, ") + what + ", " + due + ": " + holder
	case e.Kind == casefile.Warned:
		return p.Say("sắp đến hạn ", "due soon: ") + what + ", " + due + ": " + holder
	case e.Deadline.Class == casefile.WaitOver:
		return p.Say("hết thời gian chờ, ", "waiting period ended, ") + due
	}
	return p.Say("QUÁ HẠN ", "OVERDUE ") + what + ", " + due + ": " + holder
}

func (p *entryDescriber) limitTitle(timer string) string {
	if timer == procedure.VisitClock {
		return p.Say("hạn của bước", "this step")
	}
	return p.title(p.Labels.Clocks, timer)
}

// timerChange describes the effect of an entry on a time limit, or returns "" if it is not
// worth mentioning.
func (p *entryDescriber) timerChange(t *casefile.TimerChange) string {
	what := p.limitTitle(t.Timer)
	due := p.Say("chưa có hạn", "no due date")
	if !t.Due.IsZero() {
		due = formatDue(t.Due, p.Offset)
	}
	switch t.Kind {
	case casefile.TimerStart, casefile.TimerResume:
		if t.Due.IsZero() {
			return ""
		}
		return what + p.Say(" đến ", " until ") + due
	case casefile.TimerPause:
		return what + p.Say(" tạm dừng", " paused")
	case casefile.TimerExtend:
		return what + p.Say(" gia hạn đến ", " extended until ") + due
	case casefile.TimerMove, casefile.TimerRecompute:
		if t.Due.Equal(t.OldDue) {
			return ""
		}
		return what + p.Say(" điều chỉnh đến ", " moved to ") + due
	case casefile.TimerPromise:
		return what + p.Say(" hẹn lại ", " promised for ") + formatDue(t.Promised, p.Offset)
	}
	return ""
}

// notTakenTexts describes why an automatic move was not taken.
var notTakenTexts = map[casefile.NotTakenReason]i18n.Text{
	casefile.GuardFalse:  {VI: "chưa đủ điều kiện", EN: "its condition was not met"},
	casefile.GuardFailed: {VI: "không tính được điều kiện", EN: "its condition could not be evaluated"},
	casefile.Unbound:     {VI: "không có đơn vị nhận", EN: "no unit could take the case"},
	casefile.Vacant:      {VI: "khuyết người trả lời", EN: "nobody was available to answer"},
	casefile.Unobserved:  {VI: "nhật ký không ghi", EN: "the log does not show it"},
}
