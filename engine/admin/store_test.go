package admin_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

func TestEnginesDetectMismatchedAttachmentStorage(t *testing.T) {
	ctx := t.Context()
	want := func(what string, err, kind error) {
		t.Helper()
		if !errors.Is(err, kind) {
			t.Fatalf("%s: %v, want %v", what, err, kind)
		}
	}
	open := func(st store.Store, attachments store.Attachments) *engine.Engine {
		eng, err := engine.Open(ctx, engine.Config{Store: st, Attachments: attachments, Builtins: engine.AllBuiltins()})
		want("open", err, nil)
		return eng
	}
	upload := func(eng *engine.Engine) error {
		_, err := eng.Operator().Upload(ctx, strings.NewReader("scan"))
		return err
	}
	st, shared, own := memory.New(memory.Config{}), &memory.Attachments{}, &memory.Attachments{}
	first, stranger := open(st, shared), open(st, own)
	want("the first", admin.MarkAttachments(ctx, first, false), nil)
	want("one that shares", admin.MarkAttachments(ctx, open(st, shared), false), nil)
	want("its upload", upload(first), nil)
	want("one that does not", admin.MarkAttachments(ctx, stranger, false), errs.ErrInvalid)
	want("its check", admin.CheckAttachments(ctx, stranger), errs.ErrInvalid)
	want("its upload", upload(stranger), errs.ErrUnavailable)

	want("replacing", admin.MarkAttachments(ctx, stranger, true), nil)
	want("its upload", upload(stranger), nil)
	want("the old place", admin.MarkAttachments(ctx, open(st, shared), false), errs.ErrInvalid)
	want("an upload there", upload(first), errs.ErrUnavailable)
	want("a check there", admin.CheckAttachments(ctx, first), errs.ErrInvalid)

	copied := memory.New(memory.Config{})
	_, err := backup.Write(ctx, first, copied, backup.Options{})
	want("backup", err, nil)
	want("a backup", admin.MarkAttachments(ctx, open(copied, &memory.Attachments{}), false), nil)

	for range 200 {
		st := memory.New(memory.Config{})
		var started sync.WaitGroup
		var results [2]error
		for i := range results {
			eng := open(st, &memory.Attachments{})
			started.Go(func() { results[i] = admin.MarkAttachments(ctx, eng, false) })
		}
		started.Wait()
		want("two at once", errors.Join(results[:]...), errs.ErrInvalid)
	}
}

// unreadable is attachment storage that takes files, and fails to open them.
type unreadable struct{ store.Attachments }

func (unreadable) Open(context.Context, string) (*store.Attachment, error) {
	return nil, errors.New("the folder does not answer")
}

func TestOtherAttachmentFoldersAreStillRejectedAfterFailedSwitchOfAttachmentStorage(t *testing.T) {
	st := memory.New(memory.Config{})
	mark := func(attachments store.Attachments, replace bool) error {
		eng, err := engine.Open(t.Context(), engine.Config{
			Store:       st,
			Attachments: attachments,
			Builtins:    engine.AllBuiltins(),
		})
		if err != nil {
			t.Fatal(err)
		}
		return admin.MarkAttachments(t.Context(), eng, replace)
	}
	if err := mark(&memory.Attachments{}, false); err != nil {
		t.Fatal(err)
	}
	if err := mark(unreadable{&memory.Attachments{}}, true); err == nil {
		t.Error("the failure is not reported")
	}
	if err := mark(&memory.Attachments{}, false); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("any other folder: %v", err)
	}
}
