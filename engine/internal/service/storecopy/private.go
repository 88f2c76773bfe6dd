package storecopy

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// expectedValue describes a personal value, such as an applicant's name, that a case should have in storage. Personal
// values are stored outside the journal, which holds only a salted hash of each, called a commitment. When a store is
// copied, the commitments reveal any values that have been lost.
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
	// A value that came from another case may have been erased before it was sent, so wasSentErased may allow it to be
	// missing. A transfer between districts never sends erased values. Treat a transfer's values as coming from the
	// applicant, so that this exception does not apply.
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
func (c *copiedCase) noteAbsent(expected []expectedValue, stored *casePrivate) {
	for _, value := range expected {
		if _, isNoted := c.absent[value.commitment]; isNoted || stored.has(value.commitment) {
			continue
		}
		if c.absent == nil {
			c.absent = map[journal.Commitment]expectedValue{}
		}
		c.absent[value.commitment] = value
	}
}

// noteErasure removes from c.absent the personal values that erasure lists, because they are missing for a good reason.
func (c *copiedCase) noteErasure(erasure *journal.Entry) {
	for _, erased := range erasure.Documents {
		delete(c.absent, erased.Commitment)
	}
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

// wasSentErased reports whether a personal value that is missing from a case may have been erased in another case.
// Parent and child cases pass values to each other. If the sender had already erased the value, the receiver lacks it
// too, although the receiver's journal shows no erasure.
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

// wasErasedInDescendant checks whether an erasure explains why a personal value is missing from a case. The value
// should have come with a child case's answer. The result is true if a child, or a deeper descendant, had already
// erased the value when that answer arrived.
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
