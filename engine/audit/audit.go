package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"reflect"

	"github.com/motcua/motcua/engine/audit/seal"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// CaseAudit is the result of auditing one case.
type CaseAudit struct {
	view.Audit
	// Hashes are the hexadecimal hashes of the entries, in order. Each covers all earlier entries.
	Hashes []string `json:"hashes"`

	// Case is the id of the case, or "" if a whole district was audited.
	Case string `json:"-"`
}

// Audit checks that each entry of a case was decided by the rules, and that the case's journal, stored state and values
// agree. ref names the case, as for [engine.Client.Case]. Audit checks what is written now, whatever the client's time.
// A discrepancy is part of the response, not an error.
//
// If ref is empty, Audit checks the client's district and its predecessors as [Store] does. Others can go on working
// meanwhile, because the audit stops where the logs ended when it began. It takes as long as replaying every entry.
// It checks confidential cases for every caller, but counts them only for an auditor.
//
// It needs the right [auth.OpAudit]. It returns [engine.ErrNotFound] if ref names no case that the caller may see.
func (c Client) Audit(ctx context.Context, ref string) (doc CaseAudit, err error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return CaseAudit{}, err
	}
	if ref != "" {
		return call.auditCase(ctx, ref)
	}

	scope, err := call.scope(ctx)
	if err != nil {
		return CaseAudit{}, err
	}
	source, err := scope.source(ctx, call.Source)
	if err != nil {
		return CaseAudit{}, err
	}

	doc.Audit, err = replay.Audit(source, nil)
	if err != nil {
		return CaseAudit{}, errmap.Wrap(err)
	}
	return doc, nil
}

// auditCase audits one case, and adds the hashes of its entries to the response.
func (c *call) auditCase(ctx context.Context, ref string) (doc CaseAudit, err error) {
	key, err := c.Find.Case(ctx, ref, auth.OpAudit)
	if err != nil {
		return CaseAudit{}, err
	}
	source, err := newSource(ctx, c.Source, []string{key.District})
	if err != nil {
		return CaseAudit{}, err
	}
	source.machines = c.Node.Machines // spares compiling the store's procedures again for a single case

	row, err := c.Node.Cases.CaseRow(ctx, key)
	if err != nil {
		return CaseAudit{}, errmap.NotFound(err, errmap.NoCase(ref))
	}
	// The source was made for the case's district alone, so live[0] is where that district's log and register end.
	if doc.Audit, err = replay.AuditCase(source, source.live[0], &row); err != nil {
		return CaseAudit{}, errmap.Wrap(err)
	}

	for rec, err := range c.Store.Journal(ctx, key.District, key.Case, 0) {
		if err != nil {
			return CaseAudit{}, errmap.Wrap(err)
		}
		doc.Hashes = append(doc.Hashes, hex.EncodeToString(rec.Hash[:]))
	}
	doc.Case = key.Case.String()
	return doc, nil
}

// Store audits a whole store. It replays every entry, recomputes everything else from the bytes of the journals and
// registers, and names the first discrepancy. If attachments is not nil, Store also compares the files in it with
// those that were submitted, and a missing one fails the audit. If others write to the store meanwhile, it may have to
// check less; see InUse in [view.Audit].
//
// Store proves that the store agrees with itself. Only [Sealed] can tell that the history was not rewritten.
//
// It has no caller, and checks no right. The error reports a failure of the store, never a discrepancy.
func Store(ctx context.Context, s store.Store, attachments store.Attachments) (view.Audit, error) {
	return Sealed(ctx, s, attachments, nil, nil)
}

// Sealed audits a store as [Store] does, and also compares it with the seals that a witness took from it. Each log and
// register must begin with what each seal covers. No later command or record may be dated more than five minutes before
// the seal was received. If seals is nil, that comparison is skipped. If a restore has lost sealed history, the audit
// fails until [view.Audit.Accept] is called for that restore.
//
// calendars returns the auditor's own copy of a base calendar, like the field Calendars of [engine.Config]. It is asked
// for the one that a district first named and, failing that, for "vietnam" if the district is in that zone. The audit
// lists each calendar of the district without which a case would be late under that copy. If there is no such copy, or
// calendars is nil, the district's first calendar takes its place.
//
// It returns [engine.ErrInvalid] if the seals cannot be read. Its other errors are those of Store.
func Sealed(
	ctx context.Context,
	db store.Store,
	attachments store.Attachments,
	seals seal.Archive,
	calendars func(name string) (*calendar.Calendar, error),
) (view.Audit, error) {
	// A nil archive must stay nil, because that is what makes the audit skip the seals.
	if seals != nil {
		seals = callersArchive{seals}
	}

	before, err := readProgress(ctx, db)
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return view.Audit{}, errmap.Wrap(err)
	}
	isDamaged := err != nil // the audit reports damage as a discrepancy

	source := &storeSource{
		ctx:         ctx,
		store:       db,
		node:        node.New(node.Config{Store: db}),
		attachments: attachments,
		calendars:   calendars,
	}
	if !isDamaged {
		source.before = &before
	}
	result, err := replay.Audit(source, seals)
	if err != nil {
		return view.Audit{}, errmap.Wrap(err)
	}
	// A second audit cannot help if the positions of the logs or cursors were damaged, or if the only fault is sealed
	// history that a restore has lost (IsLost).
	if isDamaged || result.FirstDiscrepancy == nil || result.IsLost() {
		return result, nil
	}

	// A concurrent write may have caused the discrepancy. If there was one, audit again as a store that is in use,
	// which stops where the logs end now.
	after, err := readProgress(ctx, db)
	if err != nil {
		return view.Audit{}, errmap.Wrap(err)
	}
	if reflect.DeepEqual(before, after) {
		return result, nil
	}

	source.live = after.logs
	if result, err = replay.Audit(source, seals); err != nil {
		return view.Audit{}, errmap.Wrap(err)
	}
	// The verdict was worded before InUse was set, and would claim more than this audit has checked.
	result.InUse = true
	result.Verdict = result.Claim()
	return result, nil
}

type periodKey struct{}

// WithPeriod returns a context in which an audit counts first promises and buck-passing only for the cases that were
// received in a period. It still checks every case. An empty or invalid period selects all.
func WithPeriod(ctx context.Context, period view.Period) context.Context {
	return context.WithValue(ctx, periodKey{}, period)
}

func (s *storeSource) Period() view.Period {
	period, _ := s.ctx.Value(periodKey{}).(view.Period)
	return period
}

// storeProgress holds the positions of a store's logs, registers and cursors. Two readings differ if somebody wrote to
// the store between them.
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

// callersArchive turns the errors of the caller's archive into ErrInvalid, so that they are not blamed on the store.
type callersArchive struct{ archive seal.Archive }

func (a callersArchive) Districts() ([]string, error) { return orInvalid(a.archive.Districts()) }

func (a callersArchive) Seals(district string) ([]seal.Kept, error) {
	return orInvalid(a.archive.Seals(district))
}

// orInvalid passes a result on, and turns its error into an ErrInvalid.
func orInvalid[T any](v T, err error) (T, error) {
	if err != nil {
		err = errs.Invalid(err)
	}
	return v, err
}
