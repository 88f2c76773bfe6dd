package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"reflect"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/audit/checkpoint"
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
	auditview.Audit
	// Hashes are the hexadecimal hashes of the entries, in order. Each covers all earlier entries.
	Hashes []string `json:"hashes"`

	// Case is the id of the case, or "" if a whole district was audited.
	Case string `json:"-"`
}

// ClientOptions are the options of [Client.Audit], which uses the engine's attachments and calendars, and no seals.
// [Options] describes the fields.
type ClientOptions struct {
	Period   view.Period
	Progress func(done, of int64)
}

// Audit checks that each entry of a case was decided by the rules, and that the case's journal, stored state and values
// agree. ref names the case, as for [engine.Client.Case]. Audit checks what is written now, whatever the client's time.
// A discrepancy is part of the response, not an error.
//
// If ref is empty, Audit checks the client's district and its predecessors as [Replay] does. Others can go on working
// meanwhile, because the audit stops where the logs ended when it began. It takes as long as replaying every entry.
// It checks confidential cases for every caller, but counts them only for an auditor.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrNotFound] if ref names no case that the caller may see.
func (c Client) Audit(ctx context.Context, ref string, options ClientOptions) (doc CaseAudit, err error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return CaseAudit{}, err
	}
	if ref != "" {
		return call.auditCase(ctx, ref, options)
	}

	scope, err := call.scope(ctx)
	if err != nil {
		return CaseAudit{}, err
	}
	source, err := scope.source(ctx, call.Source)
	if err != nil {
		return CaseAudit{}, err
	}
	source.period = options.Period
	source.progress = options.Progress

	doc.Audit, err = replay.Audit(source, nil)
	if err != nil {
		return CaseAudit{}, errmap.Wrap(err)
	}
	return doc, nil
}

// auditCase audits one case, and adds the hashes of its entries to the response.
func (c *call) auditCase(ctx context.Context, ref string, options ClientOptions) (doc CaseAudit, err error) {
	key, err := c.Find.Case(ctx, ref, auth.OpAudit)
	if err != nil {
		return CaseAudit{}, err
	}
	source, err := newSource(ctx, c.Source, []string{key.District})
	if err != nil {
		return CaseAudit{}, err
	}
	source.period = options.Period
	source.progress = options.Progress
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

// Options are the options of [Replay]. Each may be left out.
type Options struct {
	// Attachments are compared with the files that were submitted. A missing one fails the audit.
	Attachments store.Attachments
	// Checkpoints are those that a witness took from the store. Each log and register must begin with what each seal covers.
	// No later command or record may be dated more than five minutes before the seal was received. If a restore has
	// lost sealed history, the audit fails until [auditview.Audit.Accept] is called for that restore.
	Checkpoints checkpoint.Archive
	// Calendars returns the auditor's own copy of a base calendar, like the field Calendars of [engine.Config]. It is
	// asked for the one that a district first named and, failing that, for "vietnam" if the district is in that zone.
	// The audit lists each calendar of the district without which a case would be late under that copy. If there is no
	// such copy, the district's first calendar takes its place.
	Calendars func(name string) (*calendar.Calendar, error)
	// Period limits the counts of first promises and buck-passing to the cases that were received in it. Every case is
	// still checked. An empty or invalid period selects all.
	Period view.Period
	// Progress is called with the steps that the audit has done, out of how many. The calls are frequent and do not
	// overlap. An audit of a store in use may begin again at 0.
	Progress func(done, of int64)
}

// Replay audits a whole store. It replays every entry, recomputes everything else from the bytes of the journals and
// registers, and names the first discrepancy. If others write to the store meanwhile, it may have to check less; see
// InUse in [auditview.Audit].
//
// That proves that the store agrees with itself. Only Options.Seals can show that the history was not rewritten.
//
// Replay has no caller, and checks no right. It returns [errs.ErrInvalid] if the seals cannot be read. Any other
// error reports a failure of the store, never a discrepancy.
func Replay(ctx context.Context, db store.Store, options Options) (auditview.Audit, error) {
	// A nil archive must stay nil, because that is what makes the audit skip the seals.
	checkpoints := options.Checkpoints
	if checkpoints != nil {
		checkpoints = callersArchive{checkpoints}
	}

	before, err := readProgress(ctx, db)
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	isDamaged := err != nil // the audit reports damage as a discrepancy

	source := &storeSource{
		ctx:         ctx,
		store:       db,
		node:        node.New(node.Config{Store: db}),
		attachments: options.Attachments,
		calendars:   options.Calendars,
		period:      options.Period,
		progress:    options.Progress,
	}
	if !isDamaged {
		source.before = &before
	}
	result, err := replay.Audit(source, checkpoints)
	if err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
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
		return auditview.Audit{}, errmap.Wrap(err)
	}
	if reflect.DeepEqual(before, after) {
		return result, nil
	}

	source.live = after.logs
	if result, err = replay.Audit(source, checkpoints); err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	// The verdict was worded before InUse was set, and would claim more than this audit has checked.
	result.InUse = true
	result.Verdict = result.Claim()
	return result, nil
}

func (s *storeSource) Period() view.Period { return s.period }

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
type callersArchive struct{ archive checkpoint.Archive }

func (a callersArchive) Districts() ([]string, error) { return orInvalid(a.archive.Districts()) }

func (a callersArchive) Checkpoints(district string) ([]checkpoint.Kept, error) {
	return orInvalid(a.archive.Checkpoints(district))
}

// orInvalid passes a result on, and turns its error into an ErrInvalid.
func orInvalid[T any](v T, err error) (T, error) {
	if err != nil {
		err = errs.Invalid(err)
	}
	return v, err
}
