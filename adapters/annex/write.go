package annex

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/source"
)

// file generates the YAML file for version 1 of the procedure, under the given name. The file uses the short form of
// the procedure language, which lists steps instead of states and transitions.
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

// procedureFile builds the YAML text of a procedure file, line by line.
type procedureFile struct {
	plan *outline
	text bytes.Buffer
}

func (f *procedureFile) line(format string, args ...any) { fmt.Fprintf(&f.text, format+"\n", args...) }

// quote returns s as a quoted YAML string. It replaces "|" with "/", because procedure files use "|" to separate the
// Vietnamese and English versions of a text.
func quote(s string) string { return strconv.Quote(strings.ReplaceAll(s, "|", "/")) }

func (f *procedureFile) header(name, title, level string, codes []string) {
	f.line("language: 1\nprocedure: %s\nversion: 1", name)
	if len(codes) > 0 {
		f.line(`code: ["%s"]`, strings.Join(codes, `", "`))
	}
	f.line("level: %s", level)
	f.line("title: %s", quote(title))
}

// legal writes the "legal" section of the file. The section cites the official decision that published the procedure,
// and gives the date on which the procedure takes effect.
func (f *procedureFile) legal(opts *Options) {
	f.line("legal:")
	if opts.Decision != "" {
		f.line("  decision: %s", quote(opts.Decision))
	} else {
		// Write a placeholder, because a procedure without a legal source does not compile.
		f.line("  basis: [%s]", quote(source.UnnamedDecision))
	}
	if opts.From != 0 {
		f.line("  from: %q", opts.From)
	}
}

// totals writes the name of the template that the procedure follows, and the procedure's total time limit. If classes
// of districts, such as remote districts, have their own totals, it also writes those totals and declares the classes.
// The first element of f.plan.balances holds the default total, and each further element holds the total for one class.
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

// within formats the value of the "within" key in a procedure file, which is the total time limit. The procedure is
// being imported from a table of steps. If that table has no total, the sum of the steps is used. If it gives a daily
// cut-off time for receiving applications, such as 15:00, that time is appended.
func (p *outline) within(b balance) string {
	within, _ := withCutOff(b.binding(), p.totalRow.times[b.class])
	return within
}

// fields declares the data fields that are entered when a case is opened. They are the applicant's name and, if
// needsPlace is true, the commune that the case concerns.
//
// A procedure file that declares no fields gets applicant_name automatically. That field is declared here anyway,
// because otherwise it would disappear as soon as somebody added another field.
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

// declarations writes the sections that declare the procedure's data fields, the outside offices that perform steps,
// and the intermediate documents that steps issue.
func (f *procedureFile) declarations() {
	// Each case of a provincial procedure must name its commune, in the field "place", if either of these holds:
	//
	//   - The commune performs a step.
	//   - The total time differs for some classes of commune, such as "remote". Each such class adds an element to
	//     f.plan.balances.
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
		// Many steps issue no document, and several steps may issue the same document.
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

// state writes the YAML for one step or waiting period in the "steps" section.
func (f *procedureFile) state(step *state) {
	f.line("  %s:", step.name)
	f.word("owner", step.owner)
	f.word("waits_for", step.waitsFor())
	f.quoted("written", step.written())
	if step.row().Decides { // this step signs the final result
		f.word("decides", "true")
		f.word("not_by", f.plan.examinerBefore(step))
	}
	f.word("at", step.at)
	f.word("issues", step.document)

	f.quoted("within", step.within)
	if step.pauses { // the step has a limit, but its time does not count towards the total
		f.word("pauses", "true")
	}
	f.classLimits(step)

	// Use the shortened description as the title. Omit the title if it equals the description, which is its default.
	duty := step.duty()
	if title := shorten(unnumbered(duty), 60); title != duty {
		f.quoted("title", title)
	}
	f.quoted("duty", duty)
}

// word writes one key of a step, with a value that needs no quoting. It writes nothing if the value is "".
func (f *procedureFile) word(key, value string) {
	if value != "" {
		f.line("    %s: %s", key, value)
	}
}

// quoted writes one key of a step, with the text as a quoted string. It writes nothing if the text is "".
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
