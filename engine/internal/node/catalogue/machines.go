// Package catalogue keeps the published versions of procedures. [Machines] compiles a stored file when it is first
// needed and caches the result, finds the version to which a case is pinned, and publishes new files.
//
// It does not know which district runs which version; that is in the district's register. The files that ship with
// motcua are in package procedures, and the compiler is in package source.
package catalogue

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Machines caches compiled procedures, and publishes new ones. It is safe for concurrent use.
type Machines struct {
	store store.Definitions

	mu          sync.RWMutex
	defs        []store.Definition      // those read so far, in the order of publication
	byRulesHash map[string]Published    // with the latest texts
	byTextsHash map[[2]string]Published // by rules hash and texts hash, if that is an earlier one
	rulesHashes map[Version]string
	opinions    map[string]opinionKey  // by the rules hash of the derived procedure
	byFileHash  map[[32]byte]Published // those published by this process
	listed      []Listed               // the result of List for the first listedDefs of defs
	listedDefs  int
}

// Version names a version of a procedure.
type Version struct {
	Name   string
	Number int
}

// New returns an empty cache of the procedures in a store.
func New(s store.Definitions) *Machines {
	return &Machines{
		store: s, byRulesHash: map[string]Published{}, byTextsHash: map[[2]string]Published{}, rulesHashes: map[Version]string{},
		opinions: map[string]opinionKey{}, byFileHash: map[[32]byte]Published{},
	}
}

// ClearCache drops what was read from the store. A rules hash may come back with other texts.
func (m *Machines) ClearCache() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.defs = nil
	m.listed = nil
	m.listedDefs = 0
	clear(m.byRulesHash)
	clear(m.byTextsHash)
	clear(m.rulesHashes)
	clear(m.opinions)
	clear(m.byFileHash)
}

// definitions returns all stored definitions in the order of publication. It reads only the new ones.
func (m *Machines) definitions(ctx context.Context) ([]store.Definition, error) {
	m.mu.RLock()
	all := m.defs
	m.mu.RUnlock()
	more, err := m.store.ListDefinitions(ctx, len(all))
	if err != nil || len(more) == 0 {
		return all, err
	}
	all = append(slices.Clip(all), more...)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.defs) < len(all) {
		m.defs = all
	}
	return all, nil
}

// CopyFrom adopts the compiled procedures of another cache. That is safe because an
// rules hash means the same in every store; this store's definitions still decide which
// procedures exist.
func (m *Machines) CopyFrom(other *Machines) {
	other.mu.RLock()
	defer other.mu.RUnlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.Copy(m.byRulesHash, other.byRulesHash)
}

// Source returns the file of a rules hash, with its latest texts.
func (m *Machines) Source(ctx context.Context, rulesHash string) ([]byte, error) {
	all, err := m.definitions(ctx)
	for _, d := range slices.Backward(all) {
		if d.RulesHash == rulesHash {
			return d.Source, err
		}
	}
	return nil, err
}

// Mentioning returns the rules hashes whose files contain all the words. It compiles none.
func (m *Machines) Mentioning(ctx context.Context, words ...string) (rulesHashes []string, err error) {
	all, err := m.definitions(ctx)
	for _, d := range all {
		if !slices.ContainsFunc(words, func(word string) bool { return !bytes.Contains(d.Source, []byte(word)) }) {
			rulesHashes = append(rulesHashes, d.RulesHash)
		}
	}
	return rulesHashes, err
}

// Get returns the machine of a rules hash, with its latest texts. A definition is compiled against the children
// published before it, so that a procedure that was valid when published stays valid.
func (m *Machines) Get(ctx context.Context, rulesHash string) (*procedure.Machine, error) {
	found, err := m.get(ctx, rulesHash)
	return found.Machine, err
}

// WithTexts returns a version with the texts that a case or an entry names, so that later texts change no history. If
// those texts are not stored, it returns the latest ones. A district that has joined another database may have left
// its texts behind.
func (m *Machines) WithTexts(ctx context.Context, rulesHash, textsHash string) (Published, error) {
	latest, err := m.get(ctx, rulesHash)
	if err != nil || latest.TextsHash == textsHash {
		return latest, err
	}
	key := [2]string{rulesHash, textsHash}
	m.mu.RLock()
	found, isCached := m.byTextsHash[key]
	m.mu.RUnlock()
	if isCached {
		return found, nil
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return latest, err
	}
	found = latest
	if latest.IsOpinion() {
		found, err = opinionWithTexts(all, latest, textsHash)
	} else if i := slices.IndexFunc(all, func(d store.Definition) bool { return d.RulesHash == rulesHash && d.TextsHash == textsHash }); i >= 0 {
		found, err = compileStored(all, i)
	}
	if err != nil {
		return found, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.byTextsHash[key] = found
	return found, nil
}

// Of returns the version that a case is pinned to, with the case's texts.
func (m *Machines) Of(ctx context.Context, c *casefile.Case) (*procedure.Machine, error) {
	found, err := m.WithTexts(ctx, c.RulesHash, c.TextsHash)
	return found.Machine, err
}

// Pinned returns the version to which an opening or a migration pins its case, with the texts that the entry names.
func (m *Machines) Pinned(ctx context.Context, e *casefile.Entry) (Published, error) {
	return m.WithTexts(ctx, e.Pins(), e.TextsHash())
}

// Former returns the versions that a case has migrated from, in that order. They have their latest texts.
func (m *Machines) Former(ctx context.Context, c *casefile.Case) (former []*procedure.Machine, err error) {
	for _, rulesHash := range c.Former {
		found, err := m.Get(ctx, rulesHash)
		if err != nil {
			return nil, err
		}
		former = append(former, found)
	}
	return former, nil
}

func (m *Machines) get(ctx context.Context, rulesHash string) (Published, error) {
	if found := m.cached(rulesHash); found.Machine != nil {
		return found, nil
	}
	if key, isKnown := m.knownOpinion(rulesHash); isKnown {
		parent, err := m.get(ctx, key.parent)
		if err != nil {
			return Published{}, err
		}
		return parent.opinionProcedure(key.child)
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	for i, d := range slices.Backward(all) {
		if d.RulesHash == rulesHash {
			return m.compileAndCache(all, i)
		}
	}
	return m.searchOpinion(ctx, rulesHash)
}

// Compile compiles all[i] against the children published before it. all is in the order of
// publication.
func Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	found, err := compile(all, i)
	return found.Machine, err
}

func compile(all []store.Definition, i int) (Published, error) {
	found, def, faults := source.Procedure(all[i].Procedure, all[i].Source, firstOf(latestIn(all[:i])))
	return Published{found, def, faults}, faults.Err()
}

// Find returns a version of a procedure, or store.ErrNotFound. It also finds the procedure of an opinion.
func (m *Machines) Find(ctx context.Context, name string, number int) (Published, error) {
	if parentName, child := procedure.SplitOpinion(name); child != "" {
		parent, err := m.Find(ctx, parentName, number)
		if err != nil {
			return Published{}, err
		}
		return parent.opinionProcedure(child)
	}
	key := Version{name, number}
	m.mu.RLock()
	rulesHash := m.rulesHashes[key]
	m.mu.RUnlock()
	if rulesHash != "" {
		return m.get(ctx, rulesHash)
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	for i := range all {
		if all[i].Procedure == name && all[i].Version == strconv.Itoa(number) {
			m.mu.Lock()
			m.rulesHashes[key] = all[i].RulesHash
			m.mu.Unlock()
			return m.get(ctx, all[i].RulesHash)
		}
	}
	return Published{}, fmt.Errorf("procedure %q version %d: %w", name, number, store.ErrNotFound)
}

// Confidential returns the names of the procedures that have a confidential version, sorted, and whether one of
// them has an ordinary version too. Their opinions are among them.
func (m *Machines) Confidential(ctx context.Context) (names []string, isMixed bool, err error) {
	list, err := m.List(ctx)
	if err != nil {
		return nil, false, err
	}
	for i := range list {
		if !list[i].Confidential {
			continue
		}
		version, err := m.Get(ctx, list[i].RulesHash)
		if err != nil {
			return nil, false, err
		}
		names = append(names, version.Name)
		for _, opinion := range version.Opinions {
			names = append(names, opinion.Name)
		}
	}
	isMixed = slices.ContainsFunc(list, func(v Listed) bool { return !v.Confidential && slices.Contains(names, v.Name) })
	slices.Sort(names)
	return slices.Compact(names), isMixed, nil
}

// Listed is a stored version as a list shows it.
type Listed struct {
	source.Heading
	RulesHash, TextsHash string
}

// List returns every stored version with its latest texts, sorted by procedure and version. It
// compiles nothing. The result is shared and must not be changed.
func (m *Machines) List(ctx context.Context) ([]Listed, error) {
	defs, err := m.definitions(ctx)
	m.mu.RLock()
	list, done := m.listed, m.listedDefs
	m.mu.RUnlock()
	if err != nil || done >= len(defs) {
		return list, err
	}
	latest := make(map[string]Listed, len(defs))
	for _, l := range list {
		latest[l.RulesHash] = l
	}
	for _, d := range defs[done:] {
		h := source.ReadHeading(d.Source)
		h.Name, h.Version = d.Procedure, versionOf(d)
		latest[d.RulesHash] = Listed{h, d.RulesHash, d.TextsHash}
	}
	list = slices.SortedFunc(maps.Values(latest), func(a, b Listed) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Version, b.Version))
	})
	m.mu.Lock()
	defer m.mu.Unlock()
	m.listed, m.listedDefs = list, len(defs)
	maps.DeleteFunc(m.byRulesHash, func(rulesHash string, p Published) bool { // another process has reworded it
		l, isStored := latest[rulesHash]
		return isStored && l.TextsHash != p.TextsHash
	})
	return list, nil
}

// Versions returns the stored versions of a procedure in ascending order.
func (m *Machines) Versions(ctx context.Context, name string) ([]int, error) {
	all, err := m.definitions(ctx)
	var numbers []int
	for _, d := range all {
		if d.Procedure == name {
			numbers = append(numbers, versionOf(d))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), err
}

// AllVersions is Versions for every procedure, by name.
func (m *Machines) AllVersions(ctx context.Context) (map[string][]int, error) {
	all, err := m.definitions(ctx)
	numbers := map[string][]int{}
	for _, d := range all {
		if at, isKnown := slices.BinarySearch(numbers[d.Procedure], versionOf(d)); !isKnown {
			numbers[d.Procedure] = slices.Insert(numbers[d.Procedure], at, versionOf(d))
		}
	}
	return numbers, err
}

// Latest returns the rules hash of each procedure's highest version, by name.
func (m *Machines) Latest(ctx context.Context) (map[string]string, error) {
	all, err := m.definitions(ctx)
	last, numbers := map[string]string{}, map[string]int{}
	for _, d := range all {
		if n := versionOf(d); n >= numbers[d.Procedure] {
			last[d.Procedure], numbers[d.Procedure] = d.RulesHash, n
		}
	}
	return last, err
}

// versionOf parses the version of a definition, which was written from a number.
func versionOf(d store.Definition) int {
	n, _ := strconv.Atoi(d.Version)
	return n
}

// Published is a compiled procedure with the definition and warnings of its file.
type Published struct {
	*procedure.Machine
	Definition *procedure.Definition
	// Warnings are the faults of the file that do not prevent publication.
	Warnings source.Faults
}

func (m *Machines) cached(rulesHash string) Published {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.byRulesHash[rulesHash]
}

// compileStored compiles the stored definition all[i], and checks its rules hash.
func compileStored(all []store.Definition, i int) (Published, error) {
	found, err := compile(all, i)
	if d := &all[i]; err != nil || found.RulesHash != d.RulesHash {
		return Published{}, fmt.Errorf("%w: definition of %q does not compile to rules hash %s: %v",
			store.ErrCorrupt, d.Procedure, d.RulesHash, err)
	}
	return found, nil
}

// compileAndCache is compileStored for the latest texts of a rules hash.
func (m *Machines) compileAndCache(all []store.Definition, i int) (Published, error) {
	found, err := compileStored(all, i)
	if err != nil {
		return found, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.byRulesHash[found.RulesHash] = found
	return found, nil
}
