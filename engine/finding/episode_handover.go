package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/history"
)

// evidence is one occasion on which a condition of ping-pong or passed-on was met.
type evidence struct {
	Finding
	level history.Level // of its parties
}

// handoverCheck looks at the last handover of a chain, and returns the finding that it proves, if any. With
// withDesigned, the rounds that are part of the procedure's design count too.
type handoverCheck func(periods chain, withDesigned bool) (f Finding, found bool)

// eachHandover calls check for each handover at a level, with the chain up to the receiver, and collects what it
// finds. If the search includes designed rounds and check finds nothing without them, it is called again.
func (s *search) eachHandover(level history.Level, check handoverCheck) []evidence {
	var list []evidence
	periods := chain(s.HoldingPeriods[level])
	for end := 1; end < len(periods); end++ {
		f, found := check(periods[:end+1], false)
		if !found && s.designed {
			f, found = check(periods[:end+1], true)
			f.Designed = true
		}

		if found {
			f.Seq = periods[end].Seq
			list = append(list, evidence{f, level})
		}
	}
	return list
}

// showsProgress reports whether the history is a journal. The log or the lists of another system show neither why a
// case was handed over nor whether it advanced.
func (s *search) showsProgress() bool { return s.Machine != nil }

// reportEpisodes reports one finding for each run of handovers without progress. The finding states the latest evidence
// of the widest level, unless an earlier indicator has reported the run. A history that shows no progress has no such
// runs, so its findings are not joined.
func (s *search) reportEpisodes(list []evidence) {
	slices.SortStableFunc(list, func(a, b evidence) int {
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(a.Seq, b.Seq))
	})

	for _, item := range list {
		e := &s.Entries[item.Seq-1]
		if !s.showsProgress() {
			s.reportOngoing(e, item.Finding)
			continue
		}
		s.report(e, item.Finding)
		s.joinLastFinding()
	}
}

// joinLastFinding joins the finding that was reported last with the others of its run of handovers.
func (s *search) joinLastFinding() {
	last := len(s.found) - 1
	joined := s.found[last]

	others := s.found[:0]
	for _, earlier := range s.found[:last] {
		switch {
		case !s.isOneRun(&earlier, &joined):
			others = append(others, earlier)
		case earlier.Indicator == s.indicator.ID: // within one indicator, the later evidence is stated
			joined = s.absorb(joined, earlier)
		default: // the run stays with the indicator that reported it first
			joined = s.absorb(earlier, joined)
		}
	}

	s.found = append(others, joined)
}

// isOneRun reports whether two findings overlap, or the case made no progress between them.
func (s *search) isOneRun(a, b *Finding) bool {
	if a.Designed != b.Designed {
		return false
	}

	ended := min(a.Seq, b.Seq)
	begun := max(a.Cites[0], b.Cites[0])
	for i := ended; i < begun; i++ {
		if s.Entries[i].IsProgress {
			return false
		}
	}
	return true
}

// unionOfCites returns the entries of two sorted lists, in order and each once. It may return a itself.
func unionOfCites(a, b []int64) []int64 {
	shared := 0
	for shared < min(len(a), len(b)) && a[shared] == b[shared] {
		shared++
	}
	if shared == len(b) { // as in a long loop, where each finding cites what the one before it did, and one entry more
		return a
	}

	union := slices.Concat(a, b[shared:])
	slices.Sort(union)
	return slices.Compact(union)
}

// absorb extends f by the entries and the period of another finding. The units that answer for the other but not yet
// for f are added as Held, so that no responsible unit drops out of a finding as it grows.
func (s *search) absorb(f, other Finding) Finding {
	f.Cites = unionOfCites(f.Cites, other.Cites)
	f.Seq = max(f.Seq, other.Seq)

	f.At = calendar.Later(f.At, other.At)
	f.From = calendar.Sooner(f.From, other.From)
	f.To = calendar.Later(f.To, other.To)
	f.Lost = s.Calendar.Between(f.From, f.To)
	// Since says when f's own indicator first applied, so the finding of another indicator does not move it.
	if f.Indicator == other.Indicator {
		f.Since = calendar.Sooner(f.Since, other.Since)
	}

	for _, p := range other.Answerable() {
		isNamed := slices.ContainsFunc(f.Answerable(), func(named Party) bool { return named.Unit == p.Unit })
		if !isNamed {
			f.Parties = append(f.Parties, Party{Part: Held, Unit: p.Unit})
		}
	}
	return f
}
