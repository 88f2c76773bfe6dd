// Package enginetest lets Go tests check a procedure by running scenarios. A scenario is a short text in which people
// act on cases at stated times, and each action is followed by the journal entries that it should produce. A lawyer can
// read a scenario, and a test compares it line by line. The package is only for tests and benchmarks.
//
// A scenario tests procedures, not the program that embeds the engine. [Run] opens its own engine, with an in-memory
// store and a virtual clock, so your program's handlers, workers and plugins are not called. To make a worker's
// transition, use the actor "program". Every command is sent through [engine.Engine.Operator] on behalf of its actor.
// The procedure therefore decides who may act, but tokens and read permissions are not checked.
//
// The API of this package may change in any release.
//
// # Files
//
// A scenario is a folder with the file scenario.txt, a file NAME.yaml for each procedure, and an optional
// district.yaml. If a procedure has no file, Config.Procedures supplies it. This is a scenario.txt:
//
//	# Opened on a Friday, due the next Friday at the close.
//	06/03/2026 16:00 one-stop open receipt
//	  1 06/03/2026 16:00 opened -> check ...
//	09/03/2026 08:00 sweep
//	show
//	  check, held by checker, owes "...", due 13/03/2026 17:00
//
// Lines that begin with two spaces are the engine's results. [Run] returns the text with these lines regenerated, and
// changes no file. Compare that text with scenario.txt, or write it there to accept the new results.
//
// Without district.yaml, Run generates a district that uses the calendar "vietnam" and runs every procedure. Each role
// gets a unit of the same name, with "-" in place of "_" and "@". A unit called NAME has a head called NAME, and a
// second officer called NAME-2.
//
// A district file reads its procedures from its own folder. To test a later version of a procedure, put that version
// and a district file in a subfolder.
//
// # Commands
//
// A line that begins with "#" is a comment. The other lines have these forms:
//
//	DATE TIME ACTOR EVENT [@CASE] [WORD]...   sends a command (open takes a procedure)
//	DATE TIME sweep                           advances the clock and fires timers
//	DATE TIME load FILE                       loads a district file; new cases open in its district
//	show [@CASE]                              prints the assignee, duty and due date
//	charge [@CASE]                            prints working time by party, and shares of the lateness
//	findings [@CASE]                          prints the findings, such as buck-passing
//	asleep, awake                             stops and resumes the automatic sweeps
//
// Times are local to the calendar of the district that was loaded last. A sweep runs automatically before each dated
// line, except between "asleep" and "awake".
//
// @CASE selects a case by name, and defaults to the first case. A case gets its name from as=NAME when it is opened. A
// child case has the name that the procedure gives it.
//
// A WORD is usually KEY=VALUE, for any key of the command's input. Examples are floors=2, lacks=a,b, unit=U,
// unit-CHILD=U, officer=OFFICER and extend-TIMER="5 working days". Values with spaces need double quotes. The event
// erase takes the name of the value to erase. These words have special meanings:
//
//	doc:NAME                    uploads a dummy file as the named document
//	for=OFFICER                 acts on behalf of another officer
//	expect=SEQ                  gives the last entry that the actor has seen
//	id=ID                       sets the command's id, so that it can be retried
//	as=NAME                     names a new case
//	district=DISTRICT           selects the district of a new case
//	follows=CASE                links a new case to an earlier case
//	applicant=WHO               sets the applicant of a new case
//	received=2026-03-06T09:00   sets the time of receipt of a new case
//
// # Results
//
// The entries below a command, a sweep or a load are read from the store, so they show what was written, and when. The
// queries show, charge and findings also take account of timers that are due but have not fired. That makes a
// difference only after "asleep".
//
// An assignee is written as UNIT or UNIT/OFFICER. The mark "(unlocked)" means that colleagues may take the case over,
// because it returned to the officer or was assigned automatically.
package enginetest
