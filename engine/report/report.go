package report

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// Report returns the findings and counts of a period, for the client's district or, if the client has none, for all
// districts on which the caller may report. A district that lacks the unit or the owner that the query names is left
// out. The report quotes the answers to findings if the caller may read them.
//
// Report reads the journals of the cases that are open, or were active between the start of the period's first quarter
// and the end of the period. Without a start, it reads each district's whole log.
//
// It needs the right [auth.OpReport]. It returns [engine.ErrInvalid] if the period is malformed or ends before it
// starts, or if no district has the unit, owner and procedure that the query names.
func (c Client) Report(ctx context.Context, query view.ReportQuery) (view.Report, error) {
	ctx, call, err := c.begin(ctx, feature.Query)
	if err != nil {
		return view.Report{}, err
	}
	districts, err := call.DistrictsToReport(ctx)
	if err != nil {
		return view.Report{}, err
	}
	err = call.ResolveFilters(ctx, call.Within, &query.Procedure, new(""), &query.Unit, new(""))
	if err != nil {
		return view.Report{}, err
	}
	query.MinCases = max(query.MinCases, 1)
	doc := view.Report{Districts: []view.DistrictReport{}, Ranking: []view.DistrictRank{}, Query: query}
	isKnown := query.Unit+query.Owner+query.Procedure == ""
	for _, district := range districts {
		d, err := call.District(ctx, district)
		if err != nil {
			return view.Report{}, err
		}
		owner := ownerIn(d, query.Owner)
		if query.Unit != "" && d.Unit(query.Unit) == nil || query.Owner != "" && owner == (finding.Owner{}) {
			continue
		}
		s, err := call.survey(ctx, d, &query, &finding.Survey{Owner: owner})
		if err != nil {
			return view.Report{}, err
		}
		isKnown = isKnown || query.Procedure == "" || len(s.Sum.Procedures) > 0 || d.Organisation().Version(query.Procedure) > 0
		part, place := s.Report()
		if err := call.completeReport(ctx, &part, s); err != nil {
			return view.Report{}, err
		}
		if doc.Districts = append(doc.Districts, part); query.Owner == "" && !query.Network {
			doc.Ranking = append(doc.Ranking, place)
		}
	}
	if !isKnown {
		asked := strings.TrimSpace(query.Unit + " " + query.Owner + " " + query.Procedure)
		return view.Report{}, errs.New(errs.ErrInvalid, "no district has «%s»", asked).About(errs.NounUnit)
	}
	presenter.RankDistricts(doc.Ranking, query.MinCases)
	doc.AsOf, err = call.AsOf(ctx, call.Within)
	return doc, err
}

// ownerIn looks an id up among the present and former units of a district, first as a unit and then as an officer. It
// returns the zero Owner if the id is neither.
func ownerIn(d *presenter.District, id string) finding.Owner {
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

// completeReport adds what no log shows: dependency cycles, and the figures that include external cases.
func (c *call) completeReport(ctx context.Context, doc *view.DistrictReport, s *presenter.Survey) error {
	for _, m := range s.Runs {
		if s.Query.Procedure != "" && s.Query.Procedure != m.Name {
			continue
		}
		cycles, err := c.Districts.FindCycles(ctx, s.Organisation(), m)
		if err != nil {
			return err
		}
		doc.Cycles = append(doc.Cycles, presenter.DependencyCycles(m, cycles, s.Lang)...)
	}
	var at time.Time
	if s.Query.To != "" {
		at = s.To
	}
	externalCases, err := c.ExternalCasesAt(ctx, doc.District, at)
	if s.Query.Procedure != "" { // official lists do not name motcua's procedures
		externalCases = nil
	}
	s.AddPraised(doc, externalCases)
	doc.External = presenter.CountSystems(externalCases, s.Query.Unit)
	return err
}
