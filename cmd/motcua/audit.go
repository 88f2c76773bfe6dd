package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

// auditCmd builds `motcua audit`, the group of commands with which an auditor checks the journals without having to
// trust the server's operator.
func auditCmd(app *app) *cobra.Command {
	cmd := cli.Group("audit", app.Tr("Replay and export the journals, and make checkpoints and proofs"),
		auditReplayCmd(app), auditCheckpointCmd(app), auditWitnessCmd(app),
		auditProveCmd(app), auditVerifyCmd(app), auditExportCmd(app))

	// Use only the built-in translations. A file from MOTCUA_LOCALES could reword a failed audit as a pass.
	cmd.PersistentPreRun = func(*cobra.Command, []string) { i18n.Install() }
	return cmd
}

// auditReplay holds the flags of `motcua audit replay`, which verifies a database by replaying all its journals.
type auditReplay struct {
	*app
	checkpointFolder, until string
	accepted                []string // --accept: each code excuses the history that one restore from backup has lost
	calendar                string   // --calendar: a reference against which the districts' calendars are checked
	ref                     string   // --case: the only case to replay, or ""
	district, at            string
	period                  view.Period
	showsDetails            bool
}

func auditReplayCmd(app *app) *cobra.Command {
	replay := &auditReplay{app: app}
	cmd := &cobra.Command{
		Use:   "replay",
		Short: app.Tr("Replay all journals and report the first entry that does not match"),
		Long: app.Tr("Replay every journal and compare the result with the stored data. This shows that the database is\n" +
			"consistent, but not that its history is the original one.\n\nWith --case, print each entry of that case: " +
			"who did what and when, the state, holder and due date\nthat followed, and whether deciding the entry " +
			"again gave the same result.\n\nTo detect history that was rewritten, " +
			"truncated or backdated, add --checkpoints. The command then also\ncompares the database with the " +
			"signed checkpoints that the command audit witness has saved.\n\nThe exit status is 1 if anything does not " +
			"match, or an attachment is missing. It is 4 if a restore lost\ncheckpointed entries and you have not " +
			"accepted that restore with --accept."),
		Example: `  motcua audit replay
  motcua audit replay --case 0001
  motcua audit replay --district phuong-hoan-kiem --at 2026-11-30
  motcua audit replay --db audit.db --checkpoints checkpoints`,
		Args: cobra.NoArgs,
		RunE: replay.run,
	}

	flags := app.Flags(cmd)
	flags.Add(&replay.showsDetails, "--details", "Print the whole audit as a document, with a row for each listed case")
	flags.Add((*string)(&replay.period), "--period PERIOD", "Count the cases received in this period, and list what was done in it, such as 2026-03 or 2026-Q1")
	flags.Add(&replay.checkpointFolder, "--checkpoints FOLDER", "Compare the database with the checkpoints in this folder")
	flags.Add(&replay.until, "--until TIME", "Ignore checkpoints that the witness received after this time; use this to audit an older backup")
	flags.Add(&replay.accepted, "--accept CODE", "Accept a database restore that lost checkpointed entries; the audit prints the restore's CODE")
	flags.Add(&replay.calendar, "--calendar NAME", "Compare the districts' calendars with this built-in calendar or file")
	flags.Add(&replay.ref, "--case CASE", "Replay only this case, and show each entry; to compare one case with a checkpoint, use audit prove")
	flags.Add(&replay.district, "--district DISTRICT", "Replay only this district")
	flags.Add(&replay.at, "--at TIME", "Replay only what had been recorded by this time, or by the end of this date")
	return cmd
}

func (r *auditReplay) run(cmd *cobra.Command, args []string) error {
	if _, _, isValid := r.period.Dates(); r.period != "" && !isValid {
		return cli.BadInput("cannot read the period “%s”; write it like 2026-W50, 2026-W38..2026-W50, 2026-11 or 2026", r.period)
	}

	if r.ref == "" {
		return r.replayAll(cmd.Context())
	}
	if r.checkpointFolder != "" || r.until != "" || len(r.accepted) > 0 {
		return cli.BadInput("--case cannot be used with checkpoints; to compare one case with them, use motcua audit prove CASE --checkpoints FOLDER")
	}

	return r.query(&r.at, r.replayCase)(cmd, args)
}

// scope returns the district's id that --district names, and the time of --at. Each is zero if its flag is not set. An
// audit without these flags opens no engine, so that it can report damage that would stop one.
func (r *auditReplay) scope(ctx context.Context) (district string, until time.Time, err error) {
	if r.district == "" && r.at == "" {
		return "", until, nil
	}
	s, err := r.openAsOf(ctx, r.at)
	if err != nil {
		return "", until, err
	}
	defer s.close()

	district = r.district
	s.Client = s.At(time.Time{}) // a district that was created later is not unknown
	if err := s.within(ctx, &district); err != nil {
		return "", until, err
	}
	until, err = s.pastTime(ctx)
	return district, until, err
}

// replayAll audits the whole database and prints the result. It replays every journal, and compares the outcome with
// the stored data. With --checkpoints, it also compares the database with saved, signed hashes of the logs.
func (r *auditReplay) replayAll(ctx context.Context) error {
	checkpoints, err := openCheckpoints(r.checkpointFolder)
	if err != nil {
		return err
	}
	district, until, err := r.scope(ctx)
	if err != nil {
		return err
	}
	var ignored cutoff
	if r.until != "" {
		if checkpoints, ignored, err = r.receivedUntil(ctx, checkpoints, r.until); err != nil {
			return err
		}
	}

	// The audit checks each district's working calendars against a reference, and this function supplies the reference
	// by name. Normally it is the built-in calendar of that name. With --calendar, all districts get the same
	// reference.
	calendars := procedures.Calendar
	if r.calendar != "" {
		reference, err := loadCalendar(r.calendar)
		if err != nil {
			return err
		}
		calendars = func(string) (*calendar.Calendar, error) { return reference, nil }
	}

	attachments, err := r.Attachments(r.DB)
	if err != nil {
		return err
	}
	st, err := r.OpenStore(ctx, r.DB, cli.ReadOnly, false)
	if err != nil {
		return err
	}
	defer st.Close()

	// Stop PaceCollector on return, because it would otherwise keep tuning the garbage collector after the audit.
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go server.PaceCollector(ctx)

	bar := r.Progress(progressSteps, r.Tr("Auditing"))
	result, err := audit.Replay(ctx, st, audit.Options{
		Attachments: attachments,
		Checkpoints: checkpoints,
		Calendars:   calendars,
		Period:      r.period,
		District:    district,
		Until:       until,
		Progress:    func(done, of int64) { bar.Set(int(progressSteps * float64(done) / float64(of))) },
	})
	bar.Done()
	if err != nil {
		return err
	}

	// A hidden contradiction also outranks a loss, which --accept could excuse.
	result.Cutoff = ignored.text
	if ignored.contradiction != nil && (result.FirstDiscrepancy == nil || result.IsLost()) {
		result.FirstDiscrepancy = ignored.contradiction
	}
	return r.report(result, checkpoints != nil)
}

// report prints the result of an audit. If the audit failed, it returns an error that sets the exit status.
// hasCheckpoints says whether the auditor supplied saved checkpoints.
//
// Restoring a backup can lose recent history, which normally fails the audit. The audit gives each such loss a code,
// and the auditor can excuse the loss by passing that code to --accept.
func (r *auditReplay) report(result auditview.Audit, hasCheckpoints bool) error {
	result, unknownCodes := result.Accept(r.accepted...)
	result.Release = thisRelease()
	isConsistent := result.FirstDiscrepancy == nil

	// Report unknown codes only if the list of losses is complete. Any other kind of discrepancy may have stopped the
	// audit before it found every loss.
	if len(unknownCodes) > 0 && (isConsistent || result.IsLost()) {
		fmt.Fprint(r.Err, r.Tr("No database restore has the code %s.\n", strings.Join(unknownCodes, ", ")))
	}
	// Say so if no checkpoint was usable. The auditor would otherwise believe that the database had been verified
	// against the checkpoints.
	if hasCheckpoints && isConsistent && result.Checkpoints == nil {
		fmt.Fprintln(r.Err, r.Tr("No checkpoint could be checked: each was either received after the time given with --until, or invalidated by a database restore."))
	}

	var shown any = render.AuditSummary{Audit: result, DetailsOption: "--details"}
	if r.showsDetails || r.JSON {
		shown = result
	}
	if err := r.Print(shown); err != nil {
		return err
	}

	if r.until == "" && failsNewerCheckpoint(result) {
		fmt.Fprintln(r.Err, r.Tr("If you are auditing a copy of the database that is older than the checkpoint, add --until with the time at which you requested that copy. If the copy is older than every checkpoint, ask for a newer copy instead."))
	}
	if !isConsistent && !result.IsLost() && !r.JSON {
		if result.FirstDiscrepancy.Checkpoint != nil {
			fmt.Fprintln(r.Err, r.Tr("Check that --checkpoints names the folder for this database: another database's checkpoints also cause a mismatch."))
		}
		fmt.Fprintln(r.Err, r.Tr("Keep this output, the audited copy and any checkpoints unchanged. Ask the operator for a written explanation and a full backup."))
	}
	return auditFailure(result)
}

// failsNewerCheckpoint reports whether the audit may have failed only because it ran on an old copy of the database.
//
// An audit compares the logs with checkpoints, which are signed hashes that the auditor saved from the live database.
// Even an untampered copy can fail to match a checkpoint that is newer than the copy.
func failsNewerCheckpoint(result auditview.Audit) bool {
	found := result.FirstDiscrepancy
	if found == nil || found.Checkpoint == nil || result.IsLost() {
		return false
	}

	isAboutLog := found.Check == auditview.CheckCheckpointLog || found.Check == auditview.CheckCheckpointConfigLog
	return isAboutLog && found.Checkpoint.After(result.Dated)
}

// auditFailure converts the result of an audit into an error that sets the program's exit status. It returns nil if the
// audit passed. The status is 4 if the only problem is history that was lost in a database restore, and 1 for any other
// failure.
func auditFailure(result auditview.Audit) error {
	switch {
	case result.OK:
		return nil
	case result.IsEmpty(): // a script must not take the wrong database for one that has passed
		return cli.ErrRejected
	case result.FirstDiscrepancy == nil: // so the audit failed because attachments are missing
		message := i18n.T("attachments are missing, so the audit is incomplete; if they are in another folder, name it with --attachments")
		return &cli.ExitError{Status: cli.StatusRejected, Message: message}
	case !result.IsLost():
		return cli.ErrRejected
	}

	// The only discrepancy is history that was lost in a restore. Show the flags with which the auditor can accept the
	// loss.
	acceptFlags := ""
	for _, loss := range result.Losses {
		acceptFlags += " --accept " + loss.Code
	}
	message := i18n.T("ask the operator why the database was restored, and what was lost; if you accept the explanation, run this command again with%s", acceptFlags)
	return &cli.ExitError{Status: cli.StatusLost, Message: message}
}

// progressSteps is the number of steps in an audit's progress bar, which limits how often the bar is redrawn.
const progressSteps = 1000

func (r *auditReplay) replayCase(ctx context.Context, s *session, _ []string) error {
	if err := s.within(ctx, &r.district); err != nil {
		return err
	}
	until, err := s.pastTime(ctx)
	if err != nil {
		return err
	}
	result, err := audit.For(s.Client).Audit(ctx, r.ref, audit.ClientOptions{Period: r.period, Until: until})
	if err != nil {
		return err
	}

	result.Release = thisRelease()
	if err := s.app.Print(result); err != nil {
		return err
	}
	return auditFailure(result.Audit)
}

// openCheckpoints opens the folder named by --checkpoints, in which an auditor has saved checkpoints. It returns nil if
// dir is "", and an error if the folder contains no checkpoints.
func openCheckpoints(dir string) (checkpoint.Archive, error) {
	if dir == "" {
		return nil, nil
	}

	archive := folder.Checkpoints(dir)
	districts, err := archive.Districts()
	if err != nil {
		return nil, cli.ReadError(dir, err)
	}
	if len(districts) == 0 {
		return nil, cli.BadInput("%q has no checkpoints; name the folder that the command audit witness writes to", dir)
	}
	return archive, nil
}
