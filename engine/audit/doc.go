// Package audit replays journals, seals them, and proves single cases.
package audit
