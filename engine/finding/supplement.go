package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// lateSupplement finds a first request for papers that came later than the law allows:
// within 3 working days of receipt (Decree 61/2018 art. 19.4). A case is received when
// it is opened, so leaving it on the desk does not stop the time. The longest holder
// until the request is answerable. It cannot know of a special law with another limit;
// the limit is a parameter.
type lateSupplement struct{ within calendar.Limit }

func (d lateSupplement) find(s *search) {
	i := slices.IndexFunc(s.Entries, func(e history.Entry) bool { return e.RequestsSupplement() })
	if i <= 0 {
		return
	}
	e, received := &s.Entries[i], s.Case.Opened
	if due, _, err := s.Calendar.Due(d.within, received, nil); err == nil && e.EffectiveAt().After(due) {
		s.report(e, Finding{Cites: []int64{1}, From: received, Parties: []Party{s.longestHolder(e, received, e.EffectiveAt(), nil)}})
	}
}

// supplementAtDeadline finds a request for papers that stopped or paused a clock that
// was nearly out or past due: the restart of Decree 61/2018 art. 19.4, used to gain
// time. The finding covers the time since receipt, which no restart takes back. It
// cannot know whether the need for the paper was visible earlier; the law's 3 working
// days assume that it was.
type supplementAtDeadline struct{ left int }

func (d supplementAtDeadline) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.RequestsSupplement() || e.Outcome != "" {
			continue
		}
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			t := e.Before.Clock(u.Timer)
			if t == nil || u.Kind != casefile.TimerStop && u.Kind != casefile.TimerPause || !isNearlyOut(e.DayCalendar, t, e.EffectiveAt(), d.left) {
				continue
			}
			s.report(e, Finding{
				Cites: []int64{1}, From: s.Case.Opened, Timer: u.Timer,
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
	var first *history.Entry // the first request
	var known []string       // papers requested since then, or brought by an answer
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.RequestsSupplement() && first != nil {
			f := Finding{Cites: []int64{first.Seq}, From: first.EffectiveAt(), Parties: s.holderUntil(first.EffectiveAt(), e)}
			for _, paper := range e.Lacks {
				if !slices.Contains(known, paper) {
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
		if asked.Parties = []Party{holder(Held, e)}; asked.Count > max(d.allowed, atMost(e)) {
			s.reportOngoing(e, asked)
		}
	}
}
