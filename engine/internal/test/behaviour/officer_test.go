package behaviour

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// The scenarios P18 and P19 in package enginetest have the rules by which a case finds its officer. The tests here are
// about what people see of them.

// returnedToBinh opens a case that Binh passes on and Chi sends back.
func returnedToBinh(c *City) (id string) {
	id = c.OpenNow()
	c.Act(id, "pass", "binh")
	c.Act(id, "back", "chi")
	return id
}

// whyListed returns why a case is in an officer's work list, or "".
func whyListed(c *City, officer, id string) view.WorkReason {
	for _, listed := range c.FindCases("ward", view.Query{Mine: officer}) {
		if listed.ID == id {
			return *listed.Why
		}
	}
	return ""
}

func TestReturnedCaseStaysInColleaguesWorkListsUntilAssigneeClaimsIt(t *testing.T) {
	c := VirtualCity(t)
	returned := returnedToBinh(c)
	unclaimed := c.OpenNow()
	for _, when := range []string{"before the summaries are written", "afterwards"} {
		for officer, want := range map[string]view.WorkReason{"binh": view.WhyHeld, "an": view.WhyReturned, "chi": ""} {
			if got := whyListed(c, officer, returned); got != want {
				t.Errorf("%s, the case is in the list of %s as %q, and not as %q", when, officer, got, want)
			}
		}
		Must(t, c.RunOnce(t.Context()))
	}
	list, err := c.AsOfficer("ward", "an").InLanguage(i18n.EN).Cases(t.Context(), view.Query{Mine: "an", Order: view.ByOpening})
	Must(t, err)
	text := render.Text(list, i18n.EN)
	if first := strings.Index(text, c.CaseOf("ward", unclaimed).Number); first < 0 || strings.Index(text, "assigned to binh; you may take it over") < first {
		t.Errorf("the returned case does not follow the unclaimed one:\n%s", text)
	}

	c.Act(returned, engine.Claim, "binh")
	if got := whyListed(c, "an", returned); got != "" {
		t.Errorf("the claimed case is in a colleague's list as %q", got)
	}
	c.CheckAudit()
}

func TestTransitionFormOffersAssigneeChoiceOnlyToOfficersWhoMayAssign(t *testing.T) {
	c := StaffedCity(t)
	Must(t, c.Advance(t.Context(), Monday))
	id := c.OpenNow()
	choices := func(officer string) (values []string) {
		doc, err := c.AsOfficer("ward", officer).Options(t.Context(), id, engine.Command{Event: "pass"})
		Must(t, err)
		for _, f := range doc.Options[0].Form {
			for _, choice := range f.Choices {
				if f.Name == engine.KeyOfficer && !f.Required {
					values = append(values, choice.Value)
				}
			}
		}
		return values
	}
	if got := choices("an"); !slices.Equal(got, []string{"chi", "dung"}) { // An heads the unit above the office
		t.Errorf("An may choose among %v", got)
	}
	if got := choices("binh"); got != nil {
		t.Errorf("Binh may choose among %v", got)
	}

	result, err := c.AsOfficer("ward", "an").Do(t.Context(), id, engine.Command{
		Event: "pass",
		Input: map[string]any{"officer": "dung"},
	})
	Must(t, err)
	if h := entryOf(result).Assignee; h.Officer != "dung" || !h.IsLocked() {
		t.Errorf("held by %+v", h)
	}
	c.CheckAudit()
}

func TestConfidentialCaseIsNeverReturnedOrAssignedToExcludedOfficer(t *testing.T) {
	c := CityRunning(t, ConfidentialPermit)
	id := c.OpenNow()
	c.Act(id, "pass", "an")
	c.Act(id, "back", "chi")
	_, err := c.Do(t.Context(), id, engine.Command{
		Event: engine.Exclude, Actor: "an",
		Input: map[string]any{"officer": "chi", engine.KeyReason: "a relative"},
	})
	Must(t, err)
	if _, err := c.Do(t.Context(), id, engine.Command{
		Event: "pass", Actor: "an",
		Input: map[string]any{"officer": "chi"},
	}); RefusalCode(err) != "needs" {
		t.Errorf("naming the excluded officer: %v", err)
	}
	result, err := c.Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an"})
	Must(t, err)
	if officer := entryOf(result).Assignee.Officer; officer != "" {
		t.Errorf("the case went to %s", officer)
	}
	c.CheckAudit()
}

func TestReopenedCaseKeepsItsAssignedOfficers(t *testing.T) {
	c := VirtualCity(t)
	id := c.OpenNow()
	c.Act(id, "pass", "binh")
	c.Act(id, "withdraw", "binh")
	_, err := c.Do(t.Context(), id, engine.Command{Event: engine.Reopen, Actor: "binh", Input: map[string]any{engine.KeyReason: "the wrong case"}})
	Must(t, err)
	c.Act(id, engine.Confirm, c.CaseOf("ward", id).Pending.Confirmers[0].ID)
	c.Act(id, "back", "chi")
	if h := c.CaseOf("ward", id).Assignee; Deref(h.Officer) != "binh" || !h.Returned {
		t.Errorf("held by %+v", h)
	}
	c.CheckAudit()
}

func TestApplicantDoesNotSeeOfficerToWhomCaseWasSentBack(t *testing.T) {
	c := CityRunning(t, ProcedureTexts["permit"])
	client := login(c, portal, "b")
	number, id := applyOnline(t, c, client)
	c.Act(id, "pass", "binh")
	c.Act(id, "back", "chi")

	detail := seenBy(t, client, number)
	result, err := client.Do(t.Context(), number, detail.Actions[0].ID, nil)
	Must(t, err)
	shown, err := json.Marshal([]any{result, detail})
	Must(t, err)
	if strings.Contains(string(shown), "binh") {
		t.Errorf("the applicant sees %s", shown)
	}
}
