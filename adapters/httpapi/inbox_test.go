package httpapi_test

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func TestListHasOnlyPersonalValuesThatCallerMayRead(t *testing.T) {
	var logged strings.Builder
	w := newFixtureWith(t, func(c *engine.Config) { c.AccessLog = slog.New(slog.NewTextHandler(&logged, nil)) })
	id := w.open(t).ID

	const all = `{"copies":2,"requester":"Đỗ Minh"}`
	for _, c := range []struct {
		who, path, applicant, data string
		reads                      int
	}{
		{"an", "/mine", "", "", 0},
		{"an", "/mine?applicants=false&data=false", "", "", 0},
		{"an", "/mine?applicants=true", "Đỗ Minh", "", 1},
		{"an", "/mine?data=true", "", all, 1},
		{"an", "/cases?applicants=true&data=true", "Đỗ Minh", all, 1},
		{"chi", "/cases?applicants=true&data=true", "", `{"copies":2}`, 0}, // her unit has not had the case
		{"chi", "/cases?applicants=true&data=true&sample=1&seed=a", "", `{"copies":2}`, 0},
		{"chi", "/find?text=0001&data=true", "", `{"copies":2}`, 0},
	} {
		logged.Reset()
		var list struct {
			Cases []struct {
				Applicant string
				Data      json.RawMessage
			}
		}
		w.send(t, "xa-a/"+c.who, http.MethodGet, "/api/v1"+c.path, "").expect(http.StatusOK, &list)
		if len(list.Cases) != 1 || list.Cases[0].Applicant != c.applicant || string(list.Cases[0].Data) != c.data {
			t.Errorf("%s gets %s from %s, want %q and %s", c.who, list.Cases, c.path, c.applicant, c.data)
		}
		if reads := strings.Count(logged.String(), id); reads != c.reads {
			t.Errorf("%s, %s: the access log has %d reads, want %d", c.who, c.path, reads, c.reads)
		}
	}
	w.send(t, "xa-a/chi", http.MethodGet, "/api/v1/mine?as=an&data=true", "").expect(http.StatusForbidden)
}

func TestListWithDetailsHasNextActionsAndLatestEntry(t *testing.T) {
	w := newFixture(t)
	w.open(t)

	var plain, detailed view.Cases
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/mine", "").expect(http.StatusOK, &plain)
	a := w.send(t, "xa-a/an", http.MethodGet, "/api/v1/mine?details=true", "").expect(http.StatusOK, &detailed)
	if row := plain.Cases[0]; row.Next != nil || row.Latest.Seq != 0 {
		t.Errorf("without details, the row is %+v", row)
	}
	isUsual := func(o view.Option) bool { return o.Onward && o.Possible }
	if row := detailed.Cases[0]; !slices.ContainsFunc(row.Next, isUsual) || row.Latest.Kind != view.EntryOpened {
		t.Errorf("with details, the list is %s", a.Body)
	}
	if strings.Contains(a.Body.String(), "Đỗ Minh") {
		t.Error("details alone reveal a personal value")
	}
}

func TestValuesComeBackWithTheirTypes(t *testing.T) {
	const fields = `data:
  area: {type: decimal, title: Area}
  born: {type: date, title: Born}
  code: {type: string, title: Code}
  income: {type: money, personal: true, title: Income}
  married: {type: boolean, personal: true, title: Married}
  price: {type: money, title: Price}
  urgent: {type: boolean, title: Urgent}
`
	file := strings.NewReplacer("data:\n", fields,
		"needs: [requester,", "needs: [requester, area, born, code, income, married, price, urgent,").Replace(extract)
	w := newFixtureWith(t, func(c *engine.Config) {
		c.Procedures = func(string) ([]byte, error) { return []byte(file), nil }
	})

	// The price does not fit in a float64.
	const values = `{"area":"12.5","born":"1990-03-02","code":"7","copies":0,"income":15000000,"married":true,` +
		`"price":9007199254740993,"requester":"Đỗ Minh","urgent":false}`
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", `{"procedure": "extract", "key": "K", "input": `+values+`}`).
		expect(http.StatusCreated)

	for path, want := range map[string]string{"/cases/K": `"values":` + values, "/mine?data=true": `"data":` + values} {
		got := w.send(t, "xa-a/an", http.MethodGet, "/api/v1"+path, "").Body.String()
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s:\n%s", path, want, got)
		}
	}
}
