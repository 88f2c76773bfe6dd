package signin_test

import (
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestTokenRaisesNoAlertOnceItsIssuerHasLostTheRightToIssueIt(t *testing.T) {
	o := newOffice(t)
	kiosk := view.Service{Name: "kiosk", ForApplicants: true}
	_, err := o.As(gam, i18n.EN).NewServiceToken(t.Context(), "", kiosk, 90*day)
	must(t, err)
	must(t, o.engine.Advance(t.Context(), monday.Add(85*day)))
	if got := o.alerts(); got != "due" {
		t.Errorf("while its issuer administers the ward, the alerts are %q, want one that is due", got)
	}
	o.load(replaced(ward, "gam: [administrator]", "gam: [auditor]"))
	if got := o.alerts(); got != "" {
		t.Errorf("after its issuer has become an auditor, the alerts are %q, want none", got)
	}
}
