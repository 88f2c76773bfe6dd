package casefile

import "testing"

// An open case begins to remember its officers with its first move after the upgrade. All that it knows of the time
// before is who asked for a supplement.
func TestACaseOfEdition2BeginsToRemember(t *testing.T) {
	old := underEdition{t, 2}
	w := opened(old, "floors=3")
	w.do(old, "2026-03-02 11:30", "hoa forward unit=desk reason=x")
	if h := w.do(t, "2026-03-02 14:00", "dao forward unit=north reason=x").Holder; h.Officer != "" {
		t.Errorf("the forward of edition 2 was remembered: %+v", h)
	}

	w = opened(old, "floors=3")
	w.do(old, "2026-03-03 09:00", "han request reason=x lacks=drawings")
	if h := w.do(t, "2026-03-04 09:00", "applicant supplied drawings").Holder; h.Officer != "han" || !h.Returned {
		t.Errorf("the supplement went to %+v", h)
	}
}

func TestEdition2IgnoresANamedOfficerAndLocksASupplement(t *testing.T) {
	old := underEdition{t, 2}
	w := opened(old, "floors=3")
	w.do(old, "2026-03-03 09:00", "han request reason=x lacks=drawings officer=hoa")
	if e := w.do(old, "2026-03-04 09:00", "applicant supplied drawings"); e.Holder.Officer != "han" || !e.Holder.IsLocked() || e.HeldBy != "" {
		t.Errorf("%+v", e)
	}
}
