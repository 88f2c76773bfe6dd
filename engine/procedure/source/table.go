package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Table is a file in the short form as the cells of a table, for editors that hide the YAML. A cell
// holds any text, so a table keeps a mistake until it is fixed. Change the cells, and [Table.File]
// returns the file with those changes and everything else as it was.
type Table struct {
	Name, Version, Title string
	Total, Fee           string
	Online               bool
	Codes                []string
	Basis, Unverified    []string
	Steps                []TableStep
	Documents, Fields    []TableItem
	// Roles are the titles of the roles of the file and of the template. File ignores them.
	Roles []string
	// Decider says in words who acts in the deciding step, or is empty unless exactly one step decides. File ignores it.
	Decider string

	text []byte
	lang i18n.Lang
}

// TableStep is a step of a [Table]. One whose cells are all empty is left out of the file.
type TableStep struct {
	Name string // its name in the file, or "" for a new step
	// Who is the title of a role. Within is a limit, or "như bước 2" or "as step 2" to share that
	// of the second step of the file as it was read.
	Who, Within, Duty string
	Note              string // the annex's words for who acts, and the comment above it; File ignores it
	// Decides marks the deciding step. Unless exactly one step has it, File leaves the choice as it was.
	Decides bool
}

// TableItem is a document or a field of a [Table]. One without a title is left out of the file.
type TableItem struct {
	Name       string // its name in the file, or "" for a new one
	Title      string
	IsOptional bool
	Type       string // of a field
	IsPersonal bool   // of a field
}

// ReadTable returns a file as a table, with its texts in one language. It returns nil if the file
// is in the long form, or if its YAML is too broken to be rewritten without loss.
func ReadTable(b []byte, lang i18n.Lang) *Table {
	r, root := parseYAML("", b)
	if root == nil || len(r.faults) > 0 || !fitsTable(root) {
		return nil
	}
	legal := root.get("legal")
	notes := commentsOf(root, r.lines).above
	t := &Table{
		text: b, lang: lang, Name: root.get("procedure").String(), Version: root.get("version").String(), Online: root.get("online").String() == "true",
		Codes: root.get("code").texts(), Basis: legal.get("basis").texts(), Unverified: legal.get("unverified").texts(),
	}
	t.Title = t.cell(root.get("title"))
	t.Total = t.cell(root.get("within"))
	t.Fee = t.cell(root.get("fee"))
	roles := rolesOf(root)
	for _, role := range roles {
		t.Roles = append(t.Roles, role.Title.In(lang))
	}
	steps := root.get("steps").entries()
	for _, p := range steps {
		s := TableStep{Name: p.key.text, Who: p.value.get("owner").String(), Within: t.cell(p.value.get("within")), Duty: t.cell(p.value.get("duty"))}
		if i := slices.IndexFunc(roles, func(r procedure.Named) bool { return r.Name == s.Who }); i >= 0 {
			s.Who = t.Roles[i]
		}
		if i := slices.IndexFunc(steps, func(o pair) bool { return s.Within == "as "+o.key.text }); i >= 0 {
			s.Within = asStep(i).In(lang)
		}
		s.Decides = p.value.get("decides").String() == "true"
		s.Note = p.value.get("written").String()
		for _, comment := range notes[p.key] {
			if !strings.HasPrefix(comment, RowComment) { // that one repeats the row's other cells
				s.Note = strings.TrimSpace(s.Note + " " + strings.TrimLeft(comment, "# "))
			}
		}
		t.Steps = append(t.Steps, s)
	}
	t.readDecider(root)
	t.Documents = t.items(root, "documents")
	t.Fields = t.items(root, "data")
	return t
}

// readDecider finds the words for who decides.
func (t *Table) readDecider(root *node) {
	i := t.decidingStep()
	if i < 0 {
		return
	}
	step := root.get("steps").get(t.Steps[i].Name)
	owner := step.get("owner").String()
	_, body := procedure.SplitRole(owner)
	var title string
	for _, role := range Read(t.text).Definition.Roles {
		if role.Name == owner {
			title = role.Title.In(t.lang)
		}
	}
	t.Decider = cmp.Or(title, t.cell(step.get("written")), t.cell(root.get("roles").get(body)), t.Steps[i].Who)
}

// decidingStep returns the index of the step that decides, or -1 unless there is exactly one.
func (t *Table) decidingStep() int {
	decides := func(s TableStep) bool { return s.Decides && !s.isEmpty() }
	i := slices.IndexFunc(t.Steps, decides)
	if slices.ContainsFunc(t.Steps[i+1:], decides) {
		return -1
	}
	return i
}

// fitsTable reports whether a tree is a short file whose parts have the shapes that a table expects.
func fitsTable(root *node) bool {
	isNoMap := func(n *node) bool { return n != nil && n.kind != mapNode }
	hasNoMap := func(key string) bool {
		return slices.ContainsFunc(root.get(key).entries(), func(p pair) bool { return isNoMap(p.value) })
	}
	return root.hasKey("follows") && !root.hasEmptyValue() && !hasNoMap("steps") && !hasNoMap("data") &&
		!slices.ContainsFunc([]string{"legal", "roles", "documents", "data", "steps"}, func(key string) bool { return isNoMap(root.get(key)) })
}

// hasEmptyValue reports whether a key at any depth lacks its value, as when a comma has split a text.
func (n *node) hasEmptyValue() bool {
	return n.kind == emptyNode || slices.ContainsFunc(n.items, (*node).hasEmptyValue) ||
		slices.ContainsFunc(n.pairs, func(p pair) bool { return p.value.hasEmptyValue() })
}

func asStep(i int) i18n.Text { return i18n.T("as step %d", i+1) }

// wording returns the text of a node in both languages, even if it is not a valid text.
func wording(n *node) i18n.Text {
	if text, ok := i18n.Parse(n.String()); ok && n.kind == textNode {
		return text
	}
	return i18n.Verbatim(n.String())
}

func (t *Table) cell(n *node) string { return wording(n).In(t.lang) }

// rolesOf returns the roles that a file declares, those with a body under their own names, and then the others of the
// template.
func rolesOf(root *node) (roles []procedure.Named) {
	for _, p := range root.get("roles").entries() {
		roles = append(roles, procedure.Named{Name: p.key.text, Title: wording(p.value)})
	}
	for _, p := range root.get("steps").entries() {
		owner := p.value.get("owner").String()
		if strings.Contains(owner, "@") && !slices.ContainsFunc(roles, func(r procedure.Named) bool { return r.Name == owner }) {
			roles = append(roles, procedure.Named{Name: owner, Title: i18n.Verbatim(owner)})
		}
	}
	for _, role := range standardRoles {
		if root.get("roles").get(role.Name) == nil {
			roles = append(roles, role)
		}
	}
	return roles
}

func (t *Table) items(root *node, section string) (list []TableItem) {
	for _, p := range root.get(section).entries() {
		x := TableItem{Name: p.key.text, Title: t.cell(p.value), Type: p.value.get("type").String(), IsPersonal: p.value.get("personal").String() == "true"}
		if p.value.kind == mapNode {
			x.Title = cmp.Or(t.cell(p.value.get("title")), x.Name)
		}
		x.IsOptional = slices.ContainsFunc(needers(root), func(n *node) bool { return slices.Contains(n.get("needs").texts(), x.Name+"?") })
		list = append(list, x)
	}
	return list
}

// needers returns the maps that may have the key needs: the top of the file, and then each step.
func needers(root *node) []*node {
	list := []*node{root}
	for _, p := range root.get("steps").entries() {
		list = append(list, p.value)
	}
	return list
}

// Sum adds up the limits of the steps as a decision does, where any day is 8 hours, and formats the sum
// in the unit of the total. order is negative, zero or positive if the sum is less than, equal to or
// more than the total. ok is false unless the total and every limit are days, hours or minutes.
func (t *Table) Sum() (sum i18n.Text, order int, ok bool) {
	total, ok := officeMinutes(t.Total)
	var all int64
	for _, s := range t.Steps {
		minutes, isCounted := officeMinutes(s.Within)
		_, isLimit := parseLimit(s.Within)
		all, ok = all+minutes, ok && isCounted == isLimit
	}
	_, unit, _ := strings.Cut(t.Total, " ")
	one, isUnit := officeMinutes("1 " + unit)
	if !ok || !isUnit || all == 0 {
		return i18n.Text{}, 0, false
	}
	amount := strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%04d", all/one, all%one*10000/one), "0"), ".")
	return i18n.T("%s %s", i18n.Number(amount), unit), cmp.Compare(all, total), true
}

func officeMinutes(limit string) (int64, bool) {
	//i18n:keep vocabulary
	l, ok := parseLimit(limit + " làm việc")
	if !ok {
		l, ok = parseLimit(limit)
	}
	switch n := min(l.N, 1<<24); l.Unit {
	case calendar.WorkingMinute, calendar.Minute:
		return n, ok
	case calendar.WorkingDay, calendar.Day:
		return n * 8 * 60, ok
	}
	return 0, false
}
