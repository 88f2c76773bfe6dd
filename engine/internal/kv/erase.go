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
	// OfficerByID means that an item is named by the id of the officer whose data it holds. [ForgetOfficer]
	// deletes that item.
	OfficerByID
	// DerivedFromNames means that the item with the empty name is a cache that was computed from the
	// district's table [Name]. [ForgetOfficer] deletes it if the officer has a name there.
	DerivedFromNames
	// OfficerInValue means that a value may mention any officer among other data. [ForgetOfficer]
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

// ForgetOfficer erases an officer's personal data from the items of some districts, as the rule of
// each table says. It reports whether the officer has an item in [Name], or an eraser found something.
// The caller erases the item in Name afterwards, so an interrupted erasure can be repeated.
//
// erasers must have an entry for each table whose rule is [OfficerInValue]. If one is missing, the
// error is store.ErrInvalid.
func ForgetOfficer(ctx context.Context, s store.Items, districts []string, officer string, erasers map[Table]Eraser) (found bool, err error) {
	for _, t := range tables {
		if t.erasureRule != OfficerInValue {
			continue
		}
		if erasers[t] == nil {
			return false, fmt.Errorf("%w: table %q has no eraser", store.ErrInvalid, t.kind)
		}
		erased, err := erasers[t]()
		if err != nil {
			return false, err
		}
		found = found || erased
	}
	for _, district := range districts {
		hasName, err := Name.Has(ctx, s, district, officer)
		if err != nil {
			return false, err
		}
		var deletions []store.Item
		for _, t := range tables {
			switch {
			case t.erasureRule == OfficerByID:
				deletions = append(deletions, t.Deletion(officer))
			case t.erasureRule == DerivedFromNames && hasName:
				deletions = append(deletions, t.Deletion(""))
			}
		}
		if err := Write(ctx, s, district, deletions...); err != nil {
			return false, err
		}
		found = found || hasName
	}
	return found, nil
}

// EraseCase deletes the items that may quote a personal value of a case: those of the case in each
// table whose rule is [CaseByPrefix]. It writes nothing if there are none.
func EraseCase(ctx context.Context, s store.Items, k store.Key) error {
	var deletions []store.Item
	for _, t := range tables {
		if t.erasureRule != CaseByPrefix {
			continue
		}
		items, err := t.Items(ctx, s, k.District)
		if err != nil {
			return err
		}
		for _, item := range items {
			if strings.HasPrefix(item.Name, k.Case.String()) {
				deletions = append(deletions, t.Deletion(item.Name))
			}
		}
	}
	if len(deletions) == 0 {
		return nil
	}
	return Write(ctx, s, k.District, deletions...)
}
