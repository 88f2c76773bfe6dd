package source

import (
	"cmp"
	"encoding"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// Bounds of what is read. Names and collections past them are cut, so that
// hostile files stay cheap in every check that follows.
const (
	maxName  = 64
	maxItems = 1000
)

// What C04 says is expected, in both languages.
const (
	wantMap       = "các cặp «khóa: giá trị» | pairs «key: value»"
	wantProcedure = "tệp của một thủ tục, có open và states | the file of a procedure, with open and states"
	wantList      = "danh sách | a list"
	wantString    = "một lời | a text"
	wantWord      = "một tên | a name"
	wantSet       = "một tên hoặc danh sách tên | a name or a list of names"
	wantNumber    = "số nguyên từ 1 trở lên | a whole number of at least 1"
	wantBool      = "true hoặc false | true or false"
	wantName      = "tên dài nhất 64 ký tự | a name of at most 64 characters"
	wantItems     = "nhiều nhất 1000 mục | at most 1000 items"
	wantLimit     = "thời hạn như «5 working days», «3 working hours», «same day cut-off 15:00», «until TRƯỜNG» | a limit such as «5 working days», «3 working hours», «same day cut-off 15:00», «until FIELD»"
	wantTrigger   = "thời hạn, expiry, expiry of THỜI_HẠN, all children, any child hoặc supplied | a limit, expiry, expiry of CLOCK, all children, any child or supplied"
	wantWarning   = "«50%», «3 days before» hoặc «1 day after» | «50%», «3 days before» or «1 day after»"
	wantReason    = "thời hạn, hoặc lời hai thứ tiếng | a limit, or a text in both languages"
	wantDate      = "ngày trong ngoặc kép, như \"2026-12-24\" | a date in quotes, such as \"2026-12-24\""
	wantDays      = "các ngày trong tuần, như mon-fri hoặc sat | days of the week, such as mon-fri or sat"
	wantHours     = "buổi làm việc trong ngoặc kép, như \"07:30-11:30\" | a session in quotes, such as \"07:30-11:30\""
	wantSeason    = "mùa trong ngoặc kép, như \"04-16..10-15\" | a season in quotes, such as \"04-16..10-15\""
	wantID        = "chữ thường không dấu, số, - và _, dài nhất 64 | lower-case letters, digits, - and _, at most 64"
	wantKey       = "khóa này | this key"
	wantCounted   = "thời hạn đếm được, không phải until | a limit that counts, not until"
	wantBranches  = "danh sách nhánh | a list of branches"
	wantGuard     = "điều kiện CEL trong ngoặc kép | a CEL condition in quotes"
)

// entries reads a map from names that the file chooses.
func (r *reader) entries(n *node, path string, each func(name string, v *node, at string)) {
	if !r.isMap(n, path) {
		return
	}
	rest := r.findCommaSplits(n, func(key string) bool { return !strings.ContainsAny(key, " |") })
	for _, p := range n.pairs {
		at := joinPath(path, p.key.text)
		if rest[p.key] != nil {
			r.reportCommaSplit(p, rest[p.key], at)
			continue
		}
		each(p.key.text, p.value, at)
	}
}

func (r *reader) isMap(n *node, path string) bool {
	if n.kind != mapNode {
		r.expected(n, path, wantMap)
	}
	return n.kind == mapNode
}

// findCommaSplits finds, in { }, the keys without a value that are the rest of a text
// which a comma cut, marks the values before them, and returns those.
func (r *reader) findCommaSplits(n *node, known func(string) bool) map[*node]*node {
	if !n.flow {
		return nil
	}
	var rest map[*node]*node
	var base *node
	for _, p := range n.pairs {
		switch {
		case base != nil && p.value.kind == emptyNode && !known(p.key.text):
			if rest == nil {
				rest = map[*node]*node{}
			}
			rest[p.key] = base
			base.splitByComma = true
		case p.value.kind == textNode && p.value.plain:
			base = p.value
		default:
			base = nil
		}
	}
	return rest
}

// reportCommaSplit reports the rest of a text that a comma cut, unless that text,
// unreadable now, was reported itself.
func (r *reader) reportCommaSplit(p pair, base *node, at string) {
	if !base.reported {
		r.fault("C01", at, excerpt(p.key.text)).Hint = hintComma
	}
}

// expected reports a value of the wrong form.
func (r *reader) expected(n *node, path, want string) {
	if n.kind != invalidNode {
		r.fault("C04", path, excerpt(cmp.Or(n.text, lastKey(path), "YAML")), want)
	}
}

// text reads «Vietnamese | English».
func (r *reader) text(n *node, path string) i18n.Text {
	if n.kind == invalidNode {
		return i18n.Text{}
	}
	if n.kind == textNode && !strings.Contains(n.text, "\n") {
		// Of one language alone the other may have been cut off.
		whole := strings.Contains(n.text, "|") || !n.splitByComma && !(n.plain && strings.Contains(r.trailingComment(n), "|"))
		if t, ok := i18n.Parse(n.text); ok && whole {
			return t
		}
	}
	n.reported = true
	r.fault("C05", path).Hint = r.textHint(n)
	return i18n.Text{}
}

// str reads a text in no particular language.
func (r *reader) str(n *node, path, want string) string {
	switch n.kind {
	case textNode:
		return n.text
	case intNode, boolNode:
		r.fault("C38", path).Hint = hintQuote(n.text)
		return n.text
	case invalidNode:
		if n.plain { // as far as one can guess
			return n.text
		}
	default:
		r.expected(n, path, want)
	}
	return ""
}

// name reads one name; whether it exists is a question of meaning.
func (r *reader) name(n *node, path string) string {
	s := r.str(n, path, wantWord)
	if utf8.RuneCountInString(s) > maxName {
		r.fault("C04", path, excerpt(s), wantName)
		return ""
	}
	return s
}

// names reads a set: one name or a list of them.
func (r *reader) names(n *node, path string) (list []string) {
	if n.kind == mapNode || n.kind == emptyNode {
		r.expected(n, path, wantSet)
		return nil
	}
	r.oneOrList(n, path, func(v *node, at string) {
		if name := r.name(v, at); name != "" {
			list = append(list, name)
		}
	})
	return list
}

// strings reads a list of texts. An item with a comma must be in quotes: in
// [ ] the comma would cut it, and a provision must not lose its law.
func (r *reader) strings(n *node, path string) []string {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return nil
	}
	var list []string
	r.oneOrList(n, path, func(v *node, at string) {
		s := r.str(v, at, wantString)
		if v.plain && v.kind == textNode && (strings.Contains(s, ", ") || len(list) > 0 && n.flow && startsProvision(s)) {
			r.fault("C38", at).Hint = hintItem
		}
		if s != "" {
			list = append(list, s)
		}
	})
	return list
}

// startsProvision reports whether s begins as the part of a law that follows a comma.
func startsProvision(s string) bool {
	word, _, _ := strings.Cut(s, " ")
	parts := []string{"điều", "khoản", "điểm", "mục", "chương", "phụ", "article", "clause"}
	return slices.Contains(parts, strings.ToLower(word))
}

// oneOrList calls f with each item of a list. The only item of a list stands at the
// path of the list, as one word would.
func (r *reader) oneOrList(n *node, path string, f func(v *node, at string)) {
	if n.kind != listNode {
		f(n, path)
		return
	}
	for i, v := range n.items {
		at := path
		if len(n.items) > 1 {
			at = indexPath(path, i)
		}
		f(v, at)
	}
}

// positiveInt reads a whole number of at least 1; 0 when it is none.
func (r *reader) positiveInt(n *node, path string) int {
	if n.kind == intNode {
		if i, err := strconv.Atoi(n.text); err == nil && i > 0 && i < 1<<31 {
			return i
		}
	}
	if n.kind == textNode && isDecimal(n.text) {
		r.fault("C04", path, excerpt(n.text), wantNumber).Hint = hintUnquote
		return 0
	}
	r.expected(n, path, wantNumber)
	return 0
}

// boolean reads true or false.
func (r *reader) boolean(n *node, path string) bool {
	if n.kind == boolNode {
		return n.text == "true"
	}
	if n.kind == textNode && (n.text == "true" || n.text == "false") {
		r.fault("C04", path, n.text, wantBool).Hint = hintBool
	} else {
		r.expected(n, path, wantBool)
	}
	return slices.Contains([]string{"true", "yes", "y", "on"}, strings.ToLower(n.text)) // as far as one can guess
}

// list calls f with each item of a list.
func (r *reader) list(n *node, path string, f func(v *node, at string)) {
	if n.kind != listNode {
		r.expected(n, path, wantList)
		return
	}
	for i, v := range n.items {
		f(v, indexPath(path, i))
	}
}

// unmarshal reads a text that a type of the calendar understands.
func (r *reader) unmarshal(n *node, path, want string, v encoding.TextUnmarshaler) bool {
	s := r.str(n, path, want)
	if n.kind != textNode {
		return false
	}
	if err := v.UnmarshalText([]byte(s)); err != nil {
		r.fault("C04", path, excerpt(s), want)
		return false
	}
	return true
}

// id reads the name of a district, a unit or a person.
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
		r.fault("C04", path, excerpt(s), wantID)
	}
}

// hasFault reports whether a fault stands at one of the paths or below the second.
func (r *reader) hasFault(around, path string) bool {
	return slices.ContainsFunc(r.faults, func(f Fault) bool {
		return f.Path == path || f.Path == around || strings.HasPrefix(f.Path, path+".")
	})
}
