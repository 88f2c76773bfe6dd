package command

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Migration is the argument of [Migrate]. It is the internal copy of engine.Migration, which documents the fields.
type Migration struct {
	Procedure        string
	From, To         int
	States           map[string]string
	WaivedConditions []string
	ReceivedFrom     calendar.Date
	Reason           string
	By               string
	DryRun           bool
	Progress         func(cases int)
}

// Migrate switches the open cases of a procedure from one version to another, and reports which cases migrated and
// which could not. Each case is migrated in its own transaction, so an error may leave some cases migrated. Migrate
// implements engine.Client.Migrate.
func Migrate(ctx context.Context, scope snapshot.Scope, migration Migration) (view.Migration, error) {
	// A dry run writes nothing, so it can use apicall.Present, which works even while the system clock is not trusted. But
	// a client that views a past time may not migrate at all, so give it apicall.Change, which rejects such a client.
	mode := apicall.Present
	if !migration.DryRun || scope.IsRewound() {
		mode = apicall.Change
	}
	ctx, exec, err := begin(ctx, scope, mode)
	if err != nil {
		return view.Migration{}, err
	}
	districts, err := exec.Rights.DistrictsFor(ctx, auth.OpCaseMigrate)
	if err != nil {
		return view.Migration{}, err
	}

	run := &migrator{executor: exec, Migration: migration}
	if err := run.prepare(ctx); err != nil {
		return view.Migration{}, err
	}

	// Each district records an administrator as responsible for the migration. Validate all of them before writing
	// anything.
	authors, err := run.authors(ctx, districts)
	if err != nil {
		return view.Migration{}, err
	}
	for i, district := range districts {
		if err := run.migrateDistrict(ctx, district, authors[i]); err != nil {
			return view.Migration{}, err
		}
	}

	presenter.SortMigration(&run.doc)
	run.doc.DryRun = migration.DryRun
	run.doc.Missing = exec.MissingDistricts()
	return run.doc, nil
}

// maxReasonBytes is the maximum length of Migration.Reason, the same as for the reason of a transition.
const maxReasonBytes = 4096

// migrator holds the state of one call of [Migrate]: the target version of the procedure, and the response being built.
type migrator struct {
	executor
	Migration
	to  *procedure.Machine
	fee i18n.Text // the fee of the target version
	doc view.Migration
}

// prepare validates the migration's arguments and loads both versions of the procedure. It stores the target version in
// x.to, and an empty response in x.doc.
func (x *migrator) prepare(ctx context.Context) error {
	if x.DryRun && strings.TrimSpace(x.Reason) == "" {
		x.Reason = "preview" // the decider requires a reason, but a dry run never records it
	}

	switch {
	case x.From < 1 || x.To < 1 || x.From == x.To:
		return errs.New(errs.ErrInvalid, "a migration needs two different version numbers, each at least 1")
	case strings.TrimSpace(x.Reason) == "":
		return errs.New(errs.ErrInvalid, "a reason for the migration is required").
			WithHint("say what is wrong with the old version")
	case len(x.Reason) > maxReasonBytes || !utf8.ValidString(x.Reason):
		return errs.New(errs.ErrInvalid, "the reason is longer than 4 KB, or is not UTF-8")
	}

	from, err := x.Districts.Procedure(ctx, x.Procedure, x.From)
	if err != nil {
		return err
	}
	to, err := x.Districts.Procedure(ctx, x.Procedure, x.To)
	if err != nil {
		return err
	}
	if why := decider.CheckStateMap(from.Machine, to.Machine, journal.NewStateMap(x.States)); !why.IsZero() {
		return &errs.Error{Kind: errs.ErrInvalid, Message: why}
	}
	for _, step := range x.WaivedConditions {
		if from.Machine.State(step) == nil {
			return errs.New(errs.ErrInvalid, "version %d has no step “%s”", x.From, step)
		}
	}

	x.to = to.Machine
	x.fee = procedure.ShownFee(to.Machine, to.Definition)
	x.doc = presenter.NewMigration(from.Machine, to.Machine, x.Lang)
	x.doc.ReceivedFrom = x.ReceivedFrom
	// Warn that the totals omit cases hidden from the caller. Do so for every confidential procedure, so that the
	// warning does not reveal whether such cases exist.
	x.doc.IsUncounted = from.Machine.Confidential
	return nil
}

// authors returns the id of the administrator to record as responsible for the migration, once for each of the given
// districts. It returns an error if the administrator named in x.By is ambiguous, or may not migrate cases in one of
// the districts.
func (x *migrator) authors(ctx context.Context, districts []string) ([]string, error) {
	// Several districts may have an officer with the same name, so the operator must write "district:name". Other
	// callers can name only themselves.
	isUnqualified := x.By != "" && !strings.Contains(x.By, ":")
	if x.IsOperator && len(districts) > 1 && isUnqualified {
		return nil, &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("it is not clear which district the person “%s” belongs to", x.By),
			Hint:    i18n.T("put the person's district before the name, as in tinh:%s", x.By),
		}
	}

	authors := make([]string, len(districts))
	for i, district := range districts {
		author, err := x.author(ctx, district)
		if err != nil {
			return nil, err
		}
		authors[i] = author
	}
	return authors, nil
}

// author returns the id of the administrator to record as responsible for migrating a district's cases. Normally that
// is the caller. If the caller is the server's operator, the result is the administrator named in x.By, or "" if x.By
// is empty.
func (x *migrator) author(ctx context.Context, district string) (string, error) {
	if !x.IsOperator {
		if x.By != "" && x.By != x.Who.Officer {
			return "", errmap.ImpersonationError()
		}
		return x.Rights.AuthorIn(ctx, district)
	}
	if x.By == "" {
		return "", nil
	}

	// A name without a "district:" prefix belongs to the district being migrated. [migrator.authors] allows such a name
	// only if a single district is migrated.
	home, typed, isQualified := strings.Cut(x.By, ":")
	if !isQualified {
		home = district
		typed = x.By
	}
	officer, err := x.Find.Resolve(ctx, errs.NounOfficer, home, "", typed)
	if err != nil {
		return "", err
	}

	// The operator may name only somebody who has the right to migrate these cases.
	_, named, err := apicall.Begin(ctx, x.As(view.Identity{District: home, Officer: officer}), apicall.Present)
	if err != nil {
		return "", err
	}
	if err := named.Rights.Check(ctx, auth.OpCaseMigrate, district, ""); err != nil {
		return "", err
	}
	return named.Rights.AuthorIn(ctx, district)
}

// migrateDistrict migrates each open case of the old version in the given district, and in the districts that were
// merged into it. author is the administrator to record as responsible.
func (x *migrator) migrateDistrict(ctx context.Context, district, author string) error {
	logs, err := x.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	reach, err := x.Rights.Reach(ctx, auth.OpCaseList, district)
	if err != nil {
		return err
	}
	mayList := reach > auth.ReachNothing // the right to migrate cases does not include the right to see their numbers

	for _, log := range logs {
		open := store.All(ctx, x.Store, store.Query{District: log, Status: store.Open})
		for read, err := range x.Node.Cases.Each(ctx, open) {
			if err != nil {
				return errmap.Wrap(err)
			}
			if read.Err != nil { // fail rather than silently skip a damaged case, which may need migrating
				return errmap.Wrap(read.Err)
			}

			stored := read.Stored()
			isSelected, err := x.selects(ctx, stored)
			if err != nil {
				return err
			}
			if !isSelected {
				continue
			}

			if err := x.migrateCase(ctx, stored, author, mayList); err != nil {
				return err
			}
		}
	}
	return nil
}

// selects reports whether the migration covers an open case, given its version and the date on which it was received.
func (x *migrator) selects(ctx context.Context, stored txn.StoredCase) (bool, error) {
	if stored.Procedure != x.Procedure || stored.Version != x.From {
		return false, nil
	}
	if x.ReceivedFrom == 0 {
		return true, nil
	}

	state, err := x.Districts.ConfigLog(ctx, stored.District)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	// A transferred case counts from its receipt in the first district, as on the applicant's receipt.
	received := calendar.Earliest(stored.Origin.Received, stored.CountsFrom())
	return state.Zone().DateOf(received) >= x.ReceivedFrom, nil
}

// migrateCase migrates one case in the name of the given administrator, and adds the outcome to the response, x.doc. In
// a dry run it only tries the migration in memory. If the case cannot migrate, that is reported in the response and is
// not an error.
//
// If mayList is false, the response counts the case but does not identify it.
func (x *migrator) migrateCase(ctx context.Context, stored txn.StoredCase, by string, mayList bool) error {
	sub, err := x.newSubmission(ctx, by, record.CaseKey(stored.District, stored.ID))
	if err != nil {
		return err
	}
	before, result, err := x.try(ctx, stored, *sub)
	if err != nil {
		return err
	}

	if !x.DryRun && result.Refusal == nil {
		done, err := x.execute(ctx, sub)
		var refusal *casefile.Refusal
		refused, isRefused := errors.AsType[*errs.RefusedError](err)
		switch {
		case isRefused && errors.As(refused, &refusal): // the trial passed, but the case may have changed since
			result = presenter.MigrationResult{Refusal: refusal}
		case err != nil:
			return err
		case !done.Replayed:
			// Replace the simulated result with the real one. If the commit had to be resent and was recognised as a
			// retry (Replayed), the real result lacks the updated case, so the simulated one is kept.
			result = presenter.MigrationResult{Entry: &done.RawEntry, After: done.After}
		}
	}

	// Leave a confidential case out of the response if the responsible administrator may not see it, because even a
	// count would reveal its existence. ActAs applies that administrator's rights when the caller is the server's
	// operator.
	x.Rights.ActAs(by)
	isHidden, err := x.Rights.IsHidden(ctx, stored.Machine, before)
	if err != nil {
		return err
	}
	if isHidden {
		return nil
	}
	if why := result.Refusal; why != nil && (why.Code == casefile.CodeClosed || why.Code == casefile.CodeStale) {
		return nil // the case has ended or migrated in the meantime
	}

	described, err := x.Read.Describe(ctx, txn.StoredCase{Case: before, Machine: stored.Machine, Number: stored.Number})
	if err != nil {
		return err
	}
	if described.Definition, err = x.Node.Machines.DefinitionOf(ctx, stored.Machine); err != nil {
		return errmap.Wrap(err)
	}
	described.AddMigration(&x.doc, x.to, x.fee, result, mayList)
	if x.Progress != nil {
		x.Progress(x.doc.Migrated + x.doc.Stayed)
	}
	return nil
}

// newSubmission builds the command that migrates one case in the name of the given administrator. The command gets a
// new id and the current time.
func (x *migrator) newSubmission(ctx context.Context, by string, key store.Key) (*submission, error) {
	sub, err := x.draftSubmission(Command{Input: map[string]any{procedure.NeedReason: x.Reason}})
	if err != nil {
		return nil, err
	}

	// Each entry needs the time at which it is written. A dry run writes nothing, so it reads the clock only once,
	// because reading a virtual clock queries the store.
	if !x.DryRun || x.At.IsZero() {
		x.At, err = x.commandTime(ctx, sub.cmd.At)
		if err != nil {
			return nil, err
		}
	}

	sub.cmd.Actor = journal.Engine
	sub.key = key
	sub.now = x.At
	sub.migration = &decider.MigrationInput{
		From:             x.From,
		To:               x.to,
		By:               by,
		States:           journal.NewStateMap(x.States),
		WaivedConditions: x.WaivedConditions,
	}
	sub.id, err = record.NewID(sub.now, sub.random)
	return sub, err
}

// try simulates the migration of a case, without storing anything. The first result is the case just before the
// migration, with any due timers fired. The second is the migration's outcome. A refusal is part of that outcome, not
// an error.
//
// The submission is passed by value because the simulation modifies it, and the caller may still execute the original.
func (x *migrator) try(
	ctx context.Context, stored txn.StoredCase, sub submission,
) (before *casefile.Case, result presenter.MigrationResult, err error) {
	state, err := x.Districts.ConfigLog(ctx, stored.District)
	if err != nil {
		return nil, result, errmap.Wrap(err)
	}
	if state.Calendar(stored.Calendar) == nil {
		// The case uses a calendar that is newer than this copy of the configuration log.
		state, err = x.Node.ConfigLogs.Refresh(ctx, stored.District)
		if err != nil {
			return nil, result, errmap.Wrap(err)
		}
	}

	// First run the decider without a command, to fire due timers and apply configuration changes. The first entry of
	// the second decision is then the migration itself.
	var timers decider.Decision
	asked := calendar.Later(sub.now, stored.At) // the case may have changed since the dry run read the clock
	now := directory.AfterLastRecord(state, asked)
	if err := decider.DecideIn(stored.Machine, state, state.Timeline, stored.Case, nil, now, &timers); err != nil {
		return nil, result, errmap.Wrap(err)
	}
	before = timers.After()

	var migrated decider.Decision
	cmd, err := sub.prepare(before, stored.Machine, state.LatestCalendar())
	if err == nil {
		err = decider.DecideIn(stored.Machine, state, state.Timeline, before, cmd, now, &migrated)
	}
	if refusal, ok := errors.AsType[*casefile.Refusal](err); ok {
		return before, presenter.MigrationResult{Refusal: refusal}, nil
	}
	if err != nil {
		return before, result, errmap.Wrap(err)
	}
	return before, presenter.MigrationResult{Entry: &migrated.Entries[0], After: migrated.After()}, nil
}
