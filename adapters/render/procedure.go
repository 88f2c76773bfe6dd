package render

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// procedurePrinter writes a procedure as text.
type procedurePrinter struct {
	*Printer
	phrases *procedurePhrases
}

// procedureText returns a procedure as a lawyer reads it: the legal basis, the clocks, and each state with
// its holder, duty, time limit and moves.
func procedureText(p view.Procedure, lang i18n.Lang) string {
	w := &procedurePrinter{NewPrinter(lang), newProcedurePhrases(lang, p)}
	w.writeHeader(p)
	for _, k := range p.Clocks {
		w.writeClock(k)
	}
	w.Line("\n%s", w.Say("OPENING"))
	w.writeMove(p.Open)
	if l := p.LoopPolicy; l != nil {
		w.Line("")
		w.Line("%s", w.Say("Returns between two units: at most %d. %s",
			l.AtMost, l.Refuse.In(w.Lang)))
	}
	w.Line("\n%s", w.Say("STATES"))
	for _, s := range p.States {
		w.writeState(s)
	}
	return w.String()
}

func (w *procedurePrinter) line(indent int, format string, args ...any) {
	w.WriteString(strings.Repeat("  ", indent))
	w.Line(format, args...)
}

// writeField writes a labelled list of values, or nothing if it is empty.
func (w *procedurePrinter) writeField(indent int, msg i18n.Msg, values ...string) {
	if text := strings.Join(values, "; "); text != "" {
		w.line(indent, "%s: %s", w.Say(msg), text)
	}
}

func (w *procedurePrinter) writeHeader(p view.Procedure) {
	w.Line("%s", p.Title.In(w.Lang))
	code := textIf(p.Code != "", w.Say(", code ")+p.Code)
	w.Line("%s", w.Say("%s, version %d%s", p.Procedure, p.Version, code))
	w.Line("")
	w.writeField(0, "Basis", p.Legal.Basis...)
	w.writeField(0, "Source", p.Legal.Source)
	if from := p.Legal.From; from != nil {
		w.Line("%s %s", w.Say("For cases received from"), view.FormatDate(*from))
	}
	if to := p.Legal.To; to != nil {
		w.Line("%s %s", w.Say("For cases received until"), view.FormatDate(*to))
	}
	w.writeField(0, "UNVERIFIED", p.Legal.Unverified...)
	for _, d := range p.Legal.Differs {
		w.Line("%s (%s): %s", w.Say("Differs from the general rule"), d.Name, d.Title.In(w.Lang))
	}
	w.writeField(0, "Fee", deref(p.Fee).In(w.Lang))
	if p.Confidential {
		w.Line("%s", w.Say("Confidential: only those who work on a case can see it"))
	}
	w.writeField(0, "Roles", mapSlice(p.Roles, func(n view.Named) string { return n.Title.In(w.Lang) + " (" + n.Name + ")" })...)
	var attachments []string
	for _, f := range p.Documents {
		s := f.Title.In(w.Lang) + " (" + f.Name
		if len(f.ResultOf) > 0 {
			s += w.Say(", result of ") + strings.Join(f.ResultOf, w.Say(" or "))
		}
		attachments = append(attachments, s+")")
	}
	w.writeField(0, "Documents", attachments...)
	var fields []string
	for _, f := range p.Data {
		s := fmt.Sprintf("%s (%s: %s", f.Title.In(w.Lang), f.Name, f.Type)
		if len(f.Values) > 0 {
			s += " " + f.ValueList(f.Values, w.Lang)
		}
		if f.Personal {
			s += w.Say(", personal")
		}
		fields = append(fields, s+")")
	}
	w.writeField(0, "Data", fields...)
	w.Line("%s: %s", w.Say("Rules hash"), p.RulesHash)
	w.Line("%s: %s", w.Say("Texts hash"), p.TextsHash)
	if len(p.Clocks) > 0 {
		w.Line("\n%s", w.Say("TIME LIMITS"))
	}
}

func (w *procedurePrinter) writeClock(k view.ProcedureClock) {
	w.line(1, "%s  %s: %s", k.Name, k.Title.In(w.Lang), k.Allowance.In(w.Lang))
	w.writeField(3, "Basis", k.Basis...)
	if len(k.Starts) == 0 {
		w.line(3, "%s", w.Say("Starts: when the case is opened"))
	}
	w.writeField(3, "Starts on entering", k.Starts...)
	w.writeField(3, "Paused in", k.PausedIn...)
	w.writeField(3, "Stops on entering", k.Stops...)
	w.writeField(3, "Warnings", k.WarnAt...)
}

func (w *procedurePrinter) writeState(s view.State) {
	w.Line("")
	if s.Outcome != "" {
		w.line(1, "%s  %s [%s: %s]", s.Name, s.Title.In(w.Lang), w.Say("final"), w.keyword(s.Outcome))
		w.writeNationalStatus(s)
		return
	}
	w.line(1, "%s%s", s.Name, textIf(s.Title != *s.Duty, "  "+s.Title.In(w.Lang)))
	w.line(3, "%s: %s", w.Say("Holder"), w.phrases.role(s.Owner))
	w.line(3, "%s: %s", w.Say("Duty"), s.Duty.In(w.Lang))
	w.line(3, "%s: %s", w.Say("Within"), s.Allowance.In(w.Lang))
	w.writeNationalStatus(s)
	w.writeField(3, "Waits for", w.keyword(s.WaitsFor))
	w.writeField(3, "Task", s.Task)
	w.writeField(3, "Warnings", s.WarnAt...)
	w.writeField(3, "May hand over to", mapSlice(s.ForwardTo, w.phrases.role)...)
	for _, c := range s.Opens {
		at := textIf(c.At != "", w.Say(" at ")+w.phrases.role(c.At))
		when := textIf(c.When != "", w.Say(" if ")+c.WhenText.In(w.Lang))
		if c.Within != "" {
			silence := textIf(c.Silence != "", "; "+w.Say("silence counts as agreement"))
			w.line(3, "%s%s%s", w.Say("Asks for the opinion of «%s» within %s", w.phrases.role(c.At), c.WithinText.In(w.Lang)), when, silence)
			continue
		}
		w.line(3, "%s: %s (%s)%s%s", w.Say("Opens child case"), c.Name, c.Procedure, at, when)
	}
	for _, m := range s.Moves {
		w.writeMove(m)
	}
}

func (w *procedurePrinter) writeNationalStatus(s view.State) {
	w.writeField(3, "Status on the national portal", w.phrases.nationalStatus(s))
}

func (w *procedurePrinter) writeMove(m view.Move) {
	var notes []string
	note := func(msg i18n.Msg, s string) {
		if s != "" {
			notes = append(notes, w.Say(msg)+s)
		}
	}
	if m.After != nil {
		note("automatically ", m.After.In(w.Lang))
	} else {
		note("by: ", joinMapped(m.By, ", ", w.phrases.role))
	}
	note("not by the person who did: ", joinMapped(m.NotBy, ", ", w.phrases.event))
	note("if ", m.WhenText.In(w.Lang))
	note("needs: ", joinMapped(m.Needs, ", ", w.phrases.need))
	if m.AtMost > 0 {
		note("at most: ", fmt.Sprint(m.AtMost))
	}
	note("", textIf(m.NoTakeBack, w.Say("cannot be taken back")))
	note("issues: ", joinMapped(m.Issues, ", ", w.keyword))
	note("extends: ", strings.Join(w.phrases.extensions(m), ", "))
	note("suspends: ", deref(m.Suspends).In(w.Lang))
	w.line(3, "- %s  %s%s (%s)", m.Event, m.Title.In(w.Lang), w.target(m.Branches), strings.Join(notes, "; "))
	if len(m.Branches) > 1 {
		for _, b := range m.Branches {
			w.line(5, "%s", w.phrases.branch(b))
		}
	}
}

// target describes the target of a move that has a single branch.
func (w *procedurePrinter) target(branches []view.Branch) string {
	if len(branches) != 1 {
		return ""
	}
	return w.phrases.target(branches[0])
}
