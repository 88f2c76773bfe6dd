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

var _ store.Attachments = (*Attachments)(nil)

// Attachments keeps uploaded files in memory, for tests and sample cities. The zero value is empty and ready to
// use.
type Attachments struct {
	mu  sync.Mutex
	all map[string]*attachment
}

type attachment struct {
	content  []byte
	stored   time.Time
	attached bool
}

// Put implements [store.Attachments].
func (p *Attachments) Put(_ context.Context, write func(io.Writer) (string, error)) error {
	var content bytes.Buffer
	name, err := write(&content)
	if err != nil {
		return err
	}
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = map[string]*attachment{}
	}
	p.all[name] = &attachment{content: content.Bytes(), stored: time.Now()}
	return nil
}

// Open implements [store.Attachments].
func (p *Attachments) Open(_ context.Context, name string) (found *store.Attachment, err error) {
	err = p.with(name, func(x *attachment) {
		found = &store.Attachment{ReadSeekCloser: nopCloser{bytes.NewReader(x.content)}, Size: int64(len(x.content)), Stored: x.stored, Attached: x.attached}
	})
	return found, err
}

// nopCloser is a reader whose Close does nothing.
type nopCloser struct{ *bytes.Reader }

func (nopCloser) Close() error { return nil }

// Attach implements [store.Attachments].
func (p *Attachments) Attach(_ context.Context, name string) error {
	return p.with(name, func(x *attachment) { x.attached = true })
}

func (p *Attachments) with(name string, do func(*attachment)) error {
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.all[name]
	if x == nil {
		return fmt.Errorf("attachment %.8s: %w", name, store.ErrNotFound)
	}
	do(x)
	return nil
}

// Remove implements [store.Attachments].
func (p *Attachments) Remove(_ context.Context, name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.all, name)
	return nil
}

// Unattached implements [store.Attachments].
func (p *Attachments) Unattached(_ context.Context, before time.Time) (names []string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(p.all)) {
		if x := p.all[name]; !x.attached && x.stored.Before(before) {
			names = append(names, name)
		}
	}
	return names, nil
}
