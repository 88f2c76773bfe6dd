package report

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Report returns the findings and counts of a period, for each of the client's wards that has the
// unit and the owner which q names. It reads their logs once from the start, and keeps only open
// cases and findings in memory. It quotes the answers to findings where the caller may read them.
func (c Client) Report(ctx context.Context, query view.ReportQuery) (view.Report, error) {
	ctx, q, err := c.begin(ctx, core.Query)
	if err != nil {
		return view.Report{}, err
	}
	districts, err := q.DistrictsToReport(ctx)
	if err == nil {
		err = q.ResolveFilters(ctx, q.Within, &query.Procedure, new(""), &query.Unit, new(""))
	}
	if err != nil {
		return view.Report{}, err
	}
	query.MinCases = max(query.MinCases, 1)
	doc := view.Report{Districts: []view.DistrictReport{}, Ranking: []view.DistrictRank{}, Query: query}
	isKnown := query.Unit+query.Owner+query.Procedure == ""
	for _, district := range districts {
		d, err := q.District(ctx, district)
		if err != nil {
			return view.Report{}, err
		}
		owner := ownerIn(d, query.Owner)
		if query.Unit != "" && d.Unit(query.Unit) == nil || query.Owner != "" && owner == (finding.Owner{}) {
			continue
		}
		s, err := q.survey(ctx, d, &query, &finding.Survey{Owner: owner})
		if err != nil {
			return view.Report{}, err
		}
		isKnown = isKnown || query.Procedure == "" || len(s.Sum.Procedures) > 0 || d.Organisation().Version(query.Procedure) > 0
		part, place := s.Report()
		if err := q.completeReport(ctx, &part, s); err != nil {
			return view.Report{}, err
		}
		if doc.Districts = append(doc.Districts, part); query.Owner == "" && !query.Network {
			doc.Ranking = append(doc.Ranking, place)
		}
	}
	if !isKnown {
		asked := strings.TrimSpace(query.Unit + " " + query.Owner + " " + query.Procedure)
		return view.Report{}, errs.New(errs.ErrInvalid, "không địa phương nào có «"+asked+"»", "no district has «"+asked+"»").About(errs.NounUnit)
	}
	describe.RankDistricts(doc.Ranking, query.MinCases)
	doc.AsOf, err = q.AsOf(ctx, q.Within)
	return doc, err
}

// ownerIn finds an id in a ward, as a unit or else as an officer.
func ownerIn(d *describe.District, id string) finding.Owner {
	if d.Unit(id) != nil {
		return finding.Owner{Unit: id}
	}
	units := d.Organisation().Units()
	for _, state := range append(slices.Clip(d.Continued), d.Register) {
		units = slices.Concat(units, state.Timeline.FormerUnits())
	}
	if slices.ContainsFunc(units, func(u organisation.Unit) bool { return u.ListsOfficer(id) }) {
		return finding.Owner{Officer: id}
	}
	return finding.Owner{}
}

// survey reads the logs of a ward, and what its report needs besides. It completes of with the query.
func (c *call) survey(ctx context.Context, d *describe.District, q *view.ReportQuery, of *finding.Survey) (_ *describe.Survey, err error) {
	s := &describe.Survey{District: d, Query: *q, Hidden: map[string]bool{}, Others: map[string]*describe.District{}, Survey: of}
	of.Machine = func(identity string) (*procedure.Machine, error) { return c.Node.Machines.Get(ctx, identity) }
	of.Procedure, of.Unit, of.Designed = q.Procedure, q.Unit, q.Designed
	if s.From, s.To, err = period(q, d.Calendar().Zone(), c.At); err != nil {
		return nil, err
	}
	if q.Network {
		s.Traffic = &finding.Traffic{}
	}
	var progress func(entries int)
	if q.Progress != nil {
		progress = q.Progress(d.Register.District)
		defer progress(0)
	}
	for _, state := range append([]*register.State{d.Register}, d.Continued...) {
		if err := c.ProjectDistrict(ctx, state.District); err != nil {
			return nil, err
		}
		s.Survey.Register = reportRegister{State: state, indicators: q.Indicators}
		if err := c.surveyLog(ctx, s, state.District, progress); err != nil {
			return nil, tenant.Wrap(err)
		}
	}
	for _, u := range s.Sum.Units {
		if u.District != d.Register.District {
			if s.Others[u.District], err = c.District(ctx, u.District); err != nil {
				return nil, err
			}
		}
	}
	if s.Runs, err = c.Procedures(ctx, d.Organisation()); err != nil {
		return nil, err
	}
	return s, c.addSurveyedCases(ctx, s)
}

// period parses the bounds of a report. It ends no later than now.
func period(q *view.ReportQuery, local calendar.Zone, now time.Time) (from, to time.Time, err error) {
	if from, err = view.ParseBound(q.From, local, 0, 0); err == nil {
		to, err = view.ParseAsOf(q.To, local)
	}
	switch {
	case err != nil:
		return from, to, errs.Invalid(err)
	case !to.IsZero() && to.Before(from):
		return from, to, errs.New(errs.ErrInvalid, "kỳ báo cáo kết thúc trước khi bắt đầu", "the period ends before it starts")
	case to.IsZero() || to.After(now):
		to = now
	}
	return from, to, nil
}

// addSurveyedCases adds the numbers of the cases that a survey names, and the journals of those
// with an answered finding.
func (c *call) addSurveyedCases(ctx context.Context, s *describe.Survey) (err error) {
	keys := map[store.Key]bool{}
	s.Journals = map[string][]view.Entry{}
	for i := range s.Cases {
		found := &s.Cases[i]
		k := node.CaseKey(found.District, found.Case)
		if keys[k] = true; len(found.Answers) == 0 || s.Journals[found.Case] != nil {
			continue
		}
		d, err := c.ReadCase(ctx, k)
		if err == nil {
			err = c.AddPrivate(ctx, d)
		}
		if err != nil {
			return err
		}
		s.Journals[found.Case] = d.Journal()
	}
	for i := range s.Accounts {
		keys[node.CaseKey(s.Accounts[i].District, s.Accounts[i].Case)] = true
	}
	s.Numbers, err = c.Numbers(ctx, slices.Collect(maps.Keys(keys)))
	return err
}

// completeReport adds what no log shows: dependency cycles, and the counts of watched dossiers.
func (c *call) completeReport(ctx context.Context, doc *view.DistrictReport, s *describe.Survey) error {
	for _, m := range s.Runs {
		if s.Query.Procedure != "" && s.Query.Procedure != m.Name {
			continue
		}
		cycles, err := c.FindCycles(ctx, s.Organisation(), m)
		if err != nil {
			return err
		}
		doc.Cycles = append(doc.Cycles, describe.DependencyCycles(m, cycles, s.Lang)...)
	}
	var at time.Time
	if s.Query.To != "" {
		at = s.To
	}
	externalCases, err := c.ExternalCasesAt(ctx, doc.District, at)
	if s.Query.Procedure != "" { // lists do not name our procedures
		externalCases = nil
	}
	doc.External = describe.CountSystems(externalCases, s.Query.Unit)
	return err
}

// progressInterval is the number of entries between calls of the function of ReportQuery.Progress.
const progressInterval = 1000

// surveyLog feeds the log of a district to a survey, and notes its hidden cases.
func (c *call) surveyLog(ctx context.Context, s *describe.Survey, district string, progress func(int)) error {
	n := 0
	for rec, err := range c.Store.Log(ctx, district, 0) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		if entry.Opening != nil {
			m, err := s.Machine(entry.Opening.Identity)
			if err == nil && m.Confidential {
				s.Hidden[rec.Case.String()], err = c.Hides(ctx, store.Key{District: district, Case: rec.Case})
			}
			if err != nil {
				return err
			}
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
}

// Framework returns the indicators to apply at a register position.
func (b reportRegister) Framework(position int64) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	return b.State.Framework(position)
}
