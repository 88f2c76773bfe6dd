package behaviour

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// orchardTable is a commune's procedure with two other offices, a posting and a wait for the applicant. Its rows add up
// to its totals: 12 days, and 16 in a remote commune.
const orchardTable = `language: 1
procedure: orchard
version: 1
level: commune
title: Cho thuê đất đồi làm vườn quả
legal: {decision: 58/QĐ-UBND ngày 02/01/2026}
follows: one-stop-3
classes: {remote: Miền núi}
within: 12 ngày làm việc
within_in: {remote: 16 ngày làm việc}
roles: {survey_office: Trung tâm Đo đạc, tax: Cơ quan thuế}
documents: {application: Đơn xin thuê}
needs: [application]
steps:
  receive: {owner: one_stop, within: "0,5 ngày", duty: Nhận đơn}
  inspect: {owner: officer@kinh_te, within: 2 ngày, within_in: {remote: 4 ngày}, duty: Xem khu đồi}
  survey: {at: survey_office, owner: officer, within: 3 ngày, within_in: {remote: "4,5 ngày"}, duty: Đo khu đồi}
  approve_map: {at: survey_office, owner: head, within: "0,5 ngày", duty: Duyệt bản vẽ}
  announce: {owner: signer, within: 1 ngày, duty: Ký thông báo}
  posting: {waits_for: date, within: 10 ngày, duty: Niêm yết bản vẽ}
  draft: {owner: officer@kinh_te, within: "1,5 ngày", within_in: {remote: 2 ngày}, duty: Soạn hợp đồng}
  assess: {at: tax, within: 2 ngày, duty: Tính tiền thuê}
  pay: {waits_for: applicant, duty: Nộp tiền thuê}
  take_receipt: {owner: one_stop, within: "0,25 ngày", duty: Nhận biên lai}
  sign: {owner: signer, within: 1 ngày, decides: true, duty: Ký hợp đồng}
  seal: {owner: clerk, within: "0,25 ngày", duty: Đóng dấu}
`

// ferryTable is a province's procedure that goes to a commune before and after a posting. Its rows add up to its
// totals: 8 days, and 12 if that commune is remote.
const ferryTable = `language: 1
procedure: ferry
version: 1
level: province
title: Cho phép mở bến đò
legal: {decision: 58/QĐ-UBND ngày 02/01/2026}
follows: one-stop-3
classes: {remote: Miền núi}
within: 8 ngày làm việc
within_in: {remote: 12 ngày làm việc}
documents: {application: Đơn xin mở bến}
data:
  place: {type: district, title: Xã nơi có bến}
needs: [application, place]
steps:
  receive: {owner: one_stop, within: "0,5 ngày", duty: Nhận đơn}
  examine: {owner: officer@dat_dai, within: 2 ngày, within_in: {remote: 3 ngày}, duty: Đối chiếu quy hoạch}
  visit: {at: place, owner: officer@kinh_te, within: 1 ngày, within_in: {remote: "2,5 ngày"}, duty: Xem bờ sông}
  announce: {at: place, owner: signer, within: "0,5 ngày", duty: Ký thông báo}
  posting: {waits_for: date, within: 7 ngày, duty: Niêm yết vị trí bến}
  report: {at: place, owner: officer@kinh_te, within: 1 ngày, within_in: {remote: "1,5 ngày"}, duty: Gửi ý kiến của dân}
  draft: {owner: officer@dat_dai, within: "1,5 ngày", duty: Soạn giấy phép}
  sign: {owner: head@dat_dai, within: 1 ngày, within_in: {remote: 2 ngày}, decides: true, duty: Ký giấy phép}
  seal: {owner: clerk, within: "0,5 ngày", duty: Đóng dấu}
`

// inventedTables returns [orchardTable] and, with MOTCUA_TEST_FULL, [ferryTable].
func inventedTables() []tableRun {
	tables := []tableRun{{name: "orchard", level: "commune", table: orchardTable}}
	if testenv.Full() {
		tables = append(tables, tableRun{name: "ferry", level: "province", table: ferryTable})
	}
	return tables
}

// sampleTables returns two tables that were transcribed from a province's decision on land.
func sampleTables(t *testing.T) []tableRun {
	tables := []tableRun{{name: "revoke-certificate", level: "commune"}, {name: "lost-certificate", level: "province"}}
	for i, run := range tables {
		text, err := os.ReadFile(testenv.Shared(t, "domain/faults/0.3.0/across/"+run.name+"/"+run.name+".yaml"))
		Must(t, err)
		tables[i].table = string(text)
	}
	return tables
}

// publishedRow is one step of a procedure's published table, with its duration for one class of case.
type publishedRow struct {
	name     string  // of the step, and of the transition that completes it
	at       string  // the other office that does it, or ""
	rank     string  // of whoever does it
	waitsFor string  // "date", "applicant" or ""
	days     float64 // calendar days for a wait, and otherwise days of eight office hours
}

// publishedRows reads the rows of a table that has one on each line. It uses none of the engine's readers, so that the
// timetable does not depend on them. class is "" for the ordinary column.
func publishedRows(t *testing.T, table, class string) (rows []publishedRow) {
	_, steps, _ := strings.Cut(table, "\nsteps:\n")
	for line := range strings.Lines(steps) {
		cell := func(key string) string {
			match := regexp.MustCompile(`[{ ]` + key + `: "?(\d+(?:,\d+)?|\w+)`).FindStringSubmatch(line)
			if match == nil {
				return ""
			}
			return match[1]
		}

		amount := cmp.Or(cell("within"), "0")
		if class != "" {
			amount = cmp.Or(cell(class), amount)
		}
		days, err := strconv.ParseFloat(strings.Replace(amount, ",", ".", 1), 64)
		Must(t, err)

		name, _, _ := strings.Cut(strings.TrimSpace(line), ":")
		rank := cmp.Or(cell("owner"), "officer")
		rows = append(rows, publishedRow{name: name, at: cell("at"), rank: rank, waitsFor: cell("waits_for"), days: days})
	}
	return rows
}

func isWeekend(at time.Time) bool {
	return at.Weekday() == time.Saturday || at.Weekday() == time.Sunday
}

// end returns the time at which the row's step ends if it begins at start and takes its whole duration. It counts by
// the calendar "weekdays".
func (row publishedRow) end(start time.Time) time.Time {
	at := start.In(vietnam)
	switch row.waitsFor {
	case "applicant": // has no published time
		return at.AddDate(0, 0, 7)
	case "date": // lasts through its last day, which moves past a weekend
		at = time.Date(at.Year(), at.Month(), at.Day()+int(row.days), 0, 0, 0, 0, vietnam)
		for isWeekend(at) {
			at = at.AddDate(0, 0, 1)
		}
		return at.Add(24*time.Hour + time.Minute)
	}

	for left := int(row.days * 8 * 60); left > 0; at = at.Add(time.Minute) {
		isOfficeHour := at.Hour() >= 8 && at.Hour() < 17 && at.Hour() != 12
		if isOfficeHour && !isWeekend(at) {
			left--
		}
	}
	return at
}

// tableRun is one way of running a table in the district "home".
type tableRun struct {
	name, level, table string
	class              string   // of the case, or ""
	isBound            bool     // every other office is a district; otherwise none is
	roles              []string // more entries for the roles of "home"
}

// districtOfOffice returns the ID of the district that stands for another office when tableRun.isBound is set.
func districtOfOffice(at string) string { return strings.ReplaceAll(at, "_", "-") }

// open loads the districts of a run, and opens its case on [Monday].
func (run tableRun) open(c *City, rows []publishedRow) (id string) {
	var offices, bindings []string
	for _, row := range rows {
		if row.at != "" && !slices.Contains(offices, row.at) {
			offices = append(offices, row.at)
		}
	}

	values := map[string]any{}
	if slices.Contains(offices, procedure.Place) {
		values[procedure.Place] = procedure.OtherDistrict
	}
	// Give the class only to the district that determines it: the case's place if that is a district, and otherwise the
	// case's own district.
	classes := "classes: [" + run.class + "]\n"
	if run.isBound {
		for _, office := range offices {
			district := districtOfOffice(office)
			if office == procedure.Place {
				c.Load(officeFile(district, "commune") + classes)
				values[office], classes = district, ""
				continue
			}
			c.Load(officeFile(district, "province"))
			bindings = append(bindings, fmt.Sprintf(`%s: ["%s:land"]`, office, district))
		}
	}
	c.Load(officeFile("home", run.level, slices.Concat(run.roles, bindings)...) + classes)
	adoptIn(c, "home", run.table)

	Must(c.T, c.Advance(c.T.Context(), Monday))
	filing := WithInput(engine.Command{Actor: "mai", Input: values}, "application", ScanID)
	opened, err := c.InDistrict("home").OpenCase(c.T.Context(), engine.Opening{Procedure: run.name, Command: filing})
	Must(c.T, err)
	return opened.Case
}

// drive takes a case to its end, and completes each step at the last moment of its time. It returns the case as it was
// before the result was handed over, followed by its child cases.
func (run tableRun) drive(t *testing.T, rows []publishedRow) []view.CaseDetail {
	c := emptyCity(t)
	id := run.open(c, rows)

	at := Monday
	state := "" // consecutive rows at one office are one state, named after the first
	for i, row := range rows {
		if i == 0 || row.at == "" || row.at != rows[i-1].at {
			state = row.name
		}
		if got := c.CaseOf("home", id).State; got != state {
			t.Fatalf("at %s, when the row %s begins, the case is in %s", at, row.name, got)
		}
		at = row.end(at)
		Must(t, c.Advance(t.Context(), at))

		switch {
		case row.waitsFor == "date": // ends by itself
		case row.waitsFor == "applicant":
			moveIn(c, "home", id, row.name, "mai")
		case row.at == "":
			moveIn(c, "home", id, row.name, officerOfRank[row.rank])
		case run.isBound:
			request := c.Row("home", id).OpenStepsRequest().ID
			moveIn(c, districtOfOffice(row.at), request, row.name, officerOfRank[row.rank])
		case rows[i+1].at != row.at: // the desk records all rows of the office with one transition, after the last
			moveIn(c, "home", id, state, "mai")
		}
		Must(t, c.RunOnce(t.Context()))
	}
	c.CheckAudit()

	doc := c.CaseOf("home", id)
	if hasRequests := len(doc.Children) > 0; doc.State != "collect" || hasRequests != run.isBound {
		t.Fatalf("after the last row the case is in %s, with %d requests", doc.State, len(doc.Children))
	}
	all := []view.CaseDetail{doc}
	for _, request := range doc.Children {
		all = append(all, c.CaseOf(request.District, request.ID))
	}

	moveIn(c, "home", id, "give_result", "mai")
	if state := c.CaseOf("home", id).State; state != "done" {
		t.Fatalf("after the hand-over the case is in %s", state)
	}
	return all
}

// forEachTableRun calls check for each table, in each class, with the other offices bound and unbound.
func forEachTableRun(t *testing.T, tables []tableRun, check func(t *testing.T, run tableRun, rows []publishedRow)) {
	for _, run := range tables {
		for _, class := range []string{"", "remote"} {
			for _, isBound := range []bool{true, false} {
				run.class = class
				run.isBound = isBound
				t.Run(fmt.Sprintf("%s/class=%s/bound=%t", run.name, class, isBound), func(t *testing.T) {
					check(t, run, publishedRows(t, run.table, class))
				})
			}
		}
	}
}

func TestNobodyIsBlamedIfEveryStepKeepsItsTimeBudget(t *testing.T) {
	forEachTableRun(t, inventedTables(), checkNobodyIsBlamed)
}

func TestSampleNobodyIsBlamedIfEveryStepKeepsItsTimeBudget(t *testing.T) {
	forEachTableRun(t, sampleTables(t), checkNobodyIsBlamed)
}

// checkNobodyIsBlamed lets every step take its whole time, and expects no finding and no lateness.
func checkNobodyIsBlamed(t *testing.T, run tableRun, rows []publishedRow) {
	for _, doc := range run.drive(t, rows) {
		for _, found := range doc.Findings {
			t.Errorf("%s has the finding %s: %s", doc.Number, found.Indicator, found.Message)
		}
		if doc.Breakdown.LateSeconds > 0 || len(doc.Breakdown.Shares) > 0 {
			t.Errorf("%s is late: %q", doc.Number, doc.Breakdown.Notes)
		}
	}
}

func TestOnlyOfficeThatOverrunsItsStepIsChargedWithDelay(t *testing.T) {
	forEachTableRun(t, inventedTables(), checkOnlySlowOfficeHasShare)
}

func TestSampleOnlyOfficeThatOverrunsItsStepIsChargedWithDelay(t *testing.T) {
	forEachTableRun(t, sampleTables(t), checkOnlySlowOfficeHasShare)
}

// checkOnlySlowOfficeHasShare lets the first step at another office take five days too long, while all other steps stay
// within their time. That office must get the only share of the lateness.
func checkOnlySlowOfficeHasShare(t *testing.T, run tableRun, rows []publishedRow) {
	slow := &rows[slices.IndexFunc(rows, func(row publishedRow) bool { return row.at != "" })]
	slow.days += 5

	breakdown := run.drive(t, rows)[0].Breakdown
	if len(breakdown.Shares) != 1 {
		t.Fatalf("%d shares: %q", len(breakdown.Shares), breakdown.Notes)
	}
	share := breakdown.Shares[0]
	isOffices := share.Party.Agency != nil
	if run.isBound {
		isOffices = Deref(share.Party.District) == districtOfOffice(slow.at)
	}
	if !isOffices || share.Seconds != 5*8*60*60 {
		t.Errorf("%s has a share of %d seconds: %q", share.Party.Title, share.Seconds, breakdown.Notes)
	}
}
