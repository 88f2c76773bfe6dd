package storecopy

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// privateCache holds the personal values of the cases that are being copied. A store returns all of a case's values at
// once, so reading them again for each entry would take time in the square of the case's length.
//
// A value may be erased in the source after it was cached. [copier.repeatErasures] then erases it in the copy too.
type privateCache struct {
	store store.Store
	cases map[store.Key]*casePrivate
}

// longCase is the number of personal values from which a case stays in a [privateCache] between batches.
const longCase = 200

// of returns the personal values of a case, and reads them if they are not cached.
func (p *privateCache) of(ctx context.Context, key store.Key) (*casePrivate, error) {
	err := p.read(ctx, key.District, []uuid.UUID{key.Case})
	return p.cases[key], err
}

// read caches the personal values of the cases ids, with at most one read of the store. It modifies ids.
func (p *privateCache) read(ctx context.Context, district string, ids []uuid.UUID) error {
	isCached := func(id uuid.UUID) bool { return p.cases[store.Key{District: district, Case: id}] != nil }
	ids = slices.DeleteFunc(ids, isCached)
	if len(ids) == 0 {
		return nil
	}

	ids = store.Distinct(ids, len(ids))
	values, err := p.store.Private(ctx, district, ids)
	if err != nil {
		return err
	}
	for i, key := range store.Keys(district, ids) {
		p.cases[key] = &casePrivate{values: values[i]}
	}
	return nil
}

// dropShortCases bounds the cache, by forgetting the cases that are cheap to read again.
func (p *privateCache) dropShortCases() {
	maps.DeleteFunc(p.cases, func(_ store.Key, private *casePrivate) bool { return len(private.values) < longCase })
}

// readPrivate replaces the contents of c.private with the personal values that batch needs. It keeps those of long
// cases that have more entries to copy.
func (c *copier) readPrivate(ctx context.Context, log *copiedLog, batch []copiedChange) error {
	if c.options.ForAudit { // an audit copy gets no personal values
		return nil
	}

	c.private.dropShortCases()
	maps.DeleteFunc(c.private.cases, func(key store.Key, _ *casePrivate) bool {
		copied := log.caseOf(key.Case)
		return copied.seq >= copied.seqAtStart
	})

	var ids []uuid.UUID
	for i := range batch {
		if batch[i].hasPrivate {
			ids = append(ids, batch[i].id)
		}
	}
	return c.private.read(ctx, log.Name, ids)
}

// casePrivate holds the personal values of one case, with indexes that are built on first use.
type casePrivate struct {
	values      []store.PrivateValue // sorted by Seq
	commitments record.PrivateIndex
	digests     map[journal.Commitment][]byte // of the files that the values list
}

// between returns a new slice of the values of the entries after entry after, up to and including entry last.
func (p *casePrivate) between(after, last int64) []store.PrivateValue {
	bySeq := func(value store.PrivateValue, seq int64) int { return cmp.Compare(value.Seq, seq) }
	from, _ := slices.BinarySearchFunc(p.values, after+1, bySeq)
	to, _ := slices.BinarySearchFunc(p.values, last+1, bySeq)
	return slices.Clone(p.values[from:max(from, to)])
}

// has reports whether one of the values matches commitment.
func (p *casePrivate) has(commitment journal.Commitment) bool {
	if p.commitments == nil {
		p.commitments = record.IndexPrivate(p.values)
	}
	return p.commitments[commitment] != nil
}

// digestOf returns the digest of an uploaded file's content. isListed is false if no document of the case lists file.
func (p *casePrivate) digestOf(file journal.Commitment) (digest []byte, isListed bool) {
	if p.digests == nil {
		p.digests = map[journal.Commitment][]byte{}
		for _, value := range p.values {
			if !bytes.HasPrefix(value.Value, []byte("[")) { // most values are no lists, and parsing them is slow
				continue
			}
			files, _, _ := record.DecodeFiles(value.Value)
			for i := range files {
				p.digests[files[i].Commitment()] = files[i].Digest
			}
		}
	}
	digest, isListed = p.digests[file]
	return digest, isListed
}
