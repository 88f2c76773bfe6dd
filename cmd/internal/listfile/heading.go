package listfile

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Meaning is what a column contains, by the name that corrections use.
type Meaning string

// The meanings. Personal columns are recognised so that they can be left out.
const (
	Code      Meaning = "code"
	Due       Meaning = "due"
	Unit      Meaning = "unit"
	Officer   Meaning = "officer"
	Status    Meaning = "status"
	Received  Meaning = "received"
	Filed     Meaning = "filed"
	Ended     Meaning = "ended"
	Procedure Meaning = "procedure"
	Field     Meaning = "field"
	Personal  Meaning = "personal"
	// None marks a column that a correction says to ignore.
	None Meaning = "none"
)

// headings lists the headings that official systems use. If a list has several for one
// meaning, the one listed first here wins. "Ngày trả kết quả" is deliberately absent: it
// is the appointment in some systems and the actual hand-over in others.
//
//i18n:keep vocabulary
var headings = []struct {
	meaning Meaning
	names   []string
}{
	{Code, []string{"Số hồ sơ", "Mã hồ sơ", "Mã số hồ sơ", "Số HS", "Mã HS", "Mã tiếp nhận", "Số biên nhận"}},
	{Due, []string{
		"Ngày hẹn trả", "Ngày hẹn trả kết quả", "Hẹn trả", "Hạn trả kết quả", "Hạn trả", "Hạn giải quyết", "Hạn xử lý",
	}},
	{Unit, []string{
		"Phòng ban", "Bộ phận đang xử lý", "Đơn vị giải quyết", "Đơn vị xử lý", "Địa bàn xử lý",
		"Cơ quan thực hiện", "Cơ quan/đơn vị", "Đơn vị tiếp nhận", "Địa bàn tiếp nhận",
	}},
	{Officer, []string{
		"Cán bộ xử lý hiện tại", "Cán bộ đang xử lý", "Người xử lý",
		"Cán bộ xử lý", "Cán bộ thụ lý", "Chuyên viên", "Cán bộ tiếp nhận",
	}},
	{Status, []string{"Trạng thái hồ sơ", "Trạng thái", "Tình trạng"}},
	{Received, []string{"Ngày tiếp nhận", "Ngày nhận"}},
	{Filed, []string{"Ngày nộp hồ sơ", "Ngày nộp"}},
	{Ended, []string{"Ngày kết thúc xử lý", "Ngày kết thúc", "Ngày hoàn tất"}},
	{Procedure, []string{
		"Tên thủ tục hành chính", "Thủ tục hành chính", "Tên thủ tục", "Thủ tục", "Tên hồ sơ", "Loại hồ sơ",
	}},
	{Field, []string{"Tên lĩnh vực", "Lĩnh vực"}},
	{Personal, []string{
		"Chủ hồ sơ", "Tên chủ hồ sơ", "Họ và tên", "Người nộp", "Chủ sử dụng",
		"Số điện thoại", "Điện thoại", "Địa chỉ", "Số ĐDCN", "CCCD",
	}},
}

// rankedMeaning is the meaning of a heading with its precedence: the lowest rank wins,
// and corrections have rank 0.
type rankedMeaning struct {
	meaning Meaning
	rank    int
}

var knownHeadings = func() map[string]rankedMeaning {
	m := map[string]rankedMeaning{}
	for _, h := range headings {
		for i, name := range h.names {
			m[headingKey(name)] = rankedMeaning{h.meaning, i + 1}
		}
	}
	return m
}()

// spellings unifies the two ways to spell some syllables: xử lí, xử lý.
//
//i18n:keep vocabulary
var spellings = strings.NewReplacer("lí", "lý", "kí", "ký", "kì", "kỳ", "uỷ", "ủy")

// headingKey returns the key by which headings are compared.
func headingKey(heading string) string { return spellings.Replace(fold(heading)) }

// Column is a heading of a list and its meaning, "" if unknown. Used says whether its
// cells are read; another column with that meaning may take precedence.
type Column struct {
	Heading string
	Meaning Meaning
	Used    bool
}

// layout describes the columns under one header row.
type layout struct {
	columns  []Column        // from the left, including those without a heading
	at       map[Meaning]int // the column index of each meaning
	hasCases bool            // a case has been read with this layout
}

// findLayout returns the layout of a header row, which has a heading for the code and two more known ones, or nil for
// any other row. A header may span two rows, so empty cells take their heading from the row above.
func findLayout(above, cells []string, corrections Corrections) *layout {
	// A row without a known heading, such as a subheading, could otherwise take those of a header above it and count
	// as a header too. This test also spares most rows the work below.
	if !slices.ContainsFunc(cells, func(c string) bool { return corrections.lookup(c).meaning != "" }) {
		return nil
	}

	found := &layout{at: map[Meaning]int{}}
	known := 0
	bestRank := map[Meaning]int{}
	for i := range max(len(above), len(cells)) {
		heading := cmp.Or(cell(cells, i), cell(above, i))
		m := corrections.lookup(heading)
		found.columns = append(found.columns, Column{Heading: heading, Meaning: m.meaning})
		if m.meaning == "" || m.meaning == None {
			continue
		}

		known++
		// Of several columns with one meaning, that of the lowest rank counts, and among equals the leftmost.
		if _, taken := found.at[m.meaning]; !taken || m.rank < bestRank[m.meaning] {
			found.at[m.meaning] = i
			bestRank[m.meaning] = m.rank
		}
	}
	// Cases are identified by their codes. Two more headings keep a row that merely mentions a code, such as the label
	// of a filter, from being taken for a header.
	if _, hasCode := found.at[Code]; !hasCode || known < 3 {
		return nil
	}

	// A personal column helps to recognise the header, but its cells are not imported.
	for meaning, i := range found.at {
		found.columns[i].Used = meaning != Personal
	}
	return found
}

// cell returns the clean text of a cell, or "" if the row is too short.
func cell(r []string, i int) string {
	if i >= len(r) {
		return ""
	}
	return officefile.Clean(r[i])
}

// raw returns the raw text of the row's cell with a meaning.
func (l *layout) raw(r []string, w Meaning) string {
	if i, ok := l.at[w]; ok && i < len(r) {
		return r[i]
	}
	return ""
}

// value returns the clean text of the row's cell with a meaning.
func (l *layout) value(r []string, w Meaning) string { return officefile.Clean(l.raw(r, w)) }

// Corrections are the user's meanings for headings. They override the built-in table.
type Corrections map[string]Meaning

// correctable lists the meanings that a correction can give.
const correctable = "code, due, unit, officer, status, received, filed, ended, procedure, field, none"

// Add parses and adds a correction such as "Hạn xử lý=due". The error explains the
// syntax in both languages.
func (c Corrections) Add(correction string) error {
	i := max(0, strings.LastIndexByte(correction, '='))
	heading := officefile.Clean(correction[:i])
	word := strings.TrimSpace(correction[min(i+1, len(correction)):])
	if word == "applicant" || word == "phone" { // release 0.4.0 saved these meanings
		word = string(None)
	}
	if headingKey(heading) == "" || !slices.Contains(strings.Split(correctable, ", "), word) {
		//i18n:keep sample
		return i18n.NewError("cannot read column %q; write it like \"Hạn xử lý=due\", with one of these after =: %s", correction, correctable)
	}
	c.merge(Corrections{heading: Meaning(word)})
	return nil
}

// merge adds other corrections, replacing any for the same heading.
func (c Corrections) merge(others Corrections) {
	for heading, word := range others {
		maps.DeleteFunc(c, func(old string, _ Meaning) bool { return headingKey(old) == headingKey(heading) })
		c[heading] = word
	}
}

func (c Corrections) lookup(heading string) rankedMeaning {
	key := headingKey(heading)
	for name, word := range c {
		if headingKey(name) == key {
			return rankedMeaning{word, 0}
		}
	}
	return knownHeadings[key]
}

// correctionsFile is the file in the lists' folder that stores corrections, one per
// line.
const correctionsFile = "motcua-columns.txt"

// loadCorrections reads the corrections stored in a folder. The file is optional: a folder without it has none.
func loadCorrections(dir string) (Corrections, error) {
	name := filepath.Join(dir, correctionsFile)
	content, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return Corrections{}, nil
	}
	if err != nil {
		return nil, &FileError{File: name, Err: err}
	}

	corrections := Corrections{}
	for line := range strings.Lines(officefile.Decode(content)) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		if err := corrections.Add(line); err != nil {
			return nil, &FileError{File: name, Err: err}
		}
	}
	return corrections, nil
}

// Save adds the corrections to those stored in the lists' folder, where Open finds them,
// and returns the name of that file. name is a list or its folder.
func (c Corrections) Save(name string) (string, error) {
	dir := name
	if isFile(name) {
		dir = filepath.Dir(name)
	}

	all, err := loadCorrections(dir)
	if err != nil {
		return "", err
	}
	all.merge(c)

	var text strings.Builder
	for _, heading := range slices.Sorted(maps.Keys(all)) {
		text.WriteString(heading + "=" + string(all[heading]) + "\n")
	}
	saved := filepath.Join(dir, correctionsFile)
	return saved, os.WriteFile(saved, []byte(text.String()), 0o666)
}
