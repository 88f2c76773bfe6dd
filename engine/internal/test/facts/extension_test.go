package facts

import (
	"net/url"
	"testing"
)

// The case is due on Thursday 5 March. The procedure may add 3 working days, and 24 working hours to the step.
func TestExtensionFormOffersDaysWithTheirDates(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	before := p.show(number)

	says(t, p.page(hoanKiem, "nga", "/cases/"+number+"?do=verify"), "At most 3 working days.",
		"1 working day, until 06/03/2026", "2 working days, until 09/03/2026", "3 working days, until 10/03/2026",
		"!minutes", "!24 working hours")

	p.press("nga", number, "verify", url.Values{
		"value.reason": {"The old register must be found"}, "value.extend-legal": {"1 working day | 480 working minutes"},
	})
	after := p.show(number)
	if !after.Result.Due.Equal(moment("06/03 17:00")) || !after.Step.Due.Equal(before.Step.Due.AddDate(0, 0, 1)) {
		t.Errorf("the case is due at %v, and its step at %v instead of %v", after.Result.Due, after.Step.Due, before.Step.Due)
	}
}

func TestBareNumberExtendsByDaysUpToTheLargestExtension(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	if err := p.try(number, "nga", "verify", input{"reason": "Lost", "extend-legal": "4"}); err == nil {
		t.Error("4 days were granted, although the procedure allows 3")
	}
	p.do(number, "nga", "verify", input{"reason": "Lost", "extend-legal": "2"})
	if due := p.show(number).Result.Due; !due.Equal(moment("09/03 17:00")) {
		t.Errorf("the case is due at %v, want Monday 9 March", due)
	}
}
