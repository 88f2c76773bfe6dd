package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// AskWhomItConcerns adds to doc the officers whom a command on a confidential case can exclude. named lists those whose
// names occur in its input.
func (c *Case) AskWhomItConcerns(doc *view.Options, named []string) {
	choice := func(officer string) view.Choice { return view.Choice{Value: officer, Title: c.Names.Label(officer)} }
	named = slices.DeleteFunc(slices.Clone(named), c.File.IsExcluded)

	doc.Concerned = &view.Concerned{Named: NonNil(MapSlice(named, choice))}
	if !c.File.Started() {
		doc.Concerned.Officers = NonNil(MapSlice(c.Organisation().People(), choice))
		return
	}
	doc.Concerned.Officers = doc.Concerned.Named
	for i := range doc.Options {
		doc.Options[i].Named = doc.Concerned.Named
	}
}

// Blocked describes the steps of a confidential case that exclusions block now. It returns nil if there are none.
func (c *Case) Blocked() *view.Blocked {
	return c.blocked(decider.BlockageOf(c.Machine, c.ConfigLog.Timeline, c.File, c.Now))
}

// WithAccessNotice adds to notice who can read a confidential case and which steps are blocked, if entry is an
// officer's opening or exclusion. notice may be nil.
func (c *Case) WithAccessNotice(notice *string, entry *journal.Entry) *string {
	changesAccess := entry.Kind == journal.Opened || entry.Kind == journal.Excluded
	if !c.Machine.Confidential || !changesAccess || !journal.IsOfficer(entry.Actor) {
		return notice
	}

	var sentences []string
	if notice != nil {
		sentences = append(sentences, *notice+".")
	}
	if readers := c.readers(); len(readers) > 0 {
		sentences = append(sentences, c.tr("These officers can read this confidential case: %s.", c.labels(readers)))
	}
	if blocked := c.Blocked(); blocked != nil {
		sentences = append(sentences, blocked.Message)
	}
	return OrNull(strings.TrimSuffix(strings.Join(sentences, " "), ".")) // a notice has no final full stop
}

func (c *Case) accessChange(change *decider.AccessChange) *view.AccessChange {
	if change == nil {
		return nil
	}

	var sentences []string
	if len(change.Readers) > 0 {
		sentences = append(sentences,
			c.tr("These officers will be able to read this confidential case: %s.", c.labels(change.Readers)))
	}
	if len(change.Requests) > 0 {
		offices := strings.Join(MapSlice(change.Requests, c.readerOfRequest), ", ")
		sentences = append(sentences, c.tr("The officers of %s will be able to read what this step sends to them.", offices))
	}
	return &view.AccessChange{
		Readers: NonNil(MapSlice(change.Readers, c.person)),
		Notice:  strings.Join(sentences, " "),
		Blocked: c.blocked(change.Blockage),
	}
}

// readerOfRequest returns the title of the office that gets request.
func (c *Case) readerOfRequest(request journal.ChildRequest) string {
	if request.InOtherDistrict && c.TitleOf != nil {
		return c.TitleOf(request.District).In(c.Lang)
	}
	if unit := c.Organisation().Unit(request.Unit); unit != nil && !request.InOtherDistrict {
		return unit.Title.In(c.Lang)
	}
	return c.tr("the office that handles “%s”", request.Name)
}

func (c *Case) blocked(blockage *decider.Blockage) *view.Blocked {
	if blockage == nil {
		return nil
	}

	var doc view.Blocked
	doc.States = MapSlice(blockage.Steps, func(state *procedure.State) string { return state.Name })
	steps := MapSlice(blockage.Steps, func(state *procedure.State) string { return "“" + state.Title.In(c.Lang) + "”" })
	sentences := []string{c.tr("With %s excluded, nobody can do these steps: %s.",
		c.labels(blockage.Officers), strings.Join(slices.Compact(steps), ", "))}

	if len(blockage.Closed) > 0 {
		actions := MapSlice(blockage.Closed, func(t *procedure.Transition) string { return "“" + t.Title.In(c.Lang) + "”" })
		sentences = append(sentences, c.tr("These actions lead there, and are not possible: %s.", strings.Join(actions, ", ")))
	}
	if wayOut := blockage.WayOut; wayOut != nil {
		doc.Event = wayOut.Event
		sentences = append(sentences, c.tr("The case can leave this office by “%s”.", wayOut.Title.In(c.Lang)))
		if wayOut.Event == journal.EventRefer {
			sentences = append(sentences, c.tr("Only the unit that received the case can do that."))
		}
	}
	sentences = append(sentences,
		c.tr("To go on here, an administrator gives the role to another officer, and a reader grants that officer access."),
		c.tr("If the exclusion is a mistake, ask an auditor to lift it."))
	doc.Message = strings.Join(sentences, " ")
	return &doc
}

// labels returns the names of officers, separated by commas.
func (c *Case) labels(officers []string) string {
	return strings.Join(MapSlice(officers, c.Names.Label), ", ")
}
