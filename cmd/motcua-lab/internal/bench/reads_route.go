package bench

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// readVariants lists, by route, the URLs with which it is measured. One that begins with "?" is a query for the route's
// own path. A route that is not listed is requested as it is.
var readVariants = map[string][]string{
	"/api/v1/cases":              {"?", "?open=true&order=due", "?any_overdue=true", "?open=true&at={earlier}"},
	"/api/v1/cases/{case}":       {"?", "?entry={entry}"},
	"/api/v1/find":               {"?text=nguyen&limit=1", "?text=Nguy%E1%BB%85n", "?text=0001"},
	"/api/v1/overview":           {"?", "?period={year}", "?at={earlier}"},
	"/api/v1/reports/{district}": {"?from={month}-01", "?"},
	"/api/v1/work-log":           {"?month={month}"},
	"/admin/{change}":            {"/admin/closure"},
	"/audit/export/{as}":         {"/audit/export/xes", "/audit/export/db"},
	"/audit/sample":              {"?sample=20&seed=a"},
	"/cases":                     {"?", "?q=nguyen", "?pending", "?missed_in={month}", "?received_in={year}"},
	"/cases.xlsx":                {"?procedure={procedure}&received_in={year}"},
	"/cases/{case}":              {"?", "?entry={entry}"},
	"/cases/{case}/{slip}":       {"/cases/{case}/receipt"},
	"/city":                      {"?", "?district={district}&period={month}", "?district={district}&period={year}"},
	"/city/excel":                {"?period={month}", "?district={district}&period={year}"},
	"/docs/{name...}":            {"/docs/concepts.md"},
	"/fees.xlsx":                 {"?on={month}", "?on={year}-01&to={year}-12"},
	"/procedures/{name}":         {"?", "?period={year}"},
	"/reassign":                  {"?from={officer}&to=uy"},
	"/reception":                 {"?", "?q=nguyen"},
	"/register":                  {"?on={month}", "?on={year}-01&to={year}-12&only=fees"},
}

// otherRoutes lists the routes that are not measured.
var otherRoutes = []string{
	"/",            // the page for an unknown path
	"/api/v1/feed", // never ends
	"/assets/",     // static files
	// These need a password, or an applicant who has signed in with an identity provider.
	"/password", "/public/cases", "/public/districts/{district}/offers/{procedure}/apply",
	// These need a state that the sample databases are not in, such as an audit that somebody has requested.
	"/api/v1/districts/{district}/audits/latest", "/clock", "/decision", "/procedures/{name}/migrate",
	"/public/cases/{case}/actions/{id}", "/resume/{token}", "/setup", "/trust", "/trust/motcua.crt",
}

// readURLs returns the URLs to measure, with placeholders. It takes the routes from the routers of the API and the pages.
func readURLs(ctx context.Context) (urls []string, err error) {
	patterns, err := routePatterns(ctx)
	if err != nil {
		return nil, err
	}
	for _, pattern := range patterns {
		route := strings.TrimPrefix(pattern, "GET ")
		if hasOtherMethod := !strings.HasPrefix(route, "/"); hasOtherMethod || slices.Contains(otherRoutes, route) {
			continue
		}
		if readVariants[route] == nil {
			urls = append(urls, route)
		}
		for _, variant := range readVariants[route] {
			if strings.HasPrefix(variant, "?") {
				variant = strings.TrimSuffix(route+variant, "?")
			}
			urls = append(urls, variant)
		}
	}
	slices.Sort(urls)
	return urls, nil
}

// routePatterns builds the server's three routers on an empty store, and returns their patterns.
func routePatterns(ctx context.Context) (patterns []string, err error) {
	eng, err := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{})})
	if err != nil {
		return nil, err
	}
	access, err := signin.New(eng, signin.Config{})
	if err != nil {
		return nil, err
	}

	api, apiErr := httpapi.New(eng, httpapi.Config{Access: access})
	docs := os.DirFS(".") // never read, but /docs is mounted only if there are docs
	officers, officersErr := webui.New(eng, webui.Config{Access: access, Caller: httpapi.Caller, Docs: docs})
	applicants, applicantsErr := public.New(eng, public.Config{Access: access})
	if err := errors.Join(apiErr, officersErr, applicantsErr); err != nil {
		return nil, err
	}
	for _, router := range []http.Handler{api, officers, applicants} {
		patterns = append(patterns, router.(interface{ Patterns() []string }).Patterns()...)
	}
	return patterns, nil
}

// site is `motcua serve` on a sample database, together with the visitors who send it requests.
type site struct {
	*sampleCity
	client
	server   *serverProcess
	visitors []visitor
	// idlePeak is the server's memory before its first request, and peak its memory during the latest measurement.
	idlePeak, peak int64
}

// A visitor is somebody who sends requests. authorization is the value of the header of that name.
type visitor struct{ name, authorization string }

// tokenHolders gives the arguments of `motcua token new` for each visitor who has a token.
var tokenHolders = []struct{ name, arguments string }{
	{"desk", "--district {district} --as diep"},
	{"head", "--district {district} --as anh"},
	{"administrator", "--district " + procedures.CityOffices + " --as linh"},
	{"auditor", "--district " + procedures.CityOffices + " --as khue"},
	{"portal", "--district {district} --service portal --procedure {procedure} --acts-for applicants"},
}

// serve starts the server, and signs the visitors in. The caller must stop the server.
func (c *sampleCity) serve(ctx context.Context) (*site, error) {
	s := &site{sampleCity: c}
	for _, holder := range tokenHolders {
		var token struct{ Secret string }
		if err := c.run(ctx, &token, strings.Fields(c.fill("token new "+holder.arguments))...); err != nil {
			return nil, err
		}
		s.visitors = append(s.visitors, visitor{holder.name, "Bearer " + token.Secret})
	}
	receipt := base64.StdEncoding.EncodeToString([]byte(c.fill("{case}:{code}")))
	s.visitors = append(s.visitors, visitor{"applicant", "Basic " + receipt})

	jar, err := cookiejar.New(nil) // the public pages keep the receipt's code in a cookie
	if err != nil {
		return nil, err
	}
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	s.http = &http.Client{Jar: jar, CheckRedirect: stay}

	// The first start may update summaries and make the nightly backup, which often waits for the disk.
	if err := s.startAndSettle(ctx, time.Second); err != nil {
		return nil, err
	}
	if err := s.restart(ctx); err != nil {
		return nil, err
	}
	if err := s.showReceipt(ctx); err != nil {
		return nil, errors.Join(err, s.server.stop())
	}
	return s, nil
}

// showReceipt gives the applicant access to the sample case on the public pages, and finds the id of one of its
// papers.
func (s *site) showReceipt(ctx context.Context) error {
	applicant := s.visitors[len(s.visitors)-1]
	if _, err := s.get(ctx, visitor{}, "/lookup?number={case}&letters={code}", io.Discard); err != nil {
		return err
	}

	var body strings.Builder
	status, err := s.get(ctx, applicant, "/api/v1/applicant/cases/{case}", &body)
	if err != nil {
		return err
	}
	var own struct{ Papers []struct{ ID string } }
	if err := json.Unmarshal([]byte(body.String()), &own); err != nil || len(own.Papers) == 0 {
		return fmt.Errorf("the applicant's case has no paper: status %d", status)
	}
	s.values = append(s.values, "papers/{id}", "papers/"+own.Papers[0].ID)
	return nil
}

// startAndSettle starts the server, and waits until it has been nearly idle for the length of window.
func (s *site) startAndSettle(ctx context.Context, window time.Duration) (err error) {
	s.server, err = s.start(ctx, s.program, s.db(), filepath.Join(s.folder, "motcua-attachments"))
	if err != nil {
		return err
	}

	for isBusy := true; isBusy; {
		before := processCPU(s.server.Process.Pid)
		sleep(ctx, window)
		isBusy = processCPU(s.server.Process.Pid)-before > window/50
	}
	peak := peakMemory(s.server.Process.Pid)
	if peak == nil {
		return errors.Join(errors.New("the server's memory cannot be read from /proc"), s.server.stop())
	}
	s.idlePeak = *peak
	return nil
}

// restartIfGrown restarts the server if the latest request has made it much larger. A process gives memory back only
// slowly, so the next requests would otherwise seem to need as much. After an error, the server is not running.
func (s *site) restartIfGrown(ctx context.Context) error {
	const garbage = 80 << 20 // even cheap requests add up to this much before the collector runs
	if s.peak < s.idlePeak+garbage {
		return nil
	}
	return s.restart(ctx)
}

func (s *site) restart(ctx context.Context) error {
	if err := s.server.stop(); err != nil {
		return err
	}
	return s.startAndSettle(ctx, 100*time.Millisecond)
}

// measure requests url as each visitor, and returns the highest cost of those who get it. The cost of a refusal proves
// nothing, so it is an error if nobody does.
func (s *site) measure(ctx context.Context, url string) (worst ReadCost, err error) {
	pid := s.server.Process.Pid
	resetPeakMemory(pid)
	var statuses []int
	for _, who := range s.visitors {
		cost, status, err := s.measureAs(ctx, who, url)
		if err != nil {
			return ReadCost{}, err
		}
		if status >= http.StatusInternalServerError {
			return ReadCost{}, fmt.Errorf("status %d as %s", status, who.name)
		}
		statuses = append(statuses, status)
		if status == http.StatusOK && cost.CPU > worst.CPU {
			worst = cost
		}
	}

	s.peak = *cmp.Or(peakMemory(pid), new(int64))
	if worst.As == "" {
		return ReadCost{}, fmt.Errorf("statuses %v", statuses)
	}
	worst.Peak = s.peak
	return worst, nil
}

// measureAs requests url three times, to leave out cold caches and background work. It stops after a request that is
// refused, or that is so costly that these do not matter.
func (s *site) measureAs(ctx context.Context, who visitor, url string) (cost ReadCost, status int, err error) {
	const costly = 1000 // ms
	var costs []float64
	for range 3 {
		before := processCPU(s.server.Process.Pid)
		status, err = s.get(ctx, who, url, io.Discard)
		if err != nil || status != http.StatusOK {
			return ReadCost{}, status, err
		}
		costs = append(costs, (processCPU(s.server.Process.Pid)-before).Seconds()*1000)
		if slices.Min(costs) > costly {
			break
		}
	}
	return ReadCost{As: who.name, CPU: slices.Min(costs), First: costs[0]}, status, nil
}

// get fills in the placeholders of url, requests it as who, and copies the response to body.
func (s *site) get(ctx context.Context, who visitor, url string, body io.Writer) (status int, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+s.fill(url), nil)
	if err != nil {
		return 0, err
	}
	if who.authorization != "" {
		req.Header.Set("Authorization", who.authorization)
	}
	resp, err := s.http.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	_, err = io.Copy(body, resp.Body)
	return resp.StatusCode, err
}
