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

// Framework is a checked set of indicators with their detectors. It is immutable and
// safe for concurrent use.
type Framework struct {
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

// NewFramework checks the data and builds its detectors. If there are errors, it returns no
// framework; the errors of indicators come first, by id.
func NewFramework(d FrameworkData) (*Framework, []Fault) {
	d.Indicators = slices.Clone(d.Indicators)
	slices.SortFunc(d.Indicators, func(a, b indicator.Indicator) int { return strings.Compare(a.ID, b.ID) })
	f := &Framework{data: d}
	c := checker{data: &d}
	for i := range d.Indicators {
		x := &d.Indicators[i]
		switch built := c.buildIndicator(x).(type) {
		case caseDetector:
			f.cases = append(f.cases, configured[caseDetector]{x, built})
		case officeDetector:
			f.offices = append(f.offices, configured[officeDetector]{x, built})
		case statistic:
			f.readings = append(f.readings, configured[statistic]{x, built})
		}
	}
	sortByRank(f.cases)
	sortByRank(f.offices)
	slices.SortStableFunc(f.readings, func(a, b configured[statistic]) int {
		return kindIndex(readingKinds, a.indicator.Reading) - kindIndex(readingKinds, b.indicator.Reading)
	})
	c.checkManifestations()
	if len(c.faults) > 0 {
		return nil, c.faults
	}
	f.identify()
	return f, nil
}

func sortByRank[D any](list []configured[D]) {
	slices.SortStableFunc(list, func(a, b configured[D]) int { return Rank(a.indicator.Detector) - Rank(b.indicator.Detector) })
}

// identify sets the JSON and the version of the framework from its data.
func (f *Framework) identify() {
	d := f.data
	canonical, err := json.Marshal(d)
	if err != nil {
		panic(err) // cannot happen: d has only strings, numbers and booleans
	}
	sum := sha256.Sum256(canonical)
	f.json = string(canonical)
	f.version = d.Name + "@" + d.Edition + "#" + hex.EncodeToString(sum[:])[:12]
}

// Version identifies the framework in findings: name@edition#, then the first
// 12 hexadecimal digits of the SHA-256 of its data.
func (f *Framework) Version() string { return f.version }

// Data returns the framework's data with the indicators sorted by id. The caller must
// not change it.
func (f *Framework) Data() FrameworkData { return f.data }

// JSON returns the canonical form of the data, which Version hashes.
func (f *Framework) JSON() string { return f.json }

// Indicator returns the indicator with an id, or nil. The caller must not change it.
func (f *Framework) Indicator(id string) *Indicator {
	i, found := slices.BinarySearchFunc(f.data.Indicators, id, func(x indicator.Indicator, id string) int { return strings.Compare(x.ID, id) })
	if !found {
		return nil
	}
	return &f.data.Indicators[i]
}

// CaseIndicators returns the sorted ids of the indicators that look at single cases.
func (f *Framework) CaseIndicators() []string { return sortedIDs(f.cases) }

// OfficeIndicators returns the sorted ids of the indicators that need a district's log.
func (f *Framework) OfficeIndicators() []string { return sortedIDs(f.offices) }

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
func (f *Framework) Readings(sum *Sum) (readings []Reading) {
	for _, r := range f.readings {
		readings = append(readings, Reading{r.indicator, r.detector.Values(sum)})
	}
	return readings
}

// MainReadings is Readings with a single on-time rate: that of the cases due, by the first and by the current due date.
// It leaves out the other rates and the official indices, which only a workbook shows.
func (f *Framework) MainReadings(sum *Sum) (readings []Reading) {
	for _, r := range f.readings {
		values := r.detector.Values(sum)
		switch x := r.detector.(type) {
		case progressReading, oneStopReading:
			continue
		case onTimeReading:
			if x.Among != amongDue {
				continue
			}
			values = slices.DeleteFunc(values, func(v Value) bool { return v.Name == "promised" })
		}
		readings = append(readings, Reading{r.indicator, values})
	}
	return readings
}

// checker collects the faults of a framework's data while it builds the detectors.
type checker struct {
	data   *indicator.Data
	faults []indicator.Fault
}

func (c *checker) fault(path string, msg i18n.Msg, args ...any) {
	c.faults = append(c.faults, indicator.Fault{Path: path, Text: i18n.T(msg, args...)})
}

// idPattern matches ids: lower-case words joined by hyphens.
var idPattern = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// buildIndicator checks an indicator and builds its detector or reading. It returns nil
// if the indicator names neither, or an unknown one.
func (c *checker) buildIndicator(x *indicator.Indicator) any {
	path := "indicators." + x.ID
	if !idPattern.MatchString(x.ID) {
		c.fault(path, "an indicator id must be lower-case letters and digits, joined by hyphens")
	}
	for _, id := range x.Measures {
		switch i := slices.IndexFunc(c.data.Manifestations, func(m indicator.Manifestation) bool { return m.ID == id }); {
		case i < 0:
			c.fault(path+".measures", "there is no manifestation «%s»; declare it under manifestations", id)
		case c.data.Manifestations[i].Measured == indicator.Never:
			c.fault(path+".measures", "«%s» is declared as never measurable; change its measured key, or remove it here", id)
		}
	}
	if x.Reading != "" {
		return c.buildReading(x, path)
	}
	if x.Detector == "" {
		c.fault(path, "specify a detector (what to look for) or a reading (what to count)")
		return nil
	}
	switch x.Severity {
	case indicator.Serious, indicator.Warning, indicator.Note:
	default:
		c.fault(path+".severity", "severity must be serious, warning or note")
	}
	c.checkMessage(path+".says", x.Message)
	return c.build(detectorKinds, x.Detector, path+".detector", path+".with", x.Parameters,
		i18n.T("detector"))
}

// buildReading checks an indicator that counts and builds its reading.
func (c *checker) buildReading(x *indicator.Indicator, path string) any {
	if x.Detector != "" {
		c.fault(path+".reading", "specify a detector or a reading, not both")
	}
	if x.Severity != "" {
		c.fault(path+".severity", "a reading has no severity; remove it")
	}
	if placeholderPattern.MatchString(x.Message.String()) {
		c.fault(path+".says", "the message of a reading cannot have placeholders «{…}»")
	} else {
		c.checkMessage(path+".says", x.Message)
	}
	return c.build(readingKinds, x.Reading, path+".reading", path+".with", x.Parameters,
		i18n.T("reading"))
}

// build builds the kind with that name from the given parameters. at and with are the
// paths of the name and of the parameters in faults, and what is the word for the kind.
func (c *checker) build(known []kind, name, at, with string, given []indicator.Parameter, what i18n.Text) any {
	i := kindIndex(known, name)
	if i < 0 {
		c.fault(at, "there is no %s «%s»; indicators.schema.json lists them", what, name)
		last := &c.faults[len(c.faults)-1]
		last.Name, last.Known = name, kindNames(known)
		return nil
	}
	p := params{checker: c, path: with, given: given}
	d := known[i].build(&p)
	p.checkUnknown()
	return d
}

func (c *checker) checkManifestations() {
	for i, m := range c.data.Manifestations {
		path := "manifestations." + m.ID
		if slices.ContainsFunc(c.data.Manifestations[:i], func(o indicator.Manifestation) bool { return o.ID == m.ID }) {
			c.fault(path, "«%s» appears twice; keep one", m.ID)
		}
		if m.Measured != indicator.Fully && m.Measured != indicator.Partly && m.Measured != indicator.Never {
			c.fault(path+".measured", "write fully, partly or never")
		}
	}
}

// checkMessage checks that an indicator has a message and that its placeholders exist.
func (c *checker) checkMessage(path string, t i18n.Text) {
	if t.IsZero() {
		c.fault(path, "the message that explains a finding is missing")
	}
	for _, text := range []string{t.VI, t.EN} {
		for _, p := range placeholderPattern.FindAllString(text, -1) {
			if !slices.Contains(placeholders, strings.Trim(p, "{}")) {
				list := strings.Join(placeholders, ", ")
				c.fault(path, "there is no placeholder «%s»; available: %s", p, list)
			}
		}
	}
}
