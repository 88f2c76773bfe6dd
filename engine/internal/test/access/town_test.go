// Package access checks what package authz lets each caller do and see in a real engine. The tests are kept apart
// from authz, because there they would make Go compile much of the engine a second time.
package access

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// In the ward, An heads the desk, where Binh and Lan work. Chi works in the office below the desk. Dung heads that
// office, but is listed only in the archive, without a role. Hoa heads the archive, which gets no cases. Em is the
// auditor, and Gam the administrator. Huong of the [Inspectorate] may audit the ward; Khoa may not.
const ward = `language: 1
district: ward
province: north
calendar: vietnam
units:
  desk: {title: Desk, head: an, officers: {an: [desk], binh: [desk], lan: {name: Mai Lan, roles: [desk]}}}
  office: {title: Office, parent: desk, head: dung, officers: {chi: [boss]}}
  archive: {title: Archive, head: hoa, officers: {hoa: [desk], dung: []}}
  control: {title: Control, officers: {em: {name: Vu Em, roles: [auditor]}, gam: [administrator]}}
roles: {desk: [desk], boss: [office], auditor: ["province:inspectors"]}
procedures: {licence: {version: 1}, report: {version: 1}}
`

// licence is an ordinary procedure, in which a program looks the applicant up.
const licence = `language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Rules]}
roles: {desk: Desk, boss: Boss}
data: {owner: {type: string, personal: true, title: Owner}}
open: {title: File, by: desk, needs: [owner], issues: receipt, to: check}
states:
  check: {owner: desk, duty: Check, within: 5 working days, transitions: {pass: {title: Pass, to: lookup}}}
  lookup:
    owner: desk
    duty: Look up
    task: registry
    within: 1 working day
    transitions: {found: {title: Found, by: program, to: decide}, skip: {title: Skip, after: expiry, to: decide}}
  decide: {owner: boss, duty: Sign, within: 5 working days, transitions: {sign: {title: Sign, to: done}}}
  done: {title: Done, outcome: done}
`

// report is a confidential procedure, in which the desk asks the boss for an opinion.
const report = `language: 1
procedure: report
confidential: true
version: 1
title: Report
legal: {basis: [Rules]}
roles: {desk: Desk, boss: Boss}
data: {owner: {type: string, personal: true, title: Owner}}
open: {title: File, by: desk, needs: [owner], issues: receipt, to: check}
states:
  check: {owner: desk, duty: Check, within: 5 working days, transitions: {consult: {title: Consult, to: ask}}}
  ask:
    owner: desk
    duty: Await the opinion
    waits_for: child
    within: 3 working days
    opens: {opinion: {at: boss, within: 1 working day}}
    transitions: {answered: {title: Answered, after: all children, to: done}}
  done: {title: Done, outcome: done}
`

// The services of the ward. The portal acts for officers, and the worker does a task of its own.
var (
	portal = view.Service{Name: "portal", Procedures: []string{"licence", "report"}, ForOfficers: true}
	worker = view.Service{Name: "worker", Procedures: []string{"licence"}, Tasks: []string{"registry"}}
)

// town is the ward and the inspectorate on [Monday].
type town struct {
	*City
	texts map[string]string // the procedure files, by name
}

func newTown(t *testing.T) town {
	texts := map[string]string{"licence": licence, "report": report}
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) { return []byte(texts[name]), nil },
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Inspectorate)
	c.Load(ward)
	Must(t, c.Advance(t.Context(), Monday))
	return town{c, texts}
}

// wardLike returns the file of another ward, whose officers are namesakes of those in the ward.
func wardLike(district, province string) string {
	return Replaced(ward, "district: ward\nprovince: north", "district: "+district+"\nprovince: "+province)
}

// hamlet returns the file of a district that runs no procedure, and whose only officer is an auditor.
func hamlet(district string) string {
	return "language: 1\ndistrict: " + district + "\ncalendar: vietnam\nroles: {}\n" +
		"units: {hall: {title: Hall, officers: {" + district + "-auditor: [auditor]}}}\n"
}

// client returns the client of an officer of the ward, or of another district if name is written "district:id".
func (w town) client(name string) *engine.Client {
	if district, id, isElsewhere := strings.Cut(name, ":"); isElsewhere {
		return w.AsOfficer(district, id)
	}
	return w.AsOfficer("ward", name)
}

// serviceClient returns the client of a service of the ward that acts for an officer, or on its own if officer is "".
func (w town) serviceClient(s view.Service, officer string) *engine.Client {
	return w.As(view.Identity{District: "ward", Officer: officer, Service: &s})
}

// officer is like client, for a test that calls a Checker.
func (w town) officer(name string) snapshot.Scope { return apicall.Unwrap(w.client(name)) }

// service is like serviceClient, for a test that calls a Checker as a method does that is open to workers.
func (w town) service(s view.Service, officer string) snapshot.Scope {
	return apicall.Unwrap(w.serviceClient(s, officer)).WithOutsiders()
}

func (w town) operator() snapshot.Scope { return apicall.Unwrap(w.Operator()) }

// checker begins a query, and returns its Checker.
func (w town) checker(scope snapshot.Scope) *authz.Checker {
	w.T.Helper()
	_, call, err := apicall.Begin(w.T.Context(), scope, apicall.Query)
	Must(w.T, err)
	return &call.Rights
}

// actingAs is like checker, but also names an officer for whom the caller claims to act.
func (w town) actingAs(scope snapshot.Scope, actor string) *authz.Checker {
	w.T.Helper()
	c := w.checker(scope)
	c.ActAs(actor)
	return c
}

// open has An of the given district's desk receive a case for the ward.
func (w town) open(desk, name string) store.Key {
	w.T.Helper()
	opening := engine.Opening{Procedure: name, Command: engine.Command{Input: map[string]any{"owner": "Tran Thi B"}}}
	opened, err := w.AsOfficer(desk, "an").InDistrict("ward").OpenCase(w.T.Context(), opening)
	Must(w.T, err)
	return record.CaseKey("ward", opened.Case)
}

// openReport opens a confidential case from which Binh is excluded.
func (w town) openReport() store.Key {
	w.T.Helper()
	key := w.open("ward", "report")
	w.exclude(key, "binh")
	return key
}

func (w town) exclude(key store.Key, officer string) {
	w.T.Helper()
	input := map[string]any{"officer": officer, engine.KeyReason: "related to the applicant"}
	exclusion := engine.Command{Event: engine.Exclude, Input: input}
	Must(w.T, ErrOf(w.AsOfficer("ward", "an").Do(w.T.Context(), key.Case.String(), exclusion)))
}

// What a caller can learn about a case.
const (
	nothing  = ""
	progress = "progress"
	personal = "progress, personal data"
	receipt  = "progress, personal data, receipt code"
)

// learns returns what the caller of c can learn about a case.
func (w town) learns(c *authz.Checker, key store.Key) string {
	w.T.Helper()
	ctx := w.T.Context()
	stored, err := c.Today.LoadCase(ctx, key)
	Must(w.T, err)

	var all []string
	add := func(what string, isAllowed bool, err error) {
		Must(w.T, err)
		if isAllowed {
			all = append(all, what)
		}
	}
	isHidden, err := c.Hides(ctx, key)
	add("progress", !isHidden && c.CheckCase(ctx, auth.OpCaseShow, key) == nil, err)
	mayRead, err := c.MayRead(ctx, stored.Machine, stored.Case)
	add("personal data", mayRead, err)
	handsOut, err := c.HandsOutReceipt(ctx, stored.Machine, stored.Case)
	add("receipt code", handsOut, err)
	return strings.Join(all, ", ")
}

// damagedStore is a store in which every journal is corrupt, and every case's row too if areRowsDamaged is set.
type damagedStore struct {
	store.Store
	areRowsDamaged bool
}

func (s damagedStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		all[i].Damage = &store.CorruptError{District: keys[i].District, Case: keys[i].Case, Seq: 1}
	}
	return all, err
}

func (s damagedStore) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	if s.areRowsDamaged {
		return nil, store.ErrCorrupt
	}
	return s.Store.Rows(ctx, keys)
}

// damaged returns the town as another node sees it through a damagedStore.
func (w town) damaged(areRowsDamaged bool) town {
	return town{City: AnotherNode(w.T, damagedStore{w.Store, areRowsDamaged}, nil)}
}
