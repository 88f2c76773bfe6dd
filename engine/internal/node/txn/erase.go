package txn

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Erase carries out an Erased entry. It removes the values to which the entry commits,
// with the applicant's handle if the applicant is among them, and erases the same values
// in the case's relatives. Their drafts go too. Repeating it changes nothing.
func (cs *Cases) Erase(ctx context.Context, k store.Key, e *casefile.Entry) error {
	c, err := cs.ReadCase(ctx, k)
	if err != nil {
		return err
	}
	// Attachments go first: once the private values are gone, nothing shows that work is left.
	if err := cs.RemoveAttachments(ctx, cs.attachments, k.Case, e); err != nil {
		return err
	}
	if err := kv.EraseCase(ctx, cs.store, k); err != nil && !errors.Is(err, store.ErrReadOnly) { // a projection shows no drafts
		return err
	}
	if err := cs.EraseOwn(ctx, k, e); err != nil {
		return err
	}
	for _, ref := range c.Case.Relatives() {
		relative, err := record.RelativeKey(k, ref.District, ref.Case)
		if err != nil {
			return err
		}
		shared, err := cs.erasedValues(ctx, relative, e)
		if err != nil {
			return err
		}
		if len(shared) == 0 {
			continue
		}
		cmd := &casefile.Command{Event: casefile.EventErase, Actor: casefile.Engine, Documents: shared}
		if err := cs.Send(ctx, relative, cmd, e.At, nil); err != nil {
			return err
		}
		if err := cs.Erase(ctx, relative, &casefile.Entry{At: e.At, Documents: shared}); err != nil {
			return err
		}
	}
	return nil
}

// DraftName returns the name of an item of [kv.Draft].
func DraftName(id uuid.UUID, officer, event string) string {
	return id.String() + "/" + Segment(officer) + "/" + event
}

// Segment writes an officer's id for a name whose parts are joined by slashes, so that no officer
// can spell a name of another. An id has no space.
func Segment(officer string) string { return strings.ReplaceAll(officer, "/", " ") }

// EraseOwn removes the erased private values of the case itself.
func (cs *Cases) EraseOwn(ctx context.Context, k store.Key, e *casefile.Entry) error {
	own, err := cs.erasedValues(ctx, k, e)
	if err != nil || len(own) == 0 {
		return err
	}
	var names []string
	for _, d := range own {
		names = append(names, d.Name)
		if d.Name == record.ApplicantName {
			names = append(names, store.HandleName)
		}
	}
	slices.Sort(names)
	_, err = cs.store.Erase(ctx, k.District, k.Case, slices.Compact(names)...)
	return err
}

// erasedValues returns the private values of a case to which an entry commits, under the
// names that they have in that case. It adds the earlier and later values of those names,
// because a store erases by name, and the case's journal must record all that is gone.
func (cs *Cases) erasedValues(ctx context.Context, k store.Key, e *casefile.Entry) ([]casefile.Document, error) {
	private, err := cs.store.Private(ctx, k.District, k.Case)
	var values []casefile.Document
	isErased := map[string]bool{}
	for _, p := range private {
		if p.Name == store.HandleName || len(p.Value) == 0 {
			continue
		}
		value := casefile.Document{Name: p.Name, Commitment: record.Commitment(p.Salt, p.Value)}
		if i := slices.IndexFunc(e.Documents, func(d casefile.Document) bool { return d.Commitment == value.Commitment }); i >= 0 {
			value.Files, isErased[p.Name] = e.Documents[i].Files, true
		}
		values = append(values, value)
	}
	return slices.DeleteFunc(values, func(d casefile.Document) bool { return !isErased[d.Name] }), err
}
