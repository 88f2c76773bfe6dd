package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// Prompt is a reminder or a request for an explanation, to which nobody has responded yet. A
// reminder ends when an officer acts on the case or it changes hands, and a request when the
// officer explains.
type Prompt struct {
	// Seq is the sequence number of the entry that made the prompt.
	Seq int64
	// At is the time of that entry.
	At time.Time
	// Kind is Reminded or Asked.
	Kind journal.Kind
	// By is the id of the leader.
	By string
	// Officer is whom it addresses. It is "" for a reminder to a unit in which nobody has claimed
	// the case.
	Officer string
}

// OpenAnswer ties a person to an answer that no leader has accepted or returned: they gave it,
// or its finding names them. The first one of an answer is its author.
type OpenAnswer struct {
	Seq    int64
	kind   journal.Kind // Answered or Explained
	Person string
}

// applySupervision keeps track of the open prompts and answers, and of who is excluded.
func (c *Case) applySupervision(e *journal.Entry) {
	switch e.Kind {
	case journal.Reminded, journal.Asked:
		c.addPrompt(e, e.Kind, e.Officer)
	case journal.Excluded:
		c.applyExclusion(e)
	case journal.Answered, journal.Explained:
		c.addOpenAnswer(e)
	case journal.AnswerAccepted, journal.AnswerReturned:
		c.closeAnswer(e)
	default:
		if len(c.Prompts) > 0 && c.endsReminder(e) {
			c.endPrompts(journal.Reminded, "")
		}
	}
}

// addPrompt adds the prompt that an entry makes. It replaces an earlier reminder, or an earlier request to the
// same officer.
func (c *Case) addPrompt(e *journal.Entry, kind journal.Kind, officer string) {
	c.endPrompts(kind, officer)
	c.Prompts = append(c.Prompts, Prompt{Seq: e.Seq, At: e.At, Kind: kind, By: e.Actor, Officer: officer})
}

// endPrompts removes the request to an officer or, for the kind Reminded, the reminder, whomever it addresses.
func (c *Case) endPrompts(kind journal.Kind, officer string) {
	c.Prompts = slices.DeleteFunc(c.Prompts, func(p Prompt) bool {
		return p.Kind == kind && (kind == journal.Reminded || p.Officer == officer)
	})
}

// endsReminder reports whether an entry, which the case does not reflect yet, is an officer's work on the case or
// gives the case to somebody else.
func (c *Case) endsReminder(e *journal.Entry) bool {
	changesHands := e.Kind.ChangesState() || e.Assignee.Unit != c.Assignee.Unit || e.Assignee.Officer != c.Assignee.Officer
	isWork := e.ByOfficer() && !e.Kind.IsAnnotation()
	return changesHands || isWork
}

// rememberPassers records who had the case and who acted, if e forwards, releases, assigns or transfers the case. These
// officers may have made no move, but a finding can name them, so a leader must be able to ask them.
func (c *Case) rememberPassers(e *journal.Entry) {
	isPass := e.Kind == journal.Forwarded || e.Kind == journal.Released || e.Kind == journal.Assigned || e.Event == journal.EventTransfer
	if !isPass {
		return
	}
	for _, officer := range [...]string{c.Assignee.Officer, e.Actor} {
		if officer != "" && !slices.Contains(c.Fold.Passers, officer) {
			c.Fold.Passers = append(c.Fold.Passers, officer)
		}
	}
}

// addOpenAnswer records that the answer in an entry awaits review, with everybody who may not review it.
func (c *Case) addOpenAnswer(e *journal.Entry) {
	author := cmp.Or(e.For, e.Actor)
	// An explanation fulfils a leader's request, so its author no longer owes one. An answer to a finding does not.
	if e.Kind == journal.Explained {
		c.endPrompts(journal.Asked, author)
	}

	people := []string{author, e.Actor} // the author must come first; see OpenAnswer
	for i := range e.Questions {
		for _, party := range e.Questions[i].Parties {
			// A party may be a whole unit, which bars nobody more. The author fills its place, and is kept only once.
			people = append(people, cmp.Or(party.Officer, author))
		}
	}

	for _, person := range people {
		answer := OpenAnswer{e.Seq, e.Kind, person}
		if !slices.Contains(c.Fold.Answers, answer) {
			c.Fold.Answers = append(c.Fold.Answers, answer)
		}
	}
}

// closeAnswer ends the review of the answer that an entry accepts or returns. The author of a returned explanation
// is asked again.
func (c *Case) closeAnswer(e *journal.Entry) {
	answer := c.Fold.OpenAnswer(e.Answer)
	if e.Kind == journal.AnswerReturned && answer != nil && answer.kind == journal.Explained {
		c.addPrompt(e, journal.Asked, answer.Person)
	}
	c.Fold.Answers = slices.DeleteFunc(c.Fold.Answers, func(a OpenAnswer) bool { return a.Seq == e.Answer })
}

// OpenAnswer returns the open answer of an entry with its author, or nil.
func (f *FoldState) OpenAnswer(seq int64) *OpenAnswer {
	if i := slices.IndexFunc(f.Answers, func(a OpenAnswer) bool { return a.Seq == seq }); i >= 0 {
		return &f.Answers[i]
	}
	return nil
}

// IsAsked reports whether an officer owes an explanation of the case.
func (c *Case) IsAsked(officer string) bool {
	return slices.ContainsFunc(c.Prompts, func(p Prompt) bool { return p.Kind == journal.Asked && p.Officer == officer })
}

// MayRuleOn reports whether an officer may rule on the time of an existing unit. They must head a unit above it or, if
// there is none, the unit itself.
func MayRuleOn(org *organisation.View, officer string, unit *organisation.Unit) bool {
	return org.Oversees(officer, cmp.Or(unit.Parent, unit.ID))
}

// checkRulingEntry returns why an entry's Ruling is malformed, or "". Apply calls it for entries of every kind. Decide
// refuses such input in checkRulingInput, so this is a safeguard against a damaged or forged journal.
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
