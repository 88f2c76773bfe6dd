package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Labels are the titles that a procedure gives to its names.
type Labels struct {
	Title                  i18n.Text
	States, Events, Clocks map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	Choices                map[string]map[string]i18n.Text // by field, then by member of its enumeration
	// Children are the labels of the procedures of its child cases, by name.
	Children map[string]Labels
}

// Labels returns the titles of the procedure with an identity, in its latest wording.
func (e *Engine) Labels(ctx context.Context, identity string) (Labels, error) {
	m, err := e.node.Machines.Get(ctx, identity)
	if err != nil {
		return Labels{}, wrap(err)
	}
	labels := labelsOf(m)
	for _, s := range m.States {
		for _, child := range s.Opens {
			if childMachine, _, err := e.Procedure(ctx, child.Procedure, 0); err == nil { // an unpublished child has no labels
				labels.Children[child.Procedure] = labelsOf(childMachine)
			}
		}
	}
	return labels, nil
}

func labelsOf(m *procedure.Machine) Labels {
	labels := Labels{
		Title:  m.Title,
		States: map[string]i18n.Text{}, Events: titlesByName(m.Events), Clocks: map[string]i18n.Text{},
		Roles: titlesByName(m.Roles), Documents: map[string]i18n.Text{}, Data: map[string]i18n.Text{},
		Children: map[string]Labels{}, Choices: map[string]map[string]i18n.Text{},
	}
	labels.Events[procedure.OpenEvent] = m.Open.Title
	for _, event := range sortedKeys(casefile.BuiltinTitles) {
		labels.Events[event] = casefile.BuiltinTitles[event]
	}
	for _, s := range m.States {
		labels.States[s.Name] = s.Title
	}
	for _, c := range m.Clocks {
		labels.Clocks[c.Name] = c.Title
	}
	for _, d := range m.Documents {
		labels.Documents[d.Name] = d.Title
	}
	for _, f := range slices.Concat(procedure.ContactFields, m.Fields) {
		labels.Data[f.Name], labels.Choices[f.Name] = f.Title, f.Titles
	}
	return labels
}

func titlesByName(list []procedure.Named) map[string]i18n.Text {
	out := map[string]i18n.Text{}
	for _, n := range list {
		out[n.Name] = n.Title
	}
	return out
}
