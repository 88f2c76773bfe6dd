package adminui

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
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
	committeeName = regexp.MustCompile(`^(ubnd|uybannhandan|peoplescommittee)`)
	headPost      = regexp.MustCompile(`^(quyen|q)?(chutich|truong|giamdoc|chanh|chihuytruong|chair|head|director|chief|manager|(ct|tp|gd|cvp)(ubnd|$))`)
	chairPost     = regexp.MustCompile(`^(quyen|q)?(chutich|ct|chair(man|woman)?)(ubnd|uybannhandan|xa|phuong|of|$)`)
)

// These match cells as they are.
//
//i18n:keep vocabulary
var (
	serialNumber  = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)]?$`)
	leadingNumber = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)] +`)
	ditto         = regexp.MustCompile(`(?i)^[-– ]*(nt|n/t|như trên|ditto|["”“〃]|'')[-–. ]*$`)
	postSeparator = regexp.MustCompile(`(?i)[,;/]| [-–] | kiêm | và | and `)
	personName    = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[\pL\pM][\pL\pM .'’-]+$`)
	})
)

// maxNameLength is in letters. As a bound in personName it would take a tenth of every command's time to compile.
const maxNameLength = 80

func isPersonName(name string) bool {
	return personName().MatchString(name) && utf8.RuneCountInString(name) <= maxNameLength
}

// parseStaff reads rows that were copied from a spreadsheet. The columns are those that a heading
// names, or else name, unit and post. A row without a unit has that of the row above, as merged cells
// do, and a ditto mark repeats the unit or the post above. Rows without words and those above the first heading are
// ignored. skipped are the other rows that are neither a person, a heading nor the title of a unit.
func parseStaff(pasted string) (rows []staffRow, skipped []string) {
	table := splitTable(pasted)
	isOneColumn := !slices.ContainsFunc(table, func(cells []string) bool { return len(wordsAmong(cells)) > 1 })
	firstHeading := slices.IndexFunc(table, func(cells []string) bool { return columnsOf(cells) != nil })

	var columns map[string]int
	var above staffRow
	for i, cells := range table {
		if found := columnsOf(cells); found != nil {
			columns = found
			continue
		}
		words := wordsAmong(cells)
		if len(words) == 0 || i < firstHeading { // an empty row, or the title of the sheet
			continue
		}

		// A row with one text is a unit's title, a person of whom only the name is given, or a stray line.
		// If the row is numbered and the text is in the name column, it is not taken for a title, even if it begins
		// like one. Among fuller rows, a lone text without a number is more likely a note or a signature than a person.
		// That does not hold if no row has a second text, because such a paste is a plain list of names.
		row := readRow(cells, columns)
		hasOneText := len(words) == 1
		isNumbered := cells[0] != "" && strings.Trim(cells[0], "0123456789.") == ""
		isNumberedPerson := isNumbered && row.Name != ""
		isStray := hasOneText && !isNumbered && !isOneColumn
		title := leadingNumber.ReplaceAllString(words[0], "")

		switch {
		case hasOneText && !isNumberedPerson && unitName.MatchString(i18n.Fold(title)):
			above.Unit = title
		case isStray || !isPersonName(row.Name):
			skipped = append(skipped, cleanCell(strings.Join(words, " ")))
		default:
			row.fillFromAbove(above)
			rows = append(rows, row)
			above = row
		}
	}
	return rows, skipped
}

// fillFromAbove replaces an empty unit, and a unit or post that is a ditto mark, by the cell above.
func (r *staffRow) fillFromAbove(above staffRow) {
	if r.Unit == "" || ditto.MatchString(r.Unit) {
		r.Unit = above.Unit
	}
	if ditto.MatchString(r.Post) {
		r.Post = above.Post
	}
}

// maxCellLength is in letters. It bounds the page, which repeats a unit or a post in each row that inherits it.
const maxCellLength = 300

// cleanCell returns the text of a cell on one line, with single spaces, and cut after maxCellLength letters.
func cleanCell(cell string) string {
	text := strings.Join(strings.Fields(i18n.Plain(cell)), " ")
	return strings.TrimSpace(fmt.Sprintf("%.*s", maxCellLength, text))
}

// splitTable returns the cells of text whose columns are separated by tabs, semicolons or commas.
func splitTable(pasted string) [][]string {
	reader := csv.NewReader(strings.NewReader(strings.ToValidUTF8(pasted, "")))
	reader.FieldsPerRecord = -1
	reader.LazyQuotes = true
	switch {
	case strings.Contains(pasted, "\t"):
		reader.Comma = '\t'
	case strings.Contains(pasted, ";"):
		reader.Comma = ';'
	}

	table, _ := reader.ReadAll() // with these settings it accepts any text
	for _, cells := range table {
		for i, cell := range cells {
			cells[i] = cleanCell(cell)
		}
	}
	return table
}

// wordsAmong returns the cells that hold more than a serial number.
func wordsAmong(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return !cellHasWords(cell) })
}

func cellHasWords(cell string) bool { return cell != "" && !serialNumber.MatchString(cell) }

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

	// "Họ tên đệm", the family and middle names, matches the pattern of the full name too.
	if family, ok := columns["family"]; ok && columns["name"] == family {
		delete(columns, "name")
	}

	// A person's row can have a cell that looks like the heading of a unit or a post, so a heading needs a name column.
	_, hasName := columns["name"]
	_, hasGiven := columns["given"]
	if !hasName && !hasGiven {
		return nil
	}
	return columns
}

// readRow reads the cells by their columns, or by their order for nil.
func readRow(cells []string, columns map[string]int) (row staffRow) {
	// An e-mail address is recognised in any column.
	if i := slices.IndexFunc(cells, func(cell string) bool { return strings.Contains(cell, "@") }); i >= 0 {
		row.Email = cells[i]
		cells = slices.Clone(cells)
		cells[i] = ""
	}

	// Without a heading, the name is the first cell that is neither empty nor a serial number.
	if columns == nil {
		first := max(0, slices.IndexFunc(cells, cellHasWords)) // there is none if the row has only an e-mail address
		columns = map[string]int{"name": first, "unit": first + 1, "post": first + 2}
	}
	cell := func(meaning string) string {
		if i, ok := columns[meaning]; ok && i < len(cells) {
			return cells[i]
		}
		return ""
	}

	// Some lists have no column for the full name, but one for the family name and one for the given name.
	joinedName := strings.TrimSpace(cell("family") + " " + cell("given"))
	row.Name = leadingNumber.ReplaceAllString(cmp.Or(cell("name"), joinedName), "")
	// Staff lists often have names in capitals. Any other name keeps the spelling that it was given.
	if row.Name == strings.ToUpper(row.Name) {
		row.Name = cases.Title(language.Vietnamese).String(row.Name)
	}
	row.Unit = cell("unit")
	row.Post = cell("post")
	return row
}

// hasPost reports whether one of the row's posts matches. "Phó Bí thư, Chủ tịch UBND" names two posts.
func (r staffRow) hasPost(pattern *regexp.Regexp) bool {
	posts := postSeparator.Split(r.Post, -1)
	return slices.ContainsFunc(posts, func(post string) bool { return pattern.MatchString(i18n.Fold(post)) })
}
