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
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// witness holds the flags and state of `motcua audit witness`. The command regularly fetches and saves each district's
// checkpoint, so that a later audit can detect rewritten history.
type witness struct {
	*app
	folder, from string
	once         bool
	every        time.Duration

	isContradicted, hasFailed bool // set if any round of fetching had such a problem; they decide the exit status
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

	// The problems have already been printed, so only set the exit status.
	switch {
	case w.isContradicted:
		return cli.ErrRejected
	case w.hasFailed:
		return &cli.ExitError{Status: cli.StatusFailed}
	}
	return nil
}

// collect obtains checkpoints and saves them in the witness's folder. If files are given, it reads those files once.
// Otherwise it polls the server named by --from or, without that flag, the database.
func (w *witness) collect(ctx context.Context, files []string) error {
	if len(files) > 0 {
		return w.saveFromFiles(files)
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

// repeat calls the given function immediately and then at every interval of --every, until the process is interrupted.
// If a call fails, repeat prints the error and carries on. With --once, it makes a single call and returns its error.
func (w *witness) repeat(ctx context.Context, round func(context.Context) error) error {
	if w.once {
		return round(ctx)
	}

	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()

	ticks := time.Tick(w.every)
	for {
		if err := round(ctx); err != nil {
			if ctx.Err() == nil { // an interrupted round is not a failure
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

// checkpointSource provides the checkpoints that `motcua audit witness` saves. The source is either a local database or
// a remote server.
type checkpointSource interface {
	Logs(ctx context.Context) (audit.CheckpointedLogs, error)
	Checkpoint(ctx context.Context, district string, since audit.CheckpointSizes) (audit.Checkpoint, error)
}

// takeFromDatabase saves each district's current checkpoint, reading directly from the database. It reopens the
// database on every call, because the file may have been replaced since the previous call.
func (w *witness) takeFromDatabase(ctx context.Context) error {
	s, err := w.open(ctx, w.DB, cli.ReadOnly)
	if err != nil {
		return err
	}
	defer s.close()
	return w.take(ctx, audit.NewCheckpointer(s.engine))
}

// take fetches each district's current checkpoint from the source, saves it in w.folder, and prints the results.
//
// A checkpoint that cannot be fetched is reported as missing, and the other districts are still tried. If a district
// has saved checkpoints but no longer exists in the source, its history has vanished, so w.isContradicted is set too.
func (w *witness) take(ctx context.Context, from checkpointSource) error {
	listed, err := from.Logs(ctx)
	if err != nil {
		return err
	}
	archive := folder.Checkpoints(w.folder)
	known, err := archive.Districts()
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the folder may not exist before the first checkpoint is saved
		return cli.ReadError(w.folder, err)
	}

	// Include the districts that have saved checkpoints, because the source could otherwise hide a district by not
	// listing it.
	districts := slices.Concat(listed.Districts, known)
	slices.Sort(districts)
	districts = slices.Compact(districts)

	all := []checkpoint.Witnessed{}
	for _, district := range districts {
		doc, err := w.takeCheckpoint(ctx, from, archive, district)
		// Stop after an interruption, because all remaining districts would otherwise be reported as missing.
		if ctx.Err() != nil {
			return ctx.Err()
		}

		if errors.Is(err, errs.ErrNotFound) {
			// The source may list a district whose first record was never stored. Such a district has no history yet.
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
				Received: w.Now().UTC(),
				Message:  i18n.ErrorText(err),
			}
		}
		all = append(all, doc)
	}

	return w.report(all)
}

// takeCheckpoint fetches a district's current checkpoint and saves it in the archive. It also fetches proofs that the
// logs have only grown since the last saved checkpoint.
//
// A checkpoint that contradicts the last saved checkpoint does not cause an error. It is saved as evidence, and the
// Status of the result reports the contradiction.
func (w *witness) takeCheckpoint(
	ctx context.Context, from checkpointSource, archive folder.Checkpoints, district string,
) (checkpoint.Witnessed, error) {
	last, err := archive.Last(district) // zero if the district has no saved checkpoint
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
	// Do not trust the source. A checkpoint is archived under the district that it names, so accepting another
	// district's checkpoint would leave the requested district unchecked.
	if current.District != district {
		return checkpoint.Witnessed{}, i18n.NewError("asked for one district's checkpoint, but received a checkpoint of another district, %s", current.District)
	}

	proofs := &checkpoint.Consistency{Log: sent.Proof, ConfigLog: sent.ConfigLogProof}
	return archive.Keep(checkpoint.Kept{Signed: current, Received: w.Now()}, proofs)
}

// maxCheckpointText is the maximum number of bytes read from a server's response or from a file of checkpoints. It is
// enough for the checkpoints of all districts in a country.
const maxCheckpointText = 8 << 20

// saveFromFiles reads checkpoints from the given files, saves them in w.folder, and prints the results. If any file
// cannot be read or parsed, nothing is saved.
func (w *witness) saveFromFiles(files []string) error {
	var checkpoints []checkpoint.Signed
	for _, name := range files {
		text, err := w.ReadInput(name, maxCheckpointText, cli.ReadText)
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
		// Pass nil, because a file has no proofs that a checkpoint extends the previous checkpoint.
		doc, err := folder.Checkpoints(w.folder).Keep(checkpoint.Kept{Signed: s, Received: w.Now()}, nil)
		if err != nil {
			return cli.WriteError(w.folder, err)
		}
		all = append(all, doc)
	}

	return w.report(all)
}

// report prints the results of one round of collecting checkpoints. With --json, the whole round is printed on one
// line.
//
// If a checkpoint is missing or contradicts an earlier one, a flag is set in w for the command's exit status.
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

// checkpointServer is a [checkpointSource] that fetches checkpoints from a motcua server's HTTP API.
type checkpointServer struct{ url *url.URL }

// checkpointTimeout limits each request for a checkpoint.
//
// An audit suspects backdating if an entry is missing from a checkpoint that arrived more than five minutes after the
// entry's time. The timeout must stay well below that, or a slow response could make honest entries look backdated.
const checkpointTimeout = time.Minute

func (s checkpointServer) Logs(ctx context.Context) (doc audit.CheckpointedLogs, err error) {
	if err = s.get(ctx, &doc, nil, "checkpoints"); err != nil {
		err = cli.Failed(err, "cannot fetch checkpoints from %s", s.url.Redacted())
	}
	return doc, err
}

func (s checkpointServer) Checkpoint(
	ctx context.Context, district string, since audit.CheckpointSizes,
) (doc audit.Checkpoint, err error) {
	query := url.Values{
		"since":            {strconv.FormatInt(since.Entries, 10)},
		"config_log_since": {strconv.FormatInt(since.Records, 10)},
	}
	err = s.get(ctx, &doc, query, "districts", url.PathEscape(district), "checkpoint")
	return doc, err
}

// get sends a GET request for a path below /api/v1, and decodes the JSON response into doc. For status 404 it returns
// errs.ErrNotFound, so that callers can tell an unknown district from a failure of the server.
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

// parseServerURL parses a server address that the user typed. It returns nil unless the text is a URL with a host.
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
