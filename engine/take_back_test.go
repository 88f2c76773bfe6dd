package engine_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

// A move that is taken back counts as nobody's work, and makes nobody a holder.
func TestAMoveTakenBackIsNobodysWork(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	c.do(id, "pass", "an", monday.Add(time.Hour))
	c.do(id, engine.TakeBack, "an", monday.Add(time.Hour+9*time.Minute))
	if v := c.caseOf("ward", id); v.State != "check" || v.Holder.Unit != "desk" {
		t.Errorf("%+v", v)
	}
	products, err := c.Products(t.Context(), "ward", "an", monday, monday.AddDate(0, 0, 1))
	if err != nil || len(products) != 1 || products[0].Entry != 1 {
		t.Errorf("%+v, %v", products, err)
	}
	parts, _, err := c.HolderTimes(t.Context(), "ward", id)
	if err != nil || len(parts) != 1 || parts[0].Unit != "desk" {
		t.Errorf("%+v, %v", parts, err)
	}
	c.checkAudit()
}
