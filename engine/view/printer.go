package view

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Printer builds the sentences of responses and notifications in one language.
type Printer struct {
	strings.Builder
	Lang i18n.Lang
}

// String returns the text written so far, passed through [Sanitise].
func (p *Printer) String() string { return Sanitise(p.Builder.String()) }

// Sanitise makes user input safe to print. It replaces control characters and bidirectional
// overrides with visible symbols, keeps newlines and tabs, and drops carriage returns.
func Sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == '\n' || c == '\t':
			return c
		case c == '\r':
			return -1
		case c < ' ':
			return '\u2400' + c // the Unicode control picture
		case unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c):
			return unicode.ReplacementChar
		}
		return c
	}, s)
}

// Say returns vi or en, according to the printer's language.
func (p *Printer) Say(vi, en string) string { return i18n.Text{VI: vi, EN: en}.In(p.Lang) }

// Line writes a formatted line.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Count formats n with a noun. English has a singular and a plural.
func (p *Printer) Count(n int, vi, one, many string) string {
	if n == 1 {
		many = one
	}
	return fmt.Sprintf("%d %s", n, p.Say(vi, many))
}

// Cases formats a number of cases.
func (p *Printer) Cases(n int) string { return p.Count(n, "hồ sơ", "case", "cases") }

// Version names a version of a procedure, as in "version 2".
func (p *Printer) Version(n int) string { return fmt.Sprint(p.Say("phiên bản ", "version "), n) }

// keywords holds the display names of outcomes and of the keywords of procedure files.
var keywords = map[string]i18n.Text{
	"holder":             {VI: "người đang xử lý", EN: "the holder"},
	"applicant":          {VI: "người nộp", EN: "the applicant"},
	"parent":             {VI: "hồ sơ mẹ", EN: "the parent case"},
	"program":            {VI: "chương trình", EN: "a program"},
	"agency":             {VI: "cơ quan khác", EN: "another agency"},
	"child":              {VI: "hồ sơ thành phần", EN: "child cases"},
	"date":               {VI: "đến ngày", EN: "a date"},
	"visit":              {VI: "thời hạn của bước này", EN: "this step's time limit"},
	"reason":             {VI: "lý do", EN: "the reason"},
	"lacks":              {VI: "giấy tờ còn thiếu", EN: "the missing documents"},
	"receipt":            {VI: "giấy tiếp nhận hồ sơ và hẹn trả kết quả", EN: "receipt"},
	"supplement_request": {VI: "yêu cầu bổ sung, hoàn thiện hồ sơ", EN: "supplement request"},
	"refusal":            {VI: "văn bản từ chối", EN: "refusal"},
	"apology":            {VI: "phiếu xin lỗi và hẹn lại", EN: "apology with a new date"},
	"notice":             {VI: "thông báo", EN: "notice"},
	"result":             {VI: "kết quả", EN: "result"},
	"done":               {VI: "xong", EN: "done"},
	"refused":            {VI: "bị từ chối", EN: "refused"},
	"withdrawn":          {VI: "đã rút", EN: "withdrawn"},
	"lapsed":             {VI: "hết hạn", EN: "lapsed"},
	"transferred":        {VI: "đã chuyển", EN: "transferred"},
	"cancelled":          {VI: "đã hủy", EN: "cancelled"},
	OutcomeEnded:         {VI: "đã kết thúc", EN: "ended"},
	OutcomeUnlisted:      {VI: "không còn trong danh sách", EN: "no longer listed"},
	"auditor":            {VI: "Người kiểm tra", EN: "Auditor"},
	"list_reader":        {VI: "Người xem danh sách", EN: "List reader"},
	"list_keeper":        {VI: "Người nạp danh sách", EN: "List keeper"},
	"administrator":      {VI: "Quản trị viên", EN: "Administrator"},
}

// Keyword returns the display text of a word that no procedure declares: an outcome, an issued
// document, a built-in actor or role. Any other word is returned as it is.
func Keyword(name string) i18n.Text { return cmp.Or(keywords[name], i18n.Verbatim(name)) }
