package history

import "github.com/motcua/motcua/engine/procedure"

// Settles exports settles to the tests.
func Settles(m *procedure.Machine, state string) bool { return settles(m, state, nil) }
