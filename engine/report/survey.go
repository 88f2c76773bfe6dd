package report

import (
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
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// survey reads the logs of a district and its predecessors, and everything else that a report on them needs. The caller
// may set the owner or a callback in of; survey fills in the other fields from the query.
func (c *call) survey(ctx context.Context, d *presenter.District, query *view.ReportQuery, of *finding.Survey) (_ *presenter.Survey, err error) {
	s, err := c.newSurvey(ctx, d, of)
	if err != nil {
		return nil, err
	}
	s.Query = *query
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
	if s.Runs, err = c.Districts.Procedures(ctx, d.Organisation()); err != nil {
		return nil, err
	}
	return s, c.addSurveyedCases(ctx, s)
}

// newSurvey returns a survey of a district and its predecessors that has read no log yet.
func (c *call) newSurvey(ctx context.Context, d *presenter.District, of *finding.Survey) (*presenter.Survey, error) {
	common, err := c.Districts.Indicators(d.Register, d.Calendar())
	if err != nil {
		return nil, err
	}
	of.Machine = func(identity string) (*procedure.Machine, error) { return c.Districts.Node.Machines.Get(ctx, identity) }
	s := &presenter.Survey{District: d, Others: map[string]*presenter.District{}, Survey: of, Common: common}
	for _, state := range d.Continued {
		s.Others[state.District], err = c.District(ctx, state.District)
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// period parses the bounds of a query in a district's time zone. The period ends no later than now.
func period(query *view.ReportQuery, local calendar.Zone, now time.Time) (from, to time.Time, err error) {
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
func (c *call) surveyLog(ctx context.Context, s *presenter.Survey, district string, progress func(int)) error {
	reach, err := c.Reach(ctx, auth.OpAuditExport, district)
	if err != nil {
		return err
	}
	q := logQueryOf(s, district)
	q.withLater = true
	q.withConfidential = s.Query.Procedure != "" && reach > auth.ReachNothing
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
func logQueryOf(s *presenter.Survey, district string) logQuery {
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
func (c *call) addSurveyedCases(ctx context.Context, s *presenter.Survey) (err error) {
	keys := map[store.Key]bool{}
	s.Journals = map[string][]view.Entry{}
	for i := range s.Cases {
		found := &s.Cases[i]
		k := record.CaseKey(found.District, found.Case)
		if keys[k] = true; len(found.Answers) == 0 || s.Journals[found.Case] != nil {
			continue
		}
		d, err := c.ReadCase(ctx, k)
		if err != nil {
			return err
		}
		if err := c.AddPrivate(ctx, d); err != nil {
			return err
		}
		s.Journals[found.Case] = d.Journal()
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
	s.Numbers, err = c.Numbers(ctx, slices.Collect(maps.Keys(keys)))
	return err
}

// surveyedRegister is a district's register with the indicators that a survey applies.
type surveyedRegister struct {
	*register.State
	survey *presenter.Survey
}

func (r surveyedRegister) Framework(position int64) *finding.Framework {
	return r.survey.FrameworkAt(r.State, position)
}
