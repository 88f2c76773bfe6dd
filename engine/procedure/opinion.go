package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

const (
	// opinionDocument is the written answer.
	opinionDocument = "opinion"
	// agreedState is the final state of an opinion that agrees. No run of steps ends in a state of this name.
	agreedState = "agreed"
	// silenceAgrees is the only value of the key silence.
	silenceAgrees = "agrees"
)

const (
	// AdvisoryRequest is the child's part in the name of the procedure of an advisory opinion, which an officer asks of
	// an office that the procedure does not name. No declared child can have this name, because of its hyphen.
	AdvisoryRequest = "advisory-opinion"
	// Adviser is the role that gives an advisory opinion. No district binds it: the request names a unit.
	Adviser = "adviser"
)

// IsOpinion reports whether the procedure is that of an opinion, declared or advisory.
func (m *Machine) IsOpinion() bool {
	agreed := m.State(agreedState)
	return m.IsRequest() && agreed != nil && agreed.Final()
}

// IsOpinion reports whether the child is an opinion.
func (c *Child) IsOpinion() bool { return c.IsRequest() && !c.IsSteps() }

// IsAdvisory reports whether the procedure is that of an advisory opinion.
func (m *Machine) IsAdvisory() bool {
	return strings.HasSuffix(m.Name, requestSeparator+AdvisoryRequest)
}

// Advisory returns the declaration of an advisory opinion, which gets all documents and values, and has neither an
// office nor a limit. It is nil for a confidential procedure and for that of a request.
func (m *Machine) Advisory() *Child {
	if m.advisory == nil {
		return nil
	}

	// Its opening takes each document and field of this procedure under the same name.
	with := mapSlice(m.advisory.Open.Needs, func(n Need) Pair { return Pair{To: n.Name, From: n.Name} })
	return &Child{Name: AdvisoryRequest, Procedure: m.advisory.Name, With: with}
}

// takesAdvice reports whether a case of d may ask for an advisory opinion. The values of a confidential case must not
// all leave its readers, and a request makes no requests of its own.
func (d *Definition) takesAdvice() bool {
	return !d.Confidential && !strings.Contains(d.Name, requestSeparator)
}

// deriveAdvisory returns the procedure of the advisory opinions that cases of d ask for.
//
//i18n:keep stored
func (d *Definition) deriveAdvisory() *Definition {
	role := Named{Name: Adviser, Title: i18n.Text{VI: "Cơ quan được hỏi ý kiến", EN: "Office consulted"}}
	parts := opinionParts(&ChildDef{Name: AdvisoryRequest, With: d.everything()}, role)
	parts.title = i18n.Text{
		VI: "Ý kiến tham khảo về «" + d.Title.VI + "»",
		EN: "Advisory opinion on «" + d.Title.EN + "»",
	}
	return d.deriveRequest(parts)
}

// deriveOpinion returns the procedure of an opinion that d declares.
//
//i18n:keep stored
func (d *Definition) deriveOpinion(child *ChildDef) *Definition {
	office := d.OfficeTitle(child.At)
	role := Named{Name: child.At, Title: office}
	if d.isAtField(child.At) { // the field names only a district, whose own binding finds the officer
		role.Name = RankOfficer
	}

	parts := opinionParts(child, role)
	parts.title = i18n.Text{
		VI: "Ý kiến của " + office.VI + " về «" + d.Title.VI + "»",
		EN: "Opinion of «" + office.EN + "» on «" + d.Title.EN + "»",
	}
	return d.deriveRequest(parts)
}

// opinionParts returns the parts of an opinion, except its title. It has one step, which role owns.
//
//i18n:keep stored
func opinionParts(child *ChildDef, role Named) requestParts {
	// An advisory opinion is given all the documents of its case, one of which may have this name.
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

	// Silence ends in a state of its own, so that it can be told from an agreement that somebody gave. Without the
	// key silence, an unanswered opinion stays open past its limit.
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
		roles:       []Named{role},
		documents:   []Document{{Name: answer, Title: i18n.Text{VI: "Văn bản trả lời", EN: "Written opinion"}}},
		with:        child.With,
		steps:       []StateDef{asked},
		ends:        ends,
	}
}

// checkOpinion checks the declaration of a child without a procedure.
func (c *compiler) checkOpinion(path string, child *ChildDef) {
	switch {
	case c.isMissing(path+".at", child.At != "") || c.isMissing(path+".within", child.Within.isSet()):
		c.addError("C34 incomplete", path)
	case len(child.Returns) > 0: // the template has no fields of its own to return
		c.addError("C34 opinion", path+".returns")
	case !child.asksLike(c.def.child(child.Name)): // the procedure is derived from the first declaration
		c.addError("C34 differs", path, child.Name)
	}

	// The switch above has reported a missing at, and the parser an unreadable one.
	if child.At != "" {
		c.checkOfficeName(path+".at", child.At)
	}
	// Unlike a waiting state, an opinion cannot give a reason instead of a limit.
	if child.Within.isSet() && len(child.Within.Limits) == 0 {
		c.addError("C04", path+".within", "within", wantLimit)
	}
	c.checkBudget(path+".within", child.Within, c.checkLimit)
	if child.Silence != "" {
		checkOneOf(c, path+".silence", child.Silence, []string{silenceAgrees})
	}

	// Each pair declares a name in the derived procedure, so the rules for names apply to it.
	for i, pair := range child.With {
		at := path + ".with." + pair.To
		c.checkSlug(at, pair.To, "_")
		c.checkNeed(at, pair.From)

		// The template has a document named opinion, and the engine gives the keys of an input a meaning of their own.
		switch {
		case pair.To == opinionDocument || IsReservedKey(pair.To):
			c.addError("C10 reserved", at)
		case fillsName(child.With[:i], pair.To): // an earlier pair declares the same name
			c.addError("C10", at)
		}
	}
}

// asksLike reports whether two declarations of an opinion ask the same of the same office. Their guards may differ.
func (o *ChildDef) asksLike(other *ChildDef) bool {
	isSameLimit := func(a, b LimitDef) bool {
		return a.When == b.When && normaliseLimit(a.Limit) == normaliseLimit(b.Limit)
	}
	return o.At == other.At &&
		o.Silence == other.Silence &&
		slices.EqualFunc(o.Within.Limits, other.Within.Limits, isSameLimit) &&
		slices.Equal(sortedPairs(o.With), sortedPairs(other.With))
}

// checkOpinionGuards warns about an opinion whose guard reads visits (C61). Such a guard is meant to spare the office
// a second round, which the engine does by itself. It would also let the opinion cease to be required.
func (c *compiler) checkOpinionGuards() {
	for _, state := range c.m.States {
		for _, child := range state.Opens {
			if child.IsOpinion() && child.When.mentions("visits") {
				c.warn("C61", child.path(state)+".when")
			}
		}
	}
}
