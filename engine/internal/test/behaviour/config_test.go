package behaviour

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/webhook"
)

func TestOpenReportsAllErrorsOfAConfigurationAtOnce(t *testing.T) {
	plugin := webhook.New(webhook.Config{})
	_, err := engine.Open(t.Context(), engine.Config{
		UploadQuota: -1, HandlerTimeout: -1, Poll: -1, Lease: -1,
		Definitions: []*procedure.Definition{nil}, Plugins: []engine.Plugin{nil, plugin, plugin},
		Files: fstest.MapFS{"broken.yaml": {Data: []byte("language: 1\ncalendar: broken\n")}},
	})
	if _, hasDiagnostics := errors.AsType[*source.Error](err); !errors.Is(err, errs.ErrInvalid) || !hasDiagnostics {
		t.Fatalf("got %v, want an ErrInvalid that carries the errors of the file", err)
	}
	names := []string{"Config.Store", "UploadQuota", "HandlerTimeout", "Poll", "Lease", "Definitions[0]", "Plugins[0]", "Plugins[2]"}
	for _, text := range []string{err.Error(), i18n.ErrorText(err).EN, i18n.ErrorText(err).VI} {
		for _, name := range names {
			if strings.Count(text, name) != 1 {
				t.Errorf("%s is not named exactly once in:\n%s", name, text)
			}
		}
		if !strings.Contains(text, "broken.yaml") || strings.Contains(text, "Plugins[1]") {
			t.Errorf("the file is missing, or a valid plugin is blamed:\n%s", text)
		}
	}
}
