package editor

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// worksheetView builds the form controls and labels with which a user corrects an import of procedures. The user edits
// a worksheet: the rows of the imported tables, together with the importer's guess at what each row means.
type worksheetView struct {
	report *annex.Report
	rows   []annex.Row // the rows of report.Worksheet
	lang   i18n.Lang
	focus  annexFocus
	// offices and divisions hold the choices for the drop-down lists. They map each name to its title, which is "" if
	// it is unknown.
	offices, divisions map[string]string
}

// maxAnnexNames is the maximum number of offices, and of divisions, in a drop-down list on the import page. It keeps
// the page small, because the page repeats these lists many times.
const maxAnnexNames = 40

// Choices that the import page's drop-down lists always offer, whatever the imported document contains:
//
//   - annexDesk is the front desk, in the list of roles.
//   - annexCommune is the commune, in the list of offices.
//   - remoteTime says that a table's column holds the time limits for remote communes.
const (
	annexDesk    = "one_stop"
	annexCommune = "commune"
	remoteTime   = annex.MeansTime + ":remote"
)

// communeDivisions returns the titles of a commune's usual divisions, by name.
func communeDivisions(lang i18n.Lang) map[string]string {
	return map[string]string{
		"kinh_te":        ui.Tr(lang, "division::Economy"),
		"van_hoa_xa_hoi": ui.Tr(lang, "division::Culture and society"),
		"van_phong":      ui.Tr(lang, "division::Committee's office"),
	}
}

func newWorksheetView(report *annex.Report, lang i18n.Lang, focus annexFocus) *worksheetView {
	v := &worksheetView{report: report, rows: report.Worksheet.Rows, lang: lang, focus: focus}
	v.offices = map[string]string{annexCommune: v.tr("The commune")}
	// Always offer a commune's usual divisions, because a document may only describe one, as in "the body in charge of
	// land".
	v.divisions = communeDivisions(lang)

	// Also offer the offices and divisions that the rows already name.
	for i, row := range v.rows {
		written := report.Readings[i].Actor
		_, division := procedure.SplitRole(row.Owner)
		addTitle(v.offices, row.At, written)
		addTitle(v.divisions, division, written)
	}

	// If the rows gave no title for an office, use the title from a procedure. Do not add offices here, because of
	// maxAnnexNames.
	for _, table := range report.Procedures {
		for _, office := range table.Offices {
			if title, isOffered := v.offices[office.Name]; isOffered && title == "" {
				v.offices[office.Name] = office.Title
			}
		}
	}
	return v
}

// addTitle adds an office or a division to a map from names to display titles. It recovers the title from the given
// text of the imported document. For example, the name "kinh_te" and the text "Phòng Kinh tế" give "Kinh tế". If
// nothing matches, the title is "", and a later call may fill it in.
//
// A non-empty title is never replaced, and no name is added once the map has maxAnnexNames entries.
func addTitle(titles map[string]string, name, written string) {
	title, isKnown := titles[name]
	hasRoom := isKnown || len(titles) < maxAnnexNames
	if name != "" && title == "" && hasRoom {
		titles[name] = i18n.Capitalise(wordsOfName(name, written))
	}
}

// wordsOfName recovers the original spelling of an ASCII identifier. It searches the given text for the words that
// produced the identifier. For example, the name "kinh_te" and the text "Phòng Kinh tế" give "Kinh tế". It returns ""
// if no words match.
func wordsOfName(name, text string) string {
	words := strings.Fields(text)
	for first := range words {
		rest := strings.ReplaceAll(name, "_", "")
		for last := first; last < len(words); last++ {
			word := i18n.Fold(words[last])
			// The importer omits "và" (and) from names, and punctuation such as a dash folds to "". Skip such words
			// inside a match, but do not start a match with one.
			isFiller := word == "" || word == "va"
			if isFiller && last > first {
				continue
			}
			if isFiller || !strings.HasPrefix(rest, word) {
				break
			}

			rest = rest[len(word):]
			if rest == "" {
				return strings.Trim(strings.Join(words[first:last+1], " "), ",;.()")
			}
		}
	}
	return ""
}

func (v *worksheetView) tr(msg i18n.Msg, args ...any) string { return ui.Tr(v.lang, msg, args...) }

// nameInWords makes a fallback title from an identifier. For example, "kinh_te" becomes "Kinh te".
func nameInWords(name string) string { return i18n.Capitalise(strings.ReplaceAll(name, "_", " ")) }

// officeTitle returns the display title of the office that performs an imported step. office is its name, as in
// [annex.Row.At]. The empty name means the office that runs the procedure.
func (v *worksheetView) officeTitle(office string) string {
	switch office {
	case "":
		return v.tr("The procedure's own office")
	case "place": // the importer's name for a commune that performs a step of a provincial procedure
		office = annexCommune
	}
	return cmp.Or(v.offices[office], nameInWords(office))
}

// roleTitle returns the display title of a role. A role is a rank, optionally followed by "@" and a division. For
// example, "head@kinh_te" is shown as "Head, Economy".
func (v *worksheetView) roleTitle(owner string) string {
	rank, division := procedure.SplitRole(owner)
	var title string
	switch rank {
	case annexDesk:
		title = v.tr("rank::Desk")
	case procedure.RankOfficer:
		title = v.tr("rank::Officer")
	case procedure.RankHead:
		title = v.tr("rank::Head")
	case procedure.RankSigner:
		title = v.tr("rank::Signer")
	case procedure.RankClerk:
		title = v.tr("rank::Clerk")
	default: // an unknown or empty rank
		title = nameInWords(rank)
	}

	if division == "" {
		return title
	}
	return v.tr("rank_in_division::%s, %s", title, cmp.Or(v.divisions[division], nameInWords(division)))
}

// meaningTitle returns the display title for what a column of an imported table contains, such as "Time limit" for
// [annex.MeansTime]. A table can have a further column of time limits for one class of districts, such as remote ones.
// That column's meaning has the form "time:CLASS".
func (v *worksheetView) meaningTitle(meaning string) string {
	switch meaning {
	case annex.MeansNumber:
		return v.tr("meaning::Number")
	case annex.MeansDuty:
		return v.tr("meaning::Duty")
	case annex.MeansActor:
		return v.tr("meaning::Actor")
	case annex.MeansTime:
		return v.tr("meaning::Time limit")
	case remoteTime:
		return v.tr("meaning::Limit in remote communes")
	case annex.MeansNothing, "":
		return v.tr("meaning::Not used")
	}
	return v.tr("Limit for “%s”", strings.TrimPrefix(meaning, annex.MeansTime+":"))
}

// field returns a text input that edits the same value in all the given worksheet rows. name is one of the annexField
// constants, and says which value.
func (v *worksheetView) field(name string, rows []int, label, value string) *forms.Input {
	return v.textInput(name+"."+joinRows(rows...), label, value)
}

// cell returns a text input for editing one cell of an imported table. If several rows are given, the input sets that
// column in all of them. It initially shows the value from the first row.
func (v *worksheetView) cell(rows []int, column int, label string) *forms.Input {
	name := annexFieldCell + "." + joinRows(rows...) + "." + strconv.Itoa(column)
	return v.textInput(name, label, v.rows[rows[0]].Cell(column))
}

func (v *worksheetView) textInput(name, label, value string) *forms.Input {
	return &forms.Input{Name: name, Kind: "text", Label: label, Values: []string{v.takeEntered(name, value)}}
}

// takeEntered returns the text to show in the named input. If the form is being shown again after an error, that is the
// text that the user had entered. Otherwise it is the value parameter, which holds the worksheet's current value.
//
// Several inputs can share a name. Each call consumes the next posted value for that name, so inputs must be created in
// page order.
func (v *worksheetView) takeEntered(name, value string) string {
	entered := v.focus.refused[name]
	if len(entered) == 0 {
		return value
	}
	v.focus.refused[name] = entered[1:]
	return entered[0]
}

// asList converts a text input into a drop-down list of the given values, and returns the same input. The title
// function supplies each label. The input's current value is added to the list if it is missing, because otherwise
// submitting the form untouched would change the value.
func asList(in *forms.Input, values []string, title func(value string) string) *forms.Input {
	if !slices.Contains(values, in.Value()) {
		values = append([]string{in.Value()}, values...)
	}

	in.Kind = "select"
	for _, value := range values {
		in.Choices = append(in.Choices, view.Choice{Value: value, Title: title(value)})
	}
	return in
}

// kindList returns the drop-down list with which the user says what the given rows of an imported table are, such as
// steps, titles or notes. The list initially shows the kind of the first row.
func (v *worksheetView) kindList(rows []int, label string) *forms.Input {
	titles := map[annex.Kind]string{
		annex.KindTitle:       v.tr("kind::Title"),
		annex.KindHeading:     v.tr("kind::Headings"),
		annex.KindPhase:       v.tr("kind::Phase"),
		annex.KindStep:        v.tr("kind::Step"),
		annex.KindAlternative: v.tr("kind::Alternative"),
		annex.KindWait:        v.tr("kind::Wait"),
		annex.KindTotal:       v.tr("kind::Total"),
		annex.KindNote:        v.tr("kind::Note"),
		"":                    v.tr("kind::To be guessed"),
	}
	// The empty kind makes the importer guess again. annex.Kinds omits KindActor and KindColumns, whose rows the
	// importer adds itself.
	var kinds []string
	for _, kind := range slices.Concat(annex.Kinds, []annex.Kind{""}) {
		kinds = append(kinds, string(kind))
	}

	in := v.field(annexFieldKind, rows, label, string(v.rows[rows[0]].Kind))
	return asList(in, kinds, func(kind string) string { return titles[annex.Kind(kind)] })
}

// officeList returns a drop-down list for choosing the office that performs the given rows of an imported table.
//
// The list begins with a default choice, whose value is "". It normally means the office that runs the procedure. But
// if the step says who performs it, such as "Chair of the commune", the default is the office that was chosen for that
// person.
func (v *worksheetView) officeList(rows []int, label string) *forms.Input {
	row := &v.rows[rows[0]]
	offices := append([]string{""}, slices.Sorted(maps.Keys(v.offices))...)
	return asList(v.field(annexFieldAt, rows, label, row.At), offices, func(at string) string {
		if at == "" && v.hasActor(rows[0]) {
			return v.tr("The office of whoever does the step")
		}
		return v.officeTitle(at)
	})
}

// roleList returns the drop-down list with which the user chooses which role performs the given rows of an imported
// table. The choices are the front desk, general ranks such as officer or signer, and the officer and head of each
// known division.
func (v *worksheetView) roleList(rows []int, label string) *forms.Input {
	row := &v.rows[rows[0]]
	var roles []string
	// A step can inherit its role from a KindActor row, which maps a text such as "Chair of the commune" to a role. The
	// empty choice means "inherit", so do not offer it on the KindActor row itself.
	if row.Kind != annex.KindActor {
		roles = append(roles, "")
	}
	roles = append(roles, annexDesk)
	for _, rank := range procedure.Ranks {
		roles = append(roles, rank.Name)
	}
	// Offer only officers and heads for each division, as the importer does in its own guesses.
	for _, division := range slices.Sorted(maps.Keys(v.divisions)) {
		roles = append(roles, procedure.RankOfficer+"@"+division, procedure.RankHead+"@"+division)
	}

	return asList(v.field(annexFieldOwner, rows, label, row.Owner), roles, func(owner string) string {
		switch {
		case owner != "":
			return v.roleTitle(owner)
		case v.hasActor(rows[0]):
			return v.tr("The office of whoever does the step")
		}
		return v.tr("Choose a role") // the row names no actor from which to inherit a role
	})
}

// hasActor reports whether worksheet row i is a step whose text names who performs it (its actor). Such a step inherits
// the actor's office and role, unless the row overrides them.
func (v *worksheetView) hasActor(i int) bool {
	return isStepKind(v.rows[i].Kind) && v.report.Readings[i].Actor != ""
}

// waitList returns the drop-down list for worksheet rows that describe a waiting period. The user chooses whether the
// case waits for the applicant, or until the period has passed.
func (v *worksheetView) waitList(rows []int, label string) *forms.Input {
	in := v.field(annexFieldOwner, rows, label, v.rows[rows[0]].Owner)
	return asList(in, []string{waitsForApplicant, waitsForDate}, v.waitTitle)
}

func (v *worksheetView) waitTitle(owner string) string {
	if owner == waitsForDate {
		return v.tr("Waits until the step's time limit expires")
	}
	return v.tr("Waits for the applicant")
}

// meaningList returns the drop-down list with which the user says what a column of an imported table contains, such as
// the task or the time limit. The importer stores these meanings in a special row below each table's heading. The given
// rows must be such rows, of kind [annex.KindColumns].
func (v *worksheetView) meaningList(rows []int, column int) *forms.Input {
	meanings := []string{
		annex.MeansNumber, annex.MeansDuty, annex.MeansActor, annex.MeansTime, remoteTime, annex.MeansNothing,
	}
	heading := rows[0] - 1 // a KindColumns row directly follows its heading row
	return asList(v.cell(rows, column, v.columnTitle(heading, column)), meanings, v.meaningTitle)
}

// columnTitle returns the title of a column in an imported table. The heading parameter is the index of the table's
// heading row, or -1 if there is none. A column without a title gets a numbered one, such as "Column 1" for column 0.
func (v *worksheetView) columnTitle(heading, column int) string {
	if heading >= 0 && v.rows[heading].Cell(column) != "" {
		return v.rows[heading].Cell(column)
	}
	return v.tr("Column %d", column+1)
}

// meanings returns what each column of an imported table contains, as values such as [annex.MeansTime]. The heading
// parameter is the index of the table's heading row, and the meanings are stored in the next row. The result is nil if
// heading is -1 (no heading) or is the last row.
func (v *worksheetView) meanings(heading int) []string {
	if heading < 0 || heading+1 == len(v.rows) {
		return nil
	}
	return v.rows[heading+1].Cells
}

// text returns a one-line description of row i of the imported tables. For a step, this is its task, and for a title
// row it is the numbered title. For a heading, or a row without a recognised text, the cells are joined with " · ". The
// row's time limit is left out, because the page shows it separately.
func (v *worksheetView) text(i int) string {
	reading := &v.report.Readings[i]
	if v.rows[i].Kind == annex.KindHeading {
		return strings.Join(v.rows[i].Cells, " · ")
	}
	if reading.Duty != "" || reading.Actor != "" {
		// Include a title's number, which identifies the procedure or its variant. Step numbers would only be noise
		// beside the line numbers.
		needsNumber := v.rows[i].Kind == annex.KindTitle && !strings.HasPrefix(reading.Duty, reading.Number)
		if needsNumber {
			return reading.Number + " " + reading.Duty
		}
		return reading.Duty
	}

	isLeftOut := func(cell string) bool { return cell == "" || cell == reading.Time }
	cells := slices.DeleteFunc(slices.Clone(v.rows[i].Cells), isLeftOut)
	return strings.Join(cells, " · ")
}

// abridge shortens a text for a place where it cannot wrap. It keeps at most the given number of words, and replaces
// the middle ones with an ellipsis. For example, abridge("a b c d e f", 4) is "a b … e f". The end is kept because
// similar procedures often differ only at the end of their titles.
func abridge(text string, most int) string {
	words := strings.Fields(text)
	if len(words) <= most {
		return text
	}
	return strings.Join(words[:most/2], " ") + " … " + strings.Join(words[len(words)-most/2:], " ")
}
