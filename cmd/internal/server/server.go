// Package server runs an engine and an HTTP handler in one process, with health checks, metrics, nightly backups and a
// graceful shutdown. The API and the pages are the handler's business.
//
//	err := server.Run(ctx, server.Config{Engine: eng, Listener: l, Handler: api, Log: log})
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

// Config configures a server.
type Config struct {
	// Engine runs its background work for as long as the server runs.
	Engine *engine.Engine
	// Handler serves everything except health and metrics.
	Handler http.Handler
	// Listener accepts the connections. Run closes it.
	Listener net.Listener
	// Certificate and Key are PEM files for HTTPS. Without them the server uses HTTP.
	Certificate, Key string
	// Log receives failures, without personal data.
	Log *slog.Logger
	// Backups configures the nightly backups.
	Backups Backups
	// Metrics are added to /metrics, and may be nil.
	Metrics *Metrics
}

// Limits of a request. A handler that needs longer, for papers or feeds, extends them with an
// [http.ResponseController].
const (
	headerTimeout  = 10 * time.Second
	requestTimeout = time.Minute
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 64 << 10
)

// shutdownTimeout is how long running requests may take after the server is told to stop.
const shutdownTimeout = 20 * time.Second

// Run serves until ctx ends. It then finishes the running requests and releases the engine's leases.
func Run(ctx context.Context, c Config) error {
	if c.Metrics == nil {
		c.Metrics = NewMetrics()
	}
	s := &http.Server{
		Handler: c.handler(), ErrorLog: slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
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
			_ = s.Close() // the warning above covers it
		}
		cancel()
		err = <-served
	}
	stopWork()
	return errors.Join(err, <-worked)
}

// serve serves until the server is shut down, which is not an error.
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
