package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

func caseDoCmd(app *app) *cobra.Command {
	flags := newCommandFlags("")
	cmd := &cobra.Command{
		Use:   "do CASE... EVENT",
		Short: app.Tr("Make a transition, or send a built-in event such as claim, release, forward, assign or note"),
		Long: app.Tr("Make a transition that the procedure defines, or send a built-in event such as claim, release, "+
			"forward,\nassign, note, resume or take_back. The command case options lists the possible events and what "+
			"each needs.\n\nCASE is a case number, the end of a case number, a key or an id. In a request for a "+
			"supplement, name the\nmissing documents with --set lacks=a,b.") + "\n\n" +
			app.Tr("If you name several cases of one district, each case gets its own command, in the given order. The\n"+
				"commands share --reason, --officer, --unit and --for, and cannot have values, documents or "+
				"--if-match.\nIf a case is unknown or is named twice, nothing is sent. If one command is refused, the "+
				"others are still\nsent, and the exit status is 1. With --id, it is safe to run the same command again "+
				"after an interruption."),
		Example: `  motcua case do 0001 accept --as diep
  motcua case do 0001 claim --as nga
  motcua case do 0001 forward --as nga --unit do-thi --reason ` + app.Tr("\"A matter of planning\"") + `
  motcua case do 0001 assign --as minh --officer nga
  motcua case do 0001 0002 0003 assign --as minh --officer nga --id monday
  motcua case do 0001 send_reminder --as minh
  motcua case do 0001 ask_explanation --as minh --reason ` + app.Tr("\"Why is it late?\"") + `
  motcua case do 0001 accept_answer --as minh --answer 7`,
		Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			// Two arguments mean one case and the event. Catch Ctrl-C only for several cases, because the command can
			// then stop partway, and must print which cases have changed.
			if len(args) == 2 {
				return app.update(flags.do)(cmd, args)
			}
			return cli.Interruptible(app.update(flags.doEach))(cmd, args)
		},
	}

	flags.addForCase(app, cmd)
	flags.addReason(app, cmd)
	flags.addForAnyEvent(app, cmd)
	app.Flags(cmd).Add(flags.setter(engine.KeyStated), "--received TIME",
		"Record that the applicant supplied the requested documents at this earlier time")
	return cmd
}

// do sends the command that the flags describe to the case named by args[0], and prints the result. If f.Event is
// empty, as in `motcua case do`, args[1] names the event to send.
func (f *commandFlags) do(ctx context.Context, s *session, args []string) error {
	if f.Event == "" {
		f.transition = args[1]
	}
	if err := f.complete(ctx, s, args[0]); err != nil {
		return s.printRefusal(err)
	}

	result, err := s.Do(ctx, f.ref, f.Command)
	if refusal, ok := errors.AsType[*casefile.Refusal](err); ok {
		s.nameAssignee(ctx, f.ref, refusal)
	}
	return s.printAnswer(ctx, result, err)
}

// nameAssignee makes a refusal more helpful. The engine may refuse a command because only the case's assignee may send
// it. nameAssignee then appends the assignee's name to refusal.Reason, so that the user knows whom to ask. Other
// refusals are left unchanged.
func (s *session) nameAssignee(ctx context.Context, id string, refusal *casefile.Refusal) {
	allowed := strings.Split(refusal.Args["by"], ",")
	if refusal.Code != casefile.CodeNotYours || !slices.Contains(allowed, procedure.ByAssignee) {
		return
	}

	doc, err := s.Case(ctx, id)
	if err != nil {
		return // the refusal is still useful without the name
	}
	assignee := doc.Assignee
	if assignee == nil { // the case has ended
		return
	}

	who := assignee.UnitTitle
	if assignee.Officer != nil { // nil if no officer of the unit has claimed the case
		who = cmp.Or(assignee.OfficerName, *assignee.Officer) + ", " + who
	}
	refusal.Reason = i18n.T("%s; the case is with %s", refusal.Reason, who)
	if assignee.Vacant && assignee.Role != organisation.AnyRole {
		rank, _ := procedure.SplitRole(assignee.Role)
		refusal.Reason = i18n.T("%s, where nobody with the required role “%s” is available", refusal.Reason, rank)
	}
}

func caseExtendCmd(app *app) *cobra.Command {
	var add, to string
	flags := newCommandFlags(engine.Extend)
	cmd := &cobra.Command{
		Use:     "extend CASE TIMER",
		Short:   app.Tr(`Extend a time limit; to extend the current step's limit, give "visit" as TIMER`),
		Example: `  motcua case extend 0003 legal --as minh --add "2 working days" --reason ` + app.Tr("\"It must be verified\""),
		Args:    cobra.ExactArgs(2),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			if add != "" && to != "" {
				return cli.BadInput("use either --add or --to")
			}

			flags.Input[engine.KeyField] = args[1]
			// Both flags set the same input, because the engine can tell a duration from a date. If neither is given,
			// the engine extends the limit by the maximum allowed.
			if amount := cmp.Or(add, to); amount != "" {
				flags.Input[engine.ExtendKey(args[1])] = amount
			}
			return flags.do(ctx, s, args)
		}),
	}

	flags.addForCase(app, cmd)
	flags.addReason(app, cmd)
	flags.addValues(app, cmd) // the transition that extends the timer may require values
	app.Flags(cmd).Add(&add, "--add DURATION", "Extend by this much, such as \"5 working days\" (default: the most allowed)")
	app.Flags(cmd).Add(&to, "--to DATE", "Extend to this date, which becomes the last day")
	return cmd
}
