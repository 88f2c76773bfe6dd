package listing

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// minNameLength is the minimum number of letters or digits that a text needs in order to be searched as a name.
const minNameLength = 2

// collectByText looks up Query.Text or Query.Values in a district's search index and among its confidential cases, and
// adds the matching cases to the list being built. If there are few, it loads them at once. Otherwise they are read
// later, page by page.
//
// A search for personal data that has been erased finds nothing. collectByText does not check whether the caller may
// read the matching value; matchesText does that later.
func (b *builder) collectByText(ctx context.Context, district string) error {
	confidential, err := b.searchConfidential(ctx, district)
	if err != nil {
		return err
	}

	// A common name can match too many cases to load at once. All districts of the query share directBudget, the number
	// of cases that may still be loaded. Ask for one more to see whether the budget is exceeded.
	ids, err := b.searchIDs(ctx, district, b.directBudget+1)
	if err != nil {
		return err
	}
	if len(ids) > b.directBudget {
		// From now on, a single match in another district is enough to read that district page by page too.
		b.directBudget = 0
		exact, err := b.findExactMatches(ctx, district)
		if err != nil {
			return err
		}
		return b.collectBesides(ctx, district, append(confidential, exact...))
	}

	// Do not load all the matches for a page that shows only some. A query about the past has few current summaries,
	// and the summaries would find confidential cases by a number.
	if len(ids) > b.batchSize() && !b.IsPast && b.search.NumberEnd.Count == 0 {
		b.directBudget -= len(ids)
		return b.collectRanked(ctx, district, confidential)
	}

	ids, err = b.withoutConfidentialNumbers(ctx, district, ids)
	if err != nil {
		return err
	}
	ids, err = b.withKeyed(ctx, district, store.Distinct(append(ids, confidential...), len(ids)+len(confidential)))
	if err != nil {
		return err
	}
	ids, err = b.withRespelled(ctx, district, ids)
	if err != nil {
		return err
	}

	loadedBefore := len(b.loaded)
	if err := b.collectProjected(ctx, district, ids); err != nil {
		return err
	}
	// The cases that withKeyed added can exceed the budget, and a store accepts no negative limit.
	b.directBudget = max(0, b.directBudget-(len(b.loaded)-loadedBefore))
	return nil
}

// personalSearchValues returns the personal values of a case with their search index records. The read is not recorded
// in the access log, so the values may be compared with a search, but never shown.
func (b *builder) personalSearchValues(ctx context.Context, item *Item) ([]store.PrivateValue, error) {
	private, err := store.PrivateOf(ctx, b.Store, item.log, uuid.MustParse(item.id))
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if m := item.Case.Machine; m.Confidential {
		private = record.ConfidentialSearchValues(m, item.Case.File, private)
	}
	return slices.DeleteFunc(slices.Clone(private), record.IsFieldSearchValue), nil
}

// withRespelled appends to ids the cases of a district that have the name in Query.Text with an apostrophe or a hyphen
// for a space, or the other way round. It adds no duplicates.
func (b *builder) withRespelled(ctx context.Context, district string, ids []uuid.UUID) ([]uuid.UUID, error) {
	var found []uuid.UUID
	for _, spelling := range record.OtherSpellings(b.query.Text) {
		terms, _ := parseSearch(spelling)
		for _, prefix := range terms.Prefixes {
			if prefix == "" {
				continue
			}
			more, err := b.Store.Search(ctx, district, prefix, snapshot.PageSize)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			found = append(found, more...)
		}
	}

	isListed := setOf(ids)
	found = slices.DeleteFunc(store.Distinct(found, len(found)), func(id uuid.UUID) bool { return isListed[id] })
	for page := range slices.Chunk(found, snapshot.PageSize) {
		private, err := b.Store.Private(ctx, district, page)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for i, id := range page {
			if b.matchesAny(private[i]) {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// matchesAny reports whether Query.Text matches one of a case's indexed values, in any spelling. The slice values holds
// the search index records, and the personal values from which they were made.
func (b *builder) matchesAny(values []store.PrivateValue) bool {
	return slices.ContainsFunc(values, b.search.Matches) ||
		slices.ContainsFunc(record.SpacedSearchValues(values), b.spaced.Matches)
}

// searchConfidential returns the confidential cases of a district that match b.search and that the caller may see.
func (b *builder) searchConfidential(ctx context.Context, district string) ([]uuid.UUID, error) {
	if b.search == (store.SearchTerms{}) {
		return nil, nil
	}
	return b.rights.SearchConfidential(ctx, district, func(stored txn.StoredCase, values []store.PrivateValue) bool {
		isNumbered := b.fitsNumber(stored.Number) || b.matchesOrigin(stored.Case)
		return isNumbered || b.matchesAny(values)
	})
}

// withoutConfidentialNumbers removes from ids the confidential cases that were found by their number. A number such as
// "0001" can fit hundreds of them, and searchConfidential already returns the few that are worth loading.
func (b *builder) withoutConfidentialNumbers(
	ctx context.Context, district string, ids []uuid.UUID,
) ([]uuid.UUID, error) {
	if b.search.NumberEnd.Count == 0 || len(ids) == 0 {
		return ids, nil
	}
	rows, err := b.Node.Cases.Rows(ctx, store.Keys(district, ids))
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	var others []uuid.UUID
	for i, row := range rows {
		if !row.Number.IsConfidential() || !row.Number.EndsWith(b.search.NumberEnd) {
			others = append(others, ids[i])
		}
	}
	return others, nil
}

// withKeyed appends to ids the cases of a district that an ordinary search for Query.Text misses. It adds no
// duplicates. It finds a case in two situations:
//
//   - The text is the case's key, the identifier that a client chose when opening it.
//   - The text is the key or number of an earlier case of the same application, as after a transfer.
func (b *builder) withKeyed(ctx context.Context, district string, ids []uuid.UUID) ([]uuid.UUID, error) {
	key := strings.TrimSpace(b.query.Text)
	if !lookup.IsKey(key) {
		return ids, nil
	}

	ids, err := b.withContinued(ctx, district, key, ids)
	if err != nil {
		return nil, err
	}

	// A key is found by computing a case id from the key and a district. Try the districts that were merged into this
	// one too. A case there may have been voided, and replaced by a case here that inherited its key.
	logs, err := b.Districts.Logs(ctx, district)
	if err != nil {
		return nil, err
	}
	for _, log := range logs {
		first := store.Key{District: log, Case: lookup.KeyedID(log, key)}
		rows, err := b.Node.Cases.Rows(ctx, []store.Key{first})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if isMissing := rows[0].Seq == 0; isMissing { // no case has the id that the key gives in that district
			continue
		}

		holders, err := b.find.KeyHolders(ctx, first)
		if err != nil {
			return nil, err
		}
		// Skip the cases of other districts, because withKeyed is called for each district. Also skip the cases that
		// are already in ids.
		for _, holder := range holders {
			if holder.District == district && !slices.Contains(ids, holder.Case) {
				ids = append(ids, holder.Case)
			}
		}
	}
	return ids, nil
}

// withContinued extends a search to the later cases of an application. A transfer or a replacement creates a new case,
// but people still search by the original case's number or client-chosen key. withContinued appends the district's
// possible matches to ids, without duplicates.
func (b *builder) withContinued(ctx context.Context, district, text string, ids []uuid.UUID) ([]uuid.UUID, error) {
	wanted := []string{record.FirstKeySearchText(text)}
	if b.search.NumberEnd.Series != "" { // the text ends like a case number, such as "261201-0001"
		wanted = append(wanted, record.FirstNumberSearchText(lookup.ReceiptKey(text)))
	}

	for _, successor := range b.successors {
		if successor.District == district && !slices.Contains(ids, successor.Case) {
			ids = append(ids, successor.Case)
		}
	}
	for _, value := range wanted {
		more, err := b.Store.Search(ctx, district, value, snapshot.PageSize)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, id := range more {
			if !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// findSuccessors supports a search for the number of a case that has since been transferred to another district. It
// follows the transfers, and stores the later cases in b.successors, so that the search finds them too. The logs
// parameter lists the districts being searched.
//
// The search index alone is not enough, because it has only the number of an application's first case.
func (b *builder) findSuccessors(ctx context.Context, logs []string) (err error) {
	if b.office != "" {
		b.successors, err = b.find.Successors(ctx, strings.TrimSpace(b.query.Text), logs)
	}
	return err
}

// parseSearch converts the text of a search box into search terms. The text is tried both as the end of a case number
// and as a name. For a case number such as "H29.12-261201-0001", the second result is the office's code, "H29.12", in
// normalised form.
//
// The index matches only prefixes, but also stores each name with its words reversed. So "Văn An" gives two prefixes:
// "van an" finds names that start with these words, and "an van" finds names that end with them.
func parseSearch(text string) (terms store.SearchTerms, office string) {
	number := strings.TrimSpace(strings.ReplaceAll(i18n.Plain(text), "–", "-"))
	office, terms.NumberEnd = lookup.ParsePrintedNumber(number)

	words := record.SearchWords(text)
	if len(strings.Join(words, "")) < minNameLength {
		return terms, office
	}

	terms.Prefixes[0] = strings.Join(words, " ")
	if len(words) > 1 {
		slices.Reverse(words)
		terms.Prefixes[1] = strings.Join(words, " ")
	}
	return terms, office
}

// searchIDs returns the ids of a district's cases that match b.search, up to the given limit. If Query.Text is itself a
// case id, searchIDs returns that id without checking that the case exists. It does not check the caller's permissions;
// matchesText does that later.
func (b *builder) searchIDs(ctx context.Context, district string, limit int) (ids []uuid.UUID, err error) {
	if id, err := uuid.Parse(strings.TrimSpace(b.query.Text)); err == nil {
		return []uuid.UUID{id}, nil
	}

	if b.search.NumberEnd.Count > 0 { // the text can be read as the end of a number
		ids, err = b.Store.CasesByNumberEnd(ctx, district, b.search.NumberEnd, limit)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
	}

	for _, prefix := range b.search.Prefixes {
		// An empty prefix means that there is nothing to look up, as when the search text is too short to be a name.
		if prefix == "" || len(ids) == limit {
			continue
		}
		more, err := b.Store.Search(ctx, district, prefix, limit)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		ids = store.Distinct(append(ids, more...), limit)
	}
	return ids, nil
}

// matchesNumber reports whether Query.Text matches the number, the key or the id of c. These identifiers are not
// personal data, so the match needs no permission.
func (b *builder) matchesNumber(c *view.ListedCase) bool {
	text := strings.TrimSpace(b.query.Text)
	if c.Application.Key != "" && c.Application.Key == norm.NFC.String(text) {
		return true
	}
	if id, err := uuid.Parse(text); err == nil {
		return c.ID == id.String()
	}
	return b.fitsNumber(c.Number)
}

// matchesOrigin reports whether Query.Text is the number or key under which the case's application was first filed.
// This lets a search for an old number find the case that continues the application, for example after a transfer.
func (b *builder) matchesOrigin(file *casefile.Case) bool {
	origin := file.Origin
	isKey := origin.Key != "" && origin.Key == norm.NFC.String(strings.TrimSpace(b.query.Text))
	isSuccessor := slices.Contains(b.successors, record.CaseKey(file.District, file.ID))
	return isKey || isSuccessor || b.fitsNumber(origin.Number)
}

// fitsNumber reports whether Query.Text matches the given case number, either in full or by its end. For example,
// "0001" and "261201-0001" both fit "H29.12-261201-0001".
func (b *builder) fitsNumber(whole string) bool {
	number, ok := store.ParseNumber(whole)
	end := b.search.NumberEnd
	return ok && number.EndsWith(end) && lookup.FitsOffice(b.office, strings.TrimSuffix(number.Series, end.Series))
}

// matchesText reports whether a candidate for the list really matches Query.Text. A match on a personal value, such as
// the applicant's name, counts only if the caller may read that value. Otherwise a search would reveal the value. If
// the query has no text, every case matches.
func (b *builder) matchesText(ctx context.Context, item *Item) (bool, error) {
	// Identifiers, such as a case's number, key or id, are not personal data, so a match on one needs no permission. A
	// text that gives no search terms can only have matched an identifier.
	hasTerms := b.query.Text != "" && b.search != store.SearchTerms{}
	if !hasTerms || b.matchesNumber(item.View) || b.matchesOrigin(item.Case.File) {
		return true, nil
	}

	// Searchable fields are not personal data, so a match on one needs no permission.
	m := item.Case.Machine
	file := item.Case.File
	if b.matchesAny(record.FieldSearchValues(m, file.Data)) {
		return true, nil
	}

	mayRead, err := b.rights.MayRead(ctx, m, file)
	if err != nil {
		return false, err
	}
	if !mayRead {
		return false, nil
	}

	// The remaining possibility is a match on a personal value. Normally the search index has already shown that, so
	// avoid reading the personal data. Read it only if:
	//
	//   - the index may have matched an outdated field value (mayBeStale);
	//   - the case was not found through the index (needsTextCheck); or
	//   - the text is a case number with an office's code. The index ignores the code, so it may have found another
	//     office's case.
	hasSearchableField := slices.ContainsFunc(procedure.WithColumns(m.Fields), record.IsSearchable)
	mayBeStale := hasSearchableField || len(file.Former) > 0
	if !item.needsTextCheck && !mayBeStale && b.office == "" {
		return true, nil
	}

	// The current values of the searchable fields were compared above, so only a personal value can still count.
	personal, err := b.personalSearchValues(ctx, item)
	return b.matchesAny(personal), err
}

// matchesValues reports whether the case currently has every field value that Query.Values asks for.
func (b *builder) matchesValues(item *Item) bool {
	for name, value := range b.query.Values {
		if !hasSearchableValue(item.Case, name, value) {
			return false
		}
	}
	return true
}

// hasSearchableValue reports whether the named field of c, or a cell in the named column, currently has the given value.
// It returns false if the procedure does not declare the field searchable.
func hasSearchableValue(c *presenter.Case, name, value string) bool {
	return isDeclaredSearchable(c.Machine, name) && slices.ContainsFunc(c.File.Data, func(field journal.FieldValue) bool {
		isNamed := field.Value.Type != procedure.List && record.FilterName(field.Name) == name
		return isNamed && norm.NFC.String(field.Input().Text) == norm.NFC.String(value)
	})
}

// isDeclaredSearchable reports whether m has "search: true" on the field or column with the given [record.FilterName].
func isDeclaredSearchable(m *procedure.Machine, name string) bool {
	return slices.ContainsFunc(procedure.WithColumns(m.Fields), func(field procedure.Field) bool {
		return field.Search && record.FilterName(field.Name) == name
	})
}
