package presenter

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Labels are the titles that a procedure gives to its names.
type Labels struct {
	Title                  i18n.Text
	States, Events, Timers map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	Choices                map[string]map[string]i18n.Text // by field, then by member of its enumeration
}

// NewLabels returns the labels of a procedure, with those of the built-in events and fields.
func NewLabels(machine *procedure.Machine) *Labels {
	labels := &Labels{
		Title:     machine.Title,
		States:    map[string]i18n.Text{},
		Events:    titlesByName(machine.Events),
		Timers:    map[string]i18n.Text{},
		Roles:     titlesByName(machine.Roles),
		Documents: map[string]i18n.Text{},
		Data:      map[string]i18n.Text{},
		Choices:   map[string]map[string]i18n.Text{},
	}

	// An opinion that another district asks for is held in AnyRole, which no file names.
	if machine.IsOpinion() {
		labels.Roles[organisation.AnyRole] = machine.Roles[0].Title
	}

	labels.Events[procedure.OpenEvent] = machine.Open.Title
	for _, event := range journal.BuiltinEvents() {
		if machine.Event(event) == nil { // a move that has the name of a built-in event keeps its own title
			labels.Events[event] = journal.BuiltinTitle(event)
		}
	}

	for _, state := range machine.States {
		labels.States[state.Name] = state.Title
	}
	for _, timer := range machine.Timers {
		labels.Timers[timer.Name] = timer.Title
	}
	for _, document := range machine.Documents {
		labels.Documents[document.Name] = document.Title
	}
	for _, field := range slices.Concat(procedure.ContactFields, machine.Fields) {
		labels.Data[field.Name] = field.Title
		labels.Choices[field.Name] = field.Titles
	}
	return labels
}

// Or returns the labels together with the states, events and roles that only an earlier version has.
// A case cannot migrate to a version that lacks its timers, values or documents.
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
