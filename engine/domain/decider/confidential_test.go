package decider

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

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

func TestPreviewOfAConfidentialCaseDoesNotAskWhoActs(t *testing.T) {
	w := newComplaint(t)
	d := w.commandDecider("02 10:00", "em pass")
	d.waive = WaiveBy
	if err := d.checkConfidential(); err != nil {
		t.Errorf("a preview gives %v", err)
	}
}

func TestOnlyTheDeskOrTheAssigneeMayExcludeFromAnOpenCase(t *testing.T) {
	w := newComplaint(t)
	d := w.commandDecider("02 10:00", "le note")
	if d.mayExclude("le") {
		t.Error("an officer who neither received nor has the case may exclude others")
	}
	d.c.Outcome = procedure.Done
	if !d.mayExclude("le") || d.mayExclude(journal.Applicant) {
		t.Error("after the end, any officer with access may exclude others, but the applicant may not")
	}

	d.c.Fold.Actions = []casefile.Action{{Event: journal.EventOpen, Person: journal.Applicant}}
	if d.isColleagueOfOpener("dao") {
		t.Error("the desk must defer to an opener, although the applicant opened the case")
	}
}

func TestConfidentialChildRecordsItsParentsExclusionOnce(t *testing.T) {
	for name, tt := range map[string]struct {
		w    *world
		want int
	}{"confidential": {newComplaint(t), 1}, "not confidential": {opened(t, "floors=3"), 0}} {
		d := tt.w.commandDecider("02 10:00", "parent "+journal.EventExclude+" officer=dao")
		d.c.Parent.Case = "parent"
		err := errors.Join(d.takeExclusion(d.c.At), d.takeExclusion(d.c.At))
		got := d.out.Entries
		if err != nil || len(got) != tt.want || (tt.want > 0 && got[0].Event != journal.EventExclude) {
			t.Errorf("%s: the entries are %+v (%v), want %d exclusions", name, got, err, tt.want)
		}
	}
}

func TestConfidentialCaseMayGoToAUnitThatHasNoOfficerForTheStep(t *testing.T) {
	d := newComplaint(t).commandDecider("02 10:00", "duc pass")
	if err := d.checkSomebodyIsLeft(journal.Assignee{Unit: "control", Role: "signer"}, ""); err != nil {
		t.Errorf("got %v, although confidentiality keeps nobody out", err)
	}
}

func TestTransitionNamedAdmitIsClosedToAnOfficerWithoutAccess(t *testing.T) {
	w := newWorld(t, strings.Replace(complaint, "file: {", journal.EventAdmit+": {", 1))
	w.do(t, "2026-03-02 09:00", "duc open")
	if err := w.commandDecider("02 10:00", "le "+journal.EventAdmit).checkConfidential(); !isRefusal(err) {
		t.Errorf("got %v, want a refusal", err)
	}
}
