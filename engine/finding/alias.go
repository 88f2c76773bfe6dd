package finding

import (
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// Aliases that let other programs name the types of lower packages that this package uses.
type (
	// IndicatorSetData is a framework as written in its file.
	IndicatorSetData = indicator.Data
	// Indicator is one indicator of a framework.
	Indicator = indicator.Indicator
	// Diagnostic is an error in IndicatorSetData, with its path.
	Diagnostic = indicator.Diagnostic
	// History is a journal as the engine has prepared it for the detectors. Other programs give entries to [Of].
	History = history.History
)
