package webui

import (
	"maps"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/admin"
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

// shippedOffer is the shipped procedures that a catalogue lacks, or has only in earlier versions, by title.
type shippedOffer struct{ ForWards, ForDepartments []view.Choice }

func (req *request) offerShipped(catalogue *view.Catalogue) shippedOffer {
	unpublished := maps.Clone(shipped())
	for _, published := range catalogue.Procedures {
		if own := unpublished[published.Procedure]; own != nil && published.Version >= own.Version {
			delete(unpublished, published.Procedure)
		}
	}

	var forWards, forDepartments []view.Choice
	for name, definition := range unpublished {
		choice := view.Choice{Value: name, Title: definition.Title.In(req.lang)}
		if definition.Level == "" || definition.Level == communeLevel {
			forWards = append(forWards, choice)
		} else {
			forDepartments = append(forDepartments, choice)
		}
	}
	return shippedOffer{sortedChoices(forWards), sortedChoices(forDepartments)}
}

// choose returns the named procedure with those of its child cases, as far as they are on offer. For "", it returns all
// that are for wards.
func (offer shippedOffer) choose(name string) []view.Choice {
	if name == "" {
		return offer.ForWards
	}
	family := withChildProcedures(name)
	isUnrelated := func(choice view.Choice) bool { return !slices.Contains(family, choice.Value) }
	return slices.DeleteFunc(slices.Concat(offer.ForWards, offer.ForDepartments), isUnrelated)
}

// withChildProcedures returns a shipped procedure, and all that its cases open directly or through their children.
func withChildProcedures(name string) []string {
	definition := shipped()[name]
	if definition == nil {
		return nil
	}

	names := []string{name}
	for _, state := range definition.States {
		for _, child := range state.Opens {
			names = append(names, withChildProcedures(child.Procedure)...)
		}
	}
	return names
}

// shippedAdoption returns the adoption of the shipped procedures that the URL names, except those that are left out.
func (req *request) shippedAdoption(page *adoptPage, form *inputs, catalogue *view.Catalogue) (admin.Adoption, error) {
	choices := req.offerShipped(catalogue).choose(req.r.URL.Query().Get("shipped"))
	if len(choices) == 0 {
		return admin.Adoption{}, errBatchIsGone
	}
	page.LeftOut = form.tick("without", req.say("Tick any that are to be left out"), nil, choices)

	var adoption admin.Adoption
	for _, choice := range choices {
		if page.LeftOut.Has(choice.Value) {
			continue
		}
		text, err := procedures.Load(choice.Value)
		if err != nil {
			return admin.Adoption{}, err
		}
		adoption.Files = append(adoption.Files, source.File{Name: choice.Value, Text: text, Beside: procedures.Load})
	}
	page.Subject = req.say("%d {procedure|procedures}", len(adoption.Files))
	return adoption, nil
}

// askUnitsOf asks which of a standard's units have a role. It suggests those of the shipped standard, from an earlier
// edition of which a province may have begun.
func askUnitsOf(form *inputs, role admin.UnboundRole, units []view.Choice) *input {
	var usual []string
	for _, binding := range source.District("", provinceStarter).Wards.Roles {
		if binding.Role == role.Role {
			usual = slices.DeleteFunc(binding.Units, func(unit string) bool { return !hasChoice(units, unit) })
		}
	}

	if slices.Contains(taskBodies, role.Role) {
		return form.tick("bind."+role.Role, role.Title, usual, units)
	}
	if len(usual) == 1 {
		role.Unit = usual[0]
	}
	return form.choose("bind."+role.Role, role.Title, role.Unit, "", units)
}
