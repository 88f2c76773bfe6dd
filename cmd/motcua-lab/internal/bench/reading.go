package bench

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

// ReadResult is the speed of reading our own journals for findings, and a foreign log for its figures.
type ReadResult struct {
	// Folded is entries per second with all standard indicators. Applied is entries per second with Apply alone, which
	// is the upper bound. Both are medians of the rounds.
	Folded  float64 `json:"folded_per_second"`
	Applied float64 `json:"applied_per_second"`
	// Events is the size of a compressed XES log. Seconds is the time from the file to JSON, and Floor the time only to
	// decompress and tokenise it.
	Events  int     `json:"events"`
	Seconds float64 `json:"seconds"`
	Floor   float64 `json:"floor_seconds"`
	Ratio   float64 `json:"ratio"`
	// Peak is the peak memory of the whole process in bytes, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

// measureReading runs each contender once per round.
func measureReading(ctx context.Context, o Options, steps *progress) (*ReadResult, error) {
	r := &ReadResult{Events: o.Events / 10 * 10}
	j, err := newJournal(ctx)
	if err != nil {
		return nil, err
	}
	log, err := os.CreateTemp("", "motcua-bench-*.xes.gz")
	if err != nil {
		return nil, err
	}
	defer os.Remove(log.Name())
	defer log.Close()
	z := gzip.NewWriter(log)
	if err := eventlog.GenerateXES(z, r.Events/10, 10); err != nil {
		return nil, err
	}
	if err := z.Close(); err != nil {
		return nil, err
	}
	resetPeakMemory()
	var folded, applied, whole, floor, ratio []float64
	for range o.Rounds {
		for _, c := range []struct {
			to  *[]float64
			run func() (float64, error)
		}{
			{&floor, func() (float64, error) { return timeRead(log, tokenise) }},
			{&whole, func() (float64, error) { return timeRead(log, analyse) }},
			{&applied, func() (float64, error) { return j.rate(ctx, o.Time, j.apply) }},
			{&folded, func() (float64, error) { return j.rate(ctx, o.Time, j.fold) }},
		} {
			v, err := c.run()
			if err != nil {
				return nil, err
			}
			*c.to = append(*c.to, v)
		}
		ratio = append(ratio, whole[len(whole)-1]/floor[len(floor)-1])
		steps.step()
	}
	r.Folded = median(folded)
	r.Applied = median(applied)
	r.Seconds = median(whole)
	r.Floor = median(floor)
	r.Ratio = median(ratio)
	r.Peak = peakMemory(os.Getpid())
	return r, nil
}

// timeRead returns the seconds that run takes to read the whole log.
func timeRead(log *os.File, run func(io.Reader) error) (float64, error) {
	if _, err := log.Seek(0, io.SeekStart); err != nil {
		return 0, err
	}
	from := time.Now()
	err := run(log)
	return time.Since(from).Seconds(), err
}

func tokenise(log io.Reader) error {
	_, err := eventlog.Tokenise(log, eventlog.Limits{})
	return err
}

// analyse does what `log analyse --json` does.
func analyse(in io.Reader) error {
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		return err
	}
	o := eventlog.AnalysisOptions{Units: []eventlog.UnitRule{eventlog.AttributeRule("org:group")}, Calendar: cal}
	log, _, err := eventlog.Open(in, "bench.xes.gz", eventlog.Options{SkipTimes: true, Only: o.Attributes()})
	if err != nil {
		return err
	}
	a := eventlog.NewAnalysis(o)
	for trace, err := range log.Traces() {
		if err != nil {
			return err
		}
		if err := a.Add(trace); err != nil {
			return err
		}
	}
	return json.NewEncoder(io.Discard).Encode(a.Figures("bench.xes.gz"))
}

// journal is one long case of the benchmark's procedure.
type journal struct {
	register finding.Register
	machine  *procedure.Machine
	entries  []casefile.Entry
}

const journalDistrict = "ward"

const journalRoundTrips = 100

func newJournal(ctx context.Context) (*journal, error) {
	s := memory.New(memory.Config{Virtual: true})
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(procedureFile), nil },
	})
	if err != nil {
		return nil, err
	}
	if err := loadDistrict(ctx, e, journalDistrict, districtFile); err != nil {
		return nil, err
	}
	ward, now, o := e.Operator().Within(journalDistrict), noon, opening("bench")
	o.At = now
	a, err := ward.OpenCase(ctx, o)
	if err != nil {
		return nil, err
	}
	for range journalRoundTrips {
		for _, c := range []engine.Command{{Event: "ask", Actor: "binh"}, {Event: "give", Actor: "an"}} {
			now = now.Add(time.Hour)
			c.At = now
			if _, err := ward.Do(ctx, a.Case, c); err != nil {
				return nil, err
			}
		}
	}
	j := &journal{}
	for rec, err := range s.Journal(ctx, journalDistrict, uuid.MustParse(a.Case), 0) {
		if err != nil {
			return nil, err
		}
		_, entry, err := casefile.DecodeEntry(rec.Bytes)
		if err != nil {
			return nil, err
		}
		j.entries = append(j.entries, entry)
	}
	if j.register, err = enginetest.Register(ctx, s, journalDistrict); err != nil {
		return nil, err
	}
	var faults source.Faults
	j.machine, _, faults = source.Procedure("bench.yaml", []byte(procedureFile), nil)
	return j, faults.Err()
}

// rate reads the journal repeatedly and returns the entries per second.
func (j *journal) rate(ctx context.Context, duration time.Duration, read func() error) (float64, error) {
	n, from := 0, time.Now()
	for time.Since(from) < duration {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		if err := read(); err != nil {
			return 0, fmt.Errorf("journal: %w", err)
		}
		n += len(j.entries)
	}
	return float64(n) / time.Since(from).Seconds(), nil
}

func (j *journal) apply() error {
	c := &casefile.Case{}
	for i := range j.entries {
		if err := casefile.Apply(c, &j.entries[i]); err != nil {
			return err
		}
	}
	return nil
}

func (j *journal) fold() error {
	_, err := finding.Of(j.register, j.machine, j.entries, j.entries[len(j.entries)-1].At)
	return err
}
