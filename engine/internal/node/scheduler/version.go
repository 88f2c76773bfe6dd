package scheduler

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// versionAtRequest returns the version that a case had when it made the request with an id. The request's procedure is
// derived from that version, even if the case has migrated while the request was on its way.
func (co *Relay) versionAtRequest(ctx context.Context, key store.Key, c *casefile.Case, id string) (int, error) {
	if len(c.Former) == 0 { // the case has never migrated
		return c.Version, nil
	}

	caseJournal, err := co.cases.ReadJournal(ctx, key)
	if err != nil {
		return 0, err
	}

	version := 0
	for i := range caseJournal.Entries {
		entry := &caseJournal.Entries[i]
		switch {
		case entry.Opening != nil:
			version = entry.Opening.Version
		case entry.Migration != nil:
			version = entry.Migration.Version
		}
		if slices.ContainsFunc(entry.ChildRequests, func(req journal.ChildRequest) bool { return req.ID == id }) {
			break
		}
	}
	return version, nil
}

// writtenChild is a child with a written procedure that is to be opened.
type writtenChild struct {
	*journal.ChildRequest
	key, parentKey store.Key
	parent         catalogue.Published // the version that will read the child's ending
	dated          time.Time           // see [Courier.dateOfRules]
	earliest       time.Time           // the request, or the parent's migration if that came later
}

func (co *Relay) newWrittenChild(
	ctx context.Context, msg *Message, req *journal.ChildRequest, key store.Key,
) (*writtenChild, error) {
	parent, err := co.cases.ReadCase(ctx, msg.From)
	if err != nil {
		return nil, err
	}

	child := &writtenChild{ChildRequest: req, key: key, parentKey: msg.From}
	child.parent, err = co.machines.Find(ctx, parent.Case.Procedure, parent.Case.Version)
	if err != nil {
		return nil, err
	}
	child.dated, err = co.dateOfRules(ctx, msg.From, parent.Case)
	if err != nil {
		return nil, err
	}
	child.earliest = calendar.Later(msg.Entry.At, child.dated)
	return child, nil
}

// dateOfRules returns the instant whose versions the children of a case get: its latest migration, or else its receipt.
// A case that is a child itself passes on the date of its parent.
func (co *Relay) dateOfRules(ctx context.Context, key store.Key, c *casefile.Case) (time.Time, error) {
	if len(c.Former) > 0 {
		return co.dateOfMigration(ctx, key, c)
	}
	if c.Parent.Case == "" {
		return co.dateOfReceipt(ctx, c)
	}

	parentKey, err := record.RelativeKey(key, c.Parent.District, c.Parent.Case)
	if err != nil {
		return time.Time{}, err
	}
	parent, err := co.cases.ReadCase(ctx, parentKey)
	if err != nil {
		return c.Opened, ignoreNotFound(err) // the parent may be in another database
	}
	dated, err := co.dateOfRules(ctx, parentKey, parent.Case)
	return calendar.Earliest(dated, c.Opened), err // a later migration of the parent has left this case as it was
}

// dateOfReceipt returns the receipt that chose the version of a case, even if a head has yet to confirm it.
func (co *Relay) dateOfReceipt(ctx context.Context, c *casefile.Case) (time.Time, error) {
	if c.Pending == nil || c.Pending.Event != journal.EventReceivedEarlier {
		return c.CountsFrom(), nil
	}

	state, err := co.configLogs.Recent(ctx, c.District)
	if err != nil {
		return time.Time{}, err
	}
	if c.HasVersionOfStatedReceipt(state.Timeline) {
		return c.Pending.Stated, nil
	}
	return c.CountsFrom(), nil
}

// dateOfMigration returns when a case last migrated or, if that was to the version of its receipt, the receipt.
func (co *Relay) dateOfMigration(ctx context.Context, key store.Key, c *casefile.Case) (dated time.Time, err error) {
	_, err = txn.WalkJournal(ctx, co.store, key, c.Seq, func(e *journal.Entry) error {
		switch {
		case e.Migration == nil:
		case e.Migration.ForReceipt:
			dated = c.CountsFrom()
		default:
			dated = e.At
		}
		return nil
	})
	return dated, err
}

// versionOfWritten returns the version in which a district would open a child at an instant, or 0, and from when that
// applies. It is the version for the parent's date. If the parent does not fit that one, as when the two districts
// adopted at different times, it is the version in force, provided that the parent fits it.
func (co *Relay) versionOfWritten(
	ctx context.Context, state *configlog.State, child *writtenChild, at time.Time,
) (version int, appliesFrom time.Time, err error) {
	// A version that is adopted again must not open the child in the time for which the procedure was withdrawn.
	adopted := state.Timeline.VersionsBefore(child.Procedure, at)
	adoptedByDate := state.Timeline.VersionsBefore(child.Procedure, calendar.Earliest(child.dated, at))
	sinceDate := adopted[max(0, len(adoptedByDate)-1):]
	if !slices.ContainsFunc(sinceDate, func(version int) bool { return version != 0 }) {
		return 0, time.Time{}, nil
	}

	dated, err := co.machines.VersionAt(ctx, state, child.Procedure, child.dated)
	if err != nil {
		return 0, time.Time{}, err
	}

	cal := state.LatestCalendar()
	var candidates []int
	if dated != nil && dated.Legal.From <= cal.DateOf(at) {
		candidates = append(candidates, dated.Version)
	}
	if inForce := state.Timeline.At(at).Version(child.Procedure); inForce != 0 {
		candidates = append(candidates, inForce)
	}

	for _, version := range candidates {
		published, err := co.machines.Find(ctx, child.Procedure, version)
		if err != nil {
			return 0, time.Time{}, err
		}
		if !slices.Contains(adopted, version) || !co.machines.CanOpen(child.parent, published) {
			continue
		}

		if published.Legal.From != 0 {
			appliesFrom = cal.Midnight(published.Legal.From)
		}
		return version, appliesFrom, nil
	}
	return 0, time.Time{}, nil
}
