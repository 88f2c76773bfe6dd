package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/loop"
)

// IsLoop reports whether an indicator of a shipped framework, named by its id, detects a case that comes back to
// somebody who sent it away.
func IsLoop(indicator string) bool {
	return indicator == "ping-pong" || indicator == "ping-pong-officers"
}

// buckPassing reports a case on whose passes [loop.Judge] gives a certain verdict. There is only one verdict, so a case
// has at most one such finding.
//
// It cannot know whose matter it was, what the reasons say, or what was done on paper.
type buckPassing struct{ verdict loop.Verdict }

func (d buckPassing) find(s *search) {
	if s.isObserved() || len(s.passes()) == 0 {
		return
	}
	judgement := s.judgeUntil(s.Case.Seq)
	if judgement.Verdict != d.verdict {
		return
	}

	f := Finding{
		Condition: i18n.T("{passes}. This took {lost} of working time from {from}"),
		Count:     len(judgement.Evidence),
	}
	for _, i := range judgement.Evidence {
		f.addPass(&s.passes()[i])
	}
	slices.Sort(f.Cites)

	for _, seq := range f.Cites {
		if s.judgeUntil(seq).Verdict == d.verdict {
			f.Since = s.Entries[seq-1].At
			break
		}
	}
	last := &s.Entries[slices.Max(f.Cites)-1]
	f.To = calendar.Later(f.From, last.EffectiveAt())
	s.add(last.At, f)

	// Only a case that bounces between offices explains a delay. Asking for advice, say, must not hide one.
	bounces := func(p Pass) bool { return p.Kind == loop.Forward || p.Kind == loop.SendBack || p.Kind == loop.Blocked }
	if d.verdict == loop.PingPong && slices.ContainsFunc(f.Passes, bounces) {
		s.loops = slices.Clone(s.found[s.first:])
	}
}

// judgeUntil judges the passes as far as an entry.
func (s *search) judgeUntil(seq int64) loop.Judgement {
	var passes []loop.Pass
	for _, p := range s.passes() {
		if p.seq > seq {
			break
		}
		passes = append(passes, loop.Pass{
			Kind:     p.Kind,
			By:       loop.Party{Unit: p.By.Unit, Officer: p.By.Officer},
			IsEmpty:  p.Empty > 0 && p.shown <= seq,
			CameBack: p.back > 0 && p.back <= seq,
			Step:     p.step,
			Held:     p.Held,
			Allowed:  p.allowed,
		})
	}
	return loop.Judge(passes)
}

// Pass is an act by which a party sent a case away, once or several times.
type Pass struct {
	Kind loop.Kind `json:"kind"`
	By   Party     `json:"by"`
	// To are the receivers. There are none if the case went to the applicant, or the journal does not say where.
	To    []Party `json:"to,omitempty"`
	Times int     `json:"times"`
	// Empty is how many of them were empty, as in [loop.Pass]. Held is the working time before those.
	Empty int           `json:"empty"`
	Held  time.Duration `json:"held"`
}

// addPass adds a pass to the evidence, and its passer to the parties.
func (f *Finding) addPass(p *journalPass) {
	f.From = calendar.Sooner(f.From, p.since)
	f.Cites = append(f.Cites, p.related...)
	for _, seq := range []int64{p.got, p.seq, p.shown, p.back} {
		if seq > 0 {
			f.Cites = append(f.Cites, seq)
		}
	}

	passer := p.By
	passer.Part = Sent
	if p.Kind == loop.SendBack || p.Kind == loop.Blocked {
		passer.Part = Returned
	}
	isPasser := func(named Party) bool { return named.Unit == passer.Unit && named.Officer == passer.Officer }
	if !slices.ContainsFunc(f.Parties, isPasser) {
		f.Parties = append(f.Parties, passer)
	}

	i := slices.IndexFunc(f.Passes, func(listed Pass) bool {
		return listed.Kind == p.Kind && listed.By == p.By && slices.Equal(listed.To, p.To)
	})
	if i < 0 {
		i = len(f.Passes)
		f.Passes = append(f.Passes, Pass{Kind: p.Kind, By: p.By, To: p.To})
	}
	f.Passes[i].Times++
	f.Passes[i].Empty += p.Empty
	f.Passes[i].Held += p.Held
}

// explain says who sent the case to whom, how often, and with what to show for it.
func (p *Pass) explain(names Names) i18n.Text {
	text := p.act(names)
	if p.Times > 1 {
		text = i18n.T("%s %d times", text, p.Times)
	}
	if p.Held > loop.Grace {
		text = i18n.T("%s after it had been there for %s", text, calendar.DurationText(p.Held))
	}

	switch p.Empty {
	case 0:
		return text
	case p.Times:
		return i18n.T("%s, with nothing new recorded", text)
	default:
		return i18n.T("%s, with nothing new recorded for %d of those passes", text, p.Empty)
	}
}

func (p *Pass) act(names Names) i18n.Text {
	var receivers []i18n.Text
	for _, receiver := range p.To {
		receivers = append(receivers, names.Party(receiver))
	}
	if len(receivers) == 0 {
		receivers = append(receivers, i18n.T("another agency"))
	}
	by, to := names.Party(p.By), i18n.Join(receivers, ", ")

	switch p.Kind {
	case loop.Release:
		return i18n.T("%s left the case to %s", by, to)
	case loop.Advice:
		return i18n.T("%s referred the case to %s for advice", by, to)
	case loop.SendBack:
		return i18n.T("%s returned the case to %s", by, to)
	case loop.Blocked:
		return i18n.T("%s was stopped by the procedure from returning the case to %s again", by, to)
	case loop.Supplement:
		return i18n.T("%s sent the case back to the applicant for documents", by)
	case loop.Withdrawal:
		return i18n.T("%s left the case to be withdrawn and filed again", by)
	case loop.Refusal:
		return i18n.T("%s refused the application", by)
	default:
		return i18n.T("%s passed the case to %s", by, to)
	}
}
