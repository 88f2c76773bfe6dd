package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// This file detects qualifiers: words that change the meaning of a time limit, such as "after the site inspection". The
// importer reads only the duration, so a qualifier would be lost silently. The code below therefore removes all wording
// that is known to be harmless, and asks the user about any words that remain.

// Patterns for the Vietnamese wording around a time limit. They match text that [words] has converted to lower case
// without diacritics.
//
//i18n:keep vocabulary
var (
	// neutralWords matches phrases that do not change a limit, such as "at most" and "from receipt of the application".
	neutralWords = pattern(`\b(?:(?:ke |tinh )?tu (?:ngay|khi) (?:tiep )?nhan (?:duoc |day |du )*ho so(?: day du| va| hop le)*|` +
		`khong qua|toi da|cham nhat|thoi (?:gian|han)|giai quyet|thuc hien|thu tuc(?: hanh chinh)?|tthc|ho so|truong hop nay|` +
		`gio (?:hanh chinh|lam viec)|(?:theo|khong) quy dinh|tuong duong|tong(?: cong| so)?|^cong|\d+ buoc|trong|la|^khong$)\b`)
	// sameDayWords matches the usual wording of a same-day limit, which [sameDayLimit] parses.
	sameDayWords = pattern(`^(?:ngay )?trong ngay(?: lam viec)?(?: tiep nhan(?: ho so| yeu cau)?)?` +
		`(?:(?: neu| truong hop| tiep| nhan| ho so)* sau 1\d ?(?:gio|h)(?: ?[0-5]\d)?(?: ma khong giai quyet duoc ngay)?` +
		`(?: thi| tra ket qua| giai quyet| trong| vao| ngay| lam viec)* (?:tiep theo|hom sau))?`)
	// formerLimit matches an obsolete limit, such as the "10 days reduced to" in "10 days reduced to 7 days".
	formerLimit = pattern(`\d+ (?:ngay|gio)(?: lam viec)? (?:cat )?giam con\b`)
	// uncountedWords matches "not counted", which excludes a step or a wait from the procedure's total time.
	uncountedWords = pattern(`\bkhong tinh(?: vao)?\b`)
	// remarkOnTime matches phrases such as "after 15:00", "excluding" and "extended". They can qualify a limit even if
	// they appear in a separate note.
	remarkOnTime = pattern(`\b(?:(?:sau|truoc) \d+ ?(?:gio|h)|khong (?:tinh|ke|bao gom) |keo dai|tang them)`)
)

// writtenCutOff matches a cut-off time in the syntax of procedure files, such as "giờ chốt 15:00". An application that
// arrives at or after the cut-off counts as arriving on the next working day.
//
//i18n:keep vocabulary
var writtenCutOff = pattern(`giờ chốt \d\d:\d\d`)

// withCutOff formats a procedure's total time limit, together with any cut-off time that the text mentions. An
// application that arrives after the cut-off counts as received on the next working day. For example, the total "5
// ngày" (5 days) and the text "giờ chốt 15:00" (cut-off 15:00) give "5 ngày, giờ chốt 15:00".
//
// The second result is the rest of the text, in lower case, so that the caller can look for other conditions.
func withCutOff(total amount, text string) (within, rest string) {
	text = strings.ToLower(text)
	written := writtenCutOff().FindString(text)
	if written == "" {
		return total.String(), text
	}

	within = total.String() + ", " + written
	if _, err := calendar.ParseLimit(within); err != nil { // only a limit in whole days or months can have a cut-off
		return total.String(), text
	}
	return within, strings.Replace(text, written, "", 1)
}

// unreadWords returns the words of a time limit that the importer did not understand, or "" if it understood
// everything. text is the limit as written, and read is the duration that was parsed from it.
//
// The function removes that duration and harmless phrases such as "at most". For example, "at most 3 days after the
// inspection" leaves "after the inspection". The result is in lower case and has no diacritics.
func unreadWords(text string, read amount) string {
	text = inDigits(hoursADay().ReplaceAllString(text, " "))
	if compound().MatchString(text) || bareNumber().MatchString(text) {
		return ""
	}

	text = amountForm().ReplaceAllStringFunc(text, func(written string) string {
		if firstAmount(written, "").minutes() != read.minutes() {
			return written
		}
		return amountForm().FindStringSubmatch(written)[1] + " " // keep a preceding word such as "sau" (after)
	})
	// The text may start with a bare number whose unit is in the column heading.
	rest := words(strings.TrimPrefix(text, read.number+" "))
	rest = formerLimit().ReplaceAllString(rest, "")
	if strings.HasPrefix(read.unit, sameDay) {
		rest = sameDayWords().ReplaceAllString(rest, "")
	}
	return strings.TrimSpace(neutralWords().ReplaceAllString(rest, ""))
}

// checkQualifier asks the user about extra words in the time limit of a step or a waiting period, as in "3 days after
// the inspection". Such words may change the limit, but are not imported.
//
// A table can have a column of limits for each class of districts, such as remote districts. The class parameter
// selects the column.
func (c *checker) checkQualifier(e *entry, class string) {
	unread := unreadWords(e.times[class], e.limits[class].amount)
	if strings.Trim(uncountedWords().ReplaceAllString(unread, ""), " 0") != "" {
		c.askAboutQualifier(e, e.times[class])
	}
}

// checkTotalQualifiers searches an imported table of steps for words that may change the procedure's total time limit,
// as in "10 days, excluding the public notice period". It asks the user about such words, which would otherwise be
// lost. It checks these texts in order:
//
//   - the time limits in the row that states the total
//   - the remaining text of every row that states the same total
//   - the table's free-text remarks
func (c *checker) checkTotalQualifiers() {
	for _, b := range c.balances {
		_, rest := withCutOff(b.stated, c.totalRow.times[b.class])
		isAsked := b.isRight() && c.totalRow.limits[b.class].isUnclear // checkTotal already asks about this cell
		if !b.stated.isZero() && !isAsked && unreadWords(rest, b.stated) != "" {
			c.askAboutQualifier(c.totalRow, c.totalRow.times[b.class])
		}
	}

	for _, stated := range matching(c.statedTotals(), c.balances[0].stated.minutes()) {
		texts := []string{stated.row.wordsOnTotal()}
		if stated.row != c.totalRow {
			texts = append(texts, stated.row.time())
		}
		for _, text := range texts {
			if unreadWords(text, stated.amount) != "" {
				c.askAboutQualifier(stated.row, text)
			}
		}
	}

	for _, remark := range c.remarks() {
		if remarkOnTime().MatchString(words(remark)) {
			c.askAboutQualifier(c.totalRow, remark)
		}
	}
}

// wordsOnTotal returns the text that accompanies a procedure's total time limit, so that it can be checked for
// conditions such as "excluding the inspection". The receiver must be a row that states the total.
//
// For a title, the result is only the part that gives the time, such as "(5 days)". For any other row, it is the text
// in the columns for the task and the responsible person.
func (e *entry) wordsOnTotal() string {
	if e.Kind != KindTitle {
		return strings.TrimSpace(strings.TrimPrefix(e.duty, e.number+".") + " " + e.actor)
	}

	text := titleCode().ReplaceAllString(e.duty, " ")
	if ending := titleTime().FindString(text); ending != "" {
		return ending
	}
	return strings.Join(filter(brackets().FindAllString(text, -1), amountForm().MatchString), " ")
}

// remarks returns the free text that is left over when a table of steps is imported, so that it can be checked for
// conditions on the time limit. It returns the notes before the first step, the notes after the last step, and the
// cells in unused columns.
func (t *table) remarks() (texts []string) {
	first, last := t.stepSpan()
	for i, e := range t.rows {
		if e.Kind == KindNote && (i < first || i > last) {
			texts = append(texts, e.text())
		}
	}

	for _, e := range t.ownRows() {
		for column, text := range e.Cells {
			if !e.isParagraph() && slices.Contains([]string{"", MeansNothing}, e.heading.columns.Cell(column)) {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

func (c *checker) askAboutQualifier(e *entry, text string) {
	question := i18n.T("The time limit “%s” has extra wording that the imported procedure cannot keep. Does the limit apply without that wording?", shorten(text, 300))
	c.ask(QuestionTime, e, text, question)
}
