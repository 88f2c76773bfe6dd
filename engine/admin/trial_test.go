package admin_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// A trial of a draft uses the district's officers, and invents officers for the missing roles. The district's store
// does not change.
func TestTrialOfDraftProcedureLeavesRealDistrictDataUnchanged(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	end := func() int64 {
		p, err := admin.Progress(t.Context(), c.Engine, "ward")
		Must(t, err)
		return p.Positions["ward"]
	}
	entries := end()
	before, err := c.Health(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	draft := source.File{Name: "draft.yaml", Text: procedures.Skeleton("permit", i18n.VI)} // with the version that runs, and other content
	walk := func() string {
		trial, err := admin.For(c.Client).Trial(t.Context(), memory.New(memory.Config{Virtual: true}), draft)
		if err != nil {
			t.Fatal(err)
		}
		there, err := trial.Operator().InDistrict("police").District(t.Context())
		if err != nil || len(there.Units[0].Officers) != 2 || there.Units[0].Officers["trial-hq-1"] == nil || Deref(there.Units[0].Head) == "dung" {
			t.Errorf("who serves elsewhere is shown: %+v, %v", there.Units, err)
		}
		if err := trial.Advance(t.Context(), Monday); err != nil {
			t.Fatal(err)
		}
		clerk := trial.As(view.Identity{District: "ward", Officer: "trial-one_stop-1"})
		a, err := clerk.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
			Input: map[string]any{"applicant_name": "Trần Thị B", "application": ScanID},
		}})
		if err != nil {
			t.Fatal(err)
		}
		if err := trial.Advance(t.Context(), Monday.Add(9*24*time.Hour)); err != nil {
			t.Fatal(err)
		}
		now, err := trial.Operator().InLanguage(i18n.EN).Case(t.Context(), a.Case)
		if err != nil || now.Assignee.UnitTitle != "Responsible officer" || !now.AnyOverdue {
			t.Errorf("Case in the trial = %+v, %v; want it overdue with the responsible officer", now, err)
		}
		return a.Case + a.Number
	}
	if a, b := walk(), walk(); a != b {
		t.Errorf("the same walk gives %s, then %s", a, b)
	}
	after, err := c.Health(t.Context())
	m, look := c.Procedure(t.Context(), "permit", 0)
	if err != nil || look != nil || !after.Now.Equal(before.Now) || end() != entries ||
		string(m.File) != ProcedureTexts["permit"] {
		t.Errorf("the trial is seen in the district: %+v, then %+v, %v, %v", before, after, err, look)
	}
	draft.Text = []byte(strings.Replace(string(draft.Text), "owner: signer", "owner: nowhere", 1))
	_, err = admin.For(c.Client).Trial(t.Context(), memory.New(memory.Config{Virtual: true}), draft)
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "nowhere") {
		t.Error("a faulty draft:", err)
	}
}

// A trial has the district's real officers and their addresses, but its cases are invented. Nothing
// that happens in it may reach a sender, an observer or the server log.
func TestTrialOfDraftProcedureSendsNothingToMailGatewayObserversOrServerLog(t *testing.T) {
	ctx, mail, log, observed := t.Context(), new(Outbox), new(strings.Builder), 0
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Log: slog.New(slog.NewTextHandler(log, nil)),
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: mail, Gateway: mail})}, Observe: func(engine.Observation) { observed++ },
	}, ProcedureTexts["permit"])
	c.Load(WardWithMail)
	Must(t, c.Advance(ctx, Monday))
	mail.Take()
	log.Reset()
	observed = 0

	draft := source.File{Name: "permit.yaml", Text: []byte(ProcedureTexts["permit"])}
	trial, err := admin.For(c.Client).Trial(ctx, memory.New(memory.Config{Virtual: true}), draft)
	Must(t, err)
	Must(t, trial.Advance(ctx, Monday))
	an, o := trial.As(view.Identity{District: "ward", Officer: "an"}), PermitOpening("")
	o.At = time.Time{}
	opened, err := an.OpenCase(ctx, o)
	Must(t, err)
	Must(t, trial.Advance(ctx, Monday.AddDate(0, 0, 2))) // the case is late, and it is in the morning's digest
	_, err = an.Case(ctx, opened.Case)                   // a real engine logs who reads personal values
	Must(t, err)

	for _, n := range mail.Take() {
		t.Errorf("the trial sent %q to %s", n.Subject, n.To.Email)
	}
	if observed > 0 || log.Len() > 0 {
		t.Errorf("the trial made %d observations, and logged %q", observed, log)
	}
}

func TestTrialOfDraftProcedureOpensCaseWhenRolesUnitIsPrefixedWithOwnDistrict(t *testing.T) {
	c := VirtualCity(t)
	c.Load(strings.NewReplacer(`"police:hq"]`, `"ward:office"]`+"\n  expert: [office]", "chi: [boss]", "chi: [boss, expert]",
		"procedures:", "procedures:\n  opinion: {version: 1}").Replace(Ward))

	draft := source.File{Name: "permit.yaml", Text: []byte(ProcedureTexts["permit"])}
	trial, err := admin.For(c.Client).Trial(t.Context(), memory.New(memory.Config{Virtual: true}), draft)
	Must(t, err)
	Must(t, ErrOf(trial.Operator().InDistrict("ward").OpenCase(t.Context(), PermitOpening(""))))
}
