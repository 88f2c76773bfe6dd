package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/view"
)

// witness is a run of `audit witness`.
type witness struct {
	*app
	folder, from string
	once         bool
	every        time.Duration

	isContradicted, hasFailed bool // in any round
}

func auditWitnessCmd(a *app) *cobra.Command {
	w := &witness{app: a, every: time.Hour}
	c := &cobra.Command{
		Use:   "witness [FILE...]",
		Short: a.Say("Collect seals every hour, and check each against the previous seal"),
		Long: a.Say(`Collect seals (signed checkpoints), so that a later audit can detect rewritten history. Run this command
on a machine of an independent office, such as the inspectorate.

The witness fetches seals from a server (--from), reads FILEs that motcua audit seal printed (- is
standard input), or otherwise reads --db. It saves each seal in a file named after the time of receipt
on this machine's clock. Use a separate folder for each database.

If a seal contradicts an earlier seal, the witness reports it at once and saves it too. The exit status
is then 1. It is 3 if a seal could not be fetched.`),
		Example: `  motcua audit witness --seals seals --from https://motcua.example.vn
  motcua audit witness --seals seals --once --db motcua.db
  motcua audit witness --seals seals today.txt`,
		RunE: func(c *cobra.Command, files []string) error { return w.run(c.Context(), files) },
	}
	f := a.Flags(c)
	f.Require(&w.folder, "--seals FOLDER", "Keep the seals in this folder")
	f.Add(&w.from, "--from URL", "Fetch seals from the server at this URL; no sign-in is needed")
	f.Add(&w.once, "--once", "Fetch seals once, then exit")
	f.Add(&w.every, "--every DURATION", "Wait this long between rounds")
	return c
}

func (w *witness) run(ctx context.Context, files []string) (err error) {
	server, parseErr := url.Parse(w.from)
	switch {
	case w.every <= 0:
		return cli.BadInput("--every must be positive")
	case len(files) > 0 && w.from != "":
		return cli.BadInput("give either --from or files, not both")
	case len(files) > 0:
		err = w.keepFiles(files)
	case w.from == "":
		err = w.repeat(ctx, w.takeFromDatabase)
	case parseErr != nil || server.Host == "" || server.Scheme != "https" && server.Scheme != "http":
		return cli.BadInput("--from must look like https://host")
	default:
		err = w.repeat(ctx, func(ctx context.Context) error { return w.take(ctx, sealServer{server}) })
	}
	switch {
	case w.isContradicted && err == nil:
		return cli.ErrRejected
	case w.hasFailed && err == nil:
		return &cli.ExitError{Status: cli.StatusFailed}
	}
	return err
}

// repeat does a round, and with --once no more. Otherwise it goes on until it is stopped, also after
// a round has failed.
func (w *witness) repeat(ctx context.Context, round func(context.Context) error) error {
	if w.once {
		return round(ctx)
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	for ticks := time.Tick(w.every); ; {
		if err := round(ctx); err != nil && ctx.Err() == nil {
			w.hasFailed = true
			w.PrintError(err)
		}
		select {
		case <-ticks:
		case <-ctx.Done():
			return nil
		}
	}
}

// sealSource is an engine's sealer, or a server in front of one.
type sealSource interface {
	Logs(ctx context.Context) (audit.SealedLogs, error)
	Seal(ctx context.Context, district string, since audit.SealSizes) (audit.Seal, error)
}

// takeFromDatabase opens the database anew for each round, because the file may have been replaced.
func (w *witness) takeFromDatabase(ctx context.Context) error {
	s, err := w.open(ctx, w.DB, cli.ReadOnly)
	if err != nil {
		return err
	}
	defer s.close()
	return w.take(ctx, audit.NewSealer(s.engine))
}

// take takes the seal of every district that the source lists, or that has a seal already.
func (w *witness) take(ctx context.Context, from sealSource) error {
	listed, err := from.Logs(ctx)
	if err != nil {
		return err
	}
	archive := folder.Seals(w.folder)
	known, err := archive.Districts()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return cli.ReadError(w.folder, err)
	}
	all := []view.WitnessedSeal{}
	for _, district := range slices.Compact(slices.Sorted(slices.Values(append(listed.Districts, known...)))) {
		doc, err := takeSeal(ctx, from, archive, district)
		switch isGone := errors.Is(err, engine.ErrNotFound); {
		case ctx.Err() != nil:
			return ctx.Err()
		case isGone && !slices.Contains(known, district):
			continue // it is listed, but not created yet
		case isGone:
			w.isContradicted = true
			err = i18n.NewError("the district has seals, but is no longer there")
		}
		if err != nil {
			doc = view.WitnessedSeal{District: district, Status: view.SealMissing, Received: wallClock().UTC(), Message: i18n.ErrorText(err)}
		}
		all = append(all, doc)
	}
	return w.report(all)
}

func takeSeal(ctx context.Context, from sealSource, archive folder.Seals, district string) (doc view.WitnessedSeal, err error) {
	last, err := archive.Last(district)
	if err != nil {
		return doc, err
	}
	sent, err := from.Seal(ctx, district, audit.SealSizes{Entries: last.Log.N, Records: last.Register.N})
	if err != nil {
		return doc, err
	}
	s, err := seal.Parse(sent.Signed)
	if err != nil {
		return doc, err
	}
	if s.District != district {
		return doc, i18n.NewError("the answer is a seal of %s", s.District)
	}
	return archive.Keep(seal.Kept{Seal: s, Received: wallClock()}, &seal.Consistency{Log: sent.Proof, Register: sent.RegisterProof})
}

// maxSealText is the most that is read from a server or a file, in bytes. It is enough for the
// seals of a country.
const maxSealText = 8 << 20

// keepFiles keeps the seals in files, once all of them have been read.
func (w *witness) keepFiles(files []string) error {
	var seals []seal.Seal
	for _, name := range files {
		text, err := w.readAtMost(name, maxSealText)
		if err != nil {
			return err
		}
		found, err := seal.ParseAll(string(text))
		if err != nil {
			return cli.BadInput("%s: %v", name, err)
		}
		seals = append(seals, found...)
	}
	var all []view.WitnessedSeal
	for _, s := range seals {
		doc, err := folder.Seals(w.folder).Keep(seal.Kept{Seal: s, Received: wallClock()}, nil)
		if err != nil {
			return cli.WriteError(w.folder, err)
		}
		all = append(all, doc)
	}
	return w.report(all)
}

// readAtMost reads up to limit bytes of a file, or of standard input for "-".
func (a *app) readAtMost(name string, limit int64) ([]byte, error) {
	in, _, err := a.OpenInput(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	text, err := io.ReadAll(io.LimitReader(in, limit))
	if err != nil {
		return nil, cli.ReadError(name, err)
	}
	return text, nil
}

// report prints a round. With --json, each round is one line.
func (w *witness) report(all []view.WitnessedSeal) error {
	doc := render.Witnessed{OK: true, Seals: all}
	for _, s := range all {
		w.isContradicted = w.isContradicted || s.Status == view.SealContradicts
		w.hasFailed = w.hasFailed || s.Status == view.SealMissing
		doc.OK = doc.OK && s.Status != view.SealContradicts && s.Status != view.SealMissing
	}
	if w.JSON {
		return cli.NewJSONEncoder(w.Out).Encode(doc)
	}
	return w.Print(doc)
}

// sealServer asks a server for seals.
type sealServer struct{ url *url.URL }

// sealTimeout must stay well below the five minutes by which an audit lets a date precede a seal.
const sealTimeout = time.Minute

func (s sealServer) Logs(ctx context.Context) (doc audit.SealedLogs, err error) {
	if err = s.get(ctx, &doc, nil, "seals"); err != nil {
		err = cli.Failed(err, "cannot take seals from %s", s.url.Redacted())
	}
	return doc, err
}

func (s sealServer) Seal(ctx context.Context, district string, since audit.SealSizes) (doc audit.Seal, err error) {
	query := url.Values{"since": {strconv.FormatInt(since.Entries, 10)}, "register_since": {strconv.FormatInt(since.Records, 10)}}
	err = s.get(ctx, &doc, query, "districts", url.PathEscape(district), "seal")
	return doc, err
}

// get reads a JSON document of the API. Status 404 gives an engine.ErrNotFound.
func (s sealServer) get(ctx context.Context, doc any, query url.Values, path ...string) error {
	ctx, cancel := context.WithTimeout(ctx, sealTimeout)
	defer cancel()
	address := s.url.JoinPath("api/v1").JoinPath(path...)
	address.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return json.NewDecoder(io.LimitReader(response.Body, maxSealText)).Decode(doc)
	case http.StatusNotFound:
		return fmt.Errorf("%s: %w", response.Status, engine.ErrNotFound)
	}
	return errors.New(response.Status)
}
