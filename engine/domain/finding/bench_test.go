package finding_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// BenchmarkSurvey reads the log of a thousand permits and also reports the cost per
// entry.
func BenchmarkSurvey(b *testing.B) {
	w := newTown(b)
	for i := range 1000 {
		id, start := fmt.Sprintf("c%04d", i), w.after(at("02/03/2026 09:00"), i)
		w.open(id, "permit", start)
		w.do(id, w.after(start, 1), "expert", "claim")
		w.do(id, w.after(start, 9), "expert", "submit")
		w.do(id, w.after(start, 10), "leader", "sign")
		w.do(id, w.after(start, 20), "desk", "hand_over")
	}
	to := w.after(at("02/03/2026 09:00"), 1100)
	w.survey(finding.Survey{To: to}) // which puts the log in order
	machines := map[string]*procedure.Machine{}
	for _, m := range w.machines {
		machines[m.RulesHash] = m
	}
	b.ReportAllocs()
	for b.Loop() {
		s := finding.Survey{ConfigLog: w, To: to, Machine: func(e *journal.Entry) (*procedure.Machine, error) { return machines[e.Pins()], nil }}
		for i := range w.log {
			if err := s.Add(w.log[i].id, &w.log[i].Entry); err != nil {
				b.Fatal(err)
			}
		}
		if err := s.Finish(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(w.log)), "ns/entry")
}
