package external

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Load stores lists of an official system in the client's district, so that their cases appear as external cases.
// system names the official system. If it is empty, each list belongs to the office that issued its codes; see
// [externallist.List.Source].
//
// Lists may arrive late or repeatedly. A list replaces the stored list with the same system, day and file name. The
// register records who loaded each list and its digest, by which [Client.ExternalList] also finds a replaced list.
//
// The response gives the effect of each list, with the warnings of [Client.CheckLists], and the counts of all external
// cases of the district. A warning does not prevent a list from being stored.
//
// The caller needs [auth.OpCaseExternal]. Load returns
//
//   - [engine.ErrInvalid] if a row has no code, or if the client asks about another time;
//   - [engine.ErrInvalid] if a list has a future date, which would make cases look late until then. Only the operator
//     may store such a list;
//   - [engine.ErrUnavailable] while the engine does not trust the system clock.
func (c Client) Load(ctx context.Context, system string, lists []externallist.List) (doc ExternalLists, err error) {
	ctx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return doc, err
	}
	return call.load(ctx, system, lists, true)
}

// CheckLists reports what [Client.Load] would do, but stores nothing, so its counts are those of the lists that are
// already stored. It warns of a list that seems to belong to another district, is incomplete, or repeats an earlier
// day. lists may be empty.
//
// The caller needs [auth.OpCaseExternal]. CheckLists returns [engine.ErrInvalid] for the same reasons as Load.
func (c Client) CheckLists(ctx context.Context, system string, lists []externallist.List) (ExternalLists, error) {
	ctx, call, err := c.begin(ctx, core.ChangeIgnoringClock)
	if err != nil {
		return ExternalLists{}, err
	}
	return call.load(ctx, system, lists, false)
}

// ExternalList returns a list as it was loaded, but without its applicants, even if the list has been replaced since.
// digest is the digest that the district's register records for the list, or at least its first 12 digits.
//
// The caller needs [auth.OpAudit]. The error is [engine.ErrNotFound] if there is no such list, and
// [engine.ErrCorrupt] if the stored list no longer matches its digest.
func (c Client) ExternalList(ctx context.Context, digest string) (doc StoredList, err error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpAudit)
	if err != nil {
		return doc, err
	}

	logs, err := call.Districts.Logs(ctx, district)
	if err != nil {
		return doc, err
	}

	// After a merger, a list stays in the log of the district that loaded it, so the merged districts are searched too.
	for _, log := range logs {
		items, err := kv.List.Items(ctx, call.Store, log)
		if err != nil {
			return doc, errmap.Wrap(err)
		}
		i := slices.IndexFunc(items, func(item store.Item) bool { return strings.HasPrefix(item.Name, digest) })
		if i < 0 || len(digest) < shortDigest { // a shorter prefix could match another list by chance
			continue
		}

		list, err := unpackList(items[i])
		if err != nil {
			return doc, errmap.Wrap(items[i].Unreadable(err))
		}
		list.Cases = append([]externallist.Case{}, list.Cases...) // so that an empty list encodes as [], not as null
		return StoredList{District: log, System: list.System, Digest: items[i].Name, List: list.List}, nil
	}

	return doc, errs.New(errs.ErrNotFound, "no list has that digest").
		WithHint("take the digest from the district's history")
}

// unpackList returns the public part of a stored list, after checking that the item's name is the list's digest.
func unpackList(item store.Item) (districts.List, error) {
	stored, err := register.UnpackList(item.Value)
	if err != nil {
		return districts.List{}, err
	}
	if stored.Digest() != item.Name {
		return districts.List{}, errors.New("the list does not have its digest")
	}
	return districts.DecodePublic(stored)
}

// load checks lists, and stores them if stores is set. The counts of systems and the unmatched names in the result are
// those of the stored lists, so they cover the new lists only then.
func (c *call) load(
	ctx context.Context, system string, lists []externallist.List, stores bool,
) (doc ExternalLists, err error) {
	name, err := c.Rights.DistrictFor(ctx, auth.OpCaseExternal)
	if err != nil {
		return doc, err
	}
	district, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}

	if err := c.refuseFutureLists(ctx, district, lists); err != nil {
		return doc, err
	}
	// The system's name is part of a list's key. Vietnamese letters can be composed or decomposed, and the two
	// spellings of one name must not become two systems.
	incoming, err := mergeLists(norm.NFC.String(system), lists)
	if err != nil {
		return doc, err
	}
	checked, err := c.checkLists(ctx, district, incoming)
	if err != nil {
		return doc, err
	}

	if stores {
		by, err := c.Rights.AuthorIn(ctx, name)
		if err != nil {
			return doc, err
		}
		if err := c.storeLists(ctx, name, by, incoming); err != nil {
			return doc, err
		}
	}

	all, err := c.ExternalCasesAt(ctx, name, time.Time{})
	if err != nil {
		return doc, err
	}
	return ExternalLists{
		District:  name,
		Title:     district.Title(),
		Systems:   presenter.CountSystems(all, ""),
		Lists:     checked,
		Unmatched: unmatchedNames(all),
	}, nil
}

// refuseFutureLists returns ErrInvalid if a list has a future date, which would make cases look late until then. The
// check is for officers. The operator, as whom the command line loads lists by default, is trusted with such a list,
// and [Client.DailyReport] is then as of that list's day.
func (c *call) refuseFutureLists(ctx context.Context, d *presenter.District, lists []externallist.List) error {
	now, err := c.Districts.Now(ctx)
	if err != nil {
		return err
	}
	if c.IsOperator {
		return nil
	}

	var future []string
	for _, list := range lists {
		if list.Day <= d.Calendar().DateOf(now) {
			continue
		}
		label := "«" + list.Day.String() + "»"
		if list.File != "" { // a list that a program has built need not name a file
			label += " («" + list.File + "»)"
		}
		future = append(future, label)
	}

	if len(future) > 0 {
		return errs.New(errs.ErrInvalid, "the list's date is in the future: %s", strings.Join(future, ", ")).
			WithHint("leave those files out, or correct the dates in their names")
	}
	return nil
}

// mergeLists assigns each list to its system, joins the lists that have the same system, day and file name, and sorts
// the result by key.
func mergeLists(system string, lists []externallist.List) ([]districts.List, error) {
	merged := map[register.List]districts.List{}
	for _, given := range lists {
		if slices.ContainsFunc(given.Cases, func(row externallist.Case) bool { return row.Code == "" }) {
			return nil, errs.New(errs.ErrInvalid, "a list has a case without a code")
		}
		list := districts.List{System: cmp.Or(system, given.Source()), List: given}
		earlier := merged[list.ID()]
		list.Cases = slices.Concat(earlier.Cases, given.Cases)
		list.Doubts = slices.Concat(earlier.Doubts, given.Doubts)
		merged[list.ID()] = list
	}

	byKey := func(a, b districts.List) int { return strings.Compare(a.ID().Key(), b.ID().Key()) }
	return slices.SortedFunc(maps.Values(merged), byKey), nil
}

// storeLists stores the result of mergeLists, and records the new and changed lists in the register. A replaced list
// stays in the store, without its applicants.
func (c *call) storeLists(ctx context.Context, district, by string, lists []districts.List) error {
	var hasReplaced bool
	err := c.Districts.AppendEvidence(ctx, district, by, func(s *register.State) (records []register.Record, err error) {
		hasReplaced = false // this function is called again after a conflict
		current, erased := s.Lists()

		var items []store.Item
		for _, list := range lists {
			stored, err := list.Encode(erased)
			if err != nil {
				return nil, errs.Invalid(err)
			}
			id := list.ID()
			id.Cases = len(list.Cases)
			id.Digest = stored.Digest()

			// An unchanged list is written too, because the digest does not cover its applicants, who may differ.
			items = append(items, kv.List.Item(id.Digest, stored.Pack()))
			if oldDigest := current[id.Key()]; oldDigest != id.Digest {
				records = append(records, register.Evidence(register.ListKind, id.Key(), id))
				hasReplaced = hasReplaced || oldDigest != ""
			}
		}
		// The lists are written before their records are appended, so that the register names no list that is missing.
		return records, kv.Write(ctx, c.Store, district, items...)
	})
	if err != nil {
		return err
	}

	// Pruning reads every stored list, so it is skipped unless a list was replaced, whose applicants must go.
	if !hasReplaced {
		return nil
	}
	return c.Districts.PruneApplicants(ctx, district)
}
