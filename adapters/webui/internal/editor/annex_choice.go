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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// worksheetView turns the report of an annex into the parts of its page. This file has the controls that those parts
// share, and the titles of their choices.
type worksheetView struct {
	report *annex.Report
	rows   []annex.Row // of the report's worksheet
	lang   i18n.Lang
	focus  annexFocus
	// offices and divisions have the titles of those that the lists offer, by name.
	offices, divisions map[string]string
}

// maxAnnexNames bounds the offices, and the divisions, that a list offers. The list is repeated for every actor.
const maxAnnexNames = 40

// Values of a worksheet that the lists offer whatever the annex says.
const (
	annexDesk    = "one_stop"
	annexCommune = "commune"
	remoteTime   = annex.MeansTime + ":remote"
)

func newWorksheetView(report *annex.Report, lang i18n.Lang, focus annexFocus) *worksheetView {
	v := &worksheetView{report: report, rows: report.Worksheet.Rows, lang: lang, focus: focus}
	v.offices = map[string]string{annexCommune: v.tr("The commune")}
	// An annex may only describe a commune's division ("the body in charge of land"), so the usual ones are offered.
	v.divisions = map[string]string{
		"kinh_te":        v.tr("division::Economy"),
		"van_hoa_xa_hoi": v.tr("division::Culture and society"),
		"van_phong":      v.tr("division::Committee's office"),
	}

	// The lists also offer the offices and divisions that the rows already name.
	for i, row := range v.rows {
		written := report.Readings[i].Actor
		_, division := procedure.SplitRole(row.Owner)
		addTitle(v.offices, row.At, written)
		addTitle(v.divisions, division, written)
	}

	// An office that has got no title from an actor takes the one that a procedure gives it. An office for which the
	// list had no room (see maxAnnexNames) stays out of it.
	for _, table := range report.Procedures {
		for _, office := range table.Offices {
			if title, isOffered := v.offices[office.Name]; isOffered && title == "" {
				v.offices[office.Name] = office.Title
			}
		}
	}
	return v
}

// addTitle notes a name with the words of an actor that spell it. The title stays "" until some actor does.
func addTitle(titles map[string]string, name, written string) {
	title, isKnown := titles[name]
	hasRoom := isKnown || len(titles) < maxAnnexNames
	if name != "" && title == "" && hasRoom {
		titles[name] = i18n.Capitalise(wordsOfName(name, written))
	}
}

// wordsOfName returns the words of a text from which a name was made, such as "Kinh tế" for kinh_te, or "".
func wordsOfName(name, text string) string {
	words := strings.Fields(text)
	for first := range words {
		rest := strings.ReplaceAll(name, "_", "")
		for last := first; last < len(words); last++ {
			word := i18n.Fold(words[last])
			// The import leaves "và" (and) out of the name of a body, and punctuation such as a dash folds to "". Such
			// a word is skipped within a match, but does not begin one.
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

// nameInWords stands in for the title of a name that no actor spells.
func nameInWords(name string) string { return i18n.Capitalise(strings.ReplaceAll(name, "_", " ")) }

// officeTitle returns the title of a row's office, or of the one that a step gets.
func (v *worksheetView) officeTitle(at string) string {
	switch at {
	case "":
		return v.tr("The procedure's own office")
	case "place": // a commune's step in a procedure of the province
		at = annexCommune
	}
	return cmp.Or(v.offices[at], nameInWords(at))
}

// roleTitle returns the title of a role, with its division if it has one.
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
	default: // such as "", for a step of a table that is too long to become a procedure
		title = nameInWords(rank)
	}

	if division == "" {
		return title
	}
	return v.tr("rank_in_division::%s, %s", title, cmp.Or(v.divisions[division], nameInWords(division)))
}

// meaningTitle returns the title of a column's meaning.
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
	return v.tr("Limit for «%s»", strings.TrimPrefix(meaning, annex.MeansTime+":"))
}

// field returns a text input for a field of some rows.
func (v *worksheetView) field(field string, rows []int, label, value string) *forms.Input {
	return v.textInput(field+"."+joinRows(rows...), label, value)
}

// cell returns a text input for a cell of the annex in some rows.
func (v *worksheetView) cell(rows []int, column int, label string) *forms.Input {
	name := annexFieldCell + "." + joinRows(rows...) + "." + strconv.Itoa(column)
	return v.textInput(name, label, cellOf(&v.rows[rows[0]], column))
}

func (v *worksheetView) textInput(name, label, value string) *forms.Input {
	return &forms.Input{Name: name, Kind: "text", Label: label, Values: []string{v.takeEntered(name, value)}}
}

// takeEntered returns what a refused form had in an input, or else the worksheet's value. A question and the table can
// have inputs of one name. Each takes the next value, so they must be made in the order of the page.
func (v *worksheetView) takeEntered(name, value string) string {
	entered := v.focus.refused[name]
	if len(entered) == 0 {
		return value
	}
	v.focus.refused[name] = entered[1:]
	return entered[0]
}

// asList turns an input into a list of values. The list always has the input's own value, or else sending the form
// untouched would change it.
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

// kindList returns the list that says what kind some rows are.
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
	// The empty kind has the import guess the row again. The kinds of the rows that the import itself adds, for actors
	// and for the meanings of columns, are not offered.
	var kinds []string
	for _, kind := range slices.Concat(annex.Kinds, []annex.Kind{""}) {
		kinds = append(kinds, string(kind))
	}

	in := v.field(annexFieldKind, rows, label, string(v.rows[rows[0]].Kind))
	return asList(in, kinds, func(kind string) string { return titles[annex.Kind(kind)] })
}

// officeList returns the list for the office of some rows.
func (v *worksheetView) officeList(rows []int, label string) *forms.Input {
	row := &v.rows[rows[0]]
	offices := append([]string{""}, slices.Sorted(maps.Keys(v.offices))...)
	return asList(v.field(annexFieldAt, rows, label, row.At), offices, func(at string) string {
		if at == "" && v.hasActor(rows[0]) {
			return v.tr("Same as the actor's")
		}
		return v.officeTitle(at)
	})
}

// roleList returns the list for the role of some rows.
func (v *worksheetView) roleList(rows []int, label string) *forms.Input {
	row := &v.rows[rows[0]]
	var roles []string
	// The empty choice leaves a step with the role of its actor. The row of an actor has no such role to fall back on.
	if row.Kind != annex.KindActor {
		roles = append(roles, "")
	}
	roles = append(roles, annexDesk)
	for _, rank := range procedure.Ranks {
		roles = append(roles, rank.Name)
	}
	// As in the import's proposals, only officers and heads work in a division.
	for _, division := range slices.Sorted(maps.Keys(v.divisions)) {
		roles = append(roles, procedure.RankOfficer+"@"+division, procedure.RankHead+"@"+division)
	}

	return asList(v.field(annexFieldOwner, rows, label, row.Owner), roles, func(owner string) string {
		switch {
		case owner != "":
			return v.roleTitle(owner)
		case v.hasActor(rows[0]):
			return v.tr("Same as the actor's")
		}
		return v.tr("Choose a role") // there is no actor to take it from, as in a step that names nobody
	})
}

// hasActor reports whether a row is a step that names an actor, whose office and role it has unless it says otherwise.
func (v *worksheetView) hasActor(i int) bool {
	return isStepKind(v.rows[i].Kind) && v.report.Readings[i].Actor != ""
}

// waitList returns the list that says what some waits wait for.
func (v *worksheetView) waitList(rows []int, label string) *forms.Input {
	in := v.field(annexFieldOwner, rows, label, v.rows[rows[0]].Owner)
	return asList(in, []string{waitsForApplicant, waitsForDate}, v.waitTitle)
}

func (v *worksheetView) waitTitle(owner string) string {
	if owner == waitsForDate {
		return v.tr("Waits until its time is up")
	}
	return v.tr("Waits for the applicant")
}

// meaningList returns the list for the meaning of a column in some columns rows.
func (v *worksheetView) meaningList(rows []int, column int) *forms.Input {
	meanings := []string{
		annex.MeansNumber, annex.MeansDuty, annex.MeansActor, annex.MeansTime, remoteTime, annex.MeansNothing,
	}
	heading := rows[0] - 1 // a columns row directly follows its heading
	return asList(v.cell(rows, column, v.columnTitle(heading, column)), meanings, v.meaningTitle)
}

// columnTitle returns what a heading calls a column. heading is -1 for a row above the first heading.
func (v *worksheetView) columnTitle(heading, column int) string {
	if heading >= 0 && cellOf(&v.rows[heading], column) != "" {
		return cellOf(&v.rows[heading], column)
	}
	return v.tr("Column %d", column+1)
}

// meanings returns the meanings of the columns under a heading. It returns nil for -1, which stands for no heading.
func (v *worksheetView) meanings(heading int) []string {
	if heading < 0 || heading+1 == len(v.rows) {
		return nil
	}
	return v.rows[heading+1].Cells
}

// text returns the words of a row: its duty or title, or else all its cells but the time, which is shown apart.
func (v *worksheetView) text(i int) string {
	reading := &v.report.Readings[i]
	if v.rows[i].Kind == annex.KindHeading {
		return strings.Join(v.rows[i].Cells, " · ")
	}
	if reading.Duty != "" || reading.Actor != "" {
		// The number of a title says which procedure or case it is. Those of steps would only be noise beside the
		// lines.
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

// abridge shortens a text to a number of words, for a place in which it cannot wrap. It keeps the end too, because that
// is where the cases of one procedure differ.
func abridge(text string, most int) string {
	words := strings.Fields(text)
	if len(words) <= most {
		return text
	}
	return strings.Join(words[:most/2], " ") + " … " + strings.Join(words[len(words)-most/2:], " ")
}
