package source

import (
	"regexp"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps the formulas of a procedure file true when the editor or an import changes the file.

// Fee is what a procedure file says about its fee. Either field may be empty.
type Fee struct {
	Text    i18n.Text // the key "fee"
	Formula string    // the formula of the field fee_due
}

// ReadFee returns the fee of a procedure file, which need not compile.
func ReadFee(text []byte) Fee {
	_, root := parseYAML("", text)
	return Fee{Text: bothLanguages(root.get("fee")), Formula: feeFormula(root)}
}

// WithoutFeeFormula returns a procedure file without the formula of its field fee_due, so that officers enter the
// amount. A file that has no such formula, or is not valid YAML, is returned unchanged.
func WithoutFeeFormula(text []byte) []byte {
	r, root := parseYAML("", text)
	if len(r.diagnostics) > 0 || feeFormula(root) == "" {
		return text
	}
	notes := commentsOf(root, r.lines)
	root.get("data").get(procedure.FeeDue).put("computed", nil)
	return []byte(notes.file(root))
}

// feeFormula returns the formula of the field fee_due in the procedure file root, or "".
func feeFormula(root *node) string {
	return root.get("data").get(procedure.FeeDue).get("computed").String()
}

// dropFeeFormula removes the formula of the field fee_due if the key "fee" no longer has the value before, because a
// receipt would otherwise go on showing the old amount. It returns what it removed, for [Amendment.Lost].
//
// The field stays, so that an officer can still enter the amount, and open cases can migrate.
func dropFeeFormula(root *node, before i18n.Text) (lost []i18n.Text) {
	formula := feeFormula(root)
	if formula == "" || bothLanguages(root.get("fee")) == before {
		return nil
	}
	root.get("data").get(procedure.FeeDue).put("computed", nil)
	return []i18n.Text{i18n.T("the formula that computed the old fee (%s); officers now work out the new fee themselves", formula)}
}

var (
	readsField   = regexp.MustCompile(`\bdata\.(\w+)`)
	readsHistory = regexp.MustCompile(`\b(?:visits|count|children|clocks)\.|\b(?:outcomes|classes)\b`)
)

// keepFormulas completes kept, the fields that remain of the map "data" of a file whose rules are discarded. It adds
// each computed field that reads only fields which remain, and removes any other formula.
func keepFormulas(kept, data *node) {
	isMissing := func(read []string) bool { return !kept.hasKey(read[1]) }
	for _, field := range data.entries() {
		formula := field.value.get("computed").String()
		switch {
		case formula == "":
		case readsHistory.MatchString(formula), slices.ContainsFunc(readsField.FindAllStringSubmatch(formula, -1), isMissing):
			field.value.put("computed", nil)
		default:
			kept.put(field.key.text, field.value)
		}
	}
}
