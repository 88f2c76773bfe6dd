package memberimport

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// The headings of the columns.
//
//i18n:keep vocabulary
var (
	codeColumn    = i18n.Text{VI: "Mã cơ quan", EN: "Code"}
	titleColumn   = i18n.Text{VI: "Tên cơ quan", EN: "Title"}
	levelColumn   = i18n.Text{VI: "Cấp", EN: "Level"}
	classesColumn = i18n.Text{VI: "Nhóm", EN: "Classes"}
	loginColumn   = i18n.Text{VI: "Tài khoản", EN: "Login"}
	nameColumn    = i18n.Text{VI: "Họ và tên", EN: "Name"}
	unitColumn    = i18n.Text{VI: "Đơn vị", EN: "Unit"}
	rolesColumn   = i18n.Text{VI: "Vai trò", EN: "Roles"}
	emailColumn   = i18n.Verbatim("Email")

	// Applicants see these cells, so a column that an office merely calls «Telephone» is not taken for one of them.
	addressColumn = i18n.Text{VI: "Địa chỉ nơi tiếp nhận", EN: "Desk address"}
	phoneColumn   = i18n.Text{VI: "Điện thoại nơi tiếp nhận", EN: "Desk telephone"}
)

// The columns that each sheet must have, and all that have a fixed heading.
var (
	districtColumns = []i18n.Text{codeColumn, titleColumn}
	staffColumns    = []i18n.Text{codeColumn, loginColumn, nameColumn, unitColumn, rolesColumn}
	knownColumns    = slices.Concat(staffColumns, []i18n.Text{
		titleColumn, levelColumn, classesColumn, addressColumn, phoneColumn, emailColumn,
	})
)

// An upload has one budget for all its files and sheets, because its size in bytes says little: it is compressed, and
// a merged cell repeats its text in each of its rows. The budget suffices for 200 districts with 40,000 officers.
const (
	maxCells = 500_000
	// bytesPerCell is how much text counts as one more cell.
	bytesPerCell = 16
	// districtCells is what a district counts as besides its row, because it becomes a whole file.
	districtCells = 100
)

// maxCellBytes is far above the length of any title or name.
const maxCellBytes = 2000

// book has the rows of all sheets.
type book struct {
	districts, staff []row
	diagnostics      Remarks
	spent            int // of maxCells
	// isIncomplete says that a whole sheet could not be read, so that the rows of the others cannot be judged.
	isIncomplete bool
}

// row is a line below the headings. It has a cell for each of them.
type row struct {
	place
	headings []i18n.Text
	cells    []string
}

// cell returns the text in a column, or "" if the sheet has no such column.
func (r row) cell(column i18n.Text) string {
	if i := slices.Index(r.headings, column); i >= 0 {
		return r.cells[i]
	}
	return ""
}

// names returns the distinct names that a cell lists, in lower case.
func (r row) names(column i18n.Text) []string {
	names := strings.Fields(strings.NewReplacer(",", " ", ";", " ").Replace(strings.ToLower(r.cell(column))))
	slices.Sort(names)
	return slices.Compact(names)
}

// readBook reads workbooks and CSV files. The headings tell the sheets apart, so their names and order do not matter.
func readBook(files []source.File) *book {
	all := &book{}
	for _, file := range files {
		name := shorten(file.Name, maxQuoted)
		err := all.readFile(name, file.Text)
		if errors.Is(err, officefile.ErrLarge) {
			refused := &book{} // without the faults so far, which could crowd this one out
			refused.reject(place{sheet: name}, "the workbook is too large; delete the sheets and columns that are not needed, or load fewer districts at a time")
			return refused
		}
		if err != nil {
			all.reject(place{sheet: name}, "%v", i18n.ErrorText(err))
		}
	}
	return all
}

// readFile adds the rows of all sheets of a file.
func (b *book) readFile(name string, text []byte) error {
	content, err := officefile.List{HasHeadings: hasHeadings}.Read(text)
	if err != nil {
		return err
	}
	if !hasHeadings(content) {
		b.reject(place{sheet: name}, "no headings were found; a sheet of districts needs «%v», and a sheet of staff needs «%v»",
			i18n.Join(districtColumns, ", "), i18n.Join(staffColumns, ", "))
	}

	for _, sheet := range content.Sheets {
		fullName := strings.TrimSuffix(name+", "+shorten(clean(sheet.Name), maxQuoted), ", ")
		if err := b.readSheet(fullName, sheet); err != nil {
			return err
		}
	}
	return nil
}

// spend counts a row towards the budget. A short row is padded to its headings, and so counts as that wide.
func (b *book) spend(cells []string, headings int) error {
	size := 0
	for _, cell := range cells {
		size += len(cell)
	}

	b.spent += max(len(cells), headings) + size/bytesPerCell
	if b.spent > maxCells {
		return officefile.ErrLarge
	}
	return nil
}

// reject notes why a file or a sheet cannot be read.
func (b *book) reject(at place, msg i18n.Msg, args ...any) {
	b.diagnostics.add(at, msg, args...)
	b.isIncomplete = true
}

func hasHeadings(content *officefile.Book) bool {
	isHeading := func(line officefile.Row) bool { return headingsOf(line.Cells) != nil }
	return slices.ContainsFunc(content.Sheets, func(s officefile.Sheet) bool {
		return slices.ContainsFunc(s.Rows, isHeading)
	})
}

// columnsByHeading has the known columns by their folded headings, in either language or in both.
var columnsByHeading = func() map[string]i18n.Text {
	columns := map[string]i18n.Text{"hoten": nameColumn}
	for _, column := range knownColumns {
		for _, heading := range []string{column.VI, column.EN, column.VI + column.EN} {
			columns[i18n.Fold(heading)] = column
		}
	}
	return columns
}()

// headingsOf returns the heading of each column, or nil if fewer than two cells are known headings.
func headingsOf(cells []string) (headings []i18n.Text) {
	if slices.ContainsFunc(cells, isTooLong) {
		return nil
	}

	known := 0
	for _, cell := range cells {
		if column, isKnown := columnsByHeading[i18n.Fold(cell)]; isKnown {
			known++
			headings = append(headings, column)
		} else {
			headings = append(headings, i18n.Verbatim(clean(cell)))
		}
	}
	if known < 2 {
		return nil
	}
	return headings
}

func isTooLong(cell string) bool { return len(cell) > maxCellBytes }

func clean(cell string) string { return officefile.Clean(strings.ToValidUTF8(cell, "")) }

// readSheet adds the rows of a sheet. It skips whatever stands above the headings, such as a title or instructions.
func (b *book) readSheet(name string, sheet officefile.Sheet) error {
	var headings []i18n.Text
	for _, line := range sheet.Rows {
		if err := b.spend(line.Cells, len(headings)); err != nil {
			return err
		}

		at := place{name, line.Line}
		switch found := headingsOf(line.Cells); {
		case found != nil:
			headings = found
			b.checkHeadings(at, headings)
		case headings == nil:
		case slices.ContainsFunc(line.Cells, isTooLong):
			b.diagnostics.add(at, "a cell is too long; shorten it, or close its quotation marks")
		default:
			b.addRow(row{at, headings, line.Cells}, sheet.IsHidden || sheet.Hidden[line.Line])
		}
	}
	return nil
}

func isOfStaff(headings []i18n.Text) bool {
	return slices.Contains(headings, loginColumn) || slices.Contains(headings, rolesColumn)
}

func requiredColumns(headings []i18n.Text) []i18n.Text {
	if isOfStaff(headings) {
		return staffColumns
	}
	return districtColumns
}

func (b *book) checkHeadings(at place, headings []i18n.Text) {
	for _, column := range requiredColumns(headings) {
		if !slices.Contains(headings, column) {
			b.reject(at, "the column «%v» is missing; add it, or correct its heading", column)
		}
	}
	for i, column := range headings {
		if !column.IsZero() && slices.Contains(headings[:i], column) {
			b.reject(at, "two columns have the heading «%v»; keep one", column)
		}
	}
}

// columnNumbers matches the row «(1) (2) (3)», which official tables have below their headings.
var columnNumbers = regexp.MustCompile(`^\(?1\)? \(?2\)?( \(?\d+\)?)*$`)

// addRow cleans and adds a row, unless it says nothing. A faulty row is added too, so that the rows which refer to it
// get no faults of their own.
func (b *book) addRow(r row, isHidden bool) {
	cells := make([]string, max(len(r.cells), len(r.headings)))
	for i, cell := range r.cells {
		cells[i] = clean(cell)
	}
	r.cells = cells

	isFilled := slices.ContainsFunc(knownColumns, func(column i18n.Text) bool { return r.cell(column) != "" })
	if !isFilled || columnNumbers.MatchString(strings.TrimSpace(strings.Join(cells, " "))) {
		return
	}

	if isHidden { // loading it could give a post to somebody unseen, and skipping it could lose a ward
		b.diagnostics.add(r.place, "the row is hidden or filtered out; unhide it, or delete it")
	}
	if extra := clean(strings.Join(cells[len(r.headings):], " ")); extra != "" {
		b.diagnostics.add(r.place, "«%s» is in a column without a heading; move it to the right column, or delete it", extra)
	}
	for _, column := range requiredColumns(r.headings) {
		if slices.Contains(r.headings, column) && r.cell(column) == "" {
			b.diagnostics.add(r.place, "the cell «%v» is empty; fill it in, or delete the row", column)
		}
	}

	switch {
	case r.cell(codeColumn) == "":
	case isOfStaff(r.headings):
		b.staff = append(b.staff, r)
	default:
		b.districts = append(b.districts, r)
		b.spent += districtCells
	}
}

// WriteBlank writes an empty workbook, which offers the units and roles of a province's standard. Its cells have the
// format of text, so a code keeps its leading zeros.
func WriteBlank(out io.Writer, standard *organisation.Wards, lang i18n.Lang) error {
	var unitTitles []string
	for _, unit := range standard.Units {
		// A choice cannot have these characters, and a unit is found without them.
		unitTitles = append(unitTitles, strings.NewReplacer(",", "", `"`, "").Replace(unit.Title.In(lang)))
	}
	var roleTitles []string
	for _, title := range offeredRoles(standard) {
		roleTitles = append(roleTitles, title.In(lang))
	}
	column := func(heading i18n.Text, width int, choices ...string) render.TextColumn {
		return render.TextColumn{Title: heading.In(lang), Width: width, Choices: choices}
	}

	districts := render.TextSheet{Name: i18n.T("sheet::Districts").In(lang), Columns: []render.TextColumn{
		column(codeColumn, 14),
		column(titleColumn, 40),
		column(levelColumn, 14, wardLevel, departmentLevel),
		column(classesColumn, 20),
		column(addressColumn, 40),
		column(phoneColumn, 26),
	}}
	staff := render.TextSheet{Name: i18n.T("Staff").In(lang), Columns: []render.TextColumn{
		column(codeColumn, 14),
		column(loginColumn, 20),
		column(nameColumn, 30),
		column(unitColumn, 40, unitTitles...),
		column(rolesColumn, 36, roleTitles...),
		column(emailColumn, 30),
	}}
	return districts.Write(out, &staff)
}
