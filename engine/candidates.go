package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// candidate is something that people may mean, with the names that they may use for it.
type candidate struct {
	id      string
	title   i18n.Text // zero if it has none
	aliases []string  // other names
	gone    bool      // it no longer exists
}

// names returns everything that people may call the candidate.
func (c *candidate) names() []string {
	return append([]string{c.id, c.title.VI, c.title.EN}, c.aliases...)
}

// label returns the candidate's title with its id.
func (c *candidate) label() i18n.Text {
	withID := func(title string) string {
		if title == "" || title == c.id {
			return "«" + c.id + "»"
		}
		return title + " («" + c.id + "»)"
	}
	return i18n.T(withID(c.title.VI), withID(c.title.EN))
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
			message := i18n.Textf("«%s» có thể là: %s", "«%s» is ambiguous: %s", typed, matches.list(maxSuggestions))
			return "", &Error{Kind: ErrInvalid, Message: message, Hint: i18n.T("nêu mã", "specify one by its id")}
		}
	}
	return "", all.unknown(noun, typed)
}

// unknown returns the error for a name that fits no candidate, with the nearest ones.
func (all candidates) unknown(noun Noun, typed string) error {
	err := newError(ErrNotFound, "không có "+nounsInVietnamese[noun]+" «"+typed+"»", "no "+string(noun)+" «"+typed+"»").about(noun)
	if suggestions := all.nearest(i18n.Fold(typed)); len(suggestions) > 0 {
		err.Hint = i18n.Textf("gần nhất: %s", "nearest: %s", suggestions.list(maxSuggestions))
	}
	return err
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

// addStaff adds the current and former units or officers of a district.
func (e *Engine) addStaff(ctx context.Context, all *candidates, noun Noun, district string) error {
	reg, err := e.register(ctx, district)
	if err != nil {
		return err
	}
	people, err := e.displayNames(ctx, district)
	if err != nil {
		return err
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
	changes, err := e.registerChanges(ctx, district)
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
	published, err := e.node.Machines.List(ctx)
	if err != nil {
		return wrap(err)
	}
	for i, p := range published {
		if procedureName != "" && procedureName != p.Name {
			continue
		}
		gone := i+1 < len(published) && published[i+1].Name == p.Name
		if noun == NounProcedure {
			all.add(p.Name, gone, p.Title)
			continue
		}
		m, err := e.node.Machines.Get(ctx, p.Identity)
		if err != nil {
			return wrap(err)
		}
		all.addProcedure(noun, m, gone)
	}
	return nil
}

// addListed adds the units or officers that the lists of official systems name.
func (c *call) addListed(ctx context.Context, all *candidates, noun Noun, logs []string) error {
	dossiers, err := c.visibleDossiers(ctx, func() ([]string, error) { return logs, nil })
	for i := range dossiers {
		holder := deref(dossiers[i].Summary().Holder)
		switch {
		case noun == NounUnit && holder.Unit != "":
			all.add(holder.Unit, false, i18n.Text{})
		case noun == NounOfficer && holder.Officer != nil:
			all.add(*holder.Officer, false, i18n.Text{})
		}
	}
	return err
}

// moveCandidates returns the built-in events and all events of a case's procedure. Those
// that its state does not offer count as gone; naming one leads to a refusal that says why.
func moveCandidates(d *describe.Case) (all candidates) {
	m := d.Machine
	offered := map[string]bool{}
	if s := m.State(d.File.State); s != nil {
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
	return all
}

// findingCandidates returns the findings of a case, named by title, indicator, and the
// entries that prove them.
func findingCandidates(d *describe.Case) (all candidates) {
	found := d.Found()
	for i := range found {
		f := &found[i]
		names := []string{f.Indicator}
		for _, seq := range f.Cites {
			names = append(names, strconv.FormatInt(seq, 10))
		}
		all.add(finding.ID(found, i), false, d.Register.FrameworkVersion(f.Framework).Indicator(f.Indicator).Title, names...)
	}
	return all
}
