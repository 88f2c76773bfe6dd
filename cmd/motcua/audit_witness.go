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
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// witness is a run of `audit witness`.
type witness struct {
	*app
	folder, from string
	once         bool
	every        time.Duration

	isContradicted, hasFailed bool // in any round; they decide the exit status
}

func auditWitnessCmd(app *app) *cobra.Command {
	witness := &witness{app: app, every: time.Hour}
	cmd := &cobra.Command{
		Use:   "witness [FILE...]",
		Short: app.Tr("Collect checkpoints every hour, and check each against the previous checkpoint"),
		Long: app.Tr("Collect signed checkpoints, so that a later audit can detect rewritten history. Run this command on " +
			"a\nmachine of an independent office, such as the inspectorate.\n\nThe witness fetches checkpoints from " +
			"a server (--from), reads FILEs that motcua audit checkpoint printed\n(- is standard input), or " +
			"otherwise reads --db. It saves each checkpoint in a file named after the time\nof receipt on this " +
			"machine's clock. Use a separate folder for each database.\n\nIf a checkpoint contradicts an earlier " +
			"checkpoint, the witness reports it at once and saves it too. The\nexit status is then 1. It is 3 if a " +
			"checkpoint could not be fetched."),
		Example: `  motcua audit witness --checkpoints checkpoints --from https://motcua.example.vn
  motcua audit witness --checkpoints checkpoints --once --db motcua.db
  motcua audit witness --checkpoints checkpoints today.txt`,
		RunE: func(cmd *cobra.Command, files []string) error { return witness.run(cmd.Context(), files) },
	}

	flags := app.Flags(cmd)
	flags.Require(&witness.folder, "--checkpoints FOLDER", "Keep the checkpoints in this folder")
	flags.Add(&witness.from, "--from URL", "Fetch checkpoints from the server at this URL; no sign-in is needed")
	flags.Add(&witness.once, "--once", "Fetch checkpoints once, then exit")
	flags.Add(&witness.every, "--every DURATION", "Wait this long before fetching checkpoints again")
	return cmd
}

func (w *witness) run(ctx context.Context, files []string) error {
	if w.every <= 0 {
		return cli.BadInput("--every must be positive")
	}
	if len(files) > 0 && w.from != "" {
		return cli.BadInput("give either --from or files, not both")
	}

	if err := w.collect(ctx, files); err != nil {
		return err
	}

	// The rounds have printed their problems, so only the exit status is left to set.
	switch {
	case w.isContradicted:
		return cli.ErrRejected
	case w.hasFailed:
		return &cli.ExitError{Status: cli.StatusFailed}
	}
	return nil
}

// collect keeps the seals in files, or else those of the server of --from, or else those of --db.
func (w *witness) collect(ctx context.Context, files []string) error {
	if len(files) > 0 {
		return w.keepFiles(files)
	}
	if w.from == "" {
		return w.repeat(ctx, w.takeFromDatabase)
	}

	server := parseServerURL(w.from)
	if server == nil || (server.Scheme != "https" && server.Scheme != "http") {
		return cli.BadInput("--from must look like https://host")
	}
	return w.repeat(ctx, func(ctx context.Context) error { return w.take(ctx, checkpointServer{server}) })
}

// repeat runs one round with --once. Otherwise it runs rounds until it is stopped, also after a round has failed.
func (w *witness) repeat(ctx context.Context, round func(context.Context) error) error {
	if w.once {
		return round(ctx)
	}

	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()

	ticks := time.Tick(w.every)
	for {
		if err := round(ctx); err != nil {
			if ctx.Err() == nil { // a round that the user has stopped is no failure
				w.hasFailed = true
				w.PrintError(err)
			}
		}

		select {
		case <-ticks:
		case <-ctx.Done():
			return nil
		}
	}
}

// checkpointSource is an engine's sealer, or a server in front of one.
type checkpointSource interface {
	Logs(ctx context.Context) (audit.CheckpointedLogs, error)
	Checkpoint(ctx context.Context, district string, since audit.CheckpointSizes) (audit.Checkpoint, error)
}

// takeFromDatabase opens the database anew for each round, because the file may have been replaced.
func (w *witness) takeFromDatabase(ctx context.Context) error {
	s, err := w.open(ctx, w.DB, cli.ReadOnly)
	if err != nil {
		return err
	}
	defer s.close()
	return w.take(ctx, audit.NewCheckpointer(s.engine))
}

// take takes the seal of every district that the source lists, or that has a seal already. A district whose seal cannot
// be taken is reported as missing, unless it is not created yet, and does not stop the others. If the source no longer
// has a district that was sealed, that also counts as a contradiction.
func (w *witness) take(ctx context.Context, from checkpointSource) error {
	listed, err := from.Logs(ctx)
	if err != nil {
		return err
	}
	archive := folder.Checkpoints(w.folder)
	known, err := archive.Districts()
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the folder may not exist before the first seal
		return cli.ReadError(w.folder, err)
	}

	// The districts with a seal are asked for too, because the source could otherwise hide one by not listing it.
	districts := slices.Concat(listed.Districts, known)
	slices.Sort(districts)
	districts = slices.Compact(districts)

	all := []checkpoint.Witnessed{}
	for _, district := range districts {
		doc, err := takeCheckpoint(ctx, from, archive, district)
		// After an interruption, the remaining districts would all be reported as missing.
		if ctx.Err() != nil {
			return ctx.Err()
		}

		if errors.Is(err, errs.ErrNotFound) {
			// A store may list a district whose first record was never stored. It has no history to witness yet.
			if !slices.Contains(known, district) {
				continue
			}
			w.isContradicted = true
			err = i18n.NewError("checkpoints of this district were saved earlier, but the server or database no longer has the district")
		}
		if err != nil {
			doc = checkpoint.Witnessed{
				District: district,
				Status:   checkpoint.StatusMissing,
				Received: wallClock().UTC(),
				Message:  i18n.ErrorText(err),
			}
		}
		all = append(all, doc)
	}

	return w.report(all)
}

// takeCheckpoint fetches the current seal of a district, with the proofs that it extends the last seal in the archive, and
// keeps it. A seal that contradicts the last one is no error: it is kept too, and the status of the result says so.
func takeCheckpoint(ctx context.Context, from checkpointSource, archive folder.Checkpoints, district string) (checkpoint.Witnessed, error) {
	last, err := archive.Last(district) // zero before the district's first seal
	if err != nil {
		return checkpoint.Witnessed{}, err
	}
	sent, err := from.Checkpoint(ctx, district, audit.CheckpointSizes{Entries: last.Log.N, Records: last.ConfigLog.N})
	if err != nil {
		return checkpoint.Witnessed{}, err
	}

	current, err := checkpoint.Parse(sent.Signed)
	if err != nil {
		return checkpoint.Witnessed{}, err
	}
	// The source is not trusted. The archive stores a seal under the district that the seal names, so a seal of another
	// district would leave this one unchecked.
	if current.District != district {
		return checkpoint.Witnessed{}, i18n.NewError("received a checkpoint of the wrong district, %s", current.District)
	}

	proofs := &checkpoint.Consistency{Log: sent.Proof, ConfigLog: sent.ConfigLogProof}
	return archive.Keep(checkpoint.Kept{Signed: current, Received: wallClock()}, proofs)
}

// maxCheckpointText is the most that is read from a server or a file, in bytes. It is enough for the
// seals of a country.
const maxCheckpointText = 8 << 20

// keepFiles keeps the seals in files, once all of them have been read.
func (w *witness) keepFiles(files []string) error {
	var checkpoints []checkpoint.Signed
	for _, name := range files {
		text, err := w.readAtMost(name, maxCheckpointText)
		if err != nil {
			return err
		}
		found, err := checkpoint.ParseAll(string(text))
		if err != nil {
			return cli.BadInput("%s: %v", name, err)
		}
		checkpoints = append(checkpoints, found...)
	}

	var all []checkpoint.Witnessed
	for _, s := range checkpoints {
		// A seal from a file comes without proofs that it extends the previous one.
		doc, err := folder.Checkpoints(w.folder).Keep(checkpoint.Kept{Signed: s, Received: wallClock()}, nil)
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

// report prints a round, and notes its problems for the exit status. With --json, each round is one line.
func (w *witness) report(all []checkpoint.Witnessed) error {
	doc := render.Witnessed{OK: true, Checkpoints: all}
	for _, witnessed := range all {
		switch witnessed.Status {
		case checkpoint.StatusContradicts:
			w.isContradicted = true
			doc.OK = false
		case checkpoint.StatusMissing:
			w.hasFailed = true
			doc.OK = false
		}
	}

	if w.JSON {
		return cli.NewJSONEncoder(w.Out).Encode(doc)
	}
	return w.Print(doc)
}

// checkpointServer asks a server for seals.
type checkpointServer struct{ url *url.URL }

// checkpointTimeout must stay well below the five minutes by which an audit lets a date precede a seal.
const checkpointTimeout = time.Minute

func (s checkpointServer) Logs(ctx context.Context) (doc audit.CheckpointedLogs, err error) {
	if err = s.get(ctx, &doc, nil, "checkpoints"); err != nil {
		err = cli.Failed(err, "cannot fetch checkpoints from %s", s.url.Redacted())
	}
	return doc, err
}

func (s checkpointServer) Checkpoint(ctx context.Context, district string, since audit.CheckpointSizes) (doc audit.Checkpoint, err error) {
	query := url.Values{
		"since":            {strconv.FormatInt(since.Entries, 10)},
		"config_log_since": {strconv.FormatInt(since.Records, 10)},
	}
	err = s.get(ctx, &doc, query, "districts", url.PathEscape(district), "checkpoint")
	return doc, err
}

// get reads a JSON document of the API. Status 404 gives an errs.ErrNotFound, by which take tells a district that the
// server does not have from a failure of the server.
func (s checkpointServer) get(ctx context.Context, doc any, query url.Values, path ...string) error {
	ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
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
		return json.NewDecoder(io.LimitReader(response.Body, maxCheckpointText)).Decode(doc)
	case http.StatusNotFound:
		return fmt.Errorf("%s: %w", response.Status, errs.ErrNotFound)
	}
	return errors.New(response.Status)
}

// parseServerURL returns the address of a server, or nil if typed is not a URL with a host.
func parseServerURL(typed string) *url.URL {
	address, err := url.Parse(typed)
	if err != nil {
		return nil
	}
	if address.Host == "" {
		return nil
	}
	return address
}
