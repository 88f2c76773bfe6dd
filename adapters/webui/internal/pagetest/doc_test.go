// Package pagetest tests the pages of package webui through its HTTP handler, as a browser uses them. The tests share
// one package because most of them visit pages from several areas.
package pagetest
