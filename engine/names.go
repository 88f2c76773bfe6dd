package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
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
	if cached, ok := e.names.Load(district); ok {
		if n := cached.(*cachedNames); now.Sub(n.readAt) < namesTTL {
			return &n.Names, nil
		}
	}
	notes, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return nil, wrap(err)
	}
	n := &cachedNames{describe.Names{District: i18n.Verbatim(district), Officers: map[string]organisation.Person{}}, now}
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
	return &n.Names, nil
}

// districtTitle returns the title of a district for a message, or its id if the title cannot be read.
func (e *Engine) districtTitle(ctx context.Context, district string) i18n.Text {
	if n, err := e.displayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// ForgetOfficer erases the name and login of an officer in the whole ward of the client. Their
// id stays in the journals. It returns ErrNotFound if no name is stored.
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
	return q.forgetOfficer(ctx, district, officer)
}

func (e *Engine) forgetOfficer(ctx context.Context, district, officer string) error {
	logs, err := e.logs(ctx, district)
	if err != nil {
		return err
	}
	erased := false
	for _, log := range logs {
		e.names.Delete(log)
		n, err := e.displayNames(ctx, log)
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
