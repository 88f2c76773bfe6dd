package source

import (
	"strings"
	"testing"
)

func TestLinterRefusesLimitWithoutDaysAndTimerInOpeningOnlyInNewVersion(t *testing.T) {
	leaveOut := func(days string) []string {
		return []string{"within: 30 days", "within: 30 days\n    not_counting: [" + days + "]"}
	}
	for _, test := range []struct {
		change []string // a text of the reference's example, and its replacement
		want   string   // the error's code and path, or ""
	}{
		{leaveOut("2 January to 1 January"), "C101 states."},
		{leaveOut("1 January to 30 June, 1 July to 31 December"), "C101 states."},
		{leaveOut("1 March to 28 February"), "C101 states."},
		{leaveOut("3 January to 1 January, holidays"), ""},
		{leaveOut("1 January"), ""},
		{[]string{"  legal:\n", "  legal:\n    not_counting: [1 January to 31 December]\n"}, "C101 timers.legal.not_counting"},
		{[]string{"title: Receive,", "title: Receive, when: '!clocks.legal.expired',"}, "C102 open.when"},
		{[]string{"receipt, to: check", "receipt, choose: [{when: clocks.legal.overdue, refuse: Late}, {to: check}]"}, "C102 open.choose"},
		{[]string{"title: Verify,", "title: Verify, when: '!clocks.legal.expired',"}, ""},
	} {
		text := []byte(strings.Replace(example(t, "The long form"), test.change[0], test.change[1], 1))
		if machine, _, diags := Procedure("test.yaml", text, nil); machine == nil {
			t.Errorf("%s stops a published version:\n%s", test.change[1], formatDiagnostics(diags))
		}

		var got string
		_, _, diags := Lint("test.yaml", text, nil)
		for _, diag := range diags {
			if !diag.Warning && diag.Line > 1 {
				got += diag.Code + " " + diag.Path
			}
		}
		if !strings.HasPrefix(got, test.want) || (test.want == "" && got != "") {
			t.Errorf("%s gives %q, want %q", test.change[1], got, test.want)
		}
	}
}
