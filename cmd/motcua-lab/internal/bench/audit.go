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
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/store"
)

// AuditResult is the result of the audit benchmark on one database. The benchmark times an audit, which replays all
// journals of a district. It also times the creation of a checkpoint, which is a signed hash of the district's log.
type AuditResult struct {
	Store string `json:"store"`
	// Audits holds two measurements of the same district: with a quarter of Options.Audit entries, and with all of
	// them.
	Audits []AuditRow `json:"audits"`
	// Checkpointed is the number of entries in the log when the checkpoint was timed. CheckpointSeconds is the median
	// time to create the checkpoint, including the proof that it extends a checkpoint from an hour earlier.
	Checkpointed      int64   `json:"checkpointed_entries"`
	CheckpointSeconds float64 `json:"checkpoint_seconds"`
}

// AuditRow is the speed and cost of auditing a database, which means replaying and verifying all its journal entries.
// The rates, Ratio and CPU are medians of several runs.
type AuditRow struct {
	Entries int64 `json:"entries"`
	// PerSecond is the number of entries audited per second. Floor is the rate of merely reading and hashing the
	// entries, which is the least that an audit must do. Ratio is PerSecond / Floor.
	PerSecond float64 `json:"per_second"`
	Floor     float64 `json:"floor_per_second"`
	Ratio     float64 `json:"ratio"`
	// CPU is this process's CPU time per audited entry, in microseconds.
	CPU float64 `json:"cpu_us"`
	// Peak is the peak memory of the whole process in bytes, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

const (
	auditedWard = "audited"
	auditSteps  = 3
	// hourOfEntries is the number of entries that are written between two hourly checkpoints. It is ten times what a
	// busy district writes in an hour.
	hourOfEntries = 2000
)

// measureAudit runs the audit benchmark. It fills one district with journal entries, and times an audit at two sizes.
// It then times the creation of a checkpoint, which is a signed hash of the district's log.
//
// The database must hold no other districts, because an audit reads all of them.
func measureAudit(ctx context.Context, opts Options, db database, steps *progress) (result AuditResult, err error) {
	result.Store = db.name()
	// Measure at a quarter of the size and again at the full size, to show whether memory or the cost per entry grows
	// with the log.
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

// growWard adds at least the given number of journal entries to the district of the audit benchmark, by running new
// cases to their end. It creates the district if necessary. It then finishes all background work, so that none is left
// to slow the next measurement.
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

// takeCheckpoint creates a checkpoint for the benchmark's district, and returns the checkpoint and the time taken. It
// uses a new engine, so that warm caches cannot shorten that time.
//
// The caller passes the previous checkpoint, or the zero value if there is none. takeCheckpoint verifies that the new
// checkpoint extends the previous one.
func takeCheckpoint(
	ctx context.Context, db database, last checkpoint.Signed,
) (checkpoint.Signed, time.Duration, error) {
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
	if last.Text != "" {
		err = next.Extends(last, &checkpoint.Consistency{Log: doc.Proof, ConfigLog: doc.ConfigLogProof})
	}
	return next, took, err
}

// oneCheckpoint is a [checkpoint.Archive] that holds a single checkpoint, for an audit to verify.
type oneCheckpoint checkpoint.Kept

func (s oneCheckpoint) Districts() ([]string, error) { return []string{s.District}, nil }
func (s oneCheckpoint) Checkpoints(string) ([]checkpoint.Kept, error) {
	return []checkpoint.Kept{checkpoint.Kept(s)}, nil
}

// measureOneAudit audits the whole database the given number of times, and returns the median speed and cost. An audit
// replays and verifies all journal entries. If checkpoints is not nil, the audit also compares the logs with those
// signed hashes.
//
// As a baseline for each audit, it first measures how long it takes just to read and hash the same entries.
func measureOneAudit(
	ctx context.Context, db database, rounds int, checkpoints checkpoint.Archive,
) (row AuditRow, err error) {
	st, err := db.open(ctx)
	if err != nil {
		return row, err
	}
	defer st.Close()
	districts, err := st.Districts(ctx)
	if err != nil {
		return row, err
	}

	// Reset the peak, so that it excludes the memory that was used to fill the database.
	debug.FreeOSMemory()
	resetPeakMemory(os.Getpid())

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

// hashLog reads all journal entries of a district, verifies their hashes, and returns their number. That is the least
// that an audit must do, so the benchmark uses it as a baseline.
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

// timeAudit runs one audit, which replays and verifies all journals in st. It returns the entries audited per second,
// and the microseconds of CPU time per entry. If the audit finds a discrepancy, that discrepancy is returned as the
// error.
func timeAudit(ctx context.Context, st store.Store, checkpoints checkpoint.Archive) (rate, cpu float64, err error) {
	began := time.Now()
	cpuBefore := ownCPU()
	// Unwrap the store, so that the audit also runs the store's own integrity checks.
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

// measureCheckpoint times the creation of an hourly checkpoint on a very long log.
//
// It grows the log to about opts.Checkpointed entries, takes a first checkpoint, and adds an hour's worth of entries.
// It then times the next checkpoint, and sets result.Checkpointed and result.CheckpointSeconds.
func measureCheckpoint(ctx context.Context, opts Options, db database, result *AuditResult) error {
	// Most of the log is tiny dummy entries, but end it with real ones. Creating a checkpoint reads little more than
	// the last two blocks of 4,096 entries, so dummies there would make it look too cheap. Use fewer real entries if
	// opts.Audit is small, to keep a small run short.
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

// writeFiller pads the log of the benchmark's district with dummy entries until the log has size entries. It writes
// directly to the store, because creating ten million entries through the engine would take an hour.
//
// A checkpoint covers the dummy entries like any others. They cannot be decoded, so writeFiller makes the engine's
// background work skip them.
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
		return nil // the log is already long enough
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

	// Two background jobs read the log, to deliver events and to update case summaries. Move their cursors past the
	// dummy entries.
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

// fillerCase returns a change that stores one ended dummy case with the given number of journal entries. Benchmarks use
// it to lengthen a district's log quickly. The logLength parameter is the current length of that log.
//
// The entries are not valid events. Each contains only its position in the log, as text.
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

// printAudit prints the result of the audit benchmark. It prints one line for each audit that was timed, and then the
// time to create a checkpoint.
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
