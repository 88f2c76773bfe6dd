// Package today makes the report of `motcua today` from the daily lists of cases that an official system exports. It
// reads no files and stores nothing; package listfile reads the lists.
//
// [Read] turns lists into a [Report]. The latest list shows which cases are overdue or due, and who holds them.
// Earlier lists add which cases are new, ended, moved, returned or stalled. [Report.Text], [Report.WritePage] and
// [Report.ChatMessage] present the report. They name offices, officers and cases, but never an applicant.
//
// A list holds states, not events. If a list looks incomplete or contradicts itself, the report carries a [Doubt],
// and blames no holder for the cases concerned.
package today
