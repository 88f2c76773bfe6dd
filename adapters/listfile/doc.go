// Package listfile reads the lists of dossiers that wards export from official
// systems: .xlsx, .csv, and files named .xls, which may be a web page, an XML
// spreadsheet or a real binary workbook.
//
//	folder, err := listfile.Open([]string{"Danh sách"}, 0, nil)
//	m, err := externallist.Read(folder.ExternalLists(), cal, framework, time.Time{})
//
// A column is recognised by its heading, in any position and spelling, and a row is a
// dossier if it has an official code. Titles, totals, statistics and signatures
// therefore drop out. Citizens' names, addresses and telephone numbers are not read
// unless a correction asks for them. Hidden sheets are left out, and where a file
// contradicts itself its list carries a [externallist.Doubt]. The package does not analyse the
// lists: package externallist does.
//
// Workbooks are read with a tokenizer, because spreadsheet libraries build the whole
// document: they take 15 seconds instead of 2 for 15 lists of 8,000 dossiers. Memory and
// time are bounded whatever a file contains.
package listfile
