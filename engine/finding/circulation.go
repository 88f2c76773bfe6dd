package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// hotPotato: several units in a row, none of them twice, had the case only for a
// moment of working time each, did nothing with it and passed it on. A registry
// passes on by design, and is no part of the row; nor is who did real work, were
// it quick.
//
// It cannot know what was said on the telephone.
type hotPotato struct {
	within calendar.Limit
	units  int
}

func (d hotPotato) find(s *search) {
	s.eachHandover(history.Units, func(h chain, _ bool) (f Finding, found bool) {
		end := len(h) - 1
		n := d.runLength(s, h)
		if n < d.units || n <= d.runLength(s, h[:end]) {
			return f, false
		}
		return h.passedOn(end - n), true
	})
}

// runLength counts the different units that got rid of the case at once, one after the
// other, until the last holder got it.
func (d hotPotato) runLength(s *search, h chain) int {
	end := len(h) - 1
	i := end
	for i > 0 && h[i].Route.IsDeflection() && h.isIdle(i-1) && !h[i:end].has(h[i-1].Holder) && isWithin(s.entryOf(&h[i]).DayCalendar, d.within, h[i-1].At, h[i].At) {
		i--
	}
	return end - i
}

// rework: a case is sent back into the same state again and again, by whomever
// and for whatever reason (a loop of the process, in the literature on rework).
// One correction is silent. When another unit returned it every time, that is a
// ping-pong and not said twice.
//
// It cannot know whether the work was bad, or what was asked for unclear.
type rework struct{ times int }

func (d rework) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.Route.IsReturn() {
			continue
		}
		f := Finding{Parties: []Party{holder(Returned, e), {Part: Received, Unit: e.Holder.Unit}}}
		for j := range s.Entries[:i+1] {
			if r := &s.Entries[j]; r.Route.IsReturn() && r.To == e.To {
				if f.Count++; f.Count == 1 {
					f.From = r.EffectiveAt()
				}
				f.Cites = append(f.Cites, r.Seq)
			}
		}
		if f.Count >= d.times && e.Handover.ReturnNumber != f.Count {
			s.reportOngoing(e, f)
		}
	}
}

// loopRefused: the loop policy of the procedure refused one more return between
// two units. The entry names both and the returns that it counts.
type loopRefused struct{}

func (loopRefused) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.Kind != casefile.RefusedByPolicy {
			continue
		}
		f := Finding{
			Count: len(e.Entry.Cites), Cites: slices.Clone(e.Entry.Cites), From: e.EffectiveAt(),
			Parties: []Party{{Part: Returned, Unit: e.Handover.From}, {Part: Sent, Unit: e.Handover.To}},
		}
		if len(f.Cites) > 0 {
			f.From = s.Entries[f.Cites[0]-1].EffectiveAt()
		}
		s.report(e, f)
	}
}

// loopBroken is praise: a case had been passed on or back some times with nothing
// new, until somebody took it who had not passed it on, and did something, or
// decided; and it came to a decision.
//
// Withdrawn, lapsed and cancelled cases were decided by nobody, nor is silence a
// decision.
type loopBroken struct{ returns int }

func (d loopBroken) find(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Done && e.Outcome != procedure.Refused || !e.ByOfficer() {
		return
	}
	// While nothing new comes, all holds bear the same news.
	h, from, to := s.Holds[history.Units], 0, -1
	for first, i := 0, 0; i < len(h); i++ {
		if i+1 < len(h) && h[i+1].ProgressSeq == h[i].ProgressSeq {
			continue
		}
		if n, threw := countDeflections(h, first, i); n >= d.returns && !threw {
			from, to = first, i
		}
		first = i + 1
	}
	if to < 0 {
		return
	}
	f := Finding{From: h[to].At, Parties: []Party{{Part: Broke, Unit: h[to].Holder}}}
	for _, x := range h[from : to+1] {
		if x.Route.IsDeflection() {
			f.Count++
			f.Cites = append(f.Cites, x.Seq)
		}
	}
	s.report(e, f)
}

// countDeflections counts how often a case was passed on or back to the holders from the
// first to the last, and tells whether the last had done so, too.
func countDeflections(h chain, first, last int) (n int, threw bool) {
	for i := first; i <= last; i++ {
		if h[i].Route.IsDeflection() {
			n++
			threw = threw || i > 0 && h[i-1].Holder == h[last].Holder
		}
	}
	return n, threw
}

// repeatedConsultation: a unit that has answered is asked again by the same
// child case, and nothing has come to the case since but the question. Each time
// is told. Units that are asked side by side are asked once each. A case that was
// sent back in between has to go the same way again; and what the procedure
// bounds by at_most, it foresees.
//
// It cannot know whether the new letter asks the same question, whether the unit
// had anything to say in the matter, or whom it asked in its turn: that stands
// in other journals.
type repeatedConsultation struct{}

func (repeatedConsultation) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.ChildRequests {
			o := &e.ChildRequests[j]
			f := Finding{Count: 1, Parties: []Party{holder(Held, e), {Part: Received, Unit: o.Unit}}}
			var last int64
			for _, c := range s.Case.Children {
				if c.Open() || c.EndedSeq > e.Seq || c.Name != o.Name || c.Unit != o.Unit || c.District != o.District || c.Outcome == procedure.Cancelled {
					continue
				}
				if c.EndedSeq > last {
					last, f.From = c.EndedSeq, c.EndedAt
				}
				f.Count++
				f.Cites = append(f.Cites, c.EndedSeq)
			}
			worked := func(x history.Entry) bool { return x.HasFacts || x.Route.IsReturn() }
			if f.Count > max(1, atMost(e)) && !slices.ContainsFunc(s.Entries[last:i], worked) {
				s.report(e, f)
			}
		}
	}
}

// pushUp: a unit forwards a case to a higher level and has done nothing with it;
// or it asks a higher unit again that gave the case back, with nothing new
// since. Levels are the framework's, the lowest first.
//
// Who adds a written position before the case goes up has done something: a
// declared disagreement is no push. Nor is what the procedure sends up, the
// first time, or after a correction.
//
// It cannot know whether the matter was the unit's own to decide, nor what was
// asked beside the case.
type pushUp struct{ times int }

func (d pushUp) find(s *search) {
	s.eachHandover(history.Units, func(h chain, _ bool) (f Finding, found bool) {
		end := len(h) - 1
		if s.rise(h, end) <= 0 {
			return f, false
		}
		asked := []int{end} // the same unit, backwards
		for i := end - 2; i > 0; i-- {
			if h[i].Holder != h[end].Holder || s.rise(h, i) <= 0 {
				continue
			}
			if !h[i+1].Route.IsDeflection() || h[end].ProgressSeq > h[i+1].Seq {
				break
			}
			asked = append(asked, i)
		}
		n, first := len(asked), asked[len(asked)-1]
		if n == 1 && (h[end].Route != history.Forwarded || !h.isIdle(end-1)) || n < d.times {
			return f, false
		}
		f = Finding{Count: n, From: h[first].At, Parties: []Party{{Part: Sent, Unit: h[end-1].Holder}, {Part: Received, Unit: h[end].Holder}}}
		if n == 1 {
			f.From = h[end-1].At
		}
		for _, i := range asked {
			f.Cites = append(f.Cites, h[i].Seq)
		}
		return f, true
	})
}

// rise is how many levels the i-th holder stands above who had the case before;
// 0 also when the framework does not know their levels.
func (s *search) rise(h chain, i int) int {
	levels := s.framework.data.Levels
	from, to := slices.Index(levels, h[i-1].UnitLevel), slices.Index(levels, h[i].UnitLevel)
	if from < 0 || to < 0 {
		return 0
	}
	return to - from
}

// pushAcross: a unit forwards a case sideways, to another of its level, and has
// done nothing with it; and who gets it does nothing either and passes it on, or
// back. One lawful transfer to the right place ends there and is silent.
//
// It cannot know which of them was the right place.
type pushAcross struct{ passes int }

func (d pushAcross) find(s *search) {
	s.eachHandover(history.Units, func(h chain, _ bool) (f Finding, found bool) {
		end := len(h) - 1
		if !h[end].Route.IsDeflection() || !h.isIdle(end-1) {
			return f, false
		}
		i := end - 1
		for i > 0 && h[i].Route == history.Forwarded && h.isIdle(i-1) && h[i].UnitLevel == h[i-1].UnitLevel {
			i--
		}
		if i == end-1 || end-i < d.passes {
			return f, false
		}
		return h.passedOn(i), true
	})
}

// passThrough: a unit clicks a case on to the next by a move of progress, a
// moment after it came, and has left no trace of work: no paper, no fact, no
// slip. It is looked for where the procedure expects work: the step is allowed
// at least `of`. A registry has minutes or hours for its step; whoever signs
// after somebody else's work may do so at once (four eyes); and what came back
// may have lacked a comma.
//
// It cannot know what was read, or done before on paper.
type passThrough struct{ within, of calendar.Limit }

func (d passThrough) find(s *search) {
	h := chain(s.Holds[history.Units])
	for end := 1; end < len(h); end++ {
		e, last, c := s.entryOf(&h[end]), &h[end-1], s.entryOf(&h[end]).Before
		if e.Kind != casefile.Moved || e.Route != history.Designed || !e.ByOfficer() || !isWorkOwed(c) ||
			last.Worked || last.Seq == 1 || last.Route != history.Designed || len(e.Documents)+len(e.Data)+len(e.Issued) > 0 {
			continue
		}
		if isWithin(e.DayCalendar, d.within, last.At, e.EffectiveAt()) && !isWithin(e.DayCalendar, d.of, last.At, c.Visit.Due) && !history.IsReview(s.Machine.State(c.State)) {
			s.report(e, Finding{
				Cites: []int64{last.Seq}, From: last.At,
				Parties: []Party{holder(Held, e), {Part: Received, Unit: h[end].Holder}},
			})
		}
	}
}

// returnToSender: a unit gives a case back to whom it came from so soon that
// nobody can have read it, and not for the first time (a bounce, with a limit on
// its dwell). One lawful "not ours" is silent, and so is a correction.
//
// It cannot know whether the paper that was missing was missing at first sight.
type returnToSender struct {
	within calendar.Limit
	times  int
}

func (d returnToSender) find(s *search) {
	s.findReturns(d.times, func(h chain) (from time.Time, counts bool) {
		end := len(h) - 1
		if end < 2 || h[end].Holder != h[end-2].Holder || !h[end].Route.IsDeflection() || !h.isIdle(end-1) {
			return from, false
		}
		return h[end-1].At, isWithin(s.entryOf(&h[end]).DayCalendar, d.within, h[end-1].At, h[end].At)
	})
}

// repeatedReturn: one unit sends the case back again and again instead of
// deciding, however far back it goes each time. It speaks of the time since the
// first of these returns. It cannot know whose the mistakes were.
type repeatedReturn struct{ returns int }

func (d repeatedReturn) find(s *search) {
	s.findReturns(d.returns, func(h chain) (from time.Time, counts bool) {
		return h[len(h)-1].At, h[len(h)-1].Route.IsReturn()
	})
}

// findReturns finds units that gave the case back at least so often. Which handovers
// count, and since when one speaks, says counts of the last one of a line.
func (s *search) findReturns(least int, counts func(h chain) (from time.Time, counts bool)) {
	h, before := chain(s.Holds[history.Units]), map[string]Finding{}
	for end := 1; end < len(h); end++ {
		from, ok := counts(h[:end+1])
		if !ok {
			continue
		}
		e, f := s.entryOf(&h[end]), before[h[end-1].Holder]
		if f.Count == 0 {
			f.From = from
		}
		f.Count, f.Cites = f.Count+1, append(slices.Clip(f.Cites), e.Seq)
		f.Parties = []Party{{Part: Returned, Unit: h[end-1].Holder}, {Part: Sent, Unit: h[end].Holder}}
		if before[h[end-1].Holder] = f; f.Count >= least {
			s.reportOngoing(e, f)
		}
	}
}
