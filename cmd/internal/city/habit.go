package city

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

// habit is a bad working pattern of a whole office, such as doing easy cases first. A habit shows only across many
// cases, so each habit is simulated in a separate district.
//
// The "misconduct" function schedules cases that show the habit, and the "control" function schedules similar but
// lawful work. The detection rule named in "indicator" should report only the former, and blame the unit named in
// "unit".
type habit struct {
	indicator  string
	weeks      int // the length of one period of misconduct or control
	unit       string
	misconduct func(*workload)
	control    func(*workload)
}

var habits = []habit{
	{"easy-first", 4, "van-phong", (*workload).leaveHard, (*workload).studyHard},
}

// HabitDistricts returns the files of districts that test the detection of habits. A habit is a bad working pattern
// across many cases, such as doing easy cases first. There is one district for each habit that has an indicator in the
// given set.
//
// To test a single indicator, set onlyIndicator to its name; otherwise pass "".
func HabitDistricts(indicatorSet *finding.IndicatorSet, onlyIndicator string) (files []File) {
	for i, h := range habits {
		if indicatorSet.Indicator(h.indicator) != nil && (onlyIndicator == "" || onlyIndicator == h.indicator) {
			files = append(files, worldCopy("phuong-thu", i+1, h.indicator, h.schedule))
		}
	}
	return files
}

// schedule schedules the cases of a district that tests the detection of a bad habit. It divides the simulation into
// periods, which alternate between the habit and similar lawful behaviour (the control). For each period, it records
// whether the engine should report the habit.
//
// If Config.Rate is 0, which means no misconduct, every period is lawful.
func (h habit) schedule(all *workload) {
	town := all.City
	starts := h.periodStarts(all)
	isControl := all.chance(50) && len(starts) > 1 // if there is only one period, it must show the habit

	for _, from := range starts {
		period := &workload{all.site, town, from}
		label := Label{District: period.name, Indicator: h.indicator, From: from, To: from.AddDate(0, 0, 7*h.weeks)}
		if isControl || town.Rate == 0 {
			h.control(period)
			label.Control = true
		} else {
			h.misconduct(period)
			label.Units = []string{h.unit}
		}

		town.labels = append(town.labels, label)
		isControl = !isControl
	}

	// This currently changes nothing, because no unit in the district's file has more than one officer.
	town.scheduleStaffChanges(all.district)
}

// periodStarts divides the simulation into periods of h.weeks weeks, and returns the Monday on which each period
// begins. It skips weeks where necessary so that no period spans two quarters, because the engine looks for an office's
// habits one quarter at a time.
func (h habit) periodStarts(all *workload) (starts []time.Time) {
	for week := 0; week+h.weeks <= all.Weeks; {
		from := Start.AddDate(0, 0, 7*week)
		first := all.cal.DateOf(from)
		if view.QuarterOf(first) != view.QuarterOf(first+calendar.Date(7*h.weeks-1)) {
			week++
			continue
		}
		starts = append(starts, from)
		week += h.weeks
	}
	return starts
}

// workload schedules the cases of a simulated district that acts out one scenario: a bad working habit, or a disruption
// such as a merger.
//
// Each case is a request for a letter. An easy letter is due in 5 working days, and a hard letter in 20. Drafting may
// take nearly all that time, and signing may take one day.
type workload struct {
	site
	*City
	from time.Time // the start of the workload: a Monday, 00:00 local time
}

// eachWorkingDay calls the function once for every Monday to Friday in the given number of weeks. It does not skip
// holidays. The function receives the number of days since w.from, so the first Monday is 0 and the second is 7.
func (w *workload) eachWorkingDay(weeks int, do func(day int)) {
	for day := range 7 * weeks {
		if day%7 < 5 {
			do(day)
		}
	}
}

// scheduleLetter schedules a case in which an applicant asks online for a letter. The request arrives between 08:00 and
// 09:00 on the given day, counted from w.from, and the script then handles it. A hard letter has a longer time limit.
// If the ward has been merged into a new ward by then, the new ward gets the request.
func (w *workload) scheduleLetter(day int, hard bool, script func(*process)) {
	at := w.from.AddDate(0, 0, day).Add(time.Duration(w.between(8*60, 9*60)) * time.Minute)
	f := application{applicant: w.newApplicant(), values: map[string]any{"hard": strconv.FormatBool(hard)}}
	w.schedule(at, func() {
		if w.workingMinutes(at, at.Add(time.Hour)) > 0 { // nobody applies on a holiday
			at := w.site
			if at.successor != nil {
				at.district = at.successor
			}
			w.openCase(at, engine.ActorApplicant, f, func(p *process) { p.tryScript(script) })
		}
	})
}

// scheduleEasyLetters schedules three or four easy cases on each working day for three weeks. Each case is a request
// for a letter with a short time limit. The office drafts and signs each letter within hours.
func (w *workload) scheduleEasyLetters() {
	w.eachWorkingDay(3, func(day int) {
		for range w.between(3, 4) {
			w.scheduleLetter(day, false, func(p *process) {
				p.require(p.takeOn())
				p.mustWait(delay{30, 300})
				p.mustMake(advances)
				p.mustWait(delay{20, 200})
				p.mustMake(advances)
			})
		}
	})
}

// leaveHard simulates an office that does easy cases first, which the engine should report. The office answers easy
// letters at once. It leaves several hard letters, which have a longer time limit, untouched for about three weeks.
func (w *workload) leaveHard() {
	w.scheduleEasyLetters()
	for range w.intParameter("easy-first", "hard", 3) + w.between(0, 2) {
		w.scheduleLetter(0, true, func(p *process) { p.draftAndSign(w.between(2700, 3000), w.between(2300, 2600)) })
	}
}

// studyHard simulates lawful behaviour that the engine must not report as doing easy cases first. The office answers
// easy letters at once. Hard letters, which have a longer time limit, take weeks, but the office works on each one
// every two or three working days.
func (w *workload) studyHard() {
	w.scheduleEasyLetters()
	for range w.intParameter("easy-first", "hard", 3) + w.between(0, 2) {
		w.scheduleLetter(0, true, func(p *process) {
			p.require(p.takeOn())
			for range 5 {
				p.mustWait(delay{900, 1400})
				p.mustMake(addsDocument)
			}
			p.mustMake(advances)
		})
	}
}

// draftAndSign simulates an office that drafts a requested letter and later signs it, and otherwise leaves the case
// untouched. For example, draftAndSign(120, 30) drafts the letter 120 working minutes before it is due, and signs it 30
// minutes before.
func (p *process) draftAndSign(drafted, signed int) {
	for _, left := range []int{drafted, signed} {
		p.idleUntilDue(left)
		p.mustMake(advances)
	}
}

// idleUntilDue has an officer take the case and then leave it untouched. It returns when the case's due date is only
// the given number of working minutes away. It aborts the script if the case moves on in the meantime.
func (p *process) idleUntilDue(left int) {
	due := p.firstTimerDue()
	at, err := p.cal.BeforeDue(calendar.Limit{N: int64(left), Unit: calendar.WorkingMinute}, due())
	p.require(err == nil)

	p.require(p.takeOn())
	p.require(p.waitUntil(at))
}
