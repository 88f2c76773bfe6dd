package view

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// City is an overview of all districts: case counts, overdue cases, and the cases that changed
// hands most often.
type City struct {
	Until     time.Time       `json:"until"`
	Cases     int             `json:"cases"`
	Children  int             `json:"children"`
	Entries   int             `json:"entries"`
	Districts []DistrictCount `json:"districts"`
	States    []StateCount    `json:"states"`
	Overdue   []OverdueCase   `json:"overdue"`   // the longest overdue first
	Travelled []TravelledCase `json:"travelled"` // the most handovers first
}

// DistrictCount counts the cases of a district by status.
type DistrictCount struct {
	District  string `json:"district"`
	Title     string `json:"title"`
	Cases     int    `json:"cases"`
	Working   int    `json:"working"`
	Waiting   int    `json:"waiting"`
	Suspended int    `json:"suspended"`
	Overdue   int    `json:"overdue"` // also counted under their status
	Done      int    `json:"done"`
	Refused   int    `json:"refused"`
	Withdrawn int    `json:"withdrawn"`
	Other     int    `json:"other"` // lapsed, transferred, cancelled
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

// OverdueCase is an overdue case. Limit is the clock, or "visit", that expired first among
// those still overdue.
type OverdueCase struct {
	Case
	Limit       string    `json:"limit"`
	LimitTitle  string    `json:"limit_title"`
	PassedAt    time.Time `json:"passed_at"`
	LateMinutes int64     `json:"late_minutes"` // of working time
}

// TravelledCase is a case with its numbers of handovers and returns.
type TravelledCase struct {
	Case
	Handovers int     `json:"handovers"`
	Returns   int     `json:"returns"`
	Journal   []Entry `json:"journal"`
}

// maxTravelled is the length of [City.Travelled].
const maxTravelled = 3

// ShowCity reads the journal of every case. It skips watched dossiers, which have none.
func ShowCity(ctx context.Context, eng *engine.Engine, lang i18n.Lang) (City, error) {
	v := City{Districts: []DistrictCount{}, States: []StateCount{}, Overdue: []OverdueCase{}}
	names, err := eng.Districts(ctx)
	if err == nil {
		v.Until, err = eng.Now(ctx)
	}
	if err != nil {
		return v, err
	}
	var most []route
	for _, name := range names {
		d, err := eng.District(ctx, name)
		if err != nil {
			return v, err
		}
		sum := DistrictCount{District: name, Title: d.Names.District.In(lang)}
		for c, err := range eng.List(ctx, engine.Query{District: name, Brief: true}) {
			if err != nil {
				return v, err
			}
			if c.Watched != nil {
				continue
			}
			var journal []casefile.Entry
			for e, err := range eng.Journal(ctx, name, c.ID, 0) {
				if err != nil {
					return v, err
				}
				journal = append(journal, e)
			}
			r := route{c: c, entries: len(journal)}
			for _, e := range casefile.WithoutTakenBack(journal) {
				r.add(&e)
			}
			sum.add(&c)
			v.count(&c, r.entries, lang)
			if c.Overdue {
				v.Overdue = append(v.Overdue, r.overdueCase(d.Calendar, v.Until, lang))
			}
			most = append(most, r)
			slices.SortStableFunc(most, func(a, b route) int {
				return cmp.Or(cmp.Compare(b.handovers, a.handovers), cmp.Compare(b.entries, a.entries))
			})
			most = firstN(most, maxTravelled)
		}
		v.Districts = append(v.Districts, sum)
	}
	slices.SortFunc(v.States, func(a, b StateCount) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Procedure, b.Procedure), cmp.Compare(a.State, b.State))
	})
	slices.SortStableFunc(v.Overdue, func(a, b OverdueCase) int { return cmp.Compare(b.LateMinutes, a.LateMinutes) })
	v.Travelled = make([]TravelledCase, len(most))
	for i, r := range most {
		journal, err := fetchJournal(ctx, eng, &r.c, lang, "")
		if err != nil {
			return v, err
		}
		v.Travelled[i] = TravelledCase{Case: newCase(&r.c, lang), Handovers: r.handovers, Returns: r.returns, Journal: journal}
	}
	return v, nil
}

func (v *City) count(c *engine.Case, entries int, lang i18n.Lang) {
	v.Cases++
	v.Entries += entries
	if c.Parent.Case != "" {
		v.Children++
	}
	i := slices.IndexFunc(v.States, func(s StateCount) bool {
		return s.District == c.District && s.Procedure == c.Procedure && s.State == c.State
	})
	if i < 0 {
		i, v.States = len(v.States), append(v.States, StateCount{
			District: c.District, Procedure: c.Procedure, ProcedureTitle: c.Title.In(lang),
			State: c.State, Title: c.StateTitle.In(lang), Outcome: orNull(c.Outcome),
		})
	}
	v.States[i].Cases++
	if c.Overdue {
		v.States[i].Overdue++
	}
}

func (n *DistrictCount) add(c *engine.Case) {
	n.Cases++
	if c.Overdue {
		n.Overdue++
	}
	switch {
	case c.Suspended:
		n.Suspended++
	case c.Outcome == "" && c.WaitsFor != "":
		n.Waiting++
	case c.Outcome == "":
		n.Working++
	case c.Outcome == string(procedure.Done):
		n.Done++
	case c.Outcome == string(procedure.Refused):
		n.Refused++
	case c.Outcome == string(procedure.Withdrawn):
		n.Withdrawn++
	default:
		n.Other++
	}
}

// route accumulates the handovers and missed deadlines of one case from its journal.
type route struct {
	c                           engine.Case
	entries, handovers, returns int
	visit                       casefile.DeadlineEvent   // missed in the current visit
	clocks                      []casefile.DeadlineEvent // missed
}

func (r *route) add(e *casefile.Entry) {
	if e.Kind == casefile.RefusedByPolicy {
		return // the case stayed where it was
	}
	if e.Handover != (casefile.Handover{}) {
		r.handovers++
	}
	if e.Handover.ReturnNumber > 0 {
		r.returns++
	}
	switch {
	case e.Kind.ChangesState():
		r.visit = casefile.DeadlineEvent{}
	case e.Kind != casefile.Expired || e.Deadline.Class != casefile.Overdue:
	case e.Deadline.Timer == procedure.VisitClock:
		r.visit = e.Deadline
	default:
		r.clocks = append(r.clocks, e.Deadline)
	}
}

// overdueCase returns the case with the limit that expired first among those still overdue.
func (r *route) overdueCase(cal *calendar.Calendar, now time.Time, lang i18n.Lang) OverdueCase {
	first, title := r.visit, i18n.Text{VI: "hạn của bước", EN: "this step"}
	for _, x := range r.clocks {
		for _, k := range r.c.Clocks {
			if k.Name == x.Timer && k.Run == x.Run && k.On && k.Overdue && (first.Due.IsZero() || x.Due.Before(first.Due)) {
				first, title = x, k.Title
			}
		}
	}
	return OverdueCase{
		Case: newCase(&r.c, lang), Limit: first.Timer, LimitTitle: title.In(lang),
		PassedAt: first.Due, LateMinutes: wholeMinutes(cal.Between(first.Due, now)),
	}
}

// The text lists at most maxOverdue cases, and gives each district a column only if there are
// at most maxDistrictColumns.
const (
	maxOverdue         = 20
	maxDistrictColumns = 4
)

// Text returns the counts by district and state, the overdue cases with their holders, and the
// journals of the most travelled cases.
func (v City) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	v.writeDistricts(&p)
	v.writeStates(&p)
	v.writeOverdue(&p)
	p.Line("\n%s", p.Say("Luân chuyển nhiều nhất:", "Most handovers:"))
	for i, t := range v.Travelled {
		p.Line("\n%d. %s (%s), %s", i+1, t.Title, t.DistrictTitle, t.Number)
		p.Line(p.Say("   %s đổi đơn vị xử lý, %s trả lại, %s", "   changed hands %s, returned %s, %s"),
			p.Count(t.Handovers, "lần", "time", "times"),
			p.Count(t.Returns, "lần", "time", "times"), p.Count(len(t.Journal), "mục nhật ký", "entry", "entries"))
		p.writeJournal(t.Journal, t.Offset)
	}
	return p.String()
}

func (v *City) writeDistricts(p *Printer) {
	p.Line("\n%s", p.Say("Hồ sơ theo địa phương:", "Cases by district:"))
	rows := [][]string{{"", p.Say("tất cả", "all"), p.Say("đang làm", "working"),
		p.Say("đang chờ", "waiting"), p.Say("tạm đình chỉ", "suspended"),
		p.Say("quá hạn", "overdue"), p.Say("xong", "done"), p.Say("từ chối", "refused"), p.Say("rút", "withdrawn"), p.Say("khác", "other")}}
	sum := DistrictCount{Title: p.Say("cộng", "total")}
	for _, d := range v.Districts {
		rows = append(rows, d.cells())
		sum.Cases += d.Cases
		sum.Working += d.Working
		sum.Waiting += d.Waiting
		sum.Suspended += d.Suspended
		sum.Overdue += d.Overdue
		sum.Done += d.Done
		sum.Refused += d.Refused
		sum.Withdrawn += d.Withdrawn
		sum.Other += d.Other
	}
	p.Table("  ", 1, append(rows, sum.cells())...)
}

func (n *DistrictCount) cells() []string {
	return []string{n.Title, FormatCount(n.Cases), FormatCount(n.Working), FormatCount(n.Waiting), FormatCount(n.Suspended),
		FormatCount(n.Overdue), FormatCount(n.Done), FormatCount(n.Refused), FormatCount(n.Withdrawn), FormatCount(n.Other)}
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
	if len(v.Overdue) == 0 {
		p.Line("\n%s", p.Say("Không có hồ sơ quá hạn.", "No case is overdue."))
		return
	}
	p.Line(p.Say("\nQuá hạn: %s, trễ nhất trước (trễ tính bằng giờ làm việc):", "\nOverdue: %s, most overdue first (delay in working hours):"),
		p.Cases(len(v.Overdue)))
	rows := [][]string{{p.Say("trễ", "late"), p.Say("hạn", "due"), p.Say("thời hạn nào", "time limit"),
		p.Say("người xử lý", "officer"), p.Say("đơn vị", "unit"),
		p.Say("địa phương", "district"), p.Say("thủ tục", "procedure"), p.Say("việc", "duty")}}
	for _, l := range firstN(v.Overdue, maxOverdue) {
		officer := cmp.Or(l.Holder.officerLabel(), p.Say("chưa phân công", "not claimed"))
		rows = append(rows, []string{FormatHours(time.Duration(l.LateMinutes) * time.Minute), formatDue(l.PassedAt, l.Offset),
			truncate(l.LimitTitle, 22), officer, truncate(l.Holder.UnitTitle, 32),
			l.DistrictTitle, truncate(l.Title, 32), truncate(deref(l.Duty), 32)})
	}
	p.Table("  ", len(rows[0]), rows...)
	if more := len(v.Overdue) - maxOverdue; more > 0 {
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
	p.Line(p.Say("%d hồ sơ (%d hồ sơ thành phần), %d mục nhật ký; %d lệnh được nhận, %d bị từ chối.",
		"%d cases (%d of them child cases), %d journal entries; %d commands accepted, %d refused."),
		d.Cases, d.Children, d.Entries, d.Accepted, d.Refused)
	return p.String() + d.City.Text(lang)
}
