package engine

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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// foundCase is one of our cases, or an external case. An external case has no id, only a district.
type foundCase struct {
	store.Key
	externalCase *presenter.ExternalCase
}

// id returns the id of the case, or the code of an external case.
func (f foundCase) id() string {
	if f.externalCase != nil {
		return f.externalCase.Code()
	}
	return f.Case.String()
}

// findCase returns the case that ref names, and checks the right to perform op on it. It is
// the only way from a ref to a case, so that a case which the caller may not see cannot be
// told from one that does not exist.
func (c *call) findCase(ctx context.Context, ref string, op auth.Operation) (foundCase, error) {
	ref = strings.TrimSpace(ref)
	scopes := []string{c.client.district}
	if !c.client.isConfined {
		scopes = slices.Compact(append(scopes, ""))
	}
	finders := []caseFinder{firstOf(c.casesByID, c.casesByNumber, c.casesByTypedKey), c.childrenByNumber, c.externalCasesByCode}
	whole := len(finders) // the others take a part of a ref, which may also fit a case of a missing district
	finders = append(finders, c.casesByAbbreviation)
	if c.client.isOperator && c.isTyped() {
		finders = append(finders, c.casesByPartialID)
	}
	for i, find := range finders {
		for _, scope := range scopes {
			matches, err := c.visibleMatches(ctx, find, ref, scope)
			if err != nil {
				return foundCase{}, err
			}
			if i >= whole && scope == "" {
				if err := c.unlessMissing(); err != nil {
					return foundCase{}, err
				}
			}
			switch {
			case len(matches) == 1:
				return matches[0], c.checkCase(ctx, op, matches[0].Key)
			case len(matches) > 1:
				return foundCase{}, c.ambiguousCase(ctx, ref, matches)
			}
		}
	}
	switch matches, err := c.casesTakenIn(ctx, ref, op); {
	case err != nil:
		return foundCase{}, err
	case len(matches) == 1:
		return matches[0], nil
	case len(matches) > 1:
		return foundCase{}, c.ambiguousCase(ctx, ref, matches)
	}
	return foundCase{}, c.unknownCase(ctx, ref)
}

// isTyped reports whether a person typed the refs of a call.
func (c *call) isTyped() bool {
	who := c.client.who
	return c.isResolving || who.Service == nil && (who.Channel == auth.SignedIn || who.Channel == auth.CommandLine)
}

// casesByAbbreviation is casesByNumberEnd for those who may shorten a number: people, and an officer's token in a
// district without keys. A program's key that no case has must not lead to somebody else's case.
func (c *call) casesByAbbreviation(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error) {
	if who := c.client.who; !c.isTyped() {
		if who.Channel != auth.WithToken || who.Service != nil {
			return nil, nil
		}
		if hasKeys, err := c.client.engine.usesKeys(ctx, cmp.Or(c.client.district, who.District)); err != nil || hasKeys {
			return nil, err
		}
	}
	return c.casesByNumberEnd(ctx, ref, logs)
}

// FindOwnCase is findCase for a case that is to be changed or read with its journal. It refuses an external case,
// which only its official system can change.
func (c *call) FindOwnCase(ctx context.Context, ref string, op auth.Operation) (store.Key, error) {
	found, err := c.findCase(ctx, ref, op)
	if err != nil || found.externalCase == nil {
		return found.Key, err
	}
	system := found.externalCase.System
	return store.Key{}, c.refused(found.District, found.externalCase.Code(), &casefile.Refusal{
		Code: casefile.CodeExternal, Names: []string{system},
		Reason: i18n.T("this case belongs to the official system %s and is only tracked here; process it in that system", system),
	})
}

// caseFinder returns the cases that a ref names in some logs, if it is read in one way.
type caseFinder func(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error)

// firstOf returns a finder that tries several, until one finds something.
func firstOf(finders ...caseFinder) caseFinder {
	return func(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error) {
		for _, find := range finders {
			if found, err := find(ctx, ref, logs); err != nil || len(found) > 0 {
				return found, err
			}
		}
		return nil, nil
	}
}

// visibleMatches returns the cases that a finder finds in a district, or in all districts for "", as far as the
// caller may see them.
func (c *call) visibleMatches(ctx context.Context, find caseFinder, ref, district string) (visible []foundCase, err error) {
	matches, err := find(ctx, ref, func() ([]string, error) { return c.logsInScope(ctx, c.today(), district) })
	if err != nil {
		return nil, err
	}
	for _, m := range matches {
		reach, err := c.Reach(ctx, auth.OpCaseShow, m.District)
		if err != nil {
			return nil, err
		}
		isHidden := reach == auth.ReachNothing
		if !isHidden && m.externalCase == nil {
			if isHidden, err = c.Hides(ctx, m.Key); err != nil {
				return nil, err
			}
		}
		if !isHidden {
			visible = append(visible, m)
		}
	}
	return visible, nil
}

// today returns the engine in which cases are looked up. A query about the past finds them in
// the present, so that it can say when a case was opened.
func (c *call) today() *Engine { return cmp.Or(c.present, c.Engine) }

func (c *call) casesByID(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	id, err := uuid.Parse(ref)
	if err != nil {
		return nil, nil
	}
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return c.existingCases(ctx, names, func(string) uuid.UUID { return id })
}

// existingCases returns the case with the id that idIn gives, of each log that has one.
func (c *call) existingCases(ctx context.Context, logs []string, idIn func(log string) uuid.UUID) (found []foundCase, err error) {
	today := c.today()
	parts, err := directory.Gather(ctx, today.node.Directory, logs, func(ctx context.Context, names []string) ([]store.Row, error) {
		keys := make([]store.Key, len(names))
		for i, name := range names {
			keys[i] = store.Key{District: name, Case: idIn(name)}
		}
		return today.node.Cases.Rows(ctx, keys)
	})
	for _, row := range slices.Concat(parts...) {
		if row.Seq > 0 {
			found = append(found, foundCase{Key: store.Key{District: row.District, Case: row.Case}})
		}
	}
	return found, errmap.Wrap(err)
}

func (c *call) casesByNumber(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	lower := strings.ToLower(ref)
	logs = sync.OnceValues(c.today().districts.LogsWithCode(ctx, logs, func(code string) bool { return strings.HasPrefix(lower, strings.ToLower(code)+"-") }))
	for _, text := range slices.Compact([]string{ref, strings.ToUpper(ref), lowerNumber(ref)}) {
		n, ok := store.ParseNumber(text)
		if !ok {
			continue
		}
		names, err := logs()
		if err != nil {
			return nil, err
		}
		found, err = c.today().casesNumbered(ctx, n, names)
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
func (c *call) childrenByNumber(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	n, _ := store.ParseNumber(ref)
	if _, _, isChild := n.Parent(); !isChild {
		return nil, nil
	}
	found, err = c.casesByNumber(ctx, ref, func() ([]string, error) {
		all, err := c.answeringLogs(ctx)
		return districts.NamesOf(all), err
	})
	if err != nil {
		return nil, err
	}
	names, err := c.visibleLogs(ctx, logs)
	found = slices.DeleteFunc(found, func(f foundCase) bool { return !slices.Contains(names, f.District) })
	if err != nil || len(found) > 0 || c.unlessMissing() == nil {
		return found, err
	}
	for _, log := range names {
		for row, err := range store.All(ctx, c.today().store, store.Query{District: log, Status: store.Open}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if row.Number == n {
				found = append(found, foundCase{Key: store.Key{District: log, Case: row.Case}})
			}
		}
	}
	return found, err
}

// casesNumbered returns the cases with a number. Districts that share an office code may each
// have one. A child case is found through its parent, and may be in another log.
func (e *Engine) casesNumbered(ctx context.Context, n store.Number, logs []string) (found []foundCase, err error) {
	parentNumber, _, isChild := n.Parent()
	if !isChild {
		for _, log := range logs {
			id, err := e.store.CaseByNumber(ctx, log, n)
			if err == nil {
				found = append(found, foundCase{Key: store.Key{District: log, Case: id}})
			} else if !errors.Is(err, store.ErrNotFound) {
				return nil, errmap.Wrap(err)
			}
		}
		return found, nil
	}
	parents, err := e.casesNumbered(ctx, parentNumber, logs)
	if err != nil {
		return nil, err
	}
	return e.childrenNumbered(ctx, parents, childEnd.FindString(n.String()))
}

// childEnd matches what the number of a child adds to that of its parent.
var childEnd = regexp.MustCompile(`(?i)(\.r\d{6})?\.\d+$`)

// childrenNumbered returns the child of each parent whose number ends in a match of childEnd. The number of a child that
// a restore has lost does not find the one that has its index now.
func (e *Engine) childrenNumbered(ctx context.Context, parents []foundCase, end string) (found []foundCase, err error) {
	dot := strings.LastIndexByte(end, '.')
	nth, _ := strconv.Atoi(end[dot+1:])
	for _, p := range parents {
		parent, err := e.loadCase(ctx, p.Key)
		if err != nil {
			return nil, err
		}
		if nth >= 1 && nth <= len(parent.Children) {
			child := parent.Children[nth-1]
			key := record.CaseKey(child.District, child.ID)
			if e.mayHaveSeries(ctx, p.District, key, parent.Number+strings.ToUpper(end[:dot+1])) {
				found = append(found, foundCase{Key: key})
			}
		}
	}
	return found, err
}

// mayHaveSeries reports whether a child's number is in a series, or cannot be read. The child is read only if its parent's
// district has had an epoch, because its own district may be slow to answer.
func (e *Engine) mayHaveSeries(ctx context.Context, parentDistrict string, child store.Key, series string) bool {
	if state, err := e.node.Registers.Get(ctx, parentDistrict); err == nil && len(state.Epochs()) == 0 {
		return true
	}
	row, err := directory.Ask(ctx, e.node.Directory, child.District, func(ctx context.Context, _ []string) (store.Row, error) {
		return store.Case(ctx, e.store, child.District, child.Case)
	})
	return err != nil || row.Number.Series == series
}

func (c *call) externalCasesByCode(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	all, err := c.visibleExternalCases(ctx, logs)
	for _, fits := range []func(code string) bool{
		func(code string) bool { return code == ref },
		func(code string) bool { return i18n.Fold(code) == i18n.Fold(ref) },
	} {
		for i := range all {
			if d := &all[i]; fits(d.Code()) { // the same code in a second district is the same case
				return []foundCase{{Key: store.Key{District: d.Register.District}, externalCase: d}}, nil
			}
		}
	}
	return nil, err
}

// visibleExternalCases returns the external cases of those logs whose cases the caller may see.
func (c *call) visibleExternalCases(ctx context.Context, logs func() ([]string, error)) (all []presenter.ExternalCase, err error) {
	if c.client.who.Service != nil {
		return nil, nil
	}
	names, err := c.visibleLogs(ctx, logs)
	for _, name := range names {
		externalCases, err := c.externalCases(ctx, name)
		if err != nil {
			return nil, err
		}
		all = append(all, externalCases...)
	}
	return all, err
}

func (c *call) visibleLogs(ctx context.Context, logs func() ([]string, error)) ([]string, error) {
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return c.allowed(ctx, auth.OpCaseShow, names)
}

// minIDLength is the fewest characters with which a part of a case's id or number is searched.
const minIDLength = 4

func (c *call) casesByNumberEnd(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	if end := childEnd.FindString(ref); end != "" { // a child, as in "0001.2"
		parents, err := c.casesByNumberEnd(ctx, strings.TrimSuffix(ref, end), logs)
		if err != nil {
			return nil, err
		}
		return c.today().childrenNumbered(ctx, parents, end)
	}
	end, ok := parseNumberEnd(ref)
	if !ok || len(ref) < minIDLength {
		return nil, nil
	}
	names, err := c.visibleLogs(ctx, logs)
	for _, log := range names {
		ids, err := c.searchPastHidden(ctx, log, match.MaxSuggestions+1, func(limit int) ([]uuid.UUID, error) {
			return c.store.CasesByNumberEnd(ctx, log, end, limit)
		})
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			found = append(found, foundCase{Key: store.Key{District: log, Case: id}})
		}
	}
	return found, err
}

// parseNumberEnd parses the end of a case number: "0001", "261201-0001" or all of it. It
// rejects a longer run of digits, which is the end of an id.
func parseNumberEnd(text string) (end store.Number, ok bool) {
	at := strings.LastIndexByte(text, '-') + 1
	n, err := strconv.ParseInt(text[at:], 10, 64)
	if err != nil || n < 1 || n > store.MaxPerSeries || len(text)-at > len("0001") {
		return end, false
	}
	return store.Number{Series: seriesMarks.ReplaceAllStringFunc(text, strings.ToUpper)[:at], Count: n}, true
}

// casesByPartialID finds the cases whose id begins or ends with ref. It reads every row, so it
// is the last resort, and only the operator's.
func (c *call) casesByPartialID(ctx context.Context, ref string, logs func() ([]string, error)) (found []foundCase, err error) {
	if _, err := uuid.Parse(ref); err == nil || len(ref) < minIDLength {
		return nil, nil
	}
	names, err := logs()
	part := i18n.Fold(ref)
	for _, log := range names {
		for row, err := range store.All(ctx, c.store, store.Query{District: log}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if id := i18n.Fold(row.Case.String()); strings.HasPrefix(id, part) || strings.HasSuffix(id, part) {
				found = append(found, foundCase{Key: store.Key{District: log, Case: row.Case}})
			}
		}
	}
	return found, err
}

// ambiguousCase returns the error for a ref that fits several cases.
func (c *call) ambiguousCase(ctx context.Context, ref string, matches []foundCase) error {
	var labels []string
	for _, m := range matches {
		row, err := c.today().node.Cases.CaseRow(ctx, m.Key)
		if err != nil {
			return errmap.Wrap(err)
		}
		labels = append(labels, row.Number.String()+" ("+m.District+")")
	}
	slices.Sort(labels)
	if len(labels) > match.MaxSuggestions {
		labels = append(labels[:match.MaxSuggestions], "…")
	}
	err := &Error{Kind: ErrInvalid, Message: i18n.T("«%s» is ambiguous: %s", ref, strings.Join(labels, ", "))}
	if strings.HasPrefix(labels[0], ref+" ") {
		return err.WithHint("name the district").About(errs.NounDistrict)
	}
	return err.WithHint("specify one by its full number").About(errs.NounCase)
}

// unknownCase returns the error for a ref that fits no case, with the nearest codes of external cases.
func (c *call) unknownCase(ctx context.Context, ref string) error {
	if err := c.checkServing(ctx); err != nil {
		return err
	}
	externalCases, err := c.visibleExternalCases(ctx, func() ([]string, error) { return c.logsInScope(ctx, c.Engine, c.client.district) })
	if err != nil {
		return err
	}
	var codes match.Candidates
	for i := range externalCases {
		if code := externalCases[i].Code(); i18n.IsNear(i18n.Fold(ref), i18n.Fold(code)) {
			codes.Add(code, false, i18n.Text{})
		}
	}
	return codes.Unknown(errs.NounCase, ref)
}
