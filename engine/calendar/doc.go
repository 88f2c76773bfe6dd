// Package calendar computes due dates and measures working time. The engine uses it for all timers and reports. A
// [Calendar] holds weekly office hours, closures such as holidays, and days off that are worked in exchange for other
// days. It can also explain how it arrived at a due date.
//
//	due, provisional, err := c.Due(calendar.Limit{N: 3, Unit: calendar.WorkingDay}, start, nil)
//
// A Calendar is immutable and versioned, and covers a fixed range of dates. It has lookup tables for that range, so
// computing a due date takes O(log years) and does not allocate. It also lists the daylight-saving changes of its
// [Zone], so it needs no time zone database.
//
// The package never reads a clock or a file. Package source parses calendar files, and the standard calendars are in
// procedures/calendars. Times are time.Time values in UTC, truncated to microseconds, and the zero time means "no
// time". All arithmetic is on integers.
//
// Version 1 will keep [Date], [Offset] and [Zone] with their methods, and [DateOf] and [ParseDate]. The rest of this
// package may change in any release.
//
// # The rules of counting
//
// The rules follow articles 144 to 148 of Viet Nam's Civil Code 2015 (Bộ luật Dân sự, BLDS), which apply where no
// special law does (article 145). They also follow Decree 61/2018/NĐ-CP on the one-stop mechanism, as kept by Decree
// 118/2025/NĐ-CP. Where the law is silent, the rule is motcua's own, and the explanation in a [Proof] says so. A Proof
// cites these sources only for calendars in Viet Nam's time zone.
//
//   - The date on which a limit starts is not counted: BLDS 147(2), (3).
//   - A limit in working days is due at closing time on the last counted day. This is our reading of BLDS 148(1), (6).
//   - A limit in days or weeks ends at 24:00 on the last day: BLDS 148(1), (6).
//   - A limit in months or years ends on the same day of the month, or on the month's last day if the month is too
//     short: BLDS 148(3), (4).
//   - If the last day is closed, the limit ends on the next open day: BLDS 148(5). Data.NoRollForward turns this rule
//     off. A limit's [Ending] can turn it on again, or make working days end at 24:00.
//   - Hours and minutes run from the exact start: BLDS 147(1). They are elapsed time, unaffected by daylight saving.
//   - A "same day" limit with a cut-off of 15:00 is due on the next open day if it starts after the cut-off: Civil
//     Status Law 2014 art. 5(3), Decree 23/2015/NĐ-CP art. 7. The same holds for forwarding a case: Decree 61/2018 art.
//     18.
//   - After the applicant supplies missing documents, the limit restarts from zero: Decree 61/2018 art. 19(4). After a
//     suspension, the limit continues where it stopped: Decree 155/2026/NĐ-CP art. 12.
package calendar
