package webui

import (
	"errors"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// shipped returns the procedures that come with the program, by name.
var shipped = sync.OnceValue(func() map[string]*procedure.Definition {
	all := map[string]*procedure.Definition{}
	for _, name := range procedures.Names() {
		text, _ := procedures.Load(name) // it has the name
		all[name], _, _ = source.Parse(name, text)
	}
	return all
})

// chooseProcedures lets the user tick procedures by title, and asks once for each role that is missing.
func (c *change) chooseProcedures() error {
	c.title = c.say("Procedures in force")
	c.lead = c.say("An unticked procedure accepts no new cases. Its open cases continue.")

	ticked, added, err := c.tickProcedures()
	if err != nil {
		return err
	}
	c.fillRoles(added, func(neededRole) string { return "" })

	// The long list of procedures is the first input. Move it behind the questions about roles.
	c.all = append(c.all[1:], ticked)
	c.askDate()
	return nil
}

// tickProcedures asks which procedures to run, and has [change.switchProcedure] add or drop those that differ from the
// file. It returns the new ones, including those that [change.tickChildProcedures] ticks for their child cases.
func (c *change) tickProcedures() (ticked *input, added []*procedure.Definition, err error) {
	choices, usual, err := c.offeredProcedures()
	if err != nil {
		return nil, nil, err
	}
	var running []string
	for _, p := range c.file.Procedures {
		running = append(running, p.Name)
	}
	ticked = c.tick("procedures", c.say("Procedures"), running, choices)

	for _, name := range running {
		if !ticked.Has(name) {
			c.switchProcedure(name, false, 0)
		}
	}

	// This is no range loop, because tickChildProcedures appends to the values.
	for i := 0; i < len(ticked.Values); i++ {
		name := ticked.Values[i]
		if slices.Contains(running, name) { // it keeps its version, and its roles are not asked for again
			continue
		}

		definition, err := c.definitionOf(name, usual[name])
		if err != nil {
			return nil, nil, err
		}
		added = append(added, definition)
		c.switchProcedure(definition.Name, true, definition.Version)
		c.tickChildProcedures(ticked, definition)
	}
	return ticked, added, nil
}

// tickChildProcedures ticks the procedures of the child cases that parent opens, unless they are not on offer or those
// cases go to another district.
func (c *change) tickChildProcedures(ticked *input, parent *procedure.Definition) {
	for _, state := range parent.States {
		for _, child := range state.Opens {
			canBeTicked := !ticked.Has(child.Procedure) && ticked.offers(child.Procedure)
			if canBeTicked && !slices.ContainsFunc(c.boundTo(child.At), isElsewhere) {
				ticked.Values = append(ticked.Values, child.Procedure)
			}
		}
	}
}

// switchProcedure adds a procedure to the file or drops it. One that was ever adopted is withdrawn instead,
// or adopted in the version given.
func (c *change) switchProcedure(name string, on bool, version int) {
	switch {
	case slices.Contains(c.exported.Adopted, name):
		c.adoptions = append(c.adoptions, admin.Adoption{Procedure: name, Version: version, Withdraw: !on})
	case on:
		c.file.Procedures = append(c.file.Procedures, organisation.Procedure{Name: name})
	default:
		c.file.Procedures = slices.DeleteFunc(c.file.Procedures, func(p organisation.Procedure) bool {
			return p.Name == name
		})
	}
}

// adopt makes the adoptions of a change or, with dryRun, only checks them. It returns a line on what each does.
func (c *change) adopt(dryRun bool) ([]string, error) {
	var lines []string
	for _, adoption := range c.adoptions {
		adoption.On = c.on
		adoption.DryRun = dryRun
		doc, err := admin.For(c.client).Adopt(c.ctx(), adoption)
		if err != nil {
			// A dry run does not see the edited file, which will be loaded first and is meant to fill the missing
			// roles, so a refusal for those alone is passed over. If the change has a date, the file may only be
			// planned, so the error stands.
			lacksOnlyRoles := len(doc.Unbound) > 0 && len(doc.Problems) == 0 && !doc.IsDuplicate
			willBeFilled := dryRun && c.on == 0 && lacksOnlyRoles
			if !willBeFilled {
				return nil, err
			}
		}

		if adoption.Withdraw {
			lines = append(lines, c.say("%s is no longer run", doc.Title))
		} else {
			lines = append(lines, c.say("%s is adopted in version %d", doc.Title, doc.Version))
		}
	}
	return lines, nil
}

// offeredProcedures returns those that are published or shipped, by title, and the versions that most wards run.
func (c *change) offeredProcedures() (choices []view.Choice, usual map[string]int, err error) {
	published, err := c.client.Procedures(c.ctx())
	if err != nil {
		return nil, nil, err
	}

	titles := map[string]string{}
	for name, definition := range shipped() {
		titles[name] = definition.Title.In(c.lang)
	}
	// A published procedure takes the place of the shipped one of its name, as it does in definitionOf.
	usual = map[string]int{}
	for name, p := range published.Usual() {
		titles[name] = p.Title
		usual[name] = p.Version
	}

	for name, title := range titles {
		choices = append(choices, view.Choice{Value: name, Title: title})
	}
	return sortedChoices(choices), usual, nil
}

// definitionOf returns a published version of a procedure, or else the shipped one.
func (c *change) definitionOf(name string, version int) (*procedure.Definition, error) {
	p, err := c.client.Procedure(c.ctx(), name, version)
	if d := shipped()[name]; d != nil && errors.Is(err, engine.ErrNotFound) {
		return d, nil
	}
	return p.Definition, err
}
