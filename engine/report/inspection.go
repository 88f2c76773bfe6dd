package report

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Inspect returns the cases of the client's district that had one kind of finding in a period, or that looped between
// two units in that period. Like [Client.Report], it reads the journals of the period's cases.
//
// It needs the right [auth.OpReport]. It returns [engine.ErrInvalid] unless the query names either one known
// indicator or two different known units, or if the period is malformed or ends before it starts.
func (c Client) Inspect(ctx context.Context, query view.InspectionQuery) (doc view.Inspection, err error) {
	ctx, call, err := c.begin(ctx, feature.Query)
	if err != nil {
		return doc, err
	}
	district, err := call.DistrictFor(ctx, auth.OpReport)
	if err != nil {
		return doc, err
	}
	d, err := call.District(ctx, district)
	if err != nil {
		return doc, err
	}
	if err := call.resolveInspection(ctx, d, &query); err != nil {
		return doc, err
	}
	rounds := &presenter.Rounds{Between: query.Between, Designed: query.Designed}
	period := view.ReportQuery{From: query.From, To: query.To, Designed: query.Designed, MinCases: 1}
	s, err := call.survey(ctx, d, &period, &finding.Survey{Each: rounds.Add})
	if err != nil {
		return doc, err
	}
	var keys []store.Key
	for _, r := range rounds.Found {
		keys = append(keys, record.CaseKey(r.District, r.Case))
	}
	numbers, err := call.Numbers(ctx, keys)
	if err != nil {
		return doc, err
	}
	doc = s.Inspection(&query, rounds.Found, numbers)
	doc.AsOf, err = call.AsOf(ctx, district)
	return doc, err
}

// resolveInspection replaces the names in a query with ids, and checks that the query asks for either one indicator or
// two units.
func (c *call) resolveInspection(ctx context.Context, d *presenter.District, query *view.InspectionQuery) (err error) {
	switch one, other := &query.Between[0], &query.Between[1]; {
	case query.Finding != "" && *one+*other == "":
		var known match.Candidates
		for _, x := range d.CaseIndicators() {
			known.Add(x.ID, false, x.Title)
		}
		retirement := finding.Retirement(query.Finding)
		query.Finding, err = known.Find(errs.NounFinding, query.Finding)
		if err != nil && !retirement.IsZero() {
			return &errs.Error{Kind: errs.ErrInvalid, Message: retirement}
		}
		return errmap.AsInvalid(err)
	case query.Finding == "" && *one != "" && *other != "":
		for i := range query.Between {
			if err := c.ResolveFilters(ctx, d.Register.District, new(""), new(""), &query.Between[i], new("")); err != nil {
				return err
			}
		}
		if *one != *other {
			return nil
		}
	}
	return errs.New(errs.ErrInvalid, "name either a finding or two different units")
}
