package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// ReportOptions says what a report is to tell of.
type ReportOptions struct {
	District string
	// From and To bound the period, both included. The zero From is the first
	// entry, the zero To, or one that lies ahead, is now.
	From, To time.Time
	// Procedure and Unit, where they are not empty, leave out all other cases.
	Procedure, Unit string
	// Owner wants an account of every case that they had.
	Owner finding.Owner
	// Traffic wants to know how cases go between people, units and divisions.
	Traffic bool
	// Designed shows rounds, too, that the procedure designs in; they are marked.
	Designed bool
	// Indicators, if set, are looked for in place of those that were in force:
	// what would they have found?
	Indicators *finding.Framework
	// Progress, if set, hears now and then how many entries have been read.
	Progress func(entries int)
}

// Report is what the log of one district says of a period.
type Report struct {
	District string
	From, To time.Time
	// Calendar counts the district's working time.
	Calendar *calendar.Calendar
	// Indicators are those looked for, the latest if there were several; nil when
	// the district has none.
	Indicators *finding.Framework
	// Findings are those in cases, in the order of time, Offices those about how
	// offices work.
	Findings []CaseFinding
	Offices  []OfficeFinding
	// Sum is what was counted, Readings what the indicators make of it.
	Sum      measure.Sum
	Readings []finding.Reading
	// Traffic is how cases went between officers, units and divisions, if it was
	// asked for: those opened in the period.
	Traffic *finding.Traffic
	// Accounts are those of ReportOptions.Owner, by case.
	Accounts []finding.Account
	// Numbers are what people call the cases that are told of, by id.
	Numbers map[string]string
}

// CaseFinding is a finding with its case.
type CaseFinding struct {
	Finding
	District  string // whose unit the first party was then
	Case      string
	Procedure string
	// Weight is how much it counts where findings are added up.
	Weight int
}

// OfficeFinding is a finding about how an office works, in words.
type OfficeFinding struct {
	finding.OfficeFinding
	Title    i18n.Text
	Severity indicator.Severity
	Message  i18n.Text
}

// progressInterval is after how many entries ReportOptions.Progress is told.
const progressInterval = 1000

// Report reads the log of a district once, from its first entry on, then those of
// the districts that it continues, and says what was found and counted in all. It
// remembers open cases and findings only. What fell due since shows once Run or
// Settle has been there, and to whoever asks AsOf.
func (e *Engine) Report(ctx context.Context, q ReportOptions) (Report, error) {
	district, err := e.register(ctx, q.District)
	if err != nil {
		return Report{}, err
	}
	now, err := e.Now(ctx)
	if err != nil {
		return Report{}, err
	}
	if q.To.IsZero() || q.To.After(now) {
		q.To = now
	}
	s := finding.Survey{
		Machine: func(identity string) (*procedure.Machine, error) { return e.node.Machines.Get(ctx, identity) },
		From:    q.From, To: q.To, Procedure: q.Procedure, Unit: q.Unit, Owner: q.Owner, Designed: q.Designed,
	}
	if q.Traffic {
		s.Traffic = &finding.Traffic{}
	}
	all := reportRegister{district, q.Indicators, []*register.State{district}}
	for _, name := range district.Timeline.Latest().Continues() {
		state, err := e.register(ctx, name)
		if err != nil {
			return Report{}, err
		}
		all.logs = append(all.logs, state)
	}
	for _, state := range all.logs {
		if err := e.projectDistrict(ctx, state.District); err != nil {
			return Report{}, err
		}
		s.Register = reportRegister{State: state, indicators: q.Indicators}
		if err := e.surveyLog(ctx, &s, state.District, q.Progress); err != nil {
			return Report{}, wrap(err)
		}
	}
	people, err := e.Names(ctx, q.District)
	if err != nil {
		return Report{}, err
	}
	r := buildReport(all, people, &s, q)
	districts := map[string]string{} // of the cases that the report names, by id
	for i := range s.Cases {
		districts[s.Cases[i].Case] = s.Cases[i].District
	}
	for i := range s.Accounts {
		districts[s.Accounts[i].Case] = s.Accounts[i].District
	}
	var keys []store.Key
	for id, district := range districts {
		parsed, err := parseCaseID(id)
		if err != nil {
			return Report{}, err
		}
		keys = append(keys, store.Key{District: district, Case: parsed})
	}
	r.Numbers, err = e.numbers(ctx, keys)
	return r, err
}

// surveyLog gives the log of a district to a survey.
func (e *Engine) surveyLog(ctx context.Context, s *finding.Survey, district string, progress func(int)) error {
	n := 0
	for rec, err := range e.store.Log(ctx, district, 0) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		if err := s.Add(rec.Case.String(), &entry); err != nil {
			return err
		}
		if n++; progress != nil && n%progressInterval == 0 {
			progress(n)
		}
	}
	return s.Finish()
}

// reportRegister is a district's register, perhaps with other indicators than its own.
type reportRegister struct {
	*register.State
	indicators *finding.Framework
	logs       []*register.State // of all districts that are read together
}

// Framework returns the indicators to look for at a register position.
func (b reportRegister) Framework(position int64) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	return b.State.Framework(position)
}

// frameworkVersion returns indicators by their version.
func (b reportRegister) frameworkVersion(version string) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	for _, state := range b.logs {
		if found := state.FrameworkVersion(version); found != nil {
			return found
		}
	}
	return nil
}

// buildReport puts a survey into words.
func buildReport(b reportRegister, people *Names, s *finding.Survey, q ReportOptions) Report {
	district := b.State
	r := Report{
		District: q.District, From: q.From, To: q.To, Calendar: district.LatestCalendar(),
		Indicators: b.Framework(district.Position), Sum: s.Sum, Accounts: s.Accounts, Traffic: s.Traffic,
	}
	for i := range s.Cases {
		x := &s.Cases[i]
		names, from := findingNamer{logs: b.logs, people: people, machine: x.Machine}, b.frameworkVersion(x.Framework).Indicator(x.Indicator)
		told := names.describe(x.Finding, from)
		told.ID = x.ID
		for _, e := range x.Answers {
			told.Answers = append(told.Answers, *e)
		}
		r.Findings = append(r.Findings, CaseFinding{Finding: told, District: x.UnitDistrict, Case: x.Case, Procedure: x.Procedure, Weight: from.Weight})
	}
	for i := range s.Offices {
		x := &s.Offices[i]
		told := (&findingNamer{logs: b.logs, people: people}).describe(finding.Finding{
			From: x.From, To: x.To, Count: x.Count, Parties: []finding.Party{{Part: finding.Held, Unit: x.Unit, Officer: x.Officer}},
		}, b.frameworkVersion(x.Framework).Indicator(x.Indicator))
		r.Offices = append(r.Offices, OfficeFinding{OfficeFinding: *x, Title: told.Title, Severity: told.Severity, Message: told.Message})
	}
	if r.Indicators != nil {
		r.Readings = r.Indicators.Readings(&r.Sum)
	}
	return r
}
