package annex

import "testing"

func TestColumnKindIsInferredFromMajorityOfCells(t *testing.T) {
	const twoTimes = title + "TT;Việc;Ai;Thời gian;Thời gian khác\n"
	checkAnnexes(t, map[string][]string{
		"plain": {plain, plainly},
		"another order, and unknown words": {
			title + "Thời hạn;Ai;Mục;Việc\n0,5 ngày;Một cửa;Bước 1;Nhận\n2,5 ngày;Chủ tịch;Bước 2;Ký\n03 ngày làm việc;;Tổng cộng;\n",
			plainly,
		},
		"numbered columns": {title + head + "(1);(2);(3);(4)\n" + one + two + total, plainly},
		"labels before the duties": {
			title + "Việc;Ai;Thời gian\nBước 1: Nhận;Một cửa;0,5 ngày\nBước 2: Ký;Chủ tịch;2,5 ngày\nTổng;;03 ngày làm việc\n",
			plainly,
		},
		"the unit in the heading": {
			title + "TT;Việc;Ai;Thời gian (ngày làm việc)\n1;Nhận;Một cửa;1\n2;Ký;Chủ tịch;2\n;Tổng;;03\n",
			begin + "one_stop(1 ngày lv) *signer(2 ngày lv)",
		},
		"the person and the office apart": {
			title + "TT;Việc;Ai;Ở đâu;Thời gian\n1;Xét;Chuyên viên;Phòng Kinh tế;1\n2;Ký;Chủ tịch;UBND xã;2\nTổng;;;;03 ngày làm việc\n",
			begin + "officer@kinh_te(1 ngày) *signer(2 ngày)",
		},
		"longer times are for a class": {
			twoTimes + "1;Nhận;Một cửa;1;1\n2;Ký;Chủ tịch;2;4\nTổng;;;03 ngày làm việc;5\n",
			"1 Cấp phép, 03 ngày lv, remote 5 ngày lv: one_stop(1 ngày) *signer(2 ngày)", "column[2]",
		},
		"a total of 0 is no other limit": {
			twoTimes + "1;Nhận;Một cửa;1;0\n2;Ký;Chủ tịch;2;0\nTổng;;;03 ngày làm việc;0\n",
			begin + "one_stop(1 ngày) *signer(2 ngày)", "column[2]",
		},
		"shorter times replace the first": {
			twoTimes + "1;Nhận;Một cửa;1;1\n2;Ký;Chủ tịch;4;2\nTổng;;;05 ngày làm việc;03 ngày làm việc\n",
			begin + "one_stop(1 ngày) *signer(2 ngày)", "column[2]",
		},
		"no heading": {title + one + two + total, "left out: 1"},
	})
}

func TestTableRowsBecomeSequentialStepsAndLongestOfAlternativeRowsSetsTimeLimit(t *testing.T) {
	const (
		ifNew = "B2;Trường hợp mới: xét;Chuyên viên;2 ngày\n"
		signs = "B3;Ký;Chủ tịch;0,5 ngày\n" + total
	)
	checkAnnexes(t, map[string][]string{
		"a duty that begins like a total": {
			title + head + "1;Tổng hợp ý kiến;Chuyên viên;0,5 ngày\n" + two + total,
			begin + "officer(0,5 ngày) *signer(2,5 ngày)",
		},
		"the longest alternative counts": {
			title + head + one + ";Trường hợp cũ: tra sổ;Chuyên viên;1 ngày\n" + ifNew + signs,
			begin + "one_stop(0,5 ngày) officer(2 ngày) *signer(0,5 ngày)",
		},
		"steps with one condition follow each other": {
			title + head + ifNew + ";Trường hợp mới: soạn;Chuyên viên;0,5 ngày\n" + signs,
			begin + "officer(2 ngày) officer(0,5 ngày) *signer(0,5 ngày)",
		},
		"alternatives of different people need a branch": {
			title + head + one + ifNew + ";Trường hợp cũ: duyệt;Trưởng phòng;1 ngày\n" + signs,
			"left out: 1",
		},
		"an empty time shares the one above": {
			title + head + "B1;Xét;Chuyên viên;3 ngày\nB2;Ký;Chủ tịch;\nB3;Trả kết quả;Một cửa;\n" + total,
			begin + "officer(3 ngày) *signer(as buoc_xet) collect",
		},
		"no time at all": {title + head + "B1;Nhận;Một cửa;Không quy định\n", "left out: 1"},
	})
}

func TestProcedureTitlesAreDetectedInRowsBeforeFirstStep(t *testing.T) {
	const steps = ": one_stop(0,5 ngày) *signer(2,5 ngày)"
	checkAnnexes(t, map[string][]string{
		"cases above their tables": {
			title + "a) Cấp mới\n" + head + one + two + total + "b) Cấp lại\n" + head + one + two + total,
			"2 Cấp phép. Cấp mới, 03 ngày lv" + steps, "7 Cấp phép. Cấp lại, 03 ngày lv" + steps,
		},
		"cases inside one table": {
			head + "1;Cấp phép;;3 ngày\n1.1;Cấp mới;;\n" + one + two + "2;Gia hạn;;3 ngày\n" + one + two,
			"3 Cấp phép. Cấp mới, 3 ngày" + steps, "6 Gia hạn, 3 ngày" + steps,
		},
		"without a number, under capitals": {
			"PHỤ LỤC\nCấp phép\nThời hạn: 03 ngày làm việc\n" + head + one + two,
			"2 Cấp phép, 03 ngày lv" + steps,
		},
		"two procedures under one heading": {
			plain + "2. Cấp lại\n" + one + two + total,
			plainly, "6 Cấp lại, 03 ngày lv" + steps,
		},
		"a heading on a new page": {title + head + one + "12\n" + head + two + total, plainly},
		"a title without steps":   {"9. Gia hạn\n" + plain, "2 Cấp phép, 03 ngày lv" + steps, "left out: 1"},
		"no title":                {head + one + two + total, "2 Thủ tục chưa có tên, 03 ngày lv" + steps, "row[2]"},
	})
}

func TestAmbiguousRowsAreClassifiedSoThatStepTimesAddUpToTotal(t *testing.T) {
	checkAnnexes(t, map[string][]string{
		"a phase is the sum of its steps": {title + head + one + "Tại xã;;;2,5 ngày\n" + two + total, plainly},
		"subtotals":                       {title + head + one + "Cộng;;;0,5 ngày\n" + two + "Cộng;;;2,5 ngày\n" + total, plainly},
		"the amount that adds up is the total": {
			title + "Thời hạn: 5 ngày, giảm còn 03 ngày làm việc\n" + head + one + two,
			plainly,
		},
		"days of 8 hours": {
			title + head + "B1;Ký;Chủ tịch;24 giờ\nTổng;;;3 ngày x 08 giờ = 24 giờ\n",
			"1 Cấp phép, 24 giờ lv: *signer(24 giờ)",
		},
		"a time that is not counted": {
			title + head + one + ";Tính thuế;Cơ quan thuế;5 ngày (không tính)\n" + two + total,
			begin + "one_stop(0,5 ngày) thue/officer(5 ngày) *signer(2,5 ngày)",
		},
		"a timed note becomes a step": {
			title + head + one + ";Đo đạc;;1 ngày\n" + two + "Tổng;;;4 ngày\n",
			"1 Cấp phép, 4 ngày: one_stop(0,5 ngày) officer(1 ngày) *signer(2,5 ngày)", "actor[4]",
		},
		"a step becomes the phase of its sub-steps": {
			title + head + one + "2;Giải quyết;UBND xã;2,5 ngày\n2.1;Xét;Chuyên viên;2 ngày\n2.2;Ký;Chủ tịch;0,5 ngày\n" + total,
			begin + "one_stop(0,5 ngày) officer(2 ngày) *signer(0,5 ngày)",
		},
	})
}

func TestRowsBetweenStepsAreImportedAsWaitsForDateOrApplicant(t *testing.T) {
	const (
		before  = title + head + "B1;Ký thông báo;Chủ tịch;1 ngày\n"
		atDesk  = "Giai đoạn 2;;;2 ngày\nB1;Nhận;Một cửa;1 ngày\nB2;Ký;Chủ tịch;1 ngày\n" + total
		resumed = begin + "signer(1 ngày) applicant one_stop(1 ngày) *signer(1 ngày)"
	)
	checkAnnexes(t, map[string][]string{
		"a posting": {
			before + "Trong 2 ngày phải niêm yết, kéo dài 15 ngày\nB1;Ký;Chủ tịch;2 ngày\n" + total,
			begin + "signer(1 ngày) date(15 ngày) *signer(2 ngày)",
		},
		"a row before a phase at the desk": {before + "Người dân nộp thuế\n" + atDesk, resumed},
		"a phase at the desk alone":        {before + atDesk, resumed},
		"a duration that is no posting": {
			before + ";Chờ phản hồi;;10 ngày\nB2;Ký;Chủ tịch;2 ngày\n" + total,
			begin + "signer(1 ngày) date(10 ngày) *signer(2 ngày)", "wait[4]",
		},
		"the applicant, but not at the desk": {
			before + ";Nộp thuế;;Không tính\nB2;Ký;Chủ tịch;2 ngày\n" + total,
			begin + "signer(1 ngày) applicant *signer(2 ngày)", "wait[4]",
		},
	})
}

func TestReadLimitParsesDurationsAndFlagsUnclearOnes(t *testing.T) {
	const workingDays = days + working
	for _, c := range []struct {
		cell, unit string
		want       limit
	}{
		{"0,5", "", limit{amount: amount{"0,5", days}, counted: 240}},
		{"2 ngày", workingDays, limit{amount: amount{"2", workingDays}, counted: 960}},
		{"nửa ngày", "", limit{amount: amount{"1/2", days}, counted: 240}},
		{"01 ngày 04 giờ", "", limit{amount: amount{"1,5", days}, counted: 720}},
		{"5 ngày (40 giờ)", "", limit{amount: amount{"5", days}, counted: 2400}},
		{"5 ngày (xã đảo 9 ngày)", "", limit{amount: amount{"5", days}, counted: 2400, isUnclear: true}},
		{"3-5 ngày", "", limit{isUnclear: true}},
		{"Trước 15 giờ", "", limit{isUnclear: true}},
		{"Trong ngày, sau 15 giờ thì hôm sau", "", limit{amount: amount{"", "trong ngày, giờ chốt 15:00"}, counted: 480}},
		{"15 ngày (không tính)", "", limit{amount: amount{"15", days}, isUncounted: true}},
		{"3-5 ngày (không tính)", "", limit{isUncounted: true, isUnclear: true}},
		{"Không tính, theo Điều 5", "", limit{isUncounted: true}},
		{"0 ngày", "", limit{}},
		{"Giờ hành chính", "", limit{}},
	} {
		if got := readLimit(c.cell, c.unit); got != c.want {
			t.Errorf("“%s” is %+v, want %+v", c.cell, got, c.want)
		}
	}
}
