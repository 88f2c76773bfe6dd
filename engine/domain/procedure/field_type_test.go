package procedure

import "testing"

// An amount is a whole number, and the fee that was paid cannot be negative. A personal number has 12 digits.
func TestParseAcceptsOnlyValidAmountsAndPersonalNumbers(t *testing.T) {
	for _, c := range []struct {
		field Field
		text  string
		want  bool
	}{
		{Field{Name: FeePaid, Type: Money}, "0", true},
		{Field{Name: FeePaid, Type: Money}, "-1", false},
		{Field{Name: "balance", Type: Money}, "-1", true},
		{Field{Name: "balance", Type: Money}, "1.5", false},
		{Field{Name: "citizen", Type: PersonalNumber}, "012345678901", true},
		{Field{Name: "citizen", Type: PersonalNumber}, "01234567890", false},
	} {
		if _, got := c.field.Parse(c.text); got != c.want {
			t.Errorf("%q is valid for %s: %v, want %v", c.text, c.field.Name, got, c.want)
		}
	}
}
