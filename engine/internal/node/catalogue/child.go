package catalogue

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// CanOpen reports whether a version of a parent fits a version of its written child: they agree on the values that
// they pass, and the child has every ending that the parent's guards name.
func (m *Machines) CanOpen(parent, child Published) bool {
	cache := m.cache.Load()
	key := [2]string{parent.RulesHash, child.RulesHash}
	if fits, isKnown := cache.fits.Load(key); isKnown {
		return fits.(bool)
	}

	_, diags := procedure.Compile(parent.Definition, func(name string) *procedure.Definition {
		if name == child.Name {
			return child.Definition
		}
		return nil
	})
	// The parent has compiled before, so only this child can make a value in a guard impossible.
	fits := !slices.ContainsFunc(diags, func(f procedure.Diagnostic) bool {
		if f.Cause == "confidential" { // another district may keep its part secret, but must not reveal the parent
			return parent.Confidential
		}
		passesOtherValues := f.Code == "C34" && slices.Contains(f.Args, child.Name)
		namesUnknownEnding := f.Code == "C22"
		return passesOtherValues || namesUnknownEnding
	})
	cache.fits.Store(key, fits)
	return fits
}
