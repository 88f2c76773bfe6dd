// Package overlay lets queries and dry runs work on an in-memory layer over the real store. A query can thus apply
// pending background work, such as an overdue timer, without writing anything. Its result does not depend on whether
// the scheduler has caught up.
//
// An [Overlay] shows a store as it was at a given time, and keeps commits in memory. A [Projector] fires the timers and
// delivers the messages that were due by that time, with the same code as the scheduler. This is called projecting a
// case.
//
// A dry run of a configuration change writes to a [Rehearsal], and a [Previewer] reports how the change would affect
// cases.
package overlay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies of a [Projector]. They must all be components that were built for one query, with an
// [Overlay] as their store. Such components deliver messages without delay, and their clock is stopped at the overlay's
// time.
type Config struct {
	// Store is the Overlay.
	Store store.Store
	// Districts checks that the district of a parent or child case is reachable.
	Districts *directory.Districts
	// ConfigLogs supplies the organisation and calendar of each district.
	ConfigLogs *directory.ConfigLogs
	// Cases reads cases and fires their timers.
	Cases *txn.Cases
	// Scheduler lists the cases that a configuration change may affect. Its background loop is never started.
	Scheduler *scheduler.Scheduler
	// Relay delivers the messages between cases.
	Relay *scheduler.Relay
}

// Projector brings cases up to date in memory before a query reads them. It fires the timers, delivers the messages
// between cases and applies the configuration changes that were due by the query's time. The resulting entries are
// committed to an [Overlay].
//
// Events are applied in order, each at the time when it was due, and messages arrive without delay. A query therefore
// gives the same result whether or not the scheduler has caught up.
//
// A Projector is safe for concurrent use.
type Projector struct {
	Config
	until time.Time
	past  bool

	mu           sync.Mutex
	done         map[store.Key]bool
	districtDone map[string]bool
	missing      []string
	errs         concurrent.Errors
}

// NewProjector returns a Projector that brings cases up to the given time in memory, for example by firing their due
// timers. Set isPast if that time is in the past. The store does not record which work was pending then, so every case
// that was open has to be checked.
func NewProjector(config Config, until time.Time, isPast bool) *Projector {
	return &Projector{
		Config:       config,
		until:        until,
		past:         isPast,
		done:         map[store.Key]bool{},
		districtDone: map[string]bool{},
	}
}

// Err returns the errors of the cases that could not be brought up to date, or nil. Such errors do not stop a query,
// but its view of those cases may be out of date.
func (p *Projector) Err() error { return p.errs.Join() }

// Missing returns the unreachable districts that kept some cases from being brought up to date; see [Projector.Err].
// The result may contain duplicates.
func (p *Projector) Missing() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.missing)
}

// Cases brings the given cases up to date in memory, by applying due timers, undelivered messages and configuration
// changes. Their parent and child cases are updated too. The keys must be distinct.
func (p *Projector) Cases(ctx context.Context, keys ...store.Key) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.projectAll(ctx, keys)
}

// LoadWithRelatives prefetches a page of cases into the overlay's cache, so that reading them one by one afterwards
// usually needs no database access. The keys must be distinct.
//
// It also loads each case's parent and children, recursively. If a case replaces one that was cancelled as a mistake,
// the cancelled case is loaded too. Related cases in unreachable districts are skipped.
func (p *Projector) LoadWithRelatives(ctx context.Context, page []store.Key) error {
	return p.visitWithRelatives(ctx, page, func(*txn.Read) {})
}

// visitWithRelatives loads the given cases and, recursively, the cases related to them. The related cases are a case's
// parent, its children, and any cancelled case that it replaces. They are read breadth first, in batches.
//
// The visit function is called once for each case. Missing and damaged cases are skipped.
func (p *Projector) visitWithRelatives(ctx context.Context, page []store.Key, visit func(*txn.Read)) error {
	isKnown := map[store.Key]bool{}
	for _, key := range page {
		isKnown[key] = true
	}

	for level := page; len(level) > 0; {
		var next []store.Key
		for keys := range slices.Chunk(level, txn.PageSize) {
			cases, err := p.Config.Cases.ReadCases(ctx, keys)
			if err != nil {
				return err
			}

			for i := range cases {
				// Ignore a missing or damaged case. This is only a prefetch, and whoever needs the case gets the error
				// later.
				if cases[i].Err != nil {
					continue
				}
				visit(&cases[i])
				next = append(next, p.newRelatives(ctx, &cases[i], isKnown)...)
			}
		}
		level = next
	}
	return nil
}

// newRelatives returns the keys of the cases to prefetch after a given case. These are its parent, its children, and
// any cancelled case that it replaces.
//
// The isKnown set holds the keys that have been seen so far. newRelatives skips those keys, and adds the new ones to
// the set. It silently omits invalid references and unreachable districts, because prefetching is only an optimisation.
func (p *Projector) newRelatives(ctx context.Context, read *txn.Read, isKnown map[store.Key]bool) (keys []store.Key) {
	own := record.KeyOf(&read.Row)
	for _, ref := range append(read.Case.Relatives(), read.Case.Sources()...) {
		key, err := record.RelativeKey(own, ref.District, ref.Case)
		if err != nil {
			continue
		}
		if isKnown[key] {
			continue
		}

		isKnown[key] = true
		if key.District == own.District || p.Districts.Reach(ctx, key.District) == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// projectAll brings the given cases up to date in memory, skipping those that are already done. It prefetches them a
// page at a time. The keys must be distinct, and the caller must hold p.mu.
func (p *Projector) projectAll(ctx context.Context, keys []store.Key) error {
	todo := slices.DeleteFunc(slices.Clone(keys), func(key store.Key) bool { return p.done[key] })
	for page := range slices.Chunk(todo, txn.PageSize) {
		if err := p.prefetchPage(ctx, page); err != nil {
			return err
		}
		for _, key := range page {
			if err := p.project(ctx, key); err != nil {
				return err
			}
		}
	}
	return nil
}

// prefetchPage prefetches what is needed to bring a page of cases up to date: the cases, their related cases, and
// some personal data.
//
// Personal data is needed when a pending message will copy it. That happens in two situations. A parent passes data to
// a child case that has not been opened yet. An ended child returns data to a parent that is still waiting for the
// result.
func (p *Projector) prefetchPage(ctx context.Context, page []store.Key) error {
	loaded := map[string]*casefile.Case{} // by case id
	err := p.visitWithRelatives(ctx, page, func(read *txn.Read) { loaded[read.Case.ID] = read.Case })
	if err != nil {
		return err
	}

	senders := map[string][]uuid.UUID{} // by district
	addSender := func(c *casefile.Case) { senders[c.District] = append(senders[c.District], uuid.MustParse(c.ID)) }
	for _, parent := range loaded {
		for i := range parent.Children {
			requested := &parent.Children[i]
			if requested.Outcome != "" { // the parent already has the child's result
				continue
			}

			if child := loaded[requested.ID]; child == nil {
				addSender(parent)
			} else if child.Ended() {
				addSender(child)
			}
		}
	}

	for district, ids := range senders {
		// Discard the result, since the overlay caches it. Ignore damaged values, which should fail only the delivery
		// that needs them. That delivery reads them again.
		_, err := p.Store.Private(ctx, district, store.Distinct(ids, len(ids)))
		if err != nil && !errors.Is(err, store.ErrCorrupt) {
			return err
		}
	}
	return nil
}

// District brings all cases of a district up to date in memory, by applying due timers, undelivered messages and
// configuration changes. After a successful call, further calls for the same district do nothing.
//
// An error that affects only one case and its related cases is not returned, but is available from [Projector.Err].
func (p *Projector) District(ctx context.Context, district string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.districtDone[district] {
		return nil
	}

	if err := p.projectDue(ctx, district); err != nil {
		return err
	}
	// For a query about a past time, projectDue has already visited every open case and delivered its messages. Do not
	// call projectUndelivered then: no delivery position is stored for the past, so it would read the whole log.
	if !p.past {
		if err := p.projectUndelivered(ctx, district); err != nil {
			return err
		}
	}
	if err := p.projectUncorrected(ctx, district); err != nil {
		return err
	}

	p.districtDone[district] = true
	return nil
}

// projectDue finds the cases of a district that may have a timer due at or before p.until, and brings them up to date
// in memory. See [Overlay.Due].
func (p *Projector) projectDue(ctx context.Context, district string) error {
	var after store.PageKey
	for {
		due, next, more, err := p.Store.Due(ctx, district, after, p.until, txn.PageSize)
		if err != nil {
			return err
		}
		if err := p.projectAll(ctx, record.KeysOf(due)); err != nil {
			return err
		}

		if !more {
			return nil
		}
		after = next
	}
}

// projectUndelivered delivers, in memory, the messages between cases that the scheduler has not delivered yet. It reads
// the district's log from the position that the scheduler has reached, and brings each sending case up to date.
func (p *Projector) projectUndelivered(ctx context.Context, district string) error {
	delivered, err := p.deliveredUpTo(ctx, district)
	if err != nil {
		return err
	}

	var senders []uuid.UUID
	for rec, err := range p.Store.Log(ctx, district, delivered) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			continue // the damage is reported when the case's journal is read
		}
		if !scheduler.IsMessage(&entry, true) { // assume a parent, since the log does not show whether there is one
			continue
		}
		senders = append(senders, rec.Case)
	}
	return p.projectAll(ctx, store.Keys(district, store.Distinct(senders, len(senders))))
}

// projectUncorrected applies, in memory, the changes to a district's configuration that the scheduler has not yet
// applied to its cases. For example, a new holiday moves due dates, and a reorganisation reassigns cases.
func (p *Projector) projectUncorrected(ctx context.Context, district string) error {
	found, err := p.Store.Districts(ctx, district)
	if err != nil {
		return err
	}
	// Corrected is the position up to which the scheduler has applied the configuration log to cases. Usually that is
	// the whole log, and there is nothing to do. If the district was not found, continue, so that Refresh reports the
	// error.
	var corrected int64
	if len(found) > 0 {
		corrected = found[0].Corrected
		if corrected >= found[0].ConfigLog {
			return nil
		}
	}

	state, err := p.ConfigLogs.Refresh(ctx, district)
	if p.past && errors.Is(err, directory.ErrNoDistrict) { // the district did not exist yet
		return nil
	}
	if err != nil {
		return err
	}
	if corrected >= state.Changed { // the new records affect no case, as when they only add an API token
		return nil
	}

	candidates := p.Scheduler.CasesToCorrect
	if p.past { // projectDue has already handled every open case, so only ended cases are left
		candidates = p.Scheduler.CasesToRecount
	}
	for rows, err := range candidates(ctx, state, corrected) {
		if err != nil {
			return err
		}
		page, err := p.Config.Cases.ReadCases(ctx, record.KeysOf(rows))
		if err != nil {
			return err
		}

		var behind []store.Key
		for _, read := range page {
			if read.Err != nil { // a damaged case cannot be brought up to date
				continue
			}
			if decider.IsBehindConfigLog(state, state.Timeline, read.Case, p.until) {
				behind = append(behind, record.KeyOf(&read.Row))
			}
		}
		if err := p.projectAll(ctx, behind); err != nil {
			return err
		}
	}
	return nil
}

// deliveredUpTo returns the position in a district's log up to which the scheduler has delivered the messages between
// cases. The value is read once per query. It is 0 if the district does not exist, or if the query is about a past
// time.
func (p *Projector) deliveredUpTo(ctx context.Context, district string) (int64, error) {
	found, err := p.Store.Districts(ctx, district)
	if err != nil {
		return 0, err
	}
	if len(found) == 0 {
		return 0, nil
	}
	return found[0].Delivered, nil
}

// project brings a case and its related parent and child cases up to date in memory, unless that has already been done.
// The caller must hold p.mu.
//
// It returns an error only if the store is unavailable or ctx has ended. Other errors affect only this group of cases,
// as when a child's district is unreachable. They are saved in p.errs, and the query continues with those cases only
// partly updated.
func (p *Projector) project(ctx context.Context, key store.Key) error {
	if p.done[key] { // already handled, perhaps as a relative of another case
		return nil
	}

	// Mark the cases as done even after a failure, so that the tree is not tried again for each of its members.
	tree := caseTree{Projector: p}
	err := tree.run(ctx, key)
	for i := range tree.members {
		p.done[tree.members[i].key] = true
	}
	p.done[key] = true // a case that could not be read is not in tree.members
	if err == nil {
		return nil
	}

	// Separate out a *directory.MissingError first, because it can also match store.ErrUnavailable. It affects only a
	// related case's district, whereas any other outage would fail the remaining cases too.
	missing, failure := directory.Missing(err)
	if errors.Is(failure, store.ErrUnavailable) || ctx.Err() != nil {
		return err
	}
	p.missing = append(p.missing, missing...)
	p.errs.Add(fmt.Errorf("case %s: %w", key.Case, err))
	return nil
}
