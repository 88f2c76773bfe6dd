package snapshot_test

import (
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
)

// The ward has been merged into another and is down, while its successor is up. The response must name the ward itself
// as missing.
func TestUnreachableMergedDistrictIsReportedMissingEvenIfItsSuccessorIsUp(t *testing.T) {
	db := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := NewCity(t, db, nil)
	c.Load(MergedWard)

	db.Inject(storetest.Fault{District: "ward"})
	s := snapshot.New(apicall.Unwrap(c.Operator()))
	if s.Answers(t.Context(), "ward") {
		t.Fatal("the ward answers")
	}
	if missing := s.MissingDistricts(); len(missing) != 1 || missing[0].District != "ward" {
		t.Errorf("missing: %v", missing)
	}
}
