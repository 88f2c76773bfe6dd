package behaviour

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestRefusalCitesCaseAsCallerNamedIt(t *testing.T) {
	c := VirtualCity(t)
	an := c.AsOfficer("ward", "an")
	opening := PermitOpening("")
	opening.Key = "PP-1"
	opened, err := an.OpenCase(t.Context(), opening)
	Must(t, err)

	wantCited := func(err error, ref string) {
		t.Helper()
		refused, isRefused := errors.AsType[*errs.RefusedError](err)
		if !isRefused || !strings.HasPrefix(err.Error(), "case "+ref+": ") || refused.Case == "" {
			t.Errorf("got %v, want a refusal that cites %s", err, ref)
		}
	}
	for _, ref := range []string{"PP-1", opened.Number, opened.Case} {
		wantCited(ErrOf(an.Do(t.Context(), ref, engine.Command{Event: "sign"})), ref)
	}

	batch := engine.Batch{Command: engine.Command{Event: "sign"}, Cases: []engine.BatchCase{{Ref: "PP-1"}}}
	results, err := an.DoEach(t.Context(), batch)
	Must(t, err)
	wantCited(results[0].Err, "PP-1")

	wantCited(ErrOf(an.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Key: "PP-2"})), "PP-2")
	if _, err := an.OpenCase(t.Context(), engine.Opening{Procedure: "permit"}); strings.HasPrefix(err.Error(), "case ") {
		t.Errorf("the refusal %q cites a case that does not exist", err)
	}
}
