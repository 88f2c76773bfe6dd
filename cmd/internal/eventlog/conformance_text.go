package eventlog

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Conformance reports how well the cases of an imported log fit a procedure. OutsideCalendar,
// WithoutInstant and WithoutCase count events that could not be checked.
type Conformance struct {
	File             string             `json:"file"`
	Procedure        string             `json:"procedure"`
	Version          int                `json:"version"`
	RulesHash        string             `json:"rules_hash"`
	Calendar         string             `json:"calendar"`
	Offset           string             `json:"offset"`
	Cases            int                `json:"cases"`
	Events           int                `json:"events"`
	Fitting          int                `json:"fitting_cases"`
	Unchecked        int                `json:"unchecked_cases"` // cases with no checkable event
	Deviations       []Deviation        `json:"deviations"`
	Unmapped         []UnmappedActivity `json:"unmapped"`
	OutsideCalendar  EventCount         `json:"outside_calendar"`
	WithoutInstant   EventCount         `json:"without_instant"`
	WithoutCase      int                `json:"outside_cases"`
	Ignored          int                `json:"ignored"`
	OtherTransitions int                `json:"other_transitions"`
	States           []StateTime        `json:"states"`
	OverLimit        OverLimit          `json:"over_limit"`
	Holders          []RoleTime         `json:"holders"`
	Units            []UnitTime         `json:"units"`
}

// StateTime is the time that cases spent in a state.
type StateTime struct {
	State   string    `json:"state"`
	Title   i18n.Text `json:"title"`
	Cases   int       `json:"cases"`
	Visits  int       `json:"visits"`
	Ended   int       `json:"log_ends_here"`
	Elapsed int64     `json:"elapsed_minutes"`
	Open    int64     `json:"open_minutes"`
	Overdue int       `json:"overdue_visits"`
}

// OverLimit counts the cases that exceeded a time limit.
type OverLimit struct {
	Cases     int          `json:"cases"`
	FirstCase string       `json:"first_case,omitempty"`
	Clocks    []LimitCount `json:"clocks"`
}

// LimitCount counts the cases that exceeded one clock.
type LimitCount struct {
	Clock     string    `json:"clock"`
	Title     i18n.Text `json:"title"`
	Cases     int       `json:"cases"`
	FirstCase string    `json:"first_case,omitempty"`
}

// RoleTime is the working time for which a role held cases.
type RoleTime struct {
	Role     string    `json:"role"`
	Title    i18n.Text `json:"title"`
	WaitsFor string    `json:"waits_for,omitempty"` // set if the owner was only waiting
	Open     int64     `json:"open_minutes"`
}

// UnitTime is the total working time of the visits that a unit's events ended.
type UnitTime struct {
	Unit string `json:"unit"`
	Open int64  `json:"open_minutes"`
}

// Total returns the number of deviations.
func (r *Conformance) Total() int {
	n := 0
	for _, d := range r.Deviations {
		n += d.Count
	}
	return n
}

// newConformance returns the document of a checker's report. The caller fills in the counts of
// events that it skipped itself.
func newConformance(file string, machine *procedure.Machine, cal *calendar.Calendar, report checkReport) Conformance {
	// The lists are not nil, so that an empty one is [] in JSON and not null.
	out := Conformance{
		File:            file,
		Procedure:       machine.Name,
		Version:         machine.Version,
		RulesHash:       machine.RulesHash,
		Calendar:        cal.Version(),
		Offset:          cal.Zone().String(),
		Cases:           report.Cases,
		Events:          report.Events,
		Fitting:         report.Fitting,
		Unchecked:       report.Unchecked,
		Deviations:      append([]Deviation{}, report.Deviations...),
		Unmapped:        append([]UnmappedActivity{}, report.Unmapped...),
		OutsideCalendar: report.OutsideCalendar,
		WithoutInstant:  report.Undated,
		States:          []StateTime{},
		OverLimit:       OverLimit{Cases: report.Late.Count, FirstCase: report.Late.FirstCase, Clocks: []LimitCount{}},
		Holders:         []RoleTime{},
		Units:           []UnitTime{},
	}

	for _, total := range report.States {
		out.States = append(out.States, StateTime{
			State:   total.State,
			Title:   machine.State(total.State).Title,
			Cases:   total.Cases,
			Visits:  total.Visits,
			Ended:   total.Ended,
			Elapsed: wholeMinutes(total.Elapsed),
			Open:    wholeMinutes(total.Open),
			Overdue: total.Overdue,
		})
	}
	for _, total := range report.OverLimit {
		out.OverLimit.Clocks = append(out.OverLimit.Clocks, LimitCount{
			Clock:     total.Clock,
			Title:     machine.Clock(total.Clock).Title,
			Cases:     total.Cases,
			FirstCase: total.FirstCase,
		})
	}

	for _, total := range report.Holders {
		out.Holders = append(out.Holders, RoleTime{
			Role:     total.Role,
			Title:    machine.Role(total.Role).Title,
			WaitsFor: string(total.Waiting),
			Open:     wholeMinutes(total.Open),
		})
	}
	for _, total := range report.Units {
		out.Units = append(out.Units, UnitTime{Unit: total.Unit, Open: wholeMinutes(total.Open)})
	}
	return out
}

// deviationTexts describes each kind of deviation.
var deviationTexts = map[DeviationKind]i18n.Text{
	DeviationNoSuchMove:      i18n.T("the state has no such move"),
	DeviationGuard:           i18n.T("a condition was not met"),
	DeviationAtMost:          i18n.T("made more often than allowed"),
	DeviationLoopPolicy:      i18n.T("returned more often than allowed"),
	DeviationSeparation:      i18n.T("one person did two duties that must be separate"),
	DeviationNotYours:        i18n.T("the actor lacks the role"),
	DeviationNeeds:           i18n.T("a required input is missing"),
	DeviationClosed:          i18n.T("the case had ended"),
	DeviationTimedMoveMissed: i18n.T("a timed move was missed"),
}

// Text lists the deviations, then the time spent by state and by holder.
func (r Conformance) Text(lang i18n.Lang) string {
	p := render.NewPrinter(lang)
	p.Line("%s", p.Say("%s version %d, calendar %s, local time %s",
		r.Procedure, r.Version, r.Calendar, r.Offset))
	p.Line("%s, %s", p.Cases(r.Cases), p.Say("%d {event|events}", r.Events))
	p.Line("%s %s (%s)", p.Say("conforming:"), p.Cases(r.Fitting), p.Percent(int64(r.Fitting), int64(r.Cases)))
	if r.Unchecked > 0 {
		p.Line("%s %s", p.Say("not checked:"), p.Cases(r.Unchecked))
	}
	r.writeDeviations(p)
	r.writeSkipped(p)
	r.writeStates(p)
	r.writeLimits(p)
	r.writeHolders(p)
	return p.String()
}

func (r *Conformance) writeDeviations(p *render.Printer) {
	if len(r.Deviations) == 0 {
		p.Line("\n%s", p.Say("No deviations."))
		return
	}
	p.Line("\n%s", p.Say("Deviations:"))
	for _, d := range r.Deviations {
		p.Line("  %-21s %6d  %s, %s", d.Kind, d.Count, deviationTexts[d.Kind].In(p.Lang), p.Cases(d.Cases))
		p.Line("    %s %s, %s %d «%s», %s «%s»: %s", p.Say("first:"), d.FirstCase,
			p.Say("event"), d.First.Event, d.First.Activity, p.Say("in"), d.First.State, d.First.Reason.In(p.Lang))
		for _, w := range d.Where {
			p.Line("    %6d  %s «%s»", w.Count, w.State, w.Activity)
		}
	}
}

func (r *Conformance) writeSkipped(p *render.Printer) {
	for _, u := range r.Unmapped {
		p.Line("%s «%s» %d (%s)", p.Say("Unmapped:"), u.Activity, u.Count, u.FirstCase)
	}
	line := func(msg i18n.Msg, n int, first string) {
		if n > 0 {
			p.Line("%s: %d%s", p.Say(msg), n, textIf(first != "", " ("+first+")"))
		}
	}
	line("Events outside the calendar", r.OutsideCalendar.Count, r.OutsideCalendar.FirstCase)
	line("Events without a time", r.WithoutInstant.Count, r.WithoutInstant.FirstCase)
	line("Events without a case", r.WithoutCase, "")
	line("Events ignored by the mapping", r.Ignored, "")
	line("Events of other transitions", r.OtherTransitions, "")
}

func (r *Conformance) writeStates(p *render.Printer) {
	p.Line("\n%s", p.Say("Time in each state, up to the last event of each case:"))
	width := 0
	for _, s := range r.States {
		width = max(width, len(s.State))
	}
	p.Line("  %-*s %9s %9s %12s %12s %9s %11s", width, p.Say("state"),
		p.Say("cases"), p.Say("visits"), p.Say("work hours"),
		p.Say("all hours"), p.Say("overdue"), p.Say("end here"))
	for _, s := range r.States {
		if s.Visits == 0 {
			continue
		}
		p.Line("  %-*s %9d %9d %12d %12d %9d %11d", width, s.State, s.Cases, s.Visits,
			s.Open/60, s.Elapsed/60, s.Overdue, s.Ended)
	}
}

func (r *Conformance) writeLimits(p *render.Printer) {
	first := r.OverLimit.FirstCase
	p.Line("\n%s %d%s", p.Say("Cases over a time limit:"), r.OverLimit.Cases, textIf(first != "", " ("+first+")"))
	for _, c := range r.OverLimit.Clocks {
		p.Line("  %s (%s): %d", c.Clock, c.Title.In(p.Lang), c.Cases)
	}
}

// writeHolders prints the working hours by role and, if the log names units, by unit.
func (r *Conformance) writeHolders(out *render.Printer) {
	var totalMinutes int64
	for _, holder := range r.Holders {
		totalMinutes += holder.Open
	}

	out.Line("\n%s", out.Say("Working hours by holder:"))
	for _, holder := range r.Holders {
		title := holder.Title.In(out.Lang)
		if holder.WaitsFor != "" {
			title += out.Say(", waiting for ") + holder.WaitsFor
		}
		out.Line("  %10d %7s  %s (%s)", holder.Open/60, out.Percent(holder.Open, totalMinutes), holder.Role, title)
	}

	if len(r.Units) == 0 {
		return
	}
	out.Line("%s", out.Say("By the unit whose event ended the visit:"))
	for _, unit := range r.Units {
		name := cmp.Or(unit.Unit, out.Say("(not in the log)"))
		out.Line("  %10d %7s  %s", unit.Open/60, out.Percent(unit.Open, totalMinutes), name)
	}
}

func wholeMinutes(d time.Duration) int64 { return int64(d / time.Minute) }
