package presenter

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Labels are the titles that a procedure gives to its names.
type Labels struct {
	Title                  i18n.Text
	States, Events, Clocks map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	Choices                map[string]map[string]i18n.Text // by field, then by member of its enumeration
}

// NewLabels returns the labels of a procedure, with those of the built-in events and fields.
func NewLabels(m *procedure.Machine) *Labels {
	labels := &Labels{
		Title:  m.Title,
		States: map[string]i18n.Text{}, Events: titlesByName(m.Events), Clocks: map[string]i18n.Text{},
		Roles: titlesByName(m.Roles), Documents: map[string]i18n.Text{}, Data: map[string]i18n.Text{},
		Choices: map[string]map[string]i18n.Text{},
	}
	if m.IsOpinion() {
		labels.Roles[organisation.AnyRole] = m.Roles[0].Title
	}
	labels.Events[procedure.OpenEvent] = m.Open.Title
	for _, event := range casefile.BuiltinEvents() {
		if m.Event(event) == nil { // a move may have the name of a later built-in event
			labels.Events[event] = casefile.BuiltinTitle(event)
		}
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

// Or returns the labels together with the states, events and roles that only an earlier version has.
// A case cannot migrate to a version that lacks its clocks, values or documents.
func (l *Labels) Or(earlier *Labels) *Labels {
	merge := func(own, other map[string]i18n.Text) map[string]i18n.Text {
		all := maps.Clone(other)
		maps.Copy(all, own)
		return all
	}
	all := *l
	all.States = merge(l.States, earlier.States)
	all.Events = merge(l.Events, earlier.Events)
	all.Roles = merge(l.Roles, earlier.Roles)
	return &all
}

func titlesByName(list []procedure.Named) map[string]i18n.Text {
	out := map[string]i18n.Text{}
	for _, n := range list {
		out[n.Name] = n.Title
	}
	return out
}

// title returns the title of name, or name itself if it has none.
func (d *District) title(titles map[string]i18n.Text, name string) string {
	return cmp.Or(titles[name].In(d.Lang), name)
}
