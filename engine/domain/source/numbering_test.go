package source_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// winding is a procedure whose main path is hard to find. The first transitions of the state "check" are a request for
// a supplement and a path that can only end in a refusal. The names of the events are not in alphabetical order, and
// the conditional branch of "pass" comes first. The transition "sign" only chooses an ending.
const winding = `language: 1
procedure: winding
version: 1
title: Winding
legal: {basis: [Bylaw 1]}
roles: {clerk: Clerk}
data: {is_large: {type: boolean, title: Large}}
open: {title: Receive, by: clerk, needs: [is_large], to: check}
everywhere:
  withdraw: {title: Withdraw, to: withdrawn}
states:
  check:
    owner: clerk
    duty: Check
    within: 1 working day
    transitions:
      query: {title: Query, needs: [reason, lacks], at_most: 1, to: wait}
      object: {title: Object, to: draft_refusal}
      pass: {title: Pass, choose: [{when: data.is_large, to: visit}, {to: sign}]}
      grant: {title: Grant at once, to: granted}
  wait: {owner: clerk, duty: Wait, waits_for: applicant, within: 9 days, transitions: {bring: {title: Bring, to: sign}}}
  visit: {owner: clerk, duty: Visit, within: 1 working day, transitions: {report: {title: Report, to: sign}}}
  draft_refusal: {owner: clerk, duty: Draft, within: 1 working day, transitions: {submit: {title: Submit, to: sign_refusal}}}
  sign_refusal:
    owner: clerk
    duty: Sign the refusal
    within: 1 working day
    transitions:
      send_back: {title: Send back, sends_back: true, needs: [reason], to: check}
      refuse: {title: Refuse, needs: [reason], to: refused}
  sign:
    owner: clerk
    duty: Sign
    within: 1 working day
    transitions: {sign: {title: Sign, choose: [{when: data.is_large, to: granted}, {to: granted_in_part}]}}
  granted_in_part: {title: Granted in part, outcome: done}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
`

func TestStepsAndSidePathsAreNumberedInFileOrder(t *testing.T) {
	machine, def, diags := source.Procedure("winding.yaml", []byte(winding), nil)
	if machine == nil {
		t.Fatalf("Procedure gave no machine: %v", diags)
	}
	paths := procedure.NewPaths(machine, def)

	var got []string
	for _, path := range paths {
		var words []string
		for _, step := range path.Steps {
			words = append(words, step.Number, step.Name)
		}
		got = append(got, strings.Join(words, " ")+" → "+path.Next.Name)
	}
	want := []string{
		"1 check 2 sign → granted",
		"A1 wait → sign",
		"B1 draft_refusal B2 sign_refusal → refused",
		"C1 visit → sign",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	for name, want := range map[string]string{"sign": "2", "sign_refusal": "B2", "granted": "", "none": ""} {
		if got := paths.Number(name); got != want {
			t.Errorf("the number of %s is %q, want %q", name, got, want)
		}
	}
}

func TestDefaultBranchOfReissueTransitionIsListedFirst(t *testing.T) {
	const reissue = "      reissue: {title: Reissue, choose: [{when: data.is_large, to: visit}, {to: sign}]}\n"
	file := strings.Replace(winding, "      grant:", reissue+"      grant:", 1)
	machine, def, diags := source.Procedure("winding.yaml", []byte(file), nil)
	if machine == nil {
		t.Fatalf("Procedure gave no machine: %v", diags)
	}

	links := procedure.NewPaths(machine, def)[0].Steps[0].Links
	first := slices.IndexFunc(links, func(l procedure.Link) bool { return l.Transition.Event == procedure.ReissueEvent })
	if to := links[first].To.Name; to != "sign" {
		t.Errorf("its first link leads to %s", to)
	}
}
