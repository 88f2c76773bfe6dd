package view

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/watch"
)

// Watched marks a case as a dossier of an official system, which alone can move it.
type Watched struct {
	System string        `json:"system"` // the system of record
	Code   string        `json:"code"`   // the dossier's code in that system
	Listed calendar.Date `json:"listed"` // date of the latest list that includes it

	// Applicant and Phone are set only if the user chose to store them.
	Applicant string `json:"applicant,omitempty"`
	Phone     string `json:"phone,omitempty"`
}

func newWatched(c *engine.Case) *Watched {
	if c.Watched == nil {
		return nil
	}
	last := c.Watched.Seen[len(c.Watched.Seen)-1]
	return &Watched{c.Watched.System, c.ID, last.Day, last.Applicant, last.Phone}
}

// ListRow is a watched dossier as one day's list shows it.
type ListRow struct {
	Day     calendar.Date `json:"day"`
	Unit    string        `json:"unit"`
	Officer string        `json:"officer"`
	Status  string        `json:"status"`
	Due     watch.Moment  `json:"due"`
}

// addWatched adds the list rows and findings of a watched dossier.
func (v *CaseDetail) addWatched(c *engine.Case, lang i18n.Lang) {
	for _, s := range c.Watched.Seen {
		v.Lists = append(v.Lists, ListRow{s.Day, s.Unit, s.Officer, s.Status, s.Due})
	}
	for _, s := range c.Watched.Signs {
		f := engine.Finding{Finding: s.Finding, ID: s.ID, Title: s.Title, Severity: s.Severity, Message: Evidence(s)}
		v.Findings = append(v.Findings, newFinding(&f, lang, nil))
	}
}

// writeWatched describes a watched dossier, which has list rows instead of a journal.
func (v *CaseDetail) writeWatched(p *Printer) {
	p.Line("%s — %s (%s)", v.Title, v.ID, v.DistrictTitle)
	rows := append([][]string{{p.Say("Hệ thống chính thức:", "Official system:"), v.Watched.System}}, v.summaryRows(p)...)
	if who := strings.TrimSpace(v.Watched.Applicant + " " + v.Watched.Phone); who != "" {
		rows = append(rows, []string{p.Say("Người nộp:", "Applicant:"), who})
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
			due = p.Say("hạn ", "due ") + formatDate(s.Due.Date) +
				textIf(s.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", s.Due.Clock/60, s.Due.Clock%60))
		}
		rows = append(rows, []string{formatDate(s.Day), s.Status, holderLabel(s.Unit, s.Officer), due})
	}
	p.Table("  ", 4, rows...)
}

// SystemCount counts the watched dossiers of a system of record.
type SystemCount struct {
	System  string        `json:"system"`
	Listed  calendar.Date `json:"listed"` // date of the latest list
	Cases   int           `json:"cases"`
	Open    int           `json:"open"`
	Overdue int           `json:"overdue"`
	Waiting int           `json:"waiting"` // for the applicant
}

// WatchedDistrict counts the watched dossiers of a district.
type WatchedDistrict struct {
	District string        `json:"district"`
	Title    string        `json:"title"`
	Systems  []SystemCount `json:"systems"`
}

// ShowWatchedDistrict returns the counts of a district's watched dossiers.
func ShowWatchedDistrict(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district string) (WatchedDistrict, error) {
	names, err := eng.Names(ctx, district)
	if err != nil {
		return WatchedDistrict{}, err
	}
	systems, err := countSystems(ctx, eng, district, time.Time{}, func(*engine.Case) bool { return true })
	return WatchedDistrict{district, names.District.In(lang), systems}, err
}

// countSystems counts the watched dossiers that match, by system, as of an instant.
func countSystems(ctx context.Context, eng *engine.Engine, district string, at time.Time, match func(*engine.Case) bool) ([]SystemCount, error) {
	all, err := eng.WatchedCases(ctx, district, at)
	found := map[string]SystemCount{}
	for i := range all {
		c := &all[i]
		if !match(c) {
			continue
		}
		n := found[c.Watched.System]
		n.System, n.Listed = c.Watched.System, max(n.Listed, newWatched(c).Listed)
		n.Cases++
		if c.Outcome == "" {
			n.Open++
		}
		if c.Overdue {
			n.Overdue++
		}
		if c.WaitsFor != "" {
			n.Waiting++
		}
		found[n.System] = n
	}
	systems := []SystemCount{}
	for _, n := range sortedByKey(found) {
		systems = append(systems, n)
	}
	return systems, err
}

// Text returns one row per system.
func (w WatchedDistrict) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s: %s", w.Title, p.Say("theo dõi hồ sơ của hệ thống chính thức", "dossiers tracked from official systems"))
	p.writeSystems(w.Systems)
	return p.String()
}

func (p *Printer) writeSystems(systems []SystemCount) {
	rows := Table{{
		"", p.Say("danh sách ngày", "list date"), p.Say("hồ sơ", "dossiers"), p.Say("đang giải quyết", "open"),
		p.Say("quá hạn", "overdue"), p.Say("chờ người nộp", "with applicant"),
	}}
	for _, s := range systems {
		rows.Row(s.System, formatDate(s.Listed), FormatCount(s.Cases), FormatCount(s.Open), FormatCount(s.Overdue), FormatCount(s.Waiting))
	}
	p.Table("  ", 2, rows...)
}
