package render

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// proofFileText returns one line.
func proofFileText(f view.ProofFile, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line(p.Say("%s: hồ sơ %s, %s, %s", "%s: case %s, %s, %s"), f.File, f.Number,
		p.Count(f.Entries, "mục nhật ký", "entry", "entries"), p.Count(f.Values, "dữ liệu cá nhân", "personal value", "personal values"))
	return p.String()
}

// proofCheckText returns what the proof shows and what it does not, or why it fails.
func proofCheckText(v view.ProofCheck, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if !v.OK {
		p.Line(p.Say("SAI: %s", "MISMATCH: %s"), v.Message.In(lang))
		return p.String()
	}
	p.Line(p.Say("Đã chứng minh: niêm phong của %s có %s sau đây của hồ sơ %s.", "Proved: a seal of %s covers the following %s of case %s."),
		v.District, p.Count(len(v.Entries), "mục", "entry", "entries"), v.Number)
	c := v.Case[lang]
	p.writeProvedCase(&c)
	p.Line("%s", p.Say("Nhật ký:", "Journal:"))
	for i := range c.Journal {
		p.writeJournal(c.Journal[i:i+1], v.Zone)
		for name, value := range sortedByKey(v.Entries[i].Values) {
			p.Line("         %s: %q", c.Titles[name], value)
		}
	}
	p.Line("")
	if v.Received != nil {
		p.Line(p.Say("Người giữ niêm phong đã nhận niêm phong này lúc %s.", "The witness received this seal at %s."), view.FormatTime(*v.Received, v.Zone))
	} else {
		p.Line(p.Say("Ai cũng tạo được một niêm phong. Niêm phong này chỉ có giá trị nếu người giữ niêm phong cũng có nó, hoặc biết khóa của nó:",
			"Anyone can make a seal. Trust this seal only if a witness also has it, or knows its key:"))
		p.Line("  %d %s\n  %s", v.Size, v.Root, v.Key)
	}
	if v.AfterRestore {
		p.Line("%s", p.Say("Chú ý: niêm phong này có sau một lần khôi phục dữ liệu. Các mục trên có thể khác với các mục đã được niêm phong trước đó.",
			"Note: this seal is from after a restore. These entries may differ from those that were sealed before it."))
	}
	p.Line("%s", p.Say("Chứng minh này không cho biết hồ sơ có còn mục nào sau đó hay không.", "A proof does not show that the case has no later entries."))
	return p.String()
}

// writeProvedCase writes the head of a case as caseDetailText does, with the length and legal basis of each time limit.
func (p *Printer) writeProvedCase(c *view.ProvedCase) {
	p.Line(p.Say("\n%s — %s, phiên bản %d, tính đến %s", "\n%s — %s, version %d, as of %s"), c.Number, c.Title, c.Version, view.FormatTime(c.At, c.Zone))
	rows := append(p.summaryRows(&c.Case), []string{p.Say("Ngày tiếp nhận:", "Received:"), view.FormatTime(*c.Received, c.Zone)})
	basis := func(provisions []string) {
		for i, provision := range provisions {
			rows = append(rows, []string{textIf(i == 0, p.Say("Căn cứ:", "Legal basis:")), provision})
		}
	}
	for _, k := range c.Limits {
		text := textIf(k.Length != "", k.Length+" ") + p.Say("từ ", "from ") + view.FormatTime(k.Started, c.Zone)
		if k.Due != nil {
			text += p.Say("; hạn ", "; due ") + view.FormatDue(*k.Due, c.Zone)
		}
		if k.First != nil && (k.Due == nil || !k.First.Equal(*k.Due)) {
			text += p.Say("; hạn ban đầu ", "; first due ") + view.FormatDue(*k.First, c.Zone)
		}
		if k.Stopped != nil {
			text += p.Say("; kết thúc ", "; stopped ") + view.FormatTime(*k.Stopped, c.Zone)
		}
		text += textIf(k.Paused, p.Say("; tạm dừng", "; paused")) + textIf(k.Overdue, p.Say(" — quá hạn", " — overdue"))
		rows = append(rows, []string{p.Say("Thời hạn:", "Limit:"), k.Title + ": " + text})
		basis(k.Basis)
	}
	if !slices.ContainsFunc(c.Limits, func(k view.ProvedLimit) bool { return len(k.Basis) > 0 }) {
		basis(c.Basis)
	}
	p.Table("", 2, rows...)
	if !c.IsWorded {
		p.Line("%s", p.Say("Tệp này không có lời văn của thủ tục, nên không có tên gọi và căn cứ pháp lý.",
			"This file lacks the texts of the procedure, so it shows no titles and no legal basis."))
	}
	p.writeHolderTimes(&c.CaseDetail)
}
