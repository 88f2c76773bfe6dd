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

var (
	_ store.Attachments        = (*Attachments)(nil)
	_ store.AttachmentImporter = (*Attachments)(nil)
)

// Attachments implements [store.Attachments] by storing the files of cases in a folder. It is safe for concurrent use.
// Its methods report a failure of the file system as [store.ErrUnavailable].
//
// An upload stays in the subfolder "new" until a case refers to it. It then moves to one of 256 subfolders, which are
// named after the first two hexadecimal digits of an attachment's name. The folder holds only the files; the database
// records which case refers to which attachment.
//
// Names are unique, so several machines and databases may share the folder. A file's content never changes, so any
// backup program can copy the folder at any time.
type Attachments struct{ dir string }

// NewAttachments returns an attachment store that uses the folder dir. If the folder does not exist, the first
// [Attachments.Put] creates it.
func NewAttachments(dir string) *Attachments { return &Attachments{dir} }

const (
	incoming   = "new"   // the subfolder for uploads that no case refers to yet
	partSuffix = ".part" // the file name suffix of an incomplete upload
)

// Put implements [store.Attachments]. It stores an upload atomically and durably in the subfolder "new", where the
// upload stays until a case refers to it. The write callback writes the content, and then returns the attachment's
// name.
func (f *Attachments) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	return f.put(write, func(root *os.Root, draft, name string) error {
		if err := root.Rename(draft, path.Join(incoming, name)); err != nil {
			return err
		}
		return syncDir(root, incoming)
	})
}

// Import implements [store.AttachmentImporter]. It syncs the file's content before the file gets its name, but leaves
// the folder that holds the name to [Attachments.Sync].
func (f *Attachments) Import(ctx context.Context, name string, write func(io.Writer) error) error {
	writeNamed := func(w io.Writer) (string, error) { return name, write(w) }
	return f.put(writeNamed, func(root *os.Root, draft, name string) error {
		if err := ensureDir(root, shard(name)); err != nil {
			return err
		}
		if err := root.Rename(draft, path.Join(shard(name), name)); err != nil {
			return err
		}
		// An upload of the same name may be damaged, and would hide the new file.
		return removeIfExists(root, path.Join(incoming, name))
	})
}

// Sync implements [store.AttachmentImporter]. It syncs the folder and each subfolder once.
func (f *Attachments) Sync(ctx context.Context) error {
	return f.withRoot(func(root *os.Root) error {
		entries, err := fs.ReadDir(root.FS(), ".")
		for _, entry := range entries {
			// Skip other folders, such as lost+found, which may not be readable.
			if name := entry.Name(); entry.IsDir() && (name == incoming || len(name) == shardLength) {
				err = errors.Join(err, syncDir(root, name))
			}
		}
		// A process may have been killed just after it created a subfolder.
		return translate(errors.Join(err, syncDir(root, ".")))
	})
}

// put calls write to fill a temporary file, syncs the file, and calls place to rename it. The temporary file is removed
// if any step fails.
func (f *Attachments) put(
	write func(io.Writer) (string, error), place func(root *os.Root, draft, name string) error,
) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return translate(err)
	}

	return f.withRoot(func(root *os.Root) error {
		if err := ensureDir(root, incoming); err != nil {
			return translate(err)
		}

		// Write to a temporary name, because an upload's name is known only after all its content has been written.
		draft := path.Join(incoming, uuid.NewString()+partSuffix)
		file, err := root.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return translate(err)
		}
		// Do not pass writeErr to translate, because the uploader rather than the file system may have caused it.
		name, writeErr := writeDraft(file, write)
		closeErr := translate(file.Close())
		if err := errors.Join(writeErr, closeErr); err != nil {
			return errors.Join(err, root.Remove(draft))
		}

		if err := place(root, draft, name); err != nil {
			return errors.Join(translate(err), removeIfExists(root, draft))
		}
		return nil
	})
}

// writeDraft calls the write function to fill a temporary file, and then syncs the file to disk. It validates and
// returns the attachment name that the write function returned.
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

// Open implements [store.Attachments]. It opens an attachment for reading, whether or not a case refers to it yet. The
// caller must close the result.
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

// Attach implements [store.Attachments]. It records that a case refers to the attachment, by moving the file from the
// subfolder "new" to its permanent subfolder. It does nothing if the file has already been moved.
func (f *Attachments) Attach(ctx context.Context, name string) error {
	return f.find(name, func(root *os.Root, relPath string, attached bool) error {
		// If the file is not in the subfolder "new", this error makes find try the permanent path.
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

// Remove implements [store.Attachments]. It deletes the attachment, whether or not a case refers to it. The file may be
// in a temporary subfolder ("new"), in a permanent one, or in both, so Remove repeats until no copy is left. A missing
// attachment is not an error.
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

// Unattached implements [store.Attachments]. It returns the names of the uploads that were stored before the given time
// and that no case refers to. It also deletes incomplete uploads from before that time.
func (f *Attachments) Unattached(ctx context.Context, before time.Time) (names []string, err error) {
	err = f.withRoot(func(root *os.Root) error {
		// ReadDir returns a partial list if it fails. Clean up the incomplete uploads in that list before reporting the
		// error.
		files, listErr := fs.ReadDir(root.FS(), incoming)
		for _, file := range files {
			info, err := file.Info()
			if errors.Is(err, fs.ErrNotExist) { // the file was renamed or removed after it was listed
				continue
			}
			if err != nil {
				return translate(err)
			}
			// Skip a recent file, because its upload may be in progress or about to be attached.
			if !info.ModTime().Before(before) {
				continue
			}

			name := file.Name()
			if strings.HasSuffix(name, partSuffix) { // an upload that was never completed
				// Another machine that shares the folder may already have removed the file.
				if err := removeIfExists(root, path.Join(incoming, name)); err != nil {
					return translate(err)
				}
			} else if store.CheckAttachmentName(name) == nil { // ignore files that Put did not write
				names = append(names, name)
			}
		}
		return translate(listErr)
	})

	// If nothing was ever uploaded, the folder or its subfolder "new" does not exist.
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return names, nil
}

// find runs a callback on an attachment's file, which can be in two places. It first passes the path in the subfolder
// of new uploads. If the callback returns [fs.ErrNotExist], it is called again with the permanent path, and with
// attached set to true. Files only move from the first place to the second, so a concurrent move cannot hide the file.
//
// Errors from the callback are wrapped by [translate].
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

// withRoot opens the attachments folder as an [os.Root], so that no path can escape the folder, and passes the root to
// the callback.
func (f *Attachments) withRoot(do func(*os.Root) error) error {
	r, err := os.OpenRoot(f.dir)
	if err != nil {
		return translate(err)
	}
	defer r.Close()
	return do(r)
}

// shard returns the subfolder that holds an attachment after a case refers to it.
func shard(name string) string { return name[:shardLength] }

const shardLength = 2

func removeIfExists(r *os.Root, name string) error {
	if err := r.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// ensureDir creates a subfolder if it does not exist, and syncs the parent folder so that the new subfolder survives a
// crash.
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

// syncDir syncs a folder to disk, so that files which were created or renamed in it survive a crash.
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

// translate wraps a file system error in [store.ErrNotFound] if a file is missing, and otherwise in
// [store.ErrUnavailable]. It returns nil if err is nil.
func translate(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	}
	return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
}
