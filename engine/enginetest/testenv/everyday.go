//go:build !full

package testenv

// Full reports whether the tests were built with the build tag "full". Without that tag, slow tests are skipped or
// check only a sample of their inputs.
const Full = false
