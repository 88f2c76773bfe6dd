package casework

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// This file lets one form both assign an internal task and give it to a unit. The form sends two commands, so a task for
// which no unit is chosen stays in its first step, typically at the registry.

// leadInput names the input in which the assigner chooses the unit.
const leadInput = "lead"

// placingTransition returns the transition with which the assigner of a new internal task can give it to a unit, or nil
// if the procedure's first step has none. Such a transition needs no other input.
func placingTransition(m *procedure.Machine) *procedure.Transition {
	first := m.NextOpenState(m.Open)
	if first == nil || !m.IsInternal() {
		return nil
	}
	mayAssign := func(role string) bool { return slices.Contains(m.Open.By, role) }
	for _, transition := range first.Transitions {
		if m.NextOpenState(transition) != nil && len(transition.Needs) == 0 && slices.ContainsFunc(transition.By, mayAssign) {
			return transition
		}
	}
	return nil
}

// askForLead adds the choice of a unit to the form for a new case of m, if m has a [placingTransition].
func askForLead(req *ui.Request, form *forms.TransitionForm, m *procedure.Machine) {
	transition := placingTransition(m)
	if transition == nil {
		return
	}

	field := forms.Field{Name: leadInput, Title: transition.Title.In(req.Lang), Input: "one", Given: req.R.PostForm[leadInput]}
	for _, id := range req.Home.Runs(m.Name).Roles[m.NextOpenState(transition).Owner] {
		if unit := req.Home.Unit(id); unit != nil { // nil for a unit of another district
			field.Choices = append(field.Choices, view.Choice{Value: id, Title: unit.Title})
		}
	}
	registry := m.Role(m.NextOpenState(m.Open).Owner).Title.In(req.Lang)
	field.Choices = append(forms.SortedChoices(req.Lang, field.Choices), view.Choice{Title: req.Tr("Leave the choice to: %s", registry)})
	form.Fields = append(form.Fields, field)
}

// placeTask gives the task that the user has just assigned to the chosen unit, and goes to the task's page. If the
// engine refuses, the task stays in its first step, and the page says why.
func placeTask(req *ui.Request, opened engine.Result, unit string) error {
	described, err := req.Client.Describe(req.Ctx(), opened)
	if err != nil {
		return err
	}
	doc, err := req.Client.Procedure(req.Ctx(), described.Case.Procedure, described.Case.Version)
	if err != nil {
		return err
	}
	transition := placingTransition(doc.Machine)
	if transition == nil { // a backdated task got an older version, so let the task's page say what is next
		return req.Redirect(ui.CaseURL(opened.Number))
	}

	// Derive the command ID from the case, so that a form that is sent twice makes the transition only once.
	placed, err := req.Client.Do(req.Ctx(), opened.Case, engine.Command{
		ID: opened.Case + "/" + transition.Event, Event: transition.Event, Input: map[string]any{engine.KeyUnit: unit},
	})
	if forms.IsRefusal(err) {
		req.R.PostForm = url.Values{"do": {transition.Event}, engine.KeyUnit: {unit}}
		return renderRefusal(req, opened.Case, err)
	}
	if err != nil {
		return err
	}
	done := url.Values{"done": {placed.Number}, "seq": {strconv.FormatInt(placed.Seq, 10)}}
	return req.Redirect(ui.BuildURL(ui.CaseURL(placed.Number), done))
}
