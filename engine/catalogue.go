package engine

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// CatalogueVersion is a published version of a procedure.
type CatalogueVersion struct {
	Published
	// Runs are the districts that open new cases under it, sorted by name.
	Runs []Adoption
}

// Adoption says how a district runs a version of a procedure.
type Adoption struct {
	District string
	// Since is when the district recorded the version. It is zero if that was before a
	// virtual clock started.
	Since time.Time
	// Within are the limits that the district has tightened.
	Within []TightenedLimit
}

// Catalogue returns every published version in its latest wording, sorted by procedure and version.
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
		org := state.Timeline.Latest()
		for i := range all {
			if v := &all[i]; org.Version(v.Name) == v.Version {
				since := state.Timeline.InForceSince(v.Name)
				if since.Truncate(time.Second).Equal(virtualEpoch) {
					since = time.Time{}
				}
				v.Runs = append(v.Runs, Adoption{name, since, tightenedLimits(org, v.Machine)})
			}
		}
	}
	return all, nil
}

// Procedure returns a published version of a procedure, or ErrNotFound. Version 0 means the highest.
func (e *Engine) Procedure(ctx context.Context, name string, version int) (*procedure.Machine, *procedure.Definition, error) {
	missing := i18n.Textf("kho chưa có phiên bản %d của thủ tục «%s»", "the store has no version %d of procedure «%s»", version, name)
	if version == 0 {
		missing = bilingual("kho chưa có thủ tục «"+name+"»", "the store has no procedure «"+name+"»")
		versions, err := e.Versions(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		if len(versions) > 0 {
			version = versions[len(versions)-1]
		}
	}
	p, err := e.node.Machines.Find(ctx, name, version)
	return p.Machine, p.Definition, notFound(err, missing)
}

// Versions returns the published versions of a procedure in ascending order.
func (e *Engine) Versions(ctx context.Context, name string) ([]int, error) {
	versions, err := e.node.Machines.Versions(ctx, name)
	return versions, wrap(err)
}

// ProcedureFile returns the file of a published version in its latest wording, or
// ErrNotFound. Version 0 means the highest.
func (e *Engine) ProcedureFile(ctx context.Context, name string, version int) ([]byte, error) {
	m, _, err := e.Procedure(ctx, name, version)
	if err != nil {
		return nil, err
	}
	text, err := e.node.Machines.Source(ctx, m.Identity)
	return text, wrap(err)
}

// DuplicateError reports that two files declare the same procedure and version.
type DuplicateError = node.DuplicateError

// PublishCatalogue is [Engine.Publish] for the catalogue that all districts share. It also
// requires every state to have the status code that the national portal shows (C44).
func (e *Engine) PublishCatalogue(ctx context.Context, files ...File) ([]Published, error) {
	var codes []i18n.Text
	for c := procedure.NationalStatus(1); !c.Text().IsZero(); c++ {
		codes = append(codes, i18n.Textf("%d %s", "%d %s", c, c.Text()))
	}
	var faults source.Faults
	for _, f := range files {
		d, at, _ := source.Parse(f.Name, f.Text)
		var missing []string
		for _, s := range d.States {
			if s.NationalStatus == 0 {
				missing = append(missing, s.Name)
			}
		}
		if missing == nil {
			continue
		}
		path, names := "states."+missing[0], "«"+strings.Join(missing, "», «")+"»"
		pos := at.At(path)
		faults = append(faults, source.Fault{File: f.Name, Line: pos.Line, Col: pos.Col,
			Fault: procedure.Fault{Code: "C44", Path: path + ".national_status", Args: missing},
			Message: i18n.Textf(
				"trong danh mục chung, mỗi trạng thái phải có mã trạng thái trên Cổng Dịch vụ công quốc gia (national_status); "+
					"còn thiếu ở %s; các mã: %s",
				"every state in the catalogue needs a status code for the national portal (national_status); "+
					"it is missing in %s; the codes are: %s", names, i18n.Join(codes, ", "))})
	}
	return e.publish(ctx, nil, files, faults...)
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

// DependencyCycles finds the documents that an open case lacks and that its applicant
// cannot obtain, because the procedures that issue them need this case's result first. It
// rests on what the journal shows as requested and not supplied, and on the procedures in
// force now. No journal shows whether the same person has those other cases, too.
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
	return slices.DeleteFunc(found, func(cycle procedure.DependencyCycle) bool { return !lacks[cycle.Document] }), nil
}

type (
	// Lookup returns the file of a procedure by name, and nil bytes or an error if there is
	// none. It may be called concurrently. For a district file it is first called with
	// NAME@VERSION, which it may answer with a *DuplicateError.
	Lookup = node.Lookup
	// Published is a compiled procedure with the definition and warnings of its file.
	Published = node.Published
	// File is the file of a procedure. Name identifies it in faults.
	File = node.File
)

// LookupIn returns a Lookup for the procedures among files. NAME is the first file that
// declares it. The files are read once, on first use, because a folder may hold those of a
// whole province.
func LookupIn(files iter.Seq[File]) Lookup {
	found, duplicates := map[string]File{}, map[string]error{} // by NAME and NAME@VERSION
	read := sync.OnceFunc(func() {
		for f := range files {
			if source.KindOf(f.Text) != source.KindProcedure {
				continue
			}
			d := source.Read(f.Text).Definition
			version := d.Name + "@" + strconv.Itoa(d.Version)
			if other, exists := found[version]; exists {
				duplicates[version] = &DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other.Name, f.Name}}
			}
			found[version] = f
			if _, exists := found[d.Name]; !exists {
				found[d.Name] = f
			}
		}
	})
	return func(name string) ([]byte, error) {
		if read(); found[name].Text == nil {
			return nil, fs.ErrNotExist
		}
		return found[name].Text, duplicates[name]
	}
}

// Publish stores files of procedures and of their children, all or none. Children are looked
// up among the files, with local, in the store, and with Config.Procedures, in that order.
//
// Faulty files give an ErrInvalid that carries all faults. So does a version that is in
// two files, or in the store with another identity (C40), because a procedure must not
// change under its cases. A new wording of the same identity is accepted.
func (e *Engine) Publish(ctx context.Context, local Lookup, files ...File) ([]Published, error) {
	return e.publish(ctx, local, files)
}

func (e *Engine) publish(ctx context.Context, local Lookup, files []File, faults ...source.Fault) ([]Published, error) {
	compiled, put, err := e.node.Machines.Prepare(ctx, files, local, e.config.Procedures, faults...)
	if err == nil {
		err = put(ctx)
	}
	if err != nil {
		return nil, publishError(err)
	}
	return compiled, nil
}

// Lint checks the file of a procedure as Publish does, but stores nothing. It returns all
// faults; the machine is nil if any of them is an error.
func (e *Engine) Lint(ctx context.Context, f File) (*procedure.Machine, *procedure.Definition, source.Faults, error) {
	found, err := e.node.Machines.Check(ctx, f, e.config.Procedures)
	return found.Machine, found.Definition, found.Warnings, wrap(err)
}

// publishError turns an error about the files into an ErrInvalid, and wraps any other.
func publishError(err error) error {
	if _, ok := errors.AsType[i18n.Error](err); !ok || errors.Is(err, store.ErrUnavailable) {
		return wrap(err)
	}
	return invalid(err)
}
