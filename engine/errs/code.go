package errs

import "github.com/motcua/motcua/engine/domain/casefile"

// Code says why a command was refused. It is the type of Detail.Code in a [RefusedError].
type Code = casefile.Code

// The refusal codes. A later release may add more. cmd/motcua/docs/reference/codes.md lists the arguments of each.
const (
	CodeIfMatchRequired  = casefile.CodeIfMatchRequired  // a program's command lacks IfMatch
	CodeClosed           = casefile.CodeClosed           // the case has ended, or was never opened
	CodeContinued        = casefile.CodeContinued        // the district has merged into another
	CodeDisabled         = casefile.CodeDisabled         // Config.Builtins does not list the event
	CodeSuspended        = casefile.CodeSuspended        // the case must be resumed first
	CodeStale            = casefile.CodeStale            // the case changed after the caller read it
	CodeNoSuchTransition = casefile.CodeNoSuchTransition // the current state has no such transition
	CodeAutomatic        = casefile.CodeAutomatic        // only the engine makes this transition
	CodeFinal            = casefile.CodeFinal            // it is too late to undo, correct, revoke or transfer
	CodeNotYours         = casefile.CodeNotYours         // the actor may not do this
	CodeAway             = casefile.CodeAway             // the chosen officer is on leave
	CodeSeparation       = casefile.CodeSeparation       // a second person must make this transition
	CodeAtMost           = casefile.CodeAtMost           // the transition has been made as often as allowed
	CodeNeeds            = casefile.CodeNeeds            // an input is missing, invalid or not accepted
	CodePastDate         = casefile.CodePastDate         // a date must be in the future and is not
	CodeTimer            = casefile.CodeTimer            // a time limit forbids the command
	CodeGuard            = casefile.CodeGuard            // a guard is false, or a branch refuses
	CodeGuardError       = casefile.CodeGuardError       // a guard cannot be evaluated
	CodeRequired         = casefile.CodeRequired         // the case needs another office's opinion
	CodeNameTheUnit      = casefile.CodeNameTheUnit      // a unit must be named, or the named one is not allowed
	CodeLoopPolicy       = casefile.CodeLoopPolicy       // the case may not be sent back between two units again
	CodeOfficerNamed     = casefile.CodeOfficerNamed     // a confidential case names an officer who is not excluded
	CodeNumberTaken      = casefile.CodeNumberTaken      // another case's result has this number
	CodeNoFinding        = casefile.CodeNoFinding        // the finding to explain does not exist
	CodePending          = casefile.CodePending          // another correction awaits a unit head's decision
	CodeNotMigrated      = casefile.CodeNotMigrated      // the case does not fit the procedure's other version
)

// Problem says what is wrong with one input of a command.
type Problem = casefile.Problem

// The values of [FieldError.Code].
const (
	ProblemMissing     = casefile.Missing     // the input is required, but was not given
	ProblemInvalid     = casefile.Invalid     // the input's value cannot be used
	ProblemNotAccepted = casefile.NotAccepted // the input must be left out
)
