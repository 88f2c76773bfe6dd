package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestInboxMarksCaseThatKeepsComingBack(t *testing.T) {
	const alice, bob, carol = "alice@ambridge.gov.uk", "bob@ambridge.gov.uk", "carol@ambridge.gov.uk"
	ctx, s := t.Context(), applied(t, demoCouncil())
	do := func(email, event string, input map[string]any) {
		t.Helper()
		_, err := s.officer(email).Do(ctx, reference, engine.Command{Event: event, Input: input})
		check(t, err)
	}
	wantInbox := func(want string) {
		t.Helper()
		got, err := s.inbox(ctx, bob)
		check(t, err)
		if !slices.Equal(got, []string{want}) {
			t.Errorf("the inbox has %q, want %q", got, want)
		}
	}

	check(t, s.engine.RunOnce(ctx))
	do(alice, "validate", nil)
	check(t, s.engine.Advance(ctx, at("2026-07-01T09:00:00+01:00"))) // the consultation has closed
	wantInbox("26/00123/HOU: Jill Archer, 1 High St")

	for range 2 {
		do(bob, "refer", nil)
		do(carol, "defer", map[string]any{engine.KeyReason: "An officer can decide this"})
	}
	wantInbox("26/00123/HOU: Jill Archer, 1 High St [in a loop ×2]")
}

func TestOfficerIsToldThatCaseIsNotTheirs(t *testing.T) {
	ctx, s := t.Context(), applied(t, demoCouncil())
	check(t, s.engine.RunOnce(ctx))
	for _, c := range []struct{ email, want string }{
		{"bob@ambridge.gov.uk", "Somebody else is dealing"},
		{"alice@ambridge.gov.uk", "The application is yours"},
	} {
		got, err := s.claim(ctx, c.email, reference)
		check(t, err)
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s is told %q, want %q", c.email, got, c.want)
		}
	}
}
