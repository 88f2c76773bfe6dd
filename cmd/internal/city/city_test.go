package city_test

import (
	"context"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// simulate runs a city in memory and returns all its journals as text.
func simulate(t *testing.T, seed uint64, weeks int, files []city.File, load func(string) ([]byte, error)) (store.Store, string, city.Stats) {
	t.Helper()
	ctx := context.Background()
	st := memory.New(memory.Config{Virtual: true})
	town, err := city.New(ctx, city.Config{Store: st, Procedures: load, Seed: seed, Weeks: weeks, Rate: 15}, files)
	if err != nil {
		t.Fatal(err)
	}
	stats, err := town.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	eng := town.Engine
	if now, err := eng.Now(ctx); err != nil || !now.Equal(town.End()) {
		t.Errorf("the simulation ends at %v, not at %v (%v)", now, town.End(), err)
	}
	var b strings.Builder
	all, err := eng.Operator().Cases(ctx, view.Query{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all.Cases {
		for e, err := range audit.For(eng.Operator().InDistrict(c.District)).Journal(ctx, c.ID, 0) {
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(&b, "%s %d %v %s %s %s %s %s %v %x\n", c.ID, e.Seq, e.At, e.Kind, e.Event, e.Actor, e.For, e.To, e.Data, e.Digest)
		}
	}
	return st, b.String(), stats
}

// samples returns the shipped districts.
func samples(t *testing.T) []city.File {
	t.Helper()
	files, err := city.SampleDistricts(len(procedures.Wards()))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSimulationWithSameSeedProducesIdenticalJournals(t *testing.T) {
	testenv.NeedFull(t)
	_, first, stats := simulate(t, 1, 1, samples(t), procedures.Load)
	_, again, _ := simulate(t, 1, 1, samples(t), procedures.Load)
	_, other, _ := simulate(t, 2, 1, samples(t), procedures.Load)
	if first != again {
		t.Error("the same seed, different journals")
	}
	if first == other {
		t.Error("another seed, the same journals")
	}
	if stats.Accepted < 100 {
		t.Errorf("only %d commands were accepted", stats.Accepted)
	}
}

// Cities pass an audit and produce every kind of entry. One seed may lack a kind, so several are tried.
func TestSimulatedCitiesPassAuditAndProduceEveryEntryKind(t *testing.T) {
	testenv.NeedFull(t)
	missing := map[journal.Kind]bool{
		journal.Claimed: true, journal.Assigned: true, journal.Forwarded: true, journal.Moved: true, journal.Stayed: true,
		journal.Expired: true, journal.Warned: true, journal.ChildEnded: true,
		journal.Suspended: true, journal.Resumed: true,
	}
	for seed := uint64(1); seed <= 12 && len(missing) > 0; seed++ {
		st, journals, stats := simulate(t, seed, 6, samples(t), procedures.Load)
		v, err := audit.Replay(t.Context(), st, audit.Options{})
		if err != nil || !v.OK {
			t.Fatalf("audit: %+v, %v", v, err)
		}
		for kind := range missing {
			if strings.Contains(journals, " "+string(kind)+" ") {
				delete(missing, kind)
			}
		}
		if stats.Refused[casefile.CodeGuard] == 0 {
			t.Errorf("no guard said no: %v", stats.Refused)
		}
		for _, name := range []string{"Nguyễn", "Trần", "Phạm"} {
			if strings.Contains(journals, name) {
				t.Errorf("the journal names %s", name)
			}
		}
	}
	if len(missing) > 0 {
		t.Errorf("in no city: %v", missing)
	}
}

func TestSimulationRunsCustomProcedure(t *testing.T) {
	const text = `
language: 1
procedure: lost-dog
version: 1
title: Tìm chó lạc | Lost dog
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, vet: Thú y | Vet}
documents: {photo: Ảnh | Photo}
data:
  dogs: {type: integer, title: Số chó | Dogs}
  fee: {type: money, title: Phí | Fee}
  seen: {type: instant, title: Thấy lúc | Seen}
  breed: {type: enum, values: [big, small], title: Giống | Breed}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 10 working days, stops: [asked]}
open: {title: Báo | Report, by: [applicant, desk], needs: [photo, dogs, fee, seen, breed], to: search}
states:
  search:
    owner: vet
    duty: Tìm | Search
    within: 2 working days
    transitions:
      found: {title: Thấy | Found, when: data.dogs < 9, to: done}
      give_up: {title: Không thấy | Give up, needs: [reason], issues: notice, to: gone}
      ask: {title: Hỏi lại | Ask, needs: [lacks, reason], at_most: 1, issues: supplement_request, to: asked}
  asked:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 5 days
    transitions:
      tell: {title: Kể | Tell, by: [applicant, desk], needs: ["photo?"], to: search}
      gone: {title: Thôi | Gone, after: expiry, to: gone}
  done: {title: Thấy | Found, outcome: done}
  gone: {title: Thôi | Gone, outcome: lapsed}
`
	load := func(name string) ([]byte, error) {
		if name == "lost-dog" {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}
	town := []city.File{{Name: "town.yaml", Text: []byte(`
language: 1
district: town
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk]}}
  vets: {title: Thú y | Vets, head: chi, officers: {chi: [vet]}}
roles: {desk: [desk], vet: [vets]}
procedures: {lost-dog: {version: 1}}
`)}}
	st, journals, _ := simulate(t, 1, 12, town, load)
	if v, err := audit.Replay(t.Context(), st, audit.Options{}); err != nil || !v.OK {
		t.Errorf("audit: %+v, %v", v, err)
	}
	if !strings.Contains(journals, " found chi  done") || !strings.Contains(journals, " tell ") {
		t.Errorf("no dog was found, or nobody asked:\n%s", journals)
	}
}
