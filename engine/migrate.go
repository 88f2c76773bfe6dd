package engine

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Migration asks to move the open cases of a procedure off a faulty version.
type Migration struct {
	Procedure string
	// From and To are published versions. To must be in force in a case's district, and may be lower than From.
	From, To int
	// States maps states of From to their names in To, one to one. A state that is not named keeps its name. A step that
	// maps to "" is waived: a case that has yet to reach it migrates although To removes it, bypasses it or gives it to
	// somebody else. Each such case gets a finding that names the administrator and the step, and an audit lists it. The
	// step that a case is in cannot be waived, and neither can the not_by of a move that remains.
	States map[string]string
	// Reason is required. Each case keeps it, like the reason of a move.
	Reason string
	// By is the administrator whom the entries name, by id or name, or "district:id" for one of another district or
	// if there are several. Only [Engine.Operator] may set it. Any other client names its own officer.
	By string
	// Apply records the migration. Without it, Migrate is a dry run.
	Apply bool
	// Progress, if set, is called with the number of cases done so far.
	Progress func(cases int)
}

// Migrate pins the open cases of a version to another, in the client's district or, if it has none, in all that the
// caller administers. Each case gets one entry in a transaction of its own, so after an error or a crash a repeat
// migrates the rest.
//
// Step, holder, values and counts are unchanged. A running limit is counted again from its start; one
// that has run out does not change. A case that does not fit the new version keeps its version, and
// the response says why; package casefile has the rules. The response names the cases that the caller
// may see. It counts all cases, except confidential ones that the caller or m.By may not read.
//
// An unknown version is ErrNotFound. Equal versions, a blank reason and States that do not fit the versions are ErrInvalid.
func (c *Client) Migrate(ctx context.Context, m Migration) (view.Migration, error) {
	mode := core.Present
	if m.Apply || c.request().IsRewound() {
		mode = core.Change
	}
	ctx, q, err := c.beginCommand(ctx, mode)
	if err != nil {
		return view.Migration{}, err
	}
	districts, err := q.Rights.DistrictsFor(ctx, auth.OpCaseMigrate)
	if err != nil {
		return view.Migration{}, err
	}
	x := &migrator{executor: q, Migration: m}
	if err := x.prepare(ctx); err != nil {
		return view.Migration{}, err
	}
	if q.IsOperator && len(districts) > 1 && m.By != "" && !strings.Contains(m.By, ":") { // each district may have an officer of that name
		return view.Migration{}, &Error{
			Kind: ErrInvalid, Message: i18n.T("it is not clear which district «%s» belongs to", m.By),
			Hint: i18n.T("put their own district before the name, as in tinh:%s", m.By),
		}
	}
	authors := make([]string, len(districts))
	for i, district := range districts { // before anything is written
		if authors[i], err = x.author(ctx, district); err != nil {
			return view.Migration{}, err
		}
	}
	for i, district := range districts {
		if err := x.migrateDistrict(ctx, district, authors[i]); err != nil {
			return view.Migration{}, err
		}
	}
	presenter.SortMigration(&x.doc)
	x.doc.DryRun, x.doc.Missing = !m.Apply, q.MissingDistricts()
	return x.doc, nil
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

// prepare checks the request and finds its versions.
func (x *migrator) prepare(ctx context.Context) error {
	switch {
	case x.From < 1 || x.To < 1 || x.From == x.To:
		return errs.New(ErrInvalid, "two different versions are needed, numbered from 1")
	case strings.TrimSpace(x.Reason) == "":
		return errs.New(ErrInvalid, "the migration has no reason").
			WithHint("say what is wrong with the old version")
	case len(x.Reason) > maxReasonBytes || !utf8.ValidString(x.Reason):
		return errs.New(ErrInvalid, "the reason is longer than 4 KB, or is not UTF-8")
	}
	from, err := x.Districts.Procedure(ctx, x.Procedure, x.From)
	if err != nil {
		return err
	}
	to, err := x.Districts.Procedure(ctx, x.Procedure, x.To)
	if err != nil {
		return err
	}
	if why := casefile.CheckStateMap(from.Machine, to.Machine, casefile.NewStateMap(x.States)); !why.IsZero() {
		return &Error{Kind: ErrInvalid, Message: why}
	}
	x.to = to.Machine
	x.doc = presenter.NewMigration(from.Machine, to.Machine, x.Lang)
	x.doc.IsUncounted = from.Machine.Confidential
	return nil
}

// author returns the administrator whom the entries in a district name as their author.
func (x *migrator) author(ctx context.Context, district string) (_ string, err error) {
	switch {
	case !x.IsOperator && x.By != "" && x.By != x.Who.Officer:
		return "", errmap.ImpersonationError()
	case !x.IsOperator:
		return x.Rights.AuthorIn(ctx, district)
	case x.By == "":
		return "", nil
	}
	who := Identity{District: district, Officer: x.By}
	if home, officer, ok := strings.Cut(x.By, ":"); ok {
		who = Identity{District: home, Officer: officer}
	}
	if who.Officer, err = x.Find.Resolve(ctx, errs.NounOfficer, who.District, "", who.Officer); err != nil {
		return "", err
	}
	_, named, err := core.Begin(ctx, x.As(who), core.Present)
	if err != nil {
		return "", err
	}
	if err := named.Rights.Check(ctx, auth.OpCaseMigrate, district, ""); err != nil {
		return "", err
	}
	return named.Rights.AuthorIn(ctx, district)
}

// migrateDistrict migrates the open cases in the logs of a district's lineage one by one.
func (x *migrator) migrateDistrict(ctx context.Context, district, by string) error {
	logs, err := x.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	reach, err := x.Rights.Reach(ctx, auth.OpCaseList, district)
	if err != nil {
		return err
	}
	for _, log := range logs {
		for row, err := range store.All(ctx, x.Store, store.Query{District: log, Status: store.Open}) {
			if err != nil {
				return errmap.Wrap(err)
			}
			l, err := x.DecodeRow(ctx, &row)
			if err != nil {
				return err
			}
			if l.Procedure == x.Procedure && l.Version == x.From {
				if err := x.migrateCase(ctx, l, by, reach > auth.ReachNothing); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// migrateCase tries the migration of a case in memory, and then records it if it is to be applied.
func (x *migrator) migrateCase(ctx context.Context, l txn.StoredCase, by string, mayList bool) error {
	r, err := x.newRequest(ctx, by, record.CaseKey(l.District, l.ID))
	if err != nil {
		return err
	}
	before, result, err := x.try(ctx, l, *r)
	if err != nil {
		return err
	}
	if result.Refusal == nil && x.Apply {
		var done Result
		done, err = x.execute(ctx, r)
		if refused, ok := errors.AsType[*RefusedError](err); ok { // somebody has just changed the case
			result = presenter.MigrationResult{Refusal: refused.Refusal}
			err = nil
		} else if err == nil && !done.Replayed {
			result = presenter.MigrationResult{Entry: &done.Entry, After: done.after}
		}
	}
	if err != nil {
		return err
	}
	x.Rights.ActAs(by)
	if isHidden, err := x.Rights.IsHidden(ctx, l.Machine, before); err != nil || isHidden {
		return err
	}
	if why := result.Refusal; why != nil && (why.Code == casefile.CodeClosed || why.Code == casefile.CodeStale) {
		return nil // it has ended or migrated meanwhile
	}
	d, err := x.Read.Describe(ctx, txn.StoredCase{Case: before, Machine: l.Machine, Number: l.Number})
	if err != nil {
		return err
	}
	if d.AddMigration(&x.doc, x.to, result, mayList); x.Progress != nil {
		x.Progress(x.doc.Migrated + x.doc.Stayed)
	}
	return nil
}

// newRequest returns the request that migrates a case now.
func (x *migrator) newRequest(ctx context.Context, by string, k store.Key) (*request, error) {
	r, err := x.draftRequest(Command{Values: map[string]string{Reason: x.Reason}})
	if err != nil {
		return nil, err
	}
	x.At, err = x.commandTime(ctx, r.cmd.At)
	if err != nil {
		return nil, err
	}
	r.cmd.Actor = casefile.Engine
	r.key = k
	r.now = x.At
	r.migration = &casefile.MigrationRequest{From: x.From, To: x.to, By: by, States: casefile.NewStateMap(x.States)}
	r.id, err = record.NewID(r.now, r.random)
	return r, err
}

// try decides a request without storing anything. before is the case with what has fallen due.
func (x *migrator) try(ctx context.Context, l txn.StoredCase, r request) (before *casefile.Case, result presenter.MigrationResult, err error) {
	state, err := x.Districts.Register(ctx, l.District)
	if err != nil {
		return nil, result, errmap.Wrap(err)
	}
	if state.Calendar(l.Calendar) == nil {
		// another node has seen more of the register
		if state, err = x.Node.Registers.Refresh(ctx, l.District); err != nil {
			return nil, result, errmap.Wrap(err)
		}
	}
	var settled, migrated casefile.Decision
	now := directory.AfterLastRecord(state, r.now)
	if err := casefile.DecideIn(l.Machine, state, state.Timeline, l.Case, nil, now, &settled); err != nil {
		return nil, result, errmap.Wrap(err)
	}
	before = settled.After()
	cmd, err := r.prepare(before, l.Machine, state.LatestCalendar())
	if err == nil {
		err = casefile.DecideIn(l.Machine, state, state.Timeline, before, cmd, now, &migrated)
	}
	if errors.As(err, &result.Refusal) {
		return before, result, nil
	}
	if err != nil {
		return before, result, errmap.Wrap(err)
	}
	result.Entry = &migrated.Entries[0]
	result.After = migrated.After()
	return before, result, nil
}
