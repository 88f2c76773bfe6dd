package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestLastHandoverOfTwoUnitsIsTheLatestBetweenThem(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han checked")
	want := loop.Handover{Seq: 5, From: "north", To: "desk"}
	d.c.Fold.Handovers = []loop.Handover{want, {Seq: 3, From: "desk", To: "north"}, {Seq: 7, From: "desk", To: "south"}}
	if got := d.exchangeOf(loop.PairOf("desk", "north")).Last; got != want {
		t.Errorf("the last handover is %+v, want %+v", got, want)
	}
}

func TestLoopPolicyAllowsOnlyTheAssigneeToRecordAnotherOfficesReturn(t *testing.T) {
	for by, isRefused := range map[string]bool{procedure.ByAssignee: false, "signer": true} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "han send_back")
		d.c.Assignee.Office = journal.Office{Name: "fire"}
		back := loop.Handover{From: d.c.Assignee.Party(), To: "desk"}
		d.c.Fold.Handovers = []loop.Handover{{Seq: 5, From: back.To, To: back.From}}
		d.c.Fold.Returns = []loop.Handover{back, back}

		way := route{transition: &procedure.Transition{By: []string{by}}, branch: &procedure.Branch{SendsBack: true}}
		err := d.checkLoopPolicy(transitionPlan{route: way, assignee: journal.Assignee{Unit: "desk"}})
		if (err != nil) != isRefused {
			t.Errorf("a third return by %s gave %v, want refused = %v", by, err, isRefused)
		}
	}
}
