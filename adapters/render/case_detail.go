package render

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// personalValuesText returns one line per value.
func personalValuesText(v view.PersonalValues, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Table("", 2, mapSlice(v.Values, valueRow)...)
	return p.String()
}

func valueRow(v view.Value) []string { return []string{v.Title + ":", v.Value} }

// caseDetailText starts with the holder, duty and deadline, and ends with the journal.
func caseDetailText(v view.CaseDetail, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if v.External != nil {
		p.writeExternal(&v)
		return p.String()
	}
	p.Line("%s — %s (%s)", v.Number, v.Title, v.DistrictTitle)
	rows := p.summaryRows(&v.Case)
	if v.Key != "" {
		rows = append(rows, []string{p.Say("Mã tham chiếu:", "Key:"), v.Key})
	}
	if v.Progress != nil && v.Progress.Why != "" {
		rows = append(rows, []string{p.Say("Lý do:", "Reason:"), v.Progress.Why})
	}
	if v.Applicant != "" {
		rows = append(rows, []string{p.Say("Người nộp:", "Applicant:"), v.Applicant})
	}
	if len(v.Readers) > 0 {
		rows = append(rows, []string{p.Say("Được tiếp cận:", "Readers:"), joinMapped(v.Readers, ", ", func(r view.Person) string { return r.Name })})
	}
	rows = append(rows, []string{
		p.Say("Ngày tiếp nhận:", "Received:"), view.FormatTime(*v.Received, v.Zone) + " (" + p.Count(v.AgeDays, "ngày", "day", "days") + ")",
	})
	p.Table("", 2, slices.Concat(rows, p.clockRows(&v), p.documentRows(&v), p.familyRows(&v))...)
	p.writeDoubt("", v.Doubt)
	if text := v.DeliveryText(); !text.IsZero() {
		p.Line("%s.", text.In(lang))
	}
	p.writeFields(&v)
	p.writePending(&v)
	p.writeNext(&v)
	p.writeFindings(&v)
	for _, x := range v.Cycles {
		p.Line("%s %s: %s", p.Say("Người nộp không thể có", "The applicant cannot get"), x.DocumentTitle, x.Message)
	}
	p.writeHolderTimes(&v)
	p.Line("%s", p.Say("Nhật ký:", "Journal:"))
	p.writeJournal(v.Journal, v.Zone)
	return p.String()
}

// writeFields lists the values, except the applicant's name, which stands above.
func (p *Printer) writeFields(v *view.CaseDetail) {
	fields := slices.DeleteFunc(slices.Clone(v.Fields), func(f view.Value) bool { return f.IsPersonal && f.Value == v.Applicant })
	if len(fields) > 0 {
		p.Line("%s", p.Say("Nội dung đã khai:", "Values:"))
	}
	p.Table("  ", 2, mapSlice(fields, valueRow)...)
}

// writePending says which correction waits for whom.
func (p *Printer) writePending(v *view.CaseDetail) {
	if x := v.Pending; x != nil {
		heads := strings.Join(mapSlice(x.Confirmers, func(head view.Person) string { return head.Name }), ", ")
		p.Line(p.Say("Chờ %s xác nhận:", "Waiting for %s to confirm:"), cmp.Or(heads, p.Say("người đứng đầu", "a head")))
		p.Line("  %s%s", x.Message, textIf(x.Reason != "", " — "+x.Reason))
	}
}

// writeNext lists the moves that somebody may still make, and who: first those that the reader can.
func (p *Printer) writeNext(v *view.CaseDetail) {
	write := func(isPossible bool, heading string) {
		var rows [][]string
		for i := range v.Next {
			if n := &v.Next[i]; !n.IsSpent && n.Possible == isPossible && !casefile.IsCorrection(n.Event) {
				needs := textIf(len(n.Needs) > 0, " ["+strings.Join(n.Needs, ", ")+"]")
				rows = append(rows, []string{n.Event, n.Title + textIf(len(n.ByTitles) > 0, " — "+strings.Join(n.ByTitles, "; ")) + needs})
			}
		}
		if len(rows) > 0 {
			p.Line("%s", heading)
		}
		p.Table("  ", 2, rows...)
	}
	write(true, p.Say("Có thể làm tiếp:", "Next:"))
	write(false, p.Say("Việc của người khác, hoặc chưa làm được:", "For others, or not possible now:"))
}

// writeFindings writes the item and the praise, if there are any.
func (p *Printer) writeFindings(v *view.CaseDetail) {
	if item := v.Item; item != nil {
		p.Line("%s", p.Say("Dấu hiệu cần kiểm tra:", "Findings (not a verdict):"))
		p.Line("  %s: %s (%s)", item.Title, item.Message, p.citations(item.Entries))
		p.writeItem(item, "    ", v.Zone)
	}
	praise := slices.DeleteFunc(slices.Clone(v.Findings), func(f view.Finding) bool { return !f.IsPraise() })
	if len(praise) > 0 {
		p.Line("%s", p.Say("Biểu dương:", "Well done:"))
	}
	for _, f := range praise {
		p.Line("  %s: %s (%s)", f.Title, f.Message, p.citations(f.Entries))
	}
}

// writeHolderTimes writes the table of working time by holder. It rounds the running sum, so
// that the minutes shown add up to the total.
func (p *Printer) writeHolderTimes(v *view.CaseDetail) {
	if len(v.Holders) == 0 {
		return
	}
	p.Line("%s", p.Say("Thời gian làm việc theo nơi xử lý (giờ:phút):", "Working time by holder (hours:minutes):"))
	rows := [][]string{{
		p.Say("ĐƠN VỊ", "UNIT"), p.Say("CÔNG CHỨC", "OFFICER"), p.Say("XỬ LÝ", "WORKED"),
		p.Say("CHỜ NƠI KHÁC", "WAITED ON OTHERS"), p.Say("CỘNG", "TOTAL"),
	}}
	var sum, shown int64
	minutes := func(part int64) time.Duration {
		sum += part
		n := (sum+microsPerMinute/2)/microsPerMinute - shown
		shown += n
		return time.Duration(n) * time.Minute
	}
	row := func(unit, officer string, worked, waited time.Duration) {
		rows = append(rows, []string{unit, officer, FormatHours(worked), FormatHours(waited), FormatHours(worked + waited)})
	}
	var allWorked, allWaited time.Duration
	for _, h := range v.Holders {
		officer := cmp.Or(h.OfficerName, deref(h.Officer), p.Say("chưa phân công", "not claimed"))
		worked := minutes(h.Worked)
		waited := minutes(h.Waited)
		row(h.UnitTitle, officer, worked, waited)
		allWorked, allWaited = allWorked+worked, allWaited+waited
	}
	row(p.Say("Cộng", "Total"), "", allWorked, allWaited)
	p.Table("  ", 2, rows...)
}

const microsPerMinute = int64(time.Minute / time.Microsecond)

func (p *Printer) clockRows(v *view.CaseDetail) (rows [][]string) {
	for _, k := range v.Clocks {
		text := p.Say("đã kết thúc", "stopped")
		switch {
		case k.Running && k.Paused:
			text = p.Say("tạm dừng", "paused")
		case k.Running && k.Due != nil:
			text = p.Say("đến ", "until ") + view.FormatDue(*k.Due, v.Zone) + view.ProvisionalNote(k.Provisional).In(p.Lang)
		case k.Running:
			text = p.Say("đang tính, chưa có hạn", "running, no due date yet")
		}
		if k.Target != nil {
			text += p.Say("; địa phương: ", "; district: ") + view.FormatDue(*k.Target, v.Zone)
		}
		if k.Promised != nil {
			text += p.Say("; hẹn lại: ", "; promised: ") + view.FormatDue(*k.Promised, v.Zone)
		}
		text += textIf(k.Overdue, p.Say(" — quá hạn", " — overdue"))
		rows = append(rows, []string{p.Say("Thời hạn:", "Limit:"), cmp.Or(k.Title, k.Name) + ": " + text})
	}
	return rows
}

// familyRows returns rows for the parent, the children, the predecessor and the followers.
func (p *Printer) familyRows(v *view.CaseDetail) (rows [][]string) {
	if v.Parent != nil {
		rows = append(rows, []string{p.Say("Hồ sơ mẹ:", "Parent case:"), v.Number[:max(0, strings.LastIndex(v.Number, "."))]})
	}
	for _, ch := range v.Children {
		end := p.Say("đang giải quyết", "open")
		if ch.Outcome != nil {
			end = p.keyword(*ch.Outcome)
		}
		if ch.Vacant {
			end = p.Say("chưa có người nhận được; hãy báo quản trị viên của địa phương ấy", "nobody there can claim it; tell that district's administrator")
		}
		rows = append(rows, []string{
			p.Say("Hồ sơ thành phần:", "Child case:"), cmp.Or(ch.Title, ch.Name) + " " + ch.Number + " (" + ch.DistrictTitle + "): " + end,
		})
	}
	if v.Follows != nil && v.Numbers[*v.Follows] != "" { // the reader may not see that case
		rows = append(rows, []string{
			p.Say("Tiếp nối:", "Follows:"), v.Numbers[*v.Follows] +
				textIf(v.Recognised, p.Say(" (nhận ra qua người nộp)", " (matched by applicant)")),
		})
	}
	for _, id := range v.Followers {
		rows = append(rows, []string{p.Say("Có tiếp:", "Followed by:"), v.Numbers[id]})
	}
	return rows
}

// documentRows returns one row that lists the documents, or none.
func (p *Printer) documentRows(v *view.CaseDetail) (rows [][]string) {
	var names []string
	for _, d := range v.Documents {
		about := strings.Join(mapSlice(d.Files, func(f view.CaseFile) string { return f.Ref + textIf(f.Name != nil, ": "+deref(f.Name)) }), ", ")
		switch {
		case d.OnPaper:
			about = d.Name + p.Say(", nhận bản giấy", ", received on paper")
		case d.Erased:
			about = d.Name + p.Say(", đã xóa", ", erased")
		case d.Size == nil:
			about = d.Name + p.Say(", không có tệp ở đây", ", no file here")
		}
		names = append(names, d.Title+" ("+about+")")
	}
	if len(names) > 0 {
		rows = append(rows, []string{p.Say("Giấy tờ:", "Documents:"), strings.Join(names, "; ")})
	}
	return rows
}
