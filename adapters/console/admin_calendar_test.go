package console

import (
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// A list of days off is refused, or read as days of its year that are written back the same.
func FuzzReadClosures(f *testing.F) {
	for _, typed := range []string{"1/1 Tết", "04/02/2027 – 08/02/2027 Tết\n2.9 đến 3.9: Quốc khánh 2/9", "31/2 x", "1/1 - 31/12 x", "1/1/2028 x", "1/1", "1/1 a|b"} {
		f.Add(typed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		form := &inputs{language: i18n.VI, posted: url.Values{"days": {typed}}}
		in := form.ask("days", "long", "", "")
		list := readClosures(in, 2027, nil)
		if in.Problem != "" {
			return
		}
		written := form.ask("none", "long", "", formatClosures(list, i18n.VI))
		if back := readClosures(written, 2027, list); len(back) != len(list) || len(list) > 0 && back[0].Date != list[0].Date {
			t.Errorf("%q is written as %q: %s", typed, written.Value(), written.Problem)
		}
	})
}
