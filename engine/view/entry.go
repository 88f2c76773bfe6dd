package view

import (
	"cmp"
	"context"
	"encoding/hex"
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

// Entry is one line of a journal. What it does not bear is left out. Says is the
// same in a sentence.
type Entry struct {
	Seq        int64                      `json:"seq"`
	At         time.Time                  `json:"at"`
	Kind       casefile.Kind              `json:"kind"`
	Event      string                     `json:"event,omitempty"`
	Actor      string                     `json:"actor,omitempty"`
	By         string                     `json:"by,omitempty"` // who acted, and for whom, as people call them
	For        string                     `json:"for,omitempty"`
	Channel    engine.Channel             `json:"door,omitempty"` // how the command came in
	Command    string                     `json:"command,omitempty"`
	Rules      int                        `json:"rules"`
	Register   int64                      `json:"register"`
	Calendar   string                     `json:"calendar"`
	Holder     *Holder                    `json:"holder"`
	To         string                     `json:"to,omitempty"`
	Outcome    string                     `json:"outcome,omitempty"`
	Branch     int                        `json:"branch,omitempty"`
	Effective  *time.Time                 `json:"effective,omitempty"`
	Data       map[string]any             `json:"data,omitempty"`   // of a personal value its commitment
	HasReason  bool                       `json:"reason,omitempty"` // one was given
	ReasonText string                     `json:"said,omitempty"`   // that reason, or the note, to whom may read it
	Erased     bool                       `json:"erased,omitempty"` // it is not there any more
	Documents  []string                   `json:"documents,omitempty"`
	Lacks      []string                   `json:"lacks,omitempty"`
	Slips      []procedure.IssuedDocument `json:"slips,omitempty"`
	Clocks     []TimerChange              `json:"clocks,omitempty"`
	Handover   *Handover                  `json:"handover,omitempty"`
	Deadline   *DeadlineEvent             `json:"mark,omitempty"`
	Children   []Child                    `json:"children,omitempty"`
	Child      *ChildUpdate               `json:"child,omitempty"`
	Cites      []int64                    `json:"cites,omitempty"`
	TakesBack  int64                      `json:"takes_back,omitempty"` // the move, by sequence, which has no effect any more
	Finding    string                     `json:"finding,omitempty"`    // the indicator of what is answered; Cites prove it
	Message    string                     `json:"says"`
}

// TimerChange is what an entry does to a time limit: "visit" is that of the step.
type TimerChange struct {
	Name     string     `json:"name"`
	Kind     string     `json:"kind"`
	Run      int        `json:"run,omitempty"`
	Limit    string     `json:"limit,omitempty"`
	Added    string     `json:"added,omitempty"`
	Old      *time.Time `json:"old,omitempty"`
	Due      *time.Time `json:"due,omitempty"`
	Target   *time.Time `json:"target,omitempty"`
	Promised *time.Time `json:"promised,omitempty"`
}

// Handover is a change of the holding unit. Return counts those between the two,
// Answers is the handover that this one sends back, by sequence.
type Handover struct {
	From    string `json:"from"`
	To      string `json:"to"`
	Return  int    `json:"return,omitempty"`
	Answers int64  `json:"answers,omitempty"`
}

// DeadlineEvent is a due instant that passed, or was taken back.
type DeadlineEvent struct {
	Clock  string     `json:"clock,omitempty"`
	Run    int        `json:"run,omitempty"`
	Due    *time.Time `json:"due,omitempty"`
	Class  string     `json:"class,omitempty"`
	Reason string     `json:"reason,omitempty"`
	Lifts  int64      `json:"lifts,omitempty"`
}

// ChildUpdate is what a parent learnt of a child, or a child of its parent.
type ChildUpdate struct {
	ID      string     `json:"id"`
	State   string     `json:"state,omitempty"`
	Outcome string     `json:"outcome,omitempty"`
	EndedAt *time.Time `json:"ended_at,omitempty"`
	Event   string     `json:"event,omitempty"`
}

// Names are the titles that entries of one case are told with.
type Names struct {
	Labels engine.Labels
	Units  map[string]i18n.Text // as they are called now, or were last
	People *engine.Names

	// unitTitleAt says how a unit was called at an instant.
	unitTitleAt func(unit string, at time.Time) i18n.Text
	children    map[string]childNames // by id
	Offset      calendar.Offset
}

// FetchNames asks the engine for the titles that a case's entries need.
func FetchNames(ctx context.Context, eng *engine.Engine, c *engine.Case) (n Names, err error) {
	n.Offset, n.Units, n.People = c.Offset, map[string]i18n.Text{}, &engine.Names{}
	people, err := eng.Names(ctx, c.District)
	if err != nil {
		return n, err
	}
	n.People = people
	now, former, err := eng.Units(ctx, c.District)
	if err != nil {
		return n, err
	}
	for _, u := range slices.Concat(former, now) {
		n.Units[u.ID] = u.Title
	}
	if n.unitTitleAt, err = eng.UnitTitles(ctx, c.District); err != nil {
		return n, err
	}
	n.Labels, err = eng.Labels(ctx, c.Identity)
	return n.forCase(c), err
}

// forCase are the names for another case of the same procedure and district.
func (n Names) forCase(c *engine.Case) Names {
	n.children = map[string]childNames{}
	for i, ch := range c.Children {
		n.children[ch.ID] = childNames{childNumber(c, i), n.Labels.Children[ch.Procedure]}
	}
	return n
}

// childNames is what people call a child of a case, with the words of its procedure.
type childNames struct {
	number string
	labels engine.Labels
}

// childNumber is what people call a child of a case.
func childNumber(c *engine.Case, i int) string { return c.Number + "." + strconv.Itoa(i+1) }

// eventTitle returns the title of a move of the procedure or of a built-in event.
func (n *Names) eventTitle(event string) i18n.Text {
	return cmp.Or(n.Labels.Events[event], casefile.BuiltinTitles[event])
}

// holderTitle is how the unit that holds a case since an entry was called then.
func (n *Names) holderTitle(e *casefile.Entry) i18n.Text { return n.unitTitle(e.Holder.Unit, e.At) }

// unitTitle is how a unit was called at an instant.
func (n *Names) unitTitle(unit string, at time.Time) i18n.Text {
	if n.unitTitleAt != nil {
		if t := n.unitTitleAt(unit, at); !t.IsZero() {
			return t
		}
	}
	return cmp.Or(n.Units[unit], i18n.Text{VI: unit, EN: unit})
}

// newEntry shows an entry in one language.
func newEntry(e *casefile.Entry, n Names, lang i18n.Lang) Entry {
	v := Entry{
		Seq: e.Seq, At: e.At, Kind: e.Kind, Event: e.Event, Actor: e.Actor, For: e.For, Channel: e.Channel, Command: e.Command,
		Rules: e.Rules, Register: e.Register, Calendar: e.Calendar, To: e.To, Outcome: string(e.Outcome),
		Branch: e.Branch, Effective: timeOrNull(e.Effective), HasReason: !e.Reason.IsZero(), Lacks: e.Lacks,
		Slips: e.Issued, Cites: e.Cites, TakesBack: e.TakesBack,
	}
	if !e.Holder.IsZero() {
		v.Holder = &Holder{
			Unit: e.Holder.Unit, UnitTitle: n.holderTitle(e).In(lang), Role: e.Holder.Role, RoleTitle: n.Labels.Roles[e.Holder.Role].In(lang), Officer: orNull(e.Holder.Officer), OfficerName: n.People.Officers[e.Holder.Officer].Name,
		}
	}
	for i := range e.Data {
		if v.Data == nil {
			v.Data = map[string]any{}
		}
		v.Data[e.Data[i].Name] = jsonValue(&e.Data[i])
	}
	v.Documents = documentNames(e)
	for i := range e.TimerChanges {
		v.Clocks = append(v.Clocks, newTimerChange(&e.TimerChanges[i]))
	}
	if h := e.Handover; h != (casefile.Handover{}) {
		v.Handover = &Handover{From: h.From, To: h.To, Return: h.ReturnNumber, Answers: h.Reverses}
	}
	if m := e.Deadline; m != (casefile.DeadlineEvent{}) {
		v.Deadline = &DeadlineEvent{Clock: m.Timer, Run: m.Run, Due: timeOrNull(m.Due), Class: string(m.Class), Reason: string(m.Reason), Lifts: m.Lifts}
	}
	for i := range e.ChildRequests {
		o := &e.ChildRequests[i]
		v.Children = append(v.Children, Child{ID: o.ID, Name: o.Name, Procedure: o.Procedure, Title: n.Labels.Children[o.Procedure].Title.In(lang), District: o.District})
	}
	if c := e.Child; c.ID != "" {
		v.Child = &ChildUpdate{ID: c.ID, State: c.State, Outcome: string(c.Outcome), EndedAt: timeOrNull(c.EndedAt), Event: c.Event}
	}
	if q := e.Question; q != nil {
		v.Finding, v.Cites = q.Indicator, q.Cites
	}
	s := entryDescriber{Printer: Printer{Lang: lang}, Names: n}
	v.By = textIf(e.Actor != casefile.Engine, s.actor(e))
	v.Message = s.describe(e)
	return v
}

func documentNames(e *casefile.Entry) (names []string) {
	for _, d := range e.Documents {
		names = append(names, d.Name)
	}
	return names
}

// jsonValue is a value as JSON; of a personal one the commitment.
func jsonValue(d *casefile.Datum) any {
	switch d.Value.Type {
	case "":
		return map[string]string{"commitment": hex.EncodeToString(d.Commitment[:])}
	case procedure.Integer, procedure.Money:
		return d.Value.Int
	case procedure.Boolean:
		return d.Value.Int == 1
	case procedure.Instant:
		return d.Value.Time
	}
	return d.Value.Text
}

func newTimerChange(t *casefile.TimerChange) TimerChange {
	v := TimerChange{
		Name: t.Timer, Kind: string(t.Kind), Run: t.Run, Old: timeOrNull(t.OldDue),
		Due: timeOrNull(t.Due), Target: timeOrNull(t.Target), Promised: timeOrNull(t.Promised),
	}
	if t.Kind == casefile.TimerStart || t.Kind == casefile.TimerExtend {
		v.Limit = casefile.LimitText(t.Limit)
	}
	if t.Kind == casefile.TimerExtend {
		v.Added = t.Added.String()
	}
	return v
}

// fetchJournal shows the whole journal of a case to a person, "" for who keeps the store.
func fetchJournal(ctx context.Context, eng *engine.Engine, c *engine.Case, lang i18n.Lang, person string) ([]Entry, error) {
	n, err := FetchNames(ctx, eng, c)
	if err != nil {
		return nil, err
	}
	return n.fetchJournal(ctx, eng, c, lang, person)
}

func (n Names) fetchJournal(ctx context.Context, eng *engine.Engine, c *engine.Case, lang i18n.Lang, person string) ([]Entry, error) {
	said, readable, err := eng.Reasons(ctx, c.District, c.ID, person)
	if err != nil {
		return nil, err
	}
	journal := []Entry{}
	for e, err := range eng.Journal(ctx, c.District, c.ID, 0) {
		if err != nil {
			return nil, err
		}
		v := newEntry(&e, n, lang)
		v.ReasonText = said[e.Seq]
		v.Erased = readable && v.HasReason && v.ReasonText == ""
		journal = append(journal, v)
	}
	return journal, nil
}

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

// Summarise tells an entry in a few words: what was done, and where the case went by it.
func (n *Names) Summarise(e *Entry, lang i18n.Lang) (what, to string) {
	s := entryDescriber{Printer{Lang: lang}, *n}
	if e.Deadline != nil && e.Deadline.Class != string(casefile.WaitOver) && e.Deadline.Due != nil {
		limit := uncapitalise(s.limitTitle(e.Deadline.Clock))
		switch e.Kind {
		case casefile.Expired:
			return s.Say("quá ", "overdue: ") + limit, ""
		case casefile.Warned:
			return s.Say("sắp đến ", "due soon: ") + limit + ", " + formatDue(*e.Deadline.Due, n.Offset), ""
		}
	}
	if e.Kind == casefile.Recomputed {
		return s.Say("tính lại hạn theo lịch mới", "dues counted again by the new calendar"), ""
	}
	what = n.eventTitle(e.Event).In(lang)
	if what == "" || e.Actor == casefile.Engine && e.Kind != casefile.Moved || e.Kind == casefile.RefusedByPolicy {
		_, what, _ = strings.Cut(": "+e.Message, e.By+": ")
		return cmp.Or(what, e.Message), ""
	}
	switch h := e.Handover; {
	case e.Kind == casefile.Assigned && e.Holder != nil:
		to = s.Say("cho ", "to ") + e.Holder.officerLabel()
	case h != nil && h.Return > 0:
		to = s.Say("trả lại ", "back to ") + s.title(n.Units, h.To)
	case h != nil:
		to = s.Say("chuyển ", "to ") + s.title(n.Units, h.To)
	}
	return what, to
}

// Papers names what an entry issued, and what it says is lacking. The papers that came
// with it are [Entry.Documents].
func (n *Names) Papers(e *Entry, lang i18n.Lang) []string {
	s := entryDescriber{Printer: Printer{Lang: lang}, Names: *n}
	var papers []string
	for _, d := range e.Slips {
		papers = append(papers, issuedTitles[d].In(lang))
	}
	if len(e.Lacks) > 0 {
		papers = append(papers, s.lacking(e.Lacks))
	}
	return papers
}

// notTakenTexts says why an automatic move was not taken.
var notTakenTexts = map[casefile.NotTakenReason]i18n.Text{
	casefile.GuardFalse:  {VI: "chưa đủ điều kiện", EN: "its condition was not met"},
	casefile.GuardFailed: {VI: "không tính được điều kiện", EN: "its condition could not be evaluated"},
	casefile.Unbound:     {VI: "không có đơn vị nhận", EN: "no unit could take the case"},
	casefile.Vacant:      {VI: "khuyết người trả lời", EN: "nobody was there to answer"},
	casefile.Unobserved:  {VI: "nhật ký không ghi", EN: "the log does not show it"},
}
