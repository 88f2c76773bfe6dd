package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestDecimalThatCouldBeThousandsIsRefusedOnAPageOnly(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "floors: {type: integer", "floors: {type: decimal", 1))
	number := act.fileCase("Trần Thị Nở")
	address := "/cases/" + number + "?do=measure"
	measure := func(typed string) response {
		input := url.Values{"do": {"measure"}, "value.floors": {typed}}
		form := regexp.MustCompile(`(?s)name="do" value="measure">.*?</form>`).FindString(act.get("an", address).text)
		for _, h := range hidden.FindAllStringSubmatch(form, -1) {
			input.Set(h[1], h[2])
		}
		return act.post("an", "/cases/"+number, input)
	}
	stored := func() string {
		c, err := act.in("xa-a").Case(t.Context(), number)
		act.check(err)
		text, _ := c.Values["floors"].(string)
		return text
	}

	act.expect(measure("20,000"), http.StatusUnprocessableEntity, "20000", "20,0000")
	for typed, want := range map[string]string{"20.000": "20000", "20,0000": "20", "0,125": "0.125", "1.250,125": "1250.125"} {
		if act.expect(measure(typed), http.StatusSeeOther); stored() != want {
			t.Errorf("%s is stored as %s, want %s", typed, stored(), want)
		}
	}

	// A script may send three decimals, and the form then shows them so that it accepts them.
	_, err := act.in("xa-a").InLanguage("en").Do(t.Context(), number, engine.Command{
		Actor: "an", Event: "measure", Input: map[string]any{"floors": "12.375"}, Localised: true,
	})
	act.check(err)
	act.expect(act.get("an", address), http.StatusOK, `value="12,3750"`)
	act.expect(act.getInEnglish("an", address), http.StatusOK, `value="12.3750"`)
}

func TestPagesOfferUnitsAndOfficersInAlphabeticalOrder(t *testing.T) {
	act := newFixture(t)
	act.load(strings.NewReplacer(
		"Một cửa | Desk", "Tổ 10", "Lãnh đạo | Leaders", "Tổ 2",
		"Nguyễn Văn An", "Lê Đạt", "Lê Thị Bình", "Lê Ân", "Phạm Chi", "Lê Dũng",
	).Replace(wardFile))

	var got []string
	for _, option := range regexp.MustCompile(`<option[^>]*>((?:Lê|Tổ) [^<]*)`).FindAllStringSubmatch(act.get("an", "/cases").text, -1) {
		got = append(got, option[1])
	}
	if want := "Tổ 2, Tổ 10, Lê Ân, Lê Dũng, Lê Đạt"; strings.Join(got, ", ") != want {
		t.Errorf("the filters offer %q, want %s", got, want)
	}

	form := act.get("an", "/cases/"+act.fileCase("Trần Thị Nở")+"?do="+engine.Assign).text
	if first, second := strings.Index(form, `value="binh"`), strings.Index(form, `value="an"`); first < 0 || second < first {
		t.Errorf("the form does not offer Lê Ân before Lê Đạt:\n%s", form)
	}
}
