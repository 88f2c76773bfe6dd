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
	c.all = append(c.all[1:], ticked) // the questions come before the long list
	c.askDate()
	return nil
}

// tickProcedures asks which procedures to run. It returns the new ones, with those that they open.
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
	for i := 0; i < len(ticked.Values); i++ { // it grows by the procedures that these open
		if slices.Contains(running, ticked.Values[i]) {
			continue
		}
		d, err := c.definitionOf(ticked.Values[i], usual[ticked.Values[i]])
		if err != nil {
			return nil, nil, err
		}
		added = append(added, d)
		c.switchProcedure(d.Name, true, d.Version)
		for _, s := range d.States {
			for _, child := range s.Opens {
				if !ticked.Has(child.Procedure) && ticked.offers(child.Procedure) && !slices.ContainsFunc(c.boundTo(child.At), isElsewhere) {
					ticked.Values = append(ticked.Values, child.Procedure)
				}
			}
		}
	}
	return ticked, added, nil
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
		c.file.Procedures = slices.DeleteFunc(c.file.Procedures, func(p organisation.Procedure) bool { return p.Name == name })
	}
}

// adopt makes the adoptions of a change, and says what they do.
func (c *change) adopt(dryRun bool) (lines []string, err error) {
	for _, a := range c.adoptions {
		a.On, a.DryRun = c.on, dryRun
		doc, err := admin.For(c.client).Adopt(c.ctx(), a)
		willBeFilled := dryRun && c.on == 0 && len(doc.Districts) == 1 && doc.Districts[0].Unfilled != nil && doc.Districts[0].Problems == nil
		if err != nil && !willBeFilled { // by the file, which is loaded first
			return nil, err
		}
		if a.Withdraw {
			lines = append(lines, c.say("%s is no longer run", doc.Title))
		} else {
			lines = append(lines, c.say("%s is adopted in version %d", doc.Title, doc.Version))
		}
	}
	return lines, nil
}

// offeredProcedures returns those that are published or shipped, by title, and the versions that most wards run.
func (c *change) offeredProcedures() (choices []view.Choice, usual map[string]int, err error) {
	titles := map[string]string{}
	usual = map[string]int{}
	for name, d := range shipped() {
		titles[name] = d.Title.In(c.lang)
	}
	published, err := c.client.Procedures(c.ctx())
	for name, p := range published.Usual() {
		titles[name], usual[name] = p.Title, p.Version
	}
	for name, title := range titles {
		choices = append(choices, view.Choice{Value: name, Title: title})
	}
	return sortedChoices(choices), usual, err
}

// definitionOf returns a published version of a procedure, or else the shipped one.
func (c *change) definitionOf(name string, version int) (*procedure.Definition, error) {
	p, err := c.client.Procedure(c.ctx(), name, version)
	if d := shipped()[name]; d != nil && errors.Is(err, engine.ErrNotFound) {
		return d, nil
	}
	return p.Definition, err
}
