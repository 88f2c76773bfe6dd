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
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// MayBeNumber reports whether text contains a date as every case number does, such as "261201-" or "261201M-". A key
// such as "PP-1234567" does not, and so need not be looked up as a number.
func MayBeNumber(text string) bool { return numberDate.MatchString(text) }

var numberDate = regexp.MustCompile(`\d{6}[mM]?-`)

// casesByNumber returns the cases with the given full number, such as "H29.12-261201-0001". logs supplies the districts
// to search. The number is tried as typed, then in upper case, and then in lower case, until a case is found.
func (f *Finder) casesByNumber(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	if !MayBeNumber(ref) {
		return nil, nil
	}

	lowerRef := strings.ToLower(ref)
	beginsRef := func(officeCode string) bool { return strings.HasPrefix(lowerRef, strings.ToLower(officeCode)+"-") }
	// List the districts at most once, and only if ref parses as a case number.
	logsOfOffice := sync.OnceValues(f.ForLookup().Districts.LogsWithCode(ctx, logs, beginsRef))

	// A number begins with the office's code, usually in upper case, or else with the district's id, in lower case.
	// People may capitalise it differently, but the store compares exactly.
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

// seriesMarks is used to restore the capital letters of a case number that has been converted to lower case. It matches
// the parts that contain "r" (the number was assigned after a restore from backup) or "m" (the case is confidential).
var seriesMarks = regexp.MustCompile(`-r\d{6}m?-\d{4}|\d{6}m-\d{4}|\.r\d{6}\.`)

// lowerNumber converts a typed case number to the lower-case form in which it may be stored. If a district has no
// office code, its numbers begin with its id, in lower case. Letters that mark a special series of numbers stay in
// upper case, so "EAST-261201m-0001" becomes "east-261201M-0001".
func lowerNumber(ref string) string {
	return seriesMarks.ReplaceAllStringFunc(strings.ToLower(ref), strings.ToUpper)
}

// childrenByNumber looks up a child case by its full number. The logs function lists the districts in which the child
// may be.
//
// A child's number is derived from its parent's, so the ordinary lookup finds the parent first. That fails if the
// parent is in a district that is unreachable, or that the caller may not see. childrenByNumber is the fallback for
// that situation.
func (f *Finder) childrenByNumber(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	number, _ := store.ParseNumber(ref)
	if !isChildNumber(number) {
		return nil, nil
	}

	// Look for the parent in every district. Keep a child only if it is in a requested district that the caller may
	// see.
	allLogs := func() ([]string, error) {
		all, err := f.AnsweringLogs(ctx)
		return districtconfig.NamesOf(all), err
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

	// If a district is unreachable, the parent may be there, so scan the open cases instead. This does not find a child
	// that has ended.
	if allAnswer := f.UnlessMissing() == nil; allAnswer {
		return nil, nil
	}
	return f.scanOpenCases(ctx, number, visible)
}

// scanOpenCases returns the open cases with the given number in the districts listed in logs. It is slow, because it
// reads the row of every open case.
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

// casesNumbered searches the given districts for cases with the given number. There can be several, because districts
// may share the office code that is part of each case number. A child case is found if its parent is in one of these
// districts, even if the child is not.
func (f *Finder) casesNumbered(ctx context.Context, number store.Number, logs []string) ([]store.Key, error) {
	// The store indexes only the numbers that it has assigned. A child's number is derived from its parent's, so find
	// the parent first.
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

// childEnd matches the suffix that a child case adds to its parent's number, such as ".2", or ".R482913.2" after a
// restore from backup.
var childEnd = regexp.MustCompile(`(?i)(\.r\d{6})?\.\d+$`)

func isChildNumber(n store.Number) bool {
	_, _, isChild := n.Parent()
	return isChild
}

// childrenNumbered finds child cases by number. A child's number is its parent's number plus a suffix, such as ".2" for
// the second child. The result has the child with the given suffix, if any, of each parent. The suffix must match the
// pattern childEnd.
//
// A restore from backup can lose a child, and a new child then takes its position. To keep the numbers distinct, the
// new child's suffix includes a mark, such as "R482913" in ".R482913.2". A child is omitted if its mark is known to
// differ from the requested one.
func (f *Finder) childrenNumbered(ctx context.Context, parents []store.Key, suffix string) ([]store.Key, error) {
	digitsAt := strings.LastIndexByte(suffix, '.') + 1
	nth, _ := strconv.Atoi(suffix[digitsAt:]) // an overflow fails the check of its range below

	var found []store.Key
	for _, parent := range parents {
		stored, err := f.ForLookup().LoadCase(ctx, parent)
		// A damaged parent must not make its children impossible to find. If the child is not found, report the damage,
		// because an unreadable entry may have requested that child.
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
		if child.IsDeclined() { // a declined request uses up a number, but never becomes a case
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

// childOfDamaged looks for a child case when the parent's journal is damaged. The child's number is the parent's number
// plus suffix, such as ".2". childOfDamaged tries each child that the parent's readable entries mention.
//
// It returns no error, because childrenNumbered reports the parent's damage if no child is found.
func (f *Finder) childOfDamaged(ctx context.Context, parent store.Key, suffix string) (child store.Key, isFound bool) {
	source := f.ForLookup()
	stored, err := source.Store.Load(ctx, []store.Key{parent})
	if err != nil {
		return store.Key{}, false
	}
	wanted := stored[0].Number.String() + strings.ToUpper(suffix)

	for _, rec := range stored[0].Journal {
		// Ignore the error, because any result is checked against the child's own number.
		entry, _ := record.DecodeEntry(rec)
		for _, request := range entry.ChildRequests {
			// The entry lists the children that it asked to open. Skip a child whose id is damaged, or that cannot be
			// read, because another may be the wanted one.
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

// rowOfChild reads the stored row of a child case. The child may be in another district, so the read fails if that
// district is unreachable.
func (f *Finder) rowOfChild(ctx context.Context, child store.Key) (store.Row, error) {
	source := f.ForLookup()
	readChild := func(ctx context.Context, _ []string) (store.Row, error) {
		return store.Case(ctx, source.Store, child.District, child.Case)
	}
	return directory.Ask(ctx, source.Node.Directory, child.District, readChild)
}

// mayHaveSeries reports whether a child case's number may have the given series, which is everything before its final
// digits. It returns true if the child cannot be read.
//
// The second child of case N is normally numbered "N.2". After a restore from backup it may be "N.R482913.2" instead,
// and mayHaveSeries tells the two apart. If the parent's district was never restored, it returns true without reading
// the child, whose district may be slow to respond.
func (f *Finder) mayHaveSeries(ctx context.Context, parentDistrict string, child store.Key, series string) bool {
	source := f.ForLookup()
	if configLog, err := source.Node.ConfigLogs.Get(ctx, parentDistrict); err == nil {
		if neverRestored := len(configLog.Epochs()) == 0; neverRestored {
			return true
		}
	}

	row, err := f.rowOfChild(ctx, child)
	if err != nil {
		return true
	}
	return row.Number.Series == series
}

// MinIDLength is the minimum length of an abbreviated case id or case number.
const MinIDLength = 4

// casesByAbbreviation looks up ref as the end of a case number, such as "0001". It finds nothing unless the caller may
// abbreviate numbers.
//
// A person may always abbreviate. A program may do so only with an officer's token, and only in a district where no
// client has used keys. Otherwise a program's mistyped key could match the end of somebody else's case number.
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

// casesByNumberEnd returns cases whose number ends with ref, such as "0001" or "261201-0001", in the listed districts
// that the caller may see. It does not return every match. It stops in each district once it has enough to report that
// ref is ambiguous, and to suggest some cases.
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
		ids, err := f.rights.SearchPastHidden(ctx, log, namematch.MaxSuggestions+1, search)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			found = append(found, store.Key{District: log, Case: id})
		}
	}
	return found, nil
}

// ParseNumberEnd parses a case number or its end, such as "0001", "261201-0001" or "H29.12-261201-0001". It returns
// false unless the part after the last hyphen is a positive number of at most four digits. Longer runs of digits are
// rejected because they are assumed to be the end of a case id.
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
