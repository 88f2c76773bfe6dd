// Package listfile reads the lists of cases that districts export from official systems. It reads .xlsx and .csv files,
// and files named .xls, which may be a web page, an XML spreadsheet or a real binary workbook. Package externallist
// analyses the lists. A program that embeds the engine does not need this package: it serves the command line and the
// web pages.
//
// [Open] reads files and folders, and [Folder.Add] reads an uploaded file:
//
//	folder, err := listfile.Open([]string{"Danh sách"}, 0, nil)
//	report, err := folder.DailyReport(cal, framework, time.Time{})
//
// A column is recognised by its heading, in any position and spelling; [Corrections] give a meaning to headings that
// the package does not know. A row is an external case if it has an official code, so titles, totals, statistics and
// signatures are ignored. So are hidden sheets. Applicants' names, addresses and telephone numbers are not read unless
// a correction asks for them. If a file contradicts itself, its list carries an [externallist.Doubt].
//
// Workbooks are read with a tokenizer, because spreadsheet libraries build the whole document in memory: they take 15
// seconds instead of 2 for 15 lists of 8,000 cases. Memory and time are bounded, whatever a file contains.
package listfile
