package memory

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Papers = (*Papers)(nil)

// Papers keeps papers in memory, for tests and sample cities. The zero value is empty and ready to
// use.
type Papers struct {
	mu  sync.Mutex
	all map[string]*paper
}

type paper struct {
	content  []byte
	stored   time.Time
	attached bool
}

// Put implements [store.Papers].
func (p *Papers) Put(_ context.Context, write func(io.Writer) (string, error)) error {
	var content bytes.Buffer
	name, err := write(&content)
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
	p.all[name] = &paper{content: content.Bytes(), stored: time.Now()}
	return nil
}

// Open implements [store.Papers].
func (p *Papers) Open(_ context.Context, name string) (found *store.Paper, err error) {
	err = p.with(name, func(x *paper) {
		found = &store.Paper{ReadSeekCloser: nopCloser{bytes.NewReader(x.content)}, Size: int64(len(x.content)), Stored: x.stored, Attached: x.attached}
	})
	return found, err
}

// nopCloser is a reader whose Close does nothing.
type nopCloser struct{ *bytes.Reader }

func (nopCloser) Close() error { return nil }

// Attach implements [store.Papers].
func (p *Papers) Attach(_ context.Context, name string) error {
	return p.with(name, func(x *paper) { x.attached = true })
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
		if x := p.all[name]; !x.attached && x.stored.Before(before) {
			names = append(names, name)
		}
	}
	return names, nil
}
