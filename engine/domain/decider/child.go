package decider

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// childID returns the ID for a child case that a parent case asks to open. parent is the parent's ID, name identifies
// that request, and seq is the sequence number of the parent's entry that makes it. The ID is deterministic, so a
// request that is delivered twice opens only one case.
//
// The ID is a version 8 UUID: the first 16 bytes of a SHA-256 hash, with the version and variant bits set. The hash
// covers "motcua-child-1", parent, name and seq in decimal, each followed by a zero byte.
func childID(parent, name string, seq int64) string {
	var text []byte
	for _, part := range [...]string{"motcua-child-1", parent, name, strconv.FormatInt(seq, 10)} {
		text = append(text, part...)
		text = append(text, 0)
	}

	sum := sha256.Sum256(text)
	sum[6] = sum[6]&0x0f | 0x80 // version 8
	sum[8] = sum[8]&0x3f | 0x80 // the variant of RFC 9562

	id := make([]byte, 0, 36)
	for i, part := range [...][]byte{sum[0:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16]} {
		if i > 0 {
			id = append(id, '-')
		}
		id = hex.AppendEncode(id, part)
	}
	return string(id)
}

// checkChildUnits validates the units that the command has chosen for new child cases. A child case asks another office
// for an opinion or for other work, and is opened when the case enters the destination state. The command is refused if
// it names an invalid unit, or omits a unit that the actor has to choose.
func (d *decider) checkChildUnits(to *procedure.State, choice unitChoice) (refused error) {
	var opens []*procedure.Child
	if to != nil { // nil if the transition stays in its state, and so opens no children
		opens = slices.Collect(d.facts.Opens(to))
	}

	// Refuse a unit for a child that the state does not declare, rather than silently ignore it.
	for _, named := range choice.children {
		if !slices.ContainsFunc(opens, func(c *procedure.Child) bool { return c.Name == named.Child }) {
			refused = joinRefusals(refused, d.refuseUnit(casefile.UnitPrefix+named.Child))
		}
	}

	// Check the unit of each child case that will be opened; addressOf fails if the unit is invalid. Skip children in
	// which another office carries out steps of this procedure. They are not always opened, so requestSteps checks
	// their units instead.
	for _, declared := range opens {
		isAsked, err := d.asks(declared, choice)
		if err != nil { // requestChildren reports a condition that cannot be evaluated
			continue
		}
		if isAsked && !declared.IsSteps() {
			_, _, err := d.addressOf(declared, choice)
			refused = joinRefusals(refused, err)
		}
	}
	return refused
}

// requestChildren requests the child cases that a state opens when the case enters it, and records the requests in the
// given journal entry. A child case asks another office for an opinion or for other work. If an earlier request for the
// same child is still open, it is cancelled. choice holds any units that the command chose for the children.
func (d *decider) requestChildren(entry *journal.Entry, to *procedure.State, choice unitChoice) error {
	for declared := range d.facts.Opens(to) {
		// This child asks another office to do the state's work. It has no condition, and requestSteps decides whether
		// it can be sent.
		if declared.IsSteps() {
			if err := d.requestSteps(entry, to, choice); err != nil {
				return err
			}
			continue
		}

		isAsked, err := d.asks(declared, choice)
		if err != nil {
			return d.refuseFailedGuard(err)
		}
		if !isAsked { // the condition is false, or the office has already been asked the same question
			continue
		}

		req, err := d.newChildRequest(entry, declared, choice)
		if err != nil {
			return err
		}
		entry.ChildRequests = append(entry.ChildRequests, req)
		d.recallReplaced(entry, declared.Name)
	}
	return nil
}

// newChildRequest builds the request that opens a child case for another office. It works out the child's ID, district,
// unit, time limit and initial data from the procedure's declaration of the child. If the current command selects a
// unit for the child, choice holds that unit.
//
// The caller must add the result to the given journal entry.
func (d *decider) newChildRequest(
	entry *journal.Entry, declared *procedure.Child, choice unitChoice,
) (journal.ChildRequest, error) {
	district, unit, err := d.addressOf(declared, choice)
	if err != nil {
		return journal.ChildRequest{}, err
	}
	req := journal.ChildRequest{
		ID:              childID(d.c.ID, declared.Name, entry.Seq),
		Name:            declared.Name,
		Procedure:       declared.Procedure,
		District:        district,
		InOtherDistrict: district != d.c.District,
		Unit:            unit,
		IsSteps:         declared.IsSteps(),
		ForEach:         declared.ForEach,
	}

	// Officers who are barred from a confidential case are barred from its children in this district too.
	if !req.InOtherDistrict { // officer IDs mean nothing in another district
		req.Excluded = d.c.ExcludedOfficers()
	}
	// Whoever asks for an opinion must not give it, so record who asked.
	if declared.IsOpinion() {
		req.Askers = d.askersOf(entry, declared.Name)
	}
	if err := d.resolveLimit(entry, declared, &req); err != nil {
		return journal.ChildRequest{}, err
	}
	// The office is outside the system, so this case's own unit must enter the office's answer.
	if district == "" {
		d.giveToDesk(&req, entry, journal.OfficeUnbound)
	}

	d.passToChild(&req, declared)
	return req, nil
}

// passToChild copies into req the field values and documents with which a child case starts. The With list in the
// child's declaration says what to copy, and what each item is called in the child.
func (d *decider) passToChild(req *journal.ChildRequest, declared *procedure.Child) {
	// A child without a procedure of its own, such as a request for an opinion, has time limits that depend on the
	// categories of the parent's district (for example, "remote"). Pass those on. Any other child records its own
	// categories.
	if declared.IsRequest() {
		req.Classes = d.facts.Classes()
	}

	if declared.IsFollowUp() {
		req.Data = d.removedItem(declared)
	}

	for _, pair := range declared.With {
		if values := d.facts.Values(pair.From); values != nil {
			req.Data = appendRenamed(req.Data, values, []procedure.Pair{pair})
			continue
		}

		if document := d.facts.Document(pair.From); document != nil {
			req.Documents = append(req.Documents, journal.Document{
				Name: pair.To, Commitment: document.Commitment, Files: document.Files,
			})
			continue
		}

		// The name "true" stands for the boolean constant, unless the procedure has a field of that name. Any other
		// name refers to something that the case has not received, so the child starts without it.
		if pair.From == procedure.PassesTrue && d.m.Field(pair.From) == nil {
			req.Data = append(req.Data, journal.FieldValue{
				Name: pair.To, Value: procedure.Value{Type: procedure.Boolean, Int: 1},
			})
		}
	}
}

// notifyChildren tells each open child case that its parent has ended, by adding notices to e, the journal entry that
// ends the parent.
func (d *env) notifyChildren(e *journal.Entry) {
	for i := range d.c.Children {
		if ch := &d.c.Children[i]; ch.Open() {
			e.Notices = append(e.Notices, journal.ChildNotice{ID: ch.ID, District: ch.District})
		}
	}
}

// ErrNotRelated means that a case received a message from a supposed parent or child case, but has no such parent or
// child.
var ErrNotRelated = errors.New("decider: the delivery is not from a child or the parent of this case")

// decideDelivery handles the command if it is a delivery: a message that the engine itself sends to a case, such as
// "your child case has ended". It returns false for any other command, which the caller must then handle.
//
// An opening or a reopening counts as a delivery only as part of a transfer between districts. In particular, opening a
// child case is left to the caller.
func (d *decider) decideDelivery(now time.Time) (done bool, err error) {
	// Deliveries skip authorisation, so they must be told apart from outside commands. An outside command has an ID, or
	// has a person as its actor.
	if d.cmd.ID != "" || journal.IsPerson(d.cmd.Actor) {
		return false, nil
	}

	switch d.cmd.Event {
	case journal.EventOpen:
		if !d.c.Started() && d.c.Predecessor.Outcome == procedure.Transferred {
			return true, d.openSuccessor(now)
		}
	case journal.EventReopen:
		if d.cmd.Sender.Seq > 0 {
			return true, d.undoTransfer(now)
		}
	case journal.EventFlag:
		return true, d.flag(now)
	case journal.EventErase:
		return true, d.propagateErase(now)
	case journal.EventCorrect:
		// cmd.Passed holds corrected values that a parent or child case passes on, and the scheduler always sets it.
		// Without it, the command is handled as an ordinary correction and refused, because only an officer may request
		// a correction.
		if d.cmd.Passed != nil {
			return true, d.applyPassedCorrection(now)
		}
	case journal.EventExclude:
		// This event bars an officer from all access to a confidential case. It is a delivery if the parent case sends
		// it.
		if d.cmd.Actor == journal.Parent {
			return true, d.takeExclusion(now)
		}
		// An audit replays the exclusion of a named officer apart from the command that named them.
		if d.cmd.Actor == journal.Engine && d.m.Confidential && d.rules().ExcludesNamedOfficers() {
			return true, d.bar(now, journal.Engine, d.cmd.Officer)
		}
	case journal.EventChildEnded:
		return true, d.childEnded(now)
	case journal.EventParentEnded:
		return true, d.parentEnded(now)
	case journal.EventParentSuspended, journal.EventParentResumed, journal.EventParentExtended:
		return true, d.followParent(now)
	case journal.EventChildReopened:
		return true, d.childReopened(now)
	case journal.EventParentReopened:
		return true, d.parentReopened(now)
	case journal.EventChildNotified:
		return true, d.childNotified(now)
	}
	return false, nil
}

// childEnded handles the engine's message that a child case, such as a request for another office's opinion, has ended.
// It writes an entry in the parent with the child's outcome and the values that the child returns. It ignores a
// repeated or outdated message.
func (d *decider) childEnded(now time.Time) error {
	end := d.cmd.End
	if end == nil || d.c.Child(end.Case) == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventChildEnded)
	}
	child := d.c.Child(end.Case)

	// The ending may be recorded already, or the message that the child was reopened may have arrived before this one.
	isRepeated := !child.Open() || d.cmd.Sender.isOutdated(child.Heard)
	// end.Event is set if the child ended because this case told it to stop. But if this case is open and still wants
	// the answer, it must have been reopened since. The child is then about to be reopened too, so ignore its ending.
	isRecallUndone := end.Event != "" && !d.c.Ended() && d.c.IsCurrent(child)
	if isRepeated || isRecallUndone {
		return nil
	}

	entry := d.draft(now, journal.ChildEnded)
	entry.Event = journal.EventChildEnded
	entry.Child = journal.RelativeEvent{
		ID:      child.ID,
		State:   end.State,
		Outcome: end.Outcome,
		EndedAt: end.At,
		Event:   end.Event,
		Seq:     d.cmd.Sender.Seq,
	}
	entry.Child.IsDeclined = end.IsDeclined
	entry.Child.Followed = end.Followed
	entry.Child.IsCrossed = d.isCrossed(child, end)
	entry.IsSilence = end.IsSilent
	// A follow-up goes to the unit that objected, and the audit checks that no other unit of this district has overruled
	// it. Which of its units agrees is another district's own affair.
	agreesAtHome := end.Outcome == procedure.Done && child.District == d.c.District
	if child.ForEach != "" && child.Unit == "" && (end.Outcome == procedure.Refused || agreesAtHome) {
		entry.Child.Unit = end.Unit
	}
	// If the child's office did the work of one of this case's states, it answers by choosing this case's next
	// transition. Its values reach this case only with that transition; see offerAnswer.
	if child.IsSteps {
		d.recordAnswer(entry, child, end)
		return d.emit(entry)
	}
	// The request went to an office in another district, and that district declined it. This case's own unit may then
	// have to enter the office's answer on its behalf.
	if end.IsDeclined {
		if err := d.askDeskInstead(entry, child); err != nil {
			return err
		}
	}

	// Copy the reason for an opinion, because this case's officers may have no right to read the child case.
	if _, opinion := procedure.SplitRequest(child.Procedure); opinion != "" {
		entry.Reason = end.Reason
	}
	entry.Data = appendRenamed(entry.Data, end.Data, returnedFields(d.m, child))
	d.takeBackOldAnswer(entry, child)

	// The answer does not count if a later request has replaced this one. Nor does it count if the child was reopened
	// after this case had acted on its first answer (IsSetAside).
	//
	// Set WasActedOn, so that the answer's values are recorded but not applied. They take effect only if the case is
	// later rolled back to a point at which the request counted.
	answersReplacedRequest := !d.c.IsCurrent(child) && len(entry.Data) > 0
	if child.IsSetAside() || answersReplacedRequest {
		entry.Child.WasActedOn = true
		return d.emit(entry)
	}

	d.computeDelivered(entry)

	// A time limit may run until the date in a field that the child has just returned, so update such due dates.
	if err := d.moveUntilDates(entry); err != nil {
		return err
	}
	return d.emit(entry)
}

// appendRenamed copies field values between a parent case and a child case, which may use different field names. For
// each pair, it finds pair.From in values and stores it in list as pair.To, replacing any value of that name. Missing
// values are skipped. list must be sorted by name, and so is the result.
func appendRenamed(list, values []journal.FieldValue, pairs []procedure.Pair) []journal.FieldValue {
	for _, pair := range pairs {
		for _, value := range values {
			if name, isCopied := pair.Rename(value.Name); isCopied {
				value.Name = name
				value.Source = "" // the other case has not computed the value
				list = casefile.Upsert(list, name, value, casefile.NameOfFieldValue)
			}
		}
	}
	return list
}

// returnedFields returns the fields that procedure m copies from the child case ch to its parent, as pairs of the
// child's and the parent's field names. It returns nil if the transition that requested ch was undone.
func returnedFields(m *procedure.Machine, ch *casefile.Child) []procedure.Pair {
	if ch.IsDropped() {
		return nil
	}
	return ch.Declaration(m).Returns
}

// parentEnded handles the engine's message to a child case that its parent has ended or no longer needs it. It writes
// an entry that names the transition which the child will make in response, either at once or when its suspension ends.
// It ignores a repeated or outdated message.
func (d *decider) parentEnded(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventParentEnded)
	}
	// The child may have been notified already, or the message that the parent was reopened may have arrived before
	// this one.
	if d.c.Notified || d.cmd.Sender.isOutdated(d.c.Fold.ParentHeard) {
		return nil
	}

	e := d.draft(now, journal.Notified)
	e.Event = journal.EventParentEnded
	e.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: d.cmd.Sender.Seq}
	// An ended case has nothing to stop, but record the message so that a duplicate has no effect if the case is
	// reopened.
	if d.c.Ended() {
		return d.emit(e)
	}

	// A compiled procedure has at most one transition per state that the parent can trigger. If there is none, the
	// child continues on its own.
	for _, transition := range d.m.State(d.c.State).Transitions {
		if slices.Contains(transition.By, procedure.ByParent) {
			e.Child.Event = transition.Event
		}
	}
	return d.emit(e)
}

// childNotified handles a child case's reply to the notice that its parent has ended or no longer needs it. It writes
// an entry in the parent which says what transition, if any, the child makes in response. Only the child's first reply
// is recorded.
func (d *decider) childNotified(now time.Time) error {
	reply := d.cmd.Reply
	if reply == nil || d.c.Child(reply.Case) == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventChildNotified)
	}
	if d.c.Child(reply.Case).Replied {
		return nil
	}

	e := d.draft(now, journal.Notified)
	e.Event = journal.EventChildNotified
	e.Child = journal.RelativeEvent{ID: reply.Case, Event: reply.Event}
	return d.emit(e)
}
