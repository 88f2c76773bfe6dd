package attachment

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"iter"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// ErrDamaged means that the content of a stored file is not the content that was uploaded.
var ErrDamaged = errors.New("the file does not match its digest")

const bufferSize = 32 << 10

// buffers saves a backup, which verifies every file twice, from allocating a buffer each time.
var buffers = sync.Pool{New: func() any { return new([bufferSize]byte) }}

// Verify reads content to its end, and returns [ErrDamaged] unless its SHA-256 hash is digest.
func Verify(content io.Reader, digest []byte) error {
	buffer := buffers.Get().(*[bufferSize]byte)
	defer buffers.Put(buffer)

	hash := sha256.New()
	if _, err := io.CopyBuffer(hash, content, buffer[:]); err != nil {
		return err
	}
	if !bytes.Equal(hash.Sum(nil), digest) {
		return ErrDamaged
	}
	return nil
}

// InUse yields the names of the attachments that the cases in s refer to and have not erased, each district's oldest
// first. A name may be repeated. It skips damaged entries, and ends after any other error.
func InUse(ctx context.Context, s store.Store) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		districts, err := s.Districts(ctx)
		if err != nil {
			yield("", err)
			return
		}
		for _, district := range districts {
			if !yieldInUse(ctx, s, district.Name, yield) {
				return
			}
		}
	}
}

// yieldInUse does the work of [InUse] for one district. It returns false if the iteration must end.
func yieldInUse(ctx context.Context, s store.Store, district string, yield func(string, error) bool) bool {
	for rec, err := range s.Log(ctx, district, 0) {
		var files []journal.Commitment
		if err == nil {
			files, err = keptFiles(ctx, s, district, rec)
		}
		if err != nil && !errors.Is(err, store.ErrCorrupt) {
			yield("", err)
			return false
		}
		for _, file := range files {
			if !yield(hex.EncodeToString(file[:]), nil) {
				return false
			}
		}
	}
	return true
}

// keptFiles returns the files that were submitted with the entry in rec, except those that its case has erased.
func keptFiles(ctx context.Context, s store.Store, district string, rec store.Record) ([]journal.Commitment, error) {
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return nil, errors.Join(store.ErrCorrupt, err)
	}
	files := record.FilesOf(entry.Documents)
	if len(files) == 0 {
		return nil, nil
	}

	private, err := store.PrivateOf(ctx, s, district, rec.Case)
	if err != nil {
		return nil, err
	}
	kept := record.FilesIn(private)
	return slices.DeleteFunc(files, func(file journal.Commitment) bool { return !slices.Contains(kept, file) }), nil
}
