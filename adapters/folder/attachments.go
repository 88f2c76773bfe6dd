package folder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"runtime"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Attachments = (*Attachments)(nil)

// Attachments is a folder of attachments. It implements [store.Attachments], and is safe for concurrent use. Its
// methods report a failure of the file system as [store.ErrUnavailable].
//
// An upload stays in the subfolder "new" until a case refers to it. It then moves to one of 256 subfolders, which is
// named after the first two digits of the attachment's name. The folder holds only the files; the database records
// which case refers to which attachment.
//
// Names are unique, so several machines and databases may share the folder. A file never changes, so any program can
// back the folder up at any time.
type Attachments struct{ dir string }

// NewAttachments returns the attachments in dir. If dir does not exist, the first [Attachments.Put] creates it.
func NewAttachments(dir string) *Attachments { return &Attachments{dir} }

const (
	incoming   = "new"   // the subfolder of unattached uploads
	partSuffix = ".part" // ends the name of an incomplete upload
)

// Put implements [store.Attachments].
func (f *Attachments) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return translate(err)
	}

	return f.withRoot(func(root *os.Root) error {
		if err := ensureDir(root, incoming); err != nil {
			return translate(err)
		}

		// The attachment's name is known only after all of it has been written, so it begins as a draft.
		draft := path.Join(incoming, uuid.NewString()+partSuffix)
		file, err := root.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return translate(err)
		}
		// writeErr may be the uploader's fault, so it is not translated into an outage here.
		name, writeErr := writeDraft(file, write)
		closeErr := translate(file.Close())
		if err := errors.Join(writeErr, closeErr); err != nil {
			return errors.Join(err, root.Remove(draft))
		}

		if err := root.Rename(draft, path.Join(incoming, name)); err != nil {
			return errors.Join(translate(err), root.Remove(draft))
		}
		return translate(syncDir(root, incoming))
	})
}

// writeDraft fills the file and flushes it to disk. It returns the name that write chose for the attachment.
func writeDraft(file *os.File, write func(io.Writer) (string, error)) (string, error) {
	name, err := write(file)
	if err != nil {
		return "", err
	}
	if err := store.CheckAttachmentName(name); err != nil {
		return "", err
	}
	return name, translate(file.Sync())
}

// Open implements [store.Attachments].
func (f *Attachments) Open(ctx context.Context, name string) (opened *store.Attachment, err error) {
	err = f.find(name, func(r *os.Root, relPath string, attached bool) error {
		file, err := r.Open(relPath)
		if err != nil {
			return err
		}
		info, err := file.Stat()
		if err != nil {
			return errors.Join(err, file.Close())
		}

		opened = &store.Attachment{ReadSeekCloser: file, Size: info.Size(), Stored: info.ModTime(), Attached: attached}
		return nil
	})
	return opened, err
}

// Attach implements [store.Attachments].
func (f *Attachments) Attach(ctx context.Context, name string) error {
	return f.find(name, func(root *os.Root, relPath string, attached bool) error {
		// If the file is not at this path, the error makes find try the other one.
		if _, err := root.Stat(relPath); err != nil {
			return err
		}
		if attached {
			return nil
		}

		if err := ensureDir(root, shard(name)); err != nil {
			return err
		}
		if err := root.Rename(relPath, path.Join(shard(name), name)); err != nil {
			return err
		}
		return syncDir(root, shard(name))
	})
}

// Remove implements [store.Attachments].
func (f *Attachments) Remove(ctx context.Context, name string) error {
	for {
		err := f.find(name, func(r *os.Root, relPath string, _ bool) error { return r.Remove(relPath) })
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Unattached implements [store.Attachments]. It also deletes the incomplete uploads from before that time.
func (f *Attachments) Unattached(ctx context.Context, before time.Time) (names []string, err error) {
	err = f.withRoot(func(root *os.Root) error {
		// After an error, ReadDir still returns what it has read. The old drafts among those files are deleted before
		// the error is reported.
		files, listErr := fs.ReadDir(root.FS(), incoming)
		for _, file := range files {
			info, err := file.Info()
			if errors.Is(err, fs.ErrNotExist) { // renamed or removed since it was listed
				continue
			}
			if err != nil {
				return translate(err)
			}
			// A recent file may still be being written, or a case may be about to refer to it.
			if !info.ModTime().Before(before) {
				continue
			}

			name := file.Name()
			if strings.HasSuffix(name, partSuffix) { // an upload that was never completed
				// Another machine that shares the folder may have removed it first, which is no failure.
				if err := root.Remove(path.Join(incoming, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
					return translate(err)
				}
			} else if store.CheckAttachmentName(name) == nil { // any other file is not Put's, and is left alone
				names = append(names, name)
			}
		}
		return translate(listErr)
	})

	if errors.Is(err, store.ErrNotFound) { // no Put has created the folder, or its subfolder of uploads, yet
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return names, nil
}

// find calls do with the path that an attachment has while it is unattached and, if no file is there, with the path
// that it has afterwards. This order also finds a file that is being attached concurrently.
func (f *Attachments) find(name string, do func(r *os.Root, relPath string, attached bool) error) error {
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}

	return f.withRoot(func(r *os.Root) error {
		err := do(r, path.Join(incoming, name), false)
		if errors.Is(err, fs.ErrNotExist) {
			err = do(r, path.Join(shard(name), name), true)
		}
		return translate(err)
	})
}

// withRoot calls do with the folder opened as a root, which no path can escape.
func (f *Attachments) withRoot(do func(*os.Root) error) error {
	r, err := os.OpenRoot(f.dir)
	if err != nil {
		return translate(err)
	}
	defer r.Close()
	return do(r)
}

// shard returns the subfolder that holds an attachment once a case refers to it.
func shard(name string) string { return name[:2] }

// ensureDir durably creates a subfolder unless it exists.
func ensureDir(r *os.Root, name string) error {
	err := r.Mkdir(name, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return syncDir(r, ".")
}

// syncDir flushes a folder's entries to disk.
func syncDir(r *os.Root, name string) error {
	if runtime.GOOS == "windows" { // Windows cannot sync a folder, and does not need to
		return nil
	}
	d, err := r.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// translate wraps a file system error in an error of package store.
func translate(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	}
	return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
}
