package signin_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

func TestSecondFactorDependsOnBothInvitationAndBrowsersRandomSeed(t *testing.T) {
	o := newOffice(t)
	link, otherLink := o.invite(o.operator(), "ward", "an"), o.invite(o.operator(), "ward", "dung")
	visit := func(link, seed string) (keptSeed, key string) {
		page, err := o.Invitation(t.Context(), link, seed)
		must(t, err)
		_, key, _ = strings.Cut(page.FactorURL, "secret=")
		return page.Seed, key
	}
	seed, _ := visit(link, "")

	for _, c := range []struct {
		name, secondLink, seed string
		wantSame               bool
	}{
		{"one browser with one link", link, seed, true},
		{"one browser with two links", otherLink, seed, false},
		{"two new browsers", link, "", false},
		{"a seed that is short enough to guess", link, "00", false},
	} {
		_, first := visit(link, c.seed)
		if _, second := visit(c.secondLink, c.seed); (first == second) != c.wantSame {
			t.Errorf("%s: the keys are %s and %s; want the same: %t", c.name, first, second, c.wantSame)
		}
	}
}

// Only a virtual clock makes the engine accept a code for the machine's time; see TestTOTPCodeWorksOnVirtualClock.
func TestCodeMustMatchEnginesOwnClockUnlessItIsVirtual(t *testing.T) {
	now := monday
	clock := func() time.Time { return now }
	o := officeOver(t, engine.Config{Store: memory.New(memory.Config{Now: clock}), SystemClock: clock})
	o.load(province)
	o.load(ward)
	now = now.Add(time.Second)
	factor := o.accept("an", "its code")

	in := signin.Credentials{Login: "an", Password: password, Code: signin.Code(factor, time.Now())}
	o.refused(errs.ErrUnauthenticated, in)
	in.Code = signin.Code(factor, now)
	o.signsIn("with the code for the engine's time", in)
}
