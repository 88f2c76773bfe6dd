package scheduler

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// openChild opens a child that m requests, at the instant of the request. If the child's
// district ran no version that applied then, the child is opened at the first instant at
// which it does; until then the parent waits, because a missing child is no answer. A
// child whose opening is refused is reported to the parent as cancelled.
func (co *Courier) openChild(ctx context.Context, m *Message, req *casefile.ChildRequest) error {
	child, err := record.RelativeKey(m.From, req.District, req.ID)
	if err != nil {
		return err
	}
	if _, err = co.cases.CaseRow(ctx, child); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	at, err := co.acceptedFrom(ctx, m, req)
	if err != nil {
		return co.handleUnopenedChild(ctx, m, req, child, err)
	}
	if at.IsZero() {
		return co.deferChild(ctx, m, req)
	}
	if err := co.createChild(ctx, m.From, child, req, at); err != nil {
		return co.handleUnopenedChild(ctx, m, req, child, err)
	}
	return nil
}

// handleUnopenedChild handles the error err of opening a child. If the child can never be opened, it tells the parent
// that the child is cancelled.
func (co *Courier) handleUnopenedChild(ctx context.Context, m *Message, req *casefile.ChildRequest, child store.Key, err error) error {
	// The child may exist all the same: the result was lost, or another process opened it.
	if _, err := co.cases.CaseRow(ctx, child); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if _, refused := errors.AsType[*casefile.Refusal](err); !refused && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	co.log.WarnContext(ctx, "cannot open a child case",
		"district", m.From.District, "case", m.From.Case.String(), "child", req.Name, "reason", err)
	end := &casefile.ChildEnd{Case: req.ID, Outcome: procedure.Cancelled, At: m.Entry.At}
	return co.cases.Send(ctx, m.From, &casefile.Command{Event: casefile.EventChildEnded, Actor: casefile.Engine, End: end}, m.Entry.At, nil)
}

// createChild executes the opening of a child. A refusal is returned as the error.
func (co *Courier) createChild(ctx context.Context, parentKey, key store.Key, req *casefile.ChildRequest, at time.Time) error {
	parent, err := co.cases.ReadCase(ctx, parentKey)
	if err != nil {
		return err
	}
	private, err := co.store.Private(ctx, parentKey.District, parentKey.Case)
	if err != nil {
		return err
	}
	cmd := &casefile.Command{Event: casefile.EventOpen, Actor: casefile.Parent, Unit: req.Unit, Documents: req.Documents}
	for i := range req.Data {
		cmd.Inputs = append(cmd.Inputs, req.Data[i].Input())
	}
	child := &casefile.Case{
		ID: req.ID, District: req.District, Applicant: parent.Case.Applicant, Predecessor: casefile.Predecessor{Excluded: req.Excluded},
		Parent: casefile.CaseRef{Case: parent.Case.ID, District: parentKey.District},
	}
	if child.Askers, err = co.registers.AskersOf(ctx, parentKey.District, req, at); err != nil {
		return err
	}
	nth := slices.IndexFunc(parent.Case.Children, func(c casefile.Child) bool { return c.ID == req.ID }) + 1
	state, err := co.registers.Recent(ctx, parentKey.District)
	if err != nil {
		return err
	}
	number := parent.Number.Part(nth)
	if number.Count > 0 {
		number.Series += state.LossBefore(register.EndOfLog).ChildMark(parent.Case.Opened)
	}
	opening := txn.Request{Key: key, At: at, Open: child, Procedure: req.Procedure, Number: number}
	if isOpinion(req.Procedure) {
		opening.Version = parent.Case.Version
	}
	res, err := co.cases.Execute(ctx, opening, cmd, private)
	if err == nil && res.Refusal != nil {
		return res.Refusal
	}
	return err
}

// notifyChild tells a child that its parent has ended or was reopened. It does nothing if the child was
// never opened or has ended itself.
func (co *Courier) notifyChild(ctx context.Context, m *Message, notice *casefile.ChildNotice) error {
	cmd := &casefile.Command{Event: casefile.EventParentEnded, Actor: casefile.Parent, Sender: m.sender()}
	if notice.Reopens {
		cmd.Event = casefile.EventParentReopened
	}
	child, err := record.RelativeKey(m.From, notice.District, notice.ID)
	if err != nil {
		return ignoreNotFound(err)
	}
	if !notice.Reopens { // a child that has ended takes no corrections
		if _, err := co.sendCorrections(ctx, m.From, child, m.Entry.Seq, m.Entry.At); err != nil {
			return ignoreNotFound(err)
		}
	}
	return ignoreNotFound(co.cases.Send(ctx, child, cmd, m.Entry.At, nil))
}

// notifyParent tells the parent of m's case how the case ended, that it was reopened, or how it reacted to the
// parent's end. It reports whether there is such a parent to tell.
func (co *Courier) notifyParent(ctx context.Context, m *Message) (acted bool, err error) {
	loaded, err := co.cases.ReadCase(ctx, m.From)
	if err != nil || loaded.Case.Parent.Case == "" {
		return false, err
	}
	c, e := loaded.Case, &m.Entry
	parent, err := record.RelativeKey(m.From, c.Parent.District, c.Parent.Case)
	if err != nil {
		return false, err
	}
	cmd := &casefile.Command{Actor: casefile.Engine, Sender: m.sender()}
	var private []store.PrivateValue
	switch {
	case e.Kind == casefile.Reopened:
		cmd.Event = casefile.EventChildReopened
	case e.Kind == casefile.Moved && e.Seq != c.EndingSeq(): // it has been undone already
		return false, nil
	case e.Outcome != "":
		cmd.Event = casefile.EventChildEnded
		cmd.End = &casefile.ChildEnd{Case: c.ID, State: c.State, Outcome: c.Outcome, At: e.EffectiveAt(), Data: c.Data, IsSilent: e.IsSilence}
		if e.Kind == casefile.Moved && e.Actor == casefile.Parent {
			cmd.End.Event = e.Event
		}
		if private, err = co.store.Private(ctx, m.From.District, m.From.Case); err != nil {
			return false, err
		}
	default:
		cmd.Event = casefile.EventChildNotified
		cmd.Reply = &casefile.NoticeReply{Case: c.ID, Event: e.Child.Event}
	}
	return true, co.to(ctx, m, parent.District, func(ctx context.Context) error { return co.cases.Send(ctx, parent, cmd, e.At, private) })
}

// passOn gives the values that m corrects to the relatives that have the wrong ones, and reports
// whether there are any. A child that was never opened is skipped.
func (co *Courier) passOn(ctx context.Context, m *Message) (acted bool, err error) {
	loaded, err := co.cases.ReadCase(ctx, m.From)
	if err != nil {
		return false, err
	}
	for _, p := range casefile.PassOn(loaded.Machine, loaded.Case, &m.Entry) {
		to, err := record.RelativeKey(m.From, p.To.District, p.To.Case)
		if err != nil {
			return acted, err
		}
		err = co.to(ctx, m, to.District, func(ctx context.Context) error {
			_, err := co.sendCorrections(ctx, m.From, to, m.Entry.Seq, m.Entry.At)
			return err
		})
		if err != nil {
			return acted, err
		}
		acted = true
	}
	return acted, nil
}

// PassExclusion closes the descendants of a case to the officer whom its entry e excludes, and reports whether it has
// children. In another district the same id is somebody else's. A child that is requested later takes the exclusion
// from its request. A child that fails holds up no other. Repeating it changes nothing.
func (co *Courier) PassExclusion(ctx context.Context, from store.Key, e *casefile.Entry) (acted bool, err error) {
	own, err := co.cases.ReadCase(ctx, from)
	if err != nil {
		return false, err
	}
	var errs []error
	for _, ch := range own.Case.Children {
		to, err := record.RelativeKey(from, ch.District, ch.ID)
		if err != nil {
			errs = append(errs, ignoreNotFound(err))
			continue
		}
		if to.District == from.District {
			acted = true
			errs = append(errs, co.excludeFromChild(ctx, to, e))
		}
	}
	return acted, errors.Join(errs...)
}

// excludeFromChild excludes the officer of e from a child and from its descendants, even if the write to the child
// fails. It does nothing if the child was never opened.
func (co *Courier) excludeFromChild(ctx context.Context, child store.Key, e *casefile.Entry) error {
	cmd := &casefile.Command{Event: casefile.EventExclude, Actor: casefile.Parent, Officer: e.Officer}
	sendErr := co.cases.Send(ctx, child, cmd, e.At, nil)
	_, passErr := co.PassExclusion(ctx, child, e)
	return errors.Join(ignoreNotFound(sendErr), ignoreNotFound(passErr))
}

// catchUp gives the case that m reopens the corrections of its relatives, which it did not take while it had ended.
// It reports whether there are any.
func (co *Courier) catchUp(ctx context.Context, m *Message) (acted bool, err error) {
	own, err := co.cases.ReadCase(ctx, m.From)
	if err != nil {
		return false, err
	}
	for _, ref := range own.Case.Relatives() {
		from, err := record.RelativeKey(m.From, ref.District, ref.Case)
		if err != nil {
			return acted, err
		}
		err = co.to(ctx, m, from.District, func(ctx context.Context) error {
			sent, err := co.sendCorrections(ctx, from, m.From, math.MaxInt64, m.Entry.At)
			acted = acted || sent
			return err
		})
		if err != nil {
			return acted, err
		}
	}
	return acted, nil
}

// sendCorrections gives a relative the corrections of a case up to the entry last, none of them before the instant
// notBefore, and reports whether there are any. It does nothing if one of the two is a child that was never opened.
//
// It always starts with the first. A case ignores a correction that is older than one which it has taken, so a
// correction that was overtaken would be lost.
func (co *Courier) sendCorrections(ctx context.Context, from, to store.Key, last int64, notBefore time.Time) (sent bool, err error) {
	sender, err := co.cases.ReadCase(ctx, from)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	if _, err := co.cases.CaseRow(ctx, to); err != nil {
		return false, ignoreNotFound(err)
	}
	corrections, err := co.corrections(ctx, from, last)
	if err != nil || len(corrections) == 0 {
		return false, err
	}
	own, err := co.corrections(ctx, to, math.MaxInt64)
	if err != nil {
		return false, err
	}
	private, err := co.store.Private(ctx, from.District, from.Case)
	if err != nil {
		return false, err
	}
	for _, e := range corrections {
		for _, p := range casefile.PassOn(sender.Machine, sender.Case, &e) {
			if p.To.Case != to.Case.String() {
				continue
			}
			if p.To != sender.Case.Parent { // a parent cannot correct what a child has returned
				p.Data = slices.DeleteFunc(p.Data, func(d casefile.Datum) bool { return isCorrectedAfter(own, d.Name, e.At) })
				p.Documents = slices.DeleteFunc(p.Documents, func(d casefile.Document) bool { return isCorrectedAfter(own, d.Name, e.At) })
			}
			cmd := &casefile.Command{Event: casefile.EventCorrect, Actor: casefile.Engine, Passed: &p}
			if err := co.cases.Send(ctx, to, cmd, calendar.Later(e.At, notBefore), private); err != nil {
				return sent, err
			}
			sent = true
		}
	}
	return sent, nil
}

// corrections returns the Corrected entries of a case, up to the entry last.
func (co *Courier) corrections(ctx context.Context, k store.Key, last int64) (found []casefile.Entry, err error) {
	_, err = txn.WalkJournal(ctx, co.store, k, last, func(e *casefile.Entry) error {
		if e.Kind == casefile.Corrected {
			found = append(found, *e)
		}
		return nil
	})
	return found, err
}

// isCorrectedAfter reports whether a case has itself corrected a value or a document after an instant.
func isCorrectedAfter(corrections []casefile.Entry, name string, at time.Time) bool {
	return slices.ContainsFunc(corrections, func(e casefile.Entry) bool {
		return e.Child.ID == "" && e.At.After(at) &&
			(slices.ContainsFunc(e.Data, func(d casefile.Datum) bool { return d.Name == name }) ||
				slices.ContainsFunc(e.Documents, func(d casefile.Document) bool { return d.Name == name }))
	})
}

// isOpinion reports whether a procedure is derived from an opinion.
func isOpinion(name string) bool {
	_, child := procedure.SplitOpinion(name)
	return child != ""
}
