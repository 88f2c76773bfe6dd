// Package enginetest checks a procedure by running scenarios. A scenario is a short text in which people act on cases
// at stated times, and each action is followed by the results that it should have. A lawyer can read a scenario.
//
// [Check] compares the results as `motcua procedure test` does. [Run] returns all results, for a Go test that compares
// them exactly.
//
// A scenario tests procedures, not the program that embeds the engine. [Run] opens its own engine, with an in-memory
// store and a virtual clock, so your program's handlers, workers and plugins are not called. To make a worker's
// transition, use the actor "program". Every command is sent through [engine.Engine.Operator] on behalf of its actor.
// The procedure therefore decides who may act, but tokens and read permissions are not checked.
//
// The API of this package may change in any release.
//
// # Scenarios
//
// This scenario checks a refusal and two due dates. The indented lines are the expected results:
//
//	calendar england
//	02/03/2026 09:00 clerk open permit site="1 High St"
//	02/03/2026 10:00 inspector validate
//	  refused not_yours
//	show
//	  check, held by clerk, owes "Check the application", due 04/03/2026 17:00
//	  timer decision: first 11/03/2026 17:00 due 11/03/2026 17:00
//
// The procedure is read from permit.yaml in the scenario's folder. If there is no such file, Config.Procedures supplies
// it. For the whole format, see cmd/motcua/docs/reference/scenarios.md.
package enginetest
