// Package alphabet puts names and titles in the alphabetical order of a reader's language. In Vietnamese, Â follows A
// and Đ follows D as letters of their own. Numbers are compared by value, so Tổ 2 comes before Tổ 10.
//
// The API of this package may change in any release.
package alphabet

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"github.com/motcua/motcua/engine/i18n"
)

// Order returns a comparison function for sorting texts in language l. It returns 0 only for equal texts, and is not
// safe for concurrent use.
func Order(l i18n.Lang) func(a, b string) int {
	collator := collate.New(language.Make(string(l.Known())), collate.Numeric)
	return func(a, b string) int {
		if a == b { // common in long lists, and much quicker to tell
			return 0
		}
		return cmp.Or(collator.CompareString(a, b), strings.Compare(a, b))
	}
}

// Sort sorts list by the title of each element, in the [Order] of l. Elements with equal titles keep their order.
func Sort[T any](l i18n.Lang, list []T, title func(T) string) {
	compare := Order(l)
	slices.SortStableFunc(list, func(a, b T) int { return compare(title(a), title(b)) })
}
