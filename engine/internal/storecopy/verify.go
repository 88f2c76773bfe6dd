package storecopy

import (
	"context"
	"crypto/sha256"
	"hash"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// CheckDistrict is [store.Checker.CheckDistrict] for any store. In an audit copy, it also returns what that
// check found in the original.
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

// logSum is a digest of a district's register and log.
type logSum struct{ configLog, log hash.Hash }

func newLogSum() logSum { return logSum{sha256.New(), sha256.New()} }

// chain combines this sum with the sum of the preceding districts.
func (s logSum) chain(before [sha256.Size]byte, district string) [sha256.Size]byte {
	data := append(before[:], district...)
	data = s.configLog.Sum(data)
	data = s.log.Sum(data)
	return sha256.Sum256(data)
}

// read adds the register and the log of a district, up to the given ends. The store may hold more than that, as when a
// restore sums only the part of a backup that the target has already.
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

// Verify reads the registers and logs of the named districts of a copy back, or of all, and returns ErrDiffers if their
// sum is not copied.Sum. That is one sum over the whole copy, so the districts must be exactly those that were copied.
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

// CopyInfo describes a store if it is a backup that nobody has written to since.
func CopyInfo(ctx context.Context, s store.Store) (store.Copy, error) {
	if d, ok := s.(store.CopyMarker); ok {
		return d.CopyInfo(ctx)
	}
	return store.Copy{}, nil
}
