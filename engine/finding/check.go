package finding

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/i18n"
)

// Framework is a framework ready for use: immutable, safe for concurrent use.
type Framework struct {
	data    indicator.Data
	json    string
	version string
	// The indicators of cases with their detectors, by id, praise last.
	cases []armed
	// Those of a district, by id; readings as they are told.
	offices  []OfficeIndicator
	readings []measure.Armed
}

// armed is a detector with the indicator that it serves.
type armed struct {
	indicator *indicator.Indicator
	detector  caseDetector
}

// NewFramework checks the data and prepares its detectors. The faults, if there are any,
// stand in the order of the data.
func NewFramework(d indicator.Data) (*Framework, []indicator.Fault) {
	d.Indicators = slices.Clone(d.Indicators)
	slices.SortFunc(d.Indicators, func(a, b indicator.Indicator) int { return strings.Compare(a.ID, b.ID) })
	f := &Framework{data: d}
	c := checker{data: &d}
	for i := range d.Indicators {
		x := &d.Indicators[i]
		made := c.indicator(x)
		switch made := made.(type) {
		case caseDetector:
			f.cases = append(f.cases, armed{x, made})
		case OfficeDetector:
			f.offices = append(f.offices, OfficeIndicator{Indicator: x, Detector: made})
		case measure.Reading:
			f.readings = append(f.readings, measure.Armed{Indicator: x, Reading: made})
		}
	}
	slices.SortStableFunc(f.readings, func(a, b measure.Armed) int { return rank(a) - rank(b) })
	slices.SortStableFunc(f.cases, praiseLast)
	c.manifestations()
	if len(c.faults) > 0 {
		return nil, c.faults
	}
	canonical, err := json.Marshal(d)
	if err != nil {
		panic(err) // plain structs of texts and numbers
	}
	sum := sha256.Sum256(canonical)
	f.json = string(canonical)
	f.version = d.Name + "@" + d.Edition + "#" + hex.EncodeToString(sum[:])[:12]
	return f, nil
}

// praiseLast puts praise behind all else: what speaks against a case is known
// before the case is praised.
func praiseLast(a, b armed) int {
	switch praise := indicator.Praise; {
	case a.indicator.Severity == praise && b.indicator.Severity != praise:
		return 1
	case a.indicator.Severity != praise && b.indicator.Severity == praise:
		return -1
	}
	return 0
}

// Version identifies the framework in findings: name@edition#, then the first
// 12 hexadecimal digits of the SHA-256 of its data.
func (f *Framework) Version() string { return f.version }

// Data gives what the framework was made of, indicators by id. Do not change it.
func (f *Framework) Data() indicator.Data { return f.data }

// JSON gives the data as Version hashes it.
func (f *Framework) JSON() string { return f.json }

// Indicator returns the indicator of that id, or nil. Do not change it.
func (f *Framework) Indicator(id string) *indicator.Indicator {
	i, found := slices.BinarySearchFunc(f.data.Indicators, id, func(x indicator.Indicator, id string) int { return strings.Compare(x.ID, id) })
	if !found {
		return nil
	}
	return &f.data.Indicators[i]
}

// CaseIndicators are the ids of the indicators that look at single cases, sorted.
func (f *Framework) CaseIndicators() []string {
	var ids []string
	for i := range f.cases {
		ids = append(ids, f.cases[i].indicator.ID)
	}
	slices.Sort(ids)
	return ids
}

// Offices are the indicators that need a district's log, with their detectors,
// by id. Do not change them.
func (f *Framework) Offices() []OfficeIndicator { return f.offices }

// Readings are the indicators that count, in the order in which they are told.
// Do not change them.
func (f *Framework) Readings() []measure.Armed { return f.readings }

// rank is the place of a reading's kind among all.
func rank(a measure.Armed) int {
	return slices.IndexFunc(readings, func(k kind) bool { return k.name == a.Indicator.Reading })
}

// offices: what a district's log shows, and no single case. Package office
// describes them.
var offices = []kind{
	{"after-cut-off", func(p *params) detector {
		return AfterCutOff{Span: p.limit("span"), Cases: p.count("cases"), Share: p.percent("share")}
	}},
	{"closing-batch", func(p *params) detector {
		return ClosingBatch{Cases: p.count("cases"), Apart: p.limit("apart"), Left: p.limit("left")}
	}},
	{"easy-first", func(p *params) detector {
		return EasyFirst{Hard: p.count("hard"), Easy: p.count("easy"), Rest: p.percent("rest")}
	}},
	{"too-good", func(p *params) detector {
		return TooGood{Cases: p.count("cases"), Crowd: p.percent("crowd"), Last: p.percent("last")}
	}},
	{"void-rate", func(p *params) detector {
		return VoidRate{Cases: p.count("cases"), Of: p.count("of"), Left: p.percent("left")}
	}},
}

// readings: what is counted at an instant, in the order in which it is told.
// Package measure describes them.
var readings = []kind{
	{"flow", func(*params) detector { return measure.Flow{} }},
	{"on-time", func(p *params) detector {
		return measure.OnTime{Among: measure.Denominator(p.word("among", measure.Denominators...))}
	}},
	{"handling-time", func(*params) detector { return measure.HandlingTime{} }},
	{"ageing", func(p *params) detector { return measure.Ageing{Days: p.counts("days")} }},
	{"tasks", func(p *params) detector { return measure.Tasks{Procedure: p.name("procedure")} }},
	{"progress", func(p *params) detector { return measure.Progress{Points: p.count("points")} }},
	{"one-door", func(*params) detector { return measure.OneStop{} }},
}

// counts reads whole numbers that ascend, such as "5, 10, 20".
func (p *params) counts(name string) (list []int) {
	s, ok := p.value(name)
	for word := range strings.SplitSeq(s, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if ok && (err != nil || n < 1 || len(list) > 0 && n <= list[len(list)-1]) {
			p.fault(p.path+"."+name, "cần các số nguyên tăng dần, như «5, 10, 20»", "must be whole numbers that ascend, such as «5, 10, 20»")
			return nil
		}
		list = append(list, n)
	}
	return list
}

// name reads the name of a procedure.
func (p *params) name(name string) string {
	s, ok := p.value(name)
	if ok && !readable.MatchString(s) {
		p.fault(p.path+"."+name, "cần tên một thủ tục, như «assigned-task»", "must be the name of a procedure, such as «assigned-task»")
	}
	return s
}

// checker checks a framework's data and makes its detectors.
type checker struct {
	data   *indicator.Data
	faults []indicator.Fault
}

func (c *checker) fault(path, vi, en string) {
	c.faults = append(c.faults, indicator.Fault{Path: path, Text: i18n.Text{VI: vi, EN: en}})
}

// readable is the form of ids: words that people read, joined by hyphens.
var readable = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// indicator checks an indicator and makes its detector; nil when it is none of
// cases, or faulty.
func (c *checker) indicator(x *indicator.Indicator) detector {
	path := "indicators." + x.ID
	if !readable.MatchString(x.ID) {
		c.fault(path, "mã chỉ số gồm chữ thường không dấu và số, nối bằng «-»", "the id of an indicator is lower-case letters and digits, joined by hyphens")
	}
	for _, id := range x.Measures {
		switch i := slices.IndexFunc(c.data.Manifestations, func(m indicator.Manifestation) bool { return m.ID == id }); {
		case i < 0:
			c.fault(path+".measures", "không có biểu hiện «"+id+"»; ghi nó trong manifestations", "there is no manifestation «"+id+"»; name it under manifestations")
		case c.data.Manifestations[i].Measured == indicator.Never:
			c.fault(path+".measures", "«"+id+"» được ghi là không đo được; sửa measured của nó, hoặc bỏ ở đây", "«"+id+"» is said to be never measurable; change its measured, or remove it here")
		}
	}
	if x.Reading != "" {
		return c.reading(x, path)
	}
	if x.Detector == "" {
		c.fault(path, "ghi detector (tìm bằng gì) hoặc reading (đếm gì)", "write a detector, which looks for it, or a reading, which counts it")
		return nil
	}
	switch x.Severity {
	case indicator.Serious, indicator.Warning, indicator.Note, indicator.Praise:
	default:
		c.fault(path+".severity", "mức độ là serious, warning, note hoặc praise", "a severity is serious, warning, note or praise")
	}
	c.sentence(path+".says", x.Message)
	return c.arm(kinds, x.Detector, path+".detector", path+".with", x.Parameters,
		i18n.Text{VI: "bộ phát hiện", EN: "detector"})
}

// reading checks an indicator that counts.
func (c *checker) reading(x *indicator.Indicator, path string) detector {
	if x.Detector != "" {
		c.fault(path+".reading", "ghi detector hoặc reading, không cả hai", "write detector or reading, not both")
	}
	if x.Severity != "" {
		c.fault(path+".severity", "số đo không có mức độ; bỏ dòng này", "a reading has no severity; remove it")
	}
	if place.MatchString(x.Message.String()) {
		c.fault(path+".says", "lời của số đo không có chỗ điền «{…}»", "the sentence of a reading has no places «{…}»")
	} else {
		c.sentence(path+".says", x.Message)
	}
	return c.arm(readings, x.Reading, path+".reading", path+".with", x.Parameters,
		i18n.Text{VI: "số đo", EN: "reading"})
}

// arm makes the detector or reading of that name, with its parameters; what it
// is called stands in what.
func (c *checker) arm(known []kind, name, at, with string, given []indicator.Parameter, what i18n.Text) detector {
	i := slices.IndexFunc(known, func(k kind) bool { return k.name == name })
	if i < 0 {
		c.fault(at, "không có "+what.VI+" «"+name+"»; indicators.schema.json ghi đủ các tên", "there is no "+what.EN+" «"+name+"»; indicators.schema.json lists them")
		last := &c.faults[len(c.faults)-1]
		last.Name, last.Known = name, names(known)
		return nil
	}
	p := params{checker: c, path: with, given: given}
	d := known[i].make(&p)
	p.done()
	return d
}

// DetectorNames are the names of all detectors, sorted.
func DetectorNames() []string { return names(kinds) }

// ReadingNames are the names of all readings, sorted.
func ReadingNames() []string { return names(readings) }

func names(list []kind) []string {
	names := make([]string, len(list))
	for i := range list {
		names[i] = list[i].name
	}
	slices.Sort(names)
	return names
}

func (c *checker) manifestations() {
	for i, m := range c.data.Manifestations {
		path := "manifestations." + m.ID
		if slices.ContainsFunc(c.data.Manifestations[:i], func(o indicator.Manifestation) bool { return o.ID == m.ID }) {
			c.fault(path, "«"+m.ID+"» có hai lần; giữ một", "«"+m.ID+"» appears twice; keep one")
		}
		if m.Measured != indicator.Fully && m.Measured != indicator.Partly && m.Measured != indicator.Never {
			c.fault(path+".measured", "ghi fully, partly hoặc never", "write fully, partly or never")
		}
	}
}

// params gives a detector its parameters, and keeps account of them: every one
// must be given, and none that the detector does not know.
type params struct {
	*checker
	path  string
	given []indicator.Parameter
	known []string
}

// value is the text of a parameter.
func (p *params) value(name string) (string, bool) {
	p.known = append(p.known, name)
	for _, g := range p.given {
		if g.Name == name {
			return g.Value, true
		}
	}
	p.fault(p.path, "thiếu tham số «"+name+"»", "the parameter «"+name+"» is missing")
	return "", false
}

// count reads a whole number of at least 1.
func (p *params) count(name string) int {
	return p.number(name, 1, 1_000_000, "số nguyên từ 1 trở lên", "a whole number of at least 1")
}

// percent reads a share such as "80%".
func (p *params) percent(name string) int {
	return p.number(name, 0, 100, "tỷ lệ như «80%»", "a share such as «80%»")
}

func (p *params) number(name string, least, most int, vi, en string) int {
	s, ok := p.value(name)
	if !ok {
		return least
	}
	if least == 0 {
		digits, found := strings.CutSuffix(s, "%")
		s, ok = digits, found
	}
	n, err := strconv.Atoi(s)
	if !ok || err != nil || n < least || n > most {
		p.fault(p.path+"."+name, "cần "+vi, "must be "+en)
		return least
	}
	return n
}

// limit reads a limit of time such as "8 working hours".
func (p *params) limit(name string) calendar.Limit {
	s, ok := p.value(name)
	if !ok {
		return calendar.Limit{N: 1, Unit: calendar.WorkingDay}
	}
	l, err := calendar.ParseLimit(s)
	if err != nil {
		text := i18n.ErrorText(err)
		p.fault(p.path+"."+name, text.VI, text.EN)
	}
	return l
}

// word reads one of some words, and gives its place among them.
func (p *params) word(name string, words ...string) int {
	s, ok := p.value(name)
	i := slices.Index(words, s)
	if ok && i < 0 {
		list := strings.Join(words, ", ")
		p.fault(p.path+"."+name, "chọn một trong: "+list, "choose one of: "+list)
	}
	return max(i, 0)
}

// field reads the name of a field of a case. A procedure need not have it.
func (p *params) field(name string) string {
	s, ok := p.value(name)
	if ok && !readable.MatchString(strings.ReplaceAll(s, "_", "-")) {
		p.fault(p.path+"."+name, "cần tên một trường dữ liệu, như «received_on»", "must be the name of a field, such as «received_on»")
	}
	return s
}

// done reports the parameters that nobody asked for.
func (p *params) done() {
	for _, g := range p.given {
		if !slices.Contains(p.known, g.Name) {
			p.fault(p.path+"."+g.Name, "không có tham số này; có: "+strings.Join(p.known, ", "), "there is no such parameter; there are: "+strings.Join(p.known, ", "))
		}
	}
}
