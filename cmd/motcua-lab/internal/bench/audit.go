package bench

import (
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
	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/store"
)

// AuditResult is the cost of auditing and of sealing one ward.
type AuditResult struct {
	Store string `json:"store"`
	// Audits are of the same ward, at a quarter of its length and at all of it.
	Audits []AuditRow `json:"audits"`
	// Checkpointed is the length of a log to which an hour has added hourOfEntries. CheckpointSeconds is the median
	// time in which a new engine then makes its seal, with the proof from the seal before.
	Checkpointed      int64   `json:"checkpointed_entries"`
	CheckpointSeconds float64 `json:"checkpoint_seconds"`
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

// measureAudit audits a ward at two lengths, and then measures its seal. It must have the database to itself, because
// an audit reads all of it.
func measureAudit(ctx context.Context, opts Options, db database, steps *progress) (result AuditResult, err error) {
	result.Store = db.name()
	// The ward grows to a quarter of its length and then by the rest. The two lengths show whether the cost of an
	// entry, or the memory, grows with the log.
	quarterOfEntries := opts.Audit / 4
	for _, entries := range []int{quarterOfEntries, opts.Audit - quarterOfEntries} {
		if err := growWard(ctx, db, entries); err != nil {
			return result, err
		}
		checkpointed, _, err := takeCheckpoint(ctx, db, checkpoint.Signed{})
		if err != nil {
			return result, err
		}

		row, err := measureOneAudit(ctx, db, opts.Rounds, oneCheckpoint{Signed: checkpointed, Received: time.Now()})
		if err != nil {
			return result, err
		}
		result.Audits = append(result.Audits, row)
		steps.step()
	}

	err = measureCheckpoint(ctx, opts, db, &result)
	steps.step()
	return result, err
}

// growWard adds cases with at least that many entries in all to the ward, and lets the readers catch up.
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

// takeCheckpoint seals the ward, and returns the seal and the time that sealing took. It uses a new engine, so that the
// caches of an earlier engine cannot shorten that time. Unless last is the zero Seal, it also checks the proof that the
// new seal extends last.
func takeCheckpoint(ctx context.Context, db database, last checkpoint.Signed) (checkpoint.Signed, time.Duration, error) {
	eng, st, err := openEngine(ctx, db, nil)
	if err != nil {
		return last, 0, err
	}
	defer st.Close()

	lastSizes := audit.CheckpointSizes{Entries: last.Log.N, Records: last.ConfigLog.N}
	began := time.Now()
	doc, err := audit.NewCheckpointer(eng).Checkpoint(ctx, auditedWard, lastSizes)
	took := time.Since(began)
	if err != nil {
		return last, 0, err
	}

	next, err := checkpoint.Parse(doc.Signed)
	if err != nil {
		return next, took, err
	}
	// The ward's first seal has no predecessor to extend.
	if last.Text != "" {
		err = next.Extends(last, &checkpoint.Consistency{Log: doc.Proof, ConfigLog: doc.ConfigLogProof})
	}
	return next, took, err
}

// oneCheckpoint is a witness that has a single seal.
type oneCheckpoint checkpoint.Kept

func (s oneCheckpoint) Districts() ([]string, error) { return []string{s.District}, nil }
func (s oneCheckpoint) Checkpoints(string) ([]checkpoint.Kept, error) {
	return []checkpoint.Kept{checkpoint.Kept(s)}, nil
}

// measureOneAudit audits a whole database once in each round, against seals unless they are nil, and returns the
// medians. Each round first times the floor, which is merely reading and hashing the logs.
func measureOneAudit(ctx context.Context, db database, rounds int, checkpoints checkpoint.Archive) (row AuditRow, err error) {
	st, err := db.open(ctx)
	if err != nil {
		return row, err
	}
	defer st.Close()
	districts, err := st.Districts(ctx)
	if err != nil {
		return row, err
	}

	// The peak must not include the memory that filling the database took.
	debug.FreeOSMemory()
	resetPeakMemory()

	var rates, floors, ratios, cpu []float64
	for range rounds {
		began := time.Now()
		row.Entries = 0
		for _, district := range districts {
			entries, err := hashLog(ctx, st, district.Name)
			if err != nil {
				return row, err
			}
			row.Entries += entries
		}
		floor := float64(row.Entries) / time.Since(began).Seconds()

		rate, cpuPerEntry, err := timeAudit(ctx, st, checkpoints)
		if err != nil {
			return row, err
		}
		rates = append(rates, rate)
		floors = append(floors, floor)
		ratios = append(ratios, rate/floor)
		cpu = append(cpu, cpuPerEntry)
	}

	row.PerSecond = median(rates)
	row.Floor = median(floors)
	row.Ratio = median(ratios)
	row.CPU = median(cpu)
	row.Peak = peakMemory(os.Getpid())
	return row, nil
}

// hashLog reads and hashes the log of a district, which is the least that an audit must do, and counts its entries.
func hashLog(ctx context.Context, st store.Store, district string) (entries int64, err error) {
	for rec, err := range st.Log(ctx, district, 0) {
		if err != nil {
			return 0, err
		}
		if sha256.Sum256(rec.Bytes) != rec.Hash {
			return 0, store.ErrCorrupt
		}
		entries++
	}
	return entries, nil
}

// timeAudit audits a database once. It returns the entries per second, and the microseconds of CPU per entry. A
// discrepancy is an error.
func timeAudit(ctx context.Context, st store.Store, checkpoints checkpoint.Archive) (rate, cpu float64, err error) {
	began := time.Now()
	cpuBefore := ownCPU()
	// The unwrapped store is audited, so that its own checks run too.
	verdict, err := audit.Replay(ctx, counting(st).Store, audit.Options{Checkpoints: checkpoints})
	took := time.Since(began)
	if err != nil {
		return 0, 0, err
	}
	if !verdict.OK {
		return 0, 0, verdict.FirstDiscrepancy
	}

	entries := float64(verdict.Entries)
	cpuUsed := ownCPU() - cpuBefore
	return entries / took.Seconds(), float64(cpuUsed.Microseconds()) / entries, nil
}

// measureCheckpoint lengthens the ward's log to at least opts.Sealed entries, and measures the seal of its last hour.
func measureCheckpoint(ctx context.Context, opts Options, db database, result *AuditResult) error {
	// A seal and its proof read little more than the last two blocks of the log, of 4,096 entries each. Filler entries
	// are a few bytes long and would make that look too cheap, so real ones come between the filler and the last hour.
	// An opts.Audit below 10,000 shortens this tail too, which keeps a small run short.
	realTail := min(opts.Audit, 10_000)
	if err := writeFiller(ctx, db, int64(opts.Checkpointed-realTail-hourOfEntries)); err != nil {
		return err
	}
	if err := growWard(ctx, db, realTail); err != nil {
		return err
	}

	last, _, err := takeCheckpoint(ctx, db, checkpoint.Signed{})
	if err != nil {
		return err
	}
	if err := growWard(ctx, db, hourOfEntries); err != nil {
		return err
	}

	var seconds []float64
	for range opts.Rounds {
		next, took, err := takeCheckpoint(ctx, db, last)
		if err != nil {
			return err
		}
		result.Checkpointed = next.Log.N
		seconds = append(seconds, took.Seconds())
	}
	result.CheckpointSeconds = median(seconds)
	return nil
}

// writeFiller lengthens the ward's log to a size with made-up entries, because deciding ten million
// would take an hour. They are hashed into the tree like any others, but delivery and summaries skip them.
func writeFiller(ctx context.Context, db database, size int64) error {
	st, err := db.open(ctx)
	if err != nil {
		return err
	}
	defer st.Close()

	found, err := st.Districts(ctx, auditedWard)
	if err != nil {
		return err
	}
	ward := found[0]
	if ward.Log >= size {
		return nil // the audited entries already make the log long enough
	}

	for position := ward.Log; position < size; {
		entries := min(10_000, size-position)
		change := fillerCase(position, entries, ward.Last)
		change.ConfigLog = ward.ConfigLog
		outcomes, err := st.Commit(ctx, []store.Change{change})
		if err != nil {
			return err
		}
		// The store reports a refused change in its outcome, not as an error. A conflict is not expected, because
		// nothing else writes to the ward.
		if outcomes[0].Kind != store.Won {
			return fmt.Errorf("filler: %+v", outcomes)
		}
		position += entries
	}

	// These readers decode entries, so their cursors are moved past the filler.
	for _, reader := range []string{"deliver", "summary"} {
		from, err := st.Cursor(ctx, auditedWard, reader)
		if err != nil {
			return err
		}
		if err := st.SetCursor(ctx, auditedWard, reader, from, size); err != nil {
			return err
		}
	}
	return nil
}

// fillerCase returns an ended case with made-up entries, for a log that has the given length. Each entry holds only
// its position in the log.
func fillerCase(logLength, entries int64, at time.Time) store.Change {
	change := store.Change{Row: store.Row{
		District: auditedWard,
		Case:     uuid.Must(uuid.NewV7()),
		Seq:      entries,
		At:       at,
		Outcome:  "done",
		Number:   store.Number{Series: "filler.", Count: logLength + 1},
	}}
	for seq := int64(1); seq <= entries; seq++ {
		text := strconv.AppendInt(nil, logLength+seq, 10)
		change.Entries = append(change.Entries, store.Record{Seq: seq, Bytes: text, Hash: sha256.Sum256(text)})
	}
	return change
}

// printAudit prints the audits, one on each line, and the seal.
func printAudit(p *render.Printer, r *AuditResult) {
	p.WriteString("\n")
	for _, a := range r.Audits {
		printAuditRow(p, r.Store, a)
	}
	p.Line("%s", p.Tr("%s, hourly checkpoint of %d entries, with its proof: %.3f s",
		r.Store, r.Checkpointed, r.CheckpointSeconds))
}

func printAuditRow(p *render.Printer, store string, a AuditRow) {
	p.Line("%s", p.Tr("%s, audit of %d entries: %.0f per second, or %.2f of the rate of only reading and hashing them (%.0f); %.0f µs of CPU each; peak memory %s MB",
		store, a.Entries, a.PerSecond, a.Ratio, a.Floor, a.CPU, formatMegabytes(a.Peak)))
}
