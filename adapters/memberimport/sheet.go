package memberimport

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// The headings of the workbook's columns, in Vietnamese and English.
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

	// These two values are shown to applicants, so their headings are deliberately specific. A plain "Telephone" could
	// match a column that an office added for its own use, and publish it by accident.
	addressColumn = i18n.Text{VI: "Địa chỉ nơi tiếp nhận", EN: "Desk address"}
	phoneColumn   = i18n.Text{VI: "Điện thoại nơi tiếp nhận", EN: "Desk telephone"}
)

// districtColumns and staffColumns are the required columns of the workbook's two sheets. knownColumns also includes
// the optional columns.
var (
	districtColumns = []i18n.Text{codeColumn, titleColumn}
	staffColumns    = []i18n.Text{codeColumn, loginColumn, nameColumn, unitColumn, rolesColumn}
	knownColumns    = slices.Concat(staffColumns, []i18n.Text{
		titleColumn, levelColumn, classesColumn, addressColumn, phoneColumn, emailColumn,
	})
)

// Limits on the size of one upload, counted in cells across all its files and sheets. File size alone is a poor limit,
// because workbooks are compressed, and the text of a merged cell is copied into each of its rows. maxCells is enough
// for 200 districts with 40,000 officers.
const (
	maxCells = 500_000
	// bytesPerCell is the amount of text that counts as one extra cell.
	bytesPerCell = 16
	// districtCells is the extra cost of each district row, because the row expands into a whole configuration file.
	districtCells = 100
)

// maxCellBytes is the maximum length of a cell's text. It is far above the length of any real title or name.
const maxCellBytes = 2000

// book holds the district rows and staff rows that were read from all uploaded files, and the errors found in them.
type book struct {
	districts, staff []row
	diagnostics      Remarks
	spent            int // size read so far, in cells; limited by maxCells
	// isIncomplete is true if a whole file or sheet could not be read. The remaining rows then cannot be validated,
	// because they may refer to missing rows.
	isIncomplete bool
}

// row is one data row of an uploaded sheet. headings[i] is the heading of the column that contains cells[i].
type row struct {
	place
	headings []i18n.Text
	cells    []string
}

// cell returns the row's text in the column with the given heading, or "" if the sheet has no such column.
func (r row) cell(column i18n.Text) string {
	if i := slices.Index(r.headings, column); i >= 0 {
		return r.cells[i]
	}
	return ""
}

// names splits the row's cell in the given column at commas, semicolons and spaces. It returns the parts in lower case,
// sorted and without duplicates.
func (r row) names(column i18n.Text) []string {
	names := strings.Fields(strings.NewReplacer(",", " ", ";", " ").Replace(strings.ToLower(r.cell(column))))
	slices.Sort(names)
	return slices.Compact(names)
}

// readBook reads the district rows and staff rows from uploaded workbooks or CSV files. Sheets are recognised by their
// column headings, so their names and order do not matter. Errors are collected in the result's diagnostics.
func readBook(files []source.File) *book {
	all := &book{}
	for _, file := range files {
		name := shorten(file.Name, maxQuoted)
		err := all.readFile(name, file.Text)
		if errors.Is(err, officefile.ErrLarge) {
			refused := &book{} // drop earlier errors, which could crowd this error out
			refused.reject(place{sheet: name}, "the workbook is too large; delete the sheets and columns that are not needed, or load fewer districts at a time")
			return refused
		}
		if err != nil {
			all.reject(place{sheet: name}, "%v", i18n.ErrorText(err))
		}
	}
	return all
}

// readFile parses one uploaded workbook or CSV file, and adds the rows of all its sheets to b. It returns an error if
// the file is unreadable or too large. Problems with headings or rows are recorded in b.diagnostics instead.
func (b *book) readFile(name string, text []byte) error {
	content, err := officefile.Read(text, officefile.Layout{IsHeading: isHeading})
	if err != nil {
		return err
	}
	hasHeadings := func(sheet officefile.Sheet) bool {
		return slices.ContainsFunc(sheet.Rows, func(line officefile.Row) bool { return isHeading(line.Cells) })
	}
	if !slices.ContainsFunc(content.Sheets, hasHeadings) {
		b.reject(place{sheet: name}, "no headings were found; a sheet of districts needs “%v”, and a sheet of staff needs “%v”",
			i18n.Join(districtColumns, ", "), i18n.Join(staffColumns, ", "))
	}

	for _, sheet := range content.Sheets {
		fullName := strings.TrimSuffix(name+", "+shorten(officefile.Clean(sheet.Name), maxQuoted), ", ")
		if err := b.readSheet(fullName, sheet); err != nil {
			return err
		}
	}
	return nil
}

// spend counts one row towards the size limit of an upload, and returns officefile.ErrLarge once the total exceeds
// maxCells. headings is the number of columns in the sheet. A row counts as at least that many cells, because short
// rows are later padded. Long text counts as extra cells.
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

// reject records an error that makes a whole file or sheet unusable, such as a missing column. It also marks the book
// as incomplete, which stops the import before the rows are matched to districts.
func (b *book) reject(at place, msg i18n.Msg, args ...any) {
	b.diagnostics.add(at, msg, args...)
	b.isIncomplete = true
}

func isHeading(cells []string) bool { return headingsOf(cells) != nil }

// columnsByHeading maps each accepted spelling of a heading to its column. A heading may be in Vietnamese, in English,
// or in both languages. The keys are normalised with i18n.Fold.
var columnsByHeading = func() map[string]i18n.Text {
	columns := map[string]i18n.Text{"hoten": nameColumn}
	for _, column := range knownColumns {
		for _, heading := range []string{column.VI, column.EN, column.VI + column.EN} {
			columns[i18n.Fold(heading)] = column
		}
	}
	return columns
}()

// headingsOf tries to parse a spreadsheet row as a row of column headings. It returns one heading for each cell, with
// known headings converted to their standard form. It returns nil if the row has fewer than two known headings, or a
// cell that is too long.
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
			headings = append(headings, i18n.Verbatim(officefile.Clean(cell)))
		}
	}
	if known < 2 {
		return nil
	}
	return headings
}

func isTooLong(cell string) bool { return len(cell) > maxCellBytes }

// readSheet adds the data rows of one uploaded sheet to b, and records invalid rows in b.diagnostics. It skips
// everything above the row of column headings, such as a title or instructions. The name parameter identifies the sheet
// in error messages. It returns an error only if the upload is too large.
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

// isStaffSheet reports whether a sheet with these column headings lists staff rather than districts.
func isStaffSheet(headings []i18n.Text) bool {
	return slices.Contains(headings, loginColumn) || slices.Contains(headings, rolesColumn)
}

func requiredColumns(headings []i18n.Text) []i18n.Text {
	if isStaffSheet(headings) {
		return staffColumns
	}
	return districtColumns
}

// checkHeadings records an error in b for each required column that a sheet lacks, and for each duplicate column.
func (b *book) checkHeadings(at place, headings []i18n.Text) {
	for _, column := range requiredColumns(headings) {
		if !slices.Contains(headings, column) {
			b.reject(at, "the column “%v” is missing; add it, or correct its heading", column)
		}
	}
	for i, column := range headings {
		if !column.IsZero() && slices.Contains(headings[:i], column) {
			b.reject(at, "two columns have the heading “%v”; keep one", column)
		}
	}
}

// columnNumbers matches a row such as "(1) (2) (3)". Official tables often number their columns in this way below the
// headings.
var columnNumbers = regexp.MustCompile(`^\(?1\)? \(?2\)?( \(?\d+\)?)*$`)

// addRow normalises and validates one data row, and appends it to b.districts or b.staff. It skips blank rows, and rows
// such as "(1) (2) (3)", with which official tables number their columns.
//
// Errors are recorded in b.diagnostics. An invalid row is still added if it has a district code, so that other rows
// with that code do not cause further errors.
func (b *book) addRow(r row, isHidden bool) {
	cells := make([]string, max(len(r.cells), len(r.headings)))
	for i, cell := range r.cells {
		cells[i] = officefile.Clean(cell)
	}
	r.cells = cells

	isFilled := slices.ContainsFunc(knownColumns, func(column i18n.Text) bool { return r.cell(column) != "" })
	if !isFilled || columnNumbers.MatchString(strings.TrimSpace(strings.Join(cells, " "))) {
		return
	}

	if isHidden { // loading it could grant access unnoticed, and skipping it could lose a district
		b.diagnostics.add(r.place, "the row is hidden or filtered out; unhide it, or delete it")
	}
	if extra := officefile.Clean(strings.Join(cells[len(r.headings):], " ")); extra != "" {
		b.diagnostics.add(r.place, "“%s” is in a column without a heading; move it to the right column, or delete it", extra)
	}
	if name := r.cell(titleColumn) + r.cell(nameColumn); strings.Contains(name, "?") {
		b.diagnostics.add(r.place, "“%s” lost Vietnamese letters when it was saved; save the original as .xlsx or “CSV UTF-8”", name)
	}
	for _, column := range knownColumns {
		if err := officefile.CheckCells(r.cell(column)); err != nil {
			b.diagnostics.add(r.place, "in the column “%v”, %v", column, i18n.ErrorText(err))
		}
	}
	for _, column := range requiredColumns(r.headings) {
		if slices.Contains(r.headings, column) && r.cell(column) == "" {
			b.diagnostics.add(r.place, "the cell “%v” is empty; fill it in, or delete the row", column)
		}
	}

	switch {
	case r.cell(codeColumn) == "":
	case isStaffSheet(r.headings):
		b.staff = append(b.staff, r)
	default:
		b.districts = append(b.districts, r)
		b.spent += districtCells
	}
}

// WriteBlank writes an empty workbook for an administrator to fill in and pass to [Loader.Load]. Its drop-down lists of
// units and roles come from the given configuration, which a province prescribes for its wards. The cells are formatted
// as text, so that district codes keep their leading zeros.
func WriteBlank(out io.Writer, standard *organisation.Wards, lang i18n.Lang) error {
	var unitTitles []string
	for _, unit := range standard.Units {
		// Remove commas and quotes, which a drop-down list cannot contain. findUnit still matches the title without
		// them.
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
