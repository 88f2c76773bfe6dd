package behaviour

import (
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

const inquiryOfLandUnits = `
language: 1
procedure: licence
version: 1
title: Inquiry
confidential: true
legal: {basis: [Act]}
roles: {desk: Desk, head@land: Head, officer@land: Officer}
timers: {legal: {title: Limit, basis: [Act], within: 5 days}}
open: {title: Submit, by: [desk], to: check}
states:
  check: {owner: officer@land, duty: Check, within: 1 day, transitions: {report: {title: Report, to: review}}}
  review: {owner: head@land, duty: Review, within: 1 day, transitions: {grant: {title: Grant, not_by: [report], to: done}}}
  done: {title: Done, outcome: done}
`

func TestOfficerReportsToAnotherUnitOnlyIfHerOwnHeadCannotReview(t *testing.T) {
	for name, x := range map[string]struct{ north, excluded, officer, want string }{
		"her head can review":  {"chi: [head]", "", "hoa", string(errs.CodeNameTheUnit)},
		"her head is accused":  {"chi: [head]", "chi", "hoa", ""},
		"she is the head":      {"chi: [head, officer]", "", "chi", ""},
		"nobody has that role": {"chi: [officer]", "", "hoa", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := OpenCity(t, engine.Config{
				Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
				Procedures: func(string) ([]byte, error) { return []byte(inquiryOfLandUnits), nil },
			})
			Must(t, c.Advance(t.Context(), Monday))
			c.Load(Replaced(wardWithTwoLandUnits, "chi: [head]", x.north))
			ward := c.InDistrict("ward")
			opened, err := ward.OpenCase(t.Context(), engine.Opening{
				Procedure: "licence", Command: engine.Command{Actor: "binh", Input: map[string]any{engine.KeyUnit: "north"}},
			})
			Must(t, err)
			do := func(officer, event string, input map[string]any) error {
				return ErrOf(ward.Do(t.Context(), opened.Case, engine.Command{Actor: officer, Event: event, Input: input}))
			}
			if x.excluded != "" {
				Must(t, do("binh", engine.Exclude, map[string]any{"officer": x.excluded, engine.KeyReason: "Accused"}))
			}

			err = do(x.officer, "report", map[string]any{engine.KeyUnit: "south"})
			if x.want == "" {
				Must(t, err)
				Must(t, do("tam", "grant", nil))
			} else if RefusalCode(err) != x.want {
				t.Errorf("the report to the other unit: %v, want the refusal %s", err, x.want)
			}
			c.CheckAudit()
		})
	}
}
