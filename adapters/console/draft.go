package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// Drafts are stored as notes, outside the district's register, like officers' names. So
// they are left out of audit copies and can really be deleted.
const (
	draftKind = "draft"
	draftTTL  = 7 * 24 * time.Hour
)

// draft is a form that a user has filled in but not submitted.
type draft struct {
	At   time.Time  `json:"at"`
	Form url.Values `json:"form"`
}

// draftName returns the name of a draft's note. It includes the officer, so drafts are
// private.
func (req *request) draftName(c *engine.Case, event string) string {
	return strings.Join([]string{req.user.Officer, c.ID, event}, "/")
}

// saveDraft saves the posted form, without its files, and deletes the district's expired
// drafts.
func (req *request) saveDraft(c *engine.Case, event string) error {
	value, err := json.Marshal(draft{At: req.now, Form: commandFields(req.r.PostForm)})
	if err != nil {
		return fmt.Errorf("console: a draft: %w", err)
	}
	name := req.draftName(c, event)
	notes := []store.Note{{Kind: draftKind, Name: name, Value: value}}
	all, err := req.Notes().Notes(req.ctx(), draftKind, req.home.Name)
	if err != nil {
		return err
	}
	for _, n := range all {
		if n.Name == name {
			continue // it is being replaced
		}
		var old draft
		if json.Unmarshal(n.Value, &old) != nil || req.now.Sub(old.At) > draftTTL {
			notes = append(notes, store.Note{Kind: draftKind, Name: n.Name})
		}
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, notes)
}

// loadDraft returns the user's draft for a move, or nil if there is none or it has
// expired.
func (req *request) loadDraft(c *engine.Case, event string) (url.Values, error) {
	value, err := req.Notes().Note(req.ctx(), draftKind, req.home.Name, req.draftName(c, event))
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	var d draft
	if err != nil || json.Unmarshal(value, &d) != nil || req.now.Sub(d.At) > draftTTL {
		return nil, err
	}
	return d.Form, nil
}

// deleteDraft deletes the user's draft for a move, if there is one.
func (req *request) deleteDraft(c *engine.Case, event string) error {
	form, err := req.loadDraft(c, event)
	if form == nil || err != nil {
		return err
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, []store.Note{{Kind: draftKind, Name: req.draftName(c, event)}})
}
