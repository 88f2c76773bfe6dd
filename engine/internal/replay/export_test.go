package replay

import "github.com/motcua/motcua/engine/view"

// Without runs f while audits leave out a check. Nothing else may audit meanwhile.
func Without(check view.Check, f func()) {
	defer func() { omitted = "" }()
	omitted = check
	f()
}
