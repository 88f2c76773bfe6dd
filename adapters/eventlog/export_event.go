package eventlog

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// The attributes of traces and events. motcua.xesext says what our own mean.

// traceOf says what a case is; its data is not told.
func traceOf(attrs []Attribute, c *casefile.Case) []Attribute {
	attrs = appendString(attrs, "concept:name", c.ID)
	attrs = appendString(attrs, "motcua:district", c.District)
	attrs = appendString(attrs, "motcua:procedure", c.Procedure)
	attrs = append(attrs, Attribute{Key: "motcua:version", Kind: Int, Text: strconv.Itoa(c.Version)})
	attrs = appendString(attrs, "motcua:outcome", string(c.Outcome))
	attrs = appendString(attrs, "motcua:parent", c.Parent.Case)
	return appendString(attrs, "motcua:follows", c.Follows)
}

// event says an entry, after which the case is c and held by held.
func (j *Export) event(e *casefile.Entry, c *casefile.Case, held casefile.Holder, titles map[string]i18n.Text) []Attribute {
	attrs := make([]Attribute, 0, 14)
	attrs = appendString(attrs, "concept:name", j.activity(e, titles))
	attrs = appendString(attrs, "lifecycle:transition", lifecycleTransitions[e.Kind])
	attrs = appendDate(attrs, "time:timestamp", e.At)
	attrs = appendString(attrs, "org:group", qualify(c.District, held.Unit))
	attrs = appendString(attrs, "org:role", held.Role)
	by := "officer"
	switch e.Actor {
	case casefile.Engine:
		by = "engine"
	case casefile.Applicant, casefile.Parent:
		by = e.Actor
	default:
		attrs = appendString(attrs, "org:resource", qualify(c.District, e.Actor))
	}
	attrs = appendString(attrs, "motcua:by", by)
	whom := e.For
	if whom != casefile.Applicant {
		whom = qualify(c.District, whom)
	}
	attrs = appendString(attrs, "motcua:for", whom)
	attrs = appendString(attrs, "motcua:holder", qualify(c.District, held.Officer))
	attrs = appendString(attrs, "motcua:kind", string(e.Kind))
	attrs = appendString(attrs, "motcua:event", e.Event)
	attrs = appendString(attrs, "motcua:state", c.State)
	attrs = append(attrs, Attribute{Key: "motcua:seq", Kind: Int, Text: strconv.FormatInt(e.Seq, 10)})
	if c.Visit.Active {
		attrs = appendDate(attrs, "motcua:due", c.Visit.Due)
	}
	return attrs
}

// qualify is the name of a unit or an officer, of whom another district may have
// one that is called the same.
func qualify(district, name string) string {
	if name == "" {
		return ""
	}
	return district + "/" + name
}

// appendString adds an attribute that says something.
func appendString(attrs []Attribute, key, value string) []Attribute {
	if value == "" {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Text: value})
}

// appendDate adds an instant, always to the microsecond.
func appendDate(attrs []Attribute, key string, when time.Time) []Attribute {
	if when.IsZero() {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Kind: Date, Text: when.UTC().Format("2006-01-02T15:04:05.000000Z")})
}

// lifecycleTransitions are those of the standard's lifecycle, where one is true of the
// entry. What falls due by itself completes nothing.
var lifecycleTransitions = map[casefile.Kind]string{
	casefile.Opened:     "complete",
	casefile.Moved:      "complete",
	casefile.Stayed:     "complete",
	casefile.Noted:      "complete",
	casefile.Claimed:    "assign",
	casefile.Assigned:   "assign",
	casefile.Forwarded:  "reassign",
	casefile.Released:   "withdraw",
	casefile.HandedBack: "complete",
	casefile.Erased:     "complete",
	casefile.Answered:   "complete",
	casefile.TakenBack:  "complete",
	casefile.Suspended:  "suspend",
	casefile.Resumed:    "resume",
}

// activity names what happened: the event, if somebody or something did it.
func (j *Export) activity(e *casefile.Entry, titles map[string]i18n.Text) string {
	if lifecycleTransitions[e.Kind] != "" {
		return j.word(titles, e.Event)
	}
	what := string(e.Kind)
	switch e.Kind {
	case casefile.Notified:
		what = e.Event
	case casefile.Expired, casefile.Warned:
		what = string(e.Deadline.Class)
	}
	return j.word(happenings, what)
}

// happenings are the names of entries that record no event of a procedure, by
// kind, or what says more: the class of a mark, who was told.
var happenings = map[string]i18n.Text{
	string(casefile.ChildEnded):      {VI: "Hồ sơ thành phần kết thúc", EN: "Child case ended"},
	casefile.EventParentEnded:        {VI: "Hồ sơ mẹ đã kết thúc", EN: "Parent case ended"},
	casefile.EventChildNotified:      {VI: "Hồ sơ thành phần đã được báo", EN: "Child case told"},
	string(casefile.Supplied):        {VI: "Đủ giấy tờ được yêu cầu", EN: "Papers complete"},
	string(casefile.NotTaken):        {VI: "Bước tự động không thực hiện được", EN: "Automatic move not taken"},
	string(casefile.AdvanceWarning):  {VI: "Sắp đến hạn", EN: "Due soon"},
	string(casefile.Reminder):        {VI: "Nhắc: vẫn quá hạn", EN: "Reminder: still overdue"},
	string(casefile.Overdue):         {VI: "Quá hạn", EN: "Overdue"},
	string(casefile.WaitOver):        {VI: "Hết thời gian chờ", EN: "The wait is over"},
	string(casefile.TargetMissed):    {VI: "Quá hạn của địa phương", EN: "The district's limit missed"},
	string(casefile.Lifted):          {VI: "Bỏ ghi nhận trước đó", EN: "Earlier mark lifted"},
	string(casefile.RefusedByPolicy): {VI: "Trả lại bị từ chối", EN: "Return refused"},
	string(casefile.Reorganised):     {VI: "Tổ chức thay đổi", EN: "The organisation changed"},
	string(casefile.Recomputed):      {VI: "Tính lại hạn", EN: "Dues counted again"},
}

// word is the title of a name, or the name where it has none.
func (j *Export) word(titles map[string]i18n.Text, name string) string {
	if t := titles[name]; !t.IsZero() {
		return t.In(j.Lang)
	}
	return name
}
