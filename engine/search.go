package engine

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// minNameLength is how many letters of a name find anything.
const minNameLength = 2

// collectByText gathers the cases of a district that are found by what a citizen has at hand: a
// number, of which the end suffices; the name of the applicant, or its beginning or end,
// without diacritics; an identity or telephone number where the procedure asks for one.
// Dossiers of official systems are found by their code and by whom lists name. Personal values are searched
// where they lie, beside the journal: what was erased is found no more, and who may not
// read a value does not learn it by trying.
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

// parseSearch reads what people type: the end of a number, and words, which may be those of
// the beginning of a name or, from the last to the first, of its end.
func parseSearch(text string) (by store.SearchTerms) {
	by.NumberEnd, _ = parseNumberEnd(strings.TrimSpace(text))
	if words := record.SearchWords(text); len(strings.Join(words, "")) >= minNameLength {
		by.Prefixes[0] = strings.Join(words, " ")
		if slices.Reverse(words); len(words) > 1 {
			by.Prefixes[1] = strings.Join(words, " ")
		}
	}
	return by
}

// matches reports whether the name of the applicant, or their telephone number, leads to the
// dossier, as it does to a case of ours.
func (w *Watched) matches(by *store.SearchTerms) bool {
	last := &w.Seen[len(w.Seen)-1]
	return slices.ContainsFunc(slices.Concat(record.SearchValues("", last.Applicant), record.SearchValues("", last.Phone)), by.Matches)
}

// searchIDs finds the ids of cases in the log of a district, at most so many.
func (l *lister) searchIDs(ctx context.Context, district string, most int) (ids []uuid.UUID, err error) {
	if id, err := parseCaseID(strings.TrimSpace(l.q.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}
	if l.search.NumberEnd.Count > 0 {
		if ids, err = l.store.CasesByNumberEnd(ctx, district, l.search.NumberEnd, most); err != nil {
			return nil, wrap(err)
		}
	}
	for _, text := range l.search.Prefixes {
		if text == "" || len(ids) == most {
			continue
		}
		more, err := l.store.Search(ctx, district, text, most)
		if err != nil {
			return nil, wrap(err)
		}
		ids = store.Distinct(append(ids, more...), most)
	}
	return ids, nil
}

// matchesNumber reports whether a case is found by what it is called, which everybody may know.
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

// matchesText reports whether the text, if there is one, finds a case for who asks.
func (l *lister) matchesText(ctx context.Context, x *listItem) (bool, error) {
	if l.search == (store.SearchTerms{}) || l.matchesNumber(x.view) {
		return true, nil
	}
	if l.q.MayRead != nil {
		if may, err := l.q.MayRead(ctx, strings.TrimSuffix(x.log, watchedSuffix), x.id); err != nil || !may {
			return false, err
		}
	}
	if !x.needsTextCheck {
		return true, nil
	}
	id, err := parseCaseID(x.id)
	if err != nil {
		return false, err
	}
	beside, err := l.store.Private(ctx, x.log, id)
	return slices.ContainsFunc(beside, l.search.Matches), wrap(err)
}

// parseNumberEnd reads the end of a number: "0001", "261201-0001" or the whole. More digits are the
// end of an id.
func parseNumberEnd(text string) (end store.Number, ok bool) {
	at := strings.LastIndexByte(text, '-') + 1
	n, err := strconv.ParseInt(text[at:], 10, 64)
	if err != nil || n < 1 || n > store.MaxPerSeries || len(text)-at > len("0001") {
		return end, false
	}
	return store.Number{Series: text[:at], Count: n}, true
}
