package source

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Format writes a definition without errors as a file in the long form, which compiles to the
// same machine. The comments of the file that it was read from are lost. If the definition has
// errors, so has the file.
func Format(d *procedure.Definition) []byte {
	var top form
	top.set("language", number(d.Language))
	top.set("procedure", scalar(d.Name))
	top.set("version", number(d.Version))
	top.set("code", scalar(d.Code))
	top.set("level", scalar(d.Level))
	top.set("title", phrase(d.Title))
	top.set("sector", phrase(d.Sector))
	top.nest("legal", formatLegal(d.Legal))
	top.set("fee", formatFee(d))
	top.set("confidential", truth(d.Confidential))
	top.nest("roles", formatNamed(d.Roles))
	var documents, data, clocks, states form
	for _, p := range d.Documents {
		value := phrase(p.Title)
		if len(p.ResultOf) > 0 {
			value = form{"title: " + value, "result_of: " + set(p.ResultOf)}.flow()
		}
		documents.set(p.Name, value)
	}
	for _, f := range d.Data {
		data.set(f.Name, formatField(f).flow())
	}
	for _, k := range d.Clocks {
		clocks.nest(k.Name, formatClock(k))
	}
	for _, s := range d.States {
		if s.Outcome != "" {
			states.set(s.Name, formatState(s).flow())
		} else {
			states.nest(s.Name, formatState(s))
		}
	}
	top.nest("documents", documents)
	top.nest("data", data)
	top.nest("clocks", clocks)
	if d.Open != nil {
		top.set("open", formatMove(*d.Open))
	}
	top.nest("everywhere", formatMoves(d.Everywhere))
	if p := d.LoopPolicy; p != nil {
		top.set("loop_policy", form{"at_most: " + number(p.AtMost), "refuse: " + phrase(p.Refuse)}.flow())
	}
	top.nest("states", states)
	return []byte(strings.Join(top, "\n") + "\n")
}

// form is a YAML map being written, as lines. Keys with empty values are left out.
type form []string

func (f *form) set(key, value string) {
	if value != "" {
		*f = append(*f, scalar(key)+": "+value)
	}
}

func (f *form) nest(key string, inner form) {
	if len(inner) > 0 {
		*f = append(*f, scalar(key)+":")
	}
	for _, line := range inner {
		*f = append(*f, "  "+line)
	}
}

// flow writes a form without nested forms on one line.
func (f form) flow() string {
	if len(f) == 0 {
		return ""
	}
	return "{" + strings.Join(f, ", ") + "}"
}

// needsNoQuotes matches texts that YAML reads as they stand, even inside brackets.
var needsNoQuotes = regexp.MustCompile(`^[\pL\pN]([\pL\pN _|()./%@-]*[\pL\pN).%])?$`)

func scalar(s string) string {
	if s == "" || needsNoQuotes.MatchString(s) && !isAmbiguous(s) && !isDecimal(s) {
		return s
	}
	return inQuotes(s)
}

// inQuotes writes a text in double quotes. YAML has no escape for a byte that is not UTF-8, and would read Go's as
// another character. Such a text is therefore replaced by an invalid byte, for which the reader refuses the file.
func inQuotes(s string) string {
	if !utf8.ValidString(s) {
		return "\"\xff\""
	}
	return strconv.Quote(s)
}

func phrase(t i18n.Text) string { return scalar(t.String()) }

// formatFee writes the fee. Abroad, one that was read from a number stays a number, so that it gains no currency.
func formatFee(d *procedure.Definition) string {
	n, err := strconv.Atoi(strings.ReplaceAll(strings.TrimSuffix(d.Fee.EN, " VND"), ",", ""))
	if err == nil && d.Fee == feeOf(strconv.Itoa(n)) && !d.HasVietnamese() {
		return strconv.Itoa(n)
	}
	return phrase(d.Fee)
}

func number(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

func truth(b bool) string {
	if b {
		return "true"
	}
	return ""
}

func listOf[T any](items []T, format func(T) string) string {
	if len(items) == 0 {
		return ""
	}
	written := make([]string, len(items))
	for i, x := range items {
		written[i] = format(x)
	}
	return "[" + strings.Join(written, ", ") + "]"
}

func set[S ~string](names []S) string {
	return listOf(names, func(s S) string { return scalar(string(s)) })
}

func formatNamed(list []procedure.Named) (f form) {
	for _, x := range list {
		f.set(x.Name, phrase(x.Title))
	}
	return f
}

func formatLegal(l procedure.Legal) (f form) {
	day := func(d calendar.Date) string {
		if d == 0 {
			return ""
		}
		return scalar(d.String())
	}
	f.set("basis", listOf(l.Basis, inQuotes))
	f.set("decision", scalar(l.Decision))
	f.set("source", scalar(l.Source))
	f.set("from", day(l.From))
	f.set("to", day(l.To))
	f.set("unverified", listOf(l.Unverified, inQuotes))
	f.nest("differs", formatNamed(l.Differs))
	return f
}

func formatField(x procedure.Field) (f form) {
	f.set("type", string(x.Type))
	if len(x.Titles) == 0 {
		f.set("values", set(x.Values))
	} else {
		var values form
		for _, v := range x.Values {
			values.set(v, phrase(x.Titles[v]))
		}
		f.set("values", values.flow())
	}
	f.set("personal", truth(x.Personal))
	f.set("from_parent", truth(x.FromParent))
	f.set("search", truth(x.Search))
	f.set("title", phrase(x.Title))
	return f
}

func formatClock(k procedure.ClockDef) (f form) {
	f.set("title", phrase(k.Title))
	f.set("basis", listOf(k.Basis, inQuotes))
	f.set("within", formatAllowance(k.Within))
	f.set("starts", set(k.Starts))
	f.set("stops", set(k.Stops))
	f.set("paused_in", set(k.PausedIn))
	f.set("warn_at", listOf(k.WarnAt, formatWarning))
	return f
}

func formatState(s procedure.StateDef) (f form) {
	f.set("title", phrase(s.Title))
	f.set("outcome", string(s.Outcome))
	f.set("national_status", number(int(s.NationalStatus)))
	f.set("owner", scalar(s.Owner))
	f.set("duty", phrase(s.Duty))
	f.set("waits_for", string(s.WaitsFor))
	f.set("agency", phrase(s.Agency))
	f.set("task", scalar(s.Task))
	f.set("within", formatAllowance(s.Within))
	f.set("warn_at", listOf(s.WarnAt, formatWarning))
	f.set("forward_to", set(s.ForwardTo))
	var children form
	for _, c := range s.Opens {
		var child form
		child.set("procedure", scalar(c.Procedure))
		child.set("at", scalar(c.At))
		if c.Within != (procedure.Limit{}) {
			child.set("within", formatLimit(c.Within))
		}
		child.set("silence", scalar(c.Silence))
		child.set("when", scalar(c.When))
		child.set("with", formatPairs(c.With))
		child.set("returns", formatPairs(c.Returns))
		children.set(c.Name, child.flow())
	}
	f.nest("opens", children)
	f.nest("moves", formatMoves(s.Moves))
	return f
}

func formatPairs(pairs []procedure.Pair) string {
	var f form
	for _, p := range pairs {
		f.set(p.To, scalar(p.From))
	}
	return f.flow()
}

func formatMoves(moves []procedure.MoveDef) (f form) {
	for _, m := range moves {
		if written := formatMove(m); written != "" {
			f.set(m.Event, written)
		} else {
			f.set(m.Event, "{}")
		}
	}
	return f
}

func formatMove(m procedure.MoveDef) string {
	var f, extends form
	f.set("title", phrase(m.Title))
	f.set("by", set(m.By))
	f.set("not_by", set(m.NotBy))
	f.set("when", scalar(m.When))
	f.set("needs", listOf(m.Needs, formatNeed))
	f.set("at_most", number(m.AtMost))
	if m.After != nil {
		f.set("after", formatTrigger(m.After))
	}
	f.set("issues", set(m.Issues))
	f.set("sends_back", truth(m.SendsBack))
	if m.NoTakeBack {
		f.set("take_back", "false")
	}
	for _, e := range m.Extends {
		extends.set(e.Clock, formatLimit(e.Limit))
	}
	f.set("extends", extends.flow())
	if s := m.Suspends; s != nil && s.Reason.IsZero() {
		f.set("suspends", formatLimit(s.Limit))
	} else if s != nil {
		f.set("suspends", formatReason(s.Reason))
	}
	f.set("except", set(m.Except))
	f.set("to", scalar(m.To))
	f.set("choose", listOf(m.Choose, formatBranch))
	return f.flow()
}

func formatBranch(b procedure.BranchDef) string {
	var f form
	f.set("when", scalar(b.When))
	f.set("needs", listOf(b.Needs, formatNeed))
	f.set("issues", set(b.Issues))
	f.set("sends_back", truth(b.SendsBack))
	f.set("refuse", phrase(b.Refuse))
	f.set("to", scalar(b.To))
	return "{" + strings.Join(f, ", ") + "}"
}

func formatNeed(n procedure.Need) string {
	if n.Optional {
		return scalar(n.Name + "?")
	}
	return scalar(n.Name)
}

func formatTrigger(t *procedure.Trigger) string {
	switch t.Kind {
	case procedure.TriggerExpiry:
		return "expiry"
	case procedure.TriggerExpiryOf:
		return "expiry of " + t.Clock
	case procedure.TriggerAllChildren:
		return "all children"
	case procedure.TriggerAnyChild:
		return "any child"
	case procedure.TriggerSupplied:
		return "supplied"
	}
	return formatLimit(t.Limit)
}

func formatAllowance(a procedure.AllowanceDef) string {
	switch {
	case a.As != "":
		return "as " + a.As
	case !a.Reason.IsZero():
		return formatReason(a.Reason)
	case len(a.Limits) == 1:
		return formatLimit(a.Limits[0].Limit)
	}
	return listOf(a.Limits, func(l procedure.LimitDef) string {
		if l.When == "" {
			return formatLimit(l.Limit)
		}
		return form{"when: " + scalar(l.When), "within: " + formatLimit(l.Limit)}.flow()
	})
}

// formatReason writes both languages even if they are the same, which tells it from a limit.
func formatReason(t i18n.Text) string { return scalar(t.VI + " | " + t.EN) }

// formatLimit writes hours rather than minutes where it can.
func formatLimit(l procedure.Limit) string {
	if l.Until != "" || l.CutOff != 0 || l.IsShare() {
		return scalar(l.String())
	}
	return l.Limit.Text().EN
}

func formatWarning(w procedure.Warning) string {
	switch {
	case w.Percent != 0:
		return strconv.Itoa(w.Percent) + "%"
	case w.After:
		return w.Limit.Text().EN + " after"
	}
	return w.Limit.Text().EN + " before"
}
