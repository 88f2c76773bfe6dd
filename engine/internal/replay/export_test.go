package replay

import (
	"runtime"

	"github.com/motcua/motcua/engine/view/auditview"
)

// Without runs f with one check of the audit disabled. No other audit may run concurrently.
func Without(check auditview.Check, f func()) {
	defer func() { omitted = "" }()
	omitted = check
	f()
}

// WithWorkers runs f with audits limited to the given number of cores and of cases per page. No other audit may run
// concurrently.
func WithWorkers(cores, cases int, f func()) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	defer func(cases int, entries int64) { pageCases, pageEntries = cases, entries }(pageCases, pageEntries)
	pageCases, pageEntries = cases, 4*int64(cases)
	f()
}
