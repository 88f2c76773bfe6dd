package engine

import (
	"bytes"
	"cmp"
	"compress/gzip"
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

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/watch"
)

// Watched is what a Case has that lives in an official system. Only that system
// moves it; here it is known from the lists that people export. Its ID is its
// official code, and it has no journal.
type Watched struct {
	// System is the system of record.
	System string
	// Seen is what each list said of it, the earliest first; never empty.
	Seen []watch.Snapshot
	// Signs are to be checked, while it is in hand.
	Signs []watch.Sign
}

// The outcomes of watched dossiers. Lists do not say more.
const (
	OutcomeEnded    = "ended"    // by its status
	OutcomeUnlisted = "unlisted" // it was in hand, and the latest list does not name it
)

// listKind is the kind of the notes that keep lists.
const listKind = "list"

// listNote is what such a note holds, compressed.
type listNote struct {
	System string `json:"system"`
	watch.List
}

// Watch keeps what lists of an official system say, so that its dossiers stand
// beside the district's own cases. Without the system's name it is that of the
// office which gave the codes of a list. Lists may come late and again: one takes
// the place of what was kept of the same system, day and file.
func (e *Engine) Watch(ctx context.Context, district, system string, lists []watch.List) error {
	if _, err := e.node.Districts.Refresh(ctx, district); err != nil {
		return notFound(err, noDistrict(district))
	}
	kept := map[string]listNote{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Dossiers, func(d watch.Dossier) bool { return d.Code == "" }) {
			return newError(ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := listNote{cmp.Or(system, l.Source()), l}
		name := strings.Join([]string{n.System, l.Day.String(), l.File}, "/")
		n.Dossiers = slices.Concat(kept[name].Dossiers, l.Dossiers) // two files of one name are one
		kept[name] = n
	}
	var notes []store.Note
	for _, name := range slices.Sorted(maps.Keys(kept)) {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		if err := errors.Join(json.NewEncoder(z).Encode(kept[name]), z.Close()); err != nil {
			return err
		}
		notes = append(notes, store.Note{Kind: listKind, Name: name, Value: packed.Bytes()})
	}
	return wrap(e.store.PutNotes(ctx, district, notes))
}

// listCache remembers the lists of districts as they were read last: a ward that keeps one
// for each day has a hundred thousand lines in a year, and every question is about all.
type listCache struct {
	mu         sync.Mutex
	byDistrict map[string]cachedLists
	dossiers   int // in all of them
}

type cachedLists struct {
	notesHash [sha256.Size]byte // of the notes that they were read from
	lists     []listNote
}

// maxCachedDossiers are remembered; a line takes some 300 bytes.
const maxCachedDossiers = 1_000_000

// loadLists reads the lists that a district keeps. Do not change them.
func (e *Engine) loadLists(ctx context.Context, district string) ([]listNote, error) {
	notes, err := e.store.Notes(ctx, listKind, district)
	if err != nil || len(notes) == 0 {
		return nil, wrap(err)
	}
	sum := sha256.New()
	for _, n := range notes {
		fmt.Fprintf(sum, "%q %d ", n.Name, len(n.Value))
		sum.Write(n.Value)
	}
	now := cachedLists{notesHash: [sha256.Size]byte(sum.Sum(nil))}
	e.lists.mu.Lock()
	defer e.lists.mu.Unlock()
	if kept := e.lists.byDistrict[district]; kept.notesHash == now.notesHash {
		return kept.lists, nil
	}
	known, dossiers := map[string]string{}, 0
	for _, n := range notes {
		var l listNote
		z, err := gzip.NewReader(bytes.NewReader(n.Value))
		if err == nil {
			err = json.NewDecoder(z).Decode(&l)
		}
		if err != nil {
			return nil, wrap(n.Unreadable(err))
		}
		for i := range l.Dossiers {
			d := &l.Dossiers[i]
			for _, text := range []*string{&d.Code, &d.Unit, &d.Officer, &d.Status, &d.Procedure, &d.Field} { // each day the same
				if _, there := known[*text]; !there {
					known[*text] = *text
				}
				*text = known[*text]
			}
		}
		now.lists, dossiers = append(now.lists, l), dossiers+len(l.Dossiers)
	}
	if e.lists.dossiers += dossiers; e.lists.byDistrict == nil || e.lists.dossiers > maxCachedDossiers {
		e.lists.byDistrict, e.lists.dossiers = map[string]cachedLists{}, dossiers
	}
	e.lists.byDistrict[district] = now
	return now.lists, nil
}

// WatchedCases returns the dossiers of official systems that lists of a district name,
// as of an instant, by code. The zero instant is now.
func (e *Engine) WatchedCases(ctx context.Context, district string, at time.Time) ([]Case, error) {
	kept, err := e.loadLists(ctx, district)
	if err != nil || len(kept) == 0 {
		return nil, err
	}
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, wrap(err)
	}
	cal, current := state.LatestCalendar(), at.IsZero() && e.present == nil
	if at.IsZero() {
		if at, err = e.Now(ctx); err != nil {
			return nil, err
		}
	}
	lists := map[string][]watch.List{} // by system
	for _, l := range kept {
		if made := watch.ListTime(cal, l.Day); current && made.After(at) {
			at = made // a list that is there has been made, whatever a clock says
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	names, err := e.Names(ctx, district)
	if err != nil {
		return nil, err
	}
	var all []Case
	units := state.Timeline.Latest().Units()
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := watch.Read(lists[system], cal, at)
		if err != nil { // none until then
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			w := &Watched{System: system, Seen: seen}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				w.Signs, signs = append(w.Signs, signs[0]), signs[1:]
			}
			c := dossierAsCase(m, district, units, w)
			c.DistrictTitle = names.District
			all = append(all, c)
		}
	}
	// Of a dossier that two systems name, the later list counts.
	slices.SortStableFunc(all, func(a, b Case) int { return cmp.Or(cmp.Compare(a.ID, b.ID), b.At.Compare(a.At)) })
	return slices.CompactFunc(all, func(a, b Case) bool { return a.ID == b.ID }), nil
}

// dossierAsCase shows a watched dossier as a case.
func dossierAsCase(m *watch.Morning, district string, units []organisation.Unit, w *Watched) Case {
	last, cal := w.Seen[len(w.Seen)-1], m.Calendar
	same := func(s string) i18n.Text { return bilingual(s, s) }
	instant := func(t watch.Moment) time.Time { return cal.Midnight(t.Date).Add(time.Duration(t.Clock) * time.Minute) }
	c := Case{
		Number: last.Code, ID: last.Code, District: district, Title: same(last.Procedure), StateTitle: same(last.Status), Watched: w,
		Opened: cal.Midnight(w.Seen[0].Day), At: watch.ListTime(cal, last.Day), Offset: cal.Offset(),
	}
	if t := cmp.Or(last.Received, last.Filed); !t.IsZero() {
		c.Opened = instant(t)
		c.Received = c.Opened
	}
	until := m.Today()
	switch {
	case last.Condition == watch.Settled:
		c.Outcome, until = OutcomeEnded, last.Day
		if !last.Ended.IsZero() {
			until = last.Ended.Date
		}
	case last.Day != m.Days[len(m.Days)-1]:
		c.Outcome, until = OutcomeUnlisted, last.Day
	}
	c.Age = max(0, int(until-cal.DateOf(c.Opened)))
	if c.Outcome != "" {
		c.Ended = c.At
		return c
	}
	c.Holder, c.UnitTitle = casefile.Holder{Unit: last.Unit, Officer: last.Officer}, same(last.Unit)
	for i := range units {
		if u := &units[i]; hasTitle(u, last.Unit) {
			c.Holder.Unit, c.UnitTitle = u.ID, u.Title
		}
	}
	switch {
	case last.Condition != watch.InProgress:
		c.Wait, c.Suspended = same(last.Status), last.Condition == watch.Suspended
		if last.Condition.IsWaiting() {
			c.WaitsFor = procedure.WaitsForApplicant
		}
	case last.Due.IsZero():
		c.Wait = bilingual("danh sách không ghi hạn", "the list names no date")
	default:
		if c.Due = instant(last.Due); last.Due.Clock == 0 { // the whole day
			c.Due = cal.Midnight(last.Due.Date + 1)
		}
		c.Earliest, c.Limit = c.Due, c.Due
		_, c.Overdue = slices.BinarySearchFunc(m.Overdue, c.ID, func(o watch.Owed, code string) int { return cmp.Compare(o.Code, code) })
	}
	return c
}

// hasTitle reports whether a list means a unit by a name.
func hasTitle(u *organisation.Unit, name string) bool {
	return name != "" && (strings.EqualFold(u.Title.VI, name) || strings.EqualFold(u.Title.EN, name))
}

// mayReadWatched is MayRead for a dossier of an official system: lists name the units that
// had it, and the officer who has it. Any officer may send a list, so one counts only if it
// has the very values that would be shown.
func (e *Engine) mayReadWatched(ctx context.Context, district, code, person string) (bool, error) {
	c, err := e.watchedCase(ctx, district, code)
	if err != nil {
		return false, err
	}
	names, err := e.Names(ctx, district)
	if err != nil {
		return false, err
	}
	if c.isListed(names, person) {
		return true, nil
	}
	org, err := e.Organisation(ctx, district)
	if err != nil {
		return false, err
	}
	last := &c.Watched.Seen[len(c.Watched.Seen)-1]
	return slices.ContainsFunc(org.Units(), func(u organisation.Unit) bool {
		return u.HasMember(person) && slices.ContainsFunc(c.Watched.Seen, func(s watch.Snapshot) bool {
			return hasTitle(&u, s.Unit) && s.Applicant == last.Applicant && s.Phone == last.Phone
		})
	}), nil
}

// watchedCase returns one dossier of a district by its code; ErrNotFound if no list
// names it.
func (e *Engine) watchedCase(ctx context.Context, district, code string) (Case, error) {
	all, err := e.WatchedCases(ctx, district, time.Time{})
	if err != nil {
		return Case{}, err
	}
	i, found := slices.BinarySearchFunc(all, code, func(c Case, code string) int { return cmp.Compare(c.ID, code) })
	if !found {
		_, err := parseCaseID(code)
		return Case{}, err
	}
	return all[i], nil
}
