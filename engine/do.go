package engine

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Do executes a command on a case. Timers that are due fire first, and their entries stay
// committed even if the command is refused. When Do returns without an error, the command's
// entry is durable. If the procedure refuses, the error is a [*RefusedError].
func (c *Client) Do(ctx context.Context, ref string, cmd Command) (Result, error) {
	return c.engine.observeCommand(ctx, cmd.Event, func() (Result, error) {
		result, err := c.do(ctx, ref, cmd, (*call).findCaseToChange)
		if errors.Is(err, ErrNotFound) && uuid.Validate(ref) == nil { // it was taken for an id, but may be a key
			return c.do(ctx, ref, cmd, func(q *call, ctx context.Context, ref string) (store.Key, error) {
				return q.FindOwnCase(ctx, ref, OpCaseDo)
			})
		}
		return result, err
	})
}

func (c *Client) do(ctx context.Context, ref string, cmd Command, find func(*call, context.Context, string) (store.Key, error)) (_ Result, err error) {
	ctx, q, err := c.admitOutsiders().beginChange(ctx)
	if err != nil {
		return Result{}, err
	}
	r, err := q.newRequest(ctx, cmd)
	if err != nil {
		return Result{}, err
	}
	if cmd.Event == Admit && !c.isOperator && c.who.Service == nil && !c.who.isOutsider() {
		r.key, r.cmd.Actor, err = q.findCaseToAdmitTo(ctx, ref)
	} else {
		r.key, err = find(q, ctx, ref)
	}
	if err != nil {
		if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Code == casefile.CodeExternal {
			switch {
			case cmd.InTx != nil && (cmd.Event == Erase || cmd.Event == Remind):
				return Result{}, errs.New(ErrInvalid, "Command.InTx cannot be used with an external case")
			case cmd.Event == Erase:
				return q.eraseExternal(ctx, ref, r)
			case cmd.Event == Remind && !slices.Contains(r.disabled, Remind):
				return q.remindExternal(ctx, ref, r)
			}
		}
		return Result{}, err
	}
	defer func() { err = q.unlessHidden(ctx, r.key, err) }()
	if !cmd.At.IsZero() { // a virtual clock jumps to cmd.At, so related cases must catch up first
		if err := q.node.FireFamily(ctx, r.key, r.now); err != nil {
			return Result{}, tenant.Wrap(err)
		}
	}
	if !c.who.isOutsider() { // what follows is for officers, and its errors would tell of the case
		if cmd.Event == Erase {
			return q.erase(ctx, r)
		}
		if err := q.prepareBuiltin(ctx, r); err != nil {
			return Result{}, err
		}
	}
	result, err := q.execute(ctx, r)
	if err != nil {
		return result, err
	}
	switch result.Entry.Kind {
	case casefile.Voided:
		return result, q.rememberVoided(ctx, r.key, result.Entry.At) // if this is interrupted, a retry completes it
	case casefile.Excluded:
		q.closeChildren(ctx, r.key, &result.Entry)
	}
	return result, nil
}

// preparers has the events whose decision needs something from the store besides the case. Each function adds
// that to the request.
var preparers = map[string]func(*call, context.Context, *request) error{
	Extend:          (*call).prepareExtension,
	Reopen:          (*call).prepareCorrection,
	ReceivedEarlier: (*call).prepareCorrection,
	Confirm:         (*call).prepareCorrection,
	Decline:         (*call).prepareCorrection,
	Void:            (*call).findTwin,
	AnswerFinding:   (*call).prepareAnswer,
}

// prepareBuiltin calls the preparer of the request's event, if it has one.
func (c *call) prepareBuiltin(ctx context.Context, r *request) error {
	prepare := preparers[r.cmd.Event]
	if prepare == nil {
		return nil
	}
	return prepare(c, ctx, r)
}

// prepareExtension replaces [Extend] with the move that extends the clock, if the command names a clock.
func (c *call) prepareExtension(ctx context.Context, r *request) (err error) {
	if r.cmd.Field == "" {
		return nil
	}
	r.cmd.Event, err = c.extensionEvent(ctx, r)
	return err
}

// prepareCorrection reads the relatives and the versions that a correction may concern.
func (c *call) prepareCorrection(ctx context.Context, r *request) error {
	current, err := c.loadCase(ctx, r.key)
	if err != nil {
		return err
	}
	return c.lookAround(ctx, r, current.Case)
}

// prepareAnswer finds the findings that the actor is answering.
func (c *call) prepareAnswer(ctx context.Context, r *request) error {
	d, err := c.ReadCase(ctx, r.key)
	if err != nil {
		return err
	}
	r.questions = r.questionsIn(d)
	return nil
}

// closeChildren passes an exclusion on at once, because the officer could act in a child case until it is delivered.
// The exclusion is durable already, and its delivery makes up for a failure.
func (c *call) closeChildren(ctx context.Context, k store.Key, e *casefile.Entry) {
	limited, cancel := c.node.LimitCommand(context.WithoutCancel(ctx))
	defer cancel()
	if _, err := c.node.PassExclusion(limited, k, e); err != nil {
		c.config.Log.WarnContext(ctx, "an exclusion has not reached every child case yet", "district", k.District, "case", k.Case.String(), "error", err)
	}
}

// findCaseToChange is FindOwnCase for a command. An id in the client's own lineage is not looked up, because the
// command finds out whether the case exists.
func (c *call) findCaseToChange(ctx context.Context, ref string) (k store.Key, err error) {
	district := c.client.district
	k.Case, err = uuid.Parse(ref)
	if err != nil || district == "" || c.Check(ctx, OpCaseDo, district, "") != nil || c.registry.ContinuedBy(ctx, district) != "" {
		return c.FindOwnCase(ctx, ref, OpCaseDo)
	}
	k.District, err = c.registry.LogOfCase(ctx, district, k.Case)
	return k, err
}

// execute is the write path of every command: load, prepare, decide, commit, answer.
func (c *call) execute(ctx context.Context, r *request) (Result, error) {
	if err := c.checkAttachments(ctx, r); err != nil {
		return Result{}, err
	}

	limited, cancel := c.node.LimitCommand(ctx)
	defer cancel()

	// Load the case with its procedure, calendar and register.
	tx, err := c.node.Load(limited, r.target())
	if err != nil {
		return Result{}, c.requestError(ctx, r, err)
	}
	defer tx.Close()

	// Prepare, decide and commit. If another writer was faster, the case is reloaded, and all three are repeated.
	var (
		cmd         *casefile.Command
		preparedFor *node.LoadedCase
	)
	given, private := r.cmd, slices.Clip(r.private)
	for done := false; !done; {
		if l := tx.Loaded; preparedFor == nil || l.Case.Seq != preparedFor.Case.Seq || l.Machine != preparedFor.Machine {
			r.cmd, r.private = given, private
			if cmd, err = c.prepareFor(ctx, r, l); err != nil && !tx.IsFromCache() {
				return Result{}, err
			} else if err != nil { // the stored case may allow what the cached one does not
				if err := tx.Reload(limited); err != nil {
					return Result{}, c.requestError(ctx, r, err)
				}
				continue
			}
			preparedFor = l
		}
		if cmd.Expect, err = r.lastSeen(ctx, tx); err != nil {
			return Result{}, c.requestError(ctx, r, err)
		}
		tx.Decide(cmd)
		if done, err = tx.Commit(limited, r.private); err != nil {
			return Result{}, c.requestError(ctx, r, err)
		}
	}

	// Answer from the decision, without reading the case again.
	switch res := &tx.Result; {
	case res.First != nil:
		return c.replay(ctx, r, *res.First)
	case res.Refusal != nil:
		return Result{}, c.withUnseen(ctx, r, cmd.Expect, c.refusalError(ctx, r, tx.Loaded.Machine, res.Refusal))
	default:
		c.node.KeepAttachments(ctx, res.Entry)
		beyond := res.After.BeyondCalendar()
		if len(beyond) > 0 { // a worker sees no result
			c.config.Log.WarnContext(ctx, "a time limit has no due date, because it ends after the calendar; load a longer calendar",
				"district", r.key.District, "case", r.key.Case.String(), "limits", beyond)
		}
		m := tx.Loaded.Machine
		if res.Entry.Correction != nil && res.After.Identity != m.Identity {
			m = cmd.Versions.For(res.Entry.Kind)
		}
		return Result{
			Command: cmd.ID, District: r.key.District, Case: r.key.Case.String(), Number: res.Number.String(),
			Entry: c.entryToShow(*res.Entry), BeyondCalendar: beyond, after: res.After, head: res.Head, machine: m,
		}, nil
	}
}

// prepareFor checks that the caller may send a request to a loaded case. It then parses the request's values, and
// replaces personal ones with commitments.
func (c *call) prepareFor(ctx context.Context, r *request, l *node.LoadedCase) (*casefile.Command, error) {
	if isHidden, err := c.isHidden(ctx, l.Machine, l.Case); r.newCase == nil && r.migration == nil && (err != nil || isHidden) {
		return nil, cmp.Or[error](err, errs.NoCase(r.key.Case.String()))
	}
	if r.newCase != nil && !c.node.IsTrial {
		if err := cmp.Or(c.checkOpening(l.Machine), c.checkKeyless(ctx, r, l.Machine), checkInForce(l.Machine, l.Calendar, r.now)); err != nil {
			return nil, err
		}
	}
	if r.cmd.Actor == Program && r.cmd.Base == "" && r.newCase == nil {
		return nil, c.refused(r.key.District, r.key.Case.String(), &casefile.Refusal{Code: casefile.CodeNoBase, Event: r.cmd.Event, Reason: baseIsRequired})
	}
	cmd, err := r.prepare(l.Case, l.Machine, l.Calendar)
	if err != nil {
		return nil, tenant.Wrap(err)
	}
	return cmd, checkReceipt(cmd, l.Machine, l.Calendar)
}

var baseIsRequired = i18n.T("a program's answer must name the «base» of the case that it read")

// lastSeen returns the request's base as casefile.Command.Expect. A base that the journal does not have lies beyond
// every entry.
func (r *request) lastSeen(ctx context.Context, tx *node.Txn) (int64, error) {
	if r.base.Seq == 0 || r.newCase != nil {
		return 0, nil
	}
	if holds, err := tx.Holds(ctx, r.base); !holds {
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

// OpenCase opens a case of a procedure that the client's district runs. The case gets the id
// of the command, or one that derives from o.Key. If o.Follows is set, that case must exist. Otherwise the new case follows the
// applicant's case of the same procedure that was withdrawn or refused in the last 30 days, or
// their case of any procedure that was voided in the last ten working days, if there is one. Errors are as for [Client.Do].
func (c *Client) OpenCase(ctx context.Context, o Opening) (Result, error) {
	return c.engine.observeCommand(ctx, casefile.EventOpen, func() (Result, error) { return c.openCase(ctx, o) })
}

func (c *Client) openCase(ctx context.Context, o Opening) (Result, error) {
	ctx, q, err := c.admitOutsiders().beginChange(ctx)
	if err != nil {
		return Result{}, err
	}
	if err := q.nameApplicant(&o); err != nil {
		return Result{}, err
	}
	if o.Event != "" {
		return Result{}, errs.New(ErrInvalid, "a command that opens a case must not name an event")
	}
	o.Event = casefile.EventOpen
	r, err := q.newRequest(ctx, o.Command)
	if err != nil {
		return Result{}, err
	}
	district, err := q.DistrictFor(ctx, OpCaseOpen)
	if err != nil {
		return Result{}, err
	}
	r.open(district, &o)
	if err := q.link(ctx, r); err != nil {
		return Result{}, err
	}
	if o.Applicant != "" {
		if r.newCase.Applicant, err = r.conceal(record.ApplicantName, []byte(o.Applicant)); err != nil {
			return Result{}, err
		}
	}
	if err := q.recognise(ctx, r); err != nil {
		return Result{}, tenant.Wrap(err)
	}
	if err := q.chooseVersion(ctx, r); err != nil {
		return Result{}, err
	}
	execute := q.execute
	if o.Received != "" {
		execute = q.openReceivedEarlier
	}
	result, err := execute(ctx, r)
	if err != nil {
		return result, err
	}
	result.opening = r
	if r.newCase.Key != "" {
		// if this is interrupted, a retry completes it
		err = q.rememberKeys(ctx, district)
	}
	return result, err
}

// link gives an opening its key and the case that it follows. A case that replaces a voided one takes its key.
func (c *call) link(ctx context.Context, r *request) (err error) {
	var earlier node.StoredCase
	if r.opening.Follows != "" {
		if earlier, err = c.findFollowed(ctx, r); err != nil {
			return err
		}
	}
	switch key := norm.NFC.String(r.opening.Key); {
	case earlier.Case != nil && earlier.Voided && earlier.Key != "" && (key == "" || key == earlier.Key):
		err = c.openAsReplacement(ctx, r, earlier.Case)
	case key != "":
		err = c.openByKey(ctx, r)
	}
	if err != nil || earlier.Case == nil {
		return err
	}
	return c.follow(ctx, r, earlier)
}

// findFollowed returns the case that an opening names, which must be in the same lineage.
func (c *call) findFollowed(ctx context.Context, r *request) (earlier node.StoredCase, err error) {
	inDistrict := *c
	inDistrict.client = c.client.Within(r.key.District)
	k, err := inDistrict.FindOwnCase(ctx, r.opening.Follows, OpCaseShow)
	if err != nil {
		return earlier, err
	}
	if logs, err := c.registry.Logs(ctx, r.key.District); err != nil || !slices.Contains(logs, k.District) { // a child, found through its parent
		return earlier, cmp.Or[error](err, errs.NoCase(r.opening.Follows))
	}
	if earlier, err = c.loadCase(ctx, k); err != nil {
		return earlier, err
	}
	if isRetry, err := c.hasOpenedReplacement(ctx, r, earlier.Case); err != nil || !isRetry {
		return earlier, err
	}
	r.opening.Follows = earlier.Follows // where the key led the first time
	return c.findFollowed(ctx, r)
}

// follow makes a new case follow an earlier one.
func (c *call) follow(ctx context.Context, r *request, earlier node.StoredCase) (err error) {
	k := node.CaseKey(earlier.District, earlier.ID)
	r.opening.Follows = earlier.ID
	r.newCase.Follows = earlier.ID
	if r.newCase.Predecessor, err = c.node.Predecessor(ctx, k, r.opening.Procedure, r.now); err != nil {
		return tenant.Wrap(err)
	}
	if err := c.chooseVersion(ctx, r); err != nil { // which may be confidential, and whose fields name the applicant
		return err
	}
	if may, err := c.mayFollow(ctx, r, earlier.Machine); err != nil || !may {
		return cmp.Or(err, c.unlessRetry(ctx, r, errMayNotFollow()))
	}
	if earlier.Voided { // the new case takes over its receipt and its lateness
		theirs, err := c.applicantOf(ctx, earlier, earlier.Seq)
		if err != nil {
			return err
		}
		if ours := c.applicantOfOpening(ctx, r); !ours.isUnknown() && !theirs.isUnknown() && !ours.is(theirs) {
			return errs.New(ErrInvalid, "the voided case %s names another applicant", earlier.Number).
				WithHint("open a new case; if it is the same person, state when the case was received")
		}
	}
	return nil
}

// Describe returns the response for a result: its entry, and the case as it was after that entry and those that the
// engine appended with it. It is separate from [Client.Do], so that a program which displays nothing avoids its cost.
// It reads no case unless the result is a replay, is overdue, or is an opening, whose Notice names likely duplicates.
func (c *Client) Describe(ctx context.Context, r Result) (doc view.Answer, err error) {
	ctx, q, err := c.admitOutsiders().begin(ctx)
	if err != nil {
		return doc, err
	}
	if r.isExternal {
		return q.describeExternal(ctx, &r)
	}
	q.ActAs(r.Entry.Actor)
	after := node.StoredCase{Case: r.after, Machine: r.machine, Number: r.Number, Head: r.head}
	if r.after == nil {
		after, err = q.caseAfter(ctx, &r)
	} else {
		err = q.Check(ctx, OpCaseShow, r.after.District, "")
	}
	if err != nil {
		return doc, err
	}
	q.now, q.namesAreOptional = after.At, true // the command is durable, and must not seem to have failed
	d, err := q.describeFully(ctx, after)
	if err != nil {
		return doc, err
	}
	if c.who.isApplicant() {
		doc = view.Answer{Case: d.Summary(), Command: r.Command, Replayed: r.Replayed, Entry: d.ApplicantEntry(&r.Entry)}
		q.addNewsSince(ctx, d, &doc)
		doc.Case = describe.WithoutOfficers(doc.Case)
		return doc, nil
	}
	doc = view.Answer{Case: d.Summary(), Command: r.Command, Replayed: r.Replayed, Entry: d.Entry(&r.Entry), Warning: d.Notice(&r.Entry)}
	if r.opening != nil {
		doc.Warning = q.duplicateNotice(ctx, d, r.opening, doc.Warning)
	}
	doc.Warning = d.WithCalendarNotice(doc.Warning)
	q.addNewsSince(ctx, d, &doc)
	if doc.Overdue {
		doc.Inherited, _ = q.inherited(ctx, d) // optional, like the names
	}
	return doc, nil
}

// addNewsSince keeps a replayed answer from misleading its reader: it says what is in doubt now, and that the case
// has been voided since. The answer stays as it is if the case cannot be read.
func (c *call) addNewsSince(ctx context.Context, then *describe.Case, doc *view.Answer) {
	if !doc.Replayed {
		return
	}
	k := node.CaseKey(then.File.District, then.File.ID)
	current, err := c.loadCase(ctx, k)
	if err != nil {
		return
	}
	d := *then
	d.File = current.Case
	d.Machine = current.Machine
	d.Now = current.At
	if doc.Doubt = d.Doubt(); current.Voided && !then.File.Voided {
		isFollowed, _ := c.isFollowed(ctx, k)
		doc.Warning = d.WithVoidedNotice(doc.Warning, isFollowed)
	}
}

// caseAfter folds the case of a replayed result, up to the last entry that its command caused.
func (c *call) caseAfter(ctx context.Context, r *Result) (node.StoredCase, error) {
	k := node.CaseKey(r.District, r.Case)
	if err := c.Check(ctx, OpCaseShow, k.District, ""); err != nil {
		return node.StoredCase{}, err
	}
	if isHidden, err := c.Hides(ctx, k); err != nil || isHidden {
		return node.StoredCase{}, cmp.Or[error](err, errs.NoCase(r.Case))
	}
	return c.foldAfter(ctx, r)
}

// foldAfter is caseAfter without its checks of rights.
func (c *call) foldAfter(ctx context.Context, r *Result) (node.StoredCase, error) {
	k := node.CaseKey(r.District, r.Case)
	last := r.Entry.Seq
	for entry, err := range c.journal(ctx, k, last) {
		if err != nil {
			return node.StoredCase{}, err
		}
		if entry.Actor != casefile.Engine || entry.Command != "" || !entry.At.Equal(r.Entry.At) {
			break
		}
		last = entry.Seq
	}
	folded, err := c.node.Fold(ctx, k, last)
	if err != nil {
		return node.StoredCase{}, tenant.NotFound(err, errs.NoCase(r.Case))
	}
	after := folded.Stored()
	after.Number = r.Number
	return after, nil
}

// extensionEvent returns the event that extends the clock of a request. For a retried command
// that is the event it executed before, because the state may have changed since.
func (c *call) extensionEvent(ctx context.Context, r *request) (string, error) {
	first, err := c.store.Command(ctx, r.key.District, r.id)
	if err == nil {
		entry, err := record.DecodeEntry(first)
		return entry.Event, tenant.Wrap(err)
	}
	if !errors.Is(err, store.ErrNotFound) {
		return "", tenant.Wrap(err)
	}
	current, err := c.loadCase(ctx, r.key)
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
	return "", c.refusalError(ctx, r, current.Machine, &casefile.Refusal{
		Code: casefile.CodeClock, State: current.State, Names: []string{clock},
		Reason: i18n.T("no move in this state extends «%s»", title),
	})
}

// replay answers a command whose id was accepted before with the entry made then, provided
// that the content is the same.
func (c *call) replay(ctx context.Context, r *request, first store.Record) (Result, error) {
	entry, private, err := c.readCommand(ctx, r.key.District, first)
	if err != nil {
		return Result{}, err
	}
	// Once a value is erased, the two commands can no longer be compared. A key gets no benefit of that
	// doubt, because the first may have been another person's.
	hasKey := r.newCase != nil && r.newCase.Key != ""
	if hasKey && c.client.who.isApplicant() && entry.Service != r.service.Name { // another service may have the same id for an applicant
		return Result{}, errKeyInUse(r.newCase.Key)
	}
	if digest, salted := r.digest(private); digest != entry.Digest && (salted == len(record.Commitments(&entry)) || hasKey) {
		if hasKey {
			return Result{}, errKeyInUse(r.newCase.Key)
		}
		c.config.Log.WarnContext(ctx, "a command id was reused with different content",
			"district", r.key.District, "case", first.Case.String(), "command", r.id.String())
		return Result{}, errs.New(ErrConflict,
			"this command id was already used for a different command").
			WithHint("use a new id for a new command")
	}
	if entry.Kind == casefile.RefusedByPolicy {
		return Result{}, c.loopPolicyError(ctx, r, &entry)
	}
	row, err := c.node.CaseRow(ctx, store.Key{District: r.key.District, Case: first.Case})
	if err != nil {
		return Result{}, tenant.Wrap(err)
	}
	result := Result{
		Command: r.id.String(), District: r.key.District, Case: first.Case.String(), Number: row.Number.String(),
		Entry: entry, Replayed: true,
	}
	after, err := c.foldAfter(ctx, &result)
	if err != nil {
		return Result{}, err
	}
	result.Entry = c.entryToShow(entry)
	result.BeyondCalendar = after.BeyondCalendar()
	return result, nil
}

// readCommand returns the entry of an accepted command, and the private values that were stored with it.
func (c *call) readCommand(ctx context.Context, district string, rec store.Record) (casefile.Entry, []store.PrivateValue, error) {
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return entry, nil, tenant.Wrap(err)
	}
	private, err := c.store.Private(ctx, district, rec.Case)
	return entry, slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Seq != rec.Seq }), tenant.Wrap(err)
}

// loopPolicyError returns the refusal that a RefusedByPolicy entry records.
func (c *call) loopPolicyError(ctx context.Context, r *request, entry *casefile.Entry) error {
	current, err := c.loadCase(ctx, r.key)
	if err != nil {
		return err
	}
	refusal := &casefile.Refusal{
		Code: casefile.CodeLoopPolicy, Event: entry.Event, State: current.State, Names: []string{entry.Handover.From, entry.Handover.To},
	}
	if policy := current.Machine.LoopPolicy; policy != nil {
		refusal.Reason = policy.Refuse
		refusal.Args = map[string]string{"limit": strconv.Itoa(policy.AtMost)}
	}
	return c.refusalError(ctx, r, current.Machine, refusal)
}

// refusalError returns the refusal of a procedure as an error.
func (c *call) refusalError(ctx context.Context, r *request, m *procedure.Machine, refusal *casefile.Refusal) *RefusedError {
	c.useDisplayNames(ctx, r.key.District, refusal)
	refused := c.refused(r.key.District, r.key.Case.String(), refusal)
	refused.Detail.Machine = m
	return refused
}

// withUnseen adds the entries after lastSeen to the refusal of a stale command.
func (c *call) withUnseen(ctx context.Context, r *request, lastSeen int64, refused *RefusedError) error {
	if refused.Refusal.Code != casefile.CodeStale || c.client.who.isApplicant() {
		return refused
	}
	if d, err := c.ReadCase(ctx, r.key); err == nil { // else the refusal holds; the caller can read the journal later
		for i := lastSeen; i < int64(len(d.Entries)); i++ {
			refused.Detail.Since = append(refused.Detail.Since, d.Entry(&d.Entries[i]))
		}
	}
	return refused
}

// refused returns a refusal as an error, with its details.
func (c *call) refused(district, id string, refusal *casefile.Refusal) *RefusedError {
	return &RefusedError{District: district, Case: id, Refusal: refusal, Detail: describe.Refusal(refusal, c.client.lang)}
}

// useDisplayNames replaces the ids of officers and districts in a refusal's reason with their
// display names. An applicant is told of no officer.
func (c *call) useDisplayNames(ctx context.Context, district string, r *casefile.Refusal) {
	if c.client.who.isApplicant() {
		r.UseDisplayNames(func(string) string { return "…" })
		delete(r.Args, "officer")
	} else if n, err := c.registry.DisplayNames(ctx, district); err == nil { // otherwise the ids stay
		r.UseDisplayNames(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.ContinuedReason(c.registry.DistrictTitle(ctx, district), c.registry.DistrictTitle(ctx, r.Names[0]))
	}
}

// requestError explains an error of the node in terms of the request.
func (e *Engine) requestError(ctx context.Context, r *request, err error) error {
	switch failure, isProgram := errors.AsType[*store.ProgramError](err); {
	case isProgram:
		return programError(failure)
	case errors.Is(err, node.ErrOvertaken):
		return errs.New(ErrConflict, "too many people are changing the case at once").
			WithHint("try again").WithCause(err)
	case r.newCase == nil:
		return tenant.NotFound(err, errs.NoCase(r.key.Case.String()))
	case errors.Is(err, node.ErrNoDistrict):
		return errs.NoDistrict(r.key.District)
	case errors.Is(err, store.ErrNotFound):
		district := e.registry.DistrictTitle(ctx, r.key.District)
		name := r.opening.Procedure
		return errs.New(ErrNotFound,
			"%s does not run procedure «%s»", district, name).
			WithHint("add the procedure to the district file and load the file again")
	}
	return tenant.Wrap(err)
}
