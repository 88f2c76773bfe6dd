package engine

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// namesTTL is how long names are cached. Changes and erasures by another engine show after that.
const namesTTL = 10 * time.Second

// cachedNames are the names of a district, and when they were read.
type cachedNames struct {
	describe.Names
	readAt time.Time
}

// displayNames returns the display names of a district and its officers. The result is shared and
// must not be changed.
func (e *Engine) displayNames(ctx context.Context, district string) (*describe.Names, error) {
	now := e.config.Now()
	if n, ok := e.names.Get(district); ok && now.Sub(n.readAt) < namesTTL {
		return &n.Names, nil
	}
	notes, err := kv.Name.Items(ctx, e.store, district)
	if err != nil {
		return nil, wrap(err)
	}
	n := &cachedNames{describe.Names{District: i18n.Verbatim(district), Officers: map[string]organisation.Person{}}, now}
	for _, note := range notes {
		if note.Name == "" {
			n.District, err = kv.Decode[i18n.Text](note)
		} else {
			n.Officers[note.Name], err = kv.Decode[organisation.Person](note)
		}
		if err != nil {
			return nil, wrap(err)
		}
	}
	e.names.Put(district, n)
	return &n.Names, nil
}

// districtTitle returns the title of a district for a message, or its id if the title cannot be read.
func (e *Engine) districtTitle(ctx context.Context, district string) i18n.Text {
	if n, err := e.displayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// ForgetOfficer erases the name and login of an officer in the whole ward of the client, including the
// district files that are scheduled for it. Their id stays in the journals, and the register records
// the erasure. It returns ErrNotFound if no name is stored.
func (c *Client) ForgetOfficer(ctx context.Context, officer string) error {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return err
	}
	district, err := q.oneDistrict(ctx) // an id identifies a person only within a ward
	if err == nil {
		err = q.check(ctx, OpDistrictErase, district, officer)
	}
	if err != nil {
		return err
	}
	by, err := q.authorIn(ctx, district)
	if err != nil {
		return err
	}
	return q.forgetOfficer(ctx, district, officer, by)
}

// appendWithNames is appendToRegister that also gives officers their names; the zero Person erases
// one. The register gets the commitments first. If storing the names then fails, an audit reports
// them until the call is repeated.
func (e *Engine) appendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, by string,
	changes func(*register.State, time.Time) ([]register.Record, error),
) (registerUpdate, error) {
	var notes, alerts []store.Note
	update, err := e.appendToRegister(ctx, district, func(s *register.State, now time.Time) ([]register.Record, error) {
		records, err := changes(s, now)
		if err != nil {
			return nil, err
		}
		var names register.Names
		if names, notes, err = e.renamed(ctx, s, people); err != nil {
			return nil, err
		}
		if alerts, err = e.alertsOfNames(ctx, s, notes, by, now); err != nil {
			return nil, err
		}
		return s.WithNames(records, names, by, now)
	})
	if err != nil {
		return update, err
	}
	if len(alerts) > 0 {
		defer e.rounds.Delete(district)
	}
	return update, e.putNames(ctx, district, append(notes, alerts...))
}

// renamed returns the commitments to record and the notes to write, so that officers have their names.
func (e *Engine) renamed(
	ctx context.Context, s *register.State, people map[string]organisation.Person,
) (changes register.Names, notes []store.Note, err error) {
	stored, err := kv.Name.Items(ctx, e.store, s.District)
	if err != nil {
		return nil, nil, err
	}
	old := map[string][]byte{}
	for _, n := range stored {
		old[n.Name] = n.Value
	}
	changes = register.Names{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		var name register.Name
		_ = json.Unmarshal(old[id], &name) // one that cannot be read is replaced
		note := kv.Name.Deletion(id)
		switch {
		case people[id] == organisation.Person{}:
			if s.Names()[id] != "" {
				changes[id] = ""
			}
		case name.Person == people[id] && name.Commitment() == s.Names()[id]:
			continue
		default:
			name = register.Name{Person: people[id], Salt: make([]byte, 32)}
			if _, err := io.ReadFull(e.config.Random, name.Salt); err != nil {
				return nil, nil, fmt.Errorf("cannot generate a salt: %w", err)
			}
			changes[id] = name.Commitment()
			note = kv.Name.JSON(id, name)
		}
		if !bytes.Equal(note.Value, old[id]) {
			notes = append(notes, note)
		}
	}
	return changes, notes, nil
}

// saveTitle stores the title that a file gives its district, and lists the ward in place of those
// that it continues.
func (e *Engine) saveTitle(ctx context.Context, f *organisation.File) error {
	name := kv.Name.Deletion("")
	if !f.Title.IsZero() {
		name = kv.Name.JSON("", f.Title)
	}
	defer e.wardTitles.Clear()
	err := e.replaceNotes(ctx, f.District, name, kv.Ward.JSON("", cmp.Or(f.Title, i18n.Verbatim(f.District))))
	for i := 0; err == nil && i < len(f.Continues); i++ {
		err = e.replaceNotes(ctx, f.Continues[i], kv.Ward.Deletion(""))
	}
	return err
}

// replaceNotes is putNames for those notes that would change.
func (e *Engine) replaceNotes(ctx context.Context, district string, notes ...store.Note) error {
	changed, err := kv.Changed(ctx, e.store, district, notes...)
	if err != nil {
		return wrap(err)
	}
	return e.putNames(ctx, district, changed)
}

// cachedTitles are the titles of all wards, and when they were read.
type cachedTitles struct {
	byWard map[string]i18n.Text
	readAt time.Time
}

// Wards returns the titles of all wards that answer, by id, for those who are about to sign in. It
// reads no register, so it is quick however many there are. A ward that another engine has loaded
// shows within ten seconds. The result is shared and must not be changed.
func (e *Engine) Wards(ctx context.Context) (map[string]i18n.Text, error) {
	now := e.config.Now()
	if cached, ok := e.wardTitles.Get(struct{}{}); ok && now.Sub(cached.readAt) < namesTTL {
		return cached.byWard, nil
	}
	notes, err := e.notesOf(ctx, kv.Ward, "")
	if _, err := node.Missing(err); err != nil {
		return nil, wrap(err)
	}
	titles := make(map[string]i18n.Text, len(notes))
	for _, note := range notes {
		if titles[note.District], err = kv.Decode[i18n.Text](note); err != nil {
			return nil, wrap(err)
		}
	}
	e.lastTitles.remember(titles)
	e.wardTitles.Put(struct{}{}, cachedTitles{titles, now})
	return titles, nil
}

// titlesOfWards returns districtTitle for a caller that needs those of many wards.
func (e *Engine) titlesOfWards(ctx context.Context, count int) func(district string) i18n.Text {
	var titles map[string]i18n.Text
	if count > node.FewDistricts {
		titles, _ = e.Wards(ctx) // if it fails, each is read
	}
	return func(district string) i18n.Text {
		if title, ok := titles[district]; ok {
			return title
		}
		return e.districtTitle(ctx, district)
	}
}

func (e *Engine) putNames(ctx context.Context, district string, notes []store.Note) error {
	if len(notes) == 0 {
		return nil
	}
	defer e.names.Delete(district)
	return wrap(kv.Write(ctx, e.store, district, notes...))
}

// forgetOfficer erases an officer's name and login in a district and those that it continues, and
// records that by did so. It returns ErrNotFound if no name is stored.
func (e *Engine) forgetOfficer(ctx context.Context, district, officer, by string) error {
	if officer == "" || store.CheckNotes(district, []store.Note{kv.Name.Deletion(officer)}) != nil {
		return e.noName(ctx, district, officer)
	}
	logs, err := e.logs(ctx, district)
	if err != nil {
		return err
	}
	erased, err := kv.ForgetOfficer(ctx, e.store, logs, officer, map[kv.Table]kv.Eraser{
		kv.Plan: func() (bool, error) { return e.forgetInPlans(ctx, district, logs, officer) },
	})
	if err != nil {
		return wrap(err)
	}
	for _, log := range logs {
		nothingElse := func(*register.State, time.Time) ([]register.Record, error) { return nil, nil }
		if _, err := e.appendWithNames(ctx, log, map[string]organisation.Person{officer: {}}, by, nothingElse); err != nil {
			return err
		}
	}
	if !erased {
		return e.noName(ctx, district, officer)
	}
	return nil
}

func (e *Engine) noName(ctx context.Context, district, officer string) error {
	message := i18n.Textf("«%s» không có tên được lưu ở %v", "no name is stored for «%s» in %v", officer, e.districtTitle(ctx, district))
	return &Error{Kind: ErrNotFound, Message: message}
}
