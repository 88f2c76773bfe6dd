package source

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// Limits on the length of a name, and on the number of items in a list or map. Anything beyond them is reported and cut
// off, so that a hostile file cannot make later checks slow.
const (
	maxName  = 64
	maxItems = 1000
)

// Descriptions of the expected value, for the error that a value is invalid (C04). Each is converted to a string,
// because the arguments of a diagnostic are strings.
var (
	wantMap       = i18n.T("“key: value” pairs").String()
	wantProcedure = i18n.T("a procedure file, with follows and steps, or open and states").String()
	wantList      = i18n.T("a list").String()
	wantString    = i18n.T("a text").String()
	wantWord      = i18n.T("a name").String()
	wantSet       = i18n.T("a name or a list of names").String()
	wantNumber    = i18n.T("a whole number of at least 1").String()
	wantBool      = i18n.T("true or false").String()
	wantName      = i18n.T("a name of at most 64 characters").String()
	wantItems     = i18n.T("at most 1000 items").String()
	wantLimit     = i18n.T("a limit such as “5 working days”, “3 working hours”, “same day cut-off 15:00”, “until FIELD”").String()
	wantTrigger   = i18n.T("a time limit, or one of “every 7 days”, “expiry”, “expiry of TIMER”, “all children”, “any child”, “supplied” and “failure”").String()
	wantWarning   = i18n.T("“50%”, “3 days before”, “1 day after” or “every 3 days after”").String()
	wantReason    = i18n.T("a limit such as “5 working days”, or a reason for having none, in both languages").String()
	wantDate      = i18n.T("a date such as 2026-12-24").String()
	wantDays      = i18n.T("days of the week, such as mon-fri or sat").String()
	wantHours     = i18n.T("a session in quotes, such as \"07:30-11:30\"").String()
	wantSeason    = i18n.T("a season in quotes, such as \"04-16..10-15\"").String()
	wantID        = i18n.T("at most 64 lower-case letters, digits, - and _").String()
	wantKey       = i18n.T("this key").String()
	wantBranches  = i18n.T("a list of branches").String()
	wantGuard     = i18n.T("a CEL condition in quotes").String()
)

// entries reads a YAML map whose keys are names that the author chose, such as the map of states. It calls the given
// function with each entry's key, value and path. It records an error if n is not a map.
//
// A missing pair of quotes can make YAML split a text at a comma, and read the second half as a key. Such an entry is
// reported and skipped.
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

// isMap reports whether n is a YAML map. If it is not, isMap records an error at path.
func (r *reader) isMap(n *node, path string) bool {
	if n.kind != mapNode {
		r.expected(n, path, wantMap)
		return false
	}
	return true
}

// findCommaSplits detects a common mistake in a YAML map that is written in braces: an unquoted text that contains a
// comma. For example, YAML reads {title: Check, then sign} as the title "Check" and a second key "then sign" without a
// value.
//
// The result maps each such false key to the text that it was split from, and that text's splitByComma field is set.
// Keys for which isRealKey returns true are never treated as false keys.
func (r *reader) findCommaSplits(n *node, isRealKey func(string) bool) map[*node]*node {
	if !n.flow { // outside braces, a comma is part of the text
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
			// A number counts too, because "1,5 days" is split into 1 and "5 days".
			base = p.value
		default:
			base = nil
		}
	}
	return splitFrom
}

// reportCommaSplit records an error for an unquoted text that YAML has split at a comma. For example, YAML splits
// {title: Check, then sign} into the value "Check" (base) and an extra key "then sign" (p.key). Nothing is recorded if
// the value already has an error.
func (r *reader) reportCommaSplit(p pair, base *node, at string) {
	if !base.reported {
		r.addError("C01", at, excerpt(p.key.text)).Hint = hintComma
	}
}

// expected adds an error saying that the YAML value n is of the wrong kind. want describes the right kind, such as "a
// list". If n has already been rejected as invalid, no second error is added.
func (r *reader) expected(n *node, path, want string) {
	if n.kind != invalidNode {
		r.addError("C04", path, excerpt(cmp.Or(n.text, lastKey(path), "YAML")), want)
	}
}

// text reads a one-line text for display, usually written in two languages as "Vietnamese | English". If n is not a
// valid text, it records an error (C05) and returns the zero Text.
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

// mayHaveLostLanguage reports whether YAML may have cut off the second half of a bilingual text, written "Vietnamese |
// English". This can happen to an unquoted text in two ways. Inside braces, a comma ends the text. Anywhere, a "#" can
// start a comment.
func (r *reader) mayHaveLostLanguage(n *node) bool {
	if strings.Contains(n.text, "|") {
		return false
	}
	if n.splitByComma {
		return true
	}
	return n.plain && strings.Contains(r.trailingComment(n), "|")
}

// str reads a plain string, one that has no translation. If n is not a string, str records an error and returns its
// best guess, or "". want describes the expected value for the error message, such as "a name".
func (r *reader) str(n *node, path, want string) string {
	switch n.kind {
	case textNode:
		return n.text
	case intNode, boolNode: // must be quoted to count as a string
		r.addError("C38", path).Hint = hintQuote(n.text)
		return n.text
	case invalidNode:
		if n.plain { // return a best guess, to avoid follow-up errors
			return n.text
		}
	default:
		r.expected(n, path, want)
	}
	return ""
}

// name reads an identifier, such as the name of a role or state. If the identifier is too long, it records an error and
// returns "". It does not check that the name is declared.
func (r *reader) name(n *node, path string) string {
	s := r.str(n, path, wantWord)
	if utf8.RuneCountInString(s) > maxName {
		r.addError("C04", path, excerpt(s), wantName)
		return ""
	}
	return s
}

// names reads either a single name or a list of names. It records an error for each invalid item.
func (r *reader) names(n *node, path string) (list []string) {
	// Reject a map or an empty value here, because the message from r.name would suggest that only a single name is
	// allowed.
	if n.kind == mapNode || n.kind == emptyNode {
		r.expected(n, path, wantSet)
		return nil
	}

	r.oneOrList(n, path, func(item *node, at string) {
		// Inside braces, the parser reads an unquoted item such as west:justice as a key and a value. Tell the author
		// to quote the item.
		isSplitByColon := item.kind == mapNode && !item.flow && len(item.pairs) == 1
		if isSplitByColon {
			r.addError("C04", at, excerpt(item.pairs[0].key.text), wantWord).Hint = hintColon
			return
		}

		if name := r.name(item, at); name != "" { // skip empty items and those already reported
			list = append(list, name)
		}
	})
	return list
}

// strings reads a list of free-text strings, such as legal citations. It records an error for an unquoted item that has
// a comma between its words, because inside [ ] YAML would split "Decree 61, Article 7" into two items. For
// consistency, the same rule applies to lists written with dashes.
func (r *reader) strings(n *node, path string) []string {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return nil
	}

	var list []string
	r.oneOrList(n, path, func(item *node, at string) {
		s := r.str(item, at, wantString)
		if item.plain && item.kind == textNode { // other kinds have already been reported
			// Inside [ ], the comma is already gone. Assume a split if this item starts like the second half of a
			// citation, such as "Article 7".
			wasSplitOff := len(list) > 0 && n.flow && startsProvision(s)
			if wasSplitOff || strings.Contains(s, ", ") {
				r.addError("C38", at).Hint = hintItem
			}
		}

		if s != "" { // skip empty items and those already reported
			list = append(list, s)
		}
	})
	return list
}

// startsProvision reports whether s starts with a word for a part of a law, as in "Điều 7" or "Article 7". Such a list
// item is probably the second half of a citation that YAML split at a comma.
func startsProvision(s string) bool {
	word, _, _ := strings.Cut(s, " ")
	//i18n:keep vocabulary
	parts := []string{"điều", "khoản", "điểm", "mục", "chương", "phụ", "article", "clause"}
	return slices.Contains(parts, strings.ToLower(word))
}

// oneOrList calls f with each item of the YAML list n and the item's path. If n is not a list, f is called once with n
// itself. The path includes the item's index only if there are several items.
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

// positiveInt reads an unquoted integer from 1 to math.MaxInt32. For any other value, it records an error and returns
// 0.
func (r *reader) positiveInt(n *node, path string) int {
	if n.kind == textNode && isDecimal(n.text) {
		r.addError("C04", path, excerpt(n.text), wantNumber).Hint = hintUnquote
		return 0
	}

	value, _ := strconv.ParseInt(n.text, 10, 64) // cannot overflow for an intNode: see isDecimal
	if n.kind != intNode || value < 1 || value > math.MaxInt32 {
		r.expected(n, path, wantNumber)
		return 0
	}
	return int(value)
}

// boolean reads an unquoted true or false. For any other value, it records an error and returns a best guess.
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

	// Guess what the author meant, to avoid follow-up errors.
	return slices.Contains([]string{"true", "yes", "y", "on"}, strings.ToLower(n.text))
}

// list calls f with each item of the YAML list n and the item's path. It records an error if n is not a list.
func (r *reader) list(n *node, path string, f func(v *node, at string)) {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return
	}
	for i, v := range n.items {
		f(v, indexPath(path, i))
	}
}

// unmarshal passes the string in n to v.UnmarshalText, and reports whether that succeeded. On failure it records an
// error, in which want describes the expected value.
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

// id reads the ID of a district or unit. If the ID is not valid, it records an error.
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

// hasDiagnostic reports whether a problem has already been recorded for a YAML key, so that callers do not report the
// same mistake twice. For example, with parent "a" and path "a.b", a problem at "a", "a.b" or "a.b.c" counts, but one
// at "a.x" does not.
func (r *reader) hasDiagnostic(parent, path string) bool {
	return slices.ContainsFunc(r.diagnostics, func(f Diagnostic) bool {
		return f.Path == path || f.Path == parent || strings.HasPrefix(f.Path, path+".")
	})
}

// Kind says what a YAML file defines, such as a procedure or a calendar. Files of all kinds may share a folder; use
// [KindOf] to tell them apart.
type Kind string

// The kinds of YAML file. Each value is the top-level key that identifies a file of that kind.
const (
	KindProcedure    Kind = "procedure"
	KindDistrict     Kind = "district"
	KindCalendar     Kind = "calendar"
	KindIndicatorSet Kind = "framework"
	KindMapping      Kind = "mapping"
)

// KindOf returns the kind of the YAML file b. It only searches for a top-level key such as "district:", so it also
// works for a file that cannot be parsed. The default is [KindProcedure].
//
// JSON is YAML too. A JSON object is recognised if it is well formed and has the key "language", which sets it apart
// from other data.
func KindOf(b []byte) Kind {
	b = bytes.TrimPrefix(b, []byte("\ufeff"))

	var object map[string]json.RawMessage
	isJSON := json.Unmarshal(b, &object) == nil && object["language"] != nil

	// Check for a calendar last, because district and mapping files also have a "calendar:" key.
	for _, kind := range []Kind{KindDistrict, KindMapping, KindIndicatorSet, KindCalendar} {
		keyAtMargin := []byte("\n" + kind + ":")
		isInYAML := bytes.HasPrefix(b, keyAtMargin[1:]) || bytes.Contains(b, keyAtMargin)
		if isInYAML || (isJSON && object[string(kind)] != nil) {
			return kind
		}
	}
	return KindProcedure
}

// DeclaresProcedure reports whether the YAML file b names a procedure and has states or steps. It is stricter than
// [KindOf], which treats every file that it does not recognise as a procedure.
func DeclaresProcedure(b []byte) bool {
	if KindOf(b) != KindProcedure {
		return false
	}

	parsed := Read(b)
	_, hasSteps := parsed.reader.positions["steps"]
	hasStates := len(parsed.Definition.States) > 0
	return parsed.Definition.Name != "" && (hasSteps || hasStates)
}
