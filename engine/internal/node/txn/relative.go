package txn

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// Link gives some histories their relatives, as [history.Link] does, with one read for each level, district and page.
//
// A relative that is damaged, or whose district does not answer, is left without a history. Link fails only if ctx has
// ended, or the relatives in a district of the given histories, or their procedures, cannot be loaded.
func (cs *Cases) Link(ctx context.Context, histories ...*history.History) error {
	// The relatives in the same district must be judged by the same register as their case.
	own := map[string]history.ConfigLog{}
	for _, h := range histories {
		own[h.Case.District] = h.ConfigLog
	}

	return history.Link(func(refs []journal.CaseRef) ([]history.Journal, error) {
		return cs.loadRelatives(ctx, own, refs)
	}, histories...)
}

// loadRelatives is the [history.Loader] of [Cases.Link]. own has the registers of the histories' own districts.
func (cs *Cases) loadRelatives(
	ctx context.Context, own map[string]history.ConfigLog, refs []journal.CaseRef,
) ([]history.Journal, error) {
	journals := make([]history.Journal, len(refs))
	byDistrict := map[string][]relative{}
	for i, ref := range refs {
		// A forged journal may name an id that is no UUID. Such a relative gets no journal, like a damaged one.
		if key, err := record.Key(ref.District, ref.Case); err == nil {
			byDistrict[ref.District] = append(byDistrict[ref.District], relative{key: key, journal: &journals[i]})
		}
	}

	for _, district := range slices.Sorted(maps.Keys(byDistrict)) {
		state, isOwn := own[district]
		// The outage of another district must not fail the caller, so only its relatives stay without journals.
		if !isOwn {
			cs.loadElsewhere(ctx, district, byDistrict[district])
			continue
		}
		if err := cs.loadJournals(ctx, state, byDistrict[district]); err != nil {
			return nil, err
		}
	}

	// loadElsewhere drops errors, so a cancelled call would otherwise pass for a district that does not answer.
	return journals, ctx.Err()
}

// relative is a case to load, and the place for its journal.
type relative struct {
	key     store.Key
	journal *history.Journal
}

// loadElsewhere loads relatives in another district, as far as that district answers.
func (cs *Cases) loadElsewhere(ctx context.Context, district string, relatives []relative) {
	if err := cs.districts.Reach(ctx, district); err != nil {
		return
	}

	// A district that has moved to another database has left only an old copy here.
	state, err := cs.configLogs.Recent(ctx, district)
	isGone := errors.Is(err, store.ErrNotFound) || (err == nil && state.HasLeft())
	if isGone {
		for _, r := range relatives {
			r.journal.IsAbsent = true
		}
		return
	}

	if err == nil {
		_ = cs.loadJournals(ctx, state, relatives) // those that are not read make the account incomplete
	}
}

// loadJournals loads relatives of one district.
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

// journalOf folds a relative, and finds its procedures. One that is missing or damaged is no error.
func (cs *Cases) journalOf(
	ctx context.Context, state history.ConfigLog, key store.Key, stored *store.Loaded,
) (history.Journal, error) {
	folded, err := cs.fold(key, stored)
	if err != nil {
		// Absence is told apart from damage, because a request to another district may simply not have arrived there.
		// A wait for one that cannot be read makes the account incomplete.
		return history.Journal{IsAbsent: errors.Is(err, store.ErrNotFound)}, nil
	}

	machine, err := cs.machines.Of(ctx, folded.Case)
	if err != nil {
		return history.Journal{}, err
	}
	former, err := cs.machines.Former(ctx, folded.Case)
	if err != nil {
		return history.Journal{}, err
	}

	number := stored.Number.String()
	return history.Journal{Entries: folded.Entries, ConfigLog: state, Machine: machine, Former: former, Number: number}, nil
}

// History returns the history of the loaded case, with its relatives, under the register and at the instant by which
// Decide judges a command. It reads the journal, so it is only for a ruling, whose right depends on the case's past.
func (tx *Txn) History(ctx context.Context) (*history.History, error) {
	loaded := tx.Loaded
	journal, err := tx.cases.ReadJournal(ctx, tx.target.Key)
	if err != nil {
		return nil, err
	}
	former, err := tx.cases.machines.Former(ctx, loaded.Case)
	if err != nil {
		return nil, err
	}

	// Another writer may have made the journal longer, or a restore shorter. Commit then finds the decision stale.
	entries := journal.Entries[:min(int(loaded.Case.Seq), len(journal.Entries))]
	now := calendar.Later(directory.AfterLastRecord(loaded.configLog, tx.target.At), loaded.Case.At)

	h, err := history.Of(loaded.configLog, loaded.Machine, entries, now, former...)
	if err != nil {
		return nil, err
	}
	return h, tx.cases.Link(ctx, h)
}
