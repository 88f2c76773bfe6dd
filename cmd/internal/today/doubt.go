package today

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Doubt is a reason to doubt a list, or some of its rows.
type Doubt struct {
	// Kind says what is in doubt, and so which conclusions are withheld.
	Kind DoubtKind `json:"kind"`
	// Codes are the cases concerned, sorted. It is empty if the doubt is about the whole list or a skipped row.
	Codes []string `json:"codes,omitempty"`
	// Message says what was seen and what to do, without the codes.
	Message i18n.Text `json:"message"`
}

// DoubtKind says what a doubt is about.
type DoubtKind string

// The kinds of doubt. No unit or officer is named as late for a case that a doubt concerns.
const (
	// DoubtList is about the whole list: it is incomplete, or of another day. A case that it lacks is not
	// closed.
	DoubtList DoubtKind = "list"
	// DoubtSkipped is about rows or files that were not read, and may hold overdue cases. A case that the list seems to
	// lack may be among them, so it is not closed.
	DoubtSkipped DoubtKind = "skipped"
	// DoubtDue is about the due date of some cases, or whether it runs. They are neither late nor due.
	DoubtDue DoubtKind = "due"
	// DoubtHolder is about who has some cases.
	DoubtHolder DoubtKind = "holder"
)

// Thresholds beyond which a correct list is unlikely.
const (
	minRepeated = 10  // open cases of which none changes in a working day
	minLost     = 5   // open cases that leave the list at once, being more than half
	maxLostDays = 2   // working days between two lists that count as "at once"
	maxIdleDays = 90  // days before a list's date in which no case was received or ended
	maxDueJump  = 180 // days by which a due date moves between two lists
)

// DoubtsList reports whether today's list is doubted as a whole.
func (m *Report) DoubtsList() bool {
	return slices.ContainsFunc(m.Doubts, func(d Doubt) bool { return d.Kind == DoubtList })
}

// hasSkippedRows reports whether some rows of today's list were not read.
func (m *Report) hasSkippedRows() bool {
	return slices.ContainsFunc(m.Doubts, func(d Doubt) bool { return d.Kind == DoubtSkipped })
}

// mayMissDueCases reports whether a case may be overdue or due although the report does not list it as such.
func (m *Report) mayMissDueCases() bool {
	return slices.ContainsFunc(m.Doubts, func(d Doubt) bool { return d.Kind != DoubtHolder })
}

// DoubtsAbout returns the doubts that concern a case, including the doubts about the whole list.
func (m *Report) DoubtsAbout(code string) (all []Doubt) {
	for _, d := range m.Doubts {
		if _, named := slices.BinarySearch(d.Codes, code); named || d.Kind == DoubtList {
			all = append(all, d)
		}
	}
	return all
}

// findDoubts checks today's lists against themselves and against the earlier ones. Doubts about a
// whole list come first.
func (m *Report) findDoubts(lists []List) {
	var today []List
	for _, list := range lists {
		if list.Day == m.latestDay() {
			today = append(today, list)
		}
	}

	for _, list := range today {
		for _, doubt := range slices.Concat(list.Doubts, list.checkDay(), list.checkDues()) {
			// DoubtsAbout finds a code by binary search.
			doubt.Codes = slices.Compact(slices.Sorted(slices.Values(doubt.Codes)))
			if len(today) > 1 { // the reader must know which of the day's files to check
				doubt.Message = i18n.T("%s: %s", path.Base(list.File), doubt.Message)
			}
			m.Doubts = append(m.Doubts, doubt)
		}
	}
	for i := range today {
		for j := range i {
			m.checkFiles(&today[j], &today[i])
		}
	}

	if len(m.Days) > 1 {
		m.checkRepeated()
		m.checkLost()
	}
	m.checkChanges() // last, because it skips the cases whose due date is already doubted

	rank := map[DoubtKind]int{DoubtList: -3, DoubtSkipped: -2, DoubtDue: -1}
	slices.SortStableFunc(m.Doubts, func(a, b Doubt) int { return cmp.Compare(rank[a.Kind], rank[b.Kind]) })
}

// Disagreement returns what two rows of one code leave in doubt if it is not known which is the later: [DoubtDue] if
// they differ on the due date or on whether the clock runs, [DoubtHolder] if only on who has the case, and otherwise
// "". It also returns "" if neither row is in progress.
func (d *Case) Disagreement(other *Case) DoubtKind {
	switch {
	case d.Condition != InProgress && other.Condition != InProgress:
	case d.Condition != other.Condition || d.Due != other.Due:
		return DoubtDue
	case d.Unit != other.Unit || d.Officer != other.Officer:
		return DoubtHolder
	}
	return ""
}

// checkFiles doubts the cases on which two files of one day disagree, because their names do not prove which is the
// later export. A case that has ended according to the row that counts needs no such proof, because an end normally
// comes last, and the case is then reported as neither overdue nor due.
func (m *Report) checkFiles(first, second *List) {
	firstRows := map[string]*Case{}
	for i := range first.Cases {
		firstRows[first.Cases[i].Code] = &first.Cases[i]
	}

	disputed := map[DoubtKind][]string{}
	for i := range second.Cases {
		row := &second.Cases[i]
		// The row that counts is that of the last file which has the case. If that is a third file, its row is compared
		// with these two in other calls.
		if other := firstRows[row.Code]; other != nil && m.Latest(row.Code) == row && row.Condition.IsOpen() {
			kind := row.Disagreement(other)
			disputed[kind] = append(disputed[kind], row.Code)
		}
	}

	// Rows that leave nothing in doubt were filed under the kind "", which is left out here.
	for _, kind := range []DoubtKind{DoubtDue, DoubtHolder} {
		codes := disputed[kind]
		if len(codes) == 0 {
			continue
		}
		slices.Sort(codes)

		about := i18n.T("the due date or the status")
		if kind == DoubtHolder {
			about = i18n.T("who has a case")
		}
		message := i18n.T("Two files of one day, «%s» and «%s», disagree on %s. Replace the older with the newer, under the same name.",
			path.Base(first.File), path.Base(second.File), about)
		m.Doubts = append(m.Doubts, Doubt{Kind: kind, Codes: codes, Message: message})
	}
}

// written returns a date as lists write it: 17/12/2026.
func written(d calendar.Date) string {
	year, month, day := d.Civil()
	return fmt.Sprintf("%02d/%02d/%d", day, month, year)
}

// filedOn returns the day of filing that an official code contains, or 0.
func filedOn(code string) calendar.Date {
	number := Number(code)
	if number == code { // the digits of any other code may look like a date by chance
		return 0
	}

	digits, _, _ := strings.Cut(number, "-")
	t, err := time.Parse("20060102", "20"+digits)
	if err != nil {
		return 0
	}
	return calendar.DateOf(t.Date())
}

// earliestDue returns the day before which a case cannot be due.
func (d *Case) earliestDue() calendar.Date { return max(filedOn(d.Code), d.Received.Date) }

// Swapped returns the date with day and month exchanged, and whether that is another valid date.
func (m Moment) Swapped() (calendar.Date, bool) {
	year, month, day := m.Date.Civil()
	return calendar.DateOf(year, time.Month(day), int(month)), !m.IsZero() && day <= 12 && day != int(month)
}

// checkDay doubts a list whose cases do not fit its date.
func (l *List) checkDay() []Doubt {
	var lastFiled, lastActive calendar.Date
	for i := range l.Cases {
		row := &l.Cases[i]
		lastFiled = max(lastFiled, filedOn(row.Code))
		lastActive = max(lastActive, row.earliestDue(), row.Ended.Date)
	}

	// lastActive is 0 if no row shows when its case was filed, received or ended. A list of one or two cases is too
	// short to be judged by their age.
	switch {
	case lastFiled > l.Day:
		message := i18n.T("The list is dated %s but has a case filed on %s. Correct the date in the file's name.",
			written(l.Day), written(lastFiled))
		return []Doubt{{Kind: DoubtList, Message: message}}
	case lastActive != 0 && l.Day-lastActive > maxIdleDays && len(l.Cases) > 2:
		message := i18n.T("The list is dated %s but shows nothing after %s. Check the date in the file's name.",
			written(l.Day), written(lastActive))
		return []Doubt{{Kind: DoubtList, Message: message}}
	}
	return nil
}

// checkDues doubts the due dates of cases in progress that lie before the filing or the receipt. If exchanging day and
// month would fix several of them, it also doubts those that are plausible both ways. It skips the cases that the
// list's own doubts about due dates already name.
func (l *List) checkDues() []Doubt {
	alreadyDoubted := map[string]bool{}
	for _, doubt := range l.Doubts {
		if !isAboutDue(doubt) {
			continue
		}
		for _, code := range doubt.Codes {
			alreadyDoubted[code] = true
		}
	}

	var tooEarly, ambiguous []string
	fixedBySwap := 0
	for i := range l.Cases {
		row := &l.Cases[i]
		// Only a case in progress has a due date that runs. One that is doubted already needs no second message.
		if row.Condition != InProgress || row.Due.IsZero() || alreadyDoubted[row.Code] {
			continue
		}

		swapped, canSwap := row.Due.Swapped()
		swapFits := canSwap && swapped >= row.earliestDue()
		// Comparing with Received also catches a due time that is earlier on the day of the receipt.
		switch {
		case row.Due.Date < row.earliestDue() || row.Received.After(row.Due):
			tooEarly = append(tooEarly, row.Code)
			if swapFits {
				fixedBySwap++
			}
		case swapFits: // the date is plausible both ways
			ambiguous = append(ambiguous, row.Code)
		}
	}

	// One date that a swap would fix may be a typing error. Several point to a spreadsheet, which would have swapped
	// the other dates of the file too.
	switch {
	case fixedBySwap > 1:
		return []Doubt{SwappedDates(append(tooEarly, ambiguous...))}
	case len(tooEarly) > 0:
		message := i18n.T("The due date is before the date of receipt. Look the due date up in the official system.")
		return []Doubt{{Kind: DoubtDue, Codes: tooEarly, Message: message}}
	}
	return nil
}

// SwappedDates returns the doubt about due dates in which a spreadsheet has exchanged day and month.
func SwappedDates(codes []string) Doubt {
	return Doubt{DoubtDue, codes, i18n.T("Day and month seem swapped in the due dates, as when a spreadsheet with US settings saves the file. Export the list again and do not save over it.")}
}

// checkRepeated doubts a list that is an earlier one under a new date.
func (m *Report) checkRepeated() {
	today := m.latestDay()
	rows := map[calendar.Date]int{}
	sameAsToday := map[calendar.Date]int{}
	open := 0
	for _, snapshots := range m.cases {
		last := snapshots[len(snapshots)-1]
		if last.Day == today && last.Condition.IsOpen() {
			open++
		}
		for _, snapshot := range snapshots {
			rows[snapshot.Day]++
			if last.Day == today && *snapshot.Case == *last.Case {
				sameAsToday[snapshot.Day]++
			}
		}
	}

	// A correct list can stay the same if it has few open cases, or if no working day has passed.
	if open < minRepeated {
		return
	}
	for _, day := range slices.Sorted(maps.Keys(sameAsToday)) {
		// The equal rows must make up both lists. Otherwise a case has left, arrived or changed in between.
		isIdentical := sameAsToday[day] == rows[day] && sameAsToday[day] == rows[today]
		// Lists are made in the morning, so the earlier day counts as passed and today does not. That also keeps today's
		// list from matching itself.
		if isIdentical && m.workingDays(day-1, today-1) > 0 {
			message := i18n.T("The list is the same as that of %s, row for row. Export a new one.", written(day))
			m.Doubts = append(m.Doubts, Doubt{Kind: DoubtList, Message: message})
			return
		}
	}
}

// checkLost doubts a list that lacks most of the cases that were open on the previous list. A few cases, or cases lost
// over more than maxLostDays working days, raise no doubt, because they may simply have ended.
func (m *Report) checkLost() {
	previous := m.Days[len(m.Days)-2]
	var open, lost int
	for _, snapshots := range m.cases {
		// Only today's snapshot can follow that of the previous list.
		lastTwo := snapshots[max(0, len(snapshots)-2):]
		wasOpen := slices.ContainsFunc(lastTwo, func(s Snapshot) bool { return s.Day == previous && s.Condition.IsOpen() })
		if !wasOpen {
			continue
		}

		open++
		if snapshots[len(snapshots)-1].Day == previous {
			lost++
		}
	}

	lostMost := lost >= minLost && 2*lost > open
	if lostMost && m.workingDays(previous, m.latestDay()) <= maxLostDays {
		message := i18n.T("The list lacks %d of the %d cases that were open on %s. Export it again with all pages and no filter.",
			lost, open, written(previous))
		m.Doubts = append(m.Doubts, Doubt{Kind: DoubtList, Message: message})
	}
}

// checkChanges doubts the due dates of today's cases in progress, unless they are doubted already: a past one if the
// case seems to have ended, and one that has jumped since the case was last listed.
func (m *Report) checkChanges() {
	var jumped, reopened []string
	for _, snapshots := range m.cases {
		now := snapshots[len(snapshots)-1]
		hasRunningDue := now.Day == m.latestDay() && now.Condition == InProgress && !now.Due.IsZero()
		if !hasRunningDue || slices.ContainsFunc(m.DoubtsAbout(now.Code), isAboutDue) {
			continue
		}

		wasListed := len(snapshots) > 1
		wasSettled := wasListed && snapshots[len(snapshots)-2].Condition == Settled
		seemsEnded := !now.Ended.IsZero() || wasSettled
		// If a case seems to have ended, its status may merely be stale. That matters once its due date is past, because it
		// would then be reported as overdue.
		switch {
		case seemsEnded && m.isPast(now.Due):
			reopened = append(reopened, now.Code)
		case wasListed && m.hasDueJumped(snapshots):
			jumped = append(jumped, now.Code)
		}
	}

	if len(reopened) > 0 {
		message := i18n.T("Has an end date or ended on an earlier list, but is shown as open and past due. Look it up in the official system.")
		m.Doubts = append(m.Doubts, Doubt{Kind: DoubtDue, Codes: reopened, Message: message})
	}
	if len(jumped) > 0 {
		message := i18n.T("The due date has jumped since the previous list. Look the due date up in the official system.")
		m.Doubts = append(m.Doubts, Doubt{Kind: DoubtDue, Codes: jumped, Message: message})
	}
}

func isAboutDue(d Doubt) bool { return d.Kind == DoubtDue }

// hasDueJumped reports whether a due date has changed as no extension would change it: into the past, by more than
// maxDueJump days forward, or by an exchange of day and month. A due date that an earlier list confirms has not jumped.
func (m *Report) hasDueJumped(snapshots []Snapshot) bool {
	now := snapshots[len(snapshots)-1]
	earlier := snapshots[:len(snapshots)-1]
	before := earlier[len(earlier)-1]

	// A due date that was missing or impossible is nothing to compare with.
	if before.Due.IsZero() || before.Due.Date < before.earliestDue() {
		return false
	}
	if slices.ContainsFunc(earlier, func(s Snapshot) bool { return s.Due.Date == now.Due.Date }) {
		return false
	}

	swapped, canSwap := before.Due.Swapped()
	isSwapped := canSwap && swapped == now.Due.Date
	isMuchLater := now.Due.Date-before.Due.Date > maxDueJump
	if isSwapped || isMuchLater {
		return true
	}
	// Any other change is suspect only if it makes the case overdue, which it was not by the former date.
	return m.isPast(now.Due) && !m.isPast(before.Due)
}
