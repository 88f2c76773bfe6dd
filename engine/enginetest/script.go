package enginetest

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// script is a parsed scenario file.
type script struct {
	file     string
	newline  string  // the line ending that the file uses
	lines    []*line // everything except results, including comments and blank lines
	steps    []*line // the lines to run
	calendar *line   // the line that names the calendar, or nil
}

// line is a line of a scenario, together with the results below it. It has the form
//
//	[DATE TIME [ACTOR]] VERB [@CASE] [WORD]...
type line struct {
	number  int
	text    string
	results []string // without their indentation

	localTime string // such as "2026-03-06T16:00:00"; "" if the line has no date
	actor     string // who sends the event; "" if verb is a keyword
	verb      string // an event to send to a case, or a keyword such as "show"
	caseName  string
	args      []string
}

// keywords maps each verb that has no actor to its number of arguments.
var keywords = map[string]int{
	"calendar": 1, "load": 1, "sweep": 0, "asleep": 0, "awake": 0, "show": 0, "loops": 0, "findings": 0, "charge": 0,
}

// queries holds the keywords that print something about a case.
var queries = map[string]func(*runner, context.Context, *namedCase) error{
	"show": (*runner).show, "loops": (*runner).loops, "findings": (*runner).findings, "charge": (*runner).charge,
}

func (l *line) isDated() bool   { return l.localTime != "" }
func (l *line) isCommand() bool { return l.actor != "" }
func (l *line) isQuery() bool   { return !l.isCommand() && queries[l.verb] != nil }

func (l *line) indent() string {
	return strings.TrimSuffix(l.text, strings.TrimLeftFunc(l.text, unicode.IsSpace))
}

// leadingTime captures the date and the time of day with which a line begins. They need not be valid.
var leadingTime = regexp.MustCompile(`^(\d+[-/.]\d+[-/.]\d+)(?:T|\s*)(\S*)`)

func parseScript(file string, text []byte) (*script, error) {
	text, err := i18n.Decode(text)
	if err != nil {
		return nil, i18n.NewError("%s: %s", file, i18n.ErrorText(err))
	}
	s := &script{file: file, newline: "\n"}
	if bytes.Contains(text, []byte("\r\n")) {
		s.newline = "\r\n"
	}

	for i, written := range slices.Collect(strings.Lines(string(text))) {
		l := &line{number: i + 1, text: strings.TrimRightFunc(written, unicode.IsSpace)}
		if err := s.add(l); err != nil {
			return nil, s.errorAt(l, err)
		}
	}
	if !slices.ContainsFunc(s.steps, (*line).isCommand) {
		return nil, i18n.NewError("%s: the scenario has no command, so it tests nothing; add a line such as “31/03/2026 09:00 clerk open permit”", file)
	}
	return s, nil
}

// add appends l to the script. An undated line that is indented further than the last step is a result of that step.
func (s *script) add(l *line) error {
	text := strings.TrimSpace(l.text)
	if text == "" || strings.HasPrefix(text, "#") {
		s.lines = append(s.lines, l)
		return nil
	}
	if len(s.steps) > 0 && !leadingTime.MatchString(text) {
		if last := s.steps[len(s.steps)-1]; len(l.indent()) > len(last.indent()) {
			last.results = append(last.results, text)
			return nil
		}
	}

	if err := l.parse(text); err != nil {
		return err
	}
	s.lines = append(s.lines, l)
	switch {
	case l.isCommand() || l.verb != "calendar":
		s.steps = append(s.steps, l)
	case s.calendar != nil || len(s.steps) > 0:
		return i18n.NewError("name the calendar once, before the first command")
	default:
		s.calendar = l
	}
	return nil
}

func (l *line) parse(text string) error {
	if match := leadingTime.FindStringSubmatch(text); match != nil {
		l.localTime = parseLocalTime(match[1], match[2])
		if !l.isDated() {
			return i18n.NewError("“%s” is not a date and time; write 31/03/2026 09:00 or 2026-03-31 09:00", match[0])
		}
		text = text[len(match[0]):]
	}

	all, err := splitWords(text)
	if err != nil {
		return err
	}
	var words []string
	for _, word := range all {
		if name, ok := strings.CutPrefix(word, "@"); ok {
			l.caseName = name
		} else {
			words = append(words, word)
		}
	}

	switch {
	case isKeywordLine(words):
	case !l.isDated():
		return i18n.NewError("cannot read “%s”; begin a command with its date and time, indent a result, or write show, loops, findings or charge", text)
	case len(words) < 2 || words[0] == "open" || strings.Contains(words[1], "="):
		return i18n.NewError("after the time, write who acts and then the event, as in “clerk validate”")
	default:
		l.actor = words[0]
		words = words[1:]
	}
	l.verb = words[0]
	l.args = words[1:]

	if l.verb == "open" && (len(l.args) == 0 || strings.ContainsAny(l.args[0], "=:.")) {
		return i18n.NewError("write the name of the procedure after open, as in “clerk open permit”")
	}
	return nil
}

func isKeywordLine(words []string) bool {
	if len(words) == 0 {
		return false
	}
	arguments, ok := keywords[words[0]]
	return ok && len(words) == 1+arguments
}

// parseLocalTime converts a date and a time of day to ISO 8601. For example, "6/3/2026" or "2026-03-06", with "16:00",
// gives "2026-03-06T16:00:00". It returns "" if either part is invalid.
func parseLocalTime(day, timeOfDay string) string {
	const timeLayout = "T15:04:05.999999"
	if lacksSeconds := strings.Count(timeOfDay, ":") == 1; lacksSeconds {
		timeOfDay += ":00"
	}

	for _, dayLayout := range []string{"2/1/2006", time.DateOnly} {
		if t, err := time.Parse(dayLayout+timeLayout, day+"T"+timeOfDay); err == nil {
			return t.Format(time.DateOnly + timeLayout)
		}
	}
	return ""
}

// splitWords splits a line into words at spaces. Spaces inside double quotes do not split, and the quotes are removed:
// `a b="c d"` gives "a" and "b=c d".
func splitWords(s string) (words []string, err error) {
	var word strings.Builder
	inQuotes := false
	inWord := false // differs from word.Len() > 0, because "" is a word
	for _, r := range s {
		switch {
		case r == '"':
			inQuotes = !inQuotes
			inWord = true
		case unicode.IsSpace(r) && !inQuotes:
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
		default:
			word.WriteRune(r)
			inWord = true
		}
	}

	if inQuotes {
		return nil, i18n.NewError("a quotation mark is not closed")
	}
	if inWord {
		words = append(words, word.String())
	}
	return words, nil
}

// format returns the text of the scenario, with each line's current results.
func (s *script) format() []byte {
	var text bytes.Buffer
	for _, l := range s.lines {
		text.WriteString(l.text + s.newline)
		for _, result := range l.results {
			text.WriteString(l.indent() + "  " + result + s.newline)
		}
	}
	return text.Bytes()
}

func (s *script) errorAt(l *line, err error) error {
	return i18n.NewError("%s: %s", s.file+":"+strconv.Itoa(l.number), i18n.ErrorText(err))
}
