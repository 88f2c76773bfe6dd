package bench

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
)

// AuditResult is the cost of auditing and of sealing one ward.
type AuditResult struct {
	Store string `json:"store"`
	// Audits are of the same ward, at a quarter of its length and at all of it.
	Audits []AuditRow `json:"audits"`
	// Sealed is the length of a log to which an hour has added hourOfEntries. SealSeconds is the median
	// time in which a new engine then makes its seal, with the proof from the seal before.
	Sealed      int64   `json:"sealed_entries"`
	SealSeconds float64 `json:"seal_seconds"`
}

// AuditRow is the cost of one audit.
type AuditRow struct {
	Entries int64 `json:"entries"`
	// PerSecond is entries audited, and Floor entries that are only read and hashed. Ratio is the one
	// to the other. All are medians of the rounds.
	PerSecond float64 `json:"per_second"`
	Floor     float64 `json:"floor_per_second"`
	Ratio     float64 `json:"ratio"`
	// CPU is the processor time of this process for each entry that is audited, in microseconds.
	CPU float64 `json:"cpu_us"`
	// Peak is the peak memory of the whole process in bytes, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

const (
	auditedWard = "audited"
	auditSteps  = 3
	// hourOfEntries is ten times what a busy ward writes in an hour.
	hourOfEntries = 2000
)

// measureAudit must have the database to itself, because an audit reads all of it.
func measureAudit(ctx context.Context, o Options, p database, steps *progress) (r AuditResult, err error) {
	r.Store = p.name()
	for _, more := range []int{o.Audit / 4, o.Audit - o.Audit/4} {
		if err := growWard(ctx, p, more); err != nil {
			return r, err
		}
		sealed, _, err := takeSeal(ctx, p, seal.Seal{})
		if err != nil {
			return r, err
		}
		row, err := measureOneAudit(ctx, p, o.Rounds, oneSeal{Seal: sealed, Received: time.Now()})
		if err != nil {
			return r, err
		}
		r.Audits = append(r.Audits, row)
		steps.step()
	}
	err = measureSeal(ctx, o, p, &r)
	steps.step()
	return r, err
}

// growWard adds cases with that many entries to the ward, and lets the readers catch up.
func growWard(ctx context.Context, p database, entries int) error {
	e, s, err := openEngine(ctx, p, nil)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := loadDistrict(ctx, e, auditedWard, districtFile); err != nil {
		return err
	}
	if err := (&fixture{districts: []string{auditedWard}}).writeHistory(ctx, e, entries); err != nil {
		return err
	}
	return errors.Join(e.RunOnce(ctx), p.vacuum(ctx))
}

// takeSeal seals the ward with a new engine, and returns the time that it took.
func takeSeal(ctx context.Context, p database, last seal.Seal) (seal.Seal, time.Duration, error) {
	e, s, err := openEngine(ctx, p, nil)
	if err != nil {
		return last, 0, err
	}
	defer s.Close()
	from := time.Now()
	doc, err := audit.NewSealer(e).Seal(ctx, auditedWard, audit.SealSizes{Entries: last.Log.N, Records: last.Register.N})
	took := time.Since(from)
	if err != nil {
		return last, 0, err
	}
	next, err := seal.Parse(doc.Signed)
	if err != nil {
		return next, took, err
	}
	if last.Text != "" {
		err = next.Extends(last, &seal.Consistency{Log: doc.Proof, Register: doc.RegisterProof})
	}
	return next, took, err
}

// oneSeal is a witness that has a single seal.
type oneSeal seal.Kept

func (s oneSeal) Districts() ([]string, error)      { return []string{s.District}, nil }
func (s oneSeal) Seals(string) ([]seal.Kept, error) { return []seal.Kept{seal.Kept(s)}, nil }

// measureOneAudit audits a whole database, against seals unless they are nil.
func measureOneAudit(ctx context.Context, p database, rounds int, seals seal.Archive) (row AuditRow, err error) {
	s, err := p.open(ctx)
	if err != nil {
		return row, err
	}
	defer s.Close()
	districts, err := s.Districts(ctx)
	if err != nil {
		return row, err
	}
	debug.FreeOSMemory()
	resetPeakMemory()
	var rates, floors, ratios, cpu []float64
	for range rounds {
		row.Entries = 0
		from := time.Now()
		for _, d := range districts {
			for rec, err := range s.Log(ctx, d.Name, 0) {
				if row.Entries++; err != nil || sha256.Sum256(rec.Bytes) != rec.Hash {
					return row, cmp.Or(err, store.ErrCorrupt)
				}
			}
		}
		floor := float64(row.Entries) / time.Since(from).Seconds()
		from, used := time.Now(), ownCPU()
		v, err := audit.Sealed(ctx, counting(s).Store, nil, seals, nil) // with the checks of the store itself
		rate := float64(v.Entries) / time.Since(from).Seconds()
		if err != nil {
			return row, err
		}
		if !v.OK {
			err = v.FirstDiscrepancy
		}
		if err != nil {
			return row, err
		}
		rates = append(rates, rate)
		floors = append(floors, floor)
		ratios = append(ratios, rate/floor)
		cpu = append(cpu, float64((ownCPU()-used).Microseconds())/float64(v.Entries))
	}
	row.PerSecond = median(rates)
	row.Floor = median(floors)
	row.Ratio = median(ratios)
	row.CPU = median(cpu)
	row.Peak = peakMemory(os.Getpid())
	return row, nil
}

// measureSeal lengthens the ward's log to o.Sealed entries, and measures the seal of its last hour.
func measureSeal(ctx context.Context, o Options, p database, r *AuditResult) error {
	realTail := min(o.Audit, 10_000) // a seal and its proof read no further back
	if err := writeFiller(ctx, p, int64(o.Sealed-realTail-hourOfEntries)); err != nil {
		return err
	}
	if err := growWard(ctx, p, realTail); err != nil {
		return err
	}
	last, _, err := takeSeal(ctx, p, seal.Seal{})
	if err != nil {
		return err
	}
	if err := growWard(ctx, p, hourOfEntries); err != nil {
		return err
	}
	var seconds []float64
	for range o.Rounds {
		next, took, err := takeSeal(ctx, p, last)
		if err != nil {
			return err
		}
		r.Sealed = next.Log.N
		seconds = append(seconds, took.Seconds())
	}
	r.SealSeconds = median(seconds)
	return nil
}

// writeFiller lengthens the ward's log to a size with made-up entries, because deciding ten million
// would take an hour. They are hashed into the tree like any others, but the other readers skip them.
func writeFiller(ctx context.Context, p database, size int64) error {
	s, err := p.open(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	found, err := s.Districts(ctx, auditedWard)
	if err != nil || found[0].Log >= size {
		return err
	}
	d := found[0]
	for position := d.Log; position < size; {
		change := store.Change{Register: d.Register, Row: store.Row{
			District: auditedWard, Case: uuid.Must(uuid.NewV7()), Seq: min(10_000, size-position), At: d.Last, Outcome: "done", Doc: []byte{0},
			Number: store.Number{Series: "filler.", Count: position + 1},
		}}
		for seq := range change.Row.Seq {
			position++
			text := strconv.AppendInt(nil, position, 10)
			change.Entries = append(change.Entries, store.Record{Seq: seq + 1, Bytes: text, Hash: sha256.Sum256(text)})
		}
		out, err := s.Commit(ctx, []store.Change{change})
		if err != nil || out[0].Kind != store.Won {
			return cmp.Or(err, fmt.Errorf("filler: %+v", out))
		}
	}
	for _, reader := range []string{"deliver", "summary"} {
		from, err := s.Cursor(ctx, auditedWard, reader)
		if err != nil {
			return err
		}
		if err := s.SetCursor(ctx, auditedWard, reader, from, size); err != nil {
			return err
		}
	}
	return nil
}

// printAudit prints the audits, one on each line, and the seal.
func printAudit(p *render.Printer, r *AuditResult) {
	p.WriteString("\n")
	for _, a := range r.Audits {
		printAuditRow(p, r.Store, a)
	}
	p.Line("%s", p.Say("%s, hourly seal of %d entries, with its proof: %.3f s",
		r.Store, r.Sealed, r.SealSeconds))
}

func printAuditRow(p *render.Printer, store string, a AuditRow) {
	p.Line("%s", p.Say("%s, audit of %d entries: %.0f per second, or %.2f of the rate of only reading and hashing them (%.0f); %.0f µs of CPU each; peak memory %s MB",
		store, a.Entries, a.PerSecond, a.Ratio, a.Floor, a.CPU, formatMegabytes(a.Peak)))
}
