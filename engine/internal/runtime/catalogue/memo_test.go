package catalogue_test

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
)

const parentFile = `
language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [A test text]}
roles: {office: Office}
open: {title: Submit, by: office, to: work}
states:
  work:
    owner: office
    duty: Settle
    within: 3 working days
    opens:
      advice: {procedure: advice}
    transitions:
      settle: {title: Settle, after: all children, when: "children.advice.state == 'given'", to: done}
      refuse: {title: Refuse, to: refused}
  done: {title: Done, outcome: done}
  refused: {title: Refused, outcome: refused}
`

const childFile = `
language: 1
procedure: advice
version: 1
title: Advice
legal: {basis: [A test text]}
roles: {office: Office}
open: {title: Ask, by: parent, to: work}
states:
  work:
    owner: office
    duty: Advise
    within: 1 working day
    transitions:
      give: {title: Give, to: given}
  given: {title: Given, outcome: done}
`

// Each store gets the same parent, whose condition names a state of its child.
func TestUnchangedFileIsCheckedAgainstTheChildOfEachStore(t *testing.T) {
	for i, c := range []struct {
		child   string
		isValid bool
	}{
		{childFile, true},
		{strings.ReplaceAll(childFile, "given", "sent"), false},
		{"", false},
		{childFile, true},
	} {
		lookup := func(string) ([]byte, error) {
			if c.child == "" {
				return nil, fs.ErrNotExist
			}
			return []byte(c.child), nil
		}
		files := []source.File{{Name: "permit.yaml", Text: []byte(parentFile)}}
		_, _, err := catalogue.New(memory.New(memory.Config{})).Prepare(t.Context(), files, nil, lookup)
		if (err == nil) != c.isValid {
			t.Errorf("store %d: got the error %v, want valid = %t", i, err, c.isValid)
		}
	}
}
