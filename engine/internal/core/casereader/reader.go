package casereader

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Reader reads cases for one call, as of its time and in its language.
type Reader struct {
	*snapshot.Snapshot
	rights *authz.Checker
	// latestLabels has the results of writtenLabels, by name, because finding the versions reads the store.
	latestLabels map[string]*presenter.Labels
}

// New returns the reader of a call.
func New(s *snapshot.Snapshot, rights *authz.Checker) Reader {
	return Reader{Snapshot: s, rights: rights, latestLabels: map[string]*presenter.Labels{}}
}

// Case reads a case with its journal.
func (r *Reader) Case(ctx context.Context, key store.Key) (*presenter.Case, error) {
	stored, err := r.LoadCase(ctx, key)
	if err != nil {
		return nil, err
	}

	c, err := r.Describe(ctx, stored)
	if err != nil {
		return nil, err
	}
	return c, r.AddJournal(ctx, c)
}

// Cases is [Reader.Case] for a page of distinct cases, which a query loads together.
func (r *Reader) Cases(ctx context.Context, page []store.Key) ([]*presenter.Case, error) {
	if err := r.ProjectCases(ctx, page...); err != nil {
		return nil, err
	}
	// Projecting skips the cases that are up to date already, which the query may no longer keep.
	if err := r.LoadWithRelatives(ctx, page); err != nil {
		return nil, err
	}

	cases := make([]*presenter.Case, len(page))
	for i, key := range page {
		c, err := r.Case(ctx, key)
		if err != nil {
			return nil, err
		}
		cases[i] = c
	}
	return cases, nil
}

// CasesForBreakdowns is [Reader.Cases] for a caller who needs only the accounts. It leaves out whether a voided case has
// been replaced, which would take a read for each such case.
func (r *Reader) CasesForBreakdowns(ctx context.Context, page []store.Key) ([]*presenter.Case, error) {
	if err := r.ProjectCases(ctx, page...); err != nil {
		return nil, err
	}
	// Projecting skips the cases that are up to date already, which the query may no longer keep.
	if err := r.LoadWithRelatives(ctx, page); err != nil {
		return nil, err
	}

	cases := make([]*presenter.Case, len(page))
	histories := make([]*history.History, len(page))
	for i, key := range page {
		stored, err := r.LoadCase(ctx, key)
		if err != nil {
			return nil, err
		}
		cases[i], err = r.Describe(ctx, stored)
		if err != nil {
			return nil, err
		}
		if err := r.addHistory(ctx, cases[i]); err != nil {
			return nil, err
		}
		histories[i] = cases[i].History
	}

	if err := r.Link(ctx, histories...); err != nil {
		return nil, err
	}
	return cases, nil
}

// Describe prepares a case for its summary.
func (r *Reader) Describe(ctx context.Context, stored txn.StoredCase) (*presenter.Case, error) {
	district, err := r.DistrictOfCase(ctx, stored.Case)
	described := &presenter.Case{
		District: district,
		File:     stored.Case,
		Machine:  stored.Machine,
		Number:   stored.Number,
		Head:     stored.Head,
		ETag:     stored.ETag,
		Now:      r.At,
	}
	return described, err
}

// DescribeFully is Describe with what entries, forms and values need of the procedure.
func (r *Reader) DescribeFully(ctx context.Context, stored txn.StoredCase) (*presenter.Case, error) {
	c, err := r.Describe(ctx, stored)
	if err != nil {
		return nil, err
	}
	return c, r.AddProcedure(ctx, c)
}

// addEntries adds the entries of a case, redacted for a receiving desk, and its procedure. It also sets c.File to the
// state after those entries, which outside a query may be newer than the one that the case had.
func (r *Reader) addEntries(ctx context.Context, c *presenter.Case) (err error) {
	journal, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(c.File.District, c.File.ID))
	if err != nil {
		return errmap.Wrap(err)
	}
	migrationsBefore := len(c.File.Former)
	c.Entries = journal.Entries
	c.File = journal.Case
	c.Head = journal.Head
	c.ETag = journal.ETag
	if err := r.hideOriginals(ctx, c); err != nil {
		return err
	}

	// If the case has migrated since it was read, its machine and definition are out of date.
	if len(c.File.Former) != migrationsBefore {
		c.Definition = nil
		c.Machine, err = r.Node.Machines.Of(ctx, c.File)
		if err != nil {
			return errmap.Wrap(err)
		}
	}

	return r.AddProcedure(ctx, c)
}

// hideOriginals removes, for a receiving desk, the numbers of the cases that a journal names as the originals of a
// duplicate. The desk must not learn of the district's other cases.
func (r *Reader) hideOriginals(ctx context.Context, c *presenter.Case) error {
	isOnlyDesk, err := r.rights.IsOnlyDeskIn(ctx, c.File.District)
	if err != nil {
		return err
	}
	if !isOnlyDesk {
		return nil
	}

	// Caches share the entries and their corrections, so only copies are changed.
	c.Entries = slices.Clone(c.Entries)
	for i := range c.Entries {
		if correction := c.Entries[i].Correction; correction != nil && correction.DuplicateOf != "" {
			redacted := *correction
			redacted.DuplicateOf = "…"
			c.Entries[i].Correction = &redacted
		}
	}
	return nil
}

// AddJournal is addEntries with the history of the case, and those of its requests and of a case that it replaces.
func (r *Reader) AddJournal(ctx context.Context, c *presenter.Case) (err error) {
	if err := r.addHistory(ctx, c); err != nil {
		return err
	}

	c.Replacement, err = r.Node.Cases.ReplacementOf(ctx, c.ConfigLog, c.File)
	if err != nil && !errors.Is(err, store.ErrCorrupt) { // a damaged follower replaces nothing
		return errmap.Wrap(err)
	}
	return r.Link(ctx, c.History)
}

// Link gives a page of histories those of their requests and of the cases that they replace.
func (r *Reader) Link(ctx context.Context, page ...*history.History) error {
	return errmap.Wrap(r.Node.Cases.Link(ctx, page...))
}

// addHistory adds the entries of a case, and its history without any relatives.
func (r *Reader) addHistory(ctx context.Context, c *presenter.Case) (err error) {
	if err := r.addEntries(ctx, c); err != nil {
		return err
	}

	until := calendar.Later(r.At, c.File.At)
	c.History, err = history.Of(c.ConfigLog, c.Machine, c.Entries, until, c.Former...)
	return errmap.Wrap(err)
}

// AddOthers adds to a case with its history the other districts that its account names. One that does not answer is
// recorded as missing.
func (r *Reader) AddOthers(ctx context.Context, c *presenter.Case) error {
	c.Others = map[string]*presenter.District{}
	if takenInBy, _ := c.File.TakenInBy(); c.Receiver != nil {
		c.Others[takenInBy] = c.Receiver
	}
	return r.addAskedDistricts(ctx, c, c.Breakdown().Requests)
}

// addAskedDistricts adds the other districts to which some requests went, and those that were asked in turn.
func (r *Reader) addAskedDistricts(ctx context.Context, c *presenter.Case, requests []*attribution.Request) (err error) {
	for _, request := range requests {
		if !r.Answers(ctx, request.District) || request.Breakdown == nil {
			continue
		}

		if request.InOtherDistrict && request.District != c.File.District {
			c.Others[request.District], err = r.District(ctx, request.District)
			if err != nil {
				return err
			}
		}
		if err := r.addAskedDistricts(ctx, c, request.Breakdown.Requests); err != nil {
			return err
		}
	}
	return nil
}

// AsOf returns the time and the log positions that a response about a district reflects, or about all districts for "".
// It gives positions only for the logs that the caller may see.
func (r *Reader) AsOf(ctx context.Context, district string) (view.AsOf, error) {
	backup, err := r.BackupInfo(ctx)
	if err != nil {
		return view.AsOf{}, err
	}
	doc := view.AsOf{At: r.At, Positions: map[string]int64{}, ForAudit: backup.ForAudit}
	doc.UntrustedClock, err = r.Today.Districts.UntrustedClock(ctx)
	if err != nil {
		return doc, err
	}

	var logs []store.District
	if district == "" {
		logs, err = r.VisibleLogs(ctx)
	} else {
		logs, err = r.Store.Districts(ctx, district)
	}
	doc.Missing = r.MissingDistricts() // after VisibleLogs, which may find more
	if err != nil {
		return doc, errmap.Wrap(err)
	}

	for _, log := range logs {
		reach, err := r.rights.Reach(ctx, auth.OpDistrictShow, log.Name)
		if err != nil {
			return doc, err
		}
		if reach == auth.ReachNothing {
			continue
		}

		doc.Positions[log.Name] = log.Log
		// A response shows its times in one zone, so one about several districts uses that of the first.
		if isFirst := len(doc.Positions) == 1; isFirst {
			doc.Zone, _ = r.Zone(ctx, log.Name) // a district that does not answer must not hide the others
		}
	}
	// A receiving desk sees no log, but the times of its case. As above, a missing zone does not fail the response.
	if len(doc.Positions) == 0 && district != "" && r.AdmitsDesks {
		doc.Zone, _ = r.Zone(ctx, district)
	}

	// Cases that are damaged, or could not be brought up to the time of the query, do not fail the response.
	var damage error
	doc.Damaged, damage = r.DamagedCases()
	doc.Unsettled = errors.Join(r.ProjectionError(), damage)
	return doc, nil
}
