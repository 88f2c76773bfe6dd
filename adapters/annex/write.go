package annex

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/procedure/source"
)

// file returns the plan in the short form, as the first version of a procedure.
func (p *outline) file(name string, opts *Options) []byte {
	file := &procedureFile{plan: p}
	file.header(name, p.fullTitle(), p.level, p.codes())
	if p.sector != "" {
		file.line("sector: %s", quote(p.sector))
	}
	file.legal(opts)
	file.totals()
	file.declarations()

	file.line("steps:")
	for _, s := range p.states {
		file.state(s)
	}
	return file.text.Bytes()
}

// procedureFile is the YAML of a procedure while it is being written.
type procedureFile struct {
	plan *outline
	text bytes.Buffer
}

func (f *procedureFile) line(format string, args ...any) { fmt.Fprintf(&f.text, format+"\n", args...) }

// quote returns a text as a YAML string. A bar would divide it into two languages.
func quote(s string) string { return strconv.Quote(strings.ReplaceAll(s, "|", "/")) }

func (f *procedureFile) header(name, title, level string, codes []string) {
	f.line("language: 1\nprocedure: %s\nversion: 1", name)
	if len(codes) > 0 {
		f.line(`code: ["%s"]`, strings.Join(codes, `", "`))
	}
	f.line("level: %s", level)
	f.line("title: %s", quote(title))
}

// legal writes the decision and its date.
func (f *procedureFile) legal(opts *Options) {
	f.line("legal:")
	if opts.Decision != "" {
		f.line("  decision: %s", quote(opts.Decision))
	} else {
		// A procedure without a legal source does not compile, so a placeholder stands in for the decision.
		f.line("  basis: [%s]", quote(source.UnnamedDecision))
	}
	if opts.From != 0 {
		f.line("  from: %q", opts.From)
	}
}

// totals writes the template, the total, and the classes with their totals.
func (f *procedureFile) totals() {
	f.line("follows: one-stop-3")
	f.line("within: %s", quote(f.plan.within(f.plan.balances[0])))

	classes := f.plan.balances[1:]
	if len(classes) == 0 {
		return
	}
	f.line("within_in:")
	for _, b := range classes {
		f.line("  %s: %s", b.class, quote(f.plan.within(b)))
	}
	f.line("classes:")
	for _, b := range classes {
		f.line("  %s: %s", b.class, quote(shorten(f.plan.classTitle(b.class), 200)))
	}
}

// within returns the total of a class, with its cut-off.
func (p *outline) within(b balance) string {
	within, _ := withCutOff(b.binding(), p.totalRow.times[b.class])
	return within
}

// fields writes the fields of the opening. The template supplies the applicant's name only to a file without fields, so
// the first field that somebody adds would remove it.
//
//i18n:keep stored
func (f *procedureFile) fields(needsPlace bool) {
	needs := "applicant_name?"
	f.line("data:\n  applicant_name: {type: string, personal: true, title: %q}", "Họ tên người nộp | Name of the applicant")
	if needsPlace {
		f.line("  %s: {type: district, title: %q}", place, "Xã, phường | Commune or ward")
		needs += ", " + place
	}
	f.line("needs: [%s]", needs)
}

// declarations writes the fields, the other offices and the intermediate results.
func (f *procedureFile) declarations() {
	// The field place names the commune that a province's case concerns. It is needed if that commune does a step, or
	// if the total depends on its class: balances has the ordinary total, and then one for each class of districts. A
	// commune's procedure has the classes of its own district, and needs no field for them.
	hasClasses := f.plan.level == province && len(f.plan.balances) > 1
	f.fields(hasClasses || slices.ContainsFunc(f.plan.states, func(s *state) bool { return s.at == place }))

	for i, office := range f.plan.offices() {
		if i == 0 {
			f.line("roles:")
		}
		f.line("  %s: %s", office.Name, quote(office.Title))
	}

	var declared []string
	for _, s := range f.plan.states {
		name := s.document
		// A step may issue no intermediate result, and several may issue the same one.
		if name == "" || slices.Contains(declared, name) {
			continue
		}
		if declared == nil {
			f.line("documents:")
		}
		declared = append(declared, name)
		f.line("  %s: %s", name, quote(s.issues()))
	}
}

// state writes one entry under "steps:".
func (f *procedureFile) state(step *state) {
	f.line("  %s:", step.name)
	f.word("owner", step.owner)
	f.word("waits_for", step.waitsFor())
	f.quoted("written", step.written())
	if step.row().Decides { // no result leaves before this step
		f.word("decides", "true")
		f.word("not_by", f.plan.examinerBefore(step))
	}
	f.word("at", step.at)
	f.word("issues", step.document)

	f.quoted("within", step.within)
	if step.pauses { // it has a limit, but the total does not count its time
		f.word("pauses", "true")
	}
	f.classLimits(step)

	// The title is the duty, shortened and without its number. It is left out if it equals the duty, its default.
	duty := step.duty()
	if title := shorten(unnumbered(duty), 60); title != duty {
		f.quoted("title", title)
	}
	f.quoted("duty", duty)
}

// word writes a key of a step with a value that needs no quotes, unless that is "".
func (f *procedureFile) word(key, value string) {
	if value != "" {
		f.line("    %s: %s", key, value)
	}
}

// quoted is like word, for any text.
func (f *procedureFile) quoted(key, text string) {
	if text != "" {
		f.word(key, quote(text))
	}
}

func (f *procedureFile) classLimits(s *state) {
	if len(s.withinIn) == 0 {
		return
	}

	f.line("    within_in:")
	for _, b := range f.plan.balances {
		if within := s.withinIn[b.class]; within != "" {
			f.line("      %s: %s", b.class, quote(within))
		}
	}
}
