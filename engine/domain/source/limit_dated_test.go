package source_test

import (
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
