package eventlog

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// defaultUnitKey is the attribute that names the unit if neither the user nor the mapping file names one.
const defaultUnitKey = "org:group"

// AnalysisRequest holds the inputs of the command `motcua eventlog analyse`: an optional mapping file, which says how
// to read the log's attributes, and flags that override that file. Call [AnalysisRequest.Analyse] to run it.
type AnalysisRequest struct {
	// AnalysisOptions holds the remaining options. Its Calendar must be set, and supplies the time zone. Its attribute
	// names and unit rules are ignored in favour of the mapping file and the fields below.
	AnalysisOptions
	File    string   // the name of the log, for display
	Mapping *Mapping // nil if there is no mapping file
	Top     int      // the maximum number of items to print in each list

	// UnitNames says how to find an event's unit. Each element is the name of a rule in the mapping file or, failing
	// that, an attribute key. Empty means all rules of the mapping file, or the attribute org:group if there are none.
	UnitNames             []string
	ActorKey, ActivityKey string
	CaseColumn            string
	TimeColumn            *string
	StartColumn           string
	Dates                 *DateOrder
}

// UnitRules returns the rules that tell which unit handled each event. The user chooses them by name, in r.UnitNames. A
// name selects a rule from the mapping file, which describes the log's attributes. If there is no such rule, the name
// is taken as the attribute that holds the unit.
//
// If the user gave no names, UnitRules returns all rules of the mapping file. If there are none, it uses the standard
// attribute org:group.
func (r *AnalysisRequest) UnitRules() []UnitRule {
	var mapped, rules []UnitRule
	if r.Mapping != nil {
		mapped = r.Mapping.Units
	}
	for _, name := range r.UnitNames {
		hasName := func(rule UnitRule) bool { return rule.Name == name }
		if slices.ContainsFunc(rules, hasName) {
			continue // skip a repeated name, because the JSON output uses the names as keys
		}
		if i := slices.IndexFunc(mapped, hasName); i >= 0 {
			rules = append(rules, mapped[i])
		} else {
			rules = append(rules, AttributeRule(name))
		}
	}
	switch {
	case len(rules) > 0:
		return rules
	case len(mapped) > 0:
		return mapped
	}
	return []UnitRule{AttributeRule(defaultUnitKey)}
}

// options returns the options for the analysis, combining the mapping file with the command-line flags. The flags take
// precedence.
func (r *AnalysisRequest) options() AnalysisOptions {
	mapping := cmp.Or(r.Mapping, &Mapping{})
	opts := r.AnalysisOptions
	opts.Activity = mapping.Activity
	opts.Instant = mapping.Instant
	opts.Lifecycle = mapping.Lifecycle
	opts.Transitions = mapping.Transitions
	opts.Deadline = mapping.Deadline
	// The calendar already has the mapping file's UTC offset; see Mapping.LoadCalendar.
	opts.Local = opts.Calendar.Zone()

	// A flag overrides the mapping file.
	opts.Start = cmp.Or(r.StartColumn, mapping.Start)
	opts.Units = r.UnitRules()
	if r.ActivityKey != "" {
		opts.Activity = []string{r.ActivityKey}
	}
	if r.TimeColumn != nil {
		opts.Instant = *r.TimeColumn
	}
	if r.ActorKey != "" {
		opts.Actors = []UnitRule{AttributeRule(r.ActorKey)}
	}

	opts.setDefaults()
	return opts
}

// readOptions returns the options for [Open]: which attributes to load, and which columns hold the case and the times.
// Command-line flags take precedence over the mapping file.
func (r *AnalysisRequest) readOptions() Options {
	o, m := r.options(), cmp.Or(r.Mapping, &Mapping{})
	read := Options{
		Only: o.Attributes(), Start: o.Start, Deadline: o.Deadline,
		Case: cmp.Or(r.CaseColumn, m.Case), Dates: cmp.Or(r.Dates, m.Dates),
	}
	// Name a time column only if the user chose one, because a CSV file that lacks the named column is rejected. In a
	// mapping file, time:timestamp is the default, and so does not count as a choice.
	if r.TimeColumn != nil {
		read.Instant = *r.TimeColumn
	} else if m.Instant != "time:timestamp" {
		read.Instant = m.Instant
	}
	return read
}

// Analyse reads a whole event log in XES, CSV or OCEL format, and returns its statistics. It returns an error if the
// log lacks an attribute or a case that the user named, or if most of its timestamps cannot be parsed.
func (r *AnalysisRequest) Analyse(in io.Reader) (AnalysisPage, error) {
	log, format, err := Open(in, r.File, r.readOptions())
	if err != nil {
		return AnalysisPage{}, err
	}

	opts := r.options()
	// Reject options that do not apply to the format. XES groups events into cases itself, and only CSV supports a
	// column of start times.
	if format == XES && r.CaseColumn != "" {
		return AnalysisPage{}, i18n.NewError("--case-column applies only to CSV and OCEL logs, and this log is XES; omit the flag")
	}
	if format != CSV && opts.Start != "" {
		return AnalysisPage{}, i18n.NewError("only a CSV log can have a start column")
	}

	analysis := NewAnalysis(opts)
	if err := analysis.AddAll(log.Traces()); err != nil {
		return AnalysisPage{}, err
	}

	// Check that the attributes named by the user exist, which is known only after reading the whole log. If the user
	// named no attribute for units and the log lacks the default, org:group, just omit the statistics about units.
	if err := r.checkKeys(&opts, log, format); err != nil {
		return AnalysisPage{}, err
	}
	var dropped []string
	usesDefaultUnit := len(opts.Units) == 1 && r.isDefault(opts.Units[0]) // UnitRules returns its default alone
	if usesDefaultUnit && !log.Has(defaultUnitKey) {
		dropped = []string{defaultUnitKey}
	}

	figures := analysis.Figures(r.File, dropped...)
	figures.Orphans = log.Orphans()
	figures.Dates = log.Dates()
	// A few unreadable timestamps are flaws in the data, and count as missing. If most are unreadable, the date format
	// is wrong, and the statistics would mislead.
	if figures.Times.Unreadable > figures.Times.Read {
		example := figures.Times.First.Text()
		return AnalysisPage{}, i18n.NewError("%v; for CSV, set the date format with --time-format, such as dd/mm/yyyy", example)
	}
	if r.Only != nil && figures.Cases == 0 {
		return AnalysisPage{}, i18n.NewError("the log has no case %q", *r.Only)
	}

	page := AnalysisPage{
		Figures:   figures,
		Top:       r.Top,
		Missing:   opts.Missing,
		FileOrder: opts.FileOrder,
		Assumed:   opts.Local,
	}
	if file, isCSV := log.(*csvReader); isCSV {
		page.UnreadSheets = file.unread
		if opts.Start == "" { // the user may want to name an unused column of timestamps as the start column
			page.UnusedTimes = file.unusedTimes()
		}
	}
	return page, nil
}

// DrawThread returns an SVG timeline that shows how one case passed between units. r.Only must name the case, and p
// must be the result of [AnalysisRequest.Analyse]. If r has several rules for deciding which unit an event belongs to,
// the first is used.
func (r *AnalysisRequest) DrawThread(p AnalysisPage, lang i18n.Lang) (svg string, err error) {
	path := p.Details[0].Thread(r.UnitRules()[0].Name, r.Calendar, lang)
	if len(path.Segments) == 0 {
		return "", i18n.NewError("case %q has no event with both a time and a unit", *r.Only)
	}
	return render.Timeline(&path, r.Calendar, render.WideTimeline, lang), nil
}

// isDefault reports whether the rule is the fallback for a user who did not say which attribute holds an event's unit.
// The fallback reads org:group. Since the user did not ask for that attribute, it is not an error if the log lacks it.
func (r *AnalysisRequest) isDefault(rule UnitRule) bool {
	return len(r.UnitNames) == 0 && rule.Name == defaultUnitKey
}

// checkKeys returns an error if the user named an attribute that no event in the log has, which is probably a typing
// mistake. The error lists the attributes that the log does have. If a [UnitRule] lists several attributes, only one of
// them need exist. Call checkKeys only after the whole log has been read.
func (r *AnalysisRequest) checkKeys(opts *AnalysisOptions, log Log, format Format) error {
	has := func(key string) bool {
		// In a mapping file, the prefix "case:" selects an attribute of the whole case. Assume that it exists, because
		// log.Has knows only the attributes of events.
		isCaseAttribute := r.Mapping != nil && strings.HasPrefix(key, "case:")
		return isCaseAttribute || log.Has(key)
	}

	var unknown []string
	for _, rule := range opts.Units {
		if !r.isDefault(rule) && !slices.ContainsFunc(rule.From, has) {
			unknown = append(unknown, rule.From...)
		}
	}
	timeColumn := *cmp.Or(r.TimeColumn, new(""))
	for _, key := range []string{r.ActivityKey, r.ActorKey, timeColumn, opts.Deadline} {
		if key != "" && !has(key) { // a key is "" if the user did not give it
			unknown = append(unknown, key)
		}
	}

	// Require a time column in a CSV file, because the order of events is otherwise unknown, unless the user asked for
	// file order. A column named by a flag was checked above.
	needsDefaultTimeColumn := format == CSV && timeColumn == "" && !opts.FileOrder
	if needsDefaultTimeColumn && !has(opts.Instant) {
		unknown = append(unknown, opts.Instant)
	}
	if len(unknown) == 0 {
		return nil
	}

	for i, key := range unknown {
		unknown[i] = strconv.Quote(key)
	}
	present := strings.Join(log.Keys(), ", ")
	return i18n.NewError("no event has the attribute %s; the log has these attributes: %s", strings.Join(unknown, ", "), present)
}
