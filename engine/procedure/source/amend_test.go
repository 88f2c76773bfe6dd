package source

import "testing"

// The step "withdraw" cannot give its name to its event, which is withdraw_done.
func TestADroppedStepWithAReservedNameReportsItsBar(t *testing.T) {
	dropped := pair{key: &node{text: "withdraw"}, value: &node{}}
	signing := &node{}
	signing.putList("not_by", []string{"withdraw_done"}, true)
	steps := &node{pairs: []pair{{key: &node{text: "sign"}, value: signing}}}

	var a Amendment
	a.reportDropped(dropped, &node{pairs: []pair{dropped}}, steps)
	if len(a.Lost) != 1 {
		t.Errorf("lost: %v, want sign.not_by", a.Lost)
	}
}
