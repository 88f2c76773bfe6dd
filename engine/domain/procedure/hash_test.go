package procedure

import (
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

var update = flag.Bool("update", false, "rewrite golden files")

// form builds and hashes a definition without checking it, so that any change can be hashed.
func form(d *Definition) *Machine {
	c := &compiler{def: d, children: children, guards: newGuardEnv(d, children)}
	c.build()
	c.m.computeHashes()
	return c.m
}

// Each kind of change affects the rules hash, the texts hash, both or neither.
func TestRuleEditsChangeRulesHashAndWordingEditsChangeOnlyTextsHash(t *testing.T) {
	type row struct {
		name                 string
		change               func(d *Definition)
		rulesHash, textsHash bool
	}
	for _, r := range []row{
		{"nothing", func(d *Definition) {}, false, false},
		{"order of map keys", func(d *Definition) {
			slices.Reverse(d.States)
			slices.Reverse(d.Timers)
			slices.Reverse(d.Data)
			slices.Reverse(d.stateDef("check").Transitions)
		}, false, false},

		{"title", func(d *Definition) { d.Title = t2("x") }, false, true},
		{"title of a role", func(d *Definition) { d.Roles[0].Title = t2("x") }, false, true},
		{"title of a document", func(d *Definition) { d.Documents[0].Title = t2("x") }, false, true},
		{"where a document comes from", func(d *Definition) { d.Documents[0].ResultOf = []string{"x"} }, false, true},
		{"title of a field", func(d *Definition) { d.Data[0].Title = t2("x") }, false, true},
		{"title of a timer", func(d *Definition) { d.Timers[0].Title = t2("x") }, false, true},
		{"title of a state", func(d *Definition) { d.stateDef("collect").Title = t2("x") }, false, true},
		{"title of an event", func(d *Definition) { d.transitionDef("sign", "sign").Title = t2("x") }, false, true},
		{"title of the opening", func(d *Definition) { d.Open.Title = t2("x") }, false, true},
		{"duty", func(d *Definition) { d.stateDef("sign").Duty = t2("x") }, false, true},
		{"fee", func(d *Definition) { d.Fee = t2("x") }, false, true},
		{"basis", func(d *Definition) { d.Legal.Basis[0] = "x" }, false, true},
		{"basis of a timer", func(d *Definition) { d.Timers[0].Basis[0] = "x" }, false, true},
		{"source", func(d *Definition) { d.Legal.Source = "x" }, false, true},
		{"unverified", func(d *Definition) { d.Legal.Unverified = nil }, false, true},
		{"why it differs from a rule", func(d *Definition) { d.Legal.Differs = []Named{{"one_supplement", t2("x")}} }, false, true},
		{"national status", func(d *Definition) { d.stateDef("sign").NationalStatus = 4 }, false, true},
		{"code", func(d *Definition) { d.Code = "x" }, false, true},
		{"words of refuse", func(d *Definition) { d.transitionDef("draft", "submit").Choose[0].Refuse = t2("x") }, false, true},
		{"words of the loop policy", func(d *Definition) { d.LoopPolicy.Refuse = t2("x") }, false, true},
		{"words of a stated wait", func(d *Definition) { d.stateDef("collect").Within.Reason = t2("x") }, false, true},

		{"7 days as 1 week", func(d *Definition) { d.stateDef("sign").Within = within("1 week") }, false, false},
		{"12 months as 1 year", func(d *Definition) { d.Timers[1].Within = within("1 year") }, false, false},
		{"the default performer written out", func(d *Definition) { d.transitionDef("sign", "sign").By = []string{"holder"} }, false, false},
		{"a title that is the duty written out", func(d *Definition) { s := d.stateDef("sign"); s.Title = s.Duty }, false, false},
		{"a move copied from everywhere into every state", func(d *Definition) {
			m := d.Everywhere[0]
			d.Everywhere = d.Everywhere[1:]
			for i := range d.States {
				if s := &d.States[i]; s.Outcome == "" && !slices.Contains(m.Except, s.Name) {
					copied := m
					copied.Except = nil
					s.Transitions = append(s.Transitions, copied)
					m.Title = i18n.Text{}
				}
			}
		}, false, false},
		{"spaces inside a guard", func(d *Definition) { d.transitionDef("check", "extend").When = "! clocks.legal.overdue" }, true, false},
		{"spaces around a guard", func(d *Definition) { d.transitionDef("check", "extend").When = " !clocks.legal.overdue\n" }, false, false},

		{"name of a role", func(d *Definition) { d.Roles[4].Name = "x"; d.stateDef("check").ForwardTo[0] = "x" }, true, true},
		{"name of a document", func(d *Definition) { d.Documents[2].Name = "x"; d.transitionDef("draft", "submit").Needs[0].Name = "x" }, true, true},
		{"name of a field", func(d *Definition) { d.Data[3].Name = "x"; d.transitionDef("check", "apologise").Needs[1].Name = "x" }, true, true},
		{"name of a timer", func(d *Definition) { d.Timers[1].Name = "x" }, true, true},
		{"name of a state", func(d *Definition) { d.stateDef("lapsed").Name = "x"; d.transitionDef("supplement", "lapse").To = "x" }, true, true},
		{"name of an event", func(d *Definition) { d.transitionDef("supplement", "lapse").Event = "x" }, true, true},
		{"name of a child", func(d *Definition) { d.stateDef("consult").Opens[0].Name = "x" }, true, true},
		{"removal of a role", func(d *Definition) { d.Roles = d.Roles[1:] }, true, true},
		{"removal of a document", func(d *Definition) { d.Documents = d.Documents[1:] }, true, true},
		{"removal of a field", func(d *Definition) { d.Data = d.Data[1:] }, true, true},
		{"removal of a timer", func(d *Definition) { d.Timers = d.Timers[1:] }, true, true},
		{"removal of a state", func(d *Definition) { d.States = d.States[:10] }, true, true},
		{"removal of an event", func(d *Definition) { s := d.stateDef("consult"); s.Transitions = s.Transitions[1:] }, true, true},
		{"removal of a child", func(d *Definition) { d.stateDef("consult").Opens = nil }, true, true},

		{"order of branches", func(d *Definition) { slices.Reverse(d.transitionDef("check", "plan").Choose) }, true, false},
		{"order of branches of which one refuses", func(d *Definition) { slices.Reverse(d.transitionDef("draft", "submit").Choose) }, true, true},
		{"order of guarded limits", func(d *Definition) { slices.Reverse(d.Timers[0].Within.Limits) }, true, false},

		{"limit", func(d *Definition) { d.stateDef("sign").Within = within("8 days") }, true, false},
		{"limit of another kind", func(d *Definition) { d.stateDef("sign").Within = within("7 working days") }, true, false},
		{"cut-off", func(d *Definition) { d.stateDef("sign").Within = within("7 days cut-off 15:00") }, true, false},
		{"warning", func(d *Definition) { d.Timers[0].WarnAt[0].Percent = 51 }, true, false},
		{"at_most", func(d *Definition) { d.transitionDef("sign", "send_back").AtMost = 3 }, true, false},
		{"at_most of the loop policy", func(d *Definition) { d.LoopPolicy.AtMost = 3 }, true, false},
		{"by", func(d *Definition) { d.Open.By = d.Open.By[:1] }, true, false},
		{"not_by", func(d *Definition) { d.transitionDef("sign", "sign").NotBy = nil }, true, false},
		{"needs", func(d *Definition) { d.transitionDef("supplement", "supplied").Needs[0].Optional = true }, true, false},
		{"issues", func(d *Definition) { d.Open.Issues = nil }, true, false},
		{"sends_back", func(d *Definition) { d.transitionDef("sign", "send_back").SendsBack = false }, true, false},
		{"outcome", func(d *Definition) { d.stateDef("lapsed").Outcome = Cancelled }, true, false},
		{"waits_for", func(d *Definition) { d.stateDef("supplement").WaitsFor = WaitsForAgency }, true, false},
		{"words of a stated wait replaced by a limit", func(d *Definition) { d.stateDef("collect").Within = within("1 year") }, true, true},
		{"personal", func(d *Definition) { d.Data[0].Personal = false }, true, false},
		{"type", func(d *Definition) { d.Data[0].Type = Date }, true, false},
		{"values", func(d *Definition) { d.Data[2].Values = append(d.Data[2].Values, "x") }, true, false},
		{"version", func(d *Definition) { d.Version = 2 }, true, false},
		{"procedure", func(d *Definition) { d.Name = "x" }, true, false},
		{"language", func(d *Definition) { d.Language = 2 }, true, false},
	} {
		t.Run(r.name, func(t *testing.T) {
			before, after := sevenDays(), sevenDays()
			r.change(after)
			a, b := form(before), form(after)
			if got := a.RulesHash != b.RulesHash; got != r.rulesHash {
				t.Errorf("rules hash changed: %v\n%s\n%s", got, a.Canonical(), b.Canonical())
			}
			if got := a.TextsHash != b.TextsHash; got != r.textsHash {
				t.Errorf("texts hash changed: %v\n%s\n%s", got, a.Texts(), b.Texts())
			}
		})
	}
}

// sevenDays is permit with a limit that can be written in two ways.
func sevenDays() *Definition {
	d := permit()
	d.stateDef("sign").Within = within("7 days")
	return d
}

func TestNewChildVersionDoesNotChangeParentHashes(t *testing.T) {
	older, _ := Compile(permit(), children)
	newer, diags := Compile(permit(), func(name string) *Definition {
		d := children(name)
		d.Version = 2
		return d
	})
	if newer == nil || newer.RulesHash != older.RulesHash || newer.TextsHash != older.TextsHash {
		t.Errorf("changed, or faults %v", diags)
	}
}

// sends_back on a transition is the same as sends_back on each branch that has a destination.
func TestRulesHashIsSameWhetherSendsBackIsSetOnTransitionOrOnItsBranches(t *testing.T) {
	of, each := permit(), permit()
	of.transitionDef("draft", "submit").SendsBack = true
	each.transitionDef("draft", "submit").Choose[1].SendsBack = true
	if a, b := form(of), form(each); a.RulesHash != b.RulesHash {
		t.Errorf("rules hashes differ; want them equal\nsends_back on the move:\n%s\non its branch:\n%s", a.Canonical(), b.Canonical())
	}
}

func TestShufflingDeclarationsOfProcedureChangesNeitherRulesHashNorTextsHash(t *testing.T) {
	want := form(permit())
	rapid.Check(t, func(t *rapid.T) {
		d := permit()
		shuffle(t, reflect.ValueOf(d).Elem(), "")
		got := form(d)
		if got.RulesHash != want.RulesHash || got.TextsHash != want.TextsHash {
			t.Fatalf("shuffling changed the hashes; got:\n%s\nwant:\n%s", got.Canonical(), want.Canonical())
		}
	})
}

// shuffle reorders every list of a definition whose order has no meaning.
func shuffle(t *rapid.T, v reflect.Value, field string) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			shuffle(t, v.Elem(), field)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			shuffle(t, v.Field(i), v.Type().Field(i).Name)
		}
	case reflect.Slice:
		for i := range v.Len() {
			shuffle(t, v.Index(i), "")
		}
		if slices.Contains([]string{"Choose", "Limits", "Basis", "Unverified"}, field) || v.Len() < 2 {
			return
		}
		order := make([]int, v.Len())
		for i := range order {
			order[i] = i
		}
		old := reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v)
		for i, n := range rapid.Permutation(order).Draw(t, field) {
			v.Index(i).Set(old.Index(n))
		}
	}
}

// Every value of a definition is in one of the two hashes: texts for people only in the
// texts hash, everything else in the rules hash.
func TestEveryDefinitionValueIsHashed(t *testing.T) {
	want := form(permit())
	n := len(leaves(reflect.ValueOf(permit()).Elem(), "", nil))
	for i := range n {
		d := permit()
		l := leaves(reflect.ValueOf(d).Elem(), "", nil)[i]
		read := slices.Contains([]string{"VI", "EN", "Code", "Basis", "Source", "Unverified", "ResultOf"}, l.name)
		switch l.value.Kind() {
		case reflect.String:
			l.value.SetString(l.value.String() + "x")
		case reflect.Bool:
			l.value.SetBool(!l.value.Bool())
		case reflect.Int, reflect.Int64:
			l.value.SetInt(l.value.Int() + 1)
		case reflect.Uint8:
			l.value.SetUint(l.value.Uint() - 1)
		default:
			t.Fatalf("%s is a %s", l.path, l.value.Kind())
		}
		got := form(d)
		if l.name == "NotPersonal" { // a published version may add it
			if got.RulesHash != want.RulesHash || got.TextsHash != want.TextsHash {
				t.Errorf("%s: both hashes must stay", l.path)
			}
			continue
		}
		if read && (got.RulesHash != want.RulesHash || got.TextsHash == want.TextsHash) {
			t.Errorf("%s: rules hash must stay, texts hash change", l.path)
		}
		if !read && got.RulesHash == want.RulesHash {
			t.Errorf("%s: rules hash must change", l.path)
		}
	}
	if n < 300 {
		t.Errorf("only %d things", n)
	}
}

type leaf struct {
	path, name string
	value      reflect.Value
}

// leaves lists the values that can be changed individually: all that are not zero, and all
// booleans.
func leaves(v reflect.Value, path string, list []leaf) []leaf {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			list = leaves(v.Elem(), path, list)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			name := v.Type().Field(i).Name
			if name == "After" && v.Type() == reflect.TypeFor[sla.Warning]() && !v.Field(0).IsZero() {
				continue // a percentage is neither before nor after
			}
			qualifiesLimit := name == "IsRest" || (name == "Ending" && v.Type() == reflect.TypeFor[calendar.Limit]())
			if qualifiesLimit && v.FieldByName("Unit").IsZero() {
				continue // a limit without a unit has nothing to qualify
			}
			list = leaves(v.Field(i), path+"."+name, list)
		}
	case reflect.Slice:
		for i := range v.Len() {
			list = leaves(v.Index(i), indexPath(path, i), list)
		}
	default:
		if v.Kind() == reflect.Bool || !v.IsZero() {
			parts := strings.FieldsFunc(path, func(r rune) bool { return r == '.' || r >= '0' && r <= '9' })
			list = append(list, leaf{path, parts[len(parts)-1], v})
		}
	}
	return list
}

// The hashes must never change within one edition of the procedure language. If this test fails, do not update the
// golden file: the change needs a new edition.
func TestHashesMatchGoldenFile(t *testing.T) {
	for _, d := range []*Definition{permit(), consultation()} {
		m, diags := Compile(d, children)
		if m == nil {
			t.Fatalf("Compile gave no machine: %v", diags)
		}
		got := "rules_hash " + m.RulesHash + "\ntexts_hash " + m.TextsHash + "\n" + string(m.Canonical()) + "\n" + string(m.Texts()) + "\n"
		path := filepath.Join("testdata", "hashes", d.Name+".golden")
		if *update {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("%s differs:\n%s\n%s", path, got, want)
		}
	}
}

func TestRenamingAnOutsideBodyChangesTheRulesHash(t *testing.T) {
	names := []i18n.Text{{}, {VI: "Thuế", EN: "Tax"}, {VI: "Thuế", EN: "Revenue"}, {VI: "Cục thuế", EN: "Tax"}}
	hashes := map[string]bool{}
	for _, name := range names {
		d := sevenDays()
		d.stateDef("supplement").WaitsFor = WaitsForAgency
		d.stateDef("supplement").Agency = name
		hashes[form(d).RulesHash] = true
	}

	if len(hashes) != len(names) {
		t.Errorf("%d names give %d rules hashes", len(names), len(hashes))
	}
}

// The expected members follow the grammar in the package comment.
func TestRulesAndTextsContainWhatGrammarPrescribes(t *testing.T) {
	for _, c := range []struct {
		want   string
		change func(l *licence)
	}{
		{`"confidential":true`, func(l *licence) { l.Confidential = true }},
		{`"internal":true`, func(l *licence) { l.Internal = true }},
		{`"deadline":false`, func(l *licence) { l.legal.IsPeriod = true }},
		{`"roll_forward":true`, func(l *licence) { l.legal.Ending.RollsForward = true }},
		{`"cut":"15:30"`, func(l *licence) { l.sign.Within = within("1 day cut-off 15:30") }},
		{`"cut":"00:00"`, func(l *licence) { l.sign.Within = within("1 day cut-off 00:00") }},
		{`"take_back":false`, func(l *licence) { l.pass.NoTakeBack = true }},
		{`"follows":"steps-1"`, func(l *licence) { l.delegate("study") }},
		{
			`"view":{"at":"police","follows":"opinion-1","procedure":"licence--view","within":{"n":1,"unit":"day"}}`,
			func(l *licence) {
				l.opinion(l.check)
				l.awaitChildren(l.check, "sign")
			},
		},
		{
			`"within":[{"n":5,"unit":"day","when":"has(data.day)"},{"n":10,"unit":"day"}]`,
			func(l *licence) {
				l.opinion(l.check).Within = shorterIfGiven("day")
				l.awaitChildren(l.check, "sign")
			},
		},
		{`"level":"commune"`, func(l *licence) { l.Level = "commune" }},
		{`"sector":"Text"`, func(l *licence) { l.Sector = someText }},
		{`"legal.decision":"12/QĐ"`, func(l *licence) { l.Legal.Decision = "12/QĐ" }},
		{`"legal.differs.one_new_date":"Text"`, func(l *licence) {
			l.Legal.Differs = []Named{{"one_new_date", someText}}
		}},
		{`"open.branches.1.refuse":"Text"`, func(l *licence) { l.branch(l.Open, BranchDef{Refuse: someText}) }},
		{`"states.sign.agency":"Text"`, func(l *licence) { l.sign.WaitsFor, l.sign.Agency = WaitsForAgency, someText }},
		{`"states.sign.moves.hold.suspends":"Text"`, func(l *licence) {
			l.on(l.sign, "hold", "").Suspends = &Suspension{Reason: someText}
		}},
	} {
		l := newLicence()
		c.change(l)
		m := l.machine()
		if got := string(m.Canonical()) + string(m.Texts()); !strings.Contains(got, c.want) {
			t.Errorf("%s is missing from %s", c.want, got)
		}
	}
}
