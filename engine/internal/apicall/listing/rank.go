package listing

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// A search lists its matches by rank, and then the newest first. The store cannot sort by rank, because a case's rank
// depends on the values that the caller may read. So a stream of matches has only an upper bound for its ranks, and the
// list loads the stream's next cases for as long as one of them could come first.

// The ranks above 0; see [view.ListedCase.SearchRank].
const (
	rankPart  = 1
	rankWhole = 2
)

// collectRanked adds streams for a district's matches, of which there are at most [snapshot.PageSize]. It loads the
// cases in found at once.
func (b *builder) collectRanked(ctx context.Context, district string, found []uuid.UUID) error {
	exact, _, err := b.mayBeExact(ctx, district)
	if err != nil {
		return err
	}
	// A stream would read many summaries to find a few exact matches.
	if len(exact) <= b.batchSize() {
		found, exact = slices.Concat(found, exact), nil
	}

	firstNew := len(b.streams)
	if err := b.collectBesides(ctx, district, found); err != nil {
		return err
	}

	isExact := setOf(exact)
	for _, others := range b.streams[firstNew:] {
		others.maxRank = rankPart
		if len(exact) == 0 {
			continue
		}
		whole, matches := new(*others), others.matches
		whole.maxRank = rankWhole
		whole.matches = func(s *store.Summary) bool { return isExact[s.Case] && matches(s) }
		others.matches = func(s *store.Summary) bool { return !isExact[s.Case] && matches(s) }
		b.streams = append(b.streams, whole)
	}
	return nil
}

// mayBeExact returns the cases of a district whose search index has exactly the letters of Query.Text, and at most as
// many others. It returns nil unless exact matches are listed first. isTooMany is true if there may be more than
// [snapshot.PageSize] such cases.
func (b *builder) mayBeExact(ctx context.Context, district string) (ids []uuid.UUID, isTooMany bool, err error) {
	if !b.exactFirst {
		return nil, false, nil
	}
	letters := b.search.Prefixes[0]
	ids, err = b.Store.Search(ctx, district, letters, snapshot.PageSize)
	if err != nil || len(ids) == 0 {
		return nil, false, errmap.Wrap(err)
	}

	// The store sorts by the matching value, so a whole name comes before the longer names that begin with it. Find
	// roughly where those begin, by reading the values of the cases at the indexes 0, 1, 3, 7 and so on, and the last.
	var probes []uuid.UUID
	for n := 1; n < len(ids); n *= 2 {
		probes = append(probes, ids[n-1])
	}
	probes = append(probes, ids[len(ids)-1])
	private, err := b.Store.Private(ctx, district, probes)
	if err != nil {
		return nil, false, errmap.Wrap(err)
	}

	hasLetters := func(value store.PrivateValue) bool { return b.search.Matches(value) && string(value.Value) == letters }
	for i, probe := range probes {
		// A case without values has just been erased, and says nothing about the next cases.
		if len(private[i]) > 0 && !slices.ContainsFunc(private[i], hasLetters) {
			return ids[:slices.Index(ids, probe)], false, nil
		}
	}
	return ids, len(ids) == snapshot.PageSize && record.HasSearchText(private[len(probes)-1], []string{letters}), nil
}

// findExactMatches returns the cases of a district that have the whole name in Query.Text, if they are to be listed
// first. It is needed when a search has too many matches to rank them all.
//
// If even the exact matches may be too many, findExactMatches clears b.exactFirst. An arbitrary part of them would
// otherwise push the newest cases off the first pages.
func (b *builder) findExactMatches(ctx context.Context, district string) (exact []uuid.UUID, err error) {
	ids, isTooMany, err := b.mayBeExact(ctx, district)
	if isTooMany {
		b.exactFirst = false
		return nil, nil
	}
	if err != nil || len(ids) == 0 {
		return nil, err
	}

	private, err := b.Store.Private(ctx, district, ids)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	for i, id := range ids {
		if record.HasName(private[i], b.query.Text) {
			exact = append(exact, id)
		}
	}
	return exact, nil
}

// prepareRanking decides which ranks the list uses, and adjusts b.streams to that. Call it after all the districts have
// been searched.
//
// A part of a name counts only if no stream has too many matches to rank, because an arbitrary few must not come before
// the newest.
func (b *builder) prepareRanking() {
	isUnranked := func(s *summaryStream) bool { return s.maxRank == 0 }
	b.ranksParts = b.exactFirst && record.HasMarks(b.query.Text) && !slices.ContainsFunc(b.streams, isUnranked)

	for _, stream := range b.streams {
		if !b.exactFirst || (stream.maxRank == rankPart && !b.ranksParts) {
			stream.maxRank = 0
		}
		if stream.maxRank > 0 { // the newest case may have a low rank, and belong on any page
			stream.After = nil
		}
	}
	slices.SortStableFunc(b.streams, func(x, y *summaryStream) int { return y.maxRank - x.maxRank })
}

// loadRanked moves the cases that stream has read to their real positions in b.loaded.
func (b *builder) loadRanked(ctx context.Context, stream *summaryStream) error {
	var ids []uuid.UUID
	for _, p := range stream.positions {
		ids = append(ids, uuid.MustParse(p.id))
	}
	stream.positions = nil

	firstNew := len(b.loaded)
	if err := b.collectByID(ctx, stream.District, ids); err != nil {
		return err
	}
	return b.sortLoaded(ctx, firstNew)
}

// rankMatches sets the ranks of items, whose cases must be loaded. It compares only the values that the caller may
// read, because the order would otherwise reveal the others.
func (b *builder) rankMatches(ctx context.Context, items []Item) error {
	if err := b.read.LoadPrivate(ctx, LoadedCases(items)); err != nil {
		return err
	}

	for i := range items {
		item := &items[i]
		m, file := item.Case.Machine, item.Case.File
		values := record.FieldSearchValues(m, file.Data)
		mayRead, err := b.rights.MayRead(ctx, m, file)
		if err != nil {
			return err
		}
		if mayRead {
			personal, err := b.personalSearchValues(ctx, item)
			if err != nil {
				return err
			}
			values = append(values, personal...)
		}
		switch {
		case record.HasName(values, b.query.Text):
			item.rank = rankWhole
		case b.ranksParts && record.HasMarkedWords(values, b.query.Text):
			item.rank = rankPart
		}
		item.View.SearchRank = item.rank
	}
	return nil
}
