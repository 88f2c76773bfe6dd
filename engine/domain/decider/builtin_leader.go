package decider

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file has the built-in commands by which leaders supervise a case: they send reminders, ask for explanations and
// review the answers. A leader of a case heads a unit that has received or held the case, or any unit above such a
// unit. These commands only annotate the journal. They change no timer, do not count as work on the case, and remove no
// finding.

// heldUnits returns the IDs of the units that received the application, have the case now, or had it earlier. The list
// may contain duplicates.
func (d *env) heldUnits() []string {
	units := []string{cmp.Or(d.c.Assignee.Unit, d.c.Fold.FinalUnit)}
	for _, h := range d.c.Fold.Handovers {
		units = append(units, min(h.From, h.To), max(h.From, h.To))
	}
	for _, post := range casefile.ReceivingPosts(d.m, d.org, d.c) {
		units = append(units, post.Unit)
	}
	return units
}

// isLeader reports whether officer supervises the case: they head a unit that has received or held the case, or any
// unit above such a unit.
func (d *env) isLeader(officer string) bool {
	oversees := func(unit string) bool { return d.view.Oversees(officer, unit) }
	return d.view.HeadsAnyUnit(officer) && slices.ContainsFunc(d.heldUnits(), oversees)
}

// checkRemindable checks that there is work on the case about which a unit head can send a reminder. It returns a
// refusal if the case has ended, is suspended or is waiting for somebody else.
func (d *env) checkRemindable(time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEnded(d.m, d.c))
	}
	if d.c.Suspended() || d.c.Wait != "" {
		return d.refuse(casefile.CodeNoSuchTransition, textNothingOwed)
	}
	return d.checkLength()
}

func (d *env) authoriseLeader(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.isLeader, textLeaderOnly)
}

func (d *env) authoriseRemind(now time.Time) (string, error) {
	onBehalfOf, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if d.c.Assignee.Officer == d.cmd.Actor {
		return "", d.refuse(casefile.CodeNotYours, textRemindsSelf)
	}
	return onBehalfOf, nil
}

func (d *env) authoriseAsk(now time.Time) (string, error) {
	onBehalfOf, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if len(d.askable(onBehalfOf)) == 0 {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNobodyToAsk)
	}
	return onBehalfOf, nil
}

// authoriseReview checks that the actor may review an officer's answer, by accepting or returning it. An answer is an
// explanation of the case, or a response to a detected problem. The actor must supervise the case (see isLeader),
// and at least one waiting answer must be theirs to review (see reviewable).
//
// authoriseReview returns the officer on whose behalf the actor acts, or "".
func (d *env) authoriseReview(now time.Time) (string, error) {
	onBehalfOf, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}

	if len(d.c.Fold.Answers) == 0 {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNoOpenAnswer)
	}
	if len(d.impartialAbout(onBehalfOf)) == 0 {
		return "", d.refuse(casefile.CodeSeparation, textOwnAnswer)
	}
	if !d.rules().ReviewsFromAbove() {
		return onBehalfOf, nil
	}

	// Choose the principal again, because the head of one unit may be the substitute of the author's own head.
	mayReview := func(head string) bool { return d.isLeader(head) && len(d.reviewable(head)) > 0 }
	return d.requirePrincipal(now, mayReview, textNotAboveAuthor)
}

// askable returns the officers whom a unit head may ask to explain their handling of the case, sorted by ID. The head
// is the actor or, if the actor is a substitute, the absent head named by onBehalfOf.
//
// An officer must work under that head, have access to the case, and be one of these:
//
//   - the assigned officer;
//   - an officer who made a transition;
//   - the head of a unit that has had the case;
//   - an officer who passed the case on.
func (d *env) askable(onBehalfOf string) []string {
	people := []string{d.c.Assignee.Officer}
	for _, made := range d.c.Fold.Actions {
		people = append(people, made.Person)
	}
	people = append(people, d.c.Fold.Passers...)
	for _, id := range d.heldUnits() {
		// The unit is nil if it no longer exists and has no successor.
		if unit := d.view.Unit(d.view.CurrentUnit(id)); unit != nil {
			people = append(people, unit.Head)
		}
	}
	slices.Sort(people)
	people = slices.Compact(people)

	leader := cmp.Or(onBehalfOf, d.cmd.Actor)
	return slices.DeleteFunc(people, func(person string) bool {
		// Drop the applicant and programs, who owe no explanation, and the "" that stands for no officer. The actor
		// also cannot ask themselves, or the head for whom they are a substitute.
		isOtherOfficer := journal.IsOfficer(person) && person != d.cmd.Actor && person != onBehalfOf
		mayBeAsked := isOtherOfficer && d.isOpenTo(person) && d.worksUnder(person, leader)
		return !mayBeAsked
	})
}

// worksUnder reports whether officer belongs to a unit that leader heads, or to any unit below such a unit.
func (d *env) worksUnder(officer, leader string) bool {
	return slices.ContainsFunc(d.view.Units(), func(unit organisation.Unit) bool {
		return unit.HasMember(officer) && d.view.Oversees(leader, unit.ID)
	})
}

// defaultAsked returns the officer who is asked to explain the case if the command names nobody: the assigned officer,
// or else the head of the assigned unit. It returns "" if there is neither.
func (d *env) defaultAsked() string {
	if u := d.view.Unit(d.c.Assignee.Unit); u != nil {
		return cmp.Or(d.c.Assignee.Officer, u.Head)
	}
	return ""
}

// reviewable returns the entry numbers of the answers that the actor may accept or return. If the actor is a
// substitute, onBehalfOf is the absent head.
//
// The reviewer must be impartial, and a head above the answer's author. If no such head could review the answer, any
// impartial leader of the case may.
func (d *env) reviewable(onBehalfOf string) []int64 {
	seqs := d.impartialAbout(onBehalfOf)
	if !d.rules().ReviewsFromAbove() {
		return seqs
	}
	return slices.DeleteFunc(seqs, func(seq int64) bool {
		heads := d.headsAboveAuthor(seq)
		return len(heads) > 0 && !slices.Contains(heads, cmp.Or(onBehalfOf, d.cmd.Actor))
	})
}

// headsAboveAuthor returns the heads above the author of the open answer seq who could review it: they supervise the
// case, have access to it, and are not involved in the answer.
func (d *env) headsAboveAuthor(seq int64) (heads []string) {
	involved := d.c.Fold.InvolvedIn(seq)
	for _, unit := range d.view.Units() {
		isImpartial := unit.Head != "" && !slices.Contains(involved, unit.Head)
		if isImpartial && d.worksUnder(involved[0], unit.Head) && d.isLeader(unit.Head) && d.isOpenTo(unit.Head) {
			heads = append(heads, unit.Head)
		}
	}
	return heads
}

// impartialAbout returns the entry numbers of the open answers that the actor neither wrote nor is involved in. If the
// actor is a substitute, onBehalfOf is the absent officer, and the rule applies to both.
func (d *env) impartialAbout(onBehalfOf string) (seqs []int64) {
	answers := d.c.Fold.Answers
	for _, answer := range answers {
		isOwn := slices.ContainsFunc(answers, func(other casefile.OpenAnswer) bool {
			return other.Seq == answer.Seq && (other.Person == d.cmd.Actor || other.Person == onBehalfOf)
		})
		if !isOwn {
			seqs = append(seqs, answer.Seq)
		}
	}
	return slices.Compact(seqs) // Answers has one element for each person involved in an answer
}

// AwaitsReviewBy reports whether an explanation in c is waiting for officer to accept or return it. Any head above
// its author may do that, but it is the work of the head who asked for it, and of the nearest head over the author who
// is not involved, or of their substitutes.
func AwaitsReviewBy(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, officer string, now time.Time) bool {
	if !c.HasOpenAnswer() {
		return false
	}
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: officer}}
	d.setView(now)
	onBehalfOf, err := d.authoriseReview(now)
	if err != nil {
		return false
	}

	return slices.ContainsFunc(d.reviewable(onBehalfOf), func(seq int64) bool {
		if asker := c.Fold.OpenAnswer(seq).AskedBy; asker == officer || asker == cmp.Or(onBehalfOf, officer) {
			return true
		}

		involved := c.Fold.InvolvedIn(seq)
		units := slices.DeleteFunc(d.heldUnits(), func(unit string) bool { return !d.view.IsMember(involved[0], unit) })
		if len(units) == 0 { // the author has left those units
			units = d.heldUnits()
		}
		return slices.Contains(d.view.HeadsOver(units, involved, now), officer)
	})
}

// remind addresses a reminder to the heads who can end the case's loop, other than its sender. If there are none, as
// for a case that is in no loop, the reminder goes to the assignee.
func (d *decider) remind(e *journal.Entry) error {
	e.Kind = journal.Reminded
	for _, head := range d.cmd.Heads {
		if head != e.Actor && head != e.For && d.isOpenTo(head) {
			e.Heads = append(e.Heads, head)
		}
	}
	if len(e.Heads) == 0 {
		e.Officer = d.c.Assignee.Officer
	}
	return d.emit(e)
}

func (d *decider) ask(e *journal.Entry) error {
	e.Kind = journal.Asked
	e.Officer = cmp.Or(d.cmd.Officer, d.defaultAsked())
	if !slices.Contains(d.askable(e.For), e.Officer) {
		return d.refuse(casefile.CodeNeeds, textBadAsked, casefile.OfficerName)
	}
	return d.emit(e)
}

func (d *decider) acceptAnswer(e *journal.Entry) error { return d.review(e, journal.AnswerAccepted) }

func (d *decider) returnAnswer(e *journal.Entry) error { return d.review(e, journal.AnswerReturned) }

// review fills in and emits e, the journal entry in which a unit head accepts or rejects an officer's answer, such as
// an explanation of a delay. The verdict is journal.AnswerAccepted or journal.AnswerReturned. Command.Answer gives the
// entry number of the answer.
func (d *decider) review(e *journal.Entry, verdict journal.Kind) error {
	e.Kind = verdict
	e.Answer = d.cmd.Answer

	reviewable := d.reviewable(e.For)
	switch {
	case e.Answer == 0 && len(reviewable) == 1: // the command need not name the answer if there is only one to review
		e.Answer = reviewable[0]
	case d.c.Fold.OpenAnswer(e.Answer) == nil:
		return d.refuse(casefile.CodeNeeds, textNameTheAnswer, casefile.AnswerName)
	case !slices.Contains(d.impartialAbout(e.For), e.Answer):
		return d.refuse(casefile.CodeSeparation, textOwnAnswer)
	case !slices.Contains(reviewable, e.Answer):
		return d.refuse(casefile.CodeNotYours, textNotAboveAuthor)
	}
	return d.emit(e)
}

// supervisionOptions returns the supervising commands, such as sending a reminder or asking for an explanation, that
// cmd.Actor can use on c now. Unavailable commands are omitted instead of being listed with a refusal, because most
// officers can never use them.
func supervisionOptions(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, cmd *Command, now time.Time,
) (list []Option) {
	if !c.Started() { // d.builtin needs a current state, and there is nothing to supervise yet
		return nil
	}

	d := env{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For, Channel: cmd.Channel}}
	d.setView(now)
	for i := range builtins {
		d.cmd.Event = builtins[i].event
		command := d.builtin() // nil if a transition of the current state has the same name
		if command == nil || command.group != supervising {
			continue
		}

		// Omit a command that the case's condition or the actor's rights do not allow.
		if err := d.checkBuiltin(command, now); err != nil {
			continue
		}
		if _, err := command.authorise(&d, now); err != nil {
			continue
		}
		list = append(list, builtinOption(command.event))
	}
	return list
}

// askForm completes o, the form on which a unit head asks an officer for an explanation. It adds a field at the top for
// choosing the officer. The field is optional if the default officer (see defaultAsked) can be asked. The given error
// is returned unchanged.
func (d *env) askForm(o *Option, refused error, _ time.Time) error {
	askable := d.askable(o.For)
	field := d.officerField(labelAsked, askable)
	if slices.Contains(askable, d.defaultAsked()) {
		field.Need = Optional
	}

	o.Fields = slices.Insert(o.Fields, 0, field)
	return refused
}

// reviewForm completes the form on which a unit head accepts an officer's answer or sends it back. An answer is an
// explanation of the case, or a response to a detected problem.
//
// It adds a field at the top for choosing which answer to review. The field is optional if there is only one answer.
// The given error is returned unchanged.
func (d *env) reviewForm(o *Option, refused error, _ time.Time) error {
	field := Field{
		Name: casefile.AnswerName, Title: labelAnswer, kind: answerField, Need: Required, Filled: d.cmd.Answer != 0,
	}
	for _, seq := range d.reviewable(o.For) {
		value := strconv.FormatInt(seq, 10)
		field.Choices = append(field.Choices, Choice{value, i18n.T("entry %s", value)})
	}
	if len(field.Choices) == 1 {
		field.Need = Optional
	}

	o.Fields = slices.Insert(o.Fields, 0, field)
	return refused
}

var (
	labelAsked  = i18n.T("Who must explain")
	labelAnswer = i18n.T("Answer")

	textLeaderOnly    = i18n.T("only the head of a unit that holds or held the case, or the head of a higher unit, may do this")
	textNothingOwed   = i18n.T("the case is waiting or suspended, so there is no work to send a reminder about")
	textRemindsSelf   = i18n.T("you are the assignee of this case yourself")
	textNotAsked      = i18n.T("nobody has asked you to explain this case")
	textNobodyToAsk   = i18n.T("nobody under you has worked on this case")
	textBadAsked      = i18n.T("choose who must explain: a subordinate who worked on the case, or who heads a unit that held it")
	textNoOpenAnswer  = i18n.T("no explanation is waiting for review")
	textNameTheAnswer = i18n.T("give the entry number of an explanation that is waiting for review")
	textOwnAnswer     = i18n.T("you cannot review your own explanation, or an explanation of a finding that names you")

	textNotAboveAuthor = i18n.T("only a head above the officer who wrote this explanation may accept or return it")
)
