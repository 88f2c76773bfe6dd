package procedure

// CompileUnchecked is a fast alternative to [Compile] for code that only describes a procedure, for example in a list.
// It reports no errors, so the definition must be known to be valid.
//
// The result has the states and transitions, and the child procedures for any work that the definition sends to other
// offices. It cannot run a case, because it lacks parts such as the compiled conditions and the hashes.
func CompileUnchecked(d *Definition) *Machine {
	c := &compiler{def: d}
	c.build()

	for _, state := range c.m.States {
		for _, child := range state.Opens {
			// Generate a procedure only for work sent to another office (a request), and only once per name. Other
			// children have their own procedure files.
			if !child.IsRequest() || c.m.Request(child.Name) != nil {
				continue
			}
			if request := d.Request(child.Name); request != nil {
				c.m.Requests = append(c.m.Requests, CompileUnchecked(request))
			}
		}
	}
	c.m.Requests = sortedByName(c.m.Requests, func(m *Machine) string { return m.Name })
	return c.m
}
