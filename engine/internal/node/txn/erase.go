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

// Erase carries out an Erased entry. It removes the values to which the entry commits, with the applicant's handle if
// the applicant is among them, the entry's attachments that no other case has, and the case's drafts. It does the same
// in the relatives that hold any of those values. Repeating it is safe.
func (cs *Cases) Erase(ctx context.Context, key store.Key, entry *casefile.Entry) error {
	loaded, err := cs.ReadCase(ctx, key)
	if err != nil {
		return err
	}

	if err := cs.RemoveAttachments(ctx, cs.attachments, key.Case, entry); err != nil {
		return err
	}
	// A draft may quote any personal value, so all drafts of the case go. The overlay of a query, which delivers a
	// pending erasure only in memory, refuses that write. The real delivery deletes them.
	if err := kv.EraseCase(ctx, cs.store, key); err != nil && !errors.Is(err, store.ErrReadOnly) {
		return err
	}
	if err := cs.EraseOwn(ctx, key, entry); err != nil {
		return err
	}

	for _, ref := range loaded.Case.Relatives() {
		relative, err := record.RelativeKey(key, ref.District, ref.Case)
		if err != nil {
			return err
		}
		if err := cs.eraseInRelative(ctx, relative, entry); err != nil {
			return err
		}
	}
	return nil
}

// eraseInRelative erases a relative's copies of the values to which an Erased entry commits. A case without any is left
// alone, which also ends the recursion at the case that the erasure came from.
func (cs *Cases) eraseInRelative(ctx context.Context, relative store.Key, entry *casefile.Entry) error {
	shared, err := cs.erasedValues(ctx, relative, entry)
	if err != nil {
		return err
	}
	if len(shared) == 0 {
		return nil
	}

	// The relative's own journal records the erasure before the values go.
	cmd := &casefile.Command{Event: casefile.EventErase, Actor: casefile.Engine, Documents: shared}
	if err := cs.Send(ctx, relative, cmd, entry.At, nil); err != nil {
		return err
	}
	return cs.Erase(ctx, relative, &casefile.Entry{At: entry.At, Documents: shared})
}

// DraftName returns the name of an item of [kv.Draft].
func DraftName(id uuid.UUID, officer, event string) string {
	return id.String() + "/" + Segment(officer) + "/" + event
}

// Segment writes an officer's id for a name whose parts are joined by slashes, so that no officer
// can spell a name of another. An id has no space.
func Segment(officer string) string { return strings.ReplaceAll(officer, "/", " ") }

// EraseOwn removes the erased private values of the case itself.
func (cs *Cases) EraseOwn(ctx context.Context, key store.Key, entry *casefile.Entry) error {
	own, err := cs.erasedValues(ctx, key, entry)
	if err != nil {
		return err
	}
	// Nothing is left if the erasure is repeated. Without names, the store would erase all values of the case.
	if len(own) == 0 {
		return nil
	}

	var names []string
	for _, value := range own {
		names = append(names, value.Name)
		// The handle is derived from the applicant's id, and would still link the case to that person's other cases.
		if value.Name == record.ApplicantName {
			names = append(names, store.HandleName)
		}
	}
	slices.Sort(names)

	_, err = cs.store.Erase(ctx, key.District, key.Case, slices.Compact(names)...)
	return err
}

// erasedValues returns the private values of a case to which an entry commits, under the
// names that they have in that case. It adds the earlier and later values of those names,
// because a store erases by name, and the case's journal must record all that is gone.
func (cs *Cases) erasedValues(ctx context.Context, key store.Key, entry *casefile.Entry) ([]casefile.Document, error) {
	private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	if err != nil {
		return nil, err
	}

	var values []casefile.Document
	isErased := map[string]bool{} // by name
	for _, stored := range private {
		// EraseOwn removes the handle together with the applicant. An empty value has nothing personal to erase; that
		// test is only a precaution, because the blank values of a command are not stored.
		if stored.Name == store.HandleName || len(stored.Value) == 0 {
			continue
		}

		value := casefile.Document{Name: stored.Name, Commitment: record.Commitment(stored.Salt, stored.Value)}
		isSameValue := func(d casefile.Document) bool { return d.Commitment == value.Commitment }
		if i := slices.IndexFunc(entry.Documents, isSameValue); i >= 0 {
			// The files go with the value, so that an erasure in a relative removes the attachments that it shared.
			value.Files = entry.Documents[i].Files
			isErased[value.Name] = true
		}
		values = append(values, value)
	}
	return slices.DeleteFunc(values, func(d casefile.Document) bool { return !isErased[d.Name] }), nil
}
