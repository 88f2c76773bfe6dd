package finding

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// IndicatorSet is a checked set of indicators with their detectors. It is immutable and
// safe for concurrent use.
type IndicatorSet struct {
	data    indicator.Data
	json    string
	version string

	cases    []configured[caseDetector]   // by Rank
	offices  []configured[officeDetector] // by Rank
	readings []configured[statistic]      // in the order of readingKinds
}

// configured is an indicator with the detector, or reading, that was built from its
// parameters.
type configured[D any] struct {
	indicator *indicator.Indicator
	detector  D
}

// NewIndicatorSet checks the data and builds its detectors. If there are errors, it returns no
// framework; the errors of indicators come first, by id. It ignores detectors and parameters that have been retired.
func NewIndicatorSet(data IndicatorSetData) (*IndicatorSet, []Diagnostic) {
	data.Indicators = slices.Clone(data.Indicators)
	slices.SortFunc(data.Indicators, func(a, b indicator.Indicator) int { return strings.Compare(a.ID, b.ID) })

	// The version covers what is retired too, because registers have recorded it.
	indicatorSet := &IndicatorSet{}
	indicatorSet.identify(data)
	data, _ = indicator.WithoutRetired(data)
	indicatorSet.data = data

	check := checker{data: &data}
	for i := range data.Indicators {
		ind := &data.Indicators[i]
		// A nil result matches no case. Its fault has been recorded, and the loop goes on to find the others.
		switch built := check.buildIndicator(ind).(type) {
		case caseDetector:
			indicatorSet.cases = append(indicatorSet.cases, configured[caseDetector]{ind, built})
		case officeDetector:
			indicatorSet.offices = append(indicatorSet.offices, configured[officeDetector]{ind, built})
		case statistic:
			indicatorSet.readings = append(indicatorSet.readings, configured[statistic]{ind, built})
		}
	}
	check.checkManifestations()
	if len(check.diagnostics) > 0 {
		return nil, check.diagnostics
	}

	sortByRank(indicatorSet.cases)
	sortByRank(indicatorSet.offices)
	slices.SortStableFunc(indicatorSet.readings, func(a, b configured[statistic]) int {
		return kindIndex(readingKinds, a.indicator.Reading) - kindIndex(readingKinds, b.indicator.Reading)
	})

	return indicatorSet, nil
}

func sortByRank[D any](list []configured[D]) {
	slices.SortStableFunc(list, func(a, b configured[D]) int {
		return Rank(a.indicator.Detector) - Rank(b.indicator.Detector)
	})
}

// identify sets the JSON and the version of the framework from its data.
func (f *IndicatorSet) identify(data IndicatorSetData) {
	canonical, err := json.Marshal(data)
	if err != nil {
		panic(err) // cannot happen: the data has only strings, numbers and booleans
	}

	sum := sha256.Sum256(canonical)
	f.json = string(canonical)
	f.version = data.Name + "@" + data.Edition + "#" + hex.EncodeToString(sum[:])[:12]
}

// Version identifies the framework in findings: name@edition#, then the first
// 12 hexadecimal digits of the SHA-256 of its data.
func (f *IndicatorSet) Version() string { return f.version }

// Data returns the framework's data with the indicators sorted by id. The caller must
// not change it.
func (f *IndicatorSet) Data() IndicatorSetData { return f.data }

// JSON returns the canonical form of the data, which Version hashes.
func (f *IndicatorSet) JSON() string { return f.json }

// Indicator returns the indicator with an id, or nil. The caller must not change it.
func (f *IndicatorSet) Indicator(id string) *Indicator {
	compareID := func(ind indicator.Indicator, id string) int { return strings.Compare(ind.ID, id) }
	i, found := slices.BinarySearchFunc(f.data.Indicators, id, compareID)
	if !found {
		return nil
	}
	return &f.data.Indicators[i]
}

// CaseIndicators returns the sorted ids of the indicators that look at single cases.
func (f *IndicatorSet) CaseIndicators() []string { return sortedIDs(f.cases) }

// OfficeIndicators returns the sorted ids of the indicators that need a district's log.
func (f *IndicatorSet) OfficeIndicators() []string { return sortedIDs(f.offices) }

func sortedIDs[D any](list []configured[D]) (ids []string) {
	for _, c := range list {
		ids = append(ids, c.indicator.ID)
	}
	slices.Sort(ids)
	return ids
}

// Reading is an indicator that counts, with its values.
type Reading struct {
	Indicator *indicator.Indicator
	Values    []Value
}

// Readings evaluates the indicators that count, in the order in which reports show them.
func (f *IndicatorSet) Readings(sum *Sum) (readings []Reading) {
	for _, r := range f.readings {
		readings = append(readings, Reading{r.indicator, r.detector.Values(sum)})
	}
	return readings
}

// checker collects the faults of a framework's data while it builds the detectors.
type checker struct {
	data        *indicator.Data
	diagnostics []indicator.Diagnostic
}

func (c *checker) addError(path string, msg i18n.Msg, args ...any) {
	c.diagnostics = append(c.diagnostics, indicator.Diagnostic{Path: path, Text: i18n.T(msg, args...)})
}

// idPattern matches ids: lower-case words joined by hyphens.
var idPattern = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// buildIndicator checks an indicator and builds its detector or reading. It returns nil
// if the indicator names neither, or an unknown one.
func (c *checker) buildIndicator(ind *indicator.Indicator) any {
	path := "indicators." + ind.ID
	if !idPattern.MatchString(ind.ID) {
		c.addError(path, "an indicator id must be lower-case letters and digits, joined by hyphens")
	}
	c.checkMeasures(path+".measures", ind.Measures)

	if ind.Reading != "" {
		return c.buildReading(ind, path)
	}
	if ind.Detector == "" {
		c.addError(path, "specify a detector (what to look for) or a reading (what to count)")
		return nil
	}

	switch ind.Severity {
	case indicator.Serious, indicator.Warning, indicator.Note:
	default:
		c.addError(path+".severity", "severity must be serious, warning or note")
	}
	c.checkMessage(path+".says", ind.Message)

	return c.build(detectorKinds, ind.Detector, path+".detector", path+".with", ind.Parameters, i18n.T("detector"))
}

// checkMeasures checks that the manifestations which an indicator measures are declared, and measurable.
func (c *checker) checkMeasures(path string, ids []string) {
	for _, id := range ids {
		i := slices.IndexFunc(c.data.Manifestations, func(m indicator.Manifestation) bool { return m.ID == id })
		switch {
		case i < 0:
			c.addError(path, "there is no manifestation «%s»; declare it under manifestations", id)
		case c.data.Manifestations[i].Measured == indicator.Never:
			c.addError(path, "«%s» is declared as never measurable, so an indicator cannot refer to it; change its «measured» key, or remove it from this indicator", id)
		}
	}
}

// buildReading checks an indicator that counts and builds its reading.
func (c *checker) buildReading(ind *indicator.Indicator, path string) any {
	if ind.Detector != "" {
		c.addError(path+".reading", "specify a detector or a reading, not both")
	}
	if ind.Severity != "" {
		c.addError(path+".severity", "an indicator with a «reading» only counts, and cannot have a severity; remove the severity")
	}

	if placeholderPattern.MatchString(ind.Message.String()) {
		c.addError(path+".says", "the message of a reading cannot have placeholders «{…}»")
	} else {
		c.checkMessage(path+".says", ind.Message)
	}

	return c.build(readingKinds, ind.Reading, path+".reading", path+".with", ind.Parameters, i18n.T("reading"))
}

// build builds the kind with that name from the given parameters, or returns nil if the name is unknown. namePath and
// paramsPath locate the faults, and noun is the word for the kind in their messages.
func (c *checker) build(
	known []kind, name, namePath, paramsPath string, given []indicator.Parameter, noun i18n.Text,
) any {
	i := kindIndex(known, name)
	if i < 0 {
		c.addError(namePath, "there is no %s «%s»; indicators.schema.json lists them", noun, name)
		added := &c.diagnostics[len(c.diagnostics)-1]
		added.Name = name
		added.Known = kindNames(known)
		return nil
	}

	p := params{checker: c, path: paramsPath, given: given}
	built := known[i].build(&p)
	p.checkUnknown()
	return built
}

func (c *checker) checkManifestations() {
	for i, m := range c.data.Manifestations {
		path := "manifestations." + m.ID
		hasSameID := func(earlier indicator.Manifestation) bool { return earlier.ID == m.ID }
		if slices.ContainsFunc(c.data.Manifestations[:i], hasSameID) {
			c.addError(path, "«%s» appears twice; keep one", m.ID)
		}

		if m.Measured != indicator.Fully && m.Measured != indicator.Partly && m.Measured != indicator.Never {
			c.addError(path+".measured", "«measured» must be fully, partly or never")
		}
	}
}

// checkMessage checks that an indicator has a message and that its placeholders exist.
func (c *checker) checkMessage(path string, message i18n.Text) {
	if message.IsZero() {
		c.addError(path, "the message that explains a finding is missing")
	}

	for _, text := range []string{message.VI, message.EN} {
		for _, placeholder := range placeholderPattern.FindAllString(text, -1) {
			if !slices.Contains(placeholders, strings.Trim(placeholder, "{}")) {
				available := strings.Join(placeholders, ", ")
				c.addError(path, "there is no placeholder «%s»; available: %s", placeholder, available)
			}
		}
	}
}
