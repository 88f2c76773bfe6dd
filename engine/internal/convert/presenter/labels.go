package presenter

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Labels holds the display titles of a procedure and of its states, events and other elements. Each map is keyed by the
// element's name in the procedure. Data has the titles of fields.
type Labels struct {
	Title                  i18n.Text
	States, Events, Timers map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	// Choices holds the titles of enumeration values, by field name and then by value.
	Choices map[string]map[string]i18n.Text
}

// NewLabels collects the display titles of a procedure. It also includes the titles of the built-in events and contact
// fields.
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

	// A request for another office's opinion runs as a small procedure of its own. If it comes from another district,
	// it is assigned to the wildcard AnyRole, so give that role a title too.
	if machine.IsOpinion() {
		labels.Roles[organisation.AnyRole] = machine.Roles[0].Title
	}

	labels.Events[procedure.OpenEvent] = machine.Open.Title
	for _, event := range journal.BuiltinEvents() {
		if machine.Event(event) == nil { // a transition with the name of a built-in event keeps its own title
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
	for _, field := range slices.Concat(procedure.ContactFields, procedure.WithColumns(machine.Fields)) {
		labels.Data[field.Name] = field.Title
		labels.Choices[field.Name] = field.Titles
	}
	return labels
}

// Or returns a copy of l that falls back on an earlier procedure version for the titles of states, events and roles. It
// is needed for a migrated case, whose old journal entries may use names that the current version no longer has.
//
// Timers, fields and documents need no such fallback, because a migration must keep all those that the case uses.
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

// title returns titles[name] in the reader's language, or name itself if there is no such title.
func (d *District) title(titles map[string]i18n.Text, name string) string {
	return cmp.Or(titles[name].In(d.Lang), name)
}

// fieldTitle returns the title of the named field or cell in the reader's language, or name itself if it has none.
func (c *Case) fieldTitle(name string) string {
	if procedure.IsCell(name) {
		return cmp.Or(Deref(c.Machine.Field(name)).Title.In(c.Lang), name)
	}
	return c.title(c.Labels.Data, name)
}
