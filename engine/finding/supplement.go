package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// lateSupplement finds a first request for papers that came later than the law allows:
// within 3 working days of receipt (Decree 61/2018 art. 19.4). Leaving a case on the
// desk does not stop the time, nor does entering it late, or voiding it and entering it
// again. The longest holder until the request is answerable or, if most of the time passed
// before the opening, whoever had the dossier then. It cannot know of a special law with
// another limit; the limit is a parameter.
type lateSupplement struct{ within calendar.Limit }

func (d lateSupplement) find(s *search) {
	i := slices.IndexFunc(s.Entries, func(e history.Entry) bool { return e.RequestsSupplement() })
	if i <= 0 {
		return
	}
	e := &s.Entries[i]
	received, proof, earlier := s.receipt()
	asked, opened := e.EffectiveAt(), s.Case.Opened
	if due, _, err := s.Calendar.Due(d.within, received, nil); err != nil || !asked.After(due) {
		return
	}
	f := Finding{Cites: []int64{1, e.Seq, proof.Seq}, From: received, To: asked, Parties: []Party{s.longestHolder(e, opened, asked, nil)}}
	if s.Calendar.Between(received, opened) > s.Calendar.Between(opened, asked) {
		f.Parties = []Party{earlier}
	}
	s.report(&s.Entries[max(e.Seq, proof.Seq)-1], f)
}

// receipt returns the instant from which the case counts, the entry that proves it, and who had
// the dossier from then until the opening, if that is later.
func (s *search) receipt() (at time.Time, proof *history.Entry, earlier Party) {
	if b := &s.Case.Predecessor; !b.Receipt.IsZero() && b.Receipt.Before(s.Case.Arrived) {
		return b.Receipt, &s.Entries[0], lastHolder(b)[0]
	}
	for i := len(s.Entries) - 1; i > 0; i-- {
		if e := &s.Entries[i]; e.Kind == casefile.ReceivedEarlier && !e.Gap.Holder.IsZero() {
			return s.Case.Arrived, e, gapHolder(e)
		}
	}
	return s.Case.Opened, &s.Entries[0], Party{}
}

// supplementAtDeadline finds a request for papers that stopped or paused a clock that
// was nearly out or past due: the restart of Decree 61/2018 art. 19.4, used to gain
// time. The finding covers the time since receipt, which no restart takes back. It
// cannot know whether the need for the paper was visible earlier; the law's 3 working
// days assume that it was.
type supplementAtDeadline struct{ left int }

func (d supplementAtDeadline) find(s *search) {
	for e := range s.reportable() {
		if !e.RequestsSupplement() || e.Outcome != "" {
			continue
		}
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			t := e.Before.Clock(u.Timer)
			if t == nil || u.Kind != casefile.TimerStop && u.Kind != casefile.TimerPause || !isNearlyOut(e.DayCalendar, t, e.EffectiveAt(), d.left) {
				continue
			}
			received, _, _ := s.receipt()
			s.report(e, Finding{
				Cites: []int64{1}, From: received, Timer: u.Timer,
				Parties: []Party{s.longestHolder(e, t.Started, e.EffectiveAt(), t.Pauses)},
			})
			break
		}
	}
}

// piecemealSupplement finds a further request for a paper that the first request could
// have named: an office must list everything that is missing once, fully and exactly
// (Decree 61/2018 art. 11 and 15). It ignores papers requested before or brought by an
// answer, and all requests after an answer changed a fact of the case. It cannot know a
// need that shows only inside a supplied paper.
type piecemealSupplement struct{}

func (piecemealSupplement) find(s *search) {
	if !s.mayReport((*history.Entry).RequestsSupplement) {
		return
	}
	var first *history.Entry // the first request
	var known []string       // papers requested since then, or brought by an answer
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.RequestsSupplement() && first != nil {
			f := Finding{Cites: []int64{first.Seq}, From: first.EffectiveAt(), Parties: s.holderUntil(first.EffectiveAt(), e)}
			for _, attachment := range e.Lacks {
				if !slices.Contains(known, attachment) {
					f.Count++
				}
			}
			if f.Count > 0 {
				s.report(e, f)
			}
		}
		if e.RequestsSupplement() {
			if first == nil {
				first = e
			}
			known = append(known, e.Lacks...)
		}
		if first == nil || e.Before.Wait != procedure.WaitsForApplicant && e.Actor != casefile.Applicant && e.For != casefile.Applicant {
			continue
		}
		for _, d := range e.Documents {
			known = append(known, d.Name)
		}
		if slices.ContainsFunc(e.Data, func(d casefile.Datum) bool { return d.Commitment.IsZero() && d.Value != s.ValueBefore(d.Name, e.Seq) }) {
			return // a changed fact may call for any paper
		}
	}
}

// repeatedSupplement finds that the applicant is asked for papers again, although the
// law allows it only once (Decree 61/2018 art. 11, 15 and 17). A procedure whose law
// allows more declares that with at_most.
//
// It cannot know whether the second paper was needed only because of the first.
type repeatedSupplement struct{ allowed int }

func (d repeatedSupplement) find(s *search) {
	if !s.mayReport((*history.Entry).RequestsSupplement) {
		return
	}
	var asked Finding
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.RequestsSupplement() {
			continue
		}
		if asked.Count++; asked.Count == 1 {
			asked.From = e.EffectiveAt()
		}
		asked.Cites = append(slices.Clip(asked.Cites), e.Seq)
		if asked.Parties = []Party{actingHolder(Held, e)}; asked.Count > max(d.allowed, atMost(e)) {
			s.reportOngoing(e, asked)
		}
	}
}
