package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestBuiltinCommandsOmittedFromConfigAreRefusedExceptRetriesOfAcceptedOnes(t *testing.T) {
	ctx, s, files := t.Context(), memory.New(memory.Config{Virtual: true}), release(1, ownBorough)
	licence := files["rules/licence.yaml"]
	transitions := "transitions: {send_reminder: {title: Write to the applicant}, refer: {title: Refer, to: sign}, "
	licence.Data = []byte(Replaced(string(licence.Data), "transitions: {", transitions) +
		"  sign: {owner: clerk, duty: Sign, within: 2 working days, transitions: {grant: {to: granted}}}\n")
	aliceWith := func(builtins []string) (*City, *engine.Client) {
		c := OpenCity(t, engine.Config{Store: s, Files: files, Builtins: builtins})
		return c, c.AsOfficer("borough", "alice")
	}
	c, alice := aliceWith(engine.AllBuiltins())
	Must(t, c.Advance(ctx, Monday))
	Must(t, ErrOf(alice.OpenCase(ctx, engine.Opening{Procedure: "licence", Key: "L-1"})))
	Must(t, ErrOf(alice.Do(ctx, "L-1", engine.Command{Event: "refer"})))
	takeBack := engine.Command{ID: "undo", Event: engine.TakeBack}
	Must(t, ErrOf(alice.Do(ctx, "L-1", takeBack)))
	byPost := engine.Opening{
		Procedure: "licence",
		Received:  Monday.Add(-time.Hour).Format(time.RFC3339),
		Command:   engine.Command{ID: "post", Input: map[string]any{engine.KeyReason: "By post"}},
	}
	Must(t, ErrOf(alice.OpenCase(ctx, byPost)))

	c, alice = aliceWith([]string{engine.Note})
	if r, err := alice.OpenCase(ctx, byPost); err != nil || !r.Replayed {
		t.Errorf("the retry of an opening with an earlier receipt: %+v, %v", r, err)
	}
	if r, err := alice.Do(ctx, "L-1", takeBack); err != nil || !r.Replayed {
		t.Errorf("the retry of an accepted command: %+v, %v", r, err)
	}
	// here the procedure declares a transition with this name
	Must(t, ErrOf(alice.Do(ctx, "L-1", engine.Command{Event: engine.Remind})))
	Must(t, ErrOf(alice.Do(ctx, "L-1", engine.Command{Event: "refer"})))
	_, err := alice.Do(ctx, "L-1", engine.Command{Event: engine.TakeBack})
	refused, _ := errors.AsType[*errs.RefusedError](err)
	if RefusalCode(err) != "disabled" || !slices.Equal(refused.Detail.Allowed, []string{"grant", engine.Note}) {
		t.Errorf("a new attempt: %v", err)
	}
	seen, err := alice.Case(ctx, "L-1")
	Must(t, err)
	isOptionFor := func(o view.Option, event string) bool {
		return o.Event == event && o.Builtin == (event == engine.Note)
	}
	if !slices.EqualFunc(seen.Next, []string{"grant", engine.Note}, isOptionFor) {
		t.Errorf("the options are %+v", seen.Next)
	}
	if doc, err := alice.Options(ctx, "L-1", engine.Command{Event: engine.Void}); err != nil || doc.Options[0].Refusal.Code != "disabled" {
		t.Errorf("the form of a command that is off: %+v, %v", doc, err)
	}
	byPost.ID = "second letter"
	if _, err := alice.OpenCase(ctx, byPost); err != nil {
		t.Errorf("an opening with an earlier receipt needs no built-in event: %v", err)
	}
	c.CheckAudit()
	_, err = engine.Open(ctx, engine.Config{Store: s, Builtins: []string{"undo"}})
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), engine.TakeBack) {
		t.Errorf("an unknown name: %v", err)
	}
}

func TestBuiltinCommandIsRefusedAsDisabledByDefault(t *testing.T) {
	ctx := t.Context()
	eng, err := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Files: release(1, ownBorough)})
	Must(t, err)
	Must(t, eng.Advance(ctx, Monday))
	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	Must(t, ErrOf(alice.OpenCase(ctx, engine.Opening{Procedure: "licence", Key: "L-1"})))

	if _, err := alice.Do(ctx, "L-1", engine.Command{Event: engine.Claim}); RefusalCode(err) != "disabled" {
		t.Errorf("Do(Claim) without Config.Builtins = %v, want the refusal \"disabled\"", err)
	}
}
