package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// A list is a note under its digest, and the register says which lists are in force. The note is
// written first, so a list that the register names is there. One that it does not name is ignored.

// listNote is the public line of a stored list.
type listNote struct {
	System string `json:"system"`
	watch.List
}

// listedApplicants is its personal line: the name and the telephone number, by the dossier's row.
type listedApplicants map[int][2]string

// encode returns the stored form of a list, without the applicants of the erased dossiers.
func (n listNote) encode(erased map[string]bool) (stored register.StoredList, err error) {
	applicants := listedApplicants{}
	n.Dossiers = slices.Clone(n.Dossiers)
	for i := range n.Dossiers {
		d := &n.Dossiers[i]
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
func decodeList(note *store.Note, erased map[string]bool) (n listNote, stored register.StoredList, err error) {
	var applicants listedApplicants
	if stored, err = register.UnpackList(note.Value); err == nil {
		err = json.Unmarshal(stored.Public, &n)
	}
	if err == nil && len(stored.Personal) > 0 {
		err = json.Unmarshal(stored.Personal, &applicants)
	}
	if err != nil {
		return n, stored, wrap(note.Unreadable(err))
	}
	for i := range n.Dossiers {
		if d := &n.Dossiers[i]; !erased[d.Code] {
			d.Applicant, d.Phone = applicants[i][0], applicants[i][1]
		}
	}
	return n, stored, nil
}

func (n *listNote) id() register.List {
	return register.List{System: n.System, Day: n.Day, File: n.File}
}

// mergeLists names the system of each list, joins the files of one name and day, and sorts them by their keys.
func mergeLists(system string, lists []watch.List) ([]listNote, error) {
	merged := map[register.List]listNote{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Dossiers, func(d watch.Dossier) bool { return d.Code == "" }) {
			return nil, errs.New(ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := listNote{cmp.Or(system, l.Source()), l}
		n.Dossiers = slices.Concat(merged[n.id()].Dossiers, l.Dossiers)
		n.Doubts = slices.Concat(merged[n.id()].Doubts, l.Doubts)
		merged[n.id()] = n
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b listNote) int { return strings.Compare(a.id().Key(), b.id().Key()) }), nil
}

// storeLists stores what mergeLists returns, and records the lists that are new or changed. A list that
// is replaced stays, without its applicants.
func (e *Engine) storeLists(ctx context.Context, district, by string, lists []listNote) error {
	var replaced []string
	err := e.appendEvidence(ctx, district, by, func(s *register.State) (records []register.Record, err error) {
		current, erased := s.Lists()
		var notes []store.Note
		replaced = nil
		for _, n := range lists {
			stored, err := n.encode(erased)
			if err != nil {
				return nil, errs.Invalid(err)
			}
			id := n.id()
			id.Dossiers, id.Digest = len(n.Dossiers), stored.Digest()
			notes = append(notes, kv.List.Item(id.Digest, stored.Pack()))
			if old := current[id.Key()]; old != id.Digest {
				records, replaced = append(records, register.Evidence(register.ListKind, id.Key(), id)), append(replaced, old)
			}
		}
		return records, kv.Write(ctx, e.store, district, notes...)
	})
	if err != nil || !slices.ContainsFunc(replaced, func(digest string) bool { return digest != "" }) {
		return err
	}
	return e.pruneApplicants(ctx, district)
}

// pruneApplicants removes from the stored lists of a district the applicants that are not shown any
// more: those that were erased, and those of lists that were replaced.
func (e *Engine) pruneApplicants(ctx context.Context, district string) error {
	notes, err := kv.List.Items(ctx, e.store, district)
	if err != nil {
		return wrap(err)
	}
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return wrap(err)
	}
	current, erased := state.Lists()
	var changed []store.Note
	for _, note := range notes {
		n, stored, err := decodeList(&note, erased)
		if err != nil {
			return err
		}
		var kept register.StoredList
		if len(stored.Personal) > 0 && current[n.id().Key()] == note.Name {
			if kept, err = n.encode(erased); err != nil {
				return err
			}
		}
		if !bytes.Equal(kept.Personal, stored.Personal) {
			note.Value = register.StoredList{Public: stored.Public, Personal: kept.Personal}.Pack()
			changed = append(changed, note)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return wrap(kv.Write(ctx, e.store, district, changed...))
}

// List returns a list of an official system as it was loaded, also if it has been replaced since. It has
// no applicants. digest is that in the district's register, or its first 12 or more digits. The error is
// ErrNotFound if there is no such list, and ErrCorrupt if it no longer has that digest.
func (c *Client) List(ctx context.Context, digest string) (doc view.StoredList, err error) {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return doc, err
	}
	ward, err := q.districtFor(ctx, OpAudit)
	if err != nil {
		return doc, err
	}
	logs, err := q.logs(ctx, ward)
	for _, log := range logs {
		notes, err := kv.List.Items(ctx, q.store, log)
		if err != nil {
			return doc, wrap(err)
		}
		i := slices.IndexFunc(notes, func(n store.Note) bool { return strings.HasPrefix(n.Name, digest) })
		if i < 0 || len(digest) < view.ShortDigest {
			continue
		}
		stored, err := register.UnpackList(notes[i].Value)
		var n listNote
		if err == nil && stored.Digest() != notes[i].Name {
			err = errors.New("the list does not have its digest")
		}
		if err = cmp.Or(err, json.Unmarshal(stored.Public, &n)); err != nil {
			return doc, wrap(notes[i].Unreadable(err))
		}
		n.Dossiers = append([]watch.Dossier{}, n.Dossiers...) // never nil
		return view.StoredList{District: log, System: n.System, Digest: notes[i].Name, List: n.List}, nil
	}
	return doc, cmp.Or[error](err, errs.New(ErrNotFound, "không có danh sách mang mã băm ấy", "no list has that digest").
		WithHint("lấy mã băm trong các thay đổi của địa phương", "take the digest from the district's history"))
}

// listCache caches the decoded lists of districts. A ward that stores one list a day has a
// hundred thousand lines after a year, and every query needs all of them.
type listCache struct {
	byDistrict *cache.Cache[string, cachedLists]
	mu         sync.Mutex // held while decoding, so that concurrent queries decode a list once
	dossiers   int        // lines that were added since the cache was last full
}

type cachedLists struct {
	notesHash [sha256.Size]byte // of what the lists were decoded from
	lists     []listNote
}

// maxCachedDossiers bounds the cache. A line takes about 300 bytes.
const maxCachedDossiers = 1_000_000

// appendEvidence appends the records of evidence that a function builds from a district's register.
func (e *Engine) appendEvidence(ctx context.Context, district, by string, build func(*register.State) ([]register.Record, error)) error {
	_, err := e.appendToRegister(ctx, district, func(s *register.State, now time.Time) ([]register.Record, error) {
		records, err := build(s)
		if err != nil {
			return nil, err
		}
		return s.RecordsForEvidence(records, by, now)
	})
	return err
}

// loadLists returns the lists that are in force today in a district, sorted by their keys. A list may
// arrive late, so these count for any instant. They are shared and must not be changed.
func (e *Engine) loadLists(ctx context.Context, district string) ([]listNote, error) {
	notes, err := kv.List.Items(ctx, e.store, district)
	if err != nil || len(notes) == 0 {
		return nil, wrap(err)
	}
	state, err := cmp.Or(e.present, e).node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, wrap(err)
	}
	current, erased := state.Lists()
	sum, inForce := sha256.New(), []store.Note{}
	fmt.Fprintln(sum, len(erased))
	for _, key := range slices.Sorted(maps.Keys(current)) {
		i, found := slices.BinarySearchFunc(notes, current[key], func(n store.Note, digest string) int { return strings.Compare(n.Name, digest) })
		if found { // an audit reports one that is gone
			inForce = append(inForce, notes[i])
			fmt.Fprintln(sum, len(notes[i].Value))
			sum.Write(notes[i].Value)
		}
	}
	fresh := cachedLists{notesHash: [sha256.Size]byte(sum.Sum(nil))}
	e.lists.mu.Lock()
	defer e.lists.mu.Unlock()
	if stored, ok := e.lists.byDistrict.Get(district); ok && stored.notesHash == fresh.notesHash {
		return stored.lists, nil
	}
	interned, dossiers := map[string]string{}, 0
	for _, n := range inForce {
		l, _, err := decodeList(&n, erased)
		if err != nil {
			return nil, err
		}
		for i := range l.Dossiers {
			d := &l.Dossiers[i]
			for _, text := range []*string{&d.Code, &d.Unit, &d.Officer, &d.Status, &d.Procedure, &d.Field} { // these repeat every day
				if _, ok := interned[*text]; !ok {
					interned[*text] = *text
				}
				*text = interned[*text]
			}
		}
		fresh.lists, dossiers = append(fresh.lists, l), dossiers+len(l.Dossiers)
	}
	if e.lists.dossiers += dossiers; e.lists.dossiers > maxCachedDossiers {
		e.lists.byDistrict.Clear()
		e.lists.dossiers = dossiers
	}
	e.lists.byDistrict.Put(district, fresh)
	return fresh.lists, nil
}
