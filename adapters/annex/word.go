package annex

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// words returns the beginning of a text as lower-case words without diacritics or punctuation.
func words(s string) string {
	list := strings.FieldsFunc(s[:min(len(s), 600)], isWordBreak)
	for i, w := range list {
		list[i] = i18n.Fold(w)
	}
	return strings.Join(list, " ")
}

// isWordBreak reports whether r is no letter, digit or combining accent.
func isWordBreak(r rune) bool { return !unicode.In(r, unicode.L, unicode.N, unicode.Mn) }

// accented returns the beginning of a text as lower-case words that keep their diacritics, each between spaces. A comma
// stands as a word for each mark that ends a clause.
func accented(s string) string {
	s = clauseEnd().ReplaceAllString(strings.ToLower(s[:min(len(s), 1500)]), " , ")
	list := strings.FieldsFunc(s, func(r rune) bool { return r != ',' && isWordBreak(r) })
	return " " + strings.Join(list, " ") + " "
}

var clauseEnd = pattern(`[,;.:/()]| [-–+] `)

// has reports whether any of the phrases stands in text, which comes from words.
func has(text string, phrases ...string) bool {
	text = " " + text + " "
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(text, " "+p+" ") })
}

// begins reports whether text, which comes from words, begins with any of the phrases.
func begins(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return text == p || strings.HasPrefix(text, p+" ") })
}

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

// shorten cuts a text to at most n letters, between words if it can, and marks the cut.
func shorten(s string, n int) string {
	if len(s) <= n {
		return s
	}
	letters := []rune(s[:min(len(s), 4*n+4)])
	if len(letters) <= n {
		return s
	}
	s = string(letters[:n-1])
	if i := strings.LastIndexByte(s, ' '); i > 0 {
		s = s[:i]
	}
	return strings.TrimRight(s, ",;:-") + "…"
}

//i18n:keep vocabulary
var (
	// stepLabel matches the words of "Bước 1", "B1" and "Bước 3.2: Thẩm định".
	stepLabel = pattern(`^(?:buoc|b) ?0*(\d+)`)
	// plainLabel matches "1", "3.2", "II." and "a)".
	plainLabel = pattern(`^(?:\d{1,2}(?:\.\d{1,2})*[a-z]?|[IVX]{1,4}|[A-Za-zđ]|[-+*])[.)]?$`)
	// numbering matches what numbers a title.
	numbering = pattern(`^(?:\d{1,3}(?:\.\d{1,2})*(?: ?[.):] ?| )|(?:[IVX]{1,4}|[A-Za-zđ])[.)] ?|[-+*•] ?)`)
	// nationalCode matches the code of a procedure, without a province's suffix.
	nationalCode = pattern(`\b\d\.\d{6}\b`)
	totalWords   = pattern(`^(?:tong|cong|tong cong|tong so)(?:$| \d| (?:thoi|ngay|gio|buoc)\b)`)
)

func isLabel(s string) bool { return plainLabel().MatchString(s) || stepLabel().MatchString(words(s)) }

// unnumbered returns the words of a line after its number or bullet.
func unnumbered(s string) string { return words(numbering().ReplaceAllString(s, "")) }

// isTotal reports whether a row gives a total or a subtotal.
func isTotal(r row) bool {
	texts := r.filled()
	if len(texts) == 0 {
		return false
	}

	// The words of a total may come after the row's label, or after its amount.
	isAmountFirst := len(texts) == 2 && texts[0][0] >= '0' && texts[0][0] <= '9'
	if len(texts) > 1 && (isLabel(texts[0]) || isAmountFirst) {
		texts = texts[1:]
	}

	first := unnumbered(texts[0])
	if totalWords().MatchString(first) || begins(first, "tong cong") {
		return true
	}
	return len(texts) <= 2 && begins(first, "thoi gian giai quyet", "thoi han giai quyet", "thoi gian thuc hien")
}

// findDecision returns the number and date of the decision that an annex says it belongs to, or "".
func findDecision(sheets [][]row) string {
	for _, rows := range sheets {
		for _, r := range rows {
			if _, ok := readHeadings(r); ok {
				break
			}
			if m := decisionNumber().FindStringSubmatch(r.text()); m != nil {
				number := strings.ReplaceAll(m[1], " ", "")
				if m[2] != "" {
					//i18n:keep stored
					number += fmt.Sprintf(" ngày %02s/%02s/%s", m[2], m[3], m[4])
				}
				return number
			}
		}
	}
	return ""
}

//i18n:keep vocabulary
var decisionNumber = pattern(`(?i)kèm theo quyết định(?: số)?:? ?(\d+ ?(?:/\d{4})?/ ?QĐ-[\p{L}-]+)(?:,? ngày (\d\d?)(?:/| tháng )(\d\d?)(?:/| năm )(\d{4}))?`)

// levelHeading matches a heading under which the procedures of one level stand, and levelNote a title that gives its
// own.
//
//i18n:keep vocabulary
var (
	levelHeading = pattern(`^\P{Ll}*CẤP (?:XÃ|TỈNH)\P{Ll}*|^(?:Phần )?[A-EIVX]{1,4}[.:] (?i:(?:thủ tục hành chính|tthc|quy trình)[^.:]{0,80} cấp (?:xã|tỉnh).{0,20}$)`)
	levelNote    = pattern(`(?i)\(cấp (?:xã|tỉnh)\)`)
)

// levelIn returns the level that a text names, or "" if it names none or both.
func levelIn(text string) string {
	switch w := words(text); {
	case has(w, "cap xa") == has(w, "cap tinh"):
		return ""
	case has(w, "cap xa"):
		return commune
	}
	return province
}

// readLevels gives each table of a sheet the level in its title, or else that of the last heading above it.
func readLevels(rows []row, tables []*table) {
	level := ""
	for _, t := range tables {
		for ; len(rows) > 0 && rows[0].line <= t.line; rows = rows[1:] {
			if heading := levelHeading().FindString(rows[0].text()); heading != "" {
				level = levelIn(heading)
			}
		}
		t.level = cmp.Or(levelIn(levelNote().FindString(t.title)), level)
	}
}

// pattern compiles a regular expression on its first use, because most commands read no annex.
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
