package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Procedures returns every published version in its latest wording, sorted by procedure and
// version, with the districts that open new cases under it.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err == nil {
		err = q.check(ctx, OpProcedureShow, "", "")
	}
	if err != nil {
		return view.Catalogue{}, err
	}
	return q.catalogue(ctx)
}

func (c *call) catalogue(ctx context.Context) (view.Catalogue, error) {
	published, wards, err := c.publishedAndWards(ctx)
	doc := view.Catalogue{Procedures: make([]view.CatalogueVersion, len(published)), Missing: c.missingWards()}
	for i, p := range published {
		v := &doc.Procedures[i]
		v.VersionRef = view.VersionRef{Procedure: p.Name, Version: p.Version, Identity: p.Identity, Wording: p.Wording}
		v.Title, v.Code, v.Districts = p.Title.In(c.client.lang), p.Code, []string{}
		for _, d := range wards {
			if d.Organisation().Version(p.Name) == p.Version {
				v.Districts = append(v.Districts, d.Register.District)
				v.Adoptions = append(v.Adoptions, view.Adoption{DistrictTitle: d.Title(), Since: adopted(d, p.Name), Tightened: d.Tightened(p.Machine)})
			}
		}
	}
	return doc, err
}

// adopted returns since when a district has run its version of a procedure, or the zero time if
// it has from the beginning.
func adopted(d *describe.District, procedure string) time.Time {
	if since := d.Register.Timeline.InForceSince(procedure); !since.Truncate(time.Second).Equal(virtualEpoch) {
		return since
	}
	return time.Time{}
}

// publishedAndWards returns all published versions, sorted by procedure and version, and all
// wards that answer, sorted by id.
func (c *call) publishedAndWards(ctx context.Context) (published []node.Published, wards []*describe.District, err error) {
	logs, err := c.answeringLogs(ctx)
	if err != nil {
		return nil, nil, err
	}
	names, err := c.wardsAmong(ctx, c.existingDistricts(ctx, namesOf(logs)))
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		if d, err := c.district(ctx, name); err == nil {
			wards = append(wards, d)
		} else if !errors.Is(err, ErrNotFound) {
			return nil, nil, err
		}
	}
	published, err = c.node.Machines.All(ctx)
	return published, wards, wrap(err)
}

// Procedure returns a published version of a procedure in its latest wording, with its file, or
// ErrNotFound. Version 0 means the highest.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	ctx, q, err := c.admitOutsiders().begin(ctx)
	if err == nil {
		err = q.check(ctx, OpProcedureShow, "", "")
	}
	if err != nil {
		return doc, err
	}
	p, err := q.published(ctx, name, version)
	if err != nil {
		return doc, err
	}
	doc = view.NewProcedure(p.Machine, p.Definition)
	file, err := q.node.Machines.Source(ctx, p.Identity)
	doc.File = slices.Clone(file)
	return doc, wrap(err)
}

// published returns a version of a procedure, the highest for 0.
func (e *Engine) published(ctx context.Context, name string, version int) (node.Published, error) {
	missing := i18n.Textf("kho chưa có phiên bản %d của thủ tục «%s»", "the store has no version %d of procedure «%s»", version, name)
	if version == 0 {
		missing = bilingual("kho chưa có thủ tục «"+name+"»", "the store has no procedure «"+name+"»")
		versions, err := e.node.Machines.Versions(ctx, name)
		if err != nil {
			return node.Published{}, wrap(err)
		}
		if len(versions) > 0 {
			version = versions[len(versions)-1]
		}
	}
	p, err := e.node.Machines.Find(ctx, name, version)
	return p, notFound(err, &Error{Kind: ErrNotFound, Message: missing, Noun: NounProcedure})
}

// minSettled is the number of settled cases that a district needs to be compared.
const minSettled = 20

// Coverage says which district runs which version of each procedure, and how punctually. It covers
// all districts, whatever the client's, but has figures only for those whose reports the caller
// may see.
func (c *Client) Coverage(ctx context.Context) (view.Coverage, error) {
	ctx, q, err := c.beginQuery(ctx)
	if err == nil {
		err = q.check(ctx, OpProcedureShow, "", "")
	}
	if err != nil {
		return view.Coverage{}, err
	}
	published, wards, err := q.publishedAndWards(ctx)
	if err != nil {
		return view.Coverage{}, err
	}
	doc := view.Coverage{Districts: []string{}, Titles: map[string]string{}, Procedures: []view.ProcedureCoverage{}, Common: []string{}}
	doc.Missing = q.missingWards()
	for _, d := range wards {
		doc.Districts, doc.Titles[d.Register.District] = append(doc.Districts, d.Register.District), d.Title()
	}
	counts, err := q.countCases(ctx, doc.Districts, store.Grouping{Procedure: true}, nil)
	if err != nil {
		return view.Coverage{}, err
	}
	reportable, err := q.allowed(ctx, OpReport, doc.Districts)
	if err != nil {
		return view.Coverage{}, err
	}
	for len(published) > 0 {
		n := 1
		for n < len(published) && published[n].Name == published[0].Name {
			n++
		}
		p := coverageOf(published[:n], wards, counts, c.lang)
		if len(p.Lacking) == 0 && len(wards) > 0 &&
			!slices.ContainsFunc(p.Districts, func(d view.DistrictCoverage) bool { return d.Identity != p.Districts[0].Identity }) {
			doc.Common = append(doc.Common, p.Procedure)
		}
		for i := range p.Districts {
			if d := &p.Districts[i]; !slices.Contains(reportable, d.District) {
				d.CaseCounts, d.OnTime = view.CaseCounts{}, nil
			}
		}
		doc.Procedures, published = append(doc.Procedures, p), published[n:]
	}
	return doc, nil
}

// coverageOf returns the coverage of one procedure, given its versions in ascending order.
func coverageOf(versions []node.Published, wards []*describe.District, counts map[string][]store.Count, lang i18n.Lang) view.ProcedureCoverage {
	latest := versions[len(versions)-1]
	doc := view.ProcedureCoverage{Procedure: latest.Name, Title: latest.Title.In(lang), Districts: []view.DistrictCoverage{}, Lacking: []string{}}
	bestShare := -1.0
	for _, d := range wards {
		name := d.Register.District
		i := slices.IndexFunc(versions, func(v node.Published) bool { return v.Version == d.Organisation().Version(v.Name) })
		if i < 0 {
			doc.Lacking = append(doc.Lacking, name)
			continue
		}
		x := view.DistrictCoverage{District: name, Version: versions[i].Version, Identity: versions[i].Identity, Allowances: d.Allowances(versions[i].Machine)}
		if since := adopted(d, latest.Name); !since.IsZero() {
			x.Since = &since
		}
		for _, n := range counts[name] {
			if n.Procedure == latest.Name {
				x.CaseCounts = x.Plus(view.CaseCounts{Cases: n.Cases, Late: n.Late, Settled: n.Settled, SettledLate: n.SettledLate})
			}
		}
		if x.Settled > 0 {
			x.OnTime = new(float64(x.Settled-x.SettledLate) / float64(x.Settled))
		}
		if x.Settled >= minSettled && *x.OnTime > bestShare {
			doc.Best, bestShare = &name, *x.OnTime
		}
		doc.Districts = append(doc.Districts, x)
	}
	return doc
}

// latestVersions finds the highest published version of procedures that a district does
// not run itself. It reads the versions once, and keeps the store's error for its caller
// because find is a callback that cannot return one.
type latestVersions struct {
	engine     *Engine
	ctx        context.Context
	identities map[string]string // by procedure name
	err        error
}

func (e *Engine) newLatestVersions(ctx context.Context) *latestVersions {
	return &latestVersions{engine: e, ctx: ctx}
}

func (l *latestVersions) find(name string) *procedure.Machine {
	if l.identities == nil {
		l.identities, l.err = l.engine.node.Machines.Latest(l.ctx)
	}
	if l.identities[name] == "" {
		return nil
	}
	m, err := l.engine.node.Machines.Get(l.ctx, l.identities[name])
	if err != nil {
		l.err = err
	}
	return m
}

// findCycles finds the documents of m that nobody can obtain for the first time, given the
// versions that a district runs.
func (e *Engine) findCycles(ctx context.Context, org *organisation.View, m *procedure.Machine) ([]procedure.DependencyCycle, error) {
	latest := e.newLatestVersions(ctx)
	found := m.DependencyCycles(func(name string) *procedure.Machine {
		version := org.Version(name)
		if version == 0 {
			return latest.find(name)
		}
		own, err := e.node.Machines.Find(ctx, name, version)
		if err != nil {
			latest.err = err
		}
		return own.Machine
	})
	return found, wrap(latest.err)
}
