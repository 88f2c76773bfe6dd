package finding

import "github.com/motcua/motcua/engine/domain/indicator"

// Severity says how serious a finding is. It is a string: "serious", "warning" or "note".
type Severity = indicator.Severity

// Severity levels, the most serious first.
const (
	Serious = indicator.Serious
	Warning = indicator.Warning
	Note    = indicator.Note // worth knowing, but nobody's fault by itself
)

// Measured says whether an officially defined kind of misconduct can be detected from journals fully, partly or not at
// all.
type Measured = indicator.Measured

// The values of [Measured]. They say whether case journals can reveal all, some or none of a kind of misconduct.
const (
	Fully  = indicator.Fully
	Partly = indicator.Partly
	Never  = indicator.Never
)
