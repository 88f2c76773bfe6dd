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
func (a *Attachments) Put(_ context.Context, write func(io.Writer) (string, error)) error {
	var content bytes.Buffer
	name, err := write(&content)
	if err != nil {
		return err
	}
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.all == nil {
		a.all = map[string]*attachment{}
	}
	a.all[name] = &attachment{content: content.Bytes(), stored: time.Now()}
	return nil
}

// Open implements [store.Attachments].
func (a *Attachments) Open(_ context.Context, name string) (found *store.Attachment, err error) {
	err = a.with(name, func(file *attachment) {
		found = &store.Attachment{
			ReadSeekCloser: nopCloser{bytes.NewReader(file.content)},
			Size:           int64(len(file.content)),
			Stored:         file.stored,
			Attached:       file.attached,
		}
	})
	return found, err
}

// nopCloser is a reader whose Close does nothing.
type nopCloser struct{ *bytes.Reader }

func (nopCloser) Close() error { return nil }

// Attach implements [store.Attachments].
func (a *Attachments) Attach(_ context.Context, name string) error {
	return a.with(name, func(file *attachment) { file.attached = true })
}

// with calls do with the named file under the lock, or returns ErrNotFound.
func (a *Attachments) with(name string, do func(*attachment)) error {
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	file := a.all[name]
	if file == nil {
		return fmt.Errorf("attachment %.8s: %w", name, store.ErrNotFound)
	}
	do(file)
	return nil
}

// Remove implements [store.Attachments].
func (a *Attachments) Remove(_ context.Context, name string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.all, name)
	return nil
}

// Unattached implements [store.Attachments].
func (a *Attachments) Unattached(_ context.Context, before time.Time) (names []string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(a.all)) {
		if file := a.all[name]; !file.attached && file.stored.Before(before) {
			names = append(names, name)
		}
	}
	return names, nil
}
