package record

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// The marks of the search values of a searchable field: its words, its words in reverse, and its exact value.
const (
	fieldWordsMark    = "~"
	fieldReversedMark = "^"
	fieldExactMark    = "#"
)

// reversedWordsEdition is the first rules edition whose entries have search values with fieldReversedMark.
const reversedWordsEdition = 7

// IsSearchable reports whether the values of a field are in the search index. The number of a result is there even
// without a declaration, unless it is personal.
func IsSearchable(field procedure.Field) bool {
	return field.Search || (field.Name == procedure.ResultNumber && !field.Personal)
}

// FieldSearchValues returns the search values for those of some data whose fields are searchable. They have no sequence
// number yet.
func FieldSearchValues(m *procedure.Machine, data []journal.FieldValue) (found []store.PrivateValue) {
	for i := range data {
		name := data[i].Name
		field := m.Field(name)
		if field == nil || !IsSearchable(*field) {
			continue
		}

		value := data[i].Input().Text
		// Lists are filtered by the exact value of a field that is declared searchable. The number of a result needs no
		// declaration, and gets a value of its own, by which a command finds another case with the same number.
		if field.Search {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldExactMark + name,
				Value: []byte(FieldSearchText(name, value)),
			})
		}
		if name == procedure.ResultNumber {
			text := ResultNumberSearchText(m.Name, value)
			found = append(found, store.PrivateValue{Name: resultNumberName, Value: []byte(text)})
		}

		// A value without letters or digits has no words, and is found only by its exact text.
		words := SearchValues(name, value)
		if len(words) > 0 {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldWordsMark + name,
				Value: words[0].Value,
			})
		}
		// The words in reverse find a value by its end, such as "Hộ kinh doanh Sao Khuê" by "Sao Khuê".
		if field.Search && len(words) > 1 {
			found = append(found, store.PrivateValue{
				Name:  store.SearchPrefix + fieldReversedMark + name,
				Value: words[1].Value,
			})
		}
	}
	return found
}

// EntrySearchValues returns the search values that an entry adds for searchable fields. m and c are the version and
// the case after the entry. A migration adds them for all values, because the new version may make more fields
// searchable. Those of a replaced value stay, so whoever searches must check the current value. An opening at the desk
// of another district adds the value that [TakenInSearchText] finds, and one that continues an application adds its
// first number and key.
func EntrySearchValues(m *procedure.Machine, c *casefile.Case, e *journal.Entry) []store.PrivateValue {
	data := e.Data
	if e.Migration != nil {
		data = c.Data
	}
	found := FieldSearchValues(m, data)
	if e.Rules < reversedWordsEdition { // an audit must expect only what an older release stored
		found = slices.DeleteFunc(found, hasReversedWords)
	}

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

// MayHaveFieldSearchValues reports whether [EntrySearchValues] can return any for an entry, under some version.
func MayHaveFieldSearchValues(e *journal.Entry) bool {
	return len(e.Data) > 0 || e.Migration != nil || isTakenIn(e) || hasOrigin(e)
}

// The names of the search values for the first number and the key of an application. No erasure names them.
const (
	firstNumberName = store.SearchPrefix + fieldExactMark + "@number"
	firstKeyName    = store.SearchPrefix + fieldExactMark + "@key"
)

func hasOrigin(e *journal.Entry) bool { return e.Opening != nil && e.Opening.Origin.Case != "" }

// originSearchValues lets a district find a case by what its applicant was first given, without asking the sender.
func originSearchValues(origin journal.Origin) []store.PrivateValue {
	found := []store.PrivateValue{{Name: firstNumberName, Value: []byte(FirstNumberSearchText(origin.Number))}}
	if origin.Key != "" {
		found = append(found, store.PrivateValue{Name: firstKeyName, Value: []byte(FirstKeySearchText(origin.Key))})
	}
	return found
}

// FirstNumberSearchText returns the text that finds the cases whose application began under the day and the count of a
// number. It leaves out the office's code, as people often do. No typed text matches it.
func FirstNumberSearchText(number string) string {
	const dayAndCountLength = len("2612010001")
	folded := i18n.Fold(number)
	return "\x05" + folded[max(0, len(folded)-dayAndCountLength):] + "\x00"
}

// FirstKeySearchText returns the text that finds the cases which continue an application with a key. It has a hash,
// because a key may be too long for the index. No typed text matches it.
func FirstKeySearchText(key string) string {
	return "\x06" + deriveID("first key", norm.NFC.String(key)).String()
}

// takenInName is the name of the search value that tells which district took a case in. No erasure names it.
const takenInName = store.SearchPrefix + fieldExactMark + "@desk"

// isTakenIn reports whether an entry is an opening at the desk of another district. Its actor is then written
// "DISTRICT:OFFICER".
func isTakenIn(e *journal.Entry) bool { return e.Opening != nil && strings.Contains(e.Actor, ":") }

// TakenInSearchText returns the text that finds the cases which the desk of a district took in for another. No typed
// text matches it.
func TakenInSearchText(district string) string { return "\x03" + district + "\x00" }

// resultNumberName is the name of the search value that [ResultNumberSearchText] finds. No erasure names it.
const resultNumberName = store.SearchPrefix + fieldExactMark + "@result"

// ResultNumberSearchText returns the text that finds the cases of a procedure whose result has had a number, whatever
// its letter case and spaces. No typed text matches it.
func ResultNumberSearchText(procedureName, number string) string {
	text := NormalResultNumber(number) + "\x00"
	return "\x04" + procedureName + "\x00" + text[:min(len(text), maxSearchBytes)]
}

// NormalResultNumber returns the number of a result in the form in which two are compared: in upper case, and without
// spaces. Diacritics count, because «QĐ» and «QD» may be different books.
func NormalResultNumber(number string) string {
	return norm.NFC.String(strings.ToUpper(strings.Join(strings.Fields(number), "")))
}

// IsFieldSearchValue reports whether p is one of the [EntrySearchValues].
func IsFieldSearchValue(p store.PrivateValue) bool {
	return strings.HasPrefix(p.Name, store.SearchPrefix+fieldWordsMark) ||
		strings.HasPrefix(p.Name, store.SearchPrefix+fieldExactMark) ||
		hasReversedWords(p)
}

func hasReversedWords(p store.PrivateValue) bool {
	return strings.HasPrefix(p.Name, store.SearchPrefix+fieldReversedMark)
}

// FieldSearchText returns the text that finds the cases in which a searchable field has had a value. No typed text
// matches it.
func FieldSearchText(name, value string) string {
	text := norm.NFC.String(value) + "\x00"
	return "\x02" + name + "\x00" + text[:min(len(text), maxSearchBytes)]
}
