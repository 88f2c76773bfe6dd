// Package externallist analyses the daily lists of cases that an official system exports. Such a case is an external
// case: the other system processes it, and motcua sees only its row in each day's [List]. A program that embeds the
// engine does not need this package, unless it loads such lists with package external.
//
// [Read] turns lists into a [DailyReport]. The latest list shows which cases are overdue or due, and who holds them.
// Earlier lists add which cases are new, ended, moved, returned or stalled.
//
//	report, err := externallist.Read(lists, cal, framework, time.Time{}) // as of 08:00 on the day of the latest list
//	fmt.Println(len(report.Overdue))
//
// A list holds states, not events. If a list looks incomplete or contradicts itself, the report carries a [Doubt],
// and blames no holder for the cases concerned. An applicant's name and telephone number are kept only on request,
// and are never in the JSON of a DailyReport.
//
// The results depend only on the lists, a calendar, the indicators and a time. The package reads no files and stores
// nothing: package adapters/listfile reads lists from files, and package external loads them into an engine.
package externallist
