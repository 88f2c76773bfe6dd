package sqlite

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// A database records its file's name and inode. A file that still has that name is the original, or was put in its
// place. A file with another name is a copy if the same database is in the same folder, under the recorded name or
// inode. Otherwise it was renamed or moved. A database of an earlier release has no record, so it counts as an original.

var _ store.File = (*Store)(nil)

// IsCopy implements [store.File].
func (s *Store) IsCopy() bool { return s.isCopy.Load() }

// Separate implements [store.File].
func (s *Store) Separate(ctx context.Context) error {
	err := s.write(ctx, func(t *tx) error {
		original, err := readIdentity(t.ctx, s.conn)
		if err != nil {
			return err
		}
		// Record the descent, so that the original counts as the copy if this file later takes its name.
		if err := writeFileItem(t.ctx, s.conn, original.ID, []byte("true")); err != nil {
			return err
		}
		own := store.FileIdentity{ID: rand.Text(), CopyOf: cmp.Or(original.CopyOf, original.Name)}
		return writeIdentity(t.ctx, s.conn, s.locate(own))
	})
	if err != nil {
		return err
	}
	s.isCopy.Store(false)
	return nil
}

// identify is called when the file is opened for writing. It finds out whether the file is a copy, and otherwise
// brings the file's record of itself up to date.
func (s *Store) identify(ctx context.Context) error {
	recorded, err := readIdentity(ctx, s.conn)
	if err != nil {
		return err
	}
	if recorded.ID == "" {
		return writeIdentity(ctx, s.conn, s.locate(store.FileIdentity{ID: rand.Text()}))
	}
	current := s.locate(recorded)
	if current == recorded {
		return nil
	}

	isCopy, err := s.IsBeside(ctx, recorded)
	if err != nil {
		return err
	}
	if isCopy { // keep the record until the engine has acted, so that a crash cannot make the copy an original
		s.isCopy.Store(true)
		return nil
	}
	return writeIdentity(ctx, s.conn, current)
}

// locate returns identity with the name and inode that the file had when it was opened. A copy that now has the name of
// its original has replaced it.
func (s *Store) locate(identity store.FileIdentity) store.FileIdentity {
	identity.Name, identity.Inode = s.place.name, s.place.inode
	if identity.CopyOf == identity.Name {
		identity.CopyOf = ""
	}
	return identity
}

// IsBeside implements [store.File]. It finds the other file by its name or its inode.
func (s *Store) IsBeside(ctx context.Context, identity store.FileIdentity) (bool, error) {
	fits := func(name string, inode uint64) bool {
		return name == identity.Name || (inode != 0 && inode == identity.Inode)
	}
	if s.place.name == identity.Name {
		return false, nil
	}

	folder := filepath.Dir(RealPath(s.path))
	entries, err := os.ReadDir(folder)
	if err != nil {
		return false, translate(err)
	}
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || !fits(entry.Name(), inodeOf(info)) {
			continue
		}
		// After a rename, this very file has the inode, and the old name may be a link to it.
		if own, err := os.Stat(s.path); err == nil && os.SameFile(info, own) {
			continue
		}

		// Names and inodes are reused, so check the content too.
		holds, err := holdsDatabase(ctx, path, identity)
		if err != nil || holds {
			return holds, err
		}
	}
	return false, nil
}

// holdsDatabase reports whether the file at path is the database that wanted describes, or has its name and began as
// its copy or backup. The result is false for a damaged or foreign file.
func holdsDatabase(ctx context.Context, path string, wanted store.FileIdentity) (holds bool, err error) {
	err = withStore(ctx, Config{Path: path, Mode: ReadOnly}, func(other *Store) error {
		found, err := readIdentity(ctx, other.readers)
		if err != nil {
			return translate(err)
		}
		descent, err := readFileItem(ctx, other.readers, wanted.ID)
		holds = found.ID == wanted.ID || (descent != nil && filepath.Base(path) == wanted.Name)
		return translate(err)
	})
	if errors.Is(err, store.ErrUnavailable) || errors.Is(err, store.ErrNewer) {
		return false, err
	}
	return holds, ctx.Err()
}

// readFileItem returns the value of an item of [store.FileKind], or nil if there is none.
func readFileItem(ctx context.Context, db sqlx.QueryerContext, name string) (value []byte, err error) {
	err = sqlx.GetContext(ctx, db, &value, sqlItemValue, sqlstore.DistrictID(store.WholeStore), store.FileKind, name)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return value, err
}

// readIdentity returns the zero value if the database has no record of its file, or the record is damaged.
func readIdentity(ctx context.Context, db sqlx.QueryerContext) (identity store.FileIdentity, err error) {
	value, err := readFileItem(ctx, db, "")
	if err != nil {
		return identity, err
	}
	if json.Unmarshal(value, &identity) != nil {
		return store.FileIdentity{}, nil
	}
	return identity, nil
}

// writeIdentity does not begin a transaction of the store, which would remove the mark of a backup.
func writeIdentity(ctx context.Context, db sqlx.ExecerContext, identity store.FileIdentity) error {
	value, err := json.Marshal(identity)
	if err != nil {
		return err
	}
	return writeFileItem(ctx, db, "", value)
}

func writeFileItem(ctx context.Context, db sqlx.ExecerContext, name string, value []byte) error {
	_, err := db.ExecContext(ctx, sqlSetItem,
		sqlstore.DistrictID(store.WholeStore), store.WholeStore, store.FileKind, name, value)
	return err
}

// forgetPlace removes the name and inode from the record in the rescued database at path. The displaced file may still
// be in the same folder, and the rescued one must not count as its copy.
func forgetPlace(ctx context.Context, path string) error {
	db, err := connect(ctx, Config{Path: path, draft: true}.withDefaults(), false)
	if err != nil {
		return err
	}
	defer db.Close()

	identity, err := readIdentity(ctx, db)
	if err != nil {
		return err
	}
	identity.Name, identity.Inode = "", 0
	return writeIdentity(ctx, db, identity)
}
