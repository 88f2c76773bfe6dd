package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// The commands in this file change the information in a case, but never the case's state.

func caseEraseCmd(app *app) *cobra.Command {
	flags := newCommandFlags(engine.Erase)
	cmd := &cobra.Command{
		Use:     "erase CASE FIELD --reason TEXT",
		Short:   app.Tr(`Erase a personal value from a case: a field, "applicant", or "reason" for all reasons and notes`),
		Example: `  motcua case erase 0001 requester --as minh --reason ` + app.Tr("\"At the applicant's request\""),
		Args:    cobra.ExactArgs(2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			flags.Input[engine.KeyField] = args[1]
			return flags.do(ctx, s, args)
		}),
	}

	flags.addForCase(app, cmd)
	app.Flags(cmd).Add(flags.setter(engine.KeyReason), "--reason TEXT", "Give the reason; it is stored permanently, so do not name anyone")
	return cmd
}

func caseAnswerCmd(app *app) *cobra.Command {
	var text string
	flags := newCommandFlags(engine.AnswerFinding)
	cmd := &cobra.Command{
		Use:   "answer CASE [FINDING] --text TEXT",
		Short: app.Tr("Answer a finding with an explanation"),
		Long: app.Tr("Record an explanation for a case's findings. A finding can be answered by an officer whom it " +
			"concerns, or\nby the head of a unit that it concerns. Your explanation covers all of the case's " +
			"findings that concern\nyou, and is shown with each of them.\n\nGive FINDING only to add to an earlier " +
			"explanation. FINDING is the finding's title, its indicator, or the\nnumber of a journal entry that it " +
			"cites. motcua case show lists the findings."),
		Example: `  motcua case answer 0001 --as minh --text ` + app.Tr("\"The civil register was down\""),
		Args:    cobra.RangeArgs(1, 2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			// Check this here, so that the error names --text. The engine's error would call the text a reason.
			if strings.TrimSpace(text) == "" {
				return cli.MissingFlag("--text")
			}

			flags.Input[engine.KeyReason] = text
			if len(args) > 1 {
				flags.Finding = args[1]
			}
			return flags.do(ctx, s, args)
		}),
	}

	flags.addForCase(app, cmd)
	app.Flags(cmd).Add(&text, "--text TEXT", "Explain what happened (stored outside the journal, so it can be erased)")
	return cmd
}
