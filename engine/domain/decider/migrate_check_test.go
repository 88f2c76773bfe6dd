package decider

import (
	"fmt"
	"regexp"
	"strings"
)

// The steps of a small procedure, as migrationSource takes them.
const (
	migrationDraft  = "draft desk submit: {to: review}"
	migrationReview = "review expert approve: {to: sign}"
	migrationSign   = "sign signer sign: {to: done}"
)

// migrationSource returns the text of a procedure with the given steps, each written as "name owner transitions". A
// case starts in the first step, and every step has two working days.
func migrationSource(steps ...string) string {
	first, _, _ := strings.Cut(steps[0], " ")
	text := `language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Law]}
roles: {desk: Desk, expert: Expert, signer: Signer}
data: {area: {type: integer, title: Area}}
open: {title: File, by: desk, needs: [area], to: ` + first + `}
states:
`
	event := regexp.MustCompile(`(\w+): \{`)
	for _, step := range steps {
		parts := strings.SplitN(step, " ", 3)
		text += fmt.Sprintf("  %s: {owner: %s, duty: Work, within: 2 working days, transitions: {%s}}\n",
			parts[0], parts[1], event.ReplaceAllString(parts[2], "$1: {title: $1, "))
	}
	return text + "  done: {title: Done, outcome: done}\n"
}
