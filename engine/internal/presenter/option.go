package presenter

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Options describes what can be done to the case, in the order of the procedure's file. Moves
// that lead onward come first, and built-in events last.
func (c *Case) Options(options []casefile.Option) []view.Option {
	moves := c.Definition.Everywhere
	if i := slices.IndexFunc(c.Definition.States, func(s procedure.StateDef) bool { return s.Name == c.File.State }); i >= 0 {
		moves = slices.Concat(c.Definition.States[i].Moves, moves)
	}
	moveIndex := func(event string) int {
		return indexOrLen(moves, func(mv procedure.MoveDef) bool { return mv.Event == event })
	}
	docs := mapSlice(options, func(o casefile.Option) view.Option {
		var needs []procedure.Need
		if i := moveIndex(o.Event); i < len(moves) {
			needs = withBranchNeeds(moves[i].Needs, &moves[i])
		} else if o.Event == procedure.OpenEvent {
			needs = c.openingNeeds()
		} else if o.Event == casefile.EventCorrect {
			needs = slices.DeleteFunc(slices.Clone(c.openingNeeds()), func(n procedure.Need) bool { return n.Name == procedure.NeedReason })
		}
		doc := c.option(&o, needs)
		if o.Move != nil && moveIndex(o.Event) == 0 && issuesRefusal(o.Move) {
			doc.Reason = c.proposedReason(c.Entries)
		}
		return doc
	})
	rank := func(o *view.Option) int {
		if o.Onward {
			return moveIndex(o.Event)
		}
		return len(moves) + 1 + moveIndex(o.Event)
	}
	slices.SortStableFunc(docs, func(a, b view.Option) int { return cmp.Compare(rank(&a), rank(&b)) })
	return docs
}

// openingNeeds returns the inputs of the opening in the order of its form. The contact fields
// follow the applicant's name.
func (c *Case) openingNeeds() []procedure.Need {
	needs, name := c.Definition.Open.Needs, c.ApplicantField()
	if i := slices.IndexFunc(needs, func(need procedure.Need) bool { return need.Name == name }); i >= 0 {
		needs = slices.Concat(needs[:i+1], c.Machine.Open.Contact, needs[i+1:])
	}
	return withBranchNeeds(needs, c.Definition.Open)
}

func withBranchNeeds(needs []procedure.Need, mv *procedure.MoveDef) []procedure.Need {
	for _, b := range mv.Choose {
		needs = slices.Concat(needs, b.Needs)
	}
	return needs
}

// option describes one option, with the fields of its form in the order of needs.
func (c *Case) option(o *casefile.Option, needs []procedure.Need) view.Option {
	doc := view.Option{
		Event: o.Event, Title: o.Title.In(c.Lang), Builtin: o.IsBuiltin(), By: nonNil(o.By), For: orNull(o.For),
		ByTitles: mapSlice(o.By, func(by string) string { return c.actorTitle(o, by) }),
		Needs:    mapSlice(o.Needs, func(n procedure.Need) string { return n.Name + textIf(n.Optional, "?") }),
		Fields:   mapSlice(o.Fields, c.formField), Possible: o.Refusal == nil, IsSpent: o.IsSpent,
	}
	if o.Refusal != nil {
		doc.Refusal = new(Refusal(o.Refusal, c.Lang))
		doc.Refusal.Machine = c.Machine
	}
	if o.Preview != nil {
		doc.Preview = c.preview(o)
	}
	if o.Move != nil {
		c.classify(&doc, o.Move)
	}
	position := func(f *view.FormField) int {
		return indexOrLen(needs, func(n procedure.Need) bool { return n.Name == f.Name })
	}
	slices.SortStableFunc(doc.Fields, func(a, b view.FormField) int { return cmp.Compare(position(&a), position(&b)) })
	return doc
}

func (c *Case) formField(f casefile.Field) view.FormField {
	doc := view.FormField{
		Name: f.Name, Title: f.Title.In(c.Lang), Kind: f.Kind, Type: orNull(string(f.Type)), Need: f.Need, Given: f.Filled,
		Min: orNull(f.Min), Max: orNull(f.Max), MaxBytes: f.MaxBytes,
		IsAwaited: f.Kind == casefile.DocumentField && slices.Contains(c.File.Lacks, f.Name),
	}
	if _, isExtra := casefile.ExtraDocumentTitle(f.Name); isExtra {
		doc.Title = c.DocumentTitle(f.Name)
	}
	for _, choice := range f.Choices {
		name := textIf(f.Kind == casefile.OfficerField, c.NameAt(choice.Value, c.present()))
		if seq, _ := strconv.Atoi(choice.Value); f.Kind == casefile.AnswerField && seq <= len(c.Entries) {
			name = c.actor(&c.Entries[seq-1]) + ", " + choice.Title.In(c.Lang)
		}
		if _, isExtra := casefile.ExtraDocumentTitle(choice.Value); isExtra && f.Kind == casefile.LacksField {
			name = c.DocumentTitle(choice.Value)
		}
		doc.Choices = append(doc.Choices, view.Choice{Value: choice.Value, Title: cmp.Or(name, choice.Title.In(c.Lang), choice.Value)})
	}
	return doc
}

// classify sets Onward, Ends, AskedBefore and IsApology.
func (c *Case) classify(doc *view.Option, mv *procedure.Move) {
	doc.IsApology = slices.Contains(mv.Issues, procedure.Apology)
	asksForDocuments := slices.ContainsFunc(mv.Needs, func(need procedure.Need) bool { return need.Name == procedure.NeedLacks })
	if asksForDocuments && c.History != nil {
		if i := slices.IndexFunc(c.History.Entries, func(e history.Entry) bool { return len(e.Lacks) > 0 && e.Kind != casefile.Erased }); i >= 0 {
			doc.AskedBefore = c.History.Entries[i].Seq
		}
	}
	canSucceed := false // a branch leaves the case open or gives it a result
	for i := range mv.Branches {
		b := &mv.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		to := c.Machine.State(b.To) // nil if the case stays in its state
		fails := to != nil && to.Final() && to.Outcome != procedure.Done
		if fails && !slices.Contains(doc.Ends, to.Title.In(c.Lang)) {
			doc.Ends = append(doc.Ends, to.Title.In(c.Lang))
		}
		canSucceed = canSucceed || !fails
		doc.Onward = doc.Onward || c.Machine.IsOnward(c.Machine.State(c.File.State), mv, b)
	}
	handsOver := slices.ContainsFunc(mv.Needs, func(need procedure.Need) bool { return need.Name == procedure.CollectedBy })
	if canSucceed || handsOver {
		doc.Ends = nil
	}
}

func issuesRefusal(mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Refusal) ||
		slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, procedure.Refusal) })
}

// actorTitle returns the title for an element of Option.By. A role may have the name of one of
// the actors of built-in commands, of which only a resumption is made by roles.
func (c *Case) actorTitle(o *casefile.Option, by string) string {
	switch r := c.Machine.Role(by); {
	case r != nil && (o.Move != nil || o.Event == casefile.EventResume):
		return r.Title.In(c.Lang)
	case by == procedure.ByApplicant:
		return c.say("the applicant")
	case by == procedure.ByParent:
		return c.say("the parent case")
	case by == procedure.ByProgram:
		return c.say("a program")
	case by == casefile.ByOfficer:
		return c.say("any officer of the procedure")
	case by == casefile.ByReceiver:
		return c.say("the receiving unit")
	case by == casefile.ByReader:
		return c.say("a reader of the case")
	case by == casefile.ByMaker:
		return c.say("the person who made the move")
	case by == casefile.ByRespondent:
		return c.say("whom the finding concerns")
	case by == casefile.ByLeader:
		return c.say("a head of or above a unit that held the case")
	case by == casefile.ByHead:
		return c.say("the head of the holding unit")
	case c.File.Holder.IsLocked(), o.Event == casefile.EventRelease:
		return c.say("the holder: ") + c.officer(c.File.Holder.Officer)
	}
	return c.say("the holding unit")
}

// Refusal describes why a command is not possible.
func Refusal(r *casefile.Refusal, lang i18n.Lang) view.RefusalDetail {
	doc := view.RefusalDetail{Code: r.Code, Reason: r.Reason.In(lang), Names: r.Names, Args: map[string]string{}, Allowed: r.Allowed}
	for _, key := range casefile.RefusalArgs[r.Code] {
		switch doc.Args[key] = r.Args[key]; {
		case key == "text" && r.Args["condition"] == "":
			doc.Args[key] = doc.Reason
		case key == "problem":
			doc.Args[key] = cmp.Or(r.Args[key], "invalid")
		}
	}
	return doc
}
