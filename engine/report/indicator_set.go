package report

import (
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
)

// IndicatorSet returns a shipped indicator framework:
//
//   - "standard" is for the engine's own cases;
//   - "general" is the same without Vietnamese law;
//   - "logs" is for the event logs of other systems.
//
// An empty name means "standard". Any other name gives an errs.ErrNotFound. The result is shared and immutable.
func IndicatorSet(name string) (*finding.IndicatorSet, error) {
	f, err := shipped.IndicatorSet(name)
	if err != nil {
		const have = "general, logs, standard"
		return nil, errs.New(errs.ErrNotFound, "there is no indicator set «%s»; available: %s", name, have)
	}
	return f, nil
}

// ReadIndicatorSet parses and checks the YAML text of an indicator framework. file is used only in error messages. The
// error is a *source.Error with all problems.
func ReadIndicatorSet(file string, b []byte) (*finding.IndicatorSet, error) {
	return shipped.Read(file, b)
}
