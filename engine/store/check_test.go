package store_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

func TestTypedErrorsMatchTheirSentinelAndGiveDetails(t *testing.T) {
	past := error(&store.PastError{District: "d1", NotBefore: time.Unix(0, 0).UTC()})
	corrupt := error(&store.CorruptError{District: "d1", Seq: 3, Why: i18n.Text{EN: "a hash of the wrong length"}})
	if !errors.Is(past, store.ErrPast) || errors.Is(past, store.ErrCorrupt) {
		t.Errorf("%v is not an ErrPast only", past)
	}
	if !errors.Is(corrupt, store.ErrCorrupt) || errors.Is(corrupt, store.ErrPast) {
		t.Errorf("%v is not an ErrCorrupt only", corrupt)
	}
	if got, want := past.Error(), `configuration log of "d1": a record cannot be dated before 1970-01-01T00:00:00Z`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := corrupt.Error(), `district "d1", case 00000000-0000-0000-0000-000000000000, entry 3: a hash of the wrong length`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOutcomeKindStringReturnsLowercaseNameOfEachKind(t *testing.T) {
	for kind, want := range map[store.OutcomeKind]string{0: "none", store.Won: "won", store.Replayed: "replayed", store.Conflict: "conflict", store.Failed: "failed"} {
		if got := kind.String(); got != want {
			t.Errorf("kind %d is %q, want %q", kind, got, want)
		}
	}
}
