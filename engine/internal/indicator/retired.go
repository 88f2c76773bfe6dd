package indicator

import (
	"regexp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// retiredDetectors are those of release 0.4.0 that no longer exist.
var retiredDetectors = []string{
	"repeated-consultation", "clock-stopped", "due-moved", "refiled", "waived-step", "too-good", "after-cut-off",
}

// retiredPlaceholders matches those that only the detectors of release 0.4.0 filled in.
var retiredPlaceholders = regexp.MustCompile(`\{(receiver|hub|steps)\}`)

// WithoutRetired returns a copy of the data without what only earlier releases had, and a fault for each such
// part. A register keeps its frameworks for ever, so those faults matter only in a new file.
func WithoutRetired(data Data) (current Data, diags []Diagnostic) {
	current = data
	current.Indicators = nil
	retire := func(path string) {
		diags = append(diags, Diagnostic{Path: path, Text: i18n.T("this is no longer supported; remove it")})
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
