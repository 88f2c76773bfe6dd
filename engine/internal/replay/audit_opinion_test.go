package replay

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The town sends a case at 10:00. It may have merged into the city, which is in the province delta.
func TestConsentIsJudgedByTheSendersConfigurationOnlyIfThatIsIntact(t *testing.T) {
	const refused = "“town” sent this case, although this district had not agreed to accept cases from there"
	type changes = []logChange
	delta := factsAt(1, factOf(organisation.ProvinceFact, "", "delta"))
	merged := factsAt(2, factOf(organisation.ContinuedByFact, "city", true))
	restored := func(hour int) changes { return changes{epochAt(hour, configlog.Restored, 0)} }

	for name, x := range map[string]struct {
		ward logChange
		town changes
		want string
	}{
		"the sender is in no province":            {delta, nil, refused},
		"the sender has merged into the province": {delta, changes{merged}, ""},
		"the sender was restored before":          {delta, restored(9), refused},
		"the sender was restored at that time":    {delta, restored(10), ""},
		"the district has merged into another":    {merged, restored(11), ""},
		"the district has absorbed another": {
			factsAt(1, factOf(organisation.ContinuesFact, "hamlet", true)), restored(11), "",
		},
	} {
		a, source := handmadeAudit(t, x.ward)
		source.logs["town"], _ = handmadeLog(t, "town", x.town...)
		source.logs["city"], _ = handmadeLog(t, "city", delta)
		opening := &journal.Opening{Parent: journal.CaseRef{District: "town"}}
		entry := &journal.Entry{Seq: 1, At: clockAt(10, 0), Opening: opening}
		wantDiscrepancy(t, name, handmadeCase(a, 1).auditConsent(entry), auditview.CheckRules, x.want)
	}
}

func TestOpinionMayListOtherAskersOnlyIfItsDistrictHasMergedAndOneOfThemIsFromElsewhere(t *testing.T) {
	const differ = "“askers” is binh, not an"
	merged := []logChange{factsAt(2, factOf(organisation.ContinuedByFact, "city", true))}
	opinion := handmadeSurvey(t).Request("books")

	for name, x := range map[string]struct {
		changes []logChange
		asked   []string
		want    string
	}{
		"a merger, and an asker from elsewhere": {merged, []string{"an", "town:binh"}, ""},
		"a merger alone":                        {merged, []string{"an"}, differ},
		"an asker from elsewhere alone":         {nil, []string{"an", "town:binh"}, differ},
	} {
		a, source := handmadeAudit(t, x.changes...)
		ca := handmadeCase(a, 1)
		ca.m = opinion
		parent := journal.CaseRef{Case: handmadeID("parent"), District: "ward"}
		requests := []journal.ChildRequest{{ID: ca.id, Askers: x.asked}}
		source.journals[parent.Case] = []journal.Entry{{Kind: journal.Moved, ChildRequests: requests}}

		opening := &journal.Opening{Case: ca.id, District: "ward", Parent: parent, Askers: []string{"binh"}}
		err := ca.auditRequest(&journal.Entry{Seq: 1, At: clockAt(10, 0), Opening: opening})
		wantDiscrepancy(t, name, err, auditview.CheckRules, x.want)
	}
}
