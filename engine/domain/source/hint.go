package source

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Hints that are appended to a diagnostic when the author's likely mistake is known.
var (
	hintEncoding    = i18n.T("save the file as UTF-8")
	hintHidden      = i18n.T("there is an invisible character here; retype the text")
	hintDocument    = i18n.T("a second document begins here; keep one per file")
	hintDirective   = i18n.T("remove the line that begins with %")
	hintAnchor      = i18n.T("write the content in full here, instead of using a YAML anchor or alias")
	hintTag         = i18n.T("a text that begins with ! must be in double quotes")
	hintKey         = i18n.T("write “key: value”")
	hintColon       = i18n.T("a text with a colon must be in double quotes")
	hintComma       = i18n.T("a comma cut the text short; put the whole text in double quotes")
	hintItem        = i18n.T("an item with a comma must be in double quotes")
	hintHash        = i18n.T("a # after a space cut the text short; put the whole text in double quotes")
	hintBarNoBreak  = i18n.T("there is a no-break space next to the |; type an ordinary space")
	hintNoBreak     = i18n.T("there is a no-break space; type an ordinary space")
	hintBars        = i18n.T("use only one |, between the two languages")
	hintBarSpacing  = i18n.T("put one space on each side of the |")
	hintLines       = i18n.T("write the text on one line")
	hintBracket     = i18n.T("a text that begins with [ or { must be in double quotes")
	hintSpecialMark = i18n.T("a text that begins with a special character must be in double quotes")
	hintUnclosed    = i18n.T("check that every [ and { is closed")
	hintTab         = i18n.T("indent with spaces, not tabs")
	hintUnquote     = i18n.T("write the number without quotes")
	hintBool        = i18n.T("write true or false, without quotes")
	hintSupplier    = i18n.T("the file of the procedure named here has errors; lint that file to see them")
	hintChild       = i18n.T("the child procedure's file has errors; lint that file")
)

const noBreakSpace = "\u00a0"

// noBreakInSyntax matches a line up to a no-break space that indents it, or that follows its dash or its key.
var noBreakInSyntax = regexp.MustCompile(`^[ -]*(?:[\w.-]+:)?` + noBreakSpace)

func hintDidYouMean(name string) i18n.Text {
	return i18n.T("did you mean “%s”?", name)
}

// hintQuote returns advice on how to rewrite an ambiguous unquoted value, such as yes, null or 1_000. YAML parsers
// interpret such values differently.
func hintQuote(s string) i18n.Text {
	asText := `"` + s + `"`
	switch strings.ToLower(s) {
	case "y", "yes", "on", "true", "n", "no", "off", "false":
		return i18n.T("write true or false; if you mean the word, write %s", asText)
	case "~", "null":
		return i18n.T("for no value, leave the key out; if you mean the word as text, write %s", asText)
	}

	digits := strings.ReplaceAll(s, "_", "")
	if digits != s && isDecimal(digits) { // such as 1_000
		return i18n.T("if you mean a number, write %s; if you mean text, write %s", digits, asText)
	}
	return i18n.T("write %s", `"`+excerpt(s)+`"`)
}

// textHint returns advice on how to fix a YAML value that is not a valid bilingual text of the form "Vietnamese |
// English". It returns the zero Text if it cannot guess the mistake.
func (r *reader) textHint(n *node) i18n.Text {
	withPlainSpaces := strings.ReplaceAll(n.text, "\u00a0", " ")
	hasNoBreakSpaceAtBar := strings.Contains(withPlainSpaces, " | ") && !strings.Contains(n.text, " | ")

	// Only one hint is shown, so test the specific causes first. The last two tests only count the | characters.
	switch {
	case n.splitByComma:
		return hintComma
	case n.kind == mapNode || n.kind == listNode: // YAML reads unquoted text in [ ] or { } as a list or a map
		return hintBracket
	case strings.Contains(n.text, "\n"):
		return hintLines
	case hasNoBreakSpaceAtBar:
		return hintBarNoBreak
	case n.plain && r.trailingComment(n) != "": // outside quotes, " #" starts a YAML comment
		return hintHash
	case strings.Count(n.text, " | ") > 1:
		return hintBars
	case strings.Count(n.text, "|") == 1:
		return hintBarSpacing
	}
	return i18n.Text{}
}

// trailingComment returns the text of the YAML comment that follows n on the same line, or "" if there is none.
func (r *reader) trailingComment(n *node) string {
	line := []rune(r.line(n.pos.Line))
	start := max(n.pos.Col-1, 0)
	if start > len(line) {
		return ""
	}

	_, comment, _ := strings.Cut(string(line[start:]), " #")
	return comment
}

// line returns line i of the file, counting from 1, or "" if i is out of range.
func (r *reader) line(i int) string {
	if i < 1 || i > len(r.lines) {
		return ""
	}
	return r.lines[i-1]
}

// syntaxHint returns advice on how to fix a YAML syntax error at the given position. It looks for common mistakes on
// that line, such as tabs or missing quotes, and returns the zero Text if it finds none.
func (r *reader) syntaxHint(at Position) i18n.Text {
	line := r.line(at.Line)
	indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	if strings.Contains(indent, "\t") {
		return hintTab
	}

	// The remaining hints concern the line's value, so skip any list dash and key.
	value := strings.TrimLeft(line, " -")
	if _, afterKey, hasKey := strings.Cut(value, ": "); hasKey {
		value = strings.TrimLeft(afterKey, " ")
	}
	if value == "" {
		return i18n.Text{}
	}

	first := rune(value[0])
	isQuoted := first == '"' || first == '\''
	opensWithBracket := first == '[' || first == '{'
	endsWithBracket := strings.HasSuffix(value, "]") || strings.HasSuffix(value, "}")
	switch {
	case hasUnclosedBracket(line):
		return hintUnclosed
	case opensWithBracket && endsWithBracket: // a real list or map, in which a colon is normal
		return i18n.Text{}
	case opensWithBracket: // text follows the closing bracket, as in "[Draft] Permit", so a string was probably meant
		return hintBracket
	case strings.ContainsRune("!%&*@`|>", first): // YAML reserves these at the start of a value
		return hintSpecialMark
	case !isQuoted && strings.Contains(value, ": "):
		return hintColon
	}
	return i18n.Text{}
}

// hasUnclosedBracket reports whether a line of YAML has more opening than closing brackets and braces. It ignores
// quoted text.
func hasUnclosedBracket(s string) bool {
	depth := 0
	openQuote := rune(0)
	previous := ' '
	for _, c := range s {
		// A quotation mark inside a word, such as an apostrophe, does not start a quoted string.
		startsWord := strings.ContainsRune(" [{,", previous)
		previous = c

		switch {
		case openQuote != 0:
			if c == openQuote {
				openQuote = 0
			}
		case startsWord && (c == '"' || c == '\''):
			openQuote = c
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		}
	}
	return depth > 0
}

// hintFor returns advice to append to a diagnostic from [procedure.Compile], or the zero Text. For a misspelt name, it
// suggests the closest valid name. If the diagnostic refers to another procedure whose own file has errors, the advice
// says so. broken is the set of such procedures, by name.
func hintFor(d *procedure.Definition, f procedure.Diagnostic, broken map[string]bool) i18n.Text {
	switch {
	case f.Code == "C03": // an undeclared name
		return didYouMean(f.Args[0], candidates(d, f))
	// An invalid value. Args[1] says what was expected, either as a list of words or as a description in the form
	// "Vietnamese | English". Only a list can supply a suggestion.
	case f.Code == "C04" && !strings.Contains(f.Args[1], " | "):
		return didYouMean(f.Args[0], strings.Split(f.Args[1], ", "))
	case f.Code == "C34" && f.Cause == "missing" && broken[f.Args[0]]: // the procedure of a child case
		return hintChild
	case f.Code == "C43" && broken[f.Args[0]]: // a procedure whose result this one needs
		return hintSupplier
	}
	return i18n.Text{}
}

// candidates returns the names that would have been valid where the procedure file uses an undeclared name. They are
// used for a "did you mean" hint. The diagnostic f must have code C03, and f.Cause says which kind of name was
// expected.
func candidates(def *procedure.Definition, f procedure.Diagnostic) (names []string) {
	keys := strings.Split(f.Path, ".")
	keys = keys[max(len(keys)-2, 0):] // keep the last two parts, because a list index may follow the key

	// The cause "owner" is left out on purpose, because its message already says what to write.
	switch f.Cause {
	case "state":
		for _, state := range def.States {
			names = append(names, state.Name)
		}
	case "role":
		for _, role := range def.Roles {
			names = append(names, role.Name)
		}
		// These keywords are valid under "by", but not in other places that take a role, such as "owner".
		if slices.Contains(keys, "by") {
			names = append(names, procedure.ByAssignee, procedure.ByApplicant, procedure.ByParent, procedure.ByProgram)
		}
	case "event":
		for _, transition := range def.Everywhere {
			names = append(names, transition.Event)
		}
		for _, state := range def.States {
			for _, transition := range state.Transitions {
				names = append(names, transition.Event)
			}
		}
	case "class":
		for _, class := range def.Classes {
			names = append(names, class.Name)
		}
	case "timer":
		for _, timer := range def.Timers {
			names = append(names, timer.Name)
		}
	case "need":
		for _, document := range def.Documents {
			names = append(names, document.Name)
		}
		// These keywords are valid under "needs", but not among the values that are passed to a child case.
		if slices.Contains(keys, "needs") {
			names = append(names, procedure.NeedReason, procedure.NeedLacks)
		}
		fallthrough // a transition may also need a field
	case "field":
		for _, field := range def.Data {
			names = append(names, field.Name)
		}
	}
	return names
}

// didYouMean returns a hint that suggests the candidate most similar to a misspelt name. It returns the zero Text if no
// candidate is similar enough.
func didYouMean(name string, candidates []string) i18n.Text {
	if best := nearest(name, candidates); best != "" {
		return hintDidYouMean(best)
	}
	return i18n.Text{}
}

// nearest returns the candidate that a misspelt name most likely stands for, such as "owner" for "ownr". It chooses the
// smallest edit distance, breaks ties alphabetically, and never returns name itself. It returns "" if the smallest
// distance exceeds a third of the name's length, or if the name is longer than maxName.
func nearest(name string, candidates []string) string {
	length := utf8.RuneCountInString(name)
	// The name comes from an untrusted file, and the edit distance is expensive for long names.
	if length > maxName {
		return ""
	}

	best := ""
	bestDistance := length/3 + 1 // the smallest distance that is too large to suggest
	for _, candidate := range candidates {
		// Suggesting the name that was just rejected would not help.
		if candidate == name {
			continue
		}

		distance := i18n.Distance(name, candidate)
		// A tie needs an earlier match, because the initial bestDistance is itself too large to suggest.
		winsTie := distance == bestDistance && best != "" && candidate < best
		if distance < bestDistance || winsTie {
			best = candidate
			bestDistance = distance
		}
	}
	return best
}

// syntaxErrors lists the YAML parser's error messages that have translations. Other messages are shown in English.
var syntaxErrors = []i18n.Msg{
	"mapping value is not allowed in this context",
	"value is not allowed in this context",
	"value is not allowed in this context. map key-value is pre-defined",
	"non-map value is specified",
	"unexpected key name",
	"undefined map key",
	"could not find flow map content",
	"could not find flow mapping end token '}'",
	"',' or '}' must be specified",
	"',' or ']' must be specified",
	"sequence end token ']' not found",
	"could not find '[' character corresponding to ']'",
	"could not find '{' character corresponding to '}'",
	"could not find map value",
	"could not find end character of double-quoted text",
	"could not find end character of single-quoted text",
	"unexpected directive value. document not started",
	"found an invalid key for this map",
	"block sequence entries are not allowed in this context",
	"map key definition includes an implicit line break",
	"found a tab character where an indentation space is expected",
	"found character '\t' that cannot start any token",
	"the YAML cannot be parsed",
}

// translateSyntaxError converts an English error message from the YAML parser to the form "Vietnamese | English". The
// result is the argument of the diagnostic for invalid YAML (C00). A message without a translation is quoted in English
// in both parts.
func translateSyntaxError(message string) string {
	shown := strings.ReplaceAll(message, "\t", "\\t")
	shown = strings.ReplaceAll(shown, " | ", " ") // " | " would be mistaken for the separator between the languages
	shown = excerpt(shown)

	translated := i18n.T("syntax_error::%s", shown)
	switch {
	case slices.Contains(syntaxErrors, i18n.Msg(message)):
		translated = i18n.T(i18n.Msg(message))
	case strings.HasPrefix(message, "invalid header option"):
		translated = i18n.T("invalid header option")
	}
	return translated.VI + " | " + shown
}
