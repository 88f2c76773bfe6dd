// Package behaviour tests package engine through its public API, and with it the internal packages that do its work,
// such as command and query. It has only tests. Their fixtures are in package testcity.
package behaviour
