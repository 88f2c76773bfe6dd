package tenant

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errs"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Publish stores procedure files and the child procedures that they need, all or none. faults are faults that the
// caller has already found. Files with faults give an ErrInvalid that carries the caller's faults, followed by
// those of the files.
func (r *Registry) Publish(ctx context.Context, files []source.File, faults ...source.Fault) ([]node.Published, error) {
	compiled, put, err := r.Node.Machines.Prepare(ctx, files, Beside(files...), r.config.Procedures, faults...)
	if err != nil {
		return nil, WrapFileError(err)
	}
	if err := put(ctx); err != nil {
		return nil, WrapFileError(err)
	}
	return compiled, nil
}

// Beside returns a lookup that finds a name beside any of the files. The lookup returns nil and no error for an
// unknown name.
func Beside(files ...source.File) source.Lookup {
	return func(name string) ([]byte, error) {
		for _, f := range files {
			if f.Beside == nil {
				continue
			}
			if text, err := f.Beside(name); text != nil {
				return text, err
			}
		}
		return nil, nil
	}
}

// Procedure returns a published version of a procedure, or the highest version for 0. If the store lacks it, the
// error is ErrNotFound.
func (r *Registry) Procedure(ctx context.Context, name string, version int) (node.Published, error) {
	missing := i18n.T("the store has no version %d of procedure «%s»", version, name)
	if version == 0 {
		missing = i18n.T("the store has no procedure «%s»", name)
		var err error
		if version, err = r.highestVersion(ctx, name); err != nil {
			return node.Published{}, Wrap(err)
		}
	}
	p, err := r.Node.Machines.Find(ctx, name, version)
	return p, NotFound(err, &errs.Error{Kind: errs.ErrNotFound, Message: missing, Noun: errs.NounProcedure})
}

// highestVersion returns the highest published version of a procedure, or 0. That of an opinion is the highest
// version of its parent that asks for it.
func (r *Registry) highestVersion(ctx context.Context, name string) (int, error) {
	parent, _ := procedure.SplitOpinion(name)
	versions, err := r.Node.Machines.Versions(ctx, parent)
	for _, version := range slices.Backward(versions) {
		if _, err := r.Node.Machines.Find(ctx, name, version); !errors.Is(err, store.ErrNotFound) {
			return version, err
		}
	}
	return 0, err
}

// Procedures returns the procedures that a district runs, sorted by name, in the version that new cases get.
func (r *Registry) Procedures(ctx context.Context, org *organisation.View) (runs []*procedure.Machine, err error) {
	for _, name := range org.Procedures() {
		published, err := r.Node.Machines.Find(ctx, name, org.Version(name))
		if err != nil {
			return nil, Wrap(err)
		}
		runs = append(runs, published.Machine)
	}
	return runs, nil
}

// FindCycles finds the documents of m that nobody can obtain for the first time, given the
// versions that a district runs.
func (r *Registry) FindCycles(ctx context.Context, org *organisation.View, m *procedure.Machine) ([]procedure.DependencyCycle, error) {
	latest := r.newLatestVersions(ctx)
	found := m.DependencyCycles(func(name string) *procedure.Machine {
		version := org.Version(name)
		if version == 0 {
			return latest.find(name)
		}
		own, err := r.Node.Machines.Find(ctx, name, version)
		if err != nil {
			latest.err = err
		}
		return own.Machine
	})
	return found, Wrap(latest.err)
}

// FindProcedureFile returns the file of the procedure version p, or the zero File if there is none. It tries local,
// which may be nil, and then Config.Procedures. Its only error is a *source.DuplicateError.
func (r *Registry) FindProcedureFile(p organisation.Procedure, local source.Lookup) (source.File, error) {
	for _, try := range []struct {
		look source.Lookup
		name string
	}{{local, p.Name + "@" + strconv.Itoa(p.Version)}, {local, p.Name}, {r.config.Procedures, p.Name}} {
		if try.look == nil {
			continue
		}
		b, err := try.look(try.name)
		if _, isDuplicate := errors.AsType[*source.DuplicateError](err); isDuplicate {
			return source.File{}, err
		}
		if err != nil || b == nil {
			continue
		}
		f := source.File{Name: p.Name, Text: b}
		name, version := r.Node.Machines.Declares(f)
		unreadable := (name == "" || name == p.Name && version == 0) && source.KindOf(b) == source.KindProcedure
		if name == p.Name && version == p.Version || unreadable { // its faults must not hide behind another file
			return f, nil
		}
	}
	return source.File{}, nil
}

// DeclaredVersion returns the version in the file that find has for a procedure, or 0 if it has none. find may be
// nil.
func DeclaredVersion(name string, find func(string) ([]byte, error)) int {
	if find == nil {
		return 0
	}
	text, err := find(name)
	if err != nil || text == nil {
		return 0
	}
	if h := source.ReadHeading(text); h.Name == name {
		return h.Version
	}
	return 0
}

// latestVersions finds the highest published version of the procedures that a district does not run itself. It
// reads the versions once. It keeps the store's error in err, because find is a callback that cannot return one.
type latestVersions struct {
	registry   *Registry
	ctx        context.Context
	identities map[string]string // by procedure name
	err        error
}

// find returns the highest version of a procedure, or nil.
func (l *latestVersions) find(name string) *procedure.Machine {
	if l.identities == nil {
		l.identities, l.err = l.registry.Node.Machines.Latest(l.ctx)
	}
	if l.identities[name] == "" {
		return nil
	}
	m, err := l.registry.Node.Machines.Get(l.ctx, l.identities[name])
	if err != nil {
		l.err = err
	}
	return m
}

func (r *Registry) newLatestVersions(ctx context.Context) *latestVersions {
	return &latestVersions{registry: r, ctx: ctx}
}

// compileProcedures finds the procedure versions that a district file names. It tries local, then
// Config.Procedures, and then the store. A missing version is left for the checks of the file to report. Once the
// file has passed those checks, the caller calls publish to store the new versions.
func (r *Registry) compileProcedures(
	ctx context.Context, f *organisation.File, local source.Lookup,
) (found map[string]node.Published, publish func(context.Context) error, err error) {
	found = map[string]node.Published{}
	var files []source.File
	for _, p := range f.Procedures {
		if _, seen := found[p.Name]; seen {
			continue
		}
		file, err := r.FindProcedureFile(p, local)
		if err != nil {
			return nil, nil, err
		}
		if file.Text != nil {
			files, found[p.Name] = append(files, file), node.Published{}
			continue
		}
		published, err := r.Node.Machines.Find(ctx, p.Name, p.Version)
		if err == nil {
			found[p.Name] = published
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, nil, err
		}
	}
	compiled, publish, err := r.Node.Machines.Prepare(ctx, files, local, r.config.Procedures)
	if err != nil {
		return nil, nil, err
	}
	for _, published := range compiled {
		found[published.Name] = published
	}
	return found, publish, nil
}
