package source

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Cells holds the values of a procedure file that the web editor shows as form inputs, so that users need not edit
// YAML. It is used for files in the long form, which lists every state and transition. Values are not validated, so the
// editor can keep showing an invalid input until the user corrects it.
type Cells struct {
	// Name and Title identify the procedure. They are read-only.
	Name, Title string
	// Version and Fee hold the keys "version" and "fee". Decision and From hold "legal.decision" and "legal.from".
	Version, Fee, Decision, From Cell
	// OtherFee is the fee in the language that the form does not show. Its value is "" unless the file has both.
	OtherFee Cell
	// Timers holds the time limits of the timers, and States holds the time limits of the states. Both are in file
	// order.
	Timers, States []LimitCell
}

// Cell is one editable value of a procedure file; see [Cells].
type Cell struct {
	// Path locates the value in the same format as the path of a [Diagnostic], such as "fee" or
	// "timers.legal.within.2".
	Path string
	// Value is the text to show, or "" if the file lacks the key.
	Value string
}

// LimitCell is an editable time limit of a timer or state in a procedure file. If the file chooses among several limits
// by conditions, each limit has its own LimitCell.
type LimitCell struct {
	Cell
	// Title is the display name of the timer or state.
	Title string
	// When is the source text of the condition under which the limit applies, or "" if there is no condition.
	When string
	// IsFallback reports whether the limit applies only if none of the preceding conditions is true.
	IsFallback bool
	// Extensions lists the extra time that transitions can add to the limit.
	Extensions []CellExtension

	node *node // the YAML value that holds the limit
}

// CellExtension is the maximum extra time that one transition can add to the time limit of a [LimitCell].
type CellExtension struct {
	// Path locates the extension in the file, such as "states.check.transitions.verify.extends.legal".
	Path string
	// Amount is the maximum time added.
	Amount calendar.Limit
}

// ReadCells parses a procedure file and returns the values that the web editor shows as form inputs. Texts and time
// limits are returned in the given language.
//
// The file must be in the long form, which lists every state and transition. ReadCells returns nil if the YAML is
// invalid, or if the file is in the short form (a list of steps). Use [ReadTable] for the short form.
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
		OtherFee: Cell{Path: "fee.other", Value: otherFee(root, lang)},
	}
}

// WriteCells applies edits from the web editor's form to the text of a procedure file, and returns the new text. Each
// key of values is the Path of a [Cell] from [ReadCells]. Cells that are not in values stay unchanged.
//
// An empty value for "fee", "legal.decision" or "legal.from" removes that key from the file. An empty time limit is
// written as it is, so that the linter reports it. A bilingual text changes only in lang.
//
// The result keeps the file's comments but not its spacing. The original text is returned if no value changes, or if
// ReadCells cannot read the file.
func WriteCells(text []byte, values map[string]string, lang i18n.Lang) []byte {
	r, root := parseYAML("", text)
	if root == nil || len(r.diagnostics) > 0 || !fitsCells(root) {
		return text
	}
	notes := commentsOf(root, r.lines)
	before := notes.file(root)

	if version, ok := values["version"]; ok {
		putAmount(root, "version", version)
	}
	if fee, ok := values["fee"]; ok {
		putFeeCells(root, fee, values["fee.other"], lang)
	}

	legal := cmp.Or(root.get("legal"), &node{kind: mapNode})
	for _, key := range []string{"decision", "from"} {
		if value, ok := values["legal."+key]; ok {
			putWording(legal, key, value, lang)
		}
	}
	root.putMap("legal", legal)

	for _, limit := range slices.Concat(limitCells(root, "timers", i18n.EN), limitCells(root, "states", i18n.EN)) {
		if value, ok := values[limit.Path]; ok {
			putLimit(limit.node, rewordedLimit(bothLanguages(limit.node), value, lang))
		}
	}

	if after := notes.file(root); after != before {
		return []byte(after)
	}
	return text
}

// fitsCells reports whether the web editor can show a parsed procedure file as [Cells], and save it again without
// losing anything. The file must list its states explicitly (the long form), and every key must have a value.
func fitsCells(root *node) bool {
	isLongForm := len(root.get("states").entries()) > 0 && !root.hasKey("follows")
	legal := root.get("legal")
	canEditLegal := legal == nil || legal.kind == mapNode
	return isLongForm && canEditLegal && !root.hasEmptyValue()
}

// limitCells returns the editable time limits in one section of a parsed procedure file, with their texts in lang. The
// section is "timers" or "states".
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
			if limit.kind == mapNode || limit.kind == listNode { // a malformed limit, which a text input cannot show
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

// timerExtensions returns the extra time that each transition in a parsed procedure file can add to the named timer.
// Transitions that do not extend the timer are omitted.
func timerExtensions(root *node, timer string) []CellExtension {
	found := extensionsIn(root.get("everywhere"), "everywhere", timer)
	for _, state := range root.get("states").entries() {
		found = append(
			found, extensionsIn(state.value.get("transitions"), "states."+state.key.text+".transitions", timer)...,
		)
	}
	return found
}

// extensionsIn returns the extra time that each transition in a YAML map of transitions can add to the named timer.
// Transitions that do not extend the timer are omitted. The path parameter is the map's location in the file, such as
// "states.check.transitions".
func extensionsIn(transitions *node, path, timer string) (found []CellExtension) {
	for _, transition := range transitions.entries() {
		if amount, ok := parseLimit(transition.value.get("extends").get(timer).String()); ok {
			found = append(found, CellExtension{
				Path: path + "." + transition.key.text + ".extends." + timer, Amount: amount,
			})
		}
	}
	return found
}

// showLimit returns a time limit as the editor displays it in lang. For example, "7 working days" becomes "7 ngày làm
// việc" in Vietnamese. The file's own wording is used if the translation would not parse back to the same limit.
func showLimit(value *node, lang i18n.Lang) string {
	limit, isLimit := parseLimit(value.text)
	if isLimit && statesLimit(limit.Text().In(lang), limit) {
		return limit.Text().In(lang)
	}
	return bothLanguages(value).In(lang)
}

// putLimit stores a time limit that the user has typed in the web editor. The cell parameter is the typed text, and the
// value parameter is the YAML node to update. The node is left unchanged if the text only rewords the current limit,
// for example by translating it.
func putLimit(value *node, cell string) {
	old, wasLimit := parseLimit(value.text)
	isSameLimit := wasLimit && statesLimit(tidy(cell), old)
	if isSameLimit || cellShows(cell, bothLanguages(value)) {
		return
	}

	value.text = tidy(cell)
	value.kind = textNode
	if isDecimal(value.text) { // store a bare number as an integer, so that the linter reports the missing unit
		value.kind = intNode
	}
}

// statesLimit reports whether text is a valid time limit that equals limit.
func statesLimit(text string, limit calendar.Limit) bool {
	parsed, ok := parseLimit(text)
	return ok && parsed == limit
}
