package txn

import (
	"context"

	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// A database file that was copied beside its original shares the original's attachment storage. Even after it is
// approved, it deletes only the files that it has stored itself, until it takes the original's name.

// FileIdentity returns the identity of a database that is a [store.File], and otherwise the zero value.
func FileIdentity(ctx context.Context, s store.Store) (store.FileIdentity, error) {
	if _, isFile := s.(store.File); !isFile {
		return store.FileIdentity{}, nil
	}
	identity, _, err := kv.Get[store.FileIdentity](ctx, s, kv.File, kv.WholeStore, "")
	return identity, err
}

// NoteUpload records that the database has stored the named file, if the database began as a copy.
func NoteUpload(ctx context.Context, s store.Store, name string) error {
	identity, err := FileIdentity(ctx, s)
	if err != nil || identity.CopyOf == "" {
		return err
	}
	return kv.File.Put(ctx, s, kv.WholeStore, uploadItem(identity, name), true)
}

// uploadItem returns the name of the item that [NoteUpload] writes. The name includes the database's ID, so that the
// item does not apply to a copy of the copy.
func uploadItem(identity store.FileIdentity, name string) string { return identity.ID + " " + name }

// belongsToOriginal reports whether the database began as a copy, and has not stored the named file itself.
func (cs *Cases) belongsToOriginal(ctx context.Context, name string) (bool, error) {
	identity, err := FileIdentity(ctx, cs.Store)
	if err != nil || identity.CopyOf == "" {
		return false, err
	}
	isOwn, err := kv.File.Has(ctx, cs.Store, kv.WholeStore, uploadItem(identity, name))
	return !isOwn, err
}

// removeOwn deletes the named file, and returns true, unless it belongs to the original of a copied database.
func (cs *Cases) removeOwn(ctx context.Context, from store.Attachments, name string) (isRemoved bool, err error) {
	isOriginals, err := cs.belongsToOriginal(ctx, name)
	if err != nil || isOriginals {
		return false, err
	}
	return true, from.Remove(ctx, name)
}
