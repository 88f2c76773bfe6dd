// Package listfile reads the lists of cases that districts export from official systems, for package today to analyse.
// It reads .xlsx and .csv files, and files named .xls, which may be a web page, an XML spreadsheet or a real binary
// workbook. Memory and time are bounded, whatever a file contains.
//
//	folder, err := listfile.Open([]string{"Danh sách"}, 0, nil)
//	report, err := folder.Report(cal, framework, time.Time{})
//
// A column is recognised by its heading, in any position and spelling; [Corrections] give a meaning to headings that
// the package does not know. Titles, totals, statistics, signatures and hidden sheets are ignored, and so are
// applicants' names, addresses and telephone numbers. If a file contradicts itself, its list carries a [today.Doubt].
package listfile
