package decider

import (
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/test/generate"
)

// drawTransition draws a command that somebody may send now, with all the input that it needs. It draws a sweep if
// nobody may do anything.
func (h *history) drawTransition(r *rapid.T, now time.Time) *Command {
	actors := []string{journal.Applicant, journal.Parent}
	for _, role := range h.m.Roles {
		for _, n := range []string{"-1-a", "-1-b", "-2-a", "-2-b"} {
			actors = append(actors, role.Name+n)
		}
	}
	type choice struct {
		actor string
		Option
	}
	var choices []choice
	for _, actor := range actors {
		for _, o := range OptionsFor(h.m, h.org, h.c, actor, "", now) {
			if o.Event == journal.EventNote && len(choices)%5 > 0 {
				continue // there would be little else
			}
			choices = append(choices, choice{actor, o})
		}
	}
	if len(choices) == 0 {
		return nil
	}
	onward := func(b procedure.Branch) bool { s := h.m.State(b.To); return s != nil && !s.Final() }
	if rapid.IntRange(0, 4).Draw(r, "end") > 0 { // most walks are to go on
		if on := slices.DeleteFunc(slices.Clone(choices), func(c choice) bool {
			return c.Transition != nil && !slices.ContainsFunc(c.Transition.Branches, onward)
		}); len(on) > 0 {
			choices = on
		}
	}
	c := rapid.SampledFrom(choices).Draw(r, "choice")
	cmd := &Command{ID: "id", Event: c.Event, Actor: c.actor}
	if c.Transition == nil {
		cmd.Officer, cmd.Unit = h.c.Assignee.Unit+"-b", ""
		if units := h.bound(now); c.Event == journal.EventForward {
			cmd.Unit = rapid.SampledFrom(units).Draw(r, "unit")
		}
		cmd.Inputs = []journal.Input{{Name: procedure.NeedReason, Commitment: committed("x")}}
		return cmd
	}
	branch := rapid.SampledFrom(c.Transition.Branches).Draw(r, "branch")
	for _, n := range append(append([]procedure.Need(nil), c.Transition.Needs...), branch.Needs...) {
		if !n.Optional || rapid.Bool().Draw(r, n.Name) {
			h.give(r, cmd, n.Name, now)
		}
	}
	if s := h.m.State(branch.To); s != nil && s.Owner != "" {
		cmd.Unit = s.Owner + rapid.SampledFrom([]string{"-1", "-2"}).Draw(r, "unit")
		for _, child := range s.Opens {
			if child.At != "" {
				cmd.Units = append(cmd.Units, ChildUnit{child.Name, child.At + "-1"})
			}
		}
	}
	return cmd
}

// bound returns the units that are bound to the role which owns the current state.
func (h *history) bound(now time.Time) []string {
	return h.org.At(now).BoundUnits(h.m.Name, h.m.State(h.c.State).Owner)
}

// give adds a value for the named input to a command.
func (h *history) give(r *rapid.T, cmd *Command, name string, now time.Time) {
	f := h.m.Field(name)
	switch {
	case name == procedure.NeedLacks:
		cmd.Lacks = []string{h.m.Documents[0].Name}
		return
	case name == procedure.NeedReason:
		cmd.Inputs = append(cmd.Inputs, journal.Input{Name: name, Commitment: committed("x")})
		return
	case f == nil:
		cmd.Documents = append(cmd.Documents, journal.Document{Name: name, Commitment: committed(name)})
		return
	}
	drawn := generate.Field{Name: name, Type: f.Type, Choices: f.Values, Min: f.Min, Max: f.Max}
	g := journal.Input{Name: name, Text: generate.Value(r, drawn, now.In(local))}
	if f.Personal {
		g.Commitment = committed(g.Text)
	}
	cmd.Inputs = append(cmd.Inputs, g)
}
