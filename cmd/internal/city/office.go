package city

import (
	"slices"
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
	indicator string
	weeks     int // that it takes
	unit      string
	deed      func(*office)
	twin      func(*office)
}

var habits = []habit{
	{"closing-batch", 2, "lanh-dao", (*office).closeAtLast, (*office).signOnFriday},
	{"easy-first", 4, "van-phong", (*office).leaveHard, (*office).studyHard},
	{"too-good", 4, "", (*office).meetLimits, (*office).workAsItComes},
	{"after-cut-off", 4, "van-phong", (*office).keepBack, (*office).busyAfternoon},
	{"void-rate", 4, "van-phong", (*office).voidOld, (*office).correctMistakes},
}

// HabitDistricts are the files of the districts in which habits are played: those that a
// framework looks for, or only one.
func HabitDistricts(scale *finding.Framework, only string) (files []File) {
	for i := range habits {
		id := habits[i].indicator
		if scale.Indicator(id) == nil || only != "" && only != id {
			continue
		}
		files = append(files, copyOf("phuong-thu", i+1, id))
	}
	return files
}

// office is a district while a habit is played in it.
type office struct {
	place
	*City
	from time.Time // a Monday, 00:00 local
}

// office plans what a district plays, if it has a habit: now the deed, now the twin.
func (c *City) office(d *district) {
	at := slices.IndexFunc(habits, func(h habit) bool { return h.indicator == d.habit })
	if at < 0 {
		return
	}
	h, honest := &habits[at], c.chance(50)
	for week := 0; week+h.weeks <= c.Weeks; week += h.weeks {
		o := &office{place{d, c.books[d.file.Procedures[0].Name]}, c, c.From.AddDate(0, 0, 7*week)}
		l := Label{District: d.name, Indicator: h.indicator, From: o.from, To: o.from.AddDate(0, 0, 7*h.weeks), Control: honest || c.Rate == 0}
		if l.Control {
			h.twin(o)
		} else if h.deed(o); h.unit != "" {
			l.Units = []string{h.unit}
		}
		c.labels = append(c.labels, l)
		honest = !honest
	}
}

// letter plans that somebody asks for a letter, on a day counted from the first;
// hard ones take weeks. Its life is a script.
func (o *office) letter(day int, hard bool, script func(*life)) {
	at := o.from.AddDate(0, 0, day).Add(time.Duration(o.between(8*60, 9*60)) * time.Minute)
	f := filing{applicant: o.applicant(), values: map[string]string{"hard": strconv.FormatBool(hard)}}
	o.plan(at, func() {
		if o.open(at, at.Add(time.Hour)) > 0 { // on a holiday nobody writes
			at := o.place
			if at.ward != nil {
				at.district = at.ward
			}
			o.file(at, engine.Applicant, f, func(x *life) { x.plays(script) })
		}
	})
}

// What an office does at its desk, where people bring letters and copies. A copy that
// is received after 15:00 counts from the next day.

// keepBack: copies are received after the cut-off, whenever people bring them.
// Letters, most of which come before it, are received at once.
func (o *office) keepBack() { o.aroundCutOff(100, 30) }

// busyAfternoon: people have time after 15:00, and bring both.
func (o *office) busyAfternoon() { o.aroundCutOff(80, 80) }

// aroundCutOff has twice as much received around the cut-off as a series needs, so many
// per cent of it after.
func (o *office) aroundCutOff(copies, letters int) {
	daily := o.count("after-cut-off", "cases", 50) / 10
	o.each(4, func(day int) {
		for range daily {
			o.receive("loose-copy", day, o.aroundThree(copies))
			o.receive("loose-letter", day, o.aroundThree(letters))
		}
	})
}

// aroundThree is a minute of the day around 15:00, so often after it.
func (o *office) aroundThree(percent int) int {
	if o.chance(percent) {
		return 15*60 + o.between(0, 25)
	}
	return 15*60 - o.between(1, 25)
}

// receive plans that an officer receives a case at a minute of a day, counted from the
// first.
func (o *office) receive(name string, day, minute int) {
	at := place{o.place.district, o.books[name]}
	when := o.from.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
	f := filing{applicant: o.applicant()}
	o.plan(when, func() {
		if o.open(when, when.Add(time.Hour)) > 0 { // on a holiday the desk is closed
			o.file(at, one(o.City, at.desks()), f, usual)
		}
	})
}

// What an office does with its letters. Each is due five working days after it
// came, a hard one twenty; a draft may take nearly as long, and a signature a day.

// each has something happen on the working days of so many weeks.
func (o *office) each(weeks int, do func(day int)) {
	for day := range 7 * weeks {
		if day%7 < 5 {
			do(day)
		}
	}
}

// closeAtLast: a leader lets drafts lie for days, and in the last hour before they
// are due signs one after the other.
func (o *office) closeAtLast() {
	n := o.count("closing-batch", "cases", 10) + o.between(1, 4)
	for i := range n {
		o.letter(0, false, func(x *life) { x.answered(o.between(1500, 1800), 58-50*i/n) })
	}
}

// signOnFriday: a leader signs once a week what came since the day before, and it is
// all due that day.
func (o *office) signOnFriday() {
	n := o.count("closing-batch", "cases", 10) + o.between(1, 4)
	for i := range n {
		o.letter(4, false, func(x *life) { x.answered(o.between(500, 940), 58-50*i/n) })
	}
}

// easy has some letters come each day that are written at once.
func (o *office) easy() {
	o.each(3, func(day int) {
		for range o.between(3, 4) {
			o.letter(day, false, func(x *life) {
				x.need(x.take())
				x.wait(pace{30, 300})
				x.make(onwards)
				x.wait(pace{20, 200})
				x.make(onwards)
			})
		}
	})
}

// leaveHard: an office writes easy letters as they come, and leaves the hard ones.
func (o *office) leaveHard() {
	o.easy()
	for range o.count("easy-first", "hard", 3) + o.between(0, 2) {
		o.letter(0, true, func(x *life) { x.answered(o.between(2700, 3000), o.between(2300, 2600)) })
	}
}

// studyHard: likewise, but somebody works on the hard ones now and then.
func (o *office) studyHard() {
	o.easy()
	for range o.count("easy-first", "hard", 3) + o.between(0, 2) {
		o.letter(0, true, func(x *life) {
			x.need(x.take())
			for range 5 {
				x.wait(pace{900, 1400})
				x.make(adds)
			}
			x.make(onwards)
		})
	}
}

// meetLimits: whatever comes is answered just before its limit, and nothing is ever
// late.
func (o *office) meetLimits() {
	o.many(func(x *life) {
		signed := o.between(5, 230)
		if o.chance(15) {
			signed = o.between(260, 470)
		}
		x.answered(o.between(500, 900), signed)
	})
}

// workAsItComes: nothing is ever late either, as a good office does its work; now and
// then one takes long.
func (o *office) workAsItComes() {
	o.many(func(x *life) {
		signed := o.between(500, 2000)
		if o.chance(15) {
			signed = o.between(5, 230)
		}
		x.answered(max(signed, 480)+o.between(30, 250), signed)
	})
}

// many has more letters come than a long series needs.
func (o *office) many(script func(*life)) {
	daily := o.count("too-good", "cases", 100)/14 + 2
	o.each(3, func(day int) {
		for range daily {
			o.letter(day, false, script)
		}
	})
}

// voidOld: what an office does not get round to is said to have been a mistake, a day or
// two before it is due.
func (o *office) voidOld() {
	o.mistakes(func(x *life) {
		x.lies(o.between(500, 900))
		x.make(voids)
	})
}

// correctMistakes: as many are voided, the same day.
func (o *office) correctMistakes() {
	o.mistakes(func(x *life) {
		x.need(x.take())
		x.wait(pace{20, 200})
		x.make(voids)
	})
}

// mistakes has easy letters come, and three times as many to be voided as an office may.
func (o *office) mistakes(script func(*life)) {
	o.easy()
	daily := (o.count("void-rate", "cases", 5) + 4) / 5
	o.each(3, func(day int) {
		for range daily {
			o.letter(day, false, script)
		}
	})
}

// answered has a letter drafted, and signed, so many working minutes before it is
// due.
func (x *life) answered(drafted, signed int) {
	for _, left := range []int{drafted, signed} {
		x.lies(left)
		x.make(onwards)
	}
}

// lies has somebody take a letter, and do nothing until so many working minutes before
// it is due.
func (x *life) lies(left int) {
	at, err := x.cal.BeforeDue(calendar.Limit{N: int64(left), Unit: calendar.WorkingMinute}, x.clock()())
	x.need(err == nil && x.take() && x.restUntil(at))
}
