package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// auditText returns the verdict, the totals, the fingerprint and the findings, or the first discrepancy.
func auditText(v view.Audit, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", v.Verdict.In(lang))
	if b := v.FirstDiscrepancy; b != nil {
		if b.Number != "" {
			p.Line("  "+p.Say("mã nội bộ: %s", "internal id: %s"), b.Case)
		}
		return p.String()
	}
	p.Line("%s: %s.", p.Say("Đã kiểm tra", "Checked"), strings.Join(p.auditTotals(v), ", "))
	p.Line("%s: %s", p.Say("Dấu đối chiếu", "Fingerprint"), ShortFingerprint(v.Fingerprint))
	if m := v.FirstMissingPaper; m != nil {
		p.Line(p.Say("Giấy tờ đầu tiên không có tệp: hồ sơ %s, mục %d: %s", "First document without a file: case %s, entry %d: %s"),
			m.Number, m.Seq, m.Message.In(lang))
	}
	list := func(heading string, all []view.AuditFinding) {
		for i, f := range all {
			p.Line("%s  %s: %s", textIf(i == 0, heading+"\n"), f.District, f.Message.In(lang))
		}
	}
	list(p.Say("Cần giải trình:", "To be explained:"), v.Findings)
	list(p.Say("Để biết:", "For information:"), v.Notes)
	return p.String()
}

// auditTotals counts what was audited, and what was not available to check.
func (p *Printer) auditTotals(v view.Audit) []string {
	totals := []string{p.Cases(int(v.Cases)), p.Count(int(v.Entries), "mục nhật ký", "entry", "entries")}
	add := func(n int64, vi, one, many string) {
		if n > 0 {
			totals = append(totals, p.Count(int(n), vi, one, many))
		}
	}
	add(v.Lists, "danh sách", "list", "lists")
	add(v.MissingPapers, "giấy tờ không có tệp ở đây", "document with no file here", "documents with no file here")
	add(v.Erased, "dữ liệu cá nhân đã xóa", "personal value erased", "personal values erased")
	add(v.Withheld, "dữ liệu cá nhân không có trong bản sao này",
		"personal value left out of this copy", "personal values left out of this copy")
	return totals
}

// ShortFingerprint returns the first 80 bits of a hex fingerprint, in groups that can be read
// out over the telephone. That is too many to match by chance or by search.
func ShortFingerprint(fingerprint string) string {
	var groups []string
	for i := 0; i+4 <= min(20, len(fingerprint)); i += 4 {
		groups = append(groups, fingerprint[i:i+4])
	}
	return strings.Join(groups, " ")
}

// databaseText returns one line, and one more for each warning. Alarms come first.
func databaseText(d view.Database, lang i18n.Lang) string {
	p := NewPrinter(lang)
	clock := p.Say("giờ thật", "real time")
	if d.VirtualClock {
		clock = p.Say("đồng hồ ảo", "a virtual clock")
	}
	var alarms, advice []string
	for _, s := range d.Warnings {
		if s.IsAlarm {
			alarms = append(alarms, s.Message.In(lang))
		} else {
			advice = append(advice, s.Message.In(lang))
		}
	}
	if len(alarms) > 0 {
		p.Line(p.Say("%s đã có đủ bảng, %s, nhưng CẦN XỬ LÝ NGAY:", "%s has its tables, %s, but NEEDS ATTENTION NOW:"), d.DB, clock)
	} else {
		p.Line(p.Say("%s sẵn sàng, %s", "%s is ready, %s"), d.DB, clock)
	}
	for _, line := range alarms {
		p.Line("  %s", line)
	}
	if len(advice) > 0 {
		p.Line("%s", p.Say("Nên chỉnh ở máy chủ:", "Recommended server settings:"))
	}
	for _, line := range advice {
		p.Line("  %s", line)
	}
	return p.String()
}

// backupText returns one line, and more for epochs and missing papers.
func backupText(c view.Backup, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line(p.Say("%s: %s, %s, như lúc %s%s; đã đọc lại.", "%s: %s, %s, as of %s%s; verified by reading back."), c.To, p.Cases(int(c.Cases)),
		p.Count(int(c.Entries), "mục nhật ký", "entry", "entries"), formatAsOf(c.At, c.Zone),
		textIf(c.ForAudit, p.Say("; không kèm dữ liệu cá nhân của người nộp, giấy tờ, khóa bí mật", "; without personal values, papers or secrets")))
	if c.IsRepeat {
		p.Line("%s", p.Say("Bản sao này đã được khôi phục từ trước; không ghi gì thêm.", "This backup had been restored already; nothing was changed."))
	}
	for _, e := range c.Epochs {
		p.Line("%s: %s.", e.District, e.Message().In(lang))
	}
	if c.Missing > 0 {
		p.Line(p.Say("Bản sao thiếu %s: không có tệp trong thư mục giấy tờ.",
			"The copy is missing %s: no file in the papers folder."), p.Count(int(c.Missing), "giấy tờ", "document", "documents"))
	}
	return p.String()
}

// exportText returns one line.
func exportText(e view.Export, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s, %s", e.File, p.Cases(e.Cases), p.Count(e.Events, "sự kiện", "event", "events"))
	return p.String()
}
