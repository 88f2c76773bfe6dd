package applicant_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/store"
)

// withoutFollowers is a store that reports no later cases for any case. An opening sees this while a concurrent
// replacement has not committed yet.
type withoutFollowers struct{ store.Store }

func (withoutFollowers) Followers(context.Context, string, uuid.UUID) ([]uuid.UUID, error) {
	return nil, nil
}

func TestOriginalReceiptOpensOnlyFirstOfTwoConcurrentReplacementCases(t *testing.T) {
	j := newJourney(t)
	j.ok(j.transferTo("village")) // the successor has no key that would make its replacements collide
	opening := engine.Opening{Procedure: "licence", Follows: j.current}
	opening.Input = input{"form": engine.OnPaper, "name": "Ann Archer"}
	j.replace("")
	j.wait(time.Second)

	db := j.store
	j.connect(withoutFollowers{db})
	rival, err := j.clerk().OpenCase(t.Context(), opening)
	j.ok(err)
	j.want("the origin of the later one", apicall.Unwrap(rival).Opening.Origin.Number, j.filed.Number)
	j.connect(db)

	j.want("the code of the earlier one", j.printed().Code, j.filed.Code)
	j.current = rival.Number
	own := j.printed()
	j.want("what the receipt of the later one opens", j.lookUp(own.Number, own.Code).Number, rival.Number)
	_, err = j.byReceipt().client.Case(t.Context(), rival.Number)
	j.wantError("the later one with the first receipt", err, errs.ErrNotFound)
	j.city.CheckAudit()
}

func TestReplacementCaseIsRefusedUnlessItLinksToLatestVoidedCase(t *testing.T) {
	j := newJourney(t)
	j.ok(j.transferTo("village")) // the successor has no key that would make its replacements collide
	opening := engine.Opening{Procedure: "licence", Follows: j.current}
	opening.Input = input{"form": engine.OnPaper, "name": "Ann Archer"}
	j.replace("")
	j.correct(engine.Void)

	_, err := j.clerk().OpenCase(t.Context(), opening)
	if err == nil || !strings.Contains(err.Error(), j.current) {
		t.Fatalf("following the first voided case gives %v, want a refusal that names %s", err, j.current)
	}

	opening.Follows = j.current
	opening.Applicant = "ann"
	opened, err := j.clerk().OpenCase(t.Context(), opening)
	j.ok(err)
	j.current = opened.Number

	// The second case may have been a namesake's, who then has the first receipt too.
	j.want("the receipt of the last replacement", j.printed().Number, opened.Number)
}
