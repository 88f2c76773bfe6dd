package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/internal/indicator"
)

// Translate reads a framework that 0.1.0 or 0.2.0 recorded, whose detectors no longer exist. Each of its indicators
// gives way to its successor in f, with the thresholds of f. The result has the version and the JSON of the record.
func (f *Framework) Translate(recorded FrameworkData) (*Framework, []Fault) {
	d := recorded
	d.Indicators = nil
	measures := map[string][]string{} // by successor
	for _, x := range recorded.Indicators {
		if x.Reading != "" {
			d.Indicators = append(d.Indicators, x)
			continue
		}
		successor, _ := Successor(x.Detector)
		measures[successor] = append(measures[successor], x.Measures...)
	}
	hasSameManifestations := slices.EqualFunc(d.Manifestations, f.data.Manifestations, func(a, b indicator.Manifestation) bool {
		return a.ID == b.ID
	})
	if hasSameManifestations {
		d.Manifestations = f.data.Manifestations
	}
	for _, x := range f.data.Indicators {
		measured, isSuccessor := measures[x.ID]
		if !isSuccessor {
			continue
		}
		if !hasSameManifestations {
			slices.Sort(measured)
			x.Measures = slices.Compact(measured)
		}
		d.Indicators = append(d.Indicators, x)
	}
	translated, faults := NewFramework(d)
	if len(faults) > 0 {
		return nil, faults
	}
	translated.identify(recorded)
	translated.isTranslated = true
	return translated, nil
}

// IsTranslated reports whether the framework is a result of [Framework.Translate].
func (f *Framework) IsTranslated() bool { return f.isTranslated }
