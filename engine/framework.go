package engine

import (
	"cmp"
	"embed"
	"sync"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/procedure/source"
)

//go:embed indicators/*.yaml
var frameworkFiles embed.FS

// shippedFrameworks caches frameworks by name. They are immutable.
var shippedFrameworks sync.Map

// Framework returns a shipped indicator framework: "standard" for the engine's own cases,
// "lists" for the daily lists of official systems, or "logs" for foreign event logs. An empty
// name means "standard". Any other name gives an ErrNotFound.
func Framework(name string) (*finding.Framework, error) {
	name = cmp.Or(name, "standard")
	if f, ok := shippedFrameworks.Load(name); ok {
		return f.(*finding.Framework), nil
	}
	b, err := frameworkFiles.ReadFile("indicators/" + name + ".yaml")
	if err != nil {
		const have = "lists, logs, standard"
		return nil, newError(ErrNotFound, "không có bộ chỉ số «"+name+"»; có: "+have, "no indicator framework «"+name+"»; available: "+have)
	}
	f, err := ReadFramework(name+".yaml", b)
	if err == nil {
		shippedFrameworks.Store(name, f)
	}
	return f, err
}

// ReadFramework reads the file of an indicator framework. file is used only to label faults.
// The error is a *source.Error with all faults.
func ReadFramework(file string, b []byte) (f *finding.Framework, err error) {
	_, err = source.Framework(file, b, func(d indicator.Data) (faults []indicator.Fault) {
		f, faults = finding.NewFramework(d)
		return faults
	})
	return f, err
}
