package kv

import (
	"context"
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// ErasureRule says whose personal data the items of a [Table] hold, and how to find those items when the data must be
// erased. The IDs of officers and cases do not count as personal data here, because they stay in the journals anyway.
// The zero value is invalid.
type ErasureRule int

const (
	// Nobody means that the items hold no personal data.
	Nobody ErasureRule = iota + 1
	// OfficerByID means that an item holds the data of one officer, and is stored under that officer's ID.
	// [EraseOfficer] deletes the item.
	OfficerByID
	// DerivedFromNames means that the item with the empty name is a cache computed from the district's [Name] table.
	// [EraseOfficer] deletes the item if the officer is in that table.
	DerivedFromNames
	// OfficerInValue means that a value may mention any officer among other data. The caller of [EraseOfficer] must
	// supply an [Eraser] for the table.
	OfficerInValue
	// CaseByPrefix means that an item may hold personal data from one case, and that the item's name begins with the
	// case's ID. [EraseCase] deletes such items.
	CaseByPrefix
	// ErasedByOwner means that the items hold personal data, and that the code which writes them also erases them. The
	// table's comment must say when they are erased, and why no other rule fits.
	ErasedByOwner
)

// Eraser is a callback for [EraseOfficer] that removes one officer's personal data from the items of one table. It
// reports whether it found any such data.
type Eraser func() (found bool, err error)

// EraseOfficer erases an officer's personal data from the items of the given districts, according to each table's
// [ErasureRule]. It leaves the officer's item in the [Name] table, which the caller deletes last so that an interrupted
// erasure can be repeated.
//
// Tables with the rule [OfficerInValue] have personal data inside values that this package cannot interpret. The caller
// must supply an [Eraser] for each such table. If one is missing, the error is store.ErrInvalid.
//
// The result is true if the officer has a stored name, or if an Eraser found any data.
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
		// Caches derived from the district's names need to be deleted only if the officer is among those names.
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

// officerDeletions returns the deletions, to be passed to [Write], that erase an officer's personal data in one
// district. They cover the items stored under the officer's ID. Set hasName if the district stores the officer's name.
// Items that are computed from the district's names and logins, such as [Metadata], are then deleted too.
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

// EraseCase deletes the items that may hold personal data from a case, such as officers' unsent forms. These are the
// case's items in the tables whose rule is [CaseByPrefix]. It writes nothing if there are none.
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
				// Ask the store to purge leftover copies of the value too. Write does not do so by itself in these
				// tables, because their items change often and purging is slow.
				deletion.IsErasure = true
				deletions = append(deletions, deletion)
			}
		}
	}

	if len(deletions) == 0 {
		return nil
	}
	return Write(ctx, s, key.District, deletions...)
}
