package storecopy

import (
	"context"
	"crypto/sha256"
	"hash"

	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// CheckDistrict runs the store's own integrity check for a district; see [store.Checker]. It returns nil if the store
// has no such check. If s is a copy for auditors, and the check failed in the original when the copy was made,
// CheckDistrict returns that saved error.
func CheckDistrict(ctx context.Context, s store.Store, district string) error {
	damage, found, err := kv.Get[store.CorruptError](ctx, s, kv.Damage, district, "")
	if err != nil {
		return err
	}
	if found {
		return &damage
	}

	if checker, ok := s.(store.Checker); ok {
		return checker.CheckDistrict(ctx, district)
	}
	return nil
}

// logSum holds running SHA-256 hashes of a district's configuration log and of its journal entries. They are used to
// verify a copy.
type logSum struct{ configLog, log hash.Hash }

func newLogSum() logSum { return logSum{sha256.New(), sha256.New()} }

// chain adds one district to the running checksum that verifies a copy of a store. It takes the checksum of the
// preceding districts, and hashes it together with this district's name, configuration log and journal entries.
func (s logSum) chain(before [sha256.Size]byte, district string) [sha256.Size]byte {
	data := append(before[:], district...)
	data = s.configLog.Sum(data)
	data = s.log.Sum(data)
	return sha256.Sum256(data)
}

// read adds a district's configuration log and journal entries to the checksum s. It reads from the start of each log
// up to positions end.ConfigLog and end.Log.
func (s logSum) read(ctx context.Context, from store.Store, end store.District) error {
	for rec, err := range from.ConfigLog(ctx, end.Name, 0) {
		if err != nil {
			return err
		}
		if rec.Position > end.ConfigLog {
			break
		}
		s.configLog.Write(rec.Bytes)
	}

	for rec, err := range from.Log(ctx, end.Name, 0) {
		if err != nil {
			return err
		}
		if rec.Position > end.Log {
			break
		}
		s.log.Write(rec.Bytes)
	}
	return nil
}

// Verify checks a copy of a store by reading the named districts' logs back from it. It returns [ErrDiffers] unless
// their checksum matches the one in the given backup result. Without names, it reads all districts. There is one
// checksum for the whole copy, so the districts must be exactly those that were copied.
func Verify(ctx context.Context, s store.Store, copied store.BackupResult, names ...string) error {
	districts, err := s.Districts(ctx, names...)
	if err != nil {
		return err
	}

	var sum [sha256.Size]byte
	for _, district := range districts {
		ofDistrict := newLogSum()
		if err := ofDistrict.read(ctx, s, district); err != nil {
			return err
		}
		sum = ofDistrict.chain(sum, district.Name)
	}

	if sum != copied.Sum {
		return ErrDiffers
	}
	return nil
}

// CopyInfo returns when and how s was made, if s is a backup that has not been written to since. Otherwise it returns
// the zero value.
func CopyInfo(ctx context.Context, s store.Store) (store.Copy, error) {
	if d, ok := s.(store.CopyMarker); ok {
		return d.CopyInfo(ctx)
	}
	return store.Copy{}, nil
}
