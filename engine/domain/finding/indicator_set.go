package finding

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// IndicatorSet is a validated set of indicators, ready to run. An indicator is a rule that either detects a pattern in
// cases, or computes a statistic for reports (a reading). Create an IndicatorSet with [NewIndicatorSet]. It is
// immutable and safe for concurrent use.
type IndicatorSet struct {
	data    indicator.Data
	json    string
	version string

	cases    []configured[caseDetector]   // sorted by Rank
	offices  []configured[officeDetector] // sorted by Rank
	readings []configured[statistic]      // in the order of readingKinds
}

// configured pairs an indicator with the detector or statistic that was built from its parameters.
type configured[D any] struct {
	indicator *indicator.Indicator
	detector  D
}

// NewIndicatorSet validates data and builds the detectors that it names. If data is invalid, it returns nil and the
// errors, starting with those of the indicators in order of id.
func NewIndicatorSet(data IndicatorSetData) (*IndicatorSet, []Diagnostic) {
	data.Indicators = slices.Clone(data.Indicators)
	slices.SortFunc(data.Indicators, func(a, b indicator.Indicator) int { return strings.Compare(a.ID, b.ID) })

	indicatorSet := &IndicatorSet{data: data}
	indicatorSet.identify(data)

	check := checker{data: &data}
	for i := range data.Indicators {
		ind := &data.Indicators[i]
		// If buildIndicator returns nil, it has recorded an error. Continue, in order to collect the other errors too.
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

// identify sets f.json to the canonical JSON of data, and f.version to a string that includes its hash; see
// [IndicatorSet.Version].
func (f *IndicatorSet) identify(data IndicatorSetData) {
	canonical, err := json.Marshal(data)
	if err != nil {
		panic(err) // cannot happen: the data has only strings, numbers and booleans
	}

	sum := sha256.Sum256(canonical)
	f.json = string(canonical)
	f.version = data.Name + "@" + data.Edition + "#" + hex.EncodeToString(sum[:])[:12]
}

// Version returns the string that identifies the indicator set in findings. It has the form name@edition#hash, where
// hash is the first 12 hexadecimal digits of the SHA-256 of [IndicatorSet.JSON].
func (f *IndicatorSet) Version() string { return f.version }

// Data returns the definition of the indicator set, with the indicators sorted by id. The caller must not modify it.
func (f *IndicatorSet) Data() IndicatorSetData { return f.data }

// JSON returns the definition of the indicator set as canonical JSON. [IndicatorSet.Version] includes a hash of this
// text.
func (f *IndicatorSet) JSON() string { return f.json }

// Indicator returns the indicator with the given id, or nil. The caller must not modify it.
func (f *IndicatorSet) Indicator(id string) *Indicator {
	compareID := func(ind indicator.Indicator, id string) int { return strings.Compare(ind.ID, id) }
	i, found := slices.BinarySearchFunc(f.data.Indicators, id, compareID)
	if !found {
		return nil
	}
	return &f.data.Indicators[i]
}

// CaseIndicators returns the sorted ids of the indicators that detect a pattern within a single case.
func (f *IndicatorSet) CaseIndicators() []string { return sortedIDs(f.cases) }

// OfficeIndicators returns the sorted ids of the indicators that detect a pattern across a unit's cases. These run only
// in a [Survey] of a district's log.
func (f *IndicatorSet) OfficeIndicators() []string { return sortedIDs(f.offices) }

func sortedIDs[D any](list []configured[D]) (ids []string) {
	for _, c := range list {
		ids = append(ids, c.indicator.ID)
	}
	slices.Sort(ids)
	return ids
}

// Reading holds the values of an indicator that computes a statistic, such as the on-time rate, instead of detecting a
// pattern.
type Reading struct {
	Indicator *indicator.Indicator
	Values    []Value
}

// Readings computes the set's statistics, such as the on-time rate, from the totals in sum. It returns them in the
// order in which reports show them.
func (f *IndicatorSet) Readings(sum *Sum) (readings []Reading) {
	for _, r := range f.readings {
		readings = append(readings, Reading{r.indicator, r.detector.Values(sum)})
	}
	return readings
}

// checker validates the definition of an indicator set while it builds the detectors, and collects the errors in
// diagnostics.
type checker struct {
	data        *indicator.Data
	diagnostics []indicator.Diagnostic
}

func (c *checker) addError(path string, msg i18n.Msg, args ...any) {
	c.diagnostics = append(c.diagnostics, indicator.Diagnostic{Path: path, Text: i18n.T(msg, args...)})
}

// idPattern matches a valid id: lower-case words joined by hyphens, such as "ping-pong".
var idPattern = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// buildIndicator validates ind and builds its implementation. That is a statistic if ind.Reading is set, and otherwise
// the caseDetector or officeDetector named by ind.Detector. It records any errors in c. It returns nil if the name is
// missing or unknown.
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
		c.addError(path, "the indicator needs either the key “detector” (the pattern to look for) or the key “reading” (the statistic to compute)")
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

// checkMeasures validates an indicator's "measures" list. Each id in the list names a manifestation, an officially
// defined kind of misconduct that the indicator claims to measure. checkMeasures records an error at the given path if
// the indicator set does not declare an id, or declares that it cannot be measured.
func (c *checker) checkMeasures(path string, ids []string) {
	for _, id := range ids {
		i := slices.IndexFunc(c.data.Manifestations, func(m indicator.Manifestation) bool { return m.ID == id })
		switch {
		case i < 0:
			c.addError(path, "“%s” is not a declared kind of misconduct; declare it under the key “manifestations”", id)
		case c.data.Manifestations[i].Measured == indicator.Never:
			c.addError(path, "the kind of misconduct “%s” is declared as never measurable, so an indicator cannot refer to it; change its “measured” key, or remove it from this indicator", id)
		}
	}
}

// buildReading validates a reading and returns its implementation. A reading is an indicator that computes a statistic
// for reports, instead of detecting a pattern. Any errors are recorded under the given path. The result is nil if
// ind.Reading is unknown.
func (c *checker) buildReading(ind *indicator.Indicator, path string) any {
	if ind.Detector != "" {
		c.addError(path+".reading", "an indicator cannot have both the keys “detector” and “reading”; remove one")
	}
	if ind.Severity != "" {
		c.addError(path+".severity", "an indicator with the key “reading” only computes a statistic, so it cannot have a severity; remove the severity")
	}

	if placeholderPattern.MatchString(ind.Message.String()) {
		c.addError(path+".says", "an indicator with the key “reading” cannot have placeholders “{…}” in its message; remove them")
	} else {
		c.checkMessage(path+".says", ind.Message)
	}

	return c.build(readingKinds, ind.Reading, path+".reading", path+".with", ind.Parameters, i18n.T("reading"))
}

// build constructs the detector or statistic with the given name, using an indicator's parameters. It returns nil if
// none of the known kinds has that name.
//
// It records an unknown name as an error at namePath, and invalid parameters as errors at paramsPath. noun completes
// the error message "there is no ...". It is "detector" for a detector, and "reading" for a statistic.
func (c *checker) build(
	known []kind, name, namePath, paramsPath string, given []indicator.Parameter, noun i18n.Text,
) any {
	i := kindIndex(known, name)
	if i < 0 {
		c.addError(namePath, "there is no %s “%s”; indicators.schema.json lists them", noun, name)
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
			c.addError(path, "“%s” appears twice; keep one", m.ID)
		}

		if m.Measured != indicator.Fully && m.Measured != indicator.Partly && m.Measured != indicator.Never {
			c.addError(path+".measured", "“measured” must be fully, partly or never")
		}
	}
}

// checkMessage validates the message template that explains an indicator's findings. It records an error at path if the
// message is missing, or uses an unknown {placeholder} in either language.
func (c *checker) checkMessage(path string, message i18n.Text) {
	if message.IsZero() {
		c.addError(path, "the message that explains a finding is missing")
	}

	for _, text := range []string{message.VI, message.EN} {
		for _, placeholder := range placeholderPattern.FindAllString(text, -1) {
			if !slices.Contains(placeholders, strings.Trim(placeholder, "{}")) {
				available := strings.Join(placeholders, ", ")
				c.addError(path, "there is no placeholder “%s”; available: %s", placeholder, available)
			}
		}
	}
}
