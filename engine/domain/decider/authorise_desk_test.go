package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// An works at the desk of the district hill, and takes in an application that d1 must decide.
func TestDeskOfAnotherDistrictMayOnlyReceiveTheCaseAndServeTheApplicant(t *testing.T) {
	w := newWorld(t, accepted)
	w.refused(t, "2026-03-02 08:00", "hill:an open", casefile.CodeNotYours) // d1 names no province yet
	w.correctDistrict(t, "02 08:30", func(f *organisation.File, _ correctedUnits) { f.Province = "province" })

	w.do(t, "2026-03-02 09:00", "hill:an open")
	w.refused(t, "2026-03-02 09:00", "hill:an ask reason=x lacks=plan", casefile.CodeNotYours)
	w.do(t, "2026-03-02 09:00", "hill:an accept")
	w.refused(t, "2026-03-02 10:00", "hill:an submit", casefile.CodeNotYours)

	w.do(t, "2026-03-02 10:00", "duc ask reason=x lacks=plan")
	w.do(t, "2026-03-03 09:00", "hill:an bring plan")
	w.refused(t, "2026-03-03 09:00", "hill:an supplied", casefile.CodeNotYours) // the applicant's part is over

	w.doAll(t, "03 10:00 duc supplied", "03 10:00 duc submit", "03 11:00 duc sign")
	w.do(t, "2026-03-04 09:00", "hill:an give")
}
