// Package attachment makes sure that all engines on one store keep their uploaded files in the same place.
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
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
)

// Marked changes papers only if they have the marks that the store names. That also stops a
// server whose shared folder is no longer mounted.
type Marked struct {
	store.Attachments
	Items store.Items
	known atomic.Pointer[[]string] // the marks that were last read, if there were any
}

// Mark leaves a mark among the files and records it in the store, unless the store has one. Then it
// returns ErrInvalid if the files lack that mark. With replace, a new mark takes the place of all others.
// random supplies its name.
func (p *Marked) Mark(ctx context.Context, random io.Reader, replace bool) error {
	marks, err := p.readMarks(ctx)
	if err != nil {
		return tenant.Wrap(err)
	}
	if len(marks) > 0 && !replace {
		return p.find(ctx, marks)
	}
	own, err := p.putMark(ctx, random)
	if err != nil {
		return err
	}
	items := []store.Item{kv.AttachmentMark.Item(own, []byte{1})}
	for _, old := range marks {
		items = append(items, kv.AttachmentMark.Deletion(old))
	}
	if err := kv.Write(ctx, p.Items, kv.WholeStore, items...); err != nil {
		return tenant.Wrap(err)
	}
	// Of two engines that began at once, at least one now sees both marks. If it lacks one, it gives way.
	if marks, err = p.readMarks(ctx); err != nil {
		return tenant.Wrap(err)
	}
	if err = p.find(ctx, marks); err != nil {
		return errors.Join(err, tenant.Wrap(kv.AttachmentMark.Delete(ctx, p.Items, kv.WholeStore, own)))
	}
	return nil
}

// Probe returns ErrUnavailable if the files cannot be read, and ErrInvalid if they lack a mark. It writes nothing.
func (p *Marked) Probe(ctx context.Context) error {
	if _, err := p.has(ctx, hex.EncodeToString(make([]byte, sha256.Size))); err != nil {
		return err
	}
	return p.check(ctx)
}

// Put implements [store.Attachments]. It returns ErrUnavailable if a mark is missing.
func (p *Marked) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := p.check(ctx); err != nil {
		return unusable(err)
	}
	return p.Attachments.Put(ctx, write)
}

// Remove implements [store.Attachments]. It returns ErrUnavailable if a mark is missing.
func (p *Marked) Remove(ctx context.Context, name string) error {
	if err := p.check(ctx); err != nil {
		return unusable(err)
	}
	return p.Attachments.Remove(ctx, name)
}

// check reads the marks each time, because another engine may have replaced them. They may lie on a
// machine that is down, which must not stop every district, so then the last known ones count.
func (p *Marked) check(ctx context.Context) error {
	reading, known := ctx, p.known.Load()
	if known != nil {
		var cancel context.CancelFunc
		reading, cancel = context.WithTimeout(ctx, marksTimeout)
		defer cancel()
	}
	marks, err := p.readMarks(reading)
	if err != nil && known != nil {
		marks = *known
	}
	return p.find(ctx, marks)
}

// CheckForCopy returns an error unless the papers are surely those of the store.
func (p *Marked) CheckForCopy(ctx context.Context) error {
	marks, err := p.readMarks(ctx)
	if err != nil {
		return tenant.Wrap(err)
	}
	return unusable(p.find(ctx, marks))
}

func (p *Marked) readMarks(ctx context.Context) (marks []string, err error) {
	items, err := kv.AttachmentMark.Items(ctx, p.Items, kv.WholeStore)
	for _, item := range items {
		marks = append(marks, item.Name)
	}
	if err == nil && len(marks) > 0 {
		p.known.Store(&marks)
	}
	return marks, err
}

// find returns an error unless the papers have all the marks.
func (p *Marked) find(ctx context.Context, marks []string) error {
	for _, mark := range marks {
		has, err := p.has(ctx, mark)
		if err != nil {
			return err
		}
		if !has {
			return errs.New(errs.ErrInvalid, "giấy tờ của cơ sở dữ liệu này không nằm ở đây", "the papers of this database are not in this place").
				WithHint("mọi máy của một cơ sở dữ liệu phải dùng chung một nơi giữ giấy tờ", "all machines of one database must share one place for papers").
				About(errs.NounDocument)
		}
	}
	return nil
}

func (p *Marked) has(ctx context.Context, name string) (bool, error) {
	attachment, err := p.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err == nil {
		err = attachment.Close()
	}
	return err == nil, Wrap(err)
}

// putMark stores a paper with a random name, and attaches it so that it stays.
func (p *Marked) putMark(ctx context.Context, random io.Reader) (string, error) {
	id := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, id); err != nil {
		return "", fmt.Errorf("cannot generate a name: %w", err)
	}
	name := hex.EncodeToString(id)
	err := p.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := fmt.Fprintf(w, "%s\n%s\n", "Nhờ tệp này, motcua nhận ra nơi giữ giấy tờ của một cơ sở dữ liệu.",
			"By this file, motcua recognises the papers of a database.")
		return name, err
	})
	if err == nil {
		err = p.Attach(ctx, name)
	}
	return name, Wrap(err)
}

// Wrap converts an error of Config.Attachments into an *Error.
func Wrap(err error) error {
	if _, known := errors.AsType[*errs.Error](err); known || err == nil {
		return err
	}
	return errs.New(errs.ErrUnavailable, "không đọc hoặc ghi được nơi giữ giấy tờ", "the document storage cannot be read or written").
		WithHint("kiểm tra ổ đĩa hoặc bucket giữ giấy tờ", "check the disk or the bucket that holds the papers").About(errs.NounDocument).WithCause(err)
}

// unusable makes wrong papers a failure of the machine: whoever sent the paper is not at fault.
func unusable(err error) error {
	if e, ok := errors.AsType[*errs.Error](err); ok {
		e.Kind = errs.ErrUnavailable
	}
	return err
}

// marksTimeout is how long a check waits for the store if it can fall back on marks that it has read before.
const marksTimeout = time.Second
