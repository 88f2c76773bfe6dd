// Package indicator is the form of an indicator framework: what an authority
// measures evasion, stagnation and good work by, as data that people write and
// a district's register keeps.
//
// It knows no detector and finds nothing; package finding does, and checks
// names and parameters. Files are read by package procedure/source.
//
//	indicator.Indicator{
//		ID: "idle", Detector: "idle", With: []indicator.Parameter{{Name: "after", Value: "5 working days"}},
//		Severity: indicator.Warning, Measures: []string{"W13"}, …
//	}
package indicator

import "github.com/motcua/motcua/engine/i18n"

// Data is an indicator framework as its file says it.
type Data struct {
	Name    string    `json:"name"`    // "standard"
	Edition string    `json:"edition"` // "2026-12"
	Title   i18n.Text `json:"title"`
	// Levels are those of the units, the lowest first: up is to a later one.
	Levels []string `json:"levels,omitempty"`
	Source []string `json:"source,omitempty"`
	// Manifestations are what an authority wants seen, measurable or not.
	Manifestations []Manifestation `json:"manifestations,omitempty"`
	Indicators     []Indicator     `json:"indicators"`
}

// Manifestation is a conduct that an authority has named.
type Manifestation struct {
	ID    string    `json:"id"`
	Title i18n.Text `json:"title"`
	// Measured says how far a history of transitions shows it.
	Measured Measured `json:"measured"`
	// Official: the authority's own words were seen; else a working list's.
	Official bool     `json:"official,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Measured says how far histories show a manifestation.
type Measured string

// How far.
const (
	Fully  Measured = "fully"
	Partly Measured = "partly"
	Never  Measured = "never"
)

// Indicator is one thing to be looked for.
type Indicator struct {
	ID    string    `json:"id"` // readable words: "ping-pong"
	Title i18n.Text `json:"title"`
	// Detector looks for it and finds it, or Reading counts it: one of the two.
	Detector string `json:"detector,omitempty"`
	Reading  string `json:"reading,omitempty"`
	// Parameters are the parameters of either, by name.
	Parameters []Parameter `json:"with,omitempty"`
	// Message is one sentence about a finding, with places to be filled: see
	// Explain. Of a reading it says what is counted, without places.
	Message i18n.Text `json:"says"`
	// Severity is that of a finding; a reading has none.
	Severity Severity `json:"severity,omitempty"`
	// Weight is how much a finding counts where findings are added up.
	Weight int `json:"weight,omitempty"`
	// Measures are the manifestations it stands for.
	Measures []string `json:"measures,omitempty"`
	Source   []string `json:"source,omitempty"`
}

// Parameter is a value given to a detector or a reading: numbers, a percentage,
// a limit of time or a word.
type Parameter struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Severity says how a finding is to be taken.
type Severity string

// The severities, the gravest first.
const (
	Serious Severity = "serious"
	Warning Severity = "warning"
	Note    Severity = "note" // worth knowing, nobody's fault by itself
	Praise  Severity = "praise"
)

// Fault is something that a framework says wrongly. Path is dotted, as in
// "indicators.ping-pong.with.returns".
type Fault struct {
	Path string
	Text i18n.Text
	// Name is one that nobody knows; Known are those that there are.
	Name  string
	Known []string
}
