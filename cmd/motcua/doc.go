// Command motcua is a workflow engine for public administration, with SLA deadlines in working time and a
// tamper-evident audit trail. This one program is both the server and the command-line tool for operators, procedure
// authors and auditors.
//
//	motcua serve --demo
//	motcua case list --any-overdue
//
// The guides are in the folder docs, and --help describes every command and its flags. Benchmarks and scored
// simulations are in a separate program, motcua-lab.
//
// # The source
//
// Each subcommand parses its flags, calls an engine.Client and prints the response. It contains no business rules. The
// source files are named after their subcommands, except for these shared files:
//
//   - session.go opens the database and creates the client.
//   - resolve.go converts the names that a user types into IDs.
//   - files.go loads procedures and calendars from files or by their built-in names.
//   - access.go supports the subcommands that manage tokens and passwords.
//
// The engine's errors never name a subcommand or a flag; cmd/internal/cli/status.go adds such hints.
//
// After you change a subcommand or its help, regenerate the command reference, from which the man pages are also built:
//
//	go test ./cmd/motcua -run TestCommandReference -update
package main
