package engine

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

// MarkPapers makes sure that all engines on a store use the same papers. The first to call it
// leaves a mark among its papers, and notes that in the store. From then on, an engine whose papers
// lack the mark can neither store, erase nor back up a paper, and gets ErrInvalid from this method.
// With replace, this engine's papers become the right ones, as they must after the others were lost.
// That also holds for engines that are already open.
//
// An error about the papers has the noun [NounDocument]; any other is the store's. A backup has no
// mark. Without Config.Papers, MarkPapers does nothing.
func (e *Engine) MarkPapers(ctx context.Context, replace bool) error {
	p, ok := e.config.Papers.(*markedPapers)
	if !ok {
		return nil
	}
	marks, err := p.readMarks(ctx)
	if err != nil {
		return tenant.Wrap(err)
	}
	if len(marks) > 0 && !replace {
		return p.find(ctx, marks)
	}
	own, err := p.putMark(ctx, e.config.Random)
	if err != nil {
		return err
	}
	notes := []store.Note{kv.PaperMark.Item(own, []byte{1})}
	for _, old := range marks {
		notes = append(notes, kv.PaperMark.Deletion(old))
	}
	if err := kv.Write(ctx, e.store, kv.WholeStore, notes...); err != nil {
		return tenant.Wrap(err)
	}
	// Of two engines that began at once, at least one now sees both marks. If it lacks one, it gives way.
	if marks, err = p.readMarks(ctx); err != nil {
		return tenant.Wrap(err)
	}
	if err = p.find(ctx, marks); err != nil {
		return errors.Join(err, tenant.Wrap(kv.PaperMark.Delete(ctx, e.store, kv.WholeStore, own)))
	}
	return nil
}

// CheckPapers returns ErrUnavailable if the papers cannot be read, and ErrInvalid if they lack the
// mark of [Engine.MarkPapers]. It writes nothing.
func (e *Engine) CheckPapers(ctx context.Context) error {
	p, ok := e.config.Papers.(*markedPapers)
	if !ok {
		return nil
	}
	if _, err := p.has(ctx, hex.EncodeToString(make([]byte, sha256.Size))); err != nil {
		return err
	}
	return p.check(ctx)
}

// markedPapers changes papers only if they have the marks that the store names. That also stops a
// server whose shared folder is no longer mounted.
type markedPapers struct {
	store.Papers
	notes store.Notes
	known atomic.Pointer[[]string] // the marks that were last read, if there were any
}

func (p *markedPapers) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := p.check(ctx); err != nil {
		return unusable(err)
	}
	return p.Papers.Put(ctx, write)
}

func (p *markedPapers) Remove(ctx context.Context, name string) error {
	if err := p.check(ctx); err != nil {
		return unusable(err)
	}
	return p.Papers.Remove(ctx, name)
}

// unusable makes wrong papers a failure of the machine: whoever sent the paper is not at fault.
func unusable(err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		e.Kind = ErrUnavailable
	}
	return err
}

// marksTimeout is how long a check waits for the store if it can fall back on marks that it has read before.
const marksTimeout = time.Second

// check reads the marks each time, because another engine may have replaced them. They may lie on a
// machine that is down, which must not stop every district, so then the last known ones count.
func (p *markedPapers) check(ctx context.Context) error {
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

// checkForCopy returns an error unless the papers are surely those of the store.
func (p *markedPapers) checkForCopy(ctx context.Context) error {
	marks, err := p.readMarks(ctx)
	if err != nil {
		return tenant.Wrap(err)
	}
	return unusable(p.find(ctx, marks))
}

func (p *markedPapers) readMarks(ctx context.Context) (marks []string, err error) {
	notes, err := kv.PaperMark.Items(ctx, p.notes, kv.WholeStore)
	for _, note := range notes {
		marks = append(marks, note.Name)
	}
	if err == nil && len(marks) > 0 {
		p.known.Store(&marks)
	}
	return marks, err
}

// find returns an error unless the papers have all the marks.
func (p *markedPapers) find(ctx context.Context, marks []string) error {
	for _, mark := range marks {
		has, err := p.has(ctx, mark)
		if err != nil {
			return err
		}
		if !has {
			return errs.New(ErrInvalid, "giấy tờ của cơ sở dữ liệu này không nằm ở đây", "the papers of this database are not in this place").
				WithHint("mọi máy của một cơ sở dữ liệu phải dùng chung một nơi giữ giấy tờ", "all machines of one database must share one place for papers").
				About(NounDocument)
		}
	}
	return nil
}

func (p *markedPapers) has(ctx context.Context, name string) (bool, error) {
	paper, err := p.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err == nil {
		err = paper.Close()
	}
	return err == nil, paperStoreError(err)
}

// putMark stores a paper with a random name, and attaches it so that it stays.
func (p *markedPapers) putMark(ctx context.Context, random io.Reader) (string, error) {
	id := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, id); err != nil {
		return "", fmt.Errorf("cannot generate a name: %w", err)
	}
	name := hex.EncodeToString(id)
	err := p.Papers.Put(ctx, func(w io.Writer) (string, error) {
		_, err := fmt.Fprintf(w, "%s\n%s\n", "Nhờ tệp này, motcua nhận ra nơi giữ giấy tờ của một cơ sở dữ liệu.",
			"By this file, motcua recognises the papers of a database.")
		return name, err
	})
	if err == nil {
		err = p.Attach(ctx, name)
	}
	return name, paperStoreError(err)
}
