package main

import (
	"context"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
)

// The commands in this file change the information in a case, but never the case's state.

func caseEraseCmd(app *app) *cobra.Command {
	var entry int
	flags := newCommandFlags(engine.Erase)
	cmd := &cobra.Command{
		Use:   "erase CASE [FIELD] --reason TEXT",
		Short: app.Tr("Erase a personal value or a misplaced note from a case"),
		Long: app.Tr("Erase a personal value from a case. FIELD is a field, a document, \"applicant\" for the applicant's\n" +
			"id, name and telephone number, or \"reason\" for all reasons and notes.\n\n" +
			"To erase one note or reason, give its entry with --entry instead. motcua case show CASE " +
			"numbers the entries.\nThe entry stays in the case's history, and so do all other texts."),
		Example: `  motcua case erase 0001 requester --as minh --reason ` + app.Tr("\"At the applicant's request\"") + `
  motcua case erase 0001 --entry 3 --as minh --reason ` + app.Tr("\"A note on the wrong case\""),
		Args: cobra.RangeArgs(1, 2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			hasField := len(args) > 1
			switch {
			case entry == 0 && hasField:
				flags.Input[engine.KeyField] = args[1]
			case entry != 0 && (!hasField || args[1] == engine.KeyReason):
				flags.Input[engine.KeyField] = strconv.Itoa(entry)
			default:
				return cli.BadInput("say what to erase: give either FIELD, or --entry for one note or reason")
			}
			return flags.do(ctx, s, args)
		}),
	}

	flags.addForCase(app, cmd)
	app.Flags(cmd).Range(&entry, 1, cli.Unlimited, "--entry N", "Erase only the note or reason of entry N")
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
			"unanswered findings that\nconcern you, and any question that a head has put to you.\n\nGive FINDING to " +
			"answer only that finding, or to add to an earlier explanation of it. FINDING is the\nfinding's title, its " +
			"indicator, or the number of a journal entry that it cites. motcua case show CASE\nlists the findings."),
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
