package source

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// imported is a file as the import builds it.
const imported = `language: 1
procedure: bees
version: 1
title: Xác nhận đàn ong
legal: {decision: 15/QĐ-UBND}
follows: one-stop-3
within: 7 ngày làm việc
steps:
  b1: {owner: one_stop, written: Một cửa, within: 1 ngày, duty: Nhận đơn}
  b2: {owner: officer, written: Công chức, within: 4 ngày, duty: Đếm thùng}
  b3: {owner: head, written: Trưởng phòng, within: 1 ngày, duty: Soát giấy}
  b4: {owner: signer, written: Chủ tịch, within: 1 ngày, duty: Ký giấy, decides: true}
annex: |
  line,key,kind
  ,k1,"step: # one"
  #,k2,total
`

const importedRows = "line,key,kind\n,k1,\"step: # one\"\n#,k2,total"

// edited applies pairs of an old and a new text to a file.
func edited(t *testing.T, file string, edits ...string) string {
	t.Helper()
	for edit := range slices.Chunk(edits, 2) {
		if !strings.Contains(file, edit[0]) {
			t.Fatalf("no %q in\n%s", edit[0], file)
		}
		file = strings.Replace(file, edit[0], edit[1], 1)
	}
	return file
}

func TestAmendPerformsThreeWayMerge(t *testing.T) {
	const (
		count  = "  b2: {owner: officer, written: Công chức, within: 4 ngày, duty: Đếm thùng}\n"
		review = "  b3: {owner: head, written: Trưởng phòng, within: 1 ngày, duty: Soát giấy}\n"
		visit  = "  visit: {owner: officer, within: 1 ngày, duty: Thăm trại}\n"
		stamp  = "  b2: {owner: clerk, written: Văn thư, within: 1 ngày, duty: Vào sổ}\n"
		remote = "classes: {remote: Miền núi}\nwithin_in: {remote: 9 ngày làm việc}\nsteps:"
	)
	shorter := []string{"4 ngày", "2 ngày"}

	// Each list of edits applies to the imported file. want is the merged file, apart from its version.
	for name, c := range map[string]struct {
		byHand, annex, want []string
		lost                string
		hasNoBase           bool
		isUnchanged         bool
	}{
		"nothing changes": {isUnchanged: true},
		"edits stay under the same annex": {
			byHand: []string{"4 ngày", "3 ngày", "steps:", "fee: 5000\nsteps:"}, isUnchanged: true,
			want: []string{"4 ngày", "3 ngày", "steps:", "fee: 5000\nsteps:"},
		},
		"another key of the same step": {
			byHand: []string{"owner: officer", "owner: officer@kinh_te"}, annex: shorter,
			want: []string{"owner: officer", "owner: officer@kinh_te", "4 ngày", "2 ngày"},
		},
		"the same key": {
			byHand: []string{"4 ngày", "3 ngày"}, annex: shorter, want: shorter,
			lost: "at the step “Đếm thùng”: within: 3 ngày",
		},
		"the annex catches up with an edit": {byHand: shorter, annex: shorter, want: shorter},
		"the total": {
			byHand: []string{"7 ngày", "8 ngày"}, annex: []string{"7 ngày", "9 ngày"}, want: []string{"7 ngày", "9 ngày"},
			lost: "within: 8 ngày làm việc",
		},
		"a reworded step keeps its name and its edit": {
			byHand: []string{"4 ngày", "3 ngày"}, annex: []string{"b2:", "kiem:", "Đếm thùng", "Kiểm đàn"},
			want: []string{"4 ngày", "3 ngày", "Đếm thùng", "Kiểm đàn"},
		},
		"a step that an earlier version named": {
			byHand: []string{"b2:", "old:", "Đếm thùng", "Đếm kỹ"}, annex: shorter,
			want: []string{"b2:", "old:", "Đếm thùng", "Đếm kỹ", "4 ngày", "2 ngày"},
		},
		"a new row shifts the names": {
			annex: []string{"b4:", "b5:", "b3:", "b4:", "  b2:", stamp + "  b3:"},
			want:  []string{"  b2:", strings.Replace(stamp, "b2", "b2_2", 1) + "  b2:"},
		},
		"the annex moves a step": {
			annex: []string{count + review, strings.Replace(review, "b3", "b2", 1) + strings.Replace(count, "b2", "b3", 1)},
			want:  []string{count + review, review + count},
		},
		"a step moved by hand": {
			byHand: []string{count + review, review + count}, annex: shorter,
			want: []string{count + review, review + count, "4 ngày", "2 ngày"},
		},
		"a step added by hand": {
			byHand: []string{review, visit + review}, annex: shorter,
			want: []string{review, visit + review, "4 ngày", "2 ngày"},
		},
		"the annex adds the same step": {
			byHand: []string{review, visit + review},
			annex:  []string{review, strings.Replace(visit, "visit", "b2a", 1) + review},
			want:   []string{review, visit + review},
		},
		"a step removed by hand": {
			byHand: []string{review, ""}, annex: shorter, want: []string{review, "", "4 ngày", "2 ngày"},
		},
		"the annex changes a step that was replaced by hand": {
			byHand: []string{count, visit}, annex: shorter, want: []string{count, visit + count, "4 ngày", "2 ngày"},
			lost: "the removal of the step “Đếm thùng”, which the annex has changed",
		},
		"the annex drops an edited step": {
			byHand: []string{
				"steps:", "documents: {map: Sơ đồ}\nsteps:", "Soát giấy", "Soát giấy, needs: [map]",
				"Ký giấy", "Ký giấy, not_by: [b3]",
			},
			annex: []string{review, ""}, want: []string{review, ""},
			lost: "at the step “Soát giấy”: needs: [map]; b4.not_by",
		},
		"a deciding step chosen by hand": {
			byHand: []string{", decides: true", "", "Soát giấy", "Soát giấy, decides: true"}, annex: shorter,
			want: []string{", decides: true", "", "Soát giấy", "Soát giấy, decides: true", "4 ngày", "2 ngày"},
		},
		"the annex moves the decision": {
			byHand: []string{", decides: true", "", "Đếm thùng", "Đếm thùng, decides: true"},
			annex:  []string{", decides: true", "", "Soát giấy", "Soát giấy, decides: true"},
			want:   []string{", decides: true", "", "Soát giấy", "Soát giấy, decides: true"},
			lost:   "at the step “Đếm thùng”: decides: true",
		},
		"the annex adds a class and the place": {
			byHand: []string{"steps:", "data: {hives: {type: string, title: Số thùng}}\nneeds: [hives]\nsteps:"},
			annex:  []string{"steps:", "data: {place: {type: district, title: Xã}}\nneeds: [place]\n" + remote},
			want: []string{"steps:", "data: {hives: {type: string, title: Số thùng}, place: {type: district, title: Xã}}\n" +
				"needs: [hives, place]\n" + remote},
		},
		"without a base, the annex wins where it speaks": {
			hasNoBase: true,
			byHand:    []string{"4 ngày", "3 ngày", "đàn ong", "đàn ong | Bees", "Ký giấy", "Ký giấy, not_by: [b2]"},
			want:      []string{"đàn ong", "đàn ong | Bees", "Ký giấy", "Ký giấy, not_by: [b2]"},
		},
		"without a base, a step and an owner are reported": {
			hasNoBase: true,
			byHand:    []string{review, visit + review, "owner: head", "owner: head@kinh_te"},
			lost:      "at the step “Soát giấy”: owner: head@kinh_te / the step “Thăm trại”, which the annex does not have",
		},
		"without a base, a step that the annex counts no longer pauses": {
			hasNoBase: true, byHand: []string{"Đếm thùng", "Đếm thùng, pauses: true"},
		},
		"without a base, the same file": {hasNoBase: true, isUnchanged: true},
	} {
		t.Run(name, func(t *testing.T) {
			base := []byte(imported)
			if c.hasNoBase {
				base = nil
			}
			got := Amend([]byte(edited(t, imported, c.byHand...)), base, []byte(edited(t, imported, c.annex...)), 2)

			_, merged := parseYAML("", got.File)
			_, want := parseYAML("", []byte(edited(t, edited(t, imported, c.want...), "version: 1", "version: 2")))
			if !isSameValue(merged, want) || !slices.Equal(keysOf(merged.get("steps")), keysOf(want.get("steps"))) {
				t.Errorf("got\n%s\nwant %s", got.File, want)
			}
			if machine, _, diags := Procedure("", got.File, nil); machine == nil {
				t.Errorf("the merged file does not compile: %v", diags)
			}

			isReworded := slices.Contains(c.annex, "kiem:")
			if count := got.Steps["kiem"]; isReworded && (count.Name != "b2" || count.Within != "3 ngày") {
				t.Errorf("the reworded step has become %+v", count)
			}

			var lost []string
			for _, text := range got.Lost {
				lost = append(lost, text.In(i18n.EN))
			}
			if strings.Join(lost, " / ") != c.lost || got.IsChanged == c.isUnchanged {
				t.Errorf("lost %q, changed %v; want %q, %v", lost, got.IsChanged, c.lost, !c.isUnchanged)
			}
		})
	}
}

func TestAmendTakesDecisionNumberAndAnnexRowsFromDraftAndKeepsManualEdits(t *testing.T) {
	published := edited(t, imported, "15/QĐ-UBND", "15/QĐ-UBND, unverified: [Phí]", "  b2:", "  # Hỏi thú y\n  b2:")
	draft := edited(t, imported, "15/QĐ", "9/QĐ", "k1", "k9")
	got := Amend([]byte(published), []byte(imported), []byte(draft), 2)

	parsed := Read(got.File)
	legal := parsed.Definition.Legal
	keepsEdits := len(legal.Unverified) == 1 && strings.Contains(string(got.File), "# Hỏi thú y\n  b2:")
	if got.IsChanged || !keepsEdits || legal.Decision != "9/QĐ-UBND" || !strings.Contains(parsed.Annex(), "k9") {
		t.Errorf("changed: %v\n%s", got.IsChanged, got.File)
	}
}

func TestAmendDropsAndReportsEditedTimeLimitOfRemovedDistrictClass(t *testing.T) {
	base := edited(t, imported, "steps:", "classes: {remote: Miền núi}\nwithin_in: {remote: 9 ngày làm việc}\nsteps:")
	published := edited(t, base, "Đếm thùng", "Đếm thùng, within_in: {remote: 6 ngày}")
	got := Amend([]byte(published), []byte(base), []byte(imported), 1)

	_, merged := parseYAML("", got.File)
	_, want := parseYAML("", []byte(imported))
	if !isSameValue(merged, want) || len(got.Lost) != 1 {
		t.Errorf("lost %v of\n%s", got.Lost, got.File)
	}
}

// The event name "withdraw" is reserved, so the event of the step "withdraw" is called withdraw_done.
func TestAmendReportsLostNotByRuleWhenDroppedStepHasReservedNameWithdraw(t *testing.T) {
	dropped := pair{key: &node{text: "withdraw"}, value: &node{}}
	signing := &node{}
	signing.putList("not_by", []string{"withdraw_done"}, true)
	steps := &node{pairs: []pair{{key: &node{text: "sign"}, value: signing}}}

	var m merger
	m.reportDropped(dropped, dropped.value, steps)
	if len(m.lost) != 1 {
		t.Errorf("lost: %v, want sign.not_by", m.lost)
	}
}

func TestAnnexSectionOfProcedureFileChangesNeitherRulesHashNorTextsHash(t *testing.T) {
	bare, _, _ := strings.Cut(imported, "annex:")
	with, definition, diags := Procedure("", []byte(imported), nil)
	without, _, _ := Procedure("", []byte(bare), nil)
	if with == nil {
		t.Fatalf("Procedure gave no machine: %v", diags)
	}

	if with.RulesHash != without.RulesHash || with.TextsHash != without.TextsHash {
		t.Error("the key annex changes a hash")
	}
	if long := string(Format(definition)); strings.Contains(long, "k1") {
		t.Errorf("the definition has the rows:\n%s", long)
	}
}

func TestTableEditorPreservesAnnexSectionOfProcedureFile(t *testing.T) {
	// A browser sends the text of a file with CR LF.
	posted := []byte(strings.ReplaceAll(imported+"# Ghi chú\nonline: true\n", "\n", "\r\n"))
	if got := Read(posted).Annex(); got != importedRows {
		t.Errorf("the text has the rows %q", got)
	}

	table := ReadTable(posted, i18n.VI)
	table.Fee = "5000"
	file := table.File(func(string) string { return "" })
	_, rows, _ := strings.Cut(imported, "annex:")
	if !strings.HasSuffix(string(file), "annex:"+rows+"# Ghi chú\nonline: true\nfee: 5000\n") {
		t.Errorf("the table gives\n%s", file)
	}
}

func TestAmendReportsOverwrittenDocumentTitleAndKeepsHelpText(t *testing.T) {
	withMap := func(entry string) []byte {
		return []byte(edited(t, imported, "steps:", "documents: {map: "+entry+"}\nneeds: [map]\nsteps:"))
	}

	for title, want := range map[string]string{"Sơ đồ": "", "Bản đồ": "", "Bản vẽ": "documents.map.title: Bản vẽ"} {
		got := Amend(withMap("{title: "+title+", help: Vẽ tay}"), withMap("Sơ đồ"), withMap("Bản đồ"), 2)

		var lost []string
		for _, text := range got.Lost {
			lost = append(lost, text.In(i18n.EN))
		}
		file := string(got.File)
		if strings.Join(lost, " / ") != want || !strings.Contains(file, "Bản đồ") || !strings.Contains(file, "Vẽ tay") {
			t.Errorf("with the title %q, lost %q, want %q; the file is\n%s", title, lost, want, file)
		}
	}
}
