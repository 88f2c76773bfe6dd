package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file extracts a procedure's title, national codes and sector, and derives the procedure's name. It also finds
// the number of the decision that published the annex.

//i18n:keep vocabulary
var (
	// titleLead matches a standard prefix of a title, such as "Tên thủ tục:" (name of procedure).
	titleLead = pattern(`(?i)^(?:quy trình[^:“"]{0,70}: ?|tên (?:thủ tục|tthc)[^:]{0,20}: ?)?[“"]?(?:thủ tục:? )?`)
	// titleHeadings matches section headings that run into a procedure's title, such as everything before "Permit" in
	// "I. SECTOR: LAND 1. Permit".
	titleHeadings = pattern(`^(?:\P{Ll}{12,}|(?:Phần )?[A-EIVX]{1,4}[.:] (?i:lĩnh vực|thủ tục hành chính|tthc|quy trình|danh mục)\D*) \d{1,3}(?:\.\d+)* ?[.)] `)
	// titleCode matches the national procedure codes in a title. titleTime matches a total time limit at the end of a
	// title.
	titleCode = pattern(`(?i)[ –-]*\(?(?:mã [\p{L} ]{0,30}:? ?)?(?:\d\.\d{6}[.\dH]*[,; ]*)+\)?`)
	titleTime = pattern(`(?i)[ .(–-]+(?:tổng )?thời (?:gian|hạn) (?:giải quyết|thực hiện)(?:[^:]{0,20}:| \d).*$`)
)

//i18n:keep vocabulary
var (
	// serial matches a few words followed by a number, such as "Quy trình số 11" (process no. 11).
	serial = pattern(`^(?:\pL+:? ){1,5}\d{1,3}(?:\.\d{1,2})*[.:]?$`)
	// labelledName matches a line that begins with "Tên thủ tục:" (name of procedure) or a similar label.
	labelledName = pattern(`(?i)^tên (?:thủ tục|tthc)[^:]{0,20}: ?\S`)
)

// isSerial reports whether the row only numbers a table, as in "Quy trình số 11" (process no. 11), and does not name
// the procedure.
func (e *entry) isSerial() bool { return serial().MatchString(e.duty) }

// isLabelledName reports whether the row gives a procedure's name after a label, as in "Tên thủ tục: Cấp phép" (Name of
// procedure: Licensing).
func (e *entry) isLabelledName() bool { return labelledName().MatchString(e.duty) }

// nationalCode matches a procedure's code in Viet Nam's national database, such as "1.000080", without any provincial
// suffix.
var nationalCode = pattern(`\b\d\.\d{6}\b`)

// plainTitle extracts a procedure's title from a printed title line. It removes section headings, the number, standard
// prefixes, procedure codes and the total time limit. For example, "1. Thủ tục cấp phép (Mã TTHC: 1.000001)" becomes
// "Cấp phép". The result is "" if nothing remains.
func plainTitle(title string) string {
	title = titleHeadings().ReplaceAllString(title, "")
	title = titleCode().ReplaceAllString(title, " ")
	title = titleTime().ReplaceAllString(title, "")
	title = titleLead().ReplaceAllString(unnumbered(title), "")
	title = strings.NewReplacer("“", "", "”", "").Replace(title)
	title = strings.Join(strings.Fields(title), " ")

	letters := []rune(strings.Trim(title, ` .:"`))
	if len(letters) == 0 {
		return ""
	}
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}

// sectorLabel means "Sector: ". It begins the note in an imported procedure's file that records the procedure's sector
// of administration, such as land management.
//
//i18n:keep stored
const sectorLabel = "Lĩnh vực: "

//i18n:keep vocabulary
var (
	// sectorHeading matches a heading that contains "lĩnh vực" (sector), and captures the text after those words.
	sectorHeading = pattern(`^(?:\P{Ll}*|(?i:phần|mục|danh mục|quy trình nội bộ|thủ tục hành chính) .*?)(?i:lĩnh vực) ?:? (.+)`)
	// afterSector matches extra text after a sector's name, such as the number of its procedures.
	afterSector = pattern(`(?i)(?:[(:\d]| (?:thuộc|áp dụng|cấp xã|cấp tỉnh|trên địa bàn)).*`)
)

// sectorIn returns the sector that a heading introduces, or "" if the row is not such a heading. For example, "I. LĨNH
// VỰC ĐẤT ĐAI" (sector: land) gives "Đất đai".
func sectorIn(e *entry) string {
	text := unnumbered(e.duty)
	// A title row may have section headings in front of the procedure's name. Search only those headings, because the
	// name may also contain "lĩnh vực" (sector).
	if e.Kind == KindTitle && !begins(words(text), "linh vuc") {
		text = titleHeadings().FindString(e.duty)
	}
	match := sectorHeading().FindStringSubmatch(text)
	if match == nil || e.isWork() {
		return ""
	}

	sector := strings.Trim(afterSector().ReplaceAllString(match[1], ""), " .,;)-–")
	if sector == strings.ToUpper(sector) {
		sector = strings.ToLower(sector)
	}
	return i18n.Capitalise(sector)
}

// titles returns the enclosing title rows, outermost first, followed by the table's own title row. It returns nil if
// the table has no title.
func (t *table) titles() []*entry {
	if !t.hasTitle() {
		return nil
	}
	return slices.Concat(t.parents, []*entry{t.title})
}

// fullTitle returns the title of the table's procedure. If the table is nested under other titles, the result begins
// with those titles, as in "Building permit. Renewal". A table without a title gets a Vietnamese placeholder that means
// "unnamed procedure".
func (t *table) fullTitle() string {
	var parts []string
	for _, title := range t.titles() {
		if plain := plainTitle(title.duty); plain != "" {
			parts = append(parts, plain)
		}
	}
	//i18n:keep stored
	return cmp.Or(strings.Join(parts, ". "), "Thủ tục chưa có tên")
}

// codes returns the national codes of the table's procedure, such as "1.000080". It searches the title and the rows
// before the first step. If they have no code, it uses the nearest enclosing title that has one.
func (t *table) codes() []string {
	first, _ := t.stepSpan()
	codes := codesIn(slices.Concat([]*entry{t.title}, t.rows[:first]))
	for i := len(t.parents) - 1; i >= 0 && len(codes) == 0; i-- {
		codes = codesIn(t.parents[i : i+1])
	}
	return codes
}

// maxCodes limits the number of procedure codes that are collected for one table. No real table is shared by so many
// procedures.
const maxCodes = 100

// codesIn returns the national procedure codes, such as "1.000080", that appear in the rows. It reads only the first
// maxCodes occurrences. The result is sorted and has no duplicates.
func codesIn(rows []*entry) (codes []string) {
	for _, e := range rows {
		codes = append(codes, nationalCode().FindAllString(strings.Join(e.Cells, " "), maxCodes-len(codes))...)
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// NameOf converts the first words of a title into an ASCII name for a procedure. For example, "Cấp phép" becomes
// "cap-phep". The name has at most 44 characters and begins with a letter. NameOf returns "" if the title has no usable
// word.
func NameOf(title string) string {
	var name string
	for w := range strings.FieldsSeq(words(title)) {
		if len(name)+len(w) > 44 {
			break
		}
		if isAlphanumeric(w) && (name != "" || w[0] > '9') {
			name += "-" + w
		}
	}
	return strings.TrimPrefix(name, "-")
}

// procedureName returns a name for a new procedure, made from its title and its first national code. For example, "Cấp
// phép" with the code "1.000080" becomes "cap-phep-1-000080". The name may not be unique.
func procedureName(title string, codes []string) string {
	name := cmp.Or(NameOf(title), "thu-tuc")
	if len(codes) > 0 {
		name += "-" + strings.Replace(nationalCode().FindString(codes[0]), ".", "-", 1)
	}
	return name
}

//i18n:keep vocabulary
var (
	// decisionLead matches the words that people type before a decision's number, such as "Quyết định số" (Decision
	// no.).
	decisionLead = pattern(`(?i)^(?:quyết định )?(?:số:? )?`)
	// decisionNumber matches the line "attached to Decision ..." in an annex. It captures the decision's number, day,
	// month and year.
	decisionNumber = pattern(`(?i)kèm theo quyết định(?: số)?:? ?(\d+ ?(?:/\d{4})?/ ?QĐ-[\pL.-]*\pL)(?:,? ngày (\d\d?)(?:/| tháng )(\d\d?)(?:/| năm )(\d{4}))?`)
	// otherCitation matches the rest of a paragraph that cites only other decisions: a legal ground ("Căn cứ …"), a
	// proposal ("Theo đề nghị …"), or an article, which calls its own decision "Quyết định này" (this Decision).
	otherCitation = pattern(`(?is)(?:căn cứ|theo đề nghị|^điều \d).*`)
)

// findDecision returns the number and date of the official decision to which the document is attached, such as
// "15/QĐ-UBND ngày 05/01/2027". It searches only the rows above the first table heading. The date is omitted if the
// document gives none, and the result is "" if no decision is found.
func findDecision(entries []*entry) string {
	for _, e := range entries {
		if e.heading != nil {
			break
		}
		if decision := decisionIn(otherCitation().ReplaceAllString(e.duty, "")); decision != "" {
			return decision
		}
	}
	return ""
}

// decisionIn is like [findDecision], but searches one text.
func decisionIn(text string) string {
	match := decisionNumber().FindStringSubmatch(text)
	if match == nil {
		return ""
	}

	number := strings.ReplaceAll(match[1], " ", "")
	if hasDate := match[2] != ""; hasDate {
		//i18n:keep stored
		number += fmt.Sprintf(" ngày %02s/%02s/%s", match[2], match[3], match[4])
	}
	return number
}
