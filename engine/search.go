package engine

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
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
func (l *lister) collectByText(ctx context.Context, district string) error {
	err := l.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return l.matchesCode(d.Code()) || matchesExternal(&l.search, d) })
	if err != nil {
		return err
	}
	ids, err := l.searchIDs(ctx, district, l.directBudget+1)
	if err != nil {
		return err
	}
	if len(ids) > l.directBudget { // a common name
		l.directBudget = 0
		return l.collectFromSummaries(ctx, district)
	}
	if ids, err = l.withKeyed(ctx, district, ids); err != nil {
		return err
	}
	before := len(l.loaded)
	err = l.collectProjected(ctx, district, ids)
	l.directBudget -= len(l.loaded) - before
	return err
}

// withKeyed adds to the ids that a search found the cases of a district whose key is the text.
func (l *lister) withKeyed(ctx context.Context, district string, ids []uuid.UUID) ([]uuid.UUID, error) {
	text := strings.TrimSpace(l.q.Text)
	if !isKey(text) {
		return ids, nil
	}
	logs, err := l.districts.Logs(ctx, district) // a replacement may have taken the key of an earlier district's case
	if err != nil {
		return nil, err
	}
	for _, log := range logs {
		first := store.Key{District: log, Case: keyedID(log, text)}
		rows, err := l.node.Cases.Rows(ctx, []store.Key{first})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if rows[0].Seq == 0 {
			continue
		}
		holders, err := l.keyHolders(ctx, first, text)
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
	terms.NumberEnd, _ = parseNumberEnd(strings.TrimSpace(strings.ReplaceAll(i18n.Plain(text), "–", "-")))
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
func (l *lister) searchIDs(ctx context.Context, district string, limit int) (ids []uuid.UUID, err error) {
	if id, err := uuid.Parse(strings.TrimSpace(l.q.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}
	if l.search.NumberEnd.Count > 0 {
		if ids, err = l.store.CasesByNumberEnd(ctx, district, l.search.NumberEnd, limit); err != nil {
			return nil, errmap.Wrap(err)
		}
	}
	for _, text := range l.search.Prefixes {
		if text == "" || len(ids) == limit {
			continue
		}
		more, err := l.store.Search(ctx, district, text, limit)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		ids = store.Distinct(append(ids, more...), limit)
	}
	return ids, nil
}

// matchesNumber reports whether the text finds a case by its number, key, code or id, which are public.
func (l *lister) matchesNumber(c *view.ListedCase) bool {
	if c.External != nil {
		return l.matchesCode(c.ID)
	}
	text := strings.TrimSpace(l.q.Text)
	if c.Key != "" && c.Key == norm.NFC.String(text) {
		return true
	}
	if id, err := uuid.Parse(text); err == nil {
		return c.ID == id.String()
	}
	n, ok := store.ParseNumber(c.Number)
	return ok && n.EndsWith(l.search.NumberEnd)
}

// matchesCode reports whether the code of an external case ends with the text.
func (l *lister) matchesCode(code string) bool {
	end := i18n.Fold(strings.TrimSpace(l.q.Text))
	return len(end) >= minIDLength && strings.HasSuffix(i18n.Fold(code), end)
}

// matchesText reports whether the text, if there is one, finds a case for this caller.
func (l *lister) matchesText(ctx context.Context, item *listItem) (bool, error) {
	if l.q.Text == "" || l.search == (store.SearchTerms{}) || l.matchesNumber(item.view) {
		return true, nil
	}
	if item.externalCase != nil {
		return l.mayReadExternalCase(ctx, item.externalCase)
	}
	m, file := item.own.Machine, item.own.File
	if slices.ContainsFunc(record.FieldSearchValues(m, file.Data), l.search.Matches) {
		return true, nil
	}
	mayBeStale := len(file.Former) > 0 || slices.ContainsFunc(m.Fields, func(f procedure.Field) bool { return f.Search })
	if may, err := l.MayRead(ctx, m, file); err != nil || !may || !item.needsTextCheck && !mayBeStale {
		return may, err
	}
	private, err := l.store.Private(ctx, item.log, uuid.MustParse(item.id))
	return slices.ContainsFunc(slices.DeleteFunc(private, record.IsFieldSearchValue), l.search.Matches), errmap.Wrap(err)
}

// checkSearchable returns an ErrInvalid unless a version of a procedure, or for "" of any, makes a field searchable.
func (c *call) checkSearchable(ctx context.Context, procedure, field string) error {
	candidates, err := c.node.Machines.Mentioning(ctx, "search", field, procedure) // compiling a whole catalogue takes seconds
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, identity := range slices.Backward(candidates) {
		m, err := c.node.Machines.Get(ctx, identity)
		if err != nil {
			return errmap.Wrap(err)
		}
		if f := m.Field(field); f != nil && f.Search && (procedure == "" || m.Name == procedure) {
			return nil
		}
	}
	return &Error{
		Kind: ErrInvalid, Message: i18n.T("cases cannot be found by the field «%s»", field),
		Hint: i18n.T("name a field that the procedure declares with search: true"),
	}
}

// matchesValues reports whether a case has all of Query.Values now.
func (l *lister) matchesValues(item *listItem) bool {
	for name, value := range l.q.Values {
		if item.own == nil || !slices.ContainsFunc(item.own.File.Data, func(d casefile.Datum) bool {
			f := item.own.Machine.Field(d.Name)
			return d.Name == name && f != nil && f.Search && norm.NFC.String(d.Input().Text) == norm.NFC.String(value)
		}) {
			return false
		}
	}
	return true
}
