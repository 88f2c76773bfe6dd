package eventlog_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"runtime"
	"sync"
	"testing"

	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/procedures"
)

// halfMillion is a compressed log of 500,000 events.
var halfMillion = sync.OnceValue(func() []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := eventlog.GenerateXES(z, 50_000, 10); err != nil {
		panic(err)
	}
	if err := z.Close(); err != nil {
		panic(err)
	}
	return b.Bytes()
})

// count analyses a log by office and by person, including working time.
func count(t testing.TB, r io.Reader) *eventlog.Analysis {
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	o := eventlog.AnalysisOptions{Units: []eventlog.UnitRule{eventlog.AttributeRule("org:group"), eventlog.AttributeRule("org:resource")}, Calendar: cal}
	log, _, err := eventlog.Open(r, "x.xes.gz", eventlog.Options{Only: o.Attributes()})
	if err != nil {
		t.Fatal(err)
	}
	a := eventlog.NewAnalysis(o)
	for trace, err := range log.Traces() {
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Add(trace); err != nil {
			t.Fatal(err)
		}
	}
	return a
}

func BenchmarkFigures(b *testing.B) {
	log := halfMillion()
	events := 0
	for b.Loop() {
		events += count(b, bytes.NewReader(log)).Figures("x.xes.gz").Events
	}
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}

// The analysis keeps only one number for each case, and one or two for each visit. The test compares two logs, one ten
// times as long as the other, and allows 40 bytes for each additional event.
func TestLogAnalysisRetainsAtMost40BytesPerEvent(t *testing.T) {
	testenv.NeedFull(t)
	held := func(cases int) int64 {
		r, w := io.Pipe()
		go func() { w.CloseWithError(eventlog.GenerateXES(w, cases, 10)) }()
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		a := count(t, r)
		f := a.Figures("x.xes")
		runtime.GC()
		runtime.ReadMemStats(&after)
		if f.Cases != cases {
			t.Fatalf("%d cases, want %d", f.Cases, cases)
		}
		grown := int64(after.HeapAlloc) - int64(before.HeapAlloc)
		runtime.KeepAlive(a)
		return grown
	}
	held(100)
	small, large := held(1_000), held(10_000)
	if perEvent := float64(large-small) / 90_000; perEvent > 40 {
		t.Errorf("%.1f bytes for each event of a longer log: %d and %d", perEvent, small, large)
	}
}
