package finding_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/internal/register"
)

func TestAnOldFrameworkKeepsItsVersionAndGetsTheNewDetectors(t *testing.T) {
	const text = `{"vi":"a","en":"a"}`
	const body = `{"name":"own","edition":"1","title":` + text + `,"indicators":[` +
		`{"id":"again","title":` + text + `,"detector":"rework","says":` + text + `,"severity":"note"},` +
		`{"id":"round","title":` + text + `,"detector":"cycle","with":[{"name":"turns","value":"5"}],"says":` + text + `,"severity":"praise","weight":2}]}`
	f, reason := new(register.Pool).Framework(body)
	if !reason.IsZero() {
		t.Fatal(reason)
	}
	if f.JSON() != body || f.Version() != fmt.Sprintf("own@1#%.6x", sha256.Sum256([]byte(body))) {
		t.Errorf("the record has become %s: %s", f.Version(), f.JSON())
	}
	if !f.IsTranslated() || !slices.Equal(f.CaseIndicators(), []string{"ping-pong"}) {
		t.Errorf("translated: %v, into %v", f.IsTranslated(), f.CaseIndicators())
	}

	w := newTask(t)
	w.framework = f
	w.play(begun + `
		03/03/2026 09:00 a forward unit=b reason
		03/03/2026 10:00 b forward unit=c reason
		03/03/2026 11:00 c forward unit=a reason`)
	w.wantAll("ping-pong 3,4,5 1 10h55m0s: sent=a sent=b sent=c")
}
