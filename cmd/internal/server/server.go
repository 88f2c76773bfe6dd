// Package server runs an engine, its API and its pages in one process, with health checks, metrics, nightly backups
// and a graceful shutdown.
//
//	s, err := server.New(ctx, settings, backend, log)
//	err = s.Run(ctx, listener)
package server

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/VictoriaMetrics/metrics"
	"golang.org/x/net/netutil"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
)

// Server serves an engine.
type Server struct {
	// Engine runs its background work for as long as the server runs.
	Engine *engine.Engine
	// Handler serves everything except health and metrics.
	Handler http.Handler
	// Manage, if set, is where health and metrics are served, over HTTP. The caller closes it if Run is not called.
	Manage net.Listener
	// HTTPS, if set, is where other machines are served. The caller closes it if Run is not called.
	HTTPS *HTTPSListener
	// SetupLink is the secret of the page /setup, or "" if the database has a district.
	SetupLink string
	// Log receives failures, without personal data.
	Log *slog.Logger

	certificate *certificateFiles // nil if Run serves plain HTTP
	backend     Backend
	backups     Backups
	durations   *metrics.Set // of requests
	totals      survey[*report.StoreTotals]
	sources     []*alertSource
	isMarked    bool        // see checkAttachments, whose calls never overlap
	isServing   atomic.Bool // Run has been called, so that costly readings are shared between callers
}

// New returns a server with the API and the pages. Its feeds end when ctx does. It refuses an empty database that
// has backups; see [CheckNoBackups].
func New(ctx context.Context, settings Settings, b Backend, log *slog.Logger) (*Server, error) {
	var sessions signin.Config
	if settings.Demo { // sessions expire by the simulated clock, which is fast
		sessions = signin.Config{Session: demoSession, Idle: demoSession}
	}
	sessions.Log = log
	auth, err := signin.New(b.Engine, sessions)
	if err != nil {
		return nil, err
	}
	if isEmpty, _ := admin.IsEmpty(ctx, b.Engine); isEmpty { // the set-up link reports a failure
		if err := CheckNoBackups(ctx, settings.Backups, b.Database); err != nil {
			return nil, err
		}
	}
	s := &Server{Engine: b.Engine, Log: log, backend: b, durations: metrics.NewSet()}
	s.backups = Backups{
		Folder: settings.Backups, Engine: b.Engine, Log: log,
		Write: s.writeBackup,
	}
	s.backups.since.Store(new(time.Now()))
	s.totals.maxRest = time.Minute
	if !settings.Demo { // a sample city has no operator
		s.addSources()
		s.watch(databaseFailure, auth.Alerts)
	}
	if settings.Certificate != "" {
		s.certificate = &certificateFiles{certificate: settings.Certificate, key: settings.Key}
		if err := s.certificate.load(); err != nil {
			return nil, err
		}
		s.watch(certificateFailure, s.certificate.alerts)
	}
	var root []byte
	if settings.https != nil {
		root = settings.https.root
		s.watch(certificateFailure, settings.https.alerts)
	}
	site := webui.Config{
		Access: auth, Caller: httpapi.Caller, PublicURL: settings.PublicURL, Root: root, IsInternal: settings.isInternal(), Systems: settings.Systems,
		Export: b.Export, BackUp: s.backups.beforeConfirm, Demo: settings.Demo, Alerts: s.Alerts, Docs: b.Docs, Log: log,
	}
	if b.DemoClock != nil {
		site.DemoClock = b.DemoClock
		site.DemoStory = city.ChooseStory
	}
	pages, err := webui.New(b.Engine, site)
	if err != nil {
		return nil, err
	}
	if s.SetupLink, err = auth.NewSetupLink(ctx); err != nil { // a part of the database is down, and the rest can be served
		log.Warn("cannot tell whether the database needs a set-up link", "error", err)
	}
	s.HTTPS = settings.https
	api := httpapi.Config{
		Access: auth, Pages: pages, PublicURL: settings.PublicURL, Log: log, Observe: s.observe,
		Hosts: settings.Hosts, Origins: settings.Origins, Language: settings.Language,
		Stopping: ctx.Done(), Demo: settings.Demo,
	}
	if api.TrustedProxies, err = parseRanges(settings.TrustedProxies); err != nil {
		return nil, err
	}
	if settings.OpenID.Issuer != "" {
		settings.OpenID.Title = i18n.Verbatim(settings.OpenIDTitle)
		api.OpenID = &settings.OpenID
	}
	s.Handler, err = httpapi.New(b.Engine, api)
	return s, err
}

// writeBackup writes a backup, unless the database file is damaged. A failed backup displaces no older one.
func (s *Server) writeBackup(ctx context.Context, file string) error {
	if s.backend.SQLite != nil {
		if _, err := s.backend.SQLite.Rescue(ctx); errors.Is(err, sqlite.ErrDamaged) {
			return err
		}
	}
	return s.backend.Backup(ctx, file, backup.Options{})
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

// Run serves until ctx ends. It then finishes the running requests, closes l and releases the engine's leases.
func (s *Server) Run(ctx context.Context, l net.Listener) error {
	if s.durations == nil {
		s.durations = metrics.NewSet()
	}
	s.isServing.Store(true)
	web := s.newHTTPServer(s.public())
	manage := s.newHTTPServer(s.management())
	defer manage.Close()
	takeTurnsWhenCrowded(web, maxConnections)
	l = netutil.LimitListener(l, maxConnections)
	if s.certificate != nil {
		l = tls.NewListener(l, tlsConfig(s.certificate.get))
	}
	if s.HTTPS != nil {
		s.HTTPS.guard(web)
		defer s.HTTPS.Close()
	}

	// Background work outlives the last request, whose command may need it.
	working, stopWork := context.WithCancel(context.WithoutCancel(ctx))
	worked := make(chan error, 1)
	go func() {
		var background sync.WaitGroup
		background.Go(func() { s.backups.run(working) })
		background.Go(func() { s.logAlerts(working) })
		if s.backend.SQLite != nil {
			background.Go(func() { _ = s.backend.SQLite.WatchFile(working) }) // rescueFile reports the damage
		}
		err := s.Engine.Run(working)
		background.Wait()
		if s.backend.SQLite != nil { // the file may have gone since the last check, and closing it would discard it
			alerts, _ := s.rescueFile(context.WithoutCancel(ctx))
			for _, a := range alerts {
				s.logAlert(ctx, a)
			}
		}
		worked <- err
	}()
	if s.Manage != nil {
		go func() {
			if err := serve(manage, s.Manage); err != nil {
				s.Log.Error("health and metrics are no longer served", "error", err)
			}
		}()
	}
	if s.HTTPS != nil {
		go func() {
			if err := serve(web, s.HTTPS); err != nil {
				s.Log.Error("other machines are no longer served", "error", err)
			}
		}()
	}
	served := make(chan error, 1)
	go func() { served <- serve(web, l) }()

	var err error
	select {
	case err = <-served:
	case <-ctx.Done():
		_ = manage.Close() // so that a balancer sends no more
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		if err := web.Shutdown(last); err != nil {
			s.Log.Warn("requests were cut off by the shutdown", "error", err)
			_ = web.Close() // the warning above covers it
		}
		cancel()
		err = <-served
	}
	stopWork()
	return errors.Join(err, <-worked)
}

func (s *Server) newHTTPServer(h http.Handler) *http.Server {
	return &http.Server{
		Handler: h, ErrorLog: slog.NewLogLogger(s.Log.Handler(), slog.LevelWarn),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		HTTP2: &http.HTTP2Config{MaxConcurrentStreams: maxStreams},
	}
}

// serve serves until the server is shut down, which is not an error.
func serve(s *http.Server, l net.Listener) error {
	if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
