package main

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

//go:embed german.txt
var sentences string

// german renders responses in German from their codes and arguments, without using the engine's own messages.
type german struct{ zone calendar.Zone }

// tr returns the sentence for a key, with each {argument} filled in.
func tr(key string, args map[string]string) string {
	_, sentence, isKnown := strings.Cut(sentences, "\n"+strings.TrimSpace(key)+" = ")
	if !isKnown {
		return cmp.Or(args["otherwise"], tr("unknown", nil))
	}
	sentence, _, _ = strings.Cut(sentence, "\n")
	var pairs []string
	for name, value := range args {
		pairs = append(pairs, "{"+name+"}", value)
	}
	return strings.TrimSpace(strings.NewReplacer(pairs...).Replace(sentence))
}

func (g german) time(t time.Time) string { return g.zone.Format(t, "02.01.2006 15:04") }

// due writes a limit that ends at midnight as 24:00 of its last day. The calendar sets the order of day and month.
func (g german) due(t time.Time) string {
	return strings.ReplaceAll(view.FormatDue(t, g.zone), "/", ".")
}

func (g german) refusal(r view.RefusalDetail) string {
	args := map[string]string{"names": strings.Join(r.Names, ", ")}
	for name, value := range r.Args {
		if t, err := time.Parse(time.RFC3339, value); err == nil {
			value = g.time(t)
		}
		args[name] = value
	}
	return tr("refusal "+string(r.Code)+" "+r.Args["problem"], args)
}

func (g german) entry(e view.Entry) string {
	args := map[string]string{
		"actor": tr("actor "+e.Actor, map[string]string{"otherwise": e.Actor}), "officer": e.Officer, "event_title": e.EventTitle, "to_title": e.ToTitle,
	}
	if e.Assignee != nil {
		args["assignee"] = e.Assignee.Label()
	}
	if e.Deadline != nil && e.Deadline.Due != nil {
		args["due"] = g.due(*e.Deadline.Due)
	}
	return tr("entry "+string(e.Kind), args)
}

func (g german) finding(f view.Finding) string {
	args := map[string]string{
		"count": fmt.Sprint(f.Count), "from": g.time(f.From), "to": g.time(f.To), "working_seconds": fmt.Sprintf("%.0f Std.", f.WorkingSeconds/3600),
	}
	if f.Timer != nil {
		args["timer"] = *f.Timer
	}
	for _, p := range f.Parties {
		for _, name := range []string{string(p.Part), "parties"} {
			args[name] = strings.TrimPrefix(args[name]+", "+cmp.Or(p.Officer, p.Unit), ", ")
		}
	}
	return tr("finding "+f.Indicator, args)
}

func TestCaseCanBeRenderedInGerman(t *testing.T) {
	ctx, s := t.Context(), applied(t, demoCouncil())
	check(t, s.engine.Advance(ctx, at("2026-06-15T17:00:01+01:00")))
	alice := s.officer("alice@ambridge.gov.uk").InLanguage("de")
	seen, err := alice.Case(ctx, reference)
	check(t, err)
	g := german{seen.Zone}
	said := []string{g.entry(seen.History[0]), g.entry(seen.History[len(seen.History)-1]), g.finding(seen.Findings[0])}
	for _, cmd := range []engine.Command{{Event: "reject"}, {Event: "validate", Input: demoForm}, {Event: engine.Forward}} {
		_, err := alice.Do(ctx, reference, cmd)
		if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
			said = append(said, g.refusal(refused.Detail))
		}
	}
	want := `Antragsteller: Apply. Nächster Schritt: Look the site up in the Land Registry.
Die Frist ist abgelaufen: 15.06.2026 17:00.
Bei alice@ambridge.gov.uk ist von 08.06.2026 10:00 bis 15.06.2026 17:00 nichts geschehen.
Es fehlt: reason
Hier nicht vorgesehen: name, site, subject
Diese Funktion ist abgeschaltet.`
	if got := strings.Join(said, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := g.due(at("2026-03-03T00:00:00Z")); got != "02.03.2026 24:00" {
		t.Errorf("a limit that ends with 2 March is due %s", got)
	}
	if !strings.HasPrefix(seen.History[0].Message, "applicant: ") {
		t.Errorf("an unknown language gives %q", seen.History[0].Message)
	}
}

// quotedName matches the name of an argument in the reference.
var quotedName = regexp.MustCompile("`(\\w+)`")

// setString sets a field whose type is a kind of string.
func setString[T ~string](field *T, value string) { *field = T(value) }

// Each code in the reference is rendered from the arguments that the reference lists for it. The tests of package view
// check that the engine gives those arguments.
func TestEveryMessageCodeCanBeRenderedInGerman(t *testing.T) {
	text, err := os.ReadFile("../../../cmd/motcua/docs/reference/codes.md")
	check(t, err)
	sections, now, g := strings.Split(string(text), "\n## "), time.Now(), german{}
	for i, word := range []func(code, row string) string{
		func(code, row string) string {
			r := view.RefusalDetail{Args: map[string]string{}}
			setString(&r.Code, code)
			columns := strings.Split(strings.TrimSuffix(row, "|"), "|")
			for _, arg := range quotedName.FindAllStringSubmatch(columns[len(columns)-1], -1) {
				r.Args[arg[1]] = "invalid"
			}
			return g.refusal(r)
		},
		func(kind, row string) string {
			e := view.Entry{Assignee: &view.Assignee{}}
			setString(&e.Kind, kind)
			if strings.Contains(row, "`deadline`") {
				e.Deadline = &view.DeadlineEvent{Due: &now}
			}
			return g.entry(e)
		},
		func(indicator, row string) string {
			f := view.Finding{Indicator: indicator}
			for _, arg := range quotedName.FindAllStringSubmatch(row, -1) {
				if f.Parties = append(f.Parties, view.FindingParty{Part: view.Part(arg[1]), Unit: "Amt"}); arg[1] == "timer" {
					f.Timer = new("Bescheid")
				}
			}
			return g.finding(f)
		},
	} {
		rows := regexp.MustCompile("(?m)^\\| `([^`]+)`(.*)").FindAllStringSubmatch(sections[i+1], -1)
		for _, row := range rows {
			if sentence := word(row[1], row[2]); sentence == tr("unknown", nil) || strings.Contains(sentence, "{") {
				t.Errorf("german.txt words %s as %q", row[1], sentence)
			}
		}
		if len(rows) < []int{20, 20, 7}[i] {
			t.Errorf("section %d has only %d codes", i+1, len(rows))
		}
	}
}
