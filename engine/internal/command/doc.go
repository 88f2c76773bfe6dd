// Package command takes a caller's command to the journal of its case. The methods of engine.Client with the same names
// document its entry points, and package engine documents the events and the keys of Command.Input.
//
// Read do.go first. It has the pipeline of [Do]:
//
//  1. begin checks that the sender is known.
//  2. newSubmission reads the command, and fixes its actor, its time and its id.
//  3. locate finds the case, and checks the sender's right to it.
//  4. run gathers what a built-in event needs besides the case, and calls the last two stages.
//  5. execute loads the case, has package casefile decide, and commits the entries.
//  6. afterCommit does what the new entry needs outside its own journal.
//
// [OpenCase] and [Migrate] have their own first stages, and join the pipeline at execute. [Options] prepares a command
// in the same way, but only tries it.
package command
