package engine

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// executor is a call that prepares commands and executes them. It also tries them without writing, for the options
// of a case.
type executor struct{ *core.Call }

// beginCommand is begin for a method that sends or tries commands.
func (c *Client) beginCommand(ctx context.Context, mode core.Mode) (context.Context, executor, error) {
	ctx, begun, err := core.Begin(ctx, c.request(), mode)
	return ctx, executor{begun}, err
}

func (x executor) applicants() applicantMatcher { return applicantMatcher(x) }

// Do executes a command on a case. Timers that are due fire first, and their entries stay
// committed even if the command is refused. When Do returns without an error, the command's
// entry is durable. If the procedure refuses, the error is a [*RefusedError].
func (c *Client) Do(ctx context.Context, ref string, cmd Command) (Result, error) {
	return c.engine.observeCommand(ctx, cmd.Event, func() (Result, error) {
		result, err := c.do(ctx, ref, cmd, executor.findCaseToChange)
		if errors.Is(err, ErrNotFound) && uuid.Validate(ref) == nil { // it was taken for an id, but may be a key
			return c.do(ctx, ref, cmd, func(x executor, ctx context.Context, ref string) (store.Key, error) {
				return x.Find.OwnCase(ctx, ref, auth.OpCaseDo)
			})
		}
		return result, err
	})
}

func (c *Client) do(ctx context.Context, ref string, cmd Command, find func(executor, context.Context, string) (store.Key, error)) (_ Result, err error) {
	if cmd.Event != Admit {
		c = c.admitDesks()
	}
	ctx, x, err := c.admitOutsiders().beginCommand(ctx, core.Change)
	if err != nil {
		return Result{}, err
	}
	r, err := x.newRequest(ctx, cmd)
	if err != nil {
		return Result{}, err
	}
	if cmd.Event == Admit && !x.IsOperator && x.Who.Service == nil && !x.Who.IsOutsider() {
		r.key, r.cmd.Actor, err = x.findCaseToAdmitTo(ctx, ref)
	} else {
		r.key, err = find(x, ctx, ref)
	}
	if err != nil {
		if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Code == casefile.CodeExternal {
			switch {
			case cmd.InTx != nil && (cmd.Event == Erase || cmd.Event == Remind):
				return Result{}, errs.New(ErrInvalid, "Command.InTx cannot be used with an external case")
			case cmd.Event == Erase:
				return x.eraseExternal(ctx, ref, r)
			case cmd.Event == Remind && !slices.Contains(r.disabled, Remind):
				return x.remindExternal(ctx, ref, r)
			}
		}
		return Result{}, err
	}
	if err := x.qualifyActor(ctx, r, r.key.District); err != nil {
		return Result{}, err
	}
	defer func() { err = x.Rights.UnlessHidden(ctx, r.key, err) }()
	if !cmd.At.IsZero() { // a virtual clock jumps to cmd.At, so related cases must catch up first
		if err := x.Node.Scheduler.FireDescendants(ctx, r.key, r.now); err != nil {
			return Result{}, errmap.Wrap(err)
		}
	}
	if !x.Who.IsOutsider() && !r.isFromOtherDesk() { // what follows is for the district's officers, and its errors would tell of the case
		if cmd.Event == Erase {
			return x.erase(ctx, r)
		}
		if err := x.prepareBuiltin(ctx, r); err != nil {
			return Result{}, err
		}
	}
	result, err := x.execute(ctx, r)
	if err != nil {
		return result, err
	}
	switch result.Entry.Kind {
	case casefile.Voided:
		return result, x.applicants().rememberVoided(ctx, r.key, result.Entry.At) // if this is interrupted, a retry completes it
	case casefile.Excluded:
		x.closeChildren(ctx, r.key, &result.Entry)
	}
	return result, nil
}

// findCaseToChange is Find.OwnCase for a command. An id in the client's own lineage is not looked up, because the
// command finds out whether the case exists.
func (x executor) findCaseToChange(ctx context.Context, ref string) (k store.Key, err error) {
	district := x.Within
	k.Case, err = uuid.Parse(ref)
	if err != nil || district == "" || x.Rights.Check(ctx, auth.OpCaseDo, district, "") != nil || x.Districts.ContinuedBy(ctx, district) != "" {
		return x.Find.OwnCase(ctx, ref, auth.OpCaseDo)
	}
	k.District, err = x.Districts.LogOfCase(ctx, district, k.Case)
	return k, err
}

// findCaseToAdmitTo finds the case of an [Admit], and returns the name under which the caller acts in it. It is the
// only command that an auditor may send, so seeing the case is enough, and its rules decide the rest.
func (x executor) findCaseToAdmitTo(ctx context.Context, ref string) (k store.Key, actor string, err error) {
	if k, err = x.Find.OwnCase(ctx, ref, auth.OpCaseShow); err == nil {
		actor, err = x.Rights.AuthorIn(ctx, k.District)
	}
	return k, actor, err
}

// prepareBuiltin adds to a request what the decision of its event needs from the store, besides the case.
func (x executor) prepareBuiltin(ctx context.Context, r *request) error {
	switch r.cmd.Event {
	case Extend:
		return x.prepareExtension(ctx, r)
	case Reopen, ReceivedEarlier, Confirm, Decline:
		return x.prepareCorrection(ctx, r)
	case Void:
		return x.findOriginal(ctx, r)
	case AnswerFinding:
		return x.prepareAnswer(ctx, r)
	}
	return nil
}

// prepareExtension replaces [Extend] with the move that extends the clock, if the command names a clock.
func (x executor) prepareExtension(ctx context.Context, r *request) (err error) {
	if r.cmd.Field == "" {
		return nil
	}
	r.cmd.Event, err = x.extensionEvent(ctx, r)
	return err
}

// prepareCorrection reads the relatives and the versions that a correction may concern.
func (x executor) prepareCorrection(ctx context.Context, r *request) error {
	current, err := x.LoadCase(ctx, r.key)
	if err != nil {
		return err
	}
	return x.loadCorrectionInputs(ctx, r, current.Case)
}

// prepareAnswer finds the findings that the actor is answering.
func (x executor) prepareAnswer(ctx context.Context, r *request) error {
	d, err := x.Read.Case(ctx, r.key)
	if err != nil {
		return err
	}
	r.questions = r.questionsIn(d)
	return nil
}

// closeChildren passes an exclusion on at once, because the officer could act in a child case until it is delivered.
// The exclusion is durable already, and its delivery makes up for a failure.
func (x executor) closeChildren(ctx context.Context, k store.Key, e *casefile.Entry) {
	limited, cancel := x.Node.Cases.LimitCommand(context.WithoutCancel(ctx))
	defer cancel()
	if _, err := x.Node.Courier.PassExclusion(limited, k, e); err != nil {
		x.Config.Log.WarnContext(ctx, "an exclusion has not reached every child case yet", "district", k.District, "case", k.Case.String(), "error", err)
	}
}

// execute is the write path of every command: load, prepare, decide, commit, answer.
func (x executor) execute(ctx context.Context, r *request) (Result, error) {
	if err := x.checkAttachments(ctx, r); err != nil {
		return Result{}, err
	}

	limited, cancel := x.Node.Cases.LimitCommand(ctx)
	defer cancel()

	// Load the case with its procedure, calendar and register.
	tx, err := x.Node.Cases.Load(limited, r.target())
	if err != nil {
		return Result{}, x.requestError(ctx, r, err)
	}
	defer tx.Close()

	// Prepare, decide and commit. If another writer was faster, the case is reloaded, and all three are repeated.
	var (
		cmd         *casefile.Command
		preparedFor *txn.LoadedCase
	)
	given, private := r.cmd, slices.Clip(r.private)
	for done := false; !done; {
		if l := tx.Loaded; preparedFor == nil || l.Case.Seq != preparedFor.Case.Seq || l.Machine != preparedFor.Machine {
			r.cmd, r.private = given, private
			if cmd, err = x.prepareFor(ctx, r, l); err != nil && !tx.IsFromCache() {
				return Result{}, err
			} else if err != nil { // the stored case may allow what the cached one does not
				if err := tx.Reload(limited); err != nil {
					return Result{}, x.requestError(ctx, r, err)
				}
				continue
			}
			preparedFor = l
		}
		if cmd.Expect, err = r.lastSeen(ctx, tx); err != nil {
			return Result{}, x.requestError(ctx, r, err)
		}
		tx.Decide(cmd)
		if done, err = tx.Commit(limited, r.private); err != nil {
			return Result{}, x.requestError(ctx, r, err)
		}
	}

	// Answer from the decision, without reading the case again.
	switch res := &tx.Result; {
	case res.First != nil:
		return x.replay(ctx, r, *res.First)
	case res.Refusal != nil:
		return Result{}, x.withUnseen(ctx, r, cmd.Expect, x.refusalError(ctx, r, tx.Loaded.Machine, res.Refusal))
	default:
		x.Node.Cases.KeepAttachments(ctx, res.Entry)
		beyond := res.After.BeyondCalendar()
		if len(beyond) > 0 { // a worker sees no result
			x.Config.Log.WarnContext(ctx, "a time limit has no due date, because it ends after the calendar; load a longer calendar",
				"district", r.key.District, "case", r.key.Case.String(), "limits", beyond)
		}
		m := tx.Loaded.Machine
		if res.Entry.Correction != nil && res.After.RulesHash != m.RulesHash {
			m = cmd.Versions.For(res.Entry.Kind)
		}
		return Result{
			Command: cmd.ID, District: r.key.District, Case: r.key.Case.String(), Number: res.Number.String(),
			Entry: x.entryToShow(*res.Entry), BeyondCalendar: beyond, after: res.After, head: res.Head, machine: m,
		}, nil
	}
}

// prepareFor checks that the caller may send a request to a loaded case. It then parses the request's values, and
// replaces personal ones with commitments.
func (x executor) prepareFor(ctx context.Context, r *request, l *txn.LoadedCase) (*casefile.Command, error) {
	if isHidden, err := x.Rights.IsHidden(ctx, l.Machine, l.Case); r.newCase == nil && r.migration == nil && (err != nil || isHidden) {
		return nil, cmp.Or[error](err, errmap.NoCase(r.key.Case.String()))
	}
	if err := x.checkOtherDesk(ctx, r, l.Machine, l.Case); err != nil {
		return nil, err
	}
	if r.newCase != nil && !x.Node.Epochs.IsTrial() {
		if err := cmp.Or(x.Rights.CheckOpening(l.Machine), x.checkKeyless(ctx, r, l.Machine), checkInForce(l.Machine, l.Calendar, r.now)); err != nil {
			return nil, err
		}
	}
	if r.cmd.Actor == Program && r.cmd.Base == "" && r.newCase == nil {
		return nil, x.Refused(r.key.District, r.key.Case.String(), &casefile.Refusal{Code: casefile.CodeNoBase, Event: r.cmd.Event, Reason: baseIsRequired})
	}
	cmd, err := r.prepare(l.Case, l.Machine, l.Calendar)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return cmd, checkReceipt(cmd, l.Machine, l.Calendar)
}

// checkAttachments rejects a command with an attachment that the caller has not uploaded, that was handed in before,
// or that is about to be removed. The retry of an accepted command passes.
func (x executor) checkAttachments(ctx context.Context, r *request) error {
	if x.Node.Attachments == nil {
		return nil
	}
	for name, file := range r.files() {
		if !x.mayHandIn(file) {
			return errs.New(ErrInvalid, "the document «%s» was uploaded by someone other than the person who submits it", name).
				WithHint("upload the file as the same person")
		}
		message := i18n.T("the document «%s» was not uploaded, or was uploaded more than a day ago", name)
		p, err := x.Node.Attachments.Open(ctx, txn.AttachmentName(file.Commitment()))
		if err == nil {
			err = p.Close()
			if !p.Attached && x.Config.Now().Sub(p.Stored) < txn.AttachmentLife {
				continue
			}
			if p.Attached {
				message = i18n.T("the document «%s» has already been submitted", name)
			}
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return attachment.Wrap(err)
		}
		if _, err := x.Store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return errmap.Wrap(err)
		}
		return &Error{
			Kind: ErrInvalid, Message: message,
			Hint: i18n.T("upload the file again"),
		}
	}
	return nil
}

var baseIsRequired = i18n.T("a program's answer must name the «base» of the case that it read")

// lastSeen returns the request's base as casefile.Command.Expect. A base that the journal does not have lies beyond
// every entry.
func (r *request) lastSeen(ctx context.Context, tx *txn.Txn) (int64, error) {
	if r.base.Seq == 0 || r.newCase != nil {
		return 0, nil
	}
	if holds, err := tx.HasEntry(ctx, r.base); !holds {
		return math.MaxInt64, err
	}
	return r.base.Seq, nil
}

// checkInForce returns an ErrInvalid if a version of a procedure takes effect only after today.
func checkInForce(m *procedure.Machine, cal *calendar.Calendar, now time.Time) error {
	if cal.DateOf(now) >= m.Legal.From {
		return nil
	}
	t := i18n.T("version %d of «%s» takes effect only on %s", m.Version, m.Title, cal.Zone().FormatDate(m.Legal.From))
	return errs.New(ErrInvalid, "%s", t).
		WithHint("ask an administrator to put the current version in force")
}

// extensionEvent returns the event that extends the clock of a request. For a retried command
// that is the event it executed before, because the state may have changed since.
func (x executor) extensionEvent(ctx context.Context, r *request) (string, error) {
	first, err := x.Store.Command(ctx, r.key.District, r.id)
	if err == nil {
		entry, err := record.DecodeEntry(first)
		return entry.Event, errmap.Wrap(err)
	}
	if !errors.Is(err, store.ErrNotFound) {
		return "", errmap.Wrap(err)
	}
	current, err := x.LoadCase(ctx, r.key)
	if err != nil {
		return "", err
	}
	clock := r.cmd.Field
	for _, mv := range current.Machine.State(current.State).Moves {
		for _, ext := range mv.Extends {
			if ext.Clock == clock {
				return mv.Event, nil
			}
		}
	}
	title := i18n.Verbatim(clock)
	if def := current.Machine.Clock(clock); def != nil {
		title = def.Title
	}
	return "", x.refusalError(ctx, r, current.Machine, &casefile.Refusal{
		Code: casefile.CodeClock, State: current.State, Names: []string{clock},
		Reason: i18n.T("no move in this state extends «%s»", title),
	})
}

// replay answers a command whose id was accepted before with the entry made then, provided
// that the content is the same.
func (x executor) replay(ctx context.Context, r *request, first store.Record) (Result, error) {
	entry, private, err := x.readCommand(ctx, r.key.District, first)
	if err != nil {
		return Result{}, err
	}
	// Once a value is erased, the two commands can no longer be compared. A key gets no benefit of that
	// doubt, because the first may have been another person's.
	hasKey := r.newCase != nil && r.newCase.Key != ""
	if hasKey && x.Who.IsApplicant() && entry.Service != r.service.Name { // another service may have the same id for an applicant
		return Result{}, errKeyInUse(r.newCase.Key)
	}
	if digest, salted := r.digest(private); digest != entry.Digest && (salted == len(record.Commitments(&entry)) || hasKey) {
		if hasKey {
			return Result{}, errKeyInUse(r.newCase.Key)
		}
		x.Config.Log.WarnContext(ctx, "a command id was reused with different content",
			"district", r.key.District, "case", first.Case.String(), "command", r.id.String())
		return Result{}, errs.New(ErrConflict,
			"this command id was already used for a different command").
			WithHint("use a new id for a new command")
	}
	if entry.Kind == casefile.RefusedByPolicy {
		return Result{}, x.loopPolicyError(ctx, r, &entry)
	}
	row, err := x.Node.Cases.CaseRow(ctx, store.Key{District: r.key.District, Case: first.Case})
	if err != nil {
		return Result{}, errmap.Wrap(err)
	}
	result := Result{
		Command: r.id.String(), District: r.key.District, Case: first.Case.String(), Number: row.Number.String(),
		Entry: entry, Replayed: true,
	}
	after, err := x.foldAfter(ctx, &result)
	if err != nil {
		return Result{}, err
	}
	result.Entry = x.entryToShow(entry)
	result.BeyondCalendar = after.BeyondCalendar()
	return result, nil
}

// readCommand returns the entry of an accepted command, and the private values that were stored with it.
func (x executor) readCommand(ctx context.Context, district string, rec store.Record) (casefile.Entry, []store.PrivateValue, error) {
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return entry, nil, errmap.Wrap(err)
	}
	private, err := x.Store.Private(ctx, district, rec.Case)
	return entry, slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Seq != rec.Seq }), errmap.Wrap(err)
}
