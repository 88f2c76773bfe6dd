package listfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/cmd/internal/today"
)

//i18n:keep vocabulary
var (
	// codeText matches what can identify a case, unlike a placeholder such as "-", "N/A" or "chưa có".
	codeText = regexp.MustCompile(`\d|^[A-Z]{2}\S*$`)
	// totalLabel matches the label of a total.
	totalLabel = regexp.MustCompile(`(?i)^(?:tổng|cộng)\b`)
	// dateText matches a date as a table has it, even an impossible one, but not the words above a signature.
	dateText = regexp.MustCompile(`^(?:[\d:]+ )?\d+[/.-]\d\d?[/.-]\d+`)
	// unsplitRow matches a row that has come as one cell, because of a stray quote or another separator.
	unsplitRow = regexp.MustCompile(`\pL.*[,;\t]\d+[/.-]\d\d?[/.-]\d[\d :]*[,;\t]`)
	wordText   = regexp.MustCompile(`\pL\pL`)
)

// codeOf returns the code of the case in a row under a header, or "" if the row is no case or has no code.
//
// An official code proves that its row is a case. A code of any other form could also be a subheading, a count or a
// signature, so the rest of its row decides.
func (r *parser) codeOf(cells []string) string {
	if r.isMisaligned(cells) {
		return ""
	}

	code := r.layout.value(cells, Code)
	// Any words that follow an official code are dropped, as in "H1.2-261201-0001 - Số phiếu: 12".
	if first, _, _ := strings.Cut(code, " "); today.IsOfficialCode(first) {
		return first
	}

	// Beside an official code, a plain number is more likely that of the row, which changes from day to day.
	if isNumber(code) && slices.ContainsFunc(cells, today.IsOfficialCode) {
		return ""
	}
	if codeText.MatchString(code) && r.describesCase(cells) {
		return code
	}
	return ""
}

// isMisaligned reports whether the values of a row are evidently not under their headings.
func (r *parser) isMisaligned(cells []string) bool {
	return slices.ContainsFunc(cells, unsplitRow.MatchString) || dateText.MatchString(r.layout.value(cells, Officer))
}

// describesCase reports whether a row under a header has the dates or the status of a case.
func (r *parser) describesCase(cells []string) bool {
	code := r.layout.value(cells, Code)
	if countFilled(cells) < 2 || totalLabel.MatchString(code) {
		return false
	}

	hasDigits := strings.ContainsAny(code, "0123456789")
	hasStatus := wordText.MatchString(r.layout.value(cells, Status))
	for _, meaning := range []Meaning{Due, Received, Filed, Ended} {
		text := r.layout.value(cells, meaning)
		date, ok := r.date(text)
		// A signature has a date in words, and a sum of fees can look like a spreadsheet's date. Their rows have little
		// else.
		isAmongFacts := hasDigits || hasStatus || countFilled(cells) > 2
		if dateText.MatchString(text) || (ok && !date.IsZero() && isAmongFacts) {
			return true
		}
	}

	// A table of statistics can have statuses too, but it counts cases where a list has its codes or due dates.
	_, hasDueColumn := r.layout.at[Due]
	isStatistic := isNumber(r.layout.value(cells, Due)) || (isNumber(code) && !hasDueColumn)
	return hasDigits && hasStatus && !isStatistic
}

// checkMissedCase looks for signs that a row under a header is a case, although codeOf has found no code. If the file
// turns out to have no case, parse rejects it for the signs in r.codeHeading and r.notCodes.
func (r *parser) checkMissedCase(sheet *officefile.Sheet, row officefile.Row) {
	// A code under another heading lets parse suggest that column. A cell beyond the header has no heading to suggest.
	column := slices.IndexFunc(row.Cells, today.IsOfficialCode)
	if column >= 0 && column < len(r.layout.columns) {
		r.codeHeading = r.layout.columns[column].Heading
		r.notCodes = true // so that the file is rejected even if that heading is empty
	}

	switch {
	case column >= 0 || r.isMisaligned(row.Cells) || r.describesCase(row.Cells):
		r.skipRow(sheet, row)
	case isNumber(r.layout.value(row.Cells, Code)): // the column counts cases, as in a table of statistics
		r.notCodes = true
	}
}

// skipRow records a row that seems to be a case, but cannot be read as one.
func (r *parser) skipRow(sheet *officefile.Sheet, row officefile.Row) {
	r.seen.rows++ // a total that the file states includes it

	line := strconv.Itoa(row.Line)
	if sheet.Name != "" {
		line += " («" + officefile.Clean(sheet.Name) + "»)"
	}
	r.seen.skipped = append(r.seen.skipped, line)
}

func isNumber(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// countFilled counts the cells that are not blank.
func countFilled(cells []string) (n int) {
	for _, text := range cells {
		if strings.TrimSpace(text) != "" {
			n++
		}
	}
	return n
}
