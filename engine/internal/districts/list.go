package districts

import (
	"bytes"
	"cmp"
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
	applicants := listedApplicants{}
	l.Cases = slices.Clone(l.Cases)
	for i := range l.Cases {
		c := &l.Cases[i]
		if c.Applicant+c.Phone != "" && !erased[c.Code] {
			applicants[i] = [2]string{c.Applicant, c.Phone}
		}
		c.Applicant, c.Phone = "", ""
	}
	public := publicList{l.System, l.Day, l.File, l.Place, l.Cases, l.Doubts}
	if stored.Public, err = json.Marshal(public); err == nil && len(applicants) > 0 {
		stored.Personal, err = json.Marshal(applicants)
	}
	stored.Public = append(stored.Public, '\n')
	return stored, err
}

// DecodePublic decodes a stored list without its applicants.
func DecodePublic(stored register.StoredList) (List, error) {
	var l publicList
	err := json.Unmarshal(stored.Public, &l)
	return List{l.System, externallist.List{Day: l.Day, File: l.File, Place: l.Place, Cases: l.Cases, Doubts: l.Doubts}}, err
}

// ID returns what identifies the list in the register: its system, day and file name.
func (l *List) ID() register.List {
	return register.List{System: l.System, Day: l.Day, File: l.File}
}

// PruneApplicants removes from the stored lists of a district the applicants who are no longer shown: those who
// were erased, and those of lists that were replaced.
func (svc *Service) PruneApplicants(ctx context.Context, district string) error {
	items, err := kv.List.Items(ctx, svc.Store, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	state, err := svc.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	current, erased := state.Lists()
	var changed []store.Item
	for _, item := range items {
		l, stored, err := decodeList(&item, erased)
		if err != nil {
			return err
		}
		var kept register.StoredList
		if len(stored.Personal) > 0 && current[l.ID().Key()] == item.Name {
			if kept, err = l.Encode(erased); err != nil {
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
	if err != nil || len(items) == 0 {
		return nil, errmap.Wrap(err)
	}
	state, err := cmp.Or(svc.Present, svc).Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	current, erased := state.Lists()
	sum, inForce := sha256.New(), []store.Item{}
	fmt.Fprintln(sum, len(erased))
	for _, key := range slices.Sorted(maps.Keys(current)) {
		i, found := slices.BinarySearchFunc(items, current[key], func(item store.Item, digest string) int { return strings.Compare(item.Name, digest) })
		if found { // an audit reports a list that is missing
			inForce = append(inForce, items[i])
			fmt.Fprintln(sum, len(items[i].Value))
			sum.Write(items[i].Value)
		}
	}
	fresh := cachedLists{itemsHash: [sha256.Size]byte(sum.Sum(nil))}
	svc.lists.mu.Lock()
	defer svc.lists.mu.Unlock()
	if stored, ok := svc.lists.byDistrict.Get(district); ok && stored.itemsHash == fresh.itemsHash {
		return stored.lists, nil
	}
	interned, externalCases := map[string]string{}, 0
	for _, item := range inForce {
		l, _, err := decodeList(&item, erased)
		if err != nil {
			return nil, err
		}
		for i := range l.Cases {
			c := &l.Cases[i]
			for _, text := range []*string{&c.Code, &c.Unit, &c.Officer, &c.Status, &c.Procedure, &c.Field} { // these repeat every day
				if _, ok := interned[*text]; !ok {
					interned[*text] = *text
				}
				*text = interned[*text]
			}
		}
		fresh.lists = append(fresh.lists, l)
		externalCases = externalCases + len(l.Cases)
	}
	if svc.lists.externalCases += externalCases; svc.lists.externalCases > maxCachedExternalCases {
		svc.lists.byDistrict.Clear()
		svc.lists.externalCases = externalCases
	}
	svc.lists.byDistrict.Put(district, fresh)
	return fresh.lists, nil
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
func decodeList(item *store.Item, erased map[string]bool) (l List, stored register.StoredList, err error) {
	var applicants listedApplicants
	if stored, err = register.UnpackList(item.Value); err != nil {
		return l, stored, errmap.Wrap(item.Unreadable(err))
	}
	if l, err = DecodePublic(stored); err != nil {
		return l, stored, errmap.Wrap(item.Unreadable(err))
	}
	if len(stored.Personal) > 0 {
		if err := json.Unmarshal(stored.Personal, &applicants); err != nil {
			return l, stored, errmap.Wrap(item.Unreadable(err))
		}
	}
	for i := range l.Cases {
		if c := &l.Cases[i]; !erased[c.Code] {
			c.Applicant, c.Phone = applicants[i][0], applicants[i][1]
		}
	}
	return l, stored, nil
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
