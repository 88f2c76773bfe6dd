package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Labels are the titles that a procedure gives its names.
type Labels struct {
	Title                  i18n.Text
	States, Events, Clocks map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	Choices                map[string]map[string]i18n.Text // by field, of the members of an enumeration
	// Children are the words of the procedures by which its child cases run, by name.
	Children map[string]Labels
}

// Labels returns the titles of the procedure of an identity, in the wording
// published last.
func (e *Engine) Labels(ctx context.Context, identity string) (Labels, error) {
	m, err := e.node.Machines.Get(ctx, identity)
	if err != nil {
		return Labels{}, wrap(err)
	}
	w := labelsOf(m)
	for _, s := range m.States {
		for _, child := range s.Opens {
			if part, _, err := e.Procedure(ctx, child.Procedure, 0); err == nil { // else it was never published
				w.Children[child.Procedure] = labelsOf(part)
			}
		}
	}
	return w, nil
}

func labelsOf(m *procedure.Machine) Labels {
	w := Labels{
		Title:  m.Title,
		States: map[string]i18n.Text{}, Events: titlesByName(m.Events), Clocks: map[string]i18n.Text{},
		Roles: titlesByName(m.Roles), Documents: map[string]i18n.Text{}, Data: map[string]i18n.Text{}, Children: map[string]Labels{}, Choices: map[string]map[string]i18n.Text{},
	}
	w.Events[procedure.OpenEvent] = m.Open.Title
	for _, event := range sortedKeys(casefile.BuiltinTitles) {
		w.Events[event] = casefile.BuiltinTitles[event]
	}
	for _, s := range m.States {
		w.States[s.Name] = s.Title
	}
	for _, c := range m.Clocks {
		w.Clocks[c.Name] = c.Title
	}
	for _, d := range m.Documents {
		w.Documents[d.Name] = d.Title
	}
	for _, f := range slices.Concat(procedure.ContactFields, m.Fields) {
		w.Data[f.Name], w.Choices[f.Name] = f.Title, f.Titles
	}
	return w
}

func titlesByName(list []procedure.Named) map[string]i18n.Text {
	out := map[string]i18n.Text{}
	for _, n := range list {
		out[n.Name] = n.Title
	}
	return out
}
