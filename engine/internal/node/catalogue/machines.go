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
	"sync/atomic"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Machines caches compiled procedures, and publishes new ones. It is safe for concurrent use.
type Machines struct {
	store store.Definitions
	cache atomic.Pointer[cache]
}

// cache holds what was read from the store since the last [Machines.ClearCache]. A call takes it before it reads the
// store, so that what it finds in a history that is lost meanwhile goes into a cache that is no longer used.
type cache struct {
	mu          sync.RWMutex
	defs        []store.Definition      // those read so far, in the order of publication
	byRulesHash map[string]Published    // with the latest texts
	byTextsHash map[[2]string]Published // by rules hash and texts hash, if that is an earlier one or a request's
	rulesHashes map[Version]string
	summaries   map[Version]*source.Summary // with the latest texts
	byFileHash  map[[32]byte]Published      // those published by this process
	listed      []Listed                    // the result of List for the first listedDefs of defs
	listedDefs  int
	fits        sync.Map // the results of CanOpen, by the two rules hashes
}

// Version names a version of a procedure.
type Version struct {
	Name   string
	Number int
}

// New returns an empty cache of the procedures in a store.
func New(s store.Definitions) *Machines {
	m := &Machines{store: s}
	m.ClearCache()
	return m
}

// ClearCache drops what was read from the store. A rules hash may come back with other texts.
func (m *Machines) ClearCache() {
	m.cache.Store(&cache{
		byRulesHash: map[string]Published{},
		byTextsHash: map[[2]string]Published{},
		rulesHashes: map[Version]string{},
		summaries:   map[Version]*source.Summary{},
		byFileHash:  map[[32]byte]Published{},
	})
}

// definitions returns all stored definitions in the order of publication. It reads only the new ones. With an error it
// returns those that it had read before.
func (m *Machines) definitions(ctx context.Context) ([]store.Definition, error) {
	cache := m.cache.Load()
	cache.mu.RLock()
	known := cache.defs
	cache.mu.RUnlock()

	more, err := m.store.ListDefinitions(ctx, len(known))
	if err != nil {
		return known, err
	}
	if len(more) == 0 {
		return known, nil
	}
	all := append(slices.Clip(known), more...) // a copy, because other callers share known

	cache.mu.Lock()
	defer cache.mu.Unlock()
	if len(cache.defs) < len(all) { // a concurrent call may have read more
		cache.defs = all
	}
	return all, nil
}

// CopyFrom adopts the compiled procedures of another cache. That is safe because a rules hash means the same in every
// store; this store's definitions still decide which versions are listed or found by name.
func (m *Machines) CopyFrom(other *Machines) {
	from := other.cache.Load()
	from.mu.RLock()
	defer from.mu.RUnlock()

	to := m.cache.Load()
	to.mu.Lock()
	defer to.mu.Unlock()
	maps.Copy(to.byRulesHash, from.byRulesHash)
}

// StartFrom replaces the cache with a copy of another, whose store has the first definitions of this one.
func (m *Machines) StartFrom(other *Machines) {
	from := other.cache.Load()
	from.mu.RLock()
	defer from.mu.RUnlock()

	m.cache.Store(&cache{
		defs:        from.defs,
		byRulesHash: maps.Clone(from.byRulesHash),
		byTextsHash: maps.Clone(from.byTextsHash),
		rulesHashes: maps.Clone(from.rulesHashes),
		summaries:   maps.Clone(from.summaries),
		byFileHash:  maps.Clone(from.byFileHash),
		listed:      from.listed,
		listedDefs:  from.listedDefs,
	})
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
	for _, def := range all {
		isMissing := func(word string) bool { return !bytes.Contains(def.Source, []byte(word)) }
		if !slices.ContainsFunc(words, isMissing) {
			rulesHashes = append(rulesHashes, def.RulesHash)
		}
	}
	return rulesHashes, err
}

// Get returns the machine of a rules hash, with its latest texts. A definition is compiled against the children
// published before it, so that a procedure that was valid when published stays valid. It does not find the procedure of
// a request; for the version of a case, use [Machines.Of] or [Machines.LatestOf].
func (m *Machines) Get(ctx context.Context, rulesHash string) (*procedure.Machine, error) {
	found, err := m.get(ctx, rulesHash)
	return found.Machine, err
}

// WithTexts returns a stored version with the texts that a case or an entry names, so that later texts change no
// history. If those texts are not stored, it returns the latest ones. A district that has joined another database may
// have left its texts behind.
func (m *Machines) WithTexts(ctx context.Context, rulesHash, textsHash string) (Published, error) {
	latest, err := m.get(ctx, rulesHash)
	if err != nil {
		return Published{}, err
	}
	if latest.TextsHash == textsHash {
		return latest, nil
	}

	return m.cacheByTexts(rulesHash, textsHash, func() (Published, error) {
		all, err := m.definitions(ctx)
		if err != nil {
			return Published{}, err
		}
		return compileWithTexts(all, latest, textsHash)
	})
}

// cacheByTexts returns the procedure that is cached under two hashes, or else caches the one that find returns.
func (m *Machines) cacheByTexts(rulesHash, textsHash string, find func() (Published, error)) (Published, error) {
	cache := m.cache.Load()
	key := [2]string{rulesHash, textsHash}
	cache.mu.RLock()
	found, isCached := cache.byTextsHash[key]
	cache.mu.RUnlock()
	if isCached {
		return found, nil
	}

	found, err := find()
	if err != nil {
		return Published{}, err
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.byTextsHash[key] = found
	return found, nil
}

// compileWithTexts compiles the stored definition that has the rules of latest and another texts hash. It returns
// latest if there is none.
func compileWithTexts(all []store.Definition, latest Published, textsHash string) (Published, error) {
	for i, def := range all {
		if def.RulesHash == latest.RulesHash && def.TextsHash == textsHash {
			return compileStored(all, i)
		}
	}
	return latest, nil
}

// Of returns the version that a case is pinned to, with the case's texts.
func (m *Machines) Of(ctx context.Context, c *casefile.Case) (*procedure.Machine, error) {
	found, err := m.pinned(ctx, Version{Name: c.Procedure, Number: c.Version}, c.RulesHash, c.TextsHash)
	return found.Machine, err
}

// Pinned returns the version to which an opening or a migration pins its case, with the texts that the entry names.
func (m *Machines) Pinned(ctx context.Context, e *journal.Entry) (Published, error) {
	if opening := e.Opening; opening != nil {
		return m.pinned(ctx, Version{Name: opening.Procedure, Number: opening.Version}, e.Pins(), e.TextsHash())
	}
	return m.WithTexts(ctx, e.Pins(), e.TextsHash()) // a request never migrates
}

// DefinitionOf returns the definition from which a machine was compiled.
func (m *Machines) DefinitionOf(ctx context.Context, machine *procedure.Machine) (*procedure.Definition, error) {
	version := Version{Name: machine.Name, Number: machine.Version}
	found, err := m.pinned(ctx, version, machine.RulesHash, machine.TextsHash)
	return found.Definition, err
}

// pinned returns a stored or a derived procedure by its hashes. Only a derived one needs its version.
func (m *Machines) pinned(ctx context.Context, version Version, rulesHash, textsHash string) (Published, error) {
	if version.isRequest() {
		return m.requestWithTexts(ctx, version, rulesHash, textsHash)
	}
	return m.WithTexts(ctx, rulesHash, textsHash)
}

// LatestOf is [Machines.Of] with the latest texts.
func (m *Machines) LatestOf(ctx context.Context, c *casefile.Case) (*procedure.Machine, error) {
	if version := (Version{Name: c.Procedure, Number: c.Version}); version.isRequest() {
		return m.latestRequest(ctx, version, c.RulesHash)
	}
	return m.Get(ctx, c.RulesHash)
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

// get returns the compiled procedure of a rules hash, and caches it.
func (m *Machines) get(ctx context.Context, rulesHash string) (Published, error) {
	cache := m.cache.Load()
	if found := cache.find(rulesHash); found.Machine != nil {
		return found, nil
	}

	found, err := m.peek(ctx, rulesHash, compileStored)
	if err != nil {
		return Published{}, err
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.byRulesHash[rulesHash] = found
	return found, nil
}

// peek returns the procedure of a rules hash from the cache, or else builds it with its latest texts.
func (m *Machines) peek(
	ctx context.Context, rulesHash string, build func(all []store.Definition, i int) (Published, error),
) (Published, error) {
	if found := m.cache.Load().find(rulesHash); found.Machine != nil {
		return found, nil
	}

	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	for i, def := range slices.Backward(all) { // the last one has the latest texts
		if def.RulesHash == rulesHash {
			return build(all, i)
		}
	}
	return Published{}, fmt.Errorf("procedure of rules hash %q: %w", rulesHash, store.ErrNotFound)
}

// Compile compiles all[i] against the children published before it. all is in the order of
// publication.
func Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	found, err := compile(all, i)
	return found.Machine, err
}

func compile(all []store.Definition, i int) (Published, error) {
	children := firstOf(latestIn(all[:i]))
	machine, def, diags := source.Published(all[i].Procedure, all[i].Source, children)
	return Published{Machine: machine, Definition: def, Warnings: diags}, diags.Err()
}

// Find returns a version of a procedure, or store.ErrNotFound. It also finds the procedure of a request.
func (m *Machines) Find(ctx context.Context, name string, number int) (Published, error) {
	if parentName, child := procedure.SplitRequest(name); child != "" {
		parent, err := m.Find(ctx, parentName, number)
		if err != nil {
			return Published{}, err
		}
		return parent.requestProcedure(child)
	}

	rulesHash, err := m.rulesHashOf(ctx, Version{Name: name, Number: number})
	if err != nil {
		return Published{}, err
	}
	return m.get(ctx, rulesHash)
}

// rulesHashOf returns the rules hash of a stored version, or store.ErrNotFound. It caches the result, because the store
// refuses other rules for a version that it has.
func (m *Machines) rulesHashOf(ctx context.Context, version Version) (string, error) {
	cache := m.cache.Load()
	cache.mu.RLock()
	cached := cache.rulesHashes[version]
	cache.mu.RUnlock()
	if cached != "" {
		return cached, nil
	}

	all, err := m.definitions(ctx)
	if err != nil {
		return "", err
	}
	for _, def := range all {
		if def.Procedure == version.Name && def.Version == strconv.Itoa(version.Number) {
			cache.mu.Lock()
			cache.rulesHashes[version] = def.RulesHash
			cache.mu.Unlock()
			return def.RulesHash, nil
		}
	}
	return "", fmt.Errorf("procedure %q version %d: %w", version.Name, version.Number, store.ErrNotFound)
}

// Confidential returns the names of the procedures that have a confidential version, sorted. The requests of the
// confidential versions are among the names.
func (m *Machines) Confidential(ctx context.Context) (names []string, err error) {
	list, err := m.List(ctx)
	if err != nil {
		return nil, err
	}

	for i := range list {
		if !list[i].Confidential {
			continue
		}
		// A request is as confidential as its parent. The list does not show requests, so the version is compiled.
		machine, err := m.Get(ctx, list[i].RulesHash)
		if err != nil {
			return nil, err
		}
		names = append(names, machine.Name)
		for _, request := range machine.Requests {
			names = append(names, request.Name)
		}
	}

	slices.Sort(names)
	return slices.Compact(names), nil
}

// Listed is a stored version as a list shows it.
type Listed struct {
	source.Heading
	RulesHash, TextsHash string
}

// List returns every stored version with its latest texts, sorted by procedure and version. It compiles nothing. With
// an error it returns the list that it made last. The result is shared and must not be changed.
func (m *Machines) List(ctx context.Context) ([]Listed, error) {
	cache := m.cache.Load()
	defs, err := m.definitions(ctx)

	cache.mu.RLock()
	list := cache.listed
	listedDefs := cache.listedDefs
	cache.mu.RUnlock()
	if err != nil {
		return list, err
	}
	if listedDefs >= len(defs) { // nothing is new, or a concurrent call has listed even more
		return list, nil
	}

	// Only the new definitions are read. One with a known rules hash brings later texts.
	latest := make(map[string]Listed, len(defs))
	for _, version := range list {
		latest[version.RulesHash] = version
	}
	for _, def := range defs[listedDefs:] {
		heading := source.ReadHeading(def.Source)
		// A version is listed under its stored name and number, because Find looks it up by those.
		heading.Name = def.Procedure
		heading.Version = versionOf(def)
		latest[def.RulesHash] = Listed{Heading: heading, RulesHash: def.RulesHash, TextsHash: def.TextsHash}
	}
	list = slices.SortedFunc(maps.Values(latest), func(a, b Listed) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Version, b.Version))
	})

	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.listed = list
	cache.listedDefs = len(defs)

	// Drop the compiled procedures for which another process has published later texts. One that is not in the list
	// has no texts to compare with: it came from CopyFrom, or was published after defs was read.
	maps.DeleteFunc(cache.byRulesHash, func(rulesHash string, cached Published) bool {
		stored, isStored := latest[rulesHash]
		return isStored && stored.TextsHash != cached.TextsHash
	})
	maps.DeleteFunc(cache.summaries, func(_ Version, cached *source.Summary) bool {
		stored, isStored := latest[cached.RulesHash]
		return isStored && stored.TextsHash != cached.TextsHash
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

	versions := map[string][]int{}
	for _, def := range all {
		number := versionOf(def)
		known := versions[def.Procedure]
		if i, isKnown := slices.BinarySearch(known, number); !isKnown {
			versions[def.Procedure] = slices.Insert(known, i, number)
		}
	}
	return versions, err
}

// Latest returns the rules hash of each procedure's highest version, by name.
func (m *Machines) Latest(ctx context.Context) (map[string]string, error) {
	all, err := m.definitions(ctx)

	rulesHashes := map[string]string{}
	highest := map[string]int{}
	for _, def := range all {
		if number := versionOf(def); number >= highest[def.Procedure] {
			rulesHashes[def.Procedure] = def.RulesHash
			highest[def.Procedure] = number
		}
	}
	return rulesHashes, err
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
	Warnings source.Diagnostics
}

func (c *cache) find(rulesHash string) Published {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.byRulesHash[rulesHash]
}

// compileStored compiles the stored definition all[i], and checks its rules hash.
func compileStored(all []store.Definition, i int) (Published, error) {
	def := &all[i]
	corrupt := func(cause error) error {
		return fmt.Errorf("%w: definition of %q does not compile to rules hash %s: %v",
			store.ErrCorrupt, def.Procedure, def.RulesHash, cause)
	}

	found, err := compile(all, i)
	if err != nil {
		return Published{}, corrupt(err)
	}
	if found.RulesHash != def.RulesHash {
		return Published{}, corrupt(nil)
	}
	return found, nil
}
