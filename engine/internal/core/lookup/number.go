package lookup

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// casesByNumber finds the cases whose whole number is ref: as it was typed, in upper case, or as lowerNumber spells it.
// The first spelling that finds a case wins.
func (f *Finder) casesByNumber(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	lowerRef := strings.ToLower(ref)
	beginsRef := func(officeCode string) bool { return strings.HasPrefix(lowerRef, strings.ToLower(officeCode)+"-") }
	// The logs are listed at most once, and only if a spelling is a number.
	logsOfOffice := sync.OnceValues(f.ForLookup().Districts.LogsWithCode(ctx, logs, beginsRef))

	// A number has the office's code, usually in upper case, or else the district's id, in lower case. People type both
	// in either case, and the store compares exactly.
	spellings := slices.Compact([]string{ref, strings.ToUpper(ref), lowerNumber(ref)})
	for _, spelling := range spellings {
		number, ok := store.ParseNumber(spelling)
		if !ok {
			continue
		}
		names, err := logsOfOffice()
		if err != nil {
			return nil, err
		}

		found, err := f.casesNumbered(ctx, number, names)
		if err != nil {
			return nil, err
		}
		if len(found) > 0 {
			return found, nil
		}
	}
	return nil, nil
}

// seriesMarks matches the marks of an epoch and of a confidential case, in a case number in lower case.
var seriesMarks = regexp.MustCompile(`-r\d{6}m?-\d{4}|\d{6}m-\d{4}|\.r\d{6}\.`)

// lowerNumber writes a case number as a district without an office code has it.
func lowerNumber(ref string) string {
	return seriesMarks.ReplaceAllStringFunc(strings.ToLower(ref), strings.ToUpper)
}

// childrenByNumber finds a child case whose parent is outside the logs, in a district that the caller may not see, or
// in one that does not answer.
func (f *Finder) childrenByNumber(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	number, _ := store.ParseNumber(ref)
	if !isChildNumber(number) {
		return nil, nil
	}

	// Look for the parent in every district, but keep only the children in logs that the caller may see.
	allLogs := func() ([]string, error) {
		all, err := f.AnsweringLogs(ctx)
		return districts.NamesOf(all), err
	}
	found, err := f.casesByNumber(ctx, ref, allLogs)
	if err != nil {
		return nil, err
	}
	visible, err := f.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}
	found = slices.DeleteFunc(found, func(child store.Key) bool { return !slices.Contains(visible, child.District) })
	if len(found) > 0 {
		return found, nil
	}

	// A child is normally found through its parent. If the parent's district may be one that does not answer, scan the
	// open cases instead. A child that has ended is not found that way.
	if allAnswer := f.UnlessMissing() == nil; allAnswer {
		return nil, nil
	}
	return f.scanOpenCases(ctx, number, visible)
}

// scanOpenCases returns the open cases of some logs that have a number. It reads the row of every open case.
func (f *Finder) scanOpenCases(ctx context.Context, number store.Number, logs []string) ([]store.Key, error) {
	var found []store.Key
	for _, log := range logs {
		for row, err := range store.All(ctx, f.ForLookup().Store, store.Query{District: log, Status: store.Open}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if row.Number == number {
				found = append(found, store.Key{District: log, Case: row.Case})
			}
		}
	}
	return found, nil
}

// casesNumbered returns the cases with a number. Districts that share an office code may each
// have one. A child case is found through its parent, and may be in another log.
func (f *Finder) casesNumbered(ctx context.Context, number store.Number, logs []string) ([]store.Key, error) {
	// The store finds only the numbers that it has assigned, and that of a child is derived from its parent's.
	if parentNumber, _, isChild := number.Parent(); isChild {
		parents, err := f.casesNumbered(ctx, parentNumber, logs)
		if err != nil {
			return nil, err
		}
		return f.childrenNumbered(ctx, parents, childEnd.FindString(number.String()))
	}

	var found []store.Key
	for _, log := range logs {
		id, err := f.ForLookup().Store.CaseByNumber(ctx, log, number)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		found = append(found, store.Key{District: log, Case: id})
	}
	return found, nil
}

// childEnd matches what the number of a child adds to that of its parent.
var childEnd = regexp.MustCompile(`(?i)(\.r\d{6})?\.\d+$`)

func isChildNumber(n store.Number) bool {
	_, _, isChild := n.Parent()
	return isChild
}

// childrenNumbered returns the child of each parent whose number ends in suffix, a match of childEnd. After a restore
// another child may have the index of a lost one, so a child that is known to be in another series is left out.
func (f *Finder) childrenNumbered(ctx context.Context, parents []store.Key, suffix string) ([]store.Key, error) {
	digitsAt := strings.LastIndexByte(suffix, '.') + 1
	nth, _ := strconv.Atoi(suffix[digitsAt:]) // an overflow fails the check of its range below

	var found []store.Key
	for _, parent := range parents {
		stored, err := f.ForLookup().LoadCase(ctx, parent)
		// Damage to a parent must not put its children out of reach. If the child is not found, the damage is reported,
		// because an unreadable entry may have requested it.
		if errors.Is(err, errs.ErrCorrupt) {
			if key, isFound := f.childOfDamaged(ctx, parent, suffix); isFound {
				found = append(found, key)
				continue
			}
		}
		if err != nil {
			return nil, err
		}
		if nth < 1 || nth > len(stored.Children) { // this parent has no such child, but another may
			continue
		}

		child := stored.Children[nth-1]
		if child.IsDeclined { // it has used up a number, but never became a case
			continue
		}
		key := record.CaseKey(child.District, child.ID)
		series := stored.Number + strings.ToUpper(suffix[:digitsAt])
		if f.mayHaveSeries(ctx, parent.District, key, series) {
			found = append(found, key)
		}
	}
	return found, nil
}

// childOfDamaged finds the child of a damaged case whose number ends in suffix, among those that its readable entries
// request. It reports no error, because its caller has that of the damaged case.
func (f *Finder) childOfDamaged(ctx context.Context, parent store.Key, suffix string) (child store.Key, isFound bool) {
	source := f.ForLookup()
	stored, err := source.Store.Load(ctx, []store.Key{parent})
	if err != nil {
		return store.Key{}, false
	}
	wanted := stored[0].Number.String() + strings.ToUpper(suffix)

	for _, rec := range stored[0].Journal {
		entry, _ := record.DecodeEntry(rec) // whatever it yields is checked against the child's own number
		for _, request := range entry.ChildRequests {
			// A request may have a damaged id, or its child may be missing or unreadable. A later request may still
			// lead to the wanted child, so neither error ends the search.
			key, err := record.RelativeKey(parent, request.District, request.ID)
			if err != nil {
				continue
			}
			row, err := f.rowOfChild(ctx, key)
			if err != nil {
				continue
			}
			if row.Number.String() == wanted {
				return key, true
			}
		}
	}
	return store.Key{}, false
}

// rowOfChild reads the row of a child case, whose district may not answer.
func (f *Finder) rowOfChild(ctx context.Context, child store.Key) (store.Row, error) {
	source := f.ForLookup()
	readChild := func(ctx context.Context, _ []string) (store.Row, error) {
		return store.Case(ctx, source.Store, child.District, child.Case)
	}
	return directory.Ask(ctx, source.Node.Directory, child.District, readChild)
}

// mayHaveSeries reports whether a child's number is in a series, or cannot be read. The child is read only if its
// parent's district may have had an epoch, because its own district may be slow to answer.
func (f *Finder) mayHaveSeries(ctx context.Context, parentDistrict string, child store.Key, series string) bool {
	source := f.ForLookup()
	if reg, err := source.Node.ConfigLogs.Get(ctx, parentDistrict); err == nil {
		if neverRestored := len(reg.Epochs()) == 0; neverRestored {
			return true
		}
	}

	row, err := f.rowOfChild(ctx, child)
	if err != nil {
		return true
	}
	return row.Number.Series == series
}

// MinIDLength is the fewest characters with which a part of a case's id or number is searched.
const MinIDLength = 4

// casesByAbbreviation is casesByNumberEnd for those who may shorten a number: people, and an officer's token in a
// district without keys. A program's key that no case has must not lead to somebody else's case.
func (f *Finder) casesByAbbreviation(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	if f.isTyped() {
		return f.casesByNumberEnd(ctx, ref, logs)
	}

	isOfficersToken := f.Who.Channel == auth.WithToken && f.Who.Service == nil
	if !isOfficersToken {
		return nil, nil
	}
	usesKeys, err := f.usesKeys(ctx, cmp.Or(f.Within, f.Who.District))
	if err != nil {
		return nil, err
	}
	if usesKeys {
		return nil, nil
	}

	return f.casesByNumberEnd(ctx, ref, logs)
}

// casesByNumberEnd finds cases whose number ends with ref. It takes from each log at most one more than an error can
// suggest, which is enough to show that there are others.
func (f *Finder) casesByNumberEnd(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	if suffix := childEnd.FindString(ref); suffix != "" { // a child, as in "0001.2"
		parents, err := f.casesByNumberEnd(ctx, strings.TrimSuffix(ref, suffix), logs)
		if err != nil {
			return nil, err
		}
		return f.childrenNumbered(ctx, parents, suffix)
	}

	end, ok := ParseNumberEnd(ref)
	if !ok || len(ref) < MinIDLength { // a shorter text, such as "1", would too easily name a case by accident
		return nil, nil
	}
	names, err := f.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}

	var found []store.Key
	for _, log := range names {
		search := func(limit int) ([]uuid.UUID, error) { return f.Store.CasesByNumberEnd(ctx, log, end, limit) }
		ids, err := f.rights.SearchPastHidden(ctx, log, match.MaxSuggestions+1, search)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			found = append(found, store.Key{District: log, Case: id})
		}
	}
	return found, nil
}

// ParseNumberEnd parses the end of a case number: "0001", "261201-0001" or all of it. It
// rejects a longer run of digits, which is the end of an id.
func ParseNumberEnd(text string) (end store.Number, ok bool) {
	digitsAt := strings.LastIndexByte(text, '-') + 1
	digits := text[digitsAt:]
	count, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return store.Number{}, false
	}
	if count < 1 || count > store.MaxPerSeries || len(digits) > len("0001") {
		return store.Number{}, false
	}

	series := seriesMarks.ReplaceAllStringFunc(text, strings.ToUpper)[:digitsAt]
	return store.Number{Series: series, Count: count}, true
}
