package casefile

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// A leader of a case heads a unit that holds or held it, or any unit above one. What leaders do
// about a case is an annotation: it moves no clock, is no work and removes no finding.

// The events by which a case is supervised. Their names are not reserved: in a state that has a
// move of the same name, that move is meant.
const (
	// EventRemind reminds the holder of their duty.
	EventRemind = "send_reminder"
	// EventAsk asks Command.Officer for an explanation, by default the holder.
	EventAsk = "ask_explanation"
	// EventExplain gives the explanation that the actor was asked for.
	EventExplain = "give_explanation"
	// EventAcceptAnswer accepts Command.Answer, an explanation or the answer to a finding.
	EventAcceptAnswer = "accept_answer"
	// EventReturnAnswer returns Command.Answer, so that its question is open again.
	EventReturnAnswer = "return_answer"
)

// Prompt is a reminder or a request for an explanation, to which nobody has responded yet. A
// reminder ends when an officer acts on the case or it changes hands, and a request when the
// officer explains.
type Prompt struct {
	Seq  int64 // of the entry that made it
	At   time.Time
	Kind Kind   // Reminded or Asked
	By   string // the leader
	// Officer is whom it addresses. It is "" for a reminder to a unit in which nobody has claimed
	// the case.
	Officer string
}

// openAnswer ties a person to an answer that no leader has accepted or returned: they gave it,
// or its finding names them. The first one of an answer is its author.
type openAnswer struct {
	seq    int64
	kind   Kind // Answered or Explained
	person string
}

// applySupervision keeps track of the open prompts and answers, and of who is excluded.
func (c *Case) applySupervision(e *Entry) {
	f, author := &c.fold, cmp.Or(e.For, e.Actor)
	endPrompts := func(kind Kind, officer string) {
		c.Prompts = slices.DeleteFunc(c.Prompts, func(p Prompt) bool { return p.Kind == kind && (kind == Reminded || p.Officer == officer) })
	}
	prompt := func(kind Kind, officer string) {
		endPrompts(kind, officer)
		c.Prompts = append(c.Prompts, Prompt{Seq: e.Seq, At: e.At, Kind: kind, By: e.Actor, Officer: officer})
	}
	switch e.Kind {
	case Reminded, Asked:
		prompt(e.Kind, e.Officer)
	case Excluded:
		f.excluded = append(f.excluded, e.Officer)
		c.Holder.Officer = e.Holder.Officer
		c.Holder.Returned = e.Holder.Returned
		c.Prompts = slices.DeleteFunc(c.Prompts, func(p Prompt) bool { return p.Officer == e.Officer })
	case Answered, Explained:
		people := []string{author, e.Actor}
		if e.Kind == Explained {
			endPrompts(Asked, author)
		}
		for i := range e.Questions {
			for _, party := range e.Questions[i].Parties {
				people = append(people, cmp.Or(party.Officer, author))
			}
		}
		for _, person := range people {
			if a := (openAnswer{e.Seq, e.Kind, person}); !slices.Contains(f.answers, a) {
				f.answers = append(f.answers, a)
			}
		}
	case AnswerAccepted, AnswerReturned:
		if a := f.openAnswer(e.Answer); e.Kind == AnswerReturned && a != nil && a.kind == Explained {
			prompt(Asked, a.person)
		}
		f.answers = slices.DeleteFunc(f.answers, func(a openAnswer) bool { return a.seq == e.Answer })
	default:
		if len(c.Prompts) == 0 {
			return
		}
		changesHands := e.Kind.ChangesState() || e.Holder.Unit != c.Holder.Unit || e.Holder.Officer != c.Holder.Officer
		if changesHands || e.ByOfficer() && !e.Kind.IsAnnotation() {
			endPrompts(Reminded, "")
		}
	}
}

// openAnswer returns the open answer of an entry with its author, or nil.
func (f *foldState) openAnswer(seq int64) *openAnswer {
	if i := slices.IndexFunc(f.answers, func(a openAnswer) bool { return a.seq == seq }); i >= 0 {
		return &f.answers[i]
	}
	return nil
}

// IsAsked reports whether an officer owes an explanation of the case.
func (c *Case) IsAsked(officer string) bool {
	return slices.ContainsFunc(c.Prompts, func(p Prompt) bool { return p.Kind == Asked && p.Officer == officer })
}

// heldUnits returns the units that received the case, hold it or once held it, with repetitions.
func (d *decider) heldUnits() []string {
	units := []string{cmp.Or(d.c.Holder.Unit, d.c.fold.finalUnit)}
	for _, h := range d.c.fold.handovers {
		units = append(units, h.a, h.b)
	}
	for _, post := range receivingPosts(d.m, d.org, d.c) {
		units = append(units, post.unit)
	}
	return units
}

// isLeader reports whether an officer is a leader of the case.
func (d *decider) isLeader(officer string) bool {
	return d.view.HeadsAnyUnit(officer) && slices.ContainsFunc(d.heldUnits(), func(unit string) bool { return d.view.Oversees(officer, unit) })
}

// checkRemindable refuses a reminder unless the holder owes work.
func (d *decider) checkRemindable(time.Time) error {
	if d.c.Ended() {
		return d.refuse(CodeClosed, textEnded(d.m, d.c))
	}
	if d.c.Suspended() || d.c.Wait != "" {
		return d.refuse(CodeNoSuchMove, textNothingOwed)
	}
	return nil
}

func (d *decider) authoriseLeader(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.isLeader, textLeaderOnly)
}

func (d *decider) authoriseRemind(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if d.c.Holder.Officer == d.cmd.Actor {
		return "", d.refuse(CodeNotYours, textRemindsSelf)
	}
	return whom, nil
}

func (d *decider) authoriseAsk(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if len(d.askable(whom)) == 0 {
		return "", d.refuse(CodeNoSuchMove, textNobodyToAsk)
	}
	return whom, nil
}

func (d *decider) authoriseExplain(now time.Time) (string, error) {
	isAsked := func(person string) bool { return d.c.IsAsked(person) && d.view.IsServing(person) }
	return d.requirePrincipal(now, isAsked, textNotAsked)
}

// authoriseReview checks that the actor may accept or return one of the open answers.
func (d *decider) authoriseReview(now time.Time) (string, error) {
	whom, err := d.authoriseLeader(now)
	if err != nil {
		return "", err
	}
	if len(d.c.fold.answers) == 0 {
		return "", d.refuse(CodeNoSuchMove, textNoOpenAnswer)
	}
	if len(d.judgeable(whom)) == 0 {
		return "", d.refuse(CodeSeparation, textOwnAnswer)
	}
	return whom, nil
}

// askable returns whom the actor, who acts for whom, may ask for an explanation: those under them
// who hold the case, made one of its moves, or head a unit that held it.
func (d *decider) askable(whom string) []string {
	people := []string{d.c.Holder.Officer}
	for _, a := range d.c.fold.actions {
		people = append(people, a.person)
	}
	for _, id := range d.heldUnits() {
		if u := d.view.Unit(d.view.CurrentUnit(id)); u != nil {
			people = append(people, u.Head)
		}
	}
	slices.Sort(people)
	return slices.DeleteFunc(slices.Compact(people), func(person string) bool {
		isOther := isOfficer(person) && person != d.cmd.Actor && person != whom
		return !isOther || !d.isOpenTo(person) || !slices.ContainsFunc(d.view.Units(), func(u organisation.Unit) bool {
			return u.HasMember(person) && d.view.Oversees(cmp.Or(whom, d.cmd.Actor), u.ID)
		})
	})
}

// defaultAsked returns who is asked if the command names nobody: the officer who holds the case,
// or else the head of the holding unit.
func (d *decider) defaultAsked() string {
	if u := d.view.Unit(d.c.Holder.Unit); u != nil {
		return cmp.Or(d.c.Holder.Officer, u.Head)
	}
	return ""
}

// judgeable returns the open answers that the actor, who acts for whom, may accept or return.
func (d *decider) judgeable(whom string) (seqs []int64) {
	all := d.c.fold.answers
	for _, a := range all {
		isOwn := slices.ContainsFunc(all, func(x openAnswer) bool { return x.seq == a.seq && (x.person == d.cmd.Actor || x.person == whom) })
		if !isOwn {
			seqs = append(seqs, a.seq)
		}
	}
	return slices.Compact(seqs)
}

func (d *decider) remind(e *Entry) error {
	e.Kind = Reminded
	e.Officer = d.c.Holder.Officer
	return d.emit(e)
}

func (d *decider) ask(e *Entry) error {
	e.Kind = Asked
	e.Officer = cmp.Or(d.cmd.Officer, d.defaultAsked())
	if !slices.Contains(d.askable(e.For), e.Officer) {
		return d.refuse(CodeNeeds, textBadAsked, officerName)
	}
	return d.emit(e)
}

func (d *decider) explain(e *Entry) error {
	e.Kind = Explained
	return d.emit(e)
}

func (d *decider) acceptAnswer(e *Entry) error { return d.review(e, AnswerAccepted) }
func (d *decider) returnAnswer(e *Entry) error { return d.review(e, AnswerReturned) }

// review completes and emits the draft that accepts or returns an answer.
func (d *decider) review(e *Entry, verdict Kind) error {
	e.Kind = verdict
	e.Answer = d.cmd.Answer
	open := d.judgeable(e.For)
	switch {
	case e.Answer == 0 && len(open) == 1:
		e.Answer = open[0]
	case d.c.fold.openAnswer(e.Answer) == nil:
		return d.refuse(CodeNeeds, textNameTheAnswer, answerName)
	case !slices.Contains(open, e.Answer):
		return d.refuse(CodeSeparation, textOwnAnswer)
	}
	return d.emit(e)
}

// supervisionOptions returns the supervising commands that the actor of cmd can give now. They
// are listed for nobody else, because most officers never can.
func supervisionOptions(m *procedure.Machine, org *organisation.Timeline, c *Case, cmd *Command, now time.Time) (list []Option) {
	if !c.Started() {
		return nil
	}
	d := decider{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For, Channel: cmd.Channel}}
	d.setView(now)
	for i := range builtins {
		d.cmd.Event = builtins[i].event
		b := d.builtin()
		if b == nil || b.group != supervising || d.checkBuiltin(b, now) != nil {
			continue
		}
		if _, err := b.authorise(&d, now); err != nil {
			continue
		}
		list = append(list, builtinOption(b.event))
	}
	return list
}

func (d *decider) askForm(o *Option, refused error, _ time.Time) error {
	askable := d.askable(o.For)
	f := d.officerField(labelAsked, askable)
	if slices.Contains(askable, d.defaultAsked()) {
		f.Need = Optional
	}
	o.Fields = slices.Insert(o.Fields, 0, f)
	return refused
}

func (d *decider) reviewForm(o *Option, refused error, _ time.Time) error {
	f := Field{Name: answerName, Title: labelAnswer, Kind: AnswerField, Need: Required, Filled: d.cmd.Answer != 0}
	for _, seq := range d.judgeable(o.For) {
		value := strconv.FormatInt(seq, 10)
		f.Choices = append(f.Choices, Choice{value, i18n.T("entry %s", value)})
	}
	if len(f.Choices) == 1 {
		f.Need = Optional
	}
	o.Fields = slices.Insert(o.Fields, 0, f)
	return refused
}

var (
	labelAsked  = i18n.T("Who is to explain")
	labelAnswer = i18n.T("Answer")

	textLeaderOnly    = i18n.T("only the head of a unit that holds or held the case, or of a unit above, may do this")
	textNothingOwed   = i18n.T("the case is waiting or suspended, so there is no work to send a reminder about")
	textRemindsSelf   = i18n.T("you hold the case yourself")
	textNotAsked      = i18n.T("nobody has asked you to explain this case")
	textNobodyToAsk   = i18n.T("nobody under you has worked on this case")
	textBadAsked      = i18n.T("name who is to explain: somebody under you who worked on the case, or heads a unit that held it")
	textNoOpenAnswer  = i18n.T("no answer is waiting for review")
	textNameTheAnswer = i18n.T("give the entry number of an answer that is waiting for review")
	textOwnAnswer     = i18n.T("nobody may review their own answer, or one on a finding that names them")
)
