package postgres

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// newConnector only parses, so none of these URLs is dialled.
func TestInvalidURLSaysWhyWithoutPassword(t *testing.T) {
	for address, want := range map[string]string{
		"postgres://an:Xanh#Lam@localhost/d":           "percent-encode the special characters in its password",
		"postgres://an:Xanh/Lam@localhost/d":           "%2F",
		"postgres://an:Xanh?Lam@localhost/d":           "%3F",
		"postgres://an:Xanh%Lam@localhost/d":           "%25",
		"postgres://an:Xanh Lam@localhost/d":           "PGPASSWORD",
		"postgres://an:2026#Lam@localhost/d":           "PGPASSWORD", // the next four are valid URLs of another host
		"postgres://an:/Lam@localhost/d":               "PGPASSWORD",
		"postgres://an:2026?Lam@localhost/d":           "PGPASSWORD",
		"postgres://an:Xanh@Lam/2026@localhost/d":      "PGPASSWORD",
		"postgres://an:Xanh,Lam/2026@localhost/d":      "PGPASSWORD",
		"postgres://an:Xanh#Lam@localhost:1,[::1]/d":   "PGPASSWORD",
		"postgres://localhost/d?password=Xanh#Lam":     "PGPASSWORD",
		"postgres://localhost/d?password=Xanh;Lam":     "its parameters",
		"postgres://an:XanhLam@localhost:port/d":       "host, port",
		"postgres://an:XanhLam@localhost/d?sslmode=on": "sslmode",
		"mysql://an:XanhLam@localhost/d":               "must start with postgres://",
	} {
		_, err := newConnector(address, readTimeout, "")
		if !errors.Is(err, store.ErrInvalid) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "Lam") {
			t.Errorf("%s: %v, want ErrInvalid with %q and without the password", address, err, want)
		}
	}

	for _, address := range []string{
		"postgres://an:Xanh%23%2F%3F%25%20Lam@localhost/d",
		"postgres://an:Xanh@Lam@localhost/d",
		"postgres://localhost/d%40x?user=an@ward&password=Xanh@Lam",
	} {
		if _, err := newConnector(address, readTimeout, ""); err != nil {
			t.Errorf("%s: %v", address, err)
		}
	}
}
