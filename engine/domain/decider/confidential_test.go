package decider

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// The engine already hides such a case from other officers. The decider must refuse them too, because an audit relies
// on its rules.
func TestConfidentialCaseRefusesCommandsFromOfficersWhoDoNotWorkOnIt(t *testing.T) {
	w := newWorld(t, `
language: 1
procedure: denunciation
version: 1
title: Tố cáo | Denunciation
legal: {basis: [Văn bản thử]}
confidential: true
roles: {desk: Một cửa | Desk}
data: {accused: {type: string, title: Người bị tố cáo | Accused}}
open: {title: Nhận | Receive, by: desk, needs: [accused], to: check}
states:
  check: {owner: desk, duty: Xét | Check, within: 5 working days, transitions: {close: {title: Xong | Close, to: done}}}
  done: {title: Xong | Done, outcome: done}
`)
	w.do(t, "2026-03-02 09:00", "duc open accused=A")
	w.refused(t, "2026-03-02 09:01", "dao "+journal.EventExclude+" officer=duc reason=first", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 09:02", "dao "+journal.EventExclude+" officer=han reason=first", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 09:03", "dao erase reason=first", casefile.CodeNotYours)
	w.do(t, "2026-03-02 09:04", "dao "+journal.EventCorrect+" accused=B reason=first")
	if w.c.Value("accused").Text != "A" {
		t.Error("one reader alone changed whom it is about")
	}
	w.do(t, "2026-03-02 09:04", "duc "+journal.EventDecline+" reason=no")
	w.do(t, "2026-03-02 09:05", "duc "+journal.EventExclude+" officer=dao reason=accused")
	for line, want := range map[string]string{
		"dao close":               textConfidential.EN,
		"head assign officer=duc": textConfidential.EN,
		"duc " + journal.EventVoid + " reason=slip": textNoSecondReader.EN,
	} {
		err := w.send(t, w.cmd(line), at("2026-03-02 10:00"))
		if r, ok := errors.AsType[*casefile.Refusal](err); !ok || r.Reason.EN != want {
			t.Errorf("send(%q) = %v; want the refusal %q", line, err, want)
		}
	}

	var earlier casefile.PredecessorBuilder
	for i := range w.journal {
		if err := earlier.Step(&w.journal[i]); err != nil {
			t.Fatal(err)
		}
	}
	again := &world{m: w.m, cal: w.cal, org: w.org, c: &casefile.Case{ID: "case-2", District: "d1", Follows: w.c.ID, Predecessor: earlier.Predecessor(w.m.Name)}}
	again.do(t, "2026-03-02 11:00", "duc open accused=A")
	again.refused(t, "2026-03-02 11:05", "dao close", casefile.CodeNotYours)
}
