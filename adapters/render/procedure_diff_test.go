package render_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func compile(name string, text []byte) (view.Procedure, bool) {
	m, d, _ := source.Procedure(name, text, procedures.Load)
	if m == nil {
		return view.Procedure{}, false
	}
	return view.NewProcedure(m, d), true
}

// After any edit of a file, the diff reports a difference if and only if the hashes differ.
func TestProcedureDiffReportsChangeIfAndOnlyIfProcedureHashesDiffer(t *testing.T) {
	all := map[string]view.Procedure{}
	for _, name := range procedures.Names() {
		text, _ := procedures.Load(name)
		all[name], _ = compile(name, text)
	}
	reported := 0
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.SampledFrom(procedures.Names()).Draw(t, "procedure")
		text, _ := procedures.Load(name)
		lines := strings.Split(string(text), "\n")
		i := rapid.IntRange(0, len(lines)-1).Draw(t, "line")
		switch rapid.IntRange(0, 3).Draw(t, "change") {
		case 0:
			lines[i] = ""
		case 1:
			lines[i] = strings.ReplaceAll(lines[i], "1", "3")
		case 2:
			lines[i] = strings.ReplaceAll(lines[i], "working days", "days")
		case 3:
			words := strings.Fields(lines[i])
			if len(words) > 0 {
				word := rapid.SampledFrom(words).Draw(t, "word")
				lines[i] = strings.Replace(lines[i], word, rapid.SampledFrom(strings.Fields(string(text))).Draw(t, "other"), 1)
			}
		}
		after, ok := compile(name, []byte(strings.Join(lines, "\n")))
		before := all[name]
		if !ok || before.Procedure != after.Procedure || before.Version != after.Version {
			return
		}
		same := before.RulesHash == after.RulesHash && before.TextsHash == after.TextsHash
		for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
			d := render.NewProcedureDiff(before, after, lang)
			if d.SameRules != (before.RulesHash == after.RulesHash) || same != (len(d.Differences) == 0) {
				t.Fatalf("line %d %q: same %t, rules %t, told:\n%s", i+1, lines[i], same, d.SameRules, render.Text(d, lang))
			}
		}
		if !same {
			reported++
		}
	})
	if reported == 0 {
		t.Error("nothing was ever changed")
	}
}

func TestProcedureDiffReportsRenamedOfficeForItsRoleAndEachOfItsStates(t *testing.T) {
	text, _ := procedures.Load("record-answer")
	before, _ := compile("p", text)
	after, _ := compile("p", []byte(strings.Replace(string(text), "| Commune police", "| Provincial police", 1)))
	got := render.NewProcedureDiff(before, after, i18n.EN).Differences
	if len(got) != 4 { // the role, and the three states at that office
		t.Errorf("differences = %+v, want 4", got)
	}
	for _, difference := range got {
		if difference.Was != "Commune police" || difference.Is != "Provincial police" {
			t.Errorf("difference = %+v, want Commune police changed to Provincial police", difference)
		}
	}
}

func TestProcedureDiffReportsChangedGovernmentLevelAndLegalDecisionNumber(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlevel: commune\nlegal: {basis: [Luật], decision: 12/QĐ-UBND}\n" +
		"follows: one-stop-3\nwithin: 3 ngày\nsteps: {a: {owner: officer, duty: Examine, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.NewReplacer("commune", "province", "12/", "34/").Replace(file)))
	got := render.NewProcedureDiff(before, after, i18n.EN).Differences
	if len(got) != 2 || got[0].Path != "level" || got[1].Path != "legal.decision" {
		t.Errorf("differences = %+v, want level and legal.decision", got)
	}
}

func TestProcedureDiffReportsEachChangedSettingOfFormFieldsAndDocuments(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\n" +
		"documents: {plan: {title: Plan}}\ndata: {plot: {type: string, title: Plot}}\n" +
		"within: 3 ngày\nsteps: {a: {owner: officer, duty: Examine, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.NewReplacer(
		"title: Plan", "title: Plan, accept: pdf, max_size: 5 MB, help: To scale",
		"title: Plot", "title: Plot, by: office, min: 2, max: 9, pattern: a+, help: Letters").Replace(file)))

	var got []string
	for _, d := range render.NewProcedureDiff(before, after, i18n.EN).Differences {
		got = append(got, d.Path+": "+d.Was+" > "+d.Is)
	}
	want := []string{
		"documents.plan.accept: pdf, jpeg, png > pdf", "documents.plan.max_size: 20 MB > 5 MB",
		"documents.plan.help:  > To scale", "data.plot.by:  > the office", "data.plot.min:  > 2", "data.plot.max:  > 9",
		"data.plot.pattern:  > a+", "data.plot.help:  > Letters",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestDiffReportsChangedStepOwnerRoleEvenIfDisplayedTextIsSame(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\nwithin: 3 ngày\n" +
		"steps: {xem_xet: {owner: officer@kinh_te, written: Chuyên viên Phòng Kinh tế, duty: Xét, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.Replace(file, "kinh_te", "van_phong", 1)))
	differences := render.NewProcedureDiff(before, after, i18n.EN).Differences
	if !slices.ContainsFunc(differences, func(d render.Difference) bool { return d.Was == "officer@kinh_te" && d.Is == "officer@van_phong" }) {
		t.Errorf("differences = %+v, want one from officer@kinh_te to officer@van_phong", differences)
	}
}

func TestProcedureDiffListsChangeOfWhichStepDecidesCaseBeforeOtherChanges(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\nwithin: 3 ngày\n" +
		"steps: {a: {owner: officer, duty: Examine}, b: {owner: signer, duty: Submit}, c: {owner: officer@tinh, duty: Approve}}\n"
	decidedBy := func(duty string) []byte { return []byte(strings.Replace(file, duty, duty+", decides: true", 1)) }
	before, _ := compile("p", decidedBy("Submit"))
	for duty, want := range map[string][]render.Difference{
		"Submit":  {},
		"Approve": {{Change: render.DifferenceChanged, Path: "decides", What: "deciding step", Was: "Submit", Is: "Approve"}},
	} {
		after, _ := compile("p", decidedBy(duty))
		got := render.NewProcedureDiff(before, after, i18n.EN).Differences
		if !slices.Equal(got[:min(len(got), 1)], want) {
			t.Errorf("differences when %s decides = %v, want them to begin with %v (none if that is empty)", duty, got, want)
		}
	}
}

func TestProcedureTextAndDiffDescribeConsultationInWordsWithoutGeneratedIdentifier(t *testing.T) {
	text, _ := procedures.Load("house-construction-permit")
	before, _ := compile("permit", text)
	after, _ := compile("permit", []byte(strings.Replace(string(text), "fire_police, within: 12 days, silence: agrees", "fire_police, within: 9 days", 1)))
	told := render.Text(before, i18n.EN) + render.Text(render.NewProcedureDiff(before, after, i18n.EN), i18n.EN)
	for _, want := range []string{"Asks for the opinion of “Fire police” within 12 days", "time to answer", "9 days", "if nobody answers"} {
		if !strings.Contains(told, want) {
			t.Errorf("%q is missing:\n%s", want, told)
		}
	}
	if strings.Contains(told, "permit--") {
		t.Errorf("the derived name is shown:\n%s", told)
	}
}

func TestProcedureDiffOmitsUnchangedListItemsButNeverSplitsTextAtSemicolon(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nfee: Free; copies cost 5\n" +
		"legal: {basis: [Law A, Law B; article 1]}\nfollows: one-stop-3\nwithin: 3 ngày\n" +
		"steps: {a: {owner: officer, duty: Examine, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	for _, test := range []struct{ old, edited, want string }{
		{"cost 5", "cost 7", "fee: Free; copies cost 7 instead of Free; copies cost 5"},
		{"article 1", "article 2", "basis: Law B; article 2 instead of Law B; article 1"},
		{"Law A, ", "", "basis: no longer Law A"},
		{"Law A, ", "Law A, Law C, ", "basis: also Law C"},
		{"Law A, Law B; article 1", "Law B; article 1, Law A", "basis: Law B; article 1; Law A instead of Law A; Law B; article 1"},
	} {
		after, _ := compile("p", []byte(strings.Replace(file, test.old, test.edited, 1)))
		told := render.Text(render.NewProcedureDiff(before, after, i18n.EN), i18n.EN)
		if !strings.Contains(told, "  "+test.want+"\n") {
			t.Errorf("%q is missing:\n%s", test.want, told)
		}
	}
}

func TestProcedureDiffShowsOnlyChangedBranchOfConditionalTimeLimit(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\n" +
		"data: {floors: {type: integer, title: Floors}}\nwithin: [{when: data.floors > 2, within: 9 days}, 5 days]\n" +
		"steps: {a: {owner: officer, duty: Examine, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.Replace(file, "5 days", "4 days", 1)))
	diff := render.NewProcedureDiff(before, after, i18n.EN)

	told := render.Text(diff, i18n.EN)
	if !strings.Contains(told, ", except in special cases: 4 days instead of 5 days\n") {
		t.Fatalf("the diff is told as:\n%s\nwant the limit for other cases alone, 4 days instead of 5", told)
	}
	if got, want := diff.Differences[0].Is, after.Timers[0].Budget.EN; got != want {
		t.Errorf("the allowance is %q in the difference, and %q in the procedure", got, want)
	}
}

func TestProcedureDiffReportsEachChangeToStepsPerformedByAnotherOffice(t *testing.T) {
	const (
		search = "      search: {duty: Search, within: 1 working day}\n"
		sign   = "      sign: {duty: Sign, owner: head}\n"
		found  = "      found: {title: Found, to: done}\n"
		lost   = "      lost: {title: Lost, to: done}\n"
		file   = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\n" +
			"roles: {desk: Desk, archive: Archive, library: Archive}\nopen: {title: File, by: desk, to: away}\n" +
			"states:\n  done: {title: Done, outcome: done}\n" +
			"  away:\n    at: archive\n    owner: desk\n    duty: Find\n    within: 2 working days\n" +
			"    steps:\n" + search + sign + "    transitions:\n" + found + lost
	)
	before, _ := compile("p", []byte(file))
	for _, c := range []struct{ was, is, path string }{
		{"at: archive", "at: library", "states.away.at"},
		{search + sign, sign + search, "states.away.steps"},
		{found + lost, lost + found, "states.away.transitions"},
		{"owner: head", "owner: head@land", "states.away.steps.sign.owner"},
		{"1 working day}", "4 working hours}", "states.away.steps.search.within"},
		{"duty: Search", "duty: Look", "states.away.steps.search.duty"},
		{"duty: Search", "duty: Search, decides: true", "states.away.steps.search.decides"},
	} {
		after, _ := compile("p", []byte(strings.Replace(file, c.was, c.is, 1)))
		if got := render.NewProcedureDiff(before, after, i18n.EN).Differences; len(got) != 1 || got[0].Path != c.path {
			t.Errorf("%q: got %v, want a difference at %s", c.is, got, c.path)
		}
	}

	shown := render.Text(before, i18n.EN)
	for _, want := range []string{"At another office: Archive", "search  Search (Responsible officer; 1 working day)"} {
		if !strings.Contains(shown, want) {
			t.Errorf("the procedure is shown without %q:\n%s", want, shown)
		}
	}
}

func TestProcedureDiffReportsWhenTaskGivesUp(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nroles: {desk: Desk}\n" +
		"open: {title: File, by: desk, to: search}\nstates:\n  done: {title: Done, outcome: done}\n" +
		"  search:\n    owner: desk\n    duty: Search\n    task: registry\n    attempts: 3\n    within: 2 hours\n" +
		"    transitions:\n      found: {title: Found, by: program, to: done}\n" +
		"      failed: {title: Failed, after: failure, to: done}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.Replace(file, "attempts: 3", "attempts: 5", 1)))

	got := render.NewProcedureDiff(before, after, i18n.EN).Differences
	if len(got) != 1 || got[0].Path != "states.search.attempts" || got[0].Was != "3" || got[0].Is != "5" {
		t.Errorf("differences = %+v, want the attempts from 3 to 5", got)
	}

	paced, _ := compile("p", []byte(strings.Replace(file, "attempts: 3", "attempts: 3\n    retry_after: 10 phút", 1)))
	got = render.NewProcedureDiff(before, paced, i18n.EN).Differences
	if len(got) != 1 || got[0].Path != "states.search.retry_after" || got[0].Is != "10 minutes" {
		t.Errorf("differences = %+v, want a new delay of 10 minutes", got)
	}
}

func TestDiffNamesIssuedDocumentByTitle(t *testing.T) {
	const file = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\nwithin: 3 ngày\n" +
		"documents: {revocation: Order to revoke}\n" +
		"steps: {a: {owner: officer, duty: Revoke}, b: {owner: signer, duty: Sign, decides: true}}\n"
	before, _ := compile("p", []byte(file))
	after, _ := compile("p", []byte(strings.Replace(file, "Revoke}", "Revoke, issues: revocation}", 1)))

	const want = "Order to revoke (if any)"
	if told := render.Text(after, i18n.EN); !strings.Contains(told, "issues: notice, "+want) {
		t.Errorf("the procedure is told as:\n%s", told)
	}

	differences := render.NewProcedureDiff(before, after, i18n.EN).Differences
	i := slices.IndexFunc(differences, func(d render.Difference) bool { return strings.HasSuffix(d.Path, ".issues") })
	if i < 0 || !strings.Contains(differences[i].Is, want) {
		t.Errorf("differences = %+v, want one that issues %q", differences, want)
	}
}

func TestProcedureDiffShowsTitleGivenToUntitledStepAsAdditionRatherThanRename(t *testing.T) {
	gained := render.Difference{
		Change: render.DifferenceChanged, Path: "states.check.title", Of: "Checking", What: "title", Is: "Checking",
	}
	if got := render.DifferenceLine(gained, i18n.EN); got != "Checking, title: Checking (newly set)" {
		t.Errorf("DifferenceLine = %q, want %q", got, "Checking, title: Checking (newly set)")
	}
}
