// First is a minimal example of a program that embeds the engine, with its own procedure, calendar and staff. It opens
// a case and validates it, and stores the case in the file cases.db in the current folder. Running it again changes
// nothing, because the engine recognises both commands as retries.
//
//	go run ./engine/examples/first
package main
