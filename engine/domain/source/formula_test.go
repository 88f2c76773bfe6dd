package source_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

const shortExtract = `language: 1
procedure: extract
version: 1
title: Extract
legal: {basis: [Act]}
follows: one-stop-3
fee: 8,000 a copy
within: 3 working days
data:
  name: {type: string, personal: true, title: Name}
  copies: {type: integer, title: Copies}
  fee_due: {type: money, title: Fee, computed: data.copies * 8000}
steps: {a: {owner: officer, duty: Check}, b: {owner: signer, duty: Sign, decides: true, not_by: a}}
`

// wantFeeFormula compiles a procedure file, and checks whether it computes its fee.
func wantFeeFormula(t *testing.T, what string, file []byte, want bool) *procedure.Machine {
	t.Helper()
	m, _, diags := source.Procedure("x.yaml", file, procedures.Load)
	if m == nil {
		t.Fatalf("%s: %v in\n%s", what, diags, file)
	}
	if got := m.Formula(procedure.FeeDue) != nil; got != want || m.Field(procedure.FeeDue) == nil {
		t.Errorf("%s: has a formula for its fee: %t, want %t and the field:\n%s", what, got, want, file)
	}
	return m
}

func TestEditorKeepsFormulaUntilAskedToRemoveIt(t *testing.T) {
	edited := source.WriteCells(loadShipped(t, "certified-copy"), map[string]string{"fee": "5000"}, i18n.EN)
	wantFeeFormula(t, "a new fee", edited, true)
	wantFeeFormula(t, "a removed formula", source.WithoutFeeFormula(edited), false)

	table := source.ReadTable([]byte(shortExtract), i18n.EN)
	table.Documents = append(table.Documents, source.TableItem{Title: "Photo", IsOptional: true})
	table.Fee = "5000"
	m := wantFeeFormula(t, "a short file with a new document and fee", table.File(sortRole), true)
	if m.Open.AcceptsInput(procedure.FeeDue) {
		t.Error("the form must not ask for the fee")
	}
}

func TestImportOfAnotherFeeRemovesFormulaAndSaysSo(t *testing.T) {
	national := loadShipped(t, "certified-copy")
	annex := func(fee string) []byte {
		return []byte("language: 1\nprocedure: new\nversion: 1\ntitle: Copy\nlegal: {basis: [Act]}\nfollows: one-stop-3\n" + fee +
			"within: 3 ngày\nsteps: {a: {owner: officer, duty: Xét}, b: {owner: signer, duty: Ký, decides: true}}\n")
	}

	for _, tt := range []struct {
		what    string
		amended source.Amendment
		keeps   bool
	}{
		{"a list with a fee", (&source.Details{Fee: "5000"}).Apply(national, 9), false},
		{"a list without a fee", (&source.Details{Sector: "Tư pháp"}).Apply(national, 9), true},
		{"steps with a fee", source.Amend(national, nil, annex("fee: 5000\n"), 9), false},
		{"steps without a fee", source.Amend(national, nil, annex(""), 9), true},
	} {
		wantFeeFormula(t, tt.what, tt.amended.File, tt.keeps)
		if isTold := strings.Contains(i18n.Join(tt.amended.Lost, "; ").EN, "the formula"); isTold == tt.keeps {
			t.Errorf("%s: the province is told %v", tt.what, tt.amended.Lost)
		}
	}
}
