package report

import (
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
)

// Framework returns a shipped indicator framework:
//
//   - "standard" is for the engine's own cases;
//   - "general" is the same without Vietnamese law;
//   - "logs" is for the event logs of other systems.
//
// An empty name means "standard". Any other name gives an errs.ErrNotFound. The result is shared and immutable.
func Framework(name string) (*finding.Framework, error) {
	f, err := shipped.Framework(name)
	if err != nil {
		const have = "general, logs, standard"
		return nil, errs.New(errs.ErrNotFound, "no indicator framework «%s»; available: %s", name, have)
	}
	return f, nil
}

// ReadFramework parses and checks the YAML text of an indicator framework. file is used only in error messages. The
// error is a *source.Error with all problems.
func ReadFramework(file string, b []byte) (*finding.Framework, error) {
	return shipped.Read(file, b)
}
