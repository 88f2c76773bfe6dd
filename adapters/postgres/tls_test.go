package postgres

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lib/pq"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

func TestTLSIsAtLeastAsStrictAsInPsql(t *testing.T) {
	const local, remote = "postgres://u@127.0.0.1/d", "postgres://u@db.example/d"
	for _, tt := range []struct {
		url, variable, file string // file is created in the home folder
		want, wantError     string
	}{
		{url: local, want: "sslmode=prefer"},
		{url: local, variable: "PGSSLMODE=verify-full", want: "sslmode=verify-full"},
		{url: remote, variable: "PGSSLMODE=require", want: "sslmode=require"},
		{url: local + "?sslmode=require", variable: "PGSSLMODE=disable", want: "sslmode=require"},
		{url: local, variable: "PGSSLROOTCERT=ca.crt", want: "sslmode=verify-full"},
		{url: remote, variable: "PGSSLMINPROTOCOLVERSION=TLSv1.3", want: "ssl_min_protocol_version=TLSv1.3"},
		{url: remote + "?sslmode=verify-ca", file: ".postgresql/root.crt", want: "sslmode=verify-ca"},
		{url: remote + "?sslmode=verify-ca", wantError: "needs the certificate of your authority"},
		{url: remote, file: ".postgresql/root.crl", wantError: "root.crl"},
		{url: local, variable: "PGSSLMODE=strict", wantError: "PGSSLMODE must be"},
		{url: local, variable: "PGGSSENCMODE=disable", wantError: "PGGSSENCMODE"},
		{url: remote + "?channel_binding=require", wantError: "channel_binding"},
		{url: remote + "?service=plain&sslmode=require", file: ".pg_service.conf", wantError: "disagree about sslmode"},
	} {
		t.Run(tt.url+" "+tt.variable, func(t *testing.T) {
			home := t.TempDir()
			t.Setenv("HOME", home)
			if name, value, ok := strings.Cut(tt.variable, "="); ok {
				t.Setenv(name, value)
			}
			if tt.file != "" {
				err := os.Mkdir(filepath.Join(home, ".postgresql"), 0o700)
				err = errors.Join(err, os.WriteFile(filepath.Join(home, tt.file), []byte("[plain]\nsslmode=disable\n"), 0o600))
				if err != nil {
					t.Fatal(err)
				}
			}

			got, err := completeURL(tt.url)
			if tt.wantError == "" && (err != nil || !strings.Contains(got, tt.want)) {
				t.Errorf("got %s, %v; want %s", got, err, tt.want)
			}
			if tt.wantError != "" && (err == nil || !strings.Contains(err.Error(), tt.wantError)) {
				t.Errorf("got %s, %v; want an error with %q", got, err, tt.wantError)
			}
		})
	}
}

func TestServerWithoutTLSIsRefusedOnlyIfPGSSLMODEAsksForTLS(t *testing.T) {
	address := strings.TrimSuffix(pgtest.Start(t), "?sslmode=disable")
	s, err := Open(ctx, Config{URL: address, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	t.Setenv("PGSSLMODE", "verify-full")
	if _, err := Open(ctx, Config{URL: address}); !errors.Is(err, pq.ErrSSLNotSupported) {
		t.Errorf("with PGSSLMODE=verify-full, Open returns %v", err)
	}
}
