package source

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/sla"
)

// Cells are the values of a long-form procedure that an editor can change without showing the YAML. A cell holds any
// text, so a mistake stays in view until it is fixed.
type Cells struct {
	// Name and Title identify the procedure. They cannot be changed.
	Name, Title string
	// Version and Fee are the keys of those names. Decision and From are the keys of those names in legal.
	Version, Fee, Decision, From Cell
	// Timers has the time limits of the whole case, and States those of the states, in the order of the file.
	Timers, States []LimitCell
}

// Cell is one value of a procedure file.
type Cell struct {
	// Path identifies the value in the way that a [Fault] does, for example "fee" or "timers.legal.within.2".
	Path string
	// Value is the text to show, or "" if the file lacks the key.
	Value string
}

// LimitCell is a time limit of a timer or state. If conditions choose among several limits, each has its own cell.
type LimitCell struct {
	Cell
	// Title names the timer or state.
	Title string
	// When is the condition under which the limit applies, as the file has it, or "".
	When string
	// IsFallback reports whether the limit applies only if none of the preceding conditions is true.
	IsFallback bool
	// Extensions are the amounts that moves can add to the limit.
	Extensions []CellExtension

	node *node // the scalar that holds the limit
}

// CellExtension is the most that one move can add to the time limit of a [LimitCell].
type CellExtension struct {
	// Path locates the extension, for example "states.check.transitions.verify.extends.legal".
	Path string
	// Amount is the time that is added.
	Amount calendar.Limit
}

// ReadCells returns the cells of a long-form procedure, with its texts and time limits in one language. It returns nil
// for a file in the short form, which [ReadTable] reads, and for a file whose YAML has a fault.
func ReadCells(text []byte, lang i18n.Lang) *Cells {
	r, root := parseYAML("", text)
	if root == nil || len(r.diagnostics) > 0 || !fitsCells(root) {
		return nil
	}

	cell := func(path string, value *node) Cell { return Cell{Path: path, Value: bothLanguages(value).In(lang)} }
	return &Cells{
		Name:     root.get("procedure").String(),
		Title:    bothLanguages(root.get("title")).In(lang),
		Version:  cell("version", root.get("version")),
		Fee:      cell("fee", root.get("fee")),
		Decision: cell("legal.decision", root.get("legal").get("decision")),
		From:     cell("legal.from", root.get("legal").get("from")),
		Timers:   limitCells(root, "timers", lang),
		States:   limitCells(root, "states", lang),
	}
}

// WriteCells returns a long-form procedure with new values, which are keyed by the paths of its [Cells]. A cell that is
// not in values stays as it is. An empty value removes the fee, the decision or its date, but leaves an empty time
// limit for the linter to report. A changed text replaces both languages.
//
// The result keeps the comments of text, but not its spacing. It is text itself if no value differs, or if [ReadCells]
// returns nil for text.
func WriteCells(text []byte, values map[string]string) []byte {
	r, root := parseYAML("", text)
	if root == nil || len(r.diagnostics) > 0 || !fitsCells(root) {
		return text
	}
	notes := commentsOf(root, r.lines)
	before := notes.file(root)

	for _, key := range []string{"version", "fee"} {
		if value, ok := values[key]; ok {
			putAmount(root, key, value)
		}
	}

	legal := cmp.Or(root.get("legal"), &node{kind: mapNode})
	for _, key := range []string{"decision", "from"} {
		if value, ok := values["legal."+key]; ok {
			putText(legal, key, value)
		}
	}
	root.putMap("legal", legal)

	for _, limit := range slices.Concat(limitCells(root, "timers", i18n.EN), limitCells(root, "states", i18n.EN)) {
		if value, ok := values[limit.Path]; ok {
			putLimit(limit.node, value)
		}
	}

	if after := notes.file(root); after != before {
		return []byte(after)
	}
	return text
}

// fitsCells reports whether a tree is a long-form procedure that can be written again without losing a part.
func fitsCells(root *node) bool {
	isLongForm := len(root.get("states").entries()) > 0 && !root.hasKey("follows")
	legal := root.get("legal")
	canEditLegal := legal == nil || legal.kind == mapNode
	return isLongForm && canEditLegal && !root.hasEmptyValue()
}

// limitCells returns the time limits in a section of the file, which is "timers" or "states".
func limitCells(root *node, section string, lang i18n.Lang) (cells []LimitCell) {
	for _, entry := range root.get(section).entries() {
		name := entry.key.text
		title := bothLanguages(cmp.Or(entry.value.get("title"), entry.value.get("duty"), entry.key)).In(lang)
		extensions := timerExtensions(root, name)
		if section == "states" {
			extensions = extensionsIn(entry.value.get("transitions"), "states."+name+".transitions", sla.StepTimer)
		}

		limits := entry.value.get("within").members()
		for i, item := range limits {
			limit := cmp.Or(item.get("within"), item)
			if limit.kind == mapNode || limit.kind == listNode { // a mistake that only the YAML can show
				continue
			}

			path := section + "." + name + ".within"
			if len(limits) > 1 {
				path += "." + strconv.Itoa(i+1)
			}
			when := item.get("when").String()
			cells = append(cells, LimitCell{
				Cell:       Cell{Path: path, Value: showLimit(limit, lang)},
				Title:      title,
				When:       when,
				IsFallback: i > 0 && when == "",
				Extensions: extensions,
				node:       limit,
			})
		}
	}
	return cells
}

// timerExtensions returns the extensions of a timer by all moves of a file.
func timerExtensions(root *node, timer string) []CellExtension {
	found := extensionsIn(root.get("everywhere"), "everywhere", timer)
	for _, state := range root.get("states").entries() {
		found = append(found, extensionsIn(state.value.get("transitions"), "states."+state.key.text+".transitions", timer)...)
	}
	return found
}

// extensionsIn returns the extensions of a timer by the moves in one map, which is at path in the file.
func extensionsIn(transitions *node, path, timer string) (found []CellExtension) {
	for _, transition := range transitions.entries() {
		if amount, ok := parseLimit(transition.value.get("extends").get(timer).String()); ok {
			found = append(found, CellExtension{Path: path + "." + transition.key.text + ".extends." + timer, Amount: amount})
		}
	}
	return found
}

// showLimit returns the text of a cell for a time limit. It translates the unit, so that "7 working days" is
// "7 ngày làm việc" in Vietnamese, unless the translation would not be read back as the same limit.
func showLimit(value *node, lang i18n.Lang) string {
	limit, isLimit := parseLimit(value.text)
	if isLimit && statesLimit(limit.Text().In(lang), limit) {
		return limit.Text().In(lang)
	}
	return bothLanguages(value).In(lang)
}

// putLimit sets a scalar to the text of a cell, unless the cell only has the same time limit in other words.
func putLimit(value *node, cell string) {
	old, wasLimit := parseLimit(value.text)
	isSameLimit := wasLimit && statesLimit(tidy(cell), old)
	if isSameLimit || cellShows(cell, bothLanguages(value)) {
		return
	}

	value.text = tidy(cell)
	value.kind = textNode
	if isDecimal(value.text) { // for a number, the linter says that the unit is missing
		value.kind = intNode
	}
}

// statesLimit reports whether text parses to limit.
func statesLimit(text string, limit calendar.Limit) bool {
	parsed, ok := parseLimit(text)
	return ok && parsed == limit
}
