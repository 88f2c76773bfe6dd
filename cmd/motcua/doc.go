// Command motcua runs administrative procedures as state machines with deadlines in working
// time. It journals every move, and reports for any case who holds it, what they owe, by when,
// and how it got there.
//
//	motcua demo
//	motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
//
// Every verb prints one JSON document with --json, and speaks English with --lang en. The exit
// status is 0 for success; 1 if a command was refused or overtaken, an audit failed, or findings
// exceed --fail-on; 2 for bad usage or input, including a faulty definition; and 3 if the store
// or the machine failed.
//
// # Setting up a ward
//
// procedure new, calendar new and district new write commented files that together make a small
// working ward; testdata/script/new.txtar goes from an empty folder to a case. procedure lint
// proves that every state is reachable, owned and timed, and that every case can end. The
// console has an editor with the same checks, in which a district can try a case before it
// publishes a procedure. catalogue publishes procedures for all districts, describes how two
// versions differ, and lists which district runs which.
//
// # Queries
//
// case list, case show, case due and report never change the database. With
// --at 2026-12-01 they answer as of the end of that day. All lists of cases take the same
// filters, --order, and --limit with --after for the next page:
//
//	motcua case list --open --order due --due-to 2026-12-04
//
// The command line holds the database, so it checks no right and shows everything. With --as,
// case show and case list answer exactly as the pages and the API answer that officer.
//
// A finding is a question, not a verdict. case answer records what happened, and the answer is
// shown wherever the finding is.
//
// # Official systems
//
// today reads the lists that official systems export, without a database. external load keeps the
// same dossiers alongside a district's own cases, where no command can move them.
// serve --systems NAME=ADDRESS links them to the system that holds them.
//
// # Papers and backups
//
// Uploaded papers are kept in the folder motcua-attachments next to the database, or in the folder or
// S3 bucket of --attachments.
// backup FILE copies everything while people work. A backup answers as of the instant it was
// made, and restore FILE makes a database of it again. With --district they move one ward.
// Databases, backups, papers and exported files can be read
// only by the user who made them (mode 0600); go doc ./adapters/sqlite says how to share a database.
//
// # The source
//
// A verb parses flags, calls an engine.Client and prints the document that it returns; it holds
// no rules. Files are named after their verbs. Verbs share session.go (the database and its
// client), resolve.go (names to ids), files.go (files and shipped names), lists.go (lists of
// official systems) and access.go (tokens and passwords). The engine's errors name no verb or
// flag; cmd/internal/cli/status.go adds them. Benchmarks and scored simulations are in motcua-lab.
package main
