package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// These commands change what is known about a case, and never move it.

func caseEraseCmd(a *app) *cobra.Command {
	f := newCommandFlags(engine.Erase)
	c := &cobra.Command{
		Use:     "erase CASE FIELD --reason TEXT",
		Short:   a.Say("Erase a personal value: a field, \"applicant\", or \"reason\" for all reasons and notes"),
		Example: `  motcua case erase 0001 requester --as minh --reason ` + a.Say("\"At the applicant's request\""),
		Args:    cobra.ExactArgs(2),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			f.Field = args[1]
			return f.do(ctx, s, args)
		}),
	}
	f.addForCase(a, c)
	a.Flags(c).Add(f.setter(engine.Reason), "--reason TEXT", "Give the reason; it is stored permanently, so do not name anyone")
	return c
}

func caseAnswerCmd(a *app) *cobra.Command {
	var text string
	f := newCommandFlags(engine.AnswerFinding)
	c := &cobra.Command{
		Use:   "answer CASE [FINDING] --text TEXT",
		Short: a.Say("Answer a finding with an explanation"),
		Long: a.Say(`Record an explanation for a case's findings. An officer whom a finding concerns can answer it, and so
can the head of a unit that it concerns. One answer covers all findings of the case that concern that
person, and appears wherever those findings are shown.

Give FINDING only to add to an earlier answer. It is the finding's title, its indicator, or the number
of a journal entry that it cites. motcua case show lists the findings.`),
		Example: `  motcua case answer 0001 --as minh --text ` + a.Say("\"The civil register was down\""),
		Args:    cobra.RangeArgs(1, 2),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			if strings.TrimSpace(text) == "" {
				return cli.MissingFlag("--text")
			}
			if f.Values[engine.Reason] = text; len(args) > 1 {
				f.Finding = args[1]
			}
			return f.do(ctx, s, args)
		}),
	}
	f.addForCase(a, c)
	a.Flags(c).Add(&text, "--text TEXT", "Explain what happened (stored outside the journal, so it can be erased)")
	return c
}
