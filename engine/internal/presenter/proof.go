package presenter

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Proved describes the case of a proof that holds, as of its last entry. state and entries are those of the proof.
func Proved(proof *view.CaseProof, state *register.State, entries []casefile.Entry, lang i18n.Lang) view.ProvedCase {
	c := &Case{
		District: &District{Lang: lang, Register: state, Names: &Names{District: i18n.Verbatim(state.District)}},
		File:     &casefile.Case{}, Number: proof.Number, Entries: entries,
	}
	for i := range entries {
		_ = casefile.Apply(c.File, &entries[i]) // the check has applied it
	}
	for i, definition := range slices.Concat([]string{proof.Definition}, proof.Migrations) {
		var texts provedTexts
		if i < len(proof.Texts) {
			_ = json.Unmarshal([]byte(proof.Texts[i]), &texts) // a text that cannot be read is missing
		}
		if c.Machine != nil {
			c.Former = append(c.Former, c.Machine)
		}
		c.Machine = texts.machine(definition)
	}
	c.Labels = NewLabels(c.Machine)
	for _, m := range slices.Backward(c.Former) {
		c.Labels = c.Labels.Or(NewLabels(m))
	}

	f := c.File
	doc := view.ProvedCase{Basis: c.Machine.Legal.Basis, HasTexts: len(proof.Texts) > 0}
	doc.Case = c.provedSummary()
	doc.Journal = c.Journal()
	doc.Holders, doc.Time = c.holderTimes()
	doc.Titles = map[string]string{}
	for _, v := range proof.Values {
		doc.Titles[v.Name] = view.Capitalise(c.erasedTitle(v.Name))
	}
	for i := range f.Clocks {
		t := &f.Clocks[i]
		limit := view.ProvedLimit{Clock: c.clock(t), Started: t.Started}
		if t.Limit.Unit != 0 {
			limit.Length = t.Limit.Text().In(lang)
		}
		if k := c.Machine.Clock(t.Name); k != nil {
			limit.Basis = k.Basis
		}
		doc.Limits = append(doc.Limits, limit)
	}
	return doc
}

// provedSummary is the part of [Case.Summary] that needs only the titles of the procedure.
func (c *Case) provedSummary() view.Case {
	f := c.File
	doc := view.Case{
		Number: c.Number, Procedure: f.Procedure, Version: f.Version, Title: cmp.Or(c.Machine.Title.In(c.Lang), f.Procedure), District: f.District,
		State: f.State, StateTitle: c.title(c.Labels.States, f.State), Outcome: orNull(string(f.Outcome)), At: f.At, Received: new(f.CountsFrom()), Zone: c.Calendar().Zone(),
	}
	if f.Voided {
		doc.StateTitle = casefile.VoidedTitle.In(c.Lang)
	}
	if f.Ended() {
		doc.Ended = &f.Visit.Stopped
		return doc
	}
	doc.Holder = new(c.Holder(f.Holder))
	doc.Duty = &doc.StateTitle
	doc.Holder.RoleTitle = c.title(c.Labels.Roles, f.Holder.Role)
	if i := slices.IndexFunc(c.Machine.States, func(s *procedure.State) bool { return s.Name == f.State }); i >= 0 {
		doc.Duty = new(c.Machine.States[i].Duty.In(c.Lang))
	}
	doc.DueText = c.say("none for this step")
	doc.Overdue = f.Visit.Expired && f.Wait == ""
	if f.IsResultOverdue() {
		doc.Overdue = true
		doc.ResultOverdue = true
		doc.ResultDueText = c.FormatDue(f.ResultTimer().Due)
	}
	if !f.Visit.Due.IsZero() {
		doc.DueText = c.FormatDue(f.Visit.Due) + c.say(" (this step)")
	}
	return doc
}

// provedTexts are the texts of a procedure by their paths, which the comment of package procedure lists.
type provedTexts map[string]any

// text returns the text at a path, or else the fallback.
func (t provedTexts) text(path string, fallback i18n.Text) i18n.Text {
	s, _ := t[path].(string)
	text, _ := i18n.Parse(s)
	return cmp.Or(text, i18n.Verbatim(s), fallback)
}

func (t provedTexts) list(path string) (all []string) {
	for {
		s, ok := t[path+"."+strconv.Itoa(len(all)+1)].(string)
		if !ok {
			return all
		}
		all = append(all, s)
	}
}

// machine returns the procedure with a canonical form and these texts, as far as it is needed to describe entries.
// It has titles and the types of fields, but no rules. A name stands in for a missing title.
func (t provedTexts) machine(canonical string) *procedure.Machine {
	var form struct {
		Roles, Documents []string
		Data             map[string]struct {
			Type   procedure.Type
			Values []string
		}
		Clocks map[string]struct{}
		States map[string]struct{ Moves map[string]struct{} }
	}
	_ = json.Unmarshal([]byte(canonical), &form) // what cannot be read gets no title
	title := func(kind, name string) i18n.Text { return t.text(kind+"."+name, i18n.Verbatim(name)) }
	m := &procedure.Machine{
		RulesHash: procedure.RulesHashOf([]byte(canonical)), Title: t.text("title", i18n.Text{}), Legal: procedure.Legal{Basis: t.list("legal.basis")},
		Open: &procedure.Move{Title: t.text("open", i18n.Verbatim(procedure.OpenEvent))},
	}
	for _, name := range form.Roles {
		m.Roles = append(m.Roles, procedure.Named{Name: name, Title: title("roles", name)})
	}
	for _, name := range form.Documents {
		m.Documents = append(m.Documents, procedure.Document{Name: name, Title: title("documents", name)})
	}
	for name, f := range form.Data {
		field := procedure.Field{Name: name, Type: f.Type, Title: title("data", name), Titles: map[string]i18n.Text{}}
		for _, v := range f.Values {
			field.Titles[v] = title("data."+name+".values", v)
		}
		m.Fields = append(m.Fields, field)
	}
	for name := range form.Clocks {
		m.Clocks = append(m.Clocks, &procedure.Clock{Name: name, Title: title("clocks", name), Basis: t.list("clocks." + name + ".basis")})
	}
	for name, s := range form.States {
		duty := t.text("states."+name+".duty", i18n.Verbatim(name))
		m.States = append(m.States, &procedure.State{Name: name, Title: t.text("states."+name, duty), Duty: duty})
		for event := range s.Moves {
			m.Events = append(m.Events, procedure.Named{Name: event, Title: title("events", event)})
		}
	}
	slices.SortFunc(m.Events, func(a, b procedure.Named) int { return cmp.Compare(a.Name, b.Name) })
	return m
}
