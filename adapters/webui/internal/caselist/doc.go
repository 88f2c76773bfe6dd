// Package caselist serves the list of cases with its filters, and the reassignment of cases. Other pages show a case as
// its [Row].
package caselist
