package casefile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Code names a reason to refuse a command.
type Code string

// The refusals, in the order in which they are checked.
const (
	CodeClosed      Code = "closed"       // the case has ended, or was never opened
	CodeContinued   Code = "continued"    // another district goes on with this one's cases
	CodeSuspended   Code = "suspended"    // only resume and note are possible
	CodeStale       Code = "stale"        // somebody was faster
	CodeNoSuchMove  Code = "no_such_move" // this state has no such event
	CodeAutomatic   Code = "automatic"    // the move takes itself
	CodeFinal       Code = "final"        // the last move cannot be taken back any more
	CodeNotYours    Code = "not_yours"    // the actor may not make it
	CodeAway        Code = "away"         // the officer who is to get the case is away
	CodeSeparation  Code = "separation_of_duties"
	CodeAtMost      Code = "at_most"       // made as often as allowed
	CodeNeeds       Code = "needs"         // something is missing, ill-typed or too much
	CodePastDate    Code = "past_date"     // a date that must lie ahead does not
	CodeClock       Code = "clock"         // a clock that is not on, or too large an amount
	CodeGuard       Code = "guard"         // when is false, or a branch refuses in its words
	CodeGuardError  Code = "guard_error"   // a guard cannot be evaluated
	CodeNameTheUnit Code = "name_the_unit" // which unit, or not that one
	CodeLoopPolicy  Code = "loop_policy"   // one return too many
	CodeNoFinding   Code = "no_finding"    // what is to be answered was not found, or is refuted
	CodeWatched     Code = "watched"       // no case of ours: an official system moves it
)

// Refusal says why a command was not accepted and what would be. It is the
// only error that Decide returns for a well-formed call on a whole case.
type Refusal struct {
	Code  Code
	Event string
	State string
	// Reason says why and, where it helps, what to do instead.
	Reason i18n.Text
	// Names are what the reason is about: needs, clocks, units, events, sorted.
	Names []string
	// Allowed are the events that the actor may make now, built-in commands included,
	// sorted; guards and needs may still say no.
	Allowed []string
	// Titles are what people call Names and Allowed; officers and what the procedure does not
	// know have none.
	Titles map[string]i18n.Text

	naming naming // makes Reason, where it speaks of officers
}

// naming is a reason that speaks of officers, whom who calls.
type naming func(who func(officer string) string) i18n.Text

// UseDisplayNames has Reason call officers as people do: who gives the name for an id. Decide knows
// ids only, as names are no part of what it decides on.
func (r *Refusal) UseDisplayNames(who func(officer string) string) {
	if r.naming != nil {
		r.Reason = r.naming(who)
	}
}

// Error says it in English, with the code.
func (r *Refusal) Error() string { return string(r.Code) + ": " + r.Reason.EN }

// Text says it in both languages.
func (r *Refusal) Text() i18n.Text { return r.Reason }

// refuse makes a refusal of the command, or of the move that falls due.
func (d *decider) refuse(code Code, reason i18n.Text, names ...string) error {
	r := &Refusal{Code: code, State: d.c.State, Reason: reason, Names: slices.Sorted(slices.Values(names)), Titles: map[string]i18n.Text{}}
	if d.cmd != nil {
		r.Event = d.cmd.Event
	}
	for _, name := range names {
		title := d.called(name)
		if code == CodeNameTheUnit || code == CodeLoopPolicy {
			title = d.office(name)
		}
		if title != text(name, name) {
			r.Titles[name] = title
		}
	}
	return r
}

// called is the title of what a command brings, or moves: a value, a document, a time limit.
// What the procedure does not know is called as it was typed.
func (d *decider) called(name string) i18n.Text {
	switch name {
	case procedure.NeedReason:
		return wordsReason
	case procedure.NeedLacks:
		return wordsLacks
	}
	if f := d.m.Field(name); f != nil {
		return f.Title
	}
	if doc := d.m.Document(name); doc != nil {
		return doc.Title
	}
	if k := d.m.Clock(name); k != nil {
		return k.Title
	}
	return text(name, name)
}

// office is the title of a unit, or its id where there is none such.
func (d *decider) office(id string) i18n.Text {
	if u := d.view.Unit(id); u != nil {
		return u.Title
	}
	return text(id, id)
}

// advise tells in a refusal what is open to the actor instead. The actor Engine stands for
// anybody.
func (d *decider) advise(r *Refusal, now time.Time) {
	options := OptionsFor(d.m, d.org, d.c, d.cmd.Actor, d.cmd.For, now)
	if d.cmd.Actor == Engine {
		options = Options(d.m, d.view, d.c, now)
	}
	for _, o := range options {
		if o.Event != r.Event || r.Code != CodeLoopPolicy && r.Code != CodeContinued { // else it is closed to everybody
			r.Allowed = append(r.Allowed, o.Event)
			r.Titles[o.Event] = o.Title
		}
	}
	slices.Sort(r.Allowed)
}

// refuseNaming is refuse with a reason that speaks of officers.
func (d *decider) refuseNaming(code Code, reason naming, names ...string) error {
	err := d.refuse(code, reason(func(officer string) string { return officer }), names...)
	err.(*Refusal).naming = reason
	return err
}

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

var (
	wordsNotOpened   = text("hồ sơ chưa được tiếp nhận; tiếp nhận hồ sơ trước", "the case was never opened; open it first")
	wordsSuspended   = text("hồ sơ đang tạm đình chỉ; chỉ có thể ghi chú hoặc tiếp tục giải quyết", "the case is suspended; only note and resume are possible")
	wordsSupplied    = text("đã đủ giấy tờ được yêu cầu", "the papers asked for are there")
	wordsUnclaimed   = text("hồ sơ chưa có người nhận nên không có gì để trả lại", "nobody has claimed the case, so there is nothing to release")
	wordsNoReceiver  = text("không có đơn vị nào khác để chuyển hồ sơ đến", "there is no other unit to which the case could be forwarded")
	wordsNoLastMove  = text("không có bước nào vừa làm, hoặc sau đó hồ sơ đã có việc khác", "no move was just made, or something was done to the case since")
	wordsBinding     = text("bước vừa làm đã phát hành giấy tờ hoặc giao việc cho nơi khác nên không lấy lại được", "the last move issued a paper or asked another office, so it cannot be taken back")
	wordsReorganised = text("đơn vị hoặc người làm bước đó đã có thay đổi nên không lấy lại được", "the unit or the post from which the move was made has changed, so it cannot be taken back")
	wordsTooLate     = text("chỉ lấy lại được trong 10 phút sau khi làm", "a move can be taken back within ten minutes only")
	wordsHeadOnly    = text("chỉ người đứng đầu đơn vị đang giữ hồ sơ được phân công; khi người đó nghỉ thì người đứng đầu cấp trên trực tiếp",
		"only the head of the holding unit may assign; while they are away, the next head above")
	wordsNoteBy  = text("chỉ công chức có vai trò trong thủ tục này, hoặc người nộp hồ sơ, được ghi chú", "only an officer with a role of this procedure, or the applicant, may note")
	wordsReason  = text("Lý do", "Reason")
	wordsLacks   = text("Giấy tờ còn thiếu", "Papers that are missing")
	wordsOfficer = text("Giao cho công chức", "Officer who gets the case")
	wordsUnit    = text("Đơn vị xử lý tiếp theo", "Unit that has the case next")
	wordsVisit   = text("Hạn của bước", "Limit of the step")
	wordsNoUnit  = text("bước này không chuyển hồ sơ đi đâu nên không nêu đơn vị", "this move leads to no unit, so name none")
)

func wordsMaker(officer string) naming {
	return func(who func(string) string) i18n.Text {
		return text("chỉ "+who(officer)+" lấy lại được, là người vừa làm", "only "+who(officer)+", who made it, may take it back")
	}
}

func wordsRanOut(at time.Time) i18n.Text {
	clock := at.Format("15:04")
	return text("một thời hạn đã hết lúc "+clock+", sau khi làm bước này; lấy lại thì hồ sơ thành trễ", "a time limit ran out at "+clock+", after the move was made; taking it back would make the case late")
}

func wordsEnded(m *procedure.Machine, c *Case) i18n.Text {
	t := m.State(c.State).Title
	return text("hồ sơ đã kết thúc: "+t.VI+"; tiếp nhận hồ sơ mới tiếp theo hồ sơ này nếu cần", "the case has ended: "+t.EN+"; open a case that follows it if need be")
}

// ContinuedReason is the reason of a CodeContinued, in which people call both districts so. Decide
// knows their ids only.
func ContinuedReason(district, by i18n.Text) i18n.Text {
	return text("«"+district.VI+"» nay thuộc «"+by.VI+"»; tiếp nhận hồ sơ mới ở đó", "«"+district.EN+"» is part of «"+by.EN+"» now; open new cases there")
}

func wordsStale(c *Case) i18n.Text {
	return i18n.Textf("hồ sơ đã thay đổi, nay ở bước ghi thứ %d; xem lại rồi làm", "the case has changed, it now stands at entry %d; look again, then act", c.Seq)
}

func wordsAutomatic(mv *procedure.Move) i18n.Text {
	return text("«"+mv.Title.VI+"» tự diễn ra, không ai làm thay", "«"+mv.Title.EN+"» takes itself; nobody makes it")
}

func wordsNoSuchMove(m *procedure.Machine, c *Case, event string) i18n.Text {
	t := m.State(c.State).Title
	return text("không có bước «"+event+"» ở «"+t.VI+"»", "there is no «"+event+"» in «"+t.EN+"»")
}

func wordsNotYours(m *procedure.Machine, by []string) i18n.Text {
	var vi, en []string
	for _, b := range by {
		switch r := m.Role(b); {
		case r != nil:
			vi, en = append(vi, r.Title.VI), append(en, r.Title.EN)
		case b == procedure.ByHolder:
			vi, en = append(vi, "người đang giữ hồ sơ"), append(en, "whoever holds the case")
		case b == procedure.ByApplicant:
			vi, en = append(vi, "người nộp hồ sơ"), append(en, "the applicant")
		case b == procedure.ByParent:
			vi, en = append(vi, "hồ sơ mẹ"), append(en, "the parent case")
		}
	}
	return text("không phải việc của người này; dành cho: "+strings.Join(vi, ", "), "not for this person; it is for: "+strings.Join(en, ", "))
}

func wordsSeparation(m *procedure.Machine, k deed) naming {
	t := m.Event(k.event).Title
	return func(who func(string) string) i18n.Text {
		return text(who(k.person)+" đã làm «"+t.VI+"» trong hồ sơ này nên người khác phải làm bước này", who(k.person)+" made «"+t.EN+"» in this case, so somebody else must make this move")
	}
}

func wordsAtMost(mv *procedure.Move) i18n.Text {
	return text(fmt.Sprintf("«%s» chỉ được làm %d lần", mv.Title.VI, mv.AtMost), fmt.Sprintf("«%s» may be made at most %d times", mv.Title.EN, mv.AtMost))
}

func (d *decider) wordsMissing(names []string) i18n.Text {
	var vi, en []string
	for _, name := range names {
		t := d.called(name)
		vi, en = append(vi, t.VI), append(en, t.EN)
	}
	return text("còn thiếu: "+strings.Join(vi, ", "), "missing: "+strings.Join(en, ", "))
}

func wordsNotNeeded(what i18n.Text) i18n.Text {
	return text("bước này không nhận «"+what.VI+"», hoặc nêu hai lần", "this move takes no «"+what.EN+"», or it is given twice")
}

func wordsIllTyped(f *procedure.Field) i18n.Text {
	want := f.Type.Text()
	switch f.Type {
	case procedure.Enum:
		values := strings.Join(f.Values, ", ")
		want = text("một trong: "+values, "one of: "+values)
	case procedure.String:
		want = text(fmt.Sprintf("văn bản không quá %d byte", maxText), fmt.Sprintf("a text of at most %d bytes", maxText))
	}
	return text("«"+f.Title.VI+"» phải là "+want.VI, "«"+f.Title.EN+"» must be "+want.EN)
}

func wordsNoDocument(name string) i18n.Text {
	return text("thủ tục không có giấy tờ «"+name+"»", "the procedure has no document «"+name+"»")
}

func wordsPast(what i18n.Text) i18n.Text {
	return text("«"+what.VI+"» phải ở sau thời điểm này", "«"+what.EN+"» must lie ahead")
}

func wordsAmount(clock i18n.Text, x *procedure.Extension) i18n.Text {
	if x == nil {
		return text("bước này không gia hạn «"+clock.VI+"»", "this move does not extend «"+clock.EN+"»")
	}
	t := x.Limit.Text()
	return text("«"+clock.VI+"» chỉ được gia hạn nhiều nhất "+t.VI, "«"+clock.EN+"» may be extended by at most "+t.EN)
}

func wordsOff(clock i18n.Text) i18n.Text {
	return text("thời hạn «"+clock.VI+"» không đang tính", "clock «"+clock.EN+"» is not on")
}

func wordsGuard(mv *procedure.Move) i18n.Text {
	var when i18n.Text
	if mv.When != nil {
		when = mv.When.Text()
	}
	return text("«"+mv.Title.VI+"» chỉ làm được nếu "+when.VI, "«"+mv.Title.EN+"» is possible only if "+when.EN)
}

func wordsGuardError(cause string) i18n.Text {
	return text("không tính được điều kiện: "+cause, "a condition cannot be evaluated: "+cause)
}

func wordsUnbound(role i18n.Text) i18n.Text {
	return text("chưa có đơn vị nào nhận vai trò «"+role.VI+"»", "no unit is bound to role «"+role.EN+"»")
}

func wordsNotBound(unit, role i18n.Text) i18n.Text {
	return text("đơn vị «"+unit.VI+"» không nhận vai trò «"+role.VI+"»", "unit «"+unit.EN+"» is not bound to role «"+role.EN+"»")
}

func wordsNameOne(role i18n.Text) i18n.Text {
	return text("nhiều đơn vị nhận vai trò «"+role.VI+"»; nêu một đơn vị", "several units are bound to role «"+role.EN+"»; name one")
}

func wordsForward(unit i18n.Text) i18n.Text {
	if unit.IsZero() {
		return text("nêu đơn vị nhận", "name the unit that gets the case")
	}
	return text("không chuyển được cho «"+unit.VI+"»; nêu một đơn vị khác trong số được phép", "cannot forward to «"+unit.EN+"»; name another unit among those allowed")
}

func wordsClaimed(officer string) naming {
	return func(who func(string) string) i18n.Text {
		return text("hồ sơ đã có "+who(officer)+" nhận", "the case is claimed by "+who(officer))
	}
}

func wordsAssignee(unit, role i18n.Text, there []string) naming {
	return func(who func(string) string) i18n.Text {
		now := wordsThere(there, who)
		return text("nêu một cán bộ có vai trò «"+role.VI+"» trong đơn vị «"+unit.VI+"»; "+now.VI, "name an officer with role «"+role.EN+"» in unit «"+unit.EN+"»; "+now.EN)
	}
}

func wordsNotServing(officer string) naming {
	return func(who func(string) string) i18n.Text {
		return text(who(officer)+" không có, hoặc không còn, vai trò nào ở địa phương này", who(officer)+" has no role in this district, or no longer")
	}
}

func wordsAway(officer string, back time.Time, there []string) naming {
	day := back.Format("02/01/2006 15:04")
	return func(who func(string) string) i18n.Text {
		now := wordsThere(there, who)
		return text(who(officer)+" đang nghỉ, trở lại "+day+"; "+now.VI, who(officer)+" is away until "+day+"; "+now.EN)
	}
}

func wordsThere(there []string, who func(string) string) i18n.Text {
	if len(there) == 0 {
		return text("hiện không có ai", "nobody is there now")
	}
	var called []string
	for _, officer := range there {
		called = append(called, who(officer))
	}
	list := strings.Join(called, ", ")
	return text("đang có mặt: "+list, "there now: "+list)
}

// LimitText writes a limit as procedures do, "" for none. An extended "same
// day" is written with what was added.
func LimitText(l procedure.Limit) string {
	switch {
	case l.Until != "":
		return "until " + l.Until
	case l.Unit == 0:
		return ""
	case l.Unit == calendar.SameDay && l.N > 1:
		return l.String() + " + " + strconv.FormatInt(l.N-1, 10) + " working days"
	}
	return l.String()
}
