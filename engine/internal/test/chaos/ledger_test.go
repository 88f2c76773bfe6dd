package chaos

import (
	"fmt"
	"sync"

	"github.com/google/uuid"
)

// ledger collects what the nodes of a storm have reported, and the broken guarantees. It
// is safe for concurrent use.
type ledger struct {
	mu     sync.Mutex
	tries  map[uuid.UUID]*try
	said   map[string]int // the number of lines, by line.What
	fences map[string][]fenced
	grants []grant
	faults []string
}

// try is a command that was sent.
type try struct {
	node     string
	district string
	came     int64 // microseconds: when it was first sent
	put      *request

	answered bool
	accepted bool
	// unsure is set if it was refused after an attempt with an unknown outcome.
	unsure bool
	caseID string
	seq    int64
	at     int64
}

// fenced is the log position of a change that was made under a lease, with the lease's fence.
type fenced struct{ position, fence int64 }

// grant is a lease that the storm itself took: its fence, and the length of the
// district's log after that.
type grant struct {
	district   string
	fence, log int64
}

func newLedger() *ledger {
	return &ledger{tries: map[uuid.UUID]*try{}, said: map[string]int{}, fences: map[string][]fenced{}}
}

// fault records a broken guarantee.
func (l *ledger) fault(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.faultLocked(format, args...)
}

// faultLocked is fault for a caller that holds mu.
func (l *ledger) faultLocked(format string, args ...any) {
	if len(l.faults) < 20 {
		l.faults = append(l.faults, fmt.Sprintf(format, args...))
	}
}

// broken returns the first broken guarantees.
func (l *ledger) broken() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]string(nil), l.faults...)
}

// count returns how many lines of a kind were reported.
func (l *ledger) count(what string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.said[what]
}

// granted records a lease that the storm took.
func (l *ledger) granted(g grant) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.grants = append(l.grants, g)
}

// record records a line that a node reported.
func (l *ledger) record(node string, s *line) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.said[s.What]++
	switch s.What {
	case reportTry:
		id := uuid.MustParse(s.ID)
		if l.tries[id] == nil {
			l.tries[id] = &try{district: s.District, came: s.At, put: s.Put}
		}
		l.tries[id].node = node
	case reportDone, reportAgain:
		l.accepted(s)
	case reportRefused:
		if t := l.tries[uuid.MustParse(s.ID)]; !t.answered {
			t.answered, t.put, t.unsure = true, nil, s.Seq > 0 || t.node != node
		} else if t.accepted {
			l.faultLocked("command %s was accepted, and then refused: %s", s.ID, s.Text)
		}
	case reportBad:
		l.faultLocked("node %s, command %q: %s", node, s.ID, s.Text)
	case reportFence:
		f := fenced{s.Position, s.Fence}
		l.fences[s.District] = append(l.fences[s.District], f)
		l.checkFence(s.District, f)
	}
}

// checkFence checks that no change was made under a fence after the storm got a later
// one.
func (l *ledger) checkFence(district string, f fenced) {
	for _, g := range l.grants {
		if g.district == district && f.fence < g.fence && f.position > g.log {
			l.faultLocked("district %s: position %d was written under fence %d, after fence %d was given at %d", district, f.position, f.fence, g.fence, g.log)
			return
		}
	}
}

func (l *ledger) accepted(s *line) {
	t := l.tries[uuid.MustParse(s.ID)]
	if t.accepted && (t.caseID != s.Case || t.seq != s.Seq || t.at != s.At) {
		l.faultLocked("command %s was accepted as entry %d of %s, then as entry %d of %s", s.ID, t.seq, t.caseID, s.Seq, s.Case)
	}
	if t.district != s.District {
		l.faultLocked("command %s to %s was accepted in %s", s.ID, t.district, s.District)
	}
	t.answered, t.accepted, t.put = true, true, nil
	t.caseID, t.seq, t.at = s.Case, s.Seq, s.At
}

// takeUnanswered removes and returns the commands that a node left unanswered.
func (l *ledger) takeUnanswered(node string) (all []*request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, t := range l.tries {
		if t.node == node && !t.answered {
			t.unsure = true
			all = append(all, t.put)
		}
	}
	return all
}
