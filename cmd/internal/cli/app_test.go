package cli

import (
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestTerminalDefaultsToEnglishAndServerToVietnamese(t *testing.T) {
	for _, test := range []struct {
		goos, locale     string
		terminal, server i18n.Lang
	}{
		{"linux", "", i18n.EN, i18n.VI},
		{"linux", "C.UTF-8", i18n.EN, i18n.VI},
		{"linux", "de_DE.UTF-8", i18n.EN, i18n.VI},
		{"linux", "vi_VN.UTF-8", i18n.VI, i18n.VI},
		{"darwin", "en_GB.UTF-8", i18n.EN, i18n.EN},
		{"windows", "", i18n.VI, i18n.VI},
		{"windows", "de_DE.UTF-8", i18n.EN, i18n.VI},
	} {
		env := map[string]string{"LANG": test.locale}
		terminal, server := languages(nil, func(name string) string { return env[name] }, test.goos)
		if terminal != test.terminal || server != test.server {
			t.Errorf("got %s and %s, want %+v", terminal, server, test)
		}
	}
}
