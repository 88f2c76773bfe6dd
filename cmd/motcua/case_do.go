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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

func caseDoCmd(a *app) *cobra.Command {
	f := newCommandFlags("")
	c := &cobra.Command{
		Use:   "do CASE... EVENT",
		Short: a.Say("Make a move, or send a built-in event such as claim, release, forward, assign or note"),
		Long: a.Say(`Make a move that the procedure defines, or send a built-in event such as claim, release, forward, assign,
note, resume or take_back. motcua case options lists the possible events and what each event needs.

CASE is a case number, the end of a case number, a key or an id. In a request for a supplement, name the
missing documents with --set lacks=a,b.`) + "\n\n" +
			a.Say(`Several cases of one district each get their own command, in the given order. They share --reason,
--officer, --unit and --for, and take no values, documents or --expect. If a case is unknown or is named
twice, nothing is sent. A refusal stops no other case, but the exit status is then 1. With --id, it is
safe to run the same command again after an interruption.`),
		Example: `  motcua case do 0001 accept --as diep
  motcua case do 0001 claim --as nga
  motcua case do 0001 forward --as nga --unit do-thi --reason ` + a.Say("\"A matter of planning\"") + `
  motcua case do 0001 assign --as minh --officer nga
  motcua case do 0001 0002 0003 assign --as minh --officer nga --id monday
  motcua case do 0001 send_reminder --as minh
  motcua case do 0001 ask_explanation --as minh --reason ` + a.Say("\"Why is it late?\"") + `
  motcua case do 0001 accept_answer --as minh --answer 7`,
		Args: cobra.MinimumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 2 {
				return a.update(f.do)(c, args)
			}
			return cli.Interruptible(a.update(f.doEach))(c, args)
		},
	}
	f.addForCase(a, c)
	f.addReason(a, c)
	f.addForAnyEvent(a, c)
	a.Flags(c).Add(f.setter(engine.Stated), "--received TIME", "Record that the applicant brought what was requested at this earlier time")
	return c
}

// do sends the command to the case in args[0]. If it has no event yet, args[1] names it.
func (f *commandFlags) do(ctx context.Context, s *session, args []string) error {
	if f.Event == "" {
		f.move = args[1]
	}
	if err := f.complete(ctx, s, args[0]); err != nil {
		return s.printRefusal(err) // an external case may be refused already here
	}
	result, err := s.Do(ctx, f.ref, f.Command)
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		s.nameHolder(ctx, f.ref, refused.Refusal)
	}
	return s.printAnswer(ctx, result, err)
}

// nameHolder adds the holder's name to a refusal that says that the move is for the holder.
func (s *session) nameHolder(ctx context.Context, id string, r *casefile.Refusal) {
	if r.Code != casefile.CodeNotYours || !slices.Contains(strings.Split(r.Args["by"], ","), procedure.ByHolder) {
		return
	}
	if c, err := s.Case(ctx, id); err == nil && c.Holder != nil {
		who := c.Holder.UnitTitle
		if c.Holder.Officer != nil {
			who = cmp.Or(c.Holder.OfficerName, *c.Holder.Officer) + ", " + who
		}
		r.Reason = i18n.T("%s; the case is with %s", r.Reason, who)
	}
}

func caseExtendCmd(a *app) *cobra.Command {
	var add, to string
	f := newCommandFlags(engine.Extend)
	c := &cobra.Command{
		Use:     "extend CASE CLOCK",
		Short:   a.Say("Extend a time limit; the CLOCK \"visit\" is the limit of the current step"),
		Example: `  motcua case extend 0003 legal --as minh --add "2 working days" --reason ` + a.Say("\"It must be verified\""),
		Args:    cobra.ExactArgs(2),
		RunE: a.update(func(ctx context.Context, s *session, args []string) error {
			if add != "" && to != "" {
				return cli.BadInput("use either --add or --to")
			}
			if f.Field = args[1]; add+to != "" {
				f.Amounts = map[string]string{f.Field: add + to}
			}
			return f.do(ctx, s, args)
		}),
	}
	f.addForCase(a, c)
	f.addReason(a, c)
	f.addValues(a, c) // the move that extends a clock may need them
	a.Flags(c).Add(&add, "--add DURATION", "Extend by this much, such as \"5 working days\" (default: the most allowed)")
	a.Flags(c).Add(&to, "--to DATE", "Extend to this date, which becomes the last day")
	return c
}
