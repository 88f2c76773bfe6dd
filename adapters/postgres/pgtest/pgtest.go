// Package pgtest provides PostgreSQL for tests and benchmarks: an empty database per test,
// throw-away servers, a pooler, and a proxy that cuts connections. It uses the server in
// MOTCUA_TEST_POSTGRES_DSN, or starts one from the binaries installed on this machine. It keeps no
// data.
//
//	url := pgtest.Start(t) // skips t if PostgreSQL is not available
//	s, err := postgres.Open(ctx, postgres.Config{URL: url, Mode: postgres.Create})
package pgtest

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// EnvDSN names the environment variable with the URL of a server on which tests may create
// databases and roles.
const EnvDSN = "MOTCUA_TEST_POSTGRES_DSN"

// EnvEnable names the environment variable that, if not empty, lets tests start their own server.
const EnvEnable = "MOTCUA_TEST_POSTGRES"

var shared struct {
	once    sync.Once
	address string
	err     error
	next    atomic.Int64
}

// OwnCluster starts a server for a single test, which may crash or stop it. It skips the test
// under -short, and unless [EnvEnable] is set and PostgreSQL is installed.
func OwnCluster(t testing.TB, settings ...string) *Cluster {
	t.Helper()
	skipIfShort(t)
	c, err := clusterIfAllowed(settings...)
	skipOrFail(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func clusterIfAllowed(settings ...string) (*Cluster, error) {
	if os.Getenv(EnvEnable) == "" {
		return nil, fmt.Errorf("%w: %s is not set", ErrMissing, EnvEnable)
	}
	return NewCluster(settings...)
}

// skipIfShort skips the test under -short, whatever the environment says.
func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("SKIPPED: -short uses no PostgreSQL")
	}
}

// skipOrFail skips the test on ErrMissing and fails it on any other error.
func skipOrFail(t testing.TB, err error) {
	t.Helper()
	if errors.Is(err, ErrMissing) {
		t.Skipf("SKIPPED: %v; install postgresql and set %s=1, or set %s", err, EnvEnable, EnvDSN)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Start returns the owner's URL of a new, empty database. All tests of the process share one
// cluster, which is removed when the process ends, however it ends. On an external server the
// database is dropped when the test ends. Start skips the test under -short, or if there is no server.
func Start(t testing.TB) string {
	t.Helper()
	skipIfShort(t)
	shared.once.Do(func() {
		if shared.address = os.Getenv(EnvDSN); shared.address != "" {
			return
		}
		var c *Cluster
		if c, shared.err = clusterIfAllowed(); shared.err == nil {
			shared.address = c.Address("postgres")
		}
	})
	skipOrFail(t, shared.err)
	return create(t, shared.address, "")
}

// Copy returns the URL of a copy of the database at address, which must have no connections. This
// is faster than migrating a new one.
func Copy(t testing.TB, address string) string {
	t.Helper()
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	return create(t, address, ` template `+strings.TrimPrefix(u.Path, "/"))
}

// create makes a database on the server at address.
func create(t testing.TB, address, how string) string {
	t.Helper()
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	u.Path = "/postgres"
	server := u.String()
	name := fmt.Sprintf("motcua_test_%d_%d", os.Getpid(), shared.next.Add(1))
	if err := Exec(server, `create database `+name+how); err != nil {
		t.Fatal(err)
	}
	if os.Getenv(EnvDSN) != "" { // otherwise it is removed with the cluster
		t.Cleanup(func() {
			if err := Exec(server, `drop database if exists `+name+` with (force)`); err != nil {
				t.Logf("drop: %v", err)
			}
		})
	}
	u.Path = "/" + name
	return u.String()
}

// bouncerSupervisor runs pgbouncer until its input ends. It uses KILL because a shell's background
// jobs ignore the gentler signals, and pgbouncer has nothing to save.
const bouncerSupervisor = `"$1" "$2/pgbouncer.ini" >>"$2/log" 2>&1 </dev/null & pid=$!
while read -r word; do :; done
kill -KILL $pid 2>/dev/null; wait $pid
rm -rf "$2"
`

const bouncerSettings = `
[databases]
* = host=%s port=%s user=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 3
max_client_conn = 200
ignore_startup_parameters = extra_float_digits
`

// Bouncer starts pgbouncer in transaction mode in front of the database at address, and returns its
// URL. It connects as user, with fewer connections than a test opens. It skips the test if
// pgbouncer is not installed.
func Bouncer(t testing.TB, address, user string) string {
	t.Helper()
	path, err := exec.LookPath("pgbouncer")
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/pgbouncer")
	}
	if err != nil {
		t.Skip("SKIPPED: no pgbouncer on this machine; install it (pgbouncer)")
	}
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "motcua-pgbouncer-")
	if err != nil {
		t.Fatal(err)
	}
	port, err := FreePort()
	if err != nil {
		t.Fatal(err)
	}
	ini := fmt.Sprintf(bouncerSettings, u.Hostname(), u.Port(), user, port)
	if err := os.WriteFile(filepath.Join(dir, "pgbouncer.ini"), []byte(ini), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("/bin/sh", "-c", bouncerSupervisor, "sh", path, dir)
	cmd.Dir = dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if os.Getuid() == 0 {
		if cmd.SysProcAttr.Credential, err = serverUser(); err != nil {
			t.Skip("SKIPPED: ", err)
		}
		if err := os.Chown(dir, int(cmd.SysProcAttr.Credential.Uid), int(cmd.SysProcAttr.Credential.Gid)); err != nil {
			t.Fatal(err)
		}
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = stdin.Close()
		_ = cmd.Wait()
	})
	u.Host = fmt.Sprintf("127.0.0.1:%d", port)
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		if err = Exec(u.String()+"&binary_parameters=yes", "select 1"); err == nil {
			return u.String()
		}
		if time.Now().After(deadline) {
			log, _ := os.ReadFile(filepath.Join(dir, "log"))
			t.Fatalf("pgbouncer does not answer: %v\n%s", err, log)
		}
	}
}
