package source

import "bytes"

// Kind is the kind of a YAML file. Files of all kinds may share a folder.
type Kind string

// The kinds of files, each named after the key that declares it.
const (
	KindProcedure Kind = "procedure"
	KindDistrict  Kind = "district"
	KindCalendar  Kind = "calendar"
	KindFramework Kind = "framework"
	KindMapping   Kind = "mapping"
)

// KindOf returns the kind of a file without parsing it, so it also works for a faulty file. A
// file that declares no other kind is a procedure.
func KindOf(b []byte) Kind {
	b = bytes.TrimPrefix(b, []byte("\ufeff"))
	for _, k := range []Kind{KindDistrict, KindMapping, KindFramework, KindCalendar} { // the first two also have a key calendar
		if key := []byte("\n" + k + ":"); bytes.HasPrefix(b, key[1:]) || bytes.Contains(b, key) {
			return k
		}
	}
	return KindProcedure
}
