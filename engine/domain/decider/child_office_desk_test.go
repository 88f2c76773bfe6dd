package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// No unit is the registry, so the unit that has the case enters the registry's answer. In the unit north, Han and Hoa
// are experts, and Sy is not.
func TestOpinionEnteredAtTheDeskOfAConfidentialCaseIsHiddenFromThoseWhoCannotReadTheCase(t *testing.T) {
	const denunciation = `
language: 1
procedure: denunciation
version: 1
title: Tố cáo | Denunciation
legal: {basis: [A law]}
confidential: true
roles: {desk: Quầy | Desk, expert: Chuyên viên | Expert, registry: Sổ bộ | Registry}
open: {title: Nhận | Receive, by: desk, to: receive}
states:
  receive:
    owner: desk
    duty: Nhận | Receive
    within: 1 working day
    transitions: {pass: {title: Chuyển | Pass, to: check}}
  check:
    owner: expert
    duty: Chờ | Wait
    waits_for: child
    within: 5 working days
    opens: {books: {at: registry, within: 2 working days}}
    transitions: {heard: {title: Đã có ý kiến | Heard, after: all children, to: done}}
  done: {title: Xong | Done, outcome: done}
`
	for _, tt := range []struct {
		name, text, exclude string
		want                []string
	}{
		{name: "an ordinary case", text: strings.Replace(denunciation, "confidential: true\n", "", 1)},
		{name: "the experts gain access as the case arrives", text: denunciation, want: []string{"sy"}},
		{name: "an expert is barred", text: denunciation, exclude: "hoa", want: []string{"hoa", "sy"}},
	} {
		w := newWorld(t, tt.text)
		w.do(t, "2026-03-02 09:00", "duc open")
		if tt.exclude != "" {
			w.do(t, "2026-03-02 09:30", "duc "+journal.EventExclude+" reason=accused officer="+tt.exclude)
		}

		request := w.do(t, "2026-03-02 10:00", "duc pass unit=north").ChildRequests[0]
		if request.AtDesk != journal.OfficeUnbound || !slices.Equal(request.Excluded, tt.want) {
			t.Errorf("%s: the request is at the desk as %q and excludes %v, want %q and %v",
				tt.name, request.AtDesk, request.Excluded, journal.OfficeUnbound, tt.want)
		}
	}
}
