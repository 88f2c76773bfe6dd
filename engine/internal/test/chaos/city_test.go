package chaos

import (
	"context"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
)

// files are procedures whose limits run out while a storm lasts, in real time:
// a minute is the shortest there is, and its warnings come within seconds.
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
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 2 minutes, stops: [collect], paused_in: [ask], warn_at: [2%, 5%, 10%, 30%, 50%, 1 minute after]}
open: {title: Nộp | Submit, by: [desk, applicant], needs: [form, name], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 1 minute
    warn_at: [1%, 3%, 6%, 12%, 25%, 50%, 75%]
    transitions:
      pass: {title: Trình | Pass, to: sign}
      consult: {title: Hỏi | Consult, to: ask}
      more: {title: Gia hạn | More time, needs: [reason], at_most: 1, extends: {legal: 1 minute}}
      late: {title: Chuyển ký | Passed on, after: expiry, to: sign}
  ask:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 3 minutes
    opens:
      opinion: {procedure: opinion, at: police, with: {question: form, about: name}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  sign:
    owner: boss
    duty: Ký | Sign
    within: 1 minute
    warn_at: [1%, 3%, 6%, 12%, 25%, 50%, 75%]
    transitions:
      sign: {title: Ký | Sign, to: collect}
      back: {title: Trả lại | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
      silence: {title: Coi như đồng ý | Deemed signed, after: expiry, to: collect}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 1 minute
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
      never: {title: Không nhận | Never collected, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Lưu | Lapsed, outcome: lapsed}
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
    within: 1 minute
    warn_at: [1%, 3%, 6%, 12%, 25%, 50%, 75%]
    transitions:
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

// machines returns the compiled files, by name.
var machines = sync.OnceValue(func() map[string]*procedure.Machine {
	all := map[string]*procedure.Machine{}
	for name, text := range files {
		all[name], _, _ = source.Procedure(name+".yaml", []byte(text), readProcedure) // createCity reports any errors
	}
	return all
})

func readProcedure(name string) ([]byte, error) {
	if text, ok := files[name]; ok {
		return []byte(text), nil
	}
	return nil, fs.ErrNotExist
}

// childDistrictOf maps each district that opens cases to the district in which it requests
// children.
var childDistrictOf = map[string]string{"north": "police", "south": "police", "island": "guard"}

// parentDistricts are the keys of childDistrictOf, sorted.
var parentDistricts = []string{"island", "north", "south"}

var districts = []string{"guard", "island", "north", "police", "south"}

// officers act in every district.
var officers = []string{"an", "chi", "dung"}

func districtFile(name string) string {
	if asked, ok := childDistrictOf[name]; ok {
		return fmt.Sprintf(`
language: 1
district: %s
calendar: always
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], ba: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss], cam: [boss]}}
roles: {desk: [desk], boss: [office], police: ["%s:hq"]}
procedures: {permit: {version: 1}}
`, name, asked)
	}
	return fmt.Sprintf(`
language: 1
district: %s
calendar: always
answers: [island, north, south]
units:
  hq: {title: Công an | Police, head: dung, officers: {dung: [expert], dao: [expert]}}
roles: {expert: [hq]}
procedures: {opinion: {version: 1}}
`, name)
}

// quickIndicators is an indicator set with thresholds below a minute.
const quickIndicators = `
language: 1
framework: hurried
edition: "1"
title: Một phút | A minute
indicators:
  idle: {title: Im | Still, detector: idle, with: {after: 1 minute, urgent: 1 minute}, says: "{holder} | {holder}", severity: note}
  overdue: {title: Trễ | Late, detector: overdue, says: "{holder} | {holder}", severity: note}
`

// alwaysOpen is a calendar that never closes. Warnings fire only in office hours, so with any other calendar a storm
// would test them only by day.
const alwaysOpen = `
language: 1
calendar: always
edition: "1"
title: Suốt ngày đêm | Day and night
offset: "+07:00"
from: "2020-01-01"
to: "2100-12-31"
sessions: [{days: mon-sun, hours: ["00:00-24:00"]}]
source: [Mẫu]
`

// engineOn returns c with the calendar, indicators, procedures and built-in commands that every node and the harness
// use.
func engineOn(c engine.Config) engine.Config {
	c.Calendars = func(string) (*calendar.Calendar, error) { return source.Calendar("always.yaml", []byte(alwaysOpen)) }
	c.Indicators = func() (*finding.IndicatorSet, error) {
		return indicatorsets.Read("hurried.yaml", []byte(quickIndicators))
	}
	c.Procedures = readProcedure
	c.Builtins = engine.AllBuiltins()
	return c
}

// addWriteTime makes the server record when each entry was written, by its own clock.
const addWriteTime = `alter table motcua.journal add column written_at timestamptz not null default clock_timestamp()`

// oldestCaseAge is the age of the oldest cases when a storm begins, so that they expire during
// it.
const oldestCaseAge = 110 * time.Second

// createCity creates the city in an empty database: its districts, and cases opened over the
// last minutes.
func createCity(ctx context.Context, address string, cases int) error {
	s, err := postgres.Open(ctx, postgres.Config{URL: address, Mode: postgres.Create, Conns: 4})
	if err != nil {
		return err
	}
	defer s.Close()
	if err := pgtest.Exec(address, addWriteTime); err != nil {
		return err
	}
	now := time.Now().Add(-oldestCaseAge - time.Second)
	e, err := engine.Open(ctx, engineOn(engine.Config{
		Store: s, Skew: -1, SystemClock: func() time.Time { return now }, Language: "vi",
	}))
	if err != nil {
		return err
	}
	for _, name := range districts {
		files := []source.File{{Name: name + ".yaml", Text: []byte(districtFile(name))}}
		if _, err := admin.For(e.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{}); err != nil {
			return err
		}
	}
	for i := range cases {
		now = time.Now().Add(-oldestCaseAge + time.Duration(i)*oldestCaseAge/time.Duration(cases))
		o := opening(parentDistricts[i%len(parentDistricts)])
		a, err := o.send(ctx, e)
		if err != nil {
			return err
		}
		if i%3 == 0 {
			cmd := engine.Command{Event: "consult", Actor: "an"}
			if _, err := e.Operator().InDistrict(a.District).Do(ctx, a.Case, cmd); err != nil {
				return err
			}
		}
	}
	return nil
}

func opening(district string) request {
	return request{District: district, Opening: engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: engine.Command{
		Actor: "an",
		Input: map[string]any{"name": "Trần Thị B", "form": strings.Repeat("A", 86)},
	}}}
}
