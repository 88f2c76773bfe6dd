// First is the smallest program that embeds the engine, with its own procedure, calendar and staff. It
// keeps its cases in cases.db, in the folder where it runs. A second run replays both commands.
//
//	go run ./engine/examples/first
package main
