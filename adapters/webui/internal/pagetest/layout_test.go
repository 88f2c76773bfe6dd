package pagetest

import (
	"regexp"
	"strings"
	"testing"
)

func TestNavigationBarAndMenuDependOnRole(t *testing.T) {
	act, _ := newAdministered(t)
	address := regexp.MustCompile(`<a href="(/[a-z]*)"`)
	addresses := func(markup string) string {
		var all []string
		for _, match := range address.FindAllStringSubmatch(markup, -1) {
			all = append(all, match[1])
		}
		return strings.Join(all, " ")
	}
	const common = "/history /notifications /password /guide"
	for _, want := range []struct{ role, user, bar, menu string }{
		{"clerk", "binh", "/reception / /cases /city /procedures", "/register " + common},
		{"head", "chi", "/ /cases /city /procedures", "/register /audit " + common},
		{"auditor", "oanh", "/ /cases /city /procedures /audit", "/register " + common},
		{"administrator", "khoa", "/ /city /procedures /admin", common},
	} {
		header, _, _ := strings.Cut(act.get(want.user, "/procedures").text, "</header>")
		bar, menu, _ := strings.Cut(header, "</nav>")
		if got := addresses(bar); got != want.bar {
			t.Errorf("the %s's bar has %s, want %s", want.role, got, want.bar)
		}
		if got := addresses(menu); got != want.menu {
			t.Errorf("the %s's menu has %s, want %s", want.role, got, want.menu)
		}
	}
}

func TestTheMenuAndTheTabsWorkByKeyboard(t *testing.T) {
	user := "an"
	b, site := newFixture(t).browse(&user)
	b.Open(site + "/procedures")
	closed := b.Controls()
	b.Click("Nguyễn Văn An")
	b.Expect("Đăng xuất")
	b.Inspect("menu")
	b.Press("Escape")
	if b.Controls() != closed {
		t.Error("Escape does not close the menu")
	}

	b.Scripts(false)
	b.Open(site + "/procedures")
	for _, name := range []string{"Nguyễn Văn An", "English", "By district"} {
		b.TabTo(name)
		b.Press("Enter")
	}
	current := b.Eval(`[...document.querySelectorAll("[aria-current]")].map((e) => e.innerText)`)
	if current != "Procedures,By district" {
		t.Errorf("the current entries are %s", current)
	}
}

// A browser silently ignores a rule with an undefined variable.
func TestStyleSheetDefinesEveryCSSVariableItUses(t *testing.T) {
	act := newFixture(t)
	address := regexp.MustCompile(`/assets/[^"]+\.css`).FindString(act.get("an", "/procedures").text)
	sheet := act.get("an", address).text
	used := regexp.MustCompile(`var\((--[a-z-]+)\)`).FindAllStringSubmatch(sheet, -1)
	if len(used) == 0 {
		t.Fatalf("%q is not the style sheet", address)
	}
	for _, match := range used {
		if !strings.Contains(sheet, match[1]+":") {
			t.Errorf("%s is not defined", match[1])
		}
	}
}
