package replay

import (
	"runtime"

	"github.com/motcua/motcua/engine/audit/auditview"
)

// Without runs f while audits leave out a check. Nothing else may audit meanwhile.
func Without(check auditview.Check, f func()) {
	defer func() { omitted = "" }()
	omitted = check
	f()
}

// WithWorkers runs f while audits have that many cores, and pages of that many cases. Nothing else may audit meanwhile.
func WithWorkers(cores, cases int, f func()) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	defer func(cases int, entries int64) { pageCases, pageEntries = cases, entries }(pageCases, pageEntries)
	pageCases, pageEntries = cases, 4*int64(cases)
	f()
}
