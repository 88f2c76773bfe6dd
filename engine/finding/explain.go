package finding

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// placeholders are the names that an indicator's message may use in braces.
var placeholders = []string{
	"condition", "holder", "sender", "returner", "units",
	"count", "lost", "from", "to", "timer",
}

var (
	placeholderPattern = regexp.MustCompile(`\{[^{}]*\}`)
	// optionalPattern matches a part of a message that is dropped if a placeholder in it is
	// empty: "[, at {holder}]".
	optionalPattern = regexp.MustCompile(`\[[^\[\]]*\]`)
)

// Names supplies the display names and local times that a message needs.
type Names interface {
	// Party returns the name of a unit or an officer, Timer the name of a timer.
	Party(Party) i18n.Text
	Timer(name string) i18n.Text
	// Zone returns the district's local time.
	Zone() calendar.Zone
}

// Explain describes the finding in one sentence, by filling in the message of its indicator.
func (f *Finding) Explain(indicator *Indicator, names Names, lang i18n.Lang) string {
	valueOf := func(placeholder string) string {
		return f.placeholderText(strings.Trim(placeholder, "{}"), names).In(lang)
	}
	isEmpty := func(placeholder string) bool { return valueOf(placeholder) == "" }

	// The condition goes in first, because it has placeholders and optional parts of its own.
	text := strings.ReplaceAll(indicator.Message.In(lang), "{condition}", f.Condition.In(lang))

	text = optionalPattern.ReplaceAllStringFunc(text, func(part string) string {
		if slices.ContainsFunc(placeholderPattern.FindAllString(part, -1), isEmpty) {
			return ""
		}
		return strings.Trim(part, "[]")
	})
	return placeholderPattern.ReplaceAllStringFunc(text, valueOf)
}

// partByPlaceholder maps the placeholders that name parties to their part. "units" is
// absent and so names all parties.
var partByPlaceholder = map[string]Part{"holder": Held, "sender": Sent, "returner": Returned}

// placeholderText returns what stands for the placeholder with that name in the finding's message.
func (f *Finding) placeholderText(name string, names Names) i18n.Text {
	switch name {
	case "count":
		return i18n.Verbatim(strconv.Itoa(f.Count))
	case "lost":
		return calendar.DurationText(f.Lost)
	case "shares": // a condition of overdue uses it, although an indicator's own message cannot
		var hours []i18n.Text
		for _, share := range f.Shares {
			hours = append(hours, calendar.DurationText(share))
		}
		return i18n.Join(hours, ", ")
	case "from":
		// A finding about a case may have a due date here, for which midnight is 24:00 of the day before. One about an
		// office has no Seq, because it cites no single journal. Its From is written as the start of a period, with
		// 00:00.
		if f.Seq == 0 {
			return i18n.Verbatim(names.Zone().Format(f.From, instantLayout))
		}
		return dueText(f.From, names.Zone())
	case "to":
		return dueText(f.To, names.Zone())
	case "passes": // like "shares", it is only for a condition
		var passes []i18n.Text
		for i := range f.Passes {
			passes = append(passes, f.Passes[i].explain(names))
		}
		return i18n.Join(passes, "; ")
	case "timer":
		return names.Timer(f.Timer)
	}

	// The other placeholders name parties.
	part := partByPlaceholder[name]
	var parties []i18n.Text
	for _, p := range f.Parties {
		if part == "" || part == p.Part {
			parties = append(parties, names.Party(p))
		}
	}
	return i18n.Join(parties, ", ")
}

const instantLayout = "{date} 15:04"

// dueText formats a time that may be a due, as view.FormatDue does: midnight is 24:00 of the day before.
func dueText(t time.Time, zone calendar.Zone) i18n.Text {
	justBefore := t.Add(-time.Nanosecond)
	isMidnight := zone.Local(justBefore).Day() != zone.Local(t).Day()
	if isMidnight {
		return i18n.Verbatim(zone.Format(justBefore, "{date}") + " 24:00")
	}
	return i18n.Verbatim(zone.Format(t, instantLayout))
}
