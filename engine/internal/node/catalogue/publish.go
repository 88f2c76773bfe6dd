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
	diag := procedure.Diagnostic{
		Code: "C40",
		Path: "version",
		Args: []string{e.Procedure, strconv.Itoa(e.Version), strconv.Itoa(e.Version + 1)},
	}
	return i18n.T("C40 %s", diag.Text())
}

// Prepare compiles files of procedures and of their children. Calling put then stores
// them, children first, all or none. Children are looked up among the files, with local,
// in the store, and with shipped, in that order.
//
// A fault of the files is a *source.DuplicateError, a *LockedError, or a *source.Error with the faults of all files
// after those that the caller passes in. Other errors, such as the store's, are returned as they are.
func (m *Machines) Prepare(
	ctx context.Context, files []source.File, local, shipped source.Lookup, knownDiagnostics ...source.Diagnostic,
) (compiled []Published, put func(context.Context) error, err error) {
	// Files that this process has published before need not be compiled or stored again. That shortcut returns no
	// error, so it must not be taken if the caller has faults to report.
	if known := m.alreadyPublished(files); known != nil && len(knownDiagnostics) == 0 {
		putNothing := func(context.Context) error { return nil }
		return known, putNothing, nil
	}

	cache := m.cache.Load()
	stored, err := m.definitions(ctx)
	if err != nil {
		return nil, nil, err
	}
	pub := &publication{
		existing:    stored,
		diagnostics: knownDiagnostics,
		done:        map[[32]byte]Published{},
		visiting:    map[string]bool{},
	}
	defer pub.workers.Wait() // they read the caller's bytes and call its lookups

	inFiles, err := pub.lookupIn(files)
	if err != nil {
		return nil, nil, err
	}
	pub.lookup = firstOf(inFiles, local, latestIn(stored), shipped)

	pub.startCompiling(files)
	compiled = make([]Published, len(files))
	for i, file := range files {
		compiled[i], err = pub.visit(file)
		if err != nil {
			return nil, nil, err
		}
	}

	if err := pub.diagnostics.Err(); err != nil {
		return nil, nil, err
	}
	put = func(ctx context.Context) error { return m.put(ctx, pub, cache) }
	return compiled, put, nil
}

// Check compiles the file of a procedure without storing it. Children are looked up in the
// store, then with shipped. The machine is nil if the file has errors.
func (m *Machines) Check(ctx context.Context, f source.File, shipped source.Lookup) (Published, error) {
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	machine, def, diags := source.Lint(f.Name, f.Text, firstOf(latestIn(all), shipped))
	return Published{Machine: machine, Definition: def, Warnings: diags}, nil
}

// Declares returns the procedure and version that a file declares, without compiling it.
func (m *Machines) Declares(f source.File) (name string, version int) {
	if published := m.alreadyPublished([]source.File{f}); published != nil {
		return published[0].Name, published[0].Version
	}
	heading := source.ReadHeading(f.Text)
	return heading.Name, heading.Version
}

// alreadyPublished returns the procedures of files if this process has published all of
// them, else nil.
func (m *Machines) alreadyPublished(files []source.File) []Published {
	cache := m.cache.Load()
	cache.mu.RLock()
	defer cache.mu.RUnlock()
	found := make([]Published, len(files))
	for i, f := range files {
		published, ok := cache.byFileHash[sha256.Sum256(f.Text)]
		if !ok {
			return nil
		}
		found[i] = published
	}
	return found
}

// maxKeptCompiled is the largest publication that stays compiled. A larger one is a catalogue, of which few procedures
// will have a case soon.
const maxKeptCompiled = 100

// put stores a publication, and adds it to the cache under which it was prepared. It fails if someone has meanwhile
// given one of its versions other rules.
func (m *Machines) put(ctx context.Context, pub *publication, cache *cache) error {
	err := m.store.PutDefinitions(ctx, pub.pending)
	if errors.Is(err, store.ErrConflict) {
		// The store does not say which version was taken, so find out.
		all, listErr := m.definitions(ctx)
		return cmp.Or(listErr, checkLocked(all, pub.pending), err)
	}
	if err != nil {
		return err
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	for fileHash, published := range pub.done {
		cache.summaries[Version{Name: published.Name, Number: published.Version}] = source.Summarise(published.Machine)
		if len(pub.done) > maxKeptCompiled {
			delete(cache.byRulesHash, published.RulesHash) // it may have earlier texts
			continue
		}
		cache.byFileHash[fileHash] = published
		cache.byRulesHash[published.RulesHash] = published
	}
	return nil
}

// checkLocked returns a *LockedError for the first definition of put that contradicts one of all.
func checkLocked(all, put []store.Definition) error {
	for _, def := range put {
		if slices.ContainsFunc(all, def.Contradicts) {
			return &LockedError{Procedure: def.Procedure, Version: versionOf(def)}
		}
	}
	return nil
}

// publication is the state of one call of Prepare.
type publication struct {
	existing    []store.Definition
	parsed      sync.Map // func() *source.Parsed, by text
	lookup      source.Lookup
	compiling   map[[32]byte]func() Published // by file hash
	done        map[[32]byte]Published        // by file hash
	pending     []store.Definition            // to be stored, children first
	visiting    map[string]bool               // the ancestors of the procedure being visited
	diagnostics source.Diagnostics
	workers     sync.WaitGroup // parse and compile ahead
}

// lookupIn returns a lookup for the highest version of each procedure among files. It returns a *source.DuplicateError
// if two files declare the same version.
func (p *publication) lookupIn(files []source.File) (source.Lookup, error) {
	for _, file := range files {
		p.workers.Go(func() { p.parse(file.Text) }) // fills the cache in parallel
	}

	type candidate struct {
		version int
		text    []byte
	}
	highest := map[string]candidate{}
	declaredIn := map[Version]string{}
	for _, file := range files {
		def := p.parse(file.Text).Definition
		if def.Name == "" {
			continue // the file cannot be parsed or names no procedure, which compiling it reports
		}

		version := Version{Name: def.Name, Number: def.Version}
		if other, ok := declaredIn[version]; ok {
			both := [2]string{other, file.Name}
			return nil, &source.DuplicateError{Procedure: def.Name, Version: def.Version, Files: both}
		}
		declaredIn[version] = file.Name

		// A parent names its child without a version, and is compiled against the highest.
		if best, ok := highest[def.Name]; !ok || best.version < def.Version {
			highest[def.Name] = candidate{version: def.Version, text: file.Text}
		}
	}

	return func(name string) ([]byte, error) {
		if best, ok := highest[name]; ok {
			return best.text, nil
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
	read := sync.OnceValue(func() *source.Parsed { return source.Read(text) })
	shared, _ := p.parsed.LoadOrStore(string(text), read)
	return shared.(func() *source.Parsed)()
}

func (p *publication) compile(file source.File) Published {
	findChild := func(name string) *source.Parsed {
		text, err := p.lookup(name)
		if err != nil {
			return nil
		}
		return p.parse(text)
	}

	machine, def, diags := p.parse(file.Text).Compile(file.Name, findChild)
	if machine == nil && p.isStored(file) {
		machine, def, diags = source.Published(file.Name, file.Text, p.lookup)
	}
	return Published{Machine: machine, Definition: def, Warnings: diags}
}

// isStored reports whether the version that a file declares is published already. visit checks that its rules are
// the same.
func (p *publication) isStored(file source.File) bool {
	declared := p.parse(file.Text).Definition
	return slices.ContainsFunc(p.existing, func(def store.Definition) bool {
		return def.Procedure == declared.Name && versionOf(def) == declared.Version
	})
}

// visit adds a compiled file to p.pending, once, after the files of its children. It returns a *LockedError if the file
// contradicts a stored definition. A file that does not compile is no error here. Its faults go to p.faults, so that
// those of all files are reported together.
func (p *publication) visit(file source.File) (Published, error) {
	fileHash := sha256.Sum256(file.Text)
	if published, ok := p.done[fileHash]; ok { // a child may have several parents, or be among the caller's files too
		return published, nil
	}

	// Only the caller's own files are compiled ahead, and not the children that a lookup has found.
	var published Published
	if awaitCompiled := p.compiling[fileHash]; awaitCompiled != nil {
		published = awaitCompiled()
	} else {
		published = p.compile(file)
	}
	if published.Machine == nil {
		p.diagnostics = append(p.diagnostics, published.Warnings...)
		return Published{}, nil
	}

	if err := p.visitChildren(published.Machine); err != nil {
		return Published{}, err
	}

	def := store.Definition{
		Procedure: published.Name,
		Version:   strconv.Itoa(published.Version),
		RulesHash: published.RulesHash,
		TextsHash: published.TextsHash,
		Source:    file.Text,
	}
	if err := checkLocked(p.existing, []store.Definition{def}); err != nil {
		return Published{}, err
	}
	p.done[fileHash] = published
	p.pending = append(p.pending, def)
	return published, nil
}

// visitChildren visits the files of a procedure's children.
func (p *publication) visitChildren(parent *procedure.Machine) error {
	p.visiting[parent.Name] = true
	defer delete(p.visiting, parent.Name)

	for _, child := range childProcedures(parent) {
		if p.visiting[child] {
			continue // following a cycle would never end
		}
		text, err := p.lookup(child)
		if err != nil {
			return err
		}
		if _, err := p.visit(source.File{Name: child, Text: text}); err != nil {
			return err
		}
	}
	return nil
}

// childProcedures returns the distinct procedures of a machine's children, in the order of its states. It leaves out
// opinions, which have no file.
func childProcedures(m *procedure.Machine) []string {
	var names []string
	for _, state := range m.States {
		for i := range state.Opens {
			name := state.Opens[i].Procedure
			if !state.Opens[i].IsRequest() && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// latestIn returns a lookup for the highest version of each procedure among definitions,
// with its latest texts.
func latestIn(all []store.Definition) source.Lookup {
	return func(name string) ([]byte, error) {
		var text []byte
		highest := 0
		for _, def := range all {
			if def.Procedure == name && versionOf(def) >= highest {
				text = def.Source
				highest = versionOf(def)
			}
		}
		return text, nil
	}
}

var errNoProcedure = errors.New("no such procedure")

// firstOf returns a lookup that tries lookups in turn. It skips those that are nil, that fail or that find nothing.
func firstOf(lookups ...source.Lookup) source.Lookup {
	return func(name string) ([]byte, error) {
		for _, lookup := range lookups {
			if lookup == nil {
				continue
			}
			text, err := lookup(name)
			if err != nil {
				continue
			}
			if text != nil {
				return text, nil
			}
		}
		return nil, errNoProcedure
	}
}
