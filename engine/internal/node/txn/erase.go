package txn

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Erase carries out an Erased entry in its case, and then in the case's descendants. It never changes a parent or a
// sibling, whose values are not this case's to erase. Repeating it is safe.
func (cs *Cases) Erase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	loaded, err := cs.ReadCase(ctx, key)
	if err != nil {
		return err
	}
	if err := cs.eraseInCase(ctx, key, entry); err != nil {
		return err
	}

	// An ancestor's erasure reaches all descendants by name itself, as of its own time. The entry that records it here
	// may be much later, and so takes only copies.
	var names []string
	if isOwn := entry.Actor != journal.Engine; isOwn {
		for _, value := range entry.Documents {
			names = append(names, value.Name)
		}
	}
	return cs.eraseInChildren(ctx, loaded, entry, names)
}

// eraseInCase removes from one case the values and attachments that an Erased entry names, and the case's drafts.
func (cs *Cases) eraseInCase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	if err := cs.RemoveAttachments(ctx, cs.attachments, key, entry); err != nil {
		return err
	}
	// A draft may quote any personal value, so all drafts of the case go. The overlay of a query, which delivers a
	// pending erasure only in memory, refuses that write. The real delivery deletes them.
	if err := kv.EraseCase(ctx, cs.store, key); err != nil && !errors.Is(err, store.ErrReadOnly) {
		return err
	}
	return cs.EraseOwn(ctx, key, entry)
}

// eraseInChildren passes an erasure on to the descendants of a case, which has names for the erased values. A child
// that fails holds up no other.
func (cs *Cases) eraseInChildren(
	ctx context.Context, parent *LoadedCase, erasure *journal.Entry, names []string,
) error {
	var failures []error
	for i := range parent.Case.Children {
		failures = append(failures, cs.eraseInChild(ctx, parent, &parent.Case.Children[i], erasure, names))
	}
	return errors.Join(failures...)
}

func (cs *Cases) eraseInChild(
	ctx context.Context, parent *LoadedCase, ref *casefile.Child, erasure *journal.Entry, names []string,
) error {
	if cs.configLogs.HasLeft(ctx, ref.District) { // its copy here is read-only
		return nil
	}
	key := record.CaseKey(ref.District, ref.ID)
	child, err := cs.ReadCase(ctx, key)
	if errors.Is(err, store.ErrNotFound) { // if it is opened later, it gets only what its parent still has
		return nil
	}
	if err != nil {
		return err
	}

	names = namesInChild(parent.Machine, child.Machine, ref, names)
	values, err := cs.valuesToErase(ctx, key, erasure, names)
	if err != nil {
		return err
	}

	// The child's own journal records the erasure before the values go.
	if len(values) > 0 {
		cmd := &decider.Command{Event: journal.EventErase, Actor: journal.Engine, Documents: values}
		if err := cs.Send(ctx, key, cmd, erasure.At, nil); err != nil {
			return err
		}
		if err := cs.eraseInCase(ctx, key, &journal.Entry{Documents: values}); err != nil {
			return err
		}
	}
	return cs.eraseInChildren(ctx, child, erasure, names)
}

// namesInChild translates the names of a parent's values into those that they have in a child.
func namesInChild(parent, child *procedure.Machine, ref *casefile.Child, names []string) (translated []string) {
	switch {
	case child.Confidential && !parent.Confidential: // whoever erases may be the subject of its notes
		return nil
	case ref.IsSteps || ref.IsAdvisory(): // these have the fields and documents of the parent
		return names
	}

	translate := func(inParent, inChild string) {
		if slices.Contains(names, inParent) {
			translated = append(translated, inChild)
		}
	}

	translate(procedure.NeedReason, procedure.NeedReason)
	for _, state := range parent.States {
		for _, declared := range state.Opens {
			if declared.Name != ref.Name {
				continue
			}
			for _, pair := range declared.With {
				translate(pair.From, pair.To)
			}
			for _, pair := range declared.Returns {
				translate(pair.To, pair.From)
			}
		}
	}
	return translated
}

// valuesToErase returns what an ancestor's erasure removes from a case, with the files: the copies of the erased
// values, and the values with the given names.
func (cs *Cases) valuesToErase(
	ctx context.Context, key store.Key, erasure *journal.Entry, names []string,
) ([]journal.Document, error) {
	private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	if err != nil {
		return nil, err
	}
	caseJournal, err := cs.ReadJournal(ctx, key)
	if err != nil {
		return nil, err
	}

	// An erasure may be delivered again at any time, and must not then take what was written after it.
	var lastSeq int64
	files := map[journal.Commitment]journal.Files{}
	for _, entry := range caseJournal.Entries {
		if !entry.At.After(erasure.At) {
			lastSeq = entry.Seq
		}
		for _, document := range entry.Documents {
			files[document.Commitment] = document.Files
		}
	}

	erased, lastCopy := namesErasedBy(erasure, private)
	for _, value := range private {
		if value.Seq <= lastSeq && slices.Contains(names, value.Name) {
			erased = append(erased, value.Name)
		}
	}

	// A store erases all values of a name up to some entry, and the journal must record each one that is gone.
	var values []journal.Document
	for _, value := range private {
		if value.Seq <= max(lastSeq, lastCopy) && slices.Contains(erased, value.Name) {
			commitment := record.Commitment(value.Salt, value.Value)
			values = append(values, journal.Document{Name: value.Name, Commitment: commitment, Files: files[commitment]})
		}
	}
	return values, nil
}

// EraseOwn removes the private values of a case to which an Erased entry commits, with the earlier ones of the same
// names. It spares later ones, which officers can write before an interrupted erasure is completed.
func (cs *Cases) EraseOwn(ctx context.Context, key store.Key, entry *journal.Entry) error {
	private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	if err != nil {
		return err
	}

	// Nothing is left if the erasure is repeated. Without names, the store would erase all values of the case.
	names, lastSeq := namesErasedBy(entry, private)
	if len(names) == 0 {
		return nil
	}
	// The handle is derived from the applicant's id, and would still link the case to that person's other cases.
	if slices.Contains(names, record.ApplicantName) {
		names = append(names, store.HandleName)
	}

	_, err = cs.store.Erase(ctx, key.District, key.Case, lastSeq, names...)
	return err
}

// namesErasedBy returns the distinct names of those private values to which an Erased entry commits, and the Seq of
// the last.
func namesErasedBy(entry *journal.Entry, private []store.PrivateValue) (names []string, lastSeq int64) {
	for _, value := range private {
		commitment := record.Commitment(value.Salt, value.Value)
		isSameValue := func(erased journal.Document) bool { return erased.Commitment == commitment }
		if slices.ContainsFunc(entry.Documents, isSameValue) {
			names = append(names, value.Name)
			lastSeq = max(lastSeq, value.Seq)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), lastSeq
}

// DraftName returns the name of an item of [kv.Draft].
func DraftName(id uuid.UUID, officer, event string) string {
	return id.String() + "/" + Segment(officer) + "/" + event
}

// Segment writes an officer's id for a name whose parts are joined by slashes, so that no officer
// can spell a name of another. An id has no space.
func Segment(officer string) string { return strings.ReplaceAll(officer, "/", " ") }
