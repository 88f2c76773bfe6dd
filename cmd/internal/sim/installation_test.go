package sim

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"path/filepath"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/procedures"
)

// publicURL is the address of the server. Requests go straight to its handler.
const publicURL = "https://motcua.xa-a.example"

// installation is a running server, assembled as `motcua serve` does it. It starts no goroutine. Instead the harness
// advances the clock, which runs the background work, and requests the nightly backup.
type installation struct {
	store   store.Store
	engine  *engine.Engine
	access  *signin.Access
	handler http.Handler
	nightly *server.Backups
	alerts  func(context.Context) []adminview.Alert
}

// database returns the path of the live database. Its attachments are in a folder beside it.
func (w *world) database() string { return filepath.Join(w.folder, "live", "motcua.db") }

func newApp(database string) *cli.App {
	return &cli.App{DB: database, Out: io.Discard, Err: io.Discard, Lang: i18n.EN}
}

// globalRandom reads whatever crypto/rand.Reader is at the time; see [world.reseed].
type globalRandom struct{}

func (globalRandom) Read(p []byte) (int, error) { return cryptorand.Read(p) }

// openEngine opens a database, and an engine on it. The clock of the database is set to the present, unless it is only read.
func (w *world) openEngine(database string, mode cli.OpenMode, plugins ...engine.Plugin) (*engine.Engine, store.Store) {
	app := newApp(database)
	st, err := app.OpenStore(w.ctx, database, mode, mode == cli.Create)
	w.check(err)
	if mode != cli.ReadOnly {
		w.check(st.Advance(w.ctx, w.now))
	}
	attachments, err := app.Attachments(database)
	w.check(err)
	eng, err := engine.Open(w.ctx, engine.Config{
		Store: faultyStore{st.(*sqlite.Store), w}, Attachments: attachments, Calendars: procedures.Calendar,
		Log: w.logger(), Random: globalRandom{}, Plugins: plugins,
		Builtins: engine.AllBuiltins(),
		Language: i18n.VI,
	})
	w.check(err)
	return eng, st
}

func (w *world) logger() *slog.Logger { return slog.New(slog.NewJSONHandler(&w.log, nil)) }

// install starts a server on a database, with the real peers. It returns an error if the server refuses to start.
func (w *world) install(database string) (*installation, error) {
	settings := server.Settings{PublicURL: publicURL, WebhookRanges: []string{"127.0.0.1"}, Backups: filepath.Join(filepath.Dir(database), "backups")}
	settings.SMTP, settings.From = "smtp://"+w.mail.address, "motcua@xa-a.example"
	notifications, faults := settings.Notifications(publicURL)
	if len(faults) > 0 {
		w.fail("the settings are wrong: %v", faults)
	}
	eng, st := w.openEngine(database, cli.Create, audit.New(), notification.New(notifications), webhook.New(webhook.Config{Sender: settings.WebhookSender()}))
	backend := server.Backend{Engine: eng, Backup: func(ctx context.Context, file string, options backup.Options) (render.Backup, error) {
		return newApp(database).Backup(ctx, eng, file, options)
	}}
	s, err := server.New(w.ctx, settings, backend, w.logger())
	if err != nil {
		return nil, errors.Join(err, st.Close())
	}
	in := &installation{store: st, engine: eng, handler: s.Handler, alerts: s.Alerts}
	in.nightly = &server.Backups{Folder: settings.Backups, Engine: eng, Write: func(ctx context.Context, file string) (render.Backup, error) {
		return backend.Backup(ctx, file, backup.Options{})
	}}
	in.access, err = signin.New(eng, signin.Config{})
	w.check(err)
	return in, nil
}

// start starts the live server.
func (w *world) start() (err error) {
	if w.installation, err = w.install(w.database()); err == nil && w.worker != "" {
		w.check(w.engine.Work(w.ctx, "lookup", w.lookUpPlot))
	}
	return err
}

// stop stops the live server, if it runs.
func (w *world) stop() {
	if in := w.installation; in != nil {
		w.installation = nil
		w.check(in.store.Close())
	}
}
