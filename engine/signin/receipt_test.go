package signin_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
)

func TestGuessesAtAReceiptLockOnlyThatOfficesNumber(t *testing.T) {
	o := newOffice(t)
	guesses := 0
	isLocked := func(number string) bool {
		guesses++ // each comes from another address, so that only the number's limit applies
		err := o.TryReceipt(t.Context(), number, fmt.Sprintf("198.51.100.%d", guesses), func() error {
			_, err := applicant.WithReceipt(t.Context(), o.engine, number, "BBBBBBBB")
			return err
		})
		return !errors.Is(err, engine.ErrUnauthenticated)
	}
	for range 100 {
		if isLocked("SO-XD-260302-0001") {
			t.Fatalf("locked at guess %d", guesses)
		}
	}

	for number, want := range map[string]bool{
		"SO-XD-260302-0001":          true,
		"Số: so xd 260302-1/TNHS":    true,
		"mã hồ sơ SO-XD-260302-OOO1": true,
		"H7.1-260302-0001":           false,
		"SO-YT-260302-0001":          false,
	} {
		if isLocked(number) != want {
			t.Errorf("%s: want locked %t", number, want)
		}
	}
}

func TestAHugeNumberIsNotTried(t *testing.T) {
	err := newOffice(t).TryReceipt(t.Context(), strings.Repeat("1", 1025), "198.51.100.1", func() error { return nil })
	if !errors.Is(err, engine.ErrUnauthenticated) {
		t.Errorf("got %v", err)
	}
}
