package scheduler

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// openChild opens a child that msg requests. A request, whose procedure is derived from the parent's, is opened when it
// arrives or never; see [Courier.openRequest]. A child with a written procedure may wait; see [Courier.openWritten].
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
	if exists { // the message has been delivered before
		return nil
	}

	if err := co.openRequest(ctx, msg, req, child); err != nil {
		return co.handleUnopenedRequest(ctx, msg, req, child, err)
	}
	return nil
}

// errDeclined means that a district does not take a request or a transfer of another.
var errDeclined = errors.New("the district does not take this request")

// openRequest opens a request at the instant of its arrival. It returns errDeclined if the request goes to another
// district that has left this database, or did not consent at that instant. The opening itself is refused if the
// district has no unit for the request, or for one of its steps.
func (co *Relay) openRequest(ctx context.Context, msg *Message, req *journal.ChildRequest, child store.Key) error {
	arrived, err := co.arrivalOf(ctx, msg)
	if err != nil {
		return err
	}
	if req.District == msg.From.District { // a district needs no consent from itself
		return co.createChild(ctx, msg.From, req, txn.Target{Key: child, At: arrived})
	}

	read := co.configLogReader()
	asked, err := read(ctx, req.District)
	if err != nil {
		return err
	}
	// A record counts only after its instant, so a request that arrives at the instant of a change opens a tick later.
	at := directory.AfterLastRecord(asked, arrived)
	consentedAt, err := read.ConsentedFrom(ctx, asked, msg.From.District, at)
	if err != nil {
		return err
	}
	// A later consent does not count, because a request does not wait for one.
	if asked.HasLeft() || !consentedAt.Equal(at) {
		return errDeclined
	}
	return co.createChild(ctx, msg.From, req, txn.Target{Key: child, At: at})
}

// promptDelivery is the longest delay with which a request still counts as having arrived when it was made.
const promptDelivery = time.Hour

// arrivalOf returns the instant from which an office has the request that msg makes. That is the instant of msg, unless
// an outage has held it up. The office's time then begins now, or it could be late with, or be taken to agree to,
// something that it has never seen. A query delivers at once, and the jump of a virtual clock is no outage.
func (co *Relay) arrivalOf(ctx context.Context, msg *Message) (time.Time, error) {
	if co.instantDelivery || co.clock.IsVirtual() {
		return msg.Entry.At, nil
	}

	now, err := co.clock.Now(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if now.Sub(msg.Entry.At) <= promptDelivery {
		return msg.Entry.At, nil
	}
	return now, nil
}

// caseExists reports whether a case has been opened.
func (co *Relay) caseExists(ctx context.Context, key store.Key) (bool, error) {
	if _, err := co.cases.CaseRow(ctx, key); err != nil {
		return false, ignoreNotFound(err)
	}
	return true, nil
}

// handleUnopenedRequest handles a failure to open a request. If the request is still missing and the failure is taken
// to be permanent, the parent is told that it is cancelled. Any other failure that leaves it missing is returned, so
// that the opening is tried again.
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
	// If a request is marked as declined, the parent's own desk may act for the office that was asked. A request with
	// AtDesk was meant for that desk already, so there is nobody left to fall back on.
	end.IsDeclined = req.AtDesk == ""
	cmd := &decider.Command{Event: journal.EventChildEnded, Actor: journal.Engine, End: end}
	return co.cases.Send(ctx, msg.From, cmd, msg.Entry.At, nil)
}

// checkFailedOpening reports whether a child exists although its opening failed: the result was lost, or another
// process opened it. Otherwise it returns the failure if another attempt may succeed, and else only logs it.
func (co *Relay) checkFailedOpening(ctx context.Context, parent, child store.Key, failure error) (bool, error) {
	exists, err := co.caseExists(ctx, child)
	if err != nil {
		return false, err
	}
	if exists {
		return true, nil
	}

	// Another attempt would meet the same refusal, or again miss what the opening needs, such as its district.
	_, isRefused := errors.AsType[*casefile.Refusal](failure)
	isPermanent := isRefused || errors.Is(failure, errDeclined) || errors.Is(failure, store.ErrNotFound)
	if !isPermanent {
		return false, failure
	}

	co.log.WarnContext(ctx, "cannot open a child case",
		"district", parent.District, "case", parent.Case.String(), "child", child.Case.String(), "reason", failure)
	return false, nil
}

// createChild executes the opening of a child. opening has its key, its time and, for a written procedure, its
// version. A refusal is returned as the error.
func (co *Relay) createChild(
	ctx context.Context, parentKey store.Key, req *journal.ChildRequest, opening txn.Target,
) error {
	parent, err := co.cases.ReadCase(ctx, parentKey)
	if err != nil {
		return err
	}
	// Once the parent has recorded the request as declined, its desk may have acted for the office. So a repeated
	// delivery must not open the request, even if it could by then.
	if known := parent.Case.Child(req.ID); known != nil && known.IsDeclined {
		return nil
	}

	// The request has only commitments to the private values that it hands on. Execute copies those for the child.
	private, err := store.PrivateOf(ctx, co.store, parentKey.District, parentKey.Case)
	if err != nil {
		return err
	}
	askers, err := co.configLogReader().AskersOf(ctx, parentKey.District, req, opening.At)
	if err != nil {
		return err
	}
	state, err := co.configLogs.Recent(ctx, parentKey.District)
	if err != nil {
		return err
	}

	// A child's number is its parent's and an index. A restore may have lost a child with the same index,
	// so the number gets a mark if the parent is older than that loss.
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
	// A request of steps remembers the unit that was asked, because that unit is preferred to the district's bindings
	// in its later steps too; see [casefile.Case.UnitsFor].
	if req.IsSteps {
		child.AskedUnit = req.Unit
	}
	opening.Open = child
	opening.Procedure = req.Procedure
	opening.Number = number
	if isRequest(req.Procedure) { // its procedure is derived from the parent's version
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

	result, err := co.cases.Execute(ctx, opening, cmd, private)
	if err != nil {
		return err
	}
	if result.Refusal != nil {
		return result.Refusal
	}
	return nil
}

// placeOfWritten returns the place that a child with a written procedure is given, or "". Such a child records the
// classes of that district, whereas a request has those of its case.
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

// notifyChild tells a child that its parent has ended or no longer needs it, was reopened, or has suspended, resumed or
// extended it. It does nothing if the child was never opened.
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
		cmd.Request.Due = msg.Entry.Request.Due
	case notice.Reopens:
		cmd.Event = journal.EventParentReopened
		if err := co.cases.Send(ctx, child, cmd, msg.Entry.At, nil); err != nil {
			return ignoreNotFound(err)
		}
		// A request that counts again has missed the corrections of the time in which it did not, even if it was open.
		_, err := co.sendCorrections(ctx, msg.From, child, msg.Entry.Seq, msg.Entry.At)
		return ignoreNotFound(err)
	default:
		// The notice may end the child, and a child that has ended takes no corrections from its parent. So any that
		// are still on their way are sent first.
		if _, err := co.sendCorrections(ctx, msg.From, child, msg.Entry.Seq, msg.Entry.At); err != nil {
			return ignoreNotFound(err)
		}
	}
	return ignoreNotFound(co.cases.Send(ctx, child, cmd, msg.Entry.At, nil))
}

// notifyParent tells the parent of msg's case how the case ended, that it was reopened, or how it reacted to the
// parent's end. It reports false if the case has no parent, or if msg is a move whose ending has been undone since.
func (co *Relay) notifyParent(ctx context.Context, msg *Message) (acted bool, err error) {
	loaded, err := co.cases.ReadCase(ctx, msg.From)
	if errors.Is(err, store.ErrCorrupt) && co.hasNoParent(ctx, msg.From) { // the entry need not wait for a repair
		return false, nil
	}
	if err != nil {
		return false, err
	}
	child := loaded.Case
	if child.Parent.Case == "" { // the log does not show which cases are children, so the ending of any may come here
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
	case entry.Kind == journal.Reopened:
		cmd.Event = journal.EventChildReopened
	case entry.Kind == journal.Moved && entry.Seq != child.EndingSeq():
		// A move comes here only if it ended the case, and a reopening has undone that ending already. childEndOf
		// reads the child as it is now, so it could report the wrong outcome. The kind is tested because EndingSeq is
		// 0 for a child that ended at its opening, and the parent must learn of that ending.
		return false, nil
	case entry.Outcome != "":
		cmd.Event = journal.EventChildEnded
		cmd.End = childEndOf(child, entry)
		// The parent stores its own copies of the private values that it takes over from the child.
		private, err = store.PrivateOf(ctx, co.store, msg.From.District, msg.From.Case)
		if err != nil {
			return false, err
		}
	default: // the child was told of its parent's end, and stays open
		cmd.Event = journal.EventChildNotified
		cmd.Reply = &decider.NoticeReply{Case: child.ID, Event: entry.Child.Event}
	}

	send := func(ctx context.Context) error { return co.cases.Send(ctx, parent, cmd, entry.At, private) }
	return true, co.inDistrict(ctx, msg, parent.District, send)
}

// hasNoParent reports whether the number of a case shows that it is no child. It is false if that cannot be read.
func (co *Relay) hasNoParent(ctx context.Context, key store.Key) bool {
	number, err := co.cases.Number(ctx, key)
	if err != nil {
		return false
	}
	_, _, isChild := number.Parent()
	return number.Count > 0 && !isChild
}

// childEndOf returns what a parent is told of a child that the entry ending has ended.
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
	return end
}

// passOnCorrection gives the values that msg corrects to the relatives that [decider.PassOn] names, and reports
// whether there are any. A child that was never opened counts, but is sent nothing.
func (co *Relay) passOnCorrection(ctx context.Context, msg *Message) (acted bool, err error) {
	loaded, err := co.cases.ReadCase(ctx, msg.From)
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

// PassExclusion closes the descendants of a case to the officer whom its entry e excludes. It reports whether the case
// has children in its own district. Those in other districts are left alone, because the same officer id is somebody
// else's there.
//
// A child that is requested later takes the exclusion from its request. A child that fails holds up no other.
// Repeating the call changes nothing.
func (co *Relay) PassExclusion(ctx context.Context, from store.Key, e *journal.Entry) (acted bool, err error) {
	loaded, err := co.cases.ReadCase(ctx, from)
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

// excludeFromChild excludes the officer of e from a child and from its descendants, even if the write to the child
// fails. It does nothing if the child was never opened.
func (co *Relay) excludeFromChild(ctx context.Context, child store.Key, e *journal.Entry) error {
	cmd := &decider.Command{Event: journal.EventExclude, Actor: journal.Parent, Officer: e.Officer}
	sendErr := co.cases.Send(ctx, child, cmd, e.At, nil)
	_, passErr := co.PassExclusion(ctx, child, e)
	return errors.Join(ignoreNotFound(sendErr), ignoreNotFound(passErr))
}

// fetchMissedCorrections gives the case that msg reopens the corrections of its relatives, because it has missed those
// that came while it had ended. It reports whether it sent any.
func (co *Relay) fetchMissedCorrections(ctx context.Context, msg *Message) (acted bool, err error) {
	reopened, err := co.cases.ReadCase(ctx, msg.From)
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

// sendCorrections gives a relative the corrections of a case that concern it, up to the entry last. It reports whether
// it sent any. It does nothing if one of the two was never opened. It dates none of them before notBefore, so that a
// correction which a case has missed takes effect no earlier than its reopening or its deferred opening.
//
// It always starts with the first. A case ignores a correction that is older than one which it has taken, so a
// correction that was overtaken would be lost.
func (co *Relay) sendCorrections(
	ctx context.Context, from, to store.Key, last int64, notBefore time.Time,
) (sent bool, err error) {
	sender, err := co.cases.ReadCase(ctx, from)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	if _, err := co.cases.CaseRow(ctx, to); err != nil {
		return false, ignoreNotFound(err)
	}

	corrections, err := co.corrections(ctx, from, last)
	if err != nil {
		return false, err
	}
	if len(corrections) == 0 { // this spares the reads below
		return false, nil
	}

	recipientCorrections, err := co.corrections(ctx, to, math.MaxInt64)
	if err != nil {
		return false, err
	}
	private, err := store.PrivateOf(ctx, co.store, from.District, from.Case)
	if err != nil {
		return false, err
	}

	for _, correction := range corrections {
		for _, passed := range decider.PassOn(sender.Machine, sender.Case, &correction) {
			if passed.To.Case != to.Case.String() { // it is meant for another relative
				continue
			}

			// A child keeps what it has corrected itself since. A parent has nothing to keep, because it
			// cannot correct what a child has returned.
			if passed.To != sender.Case.Parent {
				passed.Data = slices.DeleteFunc(passed.Data, func(d journal.FieldValue) bool {
					return isCorrectedAfter(recipientCorrections, d.Name, correction.At)
				})
				passed.Documents = slices.DeleteFunc(passed.Documents, func(d journal.Document) bool {
					return isCorrectedAfter(recipientCorrections, d.Name, correction.At)
				})
			}

			cmd := &decider.Command{Event: journal.EventCorrect, Actor: journal.Engine, Passed: &passed}
			if err := co.cases.Send(ctx, to, cmd, calendar.Later(correction.At, notBefore), private); err != nil {
				return sent, err
			}
			sent = true
		}
	}
	return sent, nil
}

// corrections returns the Corrected entries of a case, up to the entry last.
func (co *Relay) corrections(ctx context.Context, k store.Key, last int64) (found []journal.Entry, err error) {
	_, err = txn.WalkJournal(ctx, co.store, k, last, func(e *journal.Entry) error {
		if e.Kind == journal.Corrected {
			found = append(found, *e)
		}
		return nil
	})
	return found, err
}

// isCorrectedAfter reports whether a case has itself corrected a value or a document after an instant.
func isCorrectedAfter(corrections []journal.Entry, name string, at time.Time) bool {
	return slices.ContainsFunc(corrections, func(e journal.Entry) bool {
		isFromRelative := e.Child.ID != ""
		if isFromRelative || !e.At.After(at) {
			return false
		}
		hasValue := slices.ContainsFunc(e.Data, func(d journal.FieldValue) bool { return d.Name == name })
		hasDocument := slices.ContainsFunc(e.Documents, func(d journal.Document) bool { return d.Name == name })
		return hasValue || hasDocument
	})
}

// isRequest reports whether a procedure is that of a request, which is derived from the one that asks.
func isRequest(name string) bool {
	_, child := procedure.SplitRequest(name)
	return child != ""
}
