package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// File returns the file of a table that came from [ReadTable]. If no cell has changed, it is the
// file that was read, byte for byte. Otherwise its other keys and its comments are kept, but not
// its spacing.
//
// A changed text replaces both languages; "Việt | English" gives two. A removed item is also
// removed from the keys that refer to it: back_to, not_by, needs and roles. A Who that matches no
// role becomes a role's title; sort classifies its words as a role, or returns "". A role with a
// body, or one that is still free, takes the title, and otherwise a role is added.
func (t *Table) File(sort func(who string) (role string)) []byte {
	r, root := parseYAML("", t.text)
	notes := commentsOf(root, r.lines)
	before := notes.file(root)

	putText(root, "procedure", t.Name)
	putAmount(root, "version", t.Version)
	putText(root, "title", t.Title)
	putAmount(root, "within", t.Total)
	putAmount(root, "fee", t.Fee)
	root.putFlag("online", t.Online)
	putLines(root, "code", t.Codes, true)
	legal := cmp.Or(root.get("legal"), &node{kind: mapNode})
	putLines(legal, "basis", t.Basis, false)
	putLines(legal, "unverified", t.Unverified, false)
	root.putMap("legal", legal)
	t.putSteps(root, sort)
	t.putItems(root)

	if after := notes.file(root); after != before {
		return []byte(after)
	}
	return t.text
}

// tidy returns what was typed or pasted on one line, without what cannot be seen.
func tidy(cell string) string {
	visible := strings.Map(func(c rune) rune {
		if isInvisible(c) && !unicode.IsSpace(c) {
			return -1
		}
		return c
	}, cell)
	return norm.NFC.String(strings.Join(strings.Fields(visible), " "))
}

// says reports whether a cell shows a text, in either language.
func says(cell string, text i18n.Text) bool {
	wordings := []string{text.VI, text.EN, text.String()}
	for _, l := range i18n.Languages() {
		wordings = append(wordings, text.In(l))
	}
	return slices.ContainsFunc(wordings, func(wording string) bool { return tidy(wording) == tidy(cell) })
}

// putText sets a key to the text of a cell, and reports whether that changed it.
func putText(n *node, key, cell string) bool {
	if says(cell, wording(n.get(key))) {
		return false
	}
	n.put(key, textOf(tidy(cell)))
	return true
}

// putAmount is like putText, but writes digits as a number.
func putAmount(n *node, key, cell string) {
	if putText(n, key, cell) && isDecimal(tidy(cell)) {
		n.get(key).kind = intNode
	}
}

func putLines(n *node, key string, cells []string, flow bool) {
	clean := func(list []string) (out []string) {
		for _, s := range list {
			if s = tidy(s); s != "" {
				out = append(out, s)
			}
		}
		return out
	}
	if lines := clean(cells); !slices.Equal(lines, clean(n.get(key).texts())) {
		n.putList(key, lines, flow)
	}
}

// putMap sets a key to a map, or removes the key if the map is empty.
func (n *node) putMap(key string, m *node) {
	if len(m.pairs) == 0 {
		m = nil
	}
	n.put(key, m)
}

// take returns the entry of a map that has a name, and removes it. If there is none, it returns a
// new entry without a name.
func (n *node) take(name string) pair {
	i := slices.IndexFunc(n.pairs, func(p pair) bool { return p.key.text == name })
	if i < 0 {
		return pair{&node{}, &node{kind: mapNode}}
	}
	p := n.pairs[i]
	n.pairs = slices.Delete(n.pairs, i, i+1)
	return p
}

func (t *Table) putSteps(root *node, sort func(string) string) {
	old := cmp.Or(root.get("steps"), &node{kind: mapNode})
	steps := &node{kind: mapNode, flow: old.flow}
	ownersBefore := ownersOf(old)
	read := slices.Clone(old.pairs)
	rows := make([]pair, len(t.Steps))
	taken := slices.Clone(read)
	for i, s := range t.Steps {
		if s.isEmpty() {
			continue
		}
		rows[i] = old.take(s.Name)
		_, isTimed := parseLimit(tidy(s.Within))
		if s.Name == collectState && (isTimed || slices.ContainsFunc(t.Steps[i+1:], func(s TableStep) bool { return !s.isEmpty() })) {
			rows[i].key.text = "" // only the last step, without a limit, is the hand-over
		}
		// A new step never gets the name of a removed one, because versions are compared by name.
		if rows[i].key.text == "" {
			rows[i].key.text = nameFor(s.Duty, "buoc", (&node{pairs: taken}).hasKey)
			taken = append(taken, rows[i])
		}
		steps.pairs = append(steps.pairs, rows[i])
	}
	for i, s := range t.Steps {
		if rows[i].key == nil {
			continue
		}
		step := rows[i].value
		for j, other := range read {
			if says(strings.ToLower(s.Within), asStep(j)) {
				s.Within = "as " + other.key.text
			}
		}
		putAmount(step, "within", s.Within)
		duty := step.get("duty").String()
		title := strings.TrimSuffix(step.get("title").String(), "…")
		if putText(step, "duty", s.Duty) && strings.Contains(duty, title) { // the title was cut from the duty
			step.put("title", nil)
		}
	}
	t.putOwners(root, rows, sort)
	dropUnusedRoles(root, ownersBefore, steps)
	dropReferences(steps, old.pairs)
	t.putDecision(steps, rows)
	root.putMap("steps", steps)
}

// putDecision marks the deciding step. If that step was removed, none is marked, because only a person can choose.
func (t *Table) putDecision(steps *node, rows []pair) {
	i := t.decidingStep()
	if i < 0 {
		return
	}
	chosen := rows[i].key.text
	for _, p := range steps.pairs {
		p.value.putFlag("decides", p.key.text == chosen)
	}
}

// dropUnusedRoles removes the declarations of those former owners that own no step any more.
func dropUnusedRoles(root *node, former []string, steps *node) {
	for _, role := range former {
		if roles := root.get("roles"); roles != nil && !slices.Contains(ownersOf(steps), role) {
			roles.put(role, nil)
			root.putMap("roles", roles)
		}
	}
}

func (s TableStep) isEmpty() bool { return tidy(s.Who+s.Within+s.Duty) == "" }

// ownersOf returns the roles of the steps, and the bodies of those roles.
func ownersOf(steps *node) (roles []string) {
	for _, p := range steps.pairs {
		role := p.value.get("owner").String()
		_, body := procedure.SplitRole(role)
		roles = append(roles, role, body)
	}
	return roles
}

// putOwners gives each row the role that its Who names. New titles come last, when it is known which
// roles are free.
func (t *Table) putOwners(root *node, rows []pair, sort func(string) string) {
	used := map[string]bool{}
	for _, mayAdd := range []bool{false, true} {
		for i, s := range t.Steps {
			if rows[i].key == nil {
				continue
			}
			who := tidy(s.Who)
			role := findRole(rolesOf(root), who, rows[i].value.get("owner").String())
			if role == "" && strings.Contains(who, "@") {
				role = who
			} else if role == "" && who != "" {
				if !mayAdd {
					continue
				}
				roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
				role = sort(who)
				if role == "" || used[role] && role != deskRole && !strings.Contains(role, "@") {
					role = nameFor(who, "role", roles.hasKey)
				}
				roles.put(role, textOf(who))
				root.put("roles", roles)
			}
			used[role] = true
			putText(rows[i].value, "owner", role)
		}
	}
}

// findRole returns the role with a title or a name, or "". Of several it prefers the present one.
func findRole(roles []procedure.Named, who, present string) (name string) {
	if who == present {
		return present
	}
	for _, r := range slices.Backward(roles) {
		if who != "" && (says(who, r.Title) || strings.EqualFold(who, r.Title.VI) || who == r.Name) {
			if name = r.Name; name == present {
				break
			}
		}
	}
	return name
}

// dropReferences removes the returns to steps that are no longer earlier, and the removed steps from not_by.
func dropReferences(steps *node, removed []pair) {
	for i, p := range steps.pairs {
		to := p.value.get("back_to").String()
		if (&node{pairs: slices.Concat(removed, steps.pairs[i+1:])}).hasKey(to) {
			p.value.put("back_to", nil)
		}
		p.value.putList("not_by", slices.DeleteFunc(p.value.get("not_by").texts(), func(event string) bool {
			return slices.ContainsFunc(removed, func(r pair) bool {
				return event == cmp.Or(r.value.get("event").String(), r.key.text) || event == r.key.text+"_done"
			})
		}), true)
	}
}

// putItems writes the papers and fields, and whether each is needed.
func (t *Table) putItems(root *node) {
	isTaken := func(names ...string) bool {
		return root.get("documents").get(names[0]) != nil || root.get("data").get(names[0]) != nil
	}
	var all []string             // in the order of the file
	needs := map[string]string{} // how each that is new or changed is now needed; "" if it was removed
	for _, section := range []struct {
		key, noun string
		items     []TableItem
	}{{"documents", "paper", t.Documents}, {"data", "field", t.Fields}} {
		before := t.items(root, section.key)
		m := cmp.Or(root.get(section.key), &node{kind: mapNode})
		root.put(section.key, m)
		var kept []string
		for _, x := range section.items {
			if tidy(x.Title) == "" {
				continue
			}
			i := slices.IndexFunc(before, func(b TableItem) bool { return b.Name == x.Name })
			if i < 0 {
				x.Name = nameFor(x.Title, section.noun, isTaken)
			}
			if i < 0 || before[i].IsOptional != x.IsOptional {
				needs[x.Name] = x.Name + strings.Repeat("?", int(oneIf(x.IsOptional)))
			}
			putItem(m, x, section.key == "data")
			kept = append(kept, x.Name)
		}
		for _, b := range before {
			if !slices.Contains(kept, b.Name) {
				m.put(b.Name, nil)
				needs[b.Name] = ""
			}
		}
		root.putMap(section.key, m)
		all = append(all, kept...)
	}
	putNeeds(root, all, needs)
}

func putItem(section *node, x TableItem, isField bool) {
	if isField && section.get(x.Name) == nil {
		section.put(x.Name, &node{kind: mapNode, flow: true})
	}
	entry := section.get(x.Name)
	switch {
	case entry == nil || entry.kind != mapNode:
		putText(section, x.Name, x.Title)
	case entry.get("title") != nil || x.Title != x.Name:
		putText(entry, "title", x.Title)
	}
	if isField {
		putText(entry, "type", x.Type)
		entry.putFlag("personal", x.IsPersonal)
	}
}

// putNeeds applies changes, by name, to every list of needs. What no list names is needed at the
// opening, whose list is written only if its default will not do.
func putNeeds(root *node, all []string, changes map[string]string) {
	isListed, hasList := map[string]bool{}, root.hasKey("needs")
	for _, n := range needers(root) {
		var list []string
		for _, need := range n.get("needs").texts() {
			name := strings.TrimSuffix(need, "?")
			if changed, ok := changes[name]; ok {
				need = changed
			}
			if isListed[name] = true; need != "" {
				list = append(list, need)
			}
		}
		n.putList("needs", list, true)
	}
	opening := root.get("needs").texts()
	for _, name := range all {
		if need, isChanged := changes[name]; !isListed[name] && (isChanged || !hasList) {
			opening = append(opening, cmp.Or(need, name))
		}
	}
	if hasList || slices.ContainsFunc(opening, func(need string) bool { return strings.HasSuffix(need, "?") }) {
		root.putList("needs", opening, true)
	}
}

// nameFor makes a name of the first words of a title, or else of the noun. It has at least two parts,
// which no reserved word has.
func nameFor(title, noun string, isTaken func(...string) bool) string {
	var parts []string
	vi, _, _ := strings.Cut(title, "|")
	for word := range strings.FieldsSeq(vi) {
		word = i18n.Fold(word)
		if len(parts) < 5 && len(word) < 10 && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz") == "" && word != "" {
			parts = append(parts, word)
		}
	}
	if name := strings.Join(parts, "_"); len(parts) > 1 && !isTaken(name) {
		return name
	}
	return freeName(cmp.Or(strings.Join(parts, "_"), noun), 1, isTaken)
}

// freeName returns the stem with the first number from n on that is not taken.
func freeName(stem string, n int, isTaken func(...string) bool) string {
	for isTaken(fmt.Sprint(stem, "_", n)) {
		n++
	}
	return fmt.Sprint(stem, "_", n)
}
