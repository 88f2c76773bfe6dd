package finding

import (
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// The types of lower packages that this one takes and returns, under names that any program can write.
type (
	// FrameworkData is a framework as its file has it.
	FrameworkData = indicator.Data
	// Indicator is one indicator of a framework.
	Indicator = indicator.Indicator
	// Fault is a mistake in FrameworkData, with its place.
	Fault = indicator.Fault
	// History is a journal as the engine has prepared it for the detectors. Other programs give entries to [Of].
	History = history.History
)
