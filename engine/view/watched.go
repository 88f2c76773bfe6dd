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

// Watched says that a case lives in an official system, and only that moves it.
type Watched struct {
	System string        `json:"system"` // of record
	Code   string        `json:"code"`   // that the system gave it
	Listed calendar.Date `json:"listed"` // of the last list that names it

	// Applicant and Phone are there if somebody asked to keep them.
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

// ListRow is what the list of a day said of a watched dossier.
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

// writeWatched tells of a dossier that has no journal here, but what lists said.
func (c *CaseDetail) writeWatched(p *Printer) {
	p.Line("%s — %s (%s)", c.Title, c.ID, c.DistrictTitle)
	rows := append([][]string{{p.Say("Hệ thống chính thức:", "Official system:"), c.Watched.System}}, c.summaryRows(p)...)
	if who := strings.TrimSpace(c.Watched.Applicant + " " + c.Watched.Phone); who != "" {
		rows = append(rows, []string{p.Say("Người nộp:", "Applicant:"), who})
	}
	p.Table("", 2, rows...)
	p.Line("%s", p.Say("Ở đây chỉ theo dõi: không lệnh nào chuyển được hồ sơ này, hãy xử lý trên hệ thống chính thức.",
		"It is only watched here: no command moves it. Move it in the official system."))
	if len(c.Findings) > 0 {
		p.Line("%s", p.Say("Dấu hiệu cần kiểm tra, suy ra từ danh sách:", "Inferred from lists (to be explained, not a verdict):"))
	}
	for _, f := range c.Findings {
		p.Line("  %s: %s", f.Title, f.Message)
	}
	p.Line("%s", p.Say("Các danh sách đã ghi:", "What the lists said:"))
	rows = nil
	for _, s := range c.Lists {
		due := ""
		if !s.Due.IsZero() {
			due = p.Say("hạn ", "due ") + formatDate(s.Due.Date) + textIf(s.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", s.Due.Clock/60, s.Due.Clock%60))
		}
		rows = append(rows, []string{formatDate(s.Day), s.Status, holderLabel(s.Unit, s.Officer), due})
	}
	p.Table("  ", 4, rows...)
}

// SystemCount counts the watched dossiers of a system of record.
type SystemCount struct {
	System  string        `json:"system"`
	Listed  calendar.Date `json:"listed"` // day of the latest list
	Cases   int           `json:"cases"`
	Open    int           `json:"open"`
	Overdue int           `json:"overdue"`
	Waiting int           `json:"waiting"` // for the applicant
}

// WatchedDistrict is what is watched in a district.
type WatchedDistrict struct {
	District string        `json:"district"`
	Title    string        `json:"title"`
	Systems  []SystemCount `json:"systems"`
}

// ShowWatchedDistrict asks the engine what is watched in a district.
func ShowWatchedDistrict(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district string) (WatchedDistrict, error) {
	names, err := eng.Names(ctx, district)
	if err != nil {
		return WatchedDistrict{}, err
	}
	systems, err := countSystems(ctx, eng, district, time.Time{}, func(*engine.Case) bool { return true })
	return WatchedDistrict{district, names.District.In(lang), systems}, err
}

// countSystems counts the watched dossiers that pass, as of an instant.
func countSystems(ctx context.Context, eng *engine.Engine, district string, at time.Time, pass func(*engine.Case) bool) ([]SystemCount, error) {
	all, err := eng.WatchedCases(ctx, district, at)
	found := map[string]SystemCount{}
	for i := range all {
		c := &all[i]
		if !pass(c) {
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

// Text says how many dossiers there are of each system.
func (w WatchedDistrict) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s: %s", w.Title, p.Say("theo dõi hồ sơ của hệ thống chính thức", "dossiers of official systems that are watched"))
	p.writeSystems(w.Systems)
	return p.String()
}

func (p *Printer) writeSystems(systems []SystemCount) {
	b := Table{{"", p.Say("danh sách ngày", "list of"), p.Say("hồ sơ", "dossiers"), p.Say("đang giải quyết", "open"), p.Say("quá hạn", "overdue"), p.Say("chờ người nộp", "applicant's turn")}}
	for _, s := range systems {
		b.Row(s.System, formatDate(s.Listed), FormatCount(s.Cases), FormatCount(s.Open), FormatCount(s.Overdue), FormatCount(s.Waiting))
	}
	p.Table("  ", 2, b...)
}
