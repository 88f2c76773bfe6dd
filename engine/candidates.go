package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// candidate is something that people may mean, with the names that they may use for it.
type candidate struct {
	id         string
	title      i18n.Text // zero if it has none
	aliases    []string  // other names
	gone       bool      // it no longer exists
	fullNumber string    // for a case: its number and district
}

// names returns everything that people may call the candidate.
func (c *candidate) names() []string {
	return append([]string{c.id, c.title.VI, c.title.EN}, c.aliases...)
}

// label returns the candidate's title with its id.
func (c *candidate) label() i18n.Text {
	if c.fullNumber != "" {
		return i18n.Verbatim(c.fullNumber)
	}
	withID := func(title string) string {
		if title == "" || title == c.id {
			return "«" + c.id + "»"
		}
		return title + " («" + c.id + "»)"
	}
	return bilingual(withID(c.title.VI), withID(c.title.EN))
}

// hasName reports whether a folded text is the candidate's id or one of its names.
func (c *candidate) hasName(folded string) bool {
	return folded != "" && slices.ContainsFunc(c.names(), func(n string) bool { return i18n.Fold(n) == folded })
}

type candidates []candidate

// maxSuggestions is how many candidates an error lists.
const maxSuggestions = 5

func (all *candidates) add(id string, gone bool, title i18n.Text, aliases ...string) {
	*all = append(*all, candidate{id: id, title: title, aliases: aliases, gone: gone})
}

// addProcedure adds a procedure or, for NounState, its states.
func (all *candidates) addProcedure(noun Noun, m *procedure.Machine, gone bool) {
	if noun == NounProcedure {
		all.add(m.Name, gone, m.Title)
		return
	}
	for _, s := range m.States {
		all.add(s.Name, gone, s.Title)
	}
}

// find returns the id of the one candidate that typed names. An id beats a name, and an
// existing candidate beats one that is gone.
func (all candidates) find(noun Noun, typed string) (string, error) {
	folded := i18n.Fold(typed)
	for _, fits := range []func(*candidate) bool{
		func(c *candidate) bool { return c.id == typed },
		func(c *candidate) bool { return !c.gone && c.hasName(folded) },
		func(c *candidate) bool { return c.hasName(folded) },
	} {
		var matches candidates
		for i := range all {
			if fits(&all[i]) && !slices.ContainsFunc(matches, func(c candidate) bool { return c.id == all[i].id }) {
				matches = append(matches, all[i])
			}
		}
		if len(matches) == 1 {
			return matches[0].id, nil
		}
		if len(matches) > 1 {
			hint := bilingual("nêu mã", "specify one by its id")
			if noun == NounCase {
				hint = bilingual("nêu mã đầy đủ", "specify one by its full number")
			}
			message := i18n.Textf("«%s» có thể là: %s", "«%s» is ambiguous: %s", typed, matches.list(maxSuggestions))
			return "", &Error{Kind: ErrInvalid, Message: message, Hint: hint}
		}
	}
	err := newError(ErrNotFound, "không có "+noun.title.VI+" «"+typed+"»", "no "+noun.title.EN+" «"+typed+"»")
	if suggestions := all.nearest(folded); len(suggestions) > 0 {
		err.Hint = i18n.Textf("gần nhất: %s", "nearest: %s", suggestions.list(maxSuggestions))
	}
	return "", err
}

// nearest returns the candidates that may have been meant, the closest first: few letters
// differ, or one name contains the other. If there are few candidates, it returns all.
func (all candidates) nearest(folded string) candidates {
	const contained, unrelated = 1 << 8, 1 << 10 // distances beyond any edit distance
	distance := func(c candidate) int {
		best := unrelated
		for _, name := range c.names() {
			switch name = i18n.Fold(name); {
			case name == "" || folded == "":
			case i18n.IsNear(folded, name):
				best = min(best, i18n.Distance(folded, name))
			case len(folded) > 2 && strings.Contains(name, folded) || len(name) > 2 && strings.Contains(folded, name):
				best = min(best, contained)
			}
		}
		return best
	}
	var distinct candidates
	for _, c := range all {
		if !slices.ContainsFunc(distinct, func(x candidate) bool { return x.id == c.id }) {
			distinct = append(distinct, c)
		}
	}
	slices.SortStableFunc(distinct, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(a.id, b.id))
	})
	if len(distinct) > maxSuggestions {
		distinct = slices.DeleteFunc(distinct, func(c candidate) bool { return distance(c) == unrelated })
	}
	return distinct[:min(len(distinct), maxSuggestions)]
}

// list joins the labels of the candidates, up to limit of them.
func (all candidates) list(limit int) i18n.Text {
	var labels []i18n.Text
	for i := range all {
		if i == limit {
			labels = append(labels, i18n.Verbatim("…"))
			break
		}
		labels = append(labels, all[i].label())
	}
	return i18n.Join(labels, ", ")
}

// candidatesFor returns the things of a kind that exist in a scope.
func (e *Engine) candidatesFor(ctx context.Context, noun Noun, in Scope, typed string) (all candidates, err error) {
	switch {
	case noun == NounCase:
		return e.caseCandidates(ctx, in, typed)
	case noun == NounMove:
		return e.moveCandidates(ctx, in)
	case noun == NounFinding:
		return e.findingCandidates(ctx, in)
	case in.District == "" && (noun == NounProcedure || noun == NounState):
		err = e.addPublished(ctx, &all, noun, in.Procedure)
		return all, err
	}
	logs, err := e.Logs(ctx, in.District)
	if err != nil {
		return nil, err
	}
	if noun == NounDistrict && slices.Contains(logs, typed) {
		return candidates{{id: typed}}, nil // an id beats all names
	}
	for _, name := range logs {
		people, err := e.Names(ctx, name)
		if err != nil {
			return nil, err
		}
		switch noun {
		case NounDistrict:
			all.add(name, e.isContinued(ctx, name), people.District)
		case NounUnit, NounOfficer:
			err = e.addStaff(ctx, &all, noun, name, people)
		case NounProcedure, NounState:
			err = e.addInForce(ctx, &all, noun, name, in.Procedure)
		}
		if err != nil {
			return nil, err
		}
	}
	if noun == NounDistrict { // the command that names a planned district may be the one that creates it
		plans, err := e.store.Notes(ctx, planKind, "")
		if err != nil {
			return nil, wrap(err)
		}
		for _, n := range plans {
			all.add(n.District, false, i18n.Text{})
		}
	}
	return all, nil
}

// addStaff adds the current and former units or officers of a district.
func (e *Engine) addStaff(ctx context.Context, all *candidates, noun Noun, district string, people *Names) error {
	reg, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return notFound(err, noDistrict(district))
	}
	add := func(u *organisation.Unit, gone bool) {
		if noun == NounUnit {
			all.add(u.ID, gone, u.Title)
			return
		}
		for _, o := range append([]organisation.Officer{{ID: u.Head}}, u.Officers...) {
			if o.ID != "" {
				p := people.Officers[o.ID]
				all.add(o.ID, gone, i18n.Verbatim(p.Name), p.Login)
			}
		}
	}
	for _, u := range reg.Timeline.Latest().Units() {
		add(&u, false)
	}
	changes, err := e.RegisterChanges(ctx, district)
	for _, ch := range changes {
		if ch.Kind != string(organisation.UnitFact) || ch.Before == "" {
			continue
		}
		u, err := organisation.ParseBody[organisation.Unit](ch.Before)
		if err != nil {
			return wrap(err)
		}
		u.ID = ch.Key
		add(&u, true)
	}
	return err
}

// addInForce adds the procedures that a district runs, or their states.
func (e *Engine) addInForce(ctx context.Context, all *candidates, noun Noun, district, procedureName string) error {
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return notFound(err, noDistrict(district))
	}
	org := state.Timeline.Latest()
	for _, name := range org.Procedures() {
		if procedureName != "" && procedureName != name {
			continue
		}
		m, err := e.node.Machines.Find(ctx, name, org.Version(name))
		if err != nil {
			return wrap(err)
		}
		all.addProcedure(noun, m.Machine, false)
	}
	return nil
}

// addPublished adds all published procedures or their states, in all versions, because
// cases may still run under them.
func (e *Engine) addPublished(ctx context.Context, all *candidates, noun Noun, procedureName string) error {
	published, err := e.node.Machines.All(ctx)
	if err != nil {
		return wrap(err)
	}
	for i, m := range published {
		if procedureName != "" && procedureName != m.Name {
			continue
		}
		gone := i+1 < len(published) && published[i+1].Name == m.Name
		all.addProcedure(noun, m.Machine, gone)
	}
	return nil
}

// addWatched adds the codes, units or officers that the lists of official systems name.
func (e *Engine) addWatched(ctx context.Context, all *candidates, noun Noun, district string) (err error) {
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return err
	}
	for _, name := range logs {
		watched, err := e.WatchedCases(ctx, name, time.Time{})
		if err != nil {
			return err
		}
		for _, c := range watched {
			switch {
			case noun == NounCase:
				all.add(c.ID, false, i18n.Text{})
			case noun == NounUnit && c.Holder.Unit != "":
				all.add(c.Holder.Unit, false, i18n.Text{})
			case noun == NounOfficer && c.Holder.Officer != "":
				all.add(c.Holder.Officer, false, i18n.Text{})
			}
		}
	}
	return nil
}

// moveCandidates returns the built-in events and all events of a case's procedure. Those
// that its state does not offer count as gone; naming one leads to a refusal that says why.
func (e *Engine) moveCandidates(ctx context.Context, in Scope) (all candidates, err error) {
	c, m, err := e.loadCase(ctx, in.District, in.Case)
	if err != nil {
		return nil, err
	}
	offered := map[string]bool{}
	if s := m.State(c.State); s != nil {
		for _, mv := range s.Moves {
			offered[mv.Event] = true
		}
	}
	for _, ev := range m.Events {
		all.add(ev.Name, !offered[ev.Name], ev.Title)
	}
	for _, event := range sortedKeys(casefile.BuiltinTitles) {
		if event != procedure.OpenEvent {
			all.add(event, false, casefile.BuiltinTitles[event])
		}
	}
	return all, nil
}

// findingCandidates returns the findings of a case, named by title, indicator, and the
// entries that prove them.
func (e *Engine) findingCandidates(ctx context.Context, in Scope) (all candidates, err error) {
	found, err := e.Findings(ctx, in.District, in.Case)
	for i := range found {
		f := &found[i]
		names := []string{f.Indicator}
		for _, seq := range f.Cites {
			names = append(names, strconv.FormatInt(seq, 10))
		}
		all.add(f.ID, false, f.Title, names...)
	}
	return all, err
}

// minIDLength is the fewest characters with which a part of a case's id or number is searched.
const minIDLength = 4

// caseCandidates returns the case with the typed id or number. Failing that it returns
// those whose number ends with the text, or else those whose id begins or ends with it.
func (e *Engine) caseCandidates(ctx context.Context, in Scope, typed string) (all candidates, err error) {
	if id, err := parseCaseID(typed); err == nil {
		all.add(id.String(), false, i18n.Verbatim(typed))
		return all, nil // the caller's next query finds out whether it exists
	}
	for _, number := range []string{typed, strings.ToLower(typed), strings.ToUpper(typed)} {
		if _, id, err := e.ResolveNumber(ctx, in.District, number); err == nil {
			all.add(id, false, i18n.Verbatim(typed))
			return all, nil
		} else if !errors.Is(err, ErrNotFound) {
			return nil, err
		}
	}
	logs, err := e.Logs(ctx, in.District)
	if err != nil || len(typed) < minIDLength {
		return nil, err
	}
	for _, find := range []func(string) ([]uuid.UUID, error){
		func(log string) ([]uuid.UUID, error) {
			end, ok := parseNumberEnd(typed)
			if !ok {
				return nil, nil
			}
			return e.store.CasesByNumberEnd(ctx, log, end, maxSuggestions+1)
		},
		func(log string) ([]uuid.UUID, error) { return e.casesByPartialID(ctx, log, i18n.Fold(typed)) },
	} {
		var found []store.Key
		for _, log := range logs {
			ids, err := find(log)
			if err != nil {
				return nil, wrap(err)
			}
			for _, id := range ids {
				found = append(found, store.Key{District: log, Case: id})
			}
		}
		if len(found) == 0 {
			continue
		}
		numbers, err := e.numbers(ctx, found)
		for _, k := range found {
			id := k.Case.String()
			all = append(all, candidate{id: id, aliases: []string{typed}, fullNumber: numbers[id] + " (" + k.District + ")"})
		}
		slices.SortFunc(all, func(a, b candidate) int { return cmp.Compare(a.fullNumber, b.fullNumber) })
		return all, err
	}
	return nil, nil
}

// casesByPartialID returns the cases of a district whose id begins or ends with a text. It
// reads every row, so it is the last resort.
func (e *Engine) casesByPartialID(ctx context.Context, district, folded string) (found []uuid.UUID, err error) {
	for row, err := range store.All(ctx, e.store, store.Query{District: district}) {
		if err != nil {
			return nil, err
		}
		if id := i18n.Fold(row.Case.String()); strings.HasPrefix(id, folded) || strings.HasSuffix(id, folded) {
			found = append(found, row.Case)
		}
	}
	return found, nil
}
