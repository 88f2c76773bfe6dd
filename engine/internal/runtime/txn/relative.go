package txn

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Link loads the related cases of each given case history in batches, and attaches them as [history.Link] does. The
// related cases are the case's children, and any case that it replaces because that case was entered by mistake.
//
// A related case is left without a history if it is corrupt, or if it is in another district that cannot be read. Link
// fails if it cannot read the given cases' own districts, or if ctx is done.
func (cs *Cases) Link(ctx context.Context, histories ...*history.History) error {
	// Relatives in the same district must use the same configuration as the case that refers to them.
	own := map[string]history.ConfigLog{}
	for _, h := range histories {
		own[h.Case.District] = h.ConfigLog
	}

	return history.Link(func(refs []journal.CaseRef) ([]history.Journal, error) {
		return cs.loadRelatives(ctx, own, refs)
	}, histories...)
}

// loadRelatives reads the journals of related cases, such as children, and returns them in the order of refs.
//
// The map holds the configurations of the districts whose cases were passed to [Cases.Link]. Failing to read one of
// those districts is an error. If any other district cannot be read, its journals are left empty.
func (cs *Cases) loadRelatives(
	ctx context.Context, own map[string]history.ConfigLog, refs []journal.CaseRef,
) ([]history.Journal, error) {
	journals := make([]history.Journal, len(refs))
	byDistrict := map[string][]relative{}
	for i, ref := range refs {
		// A forged journal may contain an id that is not a UUID. Leave that relative without a journal, as if it were
		// corrupt.
		if key, err := record.Key(ref.District, ref.Case); err == nil {
			byDistrict[ref.District] = append(byDistrict[ref.District], relative{key: key, journal: &journals[i]})
		}
	}

	for _, district := range slices.Sorted(maps.Keys(byDistrict)) {
		state, isOwn := own[district]
		// An outage in another district must not fail the caller, so it only leaves those relatives without journals.
		if !isOwn {
			cs.loadElsewhere(ctx, district, byDistrict[district])
			continue
		}
		if err := cs.loadJournals(ctx, state, byDistrict[district]); err != nil {
			return nil, err
		}
	}

	// loadElsewhere ignores errors, so check ctx. Otherwise a cancelled call would look like an unreachable district.
	return journals, ctx.Err()
}

// relative is a related case to be loaded, with a pointer to where its journal is to be stored.
type relative struct {
	key     store.Key
	journal *history.Journal
}

// loadElsewhere fills in the journals of related cases that are in another district. It is best effort: if the district
// cannot be read, the journals stay empty. If the district does not exist or has been relocated to another database,
// the journals are marked IsAbsent.
func (cs *Cases) loadElsewhere(ctx context.Context, district string, relatives []relative) {
	if err := cs.Districts.Reach(ctx, district); err != nil {
		return
	}

	// A relocated district leaves only an outdated copy in this database.
	state, err := cs.ConfigLogs.Recent(ctx, district)
	isGone := errors.Is(err, store.ErrNotFound) || (err == nil && state.HasLeft())
	if isGone {
		for _, r := range relatives {
			r.journal.IsAbsent = true
		}
		return
	}

	if err == nil {
		// Ignore the error. Reports of where a case's time went are marked as incomplete if they need an unread
		// journal.
		_ = cs.loadJournals(ctx, state, relatives)
	}
}

// loadJournals reads related cases of one district in batches, and fills in the journal of each relative. The state
// parameter is that district's configuration.
func (cs *Cases) loadJournals(ctx context.Context, state history.ConfigLog, relatives []relative) error {
	for page := range slices.Chunk(relatives, PageSize) {
		keys := make([]store.Key, len(page))
		for i := range page {
			keys[i] = page[i].key
		}

		stored, err := cs.reader.Load(ctx, keys)
		if err != nil {
			return err
		}
		for i, r := range page {
			*r.journal, err = cs.journalOf(ctx, state, r.key, &stored[i])
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// journalOf replays the stored journal of a related case, such as a child, and looks up the current and former versions
// of its procedure. A missing or corrupt case is not an error: the result then has no entries, and IsAbsent is set if
// the case is missing.
func (cs *Cases) journalOf(
	ctx context.Context, state history.ConfigLog, key store.Key, stored *store.Loaded,
) (history.Journal, error) {
	folded, err := cs.fold(key, stored)
	if err != nil {
		// Distinguish a missing case from a corrupt case, because a child in another district may simply not have been
		// opened yet.
		return history.Journal{IsAbsent: errors.Is(err, store.ErrNotFound)}, nil
	}

	machine, err := cs.Machines.Of(ctx, folded.Case)
	if err != nil {
		return history.Journal{}, err
	}
	former, err := cs.Machines.Former(ctx, folded.Case)
	if err != nil {
		return history.Journal{}, err
	}

	number := stored.Number.String()
	return history.Journal{
		Entries: folded.Entries, ConfigLog: state, Machine: machine, Former: former, Number: number,
	}, nil
}

// History returns the history of the loaded case, linked to its related cases, using the same configuration and time as
// [Txn.Decide]. It reads the whole journal, so call it only for a command that depends on the case's past, such as a
// ruling on who is to blame for a delay.
func (tx *Txn) History(ctx context.Context) (*history.History, error) {
	loaded := tx.Loaded
	journal, err := tx.cases.ReadJournal(ctx, tx.target.Key)
	if err != nil {
		return nil, err
	}
	former, err := tx.cases.Machines.Former(ctx, loaded.Case)
	if err != nil {
		return nil, err
	}

	// Since the case was loaded, another writer may have lengthened the journal, or a restore may have shortened it.
	// Either way, Commit will detect that the loaded case is stale.
	entries := journal.Entries[:min(int(loaded.Case.Seq), len(journal.Entries))]
	now := calendar.Later(directory.AfterLastRecord(loaded.configLog, tx.target.At), loaded.Case.At)

	h, err := history.Of(loaded.configLog, loaded.Machine, entries, now, former...)
	if err != nil {
		return nil, err
	}
	return h, tx.cases.Link(ctx, h)
}
