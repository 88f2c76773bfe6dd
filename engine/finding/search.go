package finding

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// caseDetector finds one pattern in a single history.
type caseDetector interface{ find(*search) }

// search runs the case detectors of a framework over one history, one after the other.
type search struct {
	*history.History
	designed  bool // also count rounds that the procedure designs in
	framework *Framework
	indicator *indicator.Indicator

	found []Finding
	first int // the index in found where the current indicator's findings begin
	// skip is the number of entries that a detector need not report. It may ignore that.
	skip int64

	delays []delayEpisode

	// next is the earliest instant after Until at which a detector could report something else. It is
	// collected only if wantsNext is set.
	next      time.Time
	wantsNext bool
}

// hasCome reports whether an instant lies within a span. If it does not and the span lasts, time alone will
// bring it, so it is noted in s.next. A detector must ask this of every instant that it waits for.
func (s *search) hasCome(at time.Time, x *span) bool {
	if at.After(x.end) && x.to == nil {
		s.next = calendar.Sooner(s.next, at)
	}
	return !at.After(x.end)
}

// findLatest runs a detector for its findings whose Seq is the last entry, and for those on which their ids
// depend. An id depends only on the findings that cite one of its entries.
func (s *search) findLatest(d caseDetector) {
	family := FamilyOf(s.indicator.Detector)
	if family == BuckPassing || family == Delay { // any earlier finding may belong to the same episode
		s.skip = 0
		d.find(s)
		return
	}
	last := int64(len(s.Entries))
	s.skip = last - 1
	d.find(s)
	for _, f := range s.found[s.first:] {
		if f.Seq == last {
			s.skip = min(s.skip, f.Cites[0]-1)
		}
	}
	if s.skip < last-1 {
		s.found = s.found[:s.first]
		d.find(s)
	}
}

// reportable yields the entries that are not skipped, in order.
func (s *search) reportable() iter.Seq[*history.Entry] {
	return func(yield func(*history.Entry) bool) {
		for i := int(s.skip); i < len(s.Entries) && yield(&s.Entries[i]); i++ {
		}
	}
}

// report adds a finding that is proven by e, and cites e. To defaults to the instant at
// which e took effect.
func (s *search) report(e *history.Entry, f Finding) {
	f.Cites = append(f.Cites, e.Seq)
	if f.To.IsZero() {
		f.To = e.EffectiveAt()
	}
	s.add(e.At, f)
}

// reportOngoing is like report, but replaces the earlier findings that f continues.
func (s *search) reportOngoing(e *history.Entry, f Finding) {
	f.Cites = append(f.Cites, e.Seq)
	s.supersede(&f)
	s.report(e, f)
}

// supersede removes the current indicator's findings whose entries f also cites, and
// carries their Since over to f.
func (s *search) supersede(f *Finding) {
	slices.Sort(f.Cites)
	s.found = append(s.found[:s.first], slices.DeleteFunc(s.found[s.first:], func(o Finding) bool {
		same := o.Designed == f.Designed && !slices.ContainsFunc(o.Cites, func(seq int64) bool {
			_, cited := slices.BinarySearch(f.Cites, seq)
			return !cited
		})
		if same && (f.Since.IsZero() || o.Since.Before(f.Since)) {
			f.Since = o.Since
		}
		return same
	})...)
}

// add adds a finding that became true at an instant and fills in its indicator. Lost
// defaults to the working time from From to To.
func (s *search) add(at time.Time, f Finding) {
	f.Indicator = s.indicator.ID
	f.Family = FamilyOf(s.indicator.Detector)
	f.Framework = s.framework.version
	f.Parameters = s.indicator.Parameters
	f.At = at
	slices.Sort(f.Cites)
	f.Cites = slices.Compact(f.Cites)
	f.Seq = f.Cites[len(f.Cites)-1]
	if f.Since.IsZero() {
		f.Since = at
	}
	if f.Lost == 0 {
		f.Lost = s.Calendar.Between(f.From, f.To)
	}
	s.found = append(s.found, f)
}

// holder returns the holder just before an entry as a party.
func holder(p Part, e *history.Entry) Party {
	return Party{Part: p, Unit: e.Before.Holder.Unit, Officer: e.Before.Holder.Officer}
}

// actingHolder is holder for a finding about what the entry does, and not about the time before it. The officer to
// whom a case had merely returned does not answer for somebody else's act.
func actingHolder(p Part, e *history.Entry) Party {
	party := holder(p, e)
	if !e.Before.Holder.Returned || !e.ByOfficer() || cmp.Or(e.For, e.Actor) == party.Officer {
		return party
	}
	party.Officer = ""
	if e.TakenFrom != "" {
		party.Officer = e.HeldBy
	}
	return party
}

// isWorkOwed reports whether an office owes work on a case: it is open, not suspended
// and not waiting.
func isWorkOwed(c *casefile.Case) bool {
	return c.Started() && !c.Ended() && !c.Suspended() && c.Wait == ""
}

// isWithin reports whether the time between two instants is shorter than a limit.
// Callers pass the calendar of the day, so that a day closed later cannot prove haste.
func isWithin(cal *calendar.Calendar, l calendar.Limit, from, to time.Time) bool {
	if to.Sub(from) < minDuration(l) {
		return true
	}
	due, _, err := cal.Due(l, from, nil)
	return err == nil && to.Before(due)
}

// expiry returns when a limit that starts at from expires, one Tick after its due. It is
// zero if that is after the end of a span.
func (s *search) expiry(l calendar.Limit, from time.Time, x *span, pauses []calendar.Pause) time.Time {
	if x.end.Sub(from) < minDuration(l) && (x.to != nil || !s.wantsNext) {
		return time.Time{} // spares most entries the calendar lookup
	}
	due, _, err := s.Calendar.Due(l, from, pauses)
	if err != nil || due.IsZero() || !s.hasCome(due.Add(calendar.Tick), x) {
		return time.Time{}
	}
	return due.Add(calendar.Tick)
}

// minDuration returns a lower bound on the elapsed time that a limit takes.
func minDuration(l calendar.Limit) time.Duration {
	switch l.Unit {
	case calendar.WorkingMinute, calendar.Minute:
		return time.Duration(l.N) * time.Minute
	case calendar.WorkingDay:
		return time.Duration(l.N-1) * 24 * time.Hour
	}
	return 0
}

// runningTime returns the working time in [from, to) outside the pauses.
func runningTime(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
	sum := cal.Between(from, to)
	for _, p := range pauses {
		if p.Open() || p.To.After(to) {
			p.To = to
		}
		sum -= cal.Between(calendar.Later(p.From, from), p.To)
	}
	return sum
}

// isNearlyOut reports whether a running clock has at most percent of its time left at an
// instant. cal must be the calendar that gave its due.
func isNearlyOut(cal *calendar.Calendar, t *casefile.Timer, at time.Time, percent int) bool {
	if !t.Active || t.Paused() || t.Due.IsZero() {
		return false
	}
	return isSpent(cal.Between(at, t.Due), runningTime(cal, t.Started, t.Due, t.Pauses), percent)
}

// isSpent reports whether left is at most percent of all. It is false if there was no
// time at all, as on days that were declared closed later.
func isSpent(left, all time.Duration, percent int) bool {
	return all > 0 && left*100 <= all*time.Duration(percent)
}

func joinPauses(a, b []calendar.Pause) []calendar.Pause {
	if len(b) == 0 {
		return a
	}
	return calendar.MergePauses(slices.Concat(a, b))
}

// atMost returns how often the procedure allows an entry's move, or 0 for no bound.
func atMost(e *history.Entry) int {
	if e.Move == nil {
		return 0
	}
	return e.Move.AtMost
}

// chain is the sequence of a case's holders at one level.
type chain []history.HoldingPeriod

// unitsBefore returns the units that held the case before an entry.
func (s *search) unitsBefore(before int64) chain {
	h := chain(s.HoldingPeriods[history.Units])
	for len(h) > 0 && h[len(h)-1].Seq >= before {
		h = h[:len(h)-1]
	}
	return h
}

// entryOf returns the entry that began a holding period.
func (s *search) entryOf(h *history.HoldingPeriod) *history.Entry { return &s.Entries[h.Seq-1] }

// isIdle reports whether the case made no progress during hold i, which must not be the
// last.
func (h chain) isIdle(i int) bool { return h[i+1].ProgressSeq <= h[i].Seq }

// isDeflectedTo reports whether the holder before hold i passed the case on or back without having worked on it.
func (h chain) isDeflectedTo(i int) bool { return h[i].Route.IsDeflection() && h.isIdle(i-1) }

// has reports whether a holder occurs in the chain.
func (h chain) has(holder string) bool {
	return slices.ContainsFunc(h, func(x history.HoldingPeriod) bool { return x.Holder == holder })
}

// cites returns the entries that handed the case to holder i and to all later ones.
func (h chain) cites(i int) []int64 {
	var seqs []int64
	for _, x := range h[i:] {
		seqs = append(seqs, x.HandoverSeq)
	}
	return seqs
}

// passedOn builds the finding that every holder from i on passed the case to the next.
func (h chain) passedOn(i int) Finding {
	end := len(h) - 1
	f := Finding{Count: end - i, Cites: h.cites(i + 1), From: h[i].At, Receivers: []string{h[end].Holder}}
	for at := i; at < end; at++ {
		if !h[i:at].has(h[at].Holder) {
			f.Parties = append(f.Parties, Party{Part: Sent, Unit: h[at].Holder})
		}
	}
	return f
}

// party returns the holder of h, a holding period at level l, as a party.
func party(l history.Level, part Part, h *history.HoldingPeriod) Party {
	if l == history.Officers {
		return Party{Part: part, Unit: h.Unit, Officer: h.Holder}
	}
	return Party{Part: part, Unit: h.Holder}
}
