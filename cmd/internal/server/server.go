// Package server runs an engine and the doors to it in one process: background
// work, requests, health and metrics, and an end in which nobody's command is cut off.
// What the doors say is theirs.
//
//	err := server.Run(ctx, server.Config{Engine: eng, Listener: l, Handler: doors, Log: log})
package server

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
)

// Config says what is served, and where.
type Config struct {
	// Engine does its background work as long as the server runs.
	Engine *engine.Engine
	// Handler answers what health and metrics do not.
	Handler http.Handler
	// Listener is where requests come in. Run closes it.
	Listener net.Listener
	// Certificate and Key are PEM files for HTTPS; without them it is HTTP.
	Certificate, Key string
	// Log gets failures, without personal data.
	Log *slog.Logger
	// Backups are made each night.
	Backups Backups
	// Metrics are told at /metrics. Nil: only those of the process and the engine.
	Metrics *Metrics
}

// How long a request may take; whoever sends or gets more than that, as papers and
// feeds, asks for it with an [http.ResponseController].
const (
	headerTimeout  = 10 * time.Second
	requestTimeout = time.Minute
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 64 << 10
)

// shutdownTimeout is how long requests under way may take once the server is to stop.
const shutdownTimeout = 20 * time.Second

// Run serves until ctx ends, then answers the requests under way, and gives the
// leases of the engine back. Its error is that of serving.
func Run(ctx context.Context, c Config) error {
	if c.Metrics == nil {
		c.Metrics = NewMetrics()
	}
	s := &http.Server{
		Handler: c.handler(), ErrorLog: slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
	}

	// Background work outlives the last request, whose command may need it.
	working, stopWork := context.WithCancel(context.WithoutCancel(ctx))
	worked := make(chan error, 1)
	go func() {
		var copying sync.WaitGroup
		copying.Go(func() { c.Backups.run(working, &c) })
		err := c.Engine.Run(working)
		copying.Wait()
		worked <- err
	}()
	served := make(chan error, 1)
	go func() { served <- serve(s, c.Listener, c.Certificate, c.Key) }()

	var err error
	select {
	case err = <-served:
	case <-ctx.Done():
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		if err := s.Shutdown(last); err != nil {
			c.Log.Warn("requests were cut off at the end", "error", err)
			_ = s.Close() // nothing is left to tell them
		}
		cancel()
		err = <-served
	}
	stopWork()
	return errors.Join(err, <-worked)
}

// serve answers requests until the server is shut down, which is no error.
func serve(s *http.Server, l net.Listener, certificate, key string) error {
	var err error
	if certificate != "" {
		err = s.ServeTLS(l, certificate, key)
	} else {
		err = s.Serve(l)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}
