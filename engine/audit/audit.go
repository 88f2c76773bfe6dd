package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"reflect"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Store recomputes everything in a store from the bytes of its journals and registers,
// and names the first discrepancy. It decides every entry again. It only reads. If others write
// meanwhile, it may have to check less; see Audit.InUse. If papers is not nil, the files that it holds are compared
// with what was handed in. The error reports a failure of the store, not a discrepancy.
//
// This proves that the store agrees with itself. Only [Sealed] can tell that it was not
// rewritten.
func Store(ctx context.Context, s store.Store, attachments store.Attachments) (view.Audit, error) {
	return Sealed(ctx, s, attachments, nil, nil)
}

// Sealed is [Store] that also holds the store against the seals that a witness took from
// it: each log and register must begin with what each seal covers, and no later command or record
// may be dated more than five minutes before the seal was received. If seals cannot be read, the
// error is ErrInvalid.
//
// calendars is as Config.Calendars, and may be nil. A ward's own closed days are counted against the calendar that
// was adopted for all wards, or else against this one, or else against the ward's first.
func Sealed(
	ctx context.Context, s store.Store, attachments store.Attachments, seals seal.Archive, calendars func(name string) (*calendar.Calendar, error),
) (view.Audit, error) {
	if seals != nil {
		seals = callersArchive{seals}
	}
	before, err := readProgress(ctx, s)
	if err != nil && !errors.Is(err, store.ErrCorrupt) { // the audit names damage
		return view.Audit{}, tenant.Wrap(err)
	}
	source := &storeSource{ctx: ctx, store: s, attachments: attachments, calendars: calendars}
	v, auditErr := replay.Audit(source, seals)
	if err != nil || auditErr != nil || v.OK {
		return v, tenant.Wrap(auditErr)
	}
	after, err := readProgress(ctx, s)
	if err != nil || reflect.DeepEqual(before, after) {
		return v, tenant.Wrap(err)
	}
	source.live = after.logs // the discrepancy may be a write
	if v, err = replay.Audit(source, seals); err == nil {
		v.InUse = true
		v.Verdict = v.Claim()
	}
	return v, tenant.Wrap(err)
}

// storeProgress is where the logs, registers and readers of a store stand.
type storeProgress struct {
	logs    []store.District
	cursors map[string]map[string]int64
}

func readProgress(ctx context.Context, s store.Store) (p storeProgress, err error) {
	if p.logs, err = s.Districts(ctx); err == nil {
		p.cursors, err = s.Cursors(ctx)
	}
	return p, err
}

// callersArchive turns the errors of an archive into ErrInvalid, so that none is blamed on the store.
type callersArchive struct{ archive seal.Archive }

func (a callersArchive) Districts() ([]string, error) { return orInvalid(a.archive.Districts()) }

func (a callersArchive) Seals(district string) ([]seal.Kept, error) {
	return orInvalid(a.archive.Seals(district))
}

func orInvalid[T any](v T, err error) (T, error) {
	if err != nil {
		err = errs.Invalid(err)
	}
	return v, err
}

// Audit checks that each entry of a case was decided by the rules, and that its journal, row and
// values agree. If ref is empty, it checks the client's ward like [Store], but while others go
// on working, up to where its logs ended at the start; that takes as long as deciding every entry
// again. It audits what is written, whatever the client's instant. A discrepancy is no error.
func (c Client) Audit(ctx context.Context, ref string) (doc view.CaseAudit, err error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	if ref != "" {
		return q.auditCase(ctx, ref)
	}
	district, err := q.DistrictFor(ctx, engine.OpAudit)
	if err != nil {
		return doc, err
	}
	logs, err := q.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	s, err := q.newSource(ctx, logs)
	if err != nil {
		return doc, err
	}
	doc.Audit, err = replay.Audit(s, nil)
	return doc, tenant.Wrap(err)
}

func (c *call) auditCase(ctx context.Context, ref string) (doc view.CaseAudit, err error) {
	k, err := c.FindOwnCase(ctx, ref, engine.OpAudit)
	if err != nil {
		return doc, err
	}
	s, err := c.newSource(ctx, []string{k.District})
	if err != nil {
		return doc, err
	}
	s.machines = c.Node.Machines
	row, err := c.Node.CaseRow(ctx, k)
	if err != nil {
		return doc, tenant.NotFound(err, errs.NoCase(ref))
	}
	if doc.Audit, err = replay.AuditCase(s, s.live[0], &row); err != nil {
		return doc, tenant.Wrap(err)
	}
	for rec, err := range c.Store.Journal(ctx, k.District, k.Case, 0) {
		if err != nil {
			return doc, tenant.Wrap(err)
		}
		doc.Hashes = append(doc.Hashes, hex.EncodeToString(rec.Hash[:]))
	}
	doc.Case = k.Case.String()
	return doc, nil
}
