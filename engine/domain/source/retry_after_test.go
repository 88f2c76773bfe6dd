package source

import (
	"strings"
	"testing"
)

// pacedSearch tries its task at 0, 10 and 30 minutes.
const pacedSearch = `
language: 1
procedure: search
version: 1
title: Title search
legal: {basis: [Land Act]}
roles: {clerk: Clerk}
open: {title: Receive, by: clerk, to: registry}
states:
  registry:
    owner: clerk
    duty: Look it up
    task: registry
    attempts: 3
    retry_after: 10 minutes
    within: 2 hours
    transitions:
      found: {title: Found, by: program, to: done}
      failed: {title: Failed, after: failure, to: by_hand}
      silent: {title: No answer, after: expiry, to: by_hand}
  by_hand: {owner: clerk, duty: Ring, within: 2 working days, transitions: {rang: {title: Rang, to: done}}}
  done: {title: Done, outcome: done}
`

func TestLinterChecksRetryAfter(t *testing.T) {
	const invalid, idle = "C04 registry.retry_after", "C94 registry.retry_after"
	for _, tt := range []struct{ old, new, want string }{
		{"10 minutes", "10 phút", ""},
		{"10 minutes", "0.5 hours", ""},
		{"10 minutes", "10", invalid},
		{"10 minutes", "[10 minutes]", invalid},
		{"10 minutes", "30 seconds", invalid},
		{"10 minutes", "0 minutes", invalid},
		{"10 minutes", "25 hours", invalid},
		{"10 minutes", "1 day", invalid},
		{"10 minutes", "1 working hour", invalid},
		{"duty: Ring,", "duty: Ring, retry_after: 1 hour,", "C96 by_hand.retry_after"},
		{"outcome: done", "outcome: done, retry_after: 1 hour", "C06 done"},
		{"attempts: 3", "attempts: 1", idle},
		{"2 hours", "31 minutes", ""},
		{"2 hours", "30 minutes", idle},
		{"after: expiry", "after: 20 minutes", idle},
		{"attempts: 3\n    retry_after: 10 minutes", "retry_after: 1 hour", ""},
		{"attempts: 3\n    retry_after: 10 minutes", "retry_after: 24 hours", idle},
	} {
		_, _, diags := Procedure("search.yaml", []byte(strings.Replace(pacedSearch, tt.old, tt.new, 1)), nil)
		var got []string
		for _, diag := range diags {
			got = append(got, diag.Code+" "+strings.TrimPrefix(diag.Path, "states."))
		}
		if strings.Join(got, "; ") != tt.want {
			t.Errorf("%s: want %q, got:\n%s", tt.new, tt.want, formatDiagnostics(diags))
		}
	}
}

func TestRetryAfterIsHashedByItsLengthAndSurvivesFormatting(t *testing.T) {
	_, schema := readSchema(t, "procedure.schema.json")
	hashOf := func(line string) string {
		text := []byte(strings.NewReplacer("retry_after: 10 minutes", line, "2 hours", "24 hours").Replace(pacedSearch))
		if err := validate(t, schema, "search.yaml", text); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		m, def, diags := Procedure("search.yaml", text, nil)
		if m == nil {
			t.Fatal(formatDiagnostics(diags))
		}
		if again, _, _ := Procedure("search.yaml", Format(def), nil); again == nil || again.RulesHash != m.RulesHash {
			t.Errorf("formatting changes the rules of a file with %q:\n%s", line, Format(def))
		}
		return m.RulesHash
	}

	hour := hashOf("retry_after: 1 hour")
	if hour != hashOf("retry_after: 60 phút") || hour == hashOf("retry_after: 61 minutes") || hour == hashOf("") {
		t.Error("the hash must depend on the delay's length, and on nothing else")
	}
}
