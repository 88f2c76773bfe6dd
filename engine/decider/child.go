package decider

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// childID derives a child's id, so that a request delivered twice names one case. The id
// is a version 8 UUID: the first 16 bytes of the SHA-256 of "motcua-child-1", the
// parent's id, the child's name and the number of the requesting entry, each followed by a
// zero byte, with version and variant bits set.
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

// checkChildUnits checks the units that the command names for the children of the next state, and that it names
// those which a person has to choose.
func (d *decider) checkChildUnits(to *procedure.State, choice unitChoice) (refused error) {
	var opens []procedure.Child
	if to != nil { // a move that enters no state opens no children
		opens = to.Opens
	}

	// A unit for a child that the state does not declare is refused rather than silently ignored.
	for _, named := range choice.children {
		if !slices.ContainsFunc(opens, func(c procedure.Child) bool { return c.Name == named.Child }) {
			refused = joinRefusals(refused, d.refuseUnit(casefile.UnitPrefix+named.Child))
		}
	}

	// addressOf is called only for its refusal. A child that this move does not request needs no unit. requestSteps
	// checks the unit of a request for steps, which the desk may have to take over instead.
	for i := range opens {
		declared := &opens[i]
		isAsked, err := d.asks(declared, choice)
		if err != nil { // requestChildren reports a guard that fails
			continue
		}
		if isAsked && !declared.IsSteps() {
			_, _, err := d.addressOf(declared, choice)
			refused = joinRefusals(refused, err)
		}
	}
	return refused
}

// requestChildren adds to the draft the requests that the state makes, and recalls the open ones that they replace.
func (d *decider) requestChildren(entry *journal.Entry, to *procedure.State, choice unitChoice) error {
	for i := range to.Opens {
		declared := &to.Opens[i]
		// The steps of a state at another office have no condition, and the desk may have to act for that office.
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
		if !isAsked { // its condition is false, or the office has had the same question already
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

// newChildRequest returns the draft's request for a declared child.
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
	}

	// Officers who are barred from a confidential case are barred from its children in this district too.
	if !req.InOtherDistrict { // the ids of officers mean nothing in another district
		req.Excluded = d.c.ExcludedOfficers()
	}
	// Whoever asks for an opinion must not give it, so the child has to know who asked.
	if declared.IsOpinion() {
		req.Askers = d.askersOf(entry, declared.Name)
	}
	if err := d.resolveLimit(entry, declared, &req); err != nil {
		return journal.ChildRequest{}, err
	}
	// The office has no district to which the request could go, so the unit that holds this case acts for it.
	if district == "" {
		d.giveToDesk(&req, entry, journal.OfficeUnbound)
	}

	d.passToChild(&req, declared)
	return req, nil
}

// passToChild copies into a request the classes, values and documents that the child starts with.
func (d *decider) passToChild(req *journal.ChildRequest, declared *procedure.Child) {
	// An opinion or a run of steps chooses its limits by the classes of this case. A child that has a written procedure
	// records its own.
	if declared.IsRequest() {
		req.Classes = d.facts.Classes()
	}

	for _, pair := range declared.With {
		if fieldValue := d.facts.FieldValue(pair.From); fieldValue != nil {
			renamed := *fieldValue
			renamed.Name = pair.To
			req.Data = append(req.Data, renamed)
			continue
		}

		if document := d.facts.Document(pair.From); document != nil {
			req.Documents = append(req.Documents, journal.Document{Name: pair.To, Commitment: document.Commitment, Files: document.Files})
			continue
		}

		// The name "true" stands for that constant, unless the procedure has a field of that name.
		// Any other name is of something that the case has not received, and the child starts without it.
		if pair.From == procedure.PassesTrue && d.m.Field(pair.From) == nil {
			req.Data = append(req.Data, journal.FieldValue{Name: pair.To, Value: procedure.Value{Type: procedure.Boolean, Int: 1}})
		}
	}
}

// notifyChildren adds a notice for each open child of a case that ends.
func (d *env) notifyChildren(e *journal.Entry) {
	for i := range d.c.Children {
		if ch := &d.c.Children[i]; ch.Open() {
			e.Notices = append(e.Notices, journal.ChildNotice{ID: ch.ID, District: ch.District})
		}
	}
}

// ErrNotRelated means that a delivery names a case that is neither a child nor the
// parent of the case it was sent to.
var ErrNotRelated = errors.New("decider: the delivery is not from a child or the parent of this case")

// decideDelivery decides a delivery, which is a command by which the engine passes news between related cases.
// It returns done == false for any other command. A child's opening is decided like any other opening.
func (d *decider) decideDelivery(now time.Time) (done bool, err error) {
	// Deliveries skip authorisation, so no caller may pose as one. A caller's command has an id or a person as actor.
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
		// The scheduler sets Passed in each correction that it delivers. A command without it goes on as an ordinary
		// correction and is refused, because only an officer may ask for one.
		if d.cmd.Passed != nil {
			return true, d.takePassed(now)
		}
	case journal.EventExclude:
		if d.cmd.Actor == journal.Parent { // an exclusion from Engine must be refused
			return true, d.takeExclusion(now)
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

// childEnded records how a child ended and the values it returns.
func (d *decider) childEnded(now time.Time) error {
	end := d.cmd.End
	if end == nil || d.c.Child(end.Case) == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventChildEnded)
	}
	child := d.c.Child(end.Case)

	// The child's last ending may be recorded already, or a later reopening may have overtaken this delivery.
	isRepeated := !child.Open() || d.cmd.Sender.isBefore(child.Heard)
	// end.Event is set if the child ended because this case had recalled it. If the case is open and the request is
	// current all the same, a reopening has undone the recall, and the child is about to be reopened too.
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
	// The answer to a request of steps is a move, and its values reach the case only with that move; see offerAnswer.
	if child.IsSteps {
		d.recordAnswer(entry, child, end)
		return d.emit(entry)
	}
	// The asked district did not take the request, so the desk of this case may have to record the office's answer.
	if end.IsDeclined {
		if err := d.askDeskInstead(entry, child); err != nil {
			return err
		}
	}

	// The case keeps the reason for an opinion, because its officers may have no right to read the request itself.
	if _, opinion := procedure.SplitRequest(child.Procedure); opinion != "" {
		entry.Reason = end.Reason
	}
	entry.Data = appendRenamed(entry.Data, end.Data, returnedFields(d.m, child))

	// An answer does not count if a later request has replaced it, or if the child is set aside: the case has acted on
	// an earlier answer that was then undone, and no head has let it return. The values are then recorded but withheld
	// from the case, which takes them if it returns to a time when the request counted. In a ChildEnded entry,
	// WasActedOn is the mark for that. An answer to a replaced request needs no mark if it has no values to withhold.
	answersReplacedRequest := !d.c.IsCurrent(child) && len(entry.Data) > 0
	if child.IsSetAside() || answersReplacedRequest {
		entry.Child.WasActedOn = true
		return d.emit(entry)
	}

	// A returned value may be the date on which an "until" limit is due.
	if err := d.moveUntilDates(entry); err != nil {
		return err
	}
	return d.emit(entry)
}

// appendRenamed adds to a sorted list the values that pairs name, under their new names.
func appendRenamed(list, values []journal.FieldValue, pairs []procedure.Pair) []journal.FieldValue {
	for _, pair := range pairs {
		if found := journal.FindFieldValue(values, pair.From); found != nil {
			renamed := *found
			renamed.Name = pair.To
			list = casefile.Upsert(list, renamed.Name, renamed, casefile.NameOfFieldValue)
		}
	}
	return list
}

// returnedFields returns the fields that the procedure copies back from a child.
func returnedFields(m *procedure.Machine, ch *casefile.Child) []procedure.Pair {
	if ch.IsDropped {
		return nil
	}
	return declaration(m, ch).Returns
}

// declaration returns what the procedure says about a child. It is empty for an unknown one.
func declaration(m *procedure.Machine, ch *casefile.Child) *procedure.Child {
	if ch.IsAdvisory() && m.Advisory() != nil {
		return m.Advisory()
	}
	if state := m.State(ch.State); state != nil && ch.IsOpenedBy(state) {
		return state.Child(ch.Name)
	}

	// An opinion may be asked for in a state that does not open it. Its declarations differ only in their conditions.
	for _, state := range m.States {
		if declared := state.Child(ch.Name); declared != nil && declared.IsOpinion() {
			return declared
		}
	}
	return &procedure.Child{}
}

// parentEnded records in a child that its parent has ended or no longer needs it, and which move the child
// will take, at once or when it resumes.
func (d *decider) parentEnded(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventParentEnded)
	}
	// The child may have been told already, or the news of the parent's later reopening may have overtaken this
	// delivery.
	if d.c.Notified || d.cmd.Sender.isBefore(d.c.Fold.ParentHeard) {
		return nil
	}

	e := d.draft(now, journal.Notified)
	e.Event = journal.EventParentEnded
	e.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: d.cmd.Sender.Seq}
	if d.c.Ended() { // nothing is left to stop, but the record keeps a repeated delivery from acting after a reopening
		return d.emit(e)
	}

	// Compile allows a state at most one move for the parent. If it has none, the child continues on its own.
	for _, transition := range d.m.State(d.c.State).Transitions {
		if slices.Contains(transition.By, procedure.ByParent) {
			e.Child.Event = transition.Event
		}
	}
	return d.emit(e)
}

// childNotified records in the parent how a child reacted to its notice.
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
