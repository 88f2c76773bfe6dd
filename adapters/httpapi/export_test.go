package httpapi

import "github.com/motcua/motcua/engine/access"

// RightsOf returns the right that each operation requires, by operation id.
func RightsOf() map[string]access.Operation {
	all := map[string]access.Operation{}
	for _, o := range operations {
		all[o.id] = o.right
	}
	return all
}
