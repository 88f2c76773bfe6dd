package finding

import "github.com/motcua/motcua/engine/internal/indicator"

// Severity says how serious a finding is. It is a string: "serious", "warning" or "note".
type Severity = indicator.Severity

// The severities, the gravest first.
const (
	Serious = indicator.Serious
	Warning = indicator.Warning
	Note    = indicator.Note // worth knowing, but nobody's fault by itself
)

// Measured says how well journals can reveal a kind of conduct that an authority has named.
type Measured = indicator.Measured

// The values of Measured.
const (
	Fully  = indicator.Fully
	Partly = indicator.Partly
	Never  = indicator.Never
)
