// Package editor implements the web pages for writing and publishing procedures. Package webui routes requests to its
// handlers.
//
// There are three pages:
//   - The editor shows a procedure as YAML, as a table or as a form, and checks it with the linter.
//   - The trial run lets the author take a test case through an unpublished procedure.
//   - The import page converts an annex (an official document with tables of steps) into procedures.
//
// The server stores no unpublished work. Each request carries the whole file.
package editor
