package indicator

import (
	"regexp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// retiredDetectors lists the detectors that release 0.4.0 had and that no longer exist.
var retiredDetectors = []string{
	"repeated-consultation", "clock-stopped", "due-moved", "refiled", "waived-step", "too-good", "after-cut-off",
}

// retiredPlaceholders matches the message placeholders that only the detectors of release 0.4.0 filled in.
var retiredPlaceholders = regexp.MustCompile(`\{(receiver|hub|steps)\}`)

// WithoutRetired returns a copy of an indicator set without the parts that are no longer supported:
//
//   - It drops indicators whose detection algorithm has been removed.
//   - It drops thresholds that are no longer configurable.
//   - It replaces messages that use an obsolete placeholder, such as {hub}.
//
// It also returns a diagnostic for each such part. Treat the diagnostics as errors if the set comes from a new file.
// Ignore them for a set that is already stored, because configuration logs keep their indicator sets forever.
func WithoutRetired(data Data) (current Data, diags []Diagnostic) {
	current = data
	current.Indicators = nil
	retire := func(path string) {
		diags = append(diags, Diagnostic{Path: path, Text: i18n.T("this indicator setting is no longer supported; remove it")})
	}

	for _, ind := range data.Indicators {
		if slices.Contains(retiredDetectors, ind.Detector) {
			retire("indicators." + ind.ID)
			continue
		}

		hasFixedThresholds := ind.Detector == "ping-pong" || ind.Detector == "passed-on"
		if hasFixedThresholds && len(ind.Parameters) > 0 {
			retire("indicators." + ind.ID + ".with")
			ind.Parameters = nil
		}
		if retiredPlaceholders.MatchString(ind.Message.String()) {
			retire("indicators." + ind.ID + ".says")
			ind.Message = i18n.Verbatim("{condition}")
		}
		current.Indicators = append(current.Indicators, ind)
	}
	return current, diags
}
