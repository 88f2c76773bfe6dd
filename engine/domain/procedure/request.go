package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// A request is a child case in which another office does work for a parent case. Nobody writes a file for a request's
// procedure. The compiler generates that procedure from the parent's definition, by filling in a template.
//
// There are two kinds of request. An opinion (opinion.go) has one step, in which the office agrees or objects. A run of
// steps (office.go) has one or more steps, and its outcome selects the parent's next transition. This file has the code
// that both kinds share.

const (
	// opinionTemplate and stepsTemplate identify the templates that generate the procedures of the two kinds of
	// request. Existing cases depend on the generated rules and texts, so a template's output must never change. A
	// changed template needs a new number.
	opinionTemplate = "opinion-1"
	stepsTemplate   = "steps-1"
	// requestSeparator separates the two parts of a generated procedure's name, as in "permit--fire_police".
	requestSeparator = "--"
)

// SplitRequest splits the procedure name of a request into the parent's procedure name and the request's own name. For
// example, "permit--fire_police" yields "permit" and "fire_police". For an ordinary procedure, parent is the whole name
// and child is "".
func SplitRequest(name string) (parent, child string) {
	parent, child, _ = strings.Cut(name, requestSeparator)
	return parent, child
}

func requestName(parent, child string) string { return parent + requestSeparator + child }

// IsRequest reports whether the procedure was generated for a request. A request is a child case that asks another
// office to give an opinion or to carry out some steps.
func (m *Machine) IsRequest() bool { return strings.Contains(m.Name, requestSeparator) }

// IsRequest reports whether the child case is a request to another office. A request's procedure is generated from the
// parent's procedure, whereas any other child's procedure has its own file.
func (c *Child) IsRequest() bool { return strings.Contains(c.Procedure, requestSeparator) }

// Request returns the generated procedure of the named request, or nil if there is no such request. A request is a
// child case that asks another office for work. The name is either that of a declared request or [AdvisoryRequest].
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

// Request generates the definition of the procedure for the named request. It returns nil if there is no such request.
// [Machine.Request] returns the same procedure in compiled form.
func (d *Definition) Request(child string) *Definition {
	if child == AdvisoryRequest && d.allowsAdvisoryOpinion() {
		return d.deriveAdvisory()
	}
	if state := d.State(child); state != nil && state.At != "" {
		return d.deriveSteps(state)
	}

	name, isFollowUp := strings.CutSuffix(child, followUpSuffix)
	switch declared := d.expandedChild(name); {
	case declared == nil:
	case isFollowUp && declared.ForEach != "":
		return d.deriveFollowUp(declared)
	case !isFollowUp && declared.Procedure == "":
		return d.deriveOpinion(declared)
	}
	return nil
}

// child returns the first declaration of the named child case in any state, or nil if no state opens such a child.
func (d *Definition) child(name string) *ChildDef {
	for i := range d.States {
		if o := find(d.States[i].Opens, func(o ChildDef) bool { return o.Name == name }); o != nil {
			return o
		}
	}
	return nil
}

// definitionOf returns the definition of the procedure that a child case runs. A child that names no procedure asks
// another office for an opinion, and its definition is generated. For any other child, definitionOf returns the result
// of lookup, which is nil for an unknown procedure.
func (d *Definition) definitionOf(o *ChildDef, lookup func(string) *Definition) *Definition {
	if o.Procedure == "" {
		return d.deriveOpinion(o)
	}
	return lookup(o.Procedure)
}

// requestParts is the input to [Definition.deriveRequest], which generates the procedure for a request. A request is a
// child case in which another office does work for a parent case.
type requestParts struct {
	name        string        // the request's name within the parent's procedure
	title       i18n.Text     // the title of the generated procedure
	openTitle   i18n.Text     // the title of the transition that opens the request
	recallTitle i18n.Text     // the title of the transition by which the parent cancels the request
	within      sla.Limit     // the timer's placeholder limit; see nominalLimit
	warnAt      []sla.Warning // the timer's warnings, or nil for the default
	roles       []Named       // the roles that own the steps
	documents   []Document    // the request's own documents, besides any from the parent
	with        []Pair        // the fields and documents that the parent passes to the request
	// the non-final states, starting with the initial state; addRecall adds the cancelling transition
	steps []StateDef
	ends  []StateDef // the final states; addRecall adds one more for a cancelled request
}

// deriveRequest generates the procedure for a request, which is a child case in which another office does work for its
// parent. The receiver is the parent's procedure, and the parts parameter supplies the office's states. deriveRequest
// adds what every request has: a timer, and a transition that lets the parent cancel the request.
//
// The request inherits the parent's legal sources, but not their validity dates. Those dates restrict when an
// application is received, not when another office is asked.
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
	request.addAnswerTimer(parts.within, parts.warnAt)

	// The statuses are codes for Viet Nam's national portal. Add them only if the parent uses them too.
	if slices.ContainsFunc(d.States, func(s StateDef) bool { return s.NationalStatus != 0 }) {
		request.addNationalStatuses()
	}
	return request
}

// declarePassed declares a field or document that a case passes along with a request to another office. The request
// runs as a child case, and d is its procedure. The item is named pair.From in the parent procedure, and pair.To in d.
//
// The item is optional when the request opens, so that a missing value cannot prevent the office from being asked.
func (d *Definition) declarePassed(parent *Definition, pair Pair) {
	if field := parent.field(pair.From); field != nil {
		// Keep the field's validation rules, because the other office may change the value and return it to the parent.
		passed := *field
		passed.Name = pair.To
		passed.By = "" // let the other office fill in any field that its steps need
		passed.Search = false
		passed.Computed = "" // the other office gets the result, and perhaps not the inputs
		passed.Optional = false
		passed.Columns = passedColumns(passed.Columns)
		d.Data = append(d.Data, passed)
	}
	if doc := find(parent.Documents, func(doc Document) bool { return doc.Name == pair.From }); doc != nil {
		d.Documents = append(d.Documents, Document{Name: pair.To, Title: doc.Title, Help: doc.Help})
	}

	d.Open.Needs = append(d.Open.Needs, Need{Name: pair.To, Optional: true})
}

// addRecall lets a parent case cancel a request that it has sent to another office. This happens, for example, when the
// parent ends or replaces the request. The request runs as a child case whose procedure is d. addRecall gives d a final
// state "recalled", and a transition to that state from every non-final state.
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
			recall.Title = i18n.Text{} // only one transition of an event may declare the title
		}
	}

	end := StateDef{Name: recall.To, Title: i18n.Text{VI: "Đã thu hồi", EN: "Recalled"}, Outcome: Cancelled}
	d.States = append(d.States, end)
}

// addAnswerTimer sets the only timer of d, the procedure of a request to another office. The timer limits how long the
// office may take to answer. If warnAt is empty, the timer warns when 75% of the time has passed, where the limit
// allows it.
//
//i18n:keep stored
func (d *Definition) addAnswerTimer(within sla.Limit, warnAt []sla.Warning) {
	timer := TimerDef{
		Name:   freeName("answer", d.hasState),
		Title:  i18n.Text{VI: "Thời hạn trả lời", EN: "Time limit to answer"},
		Basis:  d.Legal.Basis,
		Within: BudgetDef{Limits: []LimitDef{{Limit: within}}},
		WarnAt: warnAt,
	}
	// A limit such as "same day" or "1 month" does not support percentages, so it gets no warning.
	if len(warnAt) == 0 && allowsPercent(timer.Within.Limits) {
		timer.WarnAt = []sla.Warning{{Percent: 75}}
	}
	d.Timers = []TimerDef{timer}
}

// addNationalStatuses gives each state of a generated procedure the status code that Viet Nam's national portal shows
// for a case in that state.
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

// nominalLimit returns a placeholder time limit for the generated procedure of a request, which is a child case at
// another office. The parent case chooses the real limit when it sends the request, and the request's journal records
// that limit.
//
// The placeholder comes from the first budget whose default limit (the last in its list) states a duration. If there is
// no such budget, the placeholder is one working day.
func nominalLimit(budgets ...BudgetDef) sla.Limit {
	for _, budget := range budgets {
		if count := len(budget.Limits); count > 0 {
			// For "8 of 40 working hours", length is 8 working hours. It is zero for "until FIELD" and "rest of the
			// total".
			if length := budget.Limits[count-1].Limit.Limit; length != (calendar.Limit{}) {
				return sla.Limit{Limit: length}
			}
		}
	}
	return sla.Limit{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}
}

// everything returns a [Child.With] list that gives a child case all of its parent's documents and fields, under the
// same names.
func (d *Definition) everything() []Pair {
	documents := mapSlice(d.Documents, func(doc Document) Pair { return Pair{To: doc.Name, From: doc.Name} })
	fields := mapSlice(d.Data, func(field Field) Pair { return Pair{To: field.Name, From: field.Name} })
	return slices.Concat(documents, fields)
}

// freeName returns name, with "_2" appended as often as necessary until isTaken returns false. It keeps generated names
// from clashing with names that the procedure's author chose.
func freeName(name string, isTaken func(string) bool) string {
	for isTaken(name) {
		name += "_2"
	}
	return name
}

// buildRequests generates and compiles a procedure for each request that a case can send to another office, and stores
// the results in c.m. The procedure that declares the requests, called the parent, must have no errors.
//
// checkOpinion and checkOffice should already have caught any invalid request. If a generated procedure still fails to
// compile, its errors are reported where the parent declares the request.
func (c *compiler) buildRequests() {
	for _, state := range c.m.States {
		for _, child := range state.Opens {
			if child.IsRequest() { // any other child has its own procedure file
				c.buildRequest(child.path(state), child.Name)
			}
			if child.ForEach != "" {
				c.buildRequest(child.path(state), child.Name+followUpSuffix)
			}
		}
	}

	c.m.Requests = sortedByName(c.m.Requests, func(m *Machine) string { return m.Name })

	// An advisory opinion comes from an office that the procedure does not name. A case cannot ask for one if it is
	// confidential, or is itself a request.
	if c.def.allowsAdvisoryOpinion() {
		// Ignore the errors: the generated procedure consists of fixed states and of the parent's declarations, which
		// have already been checked. If it did fail to compile, the parent would just offer no advisory opinions.
		c.m.advisory, _ = compileRequest(c.def.deriveAdvisory())
	}
}

// compileRequest compiles a child procedure that was generated to handle a request to another office. It drops warnings
// from the diagnostics, because a procedure's author cannot edit the generated definition.
func compileRequest(def *Definition) (*Machine, []Diagnostic) {
	derived := &compiler{def: def, children: func(string) *Definition { return nil }, isDerived: true}
	machine, diags := derived.compile()
	return machine, slices.DeleteFunc(diags, func(f Diagnostic) bool { return f.Warning })
}

// path returns the YAML path at which the state declares the child case, such as "states.review.opens.fire_police". It
// is used to position diagnostics.
func (c *Child) path(state *State) string {
	if c.IsSteps() {
		return "states." + state.Name + ".steps"
	}
	return "states." + state.Name + ".opens." + c.Key()
}

// buildRequest adds the procedure of the named request to c.m.Requests, unless another state has asked for the same
// opinion. A generated procedure has no file, so its errors are reported at path.
func (c *compiler) buildRequest(path, name string) {
	if c.m.Request(name) != nil {
		return
	}

	request, errors := compileRequest(c.def.Request(name))
	for _, diag := range errors {
		diag.Path = path
		c.add(diag)
	}
	if request != nil { // nil after an error, which also fails the parent's compilation
		c.m.Requests = append(c.m.Requests, request)
	}
}
