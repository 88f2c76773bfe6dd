package node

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

// Lookup finds the file of a procedure by name; nil bytes or an error when
// there is none. Several goroutines may ask it at once.
type Lookup func(name string) ([]byte, error)

// LockedError is C40: the procedure and version are there with another
// identity.
type LockedError struct {
	Procedure        string
	Version          int
	Identity, Locked string
}

func (e *LockedError) Error() string { return e.Text().EN }

// Text says so in both languages.
func (e *LockedError) Text() i18n.Text {
	f := procedure.Fault{Code: "C40", Path: "version", Args: []string{e.Procedure, strconv.Itoa(e.Version)}}
	return i18n.Textf("%s, phiên bản %d: C40 %s", "%s, version %d: C40 %s", e.Procedure, e.Version, f.Text())
}

// File is the file of a procedure. Name is what faults call it.
type File struct {
	Name string
	Text []byte
}

// DuplicateError is one procedure and version in two files.
type DuplicateError struct {
	Procedure string
	Version   int
	Files     [2]string
}

func (e *DuplicateError) Error() string { return e.Text().EN }

// Text says so in both languages.
func (e *DuplicateError) Text() i18n.Text {
	return i18n.Textf("%s và %s cùng khai %s, phiên bản %d; bỏ một tệp, hoặc tăng phiên bản",
		"%s and %s both declare %s, version %d; remove one, or give it the next version", e.Files[0], e.Files[1], e.Procedure, e.Version)
}

// Prepare is Publish up to where something is put into the store, which put does.
func (m *Machines) Prepare(ctx context.Context, files []File, beside, shipped Lookup, found ...source.Fault) (compiled []Published, put func(context.Context) error, err error) {
	if known := m.alreadyPublished(files); known != nil && len(found) == 0 {
		return known, func(context.Context) error { return nil }, nil
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return nil, nil, err
	}
	p := &publication{existing: all, faults: found, done: map[[32]byte]Published{}, visiting: map[string]bool{}}
	given, err := p.lookupIn(files)
	if err != nil {
		return nil, nil, err
	}
	p.lookup = firstOf(given, beside, latestIn(all), shipped)
	p.startCompiling(files)
	compiled = make([]Published, len(files))
	for i, f := range files {
		if compiled[i], err = p.visit(f); err != nil {
			return nil, nil, err
		}
	}
	return compiled, func(ctx context.Context) error { return m.put(ctx, p) }, p.faults.Err()
}

// Check compiles the file of a procedure and puts it nowhere. Children are looked up in
// the store, then with shipped. The machine is nil where the file has errors.
func (m *Machines) Check(ctx context.Context, f File, shipped Lookup) (Published, error) {
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	machine, def, faults := source.Procedure(f.Name, f.Text, firstOf(latestIn(all), shipped))
	return Published{machine, def, faults}, nil
}

// Declares says which procedure and version a file declares, without looking at its
// meaning.
func (m *Machines) Declares(f File) (name string, version int) {
	if x := m.alreadyPublished([]File{f}); x != nil {
		return x[0].Name, x[0].Version
	}
	d, _, _ := source.Parse(f.Name, f.Text)
	return d.Name, d.Version
}

// alreadyPublished finds what was published before from the same files; nil unless all were.
func (m *Machines) alreadyPublished(files []File) []Published {
	m.mu.RLock()
	defer m.mu.RUnlock()
	found := make([]Published, len(files))
	for i, f := range files {
		x, there := m.byFileHash[sha256.Sum256(f.Text)]
		if !there {
			return nil
		}
		found[i] = x
	}
	return found
}

// put writes what was compiled, unless a name and version was taken meanwhile.
func (m *Machines) put(ctx context.Context, p *publication) error {
	err := m.store.PutDefinitions(ctx, p.pending)
	if errors.Is(err, store.ErrConflict) {
		all, listed := m.definitions(ctx)
		return cmp.Or(listed, checkLocked(all, p.pending), err)
	}
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for text, x := range p.done {
		m.byFileHash[text], m.byIdentity[x.Identity] = x, x
	}
	return nil
}

// checkLocked is the *LockedError of the first definition that contradicts one of all.
func checkLocked(all, put []store.Definition) error {
	for _, d := range put {
		if i := slices.IndexFunc(all, d.Contradicts); i >= 0 {
			return &LockedError{Procedure: d.Procedure, Version: versionOf(d), Identity: d.Identity, Locked: all[i].Identity}
		}
	}
	return nil
}

// publication is one call of Publish.
type publication struct {
	existing  []store.Definition // that were there
	parsed    sync.Map           // func() *source.Parsed, by text
	lookup    Lookup
	compiling map[[32]byte]func() Published // by the hash of their files
	done      map[[32]byte]Published        // likewise
	pending   []store.Definition            // to be put
	visiting  map[string]bool               // procedures on the way to the present one
	faults    source.Faults
}

// lookupIn looks a procedure up among files: its last version.
func (p *publication) lookupIn(files []File) (Lookup, error) {
	for _, f := range files {
		go p.parse(f.Text) // side by side
	}
	type place struct{ version, file int }
	last, declared := map[string]place{}, map[versionKey]string{}
	for i, f := range files {
		d := p.parse(f.Text).Definition
		if d.Name == "" {
			continue
		}
		key := versionKey{d.Name, d.Version}
		if other, there := declared[key]; there {
			return nil, &DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other, f.Name}}
		}
		declared[key] = f.Name
		if at, there := last[d.Name]; !there || at.version < d.Version {
			last[d.Name] = place{d.Version, i}
		}
	}
	return func(name string) ([]byte, error) {
		if at, there := last[name]; there {
			return files[at.file].Text, nil
		}
		return nil, errNoProcedure
	}, nil
}

// startCompiling has files compiled side by side.
func (p *publication) startCompiling(files []File) {
	p.compiling = make(map[[32]byte]func() Published, len(files))
	for _, f := range files {
		compiled := sync.OnceValue(func() Published { return p.compile(f) })
		p.compiling[sha256.Sum256(f.Text)] = compiled
		go compiled()
	}
}

// parse reads each text once, however many files name it.
func (p *publication) parse(text []byte) *source.Parsed {
	once, _ := p.parsed.LoadOrStore(string(text), sync.OnceValue(func() *source.Parsed { return source.Read(text) }))
	return once.(func() *source.Parsed)()
}

func (p *publication) compile(f File) Published {
	m, def, faults := p.parse(f.Text).Compile(f.Name, func(name string) *source.Parsed {
		text, err := p.lookup(name)
		if err != nil {
			return nil
		}
		return p.parse(text)
	})
	return Published{m, def, faults}
}

// visit puts a compiled file into the order and, before it, those of its children.
func (p *publication) visit(f File) (Published, error) {
	text := sha256.Sum256(f.Text)
	if x, there := p.done[text]; there {
		return x, nil
	}
	compiled := p.compiling[text]
	if compiled == nil {
		compiled = func() Published { return p.compile(f) }
	}
	x := compiled()
	if x.Machine == nil {
		p.faults = append(p.faults, x.Warnings...)
		return Published{}, nil
	}
	p.visiting[x.Name] = true
	for _, child := range childProcedures(x.Machine) {
		if p.visiting[child] {
			continue
		}
		text, err := p.lookup(child)
		if err != nil {
			return Published{}, err
		}
		if _, err := p.visit(File{child, text}); err != nil {
			return Published{}, err
		}
	}
	delete(p.visiting, x.Name)
	p.done[text] = x
	p.pending = append(p.pending, store.Definition{
		Procedure: x.Name, Version: strconv.Itoa(x.Version), Identity: x.Identity, Wording: x.Wording, Source: f.Text,
	})
	return x, checkLocked(p.existing, p.pending[len(p.pending)-1:])
}

// childProcedures names the procedures of a machine's children, each once, in the
// order of states.
func childProcedures(m *procedure.Machine) []string {
	var names []string
	for _, s := range m.States {
		for i := range s.Opens {
			if name := s.Opens[i].Procedure; !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// latestIn looks a procedure up among definitions: its last version, in the wording put
// last.
func latestIn(all []store.Definition) Lookup {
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

// firstOf asks lookups in turn until one has an answer.
func firstOf(lookups ...Lookup) Lookup {
	return func(name string) ([]byte, error) {
		for _, look := range lookups {
			if look == nil {
				continue
			}
			if b, err := look(name); err == nil && b != nil {
				return b, nil
			}
		}
		return nil, errNoProcedure
	}
}
