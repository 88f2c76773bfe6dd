package casefile

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

var (
	textNotOpened   = text("hồ sơ chưa được tiếp nhận; tiếp nhận hồ sơ trước", "the case was never opened; open it first")
	textSuspended   = text("hồ sơ đang tạm đình chỉ; chỉ có thể ghi chú hoặc tiếp tục giải quyết", "the case is suspended; only note and resume are possible")
	textSupplied    = text("đã đủ giấy tờ được yêu cầu", "the papers asked for are there")
	textUnclaimed   = text("hồ sơ chưa có người nhận nên không có gì để trả lại", "nobody has claimed the case, so there is nothing to release")
	textNoReceiver  = text("không có đơn vị nào khác để chuyển hồ sơ đến", "there is no other unit to which the case could be forwarded")
	textNoLastMove  = text("không có bước nào vừa làm, hoặc sau đó hồ sơ đã có việc khác", "no move was just made, or something was done to the case since")
	textBinding     = text("bước vừa làm đã phát hành giấy tờ hoặc giao việc cho nơi khác nên không lấy lại được", "the last move issued a paper or asked another office, so it cannot be taken back")
	textReorganised = text("đơn vị hoặc người làm bước đó đã có thay đổi nên không lấy lại được", "the unit or the post from which the move was made has changed, so it cannot be taken back")
	textTooLate     = text("chỉ lấy lại được trong 10 phút sau khi làm", "a move can be taken back within ten minutes only")
	textHeadOnly    = text("chỉ người đứng đầu đơn vị đang giữ hồ sơ được phân công; khi người đó nghỉ thì người đứng đầu cấp trên trực tiếp",
		"only the head of the holding unit may assign; while they are away, the next head above")
	textMayNotNote = text("chỉ công chức có vai trò trong thủ tục này, hoặc người nộp hồ sơ, được ghi chú", "only an officer with a role of this procedure, or the applicant, may note")
	labelReason    = text("Lý do", "Reason")
	labelLacks     = text("Giấy tờ còn thiếu", "Papers that are missing")
	labelOfficer   = text("Giao cho công chức", "Officer who gets the case")
	labelUnit      = text("Đơn vị xử lý tiếp theo", "Unit that has the case next")
	labelVisit     = text("Hạn của bước", "Limit of the step")
	textNoUnit     = text("bước này không chuyển hồ sơ đi đâu nên không nêu đơn vị", "this move leads to no unit, so name none")
)

var (
	textNotConcerned = text("chỉ công chức liên quan đến dấu hiệu này, hoặc người đứng đầu đơn vị liên quan, được trả lời", "only an officer whom the finding concerns, or the head of a unit that it concerns, may answer it")
	textNoFinding    = text("hồ sơ này không có dấu hiệu ấy, hoặc dấu hiệu ấy không còn nữa", "the case has no such finding, or has it no more")
)

var (
	textMayNotErase = text("chỉ người đứng đầu đơn vị đang giữ, hoặc giữ cuối cùng, được xóa dữ liệu cá nhân", "only the head of the unit that has the case, or had it last, may erase personal data")
	textNoneToErase = text("không còn dữ liệu cá nhân nào mang tên ấy", "no personal value of that name is left")
)

func textNotMaker(officer string) reasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return text("chỉ "+nameOf(officer)+" lấy lại được, là người vừa làm", "only "+nameOf(officer)+", who made it, may take it back")
	}
}

func textRanOut(at time.Time) i18n.Text {
	clock := at.Format("15:04")
	return text("một thời hạn đã hết lúc "+clock+", sau khi làm bước này; lấy lại thì hồ sơ thành trễ", "a time limit ran out at "+clock+", after the move was made; taking it back would make the case late")
}

func textEnded(m *procedure.Machine, c *Case) i18n.Text {
	t := m.State(c.State).Title
	return text("hồ sơ đã kết thúc: "+t.VI+"; tiếp nhận hồ sơ mới tiếp theo hồ sơ này nếu cần", "the case has ended: "+t.EN+"; open a case that follows it if need be")
}

// ContinuedReason returns the reason for CodeContinued with the given display names of
// both districts. Decide itself knows only their ids.
func ContinuedReason(district, by i18n.Text) i18n.Text {
	return text("«"+district.VI+"» nay thuộc «"+by.VI+"»; tiếp nhận hồ sơ mới ở đó", "«"+district.EN+"» is part of «"+by.EN+"» now; open new cases there")
}

func textStale(c *Case) i18n.Text {
	return i18n.Textf("hồ sơ đã thay đổi, nay ở bước ghi thứ %d; xem lại rồi làm", "the case has changed, it now stands at entry %d; look again, then act", c.Seq)
}

func textAutomatic(mv *procedure.Move) i18n.Text {
	return text("«"+mv.Title.VI+"» tự diễn ra, không ai làm thay", "«"+mv.Title.EN+"» takes itself; nobody makes it")
}

func textNoSuchMove(m *procedure.Machine, c *Case, event string) i18n.Text {
	t := m.State(c.State).Title
	return text("không có bước «"+event+"» ở «"+t.VI+"»", "there is no «"+event+"» in «"+t.EN+"»")
}

func textNotYours(m *procedure.Machine, by []string) i18n.Text {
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

func textSeparation(m *procedure.Machine, a action) reasonFunc {
	t := m.Event(a.event).Title
	return func(nameOf func(string) string) i18n.Text {
		return text(nameOf(a.person)+" đã làm «"+t.VI+"» trong hồ sơ này nên người khác phải làm bước này", nameOf(a.person)+" made «"+t.EN+"» in this case, so somebody else must make this move")
	}
}

func textAtMost(mv *procedure.Move) i18n.Text {
	return text(fmt.Sprintf("«%s» chỉ được làm %d lần", mv.Title.VI, mv.AtMost), fmt.Sprintf("«%s» may be made at most %d times", mv.Title.EN, mv.AtMost))
}

func (d *decider) textMissing(names []string) i18n.Text {
	var vi, en []string
	for _, name := range names {
		t := d.titleOf(name)
		vi, en = append(vi, t.VI), append(en, t.EN)
	}
	return text("còn thiếu: "+strings.Join(vi, ", "), "missing: "+strings.Join(en, ", "))
}

func textNotNeeded(what i18n.Text) i18n.Text {
	return text("bước này không nhận «"+what.VI+"», hoặc nêu hai lần", "this move takes no «"+what.EN+"», or it is given twice")
}

func textIllTyped(f *procedure.Field) i18n.Text {
	want := f.Type.Text()
	switch f.Type {
	case procedure.Enum:
		values := strings.Join(f.Values, ", ")
		want = text("một trong: "+values, "one of: "+values)
	case procedure.String:
		want = text(fmt.Sprintf("văn bản không quá %d byte", maxTextBytes), fmt.Sprintf("a text of at most %d bytes", maxTextBytes))
	}
	return text("«"+f.Title.VI+"» phải là "+want.VI, "«"+f.Title.EN+"» must be "+want.EN)
}

func textNoDocument(name string) i18n.Text {
	return text("thủ tục không có giấy tờ «"+name+"»", "the procedure has no document «"+name+"»")
}

func textPastDate(what i18n.Text) i18n.Text {
	return text("«"+what.VI+"» phải ở sau thời điểm này", "«"+what.EN+"» must lie ahead")
}

func textBadAmount(clock i18n.Text, x *procedure.Extension) i18n.Text {
	if x == nil {
		return text("bước này không gia hạn «"+clock.VI+"»", "this move does not extend «"+clock.EN+"»")
	}
	t := x.Limit.Text()
	return text("«"+clock.VI+"» chỉ được gia hạn nhiều nhất "+t.VI, "«"+clock.EN+"» may be extended by at most "+t.EN)
}

func textClockInactive(clock i18n.Text) i18n.Text {
	return text("thời hạn «"+clock.VI+"» không đang tính", "clock «"+clock.EN+"» is not on")
}

func textGuardFalse(mv *procedure.Move) i18n.Text {
	var when i18n.Text
	if mv.When != nil {
		when = mv.When.Text()
	}
	return text("«"+mv.Title.VI+"» chỉ làm được nếu "+when.VI, "«"+mv.Title.EN+"» is possible only if "+when.EN)
}

func textGuardError(cause string) i18n.Text {
	return text("không tính được điều kiện: "+cause, "a condition cannot be evaluated: "+cause)
}

func textUnbound(role i18n.Text) i18n.Text {
	return text("chưa có đơn vị nào nhận vai trò «"+role.VI+"»", "no unit is bound to role «"+role.EN+"»")
}

func textNotBound(unit, role i18n.Text) i18n.Text {
	return text("đơn vị «"+unit.VI+"» không nhận vai trò «"+role.VI+"»", "unit «"+unit.EN+"» is not bound to role «"+role.EN+"»")
}

func textNameOne(role i18n.Text) i18n.Text {
	return text("nhiều đơn vị nhận vai trò «"+role.VI+"»; nêu một đơn vị", "several units are bound to role «"+role.EN+"»; name one")
}

func textBadForward(unit i18n.Text) i18n.Text {
	if unit.IsZero() {
		return text("nêu đơn vị nhận", "name the unit that gets the case")
	}
	return text("không chuyển được cho «"+unit.VI+"»; nêu một đơn vị khác trong số được phép", "cannot forward to «"+unit.EN+"»; name another unit among those allowed")
}

func textClaimed(officer string) reasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return text("hồ sơ đã có "+nameOf(officer)+" nhận", "the case is claimed by "+nameOf(officer))
	}
}

func textBadAssignee(unit, role i18n.Text, present []string) reasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		now := textPresent(present, nameOf)
		return text("nêu một cán bộ có vai trò «"+role.VI+"» trong đơn vị «"+unit.VI+"»; "+now.VI, "name an officer with role «"+role.EN+"» in unit «"+unit.EN+"»; "+now.EN)
	}
}

func textNotServing(officer string) reasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return text(nameOf(officer)+" không có, hoặc không còn, vai trò nào ở địa phương này", nameOf(officer)+" has no role in this district, or no longer")
	}
}

func textAway(officer string, back time.Time, present []string) reasonFunc {
	day := back.Format("02/01/2006 15:04")
	return func(nameOf func(string) string) i18n.Text {
		now := textPresent(present, nameOf)
		return text(nameOf(officer)+" đang nghỉ, trở lại "+day+"; "+now.VI, nameOf(officer)+" is away until "+day+"; "+now.EN)
	}
}

func textPresent(present []string, nameOf func(string) string) i18n.Text {
	if len(present) == 0 {
		return text("hiện không có ai", "nobody is there now")
	}
	var names []string
	for _, officer := range present {
		names = append(names, nameOf(officer))
	}
	list := strings.Join(names, ", ")
	return text("đang có mặt: "+list, "there now: "+list)
}
