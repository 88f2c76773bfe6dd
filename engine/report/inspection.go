package report

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Inspect returns the cases of the client's ward that had one kind of finding in a period, or that went
// round between two units in it. Like [Client.Report] it reads the journals themselves, and trusts no
// summary. The error is ErrInvalid unless the query names either a known indicator or two known units.
func (c Client) Inspect(ctx context.Context, query view.InspectionQuery) (doc view.Inspection, err error) {
	ctx, q, err := c.begin(ctx, core.Query)
	if err != nil {
		return doc, err
	}
	district, err := q.DistrictFor(ctx, engine.OpReport)
	if err != nil {
		return doc, err
	}
	d, err := q.District(ctx, district)
	if err != nil {
		return doc, err
	}
	if err := q.resolveInspection(ctx, d, &query); err != nil {
		return doc, err
	}
	rounds := &describe.Rounds{Between: query.Between, Designed: query.Designed}
	period := view.ReportQuery{From: query.From, To: query.To, Designed: query.Designed, MinCases: 1}
	s, err := q.survey(ctx, d, &period, &finding.Survey{Each: rounds.Add})
	if err != nil {
		return doc, err
	}
	var keys []store.Key
	for _, r := range rounds.Found {
		keys = append(keys, node.CaseKey(r.District, r.Case))
	}
	numbers, err := q.Numbers(ctx, keys)
	if err != nil {
		return doc, err
	}
	doc = s.Inspection(&query, rounds.Found, numbers)
	doc.AsOf, err = q.AsOf(ctx, district)
	return doc, err
}

// resolveInspection replaces the names in a query with ids.
func (c *call) resolveInspection(ctx context.Context, d *describe.District, q *view.InspectionQuery) (err error) {
	switch one, other := &q.Between[0], &q.Between[1]; {
	case q.Finding != "" && *one+*other == "":
		var known match.Candidates
		for _, x := range d.CaseIndicators() {
			known.Add(x.ID, false, x.Title)
		}
		q.Finding, err = known.Find(errs.NounFinding, q.Finding)
		return errs.AsInvalid(err)
	case q.Finding == "" && *one != "" && *other != "":
		for i := 0; i < 2 && err == nil; i++ {
			err = c.ResolveFilters(ctx, d.Register.District, new(""), new(""), &q.Between[i], new(""))
		}
		if err != nil || *one != *other {
			return err
		}
	}
	return errs.New(errs.ErrInvalid, "nêu một dấu hiệu, hoặc hai đơn vị khác nhau", "name either a finding or two different units")
}
