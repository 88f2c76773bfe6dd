package procedure

// CompileUnchecked builds the states, moves and requests of a definition that has compiled before, in a fraction of the time
// that [Compile] takes. It checks nothing, and the result has no guards, hashes or advisory request, so it can describe
// a procedure but cannot run a case.
func CompileUnchecked(d *Definition) *Machine {
	c := &compiler{def: d}
	c.build()

	for _, state := range c.m.States {
		for _, child := range state.Opens {
			// A written child has its own file, and several states may ask for the same opinion.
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
