package record

import (
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// A searchable field has up to three search values (records in the search index). These marks distinguish their names:
// one record holds the field's words, one the words in reverse order, and one the exact value.
const (
	fieldWordsMark    = "~"
	fieldReversedMark = "^"
	fieldExactMark    = "#"
)

// IsSearchable reports whether a field's values are added to the search index. Two kinds of field are indexed:
//
//   - those that the procedure declares as searchable
//   - the number of the issued document, such as a permit number, if it is not personal data
func IsSearchable(field procedure.Field) bool {
	return field.Search || (field.Name == procedure.ResultNumber && !field.Personal)
}

// FilterName returns the name by which a list of cases is filtered on the named field or cell. A cell is found through
// its column, such as "premises.address", or "offices" if an item is a single value.
func FilterName(name string) string { return procedure.ShownName(procedure.ColumnOf(name)) }

// FieldSearchValues returns the search index records for the given field values. It skips the fields that are not
// searchable in procedure m; see [IsSearchable]. The Seq field of the records is left unset.
func FieldSearchValues(m *procedure.Machine, data []journal.FieldValue) (found []store.PrivateValue) {
	for i := range data {
		name := data[i].Name
		field := m.Field(name)
		if field == nil || !IsSearchable(*field) || data[i].IsRemoval() {
			continue
		}

		value := data[i].Input().Text
		// Index the exact value, so that lists can filter by it. The number of the document that the case issues, such
		// as a permit, gets a separate record that is used to detect duplicates.
		if field.Search {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldExactMark + name,
				Value: []byte(FieldSearchText(FilterName(name), value)),
			})
		}
		if name == procedure.ResultNumber {
			text := ResultNumberSearchText(m.Name, value)
			found = append(found, store.PrivateValue{Name: resultNumberName, Value: []byte(text)})
		}

		// A value without letters or digits has no words, so it can be found only by its exact text.
		words := SearchValues(name, value)
		if len(words) > 0 {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldWordsMark + name,
				Value: words[0].Value,
			})
		}
		// The index is searched by prefix, so also store the words in reverse order. A value can then be found by its
		// ending: "Sao Khuê" finds "Hộ kinh doanh Sao Khuê".
		if field.Search && len(words) > 1 {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldReversedMark + name,
				Value: words[1].Value,
			})
		}
	}
	return found
}

// EntrySearchValues returns the search index records to store with a journal entry, for its searchable fields. It takes
// the procedure version and the case as they are after the entry.
//
// The records of a field's earlier values stay in the index, so a search must check each match against the current
// value.
//
// A migration to another procedure version indexes all values again, because more fields may now be searchable. An
// opening entry may also index where the application came from; see [TakenInSearchText] and [FirstNumberSearchText].
func EntrySearchValues(m *procedure.Machine, c *casefile.Case, e *journal.Entry) []store.PrivateValue {
	data := e.Data
	if e.Migration != nil {
		data = c.Data
	}
	found := FieldSearchValues(m, data)

	if isTakenIn(e) {
		district, _ := c.TakenInBy()
		found = append(found, store.PrivateValue{Name: takenInName, Value: []byte(TakenInSearchText(district))})
	}
	if hasOrigin(e) {
		found = append(found, originSearchValues(e.Opening.Origin)...)
	}

	for i := range found {
		found[i].Seq = e.Seq
	}
	return found
}

// MayHaveFieldSearchValues reports whether [EntrySearchValues] could return any search index records for an entry. It
// is a conservative check for callers that have not loaded the case's procedure.
func MayHaveFieldSearchValues(e *journal.Entry) bool {
	return len(e.Data) > 0 || e.Migration != nil || isTakenIn(e) || hasOrigin(e)
}

// Names of the search index records for the number and key under which an application was first filed. They match no
// field's name, so erasing a field never removes them.
const (
	firstNumberName = store.SearchPrefix + fieldExactMark + "@number"
	firstKeyName    = store.SearchPrefix + fieldExactMark + "@key"
)

// hasOrigin reports whether e opens a case that continues an application from an earlier case, as after a transfer.
func hasOrigin(e *journal.Entry) bool { return e.Opening != nil && e.Opening.Origin.Case != "" }

// originSearchValues returns the search index records for the number and key under which an application was first
// filed. After a transfer, they let the new district find the case from the applicant's old receipt, without querying
// the old district.
func originSearchValues(origin journal.Origin) []store.PrivateValue {
	found := []store.PrivateValue{{Name: firstNumberName, Value: []byte(FirstNumberSearchText(origin.Number))}}
	if origin.Key != "" {
		found = append(found, store.PrivateValue{Name: firstKeyName, Value: []byte(FirstKeySearchText(origin.Key))})
	}
	return found
}

// FirstNumberSearchText returns the search index key that finds a case by its application's original case number, for
// example after a transfer.
//
// A case number is normally an office's code followed by ten digits: a date and a serial number. Only the last ten
// digits or letters are used, because people often omit the code. The key begins with a control character, so that
// ordinary text searches cannot match it.
func FirstNumberSearchText(number string) string {
	const dayAndCountLength = len("2612010001")
	folded := i18n.Fold(number)
	return "\x05" + folded[max(0, len(folded)-dayAndCountLength):] + "\x00"
}

// FirstKeySearchText returns the text under which a case is indexed by its first key. That key is the client's own
// reference, given when the application was first filed. It still finds the case after a transfer, for example.
//
// The key is hashed, because it may be too long for the index. The text begins with a control character, so that
// ordinary text searches cannot match it.
func FirstKeySearchText(key string) string {
	return "\x06" + deriveID("first key", norm.NFC.String(key)).String()
}

// takenInName is the name of the search index record that says which district received a case on behalf of another. It
// matches no field's name, so erasing a field never removes it.
const takenInName = store.SearchPrefix + fieldExactMark + "@desk"

// isTakenIn reports whether e opens a case that another district's front desk received on behalf of the case's
// district. The actor of such an entry has the form "DISTRICT:OFFICER".
func isTakenIn(e *journal.Entry) bool { return e.Opening != nil && strings.Contains(e.Actor, ":") }

// TakenInSearchText returns the search index key that finds the cases that a district received on behalf of other
// districts. The key begins with a control character, so that ordinary text searches cannot match it.
func TakenInSearchText(district string) string { return "\x03" + district + "\x00" }

// resultNumberName is the name of the search index record that holds [ResultNumberSearchText]. It matches no field's
// name, so erasing a field never removes it.
const resultNumberName = store.SearchPrefix + fieldExactMark + "@result"

// ResultNumberSearchText returns the search index key for the reference number of a result, such as a permit number. It
// is used to detect that two cases of one procedure have the same number. Letter case and spaces are ignored. The key
// begins with a control character, so that ordinary text searches cannot match it.
func ResultNumberSearchText(procedureName, number string) string {
	text := NormalResultNumber(number) + "\x00"
	return "\x04" + procedureName + "\x00" + text[:min(len(text), maxSearchBytes)]
}

// NormalResultNumber normalises the reference number of a result, such as a permit number, for comparison. It converts
// the number to upper case and removes spaces, so "12 / qđ" becomes "12/QĐ". Diacritics are kept, because "QĐ" and "QD"
// may be different numbering series.
func NormalResultNumber(number string) string {
	return norm.NFC.String(strings.ToUpper(strings.Join(strings.Fields(number), "")))
}

// IsFieldSearchValue reports whether p is a search index record for non-personal data, as created by
// [EntrySearchValues]. Such records are stored together with a case's personal values and their index records, so
// searches use this function to tell them apart.
func IsFieldSearchValue(p store.PrivateValue) bool {
	return strings.HasPrefix(p.Name, store.SearchPrefix+fieldWordsMark) ||
		strings.HasPrefix(p.Name, store.SearchPrefix+fieldExactMark) ||
		strings.HasPrefix(p.Name, store.SearchPrefix+fieldReversedMark)
}

// FieldSearchText returns the search index key that finds the cases in which the named field has, or once had, the
// given value. Long values are truncated, so the caller must check each match. The key begins with a control character,
// so that ordinary text searches cannot match it.
func FieldSearchText(name, value string) string {
	text := norm.NFC.String(value) + "\x00"
	return "\x02" + name + "\x00" + text[:min(len(text), maxSearchBytes)]
}
