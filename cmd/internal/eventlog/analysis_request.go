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

// AnalysisRequest is an analysis as the user of `motcua eventlog analyse` asks for it: a mapping file, and flags that
// override it. Unlike an [Analysis], it checks that the log has the attributes that the user named.
type AnalysisRequest struct {
	// AnalysisOptions needs a Calendar. Its zone replaces Local, and the fields below replace the attributes and rules.
	AnalysisOptions
	File    string   // the name of the log, for display
	Mapping *Mapping // nil if there is no mapping file
	Top     int      // see AnalysisPage.Top

	// UnitNames are rules of the mapping file or, failing that, attribute keys. Empty means all rules of the mapping
	// file, or org:group if it has none.
	UnitNames             []string
	ActorKey, ActivityKey string
	CaseColumn            string
	TimeColumn            *string
	StartColumn           string
	Dates                 *DateOrder
}

// UnitRules returns the rules by which units are read, without duplicates.
func (r *AnalysisRequest) UnitRules() []UnitRule {
	var mapped, rules []UnitRule
	if r.Mapping != nil {
		mapped = r.Mapping.Units
	}
	for _, name := range r.UnitNames {
		hasName := func(rule UnitRule) bool { return rule.Name == name }
		if slices.ContainsFunc(rules, hasName) {
			continue // perspectives are keyed by name in JSON, so a name that was given twice counts once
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

// options merges the mapping file and the flags.
func (r *AnalysisRequest) options() AnalysisOptions {
	mapping := cmp.Or(r.Mapping, &Mapping{})
	opts := r.AnalysisOptions
	opts.Activity = mapping.Activity
	opts.Instant = mapping.Instant
	opts.Lifecycle = mapping.Lifecycle
	opts.Transitions = mapping.Transitions
	opts.Deadline = mapping.Deadline
	opts.Local = opts.Calendar.Zone() // Mapping.LoadCalendar has applied the mapping's offset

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

// readOptions returns the options with which to open the log.
func (r *AnalysisRequest) readOptions() Options {
	o, m := r.options(), cmp.Or(r.Mapping, &Mapping{})
	read := Options{
		Only: o.Attributes(), Start: o.Start, Deadline: o.Deadline,
		Case: cmp.Or(r.CaseColumn, m.Case), Dates: cmp.Or(r.Dates, m.Dates),
	}
	// The reader refuses a CSV file that lacks a time column named here. A mapping has time:timestamp by default, so
	// that name is not passed on.
	if r.TimeColumn != nil {
		read.Instant = *r.TimeColumn
	} else if m.Instant != "time:timestamp" {
		read.Instant = m.Instant
	}
	return read
}

// Analyse reads a whole log in any format. Among other things, it checks the attributes that the user named. It also
// fails if the log lacks the case that was asked for, or if most of its times are unreadable.
func (r *AnalysisRequest) Analyse(in io.Reader) (AnalysisPage, error) {
	log, format, err := Open(in, r.File, r.readOptions())
	if err != nil {
		return AnalysisPage{}, err
	}

	opts := r.options()
	// XES groups its events into cases itself, so a case column would have no effect. Only the CSV reader checks that
	// a column of starts exists.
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

	// The keys of a log are known only once all of it has been read. The default unit key may be
	// missing, since the user did not ask for it; its empty perspective is then left out.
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
	// A few unreadable times are flaws of the data, and count as missing. If most are, the format was misread, and
	// the figures about time would mislead.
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
	// If no start column was named, a column of times that was not read may be one, so the page lists such columns.
	if file, isCSV := log.(*csvReader); isCSV && opts.Start == "" {
		page.UnusedTimes = file.unusedTimes()
	}
	return page, nil
}

// DrawThread draws the path of the case r.Only through the units of the first rule. p is the result of Analyse.
func (r *AnalysisRequest) DrawThread(p AnalysisPage, lang i18n.Lang) (svg string, err error) {
	path := p.Details[0].Thread(r.UnitRules()[0].Name, r.Calendar, lang)
	if len(path.Segments) == 0 {
		return "", i18n.NewError("case %q has no event with both a time and a unit", *r.Only)
	}
	return render.Timeline(&path, r.Calendar, render.WideTimeline, lang), nil
}

// isDefault reports whether a rule is org:group and the user did not ask for it, so that the log may lack it.
func (r *AnalysisRequest) isDefault(rule UnitRule) bool {
	return len(r.UnitNames) == 0 && rule.Name == defaultUnitKey
}

// checkKeys refuses a log in which no event has an attribute that a flag, a unit rule or the deadline names. A unit
// rule needs only one of its attributes, and the default rule needs none.
func (r *AnalysisRequest) checkKeys(opts *AnalysisOptions, log Log, format Format) error {
	has := func(key string) bool {
		// A mapping file may name attributes of the case, and a Log tracks only those of events, so such a key is taken
		// on trust. Without a mapping file it is checked like any other, and passes if a CSV column has that name.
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

	// A CSV file needs its times, since without them any order of events would be made up, unless the user asked for
	// the file's order. A column that a flag names has been checked above.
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
