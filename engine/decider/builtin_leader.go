package decider

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// A leader of a case heads a unit that holds or held it, or any unit above one. What leaders do
// about a case is an annotation: it moves no timer, is no work and removes no finding.

// heldUnits returns the units that received the case, hold it or once held it, with repetitions.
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

// isLeader reports whether an officer is a leader of the case.
func (d *env) isLeader(officer string) bool {
	oversees := func(unit string) bool { return d.view.Oversees(officer, unit) }
	return d.view.HeadsAnyUnit(officer) && slices.ContainsFunc(d.heldUnits(), oversees)
}

// checkRemindable refuses a reminder unless the holder owes work.
func (d *env) checkRemindable(time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEnded(d.m, d.c))
	}
	if d.c.Suspended() || d.c.Wait != "" {
		return d.refuse(casefile.CodeNoSuchTransition, textNothingOwed)
	}
	return nil
}

func (d *env) authoriseLeader(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.isLeader, textLeaderOnly)
}

func (d *env) authoriseRemind(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if d.c.Assignee.Officer == d.cmd.Actor {
		return "", d.refuse(casefile.CodeNotYours, textRemindsSelf)
	}
	return whom, nil
}

func (d *env) authoriseAsk(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if len(d.askable(whom)) == 0 {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNobodyToAsk)
	}
	return whom, nil
}

func (d *env) authoriseExplain(now time.Time) (string, error) {
	isAsked := func(person string) bool { return d.c.IsAsked(person) && d.view.IsServing(person) }
	return d.requirePrincipal(now, isAsked, textNotAsked)
}

// authoriseReview checks that the actor may accept or return one of the open answers.
func (d *env) authoriseReview(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}

	if len(d.c.Fold.Answers) == 0 {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNoOpenAnswer)
	}
	if len(d.reviewable(whom)) == 0 {
		return "", d.refuse(casefile.CodeSeparation, textOwnAnswer)
	}
	return whom, nil
}

// askable returns the officers whom the actor may ask for an explanation: those who hold the case, made one of its
// moves, passed it on (from rules edition 7), or head one of heldUnits or its successor. They must be able to read the
// case, and work under the actor or, if the actor stands in for a leader, under that leader. whom is as in Entry.For.
func (d *env) askable(whom string) []string {
	people := []string{d.c.Assignee.Officer}
	for _, made := range d.c.Fold.Actions {
		people = append(people, made.Person)
	}
	if !d.isBeforeEdition7() {
		people = append(people, d.c.Fold.Passers...)
	}
	for _, id := range d.heldUnits() {
		// The unit is nil if it no longer exists and has no successor.
		if unit := d.view.Unit(d.view.CurrentUnit(id)); unit != nil {
			people = append(people, unit.Head)
		}
	}
	slices.Sort(people)
	people = slices.Compact(people)

	leader := cmp.Or(whom, d.cmd.Actor)
	return slices.DeleteFunc(people, func(person string) bool {
		// The makers of moves include the applicant and programs, who owe no explanation, and the list has "" if no
		// officer holds the case. Nobody asks themselves, or the leader for whom they stand in.
		isOtherOfficer := journal.IsOfficer(person) && person != d.cmd.Actor && person != whom
		mayBeAsked := isOtherOfficer && d.isOpenTo(person) && d.worksUnder(person, leader)
		return !mayBeAsked
	})
}

// worksUnder reports whether an officer belongs to a unit that the leader oversees.
func (d *env) worksUnder(officer, leader string) bool {
	return slices.ContainsFunc(d.view.Units(), func(unit organisation.Unit) bool {
		return unit.HasMember(officer) && d.view.Oversees(leader, unit.ID)
	})
}

// defaultAsked returns who is asked if the command names nobody: the officer who holds the case,
// or else the head of the holding unit.
func (d *env) defaultAsked() string {
	if u := d.view.Unit(d.c.Assignee.Unit); u != nil {
		return cmp.Or(d.c.Assignee.Officer, u.Head)
	}
	return ""
}

// reviewable returns the open answers that the actor may accept or return: those which are tied neither to the
// actor, nor to the person for whom the actor acts.
func (d *env) reviewable(whom string) (seqs []int64) {
	answers := d.c.Fold.Answers
	for _, answer := range answers {
		isOwn := slices.ContainsFunc(answers, func(other casefile.OpenAnswer) bool {
			return other.Seq == answer.Seq && (other.Person == d.cmd.Actor || other.Person == whom)
		})
		if !isOwn {
			seqs = append(seqs, answer.Seq)
		}
	}
	return slices.Compact(seqs) // an answer is listed once for each person who is tied to it
}

func (d *decider) remind(e *journal.Entry) error {
	e.Kind = journal.Reminded
	e.Officer = d.c.Assignee.Officer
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

func (d *decider) explain(e *journal.Entry) error {
	e.Kind = journal.Explained
	return d.emit(e)
}

func (d *decider) acceptAnswer(e *journal.Entry) error { return d.review(e, journal.AnswerAccepted) }
func (d *decider) returnAnswer(e *journal.Entry) error { return d.review(e, journal.AnswerReturned) }

// review completes and emits the draft that accepts or returns an answer.
func (d *decider) review(e *journal.Entry, verdict journal.Kind) error {
	e.Kind = verdict
	e.Answer = d.cmd.Answer

	reviewable := d.reviewable(e.For)
	switch {
	case e.Answer == 0 && len(reviewable) == 1: // the only answer need not be named
		e.Answer = reviewable[0]
	case d.c.Fold.OpenAnswer(e.Answer) == nil:
		return d.refuse(casefile.CodeNeeds, textNameTheAnswer, casefile.AnswerName)
	case !slices.Contains(reviewable, e.Answer):
		return d.refuse(casefile.CodeSeparation, textOwnAnswer)
	}
	return d.emit(e)
}

// supervisionOptions returns the supervising commands that the actor of cmd can give now. They
// are listed for nobody else, because most officers never can.
func supervisionOptions(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, cmd *Command, now time.Time,
) (list []Option) {
	if !c.Started() { // before the opening there is nothing to supervise, and no state for builtin to look at
		return nil
	}

	d := env{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For, Channel: cmd.Channel}}
	d.setView(now)
	for i := range builtins {
		d.cmd.Event = builtins[i].event
		command := d.builtin() // nil if a move of the state shadows a supervising command
		if command == nil || command.group != supervising {
			continue
		}

		// A refusal by the state of the case, or of the actor, only means that the command is not listed.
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

// askForm puts the choice of the officer at the top of the form of EventAsk. It passes refused on.
func (d *env) askForm(o *Option, refused error, _ time.Time) error {
	askable := d.askable(o.For)
	field := d.officerField(labelAsked, askable)
	if slices.Contains(askable, d.defaultAsked()) {
		field.Need = Optional
	}

	o.Fields = slices.Insert(o.Fields, 0, field)
	return refused
}

// reviewForm puts the choice of the answer at the top of the form that accepts or returns one. It passes refused on.
func (d *env) reviewForm(o *Option, refused error, _ time.Time) error {
	field := Field{Name: casefile.AnswerName, Title: labelAnswer, kind: answerField, Need: Required, Filled: d.cmd.Answer != 0}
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
)
