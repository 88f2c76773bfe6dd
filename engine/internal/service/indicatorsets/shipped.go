// Package indicatorsets provides the built-in indicator sets, and parses custom ones. An indicator set says which
// problems motcua looks for in cases, such as buck-passing, and with what thresholds.
//
// The engine calls this package when it loads a district's configuration and when it runs an audit. Other programs use
// it through package report.
package indicatorsets

import (
	"cmp"
	"embed"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/source"
)

//go:embed *.yaml
var indicatorSetFiles embed.FS

// shippedIndicatorSets caches the parsed built-in indicator sets by name. The sets are immutable.
var shippedIndicatorSets sync.Map

// IndicatorSet returns a built-in indicator set, the rules that detect problems in cases. The result is shared and
// immutable. The name must be one of these:
//
//   - "standard" or "", the full set, which includes Vietnamese legal rules;
//   - "general", the same without the Vietnamese rules;
//   - "logs", the set for event logs that are imported from other systems.
func IndicatorSet(name string) (*finding.IndicatorSet, error) {
	name = cmp.Or(name, "standard")
	if cached, ok := shippedIndicatorSets.Load(name); ok {
		return cached.(*finding.IndicatorSet), nil
	}
	// The set "general" has no file. It is derived from "standard" only once, so it needs no place in the cache.
	if name == "general" {
		return general()
	}

	text, err := indicatorSetFiles.ReadFile(name + ".yaml")
	if err != nil {
		return nil, err
	}
	indicatorSet, err := Read(name+".yaml", text)
	if err != nil {
		return nil, err
	}

	shippedIndicatorSets.Store(name, indicatorSet)
	return indicatorSet, nil
}

// vietnameseIndicators lists the indicators of the set "standard" that apply only in Viet Nam, because they check a
// Vietnamese legal rule or compute a Vietnamese score.
var vietnameseIndicators = []string{
	"improper-supplement", "missing-apology",
	"task-statuses", "progress-766", "one-door-9",
}

// general returns the indicator set "general", for use outside Viet Nam. It is the set "standard" without
// vietnameseIndicators, the legal sources and the manifestations (the Vietnamese list of kinds of misconduct).
var general = sync.OnceValues(func() (*finding.IndicatorSet, error) {
	text, _ := indicatorSetFiles.ReadFile("standard.yaml") // an embedded file can always be read
	standard, err := Read("standard.yaml", text)
	if err != nil {
		return nil, err
	}

	all := standard.Data()
	data := indicator.Data{Name: "general", Edition: all.Edition, Title: all.Title}
	for _, kept := range all.Indicators {
		if slices.Contains(vietnameseIndicators, kept.ID) {
			continue
		}
		kept.Source = nil
		kept.Measures = nil
		data.Indicators = append(data.Indicators, kept)
	}

	indicatorSet, _ := finding.NewIndicatorSet(data) // a subset of a valid set is valid
	return indicatorSet, nil
})

// Read parses and validates b, the YAML text of an indicator set. The file name is used only in error messages. If the
// text is invalid, the error is a *source.Error that lists the problems.
func Read(file string, b []byte) (f *finding.IndicatorSet, err error) {
	_, err = source.IndicatorSet(file, b, func(d indicator.Data) (diags []indicator.Diagnostic) {
		f, diags = finding.NewIndicatorSet(d)
		return diags
	})
	return f, err
}
