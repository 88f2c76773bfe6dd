package casereader

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Reader loads cases for one API call, as of the time that the client is viewing and in the client's language.
type Reader struct {
	*snapshot.Snapshot
	rights *authz.Checker
	// latestLabels caches the results of publishedLabels by procedure name, because listing the versions reads the
	// store.
	latestLabels map[string]*presenter.Labels
}

// New returns a Reader for the API call that s belongs to.
func New(s *snapshot.Snapshot, rights *authz.Checker) Reader {
	return Reader{Snapshot: s, rights: rights, latestLabels: map[string]*presenter.Labels{}}
}

// Case loads a case with its journal and history, but without its personal data. It does not check that the caller may
// see the case.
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

// Cases loads a page of distinct cases with their journals, in the given order. It is like calling [Reader.Case] for
// each key, but in a query it batches the reads.
func (r *Reader) Cases(ctx context.Context, page []store.Key) ([]*presenter.Case, error) {
	if err := r.prefetch(ctx, page); err != nil {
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

// CasesForBreakdowns loads a page of distinct cases with enough history to compute their time breakdowns. Unlike
// [Reader.Cases], it does not set Replacement, because finding out whether a voided case was replaced takes an extra
// read for each such case.
func (r *Reader) CasesForBreakdowns(ctx context.Context, page []store.Key) ([]*presenter.Case, error) {
	if err := r.prefetch(ctx, page); err != nil {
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
		if err := r.AddHistory(ctx, cases[i]); err != nil {
			return nil, err
		}
		histories[i] = cases[i].History
	}

	if err := r.Link(ctx, histories...); err != nil {
		return nil, err
	}
	return cases, nil
}

// prefetch brings a page of cases up to date, and reads them in one batch.
func (r *Reader) prefetch(ctx context.Context, page []store.Key) error {
	if err := r.ProjectCases(ctx, page...); err != nil {
		return err
	}
	return r.LoadWithRelatives(ctx, page) // ProjectCases does not read the cases that are already current
}

// Describe combines a stored case with its district's configuration and display names. The result is enough to show the
// case in a list, but has no journal or personal data.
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
		Log:      r.Config.Log,
	}
	return described, err
}

// AddLooping sets c.Looping for a case whose history is not loaded. Few cases need their journal for that, and in a
// query the journal is still in memory from loading the case.
func (r *Reader) AddLooping(ctx context.Context, c *presenter.Case) (err error) {
	c.Looping = finding.IsLooping(c.Machine, c.File, func() (found []finding.Finding) {
		found, err = r.findAlone(ctx, c)
		return found
	})
	return errmap.Wrap(err)
}

// findAlone returns the findings that c had at its last entry, without reading any related case.
func (r *Reader) findAlone(ctx context.Context, c *presenter.Case) ([]finding.Finding, error) {
	journal, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(c.File.District, c.File.ID))
	if err != nil {
		return nil, err
	}
	former, err := r.formerVersions(ctx, c)
	if err != nil {
		return nil, err
	}

	entries := journal.Entries[:min(len(journal.Entries), int(c.File.Seq))]
	past, err := history.Of(c.ConfigLog, c.Machine, entries, c.File.At, former...)
	if err != nil {
		return nil, err
	}
	return finding.Find(c.ConfigLog, past), nil
}

// DescribeFully is like [Reader.Describe], but also loads the procedure's definition and labels. These are needed to
// display the case's entries, forms and field values.
func (r *Reader) DescribeFully(ctx context.Context, stored txn.StoredCase) (*presenter.Case, error) {
	c, err := r.Describe(ctx, stored)
	if err != nil {
		return nil, err
	}
	return c, r.AddProcedure(ctx, c)
}

// hideDuplicateOf returns entries without the numbers of other cases, if the caller works at another district's front
// desk. Such a caller may know only of the cases that their desk received. An entry that marks the case as a duplicate
// would otherwise reveal the number of the original.
func (r *Reader) hideDuplicateOf(ctx context.Context, district string, entries []journal.Entry) ([]journal.Entry, error) {
	isOnlyDesk, err := r.rights.IsOnlyDeskIn(ctx, district)
	if err != nil || !isOnlyDesk {
		return entries, err
	}

	// The entries and their corrections are shared with caches, so modify only copies.
	entries = slices.Clone(entries)
	for i := range entries {
		if correction := entries[i].Correction; correction != nil && correction.DuplicateOf != "" {
			entries[i].Correction = new(*correction)
			entries[i].Correction.DuplicateOf = "…"
		}
	}
	return entries, nil
}

// AddJournal loads a case's journal, and builds c.History from it. It also loads the histories of the
// related cases that affect this case's statistics: its requests to other offices, and any voided case that it
// replaces.
//
// If the case is itself voided, AddJournal records in c.Replacement whether another case has replaced it.
func (r *Reader) AddJournal(ctx context.Context, c *presenter.Case) (err error) {
	if err := r.AddHistory(ctx, c); err != nil {
		return err
	}

	c.Replacement, err = r.Node.Cases.ReplacementOf(ctx, c.ConfigLog, c.File)
	if err != nil && !errors.Is(err, store.ErrCorrupt) { // a corrupt case does not count as a replacement
		return errmap.Wrap(err)
	}
	return r.Link(ctx, c.History)
}

// Link attaches to each history the histories of its related cases: its requests to other offices, and any voided case
// that it replaces. Due dates and time breakdowns depend on those cases.
func (r *Reader) Link(ctx context.Context, page ...*history.History) error {
	return errmap.Wrap(r.Node.Cases.Link(ctx, page...))
}

// AddHistory loads a case's journal and builds c.History from it. Unlike [Reader.AddJournal], it does not load the
// histories of related cases.
//
// It also loads the details of the procedure, and updates c.File to match the journal, because the case may have
// changed since it was first read.
func (r *Reader) AddHistory(ctx context.Context, c *presenter.Case) (err error) {
	journal, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(c.File.District, c.File.ID))
	if err != nil {
		return errmap.Wrap(err)
	}
	wasMigrated := len(journal.Case.Former) != len(c.File.Former)
	c.File, c.Head, c.ETag = journal.Case, journal.Head, journal.ETag
	if wasMigrated {
		c.Definition = nil
		c.Machine, err = r.Node.Machines.Of(ctx, c.File)
		if err != nil {
			return errmap.Wrap(err)
		}
	}
	if err := r.AddProcedure(ctx, c); err != nil {
		return err
	}
	entries, err := r.hideDuplicateOf(ctx, c.File.District, journal.Entries)
	if err != nil {
		return err
	}

	until := calendar.Later(r.At, c.File.At)
	c.History, err = history.Of(c.ConfigLog, c.Machine, entries, until, c.Former...)
	return errmap.Wrap(err)
}

// AddOthers loads into c.Others the other districts that spent time on the case, so that a response can name their
// units. Another district takes part if its front desk received the case, or if it was sent a request, such as for an
// opinion.
//
// An unreachable district is skipped and recorded as missing. c.History must be loaded.
func (r *Reader) AddOthers(ctx context.Context, c *presenter.Case) error {
	c.Others = map[string]*presenter.District{}
	if takenInBy, _ := c.File.TakenInBy(); c.Receiver != nil {
		c.Others[takenInBy] = c.Receiver
	}
	return r.addAskedDistricts(ctx, c, c.Breakdown().Requests)
}

// addAskedDistricts adds to c.Others each other district that was sent one of the given requests. A request is a child
// case that asks another office for something, such as an opinion. A request can send requests of its own, which are
// included too.
func (r *Reader) addAskedDistricts(
	ctx context.Context, c *presenter.Case, requests []*attribution.Request,
) (err error) {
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

// AsOf returns the metadata that says how current and complete a response is. It gives the response's time, and lists
// the districts and cases that could not be read. For each district that the caller may see, it also gives the position
// of the last entry in that district's log. An empty district means all districts.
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
	doc.Missing = r.MissingDistricts() // after VisibleLogs, which may find more unreachable districts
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
		// A response shows all times in one zone, so use the zone of the first district.
		if isFirst := len(doc.Positions) == 1; isFirst {
			doc.Zone, _ = r.Zone(ctx, log.Name) // an unreachable district must not fail the whole response
		}
	}
	// A front-desk officer can receive a case for a district that they may not otherwise see. The loop above then sets
	// no zone, but one is needed to show that case's times. As above, ignore a failure.
	if len(doc.Positions) == 0 && district != "" && r.AdmitsDesks {
		doc.Zone, _ = r.Zone(ctx, district)
	}

	// Report the cases that are corrupt or could not be brought up to date, without failing the response.
	var damage error
	doc.Damaged, damage = r.DamagedCases()
	doc.Unsettled = errors.Join(r.OverlayError(), damage)
	return doc, nil
}
