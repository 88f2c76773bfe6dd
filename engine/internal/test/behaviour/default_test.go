package behaviour

import (
	"context"
	"errors"
	"log"
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// openFirstExample opens an engine with the README's files, and returns it with a client for the clerk.
func openFirstExample(t *testing.T, config engine.Config) (*engine.Engine, *engine.Client) {
	t.Helper()
	config.Store = memory.New(memory.Config{Virtual: true})
	config.Files = os.DirFS("../../../examples/first")
	eng, err := engine.Open(t.Context(), config)
	testcity.Must(t, err)
	testcity.Must(t, eng.Advance(t.Context(), testcity.Monday))
	return eng, eng.As(view.Identity{District: "borough", Officer: "alice"})
}

func TestUploadWithoutAttachmentsFailsUnlessDiscardingIsRequested(t *testing.T) {
	ctx := t.Context()
	scan := func() *strings.Reader { return strings.NewReader("%PDF-1.7 a plan") }
	portal := &view.Service{Name: "portal", ForApplicants: true}

	for _, discards := range []bool{false, true} {
		eng, alice := openFirstExample(t, engine.Config{DiscardUploads: discards})
		for who, err := range map[string]error{
			"an officer":   testcity.ErrOf(alice.Upload(ctx, scan())),
			"the operator": testcity.ErrOf(eng.Operator().Upload(ctx, scan())),
			"an applicant": testcity.ErrOf(applicant.WithLogin(eng, portal, "pat").Upload(ctx, "plan.pdf", scan())),
		} {
			if discards {
				testcity.Must(t, err)
			} else if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "Config.Attachments") {
				t.Errorf("the upload of %s gave %v, want ErrInvalid that names Config.Attachments", who, err)
			}
		}
	}
}

func TestPanicOfSubscriberGoesToDefaultLogger(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged) // slog's default logger writes through package log

	ctx := t.Context()
	eng, alice := openFirstExample(t, engine.Config{})
	testcity.Must(t, eng.On(ctx, "mail", func(context.Context, view.Event) error { panic("broken handler") }))
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err := alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Command: site})
	testcity.Must(t, err)
	testcity.Must(t, eng.RunOnce(ctx))

	if !strings.Contains(logged.String(), "broken handler") {
		t.Errorf("the log does not mention the panic: %q", &logged)
	}
}

func TestEngineWithoutLanguageRespondsInEnglish(t *testing.T) {
	_, alice := openFirstExample(t, engine.Config{})
	_, err := alice.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Key: "PP-1", Command: engine.Command{
		Input: map[string]any{"site": "1 High St"},
	}})
	testcity.Must(t, err)

	opened, err := alice.Case(t.Context(), "PP-1")
	testcity.Must(t, err)
	english, err := alice.InLanguage("en").Case(t.Context(), "PP-1")
	testcity.Must(t, err)
	vietnamese, err := alice.InLanguage("vi").Case(t.Context(), "PP-1")
	testcity.Must(t, err)
	if message := english.History[0].Message; message == vietnamese.History[0].Message {
		t.Fatalf("the first entry reads %q in both languages", message)
	}
	if got, want := opened.History[0].Message, english.History[0].Message; got != want {
		t.Errorf("the first entry reads %q, want %q", got, want)
	}

	unspecified, err := alice.InLanguage("").Case(t.Context(), "PP-1")
	testcity.Must(t, err)
	if got, want := unspecified.History[0].Message, english.History[0].Message; got != want {
		t.Errorf(`after InLanguage(""), the first entry reads %q, want %q`, got, want)
	}
}
