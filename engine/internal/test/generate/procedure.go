// Package generate draws procedures, and the input of their commands, for property-based tests. It does not import the
// engine, so the tests of package decider can use it too.
package generate

import (
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"pgregory.net/rapid"
)

//go:embed templates
var files embed.FS

// templates holds the procedures as text with named choices. Their functions are bound for each drawing.
var templates = template.Must(template.New("").Funcs(new(Procedure).functions(nil)).ParseFS(files, "templates/*"))

// Name is the name of every drawn procedure.
const Name = "drawn"

// Choices maps the name of each choice in the templates to what was chosen. A part that a procedure may lack is "yes"
// or "no".
type Choices map[string]string

// Procedure is one version of a random procedure.
type Procedure struct {
	Version int
	Choices Choices
	Text    string // the procedure's file
}

// NewProcedure draws version 1 of a procedure. It makes the choices in fixed as given, and the others at random.
func NewProcedure(t *rapid.T, fixed Choices) *Procedure {
	p := &Procedure{Version: 1, Choices: Choices{}}
	maps.Copy(p.Choices, fixed)
	p.write(t)
	return p
}

// Next draws the next version of p. It makes some choices again, but only those for which mayChange returns true.
func (p *Procedure) Next(t *rapid.T, mayChange func(choice string) bool) *Procedure {
	next := &Procedure{Version: p.Version + 1, Choices: maps.Clone(p.Choices)}
	for _, choice := range slices.Sorted(maps.Keys(p.Choices)) {
		if mayChange(choice) && rapid.IntRange(0, 2).Draw(t, "change "+choice) == 2 {
			delete(next.Choices, choice)
		}
	}
	next.write(t)
	return next
}

// With returns the next version of p, which makes the given choices in another way.
func (p *Procedure) With(t *rapid.T, changed Choices) *Procedure {
	next := &Procedure{Version: p.Version + 1, Choices: maps.Clone(p.Choices)}
	maps.Copy(next.Choices, changed)
	next.write(t)
	return next
}

// File returns the file of p, or of a procedure that p opens as a child case.
func (p *Procedure) File(name string) ([]byte, error) {
	if name == Name {
		return []byte(p.Text), nil
	}
	return files.ReadFile("templates/" + name + ".yaml")
}

func (p *Procedure) write(t *rapid.T) {
	var text strings.Builder
	bound := template.Must(templates.Clone()).Funcs(p.functions(t))
	if err := bound.ExecuteTemplate(&text, "procedure.tmpl", p); err != nil {
		panic(err)
	}
	p.Text = text.String()
}

// The time limits from which the templates choose. A dated limit reads a field that every procedure asks for.
var (
	plainLimits = []string{
		"5 working days", "3 working days", "10 days", "2 weeks", "1 month", "12 working hours", "36 hours", "same day",
		"2 working days cut-off 15:00", "1.5 working days",
	}
	datedLimits = []string{
		"30 days from noticed", "20 working days from noticed", "1 month from noticed", "240 hours from seen_at",
		"3 days before hearing", "until hearing", "until next 31 March", "5 days from heard_by", "until heard_by",
	}
)

// functions returns the functions with which a template makes its choices. The first argument of each names the choice,
// and a choice that is named twice is made once.
func (p *Procedure) functions(t *rapid.T) template.FuncMap {
	pick := func(choice string, options ...string) string {
		if p.Choices[choice] == "" {
			p.Choices[choice] = rapid.SampledFrom(options).Draw(t, choice)
		}
		return p.Choices[choice]
	}
	oneOrTwo := func(choice string, limits []string) string {
		limit := pick(choice, limits...)
		if pick(choice+" depends", "no", "no", "yes") == "no" {
			return limit
		}
		return fmt.Sprintf("[{when: data.kind == 'shop', within: %s}, %s]", pick(choice+" of a shop", limits...), limit)
	}

	return template.FuncMap{
		"pick":     pick,
		"has":      func(part string) bool { return pick(part, "no", "yes") == "yes" },
		"seldom":   func(part string) bool { return pick(part, "no", "no", "no", "no", "no", "yes") == "yes" },
		"plain":    func(choice string) string { return oneOrTwo(choice, plainLimits) },
		"anyLimit": func(choice string) string { return oneOrTwo(choice, slices.Concat(plainLimits, datedLimits)) },
	}
}
