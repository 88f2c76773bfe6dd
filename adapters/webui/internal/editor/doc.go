// Package editor serves the pages on which procedures are written: the editor, its trial runs, and the import of an
// annex.
package editor
