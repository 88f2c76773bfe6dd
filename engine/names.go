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

// Names are what a district and its people are called. They lie beside the register,
// whose hashed records bear ids, so that they can be erased. Who has left keeps their
// name until then: old cases still speak of them.
type Names struct {
	// District is the title of the district, its id if it has none.
	District i18n.Text
	// Officers are those with a name or a login, by id.
	Officers map[string]organisation.Person

	readAt time.Time
}

// Officer is the name of an officer, or their id where they have none.
func (n *Names) Officer(id string) string {
	if name := n.Officers[id].Name; name != "" {
		return name
	}
	return id
}

// namesTTL is for how long names that were read are good; what another engine
// changed or erased is seen by then.
const namesTTL = 10 * time.Second

// Names returns what a district and its people are called.
func (e *Engine) Names(ctx context.Context, district string) (*Names, error) {
	now := e.config.Now()
	if known, ok := e.names.Load(district); ok {
		if n := known.(*Names); now.Sub(n.readAt) < namesTTL {
			return n, nil
		}
	}
	notes, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return nil, wrap(err)
	}
	n := &Names{District: bilingual(district, district), Officers: map[string]organisation.Person{}, readAt: now}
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

// districtTitle is what a district is called in a sentence; where its name cannot be read its id
// will do.
func (e *Engine) districtTitle(ctx context.Context, district string) i18n.Text {
	if n, err := e.Names(ctx, district); err == nil {
		return n.District
	}
	return bilingual(district, district)
}

// useDisplayNames has a refusal call people and districts by their names.
func (e *Engine) useDisplayNames(ctx context.Context, district string, r *casefile.Refusal) {
	if n, err := e.Names(ctx, district); err == nil { // else ids will do
		r.UseDisplayNames(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.ContinuedReason(e.districtTitle(ctx, district), e.districtTitle(ctx, r.Names[0]))
	}
}

// ForgetOfficer erases the name and login of an officer, also in the districts that theirs
// continues. Their id stays in the journals. It is an ErrNotFound if no name is kept.
func (e *Engine) ForgetOfficer(ctx context.Context, district, officer string) error {
	if district == "" { // an id is one person in one ward only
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
		if _, there := n.Officers[officer]; !there {
			continue
		}
		if err := e.putNames(ctx, log, []store.Note{{Kind: node.NameKind, Name: officer}}); err != nil {
			return err
		}
		erased = true
	}
	if !erased {
		return &Error{Kind: ErrNotFound, Message: i18n.Textf("«%s» không có tên được lưu ở %v", "no name of «%s» is kept in %v", officer, e.districtTitle(ctx, district))}
	}
	return nil
}

// saveNames keeps the names that a file gives, and erases those that it no longer
// gives to people who are in it; also beside the districts that this one continues,
// whose cases are decided by the same people.
func (e *Engine) saveNames(ctx context.Context, f *organisation.File) error {
	for _, district := range append([]string{f.District}, f.Continues...) {
		if err := e.saveNamesIn(ctx, district, f); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) saveNamesIn(ctx context.Context, district string, f *organisation.File) error {
	kept, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return wrap(err)
	}
	old := map[string][]byte{}
	for _, n := range kept {
		old[n.Name] = n.Value
	}
	var changed []store.Note
	call := func(id string, none bool, v any) error {
		var value []byte
		if !none {
			if value, err = json.Marshal(v); err != nil {
				return err
			}
		}
		if !bytes.Equal(old[id], value) {
			changed = append(changed, store.Note{Kind: node.NameKind, Name: id, Value: value})
		}
		return nil
	}
	if district == f.District { // one that is no more keeps its title
		if err := call("", f.Title.IsZero(), f.Title); err != nil {
			return err
		}
	}
	for id, p := range f.People() {
		if err := call(id, p == organisation.Person{}, p); err != nil {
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
