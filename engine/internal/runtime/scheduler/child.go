package scheduler

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// openChild opens a child case that its parent has asked for in msg. It is safe to call again for the same child.
//
// There are two kinds of child. A request asks another office for work, such as reviewing an application, and its
// procedure is generated from the parent's. It is opened when the message arrives, or not at all; see
// [Relay.openRequest]. Any other child has its own published procedure, and can wait until its district is ready; see
// [Relay.openOrDefer].
func (co *Relay) openChild(ctx context.Context, msg *Message, req *journal.ChildRequest) error {
	if !isRequest(req.Procedure) {
		return co.openOrDefer(ctx, msg, req)
	}

	child, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return err
	}
	exists, err := co.caseExists(ctx, child)
	if err != nil {
		return err
	}
	if exists { // the message has already been delivered
		return nil
	}

	if err := co.openRequest(ctx, msg, req, child); err != nil {
		return co.handleUnopenedRequest(ctx, msg, req, child, err)
	}
	return nil
}

// errDeclined means that a district does not accept a request or a transferred case from another district.
var errDeclined = errors.New("the district does not take this request")

// openRequest opens a request: a child case that asks another office for work, such as reviewing an application. The
// child is dated at the time when the parent's message arrives.
//
// If the office is in another district, that district must have consented to requests from the parent's district. The
// error is errDeclined if there is no such consent on arrival, or if the office's district has been relocated to
// another database. The error is a *casefile.Refusal if the district has no unit to handle the request.
func (co *Relay) openRequest(ctx context.Context, msg *Message, req *journal.ChildRequest, child store.Key) error {
	arrived, err := co.arrivalOf(ctx, msg)
	if err != nil {
		return err
	}
	if req.District == msg.From.District { // no consent is needed within one district
		return co.createChild(ctx, msg, req, txn.Target{Key: child, At: arrived})
	}

	read := co.configLogReader()
	asked, err := read(ctx, req.District)
	if err != nil {
		return err
	}
	// A configuration change takes effect just after its timestamp. If the request arrives exactly at that timestamp,
	// open the child one clock tick later.
	at := directory.AfterLastRecord(asked, arrived)
	consentedAt, err := read.ConsentedFrom(ctx, asked, msg.From.District, at)
	if err != nil {
		return err
	}
	// Consent that begins later does not count, because a request is opened on arrival or never.
	if asked.HasLeft() || !consentedAt.Equal(at) {
		return errDeclined
	}
	return co.createChild(ctx, msg, req, txn.Target{Key: child, At: at})
}

// promptDelivery is the longest delay that is ignored in delivering a request to another office. Within this delay, the
// request counts as received when it was sent. After a longer delay, it counts as received on delivery; see
// [Relay.arrivalOf].
const promptDelivery = time.Hour

// arrivalOf returns the time at which an office is considered to have received a request or a transferred case. The
// office's time limit starts then.
//
// Normally that is the time when msg was sent. If delivery has taken more than an hour (promptDelivery), as in an
// outage, it is the current time. The office then cannot miss its deadline before it has seen the case. That matters
// because an office's silence can count as agreement.
//
// Queries and simulations have no outages, so they always get the time of sending.
func (co *Relay) arrivalOf(ctx context.Context, msg *Message) (time.Time, error) {
	if co.InstantDelivery || co.Clock.IsVirtual() {
		return msg.Entry.At, nil
	}

	now, err := co.Clock.Now(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if now.Sub(msg.Entry.At) <= promptDelivery {
		return msg.Entry.At, nil
	}
	return now, nil
}

// caseExists reports whether the case is in the store. An ended case counts too.
func (co *Relay) caseExists(ctx context.Context, key store.Key) (bool, error) {
	if _, err := co.Cases.CaseRow(ctx, key); err != nil {
		return false, ignoreNotFound(err)
	}
	return true, nil
}

// handleUnopenedRequest handles a failed attempt to open a request.
//
// If the failure is permanent, it tells the parent that the request is cancelled, so that the parent stops waiting. If
// the failure may be temporary, it returns the failure, so that delivery is retried. It does nothing if the child
// exists after all.
func (co *Relay) handleUnopenedRequest(
	ctx context.Context, msg *Message, req *journal.ChildRequest, child store.Key, failure error,
) error {
	exists, err := co.checkFailedOpening(ctx, msg.From, child, failure)
	if err != nil {
		return err
	}
	if exists {
		return nil
	}

	end := &decider.ChildEnd{Case: req.ID, Outcome: procedure.Cancelled, At: msg.Entry.At}
	// If a request is marked as declined, the parent's district may obtain the answer outside the system and enter it
	// by hand. A request with AtDesk set was already meant to be answered that way, so it has no such fallback.
	end.IsDeclined = req.AtDesk == ""
	cmd := &decider.Command{Event: journal.EventChildEnded, Actor: journal.Engine, End: end}
	return co.Cases.Send(ctx, msg.From, cmd, msg.Entry.At, nil)
}

// checkFailedOpening decides what to do after an attempt to open a child case has failed. The failure parameter is that
// attempt's error. The results are:
//
//   - true, nil if the child exists anyway, because the commit succeeded after all or another process opened the child;
//   - false, nil if the failure is permanent, in which case it is logged;
//   - false and an error if the caller should try again.
func (co *Relay) checkFailedOpening(ctx context.Context, parent, child store.Key, failure error) (bool, error) {
	exists, err := co.caseExists(ctx, child)
	if err != nil {
		return false, err
	}
	if exists {
		return true, nil
	}

	// A retry would meet the same refusal, or would again fail to find something that it needs, such as the district.
	_, isRefused := errors.AsType[*casefile.Refusal](failure)
	isPermanent := isRefused || errors.Is(failure, errDeclined) || errors.Is(failure, store.ErrNotFound)
	if !isPermanent {
		return false, failure
	}

	co.Log.WarnContext(ctx, "cannot open a child case",
		"district", parent.District, "case", parent.Case.String(), "child", child.Case.String(), "reason", failure)
	return false, nil
}

// createChild builds and executes the command that opens a child case, with the data and documents that the parent
// passes in req. If the command is refused, the refusal is returned as the error.
//
// The caller must set opening.Key and opening.At. It must also set opening.Version, unless the child's procedure is
// generated from the parent's.
func (co *Relay) createChild(
	ctx context.Context, msg *Message, req *journal.ChildRequest, opening txn.Target,
) error {
	parentKey := msg.From
	parent, err := co.parentOf(ctx, msg)
	if err != nil {
		return err
	}
	// An earlier attempt to open the child may have been declined, and the parent's staff may since have entered the
	// answer by hand. So do not open a declined child, even if that could now succeed.
	if known := parent.Case.Child(req.ID); known != nil && known.IsDeclined() {
		return nil
	}

	// The request holds only hashes of personal data. Load the parent's values, so that Execute can copy them to the
	// child. Load them anew for each child, because they may have been erased since the last.
	var private []store.PrivateValue
	isPersonal := func(value journal.FieldValue) bool { return !value.Commitment.IsZero() }
	if len(req.Documents) > 0 || slices.ContainsFunc(req.Data, isPersonal) {
		if private, err = store.PrivateOf(ctx, co.Store, parentKey.District, parentKey.Case); err != nil {
			return err
		}
	}
	askers, err := co.configLogReader().AskersOf(ctx, parentKey.District, req, opening.At)
	if err != nil {
		return err
	}
	state, err := co.ConfigLogs.Recent(ctx, parentKey.District)
	if err != nil {
		return err
	}

	// A child's number is its parent's number plus an index. A restore from backup may have lost a child with the same
	// index. If the parent is older than the restore, add a tag that keeps the new number unique.
	nth := slices.IndexFunc(parent.Case.Children, func(c casefile.Child) bool { return c.ID == req.ID }) + 1
	number := parent.Number.Part(nth)
	number.Series += state.LossBefore(configlog.EndOfLog).ChildMark(parent.Case.Opened)

	child := &casefile.Case{
		ID:          req.ID,
		District:    req.District,
		Applicant:   parent.Case.Applicant,
		Predecessor: journal.Predecessor{Excluded: req.Excluded},
		Parent:      journal.CaseRef{Case: parent.Case.ID, District: parentKey.District},
		Askers:      askers,
		Limit:       req.Limit,
		Balance:     req.Balance,
		AtDesk:      req.AtDesk,
	}
	// The parent may hand several steps of its procedure to another office. Remember the unit that was asked, so that
	// it is also preferred for the later steps; see [casefile.Case.UnitsFor].
	if req.IsSteps {
		child.AskedUnit = req.Unit
	}
	opening.Open = child
	opening.Procedure = req.Procedure
	opening.Number = number
	if isRequest(req.Procedure) { // a request's procedure is derived from the parent's version
		opening.Version, err = co.versionAtRequest(ctx, parentKey, parent.Case, req.ID)
		if err != nil {
			return err
		}
	}

	cmd := &decider.Command{
		Event:     journal.EventOpen,
		Actor:     journal.Parent,
		Unit:      req.Unit,
		Documents: req.Documents,
		Classes:   req.Classes,
	}
	for i := range req.Data {
		cmd.Inputs = append(cmd.Inputs, req.Data[i].Input())
	}
	if place := placeOfWritten(req); place != "" {
		cmd.Classes, err = co.configLogReader().ClassesOf(ctx, place, opening.At)
		if err != nil {
			return err
		}
	}

	result, err := co.Cases.Execute(ctx, opening, cmd, private)
	if err != nil {
		return err
	}
	if result.Refusal != nil {
		return result.Refusal
	}
	co.catchUp(ctx, opening)
	return nil
}

// catchUp applies to a case that was just opened, as of opening.At, any later changes to its district's configuration.
// The district adjusts its cases once for each change, and may have done so before this case existed.
//
// A failure is only logged, because the message has been delivered. The case then catches up with its next entry.
func (co *Relay) catchUp(ctx context.Context, opening txn.Target) {
	if co.InstantDelivery { // a query applies the changes itself, in order of time with the remaining messages
		return
	}

	state, err := co.ConfigLogs.Recent(ctx, opening.District)
	if err == nil && !state.Timeline.NextChange(opening.At).IsZero() {
		_, err = co.Cases.Execute(ctx, txn.Target{Key: opening.Key, At: state.ChangedAt}, nil, nil)
	}
	if err != nil {
		co.Log.WarnContext(ctx, "cannot adjust a new case to its district's changes",
			"district", opening.District, "case", opening.Case.String(), "error", err)
	}
}

// placeOfWritten returns the district that a child case is about, such as the one where a plot of land lies. That
// district's categories, such as "remote", can affect the child's time limits. The result is "" if the parent case
// passes no district to the child in the field [procedure.Place].
//
// The result is also "" if the child's procedure was generated rather than written by hand, because such a child
// inherits its parent's categories.
func placeOfWritten(req *journal.ChildRequest) string {
	if isRequest(req.Procedure) {
		return ""
	}

	for _, fieldValue := range req.Data {
		if fieldValue.Name == procedure.Place && fieldValue.Value.Type == procedure.District {
			return fieldValue.Value.Text
		}
	}
	return ""
}

// notifyChild delivers a notice from a parent case to one of its children. A notice has one of three meanings:
//
//   - The child is suspended, resumed or given more time.
//   - The parent has been reopened.
//   - The parent has ended, or no longer needs the child.
//
// notifyChild does nothing if the child was never opened.
func (co *Relay) notifyChild(ctx context.Context, msg *Message, notice *journal.ChildNotice) error {
	child, err := record.RelativeKey(msg.From, notice.District, notice.ID)
	if err != nil {
		return err
	}

	cmd := &decider.Command{Event: journal.EventParentEnded, Actor: journal.Parent, Sender: msg.sender()}
	switch {
	case notice.Change != "":
		cmd.Event = string(notice.Change)
		cmd.SentAt = record.SentAt(&msg.Entry, notice.Change)
		cmd.Request.Due, cmd.Request.Limit = msg.Entry.Request.Due, notice.Limit
	case notice.Reopens:
		cmd.Event = journal.EventParentReopened
		if err := co.Cases.Send(ctx, child, cmd, msg.Entry.At, nil); err != nil {
			return ignoreNotFound(err)
		}
		// The parent stopped forwarding corrections of its data when it no longer needed the child. Send the missed
		// ones now.
		_, err := co.sendCorrections(ctx, msg.From, child, msg.Entry.Seq, msg.Entry.At)
		return ignoreNotFound(err)
	default:
		// Send outstanding corrections first. The notice may end the child, and an ended child accepts no corrections
		// from its parent.
		if _, err := co.sendCorrections(ctx, msg.From, child, msg.Entry.Seq, msg.Entry.At); err != nil {
			return ignoreNotFound(err)
		}
	}
	return ignoreNotFound(co.Cases.Send(ctx, child, cmd, msg.Entry.At, nil))
}

// notifyParent delivers a message from a child case to its parent. The message says that the child has ended, that it
// was reopened, or that it stays open although the parent has ended.
//
// It reports false if there is nothing to deliver: the case has no parent, or the transition that ended the case has
// since been undone.
func (co *Relay) notifyParent(ctx context.Context, msg *Message) (acted bool, err error) {
	loaded, err := co.Cases.ReadCase(ctx, msg.From)
	// If a damaged case has no parent to notify, there is no need to wait for its repair.
	if errors.Is(err, store.ErrCorrupt) && co.hasNoParent(ctx, msg.From) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	child := loaded.Case
	if child.Parent.Case == "" { // the log does not show which cases are children, so any case's ending can arrive here
		return false, nil
	}
	parent, err := record.RelativeKey(msg.From, child.Parent.District, child.Parent.Case)
	if err != nil {
		return false, err
	}

	entry := &msg.Entry
	cmd := &decider.Command{Actor: journal.Engine, Sender: msg.sender()}
	var private []store.PrivateValue
	switch {
	case entry.HasEffect(journal.OpensAgain):
		cmd.Event = journal.EventChildReopened
	case entry.Kind == journal.Moved && entry.Seq != child.EndingSeq():
		// The child has been reopened since this transition ended it. Do not report the old ending, because childEndOf
		// reads the child's current state and could give the wrong outcome.
		//
		// Only transitions (Moved entries) are tested. A child can also end as soon as it is opened, and EndingSeq is
		// then 0.
		return false, nil
	case entry.Outcome != "":
		cmd.Event = journal.EventChildEnded
		cmd.End = childEndOf(child, entry)
		// The parent stores its own copies of the personal data that the child returns.
		private, err = store.PrivateOf(ctx, co.Store, msg.From.District, msg.From.Case)
		if err != nil {
			return false, err
		}
	default: // the child was told of its parent's end, and stays open
		cmd.Event = journal.EventChildNotified
		cmd.Reply = &decider.NoticeReply{Case: child.ID, Event: entry.Child.Event}
	}

	send := func(ctx context.Context) error { return co.Cases.Send(ctx, parent, cmd, entry.At, private) }
	return true, co.inDistrict(ctx, msg, parent.District, send)
}

// hasNoParent reports whether a case is certainly not a child case. It is used when the case's journal is damaged and
// cannot be read. It looks at the case number instead, because a child's number is derived from its parent's. It
// returns false if the number cannot be read either.
func (co *Relay) hasNoParent(ctx context.Context, key store.Key) bool {
	number, err := co.Cases.Number(ctx, key)
	if err != nil {
		return false
	}
	_, _, isChild := number.Parent()
	return number.Count > 0 && !isChild
}

// childEndOf builds the result that an ended child case reports to its parent, including its outcome, data and
// documents. ending is the journal entry that ended the child.
//
// In the result, IsSilent means that a timeout ended the child. Event is set only if the parent itself triggered the
// child's final transition, and names that transition's event.
func childEndOf(child *casefile.Case, ending *journal.Entry) *decider.ChildEnd {
	end := &decider.ChildEnd{
		Case:      child.ID,
		State:     child.State,
		Outcome:   child.Outcome,
		At:        ending.EffectiveAt(),
		Data:      child.Data,
		Documents: child.Documents,
		Reason:    ending.Reason,
		IsSilent:  ending.IsSilence,
		Followed:  ending.Child.Followed,
	}
	if ending.Kind == journal.Moved && ending.Actor == journal.Parent {
		end.Event = ending.Event
	}
	if before := child.BeforeEnding(); before != nil {
		end.Unit = before.Assignee.Unit
	}
	return end
}

// passOnCorrection forwards a correction of a case's data to the parent or child cases that have copies of that data;
// see [decider.PassOn]. It reports whether the correction concerns any such case, even a child that has not been opened
// yet.
func (co *Relay) passOnCorrection(ctx context.Context, msg *Message) (acted bool, err error) {
	loaded, err := co.Cases.ReadCase(ctx, msg.From)
	if err != nil {
		return false, err
	}

	for _, passed := range decider.PassOn(loaded.Machine, loaded.Case, &msg.Entry) {
		relative, err := record.RelativeKey(msg.From, passed.To.District, passed.To.Case)
		if err != nil {
			return acted, err
		}
		err = co.inDistrict(ctx, msg, relative.District, func(ctx context.Context) error {
			_, err := co.sendCorrections(ctx, msg.From, relative, msg.Entry.Seq, msg.Entry.At)
			return err
		})
		if err != nil {
			return acted, err
		}
		acted = true
	}
	return acted, nil
}

// PassExclusion extends an officer's exclusion from a confidential case to all of the case's descendants. The e
// parameter is the journal entry that excluded the officer. Children in other districts are skipped, because officer
// ids are local to a district.
//
// It reports whether the case has children in its own district. A failure in one child does not stop the others, and
// the call is idempotent. Children that are requested later inherit the exclusion when they are opened.
func (co *Relay) PassExclusion(ctx context.Context, from store.Key, e *journal.Entry) (acted bool, err error) {
	loaded, err := co.Cases.ReadCase(ctx, from)
	if err != nil {
		return false, err
	}

	var errs []error
	for _, ref := range loaded.Case.Children {
		child, err := record.RelativeKey(from, ref.District, ref.ID)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if child.District == from.District {
			acted = true
			errs = append(errs, co.excludeFromChild(ctx, child, e))
		}
	}
	return acted, errors.Join(errs...)
}

// excludeFromChild bars the officer e.Officer from a confidential child case and from all of its descendants. It
// continues with the descendants even if the write to the child fails. It does nothing if the child was never opened.
func (co *Relay) excludeFromChild(ctx context.Context, child store.Key, e *journal.Entry) error {
	cmd := &decider.Command{Event: journal.EventExclude, Actor: journal.Parent, Officer: e.Officer}
	sendErr := co.Cases.Send(ctx, child, cmd, e.At, nil)
	_, passErr := co.PassExclusion(ctx, child, e)
	return errors.Join(ignoreNotFound(sendErr), ignoreNotFound(passErr))
}

// fetchMissedCorrections is called when an ended case has been reopened. An ended case accepts no data corrections from
// its parent or children, so their corrections are sent to it again now. It reports whether any corrections were sent.
func (co *Relay) fetchMissedCorrections(ctx context.Context, msg *Message) (acted bool, err error) {
	reopened, err := co.Cases.ReadCase(ctx, msg.From)
	if err != nil {
		return false, err
	}

	for _, ref := range reopened.Case.Relatives() {
		relative, err := record.RelativeKey(msg.From, ref.District, ref.Case)
		if err != nil {
			return acted, err
		}
		err = co.inDistrict(ctx, msg, relative.District, func(ctx context.Context) error {
			sent, err := co.sendCorrections(ctx, relative, msg.From, math.MaxInt64, msg.Entry.At)
			acted = acted || sent
			return err
		})
		if err != nil {
			return acted, err
		}
	}
	return acted, nil
}

// sendCorrections forwards corrections of a case's data to its parent or child, which has copies of the corrected
// values. It reports whether anything was sent, and does nothing if either case does not exist.
//
// It goes through the sender's journal up to the given sequence number, and sends every correction that concerns the
// recipient, even if it was sent before. Skipping one could lose it, because a recipient that has applied a correction
// ignores all older ones. No forwarded correction is dated earlier than notBefore.
func (co *Relay) sendCorrections(
	ctx context.Context, from, to store.Key, last int64, notBefore time.Time,
) (sent bool, err error) {
	sender, err := co.Cases.ReadCase(ctx, from)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	if _, err := co.Cases.CaseRow(ctx, to); err != nil {
		return false, ignoreNotFound(err)
	}

	corrections, err := co.corrections(ctx, from, last)
	if err != nil {
		return false, err
	}
	if len(corrections) == 0 { // skip the reads below
		return false, nil
	}

	recipientCorrections, err := co.corrections(ctx, to, math.MaxInt64)
	if err != nil {
		return false, err
	}
	private, err := store.PrivateOf(ctx, co.Store, from.District, from.Case)
	if err != nil {
		return false, err
	}

	for _, correction := range corrections {
		for _, passed := range decider.PassOn(sender.Machine, sender.Case, &correction) {
			if passed.To.Case != to.Case.String() { // meant for another related case
				continue
			}

			// If the recipient is a child, do not overwrite values that it has since corrected itself. If the recipient
			// is the parent, no check is needed, because a parent cannot correct what a child has returned.
			if passed.To != sender.Case.Parent {
				passed.Data = slices.DeleteFunc(passed.Data, func(d journal.FieldValue) bool {
					return isCorrectedAfter(recipientCorrections, d.Name, correction.At)
				})
				passed.Documents = slices.DeleteFunc(passed.Documents, func(d journal.Document) bool {
					return isCorrectedAfter(recipientCorrections, d.Name, correction.At)
				})
			}

			cmd := passed.Command()
			if err := co.Cases.Send(ctx, to, cmd, calendar.Later(correction.At, notBefore), private); err != nil {
				return sent, err
			}
			sent = true
		}
	}
	return sent, nil
}

// corrections returns the journal entries that record corrections of a case's data, up to and including the given
// sequence number.
func (co *Relay) corrections(ctx context.Context, k store.Key, last int64) (found []journal.Entry, err error) {
	_, err = txn.WalkJournal(ctx, co.Store, k, last, func(e *journal.Entry) error {
		if e.HasEffect(journal.ReplacesValues) {
			found = append(found, *e)
		}
		return nil
	})
	return found, err
}

// isCorrectedAfter reports whether a case has itself corrected the named field or document after the given time. The
// corrections parameter holds the case's Corrected entries. Corrections that were forwarded from a parent or child case
// do not count.
func isCorrectedAfter(corrections []journal.Entry, name string, at time.Time) bool {
	return slices.ContainsFunc(corrections, func(e journal.Entry) bool {
		isFromRelative := e.Child.ID != ""
		if isFromRelative || !e.At.After(at) {
			return false
		}
		return journal.FindFieldValue(e.Data, name) != nil || journal.FindDocument(e.Documents, name) != nil
	})
}

// isRequest reports whether a procedure name belongs to a request: a child case that asks another office for work. A
// request has no procedure file of its own, and its name is derived from the parent's, as in "permit--fire_police".
func isRequest(name string) bool {
	_, child := procedure.SplitRequest(name)
	return child != ""
}
