package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// The sample ward, an officer of its desk, and the procedure of testdata that it runs besides the catalogue.
const (
	formWard  = "phuong-hoan-kiem"
	formClerk = "em"
	stall     = "market-stall"
)

// openSampleDistricts returns an engine with the sample districts. Without attachments, it stores and checks no file.
func openSampleDistricts(t *testing.T, attachments store.Attachments) *engine.Engine {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", stall+".yaml"))
	must(t, err)
	files := fstest.MapFS{stall + ".yaml": {Data: text}}
	for _, name := range procedures.Districts() {
		text, err := procedures.District(name)
		must(t, err)
		if name == formWard {
			text = bytes.Replace(text, []byte("\nprocedures:\n"), []byte("\nprocedures:\n  "+stall+": {}\n"), 1)
		}
		files[name+".yaml"] = &fstest.MapFile{Data: text}
	}

	eng, err := engine.Open(t.Context(), engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Attachments: attachments, DiscardUploads: attachments == nil,
		Language: "en", Log: slog.New(slog.DiscardHandler),
		Files: files, Procedures: procedures.Load, Calendars: procedures.Calendar,
		Builtins: engine.AllBuiltins(),
	})
	must(t, err)
	must(t, eng.Advance(t.Context(), fixedTime))
	return eng
}

// nodeModules returns the folder of the installed npm packages, and skips the test unless it has those named.
func nodeModules(t *testing.T, names ...string) (folder string) {
	for _, name := range names {
		folder = strings.TrimSuffix(browsertest.FromNPM(t, name, "package.json"), filepath.Join(name, "package.json"))
	}
	return folder
}

// A trial holds the JSON Schema of a form, some inputs, and the keys that the engine refused in each input.
type trial struct {
	Schema  json.RawMessage  `json:"schema"`
	Inputs  []map[string]any `json:"inputs"`
	name    string
	refused [][]string
}

// disagreements returns the inputs for which the JSON Schema validator Ajv rejects different keys than the engine did.
// It fails the test if Ajv's strict mode rejects a schema.
func disagreements(t *testing.T, trials ...trial) (found []string) {
	t.Helper()
	question, err := json.Marshal(trials)
	must(t, err)
	node := exec.CommandContext(t.Context(), "node", "testdata/validate.cjs")
	node.Env = append(os.Environ(), "NODE_PATH="+nodeModules(t, "ajv", "ajv-formats"))
	node.Stdin, node.Stderr = bytes.NewReader(question), t.Output()
	answer, err := node.Output()
	must(t, err)
	var verdicts [][][]string
	must(t, json.Unmarshal(answer, &verdicts))

	for i, tried := range trials {
		for j, refused := range tried.refused {
			if !slices.Equal(verdicts[i][j], refused) {
				found = append(found, fmt.Sprintf("%s: Ajv names %q and the engine %q in %.40v", tried.name, verdicts[i][j], refused, tried.Inputs[j]))
			}
		}
	}
	return found
}

// samples returns test values for a field's type. It ignores the field's constraints, but the values lie on both sides
// of the limits used in testdata.
func samples(field *procedure.Field) (values []any) {
	switch field.Type {
	case procedure.Integer, procedure.Money:
		return []any{2, 20, 1, 0, -1, 21, 1_000_000}
	case procedure.Decimal:
		return []any{0.5, 20, 12.25, 0.499, 20.001, -3}
	case procedure.Boolean:
		return []any{true, false}
	case procedure.Date:
		if field.Max == "today" { // JSON Schema has no keywords for the bounds of a date
			return []any{"2026-01-05", "2024-02-29", "2026-02-29", "05/01/2026"}
		}
		return []any{"2026-12-01", "2028-02-29", "2026-02-29", "01/12/2026"}
	case procedure.Instant:
		return []any{"2026-12-01T08:30:00+07:00", "2026-12-01T01:30:00.5Z", "2026-12-01T25:00:00Z", "soon"}
	case procedure.PersonalNumber:
		return []any{"001090000123", "00109000012", "0010900001234", "00109000012x", "001090000123\n"}
	case procedure.District:
		return []any{formWard, "other", "atlantis"}
	case procedure.Enum:
		for _, value := range field.Values {
			values = append(values, value)
		}
		return append(values, "neither")
	}

	values = []any{"none", "Lê", "Huệ", "Nguyễn Ý", "Nguyễn An", "29A", "x29A", "nonesuch", "😀😀😀😀😀", strings.Repeat("ệ", 4000), strings.Repeat("e", 4001)}
	// In the phone field the engine also rejects a mistyped number or a second line, which the schema does not express.
	if field.Name != procedure.Phone {
		values = append(values, "29A\n", "a\rb", "\u00a0ab")
	}
	return values
}

// generate returns a random, correctly typed input for opening a case. Most keys come from the form, but any field of
// the procedure may occur. Only required keys get blank values, because the engine treats a blank value as absent.
func generate(random *rand.Rand, machine *procedure.Machine, form view.Form, upload string) map[string]any {
	input := map[string]any{}
	sloppiness := random.IntN(4) // at 0 the input is usually accepted
	slips := func() bool { return random.IntN(6) < sloppiness }

	for _, asked := range form {
		field := machine.Field(asked.Name)
		isDeclared := field != nil || asked.IsDocument()
		switch {
		case !isDeclared, slips(), !asked.Required && random.IntN(2) == 0:
		case field == nil && slips():
			input[asked.Name] = slices.Repeat([]string{upload}, 60+random.IntN(2))
		case field == nil && asked.Required && slips():
			input[asked.Name] = []string{}
		case field == nil:
			input[asked.Name] = []string{upload}
		case field.Type == procedure.String && asked.Required && slips():
			input[asked.Name] = ""
		case sloppiness == 0:
			input[asked.Name] = samples(field)[0]
		default:
			values := samples(field)
			input[asked.Name] = values[random.IntN(len(values))]
		}
	}

	if slips() && len(machine.Fields) > 0 {
		field := &machine.Fields[random.IntN(len(machine.Fields))]
		input[field.Name] = samples(field)[0]
	}
	if slips() {
		input["colour"] = "red"
	}
	// A fee can be typed only while its formula lacks an input. The schema does not express rules between fields.
	if input["pages"] != nil && input["copies"] != nil {
		delete(input, "fee_due")
	}
	return input
}

// tryOpenings tries to open count cases with random inputs. It returns the inputs with their refusals, and one of the
// cases that were opened. ok is false if the actor may not open such a case.
func tryOpenings(t *testing.T, ward *engine.Client, name, actor string, count int) (tried trial, opened string, ok bool) {
	t.Helper()
	opening := engine.Opening{Procedure: name, Command: engine.Command{Actor: actor}}
	options, err := ward.OpeningOptions(t.Context(), opening)
	must(t, err)
	if !options.Options[0].Possible {
		return trial{}, "", false
	}
	form := options.Options[0].Form
	published, err := ward.Procedure(t.Context(), name, options.Version)
	must(t, err)
	upload, err := ward.Upload(t.Context(), strings.NewReader("%PDF-1.7"))
	must(t, err)

	tried.name = name + " by " + actor
	tried.Schema, err = json.Marshal(form)
	must(t, err)
	random := rand.New(rand.NewPCG(1, 2))
	for range count {
		opening.Input = generate(random, published.Machine, form, upload.ID)
		result, err := ward.OpenCase(t.Context(), opening)

		var keys []string
		if refused, isRefused := errors.AsType[*errs.RefusedError](err); isRefused {
			for _, bad := range refused.Fields {
				keys = append(keys, bad.Field)
			}
		} else {
			must(t, err)
			opened = result.Case
		}
		tried.Inputs = append(tried.Inputs, opening.Input)
		tried.refused = append(tried.refused, slices.Sorted(slices.Values(keys)))
	}
	return tried, opened, true
}

func TestJSONSchemaValidatorAndEngineRejectSameFields(t *testing.T) {
	testenv.NeedFull(t)
	nodeModules(t, "ajv", "ajv-formats")
	t.Parallel()
	ward := openSampleDistricts(t, nil).Operator().InDistrict(formWard)
	district, err := ward.District(t.Context())
	must(t, err)

	var trials []trial
	online := 0
	for _, adopted := range district.Procedures {
		for _, actor := range []string{engine.ActorApplicant, formClerk} {
			tried, opened, ok := tryOpenings(t, ward, adopted.Procedure, actor, 40)
			if !ok {
				continue
			}
			if opened == "" {
				t.Fatalf("%s: no input was accepted: %q", tried.name, tried.refused)
			}
			trials = append(trials, tried)
			if actor == engine.ActorApplicant {
				online++
			}

			// The schemas of the forms for transitions and built-in commands must compile too.
			options, err := ward.Options(t.Context(), opened, engine.Command{})
			must(t, err)
			for _, option := range options.Options {
				schema, err := json.Marshal(option.Form)
				must(t, err)
				trials = append(trials, trial{Schema: schema})
			}
		}
	}
	if online < 22 { // the 21 offers of the catalogue, and the stall
		t.Errorf("only %d procedures were tried as an applicant", online)
	}
	for _, disagreement := range disagreements(t, trials...) {
		t.Error(disagreement)
	}
}

func TestComparisonOfJSONSchemaAndEngineValidationDetectsDeliberatelyLoosenedSchema(t *testing.T) {
	nodeModules(t, "ajv", "ajv-formats")
	t.Parallel()
	ward := openSampleDistricts(t, nil).Operator().InDistrict(formWard)
	honest, _, _ := tryOpenings(t, ward, stall, engine.ActorApplicant, 400)

	trials := []trial{honest}
	for name, plant := range map[string][2]string{
		"a wider range":       {`"minimum":1,`, `"minimum":0,`},
		"a longer text":       {`"maxLength":8`, `"maxLength":9`},
		"no anchor":           {`^(?:\\d`, `(?:\\d`},
		"an optional field":   {`"required":["trader",`, `"required":[`},
		"the office's field":  {`"properties":{`, `"properties":{"inspect":{"type":"boolean"},`},
		"a file more allowed": {`"maxItems":60`, `"maxItems":61`},
	} {
		planted := honest
		planted.name = name
		planted.Schema = bytes.Replace(honest.Schema, []byte(plant[0]), []byte(plant[1]), 1)
		trials = append(trials, planted)
	}

	found := disagreements(t, trials...)
	for _, tried := range trials {
		i := slices.IndexFunc(found, func(line string) bool { return strings.HasPrefix(line, tried.name+":") })
		if isHonest := tried.name == honest.name; isHonest && i >= 0 {
			t.Error(found[i])
		} else if !isHonest && i < 0 {
			t.Errorf("%s is not noticed", tried.name)
		}
	}
}

// rendererPage is a script that renders the React component from the HTTP guide. The %s is replaced with an API token.
const rendererPage = `
import { createRoot } from "react-dom/client";
import { Opening } from "./Opening.jsx";

const api = (path, request) =>
  fetch("/api/v1" + path, { ...request, headers: { ...request.headers, Authorization: "Bearer %s", "Accept-Language": "en" } });
createRoot(document.querySelector("main")).render(
  <Opening api={api} procedure="market-stall" onOpened={(opened) => (document.querySelector("main + output").value = opened.number)} />,
);
`

// bundleRenderer writes a page with the component that the HTTP guide offers, and returns its folder.
func bundleRenderer(t *testing.T, token string) string {
	t.Helper()
	modules := nodeModules(t, "esbuild", "react", "react-dom", "@rjsf/core", "@rjsf/utils", "@rjsf/validator-ajv8")
	component, err := os.ReadFile(filepath.Join(repository, "adapters/httpapi/testdata/Opening.jsx"))
	must(t, err)

	site := t.TempDir()
	for name, text := range map[string]string{
		"Opening.jsx": string(component),
		"page.jsx":    fmt.Sprintf(rendererPage, token),
		"index.html":  `<!doctype html><meta charset="utf-8"><main></main><output></output><script src="page.js"></script>`,
	} {
		must(t, os.WriteFile(filepath.Join(site, name), []byte(text), 0o600))
	}

	// Each package that is installed globally has a React of its own, and a page must have only one.
	bundle := exec.CommandContext(t.Context(), filepath.Join(modules, "esbuild/bin/esbuild"),
		"page.jsx", "--bundle", "--jsx=automatic", "--outfile=page.js", "--alias:react="+filepath.Join(modules, "react"))
	bundle.Dir, bundle.Env = site, append(os.Environ(), "NODE_PATH="+modules)
	if out, err := bundle.CombinedOutput(); err != nil {
		t.Fatalf("the guide's component cannot be bundled: %v\n%s", err, out)
	}
	return site
}

func TestFormRenderedFromSchemaIsAcceptedByEngine(t *testing.T) {
	browsertest.Chromium(t)
	t.Parallel()
	eng := openSampleDistricts(t, folder.NewAttachments(t.TempDir()))
	access, err := signin.New(eng, signin.Config{})
	must(t, err)
	token, err := access.Operator(i18n.EN).NewToken(t.Context(), formWard, formClerk, time.Hour)
	must(t, err)
	api, err := httpapi.New(eng, httpapi.Config{Access: access})
	must(t, err)

	site := bundleRenderer(t, token.Secret)
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir(site)))
	mux.Handle("/api/", api)
	server := httptest.NewServer(mux)
	defer server.Close()

	b := browsertest.Start(t)
	await := func(condition string) {
		t.Helper()
		b.Eval(`new Promise((done) => setInterval(() => (` + condition + `) && done(), 10))`)
	}
	fill := func(label, text string) { // React notices only real keys
		t.Helper()
		b.TabTo(label)
		b.Press(text)
	}
	b.Open(server.URL)
	await(`document.querySelector("form")`)
	b.Expect("Trader", "Like 29A, or none.", "Plan of the stall", "Seen from above.", "Fruit")
	if count := b.Eval(`document.querySelectorAll(":is(input, option:not([value=''])):checked").length`); count != "0" {
		t.Errorf("the renderer has answered %s questions by itself", count)
	}

	// A name that consists of spaces passes the schema, and only the engine rejects it.
	fill("Trader", "    ")
	fill("Tables", "4")
	b.Click("No")
	b.Click("Cloth")
	plan := filepath.Join(site, "plan.pdf")
	must(t, os.WriteFile(plan, []byte("%PDF-1.7 a plan"), 0o600))
	b.Upload("Plan of the stall", plan)
	await(`document.body.innerText.includes("Uploaded: 1")`)
	b.Click("Submit")
	await(`document.querySelector("#root_trader__error")`)

	fill("Trader", "Huệ")
	b.Click("Submit")
	await(`document.querySelector("main + output").value`)

	opened, err := eng.Operator().InDistrict(formWard).Case(t.Context(), b.Eval(`document.querySelector("main + output").value`))
	must(t, err)
	if got := fmt.Sprint(opened.Values); got != "map[cooks:false goods:cloth tables:4 trader:Huệ]" {
		t.Errorf("the case has %s", got)
	}
	if len(opened.Documents) != 1 || opened.Documents[0].Name != "plan" || len(opened.Documents[0].Files) != 1 {
		t.Errorf("the case has the documents %+v", opened.Documents)
	}
}
