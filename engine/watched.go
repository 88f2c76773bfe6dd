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

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// listKind is the kind of the notes that hold lists.
const listKind = "list"

// listNote is the value of such a note, which is stored as compressed JSON.
type listNote struct {
	System string `json:"system"`
	watch.List
}

// Watch stores lists of an official system, so that its dossiers appear among the client's own
// cases. If system is empty, it is the office that issued the codes in a list. Lists may arrive
// late or repeatedly: a list replaces the stored one with the same system, day and file name.
// It returns the counts of all watched dossiers of the district.
//
// Only the operator may store a list of a future date, which makes dossiers look late until then.
func (c *Client) Watch(ctx context.Context, system string, lists []watch.List) (doc view.WatchedDistrict, err error) {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return doc, err
	}
	name, err := q.districtFor(ctx, OpCaseWatch)
	if err != nil {
		return doc, err
	}
	d, err := q.district(ctx, name)
	if err != nil {
		return doc, err
	}
	if q.now, err = q.Now(ctx); err != nil {
		return doc, err
	}
	for _, l := range lists {
		if !c.isOperator && l.Day > d.Calendar().DateOf(q.now) {
			return doc, newError(ErrInvalid, "ngày «"+l.Day.String()+"» của danh sách chưa đến", "the list's date «"+l.Day.String()+"» is in the future")
		}
	}
	if err := q.storeLists(ctx, name, norm.NFC.String(system), lists); err != nil {
		return doc, err
	}
	all, err := q.dossiers(ctx, name)
	return view.WatchedDistrict{District: name, Title: d.Title(), Systems: describe.CountSystems(all, "")}, err
}

func (e *Engine) storeLists(ctx context.Context, district, system string, lists []watch.List) error {
	stored := map[string]listNote{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Dossiers, func(d watch.Dossier) bool { return d.Code == "" }) {
			return newError(ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := listNote{cmp.Or(system, l.Source()), l}
		name := strings.Join([]string{n.System, l.Day.String(), l.File}, "/")
		n.Dossiers = slices.Concat(stored[name].Dossiers, l.Dossiers) // files with the same name are merged
		n.Doubts = slices.Concat(stored[name].Doubts, l.Doubts)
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

// dossiers returns the dossiers in one district's lists as of the call's instant, sorted by code.
func (c *call) dossiers(ctx context.Context, district string) ([]describe.Dossier, error) {
	return c.dossiersAt(ctx, district, time.Time{})
}

// dossiersAt is dossiers as of an earlier instant, unless that is zero.
func (c *call) dossiersAt(ctx context.Context, district string, at time.Time) ([]describe.Dossier, error) {
	stored, err := c.loadLists(ctx, district)
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	d, err := c.district(ctx, district)
	if errors.Is(err, ErrNotFound) { // it did not exist yet
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	cal, isNow := d.Calendar(), at.IsZero() && c.present == nil
	if at.IsZero() {
		if at, err = c.Now(ctx); err != nil {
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
	framework, err := Framework("lists")
	if err != nil {
		return nil, err
	}
	var all []describe.Dossier
	for _, system := range sortedKeys(lists) {
		m, err := watch.Read(lists[system], cal, framework, at)
		if err != nil { // the system has no list up to that instant
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			dossier := describe.Dossier{District: d, System: system, Morning: m, Seen: seen}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				dossier.Signs, signs = append(dossier.Signs, signs[0]), signs[1:]
			}
			all = append(all, dossier)
		}
	}
	// If two systems name a dossier, the later list wins.
	slices.SortStableFunc(all, func(a, b describe.Dossier) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(all, func(a, b describe.Dossier) bool { return a.Code() == b.Code() }), nil
}

// addListedApplicant adds the applicant of a dossier to its document, and reports whether the
// caller may read that.
func (c *call) addListedApplicant(ctx context.Context, doc *view.Case, d *describe.Dossier) (bool, error) {
	may, err := c.mayReadDossier(ctx, d)
	if last := d.Last(); may && last.Applicant+last.Phone != "" {
		doc.Watched.Applicant, doc.Watched.Phone = last.Applicant, last.Phone
		c.logLook(ctx, d.Register.District, d.Code(), casefile.MemberAccess)
	}
	return may, err
}

// isListed reports whether the latest list names an officer as the holder of an open dossier.
func isListed(d *describe.Dossier, officer string) bool {
	last, days := d.Last(), d.Morning.Days
	if last.Officer == "" || last.Condition == watch.Settled || last.Day != days[len(days)-1] {
		return false
	}
	ownNames := []string{i18n.Fold(officer), i18n.Fold(d.Names.Officer(officer))}
	return slices.ContainsFunc(strings.Split(last.Officer, ";"), func(name string) bool { return slices.Contains(ownNames, i18n.Fold(name)) })
}
