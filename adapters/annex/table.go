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

// readHeadings reports whether a row holds the headings of a table of steps.
func readHeadings(r row) (columns, bool) {
	c := columns{label: -1, duty: -1, role: -1, time: -1, agency: -1, name: -1, headings: r}
	if len(r.cells) < 3 {
		return c, false
	}
	var labels, duties, roles, others []int
	for i, text := range r.cells {
		switch w := words(text); {
		case stepLabel().MatchString(w):
			return c, false
		case w == "" || len(w) > 110:
		case begins(w, "thoi gian", "thoi han", "thoi luong", "so ngay", "so gio", "tong thoi gian", "dinh muc thoi gian", "tg"):
			if c.time < 0 || has(w, "sau cat giam", "sau khi cat giam") {
				c.time, c.unit = i, unitOfHeading(text)
			}
		case begins(w, "tt", "stt", "so tt", "so thu tu", "thu tu", "buoc", "cac buoc", "ten buoc"):
			labels = append(labels, i)
		case begins(w, "ten thu tuc", "ten tthc", "thu tuc hanh chinh", "ten quy trinh"):
			c.name = i
		case begins(w, "noi dung", "mo ta"):
			duties = slices.Insert(duties, 0, i)
		case begins(w, "trinh tu", "cong viec", "nhiem vu", "quy trinh", "ten cong viec"):
			duties = append(duties, i)
		case begins(w, "trach nhiem", "nguoi", "phan cong", "can bo", "cong chuc", "chuc danh"), begins(w, "don vi", "co quan", "bo phan") && has(w, "nguoi", "ca nhan", "can bo"):
			roles = slices.Insert(roles, 0, i)
		case begins(w, "don vi", "co quan", "bo phan", "chu the", "doi tuong thuc hien", "tham quyen") && !has(w, "phoi hop", "tinh"):
			roles = append(roles, i)
		case !strings.ContainsAny(w, "0123456789") && !begins(w, "khong", "ket qua", "san pham", "bieu mau", "ho so", "ghi chu", "cach"):
			others = append(others, i)
		}
	}
	// In what is surely a row of headings, a column that is still missing may have its word anywhere.
	if len(labels) > 0 || len(duties) > 0 && c.time >= 0 && !timeWords().MatchString(words(r.cells[c.time])) {
		for _, i := range others {
			switch w := words(r.cells[i]); {
			case c.time < 0 && has(w, "thoi gian", "thoi han"):
				c.time, c.unit = i, unitOfHeading(r.cells[i])
			case len(duties) == 0 && has(w, "noi dung", "cong viec") && !has(w, "trach nhiem", "nguoi"):
				duties = append(duties, i)
			case len(roles) == 0 && has(w, "trach nhiem", "thuc hien", "xu ly", "giai quyet", "phu trach", "dam nhiem", "chu tri") && !has(w, "thoi gian", "phoi hop"):
				roles = append(roles, i)
			}
		}
	}
	// A column such as "Trình tự" or "Các bước" holds whichever of label and duty no other does.
	switch {
	case len(labels) == 0 && len(duties) > 1:
		labels = duties[len(duties)-1:]
		duties = duties[:len(duties)-1]
	case len(labels) > 1 && len(duties) == 0:
		labels, duties = labels[:1], labels[1:]
	}
	at := func(list []int, i int) int {
		if i < 0 || i >= len(list) {
			return -1
		}
		return list[i]
	}
	c.label = at(labels, 0)
	c.duty = at(duties, 0)
	c.role = at(roles, 0)
	c.agency = at(roles, 1)
	if c.name >= 0 { // the first column then numbers the procedures
		c.label = at(labels, len(labels)-1)
	}
	found := 0
	for _, i := range []int{c.label, c.duty, c.role, c.time} {
		if i >= 0 {
			found++
		}
	}
	return c, found >= 3 && !isLabel(r.cells[0])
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
	return stepLabel().MatchString(words(r.cell(max(c.label, 0)))) || r.cell(c.role) != "" && timeWords().MatchString(words(r.cell(c.time)))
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

func findTables(rows []row) []*table {
	f := &finder{}
	for _, r := range rows {
		if c, ok := readHeadings(r); ok {
			if f.headings != nil && f.split < len(f.pending) {
				f.begin() // a table in which no step was recognised
			}
			f.headings, f.split = &c, len(f.pending)
		} else {
			f.add(r)
		}
	}
	if f.headings != nil {
		f.begin()
	}
	f.introduce(nil, f.pending)
	return f.tables
}

func (f *finder) add(r row) {
	t := f.current
	switch {
	case f.headings != nil && f.headings.isStep(r):
		if t != nil && !t.isHeadless && f.continues(*f.headings, r) {
			f.headings = nil
			f.keep(r)
			return
		}
		f.begin()
		f.keep(r)
	case f.headings != nil:
		f.pending = append(f.pending, r)
	case t == nil && columns{role: -1}.isStep(r):
		f.current = &table{isHeadless: true, columns: columns{role: -1}, line: r.line}
		f.introduce(f.current, f.pending)
		f.pending = nil
	case t != nil && t.columns.isStep(r):
		if f.beginsAnother(r) {
			f.current = &table{columns: t.columns, isHeadless: t.isHeadless, line: r.line}
			if n := len(f.pending); n > 0 && f.pending[n-1].isFull() { // headings that are not known
				f.current.isHeadless, f.pending = true, f.pending[:n-1]
			}
			if name := r.own(t.columns.name); name != "" {
				f.pending = append(f.pending, row{line: r.line, cells: []string{name}})
			}
			f.introduce(f.current, f.pending)
			f.pending = nil
		}
		f.keep(r)
	case t != nil && len(f.pending) == 0 && (isTotal(r) || !t.isClosed() && r.cell(t.columns.role)+r.cell(t.columns.time) != ""):
		f.keep(r)
	case t != nil && !t.isClosed() && len(f.pending) < 4 && isTotal(r) && r.own(t.columns.time) != "" && begins(unnumbered(r.text()), "tong"):
		f.keep(r)
	default:
		f.pending = append(f.pending, r)
	}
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
	return f.split == 0 && !t.isClosed() || number != "" && !slices.ContainsFunc(f.pending, namesProcedure)
}

// beginsAnother reports whether the step r begins another procedure under the same headings.
func (f *finder) beginsAnother(r row) bool {
	t := f.current
	if t.columns.number(r) != "1" || len(t.rows) == 0 && !t.isHeadless {
		return false
	}
	if n := len(f.pending); n > 0 && f.pending[n-1].isFull() {
		return true
	}
	isPart := func(p row) bool { return partWords().MatchString(p.text()) }
	return t.isHeadless || r.own(t.columns.name) != "" || slices.ContainsFunc(f.pending, namesProcedure) ||
		t.isClosed() && len(f.pending) > 0 && !slices.ContainsFunc(f.pending, isPart)
}

// isFull reports whether a row has as many texts as headings have.
func (r row) isFull() bool { return len(r.filled()) >= 4 }

// partWords matches a row that begins a part of one procedure: an agency's, or a phase.
//
//i18n:keep vocabulary
var partWords = pattern(`^[IVXA-E]{1,4}[. ]|(?i:giai đoạn|^.{0,40}\btại (?:cấp|sở|ubnd|văn phòng))`)

// namesProcedure reports whether a row names a procedure, or one of its cases.
func namesProcedure(r row) bool {
	return nationalCode().MatchString(r.text()) || isCase(r.text()) || begins(unnumbered(r.text()), "thu tuc", "ten thu tuc")
}

func isCase(title string) bool { return begins(unnumbered(title), "truong hop", "doi voi") }

// begin starts a table at the latest headings.
func (f *finder) begin() {
	t := &table{columns: *f.headings, line: f.headings.headings.line}
	above := f.pending[:f.split:f.split]
	below := f.pending[f.split:]
	// A table that holds several procedures names the first under its headings.
	if i := slices.IndexFunc(below, namesProcedure); i >= 0 && !slices.ContainsFunc(above, namesProcedure) && len(above) != 1 {
		above, below = append(above, below[i:]...), below[:i]
	}
	f.current = t
	f.headings = nil
	f.pending = nil
	f.introduce(t, above)
	t.rows = slices.Clone(below)
}

// introduce shares the text between two tables: notes go to the table before, and the title and
// what follows it to t, which it adds to the tables. t is nil at the end of the sheet.
func (f *finder) introduce(t *table, text []row) {
	var before *table
	if len(f.tables) > 0 {
		before = f.tables[len(f.tables)-1]
	}
	at := len(text)
	if t != nil {
		at = titleAmong(text)
	}
	for _, r := range text[:at] {
		w := unnumbered(r.text())
		isRow := before != nil && len(r.filled()) > 1 && !before.isClosed() && len(before.rows) > 0 && r.line == before.rows[len(before.rows)-1].line+1
		if list, _ := amountsIn(r.text(), ""); before != nil && (isRow || len(list) > 0 || begins(w, "ghi chu", "luu y") || t == nil && namesProcedure(r)) {
			before.note("line %d, after the table, was not used: «%s»", r.line, shorten(r.text(), 200))
		}
	}
	if t == nil {
		return
	}
	f.tables = append(f.tables, t)
	if at == len(text) {
		t.about = text
		return
	}
	t.line = text[at].line
	t.title = text[at].text()
	t.about = text[at:]
	for _, r := range text[:at] {
		if !isCase(t.title) && nationalCode().MatchString(t.title) && nationalCode().MatchString(r.text()) && len(r.filled()) == 1 {
			t.note("line %d names a procedure that has no table of its own; if it shares this one, add its code: «%s»", r.line, shorten(r.text(), 200))
		}
	}
	if !isCase(t.title) || nationalCode().MatchString(t.title) {
		return
	}
	if i := titleAmong(text[:at]); i < at && (before == nil || !laterCase().MatchString(t.title)) {
		t.parent = text[i].text()
		for _, r := range text[i+1 : at] {
			t.parent += " " + strings.Join(nationalCode().FindAllString(r.text(), -1), " ")
		}
	} else if before != nil {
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

// titleAmong returns the index of the title among the lines above a table, or their number if
// none is a title. It is the last paragraph that is not a detail, or else the last such row.
func titleAmong(text []row) int {
	fallback := len(text)
	for i, r := range slices.Backward(text) {
		w := unnumbered(r.text())
		isDetail := strings.Count(w, " ") < 1 || hasPrefix(r.text(), "(") || isTotal(r) ||
			begins(w, "thoi han", "thoi gian", "ma tthc", "ma so", "ma thu tuc", "ghi chu", "luu y", "so do", "co quan thuc hien", "le phi", "phi le phi") ||
			begins(w, "dia diem", "doi tuong", "co quan", "noi", "cach thuc", "ket qua", "thanh phan", "can cu", "yeu cau", "phi") && keyed().MatchString(r.text()) ||
			begins(w, "quy trinh", "trinh tu", "cac buoc", "noi dung quy trinh") && strings.Count(w, " ") < 7 && !nationalCode().MatchString(r.text())
		switch {
		case isDetail:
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
