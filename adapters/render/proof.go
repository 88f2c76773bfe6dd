package render

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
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
	p.Line(p.Say("Đã chứng minh: niêm phong của %s có %s sau đây của hồ sơ %s (%s, phiên bản %d).",
		"Proved: a seal of %s covers the following %s of case %s (%s, version %d)."),
		v.District, p.Count(len(v.Entries), "mục", "entry", "entries"), v.Number, v.Procedure, v.Version)
	for _, e := range v.Entries {
		p.Line("%3d  %s  %s", e.Seq, view.FormatTime(e.At, v.Zone), p.describeVerified(&e, v.Zone))
		for name, value := range sortedByKey(e.Values) {
			p.Line("       %s: %q", name, value)
		}
	}
	if v.Received != nil {
		p.Line(p.Say("Người giữ niêm phong đã nhận niêm phong này lúc %s.", "The witness received this seal at %s."), view.FormatTime(*v.Received, v.Zone))
	} else {
		p.Line(p.Say("Ai cũng tạo được một niêm phong. Niêm phong này chỉ có giá trị nếu người giữ niêm phong cũng có nó, hoặc biết khóa của nó:",
			"Anybody can make a seal. This one counts only if a witness has it too, or knows its key:"))
		p.Line("  %d %s\n  %s", v.Size, v.Root, v.Key)
	}
	if v.AfterRestore {
		p.Line("%s", p.Say("Chú ý: niêm phong này có sau một lần khôi phục dữ liệu. Các mục trên có thể khác với các mục đã được niêm phong trước đó.",
			"Note: this seal is from after a restore. These entries may differ from those that were sealed before it."))
	}
	p.Line("%s", p.Say("Chứng minh này không cho biết hồ sơ có còn mục nào sau đó hay không.", "A proof does not show that the case has no later entries."))
	return p.String()
}

func (p *Printer) describeVerified(e *view.VerifiedEntry, at calendar.Zone) string {
	parts := []string{strings.TrimSpace(string(e.Kind)+" "+e.Event) + textIf(e.Actor != "", p.Say(" bởi ", " by ")+e.Actor)}
	if e.Channel == casefile.ChannelCommandLine {
		parts = append(parts, p.Say("từ dòng lệnh", "from the command line"))
	}
	if e.Service != "" {
		parts = append(parts, p.Say("qua dịch vụ ", "via the service ")+e.Service)
	}
	parts = append(parts, p.Say("bước ", "state ")+e.State+textIf(e.Unit != "", p.Say(" tại ", " at ")+e.Unit))
	if e.Due != nil {
		parts = append(parts, p.Say("hạn ", "due ")+view.FormatDue(*e.Due, at))
	}
	return strings.Join(parts, "; ")
}
