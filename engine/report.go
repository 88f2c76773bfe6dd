package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// ReportOptions says what a report covers.
type ReportOptions struct {
	District string
	// From and To bound the period, both inclusive. A zero From means the first entry; a
	// zero or future To means now.
	From, To time.Time
	// Procedure and Unit, if set, select cases.
	Procedure, Unit string
	// Owner asks for an account of every case that this unit or officer held.
	Owner finding.Owner
	// Traffic asks how cases moved between officers, units and divisions.
	Traffic bool
	// Designed also reports, and marks, the loops that the procedure intends.
	Designed bool
	// Indicators, if set, replace those that were in force, to see what they would have found.
	Indicators *finding.Framework
	// Progress, if set, is called from time to time with the number of entries read.
	Progress func(entries int)
}

// Report is what the logs of a ward show for a period.
type Report struct {
	District string
	From, To time.Time
	// Calendar counts the district's working time.
	Calendar *calendar.Calendar
	// Indicators is the framework that was applied, the latest if there were several. It is
	// nil if the district has none.
	Indicators *finding.Framework
	// Findings are about cases, in time order. Offices are about how offices work.
	Findings []CaseFinding
	Offices  []OfficeFinding
	// Sum holds the counts, and Readings the indicators computed from them.
	Sum      finding.Sum
	Readings []finding.Reading
	// Traffic, if requested, is how the cases opened in the period moved between officers,
	// units and divisions.
	Traffic *finding.Traffic
	// Accounts are the accounts for ReportOptions.Owner, by case.
	Accounts []finding.Account
	// Numbers are the numbers of the cases that the report names, by id.
	Numbers map[string]string
}

// CaseFinding is a finding with its case.
type CaseFinding struct {
	Finding
	District  string // of the first party's unit at that time
	Case      string
	Procedure string
	// Weight is how much it counts when findings are added up.
	Weight int
}

// OfficeFinding is a finding about how an office works, with its texts.
type OfficeFinding struct {
	finding.OfficeFinding
	Title    i18n.Text
	Severity finding.Severity
	Message  i18n.Text
}

// progressInterval is the number of entries between calls of ReportOptions.Progress.
const progressInterval = 1000

// Report reads the logs of a ward once from the start, and returns the findings and counts
// of a period. It keeps only open cases and findings in memory. Whatever fell due but is
// not yet written shows only after Run or Settle, or through [Engine.AsOf].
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

// surveyLog feeds the log of a district to a survey.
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

// reportRegister is a district's register, optionally with other indicators than its own.
type reportRegister struct {
	*register.State
	indicators *finding.Framework
	logs       []*register.State // the registers of the whole ward
}

// Framework returns the indicators to apply at a register position.
func (b reportRegister) Framework(position int64) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	return b.State.Framework(position)
}

// frameworkVersion returns a framework by its version.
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

// buildReport adds titles and messages to the results of a survey.
func buildReport(b reportRegister, people *Names, s *finding.Survey, q ReportOptions) Report {
	district := b.State
	r := Report{
		District: q.District, From: q.From, To: q.To, Calendar: district.LatestCalendar(),
		Indicators: b.Framework(district.Position), Sum: s.Sum, Accounts: s.Accounts, Traffic: s.Traffic,
	}
	for i := range s.Cases {
		found := &s.Cases[i]
		namer := findingNamer{logs: b.logs, people: people, machine: found.Machine}
		ind := b.frameworkVersion(found.Framework).Indicator(found.Indicator)
		described := namer.describe(found.Finding, ind)
		described.ID = found.ID
		for _, e := range found.Answers {
			described.Answers = append(described.Answers, *e)
		}
		r.Findings = append(r.Findings, CaseFinding{
			Finding: described, District: found.UnitDistrict, Case: found.Case, Procedure: found.Procedure, Weight: ind.Weight,
		})
	}
	for i := range s.Offices {
		found := &s.Offices[i]
		described := (&findingNamer{logs: b.logs, people: people}).describe(finding.Finding{
			From: found.From, To: found.To, Count: found.Count,
			Parties: []finding.Party{{Part: finding.Held, Unit: found.Unit, Officer: found.Officer}},
		}, b.frameworkVersion(found.Framework).Indicator(found.Indicator))
		r.Offices = append(r.Offices, OfficeFinding{
			OfficeFinding: *found, Title: described.Title, Severity: described.Severity, Message: described.Message,
		})
	}
	if r.Indicators != nil {
		r.Readings = r.Indicators.Readings(&r.Sum)
	}
	return r
}
