// Package indicator defines the data of an indicator framework, by which an authority
// measures evasion and stagnation. People write frameworks as files, and a
// district's register stores them.
//
//	idle := indicator.Indicator{
//		ID: "idle", Detector: "idle", Severity: indicator.Warning, Measures: []string{"W13"},
//		Parameters: []indicator.Parameter{{Name: "after", Value: "5 working days"}},
//	}
//
// The package detects nothing. Package finding has the detectors and checks their names
// and parameters; package procedure/source reads the files.
package indicator

import "github.com/motcua/motcua/engine/i18n"

// Data is an indicator framework as written in its file.
type Data struct {
	Name    string    `json:"name"`    // "standard"
	Edition string    `json:"edition"` // "2026-12"
	Title   i18n.Text `json:"title"`
	// Levels has no effect. It remains because the versions of recorded frameworks hash it.
	Levels []string `json:"levels,omitempty"`
	Source []string `json:"source,omitempty"`
	// Manifestations are the kinds of conduct that the authority wants to see, measurable or
	// not.
	Manifestations []Manifestation `json:"manifestations,omitempty"`
	Indicators     []Indicator     `json:"indicators"`
}

// Manifestation is a kind of conduct that an authority has named.
type Manifestation struct {
	ID    string    `json:"id"`
	Title i18n.Text `json:"title"`
	// Measured says how far histories can show it.
	Measured Measured `json:"measured"`
	// Official is set if the title is the authority's own wording, not that of a working
	// list.
	Official bool     `json:"official,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Measured says how far histories can show a manifestation.
type Measured string

// The values of Measured.
const (
	Fully  Measured = "fully"
	Partly Measured = "partly"
	Never  Measured = "never"
)

// Indicator is one thing to detect or count.
type Indicator struct {
	ID    string    `json:"id"` // such as "ping-pong"
	Title i18n.Text `json:"title"`
	// Exactly one of Detector and Reading is set. It names the detector that finds the
	// indicator, or the reading that counts it.
	Detector string `json:"detector,omitempty"`
	Reading  string `json:"reading,omitempty"`
	// Parameters configure the detector or reading.
	Parameters []Parameter `json:"with,omitempty"`
	// Message is the sentence that explains a finding, with placeholders in braces. For a
	// reading it says what is counted and has no placeholders.
	Message i18n.Text `json:"says"`
	// Severity applies to findings. A reading has none.
	Severity Severity `json:"severity,omitempty"`
	// Weight has no effect. It remains because the versions of recorded frameworks hash it.
	Weight int `json:"weight,omitempty"`
	// Measures are the ids of the manifestations that it stands for.
	Measures []string `json:"measures,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Parameter is a value given to a detector or a reading: numbers, a percentage, a time
// limit or a word.
type Parameter struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Severity says how serious a finding is.
type Severity string

// The severities, the gravest first.
const (
	Serious Severity = "serious"
	Warning Severity = "warning"
	Note    Severity = "note" // worth knowing, but nobody's fault by itself
)

// Diagnostic is an error in a framework. Path is dotted, as in
// "indicators.idle.with.after".
type Diagnostic struct {
	Path string
	Text i18n.Text
	// Name is an unknown name, if that is the fault, and Known are the valid ones.
	Name  string
	Known []string
}
