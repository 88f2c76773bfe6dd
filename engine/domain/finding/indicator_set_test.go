package finding_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// rule returns a valid indicator of the named detector or reading, with parameters that are written "name=value".
func rule(id, name string, parameters ...string) finding.Indicator {
	ind := finding.Indicator{ID: id, Reading: name, Message: i18n.Verbatim("Text")}
	if finding.FamilyOf(name) != "" {
		ind.Reading, ind.Detector, ind.Severity = "", name, finding.Note
	}
	for _, parameter := range parameters {
		name, value, _ := strings.Cut(parameter, "=")
		ind.Parameters = append(ind.Parameters, indicator.Parameter{Name: name, Value: value})
	}
	return ind
}

func setOf(t *testing.T, rules ...finding.Indicator) *finding.IndicatorSet {
	t.Helper()
	set, diagnostics := finding.NewIndicatorSet(indicator.Data{Name: "own", Edition: "1", Indicators: rules})
	if set == nil {
		t.Fatalf("the set is invalid: %+v", diagnostics)
	}
	return set
}

func TestInvalidIndicatorIsReportedAtItsKey(t *testing.T) {
	easyFirst := func(hard, rest string) finding.Indicator {
		return rule("x", "easy-first", "easy=1", "hard="+hard, "rest="+rest)
	}
	for _, c := range []struct {
		name string
		rule finding.Indicator
		want []string
	}{
		{"the least count and percentage", easyFirst("1", "0%"), nil},
		{"a count of zero", easyFirst("0", "100%"), []string{"with.hard"}},
		{"over 100 per cent", easyFirst("1", "101%"), []string{"with.rest"}},
		{"no per cent sign", easyFirst("1", "60"), []string{"with.rest"}},
		{"ascending days", rule("x", "ageing", "days=1, 2"), nil},
		{"repeated days", rule("x", "ageing", "days=5, 5"), []string{"with.days"}},
		{"days in words", rule("x", "ageing", "days=five"), []string{"with.days"}},
		{"an unknown choice", rule("x", "on-time", "among=all"), []string{"with.among"}},
		{"no choice", rule("x", "on-time"), []string{"with"}},
		{"a title for a procedure", rule("x", "tasks", "procedure=Assigned task"), []string{"with.procedure"}},
		{"no procedure", rule("x", "tasks"), []string{"with"}},
		{"an unknown parameter", rule("x", "overdue", "after=1"), []string{"with.after"}},
		{"no message", finding.Indicator{ID: "x", Reading: "flow"}, []string{"says"}},
		{
			"undeclared misconduct",
			finding.Indicator{ID: "x", Reading: "flow", Measures: []string{"W1"}}, []string{"measures", "says"},
		},
	} {
		_, diagnostics := finding.NewIndicatorSet(indicator.Data{Indicators: []finding.Indicator{c.rule}})
		var got []string
		for _, d := range diagnostics {
			got = append(got, strings.TrimPrefix(d.Path, "indicators.x."))
		}
		wantEqual(t, c.name, got, c.want)
	}
}

func TestMisconductMayBeDeclaredOnlyOnce(t *testing.T) {
	m := indicator.Manifestation{ID: "W1", Measured: indicator.Fully}
	_, diagnostics := finding.NewIndicatorSet(indicator.Data{Manifestations: []indicator.Manifestation{m, m}})
	if len(diagnostics) != 1 || diagnostics[0].Path != "manifestations.W1" {
		t.Errorf("diagnostics = %+v, want one for W1", diagnostics)
	}
}
