package kv

import (
	"context"
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// ErasureRule is a table's rule for erasure. It says whose personal data the table's items hold, and how
// to find those items. The ids of officers and cases do not count as personal data here, because
// they stay in the journals. The zero value is not a rule.
type ErasureRule int

const (
	// Nobody means that the items hold no personal data.
	Nobody ErasureRule = iota + 1
	// OfficerByID means that an item is named by the id of the officer whose data it holds. [EraseOfficer]
	// deletes that item.
	OfficerByID
	// DerivedFromNames means that the item with the empty name is a cache that was computed from the
	// district's table [Name]. [EraseOfficer] deletes it if the officer has a name there.
	DerivedFromNames
	// OfficerInValue means that a value may mention any officer among other data. [EraseOfficer]
	// needs an [Eraser] for the table.
	OfficerInValue
	// CaseByPrefix means that an item may quote any personal value of the case whose id begins its name.
	// [EraseCase] deletes those items.
	CaseByPrefix
	// ErasedByOwner means that the items hold personal data, which the code that writes them erases at
	// a time of its own. The table's comment must say when, and why no other rule fits.
	ErasedByOwner
)

// Eraser rewrites the items of one table so that they no longer hold the personal data of the
// officer who is being forgotten. It reports whether any item held some.
type Eraser func() (found bool, err error)

// EraseOfficer erases an officer's personal data from the items of some districts, as the rule of
// each table says. It reports whether the officer has an item in [Name], or an eraser found something.
// The caller erases the item in Name afterwards, so an interrupted erasure can be repeated.
//
// erasers must have an entry for each table whose rule is [OfficerInValue]. If one is missing, the
// error is store.ErrInvalid.
func EraseOfficer(
	ctx context.Context, s store.Items, districts []string, officer string, erasers map[Table]Eraser,
) (found bool, err error) {
	for _, table := range tables {
		if table.erasureRule != OfficerInValue {
			continue
		}

		erase := erasers[table]
		if erase == nil {
			return false, fmt.Errorf("%w: table %q has no eraser", store.ErrInvalid, table.kind)
		}
		erased, err := erase()
		if err != nil {
			return false, err
		}
		found = found || erased
	}

	for _, district := range districts {
		// A cache that is derived from the district's names is deleted only if the officer's name can be in it.
		hasName, err := Name.Has(ctx, s, district, officer)
		if err != nil {
			return false, err
		}
		if err := Write(ctx, s, district, officerDeletions(officer, hasName)...); err != nil {
			return false, err
		}
		found = found || hasName
	}
	return found, nil
}

// officerDeletions returns the deletions that the rules [OfficerByID] and [DerivedFromNames] ask for in one district.
// hasName says whether the officer has an item in that district's table [Name].
func officerDeletions(officer string, hasName bool) []store.Item {
	var deletions []store.Item
	for _, table := range tables {
		switch {
		case table.erasureRule == OfficerByID:
			deletions = append(deletions, table.Deletion(officer))
		case table.erasureRule == DerivedFromNames && hasName:
			deletions = append(deletions, table.Deletion(""))
		}
	}
	return deletions
}

// EraseCase deletes the items that may quote a personal value of a case: those of the case in each
// table whose rule is [CaseByPrefix]. It writes nothing if there are none.
func EraseCase(ctx context.Context, s store.Items, key store.Key) error {
	var deletions []store.Item
	for _, table := range tables {
		if table.erasureRule != CaseByPrefix {
			continue
		}

		items, err := table.Items(ctx, s, key.District)
		if err != nil {
			return err
		}
		for _, item := range items {
			if strings.HasPrefix(item.Name, key.Case.String()) {
				deletion := table.Deletion(item.Name)
				deletion.IsErasure = true // the case may have no other value whose erasure would remove the copies
				deletions = append(deletions, deletion)
			}
		}
	}

	if len(deletions) == 0 {
		return nil
	}
	return Write(ctx, s, key.District, deletions...)
}
