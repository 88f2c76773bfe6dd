package txn

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Erase deletes the personal data that a committed Erased entry lists, first from the case itself and then from its
// child cases at every depth. It never changes a parent or a sibling of the case. Erase is idempotent, so background
// work can call it again to finish an interrupted erasure.
func (cs *Cases) Erase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	loaded, err := cs.ReadCase(ctx, key)
	if err != nil {
		return err
	}
	if err := cs.eraseInCase(ctx, key, entry); err != nil {
		return err
	}

	// Descendants always lose their exact copies of the erased values. If a person asked for the erasure, they also
	// lose other values of the same fields and documents, so collect those names.
	//
	// An entry by the engine only passes on an ancestor's erasure, perhaps much later. It must not erase by name,
	// because that could delete newer values.
	var names []string
	if isOwn := entry.Actor != journal.Engine; isOwn {
		for _, value := range entry.Documents {
			names = append(names, value.Name)
		}
	}
	return cs.eraseInChildren(ctx, loaded, entry, names)
}

// eraseInCase carries out an erasure of personal data in one case, without its children. It deletes the personal values
// and attachments that the given entry lists. It also deletes the drafts that officers have saved for the case.
func (cs *Cases) eraseInCase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	if err := cs.RemoveAttachments(ctx, cs.attachments, key, entry); err != nil {
		return err
	}
	// Delete all the drafts, because any draft may quote a personal value. Ignore ErrReadOnly, which comes from a query
	// that applies a pending erasure only in memory. The real erasure deletes the drafts later.
	if err := kv.EraseCase(ctx, cs.store, key); err != nil && !errors.Is(err, store.ErrReadOnly) {
		return err
	}
	return cs.EraseOwn(ctx, key, entry)
}

// eraseInChildren applies an erasure of personal data to all descendants of the parent case. names lists the fields and
// documents to erase, as the parent names them. A failure in one child does not stop the others, and the errors are
// joined.
func (cs *Cases) eraseInChildren(
	ctx context.Context, parent *LoadedCase, erasure *journal.Entry, names []string,
) error {
	var failures []error
	for i := range parent.Case.Children {
		failures = append(failures, cs.eraseInChild(ctx, parent, &parent.Case.Children[i], erasure, names))
	}
	return errors.Join(failures...)
}

// eraseInChild applies an erasure of personal data to one child of the parent case, and then to the child's
// descendants. names lists the fields and documents to erase, as the parent names them.
func (cs *Cases) eraseInChild(
	ctx context.Context, parent *LoadedCase, ref *casefile.Child, erasure *journal.Entry, names []string,
) error {
	// Skip a district that was relocated to another database, because its copy here is read-only.
	if cs.configLogs.HasLeft(ctx, ref.District) {
		return nil
	}
	key := record.CaseKey(ref.District, ref.ID)
	child, err := cs.ReadCase(ctx, key)
	// The child is not opened yet. When it is opened, it will inherit only the values that its parent still has.
	if errors.Is(err, store.ErrNotFound) {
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

	// Record the erasure in the child's own journal before deleting the values.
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

// namesInChild converts the names of a parent case's fields and documents to the names that the same values have in a
// child case. An erasure of personal data uses the result to find the values in the child. Names with no counterpart in
// the child are dropped.
//
// The ref parameter is the parent's record of the child. The parent's procedure declares which values go to the child
// (With), and which come back from it (Returns).
func namesInChild(parent, child *procedure.Machine, ref *casefile.Child, names []string) (translated []string) {
	switch {
	// Do not erase by name in a confidential child of a case that is not confidential. The child may hold notes about
	// the very person who asks for the erasure, who must not be able to delete them.
	case child.Confidential && !parent.Confidential:
		return nil
	case ref.IsSteps || ref.IsAdvisory(): // these kinds of child use the parent's own fields and documents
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

// valuesToErase lists the personal values that a child case must lose because of an erasure in one of its ancestors.
// The key identifies the child, and the erasure parameter is the ancestor's entry that records the erasure.
//
// The child loses every copy of an erased value. It also loses its own values with the given names, unless they were
// written after the erasure. Each result also lists the value's attached files.
func (cs *Cases) valuesToErase(
	ctx context.Context, key store.Key, erasure *journal.Entry, names []string,
) ([]journal.Document, error) {
	private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	if err != nil {
		return nil, err
	}
	if record.ErasesOneText(erasure) {
		text := erasure.Documents[0].Commitment
		copies := copiesOf(text, private)
		if len(copies) == 0 {
			return nil, nil
		}
		return []journal.Document{record.EntryText(copies[0].Seq, text)}, nil
	}

	caseJournal, err := cs.ReadJournal(ctx, key)
	if err != nil {
		return nil, err
	}

	// Find the last entry that is not later than the erasure. The erasure may be delivered again at any time, and must
	// not then delete values that were written after it.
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

	// A field can have had several values over time, and the store erases all of them up to a given entry. List them
	// all, because the journal must record each value that is deleted.
	var values []journal.Document
	for _, value := range private {
		if value.Seq <= max(lastSeq, lastCopy) && slices.Contains(erased, value.Name) {
			commitment := record.Commitment(value.Salt, value.Value)
			values = append(values, journal.Document{
				Name: value.Name, Commitment: commitment, Files: files[commitment],
			})
		}
	}
	return values, nil
}

// EraseOwn deletes personal values from one case. The given entry records the erasure, and lists the values. EraseOwn
// does not touch attachments or child cases.
//
// A field or document can have had several values over time, and its earlier values are deleted too. Later values are
// kept, because officers may enter new values before an interrupted erasure is completed. The erasure of a
// [record.EntryText] deletes only that text.
func (cs *Cases) EraseOwn(ctx context.Context, key store.Key, entry *journal.Entry) error {
	private, err := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	if err != nil {
		return err
	}

	if record.ErasesOneText(entry) {
		for _, value := range copiesOf(entry.Documents[0].Commitment, private) {
			if _, err := cs.store.Erase(ctx, key.District, key.Case, value.Seq, value.Seq, value.Name); err != nil {
				return err
			}
		}
		return nil
	}

	// On a repeated erasure no values are left. Return early, because the store treats an empty list of names as all
	// values of the case.
	names, lastSeq := namesErasedBy(entry, private)
	if len(names) == 0 {
		return nil
	}
	// If the applicant's id is erased, also erase the lookup key (handle) derived from it. That key would otherwise
	// still link the case to the person's other cases.
	if slices.Contains(names, record.ApplicantName) {
		names = append(names, store.HandleName)
	}

	_, err = cs.store.Erase(ctx, key.District, key.Case, 1, lastSeq, names...)
	return err
}

// copiesOf returns the values in private that have the given commitment.
func copiesOf(commitment journal.Commitment, private []store.PrivateValue) []store.PrivateValue {
	return slices.DeleteFunc(slices.Clone(private), func(value store.PrivateValue) bool {
		return record.Commitment(value.Salt, value.Value) != commitment
	})
}

// namesErasedBy finds which of a case's stored personal values an erasure covers. The given entry records the erasure,
// and identifies each value by a salted hash.
//
// It returns the distinct names of the matching values, sorted, and the highest Seq among those values. If no value
// matches, it returns nil and 0.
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

// DraftName returns the name under which an officer's draft for an event of a case is stored in [kv.Draft]. The format
// is "case-id/officer/event".
func DraftName(id uuid.UUID, officer, event string) string {
	return id.String() + "/" + Segment(officer) + "/" + event
}

// Segment escapes an officer's id for use as one part of a slash-separated name, by replacing each slash with a space.
// This keeps one officer from forming a name that belongs to another. The result is unambiguous, because ids contain no
// spaces.
func Segment(officer string) string { return strings.ReplaceAll(officer, "/", " ") }
