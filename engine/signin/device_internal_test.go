package signin

import (
	"testing"
)

func TestDeviceMarkIsAcceptedOnlyUnalteredAndForItsOwnPassword(t *testing.T) {
	current, earlier := &credentials{Salt: []byte("new")}, &credentials{Salt: []byte("old")}
	unknownLogin := &credentials{}
	own := current.mark("A")
	for _, c := range []struct {
		name         string
		stored       *credentials
		device, want string
	}{
		{"among other marks", current, earlier.mark("B") + "." + own, own},
		{"for an earlier password", current, earlier.mark("A"), ""},
		{"altered to get a fresh limit", current, "B" + own, ""},
		{"forged for an unknown login", unknownLogin, unknownLogin.mark("A"), ""},
	} {
		if got := c.stored.markIn(c.device); got != c.want {
			t.Errorf("a mark %s: markIn = %q, want %q", c.name, got, c.want)
		}
	}
}
