// Package calendar counts working time. A versioned [Calendar] holds office hours (sessions),
// closures and swapped working days. It computes and explains due dates, and measures the working
// time between two times.
//
// A Calendar is immutable and indexed over its validity, so counting takes O(log years) and does
// not allocate. A calendar holds the changes of its [Zone], so counting needs no zone database. The
// package never reads a clock or a file: package source parses calendar files, and
// procedures/calendars holds the data. Times are time.Time values in UTC, truncated to
// microseconds, and the zero time means none. All arithmetic is on integers, except in package
// procedures, which only proposes data.
//
//	due, provisional, err := c.Due(calendar.Limit{N: 3, Unit: calendar.WorkingDay}, start, nil)
//
// Apart from [Date] and [Zone], the API of this package may change in any release.
//
// # The rules of counting
//
// Legal sources: the Civil Code 2015 (Bộ luật Dân sự, BLDS), articles 144 to
// 148, where special law is silent (145); Decree 61/2018/NĐ-CP (as kept by
// Decree 118/2025/NĐ-CP) on the one-stop mechanism. Where the law is silent
// the rule is motcua's own, and the [Proof] says so. Proofs cite these sources
// only in Viet Nam.
//
//   - The start's local date is never counted: BLDS 147(2), (3).
//   - Working days are due at the close of the last counted open day: a
//     reading of BLDS 148(1), (6); after that day the result is late.
//   - Days and weeks end at 24:00 of the last day: BLDS 148(1), (6). Months
//     and years end on the corresponding day, or the month's last: 148(3), (4).
//   - A last day that is closed moves the end to the next open day: 148(5).
//     Data.NoRollForward turns this off. A limit's [Ending] can turn it on again, or make working days end at 24:00.
//   - Hours and minutes run from the exact start: 147(1). They are elapsed time, unaffected by
//     daylight saving.
//   - Same day, cut-off 15:00: Civil Status Law 2014 art. 5(3), Decree
//     23/2015/NĐ-CP art. 7; forwarding likewise, Decree 61/2018 art. 18.
//   - After a supplement the limit restarts from zero: Decree 61/2018 art. 19(4); after a
//     suspension it continues: Decree 155/2026/NĐ-CP art. 12.
package calendar
