package today_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/adapters/browsertest"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/i18n"
)

// openPage saves a page as a file and opens it in a browser. It checks that the page's own policy allows its style.
func openPage(t *testing.T, page string) *browsertest.Browser {
	t.Helper()
	file := filepath.Join(t.TempDir(), "page.html")
	if err := os.WriteFile(file, []byte(page), 0o600); err != nil {
		t.Fatal(err)
	}

	browser := browsertest.Start(t)
	browser.Open("file://" + file)
	if got := browser.Eval("document.styleSheets.length"); got != "1" {
		t.Errorf("the browser applied %s style sheets, want 1", got)
	}
	return browser
}

func TestReportInABrowser(t *testing.T) {
	browser := openPage(t, page(t, ward(t, 150), i18n.VI))
	if sheets := browser.Print("today"); sheets != 1 {
		t.Errorf("Print of 150 open cases = %d sheets, want 1", sheets)
	}
	browser.Inspect("today")

	browser.Click("Sao chép")
	browser.Expect("Đã sao chép")
}

func TestUnreadableFileInABrowser(t *testing.T) {
	file := today.UnreadableFile{File: "a.xlsx", Columns: []string{"Lĩnh vực", "Kỳ trước chuyển sang"}}
	openPage(t, noList(t, file, i18n.VI)).Inspect("today-unreadable")
}
