package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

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
		textIf(c.ForAudit, p.Say("; không kèm dữ liệu cá nhân của người nộp, giấy tờ, khóa bí mật", "; without personal values, attachments or secrets")))
	if c.IsRepeat {
		p.Line("%s", p.Say("Bản sao này đã được khôi phục từ trước; không ghi gì thêm.", "This backup had been restored already; nothing was changed."))
	}
	for _, e := range c.Epochs {
		p.Line("%s: %s.", e.District, e.Message().In(lang))
	}
	if c.Missing > 0 {
		p.Line(p.Say("Bản sao thiếu %s: không có tệp trong thư mục giấy tờ.",
			"The copy is missing %s: no file in the attachments folder."), p.Count(int(c.Missing), "giấy tờ", "document", "documents"))
	}
	return p.String()
}
