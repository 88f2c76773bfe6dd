package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file makes the title, the codes and the name of a procedure, and finds the number of the decision.

//i18n:keep vocabulary
var (
	// titleLead matches the words that every title of an annex begins with.
	titleLead = pattern(`(?i)^(?:quy trình[^:“"]{0,70}: ?|tên (?:thủ tục|tthc)[^:]{0,20}: ?)?[“"]?(?:thủ tục:? )?`)
	// titleHeadings matches the headings of parts and fields that stand before a numbered title, in the same paragraph.
	titleHeadings = pattern(`^(?:\P{Ll}{12,}|(?:Phần )?[A-EIVX]{1,4}[.:] (?i:lĩnh vực|thủ tục hành chính|tthc|quy trình|danh mục)\D*) \d{1,3}(?:\.\d+)* ?[.)] `)
	// titleCode matches the codes in a title, and titleTime the total at its end.
	titleCode = pattern(`(?i)[ –-]*\(?(?:mã [\p{L} ]{0,30}:? ?)?(?:\d\.\d{6}[.\dH]*[,; ]*)+\)?`)
	titleTime = pattern(`(?i)[ .(–-]+(?:tổng )?thời (?:gian|hạn) (?:giải quyết|thực hiện)(?:[^:]{0,20}:| \d).*$`)
)

//i18n:keep vocabulary
var (
	// serial matches a line of a few words and a number, such as "Quy trình số 11".
	serial = pattern(`^(?:\pL+:? ){1,5}\d{1,3}(?:\.\d{1,2})*[.:]?$`)
	// labelledName matches a line that says it gives the name of the procedure.
	labelledName = pattern(`(?i)^tên (?:thủ tục|tthc)[^:]{0,20}: ?\S`)
)

// isSerial reports whether a line seems only to number its table.
func (e *entry) isSerial() bool { return serial().MatchString(e.duty) }

// isLabelledName reports whether a line reads like "Tên thủ tục: Cấp phép".
func (e *entry) isLabelledName() bool { return labelledName().MatchString(e.duty) }

// nationalCode matches the code of a procedure, without a province's suffix.
var nationalCode = pattern(`\b\d\.\d{6}\b`)

// plainTitle returns a title without the headings before it, and without its number, codes and total.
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

// sectorLabel begins the note in which a procedure's kept rows have its sector.
//
//i18n:keep stored
const sectorLabel = "Lĩnh vực: "

//i18n:keep vocabulary
var (
	// sectorHeading matches a heading that names a sector, and captures the rest of it.
	sectorHeading = pattern(`^(?:\P{Ll}*|(?i:phần|mục|danh mục|quy trình nội bộ|thủ tục hành chính) .*?)(?i:lĩnh vực) ?:? (.+)`)
	// afterSector matches what may follow the name of the sector, such as the number of its procedures.
	afterSector = pattern(`(?i)(?:[(:\d]| (?:thuộc|áp dụng|cấp xã|cấp tỉnh|trên địa bàn)).*`)
)

// sectorIn returns the sector that a row names as a heading, or "".
func sectorIn(e *entry) string {
	text := unnumbered(e.duty)
	// The name of a procedure may speak of a sector too, so only the headings before it count.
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

// titles returns the rows of the table's parents and of its own title.
func (t *table) titles() []*entry {
	if !t.hasTitle() {
		return nil
	}
	return slices.Concat(t.parents, []*entry{t.title})
}

// fullTitle returns the title of the procedure, after those of which it is a case.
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

// codes returns the national codes in the title and in the lines under it, or else those of the nearest parent that
// has any.
func (t *table) codes() []string {
	first, _ := t.stepSpan()
	codes := codesIn(slices.Concat([]*entry{t.title}, t.rows[:first]))
	for i := len(t.parents) - 1; i >= 0 && len(codes) == 0; i-- {
		codes = codesIn(t.parents[i : i+1])
	}
	return codes
}

// maxCodes is above the number of procedures that share one table.
const maxCodes = 100

// codesIn returns the different national codes in some rows, in ascending order.
func codesIn(rows []*entry) (codes []string) {
	for _, e := range rows {
		codes = append(codes, nationalCode().FindAllString(strings.Join(e.Cells, " "), maxCodes-len(codes))...)
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// NameOf returns a name for a procedure from the first words of its title, such as "cap-phep", or ""
// if no word is in Latin letters.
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

// procedureName returns the first words of the title, and the code if there is one.
func procedureName(title string, codes []string) string {
	name := cmp.Or(NameOf(title), "thu-tuc")
	if len(codes) > 0 {
		name += "-" + strings.Replace(nationalCode().FindString(codes[0]), ".", "-", 1)
	}
	return name
}

//i18n:keep vocabulary
var (
	// decisionLead matches the words that people type before the number of a decision.
	decisionLead = pattern(`(?i)^(?:quyết định )?(?:số:? )?`)
	// decisionNumber matches the line with which an annex names its decision, and captures the number and the date.
	decisionNumber = pattern(`(?i)kèm theo quyết định(?: số)?:? ?(\d+ ?(?:/\d{4})?/ ?QĐ-[\pL.-]*\pL)(?:,? ngày (\d\d?)(?:/| tháng )(\d\d?)(?:/| năm )(\d{4}))?`)
)

// findDecision returns the number and date of the decision that an annex names above its first heading, or "".
func findDecision(entries []*entry) string {
	for _, e := range entries {
		if e.heading != nil {
			break
		}
		match := decisionNumber().FindStringSubmatch(e.duty)
		if match == nil {
			continue
		}

		number := strings.ReplaceAll(match[1], " ", "")
		if hasDate := match[2] != ""; hasDate {
			//i18n:keep stored
			number += fmt.Sprintf(" ngày %02s/%02s/%s", match[2], match[3], match[4])
		}
		return number
	}
	return ""
}
