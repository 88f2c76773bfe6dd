package bench

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// CountryResult is how `motcua serve` starts on a store with many wards and no cases. Each ward is a copy of a sample,
// with its units, officers, procedures and a calendar of its own.
type CountryResult struct {
	Store string `json:"store"`
	Wards int    `json:"wards"`
	// Requests are made in order, as soon as the server listens.
	Requests []FirstRequest `json:"requests"`
}

// FirstRequest is the time that a clerk's request takes on a new server, and when it is made again.
type FirstRequest struct {
	Path  string  `json:"path"`
	First float64 `json:"first_ms"`
	Again float64 `json:"again_ms"`
	// Peak is the server's peak memory in bytes so far, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

// The sample that each ward copies, and a clerk of it.
const (
	sampleWard  = "phuong-hoan-kiem"
	sampleClerk = "diep"
)

// countryPaths are a clerk's requests. From /procedures on they are about all wards.
var countryPaths = []string{"/api/v1/districts", "/sign-in", "/", "/cases?q=nguyen", "/procedures", "/coverage", "/api/v1/coverage"}

// measureCountry loads wards, starts the server on them, and times a clerk's first requests.
func measureCountry(ctx context.Context, o Options, p database, steps *progress) (r CountryResult, err error) {
	r = CountryResult{Store: p.name(), Wards: o.Wards}
	token, err := loadCountry(ctx, p, o.Wards, steps)
	if err != nil {
		return r, fmt.Errorf("filling: %w", err)
	}
	if err := p.vacuum(ctx); err != nil {
		return r, err
	}
	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return r, err
	}
	defer os.RemoveAll(attachments)
	w := &client{http: &http.Client{}}
	program, err := w.start(ctx, o.Program, p.address(), attachments)
	if err != nil {
		return r, err
	}
	defer func() {
		if stopped := program.stop(); err == nil {
			err = stopped
		}
	}()
	for _, path := range countryPaths {
		request, as := FirstRequest{Path: path}, token
		if path == "/sign-in" {
			as = ""
		}
		for _, ms := range []*float64{&request.First, &request.Again} {
			began := time.Now()
			if err := w.send(ctx, as, http.MethodGet, path, ""); err != nil {
				return r, err
			}
			*ms = time.Since(began).Seconds() * 1000
		}
		request.Peak = peakMemory(program.Process.Pid)
		r.Requests = append(r.Requests, request)
	}
	return r, nil
}

// loadCountry loads copies of the sample ward, and returns the token of a clerk of the first.
func loadCountry(ctx context.Context, p database, wards int, steps *progress) (token string, err error) {
	sample, err := procedures.District(sampleWard)
	if err != nil {
		return "", err
	}
	s, err := p.open(ctx)
	if err != nil {
		return "", err
	}
	defer s.Close()
	name := func(i int) string { return fmt.Sprintf("ward-%04d", i) }
	e, err := engine.Open(ctx, engine.Config{Store: s, Procedures: procedures.Load, Calendars: procedures.Calendar})
	if err != nil {
		return "", err
	}
	for i := range wards {
		file := engine.File{Name: name(i) + ".yaml", Text: []byte(strings.ReplaceAll(string(sample), sampleWard, name(i)))}
		if _, err := admin.For(e.Operator()).LoadDistrict(ctx, file, admin.LoadOptions{}); err != nil {
			return "", err
		}
		steps.step()
	}
	auth, err := signin.New(e, signin.Config{})
	if err != nil {
		return "", err
	}
	return newToken(ctx, auth, name(0), sampleClerk)
}
