package audit

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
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

// ClientOptions configures [Client.Audit]. All fields are optional, and have the same meaning as in [Options].
type ClientOptions struct {
	Period   view.Period
	Until    time.Time // applies only to the audit of one case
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
// Audit ignores a past time that the client is set to; use [ClientOptions.Until] instead. It uses the engine's
// attachments and calendars, and compares nothing with saved checkpoints.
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
	source, _, err := scope.source(ctx, call.Source, options)
	if err != nil {
		return CaseAudit{}, err
	}

	doc.Audit, err = replay.Audit(source, nil, replay.Config{})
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
	settings := storeaudit.Options{Period: options.Period, Progress: options.Progress, Machines: c.Node.Machines}
	source, live, err := newSource(ctx, c.Source, []string{key.District}, settings)
	if err != nil {
		return CaseAudit{}, err
	}

	row, err := c.Node.Cases.CaseRow(ctx, key)
	if err != nil {
		return CaseAudit{}, errmap.NotFound(err, errmap.NoCase(ref))
	}
	// The source covers only the case's district, so live[0] holds the end positions of that district's logs.
	head := live[0]
	settings.Until = options.Until
	if !settings.Until.IsZero() {
		settings.Calendars = c.Config.Calendars
		if source, head, err = storeaudit.PastCaseSource(ctx, c.Store, c.Node, head, &row, settings); err != nil {
			return CaseAudit{}, err
		}
		if source.LeftOut().Entries == row.Seq {
			return CaseAudit{}, errs.New(errs.ErrNotFound, "the case %s had not been opened by that time", ref)
		}
	}
	if doc.Audit, err = replay.AuditCase(source, head, &row); err != nil {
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

// newSource returns the source for auditing the districts of a running engine whose IDs are in logs. It also returns
// the current ends of their logs, after which the source reads nothing. It uses the engine's attachments and calendars.
func newSource(
	ctx context.Context, from *snapshot.Source, logs []string, options storeaudit.Options,
) (replay.Source, []store.District, error) {
	all, err := from.Store.Districts(ctx)
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}
	live := slices.DeleteFunc(all, func(d store.District) bool { return !slices.Contains(logs, d.Name) })

	options.Attachments = from.Config.Attachments
	options.Calendars = from.Config.Calendars
	return storeaudit.LiveSource(ctx, from.Store, from.Node, live, options), live, nil
}

// source calls [newSource] for s.District and the districts that were merged into it. Unless s.ForAuditors is set, the
// audit's report leaves out confidential cases.
func (s scope) source(
	ctx context.Context, from *snapshot.Source, options ClientOptions,
) (replay.Source, []store.District, error) {
	logs, err := from.Districts.Logs(ctx, s.District)
	if err != nil {
		return nil, nil, err
	}
	return newSource(ctx, from, logs, storeaudit.Options{
		Period: options.Period, Progress: options.Progress, HidesConfidential: !s.ForAuditors,
	})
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
	// checked, and an older case is listed for what was done to it in the period. An empty or invalid period selects all
	// cases.
	Period view.Period
	// District limits the audit to one district, and those that were merged into it.
	District string
	// Until limits the audit to what had been recorded by that time, and counts the cases as of then. The stored states,
	// summaries and personal values describe the present, so they are then not checked. Until cannot be combined with
	// Checkpoints, which may cover later entries.
	Until time.Time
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
	if checkpoints != nil && !options.Until.IsZero() {
		return auditview.Audit{}, errs.New(errs.ErrInvalid, "an audit of an earlier time cannot be compared with checkpoints, which may cover later entries; audit the whole history instead")
	}
	if checkpoints != nil {
		checkpoints = callersArchive{checkpoints}
	}

	return storeaudit.Replay(ctx, db, checkpoints, replay.Config{}, storeaudit.Options{
		Attachments: options.Attachments,
		Calendars:   options.Calendars,
		Period:      options.Period,
		District:    options.District,
		Until:       options.Until,
		Progress:    options.Progress,
	})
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
