package memory

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Private implements [store.PrivateValues].
func (s *Store) Private(ctx context.Context, name string, id uuid.UUID) ([]store.PrivateValue, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil || d.cases[id] == nil {
		return nil, nil
	}
	var all []store.PrivateValue
	for _, p := range d.cases[id].private {
		all = append(all, copyPrivate(p))
	}
	slices.SortFunc(all, func(a, b store.PrivateValue) int {
		if a.Seq != b.Seq {
			return int(a.Seq - b.Seq)
		}
		return bytes.Compare([]byte(a.Name), []byte(b.Name))
	})
	return all, nil
}

// Erase implements [store.PrivateValues].
func (s *Store) Erase(ctx context.Context, name string, id uuid.UUID, names ...string) (int, error) {
	unlock, err := s.write(ctx)
	if err != nil {
		return 0, err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil || d.cases[id] == nil {
		return 0, nil
	}
	f := d.cases[id]
	had := len(f.private)
	f.private = slices.DeleteFunc(f.private, func(p store.PrivateValue) bool {
		if from, found := strings.CutPrefix(p.Name, store.SearchPrefix); found && (len(names) == 0 || slices.Contains(names, from[1:])) {
			had--
			return true
		}
		if len(names) > 0 && !slices.Contains(names, p.Name) {
			return false
		}
		clear(p.Salt)
		clear(p.Value)
		return true
	})
	return had - len(f.private), nil
}

// Search implements [store.PrivateValues].
func (s *Store) Search(ctx context.Context, name, text string, limit int) ([]uuid.UUID, error) {
	unlock, err := s.read(ctx)
	if err != nil || s.districts[name] == nil {
		if err == nil {
			unlock()
		}
		return nil, err
	}
	defer unlock()
	type hit struct {
		value string
		id    uuid.UUID
	}
	var hits []hit
	by := store.SearchTerms{Prefixes: [2]string{text}}
	for id, f := range s.districts[name].cases {
		for _, p := range f.private {
			if by.Matches(p) {
				hits = append(hits, hit{string(p.Value), id})
			}
		}
	}
	slices.SortFunc(hits, func(a, b hit) int { return cmp.Or(strings.Compare(a.value, b.value), bytes.Compare(a.id[:], b.id[:])) })
	var ids []uuid.UUID
	for _, h := range hits {
		ids = append(ids, h.id)
	}
	return store.Distinct(ids, limit), nil
}

// CasesByHandle implements [store.PrivateValues].
func (s *Store) CasesByHandle(ctx context.Context, name string, handle []byte, limit int) ([]uuid.UUID, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	d := s.districts[name]
	if d == nil {
		return nil, nil
	}
	var ids []uuid.UUID
	for _, id := range d.bearers[string(handle)] {
		if slices.ContainsFunc(d.cases[id].private, func(p store.PrivateValue) bool { return p.Name == store.HandleName && bytes.Equal(p.Value, handle) }) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b uuid.UUID) int { return bytes.Compare(b[:], a[:]) })
	return ids[:min(limit, len(ids))], nil
}

// Secret implements [store.PrivateValues].
func (s *Store) Secret(ctx context.Context, name string) ([]byte, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if d := s.districts[name]; d != nil {
		return bytes.Clone(d.secret), nil
	}
	return nil, fmt.Errorf("district %q: %w", name, store.ErrNotFound)
}

// SetSecret implements [store.PrivateValues].
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	switch d := s.districts[name]; {
	case d == nil:
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	case len(d.log) > 0:
		return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
	default:
		d.secret = bytes.Clone(secret)
		return nil
	}
}

type noteKey struct{ kind, name string }

// PutNotes implements [store.Notes].
func (s *Store) PutNotes(ctx context.Context, district string, notes []store.Note) error {
	if err := store.CheckNotes(district, notes); err != nil {
		return err
	}
	unlock, err := s.write(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	its := s.notes[district]
	if its == nil {
		its = map[noteKey][]byte{}
		s.notes[district] = its
	}
	for _, n := range notes {
		key := noteKey{n.Kind, n.Name}
		if len(n.Value) == 0 {
			delete(its, key)
		} else {
			its[key] = bytes.Clone(n.Value)
		}
	}
	return nil
}

// Note implements [store.Notes].
func (s *Store) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	value, there := s.notes[district][noteKey{kind, name}]
	if !there {
		return nil, store.ErrNotFound
	}
	return bytes.Clone(value), nil
}

// Notes implements [store.Notes].
func (s *Store) Notes(ctx context.Context, kind, district string) ([]store.Note, error) {
	unlock, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	of := s.notes
	if district != "" {
		of = map[string]map[noteKey][]byte{district: s.notes[district]}
	}
	var all []store.Note
	for name, its := range of {
		for k, value := range its {
			if kind == "" || k.kind == kind {
				all = append(all, store.Note{District: name, Kind: k.kind, Name: k.name, Value: bytes.Clone(value)})
			}
		}
	}
	slices.SortFunc(all, func(a, b store.Note) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return all, nil
}

var _ store.Papers = (*Papers)(nil)

// Papers keeps documents in memory, for tests and sample cities. The zero value has none.
type Papers struct {
	mu  sync.Mutex
	all map[string]*paper
}

type paper struct {
	text []byte
	put  time.Time
	kept bool
}

// Put implements [store.Papers].
func (p *Papers) Put(_ context.Context, write func(io.Writer) (string, error)) error {
	var text bytes.Buffer
	name, err := write(&text)
	if err == nil {
		err = store.CheckPaperName(name)
	}
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = map[string]*paper{}
	}
	p.all[name] = &paper{text: text.Bytes(), put: time.Now()}
	return nil
}

// Open implements [store.Papers].
func (p *Papers) Open(_ context.Context, name string) (found *store.Paper, err error) {
	err = p.with(name, func(x *paper) {
		found = &store.Paper{ReadSeekCloser: open{bytes.NewReader(x.text)}, Size: int64(len(x.text)), Stored: x.put, Attached: x.kept}
	})
	return found, err
}

// open is a paper that nobody needs to close.
type open struct{ *bytes.Reader }

func (open) Close() error { return nil }

// Attach implements [store.Papers].
func (p *Papers) Attach(_ context.Context, name string) error {
	return p.with(name, func(x *paper) { x.kept = true })
}

func (p *Papers) with(name string, do func(*paper)) error {
	if err := store.CheckPaperName(name); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.all[name]
	if x == nil {
		return fmt.Errorf("paper %.8s: %w", name, store.ErrNotFound)
	}
	do(x)
	return nil
}

// Remove implements [store.Papers].
func (p *Papers) Remove(_ context.Context, name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.all, name)
	return nil
}

// Unattached implements [store.Papers].
func (p *Papers) Unattached(_ context.Context, before time.Time) (names []string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(p.all)) {
		if x := p.all[name]; !x.kept && x.put.Before(before) {
			names = append(names, name)
		}
	}
	return names, nil
}
