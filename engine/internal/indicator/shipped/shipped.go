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
var frameworkFiles embed.FS

// shippedFrameworks caches frameworks by name. They are immutable.
var shippedFrameworks sync.Map

// Framework returns the shipped framework "standard", "general" or "logs"; report.Framework says what each is
// for. An empty name means "standard". Any other name gives an error. The result is shared and immutable.
func Framework(name string) (*finding.Framework, error) {
	name = cmp.Or(name, "standard")
	if cached, ok := shippedFrameworks.Load(name); ok {
		return cached.(*finding.Framework), nil
	}
	// This one has no file. general derives it from "standard" once, so it needs no place in the cache.
	if name == "general" {
		return general()
	}

	text, err := frameworkFiles.ReadFile(name + ".yaml")
	if err != nil {
		return nil, err
	}
	framework, err := Read(name+".yaml", text)
	if err != nil {
		return nil, err
	}

	shippedFrameworks.Store(name, framework)
	return framework, nil
}

// vietnameseIndicators are the indicators of "standard" that check a case against a Vietnamese rule, or compute a
// Vietnamese score.
var vietnameseIndicators = []string{
	"improper-supplement", "missing-apology",
	"task-statuses", "progress-766", "one-door-9",
}

// general derives the framework "general" from "standard". It omits the Vietnamese indicators, the legal sources
// and the manifestations.
var general = sync.OnceValues(func() (*finding.Framework, error) {
	text, _ := frameworkFiles.ReadFile("standard.yaml") // embedded: cannot fail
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

	framework, _ := finding.NewFramework(data) // a part of a framework has no faults
	return framework, nil
})

// Read parses and checks the YAML text of an indicator framework. file is used only in error messages. The error is
// a *source.Error with all problems.
func Read(file string, b []byte) (f *finding.Framework, err error) {
	_, err = source.Framework(file, b, func(d indicator.Data) (faults []indicator.Fault) {
		if _, retired := indicator.WithoutRetired(d); len(retired) > 0 {
			return retired
		}
		f, faults = finding.NewFramework(d)
		return faults
	})
	return f, err
}
