package engine_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// files are the procedures of the tests' city.
var files = map[string]string{
	"permit": `
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, police: Công an | Police}
documents: {form: Đơn | Form}
data:
  name: {type: string, personal: true, title: Tên | Name}
  size: {type: integer, title: Cỡ | Size}
clocks:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 5 working days, stops: [collect], paused_in: [ask], warn_at: [1 working day after]}
open: {title: Nộp | Submit, by: [desk, applicant], needs: [form, name, size], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 1 working day
    moves:
      pass: {title: Trình | Pass, to: sign}
      consult: {title: Hỏi | Consult, to: ask}
      more: {title: Gia hạn | More time, needs: [reason], at_most: 1, extends: {legal: 3 working days}}
  ask:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 3 working days
    opens:
      opinion: {procedure: opinion, at: police, with: {question: form, about: name}}
    moves:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  sign:
    owner: boss
    duty: Ký | Sign
    within: 1 working day
    moves:
      sign: {title: Ký | Sign, not_by: [pass], to: collect}
      back: {title: Trả lại | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 5 days
    moves:
      give: {title: Trả | Give, issues: result, to: done}
      never: {title: Không nhận | Never collected, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Lưu | Lapsed, outcome: lapsed}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`,
	"opinion": `
language: 1
procedure: opinion
version: 1
title: Ý kiến | Opinion
legal: {basis: [Luật]}
roles: {expert: Chuyên gia | Expert}
documents: {question: Câu hỏi | Question}
data: {about: {type: string, personal: true, title: Về ai | About whom}}
open: {title: Hỏi | Ask, by: parent, needs: [question, about], to: asked}
states:
  asked:
    owner: expert
    duty: Trả lời | Answer
    within: 2 working days
    moves:
      agree: {title: Đồng ý | Agree, to: agreed}
      object: {title: Không | Object, needs: [reason], issues: refusal, to: objected}
      silence: {title: Im lặng | Silence, after: expiry, to: silent}
      stop: {title: Thôi | Stop, by: parent, to: stopped}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  objected: {title: Không đồng ý | Objected, outcome: refused}
  silent: {title: Im lặng | Silent, outcome: done}
  stopped: {title: Đã thôi | Stopped, outcome: withdrawn}
`,
}

const ward = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss]}}
roles:
  desk: [desk]
  boss: [office]
  police: ["police:hq"]
procedures:
  permit: {version: 1}
`

const police = `
language: 1
district: police
calendar: vietnam
units:
  hq: {title: Công an | Police, head: dung, officers: {dung: [expert]}}
roles: {expert: [hq]}
procedures:
  opinion: {version: 1}
`

func file(name string) ([]byte, error) {
	if text, ok := files[name]; ok {
		return []byte(text), nil
	}
	return nil, fs.ErrNotExist
}

// monday is Monday 2 March 2026, 09:00 in Viet Nam.
var monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

// city is an engine over a store, with the operator's client for the ward, in English.
type city struct {
	*engine.Engine
	*engine.Client
	t     testing.TB
	store store.Store
}

func cityOf(t testing.TB, e *engine.Engine, s store.Store) *city {
	return &city{Engine: e, Client: e.Operator().Within("ward").In(i18n.EN), t: t, store: s}
}

// openCity opens an engine with a configuration of the test's own.
func openCity(t testing.TB, config engine.Config) *city {
	t.Helper()
	e, err := engine.Open(t.Context(), config)
	must(t, err)
	return cityOf(t, e, config.Store)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newCity opens an engine over s, which is empty, and loads the ward and the police.
func newCity(t testing.TB, s store.Store, now func() time.Time) *city {
	t.Helper()
	c := reopen(t, s, now)
	c.load(ward)
	c.load(police)
	return c
}

// reopen opens another engine over a store that has districts.
func reopen(t testing.TB, s store.Store, now func() time.Time) *city {
	t.Helper()
	return openCity(t, engine.Config{Store: s, Procedures: file, Calendars: procedures.Calendar, Now: now, Poll: time.Minute})
}

// virtualCity has a store in memory with a virtual clock.
func virtualCity(t testing.TB) *city {
	return newCity(t, memory.New(memory.Config{Virtual: true}), nil)
}

func opening(id string) engine.Opening {
	return engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: engine.Command{
		ID: id, Actor: "an", At: monday,
		Values:    map[string]string{"name": "Trần Thị B", "size": "3"},
		Documents: map[string]string{"form": scan},
	}}
}

// scan is the id of a paper for an engine that stores none: any 64 bytes will do.
var scan = strings.Repeat("A", 86)

// open opens a permit on monday.
func (c *city) open(id string) engine.Result {
	c.t.Helper()
	a, err := c.OpenCase(c.t.Context(), opening(id))
	if err != nil {
		c.t.Fatal(err)
	}
	return a
}

// do makes a move that must be accepted.
func (c *city) do(id, event, actor string, at time.Time) engine.Result {
	c.t.Helper()
	a, err := c.Do(c.t.Context(), id, engine.Command{Event: event, Actor: actor, At: at})
	if err != nil {
		c.t.Fatalf("%s: %v", event, err)
	}
	return a
}

// districtFile returns the text of a district as a file.
func districtFile(text string) engine.File {
	return engine.File{Name: "district.yaml", Text: []byte(text)}
}

// tryLoad loads the file of any district.
func (c *city) tryLoad(text string, o admin.LoadOptions) (view.LoadedDistrict, error) {
	loaded, err := admin.For(c.Within("")).LoadDistrict(c.t.Context(), districtFile(text), o)
	if err != nil {
		return view.LoadedDistrict{}, err
	}
	return loaded.Districts[0], nil
}

// load loads a file that must be accepted.
func (c *city) load(text string) view.LoadedDistrict {
	c.t.Helper()
	loaded, err := c.tryLoad(text, admin.LoadOptions{})
	must(c.t, err)
	return loaded
}

// erasure is the command with which An erases a value.
func erasure(field string) engine.Command {
	return engine.Command{Event: engine.Erase, Field: field, Actor: "an", Values: map[string]string{engine.Reason: "asked to"}}
}

// caseOf returns a case as a client shows it, with whatever is due but not written yet.
func (c *city) caseOf(district, id string) view.CaseDetail {
	c.t.Helper()
	v, err := c.Within(district).Case(c.t.Context(), id)
	must(c.t, errors.Join(err, v.AsOf.Unsettled))
	return v
}

// cases returns the cases that a query finds.
func (c *city) cases(district string, q engine.Query) []view.ListedCase {
	c.t.Helper()
	found, err := c.Within(district).Cases(c.t.Context(), q)
	must(c.t, errors.Join(err, found.AsOf.Unsettled))
	return found.Cases
}

// The next three read the store, so they show what is written and nothing that a client projects.

// row returns a case as it is written.
func (c *city) row(district, id string) *casefile.Case {
	c.t.Helper()
	row, err := store.Case(c.t.Context(), c.store, district, uuid.MustParse(id))
	must(c.t, err)
	written, _, err := record.DecodeCase(&row)
	must(c.t, err)
	return written
}

// rows returns the cases in the log of a district as they are written.
func (c *city) rows(district string) (all []*casefile.Case) {
	c.t.Helper()
	for row, err := range store.All(c.t.Context(), c.store, store.Query{District: district}) {
		must(c.t, err)
		written, _, err := record.DecodeCase(&row)
		must(c.t, err)
		all = append(all, written)
	}
	return all
}

// journal returns the entries of a case that are written.
func (c *city) journal(district, id string) (all []casefile.Entry) {
	c.t.Helper()
	for rec, err := range c.store.Journal(c.t.Context(), district, uuid.MustParse(id), 0) {
		must(c.t, err)
		e, err := record.DecodeEntry(rec)
		must(c.t, err)
		all = append(all, e)
	}
	return all
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// kinds returns the kinds of a journal's entries: "opened warned moved".
func kinds(journal []casefile.Entry) string {
	s := ""
	for i := range journal {
		if i > 0 {
			s += " "
		}
		s += string(journal[i].Kind)
	}
	return s
}

// checkAudit fails unless an audit finds nothing. It retries for a moment, because the change
// of a caller that gave up may still be on its way, and an audit reads no snapshot.
func (c *city) checkAudit() {
	c.t.Helper()
	for try := 0; ; try++ {
		v, err := audit.Store(context.WithoutCancel(c.t.Context()), c.store, nil)
		if err != nil {
			c.t.Fatal(err)
		}
		if v.OK || strings.HasPrefix(v.FirstDiscrepancy.English, "there are no cases") { // the registers have passed
			return
		}
		if try == 5 {
			c.t.Fatalf("audit: %+v", *v.FirstDiscrepancy)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// refusal returns the code of a refusal, or the text of any other error.
func refusal(err error) string {
	var r *engine.RefusedError
	if errors.As(err, &r) {
		return string(r.Refusal.Code)
	}
	return fmt.Sprint(err)
}
