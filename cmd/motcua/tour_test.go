package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// The README's tour over HTTP works as it is pasted.
func TestTourOverHTTP(t *testing.T) {
	for _, tool := range []string{"bash", "curl", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("SKIPPED: the tour over HTTP is not tested: there is no %s", tool)
		}
	}
	readme, err := os.ReadFile("../../README.md")
	must(t, err)
	tour := regexp.MustCompile("(?s)```sh\n([^`]*api\\(\\).*?)```").FindSubmatch(readme)
	if tour == nil {
		t.Fatal("README.md has no tour over HTTP")
	}
	port, err := pgtest.FreePort()
	must(t, err)
	at := fmt.Sprintf("127.0.0.1:%d", port)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	pasted := strings.NewReplacer("localhost:8080", at, "motcua serve", "motcua serve --listen "+at+" 2>log",
		// A busy machine is given longer.
		`api "/feed?after=0" --max-time 3`, `for time in {1..9}; do api "/feed?after=0" --max-time $time | tee feed; grep -q opened feed && break; done`,
	).Replace(string(tour[1]))
	shell := exec.CommandContext(ctx, "bash", "-c", "printf '%%PDF-1.7 a scan' > scan.pdf\n"+pasted+"\nkill %1; wait")
	shell.WaitDelay = time.Second // what it started may outlive it
	shell.Dir, shell.Env = t.TempDir(), append(os.Environ(), "MOTCUA_LANG=en", "MOTCUA_DB=motcua.db")
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Log(err)
	}
	for _, want := range []string{"Đã ghi: hồ sơ ", "Thời hạn đăng ký", "event: entry", `"kind":"opened"`} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%q is missing in\n%s", want, out)
			break
		}
	}
}
