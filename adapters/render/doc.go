// Package render formats the engine's responses for people: as text for a terminal, as SVG, as CSV and as Excel
// workbooks. The command line, the web pages and the HTTP API use it, and so can your own front end. The engine does
// not import it, so a program that only reads responses or encodes them as JSON links none of this code.
//
//   - [Text] formats a response in Vietnamese or English, as the command line prints it. [TextOf] does the same for a
//     value of unknown type, and [OverviewMessage] shortens an overview for a group chat.
//   - [Timeline] draws a case's history in SVG, and [TimelineFacts] gives the same information in words.
//   - [Map] draws a procedure as a flowchart in SVG, and [TransitionTable] lists its transitions and their conditions.
//   - [ReportCSV] and [Workbook] write files for spreadsheet programs. A [TextSheet] is a workbook for a person to
//     correct.
//   - [QRCode] draws a link as a QR code in SVG.
//   - [Printer] and [CSV] let a front end write its own tables in the same style.
//
// The package also declares some responses that no engine method returns, and that a front end assembles itself.
// Examples are [ProcedureDiff], [Year] and [Demo].
//
// The package uses only the values that it is given. It reads no database and checks no permissions, because a response
// already holds only what its reader may see.
//
// The API of this package may change in any release.
package render
