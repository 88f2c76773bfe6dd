package procedure

import (
	"strings"
	"testing"
)

func TestMayFillTellsWhetherApplicantOfficeOrParentCaseMaySetField(t *testing.T) {
	for _, tc := range []struct {
		field             Field
		applicant, office bool
	}{
		{Field{Name: "hives", Type: Integer}, true, true},
		{Field{Name: "hives", Type: Integer, By: ByApplicant}, true, true},
		{Field{Name: "hives", Type: Integer, By: ByOffice}, false, true},
		{Field{Name: "hives", Type: Integer, By: ByParent}, false, false},
		{Field{Name: "fee_due", Type: Money}, false, true},
		{Field{Name: "fee_paid", Type: Decimal}, false, true},
		{Field{Name: "online", Type: Boolean}, false, true},
		{Field{Name: "online", Type: String}, true, true},
	} {
		f := tc.field
		if f.MayFill(ByApplicant) != tc.applicant || f.MayFill(ByOffice) != tc.office || !f.MayFill(ByParent) {
			t.Errorf("MayFill of %+v by applicant, office, parent = %v, %v, %v; want %v, %v, true",
				f, f.MayFill(ByApplicant), f.MayFill(ByOffice), f.MayFill(ByParent), tc.applicant, tc.office)
		}
	}
}

func TestFieldLimitsAreInclusive(t *testing.T) {
	depth := Field{Type: Decimal, Min: "-0.5", Max: "1200"}
	sum := Field{Type: Money, Max: "999999999999999"}
	name := Field{Type: String, Min: "2", Max: "3"}
	code := Field{Type: String, Pattern: "a|b", Help: t2("One letter")}

	for _, tc := range []struct {
		field       Field
		value, want string
	}{
		{depth, "-0.5", ""}, {depth, "-0.500001", "must be at least -0.5"},
		{depth, "1200", ""}, {depth, "1200.000001", "must be at most 1,200"},
		{sum, "-7", ""}, {sum, "1000000000000000", "must be at most 999,999,999,999,999"},
		{name, "ế", "must have at least 2 characters"}, {name, "ếếế", ""}, {name, "abcd", "must have at most 3 characters"},
		{Field{Type: String}, strings.Repeat("ế", 4000), ""},
		{Field{Type: String}, strings.Repeat("e", 4001), "must have at most 4000 characters"},
		{code, "b", ""}, {code, "ab", "is not in the expected form: One letter"},
	} {
		if got := tc.field.CheckLimits(tc.value).EN; got != tc.want {
			t.Errorf("%.20s: got %q, want %q", tc.value, got, tc.want)
		}
	}
}
