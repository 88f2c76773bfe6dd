// Package indicator defines the data types of an indicator set: the rules by which an authority detects and measures
// problems in cases, such as buck-passing and delay. People write indicator sets as YAML files. Package source
// parses a file into these types, package configlog stores them, and package finding validates and applies them.
//
// For example, this indicator reports a case on which nobody has worked for five working days:
//
//	idle := indicator.Indicator{
//		ID: "idle", Detector: "idle", Severity: indicator.Warning, Measures: []string{"W13"},
//		Parameters: []indicator.Parameter{{Name: "after", Value: "5 working days"}},
//	}
//
// The API of this package may change in any release, even after version 1, except for [Severity].
package indicator

import "github.com/motcua/motcua/engine/i18n"

// Data is the content of an indicator set's file: the rules that detect and measure problems in cases.
type Data struct {
	Name    string    `json:"name"`    // such as "standard"
	Edition string    `json:"edition"` // such as "2026-12"
	Title   i18n.Text `json:"title"`
	// Levels has no effect. It remains because it is part of the hash that identifies an indicator set already stored.
	Levels []string `json:"levels,omitempty"`
	Source []string `json:"source,omitempty"`
	// Manifestations lists the kinds of misconduct that the authority wants to monitor, including those that cannot be
	// measured.
	Manifestations []Manifestation `json:"manifestations,omitempty"`
	Indicators     []Indicator     `json:"indicators"`
}

// Manifestation is a kind of misconduct that an authority wants to monitor, such as "Pushes work to other units".
type Manifestation struct {
	ID    string    `json:"id"`
	Title i18n.Text `json:"title"`
	// Measured says to what extent the misconduct can be detected from case journals.
	Measured Measured `json:"measured"`
	// Official is true if Title is the authority's own wording, and false if it comes from an unofficial list.
	Official bool     `json:"official,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Measured says to what extent a kind of misconduct can be detected from case journals.
type Measured string

// The extents to which a kind of misconduct can be detected from case journals.
const (
	Fully  Measured = "fully"
	Partly Measured = "partly"
	Never  Measured = "never"
)

// Indicator is one rule of an indicator set. It either detects a problem in cases, such as buck-passing, or computes a
// statistic, such as the share of cases finished on time. Each detected problem is called a finding.
type Indicator struct {
	ID    string    `json:"id"` // such as "ping-pong"
	Title i18n.Text `json:"title"`
	// Detector names the built-in algorithm that detects the problem, such as "idle". Reading names the built-in
	// statistic, such as "on-time". Exactly one of the two is set.
	Detector string `json:"detector,omitempty"`
	Reading  string `json:"reading,omitempty"`
	// Parameters configure the detector or the statistic.
	Parameters []Parameter `json:"with,omitempty"`
	// Message is the sentence that explains a finding, with placeholders in braces. For a statistic, it says what is
	// counted and has no placeholders.
	Message i18n.Text `json:"says"`
	// Severity is the severity of the indicator's findings. It is empty for a statistic.
	Severity Severity `json:"severity,omitempty"`
	// Weight has no effect. It remains because it is part of the hash that identifies an indicator set already stored.
	Weight int `json:"weight,omitempty"`
	// Measures lists the IDs of the manifestations (kinds of misconduct) that the indicator measures.
	Measures []string `json:"measures,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Parameter is one setting of an indicator, such as the name "after" with the value "5 working days". A value can be
// numbers, a percentage, a time limit or a word.
type Parameter struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Severity says how serious a finding is.
type Severity string

// The severities, most serious first.
const (
	Serious Severity = "serious"
	Warning Severity = "warning"
	Note    Severity = "note" // worth knowing, but nobody's fault by itself
)

// Diagnostic describes an error in an indicator set's file. Path locates the error by its YAML keys, as in
// "indicators.idle.with.after".
type Diagnostic struct {
	Path string
	Text i18n.Text
	// If the error is an unknown name, Name is that name and Known lists the valid names.
	Name  string
	Known []string
}
