package sim

import (
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// counted says how one case must be counted in the figures of the overview.
type counted struct {
	number                string
	isOverdue, isStepLate bool
	remainsLate           bool // the application has no result, and has missed a due date
	hasEarlierCase        bool
}

// countedCases returns the cases of a ward and of the wards that were merged into it.
func countedCases(w *world, ward string, details []view.CaseDetail) (all []counted) {
	for _, c := range details {
		if w.answersFor(c.District).District != ward {
			continue
		}
		all = append(all, counted{
			number: c.Number, isOverdue: c.AnyOverdue, isStepLate: c.IsStepLate(),
			remainsLate:    c.Result.Missed && c.Resolved == nil && c.Ended == nil && !isReissuedInTime(&c),
			hasEarlierCase: len(c.EarlierCases) > 0,
		})
	}
	return all
}

// isReissuedInTime reports whether c still counts by its first result, because no due date has passed since its reissue.
func isReissuedInTime(c *view.CaseDetail) bool {
	first := slices.IndexFunc(c.History, func(e view.Entry) bool { return e.Event == "reissue" && !e.IsUndone })
	return first >= 0 && !slices.ContainsFunc(c.History[first:], func(e view.Entry) bool {
		return e.Kind == view.EntryExpired && e.Deadline.Timer != "visit"
	})
}

// selects reports whether the case counts in the figure whose link has the query q.
func (c *counted) selects(q url.Values) bool {
	if q.Has("result_overdue") || q.Has("step_late") {
		return c.isOverdue && c.isStepLate == q.Has("step_late")
	}
	return c.isOverdue
}

var (
	figureLink = regexp.MustCompile(`<a href="/cases\?([^"]*)"[^>]*>[^<\d]*(\d+)`)
	caseLink   = regexp.MustCompile(`<p class="row-case">\s*<a href="/cases/([^"]+)"`)
)

// checkOverview compares the overview of each ward, in the API, on its page and in its workbook, with the cases.
func checkOverview(w *world, details []view.CaseDetail) {
	for _, ward := range []string{wardA, wardB} {
		if w.answersFor(ward).District != ward {
			continue
		}
		cases := countedCases(w, ward, details)
		if len(cases) == 0 {
			continue
		}
		behind := func(query string) (numbers []string) {
			q, _ := url.ParseQuery(query)
			for _, c := range cases {
				if c.selects(q) {
					numbers = append(numbers, c.number)
				}
			}
			slices.Sort(numbers)
			return numbers
		}
		doc := decode[report.City](w, w.call(cityAuditor, http.MethodGet, "/overview?district="+ward, nil))
		sum := doc.Total()
		if want := behind(""); sum.AnyOverdue != len(want) {
			w.fail("the overview's figure is not a count of its cases: overdue is %d, for %q", sum.AnyOverdue, want)
		}
		for _, row := range decode[report.City](w, w.call(cityAuditor, http.MethodGet, "/overview", nil)).Districts {
			if row.District == ward && (row.Counts != sum.Counts || row.ResultOverdue != len(behind("result_overdue"))) {
				w.fail("the overview's figure is not a count of its cases: the city has %+v, the ward %+v", row, sum)
			}
		}
		checkOverviewPage(w, ward, behind)
		checkWorkbook(w, ward, sum, cases)
	}
}

// checkOverviewPage follows the link of each figure on a ward's page. A figure that [counted] does not model is
// compared only with the list that its link opens.
func checkOverviewPage(w *world, ward string, behind func(query string) []string) {
	page := w.get(cityAuditor, "/city?district="+ward).Body.String()
	for _, link := range figureLink.FindAllStringSubmatch(page, -1) {
		query := html.UnescapeString(link[1])
		var listed []string
		for _, row := range caseLink.FindAllStringSubmatch(w.get(cityAuditor, "/cases?"+query).Body.String(), -1) {
			number, _ := url.PathUnescape(row[1])
			listed = append(listed, number)
		}
		slices.Sort(listed)
		isCounted := !regexp.MustCompile(`\b(on_time_in|postponed_in|overrun_in|passed_in|missed_in|received_in|found_in|looping|pending|pending_after)=`).MatchString(query)
		if link[2] != strconv.Itoa(len(listed)) || isCounted && !slices.Equal(listed, behind(query)) {
			w.fail("a figure of the overview's page is not a count of its cases: %s is %s and opens %q, for %q", query, link[2], listed, behind(query))
		}
	}
}

// checkOverdueMarks compares the cases with the rows that a workbook marks as pending and overdue.
func checkOverdueMarks(w *world, rows []map[string]string, cases []counted) {
	marks := map[string]bool{}
	for _, row := range rows {
		marks[row["Number"]] = row["Pending: overdue"] == "1"
	}
	for _, c := range cases {
		isMarked, hasRow := marks[c.number]
		if !hasRow && c.hasEarlierCase { // after a late transfer, only the sender counts the application
			continue
		}
		if isMarked != c.remainsLate {
			w.fail("the workbook marks other cases: %s is marked overdue: %t, want %t", c.number, isMarked, c.remainsLate)
		}
	}
}

// checkWorkbook compares the rows of a ward's workbook with the cases, its totals with the overview, and its periodic
// report with its rows.
func checkWorkbook(w *world, ward string, sum report.DistrictCount, all []counted) {
	book, err := excelize.OpenReader(w.get(cityAuditor, "/city/excel?district="+ward).Body)
	w.check(err)
	defer book.Close()
	sheet := func(name string) (rows []map[string]string) {
		cells, err := book.GetRows(name)
		w.check(err)
		for _, line := range cells[1:] {
			row := map[string]string{}
			for i, cell := range line {
				row[cells[0][i]], row[""] = cell, line[0]
			}
			rows = append(rows, row)
		}
		return rows
	}
	cases := sheet("Cases")
	checkOverdueMarks(w, cases, all)
	marked := func(column string, keep func(row map[string]string) bool) (numbers []string) {
		for _, row := range cases {
			if row[column] == "1" && keep(row) {
				numbers = append(numbers, row["Number"])
			}
		}
		slices.Sort(numbers)
		return numbers
	}
	for column, want := range map[string]int{"On time": sum.OnTime, "Late": sum.Missed, "Overdue now": sum.ResultOverdue} {
		if got := sheet("Totals")[0][column]; got != strconv.Itoa(want) {
			w.fail("a total of the workbook is not a count of its cases: %q is %s, for %d", column, got, want)
		}
	}
	field := ""
	for i, line := range sheet("Periodic report") {
		if line["Field"] != "" {
			field = strings.TrimPrefix(line["Field"], "No field given")
		}
		n := map[string]int{}
		for _, column := range slices.Sorted(maps.Keys(line)) {
			if column == "" || column == "Field" || column == "Procedure" {
				continue
			}
			n[column] = len(marked(column, func(row map[string]string) bool {
				return i == 0 || row["Field"] == field && (line["Procedure"] == "" || row["Procedure"] == line["Procedure"])
			}))
			if line[column] != strconv.Itoa(n[column]) {
				w.fail("a figure of the periodic report is not a count of its rows: %q is %d in %v", column, n[column], line)
			}
		}
		if n["Received: total"] != n["Resolved: total"]+n["Pending: total"]+n["Ended otherwise"] {
			w.fail("the periodic report does not balance: %v", line)
		}
	}
}
