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

// expectedValue is a private value to which an entry commits.
type expectedValue struct {
	commitment journal.Commitment
	actor      string // who brought it into the case
	at         time.Time
}

// expectedValues returns the private values that an entry requires its case to store, unless they are erased.
func expectedValues(entry *journal.Entry) (values []expectedValue) {
	commitments := record.Commitments(entry)
	if opensChild := entry.Opening != nil && entry.Opening.Parent.Case != ""; opensChild {
		delete(commitments, record.ApplicantName) // it is stored with the parent
	}

	actor := entry.Actor
	if entry.OpensSuccessor() { // a transfer sends no erased value, so its input counts as the applicant's own
		actor = journal.Applicant
	}
	for _, commitment := range commitments {
		values = append(values, expectedValue{commitment: commitment, actor: actor, at: entry.At})
	}
	return values
}

// matches reports whether a stored value of any case has the expected content.
func (v expectedValue) matches(stored store.PrivateValue) bool {
	return record.Commitment(stored.Salt, stored.Value) == v.commitment
}

// isErasedBy reports whether an entry of any case records the erasure of the value.
func (v expectedValue) isErasedBy(entry *journal.Entry) bool {
	namesValue := func(erased journal.Document) bool { return erased.Commitment == v.commitment }
	return entry.Kind == journal.Erased && slices.ContainsFunc(entry.Documents, namesValue)
}

// noteAbsent notes the expected values that the case does not store with any entry. Several entries may commit to the
// same value, and only the first says how it came to the case.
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

// noteErasure forgets the absent values that an entry of the case has erased.
func (c *copiedCase) noteErasure(entry *journal.Entry) {
	c.absent = slices.DeleteFunc(c.absent, func(value expectedValue) bool { return value.isErasedBy(entry) })
}

// findLostValues marks as damaged each case that lacks a private value without an erasure. Call it when the copy is
// complete, and so has the erasures that were made while it was written.
func (c *copier) findLostValues(ctx context.Context) error {
	for _, erased := range c.erased {
		c.logs[erased.key.District].caseOf(erased.key.Case).noteErasure(&erased.entry)
	}

	for district, log := range c.logs {
		for id, copied := range log.cases {
			for _, value := range copied.absent {
				isExplained, err := c.wasSentErased(ctx, store.Key{District: district, Case: id}, value)
				// A relative that is damaged, or has stayed in another database, may have recorded the erasure.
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

// wasSentErased reports whether a relative may have sent a value that was erased already, which the receiving case
// does not record. It reads the original, because the relative's district may not be part of the copy.
func (c *copier) wasSentErased(ctx context.Context, key store.Key, value expectedValue) (bool, error) {
	switch value.actor {
	case journal.Parent: // if the parent lacks it without an erasure, the parent is the damaged case
		return c.isAbsentFromParent(ctx, key, value)
	case journal.Engine: // it came with a child's answer
		return c.wasErasedInDescendant(ctx, key, value)
	}
	return false, nil
}

// isAbsentFromParent reports whether the parent of a case lacks a value too.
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

// wasErasedInDescendant reports whether a descendant of a case had erased a value by the time that the value arrived.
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
