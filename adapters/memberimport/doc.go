// Package memberimport creates and updates many districts at once from a spreadsheet workbook. The command "motcua
// district load" and the administrators' web pages use it to set up the members of a province, which are its wards and
// departments. A ward is a district at the lowest level of government.
//
// The workbook has a sheet of districts and a sheet of staff. [WriteBlank] writes an empty workbook to fill in.
// [Loader.Load] converts the rows to ordinary district files, and checks all the files before it loads any.
//
// A workbook can safely be loaded again, after an interruption or with more rows. Districts are matched by their
// official code. Staff rows are loaded only into districts that have no staff yet. A cell is ignored if the district
// once had its value and has since replaced it.
//
// The API of this package may change in any release.
package memberimport
