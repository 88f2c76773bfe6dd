package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

const (
	// opinionDocument is the name of the document that holds an office's written opinion.
	opinionDocument = "opinion"
	// agreedState is the final state of an opinion in which the office agreed. No other generated procedure has a final
	// state of this name; [Machine.IsOpinion] relies on that.
	agreedState = "agreed"
	// silenceAgrees is the only valid value of [Child.Silence]. It means that no answer within the time limit counts as
	// agreement.
	silenceAgrees = "agrees"
)

const (
	// AdvisoryRequest is the name of the child case for an advisory opinion, in which an officer consults an office
	// that the procedure does not name. The hyphen ensures that no declared child has the same name.
	AdvisoryRequest = "advisory-opinion"
	// Adviser is the role that gives an advisory opinion. Districts do not assign this role to a unit, because the
	// officer who asks chooses the unit.
	Adviser = "adviser"
)

//i18n:keep stored
var adviser = Named{Name: Adviser, Title: i18n.Text{VI: "Cơ quan được hỏi ý kiến", EN: "Office consulted"}}

// IsOpinion reports whether m is the generated procedure for an opinion: a child case that asks another office to agree
// or object. This includes advisory opinions; see [Machine.IsAdvisory].
func (m *Machine) IsOpinion() bool {
	agreed := m.State(agreedState)
	return m.IsRequest() && agreed != nil && agreed.Final()
}

// IsAgreement reports whether m is an opinion, and trans is the transition with which the office says that it agrees.
func (m *Machine) IsAgreement(trans *Transition) bool {
	return m.IsOpinion() && trans.Branches[0].To == agreedState
}

// IsOpinion reports whether the child case asks another office to agree or object.
func (c *Child) IsOpinion() bool { return c.IsRequest() && !c.IsSteps() }

// IsAdvisory reports whether m is the generated procedure for an advisory opinion, in which an officer consults an
// office that the parent's procedure does not name.
func (m *Machine) IsAdvisory() bool {
	return strings.HasSuffix(m.Name, requestSeparator+AdvisoryRequest)
}

// AsksChosenUnit reports whether m is an opinion that is sent to a unit, and names no role there. That is so for an
// advisory opinion, and for the follow-up of a request that named no role.
func (m *Machine) AsksChosenUnit() bool {
	return m.IsAdvisory() || (IsFollowUp(m.Name) && m.Role(Adviser) != nil)
}

// Advisory returns the declaration of the child case that asks for an advisory opinion. An officer uses such a child to
// consult any office, even one that the procedure does not name. The child gets all of its parent's documents and
// fields. Its At and Within are empty, because the office and the time limit are chosen each time.
//
// The result is nil if the procedure does not allow advisory opinions. They are not available in a confidential case,
// or in a case that is itself a request from another office.
func (m *Machine) Advisory() *Child {
	if m.advisory == nil {
		return nil
	}

	// The generated procedure accepts each of m's documents and fields under the same name.
	with := mapSlice(m.advisory.Open.Needs, func(n Need) Pair { return Pair{To: n.Name, From: n.Name} })
	return &Child{Name: AdvisoryRequest, Procedure: m.advisory.Name, With: with}
}

// allowsAdvisoryOpinion reports whether an officer may ask any office for an advisory opinion on a case of this
// procedure. A confidential case does not allow that, because the office would receive all of its data.
//
// A request to another office runs as a child case, with an automatically generated procedure. The result is false for
// such a procedure too.
func (d *Definition) allowsAdvisoryOpinion() bool {
	return !d.Confidential && !strings.Contains(d.Name, requestSeparator)
}

// deriveAdvisory generates the procedure for advisory opinions on the cases of d. An advisory opinion is a child case
// in which an officer consults an office that d does not name. It gets all of its parent's documents and fields.
//
//i18n:keep stored
func (d *Definition) deriveAdvisory() *Definition {
	parts := opinionParts(&ChildDef{Name: AdvisoryRequest, With: d.everything()}, adviser)
	parts.title = i18n.Text{
		VI: "Ý kiến tham khảo về «" + d.Title.VI + "»",
		EN: "Advisory opinion on «" + d.Title.EN + "»",
	}
	return d.deriveRequest(parts)
}

// deriveOpinion generates the procedure for an opinion that d declares. An opinion is a child case that asks another
// office, which child.At names, to agree or object.
//
//i18n:keep stored
func (d *Definition) deriveOpinion(child *ChildDef) *Definition {
	office := d.OfficeTitle(child.At)
	role := Named{Name: child.At, Title: office}
	if d.isAtField(child.At) { // the case chooses a district to ask, and that district's officers answer
		role.Name = RankOfficer
	}

	parts := opinionParts(child, role)
	parts.title = i18n.Text{
		VI: "Ý kiến của " + office.VI + " về «" + d.Title.VI + "»",
		EN: "Opinion of «" + office.EN + "» on «" + d.Title.EN + "»",
	}
	return d.deriveRequest(parts)
}

// opinionParts returns the states and declarations from which an opinion's procedure is generated. An opinion is a
// child case that asks another office to agree or object. Its procedure has a single step, which the given role owns.
// The caller must set the title.
//
//i18n:keep stored
func opinionParts(child *ChildDef, role Named) requestParts {
	// The office's written reply is a document, normally named "opinion". Choose another name if the parent case
	// already passes an item with that name.
	answer := freeName(opinionDocument, func(name string) bool { return fillsName(child.With, name) })
	written := Need{Name: answer, Optional: true}
	within := nominalLimit(child.Within)

	asked := StateDef{
		Name:   "asked",
		Owner:  role.Name,
		Duty:   i18n.Text{VI: "Nghiên cứu, cho ý kiến", EN: "Study the request and give an opinion"},
		Within: BudgetDef{Limits: []LimitDef{{Limit: within}}},
		Transitions: []TransitionDef{
			{
				Event: "agree",
				Title: i18n.Text{VI: "Đồng ý", EN: "Agree"},
				Needs: []Need{written},
				To:    agreedState,
			},
			{
				Event: "object",
				Title: i18n.Text{VI: "Không đồng ý", EN: "Object"},
				Needs: []Need{{Name: NeedReason}, written},
				To:    "objected",
			},
		},
	}
	ends := []StateDef{
		{Name: agreedState, Title: i18n.Text{VI: "Đã đồng ý", EN: "Agreed"}, Outcome: Done},
		{Name: "objected", Title: i18n.Text{VI: "Không đồng ý", EN: "Objected"}, Outcome: Refused},
	}

	// If the procedure says that silence means agreement, end the opinion automatically when its time limit expires.
	// Use a separate final state, so that silence can be distinguished from an explicit agreement.
	if child.Silence == silenceAgrees {
		asked.Transitions = append(asked.Transitions, TransitionDef{
			Event: "silence",
			Title: i18n.Text{VI: "Hết hạn không trả lời, coi như đồng ý", EN: "Silence is agreement"},
			After: &Trigger{Kind: TriggerExpiry},
			To:    "silent",
		})
		ends = append(ends, StateDef{
			Name:    "silent",
			Title:   i18n.Text{VI: "Coi như đồng ý vì không trả lời", EN: "Agreed by silence"},
			Outcome: Done,
		})
	}

	return requestParts{
		name:        child.Name,
		openTitle:   i18n.Text{VI: "Đề nghị cho ý kiến", EN: "Ask for an opinion"},
		recallTitle: i18n.Text{VI: "Không cần ý kiến nữa", EN: "No longer needed"},
		within:      within,
		warnAt:      child.WarnAt,
		roles:       []Named{role},
		documents:   []Document{{Name: answer, Title: i18n.Text{VI: "Văn bản trả lời", EN: "Written opinion"}}},
		with:        child.With,
		steps:       []StateDef{asked},
		ends:        ends,
	}
}

// checkOpinion validates the declaration of an opinion, and records any errors under path. An opinion is a child case
// that asks another office to agree or object. Its procedure is generated from the declaration. child is a result
// of [Definition.Opens], and written is its source.
func (c *compiler) checkOpinion(path string, child, written *ChildDef) {
	switch {
	case c.isMissing(path+".at", child.At != "") || c.isMissing(path+".within", child.Within.isSet()):
		c.addError("C34 incomplete", path)
	case len(child.Returns) > 0: // an opinion has no fields of its own to return
		c.addError("C34 opinion", path+".returns")
	// Several states may ask for the same opinion. Only the first declaration is used to generate its procedure, so the
	// others must match.
	case !written.isSameRequest(c.def.child(written.Name)):
		c.addError("C34 differs", path, written.Name)
	}

	// If At is empty, the switch above or the parser has already reported that.
	if child.At != "" {
		c.checkOfficeName(path+".at", child.At)
	}
	// A waiting state may explain in words why it has no time limit, but an opinion must have a real limit.
	if child.Within.isSet() && len(child.Within.Limits) == 0 {
		c.addError("C04", path+".within", "within", wantLimit)
	}
	c.checkBudget(path+".within", child.Within, c.checkLimit)
	c.checkWarnings(path+".warn_at", child.WarnAt, child.Within)
	if child.Silence != "" {
		c.checkOneOf(path+".silence", child.Silence, []string{silenceAgrees})
	}

	// child.With lists the documents and fields that the other office receives. pair.From is an item's name in this
	// procedure. pair.To declares its name in the generated procedure, so validate it like any other new name.
	for i, pair := range child.With {
		at := path + ".with." + pair.To
		c.checkSlug(at, pair.To, "_")
		c.checkNeed(at, pair.From)

		// The generated procedure already has a document named "opinion", and the names of built-in inputs are reserved
		// too.
		switch {
		case pair.To == opinionDocument || IsReservedKey(pair.To):
			c.addError("C10 reserved", at)
		case fillsName(child.With[:i], pair.To): // an earlier pair declares the same name
			c.addError("C10", at)
		}
	}
}

// isSameRequest reports whether two declarations of a child case ask the same office for its opinion, with the same
// time limits and warnings, the same rule for a missing answer, and the same data. Their When conditions may differ.
//
// Several states may declare an opinion under one name. The compiler generates only one procedure per name, so those
// declarations must match.
func (o *ChildDef) isSameRequest(other *ChildDef) bool {
	isSameLimit := func(a, b LimitDef) bool {
		return a.When == b.When && normaliseLimit(a.Limit) == normaliseLimit(b.Limit)
	}
	return o.At == other.At &&
		o.ForEach == other.ForEach &&
		o.Silence == other.Silence &&
		slices.Equal(sortedWarnings(o.WarnAt), sortedWarnings(other.WarnAt)) &&
		slices.EqualFunc(o.Within.Limits, other.Within.Limits, isSameLimit) &&
		slices.Equal(sortedPairs(o.With), sortedPairs(other.With))
}

// checkOpinionGuards checks the conditions under which other offices are asked for an opinion. It gives warning C61 if
// a condition depends on how often the case has visited a state, as in "visits.sign == 1".
//
// Authors write that to avoid asking an office twice, but the engine already avoids needless repeats. Such a condition
// also becomes false on a second visit, so the opinion would stop being required.
func (c *compiler) checkOpinionGuards() {
	for _, state := range c.m.States {
		for _, child := range state.Opens {
			if child.IsOpinion() && child.When.mentions("visits") {
				c.warn("C61", child.path(state)+".when")
			}
		}
	}
}
