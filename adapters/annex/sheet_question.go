package annex

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// This file reads the time limits of a catalogue sheet, and asks the user about those that are doubtful. Unlike an
// annex, a list has no steps whose sum could confirm a guess, so a guess is never imported without an answer.

// errUnanswered means that a row cannot become a procedure until the user has answered a question about it.
var errUnanswered = errors.New("the row has an open question")

// listedLimit is the time limit of one row in a catalogue sheet.
type listedLimit struct {
	printed string // the cell as the list prints it
	// within is the limit to import, in the syntax of procedure files. It is "" if the row gives no limit, or if the
	// question is open.
	within   string
	question i18n.Text // zero if the printed cell is clear
	answer   string    // what the user wrote, or else the importer's proposal, if there is one
}

func (l listedLimit) isOpen() bool { return !l.question.IsZero() && l.within == "" }

// equals reports whether total is the limit to import. It ignores leading zeros, so "05 ngày" equals "5 ngày".
func (l listedLimit) equals(total string) bool {
	return strings.TrimLeft(l.within, "0") == strings.TrimLeft(total, "0")
}

// limit reads the row's time limit. An answer in the worksheet overrides the printed cell, once the row is checked.
//
//i18n:keep sample
func (r *listedRow) limit() listedLimit {
	printed := r.text(limitColumn)
	answer := r.text(answerColumn)
	proposal, question := proposeLimit(printed, unitOfHeading(r.table.heading(limitColumn)))
	switch {
	case answer == "" && question.IsZero():
		return listedLimit{printed: printed, within: proposal}
	case answer == "":
		return listedLimit{printed: printed, question: question, answer: proposal}
	case question.IsZero():
		question = i18n.T("The worksheet gives a time limit in place of the printed one. Does it apply?")
	}

	found := listedLimit{printed: printed, question: question, answer: answer}
	switch within := parseAnswer(answer); {
	case within == "":
		found.question = i18n.T("%v The answer “%s” is not one time limit with its unit; write it like “5 ngày làm việc” or “5 ngày làm việc, giờ chốt 15:00”.", question, shorten(answer, 120))
	case r.isChecked:
		found.within = within
	}
	return found
}

// parseAnswer returns the limit that the user's answer states, or "" if the answer is unclear. An answer in the syntax
// of procedure files means what it would mean there, so "24 giờ" counts nights and days off.
func parseAnswer(answer string) string {
	answer = strings.ToLower(answer)
	if _, err := calendar.ParseLimit(answer); err == nil {
		return answer
	}
	if within, question := proposeLimit(answer, ""); question.IsZero() {
		return within
	}
	return ""
}

// proposeLimit returns the time limit in cell, in the syntax of procedure files, or "" unless cell has exactly one.
// unit is the unit that the column's heading states, or "". The question is zero if the cell is empty, or leaves no
// doubt.
//
//i18n:keep sample
func proposeLimit(cell, unit string) (proposal string, question i18n.Text) {
	if cell == "" {
		return "", i18n.Text{}
	}
	if err := officefile.CheckCells(cell); err != nil {
		return "", i18n.T("The time limit was not read: %v. Which limit applies?", i18n.ErrorText(err))
	}
	excerpt := shorten(cell, 600)
	found := earliestLimit(cell, unit)
	if found.isZero() {
		return "", i18n.T("“%s” states no time limit with its unit. Which limit applies? Write it like “5 ngày làm việc”.", excerpt)
	}

	likely, isUnitSure := likelyUnit(found, cell, unit)
	proposal, rest := withCutOff(likely, cell)
	isAlone := found == cmp.Or(sameDayLimit(cell), oneAmount(cell, unit)) && unreadWords(rest, found) == ""
	switch {
	case !isAlone && hasOtherLimit(cell, found):
		return "", i18n.T("“%s” states several time limits. Which limit applies to the whole procedure? Write it like “5 ngày làm việc”.", excerpt)
	case !isAlone:
		question = i18n.T("“%s” says more than a time limit. Does the limit apply to the whole procedure? The other words are not imported.", excerpt)
	case !isUnitSure || bareNumber().MatchString(cell):
		question = i18n.T("Does “%s” count only working time? If so, the limit must end in “làm việc”; otherwise it also counts nights and days off.", excerpt)
	}
	return proposal, question
}

//i18n:keep vocabulary
var (
	// bracketedNumber matches the digits in "mười lăm (15) ngày".
	bracketedNumber = pattern(`\((\d+)\) ?(ngày|giờ|phút|tuần|tháng|năm)`)
	// spelledAmount matches a duration that has no digits, such as "mười lăm ngày" (fifteen days).
	spelledAmount = pattern(`(?:^|\PL)(?:một|mốt|hai|ba|bốn|năm|lăm|sáu|bảy|tám|chín|mười|mươi|nửa) ` +
		`(?:ngày|giờ|buổi|tuần|tháng|năm)`)
	nextDay = pattern(`(?:ngày|làm việc) (?:tiếp theo|kế tiếp)|hôm sau`)
)

// hasOtherLimit reports whether cell states a time limit besides found, its earliest. The earliest is then often only a
// stage, as in "5 days to check the papers, and 15 days to decide". A restatement in other units, as in "5 days (40
// hours)", is no other limit.
func hasOtherLimit(cell string, found amount) bool {
	text := inDigits(bracketedNumber().ReplaceAllString(strings.ToLower(cell), "$1 $2"))
	amounts, ok := amountsIn(hoursADay().ReplaceAllString(text, " "), "")
	hasCutOff := strings.HasPrefix(found.unit, sameDay+",") // which explains a mention of the next day
	if !ok || spelledAmount().MatchString(text) || (nextDay().MatchString(text) && !hasCutOff) {
		return true
	}

	isRestated := func(a amount) bool { return a.isInHours() != found.isInHours() && a.minutes() == found.minutes() }
	count := len(slices.DeleteFunc(amounts, isRestated))
	if strings.Contains(text, sameDay) {
		count++
	}
	return count > 1
}

// earliestLimit returns the duration that cell mentions first, or zero if it mentions none. If cell is only a number,
// unit supplies its unit.
func earliestLimit(cell, unit string) amount {
	before, after, saysSameDay := strings.Cut(strings.ToLower(cell), sameDay)
	if saysSameDay && len(totalsIn(before, "")) == 0 {
		return sameDayLimit(sameDay + after)
	}

	// The only digits may be in brackets, as in "mười lăm (15) ngày".
	for _, text := range []string{cell, strings.NewReplacer("(", "", ")", "").Replace(cell)} {
		if totals := totalsIn(text, unit); len(totals) > 0 {
			return totals[0]
		}
	}
	return amount{}
}

// likelyUnit decides whether found, a duration in cell, counts only working time, and reports whether that is certain.
// unit is the unit that the column's heading states, or "". For example:
//
//   - "5 ngày" is five calendar days. If the heading or a bracket says "làm việc", it is probably five working days.
//   - "4 giờ" fits into one day at the office, and is four working hours.
//   - "16 giờ" is probably two working days, and "24 giờ" probably a day and a night.
func likelyUnit(found amount, cell, unit string) (likely amount, isSure bool) {
	inWorkingTime := found.inWorkingTime()
	isBrief := found.isInHours() && found.minutes() <= minutesPerDay
	if found == inWorkingTime || isBrief {
		return inWorkingTime, true
	}

	restatesAsWorking := func(bracket string) bool {
		return has(words(bracket), "lam viec", "lv") && !hasConflictingAmount(bracket, found)
	}
	isSameInWorkingTime := func(other amount) bool { return other.isWorking() && other.minutes() == found.minutes() }
	saysWorking := strings.HasSuffix(unit, working) ||
		slices.ContainsFunc(brackets().FindAllString(cell, -1), restatesAsWorking) ||
		slices.ContainsFunc(allAmounts(cell), isSameInWorkingTime)

	const dayAndNight = 24 * 60
	if saysWorking || (found.isInHours() && found.minutes()%dayAndNight != 0) {
		return inWorkingTime, false
	}
	return found, !found.isInHours()
}

// withhold adds r to the report as a procedure that has no file yet, because a question holds it back. level is "" if
// that question is about the level of government.
func (b *sheetBuilder) withhold(r *sheetRow, level string) {
	b.report.Procedures = append(b.report.Procedures, Procedure{
		Line: r.line, Title: plainTitle(r.title), Level: level, IsWithheld: true,
		TotalIn: map[string]string{}, Steps: []Step{},
	})
}

// askAboutLevel withholds r, whose level of government is unknown. All such rows share one question. Their other
// questions must wait, because the level decides which published procedures a row amends.
func (b *sheetBuilder) askAboutLevel(r *sheetRow) {
	b.withhold(r, "")
	text := i18n.T("The list does not say which level of government handles these procedures. Is it the commune or the province?")
	b.ask(b.open, r, question{code: QuestionLevel, text: text})
}

// askAboutCells withholds r, and asks about its code and its time limit, as far as they are in doubt.
func (b *sheetBuilder) askAboutCells(r *sheetRow) {
	b.withhold(r, b.level)
	if !r.hasCode() {
		text := i18n.T("What is the national code of “%s”? Write all its digits, like 1.000080.", shorten(r.title, 120))
		b.ask(b.open, r, question{code: QuestionCode, words: strconv.Itoa(r.index), text: text, answer: r.Code})
	}
	b.askAboutLimit(r)
}

// askAboutLimit adds the question about r's time limit, if there is one, to the open or the answered questions. Rows
// with the same cell and the same answer share a question.
func (b *sheetBuilder) askAboutLimit(r *sheetRow) {
	if r.limit.question.IsZero() {
		return
	}
	b.report.Worksheet.Rows[r.index].setLimit(r.limit.answer, !r.limit.isOpen())

	list := b.answered
	if r.limit.isOpen() {
		list = b.open
	}
	subject := strings.ToLower(r.limit.printed + "\n" + r.limit.answer)
	if officefile.CheckCells(r.limit.printed) != nil { // two cells that show "#REF!" may hide different limits
		subject = strconv.Itoa(r.index)
	}
	b.ask(list, r, question{code: QuestionTime, words: subject, text: r.limit.question, answer: r.limit.answer})
}

// ask adds a question about r to list. r's procedure must be the last in the report.
func (b *sheetBuilder) ask(list *questions, r *sheetRow, found question) {
	found.row = &entry{index: r.index}
	list.add(found, len(b.report.Procedures)-1, b.opts.Lang)
}
