package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/history"
)

// chain is the sequence of a case's holders at one level.
type chain []history.Hold

// unitsBefore returns the units that held the case before an entry.
func (s *search) unitsBefore(before int64) chain {
	h := chain(s.Holds[history.Units])
	for len(h) > 0 && h[len(h)-1].Seq >= before {
		h = h[:len(h)-1]
	}
	return h
}

// eachHandover calls look for each handover at a level, with the chain up to the
// receiver, and reports what it finds as an ongoing finding. If the search includes
// designed rounds and look finds nothing, it is called again with all set.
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

// entryOf returns the entry that began a hold.
func (s *search) entryOf(h *history.Hold) *history.Entry { return &s.Entries[h.Seq-1] }

// isIdle reports whether the case made no progress during hold i, which must not be the
// last.
func (h chain) isIdle(i int) bool { return h[i+1].ProgressSeq <= h[i].Seq }

// has reports whether a holder occurs in the chain.
func (h chain) has(holder string) bool {
	return slices.ContainsFunc(h, func(x history.Hold) bool { return x.Holder == holder })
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
	f := Finding{Count: end - i, Cites: h.cites(i + 1), From: h[i].At}
	for at := i; at < end; at++ {
		if !h[i:at].has(h[at].Holder) {
			f.Parties = append(f.Parties, Party{Part: Sent, Unit: h[at].Holder})
		}
	}
	f.Parties = append(f.Parties, Party{Part: Received, Unit: h[end].Holder})
	return f
}

// party returns the holder of h, a hold at level l, as a party.
func party(l history.Level, part Part, h *history.Hold) Party {
	if l == history.Officers {
		return Party{Part: part, Unit: h.Unit, Officer: h.Holder}
	}
	return Party{Part: part, Unit: h.Holder}
}
