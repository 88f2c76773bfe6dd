package web_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/web"
)

func TestSmallStateOfAListCannotExpandToAHugeCommand(t *testing.T) {
	long := strings.Repeat("a", 4000)
	for _, c := range []struct {
		name, list, state string
		emptied           int
	}{
		{"an honest state", "rooms", `{"rows": [1], "stored": {"1": ["use"]}}`, 1},
		{"a repeated row", "rooms", `{"rows": [1, 1], "stored": {"1": ["use"]}}`, 0},
		{"33 columns", "rooms", `{"rows": [1], "stored": {"1": ["use"` + strings.Repeat(`, "use"`, 32) + `]}}`, 0},
		{"a long column", "rooms", `{"rows": [1], "stored": {"1": ["` + long + `"]}}`, 0},
		{"a long list", long, `{"rows": [1], "stored": {"1": ["use"]}}`, 0},
	} {
		if got := web.ReadLists(url.Values{"list." + c.list: {c.state}}, map[string]any{}, nil); len(got) != c.emptied {
			t.Errorf("%s empties %d cells, want %d", c.name, len(got), c.emptied)
		}
	}
}
