package record

import (
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// The values of a confidential case are not in the search index. A search that matched one would take slightly longer,
// so an officer who timed many searches could learn, for example, who is accused in a denunciation. Such cases are
// searched in memory instead, and only for those who may see them.

// RevealsValue reports whether p is a search index record that a confidential case must not have. That is any record
// except those for [FileSearchText], which hold only a salted hash, and keep a file that is in use from being deleted.
func RevealsValue(p store.PrivateValue) bool {
	markedName, isSearchValue := strings.CutPrefix(p.Name, store.SearchPrefix)
	return isSearchValue && strings.IndexAny(markedName, fileMarks) != 0
}

// ConfidentialSearchValues returns private, the personal values of the confidential case c, together with the search
// index records that c would have if it were an ordinary case. Pass nil for a caller who may not read personal values.
func ConfidentialSearchValues(
	m *procedure.Machine, c *casefile.Case, private []store.PrivateValue,
) []store.PrivateValue {
	all := append(FieldSearchValues(m, c.Data), private...)
	for _, value := range private {
		var found []store.PrivateValue
		isOfOpening := value.Seq == 1
		field := m.Field(value.Name)
		switch {
		case isOfOpening && c.Parent.Case != "": // a copy of the parent's value; see SearchValuesOf
		case value.Name == ApplicantName, field != nil && field.Type.IsIndexed():
			found = SearchValues(value.Name, string(value.Value))
		case isOfOpening && m.Document(value.Name) != nil:
			files, _, _ := DecodeFiles(value.Value)
			found = ScanSearchValues(value.Name, files)
		}

		for _, derived := range found {
			derived.Seq = value.Seq
			all = append(all, derived)
		}
	}
	return all
}
