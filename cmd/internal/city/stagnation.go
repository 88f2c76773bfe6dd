package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// stagnation: a case lies still, or is late. What else a neglect amounts to is
// noted where it ends.
var stagnation = []conduct{
	{"idle", forget, busy, nil, nil},
	{"answered-untouched", letPapersLie, lookSoon, papersLie, nil},
	{"unclaimed", leaveInPool, takeLate, nil, nil},
	{"warning-ignored", ignore, heed, both(warns, slow), nil},
	{"overdue", runOut, busy, nil, nil},
	{"overdue-step", overstep, busy, nil, nil},
	{"late-pass", shelve, passOnInTime, nil, nil},
	{"parked-clock", park, pause, may(suspends), nil},
	{"late-withdrawal", withdrawForThem, withdrawThemselves, may(withdraws), nil},
	{"repeated-return", returnAgain, correctOnce, returns, []string{"ping-pong", "rework", "loop-broken"}},
}

// somewhere takes the case on in one of the visits that suit, not always the
// first.
func (x *life) somewhere(suits func() bool) {
	x.find(func() bool {
		return x.works() && (suits == nil || suits()) && x.city.chance(50) && x.take() && x.works()
	})
}

// rests leaves the case alone until some working hours after an instant, which a
// corrected calendar may move meanwhile.
func (x *life) rests(instant func() time.Time, low, high int) {
	for first := true; first || !instant().Before(x.city.now); first = false {
		at, err := x.later(later(instant(), x.city.now), 60*x.city.between(low, high))
		x.need(err == nil)
		if !x.restUntil(at) {
			return
		}
	}
}

// stepDue is when the present step is due.
func (x *life) stepDue() time.Time { return x.seen.Due }

// clock finds when the clock is due that will run out first; nil when none runs.
func (x *life) clock() func() time.Time {
	var first *engine.Clock
	for i := range x.seen.Clocks {
		k := &x.seen.Clocks[i]
		if k.On && !k.Overdue && !k.Due.IsZero() && (first == nil || k.Due.Before(first.Due)) {
			first = k
		}
	}
	if first == nil {
		return nil
	}
	name := first.Name
	return func() time.Time {
		return x.seen.Clocks[slices.IndexFunc(x.seen.Clocks, func(k engine.Clock) bool { return k.Name == name })].Due
	}
}

// hasDays reports whether a clock runs, and all have days to go.
func (x *life) hasDays() bool {
	due := x.clock()
	return due != nil && x.open(x.city.now, due()) > 2*8*60
}

// fullAfter is when a limit of an indicator will have run from an instant, and the
// present step is over.
func (x *life) fullAfter(indicator string, since time.Time) func() time.Time {
	_, ok := x.full(indicator, "after", since)
	x.need(ok)
	return func() time.Time {
		at, _ := x.full(indicator, "after", since)
		return later(at, x.seen.Due)
	}
}

// forget: somebody takes a case on, and it lies on the desk.
func forget(x *life) {
	x.somewhere(nil)
	x.rests(x.fullAfter("idle", x.city.now), 4, 40)
}

// busy: there is much to do, and the case has its turn at the end of its step.
func busy(x *life) {
	x.somewhere(nil)
	x.need(x.rest(x.open(x.city.now, x.seen.Due) * x.city.between(80, 95) / 100))
}

// letPapersLie: the applicant has brought what they were asked for, and nobody looks.
func letPapersLie(x *life) {
	x.bringPapers()
	x.rests(x.fullAfter("answered-untouched", x.city.now), 2, 30)
}

// lookSoon: likewise, and somebody does the next day.
func lookSoon(x *life) {
	x.bringPapers()
	x.wait(pace{30, 700})
	x.need(x.actAs(officially, answers))
}

// bringPapers has the applicant asked for a paper that they bring without sending the
// case on, so that it lies with whoever waited for it.
func (x *life) bringPapers() {
	x.asker()
	paper := x.wanted()[0]
	x.wait(looked)
	x.make(asks, func(cmd *engine.Command) { cmd.Lacks = []string{paper} })
	x.need(x.rest(x.city.between(200, 900)))
	x.make(attaches, x.bare, func(cmd *engine.Command) { cmd.Documents[paper] = x.city.paper(paper) })
	x.need(x.supplied(&x.seen))
}

// leaveInPool: a unit gets a case and nobody in it takes it.
func leaveInPool(x *life) {
	x.find(func() bool {
		return x.works() && x.seen.Holder.Officer == "" && len(x.playing(procedure.ByHolder)) > 1 && x.city.chance(50)
	})
	x.rests(x.fullAfter("unclaimed", x.city.now), 2, 30)
}

// takeLate: a unit is short of people, and takes a case on the next day.
func takeLate(x *life) {
	x.find(func() bool { return x.works() && x.seen.Holder.Officer == "" })
	x.need(x.rest(min(x.open(x.city.now, x.seen.Due)/2, 12*60)))
	x.claim(x.chosen())
}

// runOut: a case lies until the limit of the whole is over.
func runOut(x *life) {
	x.somewhere(func() bool { return x.clock() != nil })
	x.rests(x.clock(), 1, 30)
}

// overstep: a step takes longer than it may.
func overstep(x *life) {
	x.somewhere(nil)
	x.rests(x.stepDue, 1, 6)
}

// ignore: a warning is given, and nothing happens.
func ignore(x *life) {
	x.somewhere(func() bool { return !x.warning().IsZero() })
	x.rests(x.fullAfter("warning-ignored", x.warning()), 2, 16)
}

// heed: a warning is given, and somebody acts on it.
func heed(x *life) {
	for x.warning().IsZero() || x.open(x.warning(), x.seen.Due) < 2*margin {
		x.need(x.works() && x.take() && x.rest(x.open(x.city.now, x.seen.Due)*x.city.between(60, 85)/100))
		x.make(onwards)
	}
	warned := x.warning()
	x.need(x.take() && x.restUntil(warned.Add(time.Minute)))
	x.wait(pace{10, margin})
	x.make(onwards)
}

// warning is when the next warning of a clock will be given, as far as it is
// counted back from its due; zero for none.
func (x *life) warning() (first time.Time) {
	for i := range x.seen.Clocks {
		k := &x.seen.Clocks[i]
		if !k.On || k.Due.IsZero() {
			continue
		}
		for _, w := range x.Clock(k.Name).WarnAt {
			if w.Percent > 0 || w.After {
				continue
			}
			if at, err := x.cal.BeforeDue(w.Limit, k.Due); err == nil && at.After(x.city.now) && (first.IsZero() || at.Before(first)) {
				first = at
			}
		}
	}
	return first
}

// brink leaves the case alone until one of its clocks has run but for a last bit.
func (x *life) brink() {
	x.need(x.hasDays())
	for due := x.clock(); x.open(x.city.now, due()) > 40; {
		x.need(x.rest(x.open(x.city.now, due()) - x.city.between(10, 39)))
	}
}

// shelve: a unit lets nearly all the time of a case pass, and then hands it on as
// it came.
func shelve(x *life) {
	x.somewhere(func() bool { return x.hasDays() && x.handsOver() && !x.worked })
	x.brink()
	x.need(x.shelved().Indicator != "") // else they kept to their own limit, or got it late
	x.make(onwards, x.bare)
}

// passOnInTime: a unit uses all the time it has, and hands the case on.
func passOnInTime(x *life) {
	busy(x)
	x.make(onwards)
}

// park: the clock is stopped shortly before it runs out, or again and again, or
// for good.
func park(x *life) {
	stop := func() (unit string, since time.Time) {
		x.find(func() bool { return x.works() && x.offers(suspends) })
		unit = x.seen.Holder.Unit
		x.make(suspends)
		return unit, x.city.now
	}
	switch x.city.between(0, 2) {
	case 0:
		x.somewhere(func() bool { return x.hasDays() && x.offers(suspends) })
		x.brink()
		unit, since := stop()
		x.did("parked-clock", since, unit)
	case 1:
		for n := range x.city.count("parked-clock", "times", 3) {
			unit, since := stop()
			if n > 1 {
				x.did("parked-clock", since, unit)
			}
			x.wait(pace{100, 900})
			x.resume()
		}
	default:
		unit, since := stop()
		full, ok := x.full("parked-clock", "longest", since)
		x.need(ok)
		x.rests(func() time.Time { return full }, 10, 40)
		x.did("parked-clock", since, unit)
	}
}

// pause: the case is stopped once, early, and goes on in time.
func pause(x *life) {
	x.find(func() bool { return x.works() && x.offers(suspends) && x.early(1) > 0 })
	x.make(suspends)
	x.wait(pace{100, 5 * 480})
	x.resume()
}

// withdrawForThem: the office writes that the applicant withdraws, just before
// the case is late.
func withdrawForThem(x *life) {
	x.somewhere(func() bool { return x.hasDays() && x.offers(withdraws) })
	x.brink()
	unit, since := x.seen.Holder.Unit, x.city.now
	x.need(x.actAs(officially, withdraws))
	x.did("late-withdrawal", since, unit)
}

// withdrawThemselves: the applicant withdraws by their own hand, be it on the last
// day.
func withdrawThemselves(x *life) {
	x.somewhere(func() bool { return x.offers(withdraws) })
	x.need(x.rest(x.share(50, 95)))
	x.need(x.actAs(func(role string) bool { return role == procedure.ByApplicant }, withdraws))
}

// returnAgain: a unit sends a case back again and again instead of deciding.
func returnAgain(x *life) {
	x.toss("", x.city.count("repeated-return", "returns", 4), looked)
}
