// Package report computes figures about many cases: how many are open, overdue or on time, which findings they have,
// and what work an officer has completed. It only reads.
//
// [For] returns a [Client] that acts for the caller of an [engine.Client]:
//
//	overview, err := report.For(client).Overview(ctx, report.OverviewQuery{})
//
// The API of this package may change in any release.
//
// # Choosing a method
//
//   - [Client.Overview] returns a [City]: the current figures of one district or of many. It reads stored summaries, so
//     it is fast enough for a home page.
//   - [Client.Report] returns a [Report]: the findings and counts of a period. A finding is a pattern in a journal that
//     deserves a review, such as a case that bounces between two offices; package finding defines them.
//   - [Client.Procedure] returns a [ProcedureMap]: the queue and the times of each step of one procedure, and its moves.
//   - [Client.WorkLog] returns a [WorkLog]: the cases that one officer received in a period, the steps that they held,
//     and the excess that is charged to them.
//   - [Totals] counts the open and overdue cases of the whole store, for monitoring. It needs no caller.
//
// Most other types of the package are parts of these responses.
//
// Report, Procedure and WorkLog read the cases that are open or were active in the period, so their cost does
// not grow with the years before it. Summaries only select those cases; every figure comes from journals. The whole log
// is read for a period without a start, as of a past time, and while the summaries are rebuilt. To list or read
// individual cases, use [engine.Client.Cases] and [engine.Client.Case].
//
// # Scope
//
// The figures of a district include those of its predecessors, the districts that have merged into it. They are
// computed as of the client's time, so a client from [engine.Client.At] reports on the past. The responses are in the
// client's language.
//
// Confidential cases are in no figure, whoever asks. An auditor gets their figures separately, by naming the
// confidential procedure to [Client.Report] or [Client.Procedure].
//
// # Indicators
//
// An indicator framework says which findings motcua looks for, and sets their thresholds. [Framework] returns a shipped
// one. All districts have the same framework, so that none chooses what it is inspected by. To supply one of your own,
// start from the YAML file of a shipped one, to which cmd/motcua/docs/reference/findings.md links. Parse it with
// [ReadIndicatorSet], and return it from engine.Config.Indicators.
//
// # Errors
//
// Each method of Client names the right that it needs; [auth.Rights] says who has it. Besides the errors that it
// lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if the caller
// lacks the right, and [errs.ErrUnavailable] if the store cannot be reached.
package report
