package procedure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// A diagram depends only on the machine and the language, so it can be stored and compared. It
// is not an exchange format: it omits refusals, needs and who may make a move.

// label returns the lines written in the box of s: title, owner, allowance, wait and children.
func (s *State) label(m *Machine, lang i18n.Lang) []string {
	lines := []string{s.Title.In(lang)}
	if !s.Final() {
		lines = append(lines, m.Role(s.Owner).Title.In(lang), i18n.T("limit: %s", s.Within.Text()).In(lang))
	}
	if s.WaitsFor != "" {
		lines = append(lines, waitLabels[s.WaitsFor].In(lang))
	}
	for _, c := range s.Opens {
		line := i18n.T("child %s: %s", c.Name, c.Procedure).In(lang)
		if c.IsOpinion() {
			line = i18n.T("asks %s for an opinion within %s", m.Role(c.At).Title, c.Within.Text()).In(lang)
		}
		if c.When != nil {
			line += " [" + c.When.Text().In(lang) + "]"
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

// label returns the lines written on the arrow of t: title, conditions, trigger and clocks.
func (t transition) label(m *Machine, lang i18n.Lang) []string {
	move, b := t.move, &t.move.Branches[t.branch]
	lines := []string{move.Title.In(lang)}
	for _, g := range []*Guard{move.When, b.When} {
		if g != nil {
			lines = append(lines, "["+g.Text().In(lang)+"]")
		}
	}
	if len(move.Branches) > 1 && b.When == nil {
		lines = append(lines, i18n.T("[otherwise]").In(lang))
	}
	if move.Automatic() {
		lines = append(lines, i18n.T("automatic %s", move.After.Text()).In(lang))
	}
	if b.SendsBack {
		lines = append(lines, i18n.T("(sends back)").In(lang))
	}
	if b.To != "" {
		lines = append(lines, clockLabels(m, t.from, b.To, lang)...)
	}
	return lines
}

// clockLabels describes what happens to each clock between two states. Stopping takes
// precedence over pausing, and pausing over starting.
func clockLabels(m *Machine, from, to string, lang i18n.Lang) []string {
	var lines []string
	for _, k := range m.Clocks {
		var what i18n.Text
		switch {
		case slices.Contains(k.Stops, to):
			what = i18n.T("stops")
		case m.State(to).Final():
			continue // every clock ends there
		case slices.Contains(k.PausedIn, to):
			what = i18n.T("pauses")
		case slices.Contains(k.PausedIn, from):
			what = i18n.T("resumes")
		case slices.Contains(k.Starts, to), len(k.Starts) == 0 && from == "":
			what = i18n.T("starts unless already active (%s)", k.Within.Text())
		default:
			continue
		}
		lines = append(lines, k.Title.In(lang)+": "+what.In(lang))
	}
	return lines
}

// joinLabel escapes the lines of a label and joins them.
func joinLabel(lines []string, sep string, escaper *strings.Replacer) string {
	escaped := make([]string, len(lines))
	for i, l := range lines {
		escaped[i] = escaper.Replace(l)
	}
	return strings.Join(escaped, sep)
}

// dotEscaper escapes text for a quoted string of DOT.
var dotEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ", "\r", "")

// DOT draws the procedure for Graphviz. Waiting states are yellow, final states have a double
// border, automatic moves are dashed and returns are red.
func (m *Machine) DOT(lang i18n.Lang) string {
	var b strings.Builder
	fmt.Fprintf(&b, "digraph \"%s\" {\n", dotEscaper.Replace(m.Name))
	fmt.Fprintf(&b, "    graph [label=\"%s\", labelloc=t, fontname=\"sans-serif\"];\n", dotEscaper.Replace(m.Title.In(lang)))
	b.WriteString("    node [shape=box, style=\"rounded,filled\", fillcolor=white, fontname=\"sans-serif\"];\n")
	b.WriteString("    edge [fontname=\"sans-serif\", fontsize=10];\n")
	b.WriteString("    \"\" [shape=point, width=0.15];\n")
	for _, s := range m.States {
		attrs := ""
		switch {
		case s.Final():
			attrs = ", peripheries=2, fillcolor=\"#e8f0e8\""
		case s.WaitsFor != "":
			attrs = ", fillcolor=\"#fff7d6\""
		}
		fmt.Fprintf(&b, "    \"%s\" [label=\"%s\"%s];\n", s.Name, joinLabel(s.label(m, lang), `\n`, dotEscaper), attrs)
	}
	for _, t := range m.transitions() {
		attrs := ""
		if t.move.Automatic() {
			attrs += ", style=dashed"
		}
		if t.move.Branches[t.branch].SendsBack {
			attrs += ", color=firebrick, fontcolor=firebrick"
		}
		fmt.Fprintf(&b, "    \"%s\" -> \"%s\" [label=\"%s\"%s];\n", t.from, t.to, joinLabel(t.label(m, lang), `\n`, dotEscaper), attrs)
	}
	b.WriteString("}\n")
	return b.String()
}

// mermaidEscaper escapes the characters that Mermaid would read as syntax.
var mermaidEscaper = strings.NewReplacer(
	"#", "#35;", ";", "#59;", `"`, "#quot;", "<", "#lt;", ">", "#gt;", ":", "#58;", "\n", " ", "\r", "", "%", "#37;",
)

// Mermaid draws the procedure as a stateDiagram-v2. State names get the prefix s_, because
// some are keywords of Mermaid.
func (m *Machine) Mermaid(lang i18n.Lang) string {
	var b strings.Builder
	fmt.Fprintf(&b, "---\ntitle: %q\n---\nstateDiagram-v2\n", m.Title.In(lang))
	b.WriteString("    classDef waiting fill:#fff7d6,stroke:#b58900\n    classDef final fill:#e8f0e8,stroke:#4b7f52\n")
	for _, s := range m.States {
		fmt.Fprintf(&b, "    state \"%s\" as s_%s\n", joinLabel(s.label(m, lang), "<br/>", mermaidEscaper), s.Name)
		switch {
		case s.Final():
			fmt.Fprintf(&b, "    class s_%s final\n", s.Name)
		case s.WaitsFor != "":
			fmt.Fprintf(&b, "    class s_%s waiting\n", s.Name)
		}
	}
	for _, t := range m.transitions() {
		from := "[*]"
		if t.from != "" {
			from = "s_" + t.from
		}
		fmt.Fprintf(&b, "    %s --> s_%s: %s\n", from, t.to, joinLabel(t.label(m, lang), "<br/>", mermaidEscaper))
	}
	for _, s := range m.States {
		if s.Final() {
			fmt.Fprintf(&b, "    s_%s --> [*]\n", s.Name)
		}
	}
	return b.String()
}
