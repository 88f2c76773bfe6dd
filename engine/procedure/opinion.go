package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

const (
	// opinionTemplate names the template from which an opinion is derived. Cases are pinned to what it yields, so
	// its rules and its texts must never change. A change needs a new template.
	opinionTemplate = "opinion-1"
	// opinionSeparator stands between the parent's name and the child's in the name of a derived procedure.
	opinionSeparator = "--"
	// opinionDocument is the written answer.
	opinionDocument = "opinion"
	// silenceAgrees is the only value of the key silence.
	silenceAgrees = "agrees"
)

// SplitOpinion splits the name of an opinion's procedure, PARENT--NAME, into the parent's procedure and the name
// of the child. Any other name is returned as it is, with an empty child.
func SplitOpinion(name string) (parent, child string) {
	parent, child, _ = strings.Cut(name, opinionSeparator)
	return parent, child
}

// IsOpinion reports whether the procedure was derived from an opinion that another procedure asks for.
func (m *Machine) IsOpinion() bool { return strings.Contains(m.Name, opinionSeparator) }

// IsOpinion reports whether the child is an opinion, whose procedure is derived and not written.
func (c *Child) IsOpinion() bool { return strings.Contains(c.Procedure, opinionSeparator) }

// Opinion returns the derived procedure of the child with a name, or nil if that child is no opinion.
func (m *Machine) Opinion(child string) *Machine {
	for _, opinion := range m.Opinions {
		if opinion.Name == opinionName(m.Name, child) {
			return opinion
		}
	}
	return nil
}

// Opinion returns the derived definition of the child with a name, or nil if that child is no opinion.
func (d *Definition) Opinion(child string) *Definition {
	if o := d.child(child); o != nil && o.Procedure == "" {
		return d.deriveOpinion(o)
	}
	return nil
}

func opinionName(parent, child string) string { return parent + opinionSeparator + child }

// child returns the first declaration of the child with a name, or nil.
func (d *Definition) child(name string) *ChildDef {
	for i := range d.States {
		if o := find(d.States[i].Opens, func(o ChildDef) bool { return o.Name == name }); o != nil {
			return o
		}
	}
	return nil
}

// definitionOf returns the definition of a child, derived or written. It returns nil if lookup does not know it.
func (d *Definition) definitionOf(o *ChildDef, lookup func(string) *Definition) *Definition {
	if o.Procedure == "" {
		return d.deriveOpinion(o)
	}
	return lookup(o.Procedure)
}

// deriveOpinion returns the procedure of an opinion that d asks for, by filling in the template. The dates of the
// parent's rules are left out, because they concern when an application is received, not when an opinion is asked for.
//
//i18n:keep stored
func (d *Definition) deriveOpinion(child *ChildDef) *Definition {
	// The role is undeclared only in a faulty parent, whose guards still need the opinion's title and final states.
	role := Named{Name: child.At, Title: i18n.Verbatim(child.At)}
	if declared := findNamed(d.Roles, child.At); declared != nil {
		role = *declared
	}

	within := AllowanceDef{Limits: []LimitDef{{Limit: child.Within}}}
	clock := ClockDef{
		Name:   "answer",
		Title:  i18n.Text{VI: "Thời hạn trả lời", EN: "Time limit to answer"},
		Basis:  d.Legal.Basis,
		Within: within,
	}
	// No percentage can be taken of a limit such as "same day" or one in months, so that gets no warning.
	if allowsPercent(within.Limits) {
		clock.WarnAt = []Warning{{Percent: 75}}
	}

	opinion := &Definition{
		Language: d.Language,
		Name:     opinionName(d.Name, child.Name),
		Version:  d.Version,
		Title: i18n.Text{
			VI: "Ý kiến của " + role.Title.VI + " về «" + d.Title.VI + "»",
			EN: "Opinion of «" + role.Title.EN + "» on «" + d.Title.EN + "»",
		},
		Legal: Legal{
			Basis:      d.Legal.Basis,
			Decision:   d.Legal.Decision,
			Source:     d.Legal.Source,
			Unverified: d.Legal.Unverified,
		},
		Sector:       d.Sector,
		Confidential: d.Confidential,
		Roles:        []Named{role},
		Documents: []Document{
			{Name: opinionDocument, Title: i18n.Text{VI: "Văn bản trả lời", EN: "Written opinion"}},
		},
		Clocks: []ClockDef{clock},
		Open: &MoveDef{
			Title: i18n.Text{VI: "Đề nghị cho ý kiến", EN: "Ask for an opinion"},
			By:    []string{ByParent},
			To:    "asked",
		},
		States: opinionStates(child, within),
	}
	for _, pair := range child.With {
		opinion.declarePassed(d, pair)
	}

	// The template's statuses are codes of Viet Nam's national portal. A parent that gives its own states none has no
	// use for them in its opinions.
	parentHasStatuses := slices.ContainsFunc(d.States, func(s StateDef) bool { return s.NationalStatus != 0 })
	if !parentHasStatuses {
		for i := range opinion.States {
			opinion.States[i].NationalStatus = 0
		}
	}
	return opinion
}

// opinionStates returns the states of the template: one in which the office is asked, and one for each way to end.
// Their national statuses are 4 (being handled), 8 (handling stopped) and 10 (result handed over).
// The move recall is made for the parent case, as when that ends or replaces the request with a new one.
//
//i18n:keep stored
func opinionStates(child *ChildDef, within AllowanceDef) []StateDef {
	written := Need{Name: opinionDocument, Optional: true}
	asked := StateDef{
		Name:           "asked",
		Owner:          child.At,
		Duty:           i18n.Text{VI: "Nghiên cứu, cho ý kiến", EN: "Study the request and give an opinion"},
		Within:         within,
		NationalStatus: 4,
		Moves: []MoveDef{
			{
				Event: "agree",
				Title: i18n.Text{VI: "Đồng ý", EN: "Agree"},
				Needs: []Need{written},
				To:    "agreed",
			},
			{
				Event: "object",
				Title: i18n.Text{VI: "Không đồng ý", EN: "Object"},
				Needs: []Need{{Name: NeedReason}, written},
				To:    "objected",
			},
			{
				Event: "recall",
				Title: i18n.Text{VI: "Không cần ý kiến nữa", EN: "No longer needed"},
				By:    []string{ByParent},
				To:    "recalled",
			},
		},
	}

	ends := []StateDef{
		{Name: "agreed", Title: i18n.Text{VI: "Đã đồng ý", EN: "Agreed"}, Outcome: Done, NationalStatus: 10},
		{Name: "objected", Title: i18n.Text{VI: "Không đồng ý", EN: "Objected"}, Outcome: Refused, NationalStatus: 8},
		{Name: "recalled", Title: i18n.Text{VI: "Đã thu hồi", EN: "Recalled"}, Outcome: Cancelled, NationalStatus: 8},
	}

	// Silence ends in a state of its own, so that it can be told from an agreement that somebody gave. Without the
	// key silence, an unanswered opinion stays open past its limit.
	if child.Silence == silenceAgrees {
		asked.Moves = append(asked.Moves, MoveDef{
			Event: "silence",
			Title: i18n.Text{VI: "Hết hạn không trả lời, coi như đồng ý", EN: "Silence is agreement"},
			After: &Trigger{Kind: TriggerExpiry},
			To:    "silent",
		})
		ends = append(ends, StateDef{
			Name:           "silent",
			Title:          i18n.Text{VI: "Coi như đồng ý vì không trả lời", EN: "Agreed by silence"},
			Outcome:        Done,
			NationalStatus: 10,
		})
	}
	return append([]StateDef{asked}, ends...)
}

// declarePassed declares a document or field that the parent passes to an opinion. The opening does not require it,
// so a value that the parent lacks cannot keep the office from being asked.
func (d *Definition) declarePassed(parent *Definition, pair Pair) {
	if field := parent.field(pair.From); field != nil {
		d.Data = append(d.Data, Field{
			Name:     pair.To,
			Title:    field.Title,
			Type:     field.Type,
			Values:   field.Values,
			Titles:   field.Titles,
			Personal: field.Personal,
		})
	}
	if doc := find(parent.Documents, func(doc Document) bool { return doc.Name == pair.From }); doc != nil {
		d.Documents = append(d.Documents, Document{Name: pair.To, Title: doc.Title})
	}

	d.Open.Needs = append(d.Open.Needs, Need{Name: pair.To, Optional: true})
}

// checkOpinion checks the declaration of a child without a procedure.
func (c *compiler) checkOpinion(path string, child *ChildDef) {
	hasLimit := child.Within != Limit{}
	switch {
	case c.isMissing(path+".at", child.At != "") || c.isMissing(path+".within", hasLimit):
		c.fault("C34 incomplete", path)
	case len(child.Returns) > 0: // the template has no fields of its own to return
		c.fault("C34 opinion", path+".returns")
	case !child.asksLike(c.def.child(child.Name)): // the procedure is derived from the first declaration
		c.fault("C34 differs", path, child.Name)
	}

	// An until limit would be read in the opinion's own case, which has at most optional copies of the parent's
	// fields. A missing limit has been reported above.
	if child.Within.Until != "" {
		c.fault("C04", path+".within", child.Within.String(), wantLimit)
	} else if hasLimit {
		c.checkLimit(path+".within", child.Within)
	}
	if child.Silence != "" {
		checkOneOf(c, path+".silence", child.Silence, []string{silenceAgrees})
	}

	// Each pair declares a name in the derived procedure, so the rules for names apply to it.
	for i, pair := range child.With {
		at := path + ".with." + pair.To
		c.checkSlug(at, pair.To, "_")
		c.checkNeed(at, pair.From)

		// The template has a document named opinion, and the engine gives reason and lacks a meaning of their own.
		switch {
		case slices.Contains([]string{opinionDocument, NeedReason, NeedLacks}, pair.To):
			c.fault("C10 reserved", at)
		case fillsName(child.With[:i], pair.To):
			c.fault("C10", at)
		}
	}
}

// asksLike reports whether two declarations of an opinion yield the same procedure. Their guards may differ.
func (o *ChildDef) asksLike(other *ChildDef) bool {
	return o.At == other.At &&
		o.Silence == other.Silence &&
		normaliseLimit(o.Within) == normaliseLimit(other.Within) &&
		slices.Equal(sortedPairs(o.With), sortedPairs(other.With))
}

// buildOpinions compiles the derived procedures of a definition that has no errors. checkOpinion should have found
// whatever could be wrong with them; anything else is reported at the declaration.
func (c *compiler) buildOpinions() {
	for _, state := range c.m.States {
		for _, child := range state.Opens {
			// A written child is compiled from its own file. Several states may ask for the same opinion, and share
			// its procedure.
			if !child.IsOpinion() || c.m.Opinion(child.Name) != nil {
				continue
			}

			derived := &compiler{def: c.def.Opinion(child.Name), children: c.children, isDerived: true}
			opinion, faults := derived.compile()
			// The paths of a derived procedure are in no file, so the author is pointed at the declaration.
			for _, fault := range faults {
				fault.Path = "states." + state.Name + ".opens." + child.Name
				c.add(fault)
			}
			if opinion != nil { // nil after an error, which fails the parent too
				c.m.Opinions = append(c.m.Opinions, opinion)
			}
		}
	}

	c.m.Opinions = sortedByName(c.m.Opinions, func(m *Machine) string { return m.Name })
}
