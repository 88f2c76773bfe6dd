package annex

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// rowAt returns the first worksheet row for the given line of the annex, skipping rows of KindActor.
func rowAt(t *testing.T, report *Report, line int) *Row {
	t.Helper()
	i := slices.IndexFunc(report.Worksheet.Rows, func(r Row) bool { return r.Line == line && r.Kind != KindActor })
	if i < 0 {
		t.Fatalf("no row has line %d", line)
	}
	return &report.Worksheet.Rows[i]
}

// reimported saves the worksheet of a report, with any changes that the test has made, and imports that file.
func reimported(t *testing.T, report *Report) *Report {
	t.Helper()
	file, err := report.Worksheet.File("w.csv", i18n.EN)
	must(t, err)
	return imported(t, string(file))
}

func TestWorksheetErrorNamesInvalidCell(t *testing.T) {
	for want, rows := range map[string]string{
		"A2": "ba,,step",
		"C2": ",,bước đi",
		"D2": ",,actor,Sở Y tế",
		"E2": ",,step,,boss",
		"E3": ",,note,,date\n,,wait,,signer",
		"F3": ",,step,,,x\n,,step,,,x",
		"F4": ",,step,,,x\n,,step\n,,alternative,,,x",
		"F5": ",,step,,,x\n,,alternative,,,x\n,,wait\n,,step,,,x",
		"H2": ",,step,,,,,yes",
		"J2": ",,columns,,,,,,,when",
		"K2": ",,columns,,,,,,,time,time:Vùng sâu",
		"L2": ",,columns,,,,,,,time,duty,time",
	} {
		records := [][]string{markColumns}
		for row := range strings.SplitSeq(rows, "\n") {
			records = append(records, strings.Split(row, ","))
		}

		_, err := ParseWorksheet(records)
		if err == nil || !strings.Contains(err.Error(), "cell "+want) {
			t.Errorf("%q: got %v, want cell %s", rows, err, want)
		}
	}
}

func TestWrongTotalAmbiguousTimeLimitOrUnknownActorInTableRaisesQuestion(t *testing.T) {
	const unknown = title + head + "B1;Đếm;Đầu mối;0,5 ngày\n" + two + total
	checkAnnexes(t, map[string][]string{
		"a sum that differs": {title + head + two + total, begin + "*signer(2,5 ngày)", "sum[4]"},
		"no total":           {title + head + two, "1 Cấp phép, : *signer(2,5 ngày)", "sum[1]"},
		"a total with two limits": {
			title + head + one + two + "Tổng;;;03 ngày làm việc (vùng sâu 9 ngày)\n",
			plainly, "time[5]",
		},
		"a class without a total": {
			title + "TT;Việc;Ai;Thời gian;Thời gian ở đảo\n1;Ký;Chủ tịch;3;5\n" + total,
			"1 Cấp phép, 03 ngày lv, remote : *signer(3 ngày)", "column[2]", "sum[4]",
		},
		"a note in two paragraphs": {title + head + one + "Lưu ý\nHồ sơ giấy\n" + two + total, plainly, "row[4]"},
		"equal words are one question": {
			title + head + one + "Lưu ý\n" + two + total + title + head + one + "Lưu ý\n" + two + total,
			plainly, "7" + plainly[1:], "row[4 10]",
		},
		"a wait with two limits": {
			title + head + one + ";Niêm yết;;15 ngày hoặc 30 ngày\n" + two + total,
			begin + "one_stop(0,5 ngày) date(15 ngày) *signer(2,5 ngày)", "time[4]",
		},
		"an unknown actor": {unknown, begin + "dau_moi/officer(0,5 ngày) *signer(2,5 ngày)", "actor[3]"},
	})

	t.Run("to correct an actor answers its question", func(t *testing.T) {
		report := imported(t, unknown)
		report.Worksheet.Rows[0].At = ""
		check(t, reimported(t, report), begin+"officer(0,5 ngày) *signer(2,5 ngày)")
	})
}

func TestReimportKeepsManuallySetRowKindsAndInfersTheRest(t *testing.T) {
	t.Run("a heading that the guess has missed", func(t *testing.T) {
		report := imported(t, title+"TT;Việc;Ai;Bao lâu\n"+one+two+total)
		rowAt(t, report, 2).Kind = KindHeading
		check(t, reimported(t, report), plainly)
	})

	t.Run("an emptied kind and decision", func(t *testing.T) {
		report := imported(t, plain)
		rowAt(t, report, 4).Kind = ""
		rowAt(t, report, 4).Decides = false
		check(t, reimported(t, report), plainly)
	})

	t.Run("a step that was made a note", func(t *testing.T) {
		report := imported(t, plain)
		rowAt(t, report, 3).Kind = KindNote
		check(t, reimported(t, report), begin+"*signer(2,5 ngày)", "sum[5]")
	})

	t.Run("a heading that was made a note", func(t *testing.T) {
		report := imported(t, plain)
		rowAt(t, report, 2).Kind = KindNote
		check(t, reimported(t, report), "left out: 1")
	})

	t.Run("a removed wait", func(t *testing.T) {
		report := imported(t, title+head+"B1;Xét;Chuyên viên;1 ngày\nĐợt 2\n"+one+two+"Tổng;;;4 ngày\n")
		report.Worksheet.Rows = slices.DeleteFunc(report.Worksheet.Rows, func(r Row) bool { return r.Kind == KindWait })
		check(t, reimported(t, report), "1 Cấp phép, 4 ngày: officer(1 ngày) one_stop(0,5 ngày) *signer(2,5 ngày)")
	})

	t.Run("an emptied kind of a row that waits for the applicant", func(t *testing.T) {
		report := imported(t, plain)
		rowAt(t, report, 3).Kind = ""
		rowAt(t, report, 3).Owner = "applicant"
		if got := rowAt(t, reimported(t, report), 3).Kind; got != KindWait {
			t.Errorf("the row became a %s, want a wait", got)
		}
	})

	t.Run("an earlier check does not accept a new decision", func(t *testing.T) {
		report := imported(t, plain)
		rowAt(t, report, 3).IsChecked = true
		rowAt(t, report, 4).Kind = KindNote
		check(t, reimported(t, report), begin+"*one_stop(0,5 ngày)", "decides[3]", "sum[5]")
	})
}

func TestWorksheetRowKeyChangesWithStepDurationButNotWithStepNumber(t *testing.T) {
	keyOfStep := func(step string) string { return rowAt(t, imported(t, title+head+step+total), 3).Key }

	key := keyOfStep("B2;Ký;Chủ tịch;0,5 ngày\n")
	if keyOfStep("B7;KÝ.;Chủ tịch;0,5 ngày\n") != key {
		t.Error("another number changes the key")
	}
	if keyOfStep("B2;Ký;Chủ tịch;05 ngày\n") == key {
		t.Error("5 days have the key of half a day")
	}
}

func TestDocumentNamedInWorksheetRowIsIssuedByGeneratedStep(t *testing.T) {
	report := imported(t, annexOf("Ký thu hồi;Chủ tịch;1", "Ký cấp lại;Chủ tịch;2")+total)
	rowAt(t, report, 3).Issues = "Quyết định thu hồi"

	file := string(reimported(t, report).Procedures[0].Text)
	for _, want := range []string{`  quyet_dinh_thu_hoi: "Quyết định thu hồi"`, "    issues: quyet_dinh_thu_hoi"} {
		if !strings.Contains(file, want+"\n") {
			t.Errorf("the file lacks %q:\n%s", want, file)
		}
	}
}

func TestDocumentNamedInAlternativeRowIsIssuedByPrecedingStep(t *testing.T) {
	report := imported(t, annexOf("Ký thu hồi;Chủ tịch;1", "Ký hủy;Chủ tịch;1", "Ký cấp lại;Chủ tịch;2")+total)
	rowAt(t, report, 4).Kind = KindAlternative
	rowAt(t, report, 4).Issues = "Quyết định hủy"

	if got := reimported(t, report).Procedures[0].Steps[0].Issues; got != "quyet_dinh_huy" {
		t.Errorf("the step issues %q", got)
	}
}

func TestRemoteAreaTimeLimitIsImportedForPostingStepAndDeliveryRows(t *testing.T) {
	const above = title + "TT;Việc;Ai;Thời gian;Thời gian ở đảo\n" +
		"B1;Tiếp nhận;Bộ phận Một cửa;1;1\nB2;Xét;Chuyên viên;1;2\n"
	for name, c := range map[string]struct{ rows, want string }{
		"a posting": {
			";Niêm yết;;15 ngày;30 ngày\nB3;Ký;Chủ tịch;1;1\nTổng;;;3;4\n",
			"30 ngày",
		},
		"a step without an ordinary time": {
			"B3;Đi thực địa;Trưởng phòng;;6\nB4;Ký;Chủ tịch;1;1\nTổng;;;3;10\n",
			"6 ngày",
		},
		"a hand-over without an ordinary time": {
			"B3;Ký;Chủ tịch;1;1\nB4;Trả;Bộ phận Một cửa;;6\nTổng;;;3;10\n",
			"6 ngày",
		},
	} {
		t.Run(name, func(t *testing.T) {
			report := imported(t, above+c.rows)
			if len(report.Procedures) != 1 {
				t.Fatalf("imported %d procedures, want 1; left out: %v", len(report.Procedures), report.LeftOut)
			}
			if file := string(report.Procedures[0].Text); !strings.Contains(file, "      remote: "+quote(c.want)) {
				t.Errorf("the file lacks the limit %s:\n%s", c.want, file)
			}
		})
	}
}
