package behaviour

import (
	"context"
	"errors"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const copyingWard = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, level: commune, head: an, officers: {an: [one_stop, signer, clerk], binh: [one_stop]}}
roles: {one_stop: [desk], signer: [desk], clerk: [desk]}
procedures:
  certified-copy: {}
`

// optionsOf returns the options of a case or, if ref is empty, those of the opening.
func optionsOf(ctx context.Context, client *engine.Client, ref string, o engine.Opening) (view.Options, error) {
	if ref == "" {
		return client.OpeningOptions(ctx, o)
	}
	return client.Options(ctx, ref, o.Command)
}

func TestListingAvailableActionsReturnsNotFoundForUnknownCaseOrProcedure(t *testing.T) {
	c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Procedures: procedures.Load, Calendars: procedures.Calendar})
	Must(t, c.Advance(t.Context(), Monday))
	c.Load(copyingWard)
	ask := func(district, id, procedure string) ([]view.Option, error) {
		doc, err := optionsOf(t.Context(), c.InDistrict(district), id, engine.Opening{Procedure: procedure, Command: engine.Command{Actor: "binh"}})
		return doc.Options, err
	}
	for _, q := range [][3]string{
		{"nowhere", "", "certified-copy"}, {"ward", "", "nothing"}, {"ward", "", ""},
		{"ward", "01990000-0000-7000-8000-000000000001", ""}, {"ward", "x", ""},
	} {
		if list, err := ask(q[0], q[1], q[2]); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("Options for district, case and procedure %q = %+v, %v; want ErrNotFound", q, list, err)
		}
	}
	list, err := ask("ward", "", "certified-copy")
	if err != nil || len(list) != 1 || list[0].Event != journal.EventOpen || list[0].Refusal != nil || len(list[0].Form) == 0 {
		t.Errorf("to open: %+v, %v", list, err)
	}
	if s, err := admin.Progress(t.Context(), c.Engine); err != nil || s.Positions["ward"] != 0 {
		t.Errorf("asking wrote: %+v, %v", s, err)
	}
}
