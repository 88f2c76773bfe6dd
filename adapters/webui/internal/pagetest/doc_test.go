// Package pagetest tests the pages of package webui through its handler, as a browser uses them. It has only tests,
// which lie together because most of them visit the pages of several areas.
package pagetest
