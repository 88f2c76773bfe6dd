// Command motcua is a workflow engine for public administration, with SLA deadlines in working time and a
// tamper-evident audit trail. This one program is the server and the command line.
//
//	motcua serve --demo
//	motcua case list --overdue --lang en
//
// The folder docs has the guides, and docs/reference/commands.md describes every command and flag. Benchmarks and
// scored simulations are in motcua-lab.
//
// # The source
//
// A command parses its flags, calls an engine.Client and prints the response. It contains no business rules. Files are
// named after their commands. All commands share session.go (the database and its client), resolve.go (names to ids),
// files.go (files and built-in names) and access.go (tokens and passwords).
//
// The engine's errors never name a command or a flag; cmd/internal/cli/status.go adds such hints. After you change a
// command or its help, regenerate the reference, from which the man pages are also built:
//
//	go test ./cmd/motcua -run TestCommandReference -update
package main
