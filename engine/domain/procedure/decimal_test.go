package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestDecimalMixesOnlyWithNumbers(t *testing.T) {
	for guard, want := range map[string]string{
		"1.5 < data.area":        "",
		"data.area > data.yard":  "",
		"data.area + 1 > 2":      "",
		"data.area > count.pass": "",
		"data.income > 1":        "C20 open.when [income]",
		"data.area > '1.5'":      "C22 open.when [1.5] [area]",
		"data.area == true":      "C22 open.when [true] [area]",
		"data.area > 1.1234567":  "C22 open.when [1.1234567] [area]",
	} {
		l := newLicence()
		l.declare("area", Decimal)
		l.declare("yard", Decimal)
		l.declare("income", Decimal).Personal = true
		l.Open.When = guard
		if got := reported("C18", "C20", "C22")(l); got != want {
			t.Errorf("%s gives %q, want %q", guard, got, want)
		}
	}
}
