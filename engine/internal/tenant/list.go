package tenant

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

	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/indicators"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// A list is a note under its digest, and the register says which lists are in force. The note is
// written first, so a list that the register names is there. One that it does not name is ignored.

// List is the public line of a stored list.
type List struct {
	System string `json:"system"`
	externallist.List
}

// listedApplicants is its personal line: the name and the telephone number, by the dossier's row.
type listedApplicants map[int][2]string

// Encode returns the stored form of a list, without the applicants of the erased dossiers.
func (n List) Encode(erased map[string]bool) (stored register.StoredList, err error) {
	applicants := listedApplicants{}
	n.Cases = slices.Clone(n.Cases)
	for i := range n.Cases {
		d := &n.Cases[i]
		if d.Applicant+d.Phone != "" && !erased[d.Code] {
			applicants[i] = [2]string{d.Applicant, d.Phone}
		}
		d.Applicant, d.Phone = "", ""
	}
	if stored.Public, err = json.Marshal(n); err == nil && len(applicants) > 0 {
		stored.Personal, err = json.Marshal(applicants)
	}
	stored.Public = append(stored.Public, '\n')
	return stored, err
}

// decodeList reads a note, without the applicants of the erased dossiers.
func decodeList(item *store.Item, erased map[string]bool) (n List, stored register.StoredList, err error) {
	var applicants listedApplicants
	if stored, err = register.UnpackList(item.Value); err == nil {
		err = json.Unmarshal(stored.Public, &n)
	}
	if err == nil && len(stored.Personal) > 0 {
		err = json.Unmarshal(stored.Personal, &applicants)
	}
	if err != nil {
		return n, stored, Wrap(item.Unreadable(err))
	}
	for i := range n.Cases {
		if d := &n.Cases[i]; !erased[d.Code] {
			d.Applicant, d.Phone = applicants[i][0], applicants[i][1]
		}
	}
	return n, stored, nil
}

// ID returns what identifies the list in the register: its system, day and file name.
func (n *List) ID() register.List {
	return register.List{System: n.System, Day: n.Day, File: n.File}
}

// PruneApplicants removes from the stored lists of a district the applicants that are not shown any
// more: those that were erased, and those of lists that were replaced.
func (r *Registry) PruneApplicants(ctx context.Context, district string) error {
	items, err := kv.List.Items(ctx, r.Store, district)
	if err != nil {
		return Wrap(err)
	}
	state, err := r.Node.Districts.Refresh(ctx, district)
	if err != nil {
		return Wrap(err)
	}
	current, erased := state.Lists()
	var changed []store.Item
	for _, item := range items {
		n, stored, err := decodeList(&item, erased)
		if err != nil {
			return err
		}
		var kept register.StoredList
		if len(stored.Personal) > 0 && current[n.ID().Key()] == item.Name {
			if kept, err = n.Encode(erased); err != nil {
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
	return Wrap(kv.Write(ctx, r.Store, district, changed...))
}

// listCache caches the decoded lists of districts. A ward that stores one list a day has a
// hundred thousand lines after a year, and every query needs all of them.
type listCache struct {
	byDistrict    *cache.Cache[string, cachedLists]
	mu            sync.Mutex // held while decoding, so that concurrent queries decode a list once
	externalCases int        // lines that were added since the cache was last full
}

type cachedLists struct {
	itemsHash [sha256.Size]byte // of what the lists were decoded from
	lists     []List
}

// maxCachedExternalCases bounds the cache. A line takes about 300 bytes.
const maxCachedExternalCases = 1_000_000

// LoadLists returns the lists that are in force today in a district, sorted by their keys. A list may
// arrive late, so these count for any instant. They are shared and must not be changed.
func (r *Registry) LoadLists(ctx context.Context, district string) ([]List, error) {
	items, err := kv.List.Items(ctx, r.Store, district)
	if err != nil || len(items) == 0 {
		return nil, Wrap(err)
	}
	state, err := cmp.Or(r.Present, r).Node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, Wrap(err)
	}
	current, erased := state.Lists()
	sum, inForce := sha256.New(), []store.Item{}
	fmt.Fprintln(sum, len(erased))
	for _, key := range slices.Sorted(maps.Keys(current)) {
		i, found := slices.BinarySearchFunc(items, current[key], func(n store.Item, digest string) int { return strings.Compare(n.Name, digest) })
		if found { // an audit reports one that is gone
			inForce = append(inForce, items[i])
			fmt.Fprintln(sum, len(items[i].Value))
			sum.Write(items[i].Value)
		}
	}
	fresh := cachedLists{itemsHash: [sha256.Size]byte(sum.Sum(nil))}
	r.lists.mu.Lock()
	defer r.lists.mu.Unlock()
	if stored, ok := r.lists.byDistrict.Get(district); ok && stored.itemsHash == fresh.itemsHash {
		return stored.lists, nil
	}
	interned, externalCases := map[string]string{}, 0
	for _, n := range inForce {
		l, _, err := decodeList(&n, erased)
		if err != nil {
			return nil, err
		}
		for i := range l.Cases {
			d := &l.Cases[i]
			for _, text := range []*string{&d.Code, &d.Unit, &d.Officer, &d.Status, &d.Procedure, &d.Field} { // these repeat every day
				if _, ok := interned[*text]; !ok {
					interned[*text] = *text
				}
				*text = interned[*text]
			}
		}
		fresh.lists, externalCases = append(fresh.lists, l), externalCases+len(l.Cases)
	}
	if r.lists.externalCases += externalCases; r.lists.externalCases > maxCachedExternalCases {
		r.lists.byDistrict.Clear()
		r.lists.externalCases = externalCases
	}
	r.lists.byDistrict.Put(district, fresh)
	return fresh.lists, nil
}

// ReadLists is [externallist.Read] with the calendar of a district and the shipped indicators.
func ReadLists(lists []externallist.List, d *describe.District, at time.Time) (*externallist.DailyReport, error) {
	framework, _ := indicators.Framework("lists") // embedded: cannot fail
	return externallist.Read(lists, d.Calendar(), framework, at)
}
