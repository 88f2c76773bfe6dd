// Package command executes the commands that open and change cases. It checks the caller's rights, parses the input,
// looks up what package decider needs, and commits the resulting journal entries. The methods of engine.Client call
// this package, and document the behaviour of its functions. Queries also call it, to list the actions available on a
// case.
//
// Read do.go first. [Do] takes a command through these stages:
//
//  1. begin authenticates the caller.
//  2. newSubmission validates the command, and sets its actor, time and id. The result is a submission, to which the
//     later stages add what they look up.
//  3. locate finds the case, and checks the caller's right to change it.
//  4. run looks up any extra facts that a built-in event needs, and calls the last two stages.
//  5. execute loads the case, calls the decider, and commits the entries.
//  6. afterCommit updates the other cases that the new entry affects.
//
// [OpenCase] and [Migrate] have their own first stages, and join this pipeline at execute. [Options] prepares a command
// like Do, but writes nothing.
package command
