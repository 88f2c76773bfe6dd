package command

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Migration mirrors engine.Migration, which documents it.
type Migration struct {
	Procedure string
	From, To  int
	States    map[string]string
	Reason    string
	By        string
	DryRun    bool
	Progress  func(cases int)
}

// Migrate pins the open cases of one version of a procedure to another, each in a transaction of its own.
func Migrate(ctx context.Context, scope snapshot.Scope, migration Migration) (view.Migration, error) {
	// A dry run writes nothing, so it need not be rejected, as a change is, while the clock is not trusted. But it
	// cannot answer for another time, and takes the mode Change to have such a client rejected.
	mode := core.Present
	if !migration.DryRun || scope.IsRewound() {
		mode = core.Change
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

	// The author is checked in every district before anything is written.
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

// maxReasonBytes is what the reason of a move may take.
const maxReasonBytes = 4096

// migrator is one call of Migrate.
type migrator struct {
	executor
	Migration
	to  *procedure.Machine
	doc view.Migration
}

// prepare checks the migration and finds its versions.
func (x *migrator) prepare(ctx context.Context) error {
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

	x.to = to.Machine
	x.doc = presenter.NewMigration(from.Machine, to.Machine, x.Lang)
	// The totals leave out hidden cases. The response says so whether or not there are any, which reveals none.
	x.doc.IsUncounted = from.Machine.Confidential
	return nil
}

// authors returns the administrator whom the entries name in each of the districts, in the same order. It fails if x.By
// is ambiguous, or is not acceptable in one of them.
func (x *migrator) authors(ctx context.Context, districts []string) ([]string, error) {
	// Each district may have an officer of that name. Only the operator chooses an author; for any other caller, author
	// accepts no name but their own.
	isUnqualified := x.By != "" && !strings.Contains(x.By, ":")
	if x.IsOperator && len(districts) > 1 && isUnqualified {
		return nil, &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("it is not clear which district «%s» belongs to", x.By),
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

// author returns the administrator whom the entries in a district name as their author, or "" if the operator names
// nobody.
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

	// A name without "district:" is looked up in the district that is migrated. There is only one; authors checks that.
	home, typed, isQualified := strings.Cut(x.By, ":")
	if !isQualified {
		home = district
		typed = x.By
	}
	officer, err := x.Find.Resolve(ctx, errs.NounOfficer, home, "", typed)
	if err != nil {
		return "", err
	}

	// The operator may name only somebody who could have migrated the cases themselves.
	_, named, err := core.Begin(ctx, x.As(view.Identity{District: home, Officer: officer}), core.Present)
	if err != nil {
		return "", err
	}
	if err := named.Rights.Check(ctx, auth.OpCaseMigrate, district, ""); err != nil {
		return "", err
	}
	return named.Rights.AuthorIn(ctx, district)
}

// migrateDistrict passes to migrateCase, one by one, the open cases of the old version in the logs of a district's
// lineage. by is the author of their entries.
func (x *migrator) migrateDistrict(ctx context.Context, district, by string) error {
	logs, err := x.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	reach, err := x.Rights.Reach(ctx, auth.OpCaseList, district)
	if err != nil {
		return err
	}
	mayList := reach > auth.ReachNothing // the right to migrate cases does not include the right to learn their numbers

	for _, log := range logs {
		open := store.All(ctx, x.Store, store.Query{District: log, Status: store.Open})
		for read, err := range x.Node.Cases.Each(ctx, open) {
			if err != nil {
				return errmap.Wrap(err)
			}
			if read.Err != nil { // it may be of the old version, so the migration would be incomplete without a word
				return errmap.Wrap(read.Err)
			}

			stored := read.Stored()
			if stored.Procedure != x.Procedure || stored.Version != x.From {
				continue
			}

			if err := x.migrateCase(ctx, stored, by, mayList); err != nil {
				return err
			}
		}
	}
	return nil
}

// migrateCase tries the migration of a case in memory, and then records it if it is to be applied and was not refused.
// Unless the case is hidden, or has ended or migrated meanwhile, it counts the case in the response, and with mayList
// also names it there.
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
			// The id is new, but a commit with an unknown outcome is sent again, and may then find its own first
			// attempt. Such a replay carries no case, so the result of the trial stays.
			result = presenter.MigrationResult{Entry: &done.RawEntry, After: done.After}
		}
	}

	// A confidential case migrates like any other, but even counting it would reveal that it exists. ActAs limits the
	// operator to what the named administrator may see.
	x.Rights.ActAs(by)
	isHidden, err := x.Rights.IsHidden(ctx, stored.Machine, before)
	if err != nil {
		return err
	}
	if isHidden {
		return nil
	}
	if why := result.Refusal; why != nil && (why.Code == casefile.CodeClosed || why.Code == casefile.CodeStale) {
		return nil // it has ended or migrated meanwhile
	}

	described, err := x.Read.Describe(ctx, txn.StoredCase{Case: before, Machine: stored.Machine, Number: stored.Number})
	if err != nil {
		return err
	}
	described.AddMigration(&x.doc, x.to, result, mayList)
	if x.Progress != nil {
		x.Progress(x.doc.Migrated + x.doc.Stayed)
	}
	return nil
}

// newSubmission returns the submission that migrates a case now.
func (x *migrator) newSubmission(ctx context.Context, by string, key store.Key) (*submission, error) {
	sub, err := x.draftSubmission(Command{Input: map[string]any{procedure.NeedReason: x.Reason}})
	if err != nil {
		return nil, err
	}

	// Each entry needs the time at which it is written. A dry run writes none, so it reads the clock only for its first
	// case, while x.At is still zero. Each reading of a virtual clock is a call of the store.
	if !x.DryRun || x.At.IsZero() {
		x.At, err = x.commandTime(ctx, sub.cmd.At)
		if err != nil {
			return nil, err
		}
	}

	sub.cmd.Actor = journal.Engine
	sub.key = key
	sub.now = x.At
	sub.migration = &decider.MigrationInput{From: x.From, To: x.to, By: by, States: journal.NewStateMap(x.States)}
	sub.id, err = record.NewID(sub.now, sub.random)
	return sub, err
}

// try decides a submission without storing anything. before is the case brought up to date, as the migration finds it.
// A refusal is part of the result, and no error. sub is a copy, because prepare changes it and the original may be
// sent.
func (x *migrator) try(
	ctx context.Context, stored txn.StoredCase, sub submission,
) (before *casefile.Case, result presenter.MigrationResult, err error) {
	state, err := x.Districts.ConfigLog(ctx, stored.District)
	if err != nil {
		return nil, result, errmap.Wrap(err)
	}
	if state.Calendar(stored.Calendar) == nil {
		// The case uses a calendar that was recorded after this copy of the register was read.
		state, err = x.Node.ConfigLogs.Refresh(ctx, stored.District)
		if err != nil {
			return nil, result, errmap.Wrap(err)
		}
	}

	// A decision without a command brings the case up to date: it fires the timers that are due, and applies the
	// register's new records. The second decision then begins with the entry of the migration itself.
	var timers decider.Decision
	asked := calendar.Later(sub.now, stored.At) // the case may have moved since a dry run began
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
