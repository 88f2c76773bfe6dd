// Package source parses and validates the YAML files that configure motcua: procedures, districts, calendars and
// indicator sets (the rules that detect problems in cases). The engine, the command line and the web editor use it to
// load and lint these files. It can also format procedures and districts as YAML, and edit procedure files without
// losing their comments.
//
// This package checks a file's syntax, and calls other packages, such as [procedure.Compile], to check its meaning. All
// errors and warnings are returned together in file order, with line and column, in Vietnamese and English:
//
//	permit.yaml:87:7 states.sign.transitions.send_back: C28 the loop “draft → sign → draft” has no …
//
// The package does not open the files itself. The caller passes the bytes, and a function that finds related
// procedures:
//
//	machine, definition, diags := source.Procedure("permit.yaml", bytes, lookup)
//	if err := diags.Err(); err != nil { … }
//
// A procedure file has one of two forms. The long form lists every state and transition. The short form lists only the
// steps, and a template adds the standard states.
//
// Only a strict subset of YAML is accepted, so that the engine runs exactly what a person reads in the file. Anchors,
// aliases, tags, merge keys and a second document are errors (C38). So are unquoted values that YAML parsers interpret
// differently, apart from a date such as 2026-12-24.
//
// Even hostile input takes at most a few seconds, because the limits of 256 KB and 16 levels of nesting are checked
// before the parser runs.
//
// The API of this package may change in any release.
package source
