// Package storeaudit connects the checks of package replay to a store. It does the reading and runs the goroutines,
// which that pure package may not do. It checks no permissions.
package storeaudit

import (
	"context"
	"errors"
	"reflect"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Options holds what an audit uses besides the store. All fields are optional.
type Options struct {
	// These have the same meaning as in the Options of package audit.
	Attachments store.Attachments
	Calendars   func(name string) (*calendar.Calendar, error)
	Period      view.Period
	District    string
	Until       time.Time
	Progress    func(done, of int64)

	// Machines supplies the procedures that an engine has already compiled.
	Machines *catalogue.Machines
	// HidesConfidential keeps confidential cases out of the report, for a reader who is not an auditor.
	HidesConfidential bool
}

// LiveSource returns the source for auditing some districts of a running engine, whose node n reads from db. The source
// ignores whatever is written after the log positions in districts.
func LiveSource(
	ctx context.Context, db store.Store, n *node.Node, districts []store.District, options Options,
) replay.Source {
	return &storeSource{ctx: ctx, store: db, node: n, options: options, live: districts}
}

// Replay audits the whole of db against checkpoints, which may be nil. If a concurrent write may have caused a
// discrepancy, it audits db again as a store that is in use.
func Replay(
	ctx context.Context, db store.Store, checkpoints checkpoint.Archive, config replay.Config, options Options,
) (auditview.Audit, error) {
	before, err := readProgress(ctx, db)
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	isDamaged := err != nil // the audit reports damage as a discrepancy

	source := &storeSource{ctx: ctx, store: db, node: node.New(node.Config{Store: db}), options: options}
	if !isDamaged {
		source.before = &before
	}
	if err := source.limit(); err != nil {
		return auditview.Audit{}, err
	}
	if checkpoints != nil && source.only != nil {
		checkpoints = districtArchive{checkpoints, source.only}
	}

	result, err := replay.Audit(source, checkpoints, config)
	if err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	// The audit above assumed that nobody was writing to the store. Its result stands if it found no discrepancy, or
	// one that a concurrent write cannot cause: corrupt data (isDamaged), or history that a restore has lost (IsLost).
	// An audit of an earlier time has ignored such writes already.
	if isDamaged || result.FirstDiscrepancy == nil || result.IsLost() || source.IsLive() {
		return result, nil
	}

	// A concurrent write may have caused the discrepancy. If the store has changed, audit again, and this time ignore
	// everything after the current ends of the logs.
	after, err := readProgress(ctx, db)
	if err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	if reflect.DeepEqual(before, after) {
		return result, nil
	}

	source.live = source.selected(after.logs)
	if result, err = replay.Audit(source, checkpoints, config); err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	// An audit of a store that is in use skips some checks. Set InUse and rebuild the summary sentence (Verdict), so
	// that it does not claim those checks.
	result.InUse = true
	result.Verdict = result.Claim()
	return result, nil
}

// storeProgress records how far a store's logs and its background workers' cursors have advanced. [Replay] compares the
// values from before and after an audit to detect concurrent writes.
type storeProgress struct {
	logs    []store.District
	cursors map[string]map[string]int64
}

func readProgress(ctx context.Context, s store.Store) (p storeProgress, err error) {
	if p.logs, err = s.Districts(ctx); err != nil {
		return p, err
	}
	p.cursors, err = s.Cursors(ctx)
	return p, err
}
