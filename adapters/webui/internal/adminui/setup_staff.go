package adminui

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// StaffRow is one row of the staff list that the user pastes into the set-up form. Post is the job title. The fields
// contain no tabs or line breaks.
type StaffRow struct{ Name, Unit, Post, Email string }

// Patterns that recognise column headings, unit names and job titles in a pasted staff list, in Vietnamese or English.
// They match text from which [i18n.Fold] has removed case, accents and spaces, so "Họ và tên" (full name) is "hovaten".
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
	deputyPost    = regexp.MustCompile(`^(pho|p|deputy|vice)(chutich|ct|chair(man|woman)?)(ubnd|uybannhandan|xa|phuong|thuongtruc|of|$)`)
	// otherBody matches the bodies that share a building with the People's Committee, and have a chair of their own.
	otherBody = regexp.MustCompile(`hdnd|hoidongnhandan|council|mttq|mattran|danguy`)
	// ownBody matches the People's Committee, and the office that it shares with the People's Council.
	ownBody = regexp.MustCompile(`ubnd|uybannhandan|committee|vanphong|vp|office`)
	// casePost matches the job titles of people who handle cases, and supportPost the exceptions, such as a driver.
	casePost    = regexp.MustCompile(`chuyenvien|cansu|congchuc|vienchuc|canbo|^(cv|cc|pho|ptp|pgd|pcvp)|tiepnhan|motcua|tiepcongdan|thanhtra|diachinh|xaydung|moitruong|vanhoa|xahoi|thongke|officer|specialist|deputy|clerk|inspector|` + registry + "|" + civilStatus)
	supportPost = regexp.MustCompile(`laixe|taixe|baove$|baovecoquan|tapvu|laocong|phucvu$|ketoan|thuquy|driver|guard|security|cleaner|accountant|cashier`)
	chairPost   = regexp.MustCompile(`^(quyen|q)?(chutich|ct|chair(man|woman)?)(ubnd|uybannhandan|xa|phuong|of|$)`)
)

// Patterns for the cells of a pasted staff list. They match the original text, without [i18n.Fold].
//
//i18n:keep vocabulary
var (
	serialNumber  = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)]?$`)
	leadingNumber = regexp.MustCompile(`^(\d+|[IVX]+|[A-Z])[.)] +`)
	postSeparator = regexp.MustCompile(`(?i)[,;/]| [-–] | kiêm | và | and `)
	personName    = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[\pL\pM][\pL\pM .'’-]+(\([\pL\pM\d .-]+\)| \d)?$`)
	})
)

// maxNameLength is the maximum length of a person's name, in runes. The limit is not part of the regular expression
// personName, because it would make that expression slow to compile.
const maxNameLength = 80

// isPersonName reports whether name looks like a person's name. It must start with a letter, and have only letters,
// spaces, dots, apostrophes and hyphens. A mark that tells namesakes apart may follow, such as "(A)" or "2". Its
// length must be from 2 to maxNameLength runes.
func isPersonName(name string) bool {
	return personName().MatchString(name) && utf8.RuneCountInString(name) <= maxNameLength
}

// ParseStaff parses a staff list that was copied from a spreadsheet. It returns one row for each person, and the text
// of the rows that it could not understand.
//
// A heading row determines the columns. Without a heading, the columns are name, unit and job title. A row with only a
// unit's title starts a section for that unit. An empty unit cell, as left by merged cells, means the same unit as
// above. Empty rows and rows above the first heading are ignored.
func ParseStaff(pasted string) (rows []StaffRow, skipped []string, err error) {
	table, err := splitTable(pasted)
	if err != nil {
		return nil, nil, err
	}
	isOneColumn := !slices.ContainsFunc(table, func(cells []string) bool { return len(wordsAmong(cells)) > 1 })
	firstHeading := slices.IndexFunc(table, func(cells []string) bool { return columnsOf(cells) != nil })

	var columns map[string]int
	var above StaffRow
	for i, cells := range table {
		if found := columnsOf(cells); found != nil {
			columns = found
			continue
		}
		words := wordsAmong(cells)
		if len(words) == 0 || i < firstHeading { // an empty row, or the title of the sheet
			continue
		}

		// A row with only one cell of text is the first of these that fits:
		//
		//   - a person, if the row is numbered and the text is in the name column
		//   - the start of a section, if the text looks like a unit's title
		//   - a person, if the whole table is a plain list with one text per row
		//   - a note or a signature, which is skipped
		row := readRow(cells, columns)
		hasOneText := len(words) == 1
		isNumbered := cells[0] != "" && strings.Trim(cells[0], "0123456789.") == ""
		isNumberedPerson := isNumbered && row.Name != ""
		isStray := hasOneText && !isNumbered && !isOneColumn
		title := leadingNumber.ReplaceAllString(words[0], "")

		switch {
		case hasOneText && !isNumberedPerson && unitName.MatchString(i18n.Fold(title)):
			above.Unit = title
		// A name that looks wrong is kept if its row has other cells, so that the user can correct it in the form.
		case isStray || !strings.ContainsFunc(row.Name, unicode.IsLetter) || (hasOneText && !isPersonName(row.Name)):
			skipped = append(skipped, CleanCell(strings.Join(words, " ")))
		default:
			row.fillFromAbove(above)
			rows = append(rows, row)
			above = row
		}
	}
	return rows, skipped, nil
}

// fillFromAbove copies cells from the previous row of a staff list. It copies the unit if r.Unit is empty or a ditto
// mark, and the job title if r.Post is a ditto mark.
func (r *StaffRow) fillFromAbove(above StaffRow) {
	if r.Unit == "" || officefile.IsDitto(r.Unit) {
		r.Unit = above.Unit
	}
	if officefile.IsDitto(r.Post) {
		r.Post = above.Post
	}
}

// maxCellLength is the maximum length of a pasted cell, in runes. It limits the size of the page, because one unit or
// job title can be copied into every row below it.
const maxCellLength = 300

// CleanCell normalises the text of a spreadsheet cell. The result is one line with single spaces, truncated to
// maxCellLength runes.
func CleanCell(cell string) string {
	text := strings.Join(strings.Fields(i18n.Plain(cell)), " ")
	return strings.TrimSpace(fmt.Sprintf("%.*s", maxCellLength, text))
}

// splitTable splits pasted text into rows of cleaned cells.
func splitTable(pasted string) (table [][]string, err error) {
	isHeading := func(cells []string) bool { return columnsOf(cells) != nil }
	book, err := officefile.Read([]byte(pasted), officefile.Layout{IsHeading: isHeading})
	if err != nil || len(book.Sheets) == 0 {
		return nil, err
	}
	for _, row := range book.Sheets[0].Rows {
		for i, cell := range row.Cells {
			row.Cells[i] = CleanCell(cell)
		}
		table = append(table, row.Cells)
	}
	return table, nil
}

// wordsAmong returns the cells that are neither empty nor just a serial number such as "3." or "IV".
func wordsAmong(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return !cellHasWords(cell) })
}

func cellHasWords(cell string) bool { return cell != "" && !serialNumber.MatchString(cell) }

// columnsOf recognises the heading row of a pasted staff list. It maps the meaning of each known column, such as "name"
// or "unit", to the column's index. It returns nil if cells is not a heading row.
func columnsOf(cells []string) map[string]int {
	columns := map[string]int{}
	for i, cell := range slices.Backward(cells) { // backwards, so that the leftmost match wins
		for meaning, heading := range headings {
			if heading.MatchString(i18n.Fold(cell)) {
				columns[meaning] = i
			}
		}
	}

	// The heading "Họ tên đệm" (family and middle names) also matches the pattern for the full name.
	if family, ok := columns["family"]; ok && columns["name"] == family {
		delete(columns, "name")
	}

	// Require a name column, because a cell in a person's row can look like the heading for units or job titles.
	_, hasName := columns["name"]
	_, hasGiven := columns["given"]
	if !hasName && !hasGiven {
		return nil
	}
	return columns
}

// readRow converts the cells of one pasted row to a StaffRow. The map, which comes from columnsOf, gives the index of
// each column. If it is nil, the order is assumed to be name, unit and job title.
func readRow(cells []string, columns map[string]int) (row StaffRow) {
	// An e-mail address is recognised in any column.
	if i := slices.IndexFunc(cells, func(cell string) bool { return strings.Contains(cell, "@") }); i >= 0 {
		row.Email = cells[i]
		cells = slices.Clone(cells)
		cells[i] = ""
	}

	// Without a heading, the name is the first cell that is neither empty nor a serial number.
	if columns == nil {
		first := max(0, slices.IndexFunc(cells, cellHasWords)) // 0 if the row has only an e-mail address
		columns = map[string]int{"name": first, "unit": first + 1, "post": first + 2}
	}
	cell := func(meaning string) string {
		if i, ok := columns[meaning]; ok && i < len(cells) {
			return cells[i]
		}
		return ""
	}

	// Some lists have separate columns for the family name and the given name.
	joinedName := strings.TrimSpace(cell("family") + " " + cell("given"))
	row.Name = leadingNumber.ReplaceAllString(cmp.Or(cell("name"), joinedName), "")
	// Staff lists often have names in capitals, so convert those to title case. Leave other names as they are.
	if row.Name == strings.ToUpper(row.Name) {
		row.Name = cases.Title(language.Vietnamese).String(row.Name)
	}
	row.Unit = cell("unit")
	row.Post = cell("post")
	return row
}

// posts returns the person's job titles, normalised with [i18n.Fold]. One cell can hold several titles, as in "Deputy
// secretary, Chair".
//
// It omits posts in another body, such as the People's Council. If a title names no body, the unit decides.
func (r StaffRow) posts() (posts []string) {
	isOfOtherBody := func(text string) bool { return otherBody.MatchString(text) && !ownBody.MatchString(text) }
	for _, post := range postSeparator.Split(r.Post, -1) {
		post = i18n.Fold(post)
		if !isOfOtherBody(post) && !isOfOtherBody(post+" "+i18n.Fold(r.Unit)) {
			posts = append(posts, post)
		}
	}
	return posts
}

// hasPost reports whether any of the person's [StaffRow.posts] matches pattern.
func (r StaffRow) hasPost(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(r.posts(), pattern.MatchString)
}

// IsChair reports whether the job title is that of the district's chair.
func (r StaffRow) IsChair() bool { return r.hasPost(chairPost) }

// IsHead reports whether the job title is that of a unit's head.
func (r StaffRow) IsHead() bool { return r.hasPost(headPost) }

// handlesCases guesses from the person's job titles whether they work on cases. Without a title, the guess is no.
func (r StaffRow) handlesCases() bool {
	return slices.ContainsFunc(r.posts(), func(post string) bool {
		isOfCases := casePost.MatchString(post) || headPost.MatchString(post) || deputyPost.MatchString(post)
		return isOfCases && !supportPost.MatchString(post)
	})
}
