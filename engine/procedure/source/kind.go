package source

import "bytes"

// Kind is what a file declares. Files of all kinds may lie in one folder.
type Kind string

// The kinds of files, each named after the key that declares it.
const (
	KindProcedure Kind = "procedure"
	KindDistrict  Kind = "district"
	KindCalendar  Kind = "calendar"
	KindFramework Kind = "framework"
	KindMapping   Kind = "mapping"
)

// KindOf tells the kind of a file without parsing it, so also of a faulty one. A file that
// declares nothing else counts as a procedure.
func KindOf(b []byte) Kind {
	b = bytes.TrimPrefix(b, []byte("\ufeff"))
	for _, k := range []Kind{KindDistrict, KindMapping, KindFramework, KindCalendar} { // the first two name a calendar, too
		if key := []byte("\n" + k + ":"); bytes.HasPrefix(b, key[1:]) || bytes.Contains(b, key) {
			return k
		}
	}
	return KindProcedure
}
