package engine

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Procedures returns every published version in its latest wording, sorted by procedure and
// version, with the districts that open new cases under it. A client that was confined by
// [Client.Within] reads only its own district.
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

func (c *call) catalogue(ctx context.Context) (doc view.Catalogue, err error) {
	wards := make([]titledWard, 1)
	if c.client.isConfined {
		var d *describe.District
		if d, err = c.district(ctx, c.client.district); err == nil {
			wards[0] = titledWard{d.Register.Outline(), d.Title()}
		}
	} else {
		wards, err = c.titledWards(ctx)
	}
	if err != nil {
		return doc, err
	}
	published, err := c.node.Machines.List(ctx)
	if err != nil {
		return doc, wrap(err)
	}
	doc = view.Catalogue{Procedures: make([]view.CatalogueVersion, len(published)), Missing: c.missingWards()}
	for i := range published {
		p, v := &published[i], &doc.Procedures[i]
		v.VersionRef = view.VersionRef{Procedure: p.Name, Version: p.Version, Identity: p.Identity, Wording: p.Wording}
		v.Title, v.Code, v.Districts = p.Title.In(c.client.lang), p.Code, []string{}
		for j, w := range wards {
			run := w.Run(p.Name)
			if run.Version != p.Version {
				continue
			}
			a := view.Adoption{DistrictTitle: w.title, Since: w.adopted(run)}
			if run.Tightened != nil { // compiling a province's catalogue would take seconds
				m, err := c.node.Machines.Get(ctx, p.Identity)
				if err != nil {
					return doc, wrap(err)
				}
				a.Tightened = describe.Tightened(m, run.Tightened, c.client.lang)
			}
			v.Districts, v.Adoptions = append(v.Districts, w.District), append(slices.Grow(v.Adoptions, len(wards)-j), a)
		}
	}
	return doc, nil
}

// titledWard is the outline of a ward, with its title in the caller's language.
type titledWard struct {
	*register.Outline
	title string
}

// adopted returns since when the ward has run its version of a procedure, or the zero time if
// it has from the beginning.
func (w titledWard) adopted(run register.Run) time.Time {
	if since := w.Since(run); !since.Truncate(time.Second).Equal(virtualEpoch) {
		return since
	}
	return time.Time{}
}

// titledWards returns all wards that answer, sorted by id.
func (c *call) titledWards(ctx context.Context) ([]titledWard, error) {
	logs, err := c.answeringLogs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := c.wardOutlines(ctx, logs)
	if err != nil {
		return nil, err
	}
	wards, title := make([]titledWard, len(all)), c.client.engine.titlesOfWards(ctx, len(all))
	for i, o := range all {
		wards[i] = titledWard{o, title(o.District).In(c.client.lang)}
	}
	return wards, nil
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
		missing = i18n.T("kho chưa có thủ tục «"+name+"»", "the store has no procedure «"+name+"»")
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
