package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps the words that qualify a time limit from being dropped. It lists what the import understands, so that
// any other word beside a limit is asked about.

// These patterns match the result of [words].
//
//i18n:keep vocabulary
var (
	// neutralWords say only what holds for every limit.
	neutralWords = pattern(`\b(?:(?:ke |tinh )?tu (?:ngay|khi) (?:tiep )?nhan (?:duoc |day |du )*ho so(?: day du| va| hop le)*|` +
		`khong qua|toi da|cham nhat|thoi (?:gian|han)|giai quyet|thuc hien|thu tuc(?: hanh chinh)?|tthc|ho so|truong hop nay|` +
		`gio (?:hanh chinh|lam viec)|(?:theo|khong) quy dinh|tuong duong|tong(?: cong| so)?|^cong|\d+ buoc|trong|la|^khong$)\b`)
	// sameDayWords are the usual wording of what [sameDayLimit] reads.
	sameDayWords = pattern(`^(?:ngay )?trong ngay(?: lam viec)?(?: tiep nhan(?: ho so| yeu cau)?)?` +
		`(?:(?: neu| truong hop| tiep| nhan| ho so)* sau 1\d ?(?:gio|h)(?: ?[0-5]\d)?(?: ma khong giai quyet duoc ngay)?` +
		`(?: thi| tra ket qua| giai quyet| trong| vao| ngay| lam viec)* (?:tiep theo|hom sau))?`)
	// formerLimit is what a reduction has replaced.
	formerLimit = pattern(`\d+ (?:ngay|gio)(?: lam viec)? (?:cat )?giam con\b`)
	// uncountedWords keep a step or a wait out of the total.
	uncountedWords = pattern(`\bkhong tinh(?: vao)?\b`)
	// remarkOnTime marks a remark that qualifies a limit although it stands apart from it.
	remarkOnTime = pattern(`\b(?:(?:sau|truoc) \d+ ?(?:gio|h)|khong (?:tinh|ke|bao gom) |keo dai|tang them)`)
)

// writtenCutOff matches a cut-off as the procedure language writes it.
//
//i18n:keep vocabulary
var writtenCutOff = pattern(`giờ chốt \d\d:\d\d`)

// withCutOff returns a total with the cut-off that a text gives it, and the text without that.
func withCutOff(total amount, text string) (within, rest string) {
	text = strings.ToLower(text)
	written := writtenCutOff().FindString(text)
	if written == "" {
		return total.String(), text
	}

	within = total.String() + ", " + written
	if _, err := calendar.ParseLimit(within); err != nil { // only whole days and months can have one
		return total.String(), text
	}
	return within, strings.Replace(text, written, "", 1)
}

// unreadWords returns, in the form of [words], what a text says besides the amount that was read from it.
func unreadWords(text string, read amount) string {
	text = inDigits(hoursADay().ReplaceAllString(text, " "))
	if compound().MatchString(text) || bareNumber().MatchString(text) {
		return ""
	}

	text = amountForm().ReplaceAllStringFunc(text, func(written string) string {
		if firstAmount(written, "").minutes() != read.minutes() {
			return written
		}
		return amountForm().FindStringSubmatch(written)[1] + " " // a word such as "sau" (after) is no part of the amount
	})
	rest := words(strings.TrimPrefix(text, read.number+" ")) // the heading may have given the unit
	rest = formerLimit().ReplaceAllString(rest, "")
	if strings.HasPrefix(read.unit, sameDay) {
		rest = sameDayWords().ReplaceAllString(rest, "")
	}
	return strings.TrimSpace(neutralWords().ReplaceAllString(rest, ""))
}

// checkQualifier asks about the time of a step or a wait in a class, if it says more than was read.
func (c *checker) checkQualifier(e *entry, class string) {
	unread := unreadWords(e.times[class], e.limits[class].amount)
	if strings.Trim(uncountedWords().ReplaceAllString(unread, ""), " 0") != "" {
		c.askAboutQualifier(e, e.times[class])
	}
}

// checkTotalQualifiers asks about the words beside each statement of the total, and about remarks on the time.
func (c *checker) checkTotalQualifiers() {
	for _, b := range c.balances {
		_, rest := withCutOff(b.stated, c.totalRow.times[b.class])
		isAsked := b.isRight() && c.totalRow.limits[b.class].isUnclear // by checkTotal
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

// wordsOnTotal returns what a row that states the total says about it outside the columns of times.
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

// remarks returns the notes before and after the steps, and the cells in the columns that are not used.
func (t *table) remarks() (texts []string) {
	first, last := t.stepSpan()
	for i, e := range t.rows {
		if e.Kind == KindNote && (i < first || i > last) {
			texts = append(texts, e.text())
		}
	}

	for _, e := range t.ownRows() {
		for column, text := range e.Cells {
			if !e.isParagraph() && slices.Contains([]string{"", MeansNothing}, e.heading.columns.cell(column)) {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

func (c *checker) askAboutQualifier(e *entry, text string) {
	question := i18n.T("The time limit «%s» has extra wording that the imported procedure cannot keep. Does the limit apply without that wording?", shorten(text, 300))
	c.ask(QuestionTime, e, text, question)
}
