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

// Attachments is a [store.Attachments] that keeps uploaded files in memory, for tests and demonstrations. The zero
// value is empty and ready to use.
type Attachments struct {
	mu  sync.Mutex
	all map[string]*attachment
}

type attachment struct {
	content  []byte
	stored   time.Time
	attached bool
}

// Put implements [store.Attachments]. It stores one file. The callback writes the file's content and returns its name.
// If the callback fails, nothing is stored.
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

// Open implements [store.Attachments]. It opens the named file for reading, or returns store.ErrNotFound.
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

// nopCloser wraps a bytes.Reader with a no-op Close method. Unlike io.NopCloser, it keeps the Seek method.
type nopCloser struct{ *bytes.Reader }

func (nopCloser) Close() error { return nil }

// Attach implements [store.Attachments]. It records that a case refers to the named file, so that the file is not
// cleaned up as unused.
func (a *Attachments) Attach(_ context.Context, name string) error {
	return a.with(name, func(file *attachment) { file.attached = true })
}

// with looks up the named file, and passes it to the callback while holding a.mu. It returns store.ErrInvalid if the
// name is malformed, and store.ErrNotFound if there is no such file.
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

// Remove implements [store.Attachments]. It deletes the named file if it exists.
func (a *Attachments) Remove(_ context.Context, name string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.all, name)
	return nil
}

// Unattached implements [store.Attachments]. It returns the sorted names of the files that were stored before the given
// time, and have not been attached to a case.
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
