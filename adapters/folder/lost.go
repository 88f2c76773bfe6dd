package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/motcua/motcua/engine/store"
)

var _ store.AttachmentLister = (*Attachments)(nil)

// Attached implements [store.AttachmentLister].
func (f *Attachments) Attached(ctx context.Context) (map[string]int64, error) {
	sizes := map[string]int64{}
	err := f.withRoot(func(root *os.Root) error {
		shards, err := fs.Glob(root.FS(), "[0-9a-f][0-9a-f]")
		for _, folder := range shards {
			err = errors.Join(err, ctx.Err(), addSizes(root, folder, sizes))
		}
		return translate(err)
	})
	if errors.Is(err, store.ErrNotFound) && len(sizes) == 0 { // nothing was ever uploaded
		return sizes, nil
	}
	return sizes, err
}

// addSizes adds the attachments in one subfolder to sizes.
func addSizes(root *os.Root, folder string, sizes map[string]int64) error {
	files, err := fs.ReadDir(root.FS(), folder)
	if err != nil {
		return err
	}
	for _, file := range files {
		name := file.Name()
		if store.CheckAttachmentName(name) != nil || shard(name) != folder {
			continue
		}
		info, err := file.Info()
		if errors.Is(err, fs.ErrNotExist) { // the file was erased after it was listed
			continue
		}
		if err != nil {
			return err
		}
		sizes[name] = info.Size()
	}
	return nil
}

// SetAside implements [store.AttachmentLister]. It moves the files to a folder next to the attachments, whose name
// ends in "-lost". If that fails, as it does if the attachments have a volume of their own, it uses their subfolder
// "lost".
func (f *Attachments) SetAside(_ context.Context, names []string) (location string, err error) {
	dir, err := filepath.Abs(f.dir)
	if err != nil {
		return "", translate(err)
	}

	location = dir + "-lost"
	for i, name := range names {
		if err := store.CheckAttachmentName(name); err != nil {
			return "", err
		}
		err := f.moveTo(location, name)
		if err != nil && i == 0 {
			location = filepath.Join(dir, "lost")
			err = f.moveTo(location, name)
		}
		if err != nil {
			return "", translate(err)
		}
	}
	return location, nil
}

// moveTo moves an attached file into folder, which it creates if necessary. A failure leaves no empty folder behind.
func (f *Attachments) moveTo(folder, name string) error {
	created := os.Mkdir(folder, 0o700) == nil
	err := os.Rename(filepath.Join(f.dir, shard(name), name), filepath.Join(folder, name))
	if err != nil && created {
		_ = os.Remove(folder) // the failure to move is the one to report
	}
	return err
}
