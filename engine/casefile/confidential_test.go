package casefile

import (
	"errors"
	"testing"
)

// The engine hides such a case first. An audit relies on the rule itself.
func TestAConfidentialCaseRefusesThoseWhoDoNotWorkOnIt(t *testing.T) {
	w := newWorld(t, `
language: 1
procedure: denunciation
version: 1
title: Tố cáo | Denunciation
legal: {basis: [Văn bản thử]}
confidential: true
roles: {desk: Một cửa | Desk}
open: {title: Nhận | Receive, by: desk, to: check}
states:
  check: {owner: desk, duty: Xét | Check, within: 5 working days, moves: {close: {title: Xong | Close, to: done}}}
  done: {title: Xong | Done, outcome: done}
`)
	w.do(t, "2026-03-02 09:00", "duc open")
	w.do(t, "2026-03-02 09:05", "duc "+EventExclude+" officer=dao reason=accused")
	for line, want := range map[string]string{
		"dao close":                         textConfidential.EN,
		"head assign officer=duc":           textConfidential.EN,
		"duc " + EventVoid + " reason=slip": textNoSecondReader.EN,
	} {
		err := w.send(t, w.cmd(line), at("2026-03-02 10:00"))
		if r, ok := errors.AsType[*Refusal](err); !ok || r.Reason.EN != want {
			t.Errorf("%s: %v", line, err)
		}
	}
}
