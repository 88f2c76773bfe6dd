// Package shipped ships the indicator frameworks, and reads frameworks by other authors. A framework says which
// findings motcua looks for, and sets their thresholds. Package finding applies it to cases.
//
// Package report offers both functions to other programs.
package shipped

import (
	"cmp"
	"embed"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/procedure/source"
)

//go:embed *.yaml
var indicatorSetFiles embed.FS

// shippedIndicatorSets caches frameworks by name. They are immutable.
var shippedIndicatorSets sync.Map

// IndicatorSet returns the shipped framework "standard", "general" or "logs"; report.Framework says what each is
// for. An empty name means "standard". Any other name gives an error. The result is shared and immutable.
func IndicatorSet(name string) (*finding.IndicatorSet, error) {
	name = cmp.Or(name, "standard")
	if cached, ok := shippedIndicatorSets.Load(name); ok {
		return cached.(*finding.IndicatorSet), nil
	}
	// This one has no file. general derives it from "standard" once, so it needs no place in the cache.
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

// vietnameseIndicators are the indicators of "standard" that check a case against a Vietnamese rule, or compute a
// Vietnamese score.
var vietnameseIndicators = []string{
	"improper-supplement", "missing-apology",
	"task-statuses", "progress-766", "one-door-9",
}

// general derives the framework "general" from "standard". It omits the Vietnamese indicators, the legal sources
// and the manifestations.
var general = sync.OnceValues(func() (*finding.IndicatorSet, error) {
	text, _ := indicatorSetFiles.ReadFile("standard.yaml") // embedded: cannot fail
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

	indicatorSet, _ := finding.NewIndicatorSet(data) // a part of a framework has no faults
	return indicatorSet, nil
})

// Read parses and checks the YAML text of an indicator framework. file is used only in error messages. The error is
// a *source.Error with all problems.
func Read(file string, b []byte) (f *finding.IndicatorSet, err error) {
	_, err = source.IndicatorSet(file, b, func(d indicator.Data) (diags []indicator.Diagnostic) {
		if _, retired := indicator.WithoutRetired(d); len(retired) > 0 {
			return retired
		}
		f, diags = finding.NewIndicatorSet(d)
		return diags
	})
	return f, err
}
