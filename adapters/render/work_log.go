package render

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// workLogText returns the totals, then each piece of work with its dates.
func workLogText(v view.WorkLog, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s, %s: %s", cmp.Or(v.OfficerName, v.Officer), p.Say("tháng "+v.Month[5:]+"/"+v.Month[:4], "month "+v.Month),
		p.Count(v.Count, "sản phẩm công việc", "work item", "work items"))
	if v.Count == 0 {
		return p.String()
	}
	p.Line("%s %d, %s %d, %s %d", p.Say("Đúng hạn", "On time"), v.InTime, p.Say("trễ hạn", "late"),
		v.Late, p.Say("không quy định thời hạn", "no due date"), v.NoDue)
	if v.LateBefore > 0 {
		p.Line(p.Say("Đã quá hạn từ trước khi nhận: %d", "Already late when received: %d"), v.LateBefore)
	}
	rows := [][]string{{
		p.Say("THỦ TỤC", "PROCEDURE"), p.Say("CÔNG VIỆC", "WORK"), p.Say("SỐ LƯỢNG", "COUNT"),
		p.Say("ĐÚNG HẠN", "ON TIME"), p.Say("TRỄ HẠN", "LATE"),
	}}
	for _, k := range v.Kinds {
		rows = append(rows, []string{k.Title, k.Did, FormatCount(k.Count), FormatCount(k.InTime), FormatCount(k.Late)})
	}
	p.Line("")
	p.Table("", 2, rows...)
	rows = [][]string{{
		p.Say("HỒ SƠ", "CASE"), p.Say("CÔNG VIỆC", "WORK"), p.Say("NHẬN", "RECEIVED"), p.Say("HẠN", "DUE"), p.Say("XONG", "DONE"), "",
	}}
	for _, x := range v.Items {
		due, progress := "-", ""
		if x.Due != nil {
			due = view.FormatDue(*x.Due, x.Zone) + view.ProvisionalNote(x.DueIsProvisional).In(lang)
		}
		switch {
		case x.LateBefore:
			progress = p.Say("trễ hạn, đã quá hạn khi nhận", "late, already when received")
		case x.Late:
			progress = p.Say("trễ hạn", "late")
		}
		if x.For != nil {
			progress = strings.TrimPrefix(progress+", "+p.Say("làm thay ", "for ")+cmp.Or(x.ForName, *x.For), ", ")
		}
		rows = append(rows, []string{x.Number, x.Did, view.FormatTime(x.Received, x.Zone), due, view.FormatTime(x.Done, x.Zone), progress})
	}
	p.Line("")
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
