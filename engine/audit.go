package engine

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"iter"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// AuditStore recomputes everything in a store from the bytes of its journals and registers,
// and names the first discrepancy. It decides every entry again. It only reads. If others write
// meanwhile, it may have to check less; see Audit.InUse. If papers is not nil, the files that it holds are compared
// with what was handed in. The error reports a failure of the store, not a discrepancy.
//
// This proves that the store agrees with itself. Only [AuditSealed] can tell that it was not
// rewritten.
func AuditStore(ctx context.Context, s store.Store, papers store.Papers) (view.Audit, error) {
	return AuditSealed(ctx, s, papers, nil, nil)
}

// AuditSealed is [AuditStore] that also holds the store against the seals that a witness took from
// it: each log and register must begin with what each seal covers, and no later command or record
// may be dated more than five minutes before the seal was received. If seals cannot be read, the
// error is ErrInvalid.
//
// calendars is as Config.Calendars, and may be nil. A ward's own closed days are counted against the calendar that
// was adopted for all wards, or else against this one, or else against the ward's first.
func AuditSealed(
	ctx context.Context, s store.Store, papers store.Papers, seals seal.Archive, calendars func(name string) (*calendar.Calendar, error),
) (view.Audit, error) {
	if seals != nil {
		seals = callersArchive{seals}
	}
	before, err := readProgress(ctx, s)
	if err != nil && !errors.Is(err, store.ErrCorrupt) { // the audit names damage
		return view.Audit{}, tenant.Wrap(err)
	}
	source := &auditSource{ctx: ctx, store: s, papers: papers, calendars: calendars}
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
// values agree. If ref is empty, it checks the client's ward like [AuditStore], but while others go
// on working, up to where its logs ended at the start; that takes as long as deciding every entry
// again. It audits what is written, whatever the client's instant. A discrepancy is no error.
func (c *Client) Audit(ctx context.Context, ref string) (doc view.CaseAudit, err error) {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return doc, err
	}
	if ref != "" {
		return q.auditCase(ctx, ref)
	}
	district, err := q.DistrictFor(ctx, OpAudit)
	if err != nil {
		return doc, err
	}
	logs, err := q.registry.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	s, err := q.newAuditSource(ctx, logs)
	if err != nil {
		return doc, err
	}
	doc.Audit, err = replay.Audit(s, nil)
	return doc, tenant.Wrap(err)
}

func (c *call) auditCase(ctx context.Context, ref string) (doc view.CaseAudit, err error) {
	k, err := c.FindOwnCase(ctx, ref, OpAudit)
	if err != nil {
		return doc, err
	}
	s, err := c.newAuditSource(ctx, []string{k.District})
	if err != nil {
		return doc, err
	}
	s.machines = c.node.Machines
	row, err := c.node.CaseRow(ctx, k)
	if err != nil {
		return doc, tenant.NotFound(err, errs.NoCase(ref))
	}
	if doc.Audit, err = replay.AuditCase(s, s.live[0], &row); err != nil {
		return doc, tenant.Wrap(err)
	}
	for rec, err := range c.store.Journal(ctx, k.District, k.Case, 0) {
		if err != nil {
			return doc, tenant.Wrap(err)
		}
		doc.Hashes = append(doc.Hashes, hex.EncodeToString(rec.Hash[:]))
	}
	doc.Case = k.Case.String()
	return doc, nil
}

// auditSource adapts a store for one audit. It holds the context because package replay is
// pure and takes none.
type auditSource struct {
	ctx    context.Context
	store  store.Store
	papers store.Papers
	// calendars may be nil.
	calendars func(name string) (*calendar.Calendar, error)
	// live are the districts to audit while others write, as they were at the start. It is
	// nil for the audit of a store that nobody writes to.
	live []store.District
	// machines, if set, supplies the procedures that the engine has compiled already.
	machines *node.Machines
	movedOn  bool // the case read last has entries after the audited end
}

// newAuditSource returns a source for the given logs, up to where they end now.
func (e *Engine) newAuditSource(ctx context.Context, logs []string) (*auditSource, error) {
	all, err := e.store.Districts(ctx)
	live := slices.DeleteFunc(all, func(d store.District) bool { return !slices.Contains(logs, d.Name) })
	return &auditSource{ctx: ctx, store: e.store, papers: e.config.Papers, calendars: e.config.Calendars, live: live}, tenant.Wrap(err)
}

func (s *auditSource) Districts() ([]store.District, error) {
	if s.live != nil {
		return s.live, nil
	}
	return s.store.Districts(s.ctx)
}

// end returns the positions at which the audit of a district stops.
func (s *auditSource) end(district string) store.District {
	if i := slices.IndexFunc(s.live, func(d store.District) bool { return d.Name == district }); i >= 0 {
		return s.live[i]
	}
	return store.District{Log: math.MaxInt64, Register: math.MaxInt64}
}

// takeUntil ends a sequence before the first item that isPast.
func takeUntil[T any](all iter.Seq2[T, error], isPast func(T) bool) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for item, err := range all {
			if err == nil && isPast(item) || !yield(item, err) {
				return
			}
		}
	}
}

func (s *auditSource) Register(district string) iter.Seq2[store.RegisterRecord, error] {
	end := s.end(district).Register
	return takeUntil(s.store.Register(s.ctx, district, 0), func(r store.RegisterRecord) bool { return r.Position > end })
}

func (s *auditSource) Log(district string) iter.Seq2[store.Record, error] {
	end := s.end(district).Log
	return takeUntil(s.store.Log(s.ctx, district, 0), func(r store.Record) bool { return r.Position > end })
}

func (s *auditSource) Journal(row *store.Row) iter.Seq2[store.Record, error] {
	end := s.end(row.District).Log
	s.movedOn = false
	return takeUntil(s.store.Journal(s.ctx, row.District, row.Case, 0), func(r store.Record) bool {
		s.movedOn = r.Position > end
		return s.movedOn
	})
}

func (s *auditSource) IsCurrent(*store.Row) bool { return !s.movedOn }

func (s *auditSource) Cases(district string) iter.Seq2[store.Row, error] {
	return store.All(s.ctx, s.store, store.Query{District: district})
}

func (s *auditSource) Summaries(district string) iter.Seq2[store.Summary, error] {
	return store.AllSummaries(s.ctx, s.store, district)
}

func (s *auditSource) Rows(keys []store.Key) ([]store.Row, error) { return s.store.Rows(s.ctx, keys) }

func (s *auditSource) Summary(district string, key store.PageKey) (row store.Summary, isObsolete bool, err error) {
	before := key
	for i := range slices.Backward(before.Case[:]) { // subtracts 1; no case has the zero id
		if before.Case[i]--; before.Case[i] != 0xff {
			break
		}
	}
	rows, err := s.store.Summaries(s.ctx, store.SummaryQuery{District: district, After: &before, Limit: 1})
	if err != nil || len(rows) == 0 || rows[0].PageKey(store.ByOpening).Compare(key) != 0 {
		return row, false, err
	}
	return rows[0], node.IsObsolete(&rows[0]), nil
}

func (s *auditSource) SummaryCursor(district string) (int64, error) {
	return node.SummaryCursor(s.ctx, s.store, district)
}

func (s *auditSource) Count(district string, by store.Grouping) ([]store.Count, error) {
	counts, err := s.store.Count(s.ctx, []string{district}, tenant.VirtualEpoch, by) // nothing was late by then
	return counts[district], err
}

func (s *auditSource) Names(district string) (notes []store.Note, isCurrent bool, err error) {
	if notes, err = kv.Name.Items(s.ctx, s.store, district); err != nil {
		return nil, false, err
	}
	for _, err := range s.store.Register(s.ctx, district, s.end(district).Register) {
		return nil, false, err
	}
	return slices.DeleteFunc(notes, func(n store.Note) bool { return n.Name == "" }), true, nil // without the district's title
}

func (s *auditSource) Note(table kv.Table, district, name string) ([]byte, error) {
	return table.Bytes(s.ctx, s.store, district, name)
}

func (s *auditSource) IsLive() bool { return s.live != nil }

func (s *auditSource) NumberResolves(row *store.Row) (bool, error) {
	id, err := s.store.CaseByNumber(s.ctx, row.District, row.Number)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return id == row.Case, err
}

func (s *auditSource) Private(row *store.Row) ([]store.PrivateValue, error) {
	return s.store.Private(s.ctx, row.District, row.Case)
}

func (s *auditSource) Secret(district string) ([]byte, error) { return s.store.Secret(s.ctx, district) }

func (s *auditSource) SharedCalendar(name string) (cal *calendar.Calendar) {
	if s.calendars != nil {
		cal, _ = s.calendars(name) // a ward may have brought its own
	}
	return cal
}

// Definitions returns all definitions, or only the latest wording of each if the engine's
// compiled procedures are used.
func (s *auditSource) Definitions() ([]store.Definition, error) {
	all, err := s.store.ListDefinitions(s.ctx, 0)
	if s.machines == nil || err != nil {
		return all, err
	}
	var latest []store.Definition
	for i, d := range all {
		if !slices.ContainsFunc(all[i+1:], func(item store.Definition) bool { return item.Identity == d.Identity }) {
			latest = append(latest, d)
		}
	}
	return latest, nil
}

func (s *auditSource) Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	if s.machines != nil {
		return s.machines.Get(s.ctx, all[i].Identity)
	}
	return node.Compile(all, i)
}

func (s *auditSource) Clock() (time.Time, bool, error) { return s.store.Now(s.ctx) }

func (s *auditSource) PaperDigest(commitment casefile.Commitment) (digest []byte, err error) {
	if s.papers == nil {
		return nil, nil
	}
	p, err := s.papers.Open(s.ctx, node.PaperName(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	_, err = io.Copy(sum, p)
	return sum.Sum(nil), errors.Join(err, p.Close())
}

func (s *auditSource) Copy() (store.Copy, error) { return node.CopyInfo(s.ctx, s.store) }

// Check runs the store's own check, if it has one and nobody writes to it.
func (s *auditSource) Check() error {
	if c, ok := s.store.(store.Checker); ok && s.live == nil {
		return c.Check(s.ctx)
	}
	return nil
}
