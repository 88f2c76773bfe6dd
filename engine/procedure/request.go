package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/sla"
)

// Whatever another office does for a case is a request: a child case whose procedure is not written, but derived from
// the case's own. This file has what all requests share. An opinion (opinion.go) is a request with one step and two
// answers. A run of steps (office.go) is a request whose answers are the next moves of its case.

const (
	// opinionTemplate and stepsTemplate name the two ways in which the template is filled in. Cases are pinned to what
	// they yield, so their rules and their texts must never change. A change needs a new number.
	opinionTemplate = "opinion-1"
	stepsTemplate   = "steps-1"
	// requestSeparator stands between the parent's name and the child's in the name of a derived procedure.
	requestSeparator = "--"
)

// SplitRequest splits the name of a request's procedure, PARENT--NAME, into the parent's procedure and the name
// of the child. Any other name is returned as it is, with an empty child.
func SplitRequest(name string) (parent, child string) {
	parent, child, _ = strings.Cut(name, requestSeparator)
	return parent, child
}

func requestName(parent, child string) string { return parent + requestSeparator + child }

// IsRequest reports whether the procedure was derived from another, for an opinion or a run of steps.
func (m *Machine) IsRequest() bool { return strings.Contains(m.Name, requestSeparator) }

// IsRequest reports whether the child's procedure is derived and not written.
func (c *Child) IsRequest() bool { return strings.Contains(c.Procedure, requestSeparator) }

// Request returns the derived procedure of the child with a name, which may be [AdvisoryRequest]. It returns nil if
// there is no such request.
func (m *Machine) Request(child string) *Machine {
	if child == AdvisoryRequest {
		return m.advisory
	}

	for _, request := range m.Requests {
		if request.Name == requestName(m.Name, child) {
			return request
		}
	}
	return nil
}

// Request returns the definition of the procedure that [Machine.Request] returns, or nil.
func (d *Definition) Request(child string) *Definition {
	if child == AdvisoryRequest && d.takesAdvice() {
		return d.deriveAdvisory()
	}
	if state := d.State(child); state != nil && state.At != "" {
		return d.deriveSteps(state)
	}
	if declared := d.child(child); declared != nil && declared.Procedure == "" {
		return d.deriveOpinion(declared)
	}
	return nil
}

// child returns the first declaration under opens of the child with a name, or nil.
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

// requestParts is what differs between the procedures of requests.
type requestParts struct {
	name        string     // of the child
	title       i18n.Text  // of the procedure
	openTitle   i18n.Text  // of its opening
	recallTitle i18n.Text  // of the move with which its case ends it
	within      sla.Limit  // the nominal limit of its timer
	roles       []Named    // the owners of its steps
	documents   []Document // those that it has besides what the case passes
	with        []Pair     // what the case passes
	steps       []StateDef // the open states, with all their moves but the recall; a request begins in the first
	ends        []StateDef // the final states, but for that of the recall
}

// deriveRequest returns the procedure of a request of d, by filling in the template. The dates of the parent's rules
// are left out, because they concern when an application is received, not when another office is asked.
func (d *Definition) deriveRequest(parts requestParts) *Definition {
	request := &Definition{
		Language: d.Language,
		Name:     requestName(d.Name, parts.name),
		Version:  d.Version,
		Title:    parts.title,
		Legal: Legal{
			Basis:      d.Legal.Basis,
			Decision:   d.Legal.Decision,
			Source:     d.Legal.Source,
			Unverified: d.Legal.Unverified,
		},
		Sector:       d.Sector,
		Confidential: d.Confidential,
		Classes:      d.Classes,
		Roles:        parts.roles,
		Documents:    parts.documents,
		Open:         &TransitionDef{Title: parts.openTitle, By: []string{ByParent}, To: parts.steps[0].Name},
		States:       slices.Concat(parts.steps, parts.ends),
	}
	for _, pair := range parts.with {
		request.declarePassed(d, pair)
	}

	request.addRecall(parts.recallTitle)
	request.addAnswerTimer(parts.within)

	// The statuses are codes of Viet Nam's national portal. A parent that gives its own states none has no use for
	// them in its requests.
	if slices.ContainsFunc(d.States, func(s StateDef) bool { return s.NationalStatus != 0 }) {
		request.addNationalStatuses()
	}
	return request
}

// declarePassed declares a document or field that the parent passes to a request. The opening does not require it,
// so a value that the parent lacks cannot keep the office from being asked.
func (d *Definition) declarePassed(parent *Definition, pair Pair) {
	if field := parent.field(pair.From); field != nil {
		// The field keeps its limits, because the other office may change the value and return it to the parent.
		passed := *field
		passed.Name = pair.To
		passed.By = "" // that office may fill whatever its steps need
		passed.Search = false
		d.Data = append(d.Data, passed)
	}
	if doc := find(parent.Documents, func(doc Document) bool { return doc.Name == pair.From }); doc != nil {
		d.Documents = append(d.Documents, Document{Name: pair.To, Title: doc.Title, Help: doc.Help})
	}

	d.Open.Needs = append(d.Open.Needs, Need{Name: pair.To, Optional: true})
}

// addRecall gives each step of a request the move that is made for the parent case, as when that ends or replaces the
// request with a new one.
//
//i18n:keep stored
func (d *Definition) addRecall(title i18n.Text) {
	recall := TransitionDef{
		Event: freeName("recall", d.hasEvent),
		Title: title,
		By:    []string{ByParent},
		To:    freeName("recalled", d.hasState),
	}
	for i := range d.States {
		if step := &d.States[i]; step.Outcome == "" {
			step.Transitions = append(step.Transitions, recall)
			recall.Title = i18n.Text{} // an event has its title at only one of its moves
		}
	}

	end := StateDef{Name: recall.To, Title: i18n.Text{VI: "Đã thu hồi", EN: "Recalled"}, Outcome: Cancelled}
	d.States = append(d.States, end)
}

// addAnswerTimer gives a request its only timer.
//
//i18n:keep stored
func (d *Definition) addAnswerTimer(within sla.Limit) {
	timer := TimerDef{
		Name:   freeName("answer", d.hasState),
		Title:  i18n.Text{VI: "Thời hạn trả lời", EN: "Time limit to answer"},
		Basis:  d.Legal.Basis,
		Within: BudgetDef{Limits: []LimitDef{{Limit: within}}},
	}
	// No percentage can be taken of a limit such as "same day" or one in months, so that gets no warning.
	if allowsPercent(timer.Within.Limits) {
		timer.WarnAt = []sla.Warning{{Percent: 75}}
	}
	d.Timers = []TimerDef{timer}
}

// addNationalStatuses gives each state of a request its status on the national portal.
func (d *Definition) addNationalStatuses() {
	const beingHandled, handlingStopped, handedOver = 4, 8, 10

	for i := range d.States {
		switch state := &d.States[i]; state.Outcome {
		case "":
			state.NationalStatus = beingHandled
		case Done:
			state.NationalStatus = handedOver
		default:
			state.NationalStatus = handlingStopped
		}
	}
}

// nominalLimit returns the limit that the procedure of a request declares. The case chooses the real one when it asks,
// and the request's opening records that. The nominal limit is the default of the first allowance whose default has a
// length of its own, or else one working day.
func nominalLimit(budgets ...BudgetDef) sla.Limit {
	for _, budget := range budgets {
		if count := len(budget.Limits); count > 0 {
			// This takes the published time of a share, and is zero for an until and for the rest of the total.
			if length := budget.Limits[count-1].Limit.Limit; length != (calendar.Limit{}) {
				return sla.Limit{Limit: length}
			}
		}
	}
	return sla.Limit{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}
}

// everything returns the pairs that pass each document and field of d under its own name.
func (d *Definition) everything() []Pair {
	documents := mapSlice(d.Documents, func(doc Document) Pair { return Pair{To: doc.Name, From: doc.Name} })
	fields := mapSlice(d.Data, func(field Field) Pair { return Pair{To: field.Name, From: field.Name} })
	return slices.Concat(documents, fields)
}

// freeName returns a name for something that the template adds. That is name, with a suffix if it is taken.
func freeName(name string, isTaken func(string) bool) string {
	for isTaken(name) {
		name += "_2"
	}
	return name
}

// buildRequests compiles the derived procedures of a definition that has no errors. checkOpinion and checkOffice should
// have found whatever could be wrong with them; anything else is reported at the declaration.
func (c *compiler) buildRequests() {
	for _, state := range c.m.States {
		for _, child := range state.Opens {
			// A written child is compiled from its own file. Several states may ask for the same opinion, and share
			// its procedure.
			if !child.IsRequest() || c.m.Request(child.Name) != nil {
				continue
			}

			request, errors := compileRequest(c.def.Request(child.Name))
			// The paths of a derived procedure are in no file, so the author is pointed at the declaration.
			for _, diag := range errors {
				diag.Path = child.path(state)
				c.add(diag)
			}
			if request != nil { // nil after an error, which fails the parent too
				c.m.Requests = append(c.m.Requests, request)
			}
		}
	}
	c.m.Requests = sortedByName(c.m.Requests, func(m *Machine) string { return m.Name })

	// A confidential procedure, and that of a request, cannot ask for an advisory opinion.
	if c.def.takesAdvice() {
		// Its procedure has only the template's rules and declarations that were checked here, so no error is expected.
		// After one, advisory would stay nil, and the parent would compile without it.
		c.m.advisory, _ = compileRequest(c.def.deriveAdvisory())
	}
}

// compileRequest compiles a derived definition. It returns no warnings, because nobody can edit the template.
func compileRequest(def *Definition) (*Machine, []Diagnostic) {
	derived := &compiler{def: def, children: func(string) *Definition { return nil }, isDerived: true}
	machine, diags := derived.compile()
	return machine, slices.DeleteFunc(diags, func(f Diagnostic) bool { return f.Warning })
}

// path returns where the file declares a child of a state.
func (c *Child) path(state *State) string {
	if c.IsSteps() {
		return "states." + state.Name + ".steps"
	}
	return "states." + state.Name + ".opens." + c.Name
}
