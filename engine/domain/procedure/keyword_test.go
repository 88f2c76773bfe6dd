package procedure

import "testing"

func TestOnlyKnownWaitsAreValid(t *testing.T) {
	for wait, want := range map[WaitsFor]bool{"": true, WaitsForProgram: true, WaitsForDate: true, "weather": false} {
		if got := wait.Valid(); got != want {
			t.Errorf("%q is valid: %v, want %v", wait, got, want)
		}
	}
}

func TestNationalStatusNeedsApplicantOnlyForDocumentsOrPayment(t *testing.T) {
	for status, want := range map[NationalStatus]bool{4: false, 5: true, 6: true, 7: false} {
		if got := status.NeedsApplicant(); got != want {
			t.Errorf("“%s” needs the applicant: %v, want %v", status.Text().EN, got, want)
		}
	}
}
