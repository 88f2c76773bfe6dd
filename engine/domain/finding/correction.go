package finding

import "slices"

// Replaced filters the findings of a case that was voided and then replaced by a new case. It removes those marked
// [Finding.UntilReplaced], because the time spent on the voided case now counts against the new case. The slice is
// modified in place.
func Replaced(found []Finding) []Finding {
	return slices.DeleteFunc(found, func(f Finding) bool { return f.UntilReplaced })
}
