package finding

import (
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// Aliases that let other programs name the types of lower packages that this package uses.
type (
	// FrameworkData is a framework as written in its file.
	FrameworkData = indicator.Data
	// Indicator is one indicator of a framework.
	Indicator = indicator.Indicator
	// Fault is an error in FrameworkData, with its path.
	Fault = indicator.Fault
	// History is a journal as the engine has prepared it for the detectors. Other programs give entries to [Of].
	History = history.History
)
