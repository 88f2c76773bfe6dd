package source

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// UnnamedDecision is the placeholder legal basis of a procedure that was imported without the number of the official
// decision that published it. The text means "Internal process, decision number not yet recorded".
//
//i18n:keep stored
const UnnamedDecision = "Quy trình nội bộ, chưa ghi số quyết định"

// Amendment is the result of updating a published procedure file with data that was imported from an official table. It
// is returned by [Amend] and [Details.Apply].
type Amendment struct {
	// File is the YAML text of the new version.
	File []byte
	// IsChanged reports whether the procedure needs a new version, because the update changes the file's content or the
	// imported steps differ from the previous import. Changes to metadata alone, such as the version number or the
	// legal sources, do not count.
	IsChanged bool
	// Lost tells the user which manual edits the update has discarded. It also lists any waiting steps that the update
	// has removed, such as a wait for the applicant.
	Lost []i18n.Text
	// Steps maps the name of each imported step to the corresponding step in File. A step is absent if somebody had
	// deleted it by hand, and the update did not restore it.
	Steps map[string]AmendedStep
}

// AmendedStep describes one step of a procedure file after [Amend] has updated the file from an official table of
// steps. Every field except Name holds the value of the step's YAML key of the same name. An absent key gives the zero
// value.
type AmendedStep struct {
	// Name is the step's name in the updated file.
	Name string
	// Written says who acts, in the table's own words. Owner is the responsible role. At is set if an outside office
	// does the step, and names that office.
	Written, Owner, At string
	// WaitsFor says what the step waits for, such as the applicant. Within is the step's time limit.
	WaitsFor, Within string
	// Issues is the name of the document that the step issues.
	Issues string
	// Decides is true for the step in which the case is decided.
	Decides bool
}

// Amend updates a procedure file from a new annex, while preserving manual edits. An annex is the official table that
// lists a procedure's steps. The result gets the specified version number. Amend performs a three-way merge of these
// YAML files:
//
//   - published: the current file, which may have been edited by hand;
//   - base: the file generated from the previous annex;
//   - draft: the file generated from the new annex.
//
// Only keys that differ between the base and the draft are updated. A manual edit is therefore lost only if the annex
// changes the same key, or removes something that the edit refers to. The legal decision, its dates and the file's copy
// of the annex always come from the draft.
//
// The procedure and its surviving steps keep their published names, so that open cases can migrate to the new version.
//
// Pass a nil base if the published file was written by hand. The draft's values then generally win, and steps that are
// not in the draft are removed. If the published file is an explicit state machine instead of a list of steps, all its
// states and rules are discarded. The documents and fields for opening a case are kept.
//
// If the published file cannot be parsed, or the draft is not a list of steps, Amend returns the draft unchanged, with
// nil Steps.
func Amend(published, base, draft []byte, version int) Amendment {
	publishedReader, file := parseYAML("", published)
	draftReader, next := parseYAML("", draft)
	if file == nil || !isMergeable(next) {
		return Amendment{File: draft, IsChanged: true}
	}

	// Attach the comments to nodes, so that each comment follows its key into the merged file.
	notes := commentsOf(file, publishedReader.lines)
	draftNotes := commentsOf(next, draftReader.lines)
	delete(draftNotes.above, nil) // nil stands for the end of the file, which keeps the published comments
	maps.Copy(notes.above, draftNotes.above)
	maps.Copy(notes.after, draftNotes.after)

	var merge merger
	before := comparableContent(file)
	_, former := parseYAML("", base)
	if !isMergeable(file) { // the file is in the long form, or is malformed
		file = keepOpening(file)
		former = nil
		merge.lose(i18n.T("all steps and rules of the version that was written by hand, including any step for payment and any rule on who may file"))
	}

	// The key "needs" lists the documents and fields for opening a case. If the file omits it, the draft's new optional
	// items would be required by default, so write the list out.
	for _, need := range next.get("needs").texts() {
		if name, isOptional := strings.CutSuffix(need, "?"); isOptional && !declares(file, name) {
			spellOutNeeds(file, published)
		}
	}

	draftNames := keysOf(next.get("steps")) // save the names before the steps are renamed
	isRestated := false
	if isMergeable(former) {
		nameAsPublished(former, next, file)
		// The new annex may make the same change as an earlier manual edit, so that the merge changes nothing. A new
		// version is still needed, because otherwise the next amendment would use an outdated base.
		isRestated = comparableContent(former) != comparableContent(next)
	} else { // the base is missing or unusable
		nameAsPublished(nil, next, file)
		former = assumeBase(file, next)
		merge.isBaseAssumed = true
	}

	fee := bothLanguages(file.get("fee"))
	merge.mergeFile(file, former, next)
	merge.lost = append(merge.lost, dropFeeFormula(file, fee)...)
	putAmount(file, "version", strconv.Itoa(version))
	return Amendment{
		File:      []byte(notes.file(file)),
		IsChanged: isRestated || comparableContent(file) != before,
		Lost:      merge.lost,
		Steps:     amendedSteps(file.get("steps"), draftNames, keysOf(next.get("steps"))),
	}
}

// amendedSteps builds [Amendment.Steps] after imported steps have been merged into an existing procedure file. The
// result says what became of each imported step. steps is the YAML map of steps in the updated file.
//
// Merging may rename steps. The step that was imported as draftNames[i] is now called names[i].
func amendedSteps(steps *node, draftNames, names []string) map[string]AmendedStep {
	amended := map[string]AmendedStep{}
	for i, name := range names {
		step := steps.get(name)
		if step == nil { // the step was deleted by hand, and the merge left it out
			continue
		}

		amended[draftNames[i]] = AmendedStep{
			Name:     name,
			Written:  step.get("written").String(),
			Owner:    step.get("owner").String(),
			At:       step.get("at").String(),
			WaitsFor: step.get("waits_for").String(),
			Within:   step.get("within").String(),
			Issues:   step.get("issues").String(),
			Decides:  step.isTrue("decides"),
		}
	}
	return amended
}

// isMergeable reports whether root is a well-formed procedure file in the short form, which lists steps instead of
// states. Only such files can be merged step by step. It returns false for nil.
func isMergeable(root *node) bool { return root != nil && fitsTable(root) && root.hasKey("steps") }

// editionKeys are the top-level keys that identify a version of a procedure and its sources, as opposed to its content.
// [Amend] excludes these keys from the normal merge, and ignores them when it decides whether the procedure has
// changed.
var editionKeys = []string{"procedure", "version", "legal", annexKey}

// comparableContent serialises a procedure file for comparison with another version. The result is a single line. It
// omits the [editionKeys], such as the version number, so that it changes only if the procedure's content changes.
func comparableContent(root *node) string {
	isOfEdition := func(p pair) bool { return slices.Contains(editionKeys, p.key.text) }
	rest := &node{kind: mapNode, pairs: slices.DeleteFunc(slices.Clone(root.pairs), isOfEdition)}
	return rest.inline()
}

// assumeBase invents a base (common ancestor) for the three-way merge in [Amend], for use when the procedure has no
// previous import. file is the published procedure file, and draft is the new import.
//
// The result is roughly the published file, reduced to the keys that the draft also has. The merge then sees those keys
// as unedited, and gives them the draft's values. It sees the other keys as manual additions, and keeps them.
//
// Call [nameAsPublished] first, so that corresponding steps have the same names.
func assumeBase(file, draft *node) *node {
	base := keysSharedWith(file, draft)

	// The file may have extra national procedure codes, or codes with a province's suffix. If its codes include the
	// draft's, make the base equal the draft, so that the merge sees no change and keeps them.
	if containsCodes(file.get("code").String(), draft.get("code").texts()) {
		base.put("code", draft.get("code"))
	}
	// The draft may add inputs for opening a case, but must not remove or replace any. With no "needs" in the base, the
	// merge sees no input as removed. With the draft's fields in the base, it sees no field as changed.
	base.put("needs", nil)
	for _, field := range base.get("data").entries() {
		base.get("data").put(field.key.text, draft.get("data").get(field.key.text))
	}
	// The "legal" section may have "unverified" notes about the procedure's old legal basis. amendLegal drops them only
	// if the base has them too.
	base.put("legal", file.get("legal"))

	steps := &node{kind: mapNode}
	for _, step := range file.get("steps").entries() {
		steps.put(step.key.text, assumeStep(step.value, draft.get("steps").get(step.key.text)))
	}
	base.put("steps", steps)
	return base
}

// assumeStep guesses what a published step looked like before any manual edits. Importing a new version of a procedure
// does a three-way merge, whose base is normally the previous import. If there was none, the guess serves as the base;
// see [assumeBase]. row is the newly imported version of the step, or nil if the import removes the step.
//
// The result is a copy of the step without the YAML keys that seem to have been edited by hand. The merge silently
// replaces keys that are in the result, but warns the user if it discards any other key.
func assumeStep(step, row *node) *node {
	base := keysSharedWith(step, row)

	// These keys come from the imported table, so let the merge remove them if the new row has no value for them.
	for _, key := range []string{"duty", "written", "owner", "at", "waits_for"} {
		base.put(key, step.get(key))
	}
	// The title summarises the duty, so let the merge remove the title if the duty changes.
	if row == nil || !isSameText(step, row, "duty") {
		base.put("title", step.get("title"))
	}
	// The import removes this step. Count its time limit as imported, so that the limit is not reported as a lost edit.
	if row == nil {
		base.put("within", step.get("within"))
		return base
	}

	// The key "pauses" says whether the step's time counts towards the total. It belongs with the time limit, so let
	// the merge replace both together.
	if row.hasKey("within") {
		base.put("pauses", step.get("pauses"))
	}

	// An imported step normally has the key "written", which quotes the table's text for who does the step. Without
	// that key, assume that the step's separation of duties (not_by) was set by hand.
	if !step.hasKey("written") {
		base.put("not_by", nil)
	}

	// If the table names the same actor as before, a different owner was probably a manual correction. Leave the owner
	// out of the base, so that replacing it is reported. Test hasKey first, because two missing values would compare as
	// equal.
	if step.hasKey("written") && isSameText(step, row, "written") {
		base.put("owner", nil)
	}
	return base
}

// keysSharedWith returns a copy of a YAML map from the published file, with only those keys that the draft's map also
// has. Nested maps are filtered recursively.
func keysSharedWith(published, draft *node) *node {
	stated := &node{kind: mapNode}
	for _, entry := range published.pairs {
		other := draft.get(entry.key.text)
		switch {
		case other == nil:
		case entry.value.kind == mapNode && other.kind == mapNode:
			stated.put(entry.key.text, keysSharedWith(entry.value, other))
		default:
			stated.put(entry.key.text, entry.value)
		}
	}
	return stated
}

// containsCodes reports whether text contains each of the given official procedure codes as a substring. For example,
// "1.000001.H05, 1.000002" contains the code "1.000001".
func containsCodes(text string, codes []string) bool {
	for _, code := range codes {
		if !strings.Contains(text, code) {
			return false
		}
	}
	return true
}

// keepOpening strips a procedure file down to the parts that survive when all its steps are replaced. It returns a new
// file with only the general details, such as the title and fee, and the documents and fields for opening a case.
//
// [Amend] uses it if the published file cannot be merged step by step. That happens if the file is an explicit state
// machine (the long form) instead of a list of steps, or if it is malformed.
func keepOpening(long *node) *node {
	short := &node{kind: mapNode}
	sharedKeys := []string{
		"language", "procedure", "version", "code", "level", "title", "sector", "legal", "fee", "confidential",
	}
	for _, key := range sharedKeys {
		short.put(key, long.get(key))
	}

	// Keep the documents and fields listed under the key "open.needs". Drop any field that is set only by a parent
	// case: no form asks for it, and the rules that read it are discarded.
	var needs []string
	for _, section := range []string{"documents", "data"} {
		kept := &node{kind: mapNode}
		for _, need := range long.get("open").get("needs").texts() {
			name := strings.TrimSuffix(need, "?")
			declaration := long.get(section).get(name)
			if declaration != nil && declaration.get("by").String() != procedure.ByParent {
				kept.put(name, declaration)
				needs = append(needs, need)
			}
		}
		keepFormulas(kept, long.get(section))
		short.putMap(section, kept)
	}

	short.putList("needs", needs, true)
	return short
}

// amendLegal updates the "legal" section of a procedure file when a new official decision replaces the old one. The
// draft parameter is the newly imported file, which supplies the decision and its validity dates. The base parameter is
// the previously imported file, or nil.
//
// The section's other keys are kept, unless they are now obsolete:
//
//   - "basis" is dropped if it holds only the placeholder [UnnamedDecision];
//   - "unverified" is dropped if the previous import had it too, because its notes then concern the old decision.
func amendLegal(file, base, draft *node) {
	legal := cmp.Or(draft.get("legal"), &node{kind: mapNode})
	for _, old := range file.get("legal").entries() {
		key := old.key.text
		isOfDecision := key == "decision" || key == "from" || key == "to"
		isPlaceholder := key == "basis" && slices.Equal(old.value.texts(), []string{UnnamedDecision})
		isSuperseded := key == "unverified" && base.get("legal").get(key) != nil
		if !isOfDecision && !isPlaceholder && !isSuperseded {
			legal.put(key, old.value)
		}
	}
	file.putMap("legal", legal)
}
