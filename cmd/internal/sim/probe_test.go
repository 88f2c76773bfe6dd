package sim

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// routes returns the routes of the API and the pages, such as "GET /cases/{case}", sorted. They are read from the
// source, so that a new one is probed without anybody having to remember it.
var routes = sync.OnceValue(func() (all []string) {
	for _, m := range searchSource(`http\.Method(\w+), "(/[^"]*)"`, "adapters/httpapi/operation.go") {
		all = append(all, strings.ToUpper(m[1])+" /api/v1"+m[2])
	}
	routes := searchSource(`(?m)(?:Handle(?:Func)?\(|^\t\t)"(?:(GET|POST) )?(/[^"]+)"[,:]`,
		"adapters/webui/routes.go", "adapters/public/server.go", "adapters/httpapi/signin.go")
	for _, m := range routes {
		if all = append(all, cmp.Or(m[1], "GET")+" "+m[2]); m[1] == "" {
			all = append(all, "POST "+m[2])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
})

// searchSource returns the matches of a pattern in files of the repository, which may be named by patterns.
func searchSource(pattern string, files ...string) (found [][]string) {
	for _, name := range files {
		paths, _ := filepath.Glob(filepath.Join("..", "..", "..", name)) // without a match, the panic below says so
		before := len(found)
		for _, file := range filter(paths, func(file string) bool { return !strings.HasSuffix(file, "_test.go") }) {
			text, err := os.ReadFile(file)
			if err != nil {
				panic(err)
			}
			found = append(found, regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)...)
		}
		if len(found) == before {
			panic(fmt.Sprintf("%s no longer has anything like %s", name, pattern))
		}
	}
	return found
}

// probeQueries are the queries that routes need, or that make them show more.
var probeQueries = map[string][]string{
	"/api/v1/find":               {"text=0001", "text=0002"},
	"/cases":                     {"", "q=0001", "q=0002", "pending", "procedure=complaint&result_overdue"},
	"/cases.xlsx":                {"procedure=permit", "procedure=complaint"},
	"/api/v1/cases":              {"", "any_overdue=true", "procedure=complaint", "sample=2&seed=a"},
	"/api/v1/reports/{district}": {"", "procedure=complaint"},
	"/api/v1/work-log":           {"", "as=hoa", "as=binh"},
	"/fees.xlsx":                 {"on=2026-11"},
	"/register":                  {"on=2026-11"},
}

// probes returns the URLs of all GET routes, with caseID in place of {case}.
func (w *world) probes(caseID string) (addresses []string) {
	for _, route := range routes() {
		pattern, isGet := strings.CutPrefix(route, "GET ")
		if !isGet {
			continue
		}
		name := "permit"
		if strings.Contains(pattern, "/documents/") {
			name = "form"
		}
		address := strings.NewReplacer(
			"{$}", "",
			"{district}", wardA,
			"{case}", cmp.Or(caseID, "none"),
			"{procedure}", "permit",
			"{name}", name,
			"{slip}", "receipt",
			"{officer}", "hoa",
			"{as}", "db",
			"{change}", "leave",
		).Replace(pattern)
		address = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(address, "1")
		for _, query := range append(probeQueries[pattern], "")[:max(1, len(probeQueries[pattern]))] {
			addresses = append(addresses, strings.TrimSuffix(address+"?"+query, "?"))
		}
	}
	return filter(addresses, func(address string) bool { return address != "/api/v1/feed" }) // it never ends
}

// probeParts is the number of groups into which the probes are divided. One step "look" requests one group.
const probeParts = 5

func drawLook(w *world, d dice, s step) (step, bool) {
	by := pick(d, append(w.everybody(), "cuong", "ich", "xa-b/cuong", cityAuditor, cityAuditor)...)
	if hired := filter(w.steps, func(s step) bool { return s.get("what") == "hire" }); len(hired) > 0 && d.oneIn(2) {
		by = pick(d, hired...).get("officer")
	}
	return s.with("by", by).with("case", pick(d, sortedKeys(w.cases)...)).with("part", 1+d.IntN(probeParts)), true
}

// glance is the response to a probe.
type glance struct {
	address string
	status  int
	body    string
}

// look makes an officer request one group of the GET routes, and keeps the responses for the invariants to examine.
func (w *world) look(s step) {
	w.checkBackground(w.engine.RunOnce(w.ctx)) // some figures come from the summaries, which otherwise lag by real time
	for i, address := range w.probes(deref(w.cases[s.get("case")]).ID) {
		if i%probeParts+1 == s.number("part") {
			got := w.get(s.get("by"), address)
			w.looks[w.index] = append(w.looks[w.index], glance{address, got.Code, got.Header().Get("Location") + got.Body.String()})
		}
	}
}
