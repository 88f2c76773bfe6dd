package annex

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// maxSteps is the most steps of the short form.
const maxSteps = 56

// read reads the steps and the total of the table. The error says why it cannot become a procedure.
func (t *table) read() error {
	switch c := t.columns; {
	case t.isHeadless:
		return i18n.NewError("the table has no headings that identify the columns for who acts and for the time limit")
	case c.time < 0:
		return i18n.NewError("the table has no column for the time")
	case c.role < 0:
		return i18n.NewError("the table has no column for who acts")
	case c.name >= 0 && c.duty < 0:
		return i18n.NewError("this is a list of procedures, not a table of steps")
	}
	steps, closing := t.readSteps()
	total := t.readTotal(closing)
	steps, err := t.joinAlternatives(steps)
	if err != nil {
		return err
	}
	steps = t.dropGroups(steps, total)
	t.checkAlternatives(steps)
	switch {
	case len(steps) == 0:
		return i18n.NewError("the table has no steps")
	case len(steps) > maxSteps:
		return i18n.NewError("the table has %d steps, which is more than %d", len(steps), maxSteps)
	case sum(steps) == 0 && !slices.ContainsFunc(steps, func(s step) bool { return sameDayLimit(s.Time) != "" }):
		return i18n.NewError("no step has a limit of its own (line %d says «%s»); write this procedure by hand", steps[0].line, shorten(steps[0].Time, 80))
	}
	t.setLimits(steps)
	t.steps, t.total = steps, total
	t.readActors()
	t.checkColumns()
	t.checkTitle()
	if t.title == "" {
		if t.title = t.rows[0].cell(t.columns.name); t.title == "" {
			t.note("the table has no title; give the procedure one")
		}
	}
	if t.parent != "" {
		t.note("it was read as a case of «%s»", shorten(plainTitle(t.parent), 120))
	}
	return nil
}

// procedure turns a table whose steps have owners into a procedure, which has the given name unless it amends another.
// The error says why it does not compile.
func (t *table) procedure(name string, o *Options) (Procedure, error) {
	p := Procedure{Line: t.line, Index: t.index, Title: t.title, Level: t.level, Name: name, NeedsBody: t.checkOwners(), Problems: []string{}}
	if !t.total.isZero() {
		p.Total = new(t.total.String())
	}
	total := t.checkSum(t.steps, t.total)
	t.checkPostings()
	decision := t.setDecision(func() int {
		file := source.Amend(t.amends.file, t.format(name, total, o), t.amends.next).File
		return slices.IndexFunc(source.Read(file).Rows(), func(r source.Row) bool { return r.Decides })
	})
	p.Decider = decision.decider().In(o.Lang)
	for _, s := range t.steps {
		p.Steps = append(p.Steps, s.Step)
	}
	for _, i := range t.unusedColumns() {
		p.UnusedColumns = append(p.UnusedColumns, shorten(t.columns.headings.cells[i], 120))
	}
	p.Text = t.format(name, total, o)
	if old := t.amends; old != nil {
		a := source.Amend(old.file, p.Text, old.next)
		p.Name = old.Name
		p.Amends = old.Version
		p.Text = a.File
		for _, lost := range a.Lost {
			p.Lost = append(p.Lost, lost.In(o.Lang))
		}
		isSameDecision := i18n.Fold(old.Decision) == i18n.Fold(o.Decision)
		for _, kept := range a.Kept {
			if !isSameDecision { // it may have been amended by hand, and this decision goes back
				a.IsChanged = true
				t.note("%v stays as it was corrected by hand, because the table is unchanged there", kept)
			}
		}
		// A procedure of the province needs no district in order to stand. Any other that runs nowhere gets a version to adopt.
		stands := old.isAdopted || old.Level == province && !old.isWithdrawn && !isSameDecision
		if p.IsUnchanged = !a.IsChanged && (stands || isSameDecision && old.From == o.From); p.IsUnchanged {
			if p.Text, p.NeedsBody = nil, false; isSameDecision {
				p.Text = old.file
			}
			if o.From != 0 && (o.From < old.From || isSameDecision && o.From != old.From) {
				p.Problems = append(p.Problems, i18n.T("An unchanged procedure keeps the date with which it was published. To change the date, cancel or withdraw its decision and import it again.").In(o.Lang))
			}
			return p, nil
		}
	}
	machine, _, faults := source.Procedure("", p.Text, nil)
	for _, f := range faults {
		if machine == nil && !f.Warning {
			return Procedure{}, i18n.NewError("%s %s", f.Code, f.Text())
		}
		t.note("%s %s", f.Code, f.Text())
	}
	for _, problem := range t.problems {
		p.Problems = append(p.Problems, problem.In(o.Lang))
	}
	return p, nil
}

// unusedColumns returns the indexes of the columns that say nothing about the steps, such as forms and products.
func (t *table) unusedColumns() (unused []int) {
	c := t.columns
	for i, h := range c.headings.cells {
		if h != "" && !slices.Contains([]int{c.label, c.duty, c.role, c.agency, c.time, c.name}, i) {
			unused = append(unused, i)
		}
	}
	return unused
}

// checkColumns notes the unused columns that speak of times or of who acts.
func (t *table) checkColumns() {
	c := t.columns
	for _, i := range t.unusedColumns() {
		heading := c.headings.cells[i]
		if begins(words(heading), "thoi gian", "thoi han") {
			t.note("the column «%s» was taken, not «%s»", c.headings.cell(c.time), shorten(heading, 120))
			continue
		}
		namesActor := has(words(heading), "phoi hop", "tham quyen", "co quan", "don vi", "nguoi")
		for _, r := range t.rows {
			cell := r.own(i)
			if amounts, _ := amountsIn(cell, ""); !isTotal(r) && (len(amounts) > 0 || namesActor && len(words(cell)) > 2 && !begins(words(cell), "khong")) {
				t.note("line %d, in the column «%s», was not used: «%s»", r.line, shorten(heading, 60), shorten(cell, 200))
			}
		}
	}
}

// checkSum compares the steps with the total, and returns the total that binds.
func (t *table) checkSum(steps []step, total amount) amount {
	inDays := func(s step) bool {
		//i18n:keep vocabulary
		return hasPrefix(s.within, sameDay) || !s.amount.isZero() && !hasPrefix(s.amount.unit, "giờ", "phút")
	}
	isWorking := slices.ContainsFunc(steps, func(s step) bool { return s.amount.isWorking() })
	all := amountOfMinutes(sum(steps), !slices.ContainsFunc(steps, inDays), isWorking)
	switch {
	case total.isZero():
		t.note("the table states no total; the sum of its steps, %s, was taken", all)
		return all
	case sum(steps) != total.minutes():
		t.note("the steps add up to %s but the total is %s; the total binds", all, total)
	}
	return total
}

//i18n:keep vocabulary
var (
	// titleLead matches the words that every title of an annex begins with.
	titleLead = pattern(`(?i)^(?:quy trình[^:“"]{0,70}: ?|tên (?:thủ tục|tthc)[^:]{0,20}: ?)?[“"]?(?:thủ tục:? )?`)
	// titleHeadings matches the headings of parts and fields that stand before a numbered title, in the same paragraph.
	titleHeadings = pattern(`^(?:\P{Ll}{12,}|(?:Phần )?[A-EIVX]{1,4}[.:] (?i:lĩnh vực|thủ tục hành chính|tthc|quy trình|danh mục)\D*) \d{1,3}(?:\.\d+)* ?[.)] `)
	// titleCode matches the codes in a title, and titleTime the total at its end.
	titleCode = pattern(`(?i)[ –-]*\(?(?:mã [\p{L} ]{0,30}:? ?)?(?:\d\.\d{6}[.\dH]*[,; ]*)+\)?`)
	titleTime = pattern(`(?i)[ .(–-]+(?:tổng )?thời (?:gian|hạn) (?:giải quyết|thực hiện)(?:[^:]{0,20}:| \d).*$`)
)

// titleLabel matches what a title says before its colon, and usualLabel the words of one that says nothing.
//
//i18n:keep vocabulary
var (
	titleLabel = pattern(`(?i)^quy trình([^:“"]{0,70}):`)
	usualLabel = pattern(`^(?:(?:noi bo|lien thong|trong|dien tu|giai quyet|thuc hien|doi voi|thu tuc|hanh chinh|tthc|so|qt|\w*\d\w*|[ivx]+)(?: |$))*$`)
)

// longTitle is more letters than the title of one procedure usually has.
const longTitle = 250

// laterTitle matches the number of another procedure or heading within a title.
var laterTitle = pattern(` (?:\d{1,2}|[IVX]{1,4})[.)] \p{Lu}`)

// checkTitle notes words of the title that plainTitle takes for a mere label, and a title that may hold more than one.
func (t *table) checkTitle() {
	title := titleTime().ReplaceAllString(titleCode().ReplaceAllString(t.title, " "), "")
	if m := titleLabel().FindStringSubmatch(numbering().ReplaceAllString(title, "")); m != nil && !usualLabel().MatchString(words(m[1])) {
		t.note("the title «%s» was shortened to «%s»", shorten(t.title, 200), shorten(plainTitle(t.title), 200))
	}
	if plain := plainTitle(t.title); len([]rune(plain)) > longTitle || laterTitle().MatchString(plain) {
		t.note("the title is long or has a number inside, and may name several procedures: «%s»", shorten(plain, 120))
	}
}

// plainTitle returns a title without the headings before it, and without its number, codes and total.
func plainTitle(title string) string {
	title = titleHeadings().ReplaceAllString(title, "")
	title = titleTime().ReplaceAllString(titleCode().ReplaceAllString(title, " "), "")
	title = titleLead().ReplaceAllString(numbering().ReplaceAllString(title, ""), "")
	letters := []rune(strings.Trim(strings.Join(strings.Fields(strings.NewReplacer("“", "", "”", "").Replace(title)), " "), ` .:"`))
	if len(letters) == 0 {
		return ""
	}
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}

func (t *table) fullTitle() string {
	if t.parent != "" {
		return plainTitle(t.parent) + ". " + plainTitle(t.title)
	}
	//i18n:keep stored
	return cmp.Or(plainTitle(t.title), fmt.Sprint("Thủ tục ở dòng ", t.line))
}

// codes returns the national codes in the title and the lines under it.
func (t *table) codes() []string {
	text := t.parent
	for _, r := range t.about {
		text += " " + r.text()
	}
	codes := nationalCode().FindAllString(text, 100)
	slices.Sort(codes)
	return slices.Compact(codes)
}

// NameOf returns a name for a procedure from the first words of its title, such as "cap-phep", or ""
// if no word is in Latin letters.
func NameOf(title string) string {
	var name string
	for w := range strings.FieldsSeq(words(title)) {
		if len(name)+len(w) > 44 {
			break
		}
		if strings.Trim(w, "abcdefghijklmnopqrstuvwxyz0123456789") == "" && (name != "" || w[0] > '9') {
			name += "-" + w
		}
	}
	return strings.TrimPrefix(name, "-")
}

// name returns the first words of the title, and the code if there is one.
func (t *table) name() string {
	name := cmp.Or(NameOf(t.fullTitle()), "thu-tuc")
	if codes := t.codes(); len(codes) > 0 {
		name += "-" + strings.Replace(codes[0], ".", "-", 1)
	}
	return name
}

// quote returns a text as a YAML string. A bar would divide it into two languages.
func quote(s string) string { return strconv.Quote(strings.ReplaceAll(s, "|", "/")) }

// ownerText returns a role as YAML. What somebody has typed in place of a role must remain one value.
func ownerText(role string) string {
	if strings.Trim(role, "abcdefghijklmnopqrstuvwxyz0123456789_@") != "" {
		return quote(role)
	}
	return role
}

// format returns the file of the table as the first version of a procedure.
func (t *table) format(name string, total amount, o *Options) []byte {
	var b bytes.Buffer
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("language: 1\nprocedure: %s\nversion: 1", name)
	if codes := t.codes(); len(codes) > 0 {
		line(`code: ["%s"]`, strings.Join(codes, `", "`))
	}
	if t.level != "" {
		line("level: %s", t.level)
	}
	line("title: %s\nlegal:", quote(t.fullTitle()))
	if o.Decision != "" {
		line("  decision: %s", quote(o.Decision))
	} else {
		line("  basis: [%s]", quote(source.UnnamedDecision))
	}
	if o.From != 0 {
		line("  from: %q", o.From)
	}
	if len(t.problems) > 0 {
		line("  unverified:")
	}
	for _, problem := range t.problems {
		text := problem.EN // the built-in wording, because it enters the procedure's rules hash
		if o.Lang.Known() == i18n.VI {
			text = problem.VI
		}
		line("    - %s", quote(text))
	}
	line("follows: one-stop-3\n%s%s\nwithin: %s", source.TotalComment, total, quote(total.String()))
	titled := map[string]bool{} // the outside bodies, which pages and reports name
	for _, s := range t.steps {
		_, name := procedure.SplitRole(s.Owner)
		if title := bodyTitle(s.written); s.IsOutside && s.namesBody() && name != "" && title != "" && !titled[name] && !s.home.is(consulted) {
			if titled[name] = true; len(titled) == 1 {
				line("roles:")
			}
			line("  %s: %s", ownerText(name), quote(title))
		}
	}
	line("steps:")
	for _, s := range t.steps {
		if s.section != "" {
			line("  # %s", s.section)
		}
		duty := cmp.Or(s.duty, s.label, s.Role, s.name)
		line("  %s%s", source.RowComment, strings.Join(strings.Fields(s.within+" | "+duty), " "))
		line("  %s:\n    owner: %s", s.name, ownerText(s.Owner))
		if s.written != "" {
			line("    written: %s", quote(s.written))
		}
		if s.Decides {
			line("    decides: true")
		}
		if s.IsOutside {
			line("    waits_for: agency")
		}
		if s.within != "" {
			line("    within: %s", quote(s.within))
		}
		if title := shorten(cmp.Or(numbering().ReplaceAllString(duty, ""), duty), 60); title != duty {
			line("    title: %s", quote(title))
		}
		line("    duty: %s", quote(duty))
	}
	return b.Bytes()
}

// checkPostings notes the rows of a public posting. Only a person can tell whether the row's whole time must pass.
func (t *table) checkPostings() {
	for _, s := range t.steps {
		if begins(unnumbered(s.duty), "niem yet") && !s.amount.isZero() && t.amends == nil {
			t.note("line %d is a public posting; if its whole time must pass before the case goes on, add «waits_for: date» to that step", s.line)
		}
	}
}
