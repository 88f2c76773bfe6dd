package eventlog_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestEventLogsExportedFromDemoCityPassValidation(t *testing.T) {
	testenv.NeedFull(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	ctx := t.Context()
	files, err := city.DemoDistricts(3)
	check(err)
	st := memory.New(memory.Config{Virtual: true})
	town, err := city.New(ctx, city.Config{Store: st, Seed: 1, Weeks: 3, Rate: city.DemoRate}, files)
	check(err)
	_, err = town.Run(ctx)
	check(err)

	findMachine := func(ctx context.Context, name string, version int) (*procedure.Machine, error) {
		doc, err := town.Engine.Operator().Procedure(ctx, name, version)
		return doc.Machine, err
	}
	export := &eventlog.Export{Store: st, Machine: findMachine}
	var asXES, asOCEL bytes.Buffer
	check(export.XES(ctx, &asXES))
	check(export.OCEL(ctx, &asOCEL))
	if export.Entries == 0 {
		t.Fatal("nothing was exported")
	}

	check(eventlog.ValidateXES(asXES.Bytes()))
	check(eventlog.ValidateOCEL(asOCEL.Bytes()))
}
