// Package attachment makes sure that all engines on one store keep their uploaded files in the same place. It also
// reads the type of a file from its bytes.
//
// The first engine leaves a mark, a small file with a random name, among the attachments, and records
// that name in the store. An engine that cannot find the mark has another folder or bucket, or one that
// is no longer mounted. It must not store, erase or back up any file.
package attachment

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// marksTimeout is how long a check waits for the store if it can fall back on marks that it has read before.
const marksTimeout = time.Second

// Marked is attachment storage that stores and removes files only if it has the marks that the store names. That
// also stops a server whose shared folder is no longer mounted. It is safe for concurrent use.
type Marked struct {
	store.Attachments
	// Items is the store that records the names of the marks.
	Items store.Items
	known atomic.Pointer[[]string] // the marks that were last read, if there were any
}

// Mark leaves a mark among the files, and records its name in the store. If the store already names a mark, Mark
// only checks that the files have it, and returns ErrInvalid if they do not. With replace, a new mark takes the
// place of all others, as is needed after the original files were lost. random supplies the name of the mark.
func (m *Marked) Mark(ctx context.Context, random io.Reader, replace bool) error {
	marks, err := m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if len(marks) > 0 && !replace {
		return m.find(ctx, marks)
	}

	own, err := m.putMark(ctx, random)
	if err != nil {
		return err
	}
	items := []store.Item{kv.AttachmentMark.Item(own, []byte{1})}
	for _, old := range marks {
		items = append(items, kv.AttachmentMark.Deletion(old))
	}
	if err := kv.Write(ctx, m.Items, kv.WholeStore, items...); err != nil {
		return errmap.Wrap(err)
	}

	// If two engines began at once, at least one of them sees both marks here. If its files lack the other mark, or
	// cannot be read to find out, it withdraws its own.
	marks, err = m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if err := m.find(ctx, marks); err != nil {
		if replace && len(marks) == 1 { // the old marks are gone, and without any mark every folder would pass
			return err
		}
		withdrawErr := kv.AttachmentMark.Delete(ctx, m.Items, kv.WholeStore, own)
		return errors.Join(err, errmap.Wrap(withdrawErr))
	}
	return nil
}

// Probe returns ErrUnavailable if the files cannot be read, and ErrInvalid if they lack a mark. It writes nothing.
func (m *Marked) Probe(ctx context.Context) error {
	// Asking for any file shows whether the storage answers, even if there is no mark to look for.
	anyName := hex.EncodeToString(make([]byte, sha256.Size))
	if _, err := m.has(ctx, anyName); err != nil {
		return err
	}
	return m.check(ctx)
}

// Put implements [store.Attachments]. It returns ErrUnavailable if a mark is missing.
func (m *Marked) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := m.check(ctx); err != nil {
		return unusable(err)
	}
	return m.Attachments.Put(ctx, write)
}

// Remove implements [store.Attachments]. It returns ErrUnavailable if a mark is missing.
func (m *Marked) Remove(ctx context.Context, name string) error {
	if err := m.check(ctx); err != nil {
		return unusable(err)
	}
	return m.Attachments.Remove(ctx, name)
}

// CheckForCopy returns nil only if the files have every mark that the store records now, as a backup requires. Unlike
// check, it never falls back on marks that it has read before. A missing mark is an ErrUnavailable.
func (m *Marked) CheckForCopy(ctx context.Context) error {
	marks, err := m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	return unusable(m.find(ctx, marks))
}

// Wrap converts an error of the attachment storage into an ErrUnavailable. It returns nil and an [errs.Error]
// unchanged.
func Wrap(err error) error {
	if err == nil {
		return nil
	}
	if _, isWrapped := errors.AsType[*errs.Error](err); isWrapped {
		return err
	}
	return errs.New(errs.ErrUnavailable, "the attachment storage cannot be read or written").
		WithHint("check the disk or the bucket that holds the attachments").About(errs.NounDocument).WithCause(err)
}

// check returns an error unless the files have all marks. It reads the names of the marks each time, because
// another engine may have replaced them. The names may be on a machine that is down, which must not stop every
// district, so check then uses the names that it read last. If it has never read any, it has no mark to look for.
func (m *Marked) check(ctx context.Context) error {
	known := m.known.Load()
	if known == nil {
		marks, _ := m.readMarks(ctx)
		return m.find(ctx, marks)
	}

	readCtx, cancel := context.WithTimeout(ctx, marksTimeout)
	defer cancel()
	marks, err := m.readMarks(readCtx)
	if err != nil {
		marks = *known
	}
	return m.find(ctx, marks)
}

// readMarks returns the names of the marks that the store records, and remembers them. With an error it returns those
// that it read before the failure, which check looks for if it knows no others.
func (m *Marked) readMarks(ctx context.Context) (marks []string, err error) {
	items, err := kv.AttachmentMark.Items(ctx, m.Items, kv.WholeStore)
	for _, item := range items {
		marks = append(marks, item.Name)
	}
	if err != nil {
		return marks, err
	}

	if len(marks) > 0 {
		m.known.Store(&marks)
	}
	return marks, nil
}

// find returns ErrInvalid unless the files have all the marks.
func (m *Marked) find(ctx context.Context, marks []string) error {
	for _, mark := range marks {
		has, err := m.has(ctx, mark)
		if err != nil {
			return err
		}
		if !has {
			return errs.New(errs.ErrInvalid, "the attachments of this database are not in this folder or bucket").
				WithHint("all servers of one database must use the same folder or bucket for attachments").
				About(errs.NounDocument)
		}
	}
	return nil
}

// has reports whether a file of that name exists.
func (m *Marked) has(ctx context.Context, name string) (bool, error) {
	attachment, err := m.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, Wrap(err)
	}

	if err := attachment.Close(); err != nil {
		return false, Wrap(err)
	}
	return true, nil
}

// putMark stores a file with a random name, and returns the name. It attaches the file, so that the cleanup of unused
// uploads does not remove it.
func (m *Marked) putMark(ctx context.Context, random io.Reader) (string, error) {
	id := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, id); err != nil {
		return "", fmt.Errorf("cannot generate a name: %w", err)
	}
	name := hex.EncodeToString(id)

	// Marked.Put would first look for the recorded marks, and so could not replace marks that were lost with the files.
	err := m.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		//i18n:keep stored
		_, err := fmt.Fprintf(w, "%s\n%s\n", "Nhờ tệp này, motcua nhận ra nơi giữ giấy tờ của một cơ sở dữ liệu.",
			"By this file, motcua recognises the attachments of a database.")
		return name, err
	})
	if err != nil {
		return "", Wrap(err)
	}

	if err := m.Attach(ctx, name); err != nil {
		return "", Wrap(err)
	}
	return name, nil
}

// unusable turns the error for a missing mark into an ErrUnavailable, because the server is at fault, and not the
// person who sent the file.
func unusable(err error) error {
	if e, ok := errors.AsType[*errs.Error](err); ok {
		e.Kind = errs.ErrUnavailable
	}
	return err
}
