package apicall

import (
	"context"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/view"
)

// EventOf builds the event that an event handler or a webhook receives for a delivery. The event shows the case as it
// was just after the delivered journal entry, so that a retry does not show later transitions.
//
// If withNames is false, officers appear only by their ids. Webhooks use this, because their events must contain no
// personal data.
func (e *Engine) EventOf(ctx context.Context, delivery subscription.Delivery, withNames bool) (view.Event, error) {
	ctx, call, err := Begin(ctx, e.Operator(), Present)
	if err != nil {
		return view.Event{}, err
	}

	if delivery.Epoch != nil { // a new epoch concerns no case
		district, err := call.District(ctx, delivery.District)
		if err != nil {
			return view.Event{}, err
		}
		return district.EpochEvent(*delivery.Epoch), nil
	}

	journal, err := e.Node.Subscriptions.JournalUpTo(ctx, delivery)
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	entry := &journal.Entries[len(journal.Entries)-1]

	district, err := call.District(ctx, delivery.District)
	if err != nil {
		return view.Event{}, err
	}
	// Each call has its own copy of the district, so removing the names affects no other response.
	if !withNames {
		district.Names = &presenter.Names{District: district.Names.District}
	}

	var event view.Event
	err = journal.WithHistory(district.ConfigLog, func(h *history.History) error {
		described := &presenter.Case{
			District: district,
			File:     h.Case,
			Machine:  h.Machine,
			Number:   journal.Number,
			Now:      entry.At,
			History:  h,
		}
		err := call.Read.AddProcedure(ctx, described)
		if err != nil {
			return err
		}

		if err := e.Node.Cases.Link(ctx, h); err != nil {
			return err
		}

		event = deliveredEvent(described, entry, &delivery)
		event.Findings, err = described.NewFindings()
		if err != nil {
			return err
		}
		event.ParentKey, err = call.ParentKey(ctx, h.Case)
		return err
	})
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	return event, nil
}

// deliveredEvent builds the event that a subscriber receives for a journal entry. The entry must be the last in
// its journal. The case's History and procedure definition must already be loaded.
func deliveredEvent(described *presenter.Case, entry *journal.Entry, delivery *subscription.Delivery) view.Event {
	event := described.Event(entry, delivery.Position)
	// Include the hash in the ID, because after a restore from a backup a different entry may get the same sequence
	// number.
	event.ID = fmt.Sprintf("%s_%s_%d_%x", delivery.District, delivery.Case, delivery.Seq, delivery.Hash[:4])
	event.BeyondCalendar = described.File.BeyondCalendar()

	// Copy these slices, because they belong to a cached entry and the handler may modify them.
	event.Entry.Lacks = slices.Clone(event.Entry.Lacks)
	event.Entry.Slips = slices.Clone(event.Entry.Slips)
	event.Entry.Evidence = slices.Clone(event.Entry.Evidence)
	return event
}
