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

// AnalysisRequest is an analysis as the user of `motcua eventlog analyse` asks for it: a mapping file, and flags that override it.
// Unlike an [Analysis], it checks that the log has the attributes that the user named.
type AnalysisRequest struct {
	// AnalysisOptions needs a Calendar. The attributes and rules in it are replaced by those of the fields below.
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
			continue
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
	o, m := r.AnalysisOptions, cmp.Or(r.Mapping, &Mapping{})
	o.Activity = m.Activity
	o.Instant = m.Instant
	o.Start = cmp.Or(r.StartColumn, m.Start)
	o.Lifecycle = m.Lifecycle
	o.Transitions = m.Transitions
	o.Deadline = m.Deadline
	o.Units = r.UnitRules()
	if m.Offset != nil {
		o.Local = m.Offset.Zone()
	}
	if r.ActivityKey != "" {
		o.Activity = []string{r.ActivityKey}
	}
	if r.TimeColumn != nil {
		o.Instant = *r.TimeColumn
	}
	if r.ActorKey != "" {
		o.Actors = []UnitRule{AttributeRule(r.ActorKey)}
	}
	o.setDefaults()
	return o
}

// readOptions returns the options with which to open the log.
func (r *AnalysisRequest) readOptions() Options {
	o, m := r.options(), cmp.Or(r.Mapping, &Mapping{})
	read := Options{
		SkipTimes: true, Only: o.Attributes(), Start: o.Start, Deadline: o.Deadline,
		Case: cmp.Or(r.CaseColumn, m.Case), Dates: cmp.Or(r.Dates, m.Dates),
	}
	if r.TimeColumn != nil {
		read.Instant = *r.TimeColumn
	} else if m.Instant != "time:timestamp" {
		read.Instant = m.Instant
	}
	return read
}

// Analyse reads a whole log in any format. It fails if the log lacks a requested attribute or case, or if most of its
// times are unreadable.
func (r *AnalysisRequest) Analyse(in io.Reader) (AnalysisPage, error) {
	log, format, err := Open(in, r.File, r.readOptions())
	if err != nil {
		return AnalysisPage{}, err
	}
	if format == XES && r.CaseColumn != "" {
		return AnalysisPage{}, i18n.NewError("--case-column is for CSV and OCEL")
	}
	o := r.options()
	if format != CSV && o.Start != "" {
		return AnalysisPage{}, i18n.NewError("only a CSV log can have a start column")
	}
	analysis := NewAnalysis(o)
	for trace, err := range log.Traces() {
		if err != nil {
			return AnalysisPage{}, err
		}
		if err := analysis.Add(trace); err != nil {
			return AnalysisPage{}, err
		}
	}
	if err := r.checkKeys(&o, log, format); err != nil {
		return AnalysisPage{}, err
	}
	var dropped []string
	if len(o.Units) == 1 && r.isDefault(o.Units[0]) && !log.Has(defaultUnitKey) {
		dropped = []string{defaultUnitKey}
	}
	f := analysis.Figures(r.File, dropped...)
	f.Orphans, f.Dates = log.Orphans(), log.Dates()
	if f.Times.Unreadable > f.Times.Read {
		return AnalysisPage{}, i18n.NewError("%v; for CSV, set the date format with --time-format, such as dd/mm/yyyy", f.Times.First.Text())
	}
	if r.Only != nil && f.Cases == 0 {
		return AnalysisPage{}, i18n.NewError("the log has no case %q", *r.Only)
	}
	page := AnalysisPage{Figures: f, Top: r.Top, Missing: o.Missing, FileOrder: o.FileOrder, Assumed: o.Local, Office: o.Calendar.Zone()}
	if file, ok := log.(*csvReader); ok && o.Start == "" {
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

// checkKeys refuses requested attributes that no event of the log has.
func (r *AnalysisRequest) checkKeys(o *AnalysisOptions, log Log, format Format) error {
	has := func(key string) bool { return log.Has(key) || r.Mapping != nil && strings.HasPrefix(key, "case:") }
	var unknown []string
	for _, rule := range o.Units {
		if !r.isDefault(rule) && !slices.ContainsFunc(rule.From, has) {
			unknown = append(unknown, rule.From...)
		}
	}
	timeColumn := *cmp.Or(r.TimeColumn, new(""))
	for _, key := range []string{r.ActivityKey, r.ActorKey, timeColumn, o.Deadline} {
		if key != "" && !has(key) {
			unknown = append(unknown, key)
		}
	}
	if format == CSV && timeColumn == "" && !o.FileOrder && !has(o.Instant) {
		unknown = append(unknown, o.Instant) // without times, any order of events would be made up
	}
	if len(unknown) == 0 {
		return nil
	}
	for i, key := range unknown {
		unknown[i] = strconv.Quote(key)
	}
	return i18n.NewError("events have no key %s; the log has: %s", strings.Join(unknown, ", "), strings.Join(log.Keys(), ", "))
}
