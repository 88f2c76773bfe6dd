package replay

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// Record 2 gives the desk its title at 01:00.
func TestUnitThatIsGivenTheEarlierTitleOfAnotherUnitIsListed(t *testing.T) {
	unit := func(id, vi, en, phone string) organisation.Fact {
		title := i18n.Text{VI: vi, EN: en}
		return factOf(organisation.UnitFact, id, organisation.Unit{ID: id, Title: title, Phone: phone})
	}
	desk, twin := unit("desk", "Một cửa", "Desk", ""), unit("land", "Một cửa", "Desk", "")
	merged := factOf(organisation.ContinuedByFact, "town", true)
	listed := func(title string) []string {
		return []string{"02:00, by “chi” (configuration log, record 3): gave the unit “land” the title “" + title +
			"”, which had earlier been given to the unit “desk”"}
	}

	for name, x := range map[string]struct {
		then []logChange
		want []string
	}{
		"another title":          {[]logChange{factsAt(2, unit("land", "Đất đai", "Land", ""))}, nil},
		"the same in Vietnamese": {[]logChange{factsAt(2, unit("land", "MỘT  CỬA", "Land", ""))}, listed("Land")},
		"the same in English":    {[]logChange{factsAt(2, unit("land", "Đất đai", "desk", ""))}, listed("desk")},
		"given together":         {[]logChange{factsAt(1, twin)}, nil},
		"given together, and then a telephone": {
			[]logChange{factsAt(1, twin), factsAt(2, unit("land", "Một cửa", "Desk", "113"))}, nil,
		},
		"its own former title": {[]logChange{factsAt(2, unit("desk", "Quầy", "Counter", "")), factsAt(3, desk)}, nil},
		"after a merger":       {[]logChange{factsAt(2, merged, twin)}, nil},
	} {
		a, _ := handmadeAudit(t, append([]logChange{factsAt(1, desk)}, x.then...)...)
		a.reportTitles()
		wantFindings(t, name, a, x.want...)
	}

	if isSameTitle(i18n.Text{VI: "Một cửa"}, i18n.Text{VI: "Đất đai"}) {
		t.Error("two titles are the same because neither has an English text")
	}
}
