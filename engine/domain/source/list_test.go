package source

import (
	"strings"
	"testing"
)

// licenceWith compiles the example of a trade licence, in which each pair of changes is replaced.
func licenceWith(t *testing.T, changes ...string) (text string, diags Diagnostics, words string) {
	const folder = "../../../procedures/examples/trade-licence/"
	changed := func(name string) string {
		return strings.NewReplacer(changes...).Replace(string(readFile(t, folder+name)))
	}
	text = changed("trade-licence.yaml")
	m, _, diags := Procedure("trade-licence.yaml", []byte(text), lookupIn(map[string][]byte{"inspection": []byte(changed("inspection.yaml"))}))
	if m != nil {
		words = m.State("decide").Transition("grant").When.Text().EN
	}
	return text, diags, words
}

const grantCondition = "outcomes.all(o, o == 'done')"

func TestMistakesInListsAreReported(t *testing.T) {
	for _, c := range []struct{ old, faulty, want string }{
		{"    min: 1\n", "    personal: true\n", "C104"},
		{"    min: 1\n", "    max: 201\n", "up to 200"},
		{"area: {type: decimal,", "area: {type: list,", "cannot be a list"},
		{"      keeper:", `      "n":`, "reserved"},
		{"applicant_name: {type: string,", "applicant_name: {type: string, optional: true,", "only its columns"},
		{"for_each: premises", "for_each: fee_due", "“fee_due” is not a list"},
		{"subject: item.address", "subject: item.adress", "item.address, item.area"},
		{"subject: item.address", "subject: premises.1.address", "name the whole list"},
		{"needs: [premises]", "needs: [premises.1.area]", "name the whole list"},
		{"by: parent, to: recalled", "to: recalled", "would go on after its item"},
		{"item.hazards: found", "fee_due: found", "only into its item"},
		{"item.hazards: found", "item.area: found", "different type"},
		{"address: {type: string,", "address: {type: string, optional: true,", "no value for “premises.address”"},
		{"  police: Công an | Police\ndata", "data", "no role “police”"},
		{"at: item,", "at: item, when: item == 'army',", "“army” is not a value"},
		{"at: item,", "at: item, when: item.area > 1,", "C18"},
		{grantCondition, "item == 'fire'", "undeclared reference"},
		{grantCondition, "children.visit.outcome == 'done'", "use outcomes"},
		{grantCondition, "data.premises.all(p, p.hazards == 0)", "no value for “premises.hazards”"},
		{grantCondition, "data.premises.all(p, has(p.keeper) && p.keeper != '')", "“premises.keeper” is personal"},
		{grantCondition, "data.premises.filter(p, has(p.keeper)).exists(q, q.keeper == 'a')", "is personal"},
		{grantCondition, "[data.premises].exists(l, size(l) > 0)", "have columns"},
		{grantCondition, "data.premises.all(p, (p.area > 1 ? p : p).keeper == 'a')", "have columns"},
		{grantCondition, "data.premises.all(p, data.offices.all(o, true))", "cannot be nested"},
		{grantCondition, "'army' in data.offices", "“army” is not a value"},
		{grantCondition, "size([1] + [2]) > 0", "no matching overload"},
		{"ceil(p.area / 100)", "size(p.keeper)", "C86"},
	} {
		_, diags, _ := licenceWith(t, c.old, c.faulty)
		if got := formatDiagnostics(diags); !strings.Contains(got, c.want) {
			t.Errorf("%s gives\n%s\nwant %q", c.faulty, got, c.want)
		}
	}
}

func TestConditionsOnListsAreDescribedInWords(t *testing.T) {
	for condition, want := range map[string]string{
		"data.premises.all(p, p.area < 1000)":                           "in every item of “Premises”, floor area (m²) is under 1,000",
		"'fire' in data.offices":                                        "“Offices to ask” includes fire service",
		"size(data.premises) > 1":                                       "the number of items in “Premises” is over 1",
		"data.premises.filter(p, has(p.hazards)).all(p, p.hazards < 2)": "data.premises.filter",
	} {
		_, diags, words := licenceWith(t, grantCondition, condition)
		if len(diags) > 0 || !strings.Contains(words, want) {
			t.Errorf("%s reads %q, with the faults %s; want %q", condition, words, formatDiagnostics(diags), want)
		}
	}
}
