package store

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
)

// ExternalListKind is the kind of the items in which release 0.4.0 kept external cases: copies of the daily lists of
// other systems, with the names and telephone numbers of applicants. An upgrade removes them.
const ExternalListKind = "list"

// ExternalCasesError is the ErrOlder for a database that was not upgraded, because nobody has confirmed the removal of
// its external cases.
type ExternalCasesError struct {
	// Cases is the number of external cases, and Lists the number of lists that name them.
	Cases, Lists int
}

func (e *ExternalCasesError) Error() string {
	return fmt.Sprintf("the upgrade would remove %d external cases in %d lists; confirm with Config.RemoveExternalCases",
		e.Cases, e.Lists)
}

// Unwrap returns ErrOlder.
func (e *ExternalCasesError) Unwrap() error { return ErrOlder }

// CountExternalCases counts the cases in items of [ExternalListKind]. A case that several lists of a district name
// counts once, and a damaged list adds nothing.
func CountExternalCases(lists []Item) int {
	const maxListBytes = 1 << 28

	seen := map[[2]string]bool{} // by district and code
	for _, item := range lists {
		text, err := gzip.NewReader(bytes.NewReader(item.Value))
		if err != nil {
			continue
		}
		var list struct{ Cases []struct{ Code string } }
		if err := json.NewDecoder(io.LimitReader(text, maxListBytes)).Decode(&list); err != nil {
			continue
		}

		for _, c := range list.Cases {
			seen[[2]string{item.District, c.Code}] = true
		}
	}
	return len(seen)
}
