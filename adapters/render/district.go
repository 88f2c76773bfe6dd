package render

import (
	"cmp"
	"maps"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// districtsText describes each district in turn.
func districtsText(l view.Districts, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(l.Districts) == 0 {
		return p.Say("Chưa nạp địa phương nào.\n", "No district is loaded.\n")
	}
	p.WriteString(missingText(l.AsOf.Missing, lang))
	for i := range l.Districts {
		p.writeDistrict(&l.Districts[i])
	}
	return p.String()
}

func (p *Printer) writeDistrict(d *view.District) {
	p.Line("%s — %s %s, %s %d", d.Title+textIf(d.Title != d.District, " ("+d.District+")"), p.Say("lịch", "calendar"),
		d.Calendar, p.Say("sổ đăng ký đến mục", "register up to record"), d.Position)
	if len(d.Continues) > 0 {
		p.Line("%s %s", p.Say("Tiếp nối:", "Continues:"), joinTitles(d.Elsewhere, d.Continues))
	}
	if d.ContinuedBy != "" {
		p.Line("%s %s", p.Say("Nay thuộc:", "Part of:"), d.Elsewhere[d.ContinuedBy])
	}
	p.Line("%s", p.Say("Đơn vị:", "Units:"))
	var rows [][]string
	units := maps.Clone(d.Elsewhere)
	for _, u := range d.Units {
		units[u.ID] = u.Title
		rows = append(rows, []string{u.ID, u.Title + textIf(u.Head != nil, p.Say(" — trưởng: ", " — head: ")+titleOf(d.Names, deref(u.Head)))})
		for id, roles := range sortedByKey(u.Officers) {
			rows = append(rows, []string{"  " + id, textIf(d.Names[id] != "", d.Names[id]+": ") + joinTitles(d.Roles, roles)})
		}
		if vacancy := d.Vacancy(u.ID, p.Lang); vacancy != "" {
			rows = append(rows, []string{"  !", vacancy})
		}
	}
	p.Table("  ", 2, rows...)
	if len(d.Leave) > 0 {
		p.Line("%s", p.Say("Nghỉ phép:", "Leave:"))
	}
	for _, l := range d.Leave {
		p.Line(p.Say("  %s  %s đến %s%s%s", "  %s  %s to %s%s%s"), titleOf(d.Names, l.Officer),
			d.Zone.FormatDate(l.From), d.Zone.FormatDate(l.To), view.FormatSpans(l.Hours),
			textIf(l.Substitute != "", ", "+titleOf(d.Names, l.Substitute)+p.Say(" thay", " substitutes")))
	}
	for _, on := range d.Planned {
		p.Line("%s %s", p.Say("Có tệp chờ đến ngày", "A file is scheduled for"), d.Zone.FormatDate(on))
	}
	p.Line("%s", p.Say("Thủ tục:", "Procedures:"))
	for _, r := range d.Procedures {
		p.Line("  %s v%d  %s", r.Procedure, r.Version, r.Title)
		rows = nil
		for role, bound := range sortedByKey(r.Roles) {
			rows = append(rows, []string{"  " + titleOf(d.Roles, role), joinTitles(units, bound)})
		}
		p.Table("  ", 2, rows...)
		for _, s := range r.Tightened {
			p.Line("    %s %s", p.Say("rút ngắn", "shortened"), s)
		}
		for _, u := range r.Unverified {
			p.Line("    ! %s: %s", p.Say("chưa kiểm chứng", "unverified"), u)
		}
	}
	p.Line("")
}

// titleOf returns the title of name, or name itself if it has none.
func titleOf(titles map[string]string, name string) string { return cmp.Or(titles[name], name) }

// joinTitles lists the titles of names.
func joinTitles(titles map[string]string, names []string) string {
	return joinMapped(names, ", ", func(name string) string { return titleOf(titles, name) })
}

// districtFileText returns the file, under a comment that explains its base.
func districtFileText(f view.DistrictFile, lang i18n.Lang) string {
	return i18n.T("# Giữ dòng «base»: nhờ nó, nạp tệp không xóa thay đổi của người khác.\n",
		"# Keep the line «base», so that loading this file does not undo other people's changes.\n").In(lang) + f.File
}

// loadResultText summarises the changes of each district.
func loadResultText(l view.LoadResult, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, d := range l.Districts {
		switch {
		case d.DryRun:
			p.Line(p.Say("%s: chạy thử, chưa ghi gì; %s so với sổ đăng ký đến mục %d", "%s: dry run, nothing recorded; %s from the register up to record %d"),
				d.Title, p.Count(len(d.Changes), "thay đổi", "change", "changes"), d.Position)
		case d.On != nil:
			p.Line(p.Say("%s: tệp chờ đến ngày %s; khi đó mới ghi vào sổ đăng ký", "%s: the file is scheduled for %s and will be recorded then"),
				d.Title, d.Zone.FormatDate(*d.On))
		default:
			p.Line(p.Say("%s: %s, sổ đăng ký đến mục %d, lịch %s", "%s: %s, register up to record %d, calendar %s"),
				d.Title, p.Count(d.Records, "thay đổi", "change", "changes"), d.Position, d.Calendar)
		}
		for _, change := range d.Changes {
			p.Line("  %s", change)
		}
		for _, c := range d.Continued {
			p.Line(p.Say("  tiếp nối %s: %s", "  continues %s: %s"), c.Title, p.Count(c.Records, "thay đổi", "change", "changes"))
		}
		for _, r := range d.Reorganised {
			p.Line(p.Say("  hồ sơ %s: %s → %s", "  case %s: %s → %s"), r.Number, r.From.Label(), r.To.Label())
		}
		for _, m := range d.MovedDues {
			p.Line(p.Say("  hồ sơ %s đổi hạn. %s", "  case %s has a new due date. %s"), m.Number, m.Message)
		}
		for _, u := range d.Unattended {
			p.Line(p.Say("  hồ sơ %s: %s", "  case %s: %s"), u.Number, u.Message)
		}
		for _, w := range d.Warnings {
			p.Line(p.Say("  cảnh báo: %s", "  warning: %s"), w)
		}
	}
	return p.String()
}
