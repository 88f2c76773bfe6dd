package register

// Change is a record together with the body it replaced.
type Change struct {
	Record
	// Before is the previous body under the same kind and key, or "". For a calendar or
	// framework it is the body of the one in force until then.
	Before string
}

// Changes pairs each record with the body it replaced. records must be the whole
// register, in order.
func Changes(records []Record) []Change {
	type name struct{ kind, key string }
	current := map[name]string{}
	list := make([]Change, len(records))
	for i, r := range records {
		id := name{r.Kind, r.Key}
		if r.Kind == CalendarKind || r.Kind == FrameworkKind {
			id.key = "" // only one is in force at a time
		}
		list[i] = Change{Record: r, Before: current[id]}
		current[id] = r.Body
	}
	return list
}
