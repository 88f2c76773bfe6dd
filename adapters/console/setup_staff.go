package console

import (
	"cmp"
	"encoding/csv"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"github.com/motcua/motcua/engine/i18n"
)

// staffRow is one line of a staff list. Its texts have no tabs or line breaks.
type staffRow struct{ Name, Unit, Post, Email string }

// The patterns match text after [i18n.Fold].
var (
	headings = map[string]*regexp.Regexp{
		"name":   regexp.MustCompile(`^(ho(va)?ten|tencanbo|(full)?name$)`),
		"family": regexp.MustCompile(`^(ho|ho(va)?(ten|chu)?(dem|lot))$`),
		"given":  regexp.MustCompile(`^ten$`),
		"unit":   regexp.MustCompile(`^(donvi|phong$|phongban|bophan$|bophancongtac|coquan|unit|department|division|office$)`),
		"post":   regexp.MustCompile(`^(chucvu|chucdanh|vitri|post|(job)?title|role)|^position`),
	}
	unitName      = regexp.MustCompile(`^(phong|vanphong|trungtam|bophan|ban|lanhdao|thuongtruc|ubnd|uyban|motcua|congan)|(office|department|division|desk|leaders|centre)$`)
	headPost      = regexp.MustCompile(`^(quyen|q)?(chutich|truong|giamdoc|chanh|chihuytruong|chair|head|director|chief|manager)`)
	committeeName = regexp.MustCompile(`^(ubnd|uybannhandan|peoplescommittee)`)
	chairPost     = regexp.MustCompile(`^(quyen|q)?(chutich|chair)`)
)

// These match cells as they are.
var (
	serialNumber  = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)]?$`)
	leadingNumber = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)] +`)
	personName    = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[\pL\pM][\pL\pM .'’-]+$`)
	})
)

// maxNameLength is in letters. As a bound in personName it would take a tenth of every command's time to compile.
const maxNameLength = 80

// parseStaff reads rows that were copied from a spreadsheet. The columns are those that a heading
// names, or else name, unit and post. A row without a unit has that of the row above, as merged cells
// do. skipped are the rows that are neither a person, a heading nor the title of a unit. guessed are
// those of rows that took their unit from the person above.
func parseStaff(pasted string) (rows []staffRow, skipped []string, guessed []staffRow) {
	table := splitTable(pasted)
	isOneColumn := !slices.ContainsFunc(table, func(cells []string) bool { return len(wordsAmong(cells)) > 1 })
	heading := slices.IndexFunc(table, func(cells []string) bool { return columnsOf(cells) != nil })
	var columns map[string]int
	var unit, section string
	for i, cells := range table {
		words := wordsAmong(cells)
		if found := columnsOf(cells); found != nil {
			columns = found
			continue
		}
		if len(words) == 0 || i < heading { // the title of the sheet
			continue
		}
		row, isNumbered := readRow(cells, columns), cells[0] != "" && strings.Trim(cells[0], "0123456789.") == ""
		switch title := leadingNumber.ReplaceAllString(words[0], ""); {
		case len(words) == 1 && unitName.MatchString(i18n.Fold(title)) && !(isNumbered && row.Name != ""):
			unit, section = title, title
		case !personName().MatchString(row.Name) || utf8.RuneCountInString(row.Name) > maxNameLength || len(words) == 1 && !isNumbered && !isOneColumn:
			skipped = append(skipped, strings.Join(words, " "))
		default:
			isGuessed := row.Unit == "" && unit != section
			unit = cmp.Or(row.Unit, unit)
			if row.Unit = unit; isGuessed {
				guessed = append(guessed, row)
			}
			rows = append(rows, row)
		}
	}
	return rows, skipped, guessed
}

// splitTable returns the cells of text whose columns are separated by tabs, semicolons or commas.
func splitTable(pasted string) (table [][]string) {
	r := csv.NewReader(strings.NewReader(strings.ToValidUTF8(pasted, "")))
	r.FieldsPerRecord, r.LazyQuotes = -1, true
	for _, separator := range ";\t" {
		if strings.ContainsRune(pasted, separator) {
			r.Comma = separator
		}
	}
	table, _ = r.ReadAll() // with these settings it accepts any text
	for _, cells := range table {
		for i, cell := range cells {
			cells[i] = strings.Join(strings.Fields(i18n.Plain(cell)), " ")
		}
	}
	return table
}

// wordsAmong returns the cells that hold more than a serial number.
func wordsAmong(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" || serialNumber.MatchString(cell) })
}

// columnsOf returns where each column is, or nil if the cells are not a heading.
func columnsOf(cells []string) map[string]int {
	columns := map[string]int{}
	for i, cell := range slices.Backward(cells) { // the first one wins
		for meaning, heading := range headings {
			if heading.MatchString(i18n.Fold(cell)) {
				columns[meaning] = i
			}
		}
	}
	if family, ok := columns["family"]; ok && columns["name"] == family { // "Họ tên đệm"
		delete(columns, "name")
	}
	_, hasName := columns["name"]
	if _, hasGiven := columns["given"]; !hasName && !hasGiven {
		return nil
	}
	return columns
}

// readRow reads the cells by their columns, or by their order for nil.
func readRow(cells []string, columns map[string]int) (row staffRow) {
	if i := slices.IndexFunc(cells, func(cell string) bool { return strings.Contains(cell, "@") }); i >= 0 {
		row.Email, cells = cells[i], slices.Replace(slices.Clone(cells), i, i+1, "")
	}
	if columns == nil {
		first := max(0, slices.IndexFunc(cells, func(cell string) bool { return cell != "" && !serialNumber.MatchString(cell) }))
		columns = map[string]int{"name": first, "unit": first + 1, "post": first + 2}
	}
	cell := func(meaning string) string {
		if i, ok := columns[meaning]; ok && i < len(cells) {
			return cells[i]
		}
		return ""
	}
	row.Name = leadingNumber.ReplaceAllString(cmp.Or(cell("name"), strings.TrimSpace(cell("family")+" "+cell("given"))), "")
	if row.Name == strings.ToUpper(row.Name) {
		row.Name = cases.Title(language.Vietnamese).String(row.Name)
	}
	row.Unit, row.Post = cell("unit"), cell("post")
	return row
}

// Encoded returns the row as the form keeps it.
func (r staffRow) Encoded() string {
	return strings.Join([]string{r.Name, r.Unit, r.Post, r.Email}, "\t")
}

func decodeStaffRow(encoded string) staffRow {
	cells := append(strings.Split(encoded, "\t"), "", "", "")
	return staffRow{cells[0], cells[1], cells[2], cells[3]}
}

// initials returns the folded initials of a title, and how many words it has. A word in capitals counts
// as initials already, so "TT Phục vụ HCC" has those of "Trung tâm Phục vụ hành chính công".
func initials(title string) (letters string, words int) {
	for word := range strings.FieldsFuncSeq(title, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) }) {
		folded := []rune(i18n.Fold(word))
		if word != strings.ToUpper(word) || strings.ContainsFunc(word, func(r rune) bool { return r > 'Z' && r != 'Đ' }) {
			folded = folded[:min(1, len(folded))]
		}
		letters, words = letters+string(folded), words+1
	}
	return letters, words
}
