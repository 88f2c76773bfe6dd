package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// tokenText returns only the secret, so that a script can use the output as it is.
func tokenText(t view.Token, _ i18n.Lang) string { return t.Secret + "\n" }

// tokensText returns a table with one row per token.
func tokensText(v view.Tokens, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(v.Tokens) == 0 {
		p.Line("%s", p.Say("Chưa có khóa truy cập nào.", "There are no tokens."))
		return p.String()
	}
	rows := Table{{
		p.Say("Mã", "ID"), p.Say("Công chức", "Officer"), p.Say("Địa phương", "District"), p.Say("Cấp ngày", "Issued"), p.Say("Dùng đến", "Valid until"),
	}}
	for _, t := range v.Tokens {
		until := view.FormatTime(t.Until, t.Zone) + textIf(t.IsSuspended, p.Say(" (tạm ngừng)", " (suspended)"))
		rows.Row(t.ID, textIf(t.Service != nil, p.Say("dịch vụ ", "service "))+t.Name, t.DistrictTitle, view.FormatTime(t.Made, t.Zone), until)
	}
	p.Table("", len(rows[0]), rows...)
	for _, t := range v.Tokens {
		if t.Service != nil {
			p.Line("%s (%s): %s", t.Name, t.ID, t.Service.Describe(lang))
		}
	}
	return p.String()
}

// invitationText returns only the link, so that it can be forwarded as it is.
func invitationText(v view.Invitation, _ i18n.Lang) string { return v.Address + "\n" }

// reachLabels holds the label of each reach of a right.
var reachLabels = map[string]i18n.Text{
	"none":       {VI: "–", EN: "–"},
	"own":        {VI: "của mình", EN: "their own"},
	"units":      {VI: "của đơn vị mình", EN: "their units'"},
	"district":   {VI: "cả địa phương", EN: "the whole district"},
	"districts":  {VI: "của mọi địa phương", EN: "every district"},
	"procedure":  {VI: "theo quy trình", EN: "per the procedure"},
	"everywhere": {VI: "có", EN: "yes"},
}

// rightsText returns the table, with a note on where rights apply.
func rightsText(v view.Rights, lang i18n.Lang) string {
	p := NewPrinter(lang)
	label := func(reach string) string { return reachLabels[reach].In(lang) }
	rows := Table{{
		"", p.Say("Công chức", "Officer"), p.Say("Người đứng đầu đơn vị", "Head of unit"), p.keyword("auditor"), p.keyword("administrator"),
	}}
	for _, r := range v.Rights {
		rows.Row(r.Title, label(r.Officer), label(r.Head), label(r.Auditor), label(r.Administrator))
	}
	p.Table("", len(rows[0]), rows...)
	p.Line("")
	p.Line("%s", p.Say("Mỗi người chỉ có quyền ở địa phương nơi mình giữ vị trí, và mất quyền khi thôi giữ. Người kiểm tra và quản trị viên là các vai trò auditor, administrator trong tệp địa phương; có thể giao cho đơn vị của nơi khác.",
		"Rights apply in the district where a person holds a post, and end with that post. Auditors and administrators are the roles auditor and administrator in the district file, which may assign them to a unit of another district."))
	return p.String()
}
