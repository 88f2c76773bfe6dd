package pagetest

import (
	"net/http"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestClerkMustChooseUnitAgainAfterTaskIsReturnedAsNotOurs(t *testing.T) {
	act := newEmptyWard(t)
	ward := act.in("phuong-hoan-kiem")
	opened, err := ward.OpenCase(t.Context(), engine.Opening{Procedure: "assigned-task", Command: engine.Command{
		Actor: "anh", Input: map[string]any{"subject": "Nạo vét mương", "due": "2026-12-18", "assignment": engine.OnPaper},
	}})
	act.check(err)
	do := func(officer, event string, input map[string]any) error {
		_, err := ward.Do(t.Context(), opened.Number, engine.Command{Actor: officer, Event: event, Input: input})
		return err
	}
	act.check(do("ich", "place", map[string]any{engine.KeyUnit: "kinh-te"}))
	act.check(do("phong", "not_ours", map[string]any{engine.KeyReason: "Không thuộc thẩm quyền", "competent": "Đô thị"}))

	if err := do("ich", "place", nil); err == nil {
		t.Fatal("the task was placed again without a unit")
	}
	act.expectNone(act.get("ich", "/"), `name="do" value="place"`)
	act.expect(act.get("ich", "/?do=place&case="+opened.Number), http.StatusOK, `name="unit" value="do-thi" required`)
	act.check(do("ich", "place", map[string]any{engine.KeyUnit: "kinh-te"}))
}
