package httpapi_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	_ "github.com/oapi-codegen/runtime" // the generated client needs it

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// The test generates a client with oapi-codegen, and runs a program that uses that client.
func TestClientGeneratedFromOpenAPIDescriptionWorks(t *testing.T) {
	generator := testenv.Program(t, "oapi-codegen")
	stop := make(chan struct{})
	defer close(stop)
	w, dir := newFixture(t, stop), t.TempDir()
	server := httptest.NewServer(w)
	defer server.Close()
	file := func(name string) string { return filepath.Join(dir, name) }
	check(t, os.WriteFile(file("openapi.json"), w.send(t, "", http.MethodGet, "/api/v1/openapi.json", "").Body.Bytes(), 0o600))
	check(t, os.WriteFile(file("config.yaml"), []byte(`package: client
generate: {client: true, models: true}
output-options: {include-operation-ids: [attachment-upload, case-open, case-do, case-due, feed]}
`), 0o600))
	generate := exec.CommandContext(t.Context(), generator,
		"-config", file("config.yaml"), "-o", file("client.go"), file("openapi.json"))
	if out, err := generate.CombinedOutput(); err != nil {
		t.Fatalf("generating the client: %v\n%s", err, out)
	}
	place, err := filepath.Abs("testdata/client/client.go") // where the program imports it from
	check(t, err)
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{place: file("client.go")}})
	check(t, err)
	check(t, os.WriteFile(file("overlay.json"), overlay, 0o600))
	tour := exec.CommandContext(t.Context(), "go", "run", "-overlay", file("overlay.json"), "./testdata/tour")
	tour.Env = append(os.Environ(), "MOTCUA_URL="+server.URL, "MOTCUA_TOKEN="+w.tokens["xa-a/an"])
	if out, err := tour.CombinedOutput(); err != nil || string(out) != "sign 1\nheard of 1\nheard of 2\n" {
		t.Errorf("the tour printed %q, %v; want the lines sign 1, heard of 1 and heard of 2", out, err)
	}
}
