package source

import (
	"bytes"
	"cmp"
	"encoding"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// Bounds on names and collections. Longer ones are truncated, so that hostile files stay cheap
// in all later checks.
const (
	maxName  = 64
	maxItems = 1000
)

// The expected values that C04 messages quote, in the form that the arguments of a fault have.
var (
	wantMap       = i18n.T("«key: value» pairs").String()
	wantProcedure = i18n.T("a procedure file, with follows and steps, or open and states").String()
	wantList      = i18n.T("a list").String()
	wantString    = i18n.T("a text").String()
	wantWord      = i18n.T("a name").String()
	wantSet       = i18n.T("a name or a list of names").String()
	wantNumber    = i18n.T("a whole number of at least 1").String()
	wantBool      = i18n.T("true or false").String()
	wantName      = i18n.T("a name of at most 64 characters").String()
	wantItems     = i18n.T("at most 1000 items").String()
	wantLimit     = i18n.T("a limit such as «5 working days», «3 working hours», «same day cut-off 15:00», «until FIELD»").String()
	wantTrigger   = i18n.T("a limit, expiry, expiry of TIMER, all children, any child or supplied").String()
	wantWarning   = i18n.T("«50%», «3 days before» or «1 day after»").String()
	wantReason    = i18n.T("a limit such as «5 working days», or a reason for having none, in both languages").String()
	wantDate      = i18n.T("a date in quotes, such as \"2026-12-24\"").String()
	wantDays      = i18n.T("days of the week, such as mon-fri or sat").String()
	wantHours     = i18n.T("a session in quotes, such as \"07:30-11:30\"").String()
	wantSeason    = i18n.T("a season in quotes, such as \"04-16..10-15\"").String()
	wantID        = i18n.T("at most 64 lower-case letters, digits, - and _").String()
	wantKey       = i18n.T("this key").String()
	wantBranches  = i18n.T("a list of branches").String()
	wantGuard     = i18n.T("a CEL condition in quotes").String()
)

// entries calls each for every entry of a map whose keys the author chooses.
func (r *reader) entries(n *node, path string, each func(name string, v *node, at string)) {
	if !r.isMap(n, path) {
		return
	}

	looksLikeName := func(key string) bool { return !strings.ContainsAny(key, " |") }
	splitFrom := r.findCommaSplits(n, looksLikeName)
	for _, p := range n.pairs {
		at := joinPath(path, p.key.text)
		if base := splitFrom[p.key]; base != nil {
			r.reportCommaSplit(p, base, at)
			continue
		}
		each(p.key.text, p.value, at)
	}
}

// isMap reports whether n is a map, and records a fault if it is not.
func (r *reader) isMap(n *node, path string) bool {
	if n.kind != mapNode {
		r.expected(n, path, wantMap)
		return false
	}
	return true
}

// findCommaSplits finds unquoted texts in { } that contain a comma. YAML reads the part after
// the comma as a key without a value. The result maps each such key to the text it was split
// from, which is marked splitByComma. A key for which isRealKey is true is never taken for such a part.
func (r *reader) findCommaSplits(n *node, isRealKey func(string) bool) map[*node]*node {
	if !n.flow { // outside { }, a comma is part of the text
		return nil
	}

	var splitFrom map[*node]*node
	var base *node // the unquoted value that the next key may continue
	for _, p := range n.pairs {
		switch {
		case base != nil && p.value.kind == emptyNode && !isRealKey(p.key.text):
			if splitFrom == nil {
				splitFrom = map[*node]*node{}
			}
			splitFrom[p.key] = base
			base.splitByComma = true
		case (p.value.kind == textNode || p.value.kind == intNode) && p.value.plain:
			// A number counts too, because it is what remains of a text such as 1,5 days.
			base = p.value
		default:
			base = nil
		}
	}
	return splitFrom
}

// reportCommaSplit reports the part of a text after a comma, unless the first part, base, was
// already reported.
func (r *reader) reportCommaSplit(p pair, base *node, at string) {
	if !base.reported {
		r.addError("C01", at, excerpt(p.key.text)).Hint = hintComma
	}
}

// expected reports a value that is not of the kind that want describes (C04).
func (r *reader) expected(n *node, path, want string) {
	if n.kind != invalidNode {
		r.addError("C04", path, excerpt(cmp.Or(n.text, lastKey(path), "YAML")), want)
	}
}

// text reads a text of the form "Vietnamese | English". It reports anything else (C05).
func (r *reader) text(n *node, path string) i18n.Text {
	if n.kind == invalidNode {
		return i18n.Text{}
	}

	isOneLine := n.kind == textNode && !strings.Contains(n.text, "\n")
	if isOneLine && !r.mayHaveLostLanguage(n) {
		if parsed, ok := i18n.Parse(n.text); ok {
			return parsed
		}
	}

	n.reported = true
	r.addError("C05", path).Hint = r.textHint(n)
	return i18n.Text{}
}

// mayHaveLostLanguage reports whether a text in one language may have lost the other to a comma, or to a #
// that YAML took for the start of a comment.
func (r *reader) mayHaveLostLanguage(n *node) bool {
	if strings.Contains(n.text, "|") {
		return false
	}
	if n.splitByComma {
		return true
	}
	return n.plain && strings.Contains(r.trailingComment(n), "|")
}

// str reads a string in no particular language. want describes the expected value in a fault.
func (r *reader) str(n *node, path, want string) string {
	switch n.kind {
	case textNode:
		return n.text
	case intNode, boolNode: // a string only if it is quoted
		r.addError("C38", path).Hint = hintQuote(n.text)
		return n.text
	case invalidNode:
		if n.plain { // a best guess, to avoid follow-up faults
			return n.text
		}
	default:
		r.expected(n, path, want)
	}
	return ""
}

// name reads one name. It does not check that the name is declared.
func (r *reader) name(n *node, path string) string {
	s := r.str(n, path, wantWord)
	if utf8.RuneCountInString(s) > maxName {
		r.addError("C04", path, excerpt(s), wantName)
		return ""
	}
	return s
}

// names reads a set: one name or a list of them.
func (r *reader) names(n *node, path string) (list []string) {
	// name would report these too, but as if only a single name were allowed.
	if n.kind == mapNode || n.kind == emptyNode {
		r.expected(n, path, wantSet)
		return nil
	}

	r.oneOrList(n, path, func(item *node, at string) {
		// Within { }, the parser takes an unquoted item such as west:justice for a key and its value. That gives a map
		// of one pair without braces of its own, and the hint tells the author to quote the item.
		isSplitByColon := item.kind == mapNode && !item.flow && len(item.pairs) == 1
		if isSplitByColon {
			r.addError("C04", at, excerpt(item.pairs[0].key.text), wantWord).Hint = hintColon
			return
		}

		if name := r.name(item, at); name != "" { // otherwise the item is empty, or its fault is recorded
			list = append(list, name)
		}
	})
	return list
}

// strings reads a list of strings. An item with a comma between its words must be quoted: in [ ] the comma would split
// it, and separate an article from its law. A list with dashes would keep such an item whole, but the language has one
// rule for both.
func (r *reader) strings(n *node, path string) []string {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return nil
	}

	var list []string
	r.oneOrList(n, path, func(item *node, at string) {
		s := r.str(item, at, wantString)
		if item.plain && item.kind == textNode { // an item of any other kind has a fault already
			// In [ ], YAML has already split the item at its comma, so only the wording of the second part shows it.
			wasSplitOff := len(list) > 0 && n.flow && startsProvision(s)
			if wasSplitOff || strings.Contains(s, ", ") {
				r.addError("C38", at).Hint = hintItem
			}
		}

		if s != "" { // otherwise the item is empty, or str could not read it and the fault is recorded
			list = append(list, s)
		}
	})
	return list
}

// startsProvision reports whether s begins like the part of a citation that follows a comma,
// such as "Điều 7".
func startsProvision(s string) bool {
	word, _, _ := strings.Cut(s, " ")
	//i18n:keep vocabulary
	parts := []string{"điều", "khoản", "điểm", "mục", "chương", "phụ", "article", "clause"}
	return slices.Contains(parts, strings.ToLower(word))
}

// oneOrList calls f for each item of a list, or for n itself if it is not a list. The only
// item of a list has the path of the list.
func (r *reader) oneOrList(n *node, path string, f func(v *node, at string)) {
	if n.kind != listNode {
		f(n, path)
		return
	}

	for i, item := range n.items {
		at := path
		if len(n.items) > 1 {
			at = indexPath(path, i)
		}
		f(item, at)
	}
}

// positiveInt reads a whole number of at least 1. It reports anything else, and returns 0 for it.
func (r *reader) positiveInt(n *node, path string) int {
	if n.kind == textNode && isDecimal(n.text) {
		r.addError("C04", path, excerpt(n.text), wantNumber).Hint = hintUnquote
		return 0
	}

	value, _ := strconv.ParseInt(n.text, 10, 64) // an intNode always fits: see isDecimal
	if n.kind != intNode || value < 1 || value > math.MaxInt32 {
		r.expected(n, path, wantNumber)
		return 0
	}
	return int(value)
}

// boolean reads true or false, and reports anything else.
func (r *reader) boolean(n *node, path string) bool {
	if n.kind == boolNode {
		return n.text == "true"
	}

	isQuotedBool := n.kind == textNode && (n.text == "true" || n.text == "false")
	if isQuotedBool {
		r.addError("C04", path, n.text, wantBool).Hint = hintBool
	} else {
		r.expected(n, path, wantBool)
	}

	// Guess what was meant, to avoid follow-up faults.
	return slices.Contains([]string{"true", "yes", "y", "on"}, strings.ToLower(n.text))
}

// list calls f for each item of a list.
func (r *reader) list(n *node, path string, f func(v *node, at string)) {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return
	}
	for i, v := range n.items {
		f(v, indexPath(path, i))
	}
}

// unmarshal reads a string into v and reports whether it succeeded.
func (r *reader) unmarshal(n *node, path, want string, v encoding.TextUnmarshaler) bool {
	s := r.str(n, path, want)
	if n.kind != textNode { // already reported
		return false
	}

	if err := v.UnmarshalText([]byte(s)); err != nil {
		r.addError("C04", path, excerpt(s), want)
		return false
	}
	return true
}

// id reads the ID of a district or a unit.
func (r *reader) id(n *node, path string) string {
	s := r.name(n, path)
	if s != "" {
		r.checkID(s, path)
	}
	return s
}

var validID = regexp.MustCompile(`^[a-z0-9]([a-z0-9_-]*[a-z0-9])?$`)

func (r *reader) checkID(s, path string) {
	if len(s) > maxName || !validID.MatchString(s) {
		r.addError("C04", path, excerpt(s), wantID)
	}
}

// hasDiagnostic reports whether there is a fault at parent, at path or below path.
func (r *reader) hasDiagnostic(parent, path string) bool {
	return slices.ContainsFunc(r.diagnostics, func(f Diagnostic) bool {
		return f.Path == path || f.Path == parent || strings.HasPrefix(f.Path, path+".")
	})
}

// Kind is the kind of a YAML file. Files of all kinds may share a folder.
type Kind string

// The kinds of files, each named after the key that declares it.
const (
	KindProcedure    Kind = "procedure"
	KindDistrict     Kind = "district"
	KindCalendar     Kind = "calendar"
	KindIndicatorSet Kind = "framework"
	KindMapping      Kind = "mapping"
)

// KindOf returns the kind of a file without parsing it, so it also works for an invalid file. A
// file that declares no other kind is a procedure.
func KindOf(b []byte) Kind {
	b = bytes.TrimPrefix(b, []byte("\ufeff"))

	// The order matters: districts and mappings also have a key calendar.
	for _, kind := range []Kind{KindDistrict, KindMapping, KindIndicatorSet, KindCalendar} {
		keyAtMargin := []byte("\n" + kind + ":")
		if bytes.HasPrefix(b, keyAtMargin[1:]) || bytes.Contains(b, keyAtMargin) {
			return kind
		}
	}
	return KindProcedure
}

// DeclaresProcedure reports whether a file names a procedure and has states or steps. Unlike [KindOf]
// it does not mistake another kind of file that lacks its first key for a procedure.
func DeclaresProcedure(b []byte) bool {
	if KindOf(b) != KindProcedure {
		return false
	}

	parsed := Read(b)
	_, hasSteps := parsed.reader.positions["steps"]
	hasStates := len(parsed.Definition.States) > 0
	return parsed.Definition.Name != "" && (hasSteps || hasStates)
}
