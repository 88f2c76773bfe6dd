package attachment

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// ancestry describes the databases from whose backups a database descends. A restored database writes a marker of its
// own, and recognises by its ancestry the markers of the databases that it replaces.
type ancestry struct {
	Marks []string             `json:"marks,omitempty"`
	Files []store.FileIdentity `json:"files,omitempty"`
}

// wrote reports whether the marker with the given name and text is an ancestor's. The text counts because the ancestor
// may have written its first marker after the backup.
func (a ancestry) wrote(name, text string) bool {
	isNamed := func(file store.FileIdentity) bool { return strings.HasSuffix(text, file.ID+"\n") }
	return slices.Contains(a.Marks, name) || slices.ContainsFunc(a.Files, isNamed)
}

// RecordAncestry notes in to, a backup or a restored database, that it descends from the database from.
func RecordAncestry(ctx context.Context, from, to store.Store) error {
	ancestors, _, err := kv.Get[ancestry](ctx, from, kv.Restore, kv.WholeStore, kv.AncestryItem)
	if err != nil {
		return err
	}
	marks, err := (&Marked{Store: from}).readMarks(ctx)
	if err != nil {
		return err
	}
	file, err := txn.FileIdentity(ctx, from)
	if err != nil {
		return err
	}

	ancestors.Marks = append(ancestors.Marks, marks...)
	if file.ID != "" {
		ancestors.Files = append(ancestors.Files, file)
	}
	items := []store.Item{kv.Restore.JSON(kv.AncestryItem, ancestors)}
	for _, ancestor := range ancestors.Files { // by these, a copy of the ancestor recognises its new original
		items = append(items, kv.File.JSON(ancestor.ID, true))
	}
	return kv.Write(ctx, to, kv.WholeStore, items...)
}

// Lost lists the attached files to which no journal in the database refers. After a restore, these are the files of
// the work that it lost, and those of any other database that uses the storage.
type Lost struct {
	Names []string // sorted
	// MayBeNeeded is true if the storage is not known to serve this database alone, or if a damaged entry may refer to
	// one of the files.
	MayBeNeeded bool

	isElsewhere bool // the database has an ancestry, but no ancestor's marker is in the storage
}

// FindLost reads the whole storage and all journals, and changes nothing. It finds nothing in a storage that is not a
// [store.AttachmentLister].
func (m *Marked) FindLost(ctx context.Context) (Lost, error) {
	lister, ok := m.Attachments.(store.AttachmentLister)
	if !ok {
		return Lost{}, nil
	}

	// List the files before reading the journals. A file is attached only after its entry is committed, so an upload
	// that is in flight is either not listed, or found in a journal.
	sizes, err := lister.Attached(ctx)
	if err != nil {
		return Lost{}, Wrap(err)
	}
	isDamaged, err := dropReferenced(ctx, m.Store, sizes)
	if err != nil {
		return Lost{}, errmap.Wrap(err)
	}

	var lost Lost
	markers := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		text, err := m.markerText(ctx, name, sizes[name])
		switch {
		case err != nil:
			return Lost{}, Wrap(err)
		case text == "":
			lost.Names = append(lost.Names, name)
		default:
			markers[name] = text
		}
	}

	err = m.judgeMarkers(ctx, markers, &lost)
	lost.MayBeNeeded = lost.MayBeNeeded || isDamaged
	return lost, errmap.Wrap(err)
}

// dropReferenced deletes from sizes the files that any entry in s names, even if the file was erased later. isDamaged
// reports whether an entry could not be read.
func dropReferenced(ctx context.Context, s store.Store, sizes map[string]int64) (isDamaged bool, err error) {
	districts, err := s.Districts(ctx)
	if err != nil || len(sizes) == 0 {
		return false, err
	}

	for _, district := range districts {
		var read int64
		for rec, err := range s.Log(ctx, district.Name, 0) {
			if err != nil && !errors.Is(err, store.ErrCorrupt) {
				return false, err
			}
			entry, decodeErr := record.DecodeEntry(rec)
			if err != nil || decodeErr != nil {
				isDamaged = true
				continue
			}
			read++
			for _, file := range record.FilesOf(entry.Documents) {
				delete(sizes, hex.EncodeToString(file[:]))
			}
		}
		isDamaged = isDamaged || read < district.Log
	}
	return isDamaged, nil
}

// markerText returns the content of the named file if it is any database's marker, and otherwise "".
func (m *Marked) markerText(ctx context.Context, name string, size int64) (string, error) {
	const maxMarkerSize = 256
	if size > maxMarkerSize {
		return "", nil
	}
	file, err := m.Open(ctx, name)
	if err != nil {
		return "", err
	}
	defer file.Close()

	content, err := io.ReadAll(file)
	if err != nil || !strings.HasPrefix(string(content), markerPreamble) {
		return "", err
	}
	return string(content), nil
}

// judgeMarkers sets lost.MayBeNeeded and lost.isElsewhere. markers holds the text of each marker in the storage, by
// name.
func (m *Marked) judgeMarkers(ctx context.Context, markers map[string]string, lost *Lost) error {
	own, err := m.readMarks(ctx)
	if err != nil {
		return err
	}
	ancestors, isRestored, err := kv.Get[ancestry](ctx, m.Store, kv.Restore, kv.WholeStore, kv.AncestryItem)
	if err != nil {
		return err
	}

	var hasAncestors, hasForeign bool
	for name, text := range markers {
		switch {
		case ancestors.wrote(name, text):
			hasAncestors = true
		case !slices.Contains(own, name):
			hasForeign = true
		}
	}
	// Lost work left its files with an ancestor's marker. A storage without one may be the folder of the backups, which
	// has no marker and holds the files of newer backups.
	lost.isElsewhere = isRestored && !hasAncestors
	lost.MayBeNeeded = hasForeign || lost.isElsewhere || len(markers) == 0

	// An ancestor that is still beside the database has not been replaced by it.
	if file, isFile := m.Store.(store.File); isFile {
		for _, ancestor := range ancestors.Files {
			isBeside, err := file.IsBeside(ctx, ancestor)
			if err != nil {
				return err
			}
			lost.MayBeNeeded = lost.MayBeNeeded || isBeside
		}
	}
	return nil
}

// SetAside moves the files in lost out of the live attachments, unless they may be needed. It returns their new
// location, or "" if it moved none.
func (m *Marked) SetAside(ctx context.Context, lost Lost) (location string, err error) {
	// From now on the storage is recognised by the database's own marker, for example after a rollback.
	if lost.isElsewhere {
		return "", errmap.Wrap(kv.Restore.Delete(ctx, m.Store, kv.WholeStore, kv.AncestryItem))
	}
	if lost.MayBeNeeded || len(lost.Names) == 0 {
		return "", nil
	}
	location, err = m.Attachments.(store.AttachmentLister).SetAside(ctx, lost.Names)
	return location, Wrap(err)
}
