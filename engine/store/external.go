package store

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
)

// ExternalListKind is the Item.Kind under which release 0.4.0 stored daily lists of cases from other systems. These
// external cases include the names and telephone numbers of applicants. Upgrading the database deletes them.
const ExternalListKind = "list"

// ExternalCasesError is returned instead of upgrading a database, if the upgrade would delete data. Release 0.4.0 could
// import lists of "external cases" from other systems, and later releases do not keep them. To confirm the deletion,
// set RemoveExternalCases in the Config of the database adapter. ExternalCasesError wraps [ErrOlder].
type ExternalCasesError struct {
	// Cases is the number of external cases, and Lists is the number of imported lists that contain them.
	Cases, Lists int
}

func (e *ExternalCasesError) Error() string {
	return fmt.Sprintf("the upgrade would remove %d external cases in %d lists; confirm with Config.RemoveExternalCases",
		e.Cases, e.Lists)
}

// Unwrap returns ErrOlder.
func (e *ExternalCasesError) Unwrap() error { return ErrOlder }

// CountExternalCases tells an operator how many cases an upgrade would delete. Release 0.4.0 could import lists of
// cases from other systems, and later releases do not keep them.
//
// The lists must be items of [ExternalListKind]. A case that appears in several lists of one district counts once. A
// list that cannot be decoded is skipped.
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
