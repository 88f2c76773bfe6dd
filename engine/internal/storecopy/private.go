package storecopy

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// expectedValue describes a personal value, such as an applicant's name, that a case should have in storage. Personal
// values are stored outside the journal, which holds only a commitment (a salted hash) to each. A copy uses the
// commitments to detect lost values.
type expectedValue struct {
	commitment journal.Commitment
	actor      string // who supplied the value
	at         time.Time
}

// expectedValues returns the personal values whose salted hashes are recorded in a journal entry. The case should have
// each of these values in storage, unless the value has been erased.
func expectedValues(entry *journal.Entry) (values []expectedValue) {
	commitments := record.Commitments(entry)
	if opensChild := entry.Opening != nil && entry.Opening.Parent.Case != ""; opensChild {
		delete(commitments, record.ApplicantName) // the applicant's name is stored with the parent case
	}

	actor := entry.Actor
	// If a value came from another case, wasSentErased later asks whether that case had already erased it. A transfer
	// never sends an erased value, so record the applicant as the supplier, which skips that question.
	if entry.OpensSuccessor() {
		actor = journal.Applicant
	}
	for _, commitment := range commitments {
		values = append(values, expectedValue{commitment: commitment, actor: actor, at: entry.At})
	}
	return values
}

// matches reports whether a stored personal value has the salted hash that v expects. The stored value may belong to
// any case.
func (v expectedValue) matches(stored store.PrivateValue) bool {
	return record.Commitment(stored.Salt, stored.Value) == v.commitment
}

// isErasedBy reports whether a journal entry records the erasure of the personal value v. The entry may belong to any
// case.
func (v expectedValue) isErasedBy(entry *journal.Entry) bool {
	namesValue := func(erased journal.Document) bool { return erased.Commitment == v.commitment }
	return entry.Kind == journal.Erased && slices.ContainsFunc(entry.Documents, namesValue)
}

// noteAbsent adds to c.absent the personal values that the case's journal refers to, but that are not stored. If
// several entries refer to the same value, only the first reference is kept, because it says who supplied the value.
func (c *copiedCase) noteAbsent(expected []expectedValue, stored []store.PrivateValue) {
	for _, value := range expected {
		isStored := slices.ContainsFunc(stored, value.matches)
		isNoted := slices.ContainsFunc(c.absent, func(noted expectedValue) bool {
			return noted.commitment == value.commitment
		})
		if !isStored && !isNoted {
			c.absent = append(c.absent, value)
		}
	}
}

// noteErasure removes from c.absent the personal values that entry records as erased, because those values are missing
// for a good reason.
func (c *copiedCase) noteErasure(entry *journal.Entry) {
	c.absent = slices.DeleteFunc(c.absent, func(value expectedValue) bool { return value.isErasedBy(entry) })
}

// findLostValues marks a case as damaged if one of its personal values is missing, and no erasure explains why. Call it
// after all entries have been copied, so that it also sees the erasures that happened during the copy.
func (c *copier) findLostValues(ctx context.Context) error {
	for _, erased := range c.erased {
		c.logs[erased.key.District].caseOf(erased.key.Case).noteErasure(&erased.entry)
	}

	for district, log := range c.logs {
		for id, copied := range log.cases {
			for _, value := range copied.absent {
				isExplained, err := c.wasSentErased(ctx, store.Key{District: district, Case: id}, value)
				// Do not report a loss if a related case is damaged or is in another database, because that case may
				// have recorded the erasure.
				if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrNotFound) {
					continue
				}
				if err != nil {
					return err
				}
				copied.isDamaged = copied.isDamaged || !isExplained
			}
		}
	}
	return nil
}

// wasSentErased reports whether a case may lack a personal value because it never really received it. A parent or child
// case may have erased the value before passing it on, and the receiving case's journal would not record that erasure.
//
// It reads the source store, because the sender's district may not be part of the copy.
func (c *copier) wasSentErased(ctx context.Context, key store.Key, value expectedValue) (bool, error) {
	switch value.actor {
	case journal.Parent: // if the parent lacks the value without an erasure, the parent is reported as damaged
		return c.isAbsentFromParent(ctx, key, value)
	case journal.Engine: // the value came with a child case's answer
		return c.wasErasedInDescendant(ctx, key, value)
	}
	return false, nil
}

// isAbsentFromParent reports whether a parent case also lacks a personal value that is missing from its child. If so,
// the child is not damaged: the parent may have erased the value before passing it on. The key identifies the child.
func (c *copier) isAbsentFromParent(ctx context.Context, key store.Key, value expectedValue) (bool, error) {
	loaded, err := c.from.Cases.ReadCase(ctx, key)
	if err != nil {
		return false, err
	}

	parent := record.CaseKey(loaded.Case.Parent.District, loaded.Case.Parent.Case)
	stored, err := store.PrivateOf(ctx, c.from.Store, parent.District, parent.Case)
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(stored, value.matches), nil
}

// wasErasedInDescendant looks for an explanation of a missing personal value that a case got with a child case's
// answer. It reports whether a child of the given case, or a deeper descendant, had already erased the value when the
// answer arrived.
func (c *copier) wasErasedInDescendant(ctx context.Context, key store.Key, value expectedValue) (bool, error) {
	loaded, err := c.from.Cases.ReadCase(ctx, key)
	if err != nil {
		return false, err
	}

	erasedEarlier := func(entry journal.Entry) bool { return value.isErasedBy(&entry) && !entry.At.After(value.at) }
	for _, ref := range loaded.Case.Children {
		child := record.CaseKey(ref.District, ref.ID)
		journal, err := c.from.Cases.ReadJournal(ctx, child)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(journal.Entries, erasedEarlier) {
			return true, nil
		}

		wasErased, err := c.wasErasedInDescendant(ctx, child, value)
		if err != nil {
			return false, err
		}
		if wasErased {
			return true, nil
		}
	}
	return false, nil
}
