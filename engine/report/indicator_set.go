package report

import (
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
)

// IndicatorSet returns one of the built-in indicator sets. An indicator set holds the rules that detect problems in
// journals, such as buck-passing or idle cases. The names are:
//
//   - "standard", for cases that this engine runs;
//   - "general", which is the same without the references to Vietnamese law;
//   - "logs", for event logs from other systems.
//
// An empty name means "standard". Any other name gives an errs.ErrNotFound. The result is shared and immutable.
func IndicatorSet(name string) (*finding.IndicatorSet, error) {
	f, err := indicatorsets.IndicatorSet(name)
	if err != nil {
		const have = "general, logs, standard"
		return nil, errs.New(errs.ErrNotFound, "there is no indicator set “%s”; available: %s", name, have)
	}
	return f, nil
}

// ReadIndicatorSet parses and validates an indicator set from the YAML text in b. The file name is used only in error
// messages. If the text is invalid, the error is a *source.Error that lists all the problems.
func ReadIndicatorSet(file string, b []byte) (*finding.IndicatorSet, error) {
	return indicatorsets.Read(file, b)
}
