package procedure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// A diagram depends only on the machine and the language, so it can be stored and
// compared. It is not an exchange format: it omits refusals, needs and who may make a move.

// node is a state as it is drawn.
type node struct {
	name  string
	lines []string // title, then owner, allowance, wait
	final bool
	waits bool
}

// arrow is a branch as it is drawn; from is "" for the opening.
type arrow struct {
	from, to  string
	lines     []string // title, then condition, trigger, clocks
	automatic bool
	sendsBack bool
}

// diagramNodes gives the states in order of name.
func diagramNodes(m *Machine, lang i18n.Lang) []node {
	var list []node
	for _, s := range m.States {
		n := node{name: s.Name, lines: []string{s.Title.In(lang)}, final: s.Final(), waits: s.WaitsFor != ""}
		if !s.Final() {
			n.lines = append(n.lines, m.Role(s.Owner).Title.In(lang), i18n.Text{VI: "hạn: ", EN: "limit: "}.In(lang)+s.Within.Text().In(lang))
		}
		if s.WaitsFor != "" {
			n.lines = append(n.lines, waitText(s.WaitsFor).In(lang))
		}
		for _, c := range s.Opens {
			line := i18n.Text{VI: "hồ sơ con ", EN: "child "}.In(lang) + c.Name + ": " + c.Procedure
			if c.When != nil {
				line += " [" + c.When.Text().In(lang) + "]"
			}
			n.lines = append(n.lines, line)
		}
		list = append(list, n)
	}
	return list
}

// waitText says for whom a state waits.
func waitText(w WaitsFor) i18n.Text {
	switch w {
	case WaitsForApplicant:
		return i18n.Text{VI: "chờ người nộp", EN: "waits for the applicant"}
	case WaitsForAgency:
		return i18n.Text{VI: "chờ cơ quan khác", EN: "waits for an agency"}
	case WaitsForChild:
		return i18n.Text{VI: "chờ hồ sơ con", EN: "waits for a child case"}
	default:
		return i18n.Text{VI: "chờ đến ngày", EN: "waits for a date"}
	}
}

// diagramArrows gives the branches that do not refuse, in order of state, event and
// branch; the opening comes first.
func diagramArrows(m *Machine, lang i18n.Lang) []arrow {
	list := moveArrows(m, "", m.Open, lang)
	for _, s := range m.States {
		for _, move := range s.Moves {
			list = append(list, moveArrows(m, s.Name, move, lang)...)
		}
	}
	return list
}

func moveArrows(m *Machine, from string, move *Move, lang i18n.Lang) []arrow {
	var list []arrow
	for i := range move.Branches {
		b := &move.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		a := arrow{from: from, to: b.To, lines: []string{move.Title.In(lang)}, automatic: move.Automatic(), sendsBack: b.SendsBack}
		if b.To == "" {
			a.to = from
		}
		for _, g := range []*Guard{move.When, b.When} {
			if g != nil {
				a.lines = append(a.lines, "["+g.Text().In(lang)+"]")
			}
		}
		if len(move.Branches) > 1 && b.When == nil {
			a.lines = append(a.lines, i18n.Text{VI: "[còn lại]", EN: "[otherwise]"}.In(lang))
		}
		if move.Automatic() {
			a.lines = append(a.lines, i18n.Text{VI: "tự động ", EN: "by itself "}.In(lang)+move.After.Text().In(lang))
		}
		if b.SendsBack {
			a.lines = append(a.lines, i18n.Text{VI: "(trả lại)", EN: "(sends back)"}.In(lang))
		}
		if b.To != "" {
			a.lines = append(a.lines, clockLabels(m, from, b.To, lang)...)
		}
		list = append(list, a)
	}
	return list
}

// clockLabels says what happens to each clock on the way: stop beats pause beats
// start; a clock that is on does not start again.
func clockLabels(m *Machine, from, to string, lang i18n.Lang) []string {
	var lines []string
	for _, k := range m.Clocks {
		var what i18n.Text
		limit := i18n.Text{}
		paused := slices.Contains(k.PausedIn, from)
		switch {
		case slices.Contains(k.Stops, to):
			what = i18n.Text{VI: "dừng", EN: "stops"}
		case m.State(to).Final():
			continue // every clock ends there
		case slices.Contains(k.PausedIn, to):
			what = i18n.Text{VI: "tạm dừng", EN: "pauses"}
		case paused:
			what = i18n.Text{VI: "chạy tiếp", EN: "runs on"}
		case slices.Contains(k.Starts, to), len(k.Starts) == 0 && from == "":
			what, limit = i18n.Text{VI: "chạy nếu chưa chạy", EN: "starts unless on"}, k.Within.Text()
		default:
			continue
		}
		line := k.Title.In(lang) + ": " + what.In(lang)
		if !limit.IsZero() {
			line += " (" + limit.In(lang) + ")"
		}
		lines = append(lines, line)
	}
	return lines
}

// joinLabel writes lines for a label, each made safe by clean.
func joinLabel(lines []string, between string, clean *strings.Replacer) string {
	safe := make([]string, len(lines))
	for i, l := range lines {
		safe[i] = clean.Replace(l)
	}
	return strings.Join(safe, between)
}

// dotClean escapes what ends a string of DOT or begins an escape in it.
var dotClean = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ", "\r", "")

// DOT draws the procedure for Graphviz: waiting states on yellow, final ones
// with a double border, automatic moves dashed, returns in red.
func (m *Machine) DOT(lang i18n.Lang) string {
	var b strings.Builder
	fmt.Fprintf(&b, "digraph \"%s\" {\n", dotClean.Replace(m.Name))
	fmt.Fprintf(&b, "    graph [label=\"%s\", labelloc=t, fontname=\"sans-serif\"];\n", dotClean.Replace(m.Title.In(lang)))
	b.WriteString("    node [shape=box, style=\"rounded,filled\", fillcolor=white, fontname=\"sans-serif\"];\n")
	b.WriteString("    edge [fontname=\"sans-serif\", fontsize=10];\n")
	b.WriteString("    \"\" [shape=point, width=0.15];\n")
	for _, n := range diagramNodes(m, lang) {
		more := ""
		switch {
		case n.final:
			more = ", peripheries=2, fillcolor=\"#e8f0e8\""
		case n.waits:
			more = ", fillcolor=\"#fff7d6\""
		}
		fmt.Fprintf(&b, "    \"%s\" [label=\"%s\"%s];\n", n.name, joinLabel(n.lines, `\n`, dotClean), more)
	}
	for _, a := range diagramArrows(m, lang) {
		more := ""
		if a.automatic {
			more += ", style=dashed"
		}
		if a.sendsBack {
			more += ", color=firebrick, fontcolor=firebrick"
		}
		fmt.Fprintf(&b, "    \"%s\" -> \"%s\" [label=\"%s\"%s];\n", a.from, a.to, joinLabel(a.lines, `\n`, dotClean), more)
	}
	b.WriteString("}\n")
	return b.String()
}

// mermaidClean writes what Mermaid would read as its own.
var mermaidClean = strings.NewReplacer(
	"#", "#35;", ";", "#59;", `"`, "#quot;", "<", "#lt;", ">", "#gt;", ":", "#58;", "\n", " ", "\r", "", "%", "#37;",
)

// Mermaid draws the procedure as a stateDiagram-v2. Names of states have an s_
// before them, since some are words of Mermaid's.
func (m *Machine) Mermaid(lang i18n.Lang) string {
	var b strings.Builder
	fmt.Fprintf(&b, "---\ntitle: %q\n---\nstateDiagram-v2\n", m.Title.In(lang))
	b.WriteString("    classDef waiting fill:#fff7d6,stroke:#b58900\n    classDef final fill:#e8f0e8,stroke:#4b7f52\n")
	for _, n := range diagramNodes(m, lang) {
		fmt.Fprintf(&b, "    state \"%s\" as s_%s\n", joinLabel(n.lines, "<br/>", mermaidClean), n.name)
		switch {
		case n.final:
			fmt.Fprintf(&b, "    class s_%s final\n", n.name)
		case n.waits:
			fmt.Fprintf(&b, "    class s_%s waiting\n", n.name)
		}
	}
	for _, a := range diagramArrows(m, lang) {
		from := "[*]"
		if a.from != "" {
			from = "s_" + a.from
		}
		fmt.Fprintf(&b, "    %s --> s_%s: %s\n", from, a.to, joinLabel(a.lines, "<br/>", mermaidClean))
	}
	for _, n := range diagramNodes(m, lang) {
		if n.final {
			fmt.Fprintf(&b, "    s_%s --> [*]\n", n.name)
		}
	}
	return b.String()
}
