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

// Names are the titles that entries of one case are told with.
type Names struct {
	Labels engine.Labels
	Units  map[string]i18n.Text // as they are called now, or were last
	People *engine.Names

	// unitTitleAt says how a unit was called at an instant.
	unitTitleAt func(unit string, at time.Time) i18n.Text
	children    map[string]childNames // by id
	Offset      calendar.Offset
}

// FetchNames asks the engine for the titles that a case's entries need.
func FetchNames(ctx context.Context, eng *engine.Engine, c *engine.Case) (n Names, err error) {
	n.Offset, n.Units, n.People = c.Offset, map[string]i18n.Text{}, &engine.Names{}
	people, err := eng.Names(ctx, c.District)
	if err != nil {
		return n, err
	}
	n.People = people
	now, former, err := eng.Units(ctx, c.District)
	if err != nil {
		return n, err
	}
	for _, u := range slices.Concat(former, now) {
		n.Units[u.ID] = u.Title
	}
	if n.unitTitleAt, err = eng.UnitTitles(ctx, c.District); err != nil {
		return n, err
	}
	n.Labels, err = eng.Labels(ctx, c.Identity)
	return n.forCase(c), err
}

// forCase are the names for another case of the same procedure and district.
func (n Names) forCase(c *engine.Case) Names {
	n.children = map[string]childNames{}
	for i, ch := range c.Children {
		n.children[ch.ID] = childNames{childNumber(c, i), n.Labels.Children[ch.Procedure]}
	}
	return n
}

// childNames is what people call a child of a case, with the words of its procedure.
type childNames struct {
	number string
	labels engine.Labels
}

// childNumber is what people call a child of a case.
func childNumber(c *engine.Case, i int) string { return c.Number + "." + strconv.Itoa(i+1) }

// eventTitle returns the title of a move of the procedure or of a built-in event.
func (n *Names) eventTitle(event string) i18n.Text {
	return cmp.Or(n.Labels.Events[event], casefile.BuiltinTitles[event])
}

// holderTitle is how the unit that holds a case since an entry was called then.
func (n *Names) holderTitle(e *casefile.Entry) i18n.Text { return n.unitTitle(e.Holder.Unit, e.At) }

// unitTitle is how a unit was called at an instant.
func (n *Names) unitTitle(unit string, at time.Time) i18n.Text {
	if n.unitTitleAt != nil {
		if t := n.unitTitleAt(unit, at); !t.IsZero() {
			return t
		}
	}
	return cmp.Or(n.Units[unit], i18n.Text{VI: unit, EN: unit})
}

// Summarise tells an entry in a few words: what was done, and where the case went by it.
func (n *Names) Summarise(e *Entry, lang i18n.Lang) (what, to string) {
	s := entryDescriber{Printer{Lang: lang}, *n}
	if e.Deadline != nil && e.Deadline.Class != string(casefile.WaitOver) && e.Deadline.Due != nil {
		limit := uncapitalise(s.limitTitle(e.Deadline.Clock))
		switch e.Kind {
		case casefile.Expired:
			return s.Say("quá ", "overdue: ") + limit, ""
		case casefile.Warned:
			return s.Say("sắp đến ", "due soon: ") + limit + ", " + formatDue(*e.Deadline.Due, n.Offset), ""
		}
	}
	if e.Kind == casefile.Recomputed {
		return s.Say("tính lại hạn theo lịch mới", "dues counted again by the new calendar"), ""
	}
	what = n.eventTitle(e.Event).In(lang)
	if what == "" || e.Actor == casefile.Engine && e.Kind != casefile.Moved || e.Kind == casefile.RefusedByPolicy {
		_, what, _ = strings.Cut(": "+e.Message, e.By+": ")
		return cmp.Or(what, e.Message), ""
	}
	switch h := e.Handover; {
	case e.Kind == casefile.Assigned && e.Holder != nil:
		to = s.Say("cho ", "to ") + e.Holder.officerLabel()
	case h != nil && h.Return > 0:
		to = s.Say("trả lại ", "back to ") + s.title(n.Units, h.To)
	case h != nil:
		to = s.Say("chuyển ", "to ") + s.title(n.Units, h.To)
	}
	return what, to
}

// Papers names what an entry issued, and what it says is lacking. The papers that came
// with it are [Entry.Documents].
func (n *Names) Papers(e *Entry, lang i18n.Lang) []string {
	s := entryDescriber{Printer: Printer{Lang: lang}, Names: *n}
	var papers []string
	for _, d := range e.Slips {
		papers = append(papers, issuedTitles[d].In(lang))
	}
	if len(e.Lacks) > 0 {
		papers = append(papers, s.lacking(e.Lacks))
	}
	return papers
}
