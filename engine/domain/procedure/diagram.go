package procedure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file draws a procedure as a state diagram. The output depends only on the machine and the language, so it can be
// stored and compared. It is not an exchange format: it omits branches that refuse, required inputs, and who may make a
// transition.

// label returns the lines of text for the state's box in a diagram. They give the state's title, owner and time limit,
// what the state waits for, and which child cases it opens.
func (s *State) label(m *Machine, lang i18n.Lang) []string {
	lines := []string{s.Title.In(lang)}
	if !s.Final() {
		owner := m.Role(s.Owner).Title
		limit := i18n.T("limit: %s", s.Within.Text())
		lines = append(lines, owner.In(lang), limit.In(lang))
	}
	// If another office carries out this step, name that office. Such a state also has WaitsFor set, but that is less
	// informative.
	if s.At != "" {
		lines = append(lines, i18n.T("at the office “%s”", s.Agency).In(lang))
	} else if s.WaitsFor != "" {
		lines = append(lines, waitLabels[s.WaitsFor].In(lang))
	}

	for _, child := range s.WrittenOpens() {
		if child.IsSteps() { // the lines above already give its office and its limit
			continue
		}

		line := child.Describe(m).In(lang)
		if child.When != nil {
			line += " [" + child.When.Text().In(lang) + "]"
		}
		lines = append(lines, line)
	}
	return lines
}

var waitLabels = map[WaitsFor]i18n.Text{
	WaitsForApplicant: i18n.T("waits for the applicant"),
	WaitsForAgency:    i18n.T("waits for an agency"),
	WaitsForChild:     i18n.T("waits for a child case"),
	WaitsForDate:      i18n.T("waits for a date"),
	WaitsForProgram:   i18n.T("waits for a program"),
}

// label returns the lines of text for the arrow that represents t in a diagram. They give the transition's title and
// conditions, its trigger if it is automatic, whether it sends the case back, and its effect on timers.
func (t arc) label(m *Machine, lang i18n.Lang) []string {
	transition := t.transition
	branch := &transition.Branches[t.branch]
	lines := []string{transition.Title.In(lang)}

	for _, guard := range []*Guard{transition.When, branch.When} {
		if guard != nil {
			lines = append(lines, "["+guard.Text().In(lang)+"]")
		}
	}
	// Among several branches, the one without a guard is the default.
	if len(transition.Branches) > 1 && branch.When == nil {
		lines = append(lines, i18n.T("[otherwise]").In(lang))
	}

	if transition.Automatic() {
		lines = append(lines, i18n.T("automatic %s", transition.After.Text()).In(lang))
	}
	if transition.IsFailure() && m.State(t.from).Attempts > 0 {
		lines = append(lines, i18n.T("(at most %d {attempt|attempts})", m.State(t.from).Attempts).In(lang))
	}
	if transition.IsFailure() && m.State(t.from).RetryAfter.N > 0 {
		lines = append(lines, i18n.T("(first retry after %s)", m.State(t.from).RetryAfter.Text()).In(lang))
	}
	if branch.SendsBack {
		lines = append(lines, i18n.T("(sends back)").In(lang))
	}
	for _, timer := range m.Timers {
		if timer.isStartedBy(transition) {
			lines = append(lines, timer.Title.In(lang)+": "+timer.startLabel().In(lang))
		}
		if timer.isRestartedBy(transition) {
			lines = append(lines, timer.Title.In(lang)+": "+i18n.T("restarts from zero").In(lang))
		}
	}
	// A branch without a destination enters no state, so no state can start, pause or stop a timer.
	if branch.To != "" {
		lines = append(lines, timerLabels(m, t.from, branch.To, lang)...)
	}
	return lines
}

// timerLabels returns diagram labels that say which timers start, pause, resume or stop when a case goes from state
// source to state destination. source is "" for the transition that opens the case.
//
// The labels depend only on the two states, so a label may mention a timer that is not running at that point.
func timerLabels(m *Machine, source, destination string, lang i18n.Lang) []string {
	var lines []string
	for _, timer := range m.Timers {
		var change i18n.Text
		switch {
		case slices.Contains(timer.Stops, destination): // show an explicit stop even at a final state
			change = i18n.T("stops")
		case m.State(destination).Final():
			continue // every timer ends there, so the arrow need not say so
		case slices.Contains(timer.PausedIn, destination):
			change = i18n.T("pauses")
		case slices.Contains(timer.PausedIn, source):
			change = i18n.T("resumes")
		case slices.Contains(timer.Starts, destination), timer.StartsAtOpening() && source == "":
			change = timer.startLabel()
		default:
			continue
		}

		lines = append(lines, timer.Title.In(lang)+": "+change.In(lang))
	}
	return lines
}

func (k *Timer) startLabel() i18n.Text {
	return i18n.T("starts unless already active (%s)", k.Within.Text())
}

// joinLabel escapes each line of a diagram label, and joins the lines with sep.
func joinLabel(lines []string, sep string, escaper *strings.Replacer) string {
	escaped := make([]string, len(lines))
	for i, l := range lines {
		escaped[i] = escaper.Replace(l)
	}
	return strings.Join(escaped, sep)
}

// dotEscaper escapes text for use in a quoted string in Graphviz's DOT language.
var dotEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ", "\r", "")

// DOT returns a state diagram of the procedure in Graphviz's DOT language, with labels in lang. Waiting states are
// yellow, and final states have a double border. Automatic transitions are dashed, and transitions that send the case
// back are red.
func (m *Machine) DOT(lang i18n.Lang) string {
	var out strings.Builder
	title := dotEscaper.Replace(m.Title.In(lang))
	fmt.Fprintf(&out, "digraph \"%s\" {\n", dotEscaper.Replace(m.Name))
	fmt.Fprintf(&out, "    graph [label=\"%s\", labelloc=t, fontname=\"sans-serif\"];\n", title)
	out.WriteString("    node [shape=box, style=\"rounded,filled\", fillcolor=white, fontname=\"sans-serif\"];\n")
	out.WriteString("    edge [fontname=\"sans-serif\", fontsize=10];\n")
	out.WriteString("    \"\" [shape=point, width=0.15];\n") // the start node, from which a case is opened

	for _, state := range m.States {
		attrs := ""
		switch {
		case state.Final():
			attrs = ", peripheries=2, fillcolor=\"#e8f0e8\""
		case state.WaitsFor != "":
			attrs = ", fillcolor=\"#fff7d6\""
		}

		label := joinLabel(state.label(m, lang), `\n`, dotEscaper)
		fmt.Fprintf(&out, "    \"%s\" [label=\"%s\"%s];\n", state.Name, label, attrs)
	}

	for _, t := range m.arcs() {
		attrs := ""
		if t.transition.Automatic() {
			attrs += ", style=dashed"
		}
		if t.transition.Branches[t.branch].SendsBack {
			attrs += ", color=firebrick, fontcolor=firebrick"
		}

		label := joinLabel(t.label(m, lang), `\n`, dotEscaper)
		fmt.Fprintf(&out, "    \"%s\" -> \"%s\" [label=\"%s\"%s];\n", t.from, t.to, label, attrs)
	}

	out.WriteString("}\n")
	return out.String()
}

// mermaidEscaper escapes the characters that Mermaid would read as syntax.
var mermaidEscaper = strings.NewReplacer(
	"#", "#35;", ";", "#59;", `"`, "#quot;", "<", "#lt;", ">", "#gt;", ":", "#58;", "\n", " ", "\r", "", "%", "#37;",
)

// Mermaid returns a state diagram of the procedure in Mermaid's stateDiagram-v2 syntax, with labels in lang. State
// names get the prefix "s_", because some names would otherwise be Mermaid keywords.
func (m *Machine) Mermaid(lang i18n.Lang) string {
	var out strings.Builder
	fmt.Fprintf(&out, "---\ntitle: %q\n---\nstateDiagram-v2\n", m.Title.In(lang))
	out.WriteString("    classDef waiting fill:#fff7d6,stroke:#b58900\n    classDef final fill:#e8f0e8,stroke:#4b7f52\n")

	for _, state := range m.States {
		label := joinLabel(state.label(m, lang), "<br/>", mermaidEscaper)
		fmt.Fprintf(&out, "    state \"%s\" as s_%s\n", label, state.Name)
		switch {
		case state.Final():
			fmt.Fprintf(&out, "    class s_%s final\n", state.Name)
		case state.WaitsFor != "":
			fmt.Fprintf(&out, "    class s_%s waiting\n", state.Name)
		}
	}

	// Mermaid writes both the start and the end as [*]. The transition that opens a case has no source state, so it
	// leaves from the start.
	for _, t := range m.arcs() {
		from := "[*]"
		if t.from != "" {
			from = "s_" + t.from
		}
		label := joinLabel(t.label(m, lang), "<br/>", mermaidEscaper)
		fmt.Fprintf(&out, "    %s --> s_%s: %s\n", from, t.to, label)
	}

	for _, state := range m.States {
		if state.Final() {
			fmt.Fprintf(&out, "    s_%s --> [*]\n", state.Name)
		}
	}
	return out.String()
}
