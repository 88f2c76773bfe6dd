package view

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// City is the overview of one or more wards. Its figures cover all their cases. Its lists are
// short, and name no applicant.
type City struct {
	Until time.Time `json:"until"` // the instant of the answer
	Cases int       `json:"cases"`
	// Children is how many of the cases are child cases. It is null without a census.
	Children *int `json:"children"`
	// Entries is the number of journal entries that the figures rest on. Behind is the number of
	// later ones, which they do not include yet.
	Entries int `json:"entries"`
	Behind  int `json:"behind"`
	// OmitsWatched reports that there are too many wards to include the overdue dossiers of
	// official systems.
	OmitsWatched bool            `json:"omits_watched"`
	Districts    []DistrictCount `json:"districts"` // sorted by id
	// Missing are the wards that could not be read. No figure or list includes them.
	Missing Missing `json:"missing,omitempty"`
	// States are sorted by district, procedure and state. They are null without a census.
	States []StateCount `json:"states"`
	// Overdue are the five cases that have been overdue longest or, with a census, all. The
	// longest overdue comes first.
	Overdue []OverdueCase `json:"overdue"`
	// Travelled are the three cases with the most handovers, among the thousand with the longest
	// journals. They are null without a census.
	Travelled []TravelledCase `json:"travelled"`

	// Compared are the ids of at most four districts: the caller's own and, if there are too many
	// others, those with the most overdue cases. The fields below are about these only.
	Compared   []string            `json:"compared"`
	Procedures []ProcedureProgress `json:"procedures"` // the most settled cases first
	// Circulating are at most two recently changed cases in which work came back, and are not
	// among the first five of Overdue.
	Circulating []Highlight `json:"circulating"`
	// Early are at most five results of the last week that came a working day or more before
	// their due, the earliest first. Each unit has at most one, and a refusal is none.
	Early []EarlyCase `json:"early"`
	// Pairs are at most seven, those with the most detours first.
	Pairs []UnitPair `json:"pairs"`
}

// DistrictCount counts the cases of a ward. Only Overdue includes watched dossiers.
type DistrictCount struct {
	District string `json:"district"`
	Title    string `json:"title"`
	Cases    int    `json:"cases"`
	Open     int    `json:"open"`
	// Working, Waiting and Suspended divide the open cases. They are null without a census.
	Working     *int `json:"working"`
	Waiting     *int `json:"waiting"`
	Suspended   *int `json:"suspended"`
	Overdue     int  `json:"overdue"`     // open cases in which an office is late
	Circulating int  `json:"circulating"` // open cases in which work came back
	Done        int  `json:"done"`
	Refused     int  `json:"refused"`
	Withdrawn   int  `json:"withdrawn"`
	Other       int  `json:"other"` // lapsed, transferred, cancelled
	Punctuality
}

// Punctuality counts the applications that were settled under a time limit, as reports do, and
// those of them that were settled by the due in force.
type Punctuality struct {
	Settled int `json:"settled"`
	OnTime  int `json:"on_time"`
}

// StateCount counts the cases of a district in one state of a procedure.
type StateCount struct {
	District       string  `json:"district"`
	Procedure      string  `json:"procedure"`
	ProcedureTitle string  `json:"procedure_title"`
	State          string  `json:"state"`
	Title          string  `json:"title"`
	Outcome        *string `json:"outcome"`
	Cases          int     `json:"cases"`
	Overdue        int     `json:"overdue"`
}

// Highlight is a case that an overview singles out.
type Highlight struct {
	Case
	// Units are the titles of the units that have held it, in the order in which it reached them.
	Units []string `json:"units"`

	// Timeline has no limits and no findings. Calendar is the district's.
	Timeline Timeline           `json:"-"`
	Calendar *calendar.Calendar `json:"-"`
}

// OverdueCase is an overdue case. Limit is the clock, or "visit", that expired first among
// those still overdue. It is "" for a watched dossier.
type OverdueCase struct {
	Highlight
	Limit       string    `json:"limit"`
	LimitTitle  string    `json:"limit_title"`
	PassedAt    time.Time `json:"passed_at"`
	LateMinutes int64     `json:"late_minutes"` // of working time
}

// EarlyCase is a case whose result was ready at Settled, well before Deadline.
type EarlyCase struct {
	Highlight
	Settled  time.Time `json:"settled"`
	Deadline time.Time `json:"deadline"`
}

// TravelledCase is a case with its numbers of handovers and returns.
type TravelledCase struct {
	Case
	Handovers int     `json:"handovers"`
	Returns   int     `json:"returns"`
	Journal   []Entry `json:"journal"`
}

// ProcedureProgress compares the settled cases of one procedure. Districts follow City.Compared.
type ProcedureProgress struct {
	Procedure string             `json:"procedure"`
	Title     string             `json:"title"`
	Districts []DistrictProgress `json:"districts"`
}

// DistrictProgress is one procedure in one district.
type DistrictProgress struct {
	Punctuality
	// Margins has, for each recently changed case that is settled, the share of its time limit
	// that was left. It is negative if the case was late.
	Margins []float64 `json:"margins"`
}

// UnitPair is two units of a district that handed recently changed cases to each other more than
// once, in either direction.
type UnitPair struct {
	District  string    `json:"district"`
	Units     [2]string `json:"units"` // ids, sorted
	Titles    [2]string `json:"titles"`
	Handovers int       `json:"handovers"`
	Detours   int       `json:"detours"` // the handovers that did not advance the case
}

// Total adds up Districts. It has no id and no title.
func (v City) Total() (sum DistrictCount) {
	add := func(total **int, n *int) {
		if n != nil {
			*total = new(deref(*total) + *n)
		}
	}
	for _, d := range v.Districts {
		sum.Cases += d.Cases
		sum.Open += d.Open
		add(&sum.Working, d.Working)
		add(&sum.Waiting, d.Waiting)
		add(&sum.Suspended, d.Suspended)
		sum.Overdue += d.Overdue
		sum.Circulating += d.Circulating
		sum.Done += d.Done
		sum.Refused += d.Refused
		sum.Withdrawn += d.Withdrawn
		sum.Other += d.Other
		sum.Settled += d.Settled
		sum.OnTime += d.OnTime
	}
	return sum
}

// The text lists at most maxOverdue cases, and gives each district a column only if there are
// at most maxDistrictColumns.
const (
	maxOverdue         = 20
	maxDistrictColumns = 4
)

// Text returns the counts by district and the overdue cases with their holders. With a census, it
// has the counts by state and the journals of the most travelled cases too.
func (v City) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.WriteString(v.Missing.Text(lang))
	v.writeDistricts(&p)
	if v.States != nil {
		v.writeStates(&p)
	}
	v.writeOverdue(&p)
	if v.Travelled != nil {
		p.Line("\n%s", p.Say("Luân chuyển nhiều nhất:", "Most handovers:"))
	}
	for i, t := range v.Travelled {
		p.Line("\n%d. %s (%s), %s", i+1, t.Title, t.DistrictTitle, t.Number)
		p.Line(p.Say("   %s đổi đơn vị xử lý, %s trả lại, %s", "   changed hands %s, returned %s, %s"),
			p.Count(t.Handovers, "lần", "time", "times"),
			p.Count(t.Returns, "lần", "time", "times"), p.Count(len(t.Journal), "mục nhật ký", "entry", "entries"))
		p.writeJournal(t.Journal, t.Zone)
	}
	return p.String()
}

func (v *City) writeDistricts(p *Printer) {
	p.Line("\n%s", p.Say("Hồ sơ theo địa phương:", "Cases by district:"))
	sum := v.Total()
	sum.Title = p.Say("cộng", "total")
	open := []string{p.Say("đang giải quyết", "open")}
	if sum.Working != nil {
		open = []string{p.Say("đang làm", "working"), p.Say("đang chờ", "waiting"), p.Say("tạm đình chỉ", "suspended")}
	}
	rows := [][]string{slices.Concat([]string{"", p.Say("tất cả", "all")}, open, []string{
		p.Say("quá hạn", "overdue"), p.Say("xong", "done"), p.Say("từ chối", "refused"), p.Say("rút", "withdrawn"), p.Say("khác", "other"),
	})}
	for _, d := range v.Districts {
		rows = append(rows, d.cells())
	}
	p.Table("  ", 1, append(rows, sum.cells())...)
	if v.Behind > 0 {
		p.Line(p.Say("  Chưa tính %s mới nhất.", "  Not counted yet: the latest %s."), p.Count(v.Behind, "mục nhật ký", "entry", "entries"))
	}
}

func (n *DistrictCount) cells() []string {
	open := []int{n.Open}
	if n.Working != nil {
		open = []int{*n.Working, deref(n.Waiting), deref(n.Suspended)}
	}
	cells := []string{n.Title}
	for _, count := range slices.Concat([]int{n.Cases}, open, []int{n.Overdue, n.Done, n.Refused, n.Withdrawn, n.Other}) {
		cells = append(cells, FormatCount(count))
	}
	return cells
}

// writeStates counts open cases by state, with a column per district if there are few.
func (v *City) writeStates(p *Printer) {
	p.Line("\n%s", p.Say("Hồ sơ đang giải quyết theo trạng thái:", "Open cases by state:"))
	open := slices.DeleteFunc(slices.Clone(v.States), func(s StateCount) bool { return s.Outcome != nil })
	slices.SortStableFunc(open, func(x, y StateCount) int {
		return cmp.Or(cmp.Compare(x.Procedure, y.Procedure), cmp.Compare(x.State, y.State))
	})
	heads, wide := []string{"", ""}, len(v.Districts) <= maxDistrictColumns
	for _, d := range v.Districts {
		if wide {
			heads = append(heads, d.Title)
		}
	}
	rows := [][]string{append(heads, p.Say("cộng", "total"), p.Say("quá hạn", "overdue"))}
	last := ""
	for i := 0; i < len(open); {
		cells := []string{truncate(open[i].ProcedureTitle, 40), truncate(open[i].Title, 40)}
		if open[i].Procedure == last {
			cells[0] = ""
		}
		last = open[i].Procedure
		sum, overdue, state := 0, 0, open[i].State
		for _, d := range v.Districts {
			n := 0
			if i < len(open) && open[i].Procedure == last && open[i].State == state && open[i].District == d.District {
				n = open[i].Cases
				overdue += open[i].Overdue
				i++
			}
			sum += n
			if wide {
				cells = append(cells, FormatCount(n))
			}
		}
		rows = append(rows, append(cells, FormatCount(sum), FormatCount(overdue)))
	}
	p.Table("  ", 2, rows...)
}

func (v *City) writeOverdue(p *Printer) {
	total := max(v.Total().Overdue, len(v.Overdue)) // the figure may be behind the list
	if total == 0 {
		p.Line("\n%s", p.Say("Không có hồ sơ quá hạn.", "No case is overdue."))
		return
	}
	p.Line(p.Say("\nQuá hạn: %s, trễ nhất trước (trễ tính bằng giờ làm việc):", "\nOverdue: %s, most overdue first (delay in working hours):"),
		p.Cases(total))
	rows := [][]string{{p.Say("trễ", "late"), p.Say("hạn", "due"), p.Say("thời hạn nào", "time limit"),
		p.Say("người xử lý", "officer"), p.Say("đơn vị", "unit"),
		p.Say("địa phương", "district"), p.Say("thủ tục", "procedure"), p.Say("việc", "duty")}}
	for _, l := range firstN(v.Overdue, maxOverdue) {
		holder := deref(l.Holder) // a list may name none
		officer := cmp.Or(holder.officerLabel(), p.Say("chưa phân công", "not claimed"))
		rows = append(rows, []string{FormatHours(time.Duration(l.LateMinutes) * time.Minute), FormatDue(l.PassedAt, l.Zone),
			truncate(l.LimitTitle, 22), officer, truncate(holder.UnitTitle, 32),
			l.DistrictTitle, truncate(l.Title, 32), truncate(deref(l.Duty), 32) + textIf(l.Inherited != nil, "; "+deref(l.Inherited).Message)})
	}
	p.Table("  ", len(rows[0]), rows...)
	if more := total - min(len(v.Overdue), maxOverdue); more > 0 {
		p.Line(p.Say("  và %d hồ sơ nữa", "  and %d more"), more)
	}
}

// Demo is the result of `motcua demo`: the parameters of a simulation and the city that it produced.
type Demo struct {
	Seed     uint64         `json:"seed"`
	Weeks    int            `json:"weeks"`
	From     time.Time      `json:"from"`
	DB       *string        `json:"db"`       // null if the database was not kept
	Accepted int            `json:"accepted"` // commands
	Refused  int            `json:"refused"`
	Refusals []RefusalCount `json:"refusals"` // the most frequent first
	City
	ActiveDistricts int `json:"-"` // districts that received cases of their own
}

// RefusalCount is the number of commands that were refused with one code.
type RefusalCount struct {
	Code  casefile.Code `json:"code"`
	Count int           `json:"count"`
}

// SetRefusals fills in Refused and Refusals from counts by code.
func (d *Demo) SetRefusals(counts map[casefile.Code]int) {
	d.Refused, d.Refusals = 0, []RefusalCount{}
	for code, n := range counts {
		d.Refused += n
		d.Refusals = append(d.Refusals, RefusalCount{code, n})
	}
	slices.SortFunc(d.Refusals, func(a, b RefusalCount) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Code, b.Code)) })
}

// Text describes the simulation, then the city.
func (d Demo) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	day := func(t time.Time) string { return calendar.Vietnam.Local(t).Format("02/01/2006") }
	p.Line(p.Say("Thành phố mẫu: %d địa phương, %d tuần, từ %s đến %s, mã khởi tạo %d.",
		"A sample city: %d districts, %d weeks, from %s to %s, seed %d."),
		d.ActiveDistricts, d.Weeks, day(d.From), day(d.Until), d.Seed)
	children := ""
	if d.Children != nil {
		children = fmt.Sprintf(p.Say(" (%d hồ sơ thành phần)", " (%d of them child cases)"), *d.Children)
	}
	p.Line(p.Say("%d hồ sơ%s, %d mục nhật ký; %d lệnh được nhận, %d bị từ chối.",
		"%d cases%s, %d journal entries; %d commands accepted, %d refused."),
		d.Cases, children, d.Entries, d.Accepted, d.Refused)
	return p.String() + d.City.Text(lang)
}
