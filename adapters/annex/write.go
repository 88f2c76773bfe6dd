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

	// A limit of "the same day" has no amount, so the sum leaves it out until setLimits has run.
	isSameDay := func(s step) bool { return sameDayLimit(s.Time) != "" }
	switch {
	case len(steps) == 0:
		return i18n.NewError("the table has no steps")
	case len(steps) > maxSteps:
		return i18n.NewError("the table has %d steps, which is more than %d", len(steps), maxSteps)
	case sum(steps) == 0 && !slices.ContainsFunc(steps, isSameDay):
		return i18n.NewError("no step has a limit of its own (line %d says «%s»); write this procedure by hand", steps[0].line, shorten(steps[0].Time, 80))
	}

	t.setLimits(steps)
	t.steps = steps
	t.total = total
	t.readActors()
	t.checkColumns()

	t.checkTitle()
	// A table without a title may name its procedure in a column.
	t.title = cmp.Or(t.title, t.rows[0].cell(t.columns.name))
	if t.title == "" {
		t.note("the table has no title; give the procedure one")
	}
	// The title names only one variant of a procedure. readTextAbove has guessed of which, so that needs a check.
	if t.parent != "" {
		t.note("it was read as a case of «%s»", shorten(plainTitle(t.parent), 120))
	}
	return nil
}

// procedure turns a table whose steps have owners into a procedure, which has the given name unless it amends another.
// The error says why it does not compile.
func (t *table) procedure(name string, opts *Options) (Procedure, error) {
	result := Procedure{Line: t.line, Index: t.index, Title: t.title, Level: t.level, Name: name, Problems: []string{}}
	if !t.total.isZero() { // the report gives only a published total, although the file falls back on the sum
		result.Total = new(t.total.String())
	}

	// These checks come before the file is written, because it lists their notes as unverified.
	result.NeedsBody = t.checkOwners()
	total := t.checkSum(t.steps, t.total)
	t.checkPostings()
	// setDecision calls this function only for an amendment, to learn which row decides in the amended file.
	decision := t.setDecision(func() int {
		file := source.Amend(t.amends.file, nil, t.format(name, total, opts), t.amends.next).File
		return slices.IndexFunc(source.Read(file).Rows(), func(r source.Row) bool { return r.Decides })
	})

	result.Decider = decision.decider().In(opts.Lang)
	for _, s := range t.steps {
		result.Steps = append(result.Steps, s.Step)
	}
	for _, i := range t.unusedColumns() {
		result.UnusedColumns = append(result.UnusedColumns, shorten(t.columns.headings.cells[i], 120))
	}

	result.Text = t.format(name, total, opts)
	if t.amends != nil {
		t.makeAmendment(&result, opts)
		// No new version is made, so there is nothing to compile, and no note of the table needs to be verified.
		if result.IsUnchanged {
			return result, nil
		}
	}

	// Without a machine the file does not compile, and its first error is returned. The faults are sorted by position,
	// so warnings may come before it. If the file compiles, they become notes.
	machine, _, faults := source.Procedure("", result.Text, nil)
	for _, fault := range faults {
		if machine == nil && !fault.Warning {
			return Procedure{}, i18n.NewError("%s %s", fault.Code, fault.Text())
		}
		t.note("%s %s", fault.Code, fault.Text())
	}
	for _, problem := range t.problems {
		result.Problems = append(result.Problems, problem.In(opts.Lang))
	}
	return result, nil
}

// makeAmendment turns result, which has the table as a first version, into the next version of t.amends. If no new
// version is needed, it marks result as unchanged.
func (t *table) makeAmendment(result *Procedure, opts *Options) {
	old := t.amends
	amended := source.Amend(old.file, nil, result.Text, old.next)
	result.Name = old.Name
	result.Amends = old.Version
	result.Text = amended.File
	for _, lost := range amended.Lost {
		result.Lost = append(result.Lost, lost.In(opts.Lang))
	}

	isSameDecision := i18n.Fold(old.Decision) == i18n.Fold(opts.Decision)

	// A procedure that stands needs no new version for a table that changes nothing. It stands if a district has
	// adopted it. One of the province usually runs in no district, so it also stands if it is not withdrawn, except
	// against its own decision, which may be imported again to correct the date. A procedure that does not stand gets a
	// new version to adopt, unless this import only repeats the decision and the date.
	stands := old.isAdopted || (old.Level == province && !old.isWithdrawn && !isSameDecision)
	isSameImport := isSameDecision && old.From == opts.From
	result.IsUnchanged = !amended.IsChanged && (stands || isSameImport)
	if !result.IsUnchanged {
		return
	}

	result.NeedsBody = false // the roles stay as published, so there is no body to ask for
	result.Text = nil
	// If this decision has published the procedure already, its adoption may have been broken off. The caller gets the
	// published file, so that importing the annex again can finish the adoption.
	if isSameDecision {
		result.Text = old.file
	}

	// No new version is made, so a date that was given has no effect. That matters if the date is earlier than the
	// published one, or is meant to correct the date of the same decision.
	asksOtherDate := opts.From < old.From || (isSameDecision && opts.From != old.From)
	if opts.From != 0 && asksOtherDate {
		problem := i18n.T("An unchanged procedure keeps the date with which it was published. To change the date, cancel or withdraw its decision and import it again.")
		result.Problems = append(result.Problems, problem.In(opts.Lang))
	}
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

// checkColumns notes what the unused columns seem to say about times or about who acts.
func (t *table) checkColumns() {
	headings := t.columns.headings
	for _, i := range t.unusedColumns() {
		heading := headings.cells[i]
		// A second column of times gets one note, instead of one for each of its cells.
		if begins(words(heading), "thoi gian", "thoi han") {
			t.note("the column «%s» was taken, not «%s»", headings.cell(t.columns.time), shorten(heading, 120))
			continue
		}

		isForActors := has(words(heading), "phoi hop", "tham quyen", "co quan", "don vi", "nguoi")
		for _, r := range t.rows {
			// The row of a total belongs to no step, and readTotalRow may find its amount in any column.
			if isTotal(r) {
				continue
			}

			cell := r.own(i)
			amounts, _ := amountsIn(cell, "")
			// A very short cell, or one that begins with "không" (none), is taken to name nobody.
			namesActor := isForActors && len(words(cell)) > 2 && !begins(words(cell), "khong")
			if len(amounts) > 0 || namesActor {
				t.note("line %d, in the column «%s», was not used: «%s»", r.line, shorten(heading, 60), shorten(cell, 200))
			}
		}
	}
}

// checkSum compares the steps with the total, and returns the total that binds.
func (t *table) checkSum(steps []step, total amount) amount {
	inDays := func(s step) bool {
		//i18n:keep vocabulary
		return hasPrefix(s.within, sameDay) || (!s.amount.isZero() && !hasPrefix(s.amount.unit, "giờ", "phút"))
	}
	inHours := !slices.ContainsFunc(steps, inDays)
	isWorking := slices.ContainsFunc(steps, func(s step) bool { return s.amount.isWorking() })
	all := amountOfMinutes(sum(steps), inHours, isWorking)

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
	plain := plainTitle(t.title)

	label := titleLabel().FindStringSubmatch(trimTitle(t.title))
	if label != nil && !usualLabel().MatchString(words(label[1])) {
		t.note("the title «%s» was shortened to «%s»", shorten(t.title, 200), shorten(plain, 200))
	}
	if len([]rune(plain)) > longTitle || laterTitle().MatchString(plain) {
		t.note("the title is long or has a number inside, and may name several procedures: «%s»", shorten(plain, 120))
	}
}

// trimTitle returns a title without its codes, its total and its number.
func trimTitle(title string) string {
	title = titleCode().ReplaceAllString(title, " ")
	title = titleTime().ReplaceAllString(title, "")
	return numbering().ReplaceAllString(title, "")
}

// plainTitle returns a title without the headings before it, and without its number, codes and total.
func plainTitle(title string) string {
	title = titleHeadings().ReplaceAllString(title, "")
	title = titleLead().ReplaceAllString(trimTitle(title), "")
	title = strings.NewReplacer("“", "", "”", "").Replace(title)
	title = strings.Join(strings.Fields(title), " ")

	letters := []rune(strings.Trim(title, ` .:"`))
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

// codes returns the national codes in the title, in the lines under it, and in t.parent.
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
		if isAlphanumeric(w) && (name != "" || w[0] > '9') {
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
func (t *table) format(name string, total amount, opts *Options) []byte {
	file := &procedureFile{}
	file.line("language: 1\nprocedure: %s\nversion: 1", name)
	if codes := t.codes(); len(codes) > 0 {
		file.line(`code: ["%s"]`, strings.Join(codes, `", "`))
	}
	if t.level != "" { // the level may be unknown, and a procedure without one is treated as a commune's
		file.line("level: %s", t.level)
	}
	file.line("title: %s", quote(t.fullTitle()))

	file.legal(t.problems, opts)
	file.line("follows: one-stop-3\nwithin: %s", quote(total.String()))
	file.offices(t.steps)

	file.line("steps:")
	for i := range t.steps {
		file.step(&t.steps[i])
	}
	return file.Bytes()
}

// procedureFile is the YAML of a procedure while it is being written.
type procedureFile struct{ bytes.Buffer }

func (f *procedureFile) line(format string, args ...any) { fmt.Fprintf(f, format+"\n", args...) }

// legal writes the decision, its date, and the problems that somebody should verify.
func (f *procedureFile) legal(problems []i18n.Text, opts *Options) {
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

	if len(problems) > 0 {
		f.line("  unverified:")
	}
	for _, problem := range problems {
		// The text enters the hash of the procedure's texts, so it has the built-in wording. That of problem.In would
		// depend on the message catalogues that are installed.
		text := problem.EN
		if opts.Lang.Known() == i18n.VI {
			text = problem.VI
		}
		f.line("    - %s", quote(text))
	}
}

// offices declares the other offices that the steps are at. Pages and reports call each by its title.
func (f *procedureFile) offices(steps []step) {
	var declared []string
	for i := range steps {
		office := steps[i].otherOffice()
		if office == "" || slices.Contains(declared, office) {
			continue
		}

		if declared == nil {
			f.line("roles:")
		}
		declared = append(declared, office)
		f.line("  %s: %s", ownerText(office), quote(officeTitle(steps[i:], office)))
	}
}

// otherOffice returns the name of the other office that does a step, or "" for a step of the table's own office.
func (s *step) otherOffice() string {
	if !s.IsOutside {
		return ""
	}

	// All consulted bodies share one body in their roles. They are different offices, so their words name them.
	_, name := procedure.SplitRole(s.Owner)
	if name == "" || name == consulted.id() {
		return cmp.Or(strings.ReplaceAll(NameOf(s.written), "-", "_"), consulted.id())
	}
	return name
}

// officeTitle returns the title of the office that the first of the steps is at: the body that one of its actors names,
// or else the first actor as it is written.
func officeTitle(steps []step, office string) string {
	for i := range steps {
		s := &steps[i]
		namesOffice := s.otherOffice() == office && s.namesBody() && !s.home.is(consulted)
		if title := bodyTitle(s.written); namesOffice && title != "" {
			return title
		}
	}
	//i18n:keep stored
	return cmp.Or(steps[0].written, "Cơ quan phối hợp")
}

// step writes one entry under "steps:", without the optional keys for which the step has no value.
func (f *procedureFile) step(s *step) {
	// A step without a duty does not compile, so if the cell is empty, whatever else describes the row stands in.
	duty := cmp.Or(s.duty, s.label, s.Role, s.name)
	if s.section != "" {
		f.line("  # %s", s.section)
	}

	f.line("  %s:\n    owner: %s", s.name, ownerText(s.Owner))
	// From the actor as written, a later import learns which role has been confirmed for it: see Catalogue.confirmed.
	if s.written != "" {
		f.line("    written: %s", quote(s.written))
	}
	if s.Decides {
		f.line("    decides: true")
	}
	if s.IsOutside {
		f.line("    at: %s", ownerText(s.otherOffice()))
	}
	if s.within != "" {
		f.line("    within: %s", quote(s.within))
	}

	// The title is the duty, shortened and without its number, unless the number is all there is. It is left out if it
	// equals the duty, which is its default.
	if title := shorten(cmp.Or(numbering().ReplaceAllString(duty, ""), duty), 60); title != duty {
		f.line("    title: %s", quote(title))
	}
	f.line("    duty: %s", quote(duty))
}

// checkPostings notes the timed rows of a public posting in a new procedure. Only a person can tell whether the row's
// whole time must pass.
func (t *table) checkPostings() {
	for _, s := range t.steps {
		if begins(unnumbered(s.duty), "niem yet") && !s.amount.isZero() && t.amends == nil {
			t.note("line %d is a public posting; if its whole time must pass before the case goes on, add «waits_for: date» to that step", s.line)
		}
	}
}
