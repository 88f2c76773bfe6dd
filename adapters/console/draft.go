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

// Drafts lie beside the register of the district, like names: no copy for an audit has
// them, and what is erased is gone.
const (
	draftKind = "draft"
	draftTTL  = 7 * 24 * time.Hour
)

// draft is what somebody filled in and has not sent.
type draft struct {
	At   time.Time  `json:"at"`
	Form url.Values `json:"form"`
}

// draftName is where the draft of a form lies. Only its author has it.
func (req *request) draftName(c *engine.Case, event string) string {
	return strings.Join([]string{req.user.Officer, c.ID, event}, "/")
}

// saveDraft saves a draft, and drops those of the ward that are too old. Files are not kept.
func (req *request) saveDraft(c *engine.Case, event string) error {
	value, err := json.Marshal(draft{At: req.now, Form: commandFields(req.r.PostForm)})
	if err != nil {
		return fmt.Errorf("console: a draft: %w", err)
	}
	notes := []store.Note{{Kind: draftKind, Name: req.draftName(c, event), Value: value}}
	all, err := req.Notes().Notes(req.ctx(), draftKind, req.home.Name)
	if err != nil {
		return err
	}
	for _, n := range all {
		var old draft
		if json.Unmarshal(n.Value, &old) != nil || req.now.Sub(old.At) > draftTTL {
			notes = append(notes, store.Note{Kind: draftKind, Name: n.Name})
		}
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, notes)
}

// loadDraft is the draft of a form, nil if there is none.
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

// deleteDraft drops the draft of what was done.
func (req *request) deleteDraft(c *engine.Case, event string) error {
	form, err := req.loadDraft(c, event)
	if form == nil || err != nil {
		return err
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, []store.Note{{Kind: draftKind, Name: req.draftName(c, event)}})
}
