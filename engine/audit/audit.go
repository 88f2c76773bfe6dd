package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"reflect"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// CaseAudit is the result of auditing one case or one district.
type CaseAudit struct {
	auditview.Audit
	// Hashes lists the hashes of the case's journal entries, in order and in hexadecimal. Each hash also covers all
	// earlier entries. The list is empty if a whole district was audited.
	Hashes []string `json:"hashes"`

	// Case is the ID of the case, or "" if a whole district was audited.
	Case string `json:"-"`
}

// ClientOptions configures [Client.Audit]. Both fields are optional, and have the same meaning as in [Options].
type ClientOptions struct {
	Period   view.Period
	Progress func(done, of int64)
}

// Audit checks the history of a case: that the rules allowed each journal entry, and that the journal, the stored state
// and the stored values agree. The ref parameter identifies the case, as for [engine.Client.Case]. A discrepancy is
// reported in the result, not as an error.
//
// If ref is empty, Audit checks the client's whole district, and the districts that were merged into it, as [Replay]
// does. This replays every entry, so it can be slow. It does not block other work, and ignores entries that are written
// after it starts. Confidential cases are always checked, but are included in the counts only if the caller is an
// auditor.
//
// Audit always checks the current data, even if the client is set to a past time. It uses the engine's attachments and
// calendars, and compares nothing with saved checkpoints.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrNotFound] if the case does not exist or the caller may not see
// it.
func (c Client) Audit(ctx context.Context, ref string, options ClientOptions) (doc CaseAudit, err error) {
	ctx, call, err := c.begin(ctx, apicall.Present)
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

// auditCase implements [Client.Audit] for a single case. It checks the caller's right, replays the case's journal, and
// returns the outcome together with the hash of each entry.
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
	source.machines = c.Node.Machines // reuse the engine's compiled procedures instead of compiling them again

	row, err := c.Node.Cases.CaseRow(ctx, key)
	if err != nil {
		return CaseAudit{}, errmap.NotFound(err, errmap.NoCase(ref))
	}
	// The source covers only the case's district, so live[0] holds the end positions of that district's logs.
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

// Options configures [Replay]. All fields are optional.
type Options struct {
	// Attachments holds the submitted files. The audit compares each file with the hash in the journal, and fails if a
	// file is missing.
	Attachments store.Attachments
	// Checkpoints holds the signed hashes of the districts' logs that a witness has saved. The audit checks that the
	// history covered by each checkpoint is unchanged. It also checks that no later command or configuration record is
	// dated more than five minutes before the witness received the checkpoint.
	//
	// If a database restore has lost history that a checkpoint covers, the audit fails until [auditview.Audit.Accept]
	// is called for that loss.
	Checkpoints checkpoint.Archive
	// Calendars returns the auditor's own copy of the named shared calendar, like the Calendars field of
	// [engine.Config]. A district could hide lateness by adding days off to its calendar. The audit uses the copy to
	// find such additions, and lists each calendar version that has kept a case from being late.
	//
	// The audit compares a district's calendars with the first of these that is available:
	//
	//   - the shared calendar on which the district's first calendar was based;
	//   - the calendar "vietnam", if the district is in that time zone;
	//   - the district's own first calendar.
	Calendars func(name string) (*calendar.Calendar, error)
	// Period limits the audit's statistics to the cases that were received in that period. The statistics cover
	// original due dates, and cases that were passed on without being worked on (buck-passing). Every case is still
	// checked. An empty or invalid period selects all cases.
	Period view.Period
	// Progress is called with the number of steps completed and the total number of steps. Calls are frequent, but
	// never concurrent. The count may restart at 0 if the store is written to during the audit.
	Progress func(done, of int64)
}

// Replay audits a whole store, such as a backup, without needing an engine. It re-executes every journal entry,
// recomputes all derived data from the journals and configuration logs, and reports the first discrepancy in the
// result. If the store is written to during the audit, some checks may be skipped; see InUse in [auditview.Audit].
//
// On its own, this shows only that the store is consistent. To detect history that was rewritten with new hashes, set
// [Options.Checkpoints].
//
// Replay checks no permissions. It returns [errs.ErrInvalid] if the checkpoints cannot be read. Any other error means
// that the store failed; a discrepancy is never returned as an error.
func Replay(ctx context.Context, db store.Store, options Options) (auditview.Audit, error) {
	// Do not wrap a nil archive, because nil tells the audit to skip the checkpoints.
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
	// The audit above assumed that nobody was writing to the store. Its result stands if it found no discrepancy, or
	// one that a concurrent write cannot cause: corrupt data (isDamaged), or history that a restore has lost (IsLost).
	if isDamaged || result.FirstDiscrepancy == nil || result.IsLost() {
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

	source.live = after.logs
	if result, err = replay.Audit(source, checkpoints); err != nil {
		return auditview.Audit{}, errmap.Wrap(err)
	}
	// An audit of a store that is in use skips some checks. Set InUse and rebuild the summary sentence (Verdict), so
	// that it does not claim those checks.
	result.InUse = true
	result.Verdict = result.Claim()
	return result, nil
}

func (s *storeSource) Period() view.Period { return s.period }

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

// callersArchive wraps a checkpoint archive supplied by the caller, and converts its errors to ErrInvalid. An
// unreadable archive is then reported as bad input rather than as a failure of the database.
type callersArchive struct{ archive checkpoint.Archive }

func (a callersArchive) Districts() ([]string, error) { return orInvalid(a.archive.Districts()) }

func (a callersArchive) Checkpoints(district string) ([]checkpoint.Kept, error) {
	return orInvalid(a.archive.Checkpoints(district))
}

// orInvalid returns v unchanged, and converts a non-nil err to an ErrInvalid.
func orInvalid[T any](v T, err error) (T, error) {
	if err != nil {
		err = errs.Invalid(err)
	}
	return v, err
}
