package behaviour

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestBurstOfCasesIsSummarisedSoonAfterItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := CityWith(t, engine.Config{Store: memory.New(memory.Config{})}, ProcedureTexts["permit"])
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go func() {
			if err := c.Run(ctx); err != nil {
				t.Error(err)
			}
		}()

		for _, cases := range []int{1, 300} { // the first case starts the pause between updates
			time.Sleep(3 * time.Second)
			for range cases {
				c.OpenNow()
			}
		}
		time.Sleep(3 * time.Second)

		heads, err := c.Store.Districts(ctx, "ward")
		if Must(t, err); heads[0].Summarised != heads[0].Log {
			t.Errorf("%d of %d entries are summarised", heads[0].Summarised, heads[0].Log)
		}
	})
}
