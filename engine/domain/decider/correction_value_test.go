package decider

import "testing"

func TestOneCorrectionMayChangeValuesDocumentsAndExtensionsTogether(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 09:10", "lam extend reason=x")
	w.do(t, "2026-03-02 09:20", "dao correction.replace reason=x owner_name=Binh application")
	w.do(t, "2026-03-02 09:30", "dao correction.replace reason=x application add.legal=1_working_day")
}
