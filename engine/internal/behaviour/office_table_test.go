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
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// landTables are two tables of a province's decision on land, with the level of the district that runs each.
var landTables = []struct{ name, level string }{{"revoke-certificate", "commune"}, {"lost-certificate", "province"}}

// readLandTable returns the text of one of landTables. It skips the test if the file is absent.
func readLandTable(t *testing.T, name string) string {
	text, err := os.ReadFile(testenv.Shared(t, "domain/faults/0.3.0/across/"+name+"/"+name+".yaml"))
	Must(t, err)
	return string(text)
}

// publishedRow is a row of a table, with its time in one column.
type publishedRow struct {
	name     string  // of the step, and of its onward move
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

// end returns when a row ends if it begins at start and takes its whole time, by the calendar "weekdays".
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

// districtOfOffice returns the id of the district that an office is, if it is bound.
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
	// Only the district whose classes count has any: the place if it is a district, and otherwise the case's own.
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

// drive takes a case to its result, with each row ended at the last instant of its time. It returns the case, followed
// by its requests.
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
		case rows[i+1].at != row.at: // the desk records the office's rows with one move, after the last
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
	return all
}

// forEachTableRun calls test for both land tables, in each class, with the other offices bound and unbound.
func forEachTableRun(t *testing.T, test func(t *testing.T, run tableRun, rows []publishedRow)) {
	tables := landTables
	if !testenv.Full {
		tables = tables[:1]
	}

	for _, table := range tables {
		text := readLandTable(t, table.name)
		for _, class := range []string{"", "remote"} {
			for _, isBound := range []bool{true, false} {
				t.Run(fmt.Sprintf("%s/class=%s/bound=%t", table.name, class, isBound), func(t *testing.T) {
					run := tableRun{name: table.name, level: table.level, table: text, class: class, isBound: isBound}
					test(t, run, publishedRows(t, text, class))
				})
			}
		}
	}
}

func TestNobodyWhoKeepsTheirRowOfALandTableIsBlamed(t *testing.T) {
	forEachTableRun(t, func(t *testing.T, run tableRun, rows []publishedRow) {
		for _, doc := range run.drive(t, rows) {
			for _, found := range doc.Findings {
				t.Errorf("%s has the finding %s: %s", doc.Number, found.Indicator, found.Message)
			}
			if doc.Account.LateSeconds > 0 || len(doc.Account.Shares) > 0 {
				t.Errorf("%s is late: %q", doc.Number, doc.Account.Notes)
			}
		}
	})
}

// The first row at another office takes five days too long, and everybody else keeps their row.
func TestOnlyTheOfficeThatOverrunsItsRowOfALandTableHasAShare(t *testing.T) {
	forEachTableRun(t, func(t *testing.T, run tableRun, rows []publishedRow) {
		slow := &rows[slices.IndexFunc(rows, func(row publishedRow) bool { return row.at != "" })]
		slow.days += 5

		account := run.drive(t, rows)[0].Account
		if len(account.Shares) != 1 {
			t.Fatalf("%d shares: %q", len(account.Shares), account.Notes)
		}
		share := account.Shares[0]
		isOffices := share.Party.Agency != nil
		if run.isBound {
			isOffices = Deref(share.Party.District) == districtOfOffice(slow.at)
		}
		if !isOffices || share.Seconds != 5*8*60*60 {
			t.Errorf("%s has a share of %d seconds: %q", share.Party.Title, share.Seconds, account.Notes)
		}
	})
}
