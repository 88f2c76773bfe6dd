package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// auditCmd groups the checks that do not rely on trusting the operator of the server.
func auditCmd(a *app) *cobra.Command {
	c := cli.Group("audit", a.Say("Replay, seal, prove and export the journals"),
		auditReplayCmd(a), auditSealCmd(a), auditWitnessCmd(a), auditProveCmd(a), auditVerifyCmd(a), auditExportCmd(a))
	// An auditor trusts nobody, and an override could word a failed audit as a pass.
	c.PersistentPreRun = func(*cobra.Command, []string) { i18n.Install() }
	return c
}

func auditReplayCmd(a *app) *cobra.Command {
	var dir, until, ref, reference string
	var accepted []string
	c := &cobra.Command{
		Use:   "replay",
		Short: a.Say("Replay all journals and report the first entry that does not match"),
		Long: a.Say(`Replay every journal and compare the result with the stored data. This shows that the database is
consistent, but not that its history is the original one.

To detect history that was rewritten, truncated or backdated, add --seals. The command then also
compares the database with the seals (signed checkpoints) that motcua audit witness has saved.

The exit status is 1 if anything does not match. It is 4 if a restore lost sealed entries and you have
not accepted that restore with --accept.`),
		Example: `  motcua audit replay
  motcua audit replay --case 0001
  motcua audit replay --db audit.db --seals seals`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if ref != "" && dir+until != "" {
				return cli.BadInput("--case cannot be used with seals; to compare one case with them, use motcua audit prove CASE --seals FOLDER")
			}
			if ref != "" {
				return a.query(new(""), func(ctx context.Context, s *session, _ []string) error { return replayCase(ctx, s, ref) })(c, args)
			}
			seals, err := openSeals(dir)
			if err != nil {
				return err
			}
			if until != "" {
				seals, err = a.receivedUntil(c.Context(), seals, until)
			}
			if err != nil {
				return err
			}
			calendars := procedures.Calendar
			if reference != "" {
				cal, err := loadCalendar(reference)
				if err != nil {
					return err
				}
				calendars = func(string) (*calendar.Calendar, error) { return cal, nil }
			}
			attachments, err := a.Attachments(a.DB)
			if err != nil {
				return err
			}
			st, err := a.OpenStore(c.Context(), a.DB, cli.ReadOnly, false)
			if err != nil {
				return err
			}
			defer st.Close()
			ctx, stop := context.WithCancel(c.Context())
			defer stop()
			go server.PaceCollector(ctx)
			bar := a.Progress(progressSteps, a.Say("Auditing"))
			ctx = audit.WithProgress(ctx, func(done, of int64) { bar.Set(int(progressSteps * float64(done) / float64(of))) })
			v, err := audit.Sealed(ctx, st, attachments, seals, calendars)
			if bar.Done(); err != nil {
				return err
			}
			v, unknown := v.Accept(accepted...)
			if len(unknown) > 0 && (v.OK || v.IsLost()) {
				fmt.Fprint(a.Err, a.Say("No restore has the code %s.\n", strings.Join(unknown, ", ")))
			}
			if seals != nil && v.OK && v.Seals == nil {
				fmt.Fprintln(a.Err, a.Say("None of the seals was of use: they were received after --until, or a restore has broken them."))
			}
			if err := a.Print(v); err != nil || v.OK {
				return err
			}
			if !v.IsLost() {
				return cli.ErrRejected
			}
			flags := ""
			for _, l := range v.Losses {
				flags += " --accept " + l.Code
			}
			return &cli.ExitError{Status: cli.StatusLost, Message: i18n.T("ask why the database was restored, and what was lost; if you accept the explanation, run this again with%s", flags)}
		},
	}
	f := a.Flags(c)
	f.Add(&dir, "--seals FOLDER", "Compare the database with the seals in this folder")
	f.Add(&until, "--until TIME", "Ignore seals received after this time, such as those that are newer than the copy")
	f.Add(&accepted, "--accept CODE", "Accept the restore with this code, although it has lost sealed entries")
	f.Add(&reference, "--calendar NAME", "Compare the districts' calendars with this built-in calendar or file")
	f.Add(&ref, "--case CASE", "Replay only this case; to compare one case with a seal, use audit prove")
	return c
}

// progressSteps is how often the bar of an audit is drawn at most.
const progressSteps = 1000

func replayCase(ctx context.Context, s *session, ref string) error {
	v, err := audit.For(s.Client).Audit(ctx, ref)
	if err != nil {
		return err
	}
	if err := s.app.Print(v); err != nil {
		return err
	}
	if !v.OK {
		return cli.ErrRejected
	}
	return nil
}

// openSeals returns the seals in the folder of --seals, which must have some, or nil without the flag.
func openSeals(dir string) (seal.Archive, error) {
	if dir == "" {
		return nil, nil
	}
	districts, err := folder.Seals(dir).Districts()
	switch {
	case err != nil:
		return nil, cli.ReadError(dir, err)
	case len(districts) == 0:
		return nil, cli.BadInput("%q has no seals; name the folder that motcua audit witness writes to", dir)
	}
	return folder.Seals(dir), nil
}

// receivedUntil applies the flag --until.
func (a *app) receivedUntil(ctx context.Context, seals seal.Archive, until string) (seal.Archive, error) {
	if seals == nil {
		return nil, cli.MissingFlag("--seals")
	}
	at, err := view.ParseAsOf(until, a.storeZone(ctx))
	return seal.Until(seals, at), err
}
