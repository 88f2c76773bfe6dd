package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// passedOn finds units that get rid of a case without working on it:
//
//   - A unit forwards the case to a higher level. The framework lists the levels, the lowest first.
//   - So many "units" in a row pass it on, the first by a forward. If "within" is given, they must be different units
//     that each held it for less than that. This suits a log, in which only haste suggests that no work was done.
//   - Two offices refuse the same matter one after the other, each within the limit "refused" of receiving it.
//
// A single transfer to the right place is not reported, nor is a move that the procedure prescribes, or a return that
// is relayed to where the case came from. Adding a written position is work, so a declared disagreement does not count.
// Nor does a higher unit pass a case on by sending it back to the unit that pushed it up.
//
// It cannot know whose matter it was, nor what was said on the telephone.
type passedOn struct {
	units           int
	within, refused calendar.Limit // zero if not given
}

func buildPassedOn(p *params) any {
	return passedOn{units: p.times("units"), within: optional(p, "within", p.limit), refused: optional(p, "refused", p.limit)}
}

func (d passedOn) find(s *search) {
	list := s.eachHandover(history.Units, func(h chain, _ bool) (f Finding, found bool) {
		end := len(h) - 1
		n := d.runLength(s, h)
		switch {
		case n >= d.units:
			f = h.passedOn(end - n)
			f.Condition = i18n.T("{sender} passed the case on in turn with no work recorded since {from}, most recently to {receiver}")
		case s.isPushedUpTo(h, end):
			f = h.passedOn(end - 1)
			f.Condition = i18n.T("{sender} passed the case up to {receiver} on {to} with no work recorded")
		default:
			return f, false
		}
		return f, true
	})
	s.reportEpisodes(append(list, d.refusals(s)...))
}

// runLength counts the holders, directly before the last, that passed the case on without work.
func (d passedOn) runLength(s *search, h chain) (n int) {
	end := len(h) - 1
	if d.within.N > 0 {
		n = d.hastyRunLength(s, h)
		if n <= d.hastyRunLength(s, h[:end]) {
			return 0 // the case goes round the same units
		}
		return n
	}
	for i := end; i > 0 && h.isDeflectedTo(i) && !s.undoesPushUp(h, i); i-- {
		if h[i].Route == history.Forwarded {
			n = end - i + 1
		}
	}
	return n
}

// hastyRunLength counts the different units, directly before the last holder, that passed the case on at once.
func (d passedOn) hastyRunLength(s *search, h chain) int {
	end := len(h) - 1
	i := end
	for i > 0 && h.isDeflectedTo(i) && !h[i:end].has(h[i-1].Holder) &&
		isWithin(s.entryOf(&h[i]).DayCalendar, d.within, h[i-1].At, h[i].At) {
		i--
	}
	return end - i
}

// refusals finds that the case and its predecessor were turned away by different units.
func (d passedOn) refusals(s *search) []evidence {
	e := s.FinalEntry()
	before := &s.Case.Predecessor
	if d.refused.N == 0 || e == nil || !turnsAway(e.Outcome) || !turnsAway(before.Outcome) {
		return nil
	}
	if before.Namesake != "" || before.Unit == "" || before.Unit == e.Before.Holder.Unit {
		return nil
	}
	if !isWithin(e.DayCalendar, d.refused, before.FirstOpened, before.Ended) || !isWithin(e.DayCalendar, d.refused, s.Case.Opened, e.EffectiveAt()) {
		return nil
	}
	f := Finding{
		Condition: i18n.T("{returner} refused the same matter one after the other between {from} and {to}, so nobody is handling it"),
		Seq:       e.Seq,
		From:      before.FirstOpened,
		Parties:   []Party{{Part: Returned, Unit: before.Unit, Officer: before.Officer}, actingHolder(Returned, e)},
	}
	return []evidence{{f, history.Units}}
}

// turnsAway reports whether an outcome sends the applicant elsewhere.
func turnsAway(o procedure.Outcome) bool { return o == procedure.Refused || o == procedure.Transferred }

// isPushedUpTo reports whether hold i began with a forward from a lower level, where no work was done.
func (s *search) isPushedUpTo(h chain, i int) bool {
	return i > 0 && h[i].Route == history.Forwarded && h.isIdle(i-1) && s.rise(h, i) > 0
}

// undoesPushUp reports whether hold i began when a higher unit sent the case back to the unit that had pushed it up.
// That does not apply to a higher unit that first got the case in another way, because the matter may be its own.
func (s *search) undoesPushUp(h chain, i int) bool {
	if !s.isPushedUpTo(h, i-1) || h[i].Holder != h[i-2].Holder {
		return false
	}
	first := slices.IndexFunc(h, func(x history.HoldingPeriod) bool { return x.Holder == h[i-1].Holder })
	return s.isPushedUpTo(h, first)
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

// repeatedConsultation finds a unit that has answered and is consulted again through the
// same child case, although nothing new has come to the case since. Units consulted in
// parallel, and further repetitions by the same unit, share one finding. It ignores a case that was sent
// back in between, which has to take the same path again, and repetitions that the
// procedure allows with at_most.
//
// It cannot know whether the question is the same, whether the unit had a say in the
// matter, or whom that unit consulted in turn: those are in other journals.
type repeatedConsultation struct{}

func (d repeatedConsultation) find(s *search) {
	var previous Finding // of the current episode
	for e := range s.reportable() {
		f := d.repetition(s, e)
		if f.Count > 0 {
			if previous.Count > 0 && previous.Parties[0].Unit == f.Parties[0].Unit {
				f.Cites = append(f.Cites, previous.Cites...)
			}
			s.reportOngoing(e, f)
			previous = s.found[len(s.found)-1]
		} else if e.Kind != casefile.ChildEnded && justifiesConsultation(*e) {
			previous = Finding{}
		}
	}
}

// repetition returns the finding about the units that an entry consults again. Its Count is 0 if there are none.
func (repeatedConsultation) repetition(s *search, e *history.Entry) (f Finding) {
	for _, request := range e.ChildRequests {
		var answers []int64
		var answered time.Time
		for _, c := range s.Case.Children {
			hasAnswered := !c.Open() && !c.IsDropped && c.EndedSeq <= e.Seq && c.Outcome != procedure.Cancelled
			if hasAnswered && c.Name == request.Name && c.Unit == request.Unit && c.District == request.District {
				answers = append(answers, c.EndedSeq)
				answered = calendar.Later(answered, c.EndedAt)
			}
		}
		if len(answers) < max(1, atMost(e)) || slices.ContainsFunc(s.Entries[slices.Max(answers):e.Seq-1], justifiesConsultation) {
			continue
		}
		f.Count = max(f.Count, len(answers)+1)
		f.From = calendar.Later(f.From, answered)
		f.Cites = append(f.Cites, answers...)
		f.Parties = []Party{actingHolder(Held, e)}
		f.Receivers = append(f.Receivers, request.Unit)
	}
	return f
}

// justifiesConsultation reports whether an entry is a reason to ask again.
func justifiesConsultation(e history.Entry) bool { return e.HasFacts || e.Route.IsReturn() }
