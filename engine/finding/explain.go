package finding

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// placeholders are what a sentence may have filled in, by its name in braces: who
// had which part, how often, how long, until when.
var placeholders = []string{"holder", "sender", "returner", "receiver", "hub", "breaker", "units", "count", "lost", "from", "to", "timer"}

var (
	placeholderPattern = regexp.MustCompile(`\{[^{}]*\}`)
	// optionalPattern is a part of a sentence that is left out when a place in it would
	// stay empty: "[, through {hub}]".
	optionalPattern = regexp.MustCompile(`\[[^\[\]]*\]`)
)

// Names are the words that a sentence needs from elsewhere.
type Names interface {
	// Party names a unit or an officer, Timer a clock, in both languages.
	Party(Party) i18n.Text
	Timer(name string) i18n.Text
	// Local is an instant as the district's wall clock shows it.
	Local(time.Time) time.Time
}

// Explain says the finding in one sentence, in both languages. x is its
// indicator, as its framework has it.
func (f *Finding) Explain(x *indicator.Indicator, names Names) i18n.Text {
	fill := func(text string, in i18n.Lang) string {
		at := func(p string) string { return f.placeholderText(strings.Trim(p, "{}"), names).In(in) }
		text = optionalPattern.ReplaceAllStringFunc(text, func(part string) string {
			if slices.ContainsFunc(placeholderPattern.FindAllString(part, -1), func(p string) bool { return at(p) == "" }) {
				return ""
			}
			return strings.Trim(part, "[]")
		})
		return placeholderPattern.ReplaceAllStringFunc(text, at)
	}
	return i18n.Text{VI: fill(x.Message.VI, i18n.VI), EN: fill(x.Message.EN, i18n.EN)}
}

// partByPlaceholder are the places of parties.
var partByPlaceholder = map[string]Part{"holder": Held, "sender": Sent, "returner": Returned, "receiver": Received, "hub": Routed, "breaker": Broke}

func (f *Finding) placeholderText(name string, names Names) i18n.Text {
	switch name {
	case "count":
		return untranslated(strconv.Itoa(f.Count))
	case "lost":
		return FormatWorkingTime(f.Lost)
	case "from":
		return untranslated(names.Local(f.From).Format(instantLayout))
	case "to":
		return untranslated(names.Local(f.To).Format(instantLayout))
	case "timer":
		return names.Timer(f.Timer)
	}
	var vi, en []string
	for _, p := range f.Parties {
		if part := partByPlaceholder[name]; part == "" || part == p.Part {
			t := names.Party(p)
			vi, en = append(vi, t.VI), append(en, t.EN)
		}
	}
	return i18n.Text{VI: strings.Join(vi, ", "), EN: strings.Join(en, ", ")}
}

// instantLayout is how people of the place write an instant.
const instantLayout = "02/01/2006 15:04"

func untranslated(s string) i18n.Text { return i18n.Text{VI: s, EN: s} }

// FormatWorkingTime writes a working time in hours and minutes, cut to whole ones.
func FormatWorkingTime(d time.Duration) i18n.Text {
	h, m := int(d/time.Hour), int(d%time.Hour/time.Minute)
	switch {
	case m == 0:
		return i18n.Textf("%d giờ", "%d h", h)
	case h == 0:
		return i18n.Textf("%d phút", "%d min", m)
	}
	return i18n.Textf("%d giờ %d phút", "%d h %d min", h, m)
}
