package view

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// Printer writes text for people in one language.
type Printer struct {
	strings.Builder
	Lang i18n.Lang
}

// String is what was written, as [Visible].
func (p *Printer) String() string { return Sanitise(p.Builder.String()) }

// Sanitise shows characters that would drive a terminal, or turn round what stands beside
// them, as signs: people typed some of the text. A carriage return is left out.
func Sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == '\n' || c == '\t':
			return c
		case c == '\r':
			return -1
		case c < ' ':
			return '\u2400' + c // its control picture
		case unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c):
			return unicode.ReplacementChar
		}
		return c
	}, s)
}

// Say chooses between the two languages.
func (p *Printer) Say(vi, en string) string { return i18n.Text{VI: vi, EN: en}.In(p.Lang) }

// Line writes a line.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Count writes a number and what is counted; English has a form for one.
func (p *Printer) Count(n int, vi, one, many string) string {
	if n == 1 {
		many = one
	}
	return fmt.Sprintf("%d %s", n, p.Say(vi, many))
}

// Cases counts cases.
func (p *Printer) Cases(n int) string { return p.Count(n, "hồ sơ", "case", "cases") }

// decimal writes a number with so many digits behind the point.
func (p *Printer) decimal(f float64) string {
	return strings.Replace(fmt.Sprintf("%.1f", f), ".", p.Say(",", "."), 1)
}

// Percent is a part of a whole in percent, one digit behind the point, "-" of
// nothing.
func (p *Printer) Percent(part, whole int64) string {
	if whole == 0 {
		return "-"
	}
	return FormatPoints(int((part*2000+whole)/(2*whole)), p.Lang) + "%"
}

// Table writes rows in columns: the first so many to the left, the others,
// which are numbers, to the right. Every line begins with indent.
func (p *Printer) Table(indent string, left int, rows ...[]string) {
	w := table.NewWriter()
	w.SetStyle(table.Style{Box: table.BoxStyle{PaddingRight: "  "}, Options: table.OptionsNoBordersAndSeparators})
	w.SuppressTrailingSpaces()
	var columns []table.ColumnConfig
	for _, row := range rows {
		cells := make(table.Row, len(row))
		for i, cell := range row {
			cells[i] = Sanitise(cell)
			if i >= left && i >= len(columns)+left {
				columns = append(columns, table.ColumnConfig{Number: i + 1, Align: text.AlignRight})
			}
		}
		w.AppendRow(cells)
	}
	w.SetColumnConfigs(columns)
	for line := range strings.Lines(w.Render()) {
		p.WriteString(strings.TrimRight(indent+line, " \n") + "\n")
	}
}

// Table is rows of cells.
type Table [][]string

// Row adds a row.
func (t *Table) Row(cells ...string) { *t = append(*t, cells) }

// FormatCount writes a number, and nothing as a dot.
func FormatCount(n int) string {
	if n == 0 {
		return "·"
	}
	return fmt.Sprint(n)
}

// truncate shortens a text to so many characters.
func truncate(s string, n int) string {
	if text.StringWidth(s) <= n {
		return s
	}
	return strings.TrimRight(text.Trim(s, n-1), " ,;") + "…"
}

// FormatHours writes working time as hours and minutes.
func FormatHours(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", d/time.Hour, d%time.Hour/time.Minute)
}

// FormatPoints writes tenths of a point: "18,6", in English "18.6".
func FormatPoints(n int, lang i18n.Lang) string {
	return fmt.Sprintf(i18n.Text{VI: "%d,%d", EN: "%d.%d"}.In(lang), n/10, n%10)
}

// keywords are the words of the language, for people.
var keywords = map[string]i18n.Text{
	"holder":               {VI: "người đang xử lý", EN: "the holder"},
	"applicant":            {VI: "người nộp", EN: "the applicant"},
	"parent":               {VI: "hồ sơ mẹ", EN: "the parent case"},
	"agency":               {VI: "cơ quan khác", EN: "another agency"},
	"child":                {VI: "hồ sơ thành phần", EN: "child cases"},
	"date":                 {VI: "đến ngày", EN: "a date"},
	"visit":                {VI: "thời hạn của bước này", EN: "the limit of this step"},
	"reason":               {VI: "lý do", EN: "the reason"},
	"lacks":                {VI: "giấy tờ còn thiếu", EN: "the papers that are missing"},
	"receipt":              {VI: "giấy tiếp nhận hồ sơ và hẹn trả kết quả", EN: "receipt"},
	"supplement_request":   {VI: "yêu cầu bổ sung, hoàn thiện hồ sơ", EN: "request for a supplement"},
	"refusal":              {VI: "văn bản từ chối", EN: "refusal"},
	"apology":              {VI: "phiếu xin lỗi và hẹn lại", EN: "apology with a new date"},
	"notice":               {VI: "thông báo", EN: "notice"},
	"result":               {VI: "kết quả", EN: "result"},
	"done":                 {VI: "xong", EN: "done"},
	"refused":              {VI: "bị từ chối", EN: "refused"},
	"withdrawn":            {VI: "đã rút", EN: "withdrawn"},
	"lapsed":               {VI: "hết hạn", EN: "lapsed"},
	"transferred":          {VI: "đã chuyển", EN: "transferred"},
	"cancelled":            {VI: "đã hủy", EN: "cancelled"},
	engine.OutcomeEnded:    {VI: "đã kết thúc", EN: "ended"},
	engine.OutcomeUnlisted: {VI: "không còn trong danh sách", EN: "no longer listed"},
}

// keyword is what people call a word of the language, or the outcome of a case.
func (p *Printer) keyword(name string) string { return cmp.Or(keywords[name].In(p.Lang), name) }

// writeIndented writes lines, each moved to the right.
func (p *Printer) writeIndented(indent, text string) {
	for line := range strings.Lines(text) {
		p.WriteString(indent + line)
	}
}
