package districts

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// An official list is stored as an item under its digest, and the register says which lists are in force. The item
// is written first, so every list that the register names exists. A list that the register does not name is
// ignored.

// List is one list of external cases, with the official system that it came from.
type List struct {
	System string
	externallist.List
}

// publicList is the public part of a stored list. Its JSON is hashed, so its keys and their order never change.
type publicList struct {
	System string               `json:"system"`
	Day    calendar.Date        `json:"day"`
	File   string               `json:"file"`
	Place  string               `json:"place,omitempty"`
	Cases  []externallist.Case  `json:"cases"`
	Doubts []externallist.Doubt `json:"doubts,omitempty"`
}

// Encode returns the stored form of a list. It omits the applicants of the external cases whose codes are in
// erased.
func (l List) Encode(erased map[string]bool) (stored register.StoredList, err error) {
	// Move the applicants out of the public part, so that they can be erased without changing its digest.
	applicants := listedApplicants{}
	cases := slices.Clone(l.Cases)
	for i := range cases {
		c := &cases[i]
		hasApplicant := c.Applicant != "" || c.Phone != ""
		// A list that arrives after an erasure may name the applicant again, and must not bring them back.
		if hasApplicant && !erased[c.Code] {
			applicants[i] = [2]string{c.Applicant, c.Phone}
		}
		c.Applicant = ""
		c.Phone = ""
	}

	public, err := json.Marshal(publicList{l.System, l.Day, l.File, l.Place, cases, l.Doubts})
	if err != nil {
		return stored, err
	}
	stored.Public = append(public, '\n') // register.UnpackList separates the two parts at the newline

	if len(applicants) > 0 { // otherwise Personal stays empty, which shows PruneApplicants that nothing is left
		stored.Personal, err = json.Marshal(applicants)
	}
	return stored, err
}

// DecodePublic decodes a stored list without its applicants.
func DecodePublic(stored register.StoredList) (List, error) {
	var public publicList
	err := json.Unmarshal(stored.Public, &public)
	list := externallist.List{
		Day:    public.Day,
		File:   public.File,
		Place:  public.Place,
		Cases:  public.Cases,
		Doubts: public.Doubts,
	}
	return List{System: public.System, List: list}, err
}

// ID returns what identifies the list in the register: its system, day and file name.
func (l *List) ID() register.List {
	return register.List{System: l.System, Day: l.Day, File: l.File}
}

// PruneApplicants removes from the stored lists of a district the applicants who are no longer shown: those who
// were erased, and those of lists that are not in force, such as replaced ones.
func (svc *Service) PruneApplicants(ctx context.Context, district string) error {
	// The items are read before the register, so that a list which is stored and recorded between the two reads is not
	// taken for a replaced one.
	items, err := kv.List.Items(ctx, svc.Store, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	state, err := svc.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	digests, erased := state.Lists()

	var changed []store.Item
	for _, item := range items {
		list, stored, err := decodeList(&item, erased)
		if err != nil {
			return err
		}

		var kept register.StoredList // a list that was replaced keeps no applicant
		isInForce := digests[list.ID().Key()] == item.Name
		// A list in force is encoded again without the erased applicants, unless it has no applicants to lose.
		if isInForce && len(stored.Personal) > 0 {
			kept, err = list.Encode(erased)
			if err != nil {
				return err
			}
		}
		if !bytes.Equal(kept.Personal, stored.Personal) {
			item.Value = register.StoredList{Public: stored.Public, Personal: kept.Personal}.Pack()
			changed = append(changed, item)
		}
	}

	if len(changed) == 0 {
		return nil
	}
	return errmap.Wrap(kv.Write(ctx, svc.Store, district, changed...))
}

// Lists returns the lists that are in force today in a district, sorted by their keys. A list may arrive late,
// so a query about an earlier time also uses today's lists. The result is shared and must not be changed.
func (svc *Service) Lists(ctx context.Context, district string) ([]List, error) {
	items, err := kv.List.Items(ctx, svc.Store, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if len(items) == 0 { // a district without stored lists is spared the refresh of its register
		return nil, nil
	}

	state, err := svc.present().Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	digests, erased := state.Lists()

	var inForce []store.Item
	compareName := func(item store.Item, digest string) int { return strings.Compare(item.Name, digest) }
	for _, key := range slices.Sorted(maps.Keys(digests)) {
		i, found := slices.BinarySearchFunc(items, digests[key], compareName)
		// A list is missing if it was stored after the items were read, or if the store has lost it. An audit reports
		// such a loss, and the other lists stay usable.
		if found {
			inForce = append(inForce, items[i])
		}
	}
	return svc.lists.decode(district, inForce, erased)
}

// decode returns the lists that the items of a district hold. It decodes them unless the cache has them for the same
// items and erasures.
func (c *listCache) decode(district string, items []store.Item, erased map[string]bool) ([]List, error) {
	itemsHash := hashListItems(items, len(erased))

	c.mu.Lock()
	defer c.mu.Unlock()
	if cached, ok := c.byDistrict.Get(district); ok && cached.itemsHash == itemsHash {
		return cached.lists, nil
	}

	var lists []List
	externalCases := 0
	interned := map[string]string{}
	for _, item := range items {
		list, _, err := decodeList(&item, erased)
		if err != nil {
			return nil, err
		}
		internTexts(list.Cases, interned)
		lists = append(lists, list)
		externalCases += len(list.Cases)
	}

	// The cache is emptied when it grows too large. The count includes lists that were replaced since, so it is an
	// upper bound of what the cache holds.
	c.externalCases += externalCases
	if c.externalCases > maxCachedExternalCases {
		c.byDistrict.Clear()
		c.externalCases = externalCases
	}
	c.byDistrict.Put(district, cachedLists{itemsHash: itemsHash, lists: lists})
	return lists, nil
}

// hashListItems returns a hash that changes with the items, and with the number of erased applicants. An erasure is
// recorded in the register, so it can apply before the items have been pruned.
func hashListItems(items []store.Item, erasures int) [sha256.Size]byte {
	hash := sha256.New()
	fmt.Fprintln(hash, erasures)
	for _, item := range items {
		fmt.Fprintln(hash, len(item.Value))
		hash.Write(item.Value)
	}
	return [sha256.Size]byte(hash.Sum(nil))
}

// internTexts saves memory by making equal texts of external cases share one string. They repeat in every day's list.
func internTexts(cases []externallist.Case, interned map[string]string) {
	for i := range cases {
		c := &cases[i]
		for _, text := range []*string{&c.Code, &c.Unit, &c.Officer, &c.Status, &c.Procedure, &c.Field} {
			if _, ok := interned[*text]; !ok {
				interned[*text] = *text
			}
			*text = interned[*text]
		}
	}
}

// ReadLists is [externallist.Read] with the calendar of a district and the shipped framework "lists".
func ReadLists(lists []externallist.List, d *presenter.District, at time.Time) (*externallist.DailyReport, error) {
	framework, _ := shipped.Framework("lists") // embedded: cannot fail
	return externallist.Read(lists, d.Calendar(), framework, at)
}

// listedApplicants is the personal part of a stored list: the name and the telephone number of each applicant, by
// the index of the external case.
type listedApplicants map[int][2]string

// decodeList decodes a stored list. It omits the applicants of the external cases whose codes are in erased.
func decodeList(item *store.Item, erased map[string]bool) (list List, stored register.StoredList, err error) {
	stored, err = register.UnpackList(item.Value)
	if err != nil {
		return List{}, register.StoredList{}, errmap.Wrap(item.Unreadable(err))
	}
	list, err = DecodePublic(stored)
	if err != nil {
		return List{}, register.StoredList{}, errmap.Wrap(item.Unreadable(err))
	}

	var applicants listedApplicants
	if len(stored.Personal) > 0 { // empty if the list named no applicant, or none of them is kept
		if err := json.Unmarshal(stored.Personal, &applicants); err != nil {
			return List{}, register.StoredList{}, errmap.Wrap(item.Unreadable(err))
		}
	}

	// An erasure applies as soon as the register records it, so the item may still hold an erased applicant.
	for i := range list.Cases {
		if c := &list.Cases[i]; !erased[c.Code] {
			c.Applicant = applicants[i][0]
			c.Phone = applicants[i][1]
		}
	}
	return list, stored, nil
}

// listCache caches the decoded lists of districts. A district that stores one list a day has a hundred thousand
// lines after a year, and every query needs all of them.
type listCache struct {
	byDistrict    *cache.Cache[string, cachedLists]
	mu            sync.Mutex // held while decoding, so that concurrent queries decode a list once
	externalCases int        // lines that were added since the cache was last full
}

// cachedLists are the decoded lists of one district.
type cachedLists struct {
	itemsHash [sha256.Size]byte // of the items from which the lists were decoded
	lists     []List
}

// maxCachedExternalCases bounds the cache. A line takes about 300 bytes.
const maxCachedExternalCases = 1_000_000
