package catalogue

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"
	"sync"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// LockedError is fault C40: the store has the same procedure and version with another rules hash.
type LockedError struct {
	Procedure string
	Version   int
}

func (e *LockedError) Error() string { return e.Text().EN }

// Text returns the message in both languages.
func (e *LockedError) Text() i18n.Text {
	f := procedure.Fault{Code: "C40", Path: "version", Args: []string{e.Procedure, strconv.Itoa(e.Version), strconv.Itoa(e.Version + 1)}}
	return i18n.T("C40 %s", f.Text())
}

// Prepare compiles files of procedures and of their children. Calling put then stores
// them, children first, all or none. Children are looked up among the files, with local,
// in the store, and with shipped, in that order.
//
// The error is a *source.DuplicateError, a *LockedError, or a *source.Error with the faults of
// all files after those that the caller passes in.
func (m *Machines) Prepare(
	ctx context.Context, files []source.File, local, shipped source.Lookup, knownFaults ...source.Fault,
) (compiled []Published, put func(context.Context) error, err error) {
	if known := m.alreadyPublished(files); known != nil && len(knownFaults) == 0 {
		return known, func(context.Context) error { return nil }, nil
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return nil, nil, err
	}
	p := &publication{existing: all, faults: knownFaults, done: map[[32]byte]Published{}, visiting: map[string]bool{}}
	defer p.workers.Wait() // they read the caller's bytes and call its lookups
	inFiles, err := p.lookupIn(files)
	if err != nil {
		return nil, nil, err
	}
	p.lookup = firstOf(inFiles, local, latestIn(all), shipped)
	p.startCompiling(files)
	compiled = make([]Published, len(files))
	for i, f := range files {
		if compiled[i], err = p.visit(f); err != nil {
			return nil, nil, err
		}
	}
	return compiled, func(ctx context.Context) error { return m.put(ctx, p) }, p.faults.Err()
}

// Check compiles the file of a procedure without storing it. Children are looked up in the
// store, then with shipped. The machine is nil if the file has errors.
func (m *Machines) Check(ctx context.Context, f source.File, shipped source.Lookup) (Published, error) {
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	machine, def, faults := source.Procedure(f.Name, f.Text, firstOf(latestIn(all), shipped))
	return Published{machine, def, faults}, nil
}

// Declares returns the procedure and version that a file declares, without compiling it.
func (m *Machines) Declares(f source.File) (name string, version int) {
	if published := m.alreadyPublished([]source.File{f}); published != nil {
		return published[0].Name, published[0].Version
	}
	d, _, _ := source.Parse(f.Name, f.Text)
	return d.Name, d.Version
}

// alreadyPublished returns the procedures of files if this process has published all of
// them, else nil.
func (m *Machines) alreadyPublished(files []source.File) []Published {
	m.mu.RLock()
	defer m.mu.RUnlock()
	found := make([]Published, len(files))
	for i, f := range files {
		published, ok := m.byFileHash[sha256.Sum256(f.Text)]
		if !ok {
			return nil
		}
		found[i] = published
	}
	return found
}

// put stores a publication. It fails if someone has taken a name and version meanwhile.
func (m *Machines) put(ctx context.Context, p *publication) error {
	err := m.store.PutDefinitions(ctx, p.pending)
	if errors.Is(err, store.ErrConflict) {
		all, listErr := m.definitions(ctx)
		return cmp.Or(listErr, checkLocked(all, p.pending), err)
	}
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for text, published := range p.done {
		m.byFileHash[text] = published
		m.byRulesHash[published.RulesHash] = published
	}
	return nil
}

// checkLocked returns a *LockedError for the first definition of put that contradicts one of all.
func checkLocked(all, put []store.Definition) error {
	for _, d := range put {
		if i := slices.IndexFunc(all, d.Contradicts); i >= 0 {
			return &LockedError{Procedure: d.Procedure, Version: versionOf(d)}
		}
	}
	return nil
}

// publication is the state of one call of Prepare.
type publication struct {
	existing  []store.Definition
	parsed    sync.Map // func() *source.Parsed, by text
	lookup    source.Lookup
	compiling map[[32]byte]func() Published // by file hash
	done      map[[32]byte]Published        // by file hash
	pending   []store.Definition            // to be stored, children first
	visiting  map[string]bool               // the ancestors of the procedure being visited
	faults    source.Faults
	workers   sync.WaitGroup // parse and compile ahead
}

// lookupIn returns a lookup for the highest version of each procedure among files.
func (p *publication) lookupIn(files []source.File) (source.Lookup, error) {
	for _, f := range files {
		p.workers.Go(func() { p.parse(f.Text) }) // fills the cache in parallel
	}
	type fileVersion struct{ version, file int }
	last := map[string]fileVersion{}
	declared := map[Version]string{}
	for i, f := range files {
		d := p.parse(f.Text).Definition
		if d.Name == "" {
			continue
		}
		key := Version{d.Name, d.Version}
		if other, ok := declared[key]; ok {
			return nil, &source.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other, f.Name}}
		}
		declared[key] = f.Name
		if at, ok := last[d.Name]; !ok || at.version < d.Version {
			last[d.Name] = fileVersion{d.Version, i}
		}
	}
	return func(name string) ([]byte, error) {
		if at, ok := last[name]; ok {
			return files[at.file].Text, nil
		}
		return nil, errNoProcedure
	}, nil
}

// startCompiling compiles files in parallel.
func (p *publication) startCompiling(files []source.File) {
	p.compiling = make(map[[32]byte]func() Published, len(files))
	for _, f := range files {
		compiled := sync.OnceValue(func() Published { return p.compile(f) })
		p.compiling[sha256.Sum256(f.Text)] = compiled
		p.workers.Go(func() { compiled() })
	}
}

// parse parses each text once, however many files refer to it.
func (p *publication) parse(text []byte) *source.Parsed {
	once, _ := p.parsed.LoadOrStore(string(text), sync.OnceValue(func() *source.Parsed { return source.Read(text) }))
	return once.(func() *source.Parsed)()
}

func (p *publication) compile(f source.File) Published {
	m, def, faults := p.parse(f.Text).Compile(f.Name, func(name string) *source.Parsed {
		text, err := p.lookup(name)
		if err != nil {
			return nil
		}
		return p.parse(text)
	})
	return Published{m, def, faults}
}

// visit adds a compiled file to p.pending, after the files of its children.
func (p *publication) visit(f source.File) (Published, error) {
	text := sha256.Sum256(f.Text)
	if published, ok := p.done[text]; ok {
		return published, nil
	}
	compiled := p.compiling[text]
	if compiled == nil {
		compiled = func() Published { return p.compile(f) }
	}
	published := compiled()
	if published.Machine == nil {
		p.faults = append(p.faults, published.Warnings...)
		return Published{}, nil
	}
	p.visiting[published.Name] = true
	for _, child := range childProcedures(published.Machine) {
		if p.visiting[child] {
			continue
		}
		text, err := p.lookup(child)
		if err != nil {
			return Published{}, err
		}
		if _, err := p.visit(source.File{Name: child, Text: text}); err != nil {
			return Published{}, err
		}
	}
	delete(p.visiting, published.Name)
	p.done[text] = published
	p.pending = append(p.pending, store.Definition{
		Procedure: published.Name, Version: strconv.Itoa(published.Version),
		RulesHash: published.RulesHash, TextsHash: published.TextsHash, Source: f.Text,
	})
	return published, checkLocked(p.existing, p.pending[len(p.pending)-1:])
}

// childProcedures returns the distinct written procedures of a machine's children, in the
// order of its states.
func childProcedures(m *procedure.Machine) []string {
	var names []string
	for _, s := range m.States {
		for i := range s.Opens {
			if name := s.Opens[i].Procedure; !s.Opens[i].IsOpinion() && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// latestIn returns a lookup for the highest version of each procedure among definitions,
// with its latest texts.
func latestIn(all []store.Definition) source.Lookup {
	return func(name string) (text []byte, err error) {
		last := 0
		for _, d := range all {
			if d.Procedure == name && versionOf(d) >= last {
				text, last = d.Source, versionOf(d)
			}
		}
		return text, nil
	}
}

var errNoProcedure = errors.New("no such procedure")

// firstOf returns a lookup that tries lookups in turn. It skips those that are nil.
func firstOf(lookups ...source.Lookup) source.Lookup {
	return func(name string) ([]byte, error) {
		for _, lookup := range lookups {
			if lookup == nil {
				continue
			}
			if b, err := lookup(name); err == nil && b != nil {
				return b, nil
			}
		}
		return nil, errNoProcedure
	}
}
