package behaviour

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// askSlowBrigade returns a case that the desk of "near" received on Monday at 09:00, and advances the clock to Friday
// at 10:00. Chi has 23 hours, until Wednesday's close, but asks the brigade after one hour. The brigade has the 14
// hours until Tuesday's close, but Hoa takes 32. The result was due on Thursday, two working hours ago.
func askSlowBrigade(t *testing.T) (d twoWards, id string) {
	d = newCooperatingWards(t, "")
	id = d.receive("near", "Minh").Case
	Must(t, d.send("ward", "chi", id, engine.Claim))

	Must(t, d.Advance(t.Context(), march(2, 10)))
	Must(t, d.send("ward", "chi", id, "consult"))
	Must(t, d.RunOnce(t.Context()))
	request := d.Row("ward", id).Children[0].ID
	Must(t, d.send("brigade", "hoa", request, engine.Claim))

	Must(t, d.Advance(t.Context(), march(6, 10)))
	return d, id
}

func asJSON(t *testing.T, doc any) string {
	text, err := json.Marshal(doc)
	Must(t, err)
	return string(text)
}

func TestCaseBreakdownIncludesRequestInAnotherDistrict(t *testing.T) {
	d, id := askSlowBrigade(t)
	shown := d.CaseOf("ward", id)

	brigade := func(request string) string {
		return `{"kind":"unit","district":"brigade","unit":"prevention","officer":null,"agency":null,"request":` + request + `}`
	}
	throughRequest := brigade(fmt.Sprintf("%q", shown.Number+".1"))
	ground := `"grounds":[{"code":"request","seconds":64800}],"why":"Delayed request ` + shown.Number + `.1."`
	want := `{"spans":[` +
		`{"from":"2026-03-02T02:00:00Z","to":"2026-03-02T03:00:00Z","seconds":3600,"step":"decide","reason":"held",` +
		`"party":{"kind":"officer","district":"ward","unit":"office","officer":"chi","agency":null,"request":null},"entry":2},` +
		`{"from":"2026-03-02T03:00:00Z","to":"2026-03-06T03:00:00Z","seconds":115200,"step":"wait","reason":"asked",` +
		`"party":null,"entry":3}],"steps":[` +
		`{"step":"decide","used_seconds":3600,"allowed_seconds":82800,"overrun_seconds":0,` +
		`"turns":[{"party":{"kind":"officer","district":"ward","unit":"office","officer":"chi","agency":null,"request":null},` +
		`"used_seconds":3600,"allowed_seconds":82800}],"charges":[]},` +
		`{"step":"wait","used_seconds":115200,"allowed_seconds":null,"overrun_seconds":64800,"turns":[],` +
		`"charges":[{"party":` + throughRequest + `,"seconds":64800,` + ground + `}]}],` +
		`"late_seconds":7200,"saved_seconds":57600,` +
		`"shares":[{"party":` + throughRequest + `,"seconds":64800,` + ground + `,"percent":100}]}`
	if diff := cmp.Diff(want, asJSON(t, shown.Breakdown)); diff != "" {
		t.Errorf("account of the case (-want +got):\n%s", diff)
	}

	request := shown.Children[0].Breakdown
	want = `[{"step":"asked","used_seconds":115200,"allowed_seconds":50400,"overrun_seconds":64800,` +
		`"turns":[{"party":` + brigade("null") + `,"used_seconds":115200,"allowed_seconds":50400}],` +
		`"charges":[{"party":` + brigade("null") + `,"seconds":64800,` +
		`"grounds":[{"code":"late","seconds":64800}],"why":"Missed their own due date."}]}]`
	if diff := cmp.Diff(want, asJSON(t, request.Steps)); diff != "" {
		t.Errorf("steps of the request's account (-want +got):\n%s", diff)
	}

	text := render.Text(shown, i18n.EN)
	for _, line := range []string{
		"→ Prevention (brigade): 18 h — Delayed request " + shown.Number + ".1.",
		"Request " + shown.Number + ".1: Prevention (brigade)",
		"32 h 14 h (rest of start day + 1 working day) 18 h",
		"Late by 2 h of working time so far: Prevention (brigade) 18 h Delayed request",
	} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), line) {
			t.Errorf("nothing says %q:\n%s", line, text)
		}
	}

	if all := text + asJSON(t, request) + fmt.Sprint(shown.Timeline); strings.Contains(all, "hoa") {
		t.Errorf("the other district's officer is named:\n%s", all)
	}
	if own := d.CaseOf("brigade", shown.Children[0].ID).Breakdown; Deref(own.Shares[0].Party.Officer) != "hoa" {
		t.Errorf("the request itself has the shares %+v", own.Shares)
	}
}

func TestTimelineShowsSameRequestHoursAsBreakdown(t *testing.T) {
	d, id := askSlowBrigade(t)
	picture := d.CaseOf("ward", id).Timeline

	want := []view.TimelineLane{
		{Title: "Office", Short: "Office", Used: time.Hour},
		{Title: "Prevention (brigade)", Short: "Prevention (brigade)", Used: 32 * time.Hour, Overrun: 18 * time.Hour, IsAsked: true},
	}
	if diff := cmp.Diff(want, picture.Lanes); diff != "" {
		t.Errorf("lanes of the timeline (-want +got):\n%s", diff)
	}
}

func TestDelayBreakdownIsHiddenFromApplicantAndOtherDistrictsReceivingDesk(t *testing.T) {
	d, id := askSlowBrigade(t)

	atDesk, err := d.AsOfficer("near", "an").Case(t.Context(), id)
	Must(t, err)
	inOffice := d.CaseOf("ward", id)
	for reader, doc := range map[string]view.CaseDetail{"desk": atDesk, "applicant": inOffice.ForApplicant(nil)} {
		if doc.Breakdown != nil || doc.Children[0].Breakdown != nil {
			t.Errorf("the %s gets %+v and %+v", reader, doc.Breakdown, doc.Children[0].Breakdown)
		}
	}

	for _, lane := range atDesk.Timeline.Lanes {
		if lane.Overrun > 0 {
			t.Errorf("the desk's picture has the lane %+v", lane)
		}
	}
}
