package view

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Names holds the display names needed to describe the entries of one case.
type Names struct {
	Labels engine.Labels
	Units  map[string]i18n.Text // the latest titles, former units included
	People *engine.Names

	// unitTitleAt returns the title that a unit had at an instant. It may be nil.
	unitTitleAt func(unit string, at time.Time) i18n.Text
	children    map[string]childNames // by id
	Offset      calendar.Offset
}

// FetchNames queries the engine for the names of c. After an error the result is incomplete
// but usable: missing names fall back to ids.
func FetchNames(ctx context.Context, eng *engine.Engine, c *engine.Case) (n Names, err error) {
	n.Offset, n.Units, n.People = c.Offset, map[string]i18n.Text{}, &engine.Names{}
	people, err := eng.Names(ctx, c.District)
	if err != nil {
		return n, err
	}
	n.People = people
	units, err := eng.Units(ctx, c.District)
	if err != nil {
		return n, err
	}
	for _, u := range slices.Concat(units.Former, units.Current) {
		n.Units[u.ID] = u.Title
	}
	n.unitTitleAt = units.TitleAt
	n.Labels, err = eng.Labels(ctx, c.Identity)
	return n.forCase(c), err
}

// forCase returns the names for another case of the same procedure and district.
func (n Names) forCase(c *engine.Case) Names {
	n.children = map[string]childNames{}
	for i, ch := range c.Children {
		n.children[ch.ID] = childNames{childNumber(c, i), n.Labels.Children[ch.Procedure]}
	}
	return n
}

// childNames holds the number of a child case and the labels of its procedure.
type childNames struct {
	number string
	labels engine.Labels
}

// childNumber returns the case number of the i-th child of c.
func childNumber(c *engine.Case, i int) string { return c.Number + "." + strconv.Itoa(i+1) }

// holderTitle returns the title that the holding unit had at the time of e.
func (n *Names) holderTitle(e *casefile.Entry) i18n.Text { return n.unitTitle(e.Holder.Unit, e.At) }

// unitTitle returns the title that a unit had at an instant, else its latest title, else its
// id.
func (n *Names) unitTitle(unit string, at time.Time) i18n.Text {
	if n.unitTitleAt != nil {
		if t := n.unitTitleAt(unit, at); !t.IsZero() {
			return t
		}
	}
	return cmp.Or(n.Units[unit], i18n.Verbatim(unit))
}

// Summarise describes an entry in a few words: the action, and where it sent the case.
func (n *Names) Summarise(e *Entry, lang i18n.Lang) (what, to string) {
	p := entryDescriber{Printer{Lang: lang}, *n}
	if e.Deadline != nil && e.Deadline.Class != string(casefile.WaitOver) && e.Deadline.Due != nil {
		limit := uncapitalise(p.limitTitle(e.Deadline.Clock))
		switch e.Kind {
		case casefile.Expired:
			return p.Say("quá ", "overdue: ") + limit, ""
		case casefile.Warned:
			return p.Say("sắp đến ", "due soon: ") + limit + ", " + formatDue(*e.Deadline.Due, n.Offset), ""
		}
	}
	if e.Kind == casefile.Recomputed {
		return p.Say("tính lại hạn theo lịch mới", "due dates recalculated with the new calendar"), ""
	}
	what = n.Labels.Events[e.Event].In(lang)
	if what == "" || e.Actor == casefile.Engine && e.Kind != casefile.Moved || e.Kind == casefile.RefusedByPolicy {
		_, what, _ = strings.Cut(": "+e.Message, e.By+": ")
		return cmp.Or(what, e.Message), ""
	}
	switch h := e.Handover; {
	case e.Kind == casefile.Assigned && e.Holder != nil:
		to = p.Say("cho ", "to ") + e.Holder.officerLabel()
	case h != nil && h.Return > 0:
		to = p.Say("trả lại ", "back to ") + p.title(n.Units, h.To)
	case h != nil:
		to = p.Say("chuyển ", "to ") + p.title(n.Units, h.To)
	}
	return what, to
}

// Papers names the documents that an entry issued and those it reports as missing. The
// documents handed in with it are in [Entry.Documents].
func (n *Names) Papers(e *Entry, lang i18n.Lang) []string {
	p := entryDescriber{Printer: Printer{Lang: lang}, Names: *n}
	var papers []string
	for _, d := range e.Slips {
		papers = append(papers, issuedTitles[d].In(lang))
	}
	if len(e.Lacks) > 0 {
		papers = append(papers, p.lacking(e.Lacks))
	}
	return papers
}
