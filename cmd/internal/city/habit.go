package city

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

// habit is a pattern in an office's work that an indicator should find, with a control. A habit shows only across many
// cases, so each has a district of its own.
type habit struct {
	indicator  string
	weeks      int // the length of one period
	unit       string
	misconduct func(*workload)
	control    func(*workload)
}

var habits = []habit{
	{"too-good", 2, "lanh-dao", (*workload).signAtDeadline, (*workload).signOnFriday},
	{"easy-first", 4, "van-phong", (*workload).leaveHard, (*workload).studyHard},
	{"too-good", 4, "", (*workload).meetLimits, (*workload).workAsItComes},
	{"after-cut-off", 4, "van-phong", (*workload).delayPastCutOff, (*workload).busyAfternoon},
	{"clock-stopped", 4, "", (*workload).voidOld, (*workload).correctMistakes},
}

// HabitDistricts returns a district for each habit that the framework looks for, and one whose cases are migrated.
// If only is not empty, it selects one indicator.
func HabitDistricts(framework *finding.Framework, only string) (files []File) {
	add := func(n int, indicator string, schedule func(*workload)) {
		if framework.Indicator(indicator) != nil && (only == "" || only == indicator) {
			files = append(files, worldCopy("phuong-thu", n, indicator, schedule))
		}
	}
	for i, h := range habits {
		add(i+1, h.indicator, h.schedule)
	}
	add(len(habits)+1, "waived-step", (*workload).scheduleMigrations)
	return files
}

// schedule schedules the misconduct and the control in alternating periods, and labels each period. With a Rate of 0,
// which asks for a city without misconduct, every period has the control. Otherwise a single period has the misconduct.
func (h habit) schedule(all *workload) {
	town := all.City
	starts := h.periodStarts(all)
	isControl := all.chance(50) && len(starts) > 1 // a single period must not be spent on the control

	for _, from := range starts {
		period := &workload{all.site, town, from}
		label := Label{District: period.name, Indicator: h.indicator, From: from, To: from.AddDate(0, 0, 7*h.weeks)}
		if isControl || town.Rate == 0 {
			h.control(period)
			label.Control = true
		} else {
			h.misconduct(period)
			// The one habit whose indicator is of another family is voidOld. No indicator judges the move that it uses,
			// so even its misconduct must give no finding.
			label.Control = finding.FamilyOf(h.indicator) != finding.OfficeHabits
			if h.unit != "" { // some habits are not the work of one unit
				label.Units = []string{h.unit}
			}
		}

		town.labels = append(town.labels, label)
		isControl = !isControl
	}

	// As its file stands, this changes no staff in the district, because no unit there has more than one officer.
	town.scheduleStaffChanges(all.district)
}

// periodStarts returns the Mondays on which the periods begin. Habits are judged by quarter, so no period spans two.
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

// workload schedules the cases of a district with a habit or a disruption. Most are letters: a letter is due in five
// working days, a hard one in twenty. Drafting may take nearly that long, and signing one day.
type workload struct {
	site
	*City
	from time.Time // a Monday, 00:00 local
}

// eachWorkingDay calls do for Monday to Friday of each week. Days count from the start of the workload.
func (w *workload) eachWorkingDay(weeks int, do func(day int)) {
	for day := range 7 * weeks {
		if day%7 < 5 {
			do(day)
		}
	}
}

// scheduleLetter schedules the online application for a letter on a morning.
func (w *workload) scheduleLetter(day int, hard bool, script func(*process)) {
	at := w.from.AddDate(0, 0, day).Add(time.Duration(w.between(8*60, 9*60)) * time.Minute)
	f := application{applicant: w.newApplicant(), values: map[string]any{"hard": strconv.FormatBool(hard)}}
	w.schedule(at, func() {
		if w.workingMinutes(at, at.Add(time.Hour)) > 0 { // nobody applies on a holiday
			at := w.site
			if at.successor != nil {
				at.district = at.successor
			}
			w.openCase(at, engine.Applicant, f, func(p *process) { p.tryScript(script) })
		}
	})
}

// scheduleReceipt schedules an application at the desk for a minute of a day.
func (w *workload) scheduleReceipt(name string, day, minute int) {
	at := site{w.district, w.models[name]}
	when := w.from.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
	f := application{applicant: w.newApplicant()}
	w.schedule(when, func() {
		if w.workingMinutes(when, when.Add(time.Hour)) > 0 { // the desk is closed on holidays
			w.openCase(at, pick(w.City, at.receptionists()), f, routine)
		}
	})
}

// delayPastCutOff records certified copies after the 15:00 cut-off, so that they count from the next day. Letters,
// which have no cut-off, are mostly recorded before it.
func (w *workload) delayPastCutOff() { w.aroundCutOff(100, 30) }

// busyAfternoon records most of both kinds after 15:00, because people come then.
func (w *workload) busyAfternoon() { w.aroundCutOff(80, 80) }

// aroundCutOff schedules twice as many receipts near the cut-off as the indicator needs. The arguments are the
// percentages that fall after it.
func (w *workload) aroundCutOff(copies, letters int) {
	daily := w.intParameter("after-cut-off", "cases", 50) / 10
	w.eachWorkingDay(4, func(day int) {
		for range daily {
			w.scheduleReceipt("loose-copy", day, w.minuteNearCutOff(copies))
			w.scheduleReceipt("loose-letter", day, w.minuteNearCutOff(letters))
		}
	})
}

// minuteNearCutOff draws a minute of the day near 15:00, which is after 15:00 with the given probability.
func (w *workload) minuteNearCutOff(percent int) int {
	if w.chance(percent) {
		return 15*60 + w.between(0, 25)
	}
	return 15*60 - w.between(1, 25)
}

// signAtDeadline leaves drafts for days and signs them all in the last hour.
func (w *workload) signAtDeadline() {
	n := w.intParameter("too-good", "batch", 10) + w.between(1, 4)
	for i := range n {
		w.scheduleLetter(0, false, func(p *process) { p.draftAndSign(w.between(1500, 1800), 58-50*i/n) })
	}
}

// signOnFriday signs a batch of fresh drafts on the day on which they are all due.
func (w *workload) signOnFriday() {
	n := w.intParameter("too-good", "batch", 10) + w.between(1, 4)
	for i := range n {
		w.scheduleLetter(4, false, func(p *process) { p.draftAndSign(w.between(500, 940), 58-50*i/n) })
	}
}

// scheduleEasyLetters schedules some letters every day that are written at once.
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

// leaveHard writes easy letters at once and leaves the hard ones idle.
func (w *workload) leaveHard() {
	w.scheduleEasyLetters()
	for range w.intParameter("easy-first", "hard", 3) + w.between(0, 2) {
		w.scheduleLetter(0, true, func(p *process) { p.draftAndSign(w.between(2700, 3000), w.between(2300, 2600)) })
	}
}

// studyHard writes easy letters at once and works on the hard ones now and then.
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

// meetLimits answers every letter just before its limit, and none late.
func (w *workload) meetLimits() {
	w.scheduleSeries(func(p *process) {
		signed := w.between(5, 230)
		if w.chance(15) {
			signed = w.between(260, 470)
		}
		p.draftAndSign(w.between(500, 900), signed)
	})
}

// workAsItComes answers most letters early, a few just in time, and none late.
func (w *workload) workAsItComes() {
	w.scheduleSeries(func(p *process) {
		signed := w.between(500, 2000)
		if w.chance(15) {
			signed = w.between(5, 230)
		}
		p.draftAndSign(max(signed, workingDay)+w.between(30, 250), signed)
	})
}

// scheduleSeries schedules more letters than the indicator too-good needs.
func (w *workload) scheduleSeries(script func(*process)) {
	daily := w.intParameter("too-good", "cases", 100)/14 + 2
	w.eachWorkingDay(3, func(day int) {
		for range daily {
			w.scheduleLetter(day, false, script)
		}
	})
}

// voidOld voids neglected letters a day or two before they are due. No indicator judges the procedure's own move
// for that, so this is a control too.
func (w *workload) voidOld() {
	w.scheduleVoided(func(p *process) {
		p.idleUntilDue(w.between(500, 900))
		p.mustMake(voids)
	})
}

// correctMistakes voids as many letters, soon after they arrive.
func (w *workload) correctMistakes() {
	w.scheduleVoided(func(p *process) {
		p.require(p.takeOn())
		p.mustWait(delay{20, 200})
		p.mustMake(voids)
	})
}

// scheduleVoided schedules easy letters, and one letter a day to be voided.
func (w *workload) scheduleVoided(script func(*process)) {
	w.scheduleEasyLetters()
	w.eachWorkingDay(3, func(day int) { w.scheduleLetter(day, false, script) })
}

// draftAndSign drafts and signs a letter the given working minutes before it is due.
func (p *process) draftAndSign(drafted, signed int) {
	for _, left := range []int{drafted, signed} {
		p.idleUntilDue(left)
		p.mustMake(advances)
	}
}

// idleUntilDue takes a letter on and leaves it until the given working minutes before it is due.
func (p *process) idleUntilDue(left int) {
	due := p.firstClockDue()
	at, err := p.cal.BeforeDue(calendar.Limit{N: int64(left), Unit: calendar.WorkingMinute}, due())
	p.require(err == nil)

	p.require(p.takeOn())
	p.require(p.waitUntil(at))
}
