package pagetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

const tradeWard = `language: 1
district: xa-a
title: Xã A | Ward A
calendar: vietnam
units:
  mot-cua: {title: Một cửa | Desk, level: commune, head: an, officers: {an: {name: Nguyễn Văn An, roles: [clerk]}, binh: {name: Lê Thị Bình, roles: [clerk]}}}
  kiem-tra: {title: Tổ kiểm tra | Inspectors, level: commune, head: chi, officers: {chi: {name: Phạm Chi, roles: [inspector]}}}
  pccc: {title: Đội chữa cháy | Fire brigade, level: commune, head: dung, officers: {dung: {name: Vũ Dũng, roles: [fire, police]}}}
  y-te: {title: Trạm y tế | Clinic, level: commune, head: em, officers: {em: {name: Đỗ Em, roles: [health]}}}
roles: {clerk: [mot-cua], inspector: [kiem-tra], fire: [pccc], police: [pccc], health: [y-te]}
procedures: {trade-licence: {version: 1}, inspection: {version: 1}}
`

// tradeCase is a case of the example trade-licence, for 1 High St, which Mai keeps, and for 2 Mill Lane.
type tradeCase struct {
	*fixture
	number string
}

func newTradeWard(t *testing.T) *fixture {
	act := newFixtureOf(t, func(name string) ([]byte, error) {
		return os.ReadFile("../../../../procedures/examples/trade-licence/" + name + ".yaml")
	})
	act.load(tradeWard)
	return act
}

func newTradeCase(t *testing.T, more ...map[string]any) tradeCase {
	act := newTradeWard(t)
	premises := []map[string]any{{"address": "1 High St", "area": "120.5", "keeper": "Mai"}, {"address": "2 Mill Lane", "area": 80}}
	input := map[string]any{"applicant_name": "Ann Lee", "premises": append(premises, more...)}
	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "trade-licence", Command: engine.Command{Actor: "an", Input: input},
	})
	act.check(err)
	return tradeCase{act, opened.Number}
}

// move sends a command to the case, or to its request if suffix is such as ".1".
func (l tradeCase) move(suffix, officer, event string, input map[string]any, clear ...string) {
	l.t.Helper()
	_, err := l.in("xa-a").Do(l.t.Context(), l.number+suffix, engine.Command{Actor: officer, Event: event, Input: input, Clear: clear})
	l.check(err)
	l.check(l.RunOnce(l.t.Context()))
}

// expectPremises compares the case's premises with want, which has a line for each.
func (l tradeCase) expectPremises(want ...string) {
	l.t.Helper()
	c, err := l.in("xa-a").Case(l.t.Context(), l.number)
	l.check(err)
	var got []string
	for _, p := range c.Values.Records("premises") {
		got = append(got, strings.TrimSpace(strings.Join([]string{p.Text("n"), p.Text("address"), p.Text("area"), p.Text("keeper")}, " ")))
	}
	if !slices.Equal(got, want) {
		l.t.Errorf("the premises are %q, want %q", got, want)
	}
}

// sendList posts the form that has a list as a browser would, after setting the given inputs. They alternate between
// names and values.
func (act *fixture) sendList(officer string, on response, typed ...string) response {
	act.t.Helper()
	attribute := func(n *html.Node, key string) (string, bool) {
		i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
		if i < 0 {
			return "", false
		}
		return n.Attr[i].Val, true
	}
	root, err := html.Parse(strings.NewReader(on.Body.String()))
	act.check(err)

	for form := range root.Descendants() {
		action, isForm := attribute(form, "action")
		if !isForm {
			continue
		}
		values, hasList := url.Values{}, false
		for input := range form.Descendants() {
			name, _ := attribute(input, "name")
			value, _ := attribute(input, "value")
			kind, _ := attribute(input, "type")
			if _, isTicked := attribute(input, "checked"); input.Data == "input" && (isTicked || (kind != "checkbox" && kind != "radio")) {
				values.Add(name, value)
			}
			if _, isSelected := attribute(input, "selected"); isSelected {
				name, _ := attribute(input.Parent, "name")
				values.Add(name, value)
			}
			if input.Data == "textarea" && input.FirstChild != nil {
				values.Add(name, input.FirstChild.Data)
			}
			hasList = hasList || strings.HasPrefix(name, "list.")
		}
		if hasList {
			for pair := range slices.Chunk(typed, 2) {
				values.Set(pair[0], pair[1])
			}
			return act.inEnglish().post(officer, action, values)
		}
	}
	act.t.Fatalf("no form has a list:\n%s", on.text)
	return on
}

// inEnglish returns the same web UI, as a browser that asks for English sees it.
func (act *fixture) inEnglish() *fixture {
	english := *act
	english.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Accept-Language", "en")
		act.ServeHTTP(w, r)
	})
	return &english
}

func (l tradeCase) page(officer, rest string) response {
	return l.inEnglish().get(officer, "/cases/"+l.number+rest)
}

func TestCounterKeepsRowsThroughAddRemoveAndRefusal(t *testing.T) {
	act := newTradeWard(t)
	page := act.inEnglish().get("an", "/reception?procedure=trade-licence")
	act.expectNone(page, "Hazards found")

	page = act.sendList("an", page, "value.applicant_name", "Ann Lee", "cell.premises.1.address", "9 Wrong Way", "edit_list", "premises")
	page = act.sendList("an", page, "cell.premises.2.address", "1 High St", "edit_list", "premises")
	page = act.sendList("an", page, "edit_list", "premises.1")
	act.expect(page, http.StatusOK, "Ann Lee", `name="cell.premises.1.address" value="1 High St"`)
	act.expectNone(page, "9 Wrong Way", `class="refusal"`)

	page = act.sendList("an", page)
	act.expect(page, http.StatusUnprocessableEntity, `name="number-cell.premises.1.area" aria-invalid="true" autofocus`, "1 High St")

	opened := act.sendList("an", page, "number-cell.premises.1.area", "120.5") // the second row stays blank
	receipt := act.get("an", opened.Header().Get("Location"))
	act.expect(receipt, http.StatusOK, `<th scope="row">1</th><td data-title="Địa chỉ">1 High St</td><td data-title="Diện tích (m²)">120,5</td></tr></tbody>`)
}

func TestListFormEmptiesCellAndHistorySaysWhatChanged(t *testing.T) {
	l := newTradeCase(t)
	page := l.sendList("an", l.page("an", "?do=amend"), "cell.premises.1.keeper", "", "edit_list", "premises.2")
	page = l.sendList("an", page, "edit_list", "premises")
	l.sendList("an", page, "cell.premises.3.address", "3 Dock Road", "number-cell.premises.3.area", "250", "cell.premises.3.keeper", "Lan")
	l.expectPremises("1 1 High St 120.5", "3 3 Dock Road 250 Lan")

	history := l.page("an", "?history")
	l.expect(history, http.StatusOK, "removed no. 2, 2 Mill Lane", "added no. 3, 3 Dock Road (Floor area (m²): 250)", "Premises, no. 1: Keeper: removed")
	l.expectNone(history, "[1]", "premises.")
}

func TestListFormKeepsItemThatColleagueAddedMeanwhile(t *testing.T) {
	l := newTradeCase(t)
	page := l.sendList("an", l.page("an", "?do=amend"), "edit_list", "premises")
	l.move("", "an", "amend", map[string]any{"premises.3.address": "3 Dock Road", "premises.3.area": 250, "premises.2.keeper": "Lan"})

	page = l.sendList("an", page, "cell.premises.3.address", "4 Quay", "number-cell.premises.3.area", "40")
	l.expect(page, page.Code, "The case changed in the meantime", "3 Dock Road", "4 Quay")
	l.sendList("an", page)
	l.expectPremises("1 1 High St 120.5 Mai", "2 2 Mill Lane 80 Lan", "3 3 Dock Road 250", "4 4 Quay 40")
}

func TestListFormKeepsCellThatColleagueChangedMeanwhile(t *testing.T) {
	l := newTradeCase(t)
	page := l.page("an", "?do=amend")
	l.move("", "an", "amend", map[string]any{"premises.1.address": "5 High St", "premises.1.area": 500})

	page = l.sendList("an", page, "cell.premises.1.keeper", "Lan")
	l.expect(page, page.Code, "The case changed in the meantime")
	l.sendList("an", page)
	l.expectPremises("1 5 High St 500 Lan", "2 2 Mill Lane 80")
}

func TestListFormTakesTwoHundredItems(t *testing.T) {
	var more []map[string]any
	for i := range 198 {
		more = append(more, map[string]any{"address": fmt.Sprint(i, " Long Street"), "area": 10, "keeper": fmt.Sprint("Keeper ", i)})
	}
	l := newTradeCase(t, more...)
	page := l.page("an", "?do=amend")
	l.expectNone(page, `value="premises" formnovalidate`)
	l.expect(l.sendList("an", page, "cell.premises.200.address", "Last Street"), http.StatusSeeOther)
	l.expect(l.page("an", ""), http.StatusOK, "Last Street", "Keeper 197")
}

func TestCorrectionOfListPreviewsItsChanges(t *testing.T) {
	l := newTradeCase(t)
	page := l.sendList("an", l.page("an", "/correct?do="+engine.Correct+"&field=premises"), "edit_list", "premises.2")
	page = l.sendList("an", page, "number-cell.premises.1.area", "99", "value.reason", "Misread")
	l.expect(page, http.StatusOK, "Removed no. 2, 2 Mill Lane", "Premises, no. 1: Floor area (m²)", "<s>120.5</s> → 99")
	l.expectNone(page, "The value is removed", "Premises, no. 1: Keeper")

	l.expect(l.sendList("an", page, "value.reason", "Misread"), http.StatusSeeOther)
	l.expectPremises("1 1 High St 99 Mai")
	history := l.page("an", "?history")
	l.expect(history, http.StatusOK, "Premises: removed no. 2, 2 Mill Lane")
	l.expectNone(history, "Mai → Mai")
}

func TestRequestsNameTheirItemAndOffice(t *testing.T) {
	l := newTradeCase(t, map[string]any{"address": "3 Dock Road", "area": 250})
	l.expect(l.sendList("an", l.page("an", "?do=consult"), "ticks.offices", "health"), http.StatusSeeOther)
	l.check(l.RunOnce(t.Context()))
	l.expect(l.inEnglish().get("chi", "/"), http.StatusOK, "2 Mill Lane", "3 Dock Road")

	l.move(l.request("visit.2"), "chi", "fail", map[string]any{"found": 3, "reason": "No fire exit"})
	l.move("", "an", "amend", nil, "premises.2", "premises.3")
	page := l.page("an", "")
	l.expect(page, http.StatusOK, "Inspection of premises (Premises, no. 1: 1 High St)", "(Premises, no. 2: 2 Mill Lane) objected", "Health service")
	l.expect(l.page("an", "?history"), http.StatusOK, "(Premises, no. 3: 3 Dock Road) is recalled, because its item was removed")
	l.expectNone(page, "Fire service") // the first of the roles that an item can choose

	l.expect(l.inEnglish().get("chi", "/"), http.StatusOK, "Premises, no. 2: 2 Mill Lane")
	followUp := l.page("chi", l.request("visit.2"))
	l.expect(followUp, http.StatusOK, "Premises, no. 2: 2 Mill Lane", "This office objected", "No fire exit")
	l.expectNone(followUp, "Mai")
}

// request returns the suffix of the latest request with the given name, such as ".2".
func (l tradeCase) request(name string) (suffix string) {
	c, err := l.in("xa-a").Case(l.t.Context(), l.number)
	l.check(err)
	for _, child := range c.Children {
		if child.Name == name {
			suffix = strings.TrimPrefix(child.Number, l.number)
		}
	}
	return suffix
}

func TestListIsOneValueAndOneFieldInResponses(t *testing.T) {
	l := newTradeCase(t)
	listed, err := l.in("xa-a").Cases(t.Context(), view.Query{Data: true})
	l.check(err)
	fields := listed.Cases[0].Fields
	if want := "1 High St (Diện tích (m²): 120,5; Người quản lý: Mai)\n2 Mill Lane (Diện tích (m²): 80)"; len(fields) != 3 || fields[2].Text != want {
		t.Errorf("a download gets %+v, want the applicant, the fee and %q", fields, want)
	}

	options, err := l.in("xa-a").Options(t.Context(), l.number, engine.Command{Actor: "an"})
	l.check(err)
	for _, option := range options.Options {
		encoded, err := json.Marshal(option.Form)
		l.check(err)
		var decoded view.Form
		l.check(json.Unmarshal(encoded, &decoded))
		if option.Event != "amend" && option.Event != "consult" {
			continue
		}

		again, err := json.Marshal(decoded)
		l.check(err)
		if string(again) != string(encoded) || !reflect.DeepEqual(decoded[0].Items, option.Form[0].Items) {
			t.Errorf("the form\n%s\nis decoded as\n%s", encoded, again)
		}
	}
}

// permitWithLists is permit with lists of names, of districts and of visits. The desk can change them when it measures.
var permitWithLists = strings.NewReplacer("data:\n", `data:
  heirs: {type: list, title: Người thừa kế | Heirs, of: {type: string, personal: true}}
  places: {type: list, title: Nơi từng ở | Places, of: {type: district}}
  visits:
    type: list
    title: Lần đến | Visits
    of: {at: {type: instant, title: Lúc | At}, was_home: {type: boolean, title: Có nhà | At home}, host: {type: string, personal: true, title: Người tiếp | Host}}
`, "needs: [floors]", `needs: [floors, "heirs?", "places?", "visits?"]`).Replace(permit)

func TestListFormChangesNothingThatUserLeavesAlone(t *testing.T) {
	act := newFixtureWith(t, permitWithLists)
	l := tradeCase{act, act.fileCase("Trần Thị Nở")}
	l.move("", "an", "measure", map[string]any{
		"floors": 1, "heirs": []string{"Lan", "Mai"}, "places": []string{"xa-a"},
		"visits": []map[string]any{{"at": "2026-11-13T02:00:30Z", "was_home": true, "host": "Cúc"}},
	})
	l.move("", "an", engine.Erase, map[string]any{"field": "visits.1.host", "reason": "Theo yêu cầu"})

	page := l.page("an", "?do=measure")
	l.expect(page, http.StatusOK, `<option value="xa-a" selected>Ward A`, "Somewhere else", "2026-11-13T09:00:30", "Not shown")
	l.expectNone(page, "Cúc")
	l.expect(l.sendList("an", page, "cell.heirs.1", ""), http.StatusSeeOther)

	c, err := l.in("xa-a").InLanguage(i18n.EN).Case(t.Context(), l.number)
	l.check(err)
	if got := c.History[len(c.History)-1].Brief.Documents; len(got) != 1 || got[0].Title != "Heirs: removed no. 1" {
		t.Errorf("the form has changed %v, want only the first heir removed", got)
	}
	if text := render.Text(c, i18n.EN); !strings.Contains(text, "  Heirs:\n    No.  Heirs\n    2    Mai\n") {
		t.Errorf("the terminal shows no table of the heirs:\n%s", text)
	}
}

func TestTrialRunAddsRows(t *testing.T) {
	act := newFixtureWith(t, permitWithLists)
	walk := func(on response, more url.Values) response { return act.submit("an", "/editor/walk", formOf(on, more)) }
	page := walk(act.get("an", "/editor/walk?from=permit"), url.Values{"sure": {"open"}, "value.owner": {"Trần Thị Nở"}})
	page = walk(walk(page, url.Values{"do": {"measure"}}), url.Values{"edit_list": {"heirs"}})
	act.expect(page, http.StatusOK, `name="cell.heirs.1" autofocus`)
}

func TestOtherDistrictIsToldOnlyCellsThatItWasSent(t *testing.T) {
	text := strings.NewReplacer("data:\n", `data:
  plots:
    type: list
    title: Thửa | Plots
    of: {name: {type: string, personal: false, title: Tên | Name}, ward: {type: district, title: Xã | Ward}, size: {type: integer, title: Cỡ | Size}}
`, "needs: [floors]}", "needs: [floors, plots], to: consult}",
		"everywhere:\n", "everywhere:\n  replot: {title: Sửa thửa | Change the plots, by: desk, needs: [plots]}\n", "  done: {", `  consult:
    owner: desk
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 3 working days
    opens: {check: {for_each: plots, at: item.ward, within: 3 working days, with: {size: item.size}}}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, to: sign}
  done: {`).Replace(permit)
	act := newFixtureOf(t, func(string) ([]byte, error) { return []byte(strings.ReplaceAll(text, "signer", "officer")), nil })
	ward := strings.NewReplacer("calendar:", "province: tinh\ncalendar:", "signer", "officer").Replace(wardFile)
	act.load(ward)
	act.load(strings.NewReplacer("xa-a", "xa-b", "Xã A | Ward A", "Xã B | Ward B").Replace(ward))

	l := tradeCase{act, act.fileCase("Trần Thị Nở")}
	l.move("", "an", "measure", map[string]any{"floors": 1, "plots": []map[string]any{{"name": "Long Acre", "ward": "xa-b", "size": 70}}})
	l.expect(l.page("an", ""), http.StatusOK, "(Plots, no. 1: Long Acre)")
	for _, page := range []response{l.page("xa-b:chi", ".1"), l.inEnglish().get("xa-b:chi", "/")} {
		l.expect(page, http.StatusOK, "Plots, no. 1, Size: 70")
		l.expectNone(page, "Long Acre")
	}

	_, err := l.in("xa-b").Do(t.Context(), l.number+".1", engine.Command{Actor: "chi", Event: "object", Input: map[string]any{"reason": "Too small"}})
	l.check(err)
	l.check(l.RunOnce(t.Context()))
	l.move("", "an", "replot", nil, "plots.1")
	followUp := l.page("xa-b:chi", ".2")
	l.expect(followUp, http.StatusOK, "Plots, no. 1, Size: 70", "This office objected", "Too small")
	l.expectNone(followUp, "Long Acre")
}

func TestListsWorkInBrowserWithoutScripts(t *testing.T) {
	act := newTradeWard(t)
	user := "an"
	b, site := act.browse(&user)
	b.Scripts(false)
	b.Open(site + "/reception?procedure=trade-licence&lang=en")
	b.Type("Applicant", "Ann Lee")
	b.Type("Address", "1 High St")
	b.Submit("Add: Premises")
	b.Await(`document.activeElement.name === "cell.premises.2.address"`)
	set := func(name, value string) {
		b.Eval(fmt.Sprintf(`document.getElementsByName(%q)[0].value = %q`, name, value))
	}
	set("cell.premises.2.address", "2 Mill Lane, behind the old market hall")
	set("number-cell.premises.2.area", "80")
	set("cell.premises.2.keeper", "Nguyễn Thị Mai")
	b.Press("Enter")
	b.Expect("No. 1", "No. 2", "Please check: premises")
	b.Inspect("list-counter")
	b.Type("Floor area", "120.5")
	b.Press("Enter")
	b.Expect("1 High St", "2 Mill Lane")
	b.Inspect("list-receipt")
	if sheets := b.Print("list-receipt"); sheets != 1 {
		t.Errorf("the receipt takes %d sheets", sheets)
	}

	l := tradeCase{act, strings.Split(b.Eval("location.pathname"), "/")[2]}
	b.Open(site + "/cases/" + l.number + "?do=consult&lang=vi")
	b.Click("Y tế")
	b.Inspect("list-boxes")
	b.Submit("Xác nhận")
	l.check(l.RunOnce(t.Context()))
	l.move(l.request("visit.2"), "chi", "fail", map[string]any{"found": 3, "reason": "No fire exit"})

	b.Open(site + "/cases/" + l.number + "/correct?do=" + engine.Correct + "&field=premises&lang=vi")
	b.Submit("Bỏ: Địa điểm, số 2")
	b.Inspect("list-correction")
	l.move("", "an", "amend", nil, "premises.2")
	l.move("", "an", "amend", map[string]any{"premises.1.address": "5 High St"})
	b.Open(site + "/cases/" + l.number + "?lang=en")
	b.Expect("5 High St", "Requests that no longer count (1)")
	b.Inspect("list-case")
	b.Open(site + "/cases/" + l.number + "?history&lang=vi")
	b.Inspect("list-history")
	user = "chi"
	b.Open(site + "/cases/" + l.number + l.request("visit.2") + "?lang=en")
	b.Inspect("list-follow-up")
}
