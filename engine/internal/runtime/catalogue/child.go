package catalogue

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// CanOpen reports whether a case of the parent procedure can open a child case under the given version of the child
// procedure. The two are published separately, so their versions may be incompatible. The result is cached.
//
// They are compatible if they agree on the values passed between them, and the child has every outcome that the
// parent's conditions mention. A confidential parent also needs a confidential child.
func CanOpen(parent, child Published) bool {
	key := [2]string{parent.RulesHash, child.RulesHash}
	if fits, isKnown := fittingPairs.Get(key); isKnown {
		return fits
	}

	_, diags := procedure.Compile(parent.Definition, func(name string) *procedure.Definition {
		if name == child.Name {
			return child.Definition
		}
		return nil
	})
	// Compiling the parent against this child reveals any mismatch. Diagnostic C34 means that the two disagree about
	// the values passed between them. C22 means that a condition tests for an impossible value, such as an outcome that
	// the child lacks. The parent has compiled before, so only this child can be the cause of a C22.
	fits := !slices.ContainsFunc(diags, func(f procedure.Diagnostic) bool {
		// This diagnostic means that only one of the two procedures is confidential. A confidential child is harmless,
		// but a non-confidential child would reveal a confidential parent.
		if f.Cause == "confidential" {
			return parent.Confidential
		}
		passesOtherValues := f.Code == "C34" && slices.Contains(f.Args, child.Name)
		namesUnknownEnding := f.Code == "C22"
		return passesOtherValues || namesUnknownEnding
	})
	fittingPairs.Put(key, fits, len(key[0])+len(key[1]))
	return fits
}

// adviseNewerChildren rewords each diagnostic about the values passed to a child procedure, if shipped has a later
// version of that child. After an upgrade, a built-in parent may need that version, and the user cannot edit its file.
// The later version is not adopted unasked, because it could replace a province's own fee or time limits.
func (p *publication) adviseNewerChildren(shipped source.Lookup) {
	for i, diag := range p.diagnostics {
		if diag.Code != "C34" || diag.Cause != "" || shipped == nil {
			continue
		}
		child := diag.Args[0]
		used, _ := p.lookup(child) // it was found, or there would be another diagnostic
		builtIn, _ := shipped(child)
		if old, later := ReadHeading(used).Version, ReadHeading(builtIn).Version; later > old {
			p.diagnostics[i].Message = i18n.T("version %d of the child procedure “%s” does not fit the values that this procedure passes; first adopt %s@%d, which is built in",
				old, child, child, later)
		}
	}
}
