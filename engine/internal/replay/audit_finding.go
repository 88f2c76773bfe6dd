package replay

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// tally counts what an audit finds in cases, and keeps their numbers.
type tally struct {
	count int64
	cases []string
}

// maxCases is how many cases a finding names where it would name most of them.
const maxCases = 5

// add counts n more in a case. It keeps the numbers of up to limit cases that are not confidential.
func (t *tally) add(ca *caseAudit, n int64, limit int) {
	if t.count += n; n > 0 && len(t.cases) < limit && !ca.m.Confidential {
		t.cases = append(t.cases, ca.row.Number.String())
	}
}

// list returns the cases for the end of a sentence.
func (t *tally) list(limit int) string {
	switch len(t.cases) {
	case 0:
		return ""
	case limit:
		return " (" + strings.Join(t.cases, ", ") + ", …)"
	}
	return " (" + strings.Join(t.cases, ", ") + ")"
}

// noteFindings counts the case's migrations, its entries from the command line and from services, and the calendars that
// took it off the overdue list.
func (ca *caseAudit) noteFindings() {
	var typed int64
	var sent map[string]int64 // by service
	var recomputed time.Time  // the instant of the last new calendar, until it has lifted something
	for i := range ca.entries {
		e := &ca.entries[i]
		if e.Migration != nil {
			ca.noteMigration(e)
		}
		switch {
		case e.Channel == casefile.ChannelCommandLine:
			typed++
		case e.Service != "" && e.ByOfficer():
			if sent == nil {
				sent = map[string]int64{}
			}
			sent[e.Service]++
		case e.Kind == casefile.Recomputed:
			recomputed = e.At
		case e.Kind == casefile.Lifted && e.Deadline.Class == casefile.Overdue && e.At.Equal(recomputed):
			recorded := e.At.Add(-calendar.Tick).UnixMicro()
			ca.lifted[recorded] = cmp.Or(ca.lifted[recorded], &tally{})
			ca.lifted[recorded].add(ca, 1, math.MaxInt)
			recomputed = time.Time{}
		}
	}
	ca.commandLine.add(ca, typed, maxCases)
	for _, name := range slices.Sorted(maps.Keys(sent)) {
		ca.services[name] = cmp.Or(ca.services[name], &tally{})
		ca.services[name].add(ca, sent[name], maxCases)
	}
}

// report adds a finding about the current district to the verdict.
func (a *audit) report(f view.AuditFinding) {
	if f.Check != omitted {
		f.District, f.Cases = a.district.Name, append([]string{}, f.Cases...)
		a.verdict.Findings = append(a.verdict.Findings, f)
	}
}

// author names the author of a record or of a migration.
func author(by string) i18n.Text {
	if by == register.CommandLine {
		return i18n.Text{VI: "dòng lệnh", EN: "the command line"}
	}
	return i18n.Verbatim("«" + by + "»")
}

// reportRecord adds a finding about the author of a record.
func (a *audit) reportRecord(check view.Check, r *register.Record, t *tally, what i18n.Text) {
	a.report(view.AuditFinding{
		Check: check, By: r.By, At: &r.At, Record: r.Position, Count: t.count, Cases: t.cases,
		Message: i18n.Textf("%s, %v (sổ đăng ký, mục %d): %v", "%s, by %v (register, record %d): %v", a.minute(r.At), author(r.By), r.Position, what),
	})
}

// reportCases adds what was found in the district's cases.
func (a *audit) reportCases() {
	a.reportMigrations()
	if t := &a.commandLine; t.count > 0 {
		a.report(view.AuditFinding{Check: view.CheckCommandLine, Count: t.count, Cases: t.cases, Message: i18n.Textf(
			"số mục được ghi từ dòng lệnh, nơi ai cũng lấy được tên của bất kỳ công chức nào, là %d%s",
			"entries made from the command line, where anybody can act under any officer's name: %d%s",
			t.count, t.list(maxCases))})
	}
	for _, name := range slices.Sorted(maps.Keys(a.services)) {
		t := a.services[name]
		a.report(view.AuditFinding{Check: view.CheckService, Count: t.count, Cases: t.cases, Message: i18n.Textf(
			"số mục mà dịch vụ «%s» ghi dưới tên công chức, chỉ theo lời của dịch vụ ấy, là %d%s",
			"entries that the service «%s» made under officers' names, on its word alone: %d%s",
			name, t.count, t.list(maxCases))})
	}
	if n := a.times.outOfOrder; n > 0 {
		a.report(view.AuditFinding{Check: view.CheckOrder, Count: n, Message: i18n.Textf(
			"số lệnh đề sớm hơn một mục đã ghi trước nó, điều mà đồng hồ ảo cho phép: %d",
			"commands that are dated before an earlier entry, which the virtual clock allows: %d", n)})
	}
}

// reportRegister adds the records that can move blame: late closures, changed names and restores.
func (a *audit) reportRegister() {
	names, epochs := register.NameChanges(a.records), a.state.Epochs()
	var before *calendar.Calendar
	for i := range a.records {
		switch r := &a.records[i]; r.Kind {
		case register.CalendarKind:
			after := a.state.Calendar(r.Key)
			a.reportClosures(r, before, after)
			before = after
		case register.NamesKind:
			if ch := names[r.Position]; len(ch.Replaced)+len(ch.Erased) > 0 {
				ch.Added = nil
				a.reportRecord(view.CheckNames, r, &tally{}, ch.Text())
			}
		case register.EpochKind:
			if epochs[0].Cause.IsLoss() {
				a.reportRestore(r, epochs[0])
			}
			epochs = epochs[1:]
		}
	}
}

func (a *audit) reportRestore(r *register.Record, e register.Epoch) {
	what := i18n.Textf("khôi phục dữ liệu về vị trí %d của nhật ký; việc đã làm từ %s có thể đã mất",
		"restored to position %d of the log; what was done since %s may be lost", e.Position, a.zone.Format(e.Since, "{date} 15:04:05"))
	if e.Cause == register.Promoted || e.Cause == register.FailedOver {
		what = i18n.Textf("máy dự phòng thay máy chính: %v", "a standby took over: %v", what)
	}
	if e.LastNumber != "" {
		what = i18n.Textf("%v; số hồ sơ cuối cùng còn lại là %s", "%v; the last case number that survived is %s", what, e.LastNumber)
	}
	gone := a.sealedAndLost(e)
	if a.cover.Gone += gone; len(a.seals) > 0 {
		what = i18n.Textf("%v; số mục có niêm phong đã mất: %d", "%v; sealed entries gone: %d", what, gone)
	}
	if n := a.unchecked(e); n > 0 {
		a.cover.Unchecked += n
		what = i18n.Textf("%v; số mục trước đó không còn đối chiếu được với niêm phong: %d", "%v; entries before that which their seal can no longer check: %d", what, n)
	}
	a.reportRecord(view.CheckRestore, r, &tally{count: gone}, what)
}

// reportClosures reports a calendar that takes working time from dates that had passed when it was
// recorded. before is nil for the first calendar.
func (a *audit) reportClosures(r *register.Record, before, after *calendar.Calendar) {
	if before == nil {
		return
	}
	var dates []string
	for d, today := after.Data().From, after.DateOf(r.At); d < today && after.Covers(d); d++ {
		if before.Covers(d) && openMinutes(after, d) < openMinutes(before, d) {
			dates = append(dates, a.zone.FormatDate(d))
		}
	}
	if len(dates) == 0 {
		return
	}
	t := cmp.Or(a.lifted[r.At.UnixMicro()], &tally{})
	slices.Sort(t.cases)
	a.reportRecord(view.CheckClosure, r, t, i18n.Textf(
		"ghi nghỉ hoặc bớt giờ làm cho ngày đã qua (%s); số hồ sơ vì thế ra khỏi danh sách quá hạn là %d%s",
		"a closure was entered after its date (%s); cases that it took off the overdue list: %d%s",
		listDates(dates), t.count, t.list(-1)))
}

// reportOwnClosures counts the days that a district has closed, wholly or for some hours, although the shared calendar
// has them open. It looks from the district's first day to a year ahead. That is lawful, and so no finding.
func (a *audit) reportOwnClosures() {
	own, shared := a.state.LatestCalendar(), a.sharedCalendar()
	if shared == nil || a.state.Timeline.Latest().ContinuedBy() != "" {
		return
	}
	isOwn := map[calendar.Date]bool{}
	for _, c := range own.Data().Closures {
		isOwn[c.Date] = true
	}
	for _, c := range shared.Data().Closures {
		delete(isOwn, c.Date)
	}
	var dates []string
	opened, last := 0, own.DateOf(calendar.Later(a.now, a.state.At))+366
	for d := max(own.DateOf(a.records[0].At), own.Data().From, shared.Data().From); d <= last && own.Covers(d) && shared.Covers(d); d++ {
		switch isOpen, isUsual := openMinutes(own, d) > 0, openMinutes(shared, d) > 0; {
		case isUsual && (!isOpen || isOwn[d]):
			dates = append(dates, a.zone.FormatDate(d))
		case isOpen && !isUsual:
			opened++
		}
	}
	if len(dates) > 0 {
		a.verdict.Notes = append(a.verdict.Notes, view.AuditFinding{
			Check: view.CheckClosure, District: a.district.Name, Count: int64(len(dates)), Cases: []string{}, Message: i18n.Textf(
				"số ngày địa phương tự nghỉ, cả ngày hoặc vài giờ, ngoài lịch «%v» là %d (%s); số ngày làm thêm ngoài lịch ấy là %d",
				"days that it closed, wholly or in part, beyond the calendar «%v»: %d (%s); days that it opened beyond it: %d",
				shared.Data().Title, len(dates), listDates(dates), opened)})
	}
}

// sharedCalendar returns the calendar that was adopted for all districts; else the auditor's own copy of the one that
// the district names, or first named; else the district's first. It returns nil if the district has none.
func (a *audit) sharedCalendar() *calendar.Calendar {
	if adoption := a.state.Timeline.Adoption(organisation.BaseCalendar); adoption != nil && adoption.IsCommon && adoption.Calendar != nil {
		if cal, err := calendar.New(*adoption.Calendar); err == nil {
			return cal
		}
	}
	i := slices.IndexFunc(a.records, func(r register.Record) bool { return r.Kind == register.CalendarKind })
	if i < 0 {
		return nil
	}
	base := func(cal *calendar.Calendar) *calendar.Calendar {
		name, _, _ := strings.Cut(cal.Name(), "+")
		return a.SharedCalendar(name)
	}
	first := a.state.Calendar(a.records[i].Key)
	return cmp.Or(base(a.state.LatestCalendar()), base(first), first)
}

// listDates lists dates, or only the first and the last of many.
func listDates(dates []string) string {
	if len(dates) > maxCases {
		dates = []string{dates[0], "…", dates[len(dates)-1]}
	}
	return strings.Join(dates, ", ")
}

func openMinutes(cal *calendar.Calendar, d calendar.Date) (n int) {
	for _, s := range cal.Hours(d) {
		n += s.To - s.From
	}
	return n
}
