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
	{"easy-first", 4, "van-phong", (*workload).leaveHard, (*workload).studyHard},
}

// HabitDistricts returns a district for each habit that the framework looks for. If only is not empty, it selects one
// indicator.
func HabitDistricts(indicatorSet *finding.IndicatorSet, only string) (files []File) {
	for i, h := range habits {
		if indicatorSet.Indicator(h.indicator) != nil && (only == "" || only == h.indicator) {
			files = append(files, worldCopy("phuong-thu", i+1, h.indicator, h.schedule))
		}
	}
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
			label.Units = []string{h.unit}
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
			w.openCase(at, engine.ActorApplicant, f, func(p *process) { p.tryScript(script) })
		}
	})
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

// draftAndSign drafts and signs a letter the given working minutes before it is due.
func (p *process) draftAndSign(drafted, signed int) {
	for _, left := range []int{drafted, signed} {
		p.idleUntilDue(left)
		p.mustMake(advances)
	}
}

// idleUntilDue takes a letter on and leaves it until the given working minutes before it is due.
func (p *process) idleUntilDue(left int) {
	due := p.firstTimerDue()
	at, err := p.cal.BeforeDue(calendar.Limit{N: int64(left), Unit: calendar.WorkingMinute}, due())
	p.require(err == nil)

	p.require(p.takeOn())
	p.require(p.waitUntil(at))
}
