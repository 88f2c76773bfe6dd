package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// conduct is something that people do wrong and that an indicator looks for,
// with its honest twin, which looks like it and is right.
type conduct struct {
	indicator string
	// deed and twin tell the case until it is done; the rest of its life is usual.
	// They give up where there is no occasion. A deed notes what it did itself.
	deed, twin func(*life)
	// where reports whether a procedure may offer the occasion in a district; nil:
	// any does.
	where func(*district, *book) bool
	// also are the indicators that may see something in the deed as well, by how
	// it goes.
	also []string
}

// conducts are all of them.
var conducts = slices.Concat(circulation, stagnation, integrity, replies, again, closures, praise)

// card is a conduct to be played, or its twin.
type card struct {
	*conduct
	honest bool
}

// draw takes the next card that has its occasion somewhere. Each twin comes before
// its deed: there are never fewer twins.
func (c *City) draw() (k card, where []place) {
	if len(c.cards) == 0 {
		for i := range conducts {
			k := &conducts[i]
			if c.Rate == 0 && slices.Contains(halfHonest, k.indicator) {
				continue
			}
			if c.Indicators != nil && c.Indicators.Indicator(k.indicator) != nil && (c.Only == "" || c.Only == k.indicator) && len(c.places(k)) > 0 {
				c.cards = append(c.cards, k, k)
			}
		}
		c.rng.Shuffle(len(c.cards), func(i, j int) { c.cards[i], c.cards[j] = c.cards[j], c.cards[i] })
	}
	if len(c.cards) == 0 {
		return card{}, nil
	}
	next := c.cards[0]
	c.cards = c.cards[1:]
	return card{next, c.Rate == 0 || slices.Contains(c.cards, next)}, c.places(next)
}

// halfHonest are conducts whose twin is no deed of theirs, but one of another kind.
var halfHonest = []string{"missing-apology", "piecemeal-supplement"}

// places are where a conduct may have its occasion.
func (c *City) places(k *conduct) (list []place) {
	for _, d := range c.districts {
		for _, p := range d.file.Procedures {
			if b := c.books[p.Name]; b.opened() && !d.quiet && (k.where == nil || k.where(d, b)) {
				list = append(list, place{d, b})
			}
		}
	}
	return list
}

// play is the script of a card.
func (c *City) play(k card) func(*life) {
	return func(x *life) {
		if k.honest {
			if x.plays(k.twin) {
				x.label(Label{Indicator: k.indicator, From: x.seen.Opened, Control: true})
			}
			return
		}
		x.deed = k.conduct
		if !x.plays(k.deed) {
			x.mayHave(k.indicator, x.seen.Opened, "there was no full occasion")
		}
		x.alsoMay(k.conduct)
		x.deed = nil
	}
}

// alsoMay notes what else a deed may have been.
func (x *life) alsoMay(k *conduct) {
	for _, id := range k.also {
		x.mayHave(id, x.seen.Opened, "it may go with "+k.indicator)
	}
}

// plays plays a script and reports whether it came to its end.
func (x *life) plays(script func(*life)) (done bool) {
	x.gaveUp = false
	defer func() {
		x.straight = false
		if x.gaveUp {
			_ = recover()
		}
	}()
	script(x)
	return true
}

// need gives the script up unless something is so.
func (x *life) need(ok bool) {
	if !ok {
		x.gaveUp = true
		panic(x)
	}
}

// What a procedure must be like in a district for a conduct to be possible.

// both: two things must be so.
func both(one, other func(*district, *book) bool) func(*district, *book) bool {
	return func(d *district, b *book) bool { return one(d, b) && other(d, b) }
}

// returns: a unit that is to work on a case may return it as often as it likes.
func returns(d *district, b *book) bool {
	return b.LoopPolicy == nil && slices.ContainsFunc(b.States, func(s *procedure.State) bool { return d.thrower(b, s) })
}

// thrower reports whether a state's unit, which does not only look at the work of
// others, may return a case to another unit.
func (d *district) thrower(b *book, s *procedure.State) bool {
	return !looksOn(s) && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		return back(place{d, b}, s, mv) && mv.AtMost == 0 && !d.same(b, s.Owner, b.State(b.target(mv, s.Name)).Owner)
	})
}

// looksOn reports whether a state is there for one person to look at the work of
// another.
func looksOn(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return len(mv.NotBy) > 0 })
}

// same reports whether two roles are in the hands of the same units.
func (d *district) same(b *book, one, other string) bool {
	return slices.Equal(d.bound[b.Name][one], d.bound[b.Name][other])
}

// quibbles: within a unit a draft may be sent back as often as somebody likes.
func quibbles(d *district, b *book) bool {
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool { return d.within(b, s) })
}

// within reports whether a state sends back, in the same unit, to the step from
// which the case came.
func (d *district) within(b *book, s *procedure.State) bool {
	at := place{d, b}
	return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
		if !back(at, s, mv) || mv.AtMost > 0 {
			return false
		}
		from := b.State(b.target(mv, s.Name))
		return d.same(b, s.Owner, from.Owner) && slices.ContainsFunc(from.Moves, func(mv *procedure.Move) bool {
			return onwards(at, from, mv) && b.target(mv, from.Name) == s.Name
		})
	})
}

// redoes: two units may send a case back to the same step.
func redoes(d *district, b *book) bool {
	if b.LoopPolicy != nil {
		return false
	}
	to := map[string]string{} // state to the role that sends back to it
	for _, s := range b.States {
		for _, mv := range s.Moves {
			if !back(place{d, b}, s, mv) || mv.AtMost > 0 {
				continue
			}
			step := b.target(mv, s.Name)
			if first := to[step]; first != "" && !d.same(b, first, s.Owner) {
				return true
			}
			to[step] = s.Owner
		}
	}
	return false
}

// limits: the procedure refuses a return too many.
func limits(_ *district, b *book) bool { return b.LoopPolicy != nil }

// turnsAway: several units may have the step in which a case is refused.
func turnsAway(d *district, b *book) bool {
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool {
		return s.WaitsFor == "" && len(d.bound[b.Name][s.Owner]) > 1 && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
			return !mv.Automatic() && refuses(place{d, b}, s, mv)
		})
	})
}

// shares: so many units may have the same step.
func shares(many int) func(*district, *book) bool {
	return func(d *district, b *book) bool {
		return slices.ContainsFunc(b.States, func(s *procedure.State) bool { return s.WaitsFor == "" && len(d.bound[b.Name][s.Owner]) >= many })
	}
}

// borders: units of several divisions may have the same step, two of each.
func borders(d *district, b *book) bool {
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool {
		units := map[string]int{}
		for _, id := range d.bound[b.Name][s.Owner] {
			if u := d.unit(id); u != nil {
				units[u.Division]++
			}
		}
		several := 0
		for _, n := range units {
			if n > 1 {
				several++
			}
		}
		return s.WaitsFor == "" && several > 1
	})
}

// rises: a case may be forwarded to another kind of unit.
func rises(_ *district, b *book) bool {
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool { return len(s.ForwardTo) > 0 })
}

// may: a working state offers a move that suits, as often as somebody likes.
func may(suits kind) func(*district, *book) bool {
	return func(d *district, b *book) bool {
		return slices.ContainsFunc(b.States, func(s *procedure.State) bool {
			return s.WaitsFor == "" && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
				return !mv.Automatic() && mv.AtMost == 0 && suits(place{d, b}, s, mv)
			})
		})
	}
}

// papersLie: what the applicant is asked for may come without the case going on.
func papersLie(d *district, b *book) bool {
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return attaches(place{d, b}, s, mv) })
	})
}

// supplied reports whether a case has all papers that its state waits for: the limit of
// the step stands still, and somebody is to look.
func (at place) supplied(v *engine.Case) bool {
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && at.State(v.State).WaitsFor == procedure.WaitsForApplicant
}

// warns: a clock warns some time before it is over.
func warns(_ *district, b *book) bool {
	return slices.ContainsFunc(b.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.WarnAt, func(w procedure.Warning) bool { return w.Percent == 0 && !w.After })
	})
}

// slow: a clock takes days.
func slow(_ *district, b *book) bool {
	return slices.ContainsFunc(b.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.Within.Limits, func(l procedure.GuardedLimit) bool { return days(l.Limit) > 2 })
	})
}

// days is how many working days a limit takes at least.
func days(l procedure.Limit) int64 {
	switch l.Unit {
	case calendar.WorkingDay:
		return l.N
	case calendar.WorkingMinute:
		return l.N / 480
	case calendar.Day:
		return l.N * 5 / 7
	}
	return 0
}

// hollow: a step that takes days may be brought to another unit with papers, or
// with none.
func hollow(d *district, b *book) bool {
	at := place{d, b}
	return slices.ContainsFunc(b.States, func(s *procedure.State) bool {
		long := slices.ContainsFunc(s.Within.Limits, func(l procedure.GuardedLimit) bool { return days(l.Limit) > 1 })
		return long && s.WaitsFor == "" && !looksOn(s) && slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool {
			return !mv.Automatic() && onwards(at, s, mv) && len(mv.Needs) > 0 && !d.same(b, s.Owner, b.State(b.target(mv, s.Name)).Owner) &&
				!slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return !n.Optional })
		})
	})
}

// works reports whether an office owes work now, within a limit.
func (x *life) works() bool {
	v := &x.seen
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && !v.Due.IsZero()
}

// fresh reports whether a case has just come, from others, to a unit that is to
// work on it for long.
func (x *life) fresh() bool {
	return x.works() && x.came.Equal(x.seen.At) && !looksOn(x.State(x.seen.State)) && x.open(x.city.now, x.seen.Due) > 9*60
}

// handsOver reports whether the usual way leads to another unit.
func (x *life) handsOver() bool {
	way := x.way(x.State(x.seen.State))
	if way == nil {
		return false
	}
	next := x.State(x.target(way, x.seen.State))
	return next.Outcome == "" && !x.same(x.book, x.seen.Holder.Role, next.Owner)
}

// fills reports whether who brings the case on may add to it.
func (x *life) fills() bool {
	way := x.way(x.State(x.seen.State))
	return way != nil && len(way.Needs) > 0
}

// empty reports whether they may as well add nothing, and others get it.
func (x *life) empty() bool {
	way := x.way(x.State(x.seen.State))
	return x.handsOver() && len(way.Issues) == 0 && !slices.ContainsFunc(way.Needs, func(n procedure.Need) bool { return !n.Optional })
}
