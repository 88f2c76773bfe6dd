package listing

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// minNameLength is the fewest letters with which a name is searched.
const minNameLength = 2

// collectByText collects the cases of a district that Query.Text or Query.Values finds. External cases are found by their code and by
// the applicant in their lists.
//
// Personal values are searched where they are stored, outside the journal. So an erased
// value finds nothing, and a caller who may not read a value cannot learn it by trying.
func (b *builder) collectByText(ctx context.Context, district string) error {
	err := b.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return b.matchesCode(d.Code()) || matchesExternal(&b.search, d) })
	if err != nil {
		return err
	}
	ids, err := b.searchIDs(ctx, district, b.directBudget+1)
	if err != nil {
		return err
	}
	if len(ids) > b.directBudget { // a common name
		b.directBudget = 0
		return b.collectFromSummaries(ctx, district)
	}
	if ids, err = b.withKeyed(ctx, district, ids); err != nil {
		return err
	}
	before := len(b.loaded)
	err = b.collectProjected(ctx, district, ids)
	b.directBudget -= len(b.loaded) - before
	return err
}

// withKeyed adds to the ids that a search found the cases of a district whose key is the text.
func (b *builder) withKeyed(ctx context.Context, district string, ids []uuid.UUID) ([]uuid.UUID, error) {
	text := strings.TrimSpace(b.q.Text)
	if !lookup.IsKey(text) {
		return ids, nil
	}
	logs, err := b.Districts.Logs(ctx, district) // a replacement may have taken the key of an earlier district's case
	if err != nil {
		return nil, err
	}
	for _, log := range logs {
		first := store.Key{District: log, Case: lookup.KeyedID(log, text)}
		rows, err := b.Node.Cases.Rows(ctx, []store.Key{first})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if rows[0].Seq == 0 {
			continue
		}
		holders, err := b.find.KeyHolders(ctx, first, text)
		if err != nil {
			return nil, err
		}
		for _, k := range holders {
			if k.District == district && !slices.Contains(ids, k.Case) {
				ids = append(ids, k.Case)
			}
		}
	}
	return ids, nil
}

// parseSearch parses a search text as the end of a number, and as words of a name. The
// words are searched in both orders, to match the name's beginning or its end.
func parseSearch(text string) (terms store.SearchTerms) {
	terms.NumberEnd, _ = lookup.ParseNumberEnd(strings.TrimSpace(strings.ReplaceAll(i18n.Plain(text), "–", "-")))
	if words := record.SearchWords(text); len(strings.Join(words, "")) >= minNameLength {
		terms.Prefixes[0] = strings.Join(words, " ")
		if slices.Reverse(words); len(words) > 1 {
			terms.Prefixes[1] = strings.Join(words, " ")
		}
	}
	return terms
}

// matchesExternal reports whether a search finds an external case by its applicant's name or telephone number, as it
// would find one of our cases.
func matchesExternal(terms *store.SearchTerms, d *presenter.ExternalCase) bool {
	last := d.Last()
	return slices.ContainsFunc(slices.Concat(record.SearchValues("", last.Applicant), record.SearchValues("", last.Phone)), terms.Matches)
}

// searchIDs returns at most limit cases in a district's log that the text finds.
func (b *builder) searchIDs(ctx context.Context, district string, limit int) (ids []uuid.UUID, err error) {
	if id, err := uuid.Parse(strings.TrimSpace(b.q.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}
	if b.search.NumberEnd.Count > 0 {
		if ids, err = b.Store.CasesByNumberEnd(ctx, district, b.search.NumberEnd, limit); err != nil {
			return nil, errmap.Wrap(err)
		}
	}
	for _, text := range b.search.Prefixes {
		if text == "" || len(ids) == limit {
			continue
		}
		more, err := b.Store.Search(ctx, district, text, limit)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		ids = store.Distinct(append(ids, more...), limit)
	}
	return ids, nil
}

// matchesNumber reports whether the text finds a case by its number, key, code or id, which are public.
func (b *builder) matchesNumber(c *view.ListedCase) bool {
	if c.External != nil {
		return b.matchesCode(c.ID)
	}
	text := strings.TrimSpace(b.q.Text)
	if c.Key != "" && c.Key == norm.NFC.String(text) {
		return true
	}
	if id, err := uuid.Parse(text); err == nil {
		return c.ID == id.String()
	}
	n, ok := store.ParseNumber(c.Number)
	return ok && n.EndsWith(b.search.NumberEnd)
}

// matchesCode reports whether the code of an external case ends with the text.
func (b *builder) matchesCode(code string) bool {
	end := i18n.Fold(strings.TrimSpace(b.q.Text))
	return len(end) >= lookup.MinIDLength && strings.HasSuffix(i18n.Fold(code), end)
}

// matchesText reports whether the text, if there is one, finds a case for this caller.
func (b *builder) matchesText(ctx context.Context, item *Item) (bool, error) {
	if b.q.Text == "" || b.search == (store.SearchTerms{}) || b.matchesNumber(item.View) {
		return true, nil
	}
	if item.External != nil {
		return b.rights.MayReadExternalCase(ctx, item.External)
	}
	m, file := item.Own.Machine, item.Own.File
	if slices.ContainsFunc(record.FieldSearchValues(m, file.Data), b.search.Matches) {
		return true, nil
	}
	mayBeStale := len(file.Former) > 0 || slices.ContainsFunc(m.Fields, func(f procedure.Field) bool { return f.Search })
	if may, err := b.rights.MayRead(ctx, m, file); err != nil || !may || !item.needsTextCheck && !mayBeStale {
		return may, err
	}
	private, err := b.Store.Private(ctx, item.log, uuid.MustParse(item.id))
	return slices.ContainsFunc(slices.DeleteFunc(private, record.IsFieldSearchValue), b.search.Matches), errmap.Wrap(err)
}

// matchesValues reports whether a case has all of Query.Values now.
func (b *builder) matchesValues(item *Item) bool {
	for name, value := range b.q.Values {
		if item.Own == nil || !slices.ContainsFunc(item.Own.File.Data, func(d casefile.Datum) bool {
			f := item.Own.Machine.Field(d.Name)
			return d.Name == name && f != nil && f.Search && norm.NFC.String(d.Input().Text) == norm.NFC.String(value)
		}) {
			return false
		}
	}
	return true
}
