//go:build !full

package testenv

// Full reports whether the tests were built with the tag "full". Without it, a long test is skipped or tries a sample.
const Full = false
