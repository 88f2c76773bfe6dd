package view

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// Watched marks a case as a dossier of an official system, which alone can move it.
type Watched struct {
	System string        `json:"system"` // the name of the system of record
	Code   string        `json:"code"`   // the dossier's code in that system
	Listed calendar.Date `json:"listed"` // the date of the latest list that includes it

	// Doubts are the reasons not to believe what the latest list says of it. A dossier that is
	// doubted is never overdue.
	Doubts []string `json:"doubts,omitempty"`
	// Origin says where an overdue dossier became late, if that was not with its holder.
	Origin string `json:"origin,omitempty"`

	// Applicant is the applicant's name. It is omitted unless it was stored and the caller may read
	// it.
	Applicant string `json:"applicant,omitempty"`
	// Phone is the applicant's phone number. It is omitted unless it was stored and the caller may
	// read it.
	Phone string `json:"phone,omitempty"`
}

// The outcomes of watched dossiers. Lists show no more than that.
const (
	OutcomeEnded    = "ended"    // its status says that it has ended
	OutcomeUnlisted = "unlisted" // it was open, and the latest list does not name it
)

// ListRow is a watched dossier as one day's list shows it.
type ListRow struct {
	Day     calendar.Date `json:"day"`     // the date of the list
	Unit    string        `json:"unit"`    // the holding unit, in the list's words; may be empty
	Officer string        `json:"officer"` // the officer, in the list's words; may be empty
	Status  string        `json:"status"`  // the status, in the list's words; may be empty
	Due     watch.Moment  `json:"due"`     // the due that the list gives; empty if it gives none
}

// writeWatched describes a watched dossier, which has list rows instead of a journal.
func (v *CaseDetail) writeWatched(p *Printer) {
	p.Line("%s — %s (%s)", v.Title, v.ID, v.DistrictTitle)
	rows := append([][]string{{p.Say("Hệ thống chính thức:", "Official system:"), v.Watched.System}}, v.summaryRows(p)...)
	if who := strings.TrimSpace(v.Watched.Applicant + " " + v.Watched.Phone); who != "" {
		rows = append(rows, []string{p.Say("Người nộp:", "Applicant:"), who})
	}
	if v.Watched.Origin != "" {
		rows = append(rows, []string{p.Say("Nơi phát sinh trễ:", "Where it became late:"), v.Watched.Origin})
	}
	for _, doubt := range v.Watched.Doubts {
		rows = append(rows, []string{p.Say("Đáng ngờ:", "In doubt:"), doubt})
	}
	p.Table("", 2, rows...)
	p.Line("%s", p.Say("Ở đây chỉ theo dõi: không lệnh nào chuyển được hồ sơ này, hãy xử lý trên hệ thống chính thức.",
		"This dossier is only tracked here: no command can move it. Process it in the official system."))
	if len(v.Findings) > 0 {
		p.Line("%s", p.Say("Dấu hiệu cần kiểm tra, suy ra từ danh sách:", "Signs to check, inferred from lists (not a verdict):"))
	}
	for _, f := range v.Findings {
		p.Line("  %s: %s", f.Title, f.Message)
	}
	p.Line("%s", p.Say("Các danh sách đã ghi:", "Recorded lists:"))
	rows = nil
	for _, s := range v.Lists {
		due := ""
		if !s.Due.IsZero() {
			due = p.Say("hạn ", "due ") + FormatDate(s.Due.Date) +
				textIf(s.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", s.Due.Clock/60, s.Due.Clock%60))
		}
		rows = append(rows, []string{FormatDate(s.Day), s.Status, holderLabel(s.Unit, s.Officer), due})
	}
	p.Table("  ", 4, rows...)
}

// SystemCount counts the watched dossiers of a system of record.
type SystemCount struct {
	System  string        `json:"system"`  // the name of the system of record
	Listed  calendar.Date `json:"listed"`  // the date of its latest list
	Cases   int           `json:"cases"`   // the number of dossiers that its lists have named
	Open    int           `json:"open"`    // how many of them are in the latest list and have not ended
	Overdue int           `json:"overdue"` // how many of Open are past their due
	Waiting int           `json:"waiting"` // how many of Open wait for the applicant

	// Doubts are the reasons not to believe its latest list, and what follows from them.
	Doubts []string `json:"doubts,omitempty"`
}

// WatchedDistrict counts the watched dossiers of a district.
type WatchedDistrict struct {
	District string        `json:"district"` // the id of the district
	Title    string        `json:"title"`    // its name, in the reader's language
	Systems  []SystemCount `json:"systems"`  // the counts of each official system, sorted by name

	// Lists are the lists that were given, sorted by system, day and file.
	Lists []CheckedList `json:"lists,omitempty"`
	// Unmatched are the holders of open dossiers who get no desk, sorted by name.
	Unmatched []UnmatchedName `json:"unmatched,omitempty"`
}

// ListEffect is what storing a list does.
type ListEffect string

// The effects of a list.
const (
	ListAdded     ListEffect = "added"     // it is of the latest day
	ListEarlier   ListEffect = "earlier"   // a later list is stored, so it only adds to the history
	ListReplaces  ListEffect = "replaces"  // it takes the place of the list with its day and file name
	ListUnchanged ListEffect = "unchanged" // a list of its day has the same rows
)

// CheckedList is a list that was compared with the stored ones.
type CheckedList struct {
	File     string        `json:"file"`     // the name of its file
	Day      calendar.Date `json:"day"`      // the date on which it was exported
	System   string        `json:"system"`   // the system that exported it
	Dossiers int           `json:"dossiers"` // the number of its rows
	Effect   ListEffect    `json:"effect"`   // what storing it does

	// Warnings say why storing it may be a mistake, and what to do.
	Warnings []string `json:"warnings,omitempty"`
}

// Text says in one sentence what the list is and does.
func (l CheckedList) Text(lang i18n.Lang) string {
	effect := map[ListEffect]i18n.Text{
		ListEarlier:   {VI: "; đã có danh sách mới hơn, nên chỉ thêm vào lịch sử", EN: "; there is a later list, so it only adds to the history"},
		ListReplaces:  {VI: "; thay cho tệp cùng tên của ngày ấy", EN: "; it replaces that day's file of the same name"},
		ListUnchanged: {VI: "; đã nạp từ trước, không có gì mới", EN: "; it was loaded before, and has nothing new"},
	}[l.Effect]
	return i18n.Textf("%s: danh sách ngày %s, %s%s.", "%s: the list of %s, %s%s.",
		l.File, FormatDate(l.Day), counted(l.Dossiers, "hồ sơ", "dossier"), effect).In(lang)
}

// UnmatchedName is a name in the latest list that fits no officer, or several.
type UnmatchedName struct {
	Name     string   `json:"name"`               // in the list's words
	Unit     string   `json:"unit"`               // a unit that the list gives with it; may be empty
	Open     int      `json:"open"`               // the number of open dossiers that it holds
	ListedAs string   `json:"listed_as"`          // the value of an officer's listed_as that gives them these dossiers
	Officers []string `json:"officers,omitempty"` // the ids of those whom it fits, if there are several
}

// Text returns one row per system.
func (w WatchedDistrict) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s: %s", w.Title, p.Say("theo dõi hồ sơ của hệ thống chính thức", "dossiers tracked from official systems"))
	for i, l := range w.Lists {
		if l.Effect != ListAdded || len(l.Warnings) > 0 || i == len(w.Lists)-1 {
			p.Line("  %s", strings.Join(append([]string{l.Text(lang)}, l.Warnings...), " "))
		}
	}
	p.writeSystems(w.Systems)
	if len(w.Unmatched) > 0 {
		p.Line(p.Say("Tên chưa khớp với đúng một cán bộ: %s", "Names that do not fit exactly one officer: %s"),
			joinMapped(w.Unmatched, "; ", func(n UnmatchedName) string { return n.ListedAs }))
	}
	return p.String()
}

func (p *Printer) writeSystems(systems []SystemCount) {
	for _, s := range systems {
		for _, doubt := range s.Doubts {
			p.Line("  %s: %s", s.System, doubt)
		}
	}
	rows := Table{{
		"", p.Say("danh sách ngày", "list date"), p.Say("hồ sơ", "dossiers"), p.Say("đang giải quyết", "open"),
		p.Say("quá hạn", "overdue"), p.Say("chờ người nộp", "with applicant"),
	}}
	for _, s := range systems {
		rows.Row(s.System, FormatDate(s.Listed), FormatCount(s.Cases), FormatCount(s.Open), FormatCount(s.Overdue), FormatCount(s.Waiting))
	}
	p.Table("  ", 2, rows...)
}
