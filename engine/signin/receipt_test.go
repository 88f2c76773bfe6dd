package signin_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

func TestWrongReceiptCodesFromOtherAddressesDoNotLockApplicantOut(t *testing.T) {
	const number = "SO-XD-260302-0001"
	o := newOffice(t)
	expect := func(want error, typed, from string, outcome error) {
		t.Helper()
		ctx, hangUp := context.WithCancel(t.Context())
		defer hangUp()
		err := o.TryReceipt(ctx, typed, from, func() error {
			hangUp() // so that a wrong guess takes no time
			return outcome
		})
		if !errors.Is(err, want) {
			t.Fatalf("%s from %s: got %v, want %v", typed, from, err, want)
		}
	}
	wrong, locked := errs.ErrUnauthenticated, signin.ErrTooManyAttempts
	guess := func(from string, times int) {
		t.Helper()
		for range times {
			expect(wrong, number, from, wrong)
		}
	}

	guess("198.51.100.1", 50)
	guess("198.51.100.2", 50)
	expect(locked, number, "198.51.100.1", nil)
	for range 10 {
		expect(nil, number, "192.0.2.1", nil)
	}

	// A further guesser gets five attempts, however they write the number. Other numbers are not affected.
	guess("198.51.100.3", 5)
	for _, typed := range []string{number, "Số: so xd 260302-1/TNHS", "mã hồ sơ SO-XD-260302-OOO1", "260302-0001"} {
		expect(locked, typed, "198.51.100.3", nil)
	}
	expect(nil, "SO-XD-260302-0002", "198.51.100.3", nil)

	// However many addresses guess, together they get no more than the reserve of 10,000 attempts.
	for i := range 1999 {
		guess(fmt.Sprintf("2001:db8:%x::1", i), 5)
	}
	expect(locked, number, "192.0.2.1", nil)
}

// The clock of this test is virtual.
func TestWrongReceiptTakesSameTimeWhetherOrNotCaseExists(t *testing.T) {
	o := newOffice(t)
	synctest.Test(t, func(t *testing.T) {
		for _, search := range []time.Duration{time.Millisecond, 16 * time.Millisecond} {
			began := time.Now()
			err := o.TryReceipt(t.Context(), "SO-XD-260302M-0001", "192.0.2.1", func() error {
				time.Sleep(search)
				return errs.ErrUnauthenticated
			})
			if took := time.Since(began); took != 50*time.Millisecond {
				t.Errorf("a search of %v is answered after %v: %v", search, took, err)
			}
		}
	})
}

func TestTryReceiptRejectsOverlongCaseNumberAsUnauthenticated(t *testing.T) {
	err := newOffice(t).TryReceipt(t.Context(), strings.Repeat("1", 1025), "198.51.100.1", func() error { return nil })
	if !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("got %v", err)
	}
}
