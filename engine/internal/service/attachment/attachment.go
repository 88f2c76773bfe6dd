// Package attachment protects the storage that holds uploaded files (attachments), and detects the media type of a file
// from its content. The engine uses it to upload, erase and back up attachments.
//
// All engines that share a database must keep their attachments in the same folder or bucket. To enforce this, the
// first engine writes a marker, a small file with a random name, to the attachment storage and records that name in the
// database. An engine that cannot find the marker is using another folder or bucket, or its folder is no longer
// mounted. Such an engine must not store or erase any attachment.
//
// A database may have attachments but no marker, if it is a backup or comes from an earlier release. Its storage is
// then recognised by those attachments, and gets a marker before the first change.
package attachment

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// marksTimeout limits how long [Marked.currentMarks] spends reading the names of marker files from the database. The
// timeout applies only if there are cached names to fall back on.
const marksTimeout = time.Second

// Marked wraps an attachment storage (a folder or bucket), and refuses to store or remove files if that storage does
// not belong to the database. This protects against a misconfigured server, or a shared folder that is no longer
// mounted. The right storage has a marker file, and [Marked.Mark] records that file's name in the database.
//
// Marked is safe for concurrent use.
type Marked struct {
	store.Attachments
	// Store is the database, which holds the names of the marker files.
	Store store.Store
	known atomic.Pointer[[]string] // the latest non-empty list of marker names that was read, or nil
}

// Mark ties the attachment storage to the database, so that a server with the wrong storage can be detected. It writes
// a marker file with a random name to the storage, and records that name in the database.
//
// If the database already names a marker, Mark only checks that the storage has it, and returns ErrInvalid if not. It
// also returns ErrInvalid if the database has attachments, and they are not in the storage. The replace flag skips both
// checks and records a new marker, for example after the original attachments were lost.
func (m *Marked) Mark(ctx context.Context, replace bool) error {
	marks, err := m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if !replace {
		if err := m.recognise(ctx, marks); err != nil {
			return err
		}
		if len(marks) > 0 {
			return nil
		}
	}
	return m.record(ctx, marks)
}

// MarkRestored marks the storage after a restore has filled it, unless the database has a marker already. Unlike
// [Marked.Mark], it accepts storage without the database's attachments, because the backup may have lacked them.
func (m *Marked) MarkRestored(ctx context.Context) error {
	marks, err := m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if len(marks) > 0 {
		return nil
	}
	return m.record(ctx, nil)
}

// record writes a new marker, and records it in the database in place of marks.
func (m *Marked) record(ctx context.Context, marks []string) error {
	replace := len(marks) > 0
	own, err := m.putMark(ctx)
	if err != nil {
		return err
	}
	items := []store.Item{kv.AttachmentMark.Item(own, []byte{1})}
	for _, old := range marks {
		items = append(items, kv.AttachmentMark.Deletion(old))
	}
	if err := kv.Write(ctx, m.Store, kv.WholeStore, items...); err != nil {
		return errmap.Wrap(err)
	}

	// Read the database again, because another server may have recorded a marker at the same time. At least one of the
	// two servers will see both markers. If our storage lacks the other marker or cannot be read, remove our marker
	// from the database.
	marks, err = m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if err := m.find(ctx, marks); err != nil {
		// Keep our marker if it replaced the old ones and is the only one left. With no marker recorded, any storage
		// would be accepted.
		if replace && len(marks) == 1 {
			return err
		}
		withdrawErr := kv.AttachmentMark.Delete(ctx, m.Store, kv.WholeStore, own)
		return errors.Join(err, errmap.Wrap(withdrawErr))
	}
	return nil
}

// Probe is a health check for the attachment storage. It returns ErrUnavailable if the storage cannot be read. It
// returns ErrInvalid if the storage does not belong to the database. It writes nothing.
func (m *Marked) Probe(ctx context.Context) error {
	// Look up an arbitrary name, to test that the storage responds even if no marker has been recorded.
	anyName := hex.EncodeToString(make([]byte, sha256.Size))
	if _, err := m.has(ctx, anyName); err != nil {
		return err
	}
	marks, isRead := m.currentMarks(ctx)
	if !isRead {
		return nil
	}
	return m.recognise(ctx, marks)
}

// Put stores a file, after checking that the folder or bucket belongs to this database. If it does not, Put stores
// nothing and returns ErrUnavailable. It implements [store.Attachments].
func (m *Marked) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := m.CheckForChange(ctx); err != nil {
		return err
	}

	var name string
	err := m.Attachments.Put(ctx, func(w io.Writer) (_ string, err error) {
		name, err = write(w)
		return name, err
	})
	if err != nil {
		return err
	}
	return errmap.Wrap(txn.NoteUpload(ctx, m.Store, name))
}

// Remove deletes a file, after checking that the folder or bucket belongs to this database. If it does not, Remove
// deletes nothing and returns ErrUnavailable. It implements [store.Attachments].
func (m *Marked) Remove(ctx context.Context, name string) error {
	if err := m.CheckForChange(ctx); err != nil {
		return err
	}
	return m.Attachments.Remove(ctx, name)
}

// CheckForChange returns ErrUnavailable unless the storage belongs to the database, so that files may be stored in it
// or erased from it. It marks the storage if the database has no marker yet.
func (m *Marked) CheckForChange(ctx context.Context) error {
	marks, isRead := m.currentMarks(ctx)
	if isRead && len(marks) == 0 {
		return unusable(m.Mark(ctx, false))
	}
	return unusable(m.find(ctx, marks))
}

// CheckForCopy returns ErrUnavailable unless the storage belongs to the database. It is for backups and restores, and
// writes nothing. It always reads the names of the marker files afresh, and fails if it cannot.
func (m *Marked) CheckForCopy(ctx context.Context) error {
	marks, err := m.readMarks(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	return unusable(m.recognise(ctx, marks))
}

// Wrap converts an error from the attachment storage into an ErrUnavailable with a message for the user. If err is nil
// or already contains an [errs.Error], Wrap returns it unchanged.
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

// currentMarks returns the names of the marker files that the storage must contain. It reads them on each call, because
// another engine may have changed them.
//
// An outage of the database server that holds the names must not stop uploads in every district. If the read fails,
// currentMarks therefore returns the last names that it read. isRead is false if there are none.
func (m *Marked) currentMarks(ctx context.Context) (marks []string, isRead bool) {
	known := m.known.Load()
	if known == nil {
		marks, err := m.readMarks(ctx)
		return marks, err == nil
	}

	readCtx, cancel := context.WithTimeout(ctx, marksTimeout)
	defer cancel()
	marks, err := m.readMarks(readCtx)
	if err != nil {
		return *known, true
	}
	return marks, true
}

// readMarks reads from the database the names of the marker files that identify its attachment storage, and caches them
// in m.known. On an error it caches nothing, but still returns the names that it had read so far.
func (m *Marked) readMarks(ctx context.Context) (marks []string, err error) {
	items, err := kv.AttachmentMark.Items(ctx, m.Store, kv.WholeStore)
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

// recognise returns ErrInvalid unless the storage belongs to the database. The storage must have all the marker files
// that marks names. If there are none, it must have one of the database's oldest attachments, if any exist.
func (m *Marked) recognise(ctx context.Context, marks []string) error {
	if len(marks) > 0 {
		return m.find(ctx, marks)
	}

	lacking := 0
	for name, err := range InUse(ctx, m.Store) {
		if err != nil {
			return errmap.Wrap(err)
		}
		has, err := m.has(ctx, name)
		if err != nil || has {
			return err
		}
		lacking++
		if lacking == sampledFiles {
			break
		}
	}
	if lacking > 0 {
		return errElsewhere()
	}
	return nil
}

// sampledFiles is how many attachments [Marked.recognise] looks for before it rejects the storage.
const sampledFiles = 20

func errElsewhere() error {
	return errs.New(errs.ErrInvalid, "the attachments of this database are not in this folder or bucket").
		WithHint("ask the operator to bring back the folder or bucket that holds them").About(errs.NounDocument)
}

// find returns ErrInvalid if the storage lacks one of the marker files that marks names.
func (m *Marked) find(ctx context.Context, marks []string) error {
	for _, mark := range marks {
		has, err := m.has(ctx, mark)
		if err != nil {
			return err
		}
		if !has {
			return errElsewhere()
		}
	}
	return nil
}

// has reports whether the attachment storage contains a file with the given name.
func (m *Marked) has(ctx context.Context, name string) (bool, error) {
	attachment, err := m.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, Wrap(err)
	}

	_ = attachment.Close() // nothing was read, so a failure to close does not matter
	return true, nil
}

// markerPreamble begins every marker file, in all releases.
//
//i18n:keep stored
const markerPreamble = "Nhờ tệp này, motcua nhận ra nơi giữ giấy tờ của một cơ sở dữ liệu.\n" +
	"By this file, motcua recognises the attachments of a database.\n"

// putMark writes a new marker file, by which the database will recognise its attachment storage, and returns the file's
// random name. It flags the file as attached, so that the cleanup of unused uploads does not remove it.
func (m *Marked) putMark(ctx context.Context) (string, error) {
	id := make([]byte, sha256.Size)
	rand.Read(id) // never fails
	name := hex.EncodeToString(id)

	text := markerPreamble
	file, err := txn.FileIdentity(ctx, m.Store)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	if file.ID != "" { // see ancestry.wrote
		text += file.ID + "\n"
	}

	// Bypass Marked.Put, which requires the old markers. They may have been lost together with the attachments.
	err = m.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, text)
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

// unusable changes the kind of an [errs.Error] to ErrUnavailable, in place, and returns err. It is used when a request
// finds that the server is using the wrong folder or bucket for attachments. The original kind, ErrInvalid, would blame
// the person who sent the request.
func unusable(err error) error {
	if e, ok := errors.AsType[*errs.Error](err); ok {
		e.Kind = errs.ErrUnavailable
	}
	return err
}
