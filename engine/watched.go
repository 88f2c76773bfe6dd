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

// Watched is the part of a Case that describes a dossier in an official system. Only that
// system changes the dossier; the engine knows it from the lists that people export. Its
// Case.ID is its official code, and it has no journal.
type Watched struct {
	// System is the system of record.
	System string
	// Seen is the dossier's line in each list, the earliest first. It is never empty.
	Seen []watch.Snapshot
	// Signs are the warning signs to check while the dossier is open.
	Signs []watch.Sign
}

// The outcomes of watched dossiers. Lists show no more than that.
const (
	OutcomeEnded    = "ended"    // its status says that it has ended
	OutcomeUnlisted = "unlisted" // it was open, and the latest list does not name it
)

// listKind is the kind of the notes that hold lists.
const listKind = "list"

// listNote is the value of such a note, which is stored as compressed JSON.
type listNote struct {
	System string `json:"system"`
	watch.List
}

// Watch stores lists of an official system, so that its dossiers appear among the district's own
// cases. If system is empty, it is the office that issued the codes in a list. Lists may arrive
// late or repeatedly: a list replaces the stored one with the same system, day and file name.
func (e *Engine) Watch(ctx context.Context, district, system string, lists []watch.List) error {
	if _, err := e.node.Districts.Refresh(ctx, district); err != nil {
		return notFound(err, noDistrict(district))
	}
	stored := map[string]listNote{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Dossiers, func(d watch.Dossier) bool { return d.Code == "" }) {
			return newError(ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := listNote{cmp.Or(system, l.Source()), l}
		name := strings.Join([]string{n.System, l.Day.String(), l.File}, "/")
		n.Dossiers = slices.Concat(stored[name].Dossiers, l.Dossiers) // files with the same name are merged
		stored[name] = n
	}
	var notes []store.Note
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		if err := errors.Join(json.NewEncoder(z).Encode(stored[name]), z.Close()); err != nil {
			return err
		}
		notes = append(notes, store.Note{Kind: listKind, Name: name, Value: packed.Bytes()})
	}
	return wrap(e.store.PutNotes(ctx, district, notes))
}

// listCache caches the decoded lists of districts. A ward that stores one list a day has a
// hundred thousand lines after a year, and every query needs all of them.
type listCache struct {
	mu         sync.Mutex
	byDistrict map[string]cachedLists
	dossiers   int // lines in all cached lists
}

type cachedLists struct {
	notesHash [sha256.Size]byte // of the notes that the lists were decoded from
	lists     []listNote
}

// maxCachedDossiers bounds the cache. A line takes about 300 bytes.
const maxCachedDossiers = 1_000_000

// loadLists returns the stored lists of a district. They are shared and must not be changed.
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
	fresh := cachedLists{notesHash: [sha256.Size]byte(sum.Sum(nil))}
	e.lists.mu.Lock()
	defer e.lists.mu.Unlock()
	if stored := e.lists.byDistrict[district]; stored.notesHash == fresh.notesHash {
		return stored.lists, nil
	}
	interned, dossiers := map[string]string{}, 0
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
			for _, text := range []*string{&d.Code, &d.Unit, &d.Officer, &d.Status, &d.Procedure, &d.Field} { // these repeat every day
				if _, ok := interned[*text]; !ok {
					interned[*text] = *text
				}
				*text = interned[*text]
			}
		}
		fresh.lists, dossiers = append(fresh.lists, l), dossiers+len(l.Dossiers)
	}
	if e.lists.dossiers += dossiers; e.lists.byDistrict == nil || e.lists.dossiers > maxCachedDossiers {
		e.lists.byDistrict, e.lists.dossiers = map[string]cachedLists{}, dossiers
	}
	e.lists.byDistrict[district] = fresh
	return fresh.lists, nil
}

// WatchedCases returns the dossiers in one district's lists as of an instant, sorted by
// code. The zero instant means now.
func (e *Engine) WatchedCases(ctx context.Context, district string, at time.Time) ([]Case, error) {
	stored, err := e.loadLists(ctx, district)
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, wrap(err)
	}
	cal, isNow := state.LatestCalendar(), at.IsZero() && e.present == nil
	if at.IsZero() {
		if at, err = e.Now(ctx); err != nil {
			return nil, err
		}
	}
	lists := map[string][]watch.List{} // by system
	for _, l := range stored {
		if made := watch.ListTime(cal, l.Day); isNow && made.After(at) {
			at = made // a stored list counts even if the clock says it is not made yet
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	names, err := e.Names(ctx, district)
	if err != nil {
		return nil, err
	}
	framework, err := Framework("lists")
	if err != nil {
		return nil, err
	}
	var all []Case
	units := state.Timeline.Latest().Units()
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := watch.Read(lists[system], cal, framework, at)
		if err != nil { // the system has no list up to that instant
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
	// If two systems name a dossier, the later list wins.
	slices.SortStableFunc(all, func(a, b Case) int { return cmp.Or(cmp.Compare(a.ID, b.ID), b.At.Compare(a.At)) })
	return slices.CompactFunc(all, func(a, b Case) bool { return a.ID == b.ID }), nil
}

// dossierAsCase describes a watched dossier as a Case.
func dossierAsCase(m *watch.Morning, district string, units []organisation.Unit, w *Watched) Case {
	last, cal := w.Seen[len(w.Seen)-1], m.Calendar
	c := Case{
		Number: last.Code, ID: last.Code, District: district,
		Title: i18n.Verbatim(last.Procedure), StateTitle: i18n.Verbatim(last.Status), Watched: w,
		Opened: cal.Midnight(w.Seen[0].Day), At: watch.ListTime(cal, last.Day), Offset: cal.Offset(),
	}
	if t := cmp.Or(last.Received, last.Filed); !t.IsZero() {
		c.Opened = t.Time(cal)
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
	c.Holder, c.UnitTitle = casefile.Holder{Unit: last.Unit, Officer: last.Officer}, i18n.Verbatim(last.Unit)
	for i := range units {
		if u := &units[i]; hasTitle(u, last.Unit) {
			c.Holder.Unit, c.UnitTitle = u.ID, u.Title
		}
	}
	switch {
	case last.Condition != watch.InProgress:
		c.Wait, c.Suspended = i18n.Verbatim(last.Status), last.Condition == watch.Suspended
		if last.Condition.IsWaiting() {
			c.WaitsFor = procedure.WaitsForApplicant
		}
	case last.Due.IsZero():
		c.Wait = bilingual("danh sách không ghi hạn", "the list gives no due date")
	default:
		c.Due = last.Due.Deadline(cal)
		c.Earliest, c.Limit = c.Due, c.Due
		_, c.Overdue = slices.BinarySearchFunc(m.Overdue, c.ID, func(o watch.Owed, code string) int { return cmp.Compare(o.Code, code) })
	}
	return c
}

// hasTitle reports whether a name in a list is the title of a unit.
func hasTitle(u *organisation.Unit, name string) bool {
	return name != "" && (strings.EqualFold(u.Title.VI, name) || strings.EqualFold(u.Title.EN, name))
}

// mayReadWatched is MayRead for a watched dossier. Lists name the units that held it and
// the officer who holds it. Any officer may upload a list, so a list grants access only if
// it contains the very values that would be shown.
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

// watchedCase returns one dossier of a district by its code, or ErrNotFound.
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
