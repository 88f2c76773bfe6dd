package decider

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// For the notation of times and commands, see world_test.go.

// ruling returns the command of a ruling, with a reason.
func (w *world) ruling(actor string, ruling journal.Ruling) *Command {
	cmd := w.cmd(actor + " rule reason=x")
	cmd.Ruling = &RulingInput{Ruling: ruling}
	return cmd
}

func TestRulingOnDelayResponsibilityIsRefusedForUnauthorisedActorOrInvalidTerms(t *testing.T) {
	from, now := at("2026-03-02 10:00"), at("2026-03-04 10:00")
	for name, tc := range map[string]struct {
		change func(*Command)
		want   casefile.Code
	}{
		"a head with no unit below": {func(c *Command) { c.Actor = "han" }, casefile.CodeNotYours},
		"the applicant":             {func(c *Command) { c.Actor = journal.Applicant }, casefile.CodeNotYours},
		"a substitute":              {func(c *Command) { c.Actor, c.For = "hoa", "head" }, casefile.CodeNotYours},
		"no reason":                 {func(c *Command) { c.Inputs = nil }, casefile.CodeNeeds},
		"no terms":                  {func(c *Command) { c.Ruling = nil }, casefile.CodeNeeds},
		"an empty period":           {func(c *Command) { c.Ruling.To = from }, casefile.CodeNeeds},
		"an unreadable value":       {func(c *Command) { c.Ruling.Unreadable = []string{casefile.RulingRevoke} }, casefile.CodeNeeds},
		"an unknown officer":        {func(c *Command) { c.Ruling.HeldBy = "nobody" }, casefile.CodeNeeds},
		"an unknown unit":           {func(c *Command) { c.Ruling.Charge = "nowhere" }, casefile.CodeNeeds},
		"a revocation with terms":   {func(c *Command) { c.Ruling.Revokes = 1 }, casefile.CodeNeeds},
		"revoking a later entry":    {func(c *Command) { c.Ruling.Ruling = journal.Ruling{Revokes: 99} }, casefile.CodeNeeds},
		"the future":                {func(c *Command) { c.Ruling.To = now.Add(time.Second) }, casefile.CodeTimer},
		"what the spans forbid": {
			func(c *Command) {
				c.Ruling.Refusal = &casefile.Refusal{Code: casefile.CodeFinal, Reason: i18n.Verbatim("no")}
			}, casefile.CodeFinal,
		},
	} {
		w := newWorld(t, "permit")
		w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=9 unit=north")
		cmd := w.ruling("head", journal.Ruling{From: from, To: now, HeldBy: "hoa", Charge: "north"})
		tc.change(cmd)
		if refusal := asRefusal(w.send(t, cmd, now)); refusal == nil || refusal.Code != tc.want {
			t.Errorf("%s: got %v, want %s", name, refusal, tc.want)
		}
	}
}

// A take-back cancels all entries since the transition, so it is not allowed after a ruling.
func TestManagersRulingKeepsAssigneeAndBlocksUndoOfEarlierAction(t *testing.T) {
	w := newWorld(t, "permit")
	w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=9 unit=north")
	w.do(t, "2026-03-02 11:00", "hoa forward unit=desk reason=x")
	w.do(t, "2026-03-02 11:01", "head "+journal.EventRemind)
	assignee := w.c.Assignee

	ruling := journal.Ruling{From: at("2026-03-02 09:00"), To: at("2026-03-02 11:00")}
	if err := w.send(t, w.ruling("head", ruling), at("2026-03-02 11:02")); err != nil {
		t.Fatal(err)
	}
	if e := w.journal[len(w.journal)-1]; e.Kind != journal.Ruled || *e.Ruling != ruling {
		t.Errorf("the entry is %+v", e)
	}
	if w.c.Assignee != assignee || len(w.c.Prompts) != 1 {
		t.Errorf("the holder is %+v, and the prompts are %+v", w.c.Assignee, w.c.Prompts)
	}

	w.do(t, "2026-03-02 11:03", "dao forward unit=north reason=x")
	ruling.To = at("2026-03-02 11:03")
	if err := w.send(t, w.ruling("head", ruling), at("2026-03-02 11:04")); err != nil {
		t.Fatal(err)
	}
	w.refused(t, "2026-03-02 11:05", "dao "+journal.EventTakeBack, casefile.CodeFinal)
}
