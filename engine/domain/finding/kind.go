package finding

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/i18n"
)

// kind is a built-in algorithm that an indicator can select by name. It is either a detector, which looks for a pattern
// in cases, or a statistic for reports. The build function parses the indicator's parameters, and returns a
// caseDetector, an officeDetector or a statistic.
type kind struct {
	name  string
	build func(*params) any

	// Only detectors have these.
	family        Family
	usesBreakdown bool // see [UsesBreakdown]
}

// detectorKinds lists the detectors that an indicator can select by name. They run in this order, which is also the
// order in which their findings are shown. Each is documented on the type that its function returns.
var detectorKinds = []kind{
	{name: "ping-pong", family: BuckPassing, build: func(*params) any { return buckPassing{loop.PingPong} }},
	{name: "passed-on", family: BuckPassing, build: func(*params) any { return buckPassing{loop.PassedOn} }},
	{name: "rallies", family: BuckPassing, build: buildPingPongs}, // used only for the event logs of other systems

	{name: "overdue", family: Delay, usesBreakdown: true, build: func(*params) any { return overdue{} }},
	// An "overdue" finding can absorb an "idle" finding, which therefore depends on the breakdown too.
	{name: "idle", family: Delay, usesBreakdown: true, build: func(p *params) any {
		return idle{p.limit("after"), p.optional("urgent", p.limit)}
	}},

	{name: "improper-supplement", family: Applicants, build: func(p *params) any {
		return improperSupplement{allowed: p.count("allowed"), within: p.limit("within"), left: p.percent("left")}
	}},
	{name: "missing-apology", family: Applicants, usesBreakdown: true, build: func(*params) any {
		return missingApology{}
	}},

	{name: "easy-first", family: OfficePatterns, build: func(p *params) any {
		return &easyFirst{hard: p.count("hard"), easy: p.count("easy"), rest: p.percent("rest")}
	}},
}

// readingKinds lists the readings that an indicator can select by name, in the order in which reports show them. Each
// is documented on the type that its function returns.
//
// A result of unreported{} marks a statistic that reports do not show. Its name must stay valid because stored
// indicator sets use it.
var readingKinds = []kind{
	{name: "flow", build: func(*params) any { return unreported{} }},
	{name: "on-time", build: func(p *params) any {
		denominators := []string{"settled", "due", "received"}
		if denominators[p.choice("among", denominators...)] != "due" {
			return unreported{}
		}
		return onTimeReading{}
	}},
	{name: "handling-time", build: func(*params) any { return handlingTimeReading{} }},
	{name: "ageing", build: func(p *params) any { return ageingReading{Days: p.counts("days")} }},
	{name: "tasks", build: func(p *params) any { return tasksReading{Procedure: p.procedure("procedure")} }},
	{name: "progress", build: func(p *params) any {
		p.count("points")
		return unreported{}
	}},
	{name: "one-door", build: func(*params) any { return unreported{} }},
}

// unreported is a placeholder for a statistic that reports do not show. The statistic's name must still be accepted,
// because configuration logs hold indicator sets that refer to it.
type unreported struct{}

// DetectorNames returns the sorted names of the built-in detectors. A detector is the code with which an indicator
// finds problems in cases.
func DetectorNames() []string { return kindNames(detectorKinds) }

// UsesBreakdown reports whether the findings of the named detector depend on who used a case's time. Such findings can
// change when a related case changes, without a new entry in the case's own journal.
func UsesBreakdown(detector string) bool {
	i := kindIndex(detectorKinds, detector)
	return i >= 0 && detectorKinds[i].usesBreakdown
}

// ReadingNames returns the sorted names that an indicator can give as its reading.
func ReadingNames() []string { return kindNames(readingKinds) }

func kindNames(kinds []kind) (names []string) {
	for _, k := range kinds {
		names = append(names, k.name)
	}
	slices.Sort(names)
	return names
}

func kindIndex(kinds []kind, name string) int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
}

// params parses the parameters of one indicator, such as {after: 5 working days}. Reading a parameter that is missing
// or invalid records an error in the checker and returns a harmless value, so that the caller can continue. Afterwards,
// checkUnknown reports any parameter that was given but never read.
type params struct {
	*checker
	path  string
	given []indicator.Parameter
	known []string
}

// value returns the text of the named parameter, and marks the name as known. If the parameter is missing, value
// records an error and returns false.
func (p *params) value(name string) (string, bool) {
	p.known = append(p.known, name)
	for _, given := range p.given {
		if given.Name == name {
			return given.Value, true
		}
	}

	p.addError(p.path, "the parameter “%s” is missing", name)
	return "", false
}

// count parses the named parameter as an integer from 1 to 1,000,000.
func (p *params) count(name string) int {
	return p.number(name, "", 1, 1_000_000, i18n.T("a whole number of at least 1"))
}

// percent parses the named parameter as a percentage from 0 to 100. For "80%" it returns 80.
func (p *params) percent(name string) int {
	return p.number(name, "%", 0, 100, i18n.T("a percentage such as “80%”"))
}

// number parses the named parameter as an integer followed by the given suffix, such as "80%". The integer must lie in
// the range [least, most].
//
// If the parameter is missing or invalid, number records an error and returns the lower bound. For an invalid value,
// the error message is "must be " followed by expected.
func (p *params) number(name, suffix string, least, most int, expected i18n.Text) int {
	text, ok := p.value(name)
	if !ok {
		return least
	}

	digits, hasSuffix := strings.CutSuffix(text, suffix)
	n, isValid := parseInRange(digits, least, most)
	if !hasSuffix || !isValid {
		p.addError(p.path+"."+name, "must be %s", expected)
		return least
	}
	return n
}

// parseInRange parses a decimal integer. The ok result reports whether the text is valid and the integer lies in the
// range [least, most].
func parseInRange(digits string, least, most int) (n int, ok bool) {
	n, err := strconv.Atoi(digits)
	if err != nil {
		return 0, false
	}
	return n, least <= n && n <= most
}

// counts parses the named parameter as a list of positive integers in ascending order, such as "5, 10, 20". If the
// parameter is missing or invalid, counts records an error and returns nil.
func (p *params) counts(name string) []int {
	text, ok := p.value(name)
	if !ok {
		return nil
	}

	var list []int
	previous := 0
	for word := range strings.SplitSeq(text, ",") {
		n, isValid := parseInRange(strings.TrimSpace(word), 1, math.MaxInt)
		if !isValid || n <= previous {
			p.addError(p.path+"."+name, "must be whole numbers in ascending order, such as “5, 10, 20”")
			return nil
		}
		list = append(list, n)
		previous = n
	}
	return list
}

// limit parses the named parameter as a time limit, such as "8 working hours". It records an error if the parameter is
// missing or invalid.
func (p *params) limit(name string) calendar.Limit {
	text, ok := p.value(name)
	if !ok {
		return calendar.Limit{N: 1, Unit: calendar.WorkingDay}
	}

	limit, err := calendar.ParseLimit(text)
	if err != nil {
		p.addError(p.path+"."+name, "%s", i18n.ErrorText(err))
	}
	return limit
}

// choice reads a parameter whose value must be one of the given words, and returns the index of that word. If the
// parameter is missing or has any other value, choice records an error and returns 0.
func (p *params) choice(name string, words ...string) int {
	text, ok := p.value(name)
	i := slices.Index(words, text)
	if ok && i < 0 {
		p.addError(p.path+"."+name, "choose one of: %s", strings.Join(words, ", "))
	}
	return max(i, 0)
}

// procedure returns the named parameter, and records an error unless it has the form of a procedure's name. It does not
// check that the procedure exists.
func (p *params) procedure(name string) string {
	s, ok := p.value(name)
	if ok && !idPattern.MatchString(s) {
		p.addError(p.path+"."+name, "must be the name of a procedure, such as “assigned-task”")
	}
	return s
}

// isGiven reports whether the named optional parameter is present. If it is, the caller must read it, or checkUnknown
// will report it as unknown.
func (p *params) isGiven(name string) bool {
	if slices.ContainsFunc(p.given, func(g indicator.Parameter) bool { return g.Name == name }) {
		return true
	}
	p.known = append(p.known, name)
	return false
}

// optional returns read(name) if the named parameter is present. Otherwise it returns the zero value, and records no
// error.
func (p *params) optional[T any](name string, read func(name string) T) (value T) {
	if p.isGiven(name) {
		return read(name)
	}
	return value
}

// times parses the named parameter as a number of repetitions, from 1 to 7.
func (p *params) times(name string) int {
	const most = 7
	return p.number(name, "", 1, most, i18n.T("a whole number from 1 to %s", strconv.Itoa(most)))
}

// checkUnknown records an error for each parameter that was given but never read. Call it after reading all the
// parameters.
func (p *params) checkUnknown() {
	for _, g := range p.given {
		if !slices.Contains(p.known, g.Name) {
			p.addError(p.path+"."+g.Name, "there is no such parameter; available: %s", strings.Join(p.known, ", "))
		}
	}
}
