// Package report computes figures about many cases.
package report
