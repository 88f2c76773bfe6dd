package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// IsLoop reports whether an indicator of the standard framework, named by its id, detects a loop,
// in which a case returns to a unit. Forwarding alone, however frequent, is not a loop.
func IsLoop(indicator string) bool {
	return slices.Contains([]string{
		"ping-pong", "ping-pong-officers", "ping-pong-divisions", "cycle", "return-to-sender", "repeated-return", "loop-refused",
	}, indicator)
}

// hotPotato finds several different units in a row that each held the case for only a
// moment of working time, did nothing and passed it on. A registry, which passes cases
// on by design, is not part of the run, nor is a unit that did real work, however
// quickly.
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

// runLength counts the different units, directly before the last holder, that passed the
// case on at once.
func (d hotPotato) runLength(s *search, h chain) int {
	end := len(h) - 1
	i := end
	for i > 0 && h[i].Route.IsDeflection() && h.isIdle(i-1) && !h[i:end].has(h[i-1].Holder) &&
		isWithin(s.entryOf(&h[i]).DayCalendar, d.within, h[i-1].At, h[i].At) {
		i--
	}
	return end - i
}

// rework finds a case that is repeatedly sent back into the same state, by anybody and
// for any reason (a rework loop in process mining). A single correction is not reported.
// If one other unit returned the case every time, pingPong reports it instead.
//
// It cannot know whether the work was bad or the request unclear.
type rework struct{ times int }

func (d rework) find(s *search) {
	for e := range s.reportable() {
		if !e.Route.IsReturn() {
			continue
		}
		f := Finding{Parties: []Party{actingHolder(Returned, e), {Part: Received, Unit: e.Holder.Unit}}}
		for j := range s.Entries[:e.Seq] {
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

// loopRefused finds a return that the procedure's loop policy refused. The entry names
// the two units and the earlier returns.
type loopRefused struct{}

func (loopRefused) find(s *search) {
	for e := range s.reportable() {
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

// loopBroken is praise. The case was passed on or back several times without progress,
// until a unit that had not passed it on took it and worked on it or decided it, and the
// case ended with a decision.
//
// A withdrawn, lapsed or cancelled case was decided by nobody, and silence is not a
// decision either.
type loopBroken struct{ returns int }

func (d loopBroken) find(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Done && e.Outcome != procedure.Refused || !e.ByOfficer() {
		return
	}
	// Holds with no progress between them have the same ProgressSeq.
	h := s.Holds[history.Units]
	from := 0
	to := -1
	for first, i := 0, 0; i < len(h); i++ {
		if i+1 < len(h) && h[i+1].ProgressSeq == h[i].ProgressSeq {
			continue
		}
		if n, byLast := countDeflections(h, first, i); n >= d.returns && !byLast {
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

// countDeflections counts the holds from first to last that began with a deflection, and
// reports whether the last holder made one of these deflections.
func countDeflections(h chain, first, last int) (n int, byLast bool) {
	for i := first; i <= last; i++ {
		if h[i].Route.IsDeflection() {
			n++
			byLast = byLast || i > 0 && h[i-1].Holder == h[last].Holder
		}
	}
	return n, byLast
}

// repeatedConsultation finds a unit that has answered and is consulted again through the
// same child case, although nothing new has come to the case since. Each repetition is
// reported. Units consulted in parallel count once each. It ignores a case that was sent
// back in between, which has to take the same path again, and repetitions that the
// procedure foresees with at_most.
//
// It cannot know whether the question is the same, whether the unit had a say in the
// matter, or whom that unit consulted in turn: those are in other journals.
type repeatedConsultation struct{}

func (repeatedConsultation) find(s *search) {
	for e := range s.reportable() {
		for j := range e.ChildRequests {
			o := &e.ChildRequests[j]
			f := Finding{Count: 1, Parties: []Party{actingHolder(Held, e), {Part: Received, Unit: o.Unit}}}
			var last int64
			for _, c := range s.Case.Children {
				if c.Open() || c.IsDropped || c.EndedSeq > e.Seq || c.Name != o.Name || c.Unit != o.Unit ||
					c.District != o.District || c.Outcome == procedure.Cancelled {
					continue
				}
				if c.EndedSeq > last {
					last, f.From = c.EndedSeq, c.EndedAt
				}
				f.Count++
				f.Cites = append(f.Cites, c.EndedSeq)
			}
			worked := func(x history.Entry) bool { return x.HasFacts || x.Route.IsReturn() }
			if f.Count > max(1, atMost(e)) && !slices.ContainsFunc(s.Entries[last:e.Seq-1], worked) {
				s.report(e, f)
			}
		}
	}
}

// pushUp finds a unit that forwards a case to a higher level without having worked on
// it, or that goes back to a higher unit that returned the case, with no progress since.
// The framework lists the levels, the lowest first.
//
// Adding a written position before the case goes up is work, so a declared disagreement
// does not count. Neither does a move upwards that the procedure prescribes, the first
// time or after a correction.
//
// It cannot know whether the matter was the unit's own to decide, nor what was asked
// outside the case.
type pushUp struct{ times int }

func (d pushUp) find(s *search) {
	s.eachHandover(history.Units, func(h chain, _ bool) (f Finding, found bool) {
		end := len(h) - 1
		if s.rise(h, end) <= 0 {
			return f, false
		}
		asked := []int{end} // holds of the same higher unit, the latest first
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

// rise returns how many levels holder i is above the previous holder. It is 0 if the
// framework does not list both levels.
func (s *search) rise(h chain, i int) int {
	levels := s.framework.data.Levels
	from := slices.Index(levels, h[i-1].UnitLevel)
	to := slices.Index(levels, h[i].UnitLevel)
	if from < 0 || to < 0 {
		return 0
	}
	return to - from
}

// pushAcross finds a unit that forwards a case to another unit of its level without
// having worked on it, where the receiver also does nothing and passes it on or back. A
// single lawful transfer to the right place is not reported.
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

// passThrough finds a unit that moves a case forward a moment after receiving it and
// leaves no trace of work: no paper, fact, reason or issued document. It looks only at steps
// where the procedure expects work, those that allow at least the limit "of". That
// exempts a registry, whose step has minutes or hours. It also exempts a reviewer, who
// may sign at once, and a case that came back, which may have lacked only a comma.
//
// It cannot know what was read, or done beforehand on paper.
type passThrough struct{ within, of calendar.Limit }

func (d passThrough) find(s *search) {
	h := chain(s.Holds[history.Units])
	for end := s.firstHandover(h); end < len(h); end++ {
		e, last := s.entryOf(&h[end]), &h[end-1]
		c := e.Before
		if e.Kind != casefile.Moved || e.Route != history.Designed || !e.ByOfficer() || !isWorkOwed(c) ||
			last.Worked || last.Seq == 1 || last.Route != history.Designed || len(e.Documents)+len(e.Data)+len(e.Issued) > 0 || !e.Reason.IsZero() {
			continue
		}
		if isWithin(e.DayCalendar, d.within, last.At, e.EffectiveAt()) &&
			!isWithin(e.DayCalendar, d.of, last.At, c.Visit.Due) && !history.IsReview(e.Machine.State(c.State)) {
			s.report(e, Finding{
				Cites: []int64{last.Seq}, From: last.At,
				Parties: []Party{actingHolder(Held, e), {Part: Received, Unit: h[end].Holder}},
			})
		}
	}
}

// returnToSender finds a unit that repeatedly gives a case back to its sender so soon
// that nobody can have read it (a bounce with a short dwell time). A single lawful "not
// ours" is not reported, nor is a correction.
//
// It cannot know whether the missing paper was obvious at first sight.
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

// repeatedReturn finds a unit that keeps sending the case back, however far, instead of
// deciding it. The finding covers the time since the first of these returns. It cannot
// know whose the mistakes were.
type repeatedReturn struct{ returns int }

func (d repeatedReturn) find(s *search) {
	s.findReturns(d.returns, func(h chain) (from time.Time, counts bool) {
		return h[len(h)-1].At, h[len(h)-1].Route.IsReturn()
	})
}

// findReturns reports units that gave the case back at least so many times. counts
// decides whether the last handover of a chain is such a return, and when its period
// begins.
func (s *search) findReturns(least int, counts func(h chain) (from time.Time, counts bool)) {
	h := chain(s.Holds[history.Units])
	before := map[string]Finding{}
	for end := 1; end < len(h); end++ {
		from, ok := counts(h[:end+1])
		if !ok {
			continue
		}
		e, f := s.entryOf(&h[end]), before[h[end-1].Holder]
		if f.Count == 0 {
			f.From = from
		}
		f.Count++
		f.Cites = append(slices.Clip(f.Cites), e.Seq)
		f.Parties = []Party{{Part: Returned, Unit: h[end-1].Holder}, {Part: Sent, Unit: h[end].Holder}}
		if before[h[end-1].Holder] = f; f.Count >= least {
			s.reportOngoing(e, f)
		}
	}
}
