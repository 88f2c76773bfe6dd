package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// columns holds the index of each column that has a meaning, or -1.
type columns struct {
	label, duty, role, time int
	// agency is a second column of who acts, and name one that names the procedure.
	agency, name int
	unit         string // what the heading of the time says
	headings     row
}

// readHeadings reports whether a row holds the headings of a table of steps, and returns the columns that they name.
func readHeadings(headings row) (columns, bool) {
	cols := columns{label: -1, duty: -1, role: -1, time: -1, agency: -1, name: -1, headings: headings}
	if len(headings.cells) < 3 {
		return columns{}, false
	}
	candidates, ok := cols.classifyHeadings()
	if !ok {
		return columns{}, false
	}
	cols.searchOtherHeadings(&candidates)

	// A column such as "Trình tự" or "Các bước" may hold the label or the duty. So if one of the two has several
	// candidates and the other has none, it keeps its likeliest and gives up another: beside "Nội dung", "Trình tự" is
	// the label.
	labels, duties := candidates.labels, candidates.duties
	switch {
	case len(labels) == 0 && len(duties) > 1:
		labels = duties[len(duties)-1:]
		duties = duties[:len(duties)-1]
	case len(labels) > 1 && len(duties) == 0:
		duties = labels[1:]
		labels = labels[:1]
	}

	at := func(list []int, i int) int {
		if i < 0 || i >= len(list) {
			return -1
		}
		return list[i]
	}
	cols.label = at(labels, 0)
	cols.duty = at(duties, 0)
	cols.role = at(candidates.roles, 0)
	cols.agency = at(candidates.roles, 1)
	// In a table with a column that names the procedures, the first column of labels numbers those, and the last one
	// numbers the steps.
	if cols.name >= 0 {
		cols.label = at(labels, len(labels)-1)
	}

	// Headings name at least three of the four main columns. A table can do without labels or duties, and table.read
	// reports a missing role or time. A row that begins with a label, such as "1.", is no row of headings, even if its
	// cells begin with their words.
	found := 0
	for _, i := range []int{cols.label, cols.duty, cols.role, cols.time} {
		if i >= 0 {
			found++
		}
	}
	return cols, found >= 3 && !isLabel(headings.cells[0])
}

// columnCandidates has the indexes of the columns that may have each meaning, the likeliest first.
type columnCandidates struct{ labels, duties, roles, others []int }

// classifyHeadings sorts the headings by their first words, and sets the columns for the time and the name. It reports
// false if a cell is the label of a step, such as "Bước 1", since the row then is a step and has no headings.
func (c *columns) classifyHeadings() (found columnCandidates, ok bool) {
	for column, text := range c.headings.cells {
		switch plain := words(text); {
		case stepLabel().MatchString(plain):
			return columnCandidates{}, false
		case plain == "" || len(plain) > 110: // the cell is empty, or too long for a heading
		case begins(plain, "thoi gian", "thoi han", "thoi luong", "so ngay", "so gio", "tong thoi gian",
			"dinh muc thoi gian", "tg"):
			// The first such column counts, unless a later one gives the time after a reduction, which is in force.
			if c.time < 0 || has(plain, "sau cat giam", "sau khi cat giam") {
				c.time = column
				c.unit = unitOfHeading(text)
			}
		case begins(plain, "tt", "stt", "so tt", "so thu tu", "thu tu", "buoc", "cac buoc", "ten buoc"):
			found.labels = append(found.labels, column)
		case begins(plain, "ten thu tuc", "ten tthc", "thu tuc hanh chinh", "ten quy trinh"):
			c.name = column
		case begins(plain, "noi dung", "mo ta"): // "content" and "description" are the likeliest headings of the duty
			found.duties = slices.Insert(found.duties, 0, column)
		case begins(plain, "trinh tu", "cong viec", "nhiem vu", "quy trinh", "ten cong viec"):
			found.duties = append(found.duties, column)
		// A heading that names a person comes before one that names only an agency. An agency that is consulted
		// ("phối hợp") does not do the step, and "đơn vị tính" is a unit of measure.
		case begins(plain, "trach nhiem", "nguoi", "phan cong", "can bo", "cong chuc", "chuc danh"),
			begins(plain, "don vi", "co quan", "bo phan") && has(plain, "nguoi", "ca nhan", "can bo"):
			found.roles = slices.Insert(found.roles, 0, column)
		case begins(plain, "don vi", "co quan", "bo phan", "chu the", "doi tuong thuc hien", "tham quyen") &&
			!has(plain, "phoi hop", "tinh"):
			found.roles = append(found.roles, column)
		// The rest go to searchOtherHeadings, which matches words anywhere. A text with a number, a step's cell such as
		// "Không tính thời gian", or a column such as results, forms or remarks, could match there by chance, so it is
		// kept out.
		case !strings.ContainsAny(plain, "0123456789") &&
			!begins(plain, "khong", "ket qua", "san pham", "bieu mau", "ho so", "ghi chu", "cach"):
			found.others = append(found.others, column)
		}
	}
	return found, true
}

// searchOtherHeadings looks for the columns that are still missing. In what is surely a row of headings, such a column
// may have its word anywhere.
func (c *columns) searchOtherHeadings(found *columnCandidates) {
	// In the row of a step, the words below could match by chance. A heading for the labels is taken to rule that out.
	// A step's own duty may begin like a heading, so that counts only together with a heading for the time. A cell
	// that reads like a time limit is no such heading, because it may be a step's too.
	hasTimeHeading := c.time >= 0 && !timeWords().MatchString(words(c.headings.cells[c.time]))
	isSurelyHeadings := len(found.labels) > 0 || (len(found.duties) > 0 && hasTimeHeading)
	if !isSurelyHeadings {
		return
	}

	// The words overlap. "Trách nhiệm" (responsibility) or "người" (person) with "công việc" heads who acts, not the
	// duty. "Thực hiện" (doing) may also head a second time column, or a body that only cooperates ("phối hợp").
	for _, i := range found.others {
		switch w := words(c.headings.cells[i]); {
		case c.time < 0 && has(w, "thoi gian", "thoi han"):
			c.time = i
			c.unit = unitOfHeading(c.headings.cells[i])
		case len(found.duties) == 0 && has(w, "noi dung", "cong viec") && !has(w, "trach nhiem", "nguoi"):
			found.duties = append(found.duties, i)
		case len(found.roles) == 0 && !has(w, "thoi gian", "phoi hop") &&
			has(w, "trach nhiem", "thuc hien", "xu ly", "giai quyet", "phu trach", "dam nhiem", "chu tri"):
			found.roles = append(found.roles, i)
		}
	}
}

// table is a table of steps with the text that introduces it.
type table struct {
	line    int
	title   string
	parent  string // the title of the procedure, if title names only one of its cases
	about   []row  // the title and the lines between it and the table
	columns columns
	rows    []row
	// isHeadless is set for steps that stand under no headings that are known.
	isHeadless bool
	problems   []i18n.Text

	index  int // among the tables of the annex
	steps  []step
	total  amount // as published
	level  string
	amends *published // nil for a new procedure

	isLevelGuessed bool // neither a heading, the options nor the name of a body gives the level
	hasOwnBody     bool // a body was given for this table, and not for the whole annex
}

// number returns the number of the step in a row, or "".
func (c columns) number(r row) string {
	label := r.own(max(c.label, 0))
	if m := stepLabel().FindStringSubmatch(words(label)); m != nil {
		return m[1]
	}
	if plainLabel().MatchString(label) && label[0] >= '0' && label[0] <= '9' {
		return strings.TrimLeft(strings.TrimRight(label, ".)"), "0")
	}
	return ""
}

// isStep reports whether a row is a step beyond doubt, wherever it stands.
func (c columns) isStep(r row) bool {
	if len(r.filled()) < 2 || isTotal(r) {
		return false
	}
	if stepLabel().MatchString(words(r.cell(max(c.label, 0)))) {
		return true
	}
	return r.cell(c.role) != "" && timeWords().MatchString(words(r.cell(c.time)))
}

// timeWords matches the words of a cell that says how long a step may take.
var timeWords = pattern(`\d|^(?:khong|gio|ngay|trong|nua)\b`)

// finder divides the rows of a sheet into tables.
type finder struct {
	tables  []*table
	current *table
	// pending holds the rows after the last one that surely belongs to the current table.
	pending []row
	// headings is a row of headings after which no step has come yet.
	headings *columns
	split    int // how many of pending stand before those headings
}

// findTables divides the rows of a sheet into tables of steps, each with the text that introduces it.
func findTables(rows []row) []*table {
	f := &finder{}
	for _, r := range rows {
		c, isHeadings := readHeadings(r)
		if !isHeadings {
			f.add(r)
			continue
		}
		// Earlier headings with rows under them are a table, although no step was recognised in it, so that table.read
		// either reads those rows or says why it cannot. Earlier headings with nothing under them are simply replaced.
		if f.headings != nil && f.split < len(f.pending) {
			f.begin()
		}
		f.headings = &c
		f.split = len(f.pending)
	}

	// Nothing replaces the last headings, so they become a table even with nothing under them. It is then reported as
	// left out, and its title is not taken for text after the table before.
	if f.headings != nil {
		f.begin()
	}
	f.introduce(nil, f.pending)
	return f.tables
}

// add takes the next row that is no row of headings. A row that may belong to the current table or introduce the next
// one stays pending until a later row decides.
func (f *finder) add(next row) {
	current := f.current
	switch {
	case f.headings != nil && f.headings.isStep(next):
		// This is the first step under new headings. They begin a table, unless they only repeat those of the current
		// table on a new page. A headless table has no headings to repeat.
		if current != nil && !current.isHeadless && f.continues(*f.headings, next) {
			f.headings = nil
		} else {
			f.begin()
		}
		f.keep(next)
	case f.headings != nil:
		// No step has come under the new headings yet, so it is still open which table this row belongs to.
		f.pending = append(f.pending, next)
	case current == nil && columns{role: -1}.isStep(next):
		// This is a step before any headings. Without columns, only a label such as "Bước 1" in the first cell shows
		// that. The table is recorded although it cannot be read, so that table.read reports its missing headings.
		f.current = &table{isHeadless: true, columns: columns{role: -1}, line: next.line}
		f.introduce(f.current, f.pending)
		f.pending = nil
	case current != nil && current.columns.isStep(next):
		if f.beginsAnother(next) {
			f.beginUnderSameHeadings(next)
		}
		f.keep(next)
	case current != nil && f.extendsCurrent(next):
		f.keep(next)
	default:
		f.pending = append(f.pending, next)
	}
}

// beginUnderSameHeadings starts a table whose first step is r, with the columns of the current table.
func (f *finder) beginUnderSameHeadings(r row) {
	t := f.current
	f.current = &table{columns: t.columns, isHeadless: t.isHeadless, line: r.line}
	if n := len(f.pending); n > 0 && f.pending[n-1].isFull() { // headings that are not known
		f.current.isHeadless = true
		f.pending = f.pending[:n-1]
	}
	if name := r.own(t.columns.name); name != "" {
		f.pending = append(f.pending, row{line: r.line, cells: []string{name}})
	}
	f.introduce(f.current, f.pending)
	f.pending = nil
}

// extendsCurrent reports whether a row belongs to the current table, although it is not clearly a step.
func (f *finder) extendsCurrent(r row) bool {
	t := f.current
	if len(f.pending) == 0 {
		hasActorOrTime := r.cell(t.columns.role) != "" || r.cell(t.columns.time) != ""
		return isTotal(r) || (!t.isClosed() && hasActorOrTime)
	}

	// After a few other rows, only an unmistakable total does.
	if t.isClosed() || len(f.pending) >= 4 {
		return false
	}
	return isTotal(r) && r.own(t.columns.time) != "" && begins(unnumbered(r.text()), "tong")
}

// keep adds a row, and those that were pending, to the current table.
func (f *finder) keep(r row) {
	f.current.rows = append(append(f.current.rows, f.pending...), r)
	f.pending = nil
}

// isClosed reports whether the last row so far is a total.
func (t *table) isClosed() bool { return len(t.rows) > 0 && isTotal(t.rows[len(t.rows)-1]) }

// continues reports whether headings only repeat those of the current table on a new page. r is
// the first step under them.
func (f *finder) continues(c columns, r row) bool {
	t, number := f.current, c.number(r)
	if c.role != t.columns.role || c.time != t.columns.time || c.duty != t.columns.duty || number == "1" {
		return false
	}
	return (f.split == 0 && !t.isClosed()) || (number != "" && !slices.ContainsFunc(f.pending, namesProcedure))
}

// beginsAnother reports whether the step r begins another procedure under the same headings.
func (f *finder) beginsAnother(r row) bool {
	t := f.current
	if t.columns.number(r) != "1" || (len(t.rows) == 0 && !t.isHeadless) {
		return false
	}
	if n := len(f.pending); n > 0 && f.pending[n-1].isFull() {
		return true
	}
	if t.isHeadless || r.own(t.columns.name) != "" || slices.ContainsFunc(f.pending, namesProcedure) {
		return true
	}

	isPart := func(p row) bool { return partWords().MatchString(p.text()) }
	return t.isClosed() && len(f.pending) > 0 && !slices.ContainsFunc(f.pending, isPart)
}

// isFull reports whether a row has at least four texts, as a row of headings usually does.
func (r row) isFull() bool { return len(r.filled()) >= 4 }

// partWords matches a row that begins a part of one procedure: an agency's, or a phase.
//
//i18n:keep vocabulary
var partWords = pattern(`^[IVXA-E]{1,4}[. ]|(?i:giai đoạn|^.{0,40}\btại (?:cấp|sở|ubnd|văn phòng))`)

// namesProcedure reports whether a row names a procedure, or one of its cases.
func namesProcedure(r row) bool {
	text := r.text()
	return nationalCode().MatchString(text) || isCase(text) || begins(unnumbered(text), "thu tuc", "ten thu tuc")
}

func isCase(title string) bool { return begins(unnumbered(title), "truong hop", "doi voi") }

// begin starts a table at the latest headings.
func (f *finder) begin() {
	t := &table{columns: *f.headings, line: f.headings.headings.line}
	above := f.pending[:f.split:f.split]
	below := f.pending[f.split:]

	// A table that holds several procedures names the first under its headings.
	i := slices.IndexFunc(below, namesProcedure)
	if i >= 0 && !slices.ContainsFunc(above, namesProcedure) && len(above) != 1 {
		above = append(above, below[i:]...)
		below = below[:i]
	}

	f.current = t
	f.headings = nil
	f.pending = nil
	f.introduce(t, above)
	t.rows = slices.Clone(below)
}

// introduce divides the text between two tables at the title of next, and adds next to the tables. The rows before the
// title may be remarks on the table before, and the rest describes next. At the end of the sheet next is nil, and all
// the text counts as following the last table.
func (f *finder) introduce(next *table, text []row) {
	var before *table
	if len(f.tables) > 0 {
		before = f.tables[len(f.tables)-1]
	}
	at := len(text)
	if next != nil {
		at = titleAmong(text)
	}

	if before != nil {
		before.noteTextAfter(text[:at], next == nil)
	}
	if next == nil {
		return
	}

	f.tables = append(f.tables, next)
	if len(text) == 0 { // no text stands above the table, so it has no title
		return
	}
	next.line = text[at].line
	next.title = text[at].text()
	next.about = text[at:]
	next.readTextAbove(text[:at], before)
}

// noteTextAfter notes the rows after a table that may have been meant as part of it. After the last table of a sheet,
// it also notes the titles of procedures.
func (t *table) noteTextAfter(text []row, isLast bool) {
	for _, r := range text {
		isAdjacent := len(t.rows) > 0 && r.line == t.rows[len(t.rows)-1].line+1
		isRow := isAdjacent && len(r.filled()) > 1 && !t.isClosed()
		amounts, _ := amountsIn(r.text(), "")
		isRemark := len(amounts) > 0 || begins(unnumbered(r.text()), "ghi chu", "luu y")
		if isRow || isRemark || (isLast && namesProcedure(r)) {
			t.note("line %d, after the table, was not used: «%s»", r.line, shorten(r.text(), 200))
		}
	}
}

// readTextAbove reads the rows between the table before, which may be nil, and the title of t. If that title names only
// a case, which here is one variant of a procedure, and has no national code, it looks for the title of the procedure
// and puts it in t.parent.
func (t *table) readTextAbove(text []row, before *table) {
	hasCode := nationalCode().MatchString(t.title)
	if !isCase(t.title) {
		// Several procedures may be listed above one table, each with its national code. Only the last is its title. If
		// the title has no code, a code above may be the table's own. A row of several cells may belong to an index of
		// the annex. Neither gets the note.
		for _, r := range text {
			if hasCode && nationalCode().MatchString(r.text()) && len(r.filled()) == 1 {
				t.note("line %d names a procedure that has no table of its own; if it shares this one, add its code: «%s»", r.line, shorten(r.text(), 200))
			}
		}
		return
	}
	// A variant with a national code of its own is a procedure in its own right.
	if hasCode {
		return
	}

	// The procedure's title is taken from the text above. If there is none, or if this is a later case such as "b)",
	// the case belongs to the procedure of the table before, provided that there is such a table.
	if i := titleAmong(text); i < len(text) && (before == nil || !laterCase().MatchString(t.title)) {
		t.parent = text[i].text()
		// The procedure's codes may stand on the lines below its title. table.codes looks for them in t.parent.
		for _, r := range text[i+1:] {
			t.parent += " " + strings.Join(nationalCode().FindAllString(r.text(), -1), " ")
		}
	} else if before != nil {
		// That table may be a case with a parent of its own. Otherwise its title names the procedure, and may go on
		// to name the first case, which is cut off.
		t.parent = cmp.Or(before.parent, firstCase().ReplaceAllString(before.title, ""))
	}
}

//i18n:keep vocabulary
var (
	// firstCase matches the end of a title that goes on to name the first of several cases.
	firstCase = pattern(`(?i)[ —–-]+(?:(?:a\)|a\.|[\d.]*1[.)]?|\*) (?:đối với|trường hợp)|trường hợp 1).*$`)
	laterCase = pattern(`^(?:[b-zđ][.)]|\d+\.[2-9])`)
)

// keyed matches a line that gives a value after a few words, such as "Địa điểm thực hiện: …".
var keyed = pattern(`^[^:(]{1,50}:`)

// titleAmong returns the index of the title among the lines above a table. It is the last paragraph that is not a
// detail, or else the last such row. If all lines are details or there are none, it returns 0.
func titleAmong(text []row) int {
	fallback := len(text)
	for i, r := range slices.Backward(text) {
		switch {
		case isDetail(r):
		case len(r.filled()) == 1 && r.cell(0) != "", namesProcedure(r):
			return i
		case fallback == len(text):
			fallback = i
		}
	}

	if fallback == len(text) && len(text) > 0 {
		return 0
	}
	return fallback
}

// isDetail reports whether a line above a table gives a detail of the procedure, such as its fee, and is no title.
func isDetail(r row) bool {
	text := r.text()
	w := unnumbered(text)
	switch {
	case !strings.Contains(w, " "), hasPrefix(text, "("), isTotal(r):
		return true
	case begins(w, "thoi han", "thoi gian", "ma tthc", "ma so", "ma thu tuc", "ghi chu", "luu y", "so do",
		"co quan thuc hien", "le phi", "phi le phi"):
		return true
	case begins(w, "dia diem", "doi tuong", "co quan", "noi", "cach thuc", "ket qua", "thanh phan", "can cu",
		"yeu cau", "phi") && keyed().MatchString(text):
		return true
	}

	isShort := strings.Count(w, " ") < 7 && !nationalCode().MatchString(text)
	return isShort && begins(w, "quy trinh", "trinh tu", "cac buoc", "noi dung quy trinh")
}
