package view

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Rollout reports what adopting a version of a procedure, or a calendar, did in each district.
type Rollout struct {
	Procedure    string            `json:"procedure,omitempty"` // the name of the procedure; omitted for a calendar
	Version      int               `json:"version,omitempty"`   // the version that was adopted, cancelled or withdrawn; omitted for all of them
	Calendar     string            `json:"calendar,omitempty"`  // the calendar, as name@edition; omitted for a procedure
	Title        string            `json:"title"`               // the title of either
	IsWithdrawal bool              `json:"withdrawal"`          // the version was taken out of force
	IsDryRun     bool              `json:"dry_run"`             // nothing was written
	Districts    []RolloutDistrict `json:"districts"`           // the districts concerned, sorted by id
}

// RolloutStatus is what an adoption did in one district.
type RolloutStatus string

// The statuses of a rollout. If any district is refused, the others say what would have happened.
const (
	RolloutAdopted   RolloutStatus = "adopted"   // it is in force from now
	RolloutUnchanged RolloutStatus = "unchanged" // it was in force already
	RolloutScheduled RolloutStatus = "scheduled" // it waits for its date
	RolloutCancelled RolloutStatus = "cancelled" // it is no longer scheduled
	RolloutBarred    RolloutStatus = "barred"    // it was withdrawn before any district took it
	RolloutRefused   RolloutStatus = "refused"   // the district is not ready
	RolloutLeft      RolloutStatus = "left"      // it could not be written
)

// RolloutDistrict is the part of a rollout in one district.
type RolloutDistrict struct {
	District  string         `json:"district"`           // the id of the district
	Title     string         `json:"title"`              // its name, in the reader's language
	Status    RolloutStatus  `json:"status"`             // adopted, unchanged, scheduled, cancelled, barred, refused or left
	From      int            `json:"from"`               // the version that it ran before; 0 for none, and for a calendar
	To        int            `json:"to"`                 // the version that it runs afterwards; 0 for none, and for a calendar
	On        *calendar.Date `json:"on"`                 // the date of the change; null for at once
	OpenCases int            `json:"open_cases"`         // the number of open cases that stay under From, if To is another; confidential ones count only for those who see reports
	MovedDues int            `json:"moved_dues"`         // the number of dues of open cases that a calendar moved
	Roles     []string       `json:"roles,omitempty"`    // who gets or keeps each role that was to be filled, in the reader's language
	Unfilled  []UnfilledRole `json:"unfilled,omitempty"` // the roles that it must still fill
	Problems  []string       `json:"problems,omitempty"` // what else it must mend first, in the reader's language
	Warnings  []string       `json:"warnings,omitempty"` // what it loses, such as years that its calendar covered, in the reader's language
}

// UnfilledRole is a role that is bound to no unit, or that nobody has in a unit that needs it.
type UnfilledRole struct {
	Role  string `json:"role"`  // the name of the role
	Title string `json:"title"` // its title, in the reader's language
}

// Text returns one line for each outcome, with its districts, and what became of open cases.
func (r Rollout) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	_, edition, _ := strings.Cut(r.Calendar, "@")
	p.Line("%s%s%s", r.Title, textIf(r.Version != 0, ", "+p.version(r.Version)), textIf(edition != "", p.Say(", bản ", ", edition ")+edition))
	var outcomes []string
	titles, open, movedDues := map[string][]string{}, map[int]int{}, 0
	for _, d := range r.Districts {
		outcome := r.outcome(&p, &d)
		if !slices.Contains(outcomes, outcome) {
			outcomes = append(outcomes, outcome)
		}
		titles[outcome], movedDues = append(titles[outcome], d.Title), movedDues+d.MovedDues
		if d.OpenCases > 0 {
			open[d.From] += d.OpenCases
		}
	}
	for _, outcome := range outcomes {
		p.Line("  %s: %s", outcome, p.places(titles[outcome]))
	}
	r.writeRemarks(&p)
	for _, version := range slices.Sorted(maps.Keys(open)) {
		p.Line(p.Say("Hồ sơ đang giải quyết vẫn theo phiên bản %d: %s", "Open cases that stay under version %d: %s"), version, FormatCount(open[version]))
	}
	if movedDues > 0 {
		p.Line(p.Say("Thời hạn của hồ sơ đang giải quyết được tính lại: %s", "Dues of open cases that have moved: %s"), FormatCount(movedDues))
	}
	if r.IsDryRun {
		p.Line("%s", p.Say("Mới chỉ kiểm tra; chưa ghi gì.", "This was only a check; nothing was recorded."))
	}
	return p.String()
}

// writeRemarks writes who gets or keeps the roles, and the warnings. Districts with the same line share it.
func (r Rollout) writeRemarks(p *Printer) {
	var lines []string
	titles := map[string][]string{}
	for _, d := range r.Districts {
		for _, line := range slices.Concat(d.Roles, d.Warnings) {
			if titles[line] = append(titles[line], d.Title); len(titles[line]) == 1 {
				lines = append(lines, line)
			}
		}
	}
	for _, line := range lines {
		p.Line("  %s: %s", p.places(titles[line]), line)
	}
}

// outcome says what happened in a district.
func (r Rollout) outcome(p *Printer, d *RolloutDistrict) string {
	switch d.Status {
	case RolloutUnchanged:
		return p.Say("đã có hiệu lực từ trước", "in force already")
	case RolloutCancelled:
		return p.Say("đã hủy lịch áp dụng", "no longer scheduled")
	case RolloutBarred:
		return p.Say("thu hồi khi chưa có hiệu lực", "withdrawn before it was in force")
	case RolloutRefused:
		return p.Say("chưa sẵn sàng", "not ready")
	case RolloutLeft:
		return p.Say("chưa ghi được", "not written yet")
	}
	when := p.Say("từ bây giờ", "from now")
	if d.On != nil {
		when = p.Say("từ ", "from ") + FormatDate(*d.On)
	}
	switch {
	case !r.IsWithdrawal:
		return p.Say("có hiệu lực ", "in force ") + when
	case d.To == 0:
		return p.Say("thu hồi, thôi nhận hồ sơ mới ", "withdrawn, with no new cases ") + when
	}
	return fmt.Sprintf(p.Say("thu hồi, trở lại phiên bản %d %s", "withdrawn, back to version %d %s"), d.To, when)
}

func (p *Printer) version(n int) string { return fmt.Sprint(p.Say("phiên bản ", "version "), n) }

// maxPlaces is the number of districts that a line names.
const maxPlaces = 5

// places lists districts by their titles, and only counts them if there are many.
func (p *Printer) places(titles []string) string {
	if len(titles) <= maxPlaces {
		return strings.Join(titles, ", ")
	}
	return fmt.Sprintf("%s (%s, …)", p.Count(len(titles), "địa phương", "district", "districts"), strings.Join(titles[:2], ", "))
}
