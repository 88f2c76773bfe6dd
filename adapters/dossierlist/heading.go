package dossierlist

import (
	"cmp"
	"slices"
	"strings"
)

// Meaning is what a column can mean. It is how a correction names it.
type Meaning string

// The words of a list. Personal is known so that it can be left behind. No heading
// means Applicant or Phone by itself: who wants to keep them says so by a correction.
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
	Applicant Meaning = "applicant"
	Phone     Meaning = "phone"
	// None is what a heading means that is said to mean nothing.
	None Meaning = "none"
)

// headings are the headings of official systems. Of several for one word that a
// list has, the one named first here is meant. "Ngày trả kết quả" is missing on
// purpose: it is the appointment in some systems and the hand-over in others.
var headings = []struct {
	word  Meaning
	names []string
}{
	{Code, []string{"Số hồ sơ", "Mã hồ sơ", "Mã số hồ sơ", "Số HS", "Mã HS", "Mã tiếp nhận", "Số biên nhận"}},
	{Due, []string{"Ngày hẹn trả", "Ngày hẹn trả kết quả", "Hẹn trả", "Hạn trả kết quả", "Hạn trả", "Hạn giải quyết", "Hạn xử lý"}},
	{Unit, []string{"Phòng ban", "Bộ phận đang xử lý", "Đơn vị giải quyết", "Đơn vị xử lý", "Địa bàn xử lý", "Cơ quan thực hiện", "Cơ quan/đơn vị", "Đơn vị tiếp nhận", "Địa bàn tiếp nhận"}},
	{Officer, []string{"Cán bộ xử lý hiện tại", "Cán bộ đang xử lý", "Người xử lý", "Cán bộ xử lý", "Cán bộ thụ lý", "Chuyên viên", "Cán bộ tiếp nhận"}},
	{Status, []string{"Trạng thái hồ sơ", "Trạng thái", "Tình trạng"}},
	{Received, []string{"Ngày tiếp nhận", "Ngày nhận"}},
	{Filed, []string{"Ngày nộp hồ sơ", "Ngày nộp"}},
	{Ended, []string{"Ngày kết thúc xử lý", "Ngày kết thúc", "Ngày hoàn tất"}},
	{Procedure, []string{"Tên thủ tục hành chính", "Thủ tục hành chính", "Tên thủ tục", "Thủ tục", "Tên hồ sơ", "Loại hồ sơ"}},
	{Field, []string{"Tên lĩnh vực", "Lĩnh vực"}},
	{Personal, []string{"Chủ hồ sơ", "Tên chủ hồ sơ", "Họ và tên", "Người nộp", "Chủ sử dụng", "Số điện thoại", "Điện thoại", "Địa chỉ", "Số ĐDCN", "CCCD"}},
}

// rankedMeaning is what a heading is taken for, and how soon the table names it.
type rankedMeaning struct {
	meaning Meaning
	rank    int
}

var knownHeadings = func() map[string]rankedMeaning {
	m := map[string]rankedMeaning{}
	for _, h := range headings {
		for i, name := range h.names {
			m[headingKey(name)] = rankedMeaning{h.word, i + 1}
		}
	}
	return m
}()

// spellings unifies the two ways to spell some syllables: xử lí, xử lý.
var spellings = strings.NewReplacer("lí", "lý", "kí", "ký", "kì", "kỳ", "uỷ", "ủy")

// headingKey returns the key by which headings are compared.
func headingKey(heading string) string { return spellings.Replace(fold(heading)) }

// Column is a heading of a list and what it is taken for: "" if unknown.
// Used tells whether its cells are read; another column may have come first.
type Column struct {
	Heading string  `json:"heading"`
	Meaning Meaning `json:"means"`
	Used    bool    `json:"used"`
}

// layout says where what stands.
type layout struct {
	columns     []Column        // from the left, also those without a heading
	at          map[Meaning]int // column of a word, from 0
	hasDossiers bool            // dossiers stand under it
}

// findLayout takes a row for headings if it has one for the code and two more that
// are known. Where its cells are empty those of the row above count.
func findLayout(above, r []string, fix Corrections) *layout {
	if !slices.ContainsFunc(r, func(c string) bool { return fix.lookup(c).meaning != "" }) {
		return nil // as most rows that are no dossier
	}
	l := &layout{at: map[Meaning]int{}}
	all := 0
	rank := map[Meaning]int{}
	for i := range max(len(above), len(r)) {
		heading := cmp.Or(cell(r, i), cell(above, i))
		m := fix.lookup(heading)
		l.columns = append(l.columns, Column{Heading: heading, Meaning: m.meaning})
		if m.meaning == "" || m.meaning == None {
			continue
		}
		all++
		if _, taken := l.at[m.meaning]; !taken || m.rank < rank[m.meaning] {
			l.at[m.meaning], rank[m.meaning] = i, m.rank
		}
	}
	if _, ok := l.at[Code]; !ok || all < 3 {
		return nil
	}
	for word, i := range l.at {
		l.columns[i].Used = word != Personal
	}
	return l
}

// cell gives the clean text of a cell, "" where the row has none.
func cell(r []string, i int) string {
	if i >= len(r) {
		return ""
	}
	return clean(r[i])
}

// raw gives what a row has for a word, as the file writes it.
func (l *layout) raw(r []string, w Meaning) string {
	if i, ok := l.at[w]; ok && i < len(r) {
		return r[i]
	}
	return ""
}

// value gives the clean text of what a row has for a word.
func (l *layout) value(r []string, w Meaning) string { return clean(l.raw(r, w)) }
