// Package external lets an engine follow cases that another system processes. An office that must work in an official
// system exports a list of its cases from there every day. Once the lists are loaded, each case on them is an external
// case. It appears in [engine.Client.Cases] beside the district's own cases, with a history and findings that are
// derived from the lists, but it cannot be moved here.
//
// [For] returns a [Client] that acts for the caller of an [engine.Client]:
//
//   - [Client.CheckLists] previews new lists and warns of likely mistakes, and [Client.Load] stores them.
//   - [Client.DailyReport] says what is overdue or due soon according to the latest lists.
//   - [Client.ExternalList] returns a stored list to an auditor.
//
// Package [externallist] defines the lists and analyses them without a store. Package adapters/listfile reads them from
// exported files.
package external
