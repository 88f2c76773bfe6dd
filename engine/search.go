package engine

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// minNameLength is the fewest letters with which a name is searched.
const minNameLength = 2

// collectByText collects the cases of a district that Query.Text finds. Watched dossiers
// are found by their code and by the applicant in their lists.
//
// Personal values are searched where they are stored, outside the journal. So an erased
// value finds nothing, and a caller who may not read a value cannot learn it by trying.
func (l *lister) collectByText(ctx context.Context, district string) error {
	watched, err := l.WatchedCases(ctx, district, time.Time{})
	if err != nil {
		return err
	}
	for i := range watched {
		if c := &watched[i]; l.matchesNumber(c) || c.Watched.matches(&l.search) {
			l.addCases(*c)
		}
	}
	ids, err := l.searchIDs(ctx, district, l.directBudget+1)
	if err != nil {
		return err
	}
	if len(ids) > l.directBudget { // a common name
		l.directBudget = 0
		return l.collectFromSummaries(ctx, district)
	}
	for _, id := range ids {
		if err := l.project(ctx, store.Key{District: district, Case: id}); err != nil {
			return err
		}
	}
	before := len(l.loaded)
	err = l.collectByID(ctx, district, ids)
	l.directBudget -= len(l.loaded) - before
	return err
}

// parseSearch parses a search text as the end of a number, and as words of a name. The
// words are searched in both orders, to match the name's beginning or its end.
func parseSearch(text string) (terms store.SearchTerms) {
	terms.NumberEnd, _ = parseNumberEnd(strings.TrimSpace(text))
	if words := record.SearchWords(text); len(strings.Join(words, "")) >= minNameLength {
		terms.Prefixes[0] = strings.Join(words, " ")
		if slices.Reverse(words); len(words) > 1 {
			terms.Prefixes[1] = strings.Join(words, " ")
		}
	}
	return terms
}

// matches reports whether a search finds the dossier by its applicant's name or telephone
// number, as it would find one of our cases.
func (w *Watched) matches(terms *store.SearchTerms) bool {
	last := &w.Seen[len(w.Seen)-1]
	return slices.ContainsFunc(slices.Concat(record.SearchValues("", last.Applicant), record.SearchValues("", last.Phone)), terms.Matches)
}

// searchIDs returns at most limit cases in a district's log that the text finds.
func (l *lister) searchIDs(ctx context.Context, district string, limit int) (ids []uuid.UUID, err error) {
	if id, err := parseCaseID(strings.TrimSpace(l.q.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}
	if l.search.NumberEnd.Count > 0 {
		if ids, err = l.store.CasesByNumberEnd(ctx, district, l.search.NumberEnd, limit); err != nil {
			return nil, wrap(err)
		}
	}
	for _, text := range l.search.Prefixes {
		if text == "" || len(ids) == limit {
			continue
		}
		more, err := l.store.Search(ctx, district, text, limit)
		if err != nil {
			return nil, wrap(err)
		}
		ids = store.Distinct(append(ids, more...), limit)
	}
	return ids, nil
}

// matchesNumber reports whether the text finds a case by its number, code or id, which are public.
func (l *lister) matchesNumber(c *Case) bool {
	text := strings.TrimSpace(l.q.Text)
	if c.Watched != nil {
		code := i18n.Fold(text)
		return len(code) >= minIDLength && strings.HasSuffix(i18n.Fold(c.ID), code)
	}
	if id, err := parseCaseID(text); err == nil {
		return c.ID == id.String()
	}
	n, ok := store.ParseNumber(c.Number)
	return ok && n.EndsWith(l.search.NumberEnd)
}

// matchesText reports whether the text, if there is one, finds a case for this caller.
func (l *lister) matchesText(ctx context.Context, item *listItem) (bool, error) {
	if l.search == (store.SearchTerms{}) || l.matchesNumber(item.view) {
		return true, nil
	}
	if l.q.MayRead != nil {
		if may, err := l.q.MayRead(ctx, strings.TrimSuffix(item.log, watchedSuffix), item.id); err != nil || !may {
			return false, err
		}
	}
	if !item.needsTextCheck {
		return true, nil
	}
	id, err := parseCaseID(item.id)
	if err != nil {
		return false, err
	}
	private, err := l.store.Private(ctx, item.log, id)
	return slices.ContainsFunc(private, l.search.Matches), wrap(err)
}

// parseNumberEnd parses the end of a case number: "0001", "261201-0001" or all of it. It
// rejects a longer run of digits, which is the end of an id.
func parseNumberEnd(text string) (end store.Number, ok bool) {
	at := strings.LastIndexByte(text, '-') + 1
	n, err := strconv.ParseInt(text[at:], 10, 64)
	if err != nil || n < 1 || n > store.MaxPerSeries || len(text)-at > len("0001") {
		return end, false
	}
	return store.Number{Series: text[:at], Count: n}, true
}
