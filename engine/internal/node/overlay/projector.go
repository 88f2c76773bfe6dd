// Package overlay does the work of the scheduler in memory, so that a query writes nothing and does not depend on
// whether that work has been done.
//
// An [Overlay] shows a store as it was at an instant, and keeps what is committed to it in memory. A [Projector] fires
// the timers and delivers the messages that were due by then, with the same code that would write them. A [Previewer]
// says what a change of a register would do to the cases.
package overlay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Config has the parts of a node over an [Overlay] that a [Projector] works with. That node delivers messages
// instantly, and has a virtual clock that shows the overlay's instant.
type Config struct {
	// Store is the overlay.
	Store store.Store
	// Districts checks that the district of a case's relative answers.
	Districts *directory.Districts
	// ConfigLogs supplies the organisation and calendar of each district.
	ConfigLogs *directory.ConfigLogs
	// Cases reads cases and fires their timers.
	Cases *txn.Cases
	// Scheduler lists the cases that a change of a register may concern. It is not run.
	Scheduler *scheduler.Scheduler
	// Relay delivers the messages between cases.
	Relay *scheduler.Relay
}

// Projector brings cases up to an instant in memory, for a query. It commits to an
// [Overlay] whatever was due but not yet written. Events happen at their own instants, in
// order, and messages arrive at once, as if a node had swept and delivered all the time.
// So no answer depends on whether one did. It is safe for concurrent use.
type Projector struct {
	store      store.Store
	districts  *directory.Districts
	configLogs *directory.ConfigLogs
	cases      *txn.Cases
	scheduler  *scheduler.Scheduler
	relay      *scheduler.Relay
	until      time.Time
	past       bool

	mu           sync.Mutex
	done         map[store.Key]bool
	districtDone map[string]bool
	missing      []string
	errs         concurrent.Errors
}

// NewProjector returns a projector that works up to the instant until. isPast says that until is
// in the past, where the store does not know which cases were due.
func NewProjector(config Config, until time.Time, isPast bool) *Projector {
	return &Projector{
		store:        config.Store,
		districts:    config.Districts,
		configLogs:   config.ConfigLogs,
		cases:        config.Cases,
		scheduler:    config.Scheduler,
		relay:        config.Relay,
		until:        until,
		past:         isPast,
		done:         map[store.Key]bool{},
		districtDone: map[string]bool{},
	}
}

// Err returns the errors of the cases that could not be projected. Those cases are shown
// as they were written.
func (p *Projector) Err() error { return p.errs.Join() }

// Missing returns the districts that were the reason for such an error because they did not answer.
// They may repeat.
func (p *Projector) Missing() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.missing)
}

// Cases brings some distinct cases and their relatives up to the instant.
func (p *Projector) Cases(ctx context.Context, keys ...store.Key) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.projectAll(ctx, keys)
}

// LoadWithRelatives loads a page of distinct cases, then their parents, children and replaced cases, then theirs, and
// so on, with one read for each level, district and page. The overlay keeps the latest, so reading them one by one
// usually costs nothing afterwards. It leaves out the relatives in a district that does not answer.
func (p *Projector) LoadWithRelatives(ctx context.Context, page []store.Key) error {
	return p.visitWithRelatives(ctx, page, func(*txn.Read) {})
}

// visitWithRelatives is [Projector.LoadWithRelatives], and passes each case that could be read to visit.
func (p *Projector) visitWithRelatives(ctx context.Context, page []store.Key, visit func(*txn.Read)) error {
	isKnown := map[store.Key]bool{}
	for _, key := range page {
		isKnown[key] = true
	}

	for level := page; len(level) > 0; {
		var next []store.Key
		for keys := range slices.Chunk(level, txn.PageSize) {
			cases, err := p.cases.ReadCases(ctx, keys)
			if err != nil {
				return err
			}

			for i := range cases {
				// A missing or damaged case is no error here. This only loads ahead, and whoever needs the case finds
				// out.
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

// newRelatives returns the parent, the children and the replaced case of a case, if they are not known yet and their
// districts answer, and marks them as known. It reports no error, because it serves only to load ahead.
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
		if key.District == own.District || p.districts.Reach(ctx, key.District) == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// projectAll projects some distinct cases, which it loads a page at a time.
func (p *Projector) projectAll(ctx context.Context, keys []store.Key) error {
	todo := slices.DeleteFunc(slices.Clone(keys), func(key store.Key) bool { return p.done[key] })
	for page := range slices.Chunk(todo, txn.PageSize) {
		if err := p.loadForProjection(ctx, page); err != nil {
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

// loadForProjection is [Projector.LoadWithRelatives] that also loads the private values which undelivered messages hand
// on: those of a parent whose child is not opened yet, and those of an ended child whose parent still waits for it.
func (p *Projector) loadForProjection(ctx context.Context, page []store.Key) error {
	loaded := map[string]*casefile.Case{} // by id
	err := p.visitWithRelatives(ctx, page, func(read *txn.Read) { loaded[read.Case.ID] = read.Case })
	if err != nil {
		return err
	}

	senders := map[string][]uuid.UUID{} // by district
	addSender := func(c *casefile.Case) { senders[c.District] = append(senders[c.District], uuid.MustParse(c.ID)) }
	for _, parent := range loaded {
		for i := range parent.Children {
			requested := &parent.Children[i]
			if requested.Outcome != "" { // the parent has learnt of the child's end, so nothing is left to hand on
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
		// The overlay keeps the values, so the result is not needed here. Damaged values must fail only the delivery
		// that needs them, which then reads them alone.
		_, err := p.store.Private(ctx, district, store.Distinct(ids, len(ids)))
		if err != nil && !errors.Is(err, store.ErrCorrupt) {
			return err
		}
	}
	return nil
}

// District brings the cases of a district up to the instant, unless an earlier call has done so. A failure that
// concerns only one case tree is not returned, but left to [Projector.Err].
func (p *Projector) District(ctx context.Context, district string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.districtDone[district] {
		return nil
	}

	if err := p.projectDue(ctx, district); err != nil {
		return err
	}
	// In the past, every open case has counted as due, and has taken the messages of its relatives with it. The
	// delivery cursor is 0 there, so this step would read the whole log.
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

// projectDue projects the cases that have a timer which is due by the instant; see [Overlay.Due].
func (p *Projector) projectDue(ctx context.Context, district string) error {
	var after store.PageKey
	for {
		due, next, more, err := p.store.Due(ctx, district, after, p.until, txn.PageSize)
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

// projectUndelivered projects the cases that may have sent a message which is not delivered yet.
func (p *Projector) projectUndelivered(ctx context.Context, district string) error {
	delivered, err := p.deliveredUpTo(ctx, district)
	if err != nil {
		return err
	}

	var senders []uuid.UUID
	for rec, err := range p.store.Log(ctx, district, delivered) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			continue // an unreadable entry is reported when the journal of its case is read
		}
		if !scheduler.IsMessage(&entry, true) { // the log does not show whether the case has a parent
			continue
		}
		senders = append(senders, rec.Case)
	}
	return p.projectAll(ctx, store.Keys(district, store.Distinct(senders, len(senders))))
}

// projectUncorrected projects the cases that a new record of the register may concern and has
// not reached yet.
func (p *Projector) projectUncorrected(ctx context.Context, district string) error {
	found, err := p.store.Districts(ctx, district)
	if err != nil {
		return err
	}
	// Usually the scheduler has applied the whole register, which then need not be read. A district that was not found
	// goes on, so that Refresh reports it.
	var corrected int64
	if len(found) > 0 {
		corrected = found[0].Corrected
		if corrected >= found[0].ConfigLog {
			return nil
		}
	}

	state, err := p.configLogs.Refresh(ctx, district)
	if p.past && errors.Is(err, directory.ErrNoDistrict) { // it did not exist yet
		return nil
	}
	if err != nil {
		return err
	}
	if corrected >= state.Changed { // the new records concern no case, like that of an API token
		return nil
	}

	candidates := p.scheduler.CasesToCorrect
	if p.past { // every open case has counted as due, so only the ended ones are left
		candidates = p.scheduler.CasesToRecount
	}
	for rows, err := range candidates(ctx, state, corrected) {
		if err != nil {
			return err
		}
		page, err := p.cases.ReadCases(ctx, record.KeysOf(rows))
		if err != nil {
			return err
		}

		var behind []store.Key
		for _, read := range page {
			if read.Err != nil { // a damaged case cannot be projected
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

// deliveredUpTo returns the delivery cursor of a district, as it was when the query first read its head.
func (p *Projector) deliveredUpTo(ctx context.Context, district string) (int64, error) {
	found, err := p.store.Districts(ctx, district)
	if err != nil {
		return 0, err
	}
	if len(found) == 0 {
		return 0, nil
	}
	return found[0].Delivered, nil
}

// project brings a case and its relatives up to the instant, once. It returns a failure only if the store is
// unavailable or ctx has ended. Any other goes to p.errs and leaves the tree as far as it has come, so that the query
// can go on. That includes a relative in a district that does not answer.
func (p *Projector) project(ctx context.Context, key store.Key) error {
	if p.done[key] { // it belongs to the tree of an earlier case
		return nil
	}

	// A case tree that fails counts as done too, so that it is not tried again for each of its members.
	tree := caseTree{Projector: p}
	err := tree.run(ctx, key)
	for i := range tree.members {
		p.done[tree.members[i].key] = true
	}
	p.done[key] = true // a case that could not be read is no member
	if err == nil {
		return nil
	}

	// A *directory.MissingError can match store.ErrUnavailable too. It is taken out first, because it concerns only a
	// relative's district, whereas any other outage would fail the remaining cases as well.
	missing, failure := directory.Missing(err)
	if errors.Is(failure, store.ErrUnavailable) || ctx.Err() != nil {
		return err
	}
	p.missing = append(p.missing, missing...)
	p.errs.Add(fmt.Errorf("case %s: %w", key.Case, err))
	return nil
}
