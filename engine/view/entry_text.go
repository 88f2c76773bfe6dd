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

// writeJournal writes entries, a line each.
func (p *Printer) writeJournal(entries []Entry, at calendar.Offset) {
	for i := range entries {
		e := &entries[i]
		p.Line("  %3d  %s  %s", e.Seq, formatTime(e.At, at), e.Message)
		p.writeReason(e, "         ")
	}
}

// writeReason quotes the reason, the note or the answer of an entry.
func (p *Printer) writeReason(e *Entry, indent string) {
	for line := range strings.Lines(e.ReasonText) {
		p.Line("%s“%s”", indent, strings.TrimRight(line, "\r\n"))
	}
	if e.Erased {
		p.Line("%s%s", indent, p.Say("(nội dung đã xóa)", "(what was said is erased)"))
	}
}

// entryDescriber tells entries in words.
type entryDescriber struct {
	Printer
	Names
}

// title is that of a name, or the name where it has none.
func (s *entryDescriber) title(titles map[string]i18n.Text, name string) string {
	if t := titles[name]; !t.IsZero() {
		return t.In(s.Lang)
	}
	return name
}

func (s *entryDescriber) describe(e *casefile.Entry) string {
	parts := []string{s.action(e)}
	if e.Channel == engine.WithToken {
		parts = append(parts, s.Say("qua một chương trình", "by a program"))
	}
	if e.Kind.ChangesState() && e.Outcome == "" {
		parts = append(parts, s.Say("đơn vị xử lý: ", "held by ")+s.holderTitle(e).In(s.Lang))
	}
	if h := e.Handover; h.ReturnNumber > 0 {
		parts = append(parts, s.Say("trả lại lần ", "return no. ")+strconv.Itoa(h.ReturnNumber))
	}
	for i := range e.TimerChanges {
		if t := s.timerChange(&e.TimerChanges[i]); t != "" {
			parts = append(parts, t)
		}
	}
	if len(e.Lacks) > 0 {
		parts = append(parts, s.lacking(e.Lacks))
	}
	if e.Kind != casefile.Opened {
		for i := range e.Data {
			if d := &e.Data[i]; d.Commitment.IsZero() {
				parts = append(parts, s.title(s.Labels.Data, d.Name)+": "+s.value(d))
			}
		}
	}
	for _, d := range e.Issued {
		parts = append(parts, issuedTitles[d].In(s.Lang))
	}
	for _, r := range e.ChildRequests {
		title := cmp.Or(s.Labels.Children[r.Procedure].Title.In(s.Lang), r.Name)
		parts = append(parts, s.Say("lập hồ sơ thành phần: ", "opens child: ")+title)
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
func (s *entryDescriber) erasedTitle(name string) string {
	switch title := s.title(s.Labels.Data, name); {
	case name == engine.Reason:
		return s.Say("lý do và ghi chú", "reasons and notes")
	case strings.HasPrefix(name, "@"):
		return s.Say("người nộp hồ sơ", "who applied")
	case title != name:
		return title
	}
	return s.title(s.Labels.Documents, name)
}

// lacking lists the documents that an entry reports as missing.
func (s *entryDescriber) lacking(documents []string) string {
	return s.Say("thiếu: ", "lacking: ") + joinMapped(documents, ", ", func(name string) string { return s.title(s.Labels.Documents, name) })
}

// value is one that is not personal, as people write it.
func (s *entryDescriber) value(d *casefile.Datum) string {
	switch v := jsonValue(d).(type) {
	case time.Time:
		return formatTime(v, s.Offset)
	case bool:
		if v {
			return s.Say("có", "yes")
		}
		return s.Say("không", "no")
	case string:
		if day, ok := calendar.ParseDate(v); ok && d.Value.Type == procedure.Date {
			return formatDate(day)
		}
		return s.title(s.Labels.Choices[d.Name], v)
	default:
		return fmt.Sprint(v)
	}
}

// action says who did what, or what happened by itself.
func (s *entryDescriber) action(e *casefile.Entry) string {
	event := s.title(s.Labels.Events, e.Event)
	who := s.actor(e) + ": "
	child := s.children[e.Child.ID]
	childLabel := cmp.Or(child.number, e.Child.ID)
	switch e.Kind {
	case casefile.Opened, casefile.Moved, casefile.Observed:
		return who + event + " → " + s.title(s.Labels.States, e.To)
	case casefile.Assigned:
		return who + event + " → " + s.People.Officer(e.Holder.Officer)
	case casefile.Forwarded:
		return who + event + " → " + s.holderTitle(e).In(s.Lang)
	case casefile.Suspended:
		return who + event + s.Say(" (tạm đình chỉ)", " (suspended)")
	case casefile.Supplied:
		return s.Say("đủ giấy tờ được yêu cầu; việc tiếp theo: ", "the papers asked for are there; next: ") + event
	case casefile.ChildEnded:
		return s.Say("hồ sơ thành phần kết thúc: ", "child ended: ") + childLabel + ", " + cmp.Or(child.labels.States[e.Child.State].In(s.Lang), s.keyword(string(e.Child.Outcome)))
	case casefile.Notified:
		if e.Event == casefile.EventParentEnded {
			return s.Say("hồ sơ mẹ đã kết thúc", "the parent has ended")
		}
		return s.Say("hồ sơ thành phần đã được báo: ", "child was told: ") + childLabel + ", " + s.title(child.labels.Events, e.Child.Event)
	case casefile.NotTaken:
		return event + s.Say(" không thực hiện được: ", " not taken: ") + notTakenTexts[e.Deadline.Reason].In(s.Lang)
	case casefile.RefusedByPolicy:
		return who + event + s.Say(" bị từ chối theo giới hạn trả qua trả lại", " refused by the loop policy")
	case casefile.Recomputed:
		return s.Say("tính lại hạn theo lịch ", "dues counted again by calendar ") + e.Calendar + s.heldBy(e)
	case casefile.Reorganised:
		return s.Say("tổ chức thay đổi", "the organisation changed") + s.heldBy(e)
	case casefile.Erased:
		return who + event + ": " + joinMapped(slices.Compact(documentNames(e)), ", ", s.erasedTitle)
	case casefile.Answered:
		return who + event + " (" + s.citations(e.Question.Cites) + ")"
	case casefile.TakenBack:
		return who + event + " (" + s.citations([]int64{e.TakesBack}) + ")" + s.heldBy(e)
	case casefile.Lifted:
		return s.Say("bỏ ghi nhận ở mục ", "lifts entry ") + formatSeq(e.Deadline.Lifts)
	case casefile.Expired, casefile.Warned, casefile.TargetMissed:
		return s.deadline(e)
	}
	return who + event
}

func (s *entryDescriber) actor(e *casefile.Entry) string {
	who := s.People.Officer(e.Actor)
	switch e.Actor {
	case casefile.Engine:
		return s.Say("tự động", "by itself")
	case casefile.Applicant:
		who = s.Say("người nộp", "applicant")
	case casefile.Parent:
		who = s.Say("hồ sơ mẹ", "parent case")
	}
	switch e.For {
	case "":
		return who
	case casefile.Applicant:
		return who + s.Say(" (thay người nộp)", " (for the applicant)")
	}
	return who + s.Say(" (thay ", " (for ") + s.People.Officer(e.For) + ")"
}

// heldBy says who has the case since an entry.
func (s *entryDescriber) heldBy(e *casefile.Entry) string {
	return s.Say("; đơn vị xử lý: ", "; held by ") + textIf(e.Holder.Officer != "", s.People.Officer(e.Holder.Officer)+", ") + s.holderTitle(e).In(s.Lang)
}

// deadline says which limit passed, or is about to.
func (s *entryDescriber) deadline(e *casefile.Entry) string {
	what := s.limitTitle(e.Deadline.Timer)
	due := formatDue(e.Deadline.Due, s.Offset)
	holder := s.holderTitle(e).In(s.Lang)
	switch {
	case e.Kind == casefile.TargetMissed:
		return s.Say("quá hạn của địa phương (", "the district's limit missed (") + what + ", " + due + "): " + holder
	case e.Kind == casefile.Warned && e.Deadline.Class == casefile.Reminder:
		return s.Say("nhắc: vẫn quá hạn ", "reminder: still late, ") + what + ", " + due + ": " + holder
	case e.Kind == casefile.Warned:
		return s.Say("sắp đến hạn ", "due soon: ") + what + ", " + due + ": " + holder
	case e.Deadline.Class == casefile.WaitOver:
		return s.Say("hết thời gian chờ, ", "the wait is over, ") + due
	}
	return s.Say("QUÁ HẠN ", "OVERDUE ") + what + ", " + due + ": " + holder
}

func (s *entryDescriber) limitTitle(timer string) string {
	if timer == procedure.VisitClock {
		return s.Say("hạn của bước", "this step")
	}
	return s.title(s.Labels.Clocks, timer)
}

// timerChange says what an entry does to a time limit, where people care.
func (s *entryDescriber) timerChange(t *casefile.TimerChange) string {
	what := s.limitTitle(t.Timer)
	due := s.Say("chưa có hạn", "no due")
	if !t.Due.IsZero() {
		due = formatDue(t.Due, s.Offset)
	}
	switch t.Kind {
	case casefile.TimerStart, casefile.TimerResume:
		if t.Due.IsZero() {
			return ""
		}
		return what + s.Say(" đến ", " until ") + due
	case casefile.TimerPause:
		return what + s.Say(" tạm dừng", " paused")
	case casefile.TimerExtend:
		return what + s.Say(" gia hạn đến ", " extended until ") + due
	case casefile.TimerMove, casefile.TimerRecompute:
		if t.Due.Equal(t.OldDue) {
			return ""
		}
		return what + s.Say(" điều chỉnh đến ", " moved to ") + due
	case casefile.TimerPromise:
		return what + s.Say(" hẹn lại ", " promised for ") + formatDue(t.Promised, s.Offset)
	}
	return ""
}

// notTakenTexts says why an automatic move was not taken.
var notTakenTexts = map[casefile.NotTakenReason]i18n.Text{
	casefile.GuardFalse:  {VI: "chưa đủ điều kiện", EN: "its condition was not met"},
	casefile.GuardFailed: {VI: "không tính được điều kiện", EN: "its condition could not be evaluated"},
	casefile.Unbound:     {VI: "không có đơn vị nhận", EN: "no unit could take the case"},
	casefile.Vacant:      {VI: "khuyết người trả lời", EN: "nobody was there to answer"},
	casefile.Unobserved:  {VI: "nhật ký không ghi", EN: "the log does not show it"},
}
