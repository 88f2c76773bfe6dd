package source_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
)

func TestOnlyWaitOfShortFileCanDependOnDate(t *testing.T) {
	const file = `language: 1
procedure: notice
version: 1
title: Notice
follows: one-stop-3
legal: {basis: [Act]}
data: {applicant_name: {type: string, personal: true, title: Name}, day: {type: date, title: Day}}
within: TOTAL
steps:
  receive: {owner: one_stop, within: 1 day, duty: Receive}
  post: {waits_for: date, within: 15 days from day, duty: Post}
  sign: {owner: signer, within: 1 day, duty: Sign, decides: true}
`
	m, _, diags := source.Procedure("notice.yaml", []byte(strings.Replace(file, "TOTAL", "30 days", 1)), nil)
	if m == nil || m.State("post").Within.Limits[0].Limit.Since != "day" {
		t.Errorf("the wait does not count from its date; diagnostics: %v", diags)
	}

	_, _, diags = source.Procedure("notice.yaml", []byte(strings.Replace(file, "TOTAL", "30 days from day", 1)), nil)
	if len(diags) != 1 || diags[0].Path != "within" {
		t.Errorf("a total from a date: diagnostics %v, want one about the key within", diags)
	}
}

func TestDatedLimitsAndLeftOutDaysAreReadInVietnamese(t *testing.T) {
	hashOf := func(keys string) string {
		m, _, diags := source.Procedure("appeal.yaml", []byte(strings.Replace(datedTimer, "KEYS", keys, 1)), nil)
		if m == nil {
			t.Fatalf("%s: %v", keys, diags)
		}
		return m.RulesHash
	}

	want := hashOf("within: 2 months from day, not_counting: [holidays, 1 August to 31 August, 25 December]")
	for _, keys := range []string{
		"within: 2 tháng kể từ day, not_counting: [ngày nghỉ lễ, từ ngày 1/8 đến ngày 31/8, ngày 25/12]",
		"within: 2 tháng từ day, not_counting: [ngày lễ, 01 tháng 08 đến 31 tháng 8, ngày 25 tháng 12]",
	} {
		if hashOf(keys) != want {
			t.Errorf("%s: the rules differ from the English ones", keys)
		}
	}
}

func TestInvalidDatedLimitGivesOneErrorThatSaysWhatToWrite(t *testing.T) {
	for keys, want := range map[string]string{
		"within: 2 months after day, roll_forward: true":  "write “2 months from day”",
		"within: until next 31 Marhc, roll_forward: true": "“until next 31 March”",
		"within: 9 days from day, not_counting: 1/8":      "“24 December to 1 January”",
	} {
		_, _, diags := source.Procedure("appeal.yaml", []byte(strings.Replace(datedTimer, "KEYS", keys, 1)), nil)
		if diags.ErrorCount() != 1 || !strings.Contains(fmt.Sprint(diags), want) {
			t.Errorf("%s gives %v, want one error with %s", keys, diags, want)
		}
	}
}

const datedTimer = `language: 1
procedure: appeal
version: 1
title: Appeal
legal: {basis: [Act]}
roles: {desk: Desk}
data: {day: {type: date, title: Day}}
timers:
  legal: {title: Limit, basis: [Act], KEYS}
open: {title: Receive, by: desk, needs: [day], to: work}
states:
  work: {owner: desk, duty: Work, within: 5 days, transitions: {decide: {title: Decide, to: done}}}
  done: {title: Done, outcome: done}
`
