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

// leastOfName is how many letters of a name find anything.
const leastOfName = 2

// find gathers the cases of a district that are found by what a citizen has at hand: a
// number, of which the end suffices; the name of the applicant, or its beginning or end,
// without diacritics; an identity or telephone number where the procedure asks for one.
// Dossiers of official systems are found by their code and by whom lists name. Personal values are searched
// where they lie, beside the journal: what was erased is found no more, and who may not
// read a value does not learn it by trying.
func (l *lister) find(ctx context.Context, district string) error {
	watched, err := l.WatchedCases(ctx, district, time.Time{})
	if err != nil {
		return err
	}
	for i := range watched {
		if c := &watched[i]; l.isNumbered(c) || c.Watched.isOf(&l.sought) {
			l.add(*c)
		}
	}
	ids, err := l.lookup(ctx, district, l.few+1)
	if err != nil {
		return err
	}
	if len(ids) > l.few { // a common name
		l.few = 0
		return l.summarised(ctx, district)
	}
	for _, id := range ids {
		if err := l.reckon(ctx, store.Key{District: district, Case: id}); err != nil {
			return err
		}
	}
	before := len(l.read)
	err = l.these(ctx, district, ids)
	l.few -= len(l.read) - before
	return err
}

// soughtBy reads what people type: the end of a number, and words, which may be those of
// the beginning of a name or, from the last to the first, of its end.
func soughtBy(text string) (by store.SearchTerms) {
	by.NumberEnd, _ = ending(strings.TrimSpace(text))
	if words := record.SearchWords(text); len(strings.Join(words, "")) >= leastOfName {
		by.Prefixes[0] = strings.Join(words, " ")
		if slices.Reverse(words); len(words) > 1 {
			by.Prefixes[1] = strings.Join(words, " ")
		}
	}
	return by
}

// isOf reports whether the name of the applicant, or their telephone number, leads to the
// dossier, as it does to a case of ours.
func (w *Watched) isOf(by *store.SearchTerms) bool {
	last := &w.Seen[len(w.Seen)-1]
	return slices.ContainsFunc(slices.Concat(record.SearchValues("", last.Applicant), record.SearchValues("", last.Phone)), by.Matches)
}

// lookup finds the ids of cases in the log of a district, at most so many.
func (l *lister) lookup(ctx context.Context, district string, most int) (ids []uuid.UUID, err error) {
	if id, err := caseID(strings.TrimSpace(l.q.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}
	if l.sought.NumberEnd.Count > 0 {
		if ids, err = l.store.CasesByNumberEnd(ctx, district, l.sought.NumberEnd, most); err != nil {
			return nil, wrap(err)
		}
	}
	for _, text := range l.sought.Prefixes {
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

// isNumbered reports whether a case is found by what it is called, which everybody may know.
func (l *lister) isNumbered(c *Case) bool {
	text := strings.TrimSpace(l.q.Text)
	if c.Watched != nil {
		code := i18n.Fold(text)
		return len(code) >= leastOfID && strings.HasSuffix(i18n.Fold(c.ID), code)
	}
	if id, err := caseID(text); err == nil {
		return c.ID == id.String()
	}
	n, ok := store.ParseNumber(c.Number)
	return ok && n.EndsWith(l.sought.NumberEnd)
}

// finds reports whether the text, if there is one, finds a case for who asks.
func (l *lister) finds(ctx context.Context, x *entry) (bool, error) {
	if l.sought == (store.SearchTerms{}) || l.isNumbered(x.c) {
		return true, nil
	}
	if l.q.MayRead != nil {
		if may, err := l.q.MayRead(ctx, strings.TrimSuffix(x.log, besideLog), x.id); err != nil || !may {
			return false, err
		}
	}
	if !x.unsure {
		return true, nil
	}
	id, err := caseID(x.id)
	if err != nil {
		return false, err
	}
	beside, err := l.store.Private(ctx, x.log, id)
	return slices.ContainsFunc(beside, l.sought.Matches), wrap(err)
}

// ending reads the end of a number: "0001", "261201-0001" or the whole. More digits are the
// end of an id.
func ending(text string) (end store.Number, ok bool) {
	at := strings.LastIndexByte(text, '-') + 1
	n, err := strconv.ParseInt(text[at:], 10, 64)
	if err != nil || n < 1 || n > store.MaxPerSeries || len(text)-at > len("0001") {
		return end, false
	}
	return store.Number{Series: text[:at], Count: n}, true
}
