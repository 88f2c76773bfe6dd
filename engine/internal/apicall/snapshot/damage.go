package snapshot

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// damagedCase describes a case that a response omits because its journal cannot be read.
type damagedCase struct {
	number string // "" if the caller may not learn it
	cause  error
}

// LeaveOutDamaged records that the response omits a case because its journal is damaged. Pass "" as number if the
// caller may not learn which case it is.
func (s *Snapshot) LeaveOutDamaged(key store.Key, number string, cause error) {
	s.damaged[key] = damagedCase{number: number, cause: cause}
}

// DamagedCases returns the damaged cases that the response omits, sorted by district and number. These are the cases
// that were passed to [Snapshot.LeaveOutDamaged]. The error joins their causes, and is nil if there are none.
func (s *Snapshot) DamagedCases() (doc []view.DamagedCase, err error) {
	byNumber := func(a, b store.Key) int {
		return cmp.Or(
			cmp.Compare(a.District, b.District),
			cmp.Compare(s.damaged[a].number, s.damaged[b].number),
			record.CompareIDs(a.Case, b.Case),
		)
	}

	var causes []error
	for _, key := range slices.SortedFunc(maps.Keys(s.damaged), byNumber) {
		damaged := s.damaged[key]
		doc = append(doc, view.DamagedCase{District: key.District, Number: damaged.number})
		causes = append(causes, errmap.Wrap(damaged.cause))
	}
	return doc, errors.Join(causes...)
}
