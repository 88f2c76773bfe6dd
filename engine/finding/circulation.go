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
	return passedOn{
		units:   p.times("units"),
		within:  optional(p, "within", p.limit),
		refused: optional(p, "refused", p.limit),
	}
}

func (d passedOn) find(s *search) {
	list := s.eachHandover(history.Units, func(periods chain, _ bool) (Finding, bool) {
		end := len(periods) - 1
		if length := d.runLength(s, periods); length >= d.units {
			f := periods.passedOn(end - length)
			f.Condition = i18n.T("{sender} passed the case on in turn with no work recorded since {from}, most recently to {receiver}")
			return f, true
		}

		if s.isPushedUpTo(periods, end) {
			f := periods.passedOn(end - 1)
			f.Condition = i18n.T("{sender} passed the case up to {receiver} on {to} with no work recorded")
			return f, true
		}
		return Finding{}, false
	})

	s.reportEpisodes(append(list, d.refusals(s)...))
}

// runLength counts the holders, directly before the last, that passed the case on without work.
func (d passedOn) runLength(s *search, periods chain) int {
	end := len(periods) - 1
	if d.within.N > 0 {
		length := d.hastyRunLength(s, periods)
		if length <= d.hastyRunLength(s, periods[:end]) {
			return 0 // the case goes round the same units
		}
		return length
	}

	// The run begins with its earliest forward. Returns alone only take the case back to where it came from.
	length := 0
	for i := end; i > 0 && periods.isDeflectedTo(i) && !s.undoesPushUp(periods, i); i-- {
		if periods[i].Route == history.Forwarded {
			length = end - i + 1
		}
	}
	return length
}

// hastyRunLength counts the different units, directly before the last holder, that passed the case on at once.
func (d passedOn) hastyRunLength(s *search, periods chain) int {
	end := len(periods) - 1
	first := end
	for first > 0 && periods.isDeflectedTo(first) {
		sender, receiver := &periods[first-1], &periods[first]
		isCounted := periods[first:end].has(sender.Holder)
		if isCounted || !isWithin(s.entryOf(receiver).DayCalendar, d.within, sender.At, receiver.At) {
			break
		}
		first--
	}
	return end - first
}

// refusals finds that the case and its predecessor were turned away by different units, each within d.refused of taking
// the case in.
func (d passedOn) refusals(s *search) []evidence {
	ending := s.FinalEntry()
	earlier := &s.Case.Predecessor
	// d.refused is zero if the framework does not ask for this condition, and ending is nil while the case is open. The
	// predecessor has no Outcome if there is none, or if it was still open.
	if d.refused.N == 0 || ending == nil || !turnsAway(ending.Outcome) || !turnsAway(earlier.Outcome) {
		return nil
	}

	// A predecessor that was matched by the applicant's name alone (Namesake) may be another person's case. Its Unit is
	// empty if no unit held it outside a wait, and then there is no first office to name. A unit that refuses twice has
	// passed the matter to nobody.
	isOtherUnit := earlier.Unit != "" && earlier.Unit != ending.Before.Holder.Unit
	if earlier.Namesake != "" || !isOtherUnit {
		return nil
	}

	wasQuick := func(received, refused time.Time) bool {
		return isWithin(ending.DayCalendar, d.refused, received, refused)
	}
	// Only a quick refusal suggests that an office did not work on the matter. The predecessor counts from the receipt
	// of the first case of its chain, which is when the matter first came in.
	if !wasQuick(earlier.FirstOpened, earlier.Ended) || !wasQuick(s.Case.Opened, ending.EffectiveAt()) {
		return nil
	}

	f := Finding{
		Condition: i18n.T("{returner} refused the same matter one after the other between {from} and {to}, so nobody is handling it"),
		Seq:       ending.Seq,
		From:      earlier.FirstOpened,
		Parties: []Party{
			{Part: Returned, Unit: earlier.Unit, Officer: earlier.Officer},
			actingHolder(Returned, ending),
		},
	}
	return []evidence{{f, history.Units}}
}

// turnsAway reports whether an outcome sends the applicant elsewhere.
func turnsAway(o procedure.Outcome) bool { return o == procedure.Refused || o == procedure.Transferred }

// isPushedUpTo reports whether period i began with a forward from a lower level, where no work was done.
func (s *search) isPushedUpTo(periods chain, i int) bool {
	return i > 0 && periods[i].Route == history.Forwarded && periods.isIdle(i-1) && s.rise(periods, i) > 0
}

// undoesPushUp reports whether period i began when a higher unit sent the case back to the unit that had pushed it up.
// That does not apply to a higher unit that first got the case in another way, because the matter may be its own.
func (s *search) undoesPushUp(periods chain, i int) bool {
	if !s.isPushedUpTo(periods, i-1) || periods[i].Holder != periods[i-2].Holder {
		return false
	}

	higherUnit := periods[i-1].Holder
	first := slices.IndexFunc(periods, func(p history.HoldingPeriod) bool { return p.Holder == higherUnit })
	return s.isPushedUpTo(periods, first)
}

// rise returns how many levels holder i is above the previous holder. It is 0 if the
// framework does not list both levels.
func (s *search) rise(periods chain, i int) int {
	levels := s.framework.data.Levels
	from := slices.Index(levels, periods[i-1].UnitLevel)
	to := slices.Index(levels, periods[i].UnitLevel)
	if from < 0 || to < 0 {
		return 0
	}
	return to - from
}

// repeatedConsultation finds a unit that has answered and is consulted again through the
// same child case, although nothing new has come to the case since it was last asked. Units consulted in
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
		if f.Count == 0 {
			// A reason to ask again ends the episode. The answers to the repeated requests do not.
			if justifiesWithoutAnswering(*e) {
				previous = Finding{}
			}
			continue
		}

		// By citing the entries of the previous finding, f replaces it. If another unit asks this time, it answers for that
		// in a finding of its own.
		if previous.Count > 0 && previous.Parties[0].Unit == f.Parties[0].Unit {
			f.Cites = append(f.Cites, previous.Cites...)
		}
		s.reportOngoing(e, f)
		previous = s.found[len(s.found)-1]
	}
}

// repetition returns the finding about the units that an entry consults again although they have answered, more often
// than its move allows, and with no new reason since they were last asked. Its Count is 0 if there are none.
func (repeatedConsultation) repetition(s *search, e *history.Entry) Finding {
	var f Finding
	for i := range e.ChildRequests {
		request := &e.ChildRequests[i]
		// A case that goes to an office for its steps is handed over, so the indicators of loops judge a repetition.
		if request.IsSteps {
			continue
		}

		answers, lastAnswered := s.earlierAnswers(e, request)
		// Asking a unit is no repetition until it has given as many answers as at_most allows, or one without at_most.
		if len(answers) < max(1, atMost(e)) {
			continue
		}
		if s.isNewQuestion(e, slices.Max(answers)) {
			continue
		}

		f.Count = max(f.Count, len(answers)+1)
		f.From = calendar.Later(f.From, lastAnswered)
		f.Cites = append(f.Cites, answers...)
		f.Parties = []Party{actingHolder(Held, e)}
		f.Receivers = append(f.Receivers, request.Unit)
	}
	return f
}

// earlierAnswers returns the entries, up to e, that record an answer of the same unit to a request of the same name,
// and the time of the last answer.
func (s *search) earlierAnswers(e *history.Entry, request *casefile.ChildRequest) (seqs []int64, last time.Time) {
	for _, child := range s.Case.Children {
		hasAnswered := !child.Open() && !child.IsDropped && child.EndedSeq <= e.Seq && child.Outcome != procedure.Cancelled
		isSameRequest := child.Name == request.Name && child.Unit == request.Unit && child.District == request.District
		if hasAnswered && isSameRequest {
			seqs = append(seqs, child.EndedSeq)
			last = calendar.Later(last, child.EndedAt)
		}
	}
	return seqs, last
}

// isNewQuestion reports whether e has a reason to consult the unit whose last answer is the entry answerSeq.
func (s *search) isNewQuestion(e *history.Entry, answerSeq int64) bool {
	sinceAnswer := s.Entries[answerSeq : e.Seq-1]
	if slices.ContainsFunc(sinceAnswer, justifiesConsultation) {
		return true
	}

	// The unit answered about the case as it was sent, so what came while it was at work is new to it too.
	answered := s.Entries[answerSeq-1].Child.ID
	isAnswered := func(request casefile.ChildRequest) bool { return request.ID == answered }
	asked := slices.IndexFunc(s.Entries, func(earlier history.Entry) bool {
		return slices.ContainsFunc(earlier.ChildRequests, isAnswered)
	})
	whileAtWork := s.Entries[asked+1 : answerSeq-1]
	return slices.ContainsFunc(whileAtWork, justifiesWithoutAnswering)
}

// justifiesConsultation reports whether an entry is a reason to ask again.
func justifiesConsultation(e history.Entry) bool { return e.HasFacts || e.Route.IsReturn() }

// justifiesWithoutAnswering is like justifiesConsultation, but leaves out the answers of consulted units.
func justifiesWithoutAnswering(e history.Entry) bool {
	return e.Kind != casefile.ChildEnded && justifiesConsultation(e)
}
