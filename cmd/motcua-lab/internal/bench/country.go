package bench

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// CountryResult says how quickly a newly started `motcua serve` responds when its database has as many districts
// (wards) as a whole country. Each district is a copy of one sample district, with its own units, officers, procedures
// and calendar. There are no cases.
type CountryResult struct {
	Store string `json:"store"`
	Wards int    `json:"wards"`
	// Requests lists the requests in the order in which they were sent, starting as soon as the server listened.
	Requests []FirstRequest `json:"requests"`
}

// FirstRequest holds the response times of one path on a newly started server, in milliseconds. First is for the first
// request, and Again is for an immediate repeat.
type FirstRequest struct {
	Path  string  `json:"path"`
	First float64 `json:"first_ms"`
	Again float64 `json:"again_ms"`
	// Peak is the server's peak memory in bytes so far, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

// The sample district that the benchmark copies, and the officer in it who sends the requests.
const (
	sampleWard  = "phuong-hoan-kiem"
	sampleClerk = "diep"
)

// countryPaths lists the paths that measureCountry requests. The last three show data from all districts.
var countryPaths = []string{
	"/api/v1/districts", "/sign-in", "/", "/cases?q=nguyen",
	"/procedures", "/coverage", "/api/v1/coverage",
}

// measureCountry measures how quickly a newly started server responds when it has very many districts. It creates
// opts.Wards districts, starts `motcua serve`, and times one officer's first request for each of countryPaths.
func measureCountry(ctx context.Context, opts Options, db database, steps *progress) (result CountryResult, err error) {
	result = CountryResult{Store: db.name(), Wards: opts.Wards}
	token, err := loadCountry(ctx, db, opts.Wards, steps)
	if err != nil {
		return CountryResult{}, fmt.Errorf("filling: %w", err)
	}
	if err := db.vacuum(ctx); err != nil {
		return CountryResult{}, err
	}

	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return CountryResult{}, err
	}
	defer os.RemoveAll(attachments)

	web := &client{http: &http.Client{}}
	server, err := web.start(ctx, opts.Program, db.address(), attachments)
	if err != nil {
		return CountryResult{}, err
	}
	defer func() { err = cmp.Or(err, server.stop()) }()

	for _, path := range countryPaths {
		request, err := web.timeFirstRequest(ctx, token, path)
		if err != nil {
			return CountryResult{}, err
		}
		request.Peak = peakMemory(server.Process.Pid)
		result.Requests = append(result.Requests, request)
	}
	return result, nil
}

// timeFirstRequest sends the same GET request twice, and returns both response times. The sign-in page is requested
// without the token, as a user who has not signed in would request it.
func (w *client) timeFirstRequest(ctx context.Context, token, path string) (FirstRequest, error) {
	if path == "/sign-in" {
		token = ""
	}

	request := FirstRequest{Path: path}
	for _, millis := range []*float64{&request.First, &request.Again} {
		began := time.Now()
		if err := w.send(ctx, token, http.MethodGet, path, ""); err != nil {
			return FirstRequest{}, err
		}
		*millis = time.Since(began).Seconds() * 1000
	}
	return request, nil
}

// loadCountry fills db with the given number of copies of a sample district. It returns an API token for an officer of
// the first copy.
func loadCountry(ctx context.Context, db database, wards int, steps *progress) (token string, err error) {
	sample, err := procedures.District(sampleWard)
	if err != nil {
		return "", err
	}

	st, err := db.open(ctx)
	if err != nil {
		return "", err
	}
	defer st.Close()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      st,
		Procedures: procedures.Load,
		Calendars:  procedures.Calendar,
		Builtins:   engine.AllBuiltins(),
		Language:   "vi",
	})
	if err != nil {
		return "", err
	}

	// Remove the sample's province, because no real province contains all the districts of a country.
	independent := strings.Replace(string(sample), "province: "+procedures.CityOffices+"\n", "", 1)
	name := func(i int) string { return fmt.Sprintf("ward-%04d", i) }
	for i := range wards {
		file := source.File{Name: name(i) + ".yaml", Text: []byte(strings.ReplaceAll(independent, sampleWard, name(i)))}
		files := []source.File{file}
		if _, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{}); err != nil {
			return "", err
		}
		steps.step()
	}

	auth, err := signin.New(eng, signin.Config{})
	if err != nil {
		return "", err
	}
	return newToken(ctx, auth, name(0), sampleClerk)
}
