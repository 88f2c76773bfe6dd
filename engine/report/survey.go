package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// survey is what has been read of a district for its report.
type survey struct {
	*presenter.District
	*finding.Survey
	query ReportQuery
	// runs are the procedures that the district runs.
	runs []*procedure.Machine
	// numbers are the numbers of the cases that the survey names, and journals the journals of
	// those with an answered finding, both by id.
	numbers  map[string]string
	journals map[string][]view.Entry
	// others are the districts that this district continues, by id.
	others map[string]*presenter.District
	// common is the framework that the reader's program gives to all districts, or nil.
	common *finding.Framework

	recorded, applied *finding.Framework // the last that frameworkAt found in a register, and what it chose for that
}

// survey reads the logs of a district and its predecessors, and everything else that a report on them needs. The caller
// may set the owner or a callback in of; survey fills in the other fields from the query.
func (c *call) survey(ctx context.Context, d *presenter.District, query *ReportQuery, of *finding.Survey) (_ *survey, err error) {
	s, err := c.newSurvey(ctx, d, of)
	if err != nil {
		return nil, err
	}
	s.query = *query
	of.Procedure, of.Unit, of.Designed = query.Procedure, query.Unit, query.Designed
	if s.From, s.To, err = period(query, d.Calendar().Zone(), c.At); err != nil {
		return nil, err
	}
	of.Now = c.At
	if query.Network {
		s.Traffic = &finding.Traffic{}
	}
	var progress func(entries int)
	if query.Progress != nil {
		progress = query.Progress(d.Register.District)
		defer progress(0)
	}
	for _, state := range append([]*register.State{d.Register}, d.Continued...) {
		s.Survey.Register = surveyedRegister{State: state, survey: s}
		if err := c.surveyLog(ctx, s, state.District, progress); err != nil {
			return nil, errmap.Wrap(err)
		}
	}
	if s.runs, err = c.Districts.Procedures(ctx, d.Organisation()); err != nil {
		return nil, err
	}
	return s, c.addSurveyedCases(ctx, s)
}

// newSurvey returns a survey of a district and its predecessors that has read no log yet.
func (c *call) newSurvey(ctx context.Context, d *presenter.District, of *finding.Survey) (*survey, error) {
	common, err := c.Districts.Indicators(d.Register, d.Calendar())
	if err != nil {
		return nil, err
	}
	of.Machine = func(rulesHash string) (*procedure.Machine, error) { return c.Node.Machines.Get(ctx, rulesHash) }
	s := &survey{District: d, others: map[string]*presenter.District{}, Survey: of, common: common}
	for _, state := range d.Continued {
		s.others[state.District], err = c.District(ctx, state.District)
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// period parses the bounds of a query in a district's time zone. The period ends no later than now.
func period(query *ReportQuery, local calendar.Zone, now time.Time) (from, to time.Time, err error) {
	if from, err = view.ParseBound(query.From, local, 0, 0); err != nil {
		return from, to, errs.Invalid(err)
	}
	if to, err = view.ParseAsOf(query.To, local); err != nil {
		return from, to, errs.Invalid(err)
	}
	switch {
	case !to.IsZero() && to.Before(from):
		return from, to, errs.New(errs.ErrInvalid, "the period ends before it starts")
	case to.IsZero() || to.After(now):
		to = now
	}
	return from, to, nil
}

// progressInterval is the number of entries between calls of the function of ReportQuery.Progress.
const progressInterval = 1000

// surveyLog feeds one log to a survey. An auditor's survey of one procedure has its confidential cases too.
func (c *call) surveyLog(ctx context.Context, s *survey, district string, progress func(int)) error {
	reach, err := c.Rights.Reach(ctx, auth.OpAuditExport, district)
	if err != nil {
		return err
	}
	q := logQueryOf(s, district)
	q.withLater = true
	q.withConfidential = s.query.Procedure != "" && reach > auth.ReachNothing
	n := 0
	err = c.readLog(ctx, q, func(id uuid.UUID, entry *casefile.Entry) error {
		if n++; progress != nil && n%progressInterval == 0 {
			progress(n)
		}
		return s.Add(id.String(), entry)
	})
	if err != nil {
		return err
	}
	return s.Finish()
}

// logQueryOf selects the cases of a log that the findings of a survey depend on. Habits are judged afresh in each quarter,
// so it begins with the quarter in which the period begins.
func logQueryOf(s *survey, district string) logQuery {
	q := logQuery{district: district, to: s.To}
	if !s.From.IsZero() {
		cal := s.Calendar()
		first, _, _ := view.QuarterOf(cal.DateOf(s.From)).Dates()
		q.from = calendar.Sooner(cal.Midnight(first), s.To)
	}
	return q
}

// addSurveyedCases adds the numbers of the cases that a survey names, and the journals of the cases that have an
// answered finding.
func (c *call) addSurveyedCases(ctx context.Context, s *survey) (err error) {
	keys := map[store.Key]bool{}
	s.journals = map[string][]view.Entry{}
	for i := range s.Cases {
		found := &s.Cases[i]
		k := record.CaseKey(found.District, found.Case)
		if keys[k] = true; len(found.Answers) == 0 || s.journals[found.Case] != nil {
			continue
		}
		d, err := c.Read.Case(ctx, k)
		if err != nil {
			return err
		}
		if err := c.Read.AddPrivate(ctx, d); err != nil {
			return err
		}
		s.journals[found.Case] = d.Journal()
	}
	for _, f := range s.Offices {
		if f.CasesOf == "" {
			continue
		}
		for _, cited := range f.Cites {
			keys[record.CaseKey(f.CasesOf, cited.Case)] = true
		}
	}
	for i := range s.Accounts {
		keys[record.CaseKey(s.Accounts[i].District, s.Accounts[i].Case)] = true
	}
	s.numbers, err = c.Numbers(ctx, slices.Collect(maps.Keys(keys)))
	return err
}

// surveyedRegister is a district's register with the indicators that a survey applies.
type surveyedRegister struct {
	*register.State
	survey *survey
}

func (r surveyedRegister) Framework(position int64) *finding.Framework {
	return r.survey.frameworkAt(r.State, position)
}

// unitTitleAtEnd returns the title that a unit had at the end of the survey's period.
func (s *survey) unitTitleAtEnd(id string) string { return s.UnitTitleAt(id, s.To) }

// member returns a district of the surveyed lineage. Before a merger, each had its own names for its ids.
func (s *survey) member(district string) *presenter.District {
	return cmp.Or(s.others[district], s.District)
}

// frameworkAt returns the indicators to apply at a position of a register. A district's own edition applies only if it
// is one of the common framework, because an operator can record any.
func (s *survey) frameworkAt(state *register.State, position int64) *finding.Framework {
	own := state.Framework(position)
	if own != s.recorded || s.applied == nil { // this is called for every entry
		if s.recorded, s.applied = own, own; own == nil || s.common != nil && !register.IsEditionOf(own, s.common) {
			s.applied = s.common
		}
	}
	return cmp.Or(s.query.Indicators, s.applied)
}

// indicator returns an indicator of the framework that found something.
func (s *survey) indicator(version, id string) *indicator.Indicator {
	framework := cmp.Or(s.query.Indicators, s.District.Register.FrameworkVersion(version))
	if s.common != nil && s.common.Version() == version {
		framework = s.common
	}
	for i := 0; framework == nil && i < len(s.Continued); i++ {
		framework = s.Continued[i].FrameworkVersion(version)
	}
	return framework.Indicator(id)
}
