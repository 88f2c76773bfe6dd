package finding

import (
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/indicator"
)

// Aliases for internal types that appear in this package's API, so that other programs can name them.
type (
	// IndicatorSetData is an indicator set as written in its file, before [NewIndicatorSet] has validated it.
	IndicatorSetData = indicator.Data
	// Indicator is one rule of an indicator set: a pattern to detect or a statistic to compute, with its thresholds and
	// its message.
	Indicator = indicator.Indicator
	// Diagnostic describes an error in an IndicatorSetData, and gives the path of the invalid key.
	Diagnostic = indicator.Diagnostic
	// History is a case's journal replayed up to some time, with the state of the case before each entry. Only the
	// engine builds histories. Other programs pass journal entries to [Of].
	History = history.History
)
