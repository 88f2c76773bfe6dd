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

var supervisionEvents = []string{EventRemind, EventAsk, EventExplain, EventAcceptAnswer, EventReturnAnswer, EventAdmit, EventExclude}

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

// isSupervision reports whether the command is one of supervisionEvents, and not a move of that name.
func (d *decider) isSupervision() bool {
	return slices.Contains(supervisionEvents, d.cmd.Event) && d.m.State(d.c.State).Move(d.cmd.Event) == nil
}

// checkRemindable refuses a reminder unless the holder owes work.
func (d *decider) checkRemindable() error {
	switch {
	case d.cmd.Event != EventRemind:
	case d.c.Ended():
		return d.refuse(CodeClosed, textEnded(d.m, d.c))
	case d.c.Suspended() || d.c.Wait != "":
		return d.refuse(CodeNoSuchMove, textNothingOwed)
	}
	return nil
}

// authoriseSupervision checks that the actor may give one of supervisionEvents, and returns whom
// they act for.
func (d *decider) authoriseSupervision(now time.Time) (string, error) {
	test, otherwise := d.isLeader, textLeaderOnly
	if d.cmd.Event == EventExplain {
		test = func(person string) bool { return d.c.IsAsked(person) && d.view.IsServing(person) }
		otherwise = textNotAsked
	}
	switch event := d.cmd.Event; {
	case event != EventAdmit && event != EventExclude:
	case !d.m.Confidential:
		return "", d.refuse(CodeNoSuchMove, textNotConfidential)
	case event == EventExclude:
		test, otherwise = d.mayExclude, textMayNotExclude
	case d.cmd.For != "" || !d.mayAdmit(d.cmd.Actor, now):
		return "", d.refuse(CodeNotYours, textMayNotAdmit)
	case len(d.admissible()) == 0:
		return "", d.refuse(CodeNoSuchMove, textNobodyToAdmit)
	default:
		return "", nil
	}
	whom, ok := d.findPrincipal(now, test)
	if !ok {
		return "", d.refuse(CodeNotYours, otherwise)
	}
	switch d.cmd.Event {
	case EventRemind:
		if d.c.Holder.Officer == d.cmd.Actor {
			return "", d.refuse(CodeNotYours, textRemindsSelf)
		}
	case EventAsk:
		if len(d.askable(whom)) == 0 {
			return "", d.refuse(CodeNoSuchMove, textNobodyToAsk)
		}
	case EventAcceptAnswer, EventReturnAnswer:
		if len(d.c.fold.answers) == 0 {
			return "", d.refuse(CodeNoSuchMove, textNoOpenAnswer)
		}
		if len(d.judgeable(whom)) == 0 {
			return "", d.refuse(CodeSeparation, textOwnAnswer)
		}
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

// supervise completes and emits the draft of one of supervisionEvents.
func (d *decider) supervise(e *Entry) error {
	switch d.cmd.Event {
	case EventRemind:
		e.Kind, e.Officer = Reminded, d.c.Holder.Officer
	case EventAsk:
		e.Kind, e.Officer = Asked, cmp.Or(d.cmd.Officer, d.defaultAsked())
		if !slices.Contains(d.askable(e.For), e.Officer) {
			return d.refuse(CodeNeeds, textBadAsked, officerName)
		}
	case EventExplain:
		e.Kind = Explained
	case EventAdmit:
		return d.admit(e)
	case EventExclude:
		return d.exclude(e)
	default:
		open := d.judgeable(e.For)
		if e.Kind, e.Answer = AnswerAccepted, d.cmd.Answer; d.cmd.Event == EventReturnAnswer {
			e.Kind = AnswerReturned
		}
		switch {
		case e.Answer == 0 && len(open) == 1:
			e.Answer = open[0]
		case d.c.fold.openAnswer(e.Answer) == nil:
			return d.refuse(CodeNeeds, textNameTheAnswer, answerName)
		case !slices.Contains(open, e.Answer):
			return d.refuse(CodeSeparation, textOwnAnswer)
		}
	}
	return d.emit(e)
}

// supervisionOptions returns those of supervisionEvents that the actor of cmd can give now. They
// are listed for nobody else, because most officers never can.
func supervisionOptions(m *procedure.Machine, org *organisation.Timeline, c *Case, cmd *Command, now time.Time) (list []Option) {
	if !c.Started() {
		return nil
	}
	d := decider{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For, Channel: cmd.Channel}}
	d.setView(now)
	for _, event := range supervisionEvents {
		if d.cmd.Event = event; !d.isSupervision() || d.checkRemindable() != nil {
			continue
		}
		if _, err := d.authoriseSupervision(now); err != nil {
			continue
		}
		list = append(list, builtinOption(event))
	}
	return list
}

// addSupervisionFields adds the choice of an officer or an answer, before the reason.
func (d *decider) addSupervisionFields(o *Option) {
	f := Field{Need: Required}
	switch o.Event {
	case EventAsk:
		f.Name = officerName
		f.Title = labelAsked
		f.Kind = OfficerField
		f.Filled = d.cmd.Officer != ""
		for _, officer := range d.askable(o.For) {
			if f.Choices = append(f.Choices, Choice{Value: officer}); officer == d.defaultAsked() {
				f.Need = Optional
			}
		}
	case EventAdmit:
		f.Name = officerName
		f.Title = labelAdmitted
		f.Kind = OfficerField
		f.Filled = d.cmd.Officer != ""
		for _, officer := range d.admissible() {
			f.Choices = append(f.Choices, Choice{Value: officer})
		}
	case EventExclude:
		f.Name = officerName
		f.Title = labelExcluded
		f.Kind = OfficerField
		f.Filled = d.cmd.Officer != ""
		for _, officer := range d.excludable() {
			f.Choices = append(f.Choices, Choice{Value: officer})
		}
	case EventAcceptAnswer, EventReturnAnswer:
		f.Name, f.Title, f.Kind, f.Filled = answerName, labelAnswer, AnswerField, d.cmd.Answer != 0
		for _, seq := range d.judgeable(o.For) {
			value := strconv.FormatInt(seq, 10)
			f.Choices = append(f.Choices, Choice{value, i18n.T("entry %s", value)})
		}
		if len(f.Choices) == 1 {
			f.Need = Optional
		}
	default:
		return
	}
	o.Fields = slices.Insert(o.Fields, 0, f)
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
