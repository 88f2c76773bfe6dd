package source_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func TestFeeThatIsTypedInTheEditorIsAnAmountUnlessItIsNegative(t *testing.T) {
	for typed, want := range map[string]string{
		"50000": "50.000 đồng", "50.000": "50.000 đồng", "1,250,000": "1.250.000 đồng", "50 000": "50.000 đồng",
		"2.000 đồng/trang": "2.000 đồng/trang", "-2.000 đồng mỗi trang": "-2.000 đồng mỗi trang",
		"-5": "", "-5.000 đồng": "",
	} {
		text := source.WriteCells(loadShipped(t, "certified-copy"), map[string]string{"fee": typed}, i18n.VI)
		machine, _, diags := source.Lint("copy.yaml", text, procedures.Load)
		isNegative := slices.ContainsFunc(diags, func(d source.Diagnostic) bool { return d.Code == "C78" && d.Line > 0 })
		switch {
		case want == "" && (machine != nil || !isNegative):
			t.Errorf("the fee %q gives %v, want the error C78", typed, diags)
		case want != "" && (machine == nil || machine.Fee.VI != want):
			t.Errorf("the fee %q is written as\n%s\nwant %q", typed, text, want)
		}

		if stored, _, _ := source.Procedure("copy.yaml", text, procedures.Load); stored == nil {
			t.Errorf("a published procedure with the fee %q no longer loads", typed)
		}
	}
}
