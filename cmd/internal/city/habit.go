package city

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
)

// habit is a way in which an office works that an indicator of offices looks for,
// with its honest twin. Either shows in many cases only, so each has a district
// of its own, where they take turns.
type habit struct {
	indicator  string
	weeks      int // that it takes
	unit       string
	misconduct func(*workload)
	control    func(*workload)
}

var habits = []habit{
	{"closing-batch", 2, "lanh-dao", (*workload).signAtDeadline, (*workload).signOnFriday},
	{"easy-first", 4, "van-phong", (*workload).leaveHard, (*workload).studyHard},
	{"too-good", 4, "", (*workload).meetLimits, (*workload).workAsItComes},
	{"after-cut-off", 4, "van-phong", (*workload).delayPastCutOff, (*workload).busyAfternoon},
	{"void-rate", 4, "van-phong", (*workload).voidOld, (*workload).correctMistakes},
}

// HabitDistricts are the files of the districts in which habits are played: those that a
// framework looks for, or only one.
func HabitDistricts(framework *finding.Framework, only string) (files []File) {
	for i, h := range habits {
		if framework.Indicator(h.indicator) != nil && (only == "" || only == h.indicator) {
			files = append(files, worldCopy("phuong-thu", i+1, h.indicator, h.schedule))
		}
	}
	return files
}

// workload is a district while a habit is played in it.
type workload struct {
	site
	*City
	from time.Time // a Monday, 00:00 local
}

// schedule schedules the misconduct and the control in alternating periods.
func (h habit) schedule(whole *workload) {
	c, isControl := whole.City, whole.chance(50)
	for week := 0; week+h.weeks <= c.Weeks; week += h.weeks {
		w := &workload{whole.site, c, Start.AddDate(0, 0, 7*week)}
		l := Label{District: w.name, Indicator: h.indicator, From: w.from, To: w.from.AddDate(0, 0, 7*h.weeks), Control: isControl || c.Rate == 0}
		if l.Control {
			h.control(w)
		} else {
			h.misconduct(w)
			if h.unit != "" {
				l.Units = []string{h.unit}
			}
		}
		c.labels = append(c.labels, l)
		isControl = !isControl
	}
	c.scheduleStaffChanges(whole.district)
}

// scheduleLetter plans that somebody asks for a letter, on a day counted from the first;
// hard ones take weeks. Its life is a script.
func (w *workload) scheduleLetter(day int, hard bool, script func(*process)) {
	at := w.from.AddDate(0, 0, day).Add(time.Duration(w.between(8*60, 9*60)) * time.Minute)
	f := application{applicant: w.newApplicant(), values: map[string]string{"hard": strconv.FormatBool(hard)}}
	w.schedule(at, func() {
		if w.workingMinutes(at, at.Add(time.Hour)) > 0 { // on a holiday nobody writes
			at := w.site
			if at.successor != nil {
				at.district = at.successor
			}
			w.openCase(at, engine.Applicant, f, func(p *process) { p.tryScript(script) })
		}
	})
}

// What an office does at its desk, where people bring letters and copies. A copy that
// is received after 15:00 counts from the next day.

// delayPastCutOff: copies are received after the cut-off, whenever people bring them.
// Letters, most of which come before it, are received at once.
func (w *workload) delayPastCutOff() { w.aroundCutOff(100, 30) }

// busyAfternoon: people have time after 15:00, and bring both.
func (w *workload) busyAfternoon() { w.aroundCutOff(80, 80) }

// aroundCutOff has twice as much received around the cut-off as a series needs, so many
// per cent of it after.
func (w *workload) aroundCutOff(copies, letters int) {
	daily := w.intParameter("after-cut-off", "cases", 50) / 10
	w.eachWorkingDay(4, func(day int) {
		for range daily {
			w.scheduleReceipt("loose-copy", day, w.minuteNearCutOff(copies))
			w.scheduleReceipt("loose-letter", day, w.minuteNearCutOff(letters))
		}
	})
}

// minuteNearCutOff is a minute of the day around 15:00, so often after it.
func (w *workload) minuteNearCutOff(percent int) int {
	if w.chance(percent) {
		return 15*60 + w.between(0, 25)
	}
	return 15*60 - w.between(1, 25)
}

// scheduleReceipt plans that an officer receives a case at a minute of a day, counted from the
// first.
func (w *workload) scheduleReceipt(name string, day, minute int) {
	at := site{w.district, w.models[name]}
	when := w.from.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
	f := application{applicant: w.newApplicant()}
	w.schedule(when, func() {
		if w.workingMinutes(when, when.Add(time.Hour)) > 0 { // on a holiday the desk is closed
			w.openCase(at, pick(w.City, at.receptionists()), f, routine)
		}
	})
}

// What an office does with its letters. Each is due five working days after it
// came, a hard one twenty; a draft may take nearly as long, and a signature a day.

// eachWorkingDay has something happen on the working days of so many weeks.
func (w *workload) eachWorkingDay(weeks int, do func(day int)) {
	for day := range 7 * weeks {
		if day%7 < 5 {
			do(day)
		}
	}
}

// signAtDeadline: a leader lets drafts lie for days, and in the last hour before they
// are due signs one after the other.
func (w *workload) signAtDeadline() {
	n := w.intParameter("closing-batch", "cases", 10) + w.between(1, 4)
	for i := range n {
		w.scheduleLetter(0, false, func(p *process) { p.draftAndSign(w.between(1500, 1800), 58-50*i/n) })
	}
}

// signOnFriday: a leader signs once a week what came since the day before, and it is
// all due that day.
func (w *workload) signOnFriday() {
	n := w.intParameter("closing-batch", "cases", 10) + w.between(1, 4)
	for i := range n {
		w.scheduleLetter(4, false, func(p *process) { p.draftAndSign(w.between(500, 940), 58-50*i/n) })
	}
}

// scheduleEasyLetters has some letters come each day that are written at once.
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

// leaveHard: an office writes easy letters as they come, and leaves the hard ones.
func (w *workload) leaveHard() {
	w.scheduleEasyLetters()
	for range w.intParameter("easy-first", "hard", 3) + w.between(0, 2) {
		w.scheduleLetter(0, true, func(p *process) { p.draftAndSign(w.between(2700, 3000), w.between(2300, 2600)) })
	}
}

// studyHard: likewise, but somebody works on the hard ones now and then.
func (w *workload) studyHard() {
	w.scheduleEasyLetters()
	for range w.intParameter("easy-first", "hard", 3) + w.between(0, 2) {
		w.scheduleLetter(0, true, func(p *process) {
			p.require(p.takeOn())
			for range 5 {
				p.mustWait(delay{900, 1400})
				p.mustMake(addsPaper)
			}
			p.mustMake(advances)
		})
	}
}

// meetLimits: whatever comes is answered just before its limit, and nothing is ever
// late.
func (w *workload) meetLimits() {
	w.scheduleSeries(func(p *process) {
		signed := w.between(5, 230)
		if w.chance(15) {
			signed = w.between(260, 470)
		}
		p.draftAndSign(w.between(500, 900), signed)
	})
}

// workAsItComes: nothing is ever late either, as a good office does its work; now and
// then one takes long.
func (w *workload) workAsItComes() {
	w.scheduleSeries(func(p *process) {
		signed := w.between(500, 2000)
		if w.chance(15) {
			signed = w.between(5, 230)
		}
		p.draftAndSign(max(signed, workingDay)+w.between(30, 250), signed)
	})
}

// scheduleSeries has more letters come than a long series needs.
func (w *workload) scheduleSeries(script func(*process)) {
	daily := w.intParameter("too-good", "cases", 100)/14 + 2
	w.eachWorkingDay(3, func(day int) {
		for range daily {
			w.scheduleLetter(day, false, script)
		}
	})
}

// voidOld: what an office does not get round to is said to have been a mistake, a day or
// two before it is due.
func (w *workload) voidOld() {
	w.scheduleVoided(func(p *process) {
		p.idleUntilDue(w.between(500, 900))
		p.mustMake(voids)
	})
}

// correctMistakes: as many are voided, the same day.
func (w *workload) correctMistakes() {
	w.scheduleVoided(func(p *process) {
		p.require(p.takeOn())
		p.mustWait(delay{20, 200})
		p.mustMake(voids)
	})
}

// scheduleVoided has easy letters come, and three times as many to be voided as an office may.
func (w *workload) scheduleVoided(script func(*process)) {
	w.scheduleEasyLetters()
	daily := (w.intParameter("void-rate", "cases", 5) + 4) / 5
	w.eachWorkingDay(3, func(day int) {
		for range daily {
			w.scheduleLetter(day, false, script)
		}
	})
}

// draftAndSign has a letter drafted, and signed, so many working minutes before it is
// due.
func (p *process) draftAndSign(drafted, signed int) {
	for _, left := range []int{drafted, signed} {
		p.idleUntilDue(left)
		p.mustMake(advances)
	}
}

// idleUntilDue has somebody take a letter, and do nothing until so many working minutes before
// it is due.
func (p *process) idleUntilDue(left int) {
	at, err := p.cal.BeforeDue(calendar.Limit{N: int64(left), Unit: calendar.WorkingMinute}, p.firstClockDue()())
	p.require(err == nil && p.takeOn() && p.waitUntil(at))
}
