package source

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// UnnamedDecision stands in the legal basis of an imported table until its decision is named.
//
//i18n:keep stored
const UnnamedDecision = "Quy trình nội bộ, chưa ghi số quyết định"

// Amendment is the result of [Amend].
type Amendment struct {
	// File is the new version.
	File []byte
	// IsChanged reports whether the annex has changed, or File differs from the published file. The version, the legal
	// sources and the key annex do not count.
	IsChanged bool
	// Lost names what was written by hand in the published file and is not in File, and the waits that the annex
	// removes.
	Lost []i18n.Text
	// Steps says what each step of the draft has become in File, under its name in the draft. It lacks a step that was
	// removed by hand.
	Steps map[string]AmendedStep
}

// AmendedStep is a step of an amended file. Each field but Name holds the key of that name, or is zero without it.
type AmendedStep struct {
	// Name is the name of the step.
	Name string
	// Written, Owner and At say who acts.
	Written, Owner, At string
	// WaitsFor and Within say what the step waits for, and how long it may take.
	WaitsFor, Within string
	// Issues is the name of the document that the step issues.
	Issues string
	// Decides means that the step decides the case.
	Decides bool
}

// Amend makes the given version of a published file by a three-way merge. base is what the rows of the former annex
// build, and draft is what those of the new one build. A key in which the two differ gets the draft's value. The other
// keys stay as they are published, with their comments, so an edit by hand stays unless the annex changes the same key
// or drops what the edit refers to. The name of the procedure and its legal sources are not merged: see [amendLegal].
// The legal decision, its dates and the key annex always come from the draft.
//
// A step that survives keeps its published name, so that open cases can migrate. No new step but the hand-over gets the
// name of a dropped one.
//
// base is nil for a file that was not built from an annex. The draft then wins in most of the keys that it has (see
// [assumeBase]), and the steps that it lacks are dropped. A file in the long form loses all its steps and rules, but
// keeps the documents and fields that its opening asks for.
//
// If the published file cannot be read, or the draft is not a short file, File is the draft, and Steps is nil.
func Amend(published, base, draft []byte, version int) Amendment {
	publishedReader, file := parseYAML("", published)
	draftReader, next := parseYAML("", draft)
	if file == nil || !hasTable(next) {
		return Amendment{File: draft, IsChanged: true}
	}

	// Comments are attached to nodes, so each follows its key into the merged file.
	notes := commentsOf(file, publishedReader.lines)
	draftNotes := commentsOf(next, draftReader.lines)
	delete(draftNotes.above, nil) // the end of the file has no node of its own, and keeps the published comments
	maps.Copy(notes.above, draftNotes.above)
	maps.Copy(notes.after, draftNotes.after)

	var merge merger
	before := substanceOf(file)
	_, former := parseYAML("", base)
	if !hasTable(file) { // the long form, or a malformed short file
		file = keepOpening(file)
		former = nil
		merge.lose(i18n.T("all steps and rules of the version that was written by hand, including any step for payment and any rule on who may file"))
	}

	// Without a list of needs, the opening would require what the draft adds as optional.
	for _, need := range next.get("needs").texts() {
		if name, isOptional := strings.CutSuffix(need, "?"); isOptional && !declares(file, name) {
			spellOutNeeds(file, published)
		}
	}

	draftNames := keysOf(next.get("steps")) // before the steps are renamed
	isRestated := false
	if hasTable(former) {
		nameAsPublished(former, next, file)
		// An annex that now says what was edited by hand leaves the file as it is. It still needs a new version, or the
		// next amendment would be compared with rows that are out of date.
		isRestated = substanceOf(former) != substanceOf(next)
	} else { // there is no base, or none that can be used
		nameAsPublished(nil, next, file)
		former = assumeBase(file, next)
		merge.isBaseAssumed = true
	}

	merge.mergeFile(file, former, next)
	putAmount(file, "version", strconv.Itoa(version))
	return Amendment{
		File:      []byte(notes.file(file)),
		IsChanged: isRestated || substanceOf(file) != before,
		Lost:      merge.lost,
		Steps:     amendedSteps(file.get("steps"), draftNames, keysOf(next.get("steps"))),
	}
}

// amendedSteps returns [Amendment.Steps]. steps are those of the merged file. The two lists name the steps of the
// draft, in the same order, before and after [nameAsPublished] has renamed them.
func amendedSteps(steps *node, draftNames, names []string) map[string]AmendedStep {
	amended := map[string]AmendedStep{}
	for i, name := range names {
		step := steps.get(name)
		if step == nil { // it was removed by hand, and the merge has left it out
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

// hasTable reports whether a tree, which may be nil, is a short file with steps that can be merged by key.
func hasTable(root *node) bool { return root != nil && fitsTable(root) && root.hasKey("steps") }

// editionKeys are the top-level keys that tell one edition of a procedure from another. They are not merged, and a
// difference in them is no change of the procedure.
var editionKeys = []string{"procedure", "version", "legal", annexKey}

// substanceOf returns a file on one line, without its [editionKeys].
func substanceOf(root *node) string {
	isOfEdition := func(p pair) bool { return slices.Contains(editionKeys, p.key.text) }
	rest := &node{kind: mapNode, pairs: slices.DeleteFunc(slices.Clone(root.pairs), isOfEdition)}
	return rest.inline()
}

// assumeBase returns a base for a published file that has none. Nothing tells what was edited by hand there. So the
// base has the file's own values in the keys that the draft states, which lets the draft replace them, and it lacks the
// other keys, which therefore stay. The steps of the draft must have their published names.
func assumeBase(file, draft *node) *node {
	base := statedIn(file, draft)

	// The file may have more codes than the annex, or a province's suffix. That is no reason to replace them.
	if containsCodes(file.get("code").String(), draft.get("code").texts()) {
		base.put("code", draft.get("code"))
	}
	// An annex only adds to what the opening asks for.
	base.put("needs", nil)
	for _, field := range base.get("data").entries() {
		base.get("data").put(field.key.text, draft.get("data").get(field.key.text))
	}
	// What was unverified concerns the decision that the annex replaces.
	base.put("legal", file.get("legal"))

	steps := &node{kind: mapNode}
	for _, step := range file.get("steps").entries() {
		steps.put(step.key.text, assumeRow(step.value, draft.get("steps").get(step.key.text)))
	}
	base.put("steps", steps)
	return base
}

// assumeRow is [assumeBase] for one step. row is the step of the draft that continues it, or nil.
func assumeRow(step, row *node) *node {
	base := statedIn(step, row)

	// These keys describe the row itself, so they must not outlive it even if the draft has no value for them.
	for _, key := range []string{"duty", "written", "owner", "at", "waits_for"} {
		base.put(key, step.get(key))
	}
	// A title sums up the duty, so it must not outlive that either.
	if row == nil || !isSameText(step, row, "duty") {
		base.put("title", step.get("title"))
	}
	// The step will be dropped, and the keys that its base lacks are then reported as lost edits. Its time is a cell of
	// the row like those above, and needs no report.
	if row == nil {
		base.put("within", step.get("within"))
		return base
	}

	// A row that states its time also says whether the total counts it.
	if row.hasKey("within") {
		base.put("pauses", step.get("pauses"))
	}

	// Without the key in the base, replacing a separation of duties that was written by hand is reported.
	if !step.hasKey("written") {
		base.put("not_by", nil)
	}

	// If the annex names the same actor as before, another owner was probably a correction. Without the key in the
	// base, replacing it is reported. Two steps that both lack the key written would compare as equal, but name nobody.
	if step.hasKey("written") && isSameText(step, row, "written") {
		base.put("owner", nil)
	}
	return base
}

// statedIn returns a copy of a map with only those keys, at any depth, that the draft has too.
func statedIn(published, draft *node) *node {
	stated := &node{kind: mapNode}
	for _, entry := range published.pairs {
		other := draft.get(entry.key.text)
		switch {
		case other == nil:
		case entry.value.kind == mapNode && other.kind == mapNode:
			stated.put(entry.key.text, statedIn(entry.value, other))
		default:
			stated.put(entry.key.text, entry.value)
		}
	}
	return stated
}

// containsCodes reports whether each of the codes occurs in text.
func containsCodes(text string, codes []string) bool {
	for _, code := range codes {
		if !strings.Contains(text, code) {
			return false
		}
	}
	return true
}

// keepOpening returns the beginning of a short file, made of the heading of another and what its opening needs. That
// other file is in the long form, or is a malformed short one.
func keepOpening(long *node) *node {
	short := &node{kind: mapNode}
	sharedKeys := []string{
		"language", "procedure", "version", "code", "level", "title", "sector", "legal", "fee", "confidential",
	}
	for _, key := range sharedKeys {
		short.put(key, long.get(key))
	}

	// Keep the documents and fields that open.needs names; a short file has no such key, and keeps none. Each name is
	// declared in at most one of the two sections. A field that only a parent case sets is dropped: no form asks for
	// it, and the rules that read it are lost.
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
		short.putMap(section, kept)
	}

	short.putList("needs", needs, true)
	return short
}

// amendLegal gives a file the decision and the dates of the draft. Its other legal sources stay, except a basis that is
// only [UnnamedDecision], and what the base has as unverified.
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
