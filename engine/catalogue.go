package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// CatalogueVersion is a version of a procedure that the store holds.
type CatalogueVersion struct {
	Published
	// Runs are the districts that give it to new cases, by name.
	Runs []Adoption
}

// Adoption says how a district runs a version.
type Adoption struct {
	District string
	// Since is when the version was recorded as the district's; zero: before a virtual clock
	// began.
	Since time.Time
	// Within are the district's shorter allowances.
	Within []TightenedLimit
}

// Catalogue returns every version that the store holds, by procedure and version, in
// the wording published last.
func (e *Engine) Catalogue(ctx context.Context) ([]CatalogueVersion, error) {
	published, err := e.node.Machines.All(ctx)
	if err != nil {
		return nil, wrap(err)
	}
	all := make([]CatalogueVersion, len(published))
	for i, p := range published {
		all[i] = CatalogueVersion{Published: p}
	}
	districts, err := e.Districts(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range districts {
		state, err := e.node.Districts.Recent(ctx, name)
		if errors.Is(err, node.ErrNoDistrict) {
			continue
		}
		if err != nil {
			return nil, wrap(err)
		}
		now := state.Timeline.Latest()
		for i := range all {
			if v := &all[i]; now.Version(v.Name) == v.Version {
				since := state.Timeline.InForceSince(v.Name)
				if since.Truncate(time.Second).Equal(virtualEpoch) {
					since = time.Time{}
				}
				v.Runs = append(v.Runs, Adoption{name, since, tightenedLimits(now, v.Machine)})
			}
		}
	}
	return all, nil
}

// Procedure returns a version of a procedure that the store holds; of version 0 the
// last. ErrNotFound if there is none.
func (e *Engine) Procedure(ctx context.Context, name string, version int) (*procedure.Machine, *procedure.Definition, error) {
	none := i18n.Textf("kho chưa có phiên bản %d của thủ tục «%s»", "the store has no version %d of procedure «%s»", version, name)
	if version == 0 {
		none = bilingual("kho chưa có thủ tục «"+name+"»", "the store has no procedure «"+name+"»")
		versions, err := e.Versions(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		if len(versions) > 0 {
			version = versions[len(versions)-1]
		}
	}
	p, err := e.node.Machines.Find(ctx, name, version)
	return p.Machine, p.Definition, notFound(err, none)
}

// Versions returns which versions of a procedure the store holds, the first one first.
func (e *Engine) Versions(ctx context.Context, name string) ([]int, error) {
	versions, err := e.node.Machines.Versions(ctx, name)
	return versions, wrap(err)
}

// ProcedureFile returns the file of a version of a procedure, in the wording published
// last; of version 0 the last. ErrNotFound if there is none.
func (e *Engine) ProcedureFile(ctx context.Context, name string, version int) ([]byte, error) {
	m, _, err := e.Procedure(ctx, name, version)
	if err != nil {
		return nil, err
	}
	text, err := e.node.Machines.Source(ctx, m.Identity)
	return text, wrap(err)
}

// DuplicateError is one procedure and version in two files.
type DuplicateError = node.DuplicateError

// PublishCatalogue is [Engine.Publish] for what every district runs: there each state
// says which status the national portal shows for it.
func (e *Engine) PublishCatalogue(ctx context.Context, files ...File) ([]Published, error) {
	var codes i18n.Text
	for c := procedure.NationalStatus(1); !c.Text().IsZero(); c++ {
		codes.VI += fmt.Sprintf(", %d %s", c, c.Text().VI)
		codes.EN += fmt.Sprintf(", %d %s", c, c.Text().EN)
	}
	var faults source.Faults
	for _, f := range files {
		d, at, _ := source.Parse(f.Name, f.Text)
		var without []string
		for _, s := range d.States {
			if s.NationalStatus == 0 {
				without = append(without, s.Name)
			}
		}
		if without == nil {
			continue
		}
		path, names := "states."+without[0], "«"+strings.Join(without, "», «")+"»"
		pos := at.At(path)
		faults = append(faults, source.Fault{File: f.Name, Line: pos.Line, Col: pos.Col,
			Fault: procedure.Fault{Code: "C44", Path: path + ".national_status", Args: without},
			Message: i18n.Text{
				VI: "trong danh mục chung, mỗi trạng thái phải có mã trạng thái trên Cổng Dịch vụ công quốc gia (national_status); còn thiếu ở " + names + "; các mã: " + codes.VI[2:],
				EN: "in the catalogue every state has the code by which the national portal shows it (national_status); missing in " + names + "; the codes: " + codes.EN[2:],
			}})
	}
	return e.publish(ctx, nil, files, faults...)
}

// latestVersions finds the procedures that a district does not run itself, in the
// version published last when it was first asked.
type latestVersions struct {
	engine     *Engine
	ctx        context.Context
	identities map[string]string // identities by name
	err        error             // of the store
}

func (e *Engine) newLatestVersions(ctx context.Context) *latestVersions {
	return &latestVersions{engine: e, ctx: ctx}
}

func (o *latestVersions) find(name string) *procedure.Machine {
	if o.identities == nil {
		o.identities, o.err = o.engine.node.Machines.Latest(o.ctx)
	}
	if o.identities[name] == "" {
		return nil
	}
	m, err := o.engine.node.Machines.Get(o.ctx, o.identities[name])
	if err != nil {
		o.err = err
	}
	return m
}

// findCycles finds the papers of m that nobody can have for the first time, as a
// district runs its procedures now.
func (e *Engine) findCycles(ctx context.Context, now *organisation.View, m *procedure.Machine) ([]procedure.DependencyCycle, error) {
	others := e.newLatestVersions(ctx)
	found := m.DependencyCycles(func(name string) *procedure.Machine {
		version := now.Version(name)
		if version == 0 {
			return others.find(name)
		}
		own, err := e.node.Machines.Find(ctx, name, version)
		if err != nil {
			others.err = err
		}
		return own.Machine
	})
	return found, wrap(others.err)
}

// DependencyCycles finds the papers that an open case lacks and its applicant cannot
// get, since the procedures that give them want the result of this case first.
// It is a reading: of what the journal says was asked for and not given, and of
// the procedures that are in force now. Whether the same person has the other
// cases, too, no journal tells.
func (e *Engine) DependencyCycles(ctx context.Context, district, id string) ([]procedure.DependencyCycle, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil || c.Ended() {
		return nil, err
	}
	state, err := e.register(ctx, c.District)
	if err != nil {
		return nil, err
	}
	found, err := e.findCycles(ctx, state.Timeline.Latest(), m)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	lacks := map[string]bool{}
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, err
		}
		for _, d := range entry.Documents {
			delete(lacks, d.Name)
		}
		for _, name := range entry.Lacks {
			lacks[name] = true
		}
	}
	return slices.DeleteFunc(found, func(x procedure.DependencyCycle) bool { return !lacks[x.Document] }), nil
}

type (
	// Lookup finds the file of a procedure by its name. It returns nil bytes, or an error,
	// when there is none. Several goroutines may ask it at once. For a district's file it is
	// asked for NAME@VERSION first, and may answer that with a *DuplicateError.
	Lookup = node.Lookup
	// Published is a procedure that the store holds.
	Published = node.Published
	// File is the file of a procedure. Name is what faults call it.
	File = node.File
)

// Publish puts files of procedures into the store, and those of their children: all
// of them or none. Children are looked up among the files, beside them, in the store,
// then with Config.Procedures.
//
// Faulty files are an ErrInvalid that carries all faults. So is a procedure and
// version in two files, or with another identity than in the store (C40): what cases
// run is never changed under them. The same identity with corrected words is taken.
func (e *Engine) Publish(ctx context.Context, beside Lookup, files ...File) ([]Published, error) {
	return e.publish(ctx, beside, files)
}

func (e *Engine) publish(ctx context.Context, beside Lookup, files []File, faults ...source.Fault) ([]Published, error) {
	compiled, put, err := e.node.Machines.Prepare(ctx, files, beside, e.config.Procedures, faults...)
	if err == nil {
		err = put(ctx)
	}
	if err != nil {
		return nil, publishError(err)
	}
	return compiled, nil
}

// Lint checks the file of a procedure as Publish does, and publishes nothing. It returns
// all faults; the machine is nil where some are errors.
func (e *Engine) Lint(ctx context.Context, f File) (*procedure.Machine, *procedure.Definition, source.Faults, error) {
	found, err := e.node.Machines.Check(ctx, f, e.config.Procedures)
	return found.Machine, found.Definition, found.Warnings, wrap(err)
}

func publishError(err error) error {
	var said interface{ Text() i18n.Text }
	if errors.Is(err, store.ErrUnavailable) || !errors.As(err, &said) {
		return wrap(err)
	}
	return &Error{Kind: ErrInvalid, Message: said.Text(), Err: err}
}
