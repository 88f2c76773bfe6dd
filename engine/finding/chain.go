package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/history"
)

// chain is who had a case at a level, one after the other.
type chain []history.Hold

// unitsBefore are those that had the case before an entry.
func (s *search) unitsBefore(before int64) chain {
	h := chain(s.Holds[history.Units])
	for len(h) > 0 && h[len(h)-1].Seq >= before {
		h = h[:len(h)-1]
	}
	return h
}

// eachHandover looks at each handover at a level: the line that look is given ends
// with who got the case by it. What goes on is one finding. If so wished, and
// nothing was found, it looks once more with all that the procedure designs in.
func (s *search) eachHandover(l history.Level, look func(h chain, all bool) (f Finding, found bool)) {
	h := chain(s.Holds[l])
	for end := 1; end < len(h); end++ {
		f, found := look(h[:end+1], false)
		if !found && s.designed {
			f, found = look(h[:end+1], true)
			f.Designed = true
		}
		if found {
			s.reportOngoing(s.entryOf(&h[end]), f)
		}
	}
}

// entryOf is the entry that began a hold.
func (s *search) entryOf(h *history.Hold) *history.Entry { return &s.Entries[h.Seq-1] }

// isIdle reports whether nothing new came to the case while the i-th, who is not
// the last, had it.
func (h chain) isIdle(i int) bool { return h[i+1].ProgressSeq <= h[i].Seq }

// has reports whether somebody stands in the line.
func (h chain) has(who string) bool {
	return slices.ContainsFunc(h, func(x history.Hold) bool { return x.Holder == who })
}

// cites are the entries that handed the case to the i-th and all after.
func (h chain) cites(i int) []int64 {
	var seqs []int64
	for _, x := range h[i:] {
		seqs = append(seqs, x.HandoverSeq)
	}
	return seqs
}

// passedOn is the finding that everybody from the i-th on passed the case on to
// the next.
func (h chain) passedOn(i int) Finding {
	end := len(h) - 1
	f := Finding{Count: end - i, Cites: h.cites(i + 1), From: h[i].At}
	for at := i; at < end; at++ {
		if !h[i:at].has(h[at].Holder) {
			f.Parties = append(f.Parties, Party{Part: Sent, Unit: h[at].Holder})
		}
	}
	f.Parties = append(f.Parties, Party{Part: Received, Unit: h[end].Holder})
	return f
}

// party names a holder of a level.
func party(l history.Level, part Part, h *history.Hold) Party {
	if l == history.Officers {
		return Party{Part: part, Unit: h.Unit, Officer: h.Holder}
	}
	return Party{Part: part, Unit: h.Holder}
}
