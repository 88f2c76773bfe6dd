package sim

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// embedded is a value of the step argument via. It means that the officer sends the command through another program,
// which embeds the engine. That program shares the server's database, and stores a row of its own with each command.
const embedded = "embedded"

// drawEmbedded draws a command that is sent through the embedding program. With off=EVENT, the program has disabled
// that built-in event. With fail=yes, the program's own SQL statement fails.
func drawEmbedded(w *world, d dice, s step) (step, bool) {
	s, ok := w.drawOption(d, s, pick(d, sortedKeys(w.cases)...), func(o *view.Option) bool { return o.Event != engine.Erase })
	s = s.with("via", embedded).with("off", d.maybe(2, pick(d, s.get("event"), engine.TakeBack, engine.Void)))
	return w.maybeHeld(d, 7, s.with("fail", d.maybe(6, "yes"))), ok
}

var errOwnStatement = errors.New("the program's own statement fails")

// sendEmbedded executes the command of a write in the embedding program, and responds as the API would. For a repeated
// write, the program has all built-in events disabled.
func (w *world) sendEmbedded(wr *write) response {
	builtins := slices.DeleteFunc(journal.BuiltinEvents(), func(event string) bool { return event == wr.step.get("off") || wr.first != nil })
	attachments, err := newApp(w.database()).Attachments(w.database())
	w.check(err)
	eng, err := engine.Open(w.ctx, engine.Config{
		Store: w.store, Attachments: attachments, Calendars: procedures.Calendar, Random: globalRandom{}, Language: "en", Builtins: builtins,
	})
	w.check(err)
	who, sent := identityOf(wr.by), wr.body.(commandBody)
	who.Channel = auth.SignedIn
	client, rowsBefore := eng.As(who), w.programRows()
	w.reseed(wr.method + wr.path)
	result, err := client.Do(w.ctx, wr.seen.ID, engine.Command{
		ID: wr.header["Idempotency-Key"], IfMatch: wr.seen.ETag, Event: sent.Event, For: sent.For,
		Input: sent.Input,
		InTx: func(ctx context.Context, tx *sql.Tx, _ view.EntryRef) error {
			_, err := tx.ExecContext(ctx, `create table if not exists program_row (step integer); insert into program_row values (?)`, w.index)
			if wr.step.has("fail") {
				return cmp.Or(err, errOwnStatement)
			}
			return err
		},
	})

	isOff := !slices.Contains(builtins, sent.Event) && !journal.BuiltinTitle(sent.Event).IsZero() &&
		!slices.Contains([]string{engine.Resume, engine.Confirm, engine.Decline}, sent.Event)
	isNew, added := err == nil && !result.Replayed, w.programRows()-rowsBefore
	switch {
	case errors.Is(err, errs.ErrUnavailable), errors.Is(err, errs.ErrCorrupt):
		w.fail("the program's engine fails: %v", err)
	case isNew && added != 1, !isNew && added != 0:
		w.fail("%q adds %d rows of the program, and its error is %v", wr.step, added, err)
	case isNew && (isOff || wr.step.has("fail")):
		w.fail("%q is accepted", wr.step)
	case wr.first != nil && w.survives(wr.first.index) && errors.Is(err, errs.ErrRefused):
		w.fail("the repeat of %q is refused: %v", wr.step, err)
	}
	if isOff || wr.step.has("fail") {
		wr.offered = nil // the server's options know neither
	}

	got := response{httptest.NewRecorder()}
	if err != nil {
		http.Error(got, err.Error(), http.StatusConflict)
		return got
	}
	answer, err := client.Describe(w.ctx, result)
	w.check(err)
	w.check(json.NewEncoder(got).Encode(answer))
	return got
}

// programRows counts the rows of the program. A restored database lacks its table.
func (w *world) programRows() (n int) {
	db, err := sql.Open("sqlite", w.database())
	w.check(err)
	defer db.Close()
	if w.check(db.QueryRow(`select count(*) from sqlite_schema where name = 'program_row'`).Scan(&n)); n > 0 {
		w.check(db.QueryRow(`select count(*) from program_row`).Scan(&n))
	}
	return n
}
