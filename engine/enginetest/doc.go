// Package enginetest runs scenarios: short texts in which people act on cases at stated times,
// followed by the entries that result. A lawyer can read them, and a test compares every line. The
// package is for tests and benchmarks only.
//
// A scenario tests procedures, and not the program that embeds them. [Run] opens an engine of its own, over a
// store in memory with a virtual clock, so none of the program's handlers, workers or plugins is called. A line
// whose actor is "program" makes the move of a worker. Every line is sent as [engine.Engine.Operator] in the name of
// its actor, so the procedure decides who may move, but no token and no right to read is checked.
//
// A scenario is a folder with scenario.txt, the procedures that it opens (NAME.yaml; the
// shipped one is used if there is none), and optionally a district.yaml:
//
//	# Opened on a Friday, due the next Friday at the close.
//	06/03/2026 16:00 one-stop open receipt
//	  1 06/03/2026 16:00 opened -> check ...
//	09/03/2026 08:00 sweep
//	show
//	  check, held by checker, owes "...", due 13/03/2026 17:00
//
// Lines that begin with two spaces are the engine's results. [Run] returns the text with these lines
// regenerated, and changes no file. Compare that text with scenario.txt, or write it there to accept
// the new results. All other lines are commands:
//
//	DATE TIME ACTOR EVENT [@CASE] [WORD]...   a command (open takes a procedure)
//	DATE TIME sweep                           advances the clock and fires timers
//	DATE TIME load FILE                       loads a district file; new cases open in its district
//	show [@CASE]                              the holder, duty and due date
//	charge [@CASE]                            working time by party, and shares of the lateness
//	findings [@CASE]                          what the case's journal proves
//	asleep, awake                             stops and resumes the automatic sweeps
//
// The entries below a command, a sweep or a load are read from the store, so they show
// what was written, and when. show, charge and findings ask a client, which adds what
// is due but not yet written; that makes a difference only while the scenario is asleep.
// At its end, each case's journal must fold to what the engine lists.
//
// WORD is KEY=VALUE for any key of the command's input, such as floors=2, lacks=a,b, unit=U,
// unit-CHILD=U, officer=OFFICER or extend-TIMER="5 working days". Or it is doc:NAME, for=OFFICER,
// expect=SEQ, id=ID, district=DISTRICT, follows=CASE, applicant=WHO, received=2026-03-06T09:00
// or as=NAME; erase takes the name of what it erases. A case is named by as=, and a child case by
// its name in the procedure; without @CASE a line refers to the first case. Values with spaces need
// double quotes.
//
// A holder is written UNIT or UNIT/OFFICER. "(unlocked)" follows an officer to whom the case has returned,
// or was assigned automatically.
//
// A district file finds its procedures beside it, so a later version goes into a subfolder.
//
// Times are local to the calendar of the district that was loaded last.
//
// Without district.yaml, every procedure is in force on the calendar vietnam. Each role is
// bound to a unit of the same name (with "-" for "_" and "@"), which has a head of that name and
// a second officer, NAME-2.
//
// The API of this package may change in any release.
package enginetest
