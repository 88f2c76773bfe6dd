package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Names are the display names of a district and its officers. They are stored outside the
// register, whose hashed records hold only ids, so that they can be erased. An officer who
// has left keeps their name until then, because old cases refer to them.
type Names struct {
	// District is the district's title, or its id if it has none.
	District i18n.Text
	// Officers are the officers who have a name or a login, by id.
	Officers map[string]organisation.Person

	readAt time.Time
}

// Officer returns the display name of an officer, or their id if they have none.
func (n *Names) Officer(id string) string {
	if name := n.Officers[id].Name; name != "" {
		return name
	}
	return id
}

// namesTTL is how long names are cached. Changes and erasures by another engine show after that.
const namesTTL = 10 * time.Second

// Names returns the display names of a district and its officers. The result is shared and
// must not be changed.
func (e *Engine) Names(ctx context.Context, district string) (*Names, error) {
	now := e.config.Now()
	if cached, ok := e.names.Load(district); ok {
		if n := cached.(*Names); now.Sub(n.readAt) < namesTTL {
			return n, nil
		}
	}
	notes, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return nil, wrap(err)
	}
	n := &Names{District: i18n.Verbatim(district), Officers: map[string]organisation.Person{}, readAt: now}
	for _, note := range notes {
		var p organisation.Person
		if note.Name == "" {
			err = json.Unmarshal(note.Value, &n.District)
		} else if err = json.Unmarshal(note.Value, &p); err == nil {
			n.Officers[note.Name] = p
		}
		if err != nil {
			return nil, wrap(note.Unreadable(err))
		}
	}
	e.names.Store(district, n)
	return n, nil
}

// districtTitle returns the title of a district for a message, or its id if the title cannot be read.
func (e *Engine) districtTitle(ctx context.Context, district string) i18n.Text {
	if n, err := e.Names(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// useDisplayNames replaces the ids of officers and districts in a refusal's reason with
// their display names.
func (e *Engine) useDisplayNames(ctx context.Context, district string, r *casefile.Refusal) {
	if n, err := e.Names(ctx, district); err == nil { // otherwise the ids stay
		r.UseDisplayNames(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.ContinuedReason(e.districtTitle(ctx, district), e.districtTitle(ctx, r.Names[0]))
	}
}

// ForgetOfficer erases the name and login of an officer in a whole ward. Their id stays in
// the journals. It returns ErrNotFound if no name is stored.
func (e *Engine) ForgetOfficer(ctx context.Context, district, officer string) error {
	if district == "" { // an id identifies a person only within a ward
		return &Error{Kind: ErrNotFound, Message: noDistrict(district)}
	}
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return err
	}
	erased := false
	for _, log := range logs {
		e.names.Delete(log)
		n, err := e.Names(ctx, log)
		if err != nil {
			return err
		}
		if _, ok := n.Officers[officer]; !ok {
			continue
		}
		if err := e.putNames(ctx, log, []store.Note{{Kind: node.NameKind, Name: officer}}); err != nil {
			return err
		}
		erased = true
	}
	if !erased {
		message := i18n.Textf("«%s» không có tên được lưu ở %v", "no name is stored for «%s» in %v", officer, e.districtTitle(ctx, district))
		return &Error{Kind: ErrNotFound, Message: message}
	}
	return nil
}

// saveNames stores the display names that a file gives, and erases those that it no longer
// gives to officers it lists. It does the same in the districts that the file continues,
// whose cases the same people handle.
func (e *Engine) saveNames(ctx context.Context, f *organisation.File) error {
	for _, district := range append([]string{f.District}, f.Continues...) {
		if err := e.saveNamesIn(ctx, district, f); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) saveNamesIn(ctx context.Context, district string, f *organisation.File) error {
	stored, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return wrap(err)
	}
	old := map[string][]byte{}
	for _, n := range stored {
		old[n.Name] = n.Value
	}
	var changed []store.Note
	set := func(id string, isEmpty bool, v any) error {
		var value []byte
		if !isEmpty {
			if value, err = json.Marshal(v); err != nil {
				return err
			}
		}
		if !bytes.Equal(old[id], value) {
			changed = append(changed, store.Note{Kind: node.NameKind, Name: id, Value: value})
		}
		return nil
	}
	if district == f.District { // a continued district keeps its own title
		if err := set("", f.Title.IsZero(), f.Title); err != nil {
			return err
		}
	}
	for id, p := range f.People() {
		if err := set(id, p == organisation.Person{}, p); err != nil {
			return err
		}
	}
	return e.putNames(ctx, district, changed)
}

func (e *Engine) putNames(ctx context.Context, district string, notes []store.Note) error {
	if len(notes) == 0 {
		return nil
	}
	defer e.names.Delete(district)
	return wrap(e.store.PutNotes(ctx, district, notes))
}
