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
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

func (f *Finder) casesByNumber(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	lower := strings.ToLower(ref)
	logs = sync.OnceValues(f.ForLookup().Districts.LogsWithCode(ctx, logs, func(code string) bool { return strings.HasPrefix(lower, strings.ToLower(code)+"-") }))
	for _, text := range slices.Compact([]string{ref, strings.ToUpper(ref), lowerNumber(ref)}) {
		n, ok := store.ParseNumber(text)
		if !ok {
			continue
		}
		names, err := logs()
		if err != nil {
			return nil, err
		}
		found, err = f.casesNumbered(ctx, n, names)
		if err != nil || len(found) > 0 {
			return found, err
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

// childrenByNumber finds a child case whose parent is outside the logs, in a district that the caller may not see, or in
// one that does not answer.
func (f *Finder) childrenByNumber(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	n, _ := store.ParseNumber(ref)
	if _, _, isChild := n.Parent(); !isChild {
		return nil, nil
	}
	found, err = f.casesByNumber(ctx, ref, func() ([]string, error) {
		all, err := f.AnsweringLogs(ctx)
		return districts.NamesOf(all), err
	})
	if err != nil {
		return nil, err
	}
	names, err := f.visibleLogs(ctx, logs)
	found = slices.DeleteFunc(found, func(child Found) bool { return !slices.Contains(names, child.District) })
	if err != nil || len(found) > 0 || f.UnlessMissing() == nil {
		return found, err
	}
	for _, log := range names {
		for row, err := range store.All(ctx, f.ForLookup().Store, store.Query{District: log, Status: store.Open}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if row.Number == n {
				found = append(found, Found{Key: store.Key{District: log, Case: row.Case}})
			}
		}
	}
	return found, err
}

// casesNumbered returns the cases with a number. Districts that share an office code may each
// have one. A child case is found through its parent, and may be in another log.
func (f *Finder) casesNumbered(ctx context.Context, n store.Number, logs []string) (found []Found, err error) {
	parentNumber, _, isChild := n.Parent()
	if !isChild {
		for _, log := range logs {
			id, err := f.ForLookup().Store.CaseByNumber(ctx, log, n)
			if err == nil {
				found = append(found, Found{Key: store.Key{District: log, Case: id}})
			} else if !errors.Is(err, store.ErrNotFound) {
				return nil, errmap.Wrap(err)
			}
		}
		return found, nil
	}
	parents, err := f.casesNumbered(ctx, parentNumber, logs)
	if err != nil {
		return nil, err
	}
	return f.childrenNumbered(ctx, parents, childEnd.FindString(n.String()))
}

// childEnd matches what the number of a child adds to that of its parent.
var childEnd = regexp.MustCompile(`(?i)(\.r\d{6})?\.\d+$`)

func isChildNumber(n store.Number) bool {
	_, _, isChild := n.Parent()
	return isChild
}

// childrenNumbered returns the child of each parent whose number ends in a match of childEnd. The number of a child that
// a restore has lost does not find the one that has its index now.
func (f *Finder) childrenNumbered(ctx context.Context, parents []Found, end string) (found []Found, err error) {
	dot := strings.LastIndexByte(end, '.')
	nth, _ := strconv.Atoi(end[dot+1:])
	for _, p := range parents {
		parent, err := f.ForLookup().LoadCase(ctx, p.Key)
		if err != nil {
			return nil, err
		}
		if nth >= 1 && nth <= len(parent.Children) {
			child := parent.Children[nth-1]
			key := record.CaseKey(child.District, child.ID)
			if f.mayHaveSeries(ctx, p.District, key, parent.Number+strings.ToUpper(end[:dot+1])) {
				found = append(found, Found{Key: key})
			}
		}
	}
	return found, err
}

// mayHaveSeries reports whether a child's number is in a series, or cannot be read. The child is read only if its parent's
// district has had an epoch, because its own district may be slow to answer.
func (f *Finder) mayHaveSeries(ctx context.Context, parentDistrict string, child store.Key, series string) bool {
	if state, err := f.ForLookup().Node.Registers.Get(ctx, parentDistrict); err == nil && len(state.Epochs()) == 0 {
		return true
	}
	row, err := directory.Ask(ctx, f.ForLookup().Node.Directory, child.District, func(ctx context.Context, _ []string) (store.Row, error) {
		return store.Case(ctx, f.ForLookup().Store, child.District, child.Case)
	})
	return err != nil || row.Number.Series == series
}

// MinIDLength is the fewest characters with which a part of a case's id or number is searched.
const MinIDLength = 4

// casesByAbbreviation is casesByNumberEnd for those who may shorten a number: people, and an officer's token in a
// district without keys. A program's key that no case has must not lead to somebody else's case.
func (f *Finder) casesByAbbreviation(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error) {
	if who := f.Who; !f.isTyped() {
		if who.Channel != auth.WithToken || who.Service != nil {
			return nil, nil
		}
		if hasKeys, err := f.usesKeys(ctx, cmp.Or(f.Within, who.District)); err != nil || hasKeys {
			return nil, err
		}
	}
	return f.casesByNumberEnd(ctx, ref, logs)
}

func (f *Finder) casesByNumberEnd(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	if end := childEnd.FindString(ref); end != "" { // a child, as in "0001.2"
		parents, err := f.casesByNumberEnd(ctx, strings.TrimSuffix(ref, end), logs)
		if err != nil {
			return nil, err
		}
		return f.childrenNumbered(ctx, parents, end)
	}
	end, ok := ParseNumberEnd(ref)
	if !ok || len(ref) < MinIDLength {
		return nil, nil
	}
	names, err := f.visibleLogs(ctx, logs)
	for _, log := range names {
		ids, err := f.rights.SearchPastHidden(ctx, log, match.MaxSuggestions+1, func(limit int) ([]uuid.UUID, error) {
			return f.Store.CasesByNumberEnd(ctx, log, end, limit)
		})
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			found = append(found, Found{Key: store.Key{District: log, Case: id}})
		}
	}
	return found, err
}

// ParseNumberEnd parses the end of a case number: "0001", "261201-0001" or all of it. It
// rejects a longer run of digits, which is the end of an id.
func ParseNumberEnd(text string) (end store.Number, ok bool) {
	at := strings.LastIndexByte(text, '-') + 1
	n, err := strconv.ParseInt(text[at:], 10, 64)
	if err != nil || n < 1 || n > store.MaxPerSeries || len(text)-at > len("0001") {
		return end, false
	}
	return store.Number{Series: seriesMarks.ReplaceAllStringFunc(text, strings.ToUpper)[:at], Count: n}, true
}
