package casefile

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// ruling returns the command of a ruling, with a reason.
func (w *world) ruling(actor string, ruling Ruling) *Command {
	cmd := w.cmd(actor + " rule reason=x")
	cmd.Ruling = &RulingInput{Ruling: ruling}
	return cmd
}

func TestWhatARulingIsRefusedFor(t *testing.T) {
	from, now := at("2026-03-02 10:00"), at("2026-03-04 10:00")
	for name, tc := range map[string]struct {
		change func(*Command)
		want   Code
	}{
		"a head with no unit below": {func(c *Command) { c.Actor = "han" }, CodeNotYours},
		"the applicant":             {func(c *Command) { c.Actor = Applicant }, CodeNotYours},
		"a substitute":              {func(c *Command) { c.Actor, c.For = "hoa", "head" }, CodeNotYours},
		"no reason":                 {func(c *Command) { c.Inputs = nil }, CodeNeeds},
		"no terms":                  {func(c *Command) { c.Ruling = nil }, CodeNeeds},
		"an empty period":           {func(c *Command) { c.Ruling.To = from }, CodeNeeds},
		"an unreadable value":       {func(c *Command) { c.Ruling.Unreadable = []string{RulingRevoke} }, CodeNeeds},
		"an unknown officer":        {func(c *Command) { c.Ruling.HeldBy = "nobody" }, CodeNeeds},
		"an unknown unit":           {func(c *Command) { c.Ruling.Charge = "nowhere" }, CodeNeeds},
		"a revocation with terms":   {func(c *Command) { c.Ruling.Revokes = 1 }, CodeNeeds},
		"revoking a later entry":    {func(c *Command) { c.Ruling.Ruling = Ruling{Revokes: 99} }, CodeNeeds},
		"the future":                {func(c *Command) { c.Ruling.To = now.Add(time.Second) }, CodeTimer},
		"what the spans forbid": {
			func(c *Command) { c.Ruling.Refusal = &Refusal{Code: CodeFinal, Reason: i18n.Verbatim("no")} }, CodeFinal,
		},
	} {
		w := newWorld(t, "permit")
		w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=9 unit=north")
		cmd := w.ruling("head", Ruling{From: from, To: now, HeldBy: "hoa", Charge: "north"})
		tc.change(cmd)
		if refusal := asRefusal(w.send(t, cmd, now)); refusal == nil || refusal.Code != tc.want {
			t.Errorf("%s: got %v, want %s", name, refusal, tc.want)
		}
	}
}

// A take-back blanks all entries since the move, so none may follow a ruling.
func TestARulingIsNoWorkAndCannotBeTakenBack(t *testing.T) {
	w := newWorld(t, "permit")
	w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=9 unit=north")
	w.do(t, "2026-03-02 11:00", "hoa forward unit=desk reason=x")
	w.do(t, "2026-03-02 11:01", "head "+EventRemind)
	holder := w.c.Holder

	ruling := Ruling{From: at("2026-03-02 09:00"), To: at("2026-03-02 11:00")}
	if err := w.send(t, w.ruling("head", ruling), at("2026-03-02 11:02")); err != nil {
		t.Fatal(err)
	}
	if e := w.journal[len(w.journal)-1]; e.Kind != Ruled || *e.Ruling != ruling {
		t.Errorf("the entry is %+v", e)
	}
	if w.c.Holder != holder || len(w.c.Prompts) != 1 {
		t.Errorf("the holder is %+v, and the prompts are %+v", w.c.Holder, w.c.Prompts)
	}

	w.do(t, "2026-03-02 11:03", "dao forward unit=north reason=x")
	ruling.To = at("2026-03-02 11:03")
	if err := w.send(t, w.ruling("head", ruling), at("2026-03-02 11:04")); err != nil {
		t.Fatal(err)
	}
	w.refused(t, "2026-03-02 11:05", "dao "+EventTakeBack, CodeFinal)
}
