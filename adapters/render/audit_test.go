package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestAuditTextShowsOverdueWorkOfDistrictWithNoCasesOfItsOwn(t *testing.T) {
	text := auditText(auditview.Audit{Figures: []auditview.AuditFigures{{District: "department", Overdue: 1}}}, i18n.EN)
	const want = "0 cases, 0 pending or awaiting collection; 0 of 0 on time. " +
		"Including requests and internal tasks: 1 overdue or step late and 0 in a loop"
	if !strings.Contains(text, want) {
		t.Errorf("%q is not in\n%s", want, text)
	}
}

func TestFailedOrPartialAuditSaysSoFirst(t *testing.T) {
	for want, audit := range map[string]auditview.Audit{
		"Audit of ward": {},
		"MISMATCH":      {FirstDiscrepancy: &auditview.Discrepancy{}, IsUnverified: true},
		"INCOMPLETE":    {MissingAttachments: 1},
		"LOST":          {Losses: []auditview.Loss{{Districts: []string{"ward"}}}},
		"PARTIAL":       {Entries: 1, Checkpoints: &auditview.CheckpointCover{Count: 1, Absent: []string{"hill"}}},
	} {
		audit.Figures = []auditview.AuditFigures{{District: "ward"}}
		audit, _ = audit.Accept()
		for _, text := range []string{Text(audit, i18n.EN), AuditSummary{Audit: audit}.Text(i18n.EN)} {
			if !strings.HasPrefix(text, want) {
				t.Errorf("the text does not begin with %q:\n%s", want, text)
			}
		}
	}
}

func TestAuditNamesAbsentDistrictThatAloneHasCheckpoints(t *testing.T) {
	audit, _ := auditview.Audit{
		Entries: 1, Figures: []auditview.AuditFigures{{District: "ward"}},
		Checkpoints: &auditview.CheckpointCover{Absent: []string{"hill"}, Uncheckpointed: []string{"ward"}},
	}.Accept()
	for _, text := range []string{Text(audit, i18n.EN), AuditSummary{Audit: audit}.Text(i18n.EN)} {
		if !strings.HasPrefix(text, "PARTIAL: this copy lacks the districts hill") {
			t.Errorf("the text does not begin with the absent district:\n%s", text)
		}
		if strings.Contains(text, "unchanged since") || strings.Contains(text, "first received") {
			t.Errorf("the text claims that a checkpoint confirms the copy:\n%s", text)
		}
	}
}

func TestAuditDocumentHasOneLinePerCaseAndKeepsFindingsWithoutRows(t *testing.T) {
	what := i18n.Verbatim("it")
	audit := auditview.Audit{Findings: []auditview.AuditFinding{
		{Check: auditview.CheckOriginalDue, Count: 3, Cases: []string{"a", "b"}, Rows: []auditview.AuditRow{
			{Case: "a", What: what, LimitUsed: new(50)}, {Case: "b", What: what, LimitUsed: new(10)},
		}},
		{Check: auditview.CheckRefiling, Rows: []auditview.AuditRow{{Case: "b", What: what, Earlier: "c", LimitUsed: new(90)}}},
		{Check: auditview.CheckRefiling, Cases: []string{"d"}, Message: i18n.Verbatim("stored earlier (d)")},
	}}

	tables := NewAuditDocument(&audit, "", i18n.EN).Districts[0].Explain
	if len(tables) != 3 || tables[0].Caption != "Stored earlier (d)." || !strings.Contains(tables[2].Caption, "not listed: 1") {
		t.Fatalf("want the stored message, the ranked cases and one confidential case, got %+v", tables)
	}
	if lines := tables[1].Lines; len(lines) != 2 || lines[0].Case != "b" || len(lines[0].Actions) != 2 {
		t.Errorf("want b with two actions, and then a, got %+v", lines)
	}
}

func TestAuditHeadingDoesNotCountCasesThatAreOnlyExamples(t *testing.T) {
	for count, want := range map[int64]string{5: "Needs an explanation: 5 cases", 88: "Needs an explanation"} {
		found := auditview.AuditFinding{Count: count, Cases: []string{"a", "b", "c", "d", "e"}}
		for _, number := range found.Cases {
			found.Rows = append(found.Rows, auditview.AuditRow{Case: number})
		}
		audit := auditview.Audit{Findings: []auditview.AuditFinding{found}}
		if got := NewAuditDocument(&audit, "", i18n.EN).Districts[0].Heading; got != want {
			t.Errorf("with a count of %d, the heading is %q, want %q", count, got, want)
		}
	}
}

func TestAuditSummaryShortensMessageOnlyBetweenClauses(t *testing.T) {
	message := i18n.Verbatim(strings.Repeat("word ", 30) + "; time added: 9 h 43 min; more")
	audit := auditview.Audit{Findings: []auditview.AuditFinding{{Message: message}}}
	if text := (AuditSummary{Audit: audit}).Text(i18n.EN); !strings.Contains(text, "time added: 9 h 43 min; …") {
		t.Errorf("the figure is cut off:\n%s", text)
	}
}

func TestAuditSummarySortsDistrictsWithMostProblemsFirst(t *testing.T) {
	audit := auditview.Audit{Figures: make([]auditview.AuditFigures, 6), Passed: auditview.Passed{BuckPassing: 3, Explained: 1}}
	audit.Entries = 1
	audit.Figures = append(audit.Figures,
		auditview.AuditFigures{District: "slow", OriginalDues: map[casefile.OriginalDueStatus]int64{casefile.OriginalDueLate: 1}},
		auditview.AuditFigures{District: "passer", BuckPassing: 2, Explained: 1})

	text := AuditSummary{Audit: audit}.Text(i18n.EN)
	for _, want := range []string{
		"Possible buck-passing passer 0 0 0 0 0 2 (1 more explained) slow 0 0 0 1 0 0",
		"in all 0 0 0 1 0 3 (1 more explained)",
	} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
}

func TestTheSummaryOfAnAuditFitsOnOneScreen(t *testing.T) {
	audit := auditview.Audit{Entries: 1, Passed: auditview.Passed{BuckPassing: 30}}
	rows := []auditview.AuditRow{{Case: "a"}, {Case: "g"}}
	for i := range int64(30) {
		name := fmt.Sprint("w", i)
		promises := map[casefile.OriginalDueStatus]int64{casefile.OriginalDueKept: 2, casefile.OriginalDueUnconfirmed: i + 1}
		audit.Figures = append(audit.Figures, auditview.AuditFigures{District: name, OriginalDues: promises, BuckPassing: 1})
		audit.Findings = append(audit.Findings,
			auditview.AuditFinding{Check: auditview.Check(fmt.Sprint("check", i%20)), District: name, Message: i18n.Verbatim("it")},
			auditview.AuditFinding{Check: auditview.CheckOriginalDue, District: name, Count: i + 1, Rows: rows})
	}

	text := AuditSummary{Audit: audit, DetailsOption: "--details"}.Text(i18n.EN)
	if lines := strings.Count(text, "\n"); lines != 24 {
		t.Errorf("%d lines:\n%s", lines, text)
	}
	for _, want := range []string{
		"Was the original due date met? Met No, for a confirmed reason Unconfirmed Late Not yet due",
		"Possible buck-passing w29 2 0 30 0 0 1",
		"w25 2 0 26 0 0 1 25 other districts 50 0 325 0 0 25 in all 60 0 465 0 0 30",
		"list): 465 cases are on time according to the office's own record, " +
			"but nobody else has confirmed that record (a, …) w0: it; and 1 more",
		"and 11 other kinds of action",
	} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
	if details := Text(audit, i18n.EN); !strings.Contains(details, "\nw0 ") || !strings.Contains(details, " g ") {
		t.Errorf("the details lack a district or a case:\n%s", details)
	}

	audit.Figures = audit.Figures[:6]
	if text := (AuditSummary{Audit: audit}).Text(i18n.EN); strings.Count(text, "\nw") != 6 {
		t.Errorf("one of six districts is missing:\n%s", text)
	}
}

func TestAuditSummaryExplainsWhyFindingCountsMoreUnconfirmedOnTimeCasesThanTable(t *testing.T) {
	promises := map[casefile.OriginalDueStatus]int64{casefile.OriginalDueUnconfirmed: 18}
	audit := auditview.Audit{
		Figures:  []auditview.AuditFigures{{District: "ward", OriginalDues: promises}},
		Findings: []auditview.AuditFinding{{Check: auditview.CheckOriginalDue, Count: 23}},
	}

	const want = "23 cases are on time according to the office's own record, but nobody else has confirmed that record; " +
		"the table counts only 18, because the others are voided, confidential or counted with"
	if text := (AuditSummary{Audit: audit}).Text(i18n.EN); !strings.Contains(text, want) {
		t.Errorf("%q is not in\n%s", want, text)
	}
}
