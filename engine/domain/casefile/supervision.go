package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// Prompt is a reminder, or a request for an explanation, that a unit head has sent about a case and that is still open.
// A reminder is closed when an officer works on the case, or when the case changes its state or assignee. A request is
// closed when the officer gives the explanation.
type Prompt struct {
	// Seq is the sequence number of the entry that made the prompt.
	Seq int64
	// At is the time of that entry.
	At time.Time
	// Kind is [journal.Reminded] or [journal.Asked].
	Kind journal.Kind
	// By is the ID of the unit head who sent the prompt.
	By string
	// Officer is the ID of the officer to whom the prompt was sent. It is "" for a reminder to a unit in which no
	// officer has the case, and for one that was sent to Heads.
	Officer string
	// Heads lists the heads to whom a reminder about a loop was sent. It is never modified.
	Heads []string
}

// OpenAnswer bars one person from reviewing an officer's answer. An answer is an explanation of a case, or a response
// to a detected problem such as buck-passing. It is recorded in journal entry Seq, and awaits review by a unit head.
//
// There is one OpenAnswer for each barred person. The first names the answer's author. The others name any substitute
// who acted for the author, and the officers involved in the problem.
type OpenAnswer struct {
	Seq    int64
	kind   journal.Kind // journal.Answered or journal.Explained, which only older editions tell apart
	Person string
	// AskedBy is the head whose request the answer closed, or "" if nobody had asked for it.
	AskedBy string
}

// applySupervision applies e to the records by which unit heads supervise the case: open reminders and requests for
// explanations (c.Prompts), answers that await review, and officers barred from a confidential case.
func (c *Case) applySupervision(e *journal.Entry) {
	switch e.Kind {
	case journal.Reminded, journal.Asked:
		c.addPrompt(e, e.Kind, e.Officer)
	case journal.Excluded:
		c.applyExclusion(e)
	case journal.Lifted:
		c.Fold.excluded = slices.DeleteFunc(c.Fold.excluded, func(officer string) bool { return officer == e.Officer })
	case journal.Answered, journal.Explained:
		c.addOpenAnswer(e)
	case journal.AnswerAccepted, journal.AnswerReturned:
		c.closeAnswer(e)
	default:
		if c.endsReminder(e) {
			c.endPrompts(journal.Reminded, "")
		}
	}
}

// addPrompt records that entry e sends the given officer either a reminder or a request for an explanation. A reminder
// replaces any earlier reminder. A request replaces any earlier request to the same officer.
func (c *Case) addPrompt(e *journal.Entry, kind journal.Kind, officer string) {
	c.endPrompts(kind, officer)
	prompt := Prompt{Seq: e.Seq, At: e.At, Kind: kind, By: e.Actor, Officer: officer, Heads: e.Heads}
	c.Prompts = append(c.Prompts, prompt)
}

// endPrompts closes a unit head's open reminder or request, by removing it from c.Prompts. If kind is journal.Asked, it
// removes the request for an explanation that was sent to the given officer. If kind is journal.Reminded, it removes
// the reminder to work on the case, whoever received it.
func (c *Case) endPrompts(kind journal.Kind, officer string) {
	c.Prompts = slices.DeleteFunc(c.Prompts, func(p Prompt) bool {
		return p.Kind == kind && (kind == journal.Reminded || p.Officer == officer)
	})
}

// endsReminder reports whether entry e clears a reminder, which a unit's head sends to urge work on a case. An entry
// does so if it records an officer's work, or changes the state or the assignee. Call endsReminder before e is applied.
func (c *Case) endsReminder(e *journal.Entry) bool {
	changesHands := e.Kind.ChangesState() ||
		e.Assignee.Unit != c.Assignee.Unit || e.Assignee.Officer != c.Assignee.Officer
	isWork := e.ByOfficer() && !e.Kind.IsAnnotation()
	return changesHands || isWork
}

// rememberPassers records in c.Fold.Passers who passed the case on, if e forwards, releases, assigns or transfers it.
// It records both e's actor and the officer who had the case. These officers may never have made a transition, but they
// can be suspected of passing the buck. A unit head must therefore be able to ask them for an explanation.
func (c *Case) rememberPassers(e *journal.Entry) {
	isPass := e.Kind == journal.Forwarded || e.Kind == journal.Released || e.Kind == journal.Assigned ||
		e.Event == journal.EventTransfer
	if !isPass {
		return
	}
	for _, officer := range [...]string{c.Assignee.Officer, e.Actor} {
		if officer != "" && !slices.Contains(c.Fold.Passers, officer) {
			c.Fold.Passers = append(c.Fold.Passers, officer)
		}
	}
}

// addOpenAnswer records that entry e awaits review by a unit head. The entry holds an officer's explanation of the
// case, or a response to problems detected in it. An [OpenAnswer] is added for each person who may not do the review:
//
//   - the author;
//   - any substitute who acted for the author;
//   - the officers involved in those problems.
func (c *Case) addOpenAnswer(e *journal.Entry) {
	author := cmp.Or(e.For, e.Actor)
	var askedBy string
	if e.Kind == journal.Explained || e.Rules.UnitesExplanations() {
		if request := c.requestTo(author); request != nil {
			askedBy = request.By
		}
		c.endPrompts(journal.Asked, author)
	}

	people := []string{author, e.Actor} // the author must come first; see OpenAnswer
	for i := range e.Questions {
		for _, party := range e.Questions[i].Parties {
			// A party without an officer is a whole unit, and bars nobody. Use the author as a placeholder, since
			// duplicates are dropped below.
			people = append(people, cmp.Or(party.Officer, author))
		}
	}

	for _, person := range people {
		answer := OpenAnswer{e.Seq, e.Kind, person, askedBy}
		if !slices.Contains(c.Fold.Answers, answer) {
			c.Fold.Answers = append(c.Fold.Answers, answer)
		}
	}
}

// closeAnswer applies entry e, in which a unit head accepts or returns an answer that awaited review; see [OpenAnswer].
// If e returns an explanation as unsatisfactory, its author is asked to explain again.
func (c *Case) closeAnswer(e *journal.Entry) {
	answer := c.Fold.OpenAnswer(e.Answer)
	isReturned := e.Kind == journal.AnswerReturned && answer != nil
	if isReturned && (answer.kind == journal.Explained || e.Rules.UnitesExplanations()) {
		c.addPrompt(e, journal.Asked, answer.Person)
	}
	c.Fold.Answers = slices.DeleteFunc(c.Fold.Answers, func(a OpenAnswer) bool { return a.Seq == e.Answer })
}

// OpenAnswer returns the answer in journal entry seq if that answer awaits a unit head's review, and nil otherwise. An
// answer is an officer's explanation of the case or of a detected problem. The result identifies the author.
func (f *FoldState) OpenAnswer(seq int64) *OpenAnswer {
	if i := slices.IndexFunc(f.Answers, func(a OpenAnswer) bool { return a.Seq == seq }); i >= 0 {
		return &f.Answers[i]
	}
	return nil
}

// HasOpenAnswer reports whether any explanation awaits a unit head's review.
func (c *Case) HasOpenAnswer() bool { return len(c.Fold.Answers) > 0 }

// IsAsked reports whether a unit head has asked officer to explain the case, and officer has yet to do so.
func (c *Case) IsAsked(officer string) bool { return c.requestTo(officer) != nil }

// requestTo returns the open request for an explanation that was sent to officer, or nil.
func (c *Case) requestTo(officer string) *Prompt {
	i := slices.IndexFunc(c.Prompts, func(p Prompt) bool { return p.Kind == journal.Asked && p.Officer == officer })
	if i < 0 {
		return nil
	}
	return &c.Prompts[i]
}

// InvolvedIn returns the people who may not review the open answer in journal entry seq, starting with its author.
func (f *FoldState) InvolvedIn(seq int64) (people []string) {
	for _, answer := range f.Answers {
		if answer.Seq == seq {
			people = append(people, answer.Person)
		}
	}
	return people
}

// MayRuleOn reports whether the officer may decide if the given unit is to blame for a delay. Only the head of a higher
// unit may do so. A top-level unit has none above it, so its own head decides. The unit must not be nil.
func MayRuleOn(org *organisation.View, officer string, unit *organisation.Unit) bool {
	return org.Oversees(officer, cmp.Or(unit.Parent, unit.ID))
}

// checkRulingEntry validates e.Ruling, in which a unit's head decides who, if anyone, is to blame for a delay. It
// returns a description of the problem, or "" if e is valid. [Apply] calls it for entries of every kind. Package
// decider never writes an invalid ruling, so this check only guards against a damaged or forged journal.
func checkRulingEntry(e *journal.Entry) string {
	ruling := e.Ruling
	if (e.Kind == journal.Ruled) != (ruling != nil) {
		return "a ruling, and only a ruling, must say what it rules"
	}
	if ruling == nil {
		return ""
	}

	if ruling.Revokes != 0 {
		if ruling.Revokes < 1 || ruling.Revokes >= e.Seq || ruling.HasTerms() {
			return "a revocation must name an earlier entry, and nothing else"
		}
		return ""
	}
	if ruling.From.IsZero() || !ruling.From.Before(ruling.To) || ruling.To.After(e.At) {
		return "rules on a period that is empty or not over"
	}
	return ""
}
