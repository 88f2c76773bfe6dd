// Package memberimport loads the workbook that lists the members of a province: a sheet of districts, and a sheet of
// staff. The rows become ordinary district files, all of which are checked before any is loaded.
//
// A row is identified by its code, and only a district without staff takes staff rows. So a workbook can be loaded
// again, after an interruption or with more rows, and undoes no change that was made since.
//
// sheet.go and role.go read the rows, plan.go and staff.go make files of them, and load.go checks and loads the files.
//
// The API of this package may change in any release.
package memberimport
