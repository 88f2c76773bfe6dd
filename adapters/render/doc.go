// Package render presents the responses of the engine and its features to people: as text for a terminal, as
// SVG, as CSV and as an Excel workbook. A program that embeds the engine does not need it. The engine does not
// import it, so a program that only reads responses or encodes them as JSON links none of this code.
//
//   - [Text] prints any response in Vietnamese or English, as the command line does. [TextOf] does
//     the same for a value of unknown type, and [OverviewMessage] shortens an overview for a chat group.
//   - [Timeline] draws the picture of a case in SVG, and [TimelineFacts] says the same in words.
//   - [Map] draws the process map of a procedure in SVG, and [TransitionTable] lists its moves and conditions.
//   - [ReportCSV] and [Workbook] write files for a spreadsheet. A [TextSheet] is a
//     workbook for a person to correct.
//   - [QRCode] encodes a link in SVG.
//   - [Printer] and [CSV] let a front end write its own tables in the same style.
//
// The package also declares the responses that a front end puts together itself, because no method of the engine
// returns them, such as a [ProcedureDiff], a [Year] of a calendar or a [Demo].
//
// The package only uses the values that it is given. It reads no store and checks no
// permissions, because a response holds only what its reader may see.
//
// The API of this package may change in any release.
package render
