package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// casesText returns the page as a table.
func casesText(l view.Cases, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(l.AsOf.Missing, lang))
	var rows [][]string
	switch {
	case len(l.Cases) == 0 && l.IsWorklist:
		return p.Say("Không có việc nào.\n", "There is nothing to do.\n")
	case len(l.Cases) == 0:
		return p.String() + p.Say("Không có hồ sơ nào.\n", "There are no cases.\n")
	case l.IsWorklist:
		rows = p.taskRows(l.Cases)
	default:
		rows = p.caseRows(l.Cases)
	}
	p.Table("", len(rows[0]), rows...)
	for i := range l.Cases {
		p.writeDoubt(l.Cases[i].Number, l.Cases[i].Doubt)
	}
	if l.Sample != nil {
		p.Line("%s", l.Sample.Message().In(lang))
	}
	if l.Next != nil {
		p.Line(p.Say("Còn nữa, sau %q", "More results after %q"), *l.Next)
	}
	return p.String()
}

func (p *Printer) caseRows(list []view.ListedCase) [][]string {
	rows := [][]string{{
		p.Say("HỒ SƠ", "CASE"), p.Say("ĐỊA PHƯƠNG", "DISTRICT"), p.Say("THỦ TỤC", "PROCEDURE"),
		p.Say("TRẠNG THÁI", "STATE"), p.Say("NGƯỜI XỬ LÝ", "HOLDER"), p.Say("HẠN", "DUE"),
	}}
	named := slices.ContainsFunc(list, func(c view.ListedCase) bool { return c.Applicant != "" })
	if named {
		rows[0] = slices.Insert(rows[0], 1, p.Say("NGƯỜI NỘP", "APPLICANT"))
	}
	for i := range list {
		c := &list[i].Case
		state := truncate(c.StateTitle, 40)
		if c.External != nil {
			state += " [" + c.External.System + "]"
		}
		rows = append(rows, []string{c.Number, c.DistrictTitle, truncate(c.Title, 40) + textIf(c.Subject != "", ": "+truncate(c.Subject, 40)), state, holderCell(c) + p.absenceNote(c), p.dueCell(c)})
		if named {
			rows[i+1] = slices.Insert(rows[i+1], 1, list[i].Applicant)
		}
	}
	return rows
}

func (p *Printer) taskRows(list []view.ListedCase) [][]string {
	rows := [][]string{{
		p.Say("HẠN", "DUE"), p.Say("HỒ SƠ", "CASE"), p.Say("THỦ TỤC", "PROCEDURE"), p.Say("VIỆC", "DUTY"), p.Say("VÌ SAO", "WHY"),
	}}
	for i := range list {
		c := &list[i]
		duty := cmp.Or(deref(c.Duty), c.StateTitle)
		rows = append(rows, []string{p.dueCell(&c.Case), c.Number, truncate(c.Title, 40) + textIf(c.Subject != "", ": "+truncate(c.Subject, 40)), duty, p.whyCell(c)})
	}
	return rows
}

func (p *Printer) whyCell(c *view.ListedCase) string {
	var parts []string
	if deref(c.Why) != view.WhyAsked {
		parts = append(parts, p.whyListed(c))
	}
	if c.Confirms {
		parts = append(parts, p.Say("có đề nghị sửa sai sót chờ xác nhận", "a correction needs confirmation"))
	}
	if c.Asked && !slices.ContainsFunc(c.Prompts, func(x view.Prompt) bool { return x.Kind == casefile.Asked }) {
		parts = append(parts, p.Say("có dấu hiệu chờ trả lời", "a finding needs an answer"))
	}
	for _, x := range c.Prompts {
		parts = append(parts, x.Message)
	}
	return strings.Join(parts, "; ")
}

func (p *Printer) whyListed(c *view.ListedCase) string {
	switch deref(c.Why) {
	case view.WhyHeld:
		return p.Say("đang xử lý", "yours")
	case view.WhyUnclaimed:
		return p.Say("chưa phân công", "not claimed")
	case view.WhyWaiting:
		return p.Say("chờ nơi khác", "waiting on others")
	case view.WhyVacant:
		if c.Holder.LacksReader {
			return p.Say("khuyết: cần cho một người ở đó tiếp cận hồ sơ", "vacant: admit a reader who can claim it")
		}
		return p.Say("khuyết: quản trị viên cần thêm cán bộ", "vacant: an administrator must add an officer")
	case view.WhyAbsent:
		return c.Holder.OfficerLabel() + p.absenceNote(&c.Case)
	case view.WhyListed:
		return p.Say("theo danh sách của hệ thống chính thức", "listed by an official system")
	}
	return p.Say("thay ", "for ") + c.ForName
}
