package casefile

import (
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// builtin decides a command that no file declares. All are self-moves: they
// touch no clock, but a resumption lets them run on.
func (d *decider) builtin(now time.Time) error {
	d.plan = plan{}
	if d.cmd.Event == EventErase {
		return d.erase(now)
	}
	who, err := d.mayBuiltin(now)
	if err != nil {
		return err
	}
	if err := d.receiver(now); err != nil {
		return err
	}
	e := d.draft(now, Noted)
	d.sign(e, who)
	if err := d.remark(e); err != nil {
		d.drop()
		return err
	}
	switch d.cmd.Event {
	case EventClaim:
		e.Kind, e.Holder.Officer = Claimed, e.Actor
		if who != "" {
			e.Holder.Officer = who
		}
	case EventRelease:
		e.Kind, e.Holder.Officer = Released, ""
	case EventAssign:
		e.Kind, e.Holder.Officer = Assigned, d.cmd.Officer
	case EventForward:
		e.Kind, e.Holder = Forwarded, d.plan.holder
		e.Handover = d.handover(e.Holder.Unit, false)
	case EventAnswer:
		e.Kind, e.Question = Answered, d.cmd.Question.clone()
	case EventHandBack:
		e.Kind = HandedBack
		if err := d.goBackToWaiting(e); err != nil {
			d.drop()
			return err
		}
	case EventTakeBack:
		return d.revoke(e)
	case EventResume:
		e.Kind = Resumed
		if err := d.resume(e); err != nil {
			d.drop()
			return err
		}
		return nil
	}
	return d.commit(e)
}

// mayBuiltin checks that the actor may give the command as the case is held
// now; it returns for whom they act.
func (d *decider) mayBuiltin(now time.Time) (string, error) {
	h := d.c.Holder
	switch d.cmd.Event {
	case EventClaim:
		if h.Officer != "" {
			return "", d.refuseNaming(CodeNotYours, wordsClaimed(h.Officer))
		}
		return d.entitled(byHolder, now)
	case EventRelease:
		if h.Officer == "" {
			return "", d.refuse(CodeNoSuchMove, wordsUnclaimed)
		}
		return d.acting(now, func(p string) bool { return p == h.Officer || d.heads(now)(p) }, byHolder)
	case EventAssign:
		who, err := d.acting(now, d.heads(now), byHolder)
		if err != nil {
			err = d.refuse(CodeNotYours, wordsHeadOnly)
		}
		return who, err
	case EventForward, EventHandBack:
		return d.entitled(byHolder, now)
	case EventResume:
		return d.entitled(d.m.State(d.c.State).Move(d.c.Suspension.Event).By, now)
	case EventErase:
		if who, err := d.acting(now, d.headed, byHolder); err == nil {
			return who, nil
		}
		return "", d.refuse(CodeNotYours, wordsErase)
	case EventTakeBack:
		return d.maker()
	case EventAnswer:
		if q := d.cmd.Question; q == nil || len(q.Parties) == 0 {
			return "", d.refuse(CodeNoFinding, wordsNoFinding)
		}
		who, err := d.acting(now, d.concerned, byHolder)
		if err != nil {
			err = d.refuse(CodeNotYours, wordsConcerned)
		}
		return who, err
	}
	who, err := d.acting(now, d.mayNote, byAnyone)
	if err != nil {
		err = d.refuse(CodeNotYours, wordsNoteBy)
	}
	return who, err
}

// By lists of built-in commands, for the checks and the words of a refusal.
var (
	byHolder = []string{procedure.ByHolder}
	byAnyone = []string{procedure.ByApplicant}
)

// heads tells who may hand out the work of the holding unit at an instant.
func (d *decider) heads(now time.Time) func(officer string) bool {
	return func(officer string) bool { return d.view.MayAssign(officer, d.c.Holder.Unit, now) }
}

// mayNote reports whether a person is the applicant or has a role of the
// procedure.
func (d *decider) mayNote(person string) bool {
	if person == Applicant || person == Parent {
		return person == Applicant
	}
	for i := range d.m.Roles {
		if d.inRole(person, d.m.Roles[i].Name) {
			return true
		}
	}
	return false
}

// receiver checks who an assign or a forward names: an officer of the holding
// unit in its role; another unit, bound to the owner role or to one in
// forward_to.
func (d *decider) receiver(now time.Time) error {
	h := d.c.Holder
	switch d.cmd.Event {
	case EventAssign:
		if d.cmd.Officer == "" || !d.view.HasRole(d.cmd.Officer, h.Unit, h.Role) {
			return d.refuseNaming(CodeNeeds, wordsAssignee(d.office(h.Unit), d.m.Role(h.Role).Title, d.present(now)), "officer")
		}
		if back := BackAtWork(d.view, d.cal, d.cmd.Officer, now); !back.IsZero() {
			there := d.present(now)
			return d.refuseNaming(CodeAway, wordsAway(d.cmd.Officer, d.cal.Local(back), there), there...)
		}
	case EventForward:
		state, unit := d.m.State(d.c.State), d.cmd.Unit
		for _, role := range append([]string{state.Owner}, state.ForwardTo...) {
			if unit != "" && unit != h.Unit && slices.Contains(d.view.BoundUnits(d.m.Name, role), unit) {
				d.plan.holder = Holder{Unit: unit, Role: role}
				return nil
			}
		}
		allowed := receivers(d.m, d.view, state, d.c)
		if len(allowed) == 0 {
			return d.refuse(CodeNoSuchMove, wordsNoReceiver)
		}
		return d.refuse(CodeNameTheUnit, wordsForward(d.office(unit)), allowed...)
	}
	return nil
}

// present are those who could take the case in the holding unit and are there.
func (d *decider) present(now time.Time) []string {
	return slices.DeleteFunc(d.view.OfficersInRole(d.c.Holder.Unit, d.c.Holder.Role), func(officer string) bool {
		return !d.view.AwayUntil(officer, now).IsZero()
	})
}

// receivers are the units to which the holder may forward.
func receivers(m *procedure.Machine, org *organisation.View, state *procedure.State, c *Case) []string {
	var units []string
	for _, role := range append([]string{state.Owner}, state.ForwardTo...) {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if unit != c.Holder.Unit && !slices.Contains(units, unit) {
				units = append(units, unit)
			}
		}
	}
	return units
}

// remark takes the reason of a built-in command, which a forward and a note
// must have; it carries nothing else, but a paper handed back is named.
func (d *decider) remark(e *Entry) error {
	if err := d.bring(e); err != nil {
		return err
	}
	for _, name := range d.brought(e) {
		if name != procedure.NeedReason && (name != procedure.NeedLacks || d.cmd.Event != EventHandBack) {
			return d.refuse(CodeNeeds, wordsNotNeeded(d.called(name)), name)
		}
	}
	if len(d.cmd.Amounts) > 0 {
		return d.refuse(CodeClock, wordsAmount(d.called(d.cmd.Amounts[0].Clock), nil), d.cmd.Amounts[0].Clock)
	}
	return d.required(builtinNeeds(d.cmd.Event))
}

// TakeBackWithin is how long after a move whoever made it may take it back, the last
// instant included.
const TakeBackWithin = 10 * time.Minute

// ErrNeedsJournal says that a case was read from its bytes, which do not tell how it stood before
// its last move. Fold it from its journal to take that back, or to ask for [Forms].
var ErrNeedsJournal = errors.New("casefile: how the case stood before its last move shows in its journal only")

// lastMove is what a person did last, as long as nobody has acted since. The zero
// lastMove is none.
type lastMove struct {
	seq   int64
	at    time.Time
	by    string
	whom  string // for whom, as in Entry.For
	final bool   // others rely on it
	// before is the case before it, unless it is final. The bytes of a case do not hold it,
	// as few moves are taken back: who needs it folds the journal.
	before *Case
}

// keepMove remembers the move that an entry records, with the case as it stands before
// it. Time alone changes nothing about it; any other entry makes it final.
func (c *Case) keepMove(e *Entry) {
	if e.Kind == Warned || e.Kind == Expired || e.Kind == TargetMissed {
		return
	}
	before := c.memory.done.before
	c.memory.done = lastMove{} // what is kept has no last move itself
	before = before.keep(nil)
	if e.isMove() && isPerson(e.Actor) {
		final := e.isBinding()
		if !final {
			before = before.keep(c)
		}
		c.memory.done = lastMove{seq: e.Seq, at: e.At, by: e.Actor, whom: e.For, final: final}
	}
	c.memory.done.before = before
}

// keep makes c equal to o and returns it. Both may be nil; a case that is not started, but
// has memory to be used again, stands for none.
func (c *Case) keep(o *Case) *Case {
	switch {
	case o != nil && o.Started():
		if c == nil {
			c = new(Case)
		}
		c.copy(o)
	case c != nil:
		c.Seq = 0
	}
	return c
}

// isMove reports whether the entry is a move of the procedure or a forward.
func (e *Entry) isMove() bool {
	return e.Kind == Moved || e.Kind == Stayed || e.Kind == Suspended || e.Kind == Forwarded
}

// isBinding reports whether others rely on the entry from the instant it was made: it issued a
// paper, ordered a child, or ended the case.
func (e *Entry) isBinding() bool {
	return len(e.Issued) > 0 || len(e.ChildRequests) > 0 || e.Outcome != ""
}

// takeBack puts the case where it stood before its last move.
func (c *Case) takeBack(e *Entry) {
	c.copy(c.memory.done.before.Clone()) // it lies in the memory of c
	c.Holder, c.Seq, c.At = e.Holder, e.Seq, e.At
	c.remember(e)
}

// mayTakeBack reports whether the last move can be taken back at an instant, whoever asks.
func (c *Case) mayTakeBack(now time.Time) bool {
	return c.memory.done.seq > 0 && !c.memory.done.final && !now.After(c.memory.done.at.Add(TakeBackWithin))
}

// revocable says why the last move is final, nil if it can be taken back at now.
func (d *decider) revocable(now time.Time) error {
	l := &d.c.memory.done
	switch {
	case l.seq == 0:
		return d.refuse(CodeFinal, wordsNoLastMove)
	case l.final:
		return d.refuse(CodeFinal, wordsBinding)
	case !d.c.mayTakeBack(now):
		return d.refuse(CodeFinal, wordsTooLate)
	}
	if l.before == nil || !l.before.Started() {
		return ErrNeedsJournal
	}
	here := d.c
	d.c = l.before
	d.see(nil, "", d.c.At)
	missed, err := d.next(false)
	d.look(now)
	reorganised := d.heir() != d.c.Holder
	d.c = here
	if reorganised {
		return d.refuse(CodeFinal, wordsReorganised)
	}
	if err != nil || missed.rank == rankNone || missed.at.After(now) {
		return err
	}
	return d.refuse(CodeFinal, wordsRanOut(d.cal.Local(missed.at.Add(-calendar.Tick))))
}

// maker checks that the actor made the last move, and returns for whom.
func (d *decider) maker() (string, error) {
	l := &d.c.memory.done
	if d.cmd.Actor != l.by || d.cmd.For != "" && d.cmd.For != l.whom {
		return "", d.refuseNaming(CodeNotYours, wordsMaker(l.by))
	}
	if l.by != Applicant && !d.view.IsServing(l.by) {
		return "", d.refuseNaming(CodeNotYours, wordsNotServing(l.by))
	}
	if then := d.org.At(l.at); lostARole(then, d.view, l.by) || lostARole(then, d.view, l.whom) {
		return "", d.refuse(CodeFinal, wordsReorganised)
	}
	return l.whom, nil
}

// lostARole reports whether somebody had a role then that they lack now.
func lostARole(then, now *organisation.View, person string) bool {
	for _, u := range then.Units() {
		for _, o := range u.Officers {
			if o.ID == person && slices.ContainsFunc(o.Roles, func(role string) bool { return !now.HasRole(person, u.ID, role) }) {
				return true
			}
		}
	}
	return false
}

// revoke finishes the draft that takes the last move back.
func (d *decider) revoke(e *Entry) error {
	was := d.c.memory.done.before
	e.Kind, e.TakesBack, e.Wait = TakenBack, d.c.memory.done.seq, was.Wait
	e.Holder = d.placed(was.Holder)
	if was.State != d.c.State {
		e.To = was.State
	}
	return d.commit(e)
}

// WithoutTakenBack leaves out of a journal the moves that were taken back, with all that followed
// from them, and the taking back itself. What is left has gaps in its numbers.
func WithoutTakenBack(entries []Entry) []Entry {
	var left []Entry
	for _, e := range entries {
		if e.Kind != TakenBack {
			left = append(left, e)
			continue
		}
		for n := len(left); n > 0 && left[n-1].Seq >= e.TakesBack; n = len(left) {
			left = left[:n-1]
		}
	}
	return left
}

var (
	wordsConcerned = text("chỉ công chức liên quan đến dấu hiệu này, hoặc người đứng đầu đơn vị liên quan, được trả lời", "only an officer whom the finding concerns, or the head of a unit that it concerns, may answer it")
	wordsNoFinding = text("hồ sơ này không có dấu hiệu ấy, hoặc dấu hiệu ấy không còn nữa", "the case has no such finding, or has it no more")
)

// Question is a finding, put to those whom it concerns. Cites are the entries that
// prove it, by sequence.
type Question struct {
	Indicator string
	Cites     []int64
	// Parties are the units that may answer and, where it is known, their officers.
	Parties []Holder
}

func (q *Question) clone() *Question {
	return &Question{Indicator: q.Indicator, Cites: slices.Clone(q.Cites), Parties: slices.Clone(q.Parties)}
}

// concerned reports whether a person may answer for themselves, or for a unit that they
// head.
func (d *decider) concerned(person string) bool {
	return d.view.IsServing(person) && slices.ContainsFunc(d.cmd.Question.Parties, func(h Holder) bool {
		return h.Officer == person || d.view.Leads(person, h.Unit)
	})
}

// MayAnswer reports whether a person may answer a question, in their own right or for whom
// they stand in for, who is as in Command.For.
func MayAnswer(m *procedure.Machine, org *organisation.Timeline, c *Case, q *Question, person, whom string, now time.Time) bool {
	d := decider{m: m, org: org, c: c, cmd: &Command{Event: EventAnswer, Actor: person, For: whom, Question: q}}
	d.look(now)
	_, err := d.mayBuiltin(now)
	return err == nil
}

var (
	wordsErase       = text("chỉ người đứng đầu đơn vị đang giữ, hoặc giữ cuối cùng, được xóa dữ liệu cá nhân", "only the head of the unit that has the case, or had it last, may erase personal data")
	wordsNoneToErase = text("không còn dữ liệu cá nhân nào mang tên ấy", "no personal value of that name is left")
)

// erase records that a person has personal values erased.
func (d *decider) erase(now time.Time) error {
	who, err := d.mayBuiltin(now)
	if err != nil {
		return err
	}
	if len(d.cmd.Documents) == 0 {
		return d.refuse(CodeNeeds, wordsNoneToErase)
	}
	e := d.draft(now, Erased)
	d.sign(e, who)
	for _, g := range d.cmd.Inputs {
		if g.Name == procedure.NeedReason {
			e.Reason = g.Commitment
		}
	}
	if e.Reason.IsZero() || len(d.cmd.Inputs) > 1 {
		d.drop()
		return d.refuse(CodeNeeds, d.wordsMissing([]string{procedure.NeedReason}), procedure.NeedReason)
	}
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.commit(e)
}

// eraseToo records that values which another case was given, or gave, were erased there.
func (d *decider) eraseToo(now time.Time) error {
	e := d.draft(now, Erased)
	e.Event = EventErase
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.commit(e)
}

// headed reports whether an officer heads the unit that has the case or, once it has
// ended, had it last; its successors, if it is no more.
func (d *decider) headed(officer string) bool {
	unit := d.c.Holder.Unit
	if d.c.Ended() {
		unit = d.c.memory.final
	}
	return d.view.Leads(officer, unit)
}

// inUnit reports whether something holds of a unit, or of a successor if it is no more.
func (d *decider) inUnit(unit string, ok func(unit string) bool) bool {
	return ok(unit) || slices.ContainsFunc(d.view.Successors(unit), ok)
}

// MayRead reports whether a person may read the personal values, reasons and notes of a
// case: the applicant, and who serves in a unit that has it or once had it, in their own
// right or for somebody they stand in for.
func MayRead(m *procedure.Machine, org *organisation.Timeline, c *Case, person string, now time.Time) bool {
	d := decider{m: m, org: org, c: c, cmd: &Command{Event: EventNote, Actor: person}}
	d.look(now)
	_, err := d.acting(now, func(p string) bool {
		serves := func(unit string) bool { return d.view.IsMember(p, unit) }
		return p == Applicant || d.inUnit(c.Holder.Unit, serves) || d.inUnit(c.memory.final, serves) ||
			slices.ContainsFunc(c.memory.paths, func(way path) bool { return d.inUnit(way.a, serves) || d.inUnit(way.b, serves) })
	}, byAnyone)
	return err == nil
}
