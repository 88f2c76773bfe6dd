// Package report computes statistics about cases for managers and auditors: how many cases are open, overdue or on
// time, where delays arise, and what work an officer has done. The web pages, the HTTP API and the motcua command all
// get their reports from this package. It never changes a case.
//
// [For] returns a [Client] that acts for the caller of an [engine.Client]:
//
//	overview, err := report.For(client).Overview(ctx, report.OverviewQuery{})
//
// The API of this package may change in any release.
//
// # Choosing a method
//
//   - [Client.Overview] returns a [City]: the current figures of one or more districts. It relies on stored summaries
//     of the cases, so it is fast enough for a home page.
//   - [Client.Report] returns a [Report]: the findings and case counts of a period. A finding is a pattern in a journal
//     that deserves a review, such as a case that bounces between two offices. Package finding defines the patterns.
//   - [Client.Procedure] returns a [ProcedureMap]: the queue and the duration of each step of one procedure, and how
//     often each transition was made.
//   - [Client.WorkLog] returns a [WorkLog]: the cases that one officer received in a period, the steps that the officer
//     worked on, and the overruns charged to the officer. An overrun is working time that a step took beyond its time
//     budget.
//   - [Totals] counts the open and overdue cases of the whole store, for monitoring. It needs no Client.
//
// Most other types in the package are parts of these responses. To list or read individual cases, use
// [engine.Client.Cases] and [engine.Client.Case].
//
// Report, Procedure and WorkLog compute every figure from journals. They use the stored summaries to select the cases
// that are open or were active in the period, so their cost does not grow with earlier history. They read a district's
// whole log if the period has no start, or while the summaries are being rebuilt.
//
// # Scope
//
// The figures of a district include those of the districts that have merged into it. Figures are computed as of the
// client's time, so a client from [engine.Client.At] reports on the past. Responses are in the client's language.
//
// Confidential cases are left out of the figures, whoever asks. An auditor can get their figures separately, by passing
// the name of the confidential procedure to [Client.Report] or [Client.Procedure].
//
// # Indicators
//
// An indicator is the rule that detects one kind of finding. An indicator set says which indicators apply, and sets
// their thresholds. [IndicatorSet] returns the sets that are shipped with motcua. All districts use the same set, so
// that no district can choose how it is inspected.
//
// To supply your own set, start from the YAML file of a shipped set; cmd/motcua/docs/reference/findings.md links to
// these files. Parse your file with [ReadIndicatorSet], and return the result from engine.Config.Indicators.
//
// # Errors
//
// Each method of Client documents the right that it needs, and [auth.Rights] says who has that right. Besides the
// errors that it lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if the
// caller lacks the right, and [errs.ErrUnavailable] if the store cannot be reached.
package report
