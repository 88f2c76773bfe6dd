package upgrade

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/view"
)

const ferryPass = `language: 1
procedure: ferry-pass
version: 1
title: Cấp thẻ đi phà | Ferry pass
legal: {basis: [Quy chế]}
roles: {one_stop: Một cửa | One-stop desk}
timers:
  legal: {title: Thời hạn | Time limit, within: 5 working days, basis: [Quy chế]}
open: {title: Nộp | File, by: one_stop, to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 5 working days
    transitions:
      grant: {title: Cấp | Grant, to: granted}
      withdraw: {title: Rút | Withdraw, to: withdrawn}
  granted: {title: Đã cấp | Granted, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

const west = `language: 1
district: west
calendar: vietnam
units: {office: {title: Văn phòng | Office}}
wards:
  units: {hall: {title: Trụ sở | Hall, level: commune}}
  roles: {one_stop: hall}
`

const westfield = `language: 1
district: westfield
province: west
units: {hall: {head: kim, officers: {kim: [one_stop]}}}
`

const westDepartment = `language: 1
district: west-transport
province: west
units: {roads: {title: Giao thông | Roads, level: province}}
`

// foundProvince creates a province with two wards and a department. It rolls out one version of a procedure, pilots the
// second in westbank, and schedules the third.
func (g generator) foundProvince() {
	operator := admin.For(g.eng.Operator())
	westbank := replace(westfield, "westfield", "westbank") + "closures: [{date: \"2026-11-13\", title: Lũ | Flood}]\n"
	for _, text := range []string{west, westfield, westbank, westDepartment} {
		get(operator.LoadDistricts(g.ctx, []source.File{{Name: "west.yaml", Text: []byte(text)}}, admin.LoadOptions{}))
	}

	adopt := func(version, district string, on calendar.Date) {
		file := source.File{Name: "ferry-pass.yaml", Text: []byte(replace(ferryPass, "version: 1", version))}
		get(operator.Adopt(g.ctx, admin.Adoption{Files: []source.File{file}, Districts: []string{district}, On: on}))
	}
	adopt("version: 1", "west", 0)
	adopt("version: 2", "westbank", 0)
	adopt("version: 3", "west", calendar.DateOf(2026, 11, 12))
}

// refiling is the opening of an applicant who files the same application repeatedly.
var refiling = engine.Opening{Procedure: "ferry-pass", Applicant: "001226000003"}

// refile files the application three times in two wards, and withdraws it each time. The last opening records the case
// before it as similar.
func (g generator) refile() {
	for _, name := range []string{"westfield/sent-away", "westbank/withdrawn", "westbank/refiled"} {
		g.openCase(name, "kim", refiling, nil)
		g.do(name, "kim", "withdraw", nil)
		g.wait(time.Minute)
	}
}

// checkStandard checks that the province's wards still deviate from its standard in only two ways: westbank pilots
// version 2, and is closed for a flood.
func (in *installation) checkStandard(t *testing.T) {
	coverage, err := admin.For(in.eng.Operator()).Coverage(t.Context())
	must(t, err)

	got := map[string][]string{}
	for _, exception := range coverage.Exceptions {
		if exception.Kind != "independent" {
			got[exception.Subject] = exception.Districts
		}
	}
	equal(t, "the exceptions", got, map[string][]string{"ferry-pass@2": {"westbank"}, "2026-11-13": {"westbank"}})
}

// checkRefiling checks that a third application is linked only as stated, and gets the scheduled version.
func (in *installation) checkRefiling(t *testing.T) {
	third := refiling
	third.Follows = in.want.Cases["westbank/refiled"]
	opened, err := in.eng.As(view.Identity{District: "westbank", Officer: "kim"}).OpenCase(t.Context(), third)
	must(t, err)
	in.want.Cases["westbank/third"] = opened.Number
	in.checkChain(t, "westbank/third", "westbank/refiled")

	opened, err = in.eng.As(view.Identity{District: "westfield", Officer: "kim"}).OpenCase(t.Context(), refiling)
	must(t, err)
	in.want.Cases["westfield/unlinked"] = opened.Number
	in.checkChain(t, "westfield/unlinked")
	equal(t, "the version", in.read(t, "westfield/unlinked").Version, 3)
}

// ownReceipt derives the receipt code that a case was given at its opening. No public method returns that code after a
// transfer.
func (in *installation) ownReceipt(t *testing.T, name string) view.ReceiptCode {
	doc := in.read(t, name)
	ctx, call, err := apicall.Begin(t.Context(), apicall.Unwrap(in.eng.Operator()), apicall.Query)
	must(t, err)
	key, err := call.Find.Case(ctx, doc.Number, auth.OpCaseShow)
	must(t, err)
	stored, err := call.LoadCase(ctx, key)
	must(t, err)

	code, err := call.ReceiptCode(ctx, snapshot.Application{Cases: []txn.StoredCase{stored}})
	must(t, err)
	return view.ReceiptCode{Number: doc.Number, Code: code}
}

func (in *installation) checkTransfers(t *testing.T) {
	in.checkChain(t, "town/successor", "town/transferred", "hamlet/successor")
	equal(t, "the successor", in.read(t, "town/transferred").TransferredTo.Number, in.want.Cases["hamlet/successor"])

	first := in.ownReceipt(t, "town/transferred")
	printed, err := in.in("town/successor", "my").ReceiptCode(t.Context(), in.want.Cases["town/successor"])
	must(t, err)
	equal(t, "the receipt that the last desk prints", printed, first)

	found, err := in.in("town/successor", "my").Cases(t.Context(), view.Query{Text: first.Number})
	must(t, err)
	isLast := func(c view.ListedCase) bool { return c.Number == in.want.Cases["town/successor"] }
	equal(t, "the number on that receipt finds the last case", slices.ContainsFunc(found.Cases, isLast), true)

	holder, err := applicant.WithReceipt(t.Context(), in.eng, first.Number, first.Code)
	must(t, err)
	for _, name := range []string{"town/transferred", "hamlet/successor", "town/successor"} {
		seen, err := holder.Case(t.Context(), in.want.Cases[name])
		must(t, err)
		equal(t, "the applicant's number for "+name, seen.Number, in.want.Cases["town/transferred"])
		equal(t, "it leads to the open case", seen.Status != applicant.Ended && !seen.Incomplete, true)
	}
}

// checkChain checks the earlier cases of a case. All are given by their names in expected.json.
func (in *installation) checkChain(t *testing.T, name string, earlierNames ...string) {
	var got, want []string
	for _, earlier := range in.read(t, name).EarlierCases {
		got = append(got, earlier.Number)
	}
	for _, earlier := range earlierNames {
		want = append(want, in.want.Cases[earlier])
	}
	equal(t, "the trail of "+name, got, want)
}

// checkStoredProcedure checks that a procedure which releases up to 0.11.0 stored with the keys "clocks" and "moves" is
// shown as a file that is valid today, and that publishing this file changes nothing.
func (in *installation) checkStoredProcedure(t *testing.T) {
	shown, err := in.eng.Operator().Procedure(t.Context(), "ferry-pass", 1)
	must(t, err)
	equal(t, "the file", string(shown.File), ferryPass)

	_, err = admin.For(in.eng.Operator()).Publish(t.Context(), source.File{Name: "ferry-pass.yaml", Text: shown.File})
	must(t, err)
}
